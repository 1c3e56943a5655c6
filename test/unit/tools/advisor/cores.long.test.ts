/**
 * The models predict what the real protocols do. The cores run on virtual time, with the distributions that the models assume and with far
 * more failures than in reality. Each result is the mean of thousands of events.
 */
import { describe, expect, test } from '@jest/globals';
import type { Protocol } from '../../../../src/replication/consensus/core.ts';
import { MULTI_PAXOS } from '../../../../src/replication/consensus/multi-paxos/multi-paxos.ts';
import { PRIMARY_REPLICA } from '../../../../src/replication/consensus/primary-replica/primary-replica.ts';
import { RAFT } from '../../../../src/replication/consensus/raft/raft.ts';
import { THREE_PHASE_COMMIT } from '../../../../src/replication/consensus/three-phase-commit/three-phase-commit.ts';
import { writesBlockedShare } from '../../../../src/tools/advisor/availability.ts';
import { range, sum } from '../../../../src/tools/advisor/chain.ts';
import { acknowledgeMs, commitMs, groupCommit } from '../../../../src/tools/advisor/commit.ts';
import { duelWindowMs, roundsUntilSuccess } from './duels.ts';
import { electionMs, failoverMs, returnMs, splitVoteProbability } from '../../../../src/tools/advisor/elections.ts';
import { electionTimesOf } from '../../../../src/tools/advisor/forecast.ts';
import { writesLostInCrash } from '../../../../src/tools/advisor/loss.ts';
import { present } from '../../../../src/base/assert.ts';
import type { Random } from '../../../../src/base/random.ts';
import type { AnyMessage } from '../../../support/promises.ts';
import { TimedGroup } from '../../../support/timed-group.ts';
import type { TimedMachine, TimedOptions } from '../../../support/timed-group.ts';

const EVENTS = 2_500;

function expectWithin(percent: number, measured: number, predicted: number): void {
  expect({ measured, predicted, isClose: Math.abs(measured / predicted - 1) <= percent / 100 }).toMatchObject({ isClose: true });
}

function exponential(meanMs: number): (random: Random) => number {
  return (random) => -meanMs * Math.log(1 - random.fraction());
}

function settledLeader(group: TimedGroup): TimedMachine {
  group.until(() => group.leader() !== null);
  return present(group.leader(), 'there is a leader');
}

function mean(count: number, each: (seed: number) => number): number {
  return sum(range(1, count).map(each)) / count;
}

const raft = RAFT as Protocol as Protocol<AnyMessage>;
const multiPaxos = MULTI_PAXOS as Protocol as Protocol<AnyMessage>;
const primaryReplica = PRIMARY_REPLICA as Protocol as Protocol<AnyMessage>;
const threePhaseCommit = THREE_PHASE_COMMIT as Protocol as Protocol<AnyMessage>;

const TICK_MS = 50;

describe.each([
  [3, 2, 100, 50],
  [3, 3, 100, 50],
  [5, 4, 150, 0],
])('%d members, %d of them up, %d ms away, with disks that take %d ms', (size, up, oneWayMs, syncMs) => {
  test.each([
    ['Raft', raft],
    ['Multi-Paxos', multiPaxos],
  ])('%s elects a leader as fast as predicted, with as many split votes', (_, protocol) => {
    const times = electionTimesOf('Raft', { roundTripMs: 2 * oneWayMs, syncMs });
    const terms: number[] = [];
    const measuredMs = mean(EVENTS, (seed) => {
      const group = new TimedGroup({ protocol, size, seed, tickMs: TICK_MS, oneWayMs, syncMs: () => syncMs });
      for (const machine of group.machines.slice(up)) group.crash(machine);
      terms.push(settledLeader(group).core?.status().term ?? 0);
      return group.nowMs;
    });
    expectWithin(5, measuredMs, electionMs(size, up, times));
    const window = (oneWayMs + (up === 2 ? 0 : syncMs)) / times.spreadMs;
    expectWithin(5, sum(terms) / terms.length, 1 / (1 - splitVoteProbability(size, up, window)));
  });
});

test.each([
  ['Raft', 3, raft],
  ['Raft', 5, raft],
  ['MultiPaxos', 3, multiPaxos],
  ['ThreePhaseCommit', 3, threePhaseCommit],
  ['PrimaryReplica', 3, primaryReplica],
] as const)('after a leader fails, %s with %d members accepts writes as soon as predicted', (name, size, protocol) => {
  const [oneWayMs, syncMs] = [10, 5];
  const measuredMs = mean(EVENTS, (seed) => {
    const group = new TimedGroup({ protocol, size, seed, tickMs: TICK_MS, oneWayMs, syncMs: () => syncMs });
    const leader = settledLeader(group);
    const failsAtMs = group.nowMs + 500 + group.random.fraction() * 250;
    group.after(failsAtMs - group.nowMs, () => group.crash(leader));
    group.until(() => leader.core === null);
    settledLeader(group);
    return group.nowMs - failsAtMs;
  });
  expectWithin(5, measuredMs, failoverMs(size, electionTimesOf(name, { roundTripMs: 2 * oneWayMs, syncMs })));
});

test.each([
  [2000, 100, 0],
  [1000, 100, 0],
  [1000, 100, 50],
])(
  'Multi-Paxos proposers that try every %d ms duel as often as predicted (%d ms away, disks %d ms)',
  (everyMs, oneWayMs, syncMs) => {
    const [tickMs, electionTicks] = [10, 60];
    // The core adds a random number to the shortest timeout. This one makes the sum exponential.
    const impatient = (random: Random): Random => ({
      uint32: () => random.uint32(),
      fraction: () => random.fraction(),
      hex: (length) => random.hex(length),
      split: () => random.split(),
      below: () => Math.ceil(exponential(everyMs)(random) / tickMs) - electionTicks,
    });
    const rounds = mean(EVENTS, (seed) => {
      const core = { heartbeatTicks: 5, electionTicks };
      const group = new TimedGroup({
        protocol: multiPaxos,
        size: 3,
        seed,
        tickMs,
        oneWayMs,
        syncMs: () => syncMs,
        timeouts: impatient,
        core,
      });
      group.crash(present(group.machines[2], 'there are three'));
      return settledLeader(group).core?.status().term ?? 0;
    });
    expectWithin(5, rounds, roundsUntilSuccess({ roundsPerMs: 2 / everyMs, windowMs: duelWindowMs(oneWayMs, syncMs) }));
  },
);

test.each([
  [1, 30_000, 10_000],
  [3, 30_000, 10_000],
  [5, 30_000, 10_000],
])('%d members that fail every %d ms and need %d ms are unavailable as long as predicted', (size, betweenMs, repairMs) => {
  const [tickMs, oneWayMs, syncMs] = [200, 5, 2];
  const core = { heartbeatTicks: 2, electionTicks: 5, stallTicks: 25, transferTicks: 10 };
  const group = new TimedGroup({ protocol: raft, size, seed: 3, tickMs, oneWayMs, syncMs: () => syncMs, core });
  let failures = 0;
  const failLater = (machine: TimedMachine): void =>
    group.after(exponential(betweenMs)(group.random), () => {
      failures += 1;
      group.crash(machine);
      group.after(exponential(repairMs)(group.random), () => {
        group.start(machine);
        failLater(machine);
      });
    });
  group.machines.forEach(failLater);
  const samples = { all: 0, blocked: 0 };
  const sample = (): void => {
    samples.all += 1;
    const up = group.machines.filter((machine) => machine.core !== null).length;
    // A leader that lost its quorum needs a moment to notice.
    if (up * 2 < size || group.leader() === null) samples.blocked += 1;
    group.after(tickMs, sample);
  };
  sample();
  group.until(() => failures >= 2 * EVENTS);
  const times = {
    ...electionTimesOf('Raft', { roundTripMs: 2 * oneWayMs, syncMs }),
    timeoutMs: (core.electionTicks - 1) * tickMs,
    spreadMs: core.electionTicks * tickMs,
    heartbeatMs: core.heartbeatTicks * tickMs,
  };
  const leader = { failoverMs: failoverMs(size, times), returnMs: returnMs(size, times) };
  expectWithin(5, samples.blocked / samples.all, writesBlockedShare(size, { betweenMs, repairMs }, leader));
});

describe('a write is committed as fast as predicted', () => {
  /** The host of a leader: writes that arrive while its disk is busy become one entry. */
  function measure(options: Pick<TimedOptions, 'size' | 'oneWayMs' | 'protocol' | 'core'>, syncMs: number, writesPerMs: number) {
    const group = new TimedGroup({ ...options, seed: 7, tickMs: TICK_MS, syncMs: exponential(syncMs) });
    const leader = settledLeader(group);
    let waiting: number[] = [];
    const inFlight: (readonly number[])[] = [];
    const committedMs: number[] = [];
    let entries = 0;
    const propose = (): void => {
      if (waiting.length === 0) return;
      inFlight.push(waiting);
      waiting = [];
      group.step(leader, { type: 'propose', request: 1, payload: Buffer.alloc(1) });
    };
    const write = (): void => {
      waiting.push(group.nowMs);
      if (!leader.isSyncing) propose();
      group.after(exponential(1 / writesPerMs)(group.random), write);
    };
    group.onIdleDisk = (machine) => {
      if (machine === leader) propose();
    };
    group.onCommitted = (machine, committed) => {
      if (machine !== leader) return;
      entries += committed.length;
      for (const arrivedMs of inFlight.splice(0, committed.length).flat()) committedMs.push(group.nowMs - arrivedMs);
    };
    group.after(1_000, write);
    group.until(() => committedMs.length >= 2 * EVENTS);
    return { meanMs: sum(committedMs) / committedMs.length, writesPerSync: committedMs.length / entries };
  }

  test.each([
    [1, 0, 5],
    [3, 5, 5],
    [5, 1, 5],
    [5, 10, 5],
  ])('%d members, %d ms away, disks %d ms, few writes', (size, oneWayMs, syncMs) => {
    expectWithin(5, measure({ protocol: raft, size, oneWayMs }, syncMs, 0.005).meanMs, commitMs(size, 2 * oneWayMs, syncMs));
  });

  test.each([
    [1, 0, 0.2],
    [3, 5, 0.05],
    [3, 5, 0.2],
    [3, 1, 1],
    [5, 5, 1],
  ])('%d members, %d ms away, disks 5 ms, %d writes per ms', (size, oneWayMs, writesPerMs) => {
    const measured = measure({ protocol: raft, size, oneWayMs }, 5, writesPerMs);
    const predicted = groupCommit(writesPerMs, 5);
    expectWithin(5, measured.writesPerSync, predicted.writesPerSync);
    expectWithin(
      5,
      measured.meanMs,
      predicted.busyShare * predicted.syncMs + commitMs(size, 2 * oneWayMs, predicted.syncMs, predicted.busyShare),
    );
  });

  test.each([0, 1])('PrimaryReplica waits for %d replicas', (minReplicasToAck) => {
    const options = { protocol: primaryReplica, size: 3, oneWayMs: 5, core: { minReplicasToAck } };
    expectWithin(5, measure(options, 5, 0.005).meanMs, acknowledgeMs(3, minReplicasToAck, 10, 5));
  });
});

test('PrimaryReplica loses as many acknowledged writes as predicted when the primary loses power', () => {
  const [oneWayMs, syncMs, writesPerMs] = [100, 10, 0.01];
  const lost = mean(EVENTS, (seed) => {
    const group = new TimedGroup({
      protocol: primaryReplica,
      size: 3,
      seed,
      tickMs: TICK_MS,
      oneWayMs,
      syncMs: exponential(syncMs),
    });
    const primary = settledLeader(group);
    let acknowledged = 0;
    const keptThrough: number[] = [];
    group.onCommitted = (machine, entries) => {
      const first = entries.find(({ kind }) => kind === 'noop');
      if (machine === primary) acknowledged = entries.at(-1)?.index ?? 0;
      else if (primary.core === null && first && machine.core?.status().role === 'leader') keptThrough.push(first.index - 1);
    };
    const write = (): void => {
      group.step(primary, { type: 'propose', request: 1, payload: Buffer.alloc(1) });
      group.after(exponential(1 / writesPerMs)(group.random), write);
    };
    group.after(exponential(1 / writesPerMs)(group.random), write);
    group.after(1_000, () => group.lose(primary));
    group.until(() => keptThrough.length > 0);
    return Math.max(0, acknowledged - (keptThrough[0] ?? 0));
  });
  expectWithin(5, lost, writesLostInCrash(writesPerMs, oneWayMs, syncMs));
});
