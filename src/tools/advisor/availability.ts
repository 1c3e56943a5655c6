/** How often a group can't acknowledge writes, because too many members are down or because it has no leader. */
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { binomial } from './binomial.ts';
import { firstOf, range, shareOfTime, sum } from './chain.ts';
import type { ChainState } from './chain.ts';

/** How often something fails, and how long its recovery takes. Both times are exponentially distributed. */
export interface Failures {
  readonly betweenMs: number;
  readonly repairMs: number;
}

export const NEVER: Failures = { betweenMs: Number.POSITIVE_INFINITY, repairMs: 0 };

function downShare({ betweenMs, repairMs }: Failures): number {
  return betweenMs === Number.POSITIVE_INFINITY ? 0 : repairMs / (betweenMs + repairMs);
}

/**
 * The fraction of time during which there is no quorum. Members fail and recover independently, so the number of running members has a
 * binomial distribution. If a zone fails, all of its members are down. Members are spread evenly.
 */
export function quorumLostShare(members: number, failures: Failures, zones = 1, ofZones = NEVER): number {
  const [memberDown, zoneDown] = [downShare(failures), downShare(ofZones)];
  // The probability that exactly `down` members are down in the zones processed so far.
  let shares = [1];
  for (const zone of range(0, zones - 1)) {
    const size = Math.ceil((members - zone) / zones);
    const next = Array.from({ length: shares.length + size }, () => 0);
    for (const [down, share] of shares.entries()) {
      for (const more of range(0, size)) add(next, down + more, share * (1 - zoneDown) * binomial(size, more, memberDown));
      add(next, down + size, share * zoneDown);
    }
    shares = next;
  }
  return sum(shares.slice(members - quorumSize(members) + 1));
}

/** Mean time from a state with all members up until fewer than a quorum are up (a birth-death process; Trivedi, §8.2). */
export function quorumLossMs(members: number, { betweenMs, repairMs }: Failures): number {
  const fail = (down: number): number => (members - down) / betweenMs;
  let total = 0;
  // Mean time from `down` to `down + 1` failed members. It includes all repairs on the way.
  let stepMs = 0;
  for (const down of range(0, members - quorumSize(members))) {
    stepMs = (1 + (down / repairMs) * stepMs) / fail(down);
    total += stepMs;
  }
  return total;
}

/** How long it takes to elect a new leader. */
export interface LeaderTimes {
  /** After the failure of the previous one. */
  readonly failoverMs: number;
  /** After a quorum was lost, from the moment when enough members are up again. */
  readonly returnMs: number;
}

/**
 * The share of time in which no write can be acknowledged. A state is the number of members that are up, and whether they have a
 * leader: `3 leader`, `2 election` after the leader failed, `2 return` after a quorum came back, or `1 lost`.
 */
export function writesBlockedShare(members: number, failures: Failures, leader: LeaderTimes): number {
  const quorum = quorumSize(members);
  const [fail, repair] = [1 / failures.betweenMs, 1 / failures.repairMs];
  const named = (up: number, phase: string): string => `${up} ${up >= quorum ? phase : 'lost'}`;
  const chain: Record<string, ChainState> = {};
  for (const up of range(0, members)) {
    const repaired = (members - up) * repair;
    if (up < quorum) {
      chain[named(up, '')] = firstOf({ [named(up - 1, '')]: up * fail, [named(up + 1, 'return')]: repaired });
      continue;
    }
    chain[`${up} leader`] = firstOf({
      [named(up - 1, 'election')]: fail,
      // Without a quorum, it doesn't matter whether the leader or a follower failed.
      ...(up > quorum ? { [`${up - 1} leader`]: (up - 1) * fail } : { [named(up - 1, '')]: up * fail }),
      [`${up + 1} leader`]: repaired,
    });
    for (const [phase, durationMs] of [['election', leader.failoverMs] as const, ['return', leader.returnMs] as const])
      chain[`${up} ${phase}`] = firstOf({
        [`${up} leader`]: 1 / durationMs,
        [named(up - 1, phase)]: up * fail,
        [`${up + 1} ${phase}`]: repaired,
      });
  }
  return shareOfTime(chain, (name) => !name.endsWith('leader'));
}

function add(shares: number[], at: number, share: number): void {
  shares[at] = (shares[at] ?? 0) + share;
}
