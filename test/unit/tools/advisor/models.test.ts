/** Each model has a closed form. Here, the same model is a Markov chain, solved numerically, or an integral. */
import { expect, test } from '@jest/globals';
import { quorumSize } from '../../../../src/replication/consensus/quorum.ts';
import { quorumLossMs, quorumLostShare, writesBlockedShare } from '../../../../src/tools/advisor/availability.ts';
import { binomial } from '../../../../src/tools/advisor/binomial.ts';
import { END, firstOf, range, shareOfTime, sum, timeToEnd } from '../../../../src/tools/advisor/chain.ts';
import type { ChainState } from '../../../../src/tools/advisor/chain.ts';
import { acknowledgeMs, commitMs, groupCommit } from '../../../../src/tools/advisor/commit.ts';
import { roundsUntilSuccess, roundsWithBackOff, successMs } from './duels.ts';
import { electionMs, heartbeatsUntilFalsePoll, splitVoteProbability } from '../../../../src/tools/advisor/elections.ts';
import { writesLostInCrash } from '../../../../src/tools/advisor/loss.ts';

function expectSame(closed: number, solved: number): void {
  expect(Math.abs(closed / solved - 1)).toBeLessThan(1e-9);
}

/** Simpson's rule. */
function integral(from: number, to: number, of: (x: number) => number): number {
  const steps = 2_000;
  const width = (to - from) / steps;
  return (width / 3) * sum(range(0, steps).map((at) => of(from + at * width) * (at % steps === 0 ? 1 : at % 2 === 1 ? 4 : 2)));
}

test('a chain spends its time where its probabilities lead, however small they are', () => {
  const chain = { day: firstOf({ night: 1, eclipse: 1e-18 }), night: firstOf({ day: 3 }), eclipse: firstOf({ day: 10 }) };
  expectSame(
    shareOfTime(chain, (name) => name === 'eclipse'),
    1e-19 / (1 + 1 / 3),
  );
  expectSame(timeToEnd({ toss: { time: 1, next: { toss: 0.5, heads: 0.5 } }, heads: END }, 'toss'), 2);
});

test.each([
  [3, 2, 0.1],
  [3, 3, 0.1],
  [5, 4, 0.1],
  [5, 3, 0.2],
  [7, 6, 0.3],
])('split votes: %d members, %d alive, window %d', (members, alive, window) => {
  const candidates = alive - quorumSize(members) + 2;
  // The first timeout expires at `first`. Each of the others follows within the window, if it is one of the next ones.
  const others = (first: number): number =>
    sum(range(candidates - 1, alive - 1).map((hits) => binomial(alive - 1, hits, window / (1 - first))));
  const early = integral(0, 1 - window, (first) => alive * (1 - first) ** (alive - 1) * others(first));
  expectSame(splitVoteProbability(members, alive, window), early + window ** alive);
});

test('time to elect: wait for a timeout, poll, vote, and start again after a split vote', () => {
  const times = { timeoutMs: 1000, spreadMs: 1000, heartbeatMs: 100, oneWayMs: 50, syncMs: 5, canSplitVotes: true, waitMs: 0 };
  const split = splitVoteProbability(3, 2, 0.05);
  const chain = {
    wait: { time: 1000 + 1000 / 3, next: { poll: 1 } },
    poll: { time: 100, next: { vote: 1 } },
    // The timeouts for the next attempt begin with the vote.
    vote: { time: 0, next: { wait: split, win: 1 - split } },
    win: { time: 110, next: { commit: 1 } },
    commit: { time: 105, next: { lead: 1 } },
    lead: END,
  };
  expectSame(electionMs(3, 2, times), timeToEnd(chain, 'wait'));
});

test('false polls: a follower counts the heartbeats that it missed in a row', () => {
  const [missed, loss] = [10, 0.2];
  const chain: Record<string, ChainState> = { [missed]: END };
  for (const count of range(0, missed - 1)) chain[count] = { time: 1, next: { 0: 1 - loss, [count + 1]: loss } };
  expectSame(heartbeatsUntilFalsePoll(missed, loss), timeToEnd(chain, '0'));
});

test('duelling proposers: a round lasts until it succeeds, or until the next one starts', () => {
  const duel = { roundsPerMs: 0.01, windowMs: 120 };
  const success = Math.exp(-1.2);
  const chain = {
    idle: { time: 100, next: { round: 1 } },
    round: { time: (1 - success) * 100, next: { chosen: success, round: 1 - success } },
    chosen: END,
  };
  expectSame(successMs(duel), timeToEnd(chain, 'idle'));
  expectSame(roundsUntilSuccess(duel), timeToEnd({ ...chain, round: { ...chain.round, time: 1 } }, 'round'));
});

test('duelling proposers that back off need few rounds, however fast they begin', () => {
  const duel = { roundsPerMs: 1, windowMs: 120 };
  const stages = 60;
  const chain: Record<string, ChainState> = { [stages]: END, chosen: END };
  for (const stage of range(0, stages - 1)) {
    const success = Math.exp(-120 / 2 ** stage);
    chain[stage] = { time: 1, next: { chosen: success, [stage + 1]: 1 - success } };
  }
  expectSame(roundsWithBackOff(duel), timeToEnd(chain, '0'));
  expect(roundsWithBackOff(duel)).toBeLessThan(10);
});

test.each([1, 3, 5, 7])('availability of %d members: they fail and are repaired one by one', (members) => {
  const failures = { betweenMs: 1000, repairMs: 3 };
  const chain = Object.fromEntries(
    range(0, members).map((down) => [
      down,
      firstOf({ [down + 1]: (members - down) / failures.betweenMs, [down - 1]: down / failures.repairMs }),
    ]),
  );
  const isLost = (down: string): boolean => members - Number(down) < quorumSize(members);
  expectSame(quorumLostShare(members, failures), shareOfTime(chain, isLost));
  const lost = members - quorumSize(members) + 1;
  expectSame(quorumLossMs(members, failures), timeToEnd({ ...chain, [lost]: END }, '0'));
});

test('the mean time until three members lose their quorum is (5λ + μ) / 6λ²', () => {
  const [fail, repair] = [1 / 1000, 1 / 3];
  expectSame(quorumLossMs(3, { betweenMs: 1000, repairMs: 3 }), (5 * fail + repair) / (6 * fail ** 2));
});

test('zones: a failed zone takes its members with it', () => {
  const [members, zone] = [
    { betweenMs: 1000, repairMs: 3 },
    { betweenMs: 5000, repairMs: 50 },
  ];
  const [memberUp, zoneUp] = [1000 / 1003, 5000 / 5050];
  expectSame(quorumLostShare(1, members, 1, zone), 1 - memberUp * zoneUp);
  // With one member in each zone, a member and its zone are a single unit that is either up or down.
  const both = memberUp * zoneUp;
  expectSame(quorumLostShare(3, members, 3, zone), (1 - both) ** 3 + 3 * both * (1 - both) ** 2);
  // Five members in two zones: the loss of the larger zone is enough.
  expect(quorumLostShare(5, members, 2, zone)).toBeGreaterThan(1 - zoneUp);
});

test('without a leader, nothing is committed: a single member needs its election after every repair', () => {
  const failures = { betweenMs: 1000, repairMs: 20 };
  const share = writesBlockedShare(1, failures, { failoverMs: 1, returnMs: 5 });
  expectSame(1 - share, (1000 / 1020) * (1000 / 1005));
  expect(writesBlockedShare(3, failures, { failoverMs: 1e-9, returnMs: 1e-9 })).toBeCloseTo(quorumLostShare(3, failures), 9);
});

test.each([
  [3, 0],
  [3, 2],
  [5, 1],
  [7, 4],
])('commit: %d members, %d ms round trip, each with its own disk', (members, roundTripMs) => {
  const syncMs = 2;
  const needed = quorumSize(members);
  // After a round trip, entries arrive at the followers, and the leader's own disk may be ready.
  const isLeaderReady = 1 - Math.exp(-roundTripMs / syncMs);
  const chain: Record<string, ChainState> = {
    arrive: { time: roundTripMs, next: { '1 0': isLeaderReady, '0 0': 1 - isLeaderReady } },
  };
  for (const leader of [0, 1])
    for (const followers of range(0, members - 1))
      chain[`${leader} ${followers}`] =
        leader + followers >= needed
          ? END
          : firstOf({
              [`1 ${followers}`]: (1 - leader) / syncMs,
              [`${leader} ${followers + 1}`]: (members - 1 - followers) / syncMs,
            });
  expectSame(commitMs(members, roundTripMs, syncMs), timeToEnd(chain, 'arrive'));
});

test.each([
  [3, 0, 0],
  [3, 1, 2],
  [5, 2, 1],
  [7, 1, 4],
])('acknowledgement: the primary of %d members and %d replicas, %d ms round trip', (members, copies, roundTripMs) => {
  const syncMs = 2;
  const isPrimaryReady = copies === 0 ? 0 : 1 - Math.exp(-roundTripMs / syncMs);
  const chain: Record<string, ChainState> = {
    arrive: { time: copies === 0 ? 0 : roundTripMs, next: { '1 0': isPrimaryReady, '0 0': 1 - isPrimaryReady } },
  };
  for (const primary of [0, 1])
    for (const replicas of range(0, members - 1))
      chain[`${primary} ${replicas}`] =
        primary === 1 && replicas >= copies
          ? END
          : firstOf({
              [`1 ${replicas}`]: (1 - primary) / syncMs,
              [`${primary} ${replicas + 1}`]: (members - 1 - replicas) / syncMs,
            });
  expectSame(acknowledgeMs(members, copies, roundTripMs, syncMs), timeToEnd(chain, 'arrive'));
});

test('group commit: writes that arrive during a sync share the next one', () => {
  const [writesPerMs, syncMs, waitingMax] = [0.7, 2, 60];
  const chain: Record<string, ChainState> = { idle: firstOf({ 0: writesPerMs }) };
  for (const waiting of range(0, waitingMax))
    chain[waiting] = firstOf({
      [waiting === 0 ? 'idle' : 'next']: 1 / syncMs,
      [waiting + 1]: waiting === waitingMax ? 0 : writesPerMs,
    });
  chain['next'] = { time: 0, next: { 0: 1 } };
  const busyShare = shareOfTime(chain, (name) => name !== 'idle');
  const commit = groupCommit(writesPerMs, syncMs);
  expectSame(commit.busyShare, busyShare);
  expectSame(commit.writesPerSync, (writesPerMs * syncMs) / busyShare);
});

test('loss: a write is at risk from its acknowledgement until it arrives at the replicas', () => {
  const [oneWayMs, syncMs] = [3, 2];
  const atRiskMs = integral(0, oneWayMs, (after) => ((oneWayMs - after) * Math.exp(-after / syncMs)) / syncMs);
  expectSame(writesLostInCrash(0.7, oneWayMs, syncMs), 0.7 * atRiskMs);
});
