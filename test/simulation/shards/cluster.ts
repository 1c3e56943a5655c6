/** Several shards of simulated machines on one network. A script drives them, and the ownership of slots is checked after every event. */
import type { ShardStep } from '../../../src/store/shard/steps.ts';
import { NodeHttpBackend } from '../../../src/server/http-backend.ts';
import { defaultLimits } from '../../../src/member/limits.ts';
import type { LogFields } from '../../../src/member/log.ts';
import { NodeMetrics } from '../../../src/server/metrics.ts';
import { CLIENT_DRAIN_MS_MAX } from '../../../src/server/run-node.ts';
import type { RunningMember } from '../../../src/member/running-member.ts';
import { present } from '../../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../src/base/ids.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { hold } from '../../support/core-checker.ts';
import * as build from '../build.ts';
import { Machine } from '../machine.ts';
import type { MachineWorld } from '../machine.ts';
import { Network } from '../network.ts';
import { Scheduler } from '../scheduler.ts';
import { OwnershipChecker } from './ownership-checker.ts';

const KIB = 1024;
/** Small enough that the chunks of one move cause snapshots, and that a member that missed them needs one. */
const LIMITS = {
  ...defaultLimits(null),
  segmentBytes: 128 * KIB,
  snapshotLogBytes: 256 * KIB,
  logMemoryBytesMax: 64 * KIB,
  keptLogBytesMax: 16 * KIB,
  trailingEntries: 20,
  trailingBytesMax: 64 * KIB,
};
const MEMBERS = 3;
const POLL_MS = 10;
const WAIT_MS_MAX = 60_000;
const CALL_TIMEOUT_MS = 1000;

const metrics = new NodeMetrics();

/** `proposed`: no other member has it. `sent`: it is on its way to the followers. `committed`: only the leader knows that. */
export const MOMENTS = ['proposed', 'sent', 'committed'] as const;
export type Moment = (typeof MOMENTS)[number];
/** Shorter than any disk sync. */
const SENT_MS = 0.1;

export class ShardedCluster implements MachineWorld {
  readonly limits = LIMITS;
  readonly protocol: ProtocolName;
  readonly scheduler = new Scheduler();
  readonly network: Network;
  readonly random: SeededRandom;
  readonly ownership = new OwnershipChecker();
  readonly counts: Record<string, number> = {};
  /** Called for each step that a leader proposes. */
  readonly stepListeners: ((step: ShardStep, moment: Moment) => void)[] = [];
  /** The members that were asked to stop at some time. */
  readonly stopped = new Set<string>();
  machines: readonly Machine[] = [];
  readonly #trace: ((line: string) => void) | null;
  #failure: { readonly error: unknown } | null = null;

  constructor(protocol: ProtocolName, seed: number, trace: ((line: string) => void) | null) {
    this.protocol = protocol;
    this.random = new SeededRandom(seed);
    this.network = new Network(this.scheduler, this.random.split());
    this.#trace = trace;
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  get shards(): readonly number[] {
    return [...new Set(this.machines.map(({ shard }) => shard))];
  }

  /** Lets time pass until the script ends. @throws if it fails, or if a rule is violated */
  async run(script: () => Promise<void>): Promise<void> {
    const state = { isDone: false };
    this.spawn(script().then(() => void (state.isDone = true)));
    while (!state.isDone) await this.scheduler.run(this.nowMs + POLL_MS, () => this.#settled());
    // Unhandled rejections are reported in a turn of the real event loop.
    await new Promise<void>((resolve) => setImmediate(resolve));
    this.#settled();
  }

  /** The run fails if this concurrent activity does. */
  spawn(activity: Promise<unknown>): void {
    activity.catch((error: unknown) => this.failed(null, error));
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = this.nowMs + WAIT_MS_MAX;
    while (!isTrue()) {
      hold(this.nowMs < endMs, `timed out waiting until ${what}`);
      await this.scheduler.sleep(POLL_MS);
    }
  }

  membersOf(shard: number): readonly Machine[] {
    return this.machines.filter((machine) => machine.shard === shard);
  }

  leaderOf(shard: number): Machine | null {
    const termOf = ({ node }: Machine): number => node?.serving?.replica.status.term ?? 0;
    const leaders = this.membersOf(shard).filter(({ node }) => node?.serving?.shards.isLeader === true);
    return leaders.sort((left, right) => termOf(right) - termOf(left))[0] ?? null;
  }

  /** The members that a Service would send clients to. */
  readyHosts(): readonly string[] {
    return this.machines.filter(({ node }) => node?.readiness().ready === true).map(({ name }) => name);
  }

  async addShard(shard: number): Promise<void> {
    const machines = Array.from(
      { length: MEMBERS },
      (_, at) => new Machine(`s${shard}-${at}`, this, build, this.random.split(), shard),
    );
    for (const machine of machines) machine.start();
    await this.until('the new members have ids', () => machines.every(({ memberId }) => memberId !== null));
    const members = machines.map(({ memberId, name }) => ({ id: present(memberId, 'it has an id'), name }));
    const clusterId = present(parseClusterId(`orders-${shard}`), 'a cluster id');
    const request = { clusterId, generation: FIRST_GENERATION, epoch: 1, members };
    await Promise.all(machines.map((machine) => this.call(machine, (backend) => backend.bootstrap(request))));
    this.machines = [...this.machines, ...machines];
    await this.until(`shard ${shard} has a leader`, () => this.leaderOf(shard) !== null);
  }

  async removeShard(shard: number): Promise<void> {
    const machines = this.membersOf(shard);
    this.ownership.remove(shard);
    this.machines = this.machines.filter((machine) => machine.shard !== shard);
    await Promise.all(machines.map((machine) => this.stop(machine)));
  }

  /** The same steps as in `runNode`. */
  async stop(machine: Machine): Promise<void> {
    const { process, node } = machine;
    this.stopped.add(machine.name);
    this.trace(machine.name, 'stopping');
    const stop = async (): Promise<void> => {
      await node?.prepareStop();
      await process?.clients?.close(CLIENT_DRAIN_MS_MAX);
      await node?.stop();
      if (machine.process === process) machine.die('killed');
    };
    this.spawn(stop());
    await this.until(`${machine.name} has stopped`, () => process?.isAlive !== true);
  }

  /** An admin call. Null if the member is down or doesn't answer. */
  async call<Value>(machine: Machine | null, act: (backend: NodeHttpBackend) => Promise<Value>): Promise<Value | null> {
    const node = machine?.node;
    if (!node) return null;
    const parts = { node, metrics, adminToken: () => null, interfaces: [], stop: () => undefined };
    return Promise.race([act(new NodeHttpBackend(parts)), this.scheduler.sleep(CALL_TIMEOUT_MS).then(() => null)]);
  }

  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by;
  }

  trace(who: string, what: string, details: object = {}): void {
    this.#trace?.(`${this.nowMs.toFixed(2).padStart(10)} ${who.padEnd(5)} ${what} ${JSON.stringify(details)}`);
  }

  failed(_machine: Machine | null, error: unknown): void {
    this.#failure ??= { error };
  }

  exited(machine: Machine, reason: string): void {
    this.failed(machine, new Error(`${machine.name} exited: ${reason}`));
  }

  logged(machine: Machine, { event, ...fields }: LogFields, message: string): void {
    this.count(event);
    if (event.startsWith('snapshot') && this.ownership.isMoving) this.count(`${event} during a move`);
    if (event === 'halted' || event === 'state-differs') this.exited(machine, `${message} ${JSON.stringify(fields)}`);
    this.trace(machine.name, message, fields);
  }

  // Frames and disks have no faults of their own here; the simulation of one shard covers those.
  readonly served = (): void => undefined;
  readonly frameLeaves = (): number => 1;
  readonly beforeDiskOperation = (): void => undefined;
  readonly diskFault = (): null => null;
  readonly misdirect = (): null => null;

  #settled(): void {
    if (this.#failure) throw this.#failure.error;
    for (const machine of this.machines) {
      const process = machine.touched;
      machine.touched = null;
      const serving = process?.node?.serving;
      if (!serving) continue;
      if (process.observed !== serving) this.#watchSteps(machine, (process.observed = serving));
      const { status, appliedIndex } = serving.replica;
      this.ownership.observe(machine.shard, Math.min(status.commitIndex, appliedIndex), serving.shards.committed);
    }
  }

  #watchSteps(machine: Machine, { shards }: RunningMember): void {
    const commit = shards.commit.bind(shards);
    const { process } = machine;
    shards.commit = (operation, done) => {
      const tell = (moment: Moment): void => {
        if (process?.isAlive !== true) return;
        if (moment !== 'sent') this.trace(machine.name, moment, { ...operation.step, bytes: operation.payload.length });
        for (const listener of this.stepListeners) listener(operation.step, moment);
      };
      commit(operation, (outcome) => {
        if (outcome.type === 'replied' && outcome.reply.type !== 'error') tell('committed');
        done(outcome);
      });
      tell('proposed');
      this.scheduler.after(SENT_MS, () => tell('sent'));
    };
  }
}
