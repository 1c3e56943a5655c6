/**
 * How long a group is without a leader (Ongaro, "Consensus: Bridging Theory and Practice", chapter 9). A member whose election
 * timeout expires asks the others for votes. If several do so at almost the same time, none of them may get a majority, and they
 * try again after new random timeouts.
 *
 * Our protocols differ from the thesis: a member first polls the others, which takes one more round trip but disturbs no active
 * leader. The models describe elections after a silent failure, such as a dead machine. If only the leader's process exits, the
 * others notice immediately and take turns, so no votes are split.
 */
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { binomial } from './binomial.ts';
import { range, sum } from './chain.ts';

export interface ElectionTimes {
  /** Election timeouts are random, between this and `timeoutMs + spreadMs`. */
  readonly timeoutMs: number;
  readonly spreadMs: number;
  readonly heartbeatMs: number;
  /** Between two members, in one direction. */
  readonly oneWayMs: number;
  /** Time to sync an entry or a vote to disk. */
  readonly syncMs: number;
  /** False for three-phase commit: its members agree on a candidate before they vote. */
  readonly canSplitVotes: boolean;
  /** Additional time that a candidate waits for the others. */
  readonly waitMs: number;
}

/**
 * The probability that no candidate gets a majority. With s members alive, that takes at least c = s - quorum + 2 candidates
 * within the time that a vote request takes. The distance between the first and the c-th of s uniform timeouts has a beta
 * distribution, which is a sum of binomial probabilities.
 *
 * @param members all voters, including failed ones
 * @param window duration of a vote request, as a share of the range of the timeouts
 */
export function splitVoteProbability(members: number, alive: number, window: number): number {
  const candidates = alive - quorumSize(members) + 2;
  if (candidates > alive) return 0;
  if (window >= 1) return 1;
  return sum(range(candidates - 1, alive).map((within) => binomial(alive, within, window)));
}

/**
 * Mean time from the silent failure of a leader until its successor can acknowledge writes. Followers keep their timeout, and the member
 * with the shortest one became leader. So the next one to expire is the second shortest.
 */
export function failoverMs(members: number, times: ElectionTimes): number {
  const { timeoutMs, spreadMs, heartbeatMs, oneWayMs } = times;
  // The last heartbeat was sent half an interval before the failure, on average.
  const sinceHeartbeatMs = heartbeatMs / 2 - oneWayMs;
  return electionMs(members, members - 1, times, timeoutMs + (2 * spreadMs) / (members + 1)) - sinceHeartbeatMs;
}

/**
 * Mean time from the return of a member that completes a quorum until there is a leader that can acknowledge writes. The other members
 * have kept polling, so the next poll starts sooner than after a full timeout.
 */
export function returnMs(members: number, times: ElectionTimes): number {
  const { timeoutMs, spreadMs } = times;
  const alive = quorumSize(members);
  const meanMs = timeoutMs + spreadMs / 2;
  // The minimum of one new timeout and the remaining time of the `alive - 1` older ones.
  const firstMs =
    (meanMs / alive) * (1 - (1 - timeoutMs / meanMs) ** alive) +
    (spreadMs / (2 * meanMs)) ** (alive - 1) * (spreadMs / (2 * alive));
  return electionMs(members, alive, times, firstMs);
}

/**
 * Mean time until there is a leader that can acknowledge writes, if all timeouts begin now.
 *
 * @param firstMs mean time until the first timeout expires
 */
export function electionMs(
  members: number,
  alive: number,
  times: ElectionTimes,
  firstMs = times.timeoutMs + times.spreadMs / (alive + 1),
): number {
  const { timeoutMs, spreadMs, oneWayMs, syncMs, canSplitVotes, waitMs } = times;
  // A single voter elects itself.
  if (members === 1) return 2 * syncMs;
  const roundTripMs = 2 * oneWayMs;
  // With a bare majority, a second candidate needs the vote of the first, so it must poll before the first starts its term.
  const isBareMajority = alive === quorumSize(members);
  const window = (oneWayMs + (isBareMajority ? 0 : syncMs)) / spreadMs;
  const split = canSplitVotes ? splitVoteProbability(members, alive, window) : 0;
  const retriesMs = (split / (1 - split)) * (timeoutMs + spreadMs / (alive + 1) + roundTripMs);
  const [pollMs, voteMs, firstEntryMs] = [roundTripMs, roundTripMs + 2 * syncMs, roundTripMs + syncMs];
  return firstMs + retriesMs + pollMs + waitMs + voteMs + firstEntryMs;
}

/**
 * Mean number of heartbeats until so many are lost in a row that a follower's timeout expires although the leader is alive. Because of
 * the poll, the leader is replaced only if a majority missed these heartbeats.
 *
 * @param missed heartbeats per election timeout
 * @param loss probability that a heartbeat is lost or arrives too late
 */
export function heartbeatsUntilFalsePoll(missed: number, loss: number): number {
  return (1 - loss ** missed) / ((1 - loss) * loss ** missed);
}
