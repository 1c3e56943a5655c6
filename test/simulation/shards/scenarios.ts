/** What happens in a run, and what must be true at its end. */
import { EPOCH_MS } from '../machine-clock.ts';
import { SlotWrites } from '../../../src/storage/keyspace/shard/slot-writes.ts';
import { keysIn } from '../../../src/storage/keyspace/shard/sweep.ts';
import type { ShardStep } from '../../../src/storage/keyspace/shard/steps.ts';
import { present } from '../../../src/base/assert.ts';
import { countSlots, otherSlots, SLOTS, slotsText, slotsWithout } from '../../../src/base/slots.ts';
import { hold } from '../../support/core-checker.ts';
import { checkPages, checkRest } from '../final-state-checker.ts';
import { digestOf } from '../replay-checker.ts';
import type { Machine } from '../machine.ts';
import type { Moment, ShardedCluster } from './cluster.ts';
import { RandomFaults } from './faults.ts';
import type { Fault } from './faults.ts';
import { Load } from './load.ts';
import { reach } from './operator.ts';

const SHUFFLED_MOVES = 12;
const SHUFFLE_MS_MAX = 120_000;
/** Enough to commit a cancellation. */
const CANCEL_MS = 20;
const SLOW_CHUNK_MS = 60;
const UPPER_HALF = [{ first: SLOTS / 2, last: SLOTS - 1 }];

/** The steps of a move, and how it must go so that they happen. */
export const STEPS = {
  start: {},
  begin: {},
  'first-chunk': {},
  /** It continues the large list. */
  'second-chunk': {},
  /** The keys that changed while the first chunks were copied. */
  'catch-up-chunk': {},
  throttle: { isFlooded: true },
  seal: {},
  /** It only exists if a key changes during the round before the seal. */
  'last-chunk': { isSlow: true },
  'take-over': {},
  learn: {},
  sweep: {},
  'cancel-before-seal': { cancelAt: 'second-chunk' },
  'cancel-after-seal': { cancelAt: 'seal' },
  refuse: { cancelAt: 'seal' },
  'cancel-during-take-over': { cancelAt: 'take-over' },
} as const;
export type StepName = keyof typeof STEPS;

export interface MoveOptions {
  readonly isFlooded?: boolean;
  readonly isSlow?: boolean;
  /** The move is cancelled once this step is proposed. */
  readonly cancelAt?: StepName;
  readonly fault?: { readonly step: StepName; readonly moment: Moment; readonly inject: Fault };
  /** Only the clients of a member that is stopped may get errors. */
  readonly isErrorFree?: boolean;
}

/** The stock fills this many chunks. */
const STOCK_CHUNKS = 3;

/** Calls the listener with the names of the steps. */
function onSteps(cluster: ShardedCluster, listener: (name: StepName, moment: Moment) => void): void {
  const names = new WeakMap<ShardStep, StepName>();
  let last: StepName | null = null;
  let isSealed = false;
  const nameOf = (step: ShardStep): StepName | null => {
    if (step.type === 'directory') return null;
    if (step.type === 'chunk') {
      if (isSealed) return 'last-chunk';
      return step.chunks >= STOCK_CHUNKS ? 'catch-up-chunk' : step.chunks === 0 ? 'first-chunk' : 'second-chunk';
    }
    if (step.type !== 'phase') return step.type;
    if (step.phase !== 'cancelling') return step.phase === 'sealed' ? 'seal' : 'throttle';
    return last === 'take-over' ? 'cancel-during-take-over' : isSealed ? 'cancel-after-seal' : 'cancel-before-seal';
  };
  cluster.stepListeners.push((step, moment) => {
    const name = names.get(step) ?? nameOf(step);
    if (name === null) return;
    names.set(step, name);
    if (moment === 'proposed') [last, isSealed] = [name, isSealed || name === 'seal'];
    if (moment === 'committed') cluster.count(`step ${name}`);
    listener(name, moment);
  });
}

/** A write may wait for its pages. If a whole round of the move passed meanwhile, the move would have caught up. */
function slowRounds(cluster: ShardedCluster): void {
  cluster.stepListeners.push(({ type }, moment) => {
    if (type !== 'chunk' || moment !== 'proposed' || cluster.counts['step throttle'] !== undefined) return;
    for (const source of cluster.membersOf(0))
      for (const target of cluster.membersOf(1)) cluster.network.clog(target.name, source.name, cluster.nowMs + SLOW_CHUNK_MS);
  });
}

/** Moves half of all slots from shard 0 to shard 1, under load. */
export async function moveHalf(
  cluster: ShardedCluster,
  { isFlooded, isSlow, cancelAt, fault, isErrorFree }: MoveOptions,
): Promise<void> {
  const { ownership, scheduler } = cluster;
  const goal = { shards: 2, movesMax: 0 };
  const load = new Load(cluster);
  await Promise.all([cluster.addShard(0), cluster.addShard(1)]);
  await load.writeStock();
  await reach(cluster, goal);
  const progress = {
    fault: fault ? 'waiting' : 'repaired',
    isCancelled: false,
    cancelledAtMs: Infinity,
    handedOverAtMs: Infinity,
  };
  cluster.stepListeners.push((step, moment) => {
    // If the target's leader fails, its successor can commit the proposal without a listener.
    if (step.type === 'take-over') progress.handedOverAtMs = step.timeMs - EPOCH_MS;
    else if (moment === 'committed' && step.type === 'phase' && step.phase === 'cancelling')
      progress.cancelledAtMs = Math.min(progress.cancelledAtMs, cluster.nowMs);
  });
  onSteps(cluster, (name, moment) => {
    if (name === cancelAt && moment === 'proposed' && !progress.isCancelled) {
      progress.isCancelled = true;
      // The last chunk is slow, or the target could take over before the cancellation is committed.
      for (const source of cancelAt === 'seal' ? cluster.membersOf(0) : [])
        for (const target of cluster.membersOf(1)) cluster.network.clog(source.name, target.name, cluster.nowMs + CANCEL_MS);
      scheduler.after(0, () => cluster.spawn(cluster.call(cluster.leaderOf(0), (backend) => backend.cancelMove({ target: 1 }))));
    }
    if (progress.fault !== 'waiting' || name !== fault?.step || moment !== fault.moment) return;
    progress.fault = 'injected';
    cluster.spawn(fault.inject(cluster, 0, 1).then(() => (progress.fault = 'repaired')));
  });
  // The slow links of a flood would also delay the probes for workers, and with them the flood itself (rule S35).
  load.start({ hasWorkers: isFlooded !== true });
  if (isFlooded === true) load.flood();
  if (isFlooded === true || isSlow === true) slowRounds(cluster);
  // A calm move is so short that the clients would not get to every command.
  await scheduler.sleep(fault || isFlooded === true || cancelAt ? 20 : 120);
  const hasStarted = (): boolean => ownership.isMoving || ownership.stateOf(0)?.map.claimOf(SLOTS - 1).epoch !== 0;
  for (let attempts = 0; !hasStarted(); attempts += 1) {
    hold(attempts < 100, 'the move does not start');
    await cluster.call(cluster.leaderOf(0), (backend) => backend.moveSlots({ target: 1, slots: UPPER_HALF }));
    await scheduler.sleep(100);
  }
  await cluster.until('the move has ended', () => !ownership.isMoving);
  await cluster.until('the fault has happened and is repaired', () => progress.fault === 'repaired');
  await reach(cluster, goal);
  await finish(cluster, load, isErrorFree === true);
  const moved = slotsText(ownership.stateOf(1)?.owned ?? []);
  hold(moved === slotsText(UPPER_HALF) || (moved === '' && cancelAt !== undefined), `the target owns slots "${moved}"`);
  // A request to take over that has left before the cancellation was committed can't be called back.
  const isUndone = progress.cancelledAtMs < progress.handedOverAtMs;
  hold(!isUndone || moved === '', 'the slots have moved although the move was cancelled in time');
  cluster.count(moved === '' ? 'rolled back' : 'completed');
}

/** The planner grows the cluster from one shard to three, and shrinks it to two. */
export async function resize(cluster: ShardedCluster, hasFaults: boolean): Promise<void> {
  const load = new Load(cluster);
  await cluster.addShard(0);
  await load.writeStock();
  const faults = new RandomFaults(cluster);
  load.start();
  // In some runs, the goal changes while slots are moving to the third shard.
  const isHasty = hasFaults && cluster.random.below(3) === 0;
  for (const shards of [3, 2]) {
    faults.left = hasFaults ? 4 : 0;
    const isInterrupted = (): boolean => isHasty && shards === 3 && cluster.ownership.stateOf(0)?.outgoing?.target === 2;
    await reach(cluster, { shards, movesMax: 2 }, isInterrupted);
  }
  await faults.end();
  await finish(cluster, load, !hasFaults);
  for (const shard of [0, 1]) {
    const slots = countSlots(cluster.ownership.stateOf(shard)?.owned ?? []);
    hold(slots > SLOTS / 4, `shard ${shard} owns only ${slots} slots`);
  }
}

/** Three shards pass slots to each other as fast as they can, over an uneven network, and some moves are cancelled. */
export async function shuffle(cluster: ShardedCluster, hasFaults: boolean): Promise<void> {
  const { random, scheduler, ownership } = cluster;
  const goal = { shards: 3, movesMax: 0 };
  const load = new Load(cluster);
  await Promise.all([0, 1, 2].map((shard) => cluster.addShard(shard)));
  await load.writeStock();
  await reach(cluster, goal);
  Object.assign(cluster.network.wires, { slowShare: 0.03, slowMs: 30 });
  const faults = new RandomFaults(cluster);
  faults.left = hasFaults ? 5 : 0;
  load.start();
  for (let moves = 0; moves < SHUFFLED_MOVES;) {
    await scheduler.sleep(random.below(40));
    const source = random.below(3);
    const [state, leader] = [ownership.stateOf(source), cluster.leaderOf(source)];
    const target = state?.outgoing?.target ?? (source + 1 + random.below(2)) % 3;
    const quarter = { first: random.below(2) === 0 ? SLOTS / 2 : (SLOTS * 3) / 4, last: SLOTS - 1 };
    const slots = slotsWithout(state?.owned ?? [], otherSlots([quarter]));
    if (state?.outgoing) {
      if (random.below(2) === 0) await cluster.call(leader, (backend) => backend.cancelMove({ target }));
    } else if (slots.length > 0 && (await cluster.call(leader, (backend) => backend.moveSlots({ target, slots })))?.ok)
      moves += 1;
    hold(cluster.nowMs < SHUFFLE_MS_MAX, `only ${moves} moves have started`);
  }
  await faults.end();
  await reach(cluster, goal);
  await finish(cluster, load, !hasFaults);
}

async function finish(cluster: ShardedCluster, load: Load, isErrorFree: boolean): Promise<void> {
  await cluster.until('all members are ready', () => cluster.readyHosts().length === cluster.machines.length);
  await cluster.scheduler.sleep(300);
  await load.stop();
  await load.checkMessages(isErrorFree);
  const error = load.errors.find(({ host }) => !cluster.stopped.has(host));
  hold(!isErrorFree || !error, `a client got an error: ${error?.text}`);
  cluster.count('errors', load.errors.length);
  await cluster.until('abandoned keys are deleted', () => !cluster.machines.some(hasForeignKeys));
  await cluster.until('all members have the whole log', () => cluster.shards.every((shard) => isLevel(cluster, shard)));
  await load.check();
  // The leaders keep telling the other shards about their messages.
  const isIdle = (): boolean => cluster.machines.every(({ node }) => node?.admission.calls === 0);
  await cluster.until(
    'all members have the whole log, and no open call',
    () => isIdle() && cluster.shards.every((shard) => isLevel(cluster, shard)),
  );
  for (const shard of cluster.shards) checkShard(cluster, shard);
  const unserved = otherSlots(cluster.shards.flatMap((shard) => cluster.ownership.stateOf(shard)?.served ?? []));
  hold(unserved.length === 0, `no shard serves slots ${slotsText(unserved)}`);
}

function hasForeignKeys({ node }: Machine): boolean {
  const state = node?.serving?.replica.state;
  return !state?.shard || keysIn(state.fork(), otherSlots(state.shard.owned), 1).length > 0;
}

function isLevel(cluster: ShardedCluster, shard: number): boolean {
  const leader = cluster.leaderOf(shard)?.node?.serving?.replica.status;
  return cluster.membersOf(shard).every(({ node }) => {
    if (!node?.serving || !leader) return false;
    const { status, appliedIndex } = node.serving.replica;
    const indexes = [status.lastIndex, status.commitIndex, status.durableIndex, appliedIndex];
    return status.leader?.id === leader.id && indexes.every((index) => index === leader.lastIndex);
  });
}

function checkShard(cluster: ShardedCluster, shard: number): void {
  const members = cluster.membersOf(shard).map(({ name, node, build }) => {
    const { status, appliedIndex, state } = present(node?.serving, 'every member serves').replica;
    hold(state.shard?.incoming === null && state.shard.outgoing === null, `${name} still takes part in a move`);
    const content = state.fork();
    // These counts only guide rebalancing, and are not undone.
    content.slotWrites = new SlotWrites();
    return {
      id: status.id,
      name,
      halt: null,
      status,
      appliedIndex,
      stateHash: state.stateHash + digestOf(build.keyspaceChunks(content, true)),
      digest: checkPages(build, name, state),
      openCalls: node?.admission.calls ?? 0,
    };
  });
  checkRest(members[0]!.status.configuration, members.length, members);
}
