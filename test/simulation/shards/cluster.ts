/** Several shards of simulated machines on one network. A script drives them, and the ownership of slots is checked after every event. */
import type { ShardStep } from '../../../src/storage/keyspace/shard/steps.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import type { LogFields } from '../../../src/member/status/log.ts';
import { CLIENT_DRAIN_MS_MAX } from '../../../src/server/run-node.ts';
import type { RunningMember } from '../../../src/member/running-member.ts';
import * as build from '../build.ts';
import { Machine } from '../machine.ts';
import { ScriptedCluster } from '../scripted-cluster.ts';
import { OwnershipChecker } from './ownership-checker.ts';

const KIB = 1024;
/** Small enough that the chunks of one move cause snapshots, and that a member that missed them needs one. */
const LIMITS = {
  ...defaultLimits(null),
  dataBytesMax: 200 * 1024 * 1024,
  segmentBytes: 128 * KIB,
  snapshotLogBytes: 256 * KIB,
  logMemoryBytesMax: 64 * KIB,
  keptLogBytesMax: 16 * KIB,
  trailingEntries: 20,
  trailingBytesMax: 64 * KIB,
};
const MEMBERS = 3;

/** `proposed`: no other member has it. `sent`: it is on its way to the followers. `committed`: only the leader knows that. */
export const MOMENTS = ['proposed', 'sent', 'committed'] as const;
export type Moment = (typeof MOMENTS)[number];
/** Shorter than any disk sync. */
const SENT_MS = 0.1;

export class ShardedCluster extends ScriptedCluster {
  readonly limits = LIMITS;
  readonly hardware = { cacheBytes: [96 * KIB, 128 * KIB, 160 * KIB], diskOperationsPerSecond: 3000 };
  readonly ownership = new OwnershipChecker();
  /** Called for each step that a leader proposes. */
  readonly stepListeners: ((step: ShardStep, moment: Moment) => void)[] = [];
  /** The members that were asked to stop at some time. */
  readonly stopped = new Set<string>();
  /** The members that have fallen so far behind that they got a snapshot. */
  readonly copied = new Set<string>();

  get shards(): readonly number[] {
    return [...new Set(this.machines.map(({ shard }) => shard))];
  }

  membersOf(shard: number): readonly Machine[] {
    return this.machines.filter((machine) => machine.shard === shard);
  }

  leaderOf(shard: number): Machine | null {
    const termOf = ({ node }: Machine): number => node?.serving?.replica.status.term ?? 0;
    const leaders = this.membersOf(shard).filter(({ node }) => node?.serving?.shards.isLeader === true);
    return leaders.sort((left, right) => termOf(right) - termOf(left))[0] ?? null;
  }

  async addShard(shard: number): Promise<void> {
    const machines = Array.from(
      { length: MEMBERS },
      (_, at) => new Machine(`s${shard}-${at}`, this, build, this.random.split(), shard),
    );
    await this.bootstrap(`orders-${shard}`, machines);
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

  override logged(machine: Machine, fields: LogFields, message: string): void {
    super.logged(machine, fields, message);
    const { event } = fields;
    if (event === 'snapshot-received') this.copied.add(machine.name);
    if (event.startsWith('snapshot') && this.ownership.isMoving) this.count(`${event} during a move`);
  }

  protected override settled(): void {
    super.settled();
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
