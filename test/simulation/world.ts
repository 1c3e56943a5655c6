/**
 * One simulation: machines with disks and clocks, a network, clients and an operator. Faults happen for a while; afterwards, the
 * cluster must work again. The seed decides everything, so nothing here uses the real time or real random numbers.
 */
import type { LogFields } from '../../src/member/status/log.ts';
import { PROTOCOLS } from '../../src/replication/consensus/protocols.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import type { NodeConfig } from '../../src/member/settings/node-config.ts';
import type { BootstrapRequest } from '../../src/api/admin-calls.ts';
import { FIRST_GENERATION } from '../../src/base/ids.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { present } from '../../src/base/assert.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { PeerFrame } from '../../src/replication/peers/frame.ts';
import { hold } from '../support/core-checker.ts';
import type { Operation } from '../support/simulated-disk.ts';
import type { Builds } from './builds.ts';
import { CLUSTER_ID } from './cluster-id.ts';
import { startClients } from './clients.ts';
import type { Client } from './clients.ts';
import { describeOperation } from '../support/history/linearizability.ts';
import { EtcdClients } from './etcd-clients.ts';
import { History } from './history.ts';
import { readAll } from './final-read.ts';
import { Queues, readLists } from './queues.ts';
import { Jobs } from './jobs.ts';
import { Messages } from './messages.ts';
import { Machine } from './machine.ts';
import type { MachineWorld, NodeProcess } from './machine.ts';
import { Network } from './network.ts';
import { Faults } from './faults.ts';
import { Operator } from './operator.ts';
import { drawPlan, OPERATIONS_MIN } from './plan.ts';
import type { Plan } from './plan.ts';
import { Scheduler } from './scheduler.ts';
import { Watcher } from './watcher.ts';
import { Counters } from './counters.ts';
import { ColdKeys } from './cold-keys.ts';
import { Cache, CACHE_DATA_BYTES_MAX, CACHE_EVICTION } from './cache.ts';

/** Small limits, so that segments fill up, snapshots are taken and logs are compacted all the time. */
const LIMITS: NodeConfig['limits'] = {
  clientsMax: 1000,
  clientUnreadBytesMax: 8 * 1024 * 1024,
  unreadBytesMax: 64 * 1024 * 1024,
  uncommittedBytesMax: 256 * 1024,
  entryBytesMax: 4096,
  requestsMax: 512,
  requestBytesMax: 256 * 1024,
  dataBytesMax: 4 * 1024 * 1024,
  cacheBytesMax: 64 * 1024,
  segmentBytes: 8192,
  snapshotLogBytes: 8192,
  logMemoryBytesMax: 64 * 1024,
  writeBytesPerSecondMin: 1024,
  keptLogBytesMax: 0,
  trailingEntries: 20,
  trailingBytesMax: 64 * 1024,
  snapshotBytesPerSecond: 256 * 1024,
  scrubBytesPerSecond: 256 * 1024,
  chunkScrubBytesPerSecond: 1024 * 1024,
  garbageGraceMs: 1000,
  slowClientGraceMs: 1000,
  scriptMsMax: 10_000,
};

/** A cache has much more data, so the plan's lowest rate would make its snapshots take minutes. */
const CACHE_COPY_SECONDS = 4;
/** Cold keys make a snapshot about this much larger. */
const COLD_COPY_FACTOR = 8;
/** How long it takes to create a cluster without faults. */
const BOOTSTRAP_MS = 3000;
const BOOTSTRAP_RETRY_MS = 300;
/** How long membership changes may continue after the clients have stopped. */
const REST_MS_MAX = 40_000;

/** How long a pod stays down after a normal stop. */
const STOPPED_MS = 500;

const SEATS_EVERY_MS = 250;
/** This long after a power failure, there must be a leader that everyone can reach. */
const ELECTED_MS = 10_000;
const READ_MS = 9000;
const AS_WANTED_MS_MAX = 120_000;
const ENOUGH_MS_MAX = 120_000;
/** Nearly all commands are acknowledged, but a membership change or an upgrade may still be running. */
const ANSWERED_SHARE_MIN = 0.8;

export interface RunReport {
  readonly seed: number;
  readonly failure: string | null;
  readonly traceHash: string;
  readonly steps: number;
  /** Number of faults in the plan. */
  readonly occurrences: number;
  readonly virtualMs: number;
  readonly counters: Counters;
  readonly trace: readonly string[];
}

export interface RunOptions {
  readonly trace?: boolean;
  readonly plan?: Plan;
}

export class World implements MachineWorld {
  readonly plan: Plan;
  readonly builds: Builds;
  readonly limits: NodeConfig['limits'];
  readonly hardware: MachineWorld['hardware'];
  readonly eviction: NodeConfig['eviction'];
  readonly protocol: ProtocolName;
  readonly losesNothing: boolean;
  readonly leaseShare: number;
  readonly scheduler = new Scheduler();
  readonly network: Network;
  readonly machines: Machine[] = [];
  /**
   * Initial members that have not accepted the request to create the cluster yet. They must not join an existing cluster instead.
   */
  readonly bootstrap = new Set<Machine>();
  readonly history: History;
  readonly watcher: Watcher;
  readonly counters = new Counters();
  readonly random: SeededRandom;
  readonly faults: Faults;
  readonly operator: Operator;
  readonly #trace: string[] | null;
  #clients: Client[] = [];
  #queues: Queues | null = null;
  #etcd: { readonly clients: EtcdClients; isDone: boolean } | null = null;
  #failure: string | null = null;

  constructor(builds: Builds, plan: Plan, options: RunOptions) {
    this.plan = plan;
    const ofCache = plan.isCache === true && {
      dataBytesMax: CACHE_DATA_BYTES_MAX,
      snapshotBytesPerSecond: CACHE_DATA_BYTES_MAX / CACHE_COPY_SECONDS,
    };
    const ofCold = plan.cold && { snapshotBytesPerSecond: COLD_COPY_FACTOR * (plan.copies ?? LIMITS).snapshotBytesPerSecond };
    this.hardware = plan.cold;
    this.limits = { ...LIMITS, ...plan.copies, ...ofCold, ...ofCache, entryBytesMax: plan.entryBytesMax ?? LIMITS.entryBytesMax };
    this.eviction = plan.isCache === true ? CACHE_EVICTION : undefined;
    this.protocol = plan.protocol ?? 'Raft';
    this.losesNothing = plan.losesNothing ?? false;
    this.leaseShare = plan.leaseShare ?? 0;
    this.builds = plan.isLatest === true ? { ...builds, first: builds.second } : builds;
    this.#trace = options.trace === true ? [] : null;
    this.random = new SeededRandom(plan.seed);
    this.network = new Network(this.scheduler, this.random.split());
    this.history = new History(this.scheduler, (operation) => {
      if (this.#trace) this.trace(null, describeOperation(operation), {});
    });
    this.faults = new Faults(this, this.random.split());
    this.operator = new Operator(this, this.random.split());
    this.watcher = new Watcher({
      machines: this.machines,
      nowMs: () => this.scheduler.nowMs,
      count: (what) => this.counters.count(what),
      isDamaged: (machine) => this.faults.isDamaged(machine),
      reaches: (from, to) => this.network.runs(to) && !this.network.blocks(from.name, to) && !this.network.blocks(to, from.name),
      logTimeAheadMs: plan.logTimeAheadMs,
      isAsynchronous: [this.protocol, ...(plan.switches ?? []).map(({ protocol }) => protocol)].some(
        (protocol) => PROTOCOLS[protocol].isAsynchronous,
      ),
      losesNothing: this.losesNothing,
    });
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  /** @throws if a rule is violated */
  async run(): Promise<void> {
    const { plan } = this;
    for (let number = 0; number < plan.members; number += 1) this.addMachine();
    for (const machine of this.machines) machine.start();
    await this.#pass(200);
    this.#bootstrap();
    this.#watchLeaders();
    await this.#pass(plan.bootstrapsFirst ? BOOTSTRAP_MS : 0);
    this.#clients = startClients(
      {
        network: this.network,
        history: this.history,
        hosts: () => this.machines.filter(({ isUp }) => isUp).map(({ name }) => name),
        asked: (client, host) =>
          this.counters.asked(this.faults.isFaultless, () => this.hasQuorum() && !this.#isCutOff(client, host)),
        count: (what, by) => this.counters.count(what, by),
      },
      plan.clients,
      this.random.split(),
    );
    for (const client of this.#clients) void client.run().catch((error: unknown) => this.failed(null, error));
    if (plan.hasQueues === true) this.#startQueues();
    const deliveries = plan.hasDeliveries === true ? this.#startDeliveries() : null;
    if (plan.hasEtcd === true && !this.watcher.asynchronous) this.#startEtcd();
    const cache = plan.isCache === true ? new Cache(this, this.random.split()) : null;
    cache?.run().catch((error: unknown) => this.failed(null, error));
    const coldKeys = plan.cold && new ColdKeys(this, this.random.split(), Boolean(this.watcher.asynchronous));
    coldKeys?.run().catch((error: unknown) => this.failed(null, error));
    this.operator.run().catch((error: unknown) => this.failed(null, error));
    this.faults.begin();
    await this.#pass(plan.faultsMs);
    this.faults.end();
    cache?.stop();
    this.#startStoppedMachines();
    await this.#pass(plan.settleMs);
    this.faults.stopFaults();
    await this.#pass(plan.faultlessMs);
    await this.#untilDesiredState();
    await this.#untilEnoughOperations();
    for (const client of this.#clients) client.stop();
    coldKeys?.stop();
    this.#queues?.stop();
    deliveries?.jobs.stop();
    deliveries?.messages.stop();
    this.#etcd?.clients.stop();
    await this.#pass(plan.clients.timeoutMs + 5000);
    const missed = deliveries?.messages.finding ?? null;
    hold(missed === null, missed ?? '');
    deliveries?.messages.close();
    this.counters.countLocalReads(this);
    this.#checkProgress();
    await this.#untilIdle();
    await this.#readAllAfterPowerLoss();
    this.watcher.checkRest(this.operator.wanted);
    this.#checkHistory();
  }

  #startQueues(): void {
    const queues = new Queues(
      {
        network: this.network,
        hosts: () => this.machines.filter(({ isUp }) => isUp).map(({ name }) => name),
        count: (what, by) => this.counters.count(what, by),
      },
      this.random.split(),
    );
    this.#queues = queues;
    queues.run().catch((error: unknown) => this.failed(null, error));
  }

  #startDeliveries(): { readonly jobs: Jobs; readonly messages: Messages } {
    const world = {
      network: this.network,
      machines: this.machines,
      mayLoseWrites: () => Boolean(this.watcher.asynchronous) && !this.losesNothing,
      count: (what: string) => this.counters.count(what),
    };
    const [jobs, messages] = [new Jobs(world, this.random.split()), new Messages(world, this.random.split())];
    for (const each of [jobs, messages]) each.run().catch((error: unknown) => this.failed(null, error));
    return { jobs, messages };
  }

  #startEtcd(): void {
    const etcd = { clients: new EtcdClients(this, this.random.split()), isDone: false };
    this.#etcd = etcd;
    etcd.clients.run().then(
      () => (etcd.isDone = true),
      (error: unknown) => this.failed(null, error),
    );
  }

  /** Waits until the remaining replacements and size changes are done, one at a time. */
  async #untilDesiredState(): Promise<void> {
    const isAsWanted = (): boolean => {
      const members = this.watcher.committedConfiguration?.members ?? [];
      const areWell = members.every(({ id, role }) => role === 'voter' && this.machineOf(id)?.node?.halt === null);
      return areWell && members.length === this.operator.wanted && this.operator.replace.size === 0;
    };
    for (let waitedMs = 0; waitedMs < AS_WANTED_MS_MAX && !isAsWanted(); waitedMs += 1000) await this.#pass(1000);
  }

  /** Clients that were isolated for long have sent few commands, so they continue without faults. */
  async #untilEnoughOperations(): Promise<void> {
    const endMs = this.nowMs + ENOUGH_MS_MAX;
    while (this.counters.operations < OPERATIONS_MIN && this.nowMs < endMs) await this.#pass(1000);
  }

  /** In every simulation, the cluster must acknowledge commands after the faults. */
  #checkProgress(): void {
    const { asked, acknowledged } = this.counters.withoutFaults;
    hold(acknowledged >= ANSWERED_SHARE_MIN * asked, `without faults, only ${acknowledged} of ${asked} calls were acknowledged`);
  }

  /**
   * Membership changes may still be running, and scaling takes many steps. So may a switch of protocols, after which the former leader
   * leads its old term until it learns of the new one. @throws if the cluster is not idle in the end
   */
  async #untilIdle(): Promise<void> {
    const isComplete = (): boolean => {
      const members = this.watcher.committedConfiguration?.members ?? [];
      return (
        members.length === this.operator.wanted && members.every(({ role }) => role === 'voter') && this.operator.hasSwitched
      );
    };
    const endMs = this.nowMs + REST_MS_MAX;
    while (!isComplete() && this.nowMs < endMs) await this.#pass(1000);
    await this.#pass(1000);
    this.watcher.checkRest(this.operator.wanted);
  }

  /** Without clients, cuts the power of all machines, restarts them and reads all keys. */
  async #readAllAfterPowerLoss(): Promise<void> {
    const up = this.machines.filter(({ isUp }) => isUp);
    for (const machine of up) machine.die('power-lost');
    for (const machine of up) machine.start();
    await this.#pass(ELECTED_MS);
    // Some plans make snapshots slow, and several members may need one.
    const endMs = this.nowMs + REST_MS_MAX;
    while (up.some(({ node }) => node?.serving?.needsSnapshot) && this.nowMs < endMs) await this.#pass(1000);
    const keys = this.history.keys();
    const queues = this.#queues;
    let isChecked = queues === null;
    const names = new Set(this.watcher.committedConfiguration?.members.map(({ name }) => name));
    let left = names.size;
    for (const name of names)
      Promise.all([
        readAll(this.network, this.history, name, keys),
        this.#etcd?.clients.checkMember(this.machines.find((machine) => machine.name === name)!),
      ]).then(
        () => (left -= 1),
        (error: unknown) => {
          this.#failure ??= describeError(error);
        },
      );
    const [first = ''] = names;
    if (queues)
      readLists(this.network, first, queues.lists).then(
        (left) => {
          if (this.#lostEntries === 0) this.#failure ??= queues.check(left);
          isChecked = true;
        },
        (error: unknown) => {
          this.#failure ??= describeError(error);
        },
      );
    await this.#pass(READ_MS);
    if (this.#failure !== null) throw new Error(this.#failure);
    hold(left === 0 && isChecked, `${left} members were not read in time`);
    hold(this.#etcd?.isDone !== false, 'etcd: a watch did not receive all writes');
  }

  addMachine(build = this.builds.first): Machine {
    const machine = new Machine(`m-${this.machines.length}`, this, build, this.random.split());
    this.machines.push(machine);
    return machine;
  }

  /** The volume was replaced by an empty one. */
  volumeLost(machine: Machine): void {
    this.watcher.forgetVolume(machine);
  }

  /** True if all voters run, know the same leader and reach all others. */
  isWell(): boolean {
    const voters = this.watcher.committedConfiguration?.members.filter(({ role }) => role === 'voter') ?? [];
    const machines = voters.flatMap(({ id }) => this.machineOf(id) ?? []);
    const leaders = new Set(machines.map(({ node }) => node?.serving?.replica.status.leader?.id));
    if (machines.length < voters.length || leaders.size !== 1 || leaders.has(undefined)) return false;
    return machines.every(
      (one) => one.process?.isPaused === false && machines.every((other) => !this.network.blocks(one.name, other.name)),
    );
  }

  machineOf(id: MemberId): Machine | null {
    return this.machines.find((machine) => machine.memberId === id) ?? null;
  }

  /** True if a majority of the committed configuration's voters run and reach each other in both directions. */
  hasQuorum(): boolean {
    const configuration = this.watcher.committedConfiguration;
    if (!configuration) return false;
    const voters = configuration.members.filter(({ role }) => role === 'voter');
    const up = voters.flatMap(({ id }) => {
      const machine = this.machineOf(id);
      return machine?.process?.isPaused === false && machine.node?.halt === null ? [machine] : [];
    });
    return up.some((one) => {
      const reached = up.filter(
        (other) => !this.network.blocks(one.name, other.name) && !this.network.blocks(other.name, one.name),
      );
      return reached.length * 2 > voters.length;
    });
  }

  /** True if this client can't get a reply from any quorum. */
  #isCutOff(client: string, host: string): boolean {
    return this.network.blocks(client, host) || this.network.blocks(host, client);
  }

  get clientHosts(): readonly string[] {
    return this.#clients.map(({ host }) => host);
  }

  failed(machine: Machine | null, error: unknown): void {
    this.#failure ??= `${machine?.name ?? 'the world'} at ${this.nowMs.toFixed(3)} ms: ${describeError(error)}`;
    throw error;
  }

  exited(machine: Machine, reason: string): void {
    this.trace(machine, `the process exited: ${reason}`, {});
    this.counters.count('process exits');
    this.#startAfter(machine, machine.backOff.ended(this.nowMs, machine.ranMs));
  }

  /** The process was stopped on purpose, like a pod that is replaced. */
  stopped(machine: Machine, reason: string): void {
    this.trace(machine, `the process stopped: ${reason}`, {});
    machine.backOff.forget();
    this.#startAfter(machine, STOPPED_MS);
  }

  /** True if no fault keeps the machine down, and its process is not waiting for a restart after an error. */
  mayStart(machine: Machine): boolean {
    return this.faults.mayStart(machine) && this.nowMs >= machine.backOff.notBeforeMs;
  }

  /** Like someone who deletes a pod in its back-off after repairing the cause. */
  #startStoppedMachines(): void {
    for (const machine of this.machines) {
      if (this.nowMs >= machine.backOff.notBeforeMs) continue;
      machine.backOff.forget();
      this.#startAfter(machine, 0);
    }
  }

  #startAfter(machine: Machine, waitMs: number): void {
    this.scheduler.after(waitMs, () => {
      if (this.mayStart(machine) && this.operator.mayRun(machine)) machine.start();
    });
  }

  served(): void {
    this.counters.count('logs opened');
  }

  frameLeaves(machine: Machine, to: { readonly id: MemberId; readonly name: string }, frame: PeerFrame): number {
    this.watcher.frameLeaves(machine, to.id, frame);
    return this.faults.copiesOf(frame);
  }

  beforeDiskOperation(machine: Machine, operation: Operation): void {
    this.faults.beforeDiskOperation(machine, operation);
  }

  diskFault(machine: Machine, operation: Operation): string | null {
    return this.faults.diskFault(machine, operation);
  }

  misdirect(machine: Machine, operation: Operation, offset: number): { path: string; offset: number } | null {
    return this.faults.misdirect(machine, operation, offset);
  }

  logged(machine: Machine, { event, ...fields }: LogFields, message: string): void {
    this.counters.logged(event);
    if (event === 'role-changed') this.faults.roleChanged(machine);
    if (event === 'pages-repaired' && this.faults.withDamagedPages.delete(machine.shownId)) this.faults.undamage(machine);
    if (event === 'snapshot-not-received' && fields.code === 'PAGES_FLAWED') this.watcher.pagesRefused(String(fields.from));
    if (event === 'snapshot-taken' || event === 'pages-adopted') {
      this.watcher.snapshotTaken(machine).catch((error: unknown) => this.failed(machine, error));
    }
    this.trace(machine, message, fields);
  }

  trace(machine: Machine | null, sentence: string, data: object): void {
    this.#trace?.push(
      `${(this.nowMs / 1000).toFixed(4).padStart(9)} ${(machine?.name ?? '').padEnd(4)} ${sentence} ${JSON.stringify(data)}`,
    );
  }

  get traceLines(): readonly string[] {
    return this.#trace ?? [];
  }

  /** Creates the cluster with the existing machines (rule S6). */
  #bootstrap(): void {
    const members = this.machines.map((machine) => ({
      id: present(machine.memberId, 'a node shows its id'),
      name: machine.name,
    }));
    const featureLevel = this.builds.first.FEATURE_LEVEL_MAX;
    const request = { clusterId: CLUSTER_ID, generation: FIRST_GENERATION, epoch: 1, members, featureLevel };
    for (const machine of this.machines) {
      this.bootstrap.add(machine);
      void this.#bootstrapOne(machine, request).catch((error: unknown) => this.failed(machine, error));
    }
  }

  /** Sends a machine the list of initial members until it is on disk, or until the volume with its id is lost. */
  async #bootstrapOne(machine: Machine, request: BootstrapRequest): Promise<void> {
    const id = machine.memberId;
    while (machine.shownId === null || machine.shownId === id) {
      const { process } = machine;
      process?.deliver(() => {
        process.node?.bootstrap(request).catch((error: unknown) => {
          // The caller is told about a failing disk; any other error is a bug.
          if (!(error instanceof process.build.DiskError)) this.failed(machine, error);
        });
      });
      await this.scheduler.sleep(BOOTSTRAP_RETRY_MS);
      if ((machine.node?.dataFolder.identity.membership ?? null) !== null) break;
    }
    this.bootstrap.delete(machine);
  }

  #pass(durationMs: number): Promise<void> {
    return this.scheduler.run(this.nowMs + durationMs, () => this.#settled());
  }

  /** Called after each event. Checks who opened or closed a log, and whose id has changed. */
  #settled(): void {
    for (const machine of this.machines) {
      const process = machine.touched;
      if (!process) continue;
      machine.touched = null;
      this.#look(machine, process);
    }
  }

  #look(machine: Machine, process: NodeProcess): void {
    const { node } = process;
    if (!node || !process.isAlive) return;
    const { identity } = node.dataFolder;
    const former = identity.formerIds[0];
    if (former !== undefined && machine.shownId === former) this.watcher.setAside(machine, former, identity.memberId);
    if (node.halt && !process.isHaltSeen) {
      process.isHaltSeen = true;
      this.watcher.halted(machine, `${node.halt.reason}: ${node.halt.message}`);
    }
    machine.shownId = identity.memberId;
    this.watcher.identityShown(machine, identity.memberId);
    this.watcher.membershipShown(machine, identity);
    if (node.serving === process.observed) return;
    process.observed = node.serving;
    if (node.serving) {
      this.watcher.serves(machine, process, node.serving);
      this.served();
    } else this.watcher.gone(process);
  }

  #watchLeaders(): void {
    try {
      this.watcher.checkSeats();
    } catch (error) {
      this.failed(null, error);
    }
    if (this.hasQuorum() && !this.watcher.hasLeader())
      this.counters.count('ms without a leader, despite a quorum', SEATS_EVERY_MS);
    this.scheduler.after(SEATS_EVERY_MS, () => this.#watchLeaders());
  }

  /** Acknowledged entries that a failover has discarded, as an asynchronous protocol may. */
  get #lostEntries(): number {
    const { asynchronous } = this.watcher;
    return asynchronous?.lost((index) => this.watcher.termOfCommitted(index)).length ?? 0;
  }

  #checkHistory(): void {
    this.history.abandonOpen();
    this.watcher.checkLogs();
    this.watcher.checkContents();
    const { asynchronous } = this.watcher;
    this.counters.count('acknowledged entries lost', this.#lostEntries);
    if (asynchronous)
      this.counters.count(
        'histories that are not linearizable',
        this.history.isNotLinearizable(this.plan.logTimeErrorMs) ? 1 : 0,
      );
    const finding = asynchronous
      ? asynchronous.check(this.history.operations(), (index) => this.watcher.termOfCommitted(index))
      : this.history.check(this.plan.logTimeErrorMs);
    if (finding !== null) throw new Error(finding);
  }

  report(error: unknown): RunReport {
    let failure = this.#failure;
    if (failure === null && error !== null) failure = `at ${this.nowMs.toFixed(3)} ms: ${describeError(error)}`;
    this.counters.finish(this);
    return {
      seed: this.plan.seed,
      failure,
      traceHash: this.scheduler.traceHash,
      steps: this.scheduler.steps,
      occurrences: this.plan.occurrences.length,
      virtualMs: this.nowMs,
      counters: this.counters,
      trace: this.traceLines,
    };
  }
}

export async function runSeed(builds: Builds, seed: number, options: RunOptions = {}): Promise<RunReport> {
  const world = new World(builds, options.plan ?? drawPlan(seed), options);
  try {
    await world.run();
    return world.report(null);
  } catch (error) {
    return world.report(error);
  }
}

export function describeError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : JSON.stringify(error);
}
