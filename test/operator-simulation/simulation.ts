/**
 * A simulated world: the model of Kubernetes, production nodes in its pods, one or two processes of the production operator, and
 * a client that writes. Every call of the operator and every event of a member is checked. A scenario says what users and
 * machines do. The scenario, the seed and the crash point determine everything else.
 */
import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { ModelCluster } from '../../src/devcluster/model/cluster.ts';
import type { JsonObject } from '../../src/base/json.ts';
import { SimulatedRuntime } from '../../src/devcluster/model/kubelet/simulated-runtime.ts';
import { present } from '../../src/base/assert.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { field, ModelFixture } from '../support/model-api.ts';
import { ClientConnection } from '../simulation/client-connection.ts';
import { EPOCH_MS } from '../simulation/machine-clock.ts';
import { Network } from '../simulation/network.ts';
import { Scheduler } from '../simulation/scheduler.ts';
import { describeError } from '../simulation/world.ts';
import type { NodeBuilds, NodeBuild } from './builds.ts';
import { CallChecker } from './bench.ts';
import { Companions } from './companions/companions.ts';
import { Members } from './members.ts';
import type { MembersEvents, Volume } from './members.ts';
import { OperatorProcess } from './operator-process.ts';
import { CLUSTER, LEASE, PATHS, SPARE } from './paths.ts';
import { SimulatedClock } from './process-clock.ts';
import { clusterOf, shardOf, textOf } from './scene.ts';
import { isBroken, Truth } from './truth.ts';
import { adminWire, ApiWire } from './wires.ts';
import type { CallFate } from './wires.ts';
import { WriteChecker } from './write-checker.ts';
import { checkWrites } from './world-rules.ts';
import { Writer } from './writer.ts';
import { countSlots, SLOTS } from '../../src/base/slots.ts';

const STEP_MS = 50;
/** For states that last only a moment. */
const MOMENT_MS = 5;
/** Short, so that requests of the old process can still be in progress. */
const RESTART_MS = 100;
/** Time for work that is still in progress when the scenario ends. */
const SETTLE_MS = 2_000;
/** How long a run watches the idle cluster. This is longer than the operator's slowest polling interval. */
export const SHORT_IDLE_MS = 11_000;
/** Longer than `observedAt` may age. */
export const LONG_REST_MS = 310_000;
const NODES = 7;
/** If another operator takes over from one that was killed, it must first wait until the Lease expires. */
const TAKEOVER_MS = 20_000;

/**
 * Where the operator is killed: at write number `write` since the scenario began, counted from 1. `before`: before the write is sent.
 * `after`: when it arrives, so that it is carried out but nobody receives the answer.
 */
export interface CrashPoint {
  readonly write: number;
  readonly side: 'before' | 'after';
}

/** Random faults of the operators' calls and watches. See faults.ts. */
export interface Interference {
  fateOf(isWrite: boolean, isApi: boolean): CallFate;
  watchDelayMs(): number | null;
}

export interface SimulationOptions {
  readonly seed: number;
  readonly crash?: CrashPoint | null;
  readonly trace?: boolean;
}

const definitions = ['storageclusters', 'storageshards', 'backups', 'scheduledbackups'].map((plural) =>
  load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8')),
);

export class OperatorSimulation {
  readonly scheduler = new Scheduler();
  readonly network: Network;
  readonly members: Members;
  readonly companions: Companions;
  readonly runtime: SimulatedRuntime;
  readonly model: ModelCluster;
  readonly person: ModelFixture;
  /** About shard 0. */
  readonly truth: Truth;
  readonly #truths = new Map<string, Truth>();
  readonly bench: CallChecker;
  readonly writer: Writer;
  readonly copies = new WriteChecker(this);
  readonly operators: OperatorProcess[] = [];
  readonly random: SeededRandom;
  readonly #trace: string[] | null;
  interference: Interference | null = null;
  onBegin: () => void = () => undefined;
  /** What must be true at the end of the scenario. */
  #wanted: (() => boolean) | null = null;
  settleMs = SETTLE_MS;
  specChangedAtMs = 0;
  disturbedUntilMs = 0;
  readonly silent = new Set<string>();
  #failure: string | null = null;
  #identities = 0;

  constructor(builds: NodeBuilds, options: SimulationOptions) {
    this.#trace = options.trace === true ? [] : null;
    this.random = new SeededRandom(options.seed);
    this.network = new Network(this.scheduler, this.random.split());
    const events: MembersEvents = {
      failed: (machine, error) => this.failed(`${machine?.name ?? 'a pod'}: ${describeError(error)}`),
      trace: (sentence, data) => this.trace(sentence, data),
    };
    this.members = new Members(this.network, builds, this.random.split(), events);
    this.companions = new Companions(this.members, new SeededRandom(options.seed ^ 0xa2c), events);
    const clock = new SimulatedClock(this.scheduler);
    this.runtime = new SimulatedRuntime({
      clock,
      hasImage: (image) => this.members.hasImage(image),
      program: (request, exit) => {
        if (Companions.runsIn(request)) return this.companions.program(request, exit);
        this.truthAbout(request.pod.metadata.name);
        return this.members.program(request, exit);
      },
    });
    this.model = new ModelCluster({ clock, random: this.random.split(), runtime: this.runtime });
    this.person = new ModelFixture({}, undefined, this.model.api);
    this.model.addNodes(NODES);
    for (const name of ['shop', 'quorate']) this.person.namespace(name);
    for (const definition of definitions)
      this.person.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    this.truth = this.truthOf(0);
    this.bench = new CallChecker(this, options.crash ?? null);
    this.model.api.store.onChange((change) => this.bench.stored(change));
    this.writer = new Writer(this.network, this.random.split(), () =>
      this.members.machines.filter(({ isUp }) => isUp).map(({ name }) => name),
    );
  }

  /** @param name of a member, or of another object of its shard */
  truthAbout(name: string): Truth {
    return this.truthOf(shardOf(name), clusterOf(name) === SPARE ? SPARE : CLUSTER);
  }

  truthOf(shard: number, cluster = CLUSTER): Truth {
    const name = `${cluster}-shard-${shard}`;
    const known = this.#truths.get(name);
    if (known !== undefined) return known;
    const kubernetes = {
      nowMs: () => this.scheduler.nowMs,
      resource: () => (shard === 0 ? this.find(`${PATHS.clusters}/${cluster}`) : this.#resourceOf(cluster, shard)),
      replicas: () => {
        const set = this.find(`${PATHS.sets}/${name}`);
        return set === null ? null : Number(field(set, 'spec.replicas'));
      },
      pods: () => this.person.get(PATHS.pods).items,
      nodes: () => this.person.get(PATHS.nodes).items,
      claims: () => this.person.get(PATHS.claims).items,
    };
    const truth = new Truth(this.members, kubernetes, cluster, shard);
    this.#truths.set(name, truth);
    return truth;
  }

  /** A further shard follows the same rules as a cluster with its id and its status. Null once it is being removed. */
  #resourceOf(cluster: string, shard: number): object | null {
    const stored = this.find(`${PATHS.shards}/${cluster}-shard-${shard}`);
    if (stored === null || field(stored, 'spec.removing') === true) return null;
    return {
      metadata: { uid: field(stored, 'spec.clusterId') },
      spec: this.at(`${PATHS.clusters}/${cluster}`, 'spec'),
      status: field(stored, 'status'),
    };
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  get wallMs(): number {
    return EPOCH_MS + this.nowMs;
  }

  get traceLines(): readonly string[] {
    return this.#trace ?? [];
  }

  trace(sentence: string, data: object = {}): void {
    this.#trace?.push(`${(this.nowMs / 1000).toFixed(3).padStart(9)} ${sentence} ${JSON.stringify(data)}`);
  }

  /** Suspends the checks that have a deadline for this long, because the operator may be unable to act in time. */
  disturbed(forMs: number): void {
    this.disturbedUntilMs = Math.max(this.disturbedUntilMs, this.nowMs + forMs);
  }

  /** Marks the run as failed. It ends after the current event. */
  failed(reason: string): void {
    this.#failure ??= `at ${(this.nowMs / 1000).toFixed(3)} s: ${reason}`;
    this.trace(`FAILED: ${reason}`);
  }

  startOperator(identity = `operator-${(this.#identities += 1)}`): OperatorProcess {
    const after = (delayMs: number, act: () => void): void => void this.scheduler.after(delayMs, act);
    const made = new OperatorProcess({
      identity,
      scheduler: this.scheduler,
      random: this.random.split(),
      transport: (process) => new ApiWire(process, this.model.api, this.bench, after),
      nodes: (process) => adminWire(process, this.members, this.bench, after),
      companions: (process) => this.companions.clientOf(process),
      failed: (error) => this.failed(`the operator: ${describeError(error)}`),
    });
    this.operators.push(made);
    made.start();
    return made;
  }

  /** The operator that leads. Null if none does. */
  get operator(): OperatorProcess | null {
    return this.operators.find(({ isLeader }) => isLeader) ?? null;
  }

  async untilOperatorLeads(): Promise<OperatorProcess> {
    await this.until('an operator leads', () => this.operator !== null);
    return present(this.operator, 'an operator leads');
  }

  /** Stops the old operator, which releases its lease, and starts a new one. */
  async replaceOperator(): Promise<void> {
    const old = await this.untilOperatorLeads();
    old.stop();
    this.trace('the operator is replaced');
    this.disturbed(TAKEOVER_MS);
    this.startOperator();
    this.scheduler.after(30_000, () => old.end());
  }

  /** Sends SIGKILL. The pod restarts the operator under the same name. */
  endOperator(process: OperatorProcess): void {
    if (!process.isAlive) return;
    process.end();
    this.trace('the operator was killed', { identity: process.identity });
    this.disturbed(TAKEOVER_MS);
    this.scheduler.after(RESTART_MS, () => this.startOperator(process.identity));
  }

  find(path: string): object | null {
    const { code, body } = this.person.answer('GET', path);
    return code === 200 && typeof body === 'object' ? body : null;
  }

  at(path: string, what: string): unknown {
    return field(this.find(path), what);
  }

  status(what: string): unknown {
    return this.at(PATHS.orders, `status.${what}`);
  }

  create(spec: object, name = CLUSTER): void {
    const metadata = { name, namespace: 'shop' };
    const body = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata, spec: { ...BASE_SPEC, ...spec } };
    this.person.apply(`${PATHS.clusters}/${name}`, body, 'kubectl');
    this.specChangedAtMs = this.nowMs;
    this.trace('created', spec);
  }

  change(spec: JsonObject, name = CLUSTER): void {
    this.person.merge(`${PATHS.clusters}/${name}`, { spec });
    this.specChangedAtMs = this.nowMs;
    this.trace('changed', spec);
  }

  annotate(annotations: JsonObject, name = CLUSTER): void {
    this.person.merge(`${PATHS.clusters}/${name}`, { metadata: { annotations } });
    this.trace('annotated', annotations);
  }

  /** Evicts one pod, as `kubectl drain` does. Returns false if a PodDisruptionBudget blocks it. */
  evict(pod: string): boolean {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod, namespace: 'shop' } };
    const { code } = this.person.answer('POST', `${PATHS.pods}/${pod}/eviction`, body);
    this.trace('a user evicts', { pod, code });
    return code < 300;
  }

  nodeOf(ordinal: number): string {
    return String(this.at(`${PATHS.pods}/${this.member(ordinal)}`, 'spec.nodeName'));
  }

  /** Turns the machine off for good. Its Node object remains until a user deletes it. */
  powerOff(node: string): void {
    this.trace('power off', { node });
    this.members.powerLost(node);
    this.companions.powerLost(node);
    this.model.destroyNode(node);
  }

  /** Cuts the network between this member and the others, but not to the operator. Returns a function that restores it. */
  cutOff(ordinal: number): () => void {
    const name = this.member(ordinal);
    const others = this.members.machines.map((machine) => machine.name).filter((other) => other !== name);
    const pairs = others.flatMap((other) => [[name, other] as const, [other, name] as const]);
    for (const [from, to] of pairs) this.network.cut(from, to);
    this.trace('cut off', { name });
    return () => {
      for (const [from, to] of pairs) this.network.heal(from, to);
      this.trace('mended', { name });
    };
  }

  /** Recovers the cluster from this member, as `kubectl quorate recover` does. */
  async recover(ordinal: number): Promise<void> {
    const { machine } = this.volumeOf(ordinal);
    await this.until('the survivor has no leader', () => machine.node?.serving?.replica.status.leader === null);
    this.truth.recovers(machine);
    const recover = async (): Promise<string | number> => {
      const { node } = machine;
      if (!node) return 'it does not run';
      const build = machine.build as NodeBuild;
      const report = await build.inspectMember(node);
      if (report.type !== 'member' || report.log.type !== 'whole') return 'its log is damaged';
      const { last, knownIds } = report.log.facts;
      const request = { clusterId: report.clusterId, last, dropped: knownIds, acceptsDamage: false };
      const result = await build.recoverMember(node, request, null);
      return result.ok ? result.value.generation.number : result.reason;
    };
    const outcomes: (string | number)[] = [];
    void recover().then((outcome) => outcomes.push(outcome));
    await this.until('the survivor has answered', () => outcomes.length > 0);
    if (typeof outcomes[0] !== 'number') throw new Error(`S5: the survivor was not recovered: ${outcomes.join()}`);
    const labels = { 'quorate.io/generation': String(outcomes[0]) };
    this.person.merge(`${PATHS.claims}/data-${this.member(ordinal)}`, { metadata: { labels } });
  }

  areAllVolumesKept(): boolean {
    return this.person
      .get(PATHS.volumes)
      .items.every((volume) => field(volume, 'spec.persistentVolumeReclaimPolicy') === 'Retain');
  }

  /** Of the members of the cluster under test. */
  pods(): readonly string[] {
    return this.person.names(PATHS.pods).filter(isMemberName);
  }

  podUids(): readonly string[] {
    return this.person.get(PATHS.pods).items.map(({ metadata }) => metadata.uid);
  }

  /** Counts the current pods that are not in `before`. */
  newPods(before: readonly string[]): number {
    return this.podUids().filter((uid) => !before.includes(uid)).length;
  }

  /** Pods that are being deleted. */
  goingPods(): readonly string[] {
    const { items } = this.person.get(PATHS.pods);
    return items.flatMap(({ metadata }) => (metadata.deletionTimestamp === undefined ? [] : [metadata.name]));
  }

  hasBrokenPod(): boolean {
    return this.person.get(PATHS.pods).items.some(isBroken);
  }

  volumeSizes(): readonly string[] {
    return this.person.get(PATHS.claims).items.map((claim) => String(field(claim, 'status.capacity.storage')));
  }

  nodeReadiness(node: string): string {
    const all = this.at(`${PATHS.nodes}/${node}`, 'status.conditions');
    return Array.isArray(all)
      ? String(
          field(
            all.find((each) => field(each, 'type') === 'Ready'),
            'status',
          ),
        )
      : '-';
  }

  isHolder({ identity }: OperatorProcess): boolean {
    return this.at(LEASE, 'spec.holderIdentity') === identity;
  }

  /** Drops all requests from operators to this member from now on, if `isSilent`. */
  silence(member: string, isSilent: boolean): void {
    if (isSilent) this.silent.add(member);
    else this.silent.delete(member);
    this.trace(isSilent ? 'silenced' : 'reachable again', { member });
  }

  memberOf(ordinal: number): { readonly id: string } {
    const found = this.truth.committed?.members.find(({ name }) => name === this.member(ordinal));
    if (found === undefined) throw new Error(`${this.member(ordinal)} is not a member`);
    return found;
  }

  /** Whether the member is now a voter under another id. */
  isReplaced(ordinal: number, id: string): boolean {
    const members = this.truth.committed?.members ?? [];
    return (
      !members.some((member) => member.id === id) &&
      members.some(({ name, role }) => name === this.member(ordinal) && role === 'voter')
    );
  }

  /** Whether the volumes of all removed members have been released. */
  hasReleasedVolumes(): boolean {
    const kept = this.status('retainedVolumes');
    const ids = (this.truth.committed?.members ?? []).map(({ id }) => String(id));
    return !Array.isArray(kept) || kept.every((one) => ids.includes(String(field(one, 'memberId'))));
  }

  /** Makes every sync of these members' disks take this long from now on. */
  slowDisks(ordinals: readonly number[], syncMs: readonly [number, number]): void {
    for (const ordinal of ordinals) this.volumeOf(ordinal).machine.pace = { writeMs: [0.02, 0.1], syncMs };
    this.trace('slow disks', { ordinals, syncMs });
  }

  leaderOrdinal(): number {
    const name = this.truth.scene().members?.find(({ leadsSinceMs }) => leadsSinceMs !== null)?.name ?? this.member(0);
    return Number(name.slice(name.lastIndexOf('-') + 1));
  }

  async pass(durationMs: number): Promise<void> {
    if (this.#failure !== null) throw new Error(this.#failure);
    await this.scheduler.run(this.nowMs + durationMs, () => {
      for (const truth of this.#truths.values()) truth.look();
      this.copies.look();
      if (this.#failure !== null) throw new Error(this.#failure);
    });
  }

  /** Like `until`, for states that last only a moment. */
  async moment(what: string, holds: () => boolean, mostMs = 240_000): Promise<void> {
    await this.until(what, holds, mostMs, MOMENT_MS);
  }

  async until(what: string, holds: () => boolean, mostMs = 240_000, stepMs = STEP_MS): Promise<void> {
    for (let passedMs = 0; passedMs <= mostMs; passedMs += stepMs) {
      if (holds()) return;
      await this.pass(stepMs);
    }
    const status = this.at(PATHS.orders, 'status');
    const pods = this.person.names(PATHS.pods);
    throw new Error(
      `timed out after ${mostMs / 1000} s: ${what}; pods ${pods.join()}; committed ${JSON.stringify(this.truth.committed?.members)}; status ${JSON.stringify(status)}`,
    );
  }

  /** Whether the cluster is ready, both by its status for the current spec and in truth. */
  isReady(replicas: number): boolean {
    const status = this.at(PATHS.orders, 'status');
    if (field(status, 'observedGeneration') !== this.at(PATHS.orders, 'metadata.generation')) return false;
    const said = field(status, 'phase') === 'Ready' && field(status, 'ready') === `${replicas}/${replicas}`;
    return said && this.condition('Updated').startsWith('True') && this.isWhole(replicas);
  }

  isWhole(replicas: number): boolean {
    const members = this.truth.scene().members ?? [];
    const items = this.person.get(PATHS.pods).items.filter(({ metadata }) => isMemberName(metadata.name));
    const ready = items.filter((pod) => pod.metadata.deletionTimestamp === undefined && isPodReady(pod));
    if (items.length !== replicas || ready.length !== replicas || members.length !== replicas) return false;
    return members.every(({ isCaughtUp, role }) => isCaughtUp && role === 'voter');
  }

  async untilReady(replicas: number, mostMs = 240_000): Promise<void> {
    this.#wanted = () => this.isReady(replicas);
    await this.until(`Ready with ${replicas}`, () => this.isReady(replicas), mostMs);
  }

  /** Waits until there are exactly these shards, with three members each, equal shares of the slots, and leaders on different machines. */
  async untilShards(count: number): Promise<void> {
    const shards = Array.from({ length: count }, (_, shard) => this.truthOf(shard));
    const isWhole = (truth: Truth): boolean => {
      const share = (countSlots(truth.slots()?.owned ?? []) * count) / SLOTS;
      return Math.abs(share - 1) < 0.15 && truth.scene().members?.filter(({ isCaughtUp }) => isCaughtUp).length === 3;
    };
    const leaderMachineOf = (truth: Truth): unknown => {
      const leader = truth.scene().members?.find(({ leadsSinceMs }) => leadsSinceMs !== null);
      return leader && this.at(`${PATHS.pods}/${leader.name}`, 'spec.nodeName');
    };
    await this.untilExpectedState(`Ready with ${count} shards`, () => {
      const isSeen = this.status('observedGeneration') === this.at(PATHS.orders, 'metadata.generation');
      const isSaid = isSeen && this.status('phase') === 'Ready' && this.status('sharding.disrupted') === undefined;
      return (
        isSaid &&
        this.pods().length === count * 3 &&
        this.person.names(PATHS.shards).filter((name) => clusterOf(name) === CLUSTER).length === count - 1 &&
        shards.every(isWhole) &&
        new Set(shards.map(leaderMachineOf)).size === count
      );
    });
  }

  /** For scenarios that don't end with all members ready. */
  async untilExpectedState(what: string, holds: () => boolean): Promise<void> {
    this.#wanted = holds;
    await this.until(what, holds);
  }

  /** Waits until the expected end state is reached again. */
  async untilReadyAgain(): Promise<void> {
    const wanted = this.#wanted;
    if (wanted !== null) await this.until('the expected end state', wanted);
  }

  condition(type: string): string {
    const all = this.status('conditions');
    const found: unknown = Array.isArray(all) ? all.find((each) => field(each, 'type') === type) : undefined;
    return `${textOf(field(found, 'status'))} ${textOf(field(found, 'reason'))}`;
  }

  gates(): readonly string[] {
    const all = this.status('blockedBy');
    return Array.isArray(all) ? all.map((each) => String(field(each, 'gate'))) : [];
  }

  member(ordinal: number): string {
    return `${CLUSTER}-shard-0-${ordinal}`;
  }

  volumeOf(ordinal: number): Volume {
    const name = this.at(`${PATHS.claims}/data-${this.member(ordinal)}`, 'spec.volumeName');
    const volume = this.members.volumes.get(String(name));
    if (volume === undefined) throw new Error(`${this.member(ordinal)} has no volume`);
    return volume;
  }

  /** @param past what happens to the cluster before the scenario begins */
  async bootstrapped(spec: object = {}, replicas = 3, past: () => Promise<void> = async () => undefined): Promise<void> {
    await this.pass(1_000);
    this.startOperator();
    this.create({ replicas, ...spec });
    await this.untilReady(replicas);
    void this.writer.run().catch((error: unknown) => this.failed(describeError(error)));
    await this.pass(1_000);
    await past();
    this.begin();
  }

  /** From now on, the operator's writes are counted, and it can be killed at one of them. */
  begin(): void {
    this.bench.begin();
    this.onBegin();
  }

  /** Checks the end state: the cluster is idle, its status is correct, and no acknowledged write is lost. */
  async finish(restMs = SHORT_IDLE_MS): Promise<void> {
    if (this.interference !== null) await this.until('the end of the faults', () => this.interference === null);
    await this.untilReadyAgain();
    await this.pass(this.settleMs);
    await this.untilReadyAgain();
    this.bench.rests = true;
    await this.pass(restMs);
    this.writer.stop();
    this.bench.checkRest(restMs);
    await this.#checkWrites();
    await this.copies.finish();
    if (this.#failure !== null) throw new Error(this.#failure);
  }

  async #checkWrites(): Promise<void> {
    const keys = [...this.writer.acknowledged];
    if (keys.length === 0) return;
    const host = textOf(this.status('leader'));
    const reader = { host: 'reader', isAlive: true, deliver: (act: () => void) => act() };
    const connection = new ClientConnection(this.network, reader, host, 5_000);
    const outcome = { count: null as number | null };
    void connection.opened.then(async () => {
      // With several shards, the keys of a command must be in one slot.
      const commands = this.status('sharding') === undefined ? [['EXISTS', ...keys]] : keys.map((key) => ['EXISTS', key]);
      const answers = await Promise.all(connection.send(commands));
      const counts = answers.flatMap((told) =>
        told.type === 'replied' && told.reply.type === 'integer' ? [told.reply.value] : [],
      );
      if (counts.length === commands.length) outcome.count = counts.reduce((sum, count) => sum + count);
    });
    await this.until('the last read', () => outcome.count !== null, 10_000);
    connection.close('read');
    const breach = checkWrites(keys.length, outcome.count ?? 0);
    if (breach !== null) this.failed(breach);
  }

  stop(): void {
    for (const operator of this.operators) if (operator.isAlive) operator.end();
    this.model.stop();
  }
}

function isMemberName(name: string): boolean {
  return name.startsWith(`${CLUSTER}-shard-`);
}

function isPodReady(pod: object): boolean {
  const all = field(pod, 'status.conditions');
  return (
    Array.isArray(all) &&
    field(
      all.find((each) => field(each, 'type') === 'Ready'),
      'status',
    ) === 'True'
  );
}

/** The canary's deadlines are short, because simulating time costs real time. */
const BASE_SPEC = { version: '0.1.0', update: { canary: { steadySeconds: 2, deadlineSeconds: 30 } } } as const;
