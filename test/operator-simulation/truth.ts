/**
 * Checks every member after each event, tracks the committed configuration of each generation, and gives the checkers the true
 * state. The rules of the log itself (one leader per term, one change at a time, no id twice) are checked by the store
 * simulator's own watcher, one for each generation.
 */
import type { CoreStatus } from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { StorageNode } from '../../src/member/storage-node.ts';
import type { Membership } from '../../src/replication/log/types.ts';
import { field } from '../support/model-api.ts';
import { Watcher } from '../simulation/watcher.ts';
import type { Machine, NodeProcess } from '../simulation/machine.ts';
import type { Members, Volume } from './members.ts';
import type { MemberScene, ResourceScene, Scene, VolumeScene } from './scene.ts';
import { quorumOf } from './scene.ts';
import type { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import type { ShardReport } from '../../src/api/shards.ts';
import { compareQuantities } from '../../src/api/quantity.ts';
import { listAt, stringAt } from '../../src/base/json.ts';

/** The limit that leaders use as well (src/replication/consensus/options.ts). */
const CAUGHT_UP_ENTRIES = 64;
const BROKEN = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
  'CrashLoopBackOff',
  'CreateContainerConfigError',
]);

export interface KubernetesTruth {
  readonly nowMs: () => number;
  readonly resource: () => unknown;
  /** The StatefulSet's replicas. Null if it doesn't exist. */
  readonly replicas: () => number | null;
  readonly pods: () => readonly object[];
  readonly nodes: () => readonly object[];
  readonly claims: () => readonly object[];
}

interface Generation {
  readonly clusterId: string;
  readonly number: number;
  readonly watcher: Watcher;
}

interface Running {
  readonly generation: Generation;
  readonly serving: NonNullable<StorageNode['serving']>;
}

/** The truth about one shard. */
export class Truth {
  readonly #isOwn: (member: string) => boolean;
  readonly #members: Members;
  readonly #kubernetes: KubernetesTruth;
  readonly #generations = new Map<string, Generation>();
  readonly #running = new Map<NodeProcess, Running>();
  readonly #identities = new Map<Machine, MemberId>();
  readonly #memberships = new Map<Machine, Membership>();
  readonly #leadsSinceMs = new Map<Machine, number>();
  readonly #bootstraps = new Map<string, string>();
  readonly #recovered = new Set<Machine>();
  #newest: Generation | null = null;

  constructor(members: Members, kubernetes: KubernetesTruth, cluster: string, shard: number) {
    this.#isOwn = (member) => member.startsWith(`${cluster}-shard-${shard}-`);
    this.#members = members;
    this.#kubernetes = kubernetes;
  }

  get #volumes(): readonly Volume[] {
    return [...this.#members.volumes.values()].filter(({ machine }) => this.#isOwn(machine.name));
  }

  get #machines(): readonly Machine[] {
    return this.#volumes.map(({ machine }) => machine);
  }

  /**
   * Call this after each event. It finds members that started or stopped serving, changed their id, or became leader.
   * @throws if a rule of the log is broken
   */
  look(): void {
    for (const { machine } of this.#members.volumes.values()) {
      const process = machine.touched;
      if (process === null || !this.#isOwn(machine.name)) continue;
      machine.touched = null;
      this.#lookAt(machine, process);
    }
  }

  #lookAt(machine: Machine, process: NodeProcess): void {
    const { node } = process;
    if (node === null || !process.isAlive) {
      this.#gone(machine, process);
      return;
    }
    const { identity } = node.dataFolder;
    const former = identity.formerIds[0];
    // A restore replaces a folder that has never been a member's.
    if (former !== undefined && machine.shownId === former && this.#memberships.has(machine) && !this.#recovered.has(machine))
      for (const { watcher } of this.#generationsOf(identity.membership?.clusterId))
        watcher.setAside(machine, former, identity.memberId);
    machine.shownId = identity.memberId;
    if (this.#identities.get(machine) !== identity.memberId) {
      this.#identities.set(machine, identity.memberId);
      for (const { watcher } of this.#generations.values()) watcher.identityShown(machine, identity.memberId);
    }
    if (identity.membership !== null && identity.membership !== this.#memberships.get(machine)) {
      this.#memberships.set(machine, identity.membership);
      this.#generationOf(identity.membership).watcher.membershipShown(machine, identity);
    }
    if (node.serving !== process.observed) this.#servingChanged(machine, process, node);
    const leads = node.serving?.replica.status.role === 'leader';
    if (!leads) this.#leadsSinceMs.delete(machine);
    else if (!this.#leadsSinceMs.has(machine)) this.#leadsSinceMs.set(machine, this.#kubernetes.nowMs());
  }

  /** The newest generation of the cluster. Empty if there is none. */
  #generationsOf(clusterId: string | undefined): readonly Generation[] {
    const newest = [...this.#generations.values()].filter((generation) => generation.clusterId === clusterId).at(-1);
    return newest === undefined ? [] : [newest];
  }

  #servingChanged(machine: Machine, process: NodeProcess, node: StorageNode): void {
    process.observed = node.serving;
    this.#running.get(process)?.generation.watcher.gone(process);
    this.#running.delete(process);
    const { membership } = node.dataFolder.identity;
    if (node.serving === null || membership === null) return;
    const generation = this.#generationOf(membership);
    generation.watcher.serves(machine, process, node.serving);
    this.#running.set(process, { generation, serving: node.serving });
  }

  #gone(machine: Machine, process: NodeProcess): void {
    this.#running.get(process)?.generation.watcher.gone(process);
    this.#running.delete(process);
    if (!machine.isUp) this.#leadsSinceMs.delete(machine);
  }

  #generationOf({ clusterId, generation: { number, id } }: Membership): Generation {
    const key = `${clusterId}/${number}/${id}`;
    const known = this.#generations.get(key);
    if (known !== undefined) return known;
    const watcher = new Watcher({
      machines: [],
      nowMs: () => this.#kubernetes.nowMs(),
      count: () => undefined,
      // The store's own simulator checks whether disks keep what members promised.
      isDamaged: () => true,
      reaches: (from, to) => this.#members.network.runs(to) && !this.#members.network.blocks(from.name, to),
      logTimeAheadMs: 1_000,
    });
    for (const [machine, shown] of this.#identities) if (machine.memberId === shown) watcher.identityShown(machine, shown);
    const made = { clusterId, number, watcher };
    this.#generations.set(key, made);
    this.#newest = made;
    return made;
  }

  /** How many generations were opened, over all clusters. */
  get generationCount(): number {
    return this.#generations.size;
  }

  get committed(): NonNullable<Watcher['committedConfiguration']> | null {
    return this.#newest?.watcher.committedConfiguration ?? null;
  }

  /** Whether the newest committed configuration lists this id. */
  isMember(id: MemberId): boolean {
    return this.committed?.members.some((member) => member.id === id) === true;
  }

  wasRemoved(id: MemberId): boolean {
    return [...this.#generations.values()].some(({ watcher }) => watcher.wasRemoved(id));
  }

  scene(): Scene {
    const pods = new Map(this.#kubernetes.pods().map((pod) => [String(field(pod, 'metadata.name')), pod]));
    const resource = this.#kubernetes.resource();
    const members = this.committed?.members.map(({ id, name, role }): MemberScene => {
      const volume = this.#members.holding(id);
      const pod = pods.get(name);
      const machine = volume?.machine ?? null;
      return {
        id,
        name,
        role,
        runs: machine !== null && this.#runs(machine),
        isCaughtUp: machine !== null && this.#isCaughtUp(machine),
        leadsSinceMs: (machine !== null && this.#leadsSinceMs.get(machine)) || null,
        isGoing: field(pod, 'metadata.deletionTimestamp') !== undefined,
        isBroken: pod !== undefined && isBroken(pod),
        evidence: this.#evidenceOfLoss(id, name, volume, pod, resource),
      };
    });
    return {
      nowMs: this.#kubernetes.nowMs(),
      members: members ?? null,
      removed: new Set(this.committed?.removed.map(({ id }) => id)),
      resource: resource === null ? null : resourceScene(resource),
      replicas: this.#kubernetes.replicas(),
      bootstraps: this.#bootstraps,
      volumes: this.#volumes.filter(({ isLost }) => !isLost).map((volume) => this.#volumeScene(volume)),
    };
  }

  /** All its volumes are gone, so the next cluster starts without members. */
  forgetCluster(): void {
    this.#newest = null;
  }

  /** A person recovers this member, so it may set its folder aside although it was not removed (S5). */
  recovers(machine: Machine): void {
    this.#recovered.add(machine);
  }

  /** Records the initial members that a node receives. The first list for a cluster counts. */
  bootstrapped(clusterId: string, initialMembers: string): void {
    if (!this.#bootstraps.has(clusterId)) this.#bootstraps.set(clusterId, initialMembers);
  }

  /**
   * Whether a majority of voters runs and can reach the others. A configuration that a leader has appended counts as well as the committed
   * one, because it is already in force (S1).
   */
  isQuorumThere(): boolean {
    const appended = this.#changes().map(({ configuration }) => configuration.members);
    return [this.committed?.members ?? [], ...appended].some((members) => this.#isMajorityUp(members));
  }

  #isMajorityUp(members: readonly { readonly id: MemberId; readonly role: 'voter' | 'learner' }[]): boolean {
    const voters = members.filter(({ role }) => role === 'voter');
    const up = voters.filter(({ id }) => {
      const machine = this.#members.holding(id)?.machine;
      return machine !== undefined && this.#votes(machine) && !this.#isCutOff(machine);
    });
    return voters.length > 0 && up.length >= quorumOf(voters.length);
  }

  /** Whether a leader has a configuration that is not committed yet. */
  isChanging(): boolean {
    return this.#changes().length > 0;
  }

  #changes(): readonly CoreStatus[] {
    return this.#machines.flatMap((machine) => {
      const status = this.leads(machine) ? machine.node?.serving?.replica.status : undefined;
      return status !== undefined && status.configuration.index > status.committedConfiguration.index ? [status] : [];
    });
  }

  /** The slots of the shard, according to the running member that has applied the most. Null if none runs. */
  slots(): ShardReport | null {
    return this.#latest?.shards.report() ?? null;
  }

  /** Of the same member. */
  state(): StateMachine | null {
    return this.#latest?.replica.state ?? null;
  }

  get #latest(): Running['serving'] | null {
    const running = [...this.#running.values()]
      .filter(({ generation }) => generation === this.#newest)
      .map(({ serving }) => serving);
    const [latest] = running.sort((left, right) => right.replica.appliedIndex - left.replica.appliedIndex);
    return latest ?? null;
  }

  leads(machine: Machine): boolean {
    return this.#leadsSinceMs.has(machine) && machine.isUp;
  }

  isVoter(machine: Machine): boolean {
    const id = machine.memberId;
    return this.#runs(machine) && this.committed?.members.some((member) => member.id === id && member.role === 'voter') === true;
  }

  #runs(machine: Machine): boolean {
    return this.#votes(machine) && machine.node?.state === 'member';
  }

  /** A member that is stopping still confirms its leader. */
  #votes({ node, process }: Machine): boolean {
    return node !== null && process?.isPaused === false && node.halt === null && ['member', 'stopping'].includes(node.state);
  }

  #isCaughtUp(machine: Machine): boolean {
    const status = machine.node?.serving?.replica.status;
    if (status === undefined || !this.#runs(machine) || status.leader === null) return false;
    const committed = this.#newest?.watcher.committedIndex ?? 0;
    return status.durableIndex >= committed - CAUGHT_UP_ENTRIES && !this.#isCutOff(machine);
  }

  /** Whether it is cut off from most of the other members. */
  #isCutOff(machine: Machine): boolean {
    const { network } = this.#members;
    const others = this.#machines.filter((other) => other !== machine && other.isUp);
    const cut = others.filter(({ name }) => network.blocks(machine.name, name) || network.blocks(name, machine.name));
    return cut.length * 2 > others.length;
  }

  #evidenceOfLoss(id: MemberId, name: string, volume: Volume | null, pod: unknown, resource: unknown): string | null {
    if (volume === null || volume.isLost) return 'its volume is gone';
    if (volume.machine.node?.halt?.needsReplacement === true) return 'it asks to be replaced';
    const node = this.#kubernetes.nodes().find((each) => field(each, 'metadata.name') === volume.kubernetesNode);
    if (node === undefined) return 'its Node is gone';
    const taints = field(node, 'spec.taints');
    const isOut = (taint: unknown): boolean => field(taint, 'key') === 'node.kubernetes.io/out-of-service';
    if (Array.isArray(taints) && taints.some(isOut)) return 'its Node is out of service';
    const annotations = field(resource, 'metadata.annotations') as Readonly<Record<string, string>> | undefined;
    const orders = (annotations?.['quorate.io/replace'] ?? '').split(',');
    if (orders.some((order) => this.#isRequestedBy(order, id, name))) return 'a user requested it';
    const claim = this.#kubernetes.claims().find((each) => field(each, 'spec.volumeName') === volume.volumeName);
    if (field(claim, 'metadata.deletionTimestamp') !== undefined) return 'its claim was deleted';
    if (this.#isUnwanted(claim, resource))
      return 'the spec asks for another volume, and an extra member has joined or found no room';
    if (this.#isCrowded(pod)) return 'it shares its zone while another zone has no member';
    const marks = field(pod, 'metadata.annotations') as Readonly<Record<string, string>> | undefined;
    if (marks?.['quorate.io/replace'] === 'true') return 'a user marked its pod';
    // The claim was deleted and created again, so the name now belongs to another volume.
    const now = this.#members.running(name);
    return now !== null && now !== volume ? 'another volume is in its place' : null;
  }

  /** The operator may still act on the previous spec, so each claim counts that has differed from one. */
  #isUnwanted(claim: unknown, resource: unknown): boolean {
    const [uid, wantedClass] = [field(claim, 'metadata.uid'), field(resource, 'spec.storage.storageClassName')];
    const sizes = [field(claim, 'spec.resources.requests.storage'), field(resource, 'spec.storage.size')];
    const isLarger = compareQuantities(String(sizes[0]), String(sizes[1])) === 1;
    if (isLarger || (wantedClass !== undefined && wantedClass !== field(claim, 'spec.storageClassName'))) this.#unwanted.add(uid);
    const voters = this.committed?.members.filter(({ role }) => role === 'voter').length ?? 0;
    this.#hasLackedRoom ||= this.#kubernetes.pods().some((pod) => JSON.stringify(field(pod, 'status')).includes('Insufficient'));
    const votersMin = Number(field(resource, 'spec.replicas')) + (this.#hasLackedRoom ? 0 : 1);
    return claim !== undefined && this.#unwanted.has(uid) && voters >= votersMin;
  }

  #isCrowded(pod: unknown): boolean {
    const zones = new Map(
      this.#kubernetes
        .nodes()
        .map((node) => [field(node, 'metadata.name'), stringAt(node, 'metadata', 'labels', 'topology.kubernetes.io/zone')]),
    );
    const own = zones.get(field(pod, 'spec.nodeName'));
    if (own === undefined) return false;
    const used = this.#kubernetes.pods().map((each) => zones.get(field(each, 'spec.nodeName')));
    return used.filter((zone) => zone === own).length > 1 && [...zones.values()].some((zone) => !used.includes(zone));
  }

  /** A request with the name of a member applies only to the member that had the name when the request was first seen. */
  #isRequestedBy(request: string, id: MemberId, name: string): boolean {
    if (request === id) return true;
    if (request.split('@')[0] !== name) return false;
    const first = this.#requested.get(request) ?? id;
    this.#requested.set(request, first);
    return first === id;
  }

  #hasLackedRoom = false;
  readonly #unwanted = new Set<unknown>();
  readonly #requested = new Map<string, MemberId>();

  #volumeScene({ volumeName, machine }: Volume): VolumeScene {
    const membership = machine.node?.dataFolder.identity.membership ?? this.#lastMemberships.get(machine) ?? null;
    if (machine.node) this.#lastMemberships.set(machine, machine.node.dataFolder.identity.membership);
    return {
      volumeName,
      memberId: machine.shownId,
      clusterId: membership?.clusterId ?? null,
      generation: membership?.generation ?? null,
    };
  }

  readonly #lastMemberships = new Map<Machine, StorageNode['dataFolder']['identity']['membership']>();
}

function resourceScene(resource: unknown): ResourceScene {
  const annotations = field(resource, 'metadata.annotations') as Readonly<Record<string, string>> | undefined;
  const text = (path: string): string | null => {
    const value = field(resource, path);
    return typeof value === 'string' ? value : null;
  };
  const replicas = field(resource, 'spec.replicas');
  return {
    uid: text('metadata.uid') ?? '',
    replicas: typeof replicas === 'number' ? replicas : 3,
    changesVolumes: field(resource, 'status.volumeChange') !== undefined,
    hibernates: field(resource, 'spec.hibernate') === true,
    adoptClusterId: text('status.restoreInPlace.clusterId') ?? text('spec.adoptClusterId'),
    retryBootstrap: annotations?.['quorate.io/retry-bootstrap'] ?? null,
    clusterId: text('status.clusterId'),
    generation: (field(resource, 'status.generation') ?? null) as ResourceScene['generation'],
    bootstrap: (field(resource, 'status.bootstrap') ?? null) as ResourceScene['bootstrap'],
  };
}

export function isBroken(pod: object): boolean {
  const containers = [...listAt(pod, 'status', 'containerStatuses'), ...listAt(pod, 'status', 'initContainerStatuses')];
  return containers.some((container) => BROKEN.has(String(field(container, 'state.waiting.reason'))));
}
