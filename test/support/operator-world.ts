/**
 * Runs reconcile() one pass at a time on the model of Kubernetes, so that a test decides what happens between two passes. It also checks
 * the operator: at most one disruptive action per pass, and the quorum must survive. operator-model.ts runs the whole operator instead.
 */
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { API_VERSION, KIND } from '../../src/api/storage-cluster.ts';
import type { StorageClusterSpecInput, StorageClusterStatus } from '../../src/api/storage-cluster.ts';
import type { Clock } from '../../src/base/clock.ts';
import { LOCAL_PROVISIONER, DEFAULT_CLASS } from '../../src/devcluster/model/cluster.ts';
import type { KubernetesObject } from '../../src/system/kubernetes/objects.ts';
import type { ObjectCache } from '../../src/system/kubernetes/object-store.ts';
import type { Resource } from '../../src/system/kubernetes/api.ts';
import {
  CLAIMS,
  NODES,
  PODS,
  STATEFUL_SETS,
  STORAGE_CLASSES,
  STORAGE_CLUSTERS,
  STORAGE_SHARDS,
  VOLUMES,
} from '../../src/system/kubernetes/resources.ts';
import { ReconcileCounters } from '../../src/operator/reconcile-counters.ts';
import { createReconciler } from '../../src/operator/reconcile.ts';
import type { Reconciler } from '../../src/operator/reconcile.ts';
import { claimName } from '../../src/operator/render/names.ts';
import { ModelObjects, NAMESPACE } from './model-objects.ts';
import type { Stored } from './model-objects.ts';
import { OperatorModel } from './operator-model.ts';

export const NAME = 'orders';
/** Enough for Kubernetes to stop pods, and to delete what has lost its owner. */
const DELETION_MS = 2000;

export type Seen = ReadonlyMap<string, readonly Stored[]>;

/** Stands for SIGKILL. It is neither an API error nor a node error, so the operator can't handle it. */
class OperatorDied extends Error {}

export class OperatorWorld {
  readonly #driver = { nodeBound: true, resizes: true };
  readonly model = new OperatorModel({ machines: 6, volumes: { provisioners: new Map([[LOCAL_PROVISIONER, this.#driver]]) } });
  readonly objects = new ModelObjects(this.model);
  readonly nodes = this.model.nodes;
  readonly events: string[] = [];
  /** The disruptive actions of all passes. */
  readonly disruptions: string[] = [];
  readonly registry = new Registry();
  readonly metrics = new ReconcileCounters(this.registry);
  /**
   * If set, the operator dies directly before or after this write, counted from now on over Kubernetes and nodes, and is then restarted.
   */
  crash: { readonly write: number; readonly when: 'before' | 'after' } | null = null;
  crashes = 0;
  /** The operator uses it from its next start on. */
  imageRepository = 'registry.example/quorate';
  /** If set, the next operator belongs to this installation. */
  operatorName: string | null = null;
  /** If set, the operator's caches are outdated and contain these objects. */
  stale: Seen | null = null;
  #reconciler: Reconciler;
  /** A dead operator's calls have no effect. */
  #isDead = false;
  #writesSeen = 0;
  #drawn = 0;
  #skippedMs = 0;

  constructor() {
    this.objects.beforePodGoes = (how, name) => this.#checkPodDeletion(how, name);
    this.#reconciler = this.#startOperator();
  }

  /** The operator's wall time. */
  get nowMs(): number {
    return this.model.clock.wallMs() + this.#skippedMs;
  }

  /** Whether the volume driver resizes volumes as their claims request. */
  setResizing(resizes: boolean): void {
    this.#driver.resizes = resizes;
    this.model.cluster.controllers.resync();
  }

  /** The contents of caches that are up to date. */
  get seen(): Seen {
    return new Map(
      [STORAGE_CLUSTERS, STATEFUL_SETS, PODS, CLAIMS].map((resource) => [resource.plural, this.objects.all(resource)]),
    );
  }

  /** Restarts the operator, as an upgrade with new Helm values does. */
  restartOperator(imageRepository = this.imageRepository): void {
    this.imageRepository = imageRepository;
    this.#reconciler = this.#startOperator();
  }

  /** Starts an operator without any state of the previous one. */
  #startOperator(): Reconciler {
    this.#isDead = false;
    const { objects } = this;
    const cache = <Kind extends KubernetesObject>(resource: Resource<Kind>): ObjectCache<Kind & Stored> => {
      const all = () => (this.stale?.get(resource.plural) ?? objects.all(resource)) as readonly (Kind & Stored)[];
      return {
        synced: true,
        get: (_namespace, name) => all().find(({ metadata }) => metadata.name === name) ?? null,
        ofCluster: (_namespace, cluster) => all().filter(({ metadata }) => metadata.labels?.['quorate.io/cluster'] === cluster),
        all,
      };
    };
    const clock: Clock = {
      monotonicMs: () => this.model.clock.monotonicMs() + this.#skippedMs,
      wallMs: () => this.nowMs,
      schedule: () => () => undefined,
    };
    return createReconciler({
      api: this.#mortal(objects.api(), ['create', 'apply', 'mergePatch', 'patchStatus', 'delete', 'evict', 'resize']),
      nodes: this.#mortal(this.nodes.client(), ['admin']),
      caches: { clusters: cache(STORAGE_CLUSTERS), statefulSets: cache(STATEFUL_SETS), pods: cache(PODS), claims: cache(CLAIMS) },
      shards: () => cache(STORAGE_SHARDS),
      clock,
      log: pino({ level: 'silent' }),
      settings: { imageRepository: this.imageRepository },
      events: { event: (_object, { reason }) => this.events.push(reason) },
      metrics: this.metrics,
      operatorName: this.operatorName,
      random: { hex: (digits) => (this.#drawn += 1).toString(16).padStart(digits, '0') },
    });
  }

  /** Counts the writes, and makes the operator die at the one chosen by `crash`. */
  #mortal<Api extends object>(api: Api, writes: readonly (keyof Api)[]): Api {
    const guarded = writes.map((name) => {
      const call = api[name] as unknown as (...words: readonly unknown[]) => Promise<unknown>;
      const mortal = async (...words: readonly unknown[]): Promise<unknown> => {
        if (this.#isDead) throw new OperatorDied();
        const isLast = this.crash !== null && (this.#writesSeen += 1) === this.crash.write;
        this.#isDead = isLast;
        if (isLast && this.crash?.when === 'before') throw new OperatorDied();
        const answer = await call(...words);
        if (isLast) throw new OperatorDied();
        return answer;
      };
      return [name, mortal] as const;
    });
    return { ...api, ...Object.fromEntries(guarded) };
  }

  /** Removes a machine for good, as a cloud controller or `kubectl delete node` does. Its pods are deleted, and its volumes stay on it. */
  removeMachine(name: string): void {
    this.#powerOff(name);
    this.objects.remove(NODES, name);
  }

  /** Marks a machine as out of service, as a user does. */
  taintMachine(name: string): void {
    this.#powerOff(name);
    this.objects.change(NODES, name, { spec: { taints: [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }] } });
  }

  #powerOff(machine: string): void {
    this.model.cluster.destroyNode(machine);
    for (const pod of this.objects.all(PODS)) if (pod.spec?.nodeName === machine) this.objects.remove(PODS, pod.metadata.name);
  }

  /** Changes the storage class of all volumes. */
  setClass(storageClass: object): void {
    this.objects.change(STORAGE_CLASSES, DEFAULT_CLASS, storageClass);
  }

  volumes(): readonly string[] {
    return this.objects.all(VOLUMES).map(({ metadata }) => metadata.name);
  }

  annotatePod(ordinal: number, annotations: object): void {
    this.objects.change(PODS, `${NAME}-shard-0-${ordinal}`, { metadata: { annotations } });
  }

  machineOf(ordinal: number): string {
    return this.objects.find(PODS, `${NAME}-shard-0-${ordinal}`)?.spec?.nodeName ?? '';
  }

  create(spec: StorageClusterSpecInput): void {
    const metadata = { name: NAME, namespace: NAMESPACE };
    this.objects.put(STORAGE_CLUSTERS, { apiVersion: API_VERSION, kind: KIND, metadata, ...{ spec } });
  }

  change(spec: object): void {
    this.objects.change(STORAGE_CLUSTERS, NAME, { spec });
  }

  annotate(annotations: object): void {
    this.objects.change(STORAGE_CLUSTERS, NAME, { metadata: { annotations } });
  }

  eraseStatus(): void {
    this.objects.change(STORAGE_CLUSTERS, NAME, { status: null });
  }

  /** Deletes the cluster as `kubectl delete` does: everything that it owns is deleted as well, and volumes with their own owners. */
  delete(): void {
    this.objects.terminate(STORAGE_CLUSTERS, NAME);
    this.model.clock.advanceTimers(DELETION_MS);
  }

  get status(): StorageClusterStatus {
    const stored = this.objects.find(STORAGE_CLUSTERS, NAME);
    return stored?.status ?? {};
  }

  /** Volumes that are kept for removed members. */
  get volumesLeft(): readonly string[] {
    const { retainedVolumes = [], configuration } = this.status;
    const isMember = (id: string | undefined): boolean => configuration?.members.some((listed) => listed.id === id) === true;
    return retainedVolumes.filter(({ memberId }) => !isMember(memberId)).map(({ volume }) => volume);
  }

  get generation(): number {
    return this.objects.find(STORAGE_CLUSTERS, NAME)?.metadata.generation ?? 0;
  }

  condition(type: string): string {
    const found = this.status.conditions?.find((condition) => condition.type === type);
    return `${found?.status ?? '-'} ${found?.reason ?? '-'}`;
  }

  pods(): readonly string[] {
    return this.objects.all(PODS).map(({ metadata }) => metadata.name);
  }

  claims(): readonly string[] {
    return this.objects.all(CLAIMS).map(({ metadata }) => metadata.name);
  }

  async pass(): Promise<number | null> {
    const before = { writes: this.objects.writes.length, calls: this.nodes.calls.length };
    const pods = this.objects.find(STATEFUL_SETS, `${NAME}-shard-0`)?.spec.replicas ?? 0;
    const requeueAfterMs = await this.#reconcileOnce();
    // If the StatefulSet was deleted but its pods were kept, nothing was scaled down.
    const podsAfter = this.objects.find(STATEFUL_SETS, `${NAME}-shard-0`)?.spec.replicas ?? pods;
    const disruptive = [
      ...this.objects.writes.slice(before.writes).filter((write) => /^(evict|delete) Pod /.test(write)),
      ...this.nodes.calls.slice(before.calls).filter((call) => /^(remove|transfer)/.test(call)),
      ...(podsAfter < pods ? [`lower ${pods} to ${podsAfter}`] : []),
    ];
    if (disruptive.length > 1) throw new Error(`more than one disruptive action in a pass: ${disruptive.join(', ')}`);
    this.disruptions.push(...disruptive);
    return requeueAfterMs;
  }

  async #reconcileOnce(): Promise<number | null> {
    try {
      const key = { namespace: NAMESPACE, name: NAME };
      return (await this.#reconciler.reconcile(key, new AbortController().signal)).requeueAfterMs;
    } catch (error) {
      if (!(error instanceof OperatorDied)) throw error;
      this.crashes += 1;
      this.crash = null;
      this.#reconciler = this.#startOperator();
      return 0;
    }
  }

  /** Lets one second pass. */
  round(): void {
    this.model.clock.advanceTimers(1000);
    this.#checkQuorum();
  }

  /** Only for the operator, whose clock jumps ahead. */
  passTime(ms: number): void {
    this.#skippedMs += ms;
  }

  /** Runs passes and rounds until `isDone`. After `rounds` rounds, it throws an error with the last status. */
  async until(what: string, isDone: () => boolean, rounds = 200): Promise<void> {
    for (let round = 0; round < rounds; round += 1) {
      await this.pass();
      if (isDone()) return;
      this.round();
    }
    throw new Error(
      `timed out after ${rounds} rounds: ${what}; ${JSON.stringify({ status: this.status, pods: this.pods() }, null, 1)}`,
    );
  }

  async untilReady(replicas: number): Promise<void> {
    const isReady = (): boolean => this.status.phase === 'Ready' && this.status.ready === `${replicas}/${replicas}`;
    await this.until(`Ready with ${replicas}`, () => isReady() && this.condition('Updated').startsWith('True'));
  }

  /** The writes of this many passes on an idle cluster. */
  async writesOf(passes: number): Promise<readonly string[]> {
    const before = this.objects.writes.length;
    for (let pass = 0; pass < passes; pass += 1) {
      await this.pass();
      this.round();
    }
    return this.objects.writes.slice(before);
  }

  /** Destroys only the volume. The claim and the pod remain, but the pod's process ends. */
  destroyVolume(ordinal: number): void {
    const name = `${NAME}-shard-0-${ordinal}`;
    const claim = this.objects.find(CLAIMS, claimName(name));
    this.objects.remove(VOLUMES, claim?.spec?.volumeName ?? '');
    this.objects.remove(PODS, name);
  }

  /** Loses a member's volume. Its claim and pod are created again. */
  loseVolume(ordinal: number): void {
    const name = `${NAME}-shard-0-${ordinal}`;
    this.objects.remove(CLAIMS, claimName(name));
    this.objects.remove(PODS, name);
  }

  /** Deletes the claim, as `kubectl delete pvc` does when no pod uses it. */
  loseClaim(ordinal: number): void {
    this.objects.remove(CLAIMS, claimName(`${NAME}-shard-0-${ordinal}`));
  }

  /** Runs `quorate recover` on the member's volume, as a separate pod would. The member's own pod must be gone. */
  recover(ordinal: number): void {
    const name = `${NAME}-shard-0-${ordinal}`;
    const disk = this.model.disks.get(this.objects.find(CLAIMS, claimName(name))?.metadata.uid ?? '');
    if (disk === undefined || this.objects.find(PODS, name) !== null) throw new Error(`${name} has no volume that is free`);
    this.nodes.recover(disk, name);
  }

  node(ordinal: number) {
    const node = [...this.nodes.running.values()].find(({ name }) => name === `${NAME}-shard-0-${ordinal}`);
    if (node === undefined) throw new Error(`no node ${ordinal} runs`);
    return node;
  }

  /** Fails the test if an eviction or deletion breaks S8. */
  #checkPodDeletion(how: 'evict' | 'delete', name: string): void {
    const victim = [...this.nodes.running.values()].find((node) => node.name === name);
    if (how === 'delete') {
      const members = victim === undefined ? [] : (this.nodes.groupOf(victim.disk)?.members ?? []);
      if (victim !== undefined && victim.halt === null && members.some(({ id }) => id === victim.disk.memberId))
        throw new Error(`${name} was not broken`);
      return;
    }
    const group = victim === undefined ? null : this.nodes.groupOf(victim.disk);
    if (group === null || victim === undefined) return;
    const voters = group.members.filter(({ role }) => role === 'voter');
    const left = this.nodes.votersUp(group).filter(({ id }) => id !== victim.disk.memberId).length;
    if (voters.length > 1 && left <= voters.length / 2) throw new Error(`S8: evicting ${name} would lose the quorum`);
    if (voters.length > 1 && group.leader === victim.disk.memberId)
      throw new Error(`${name} was evicted although it is the leader`);
  }

  isChecked = true;

  /** A cluster that has formed must keep its quorum, whatever the operator does, unless it hibernates or has only one voter. */
  #checkQuorum(): void {
    if (!this.isChecked) return;
    for (const group of this.nodes.groups) {
      const voters = group.members.filter(({ role }) => role === 'voter').length;
      const isUp = this.objects.find(STATEFUL_SETS, `${NAME}-shard-0`)?.spec.replicas !== 0;
      if (isUp && voters > 1 && !this.nodes.hasQuorum(group)) throw new Error('the operator lost the quorum');
    }
  }
}
