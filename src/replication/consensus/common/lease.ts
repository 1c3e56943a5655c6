/**
 * Reads under a lease (Raft thesis §6.4.1), for the protocols that otherwise confirm each read with a round of heartbeats.
 *
 * A leader with `readsUnderLease` asks for a promise with every heartbeat. A member that gives it neither votes nor campaigns for
 * `promiseTicks`, whatever happens meanwhile: a newer term, a report that the leader has exited, or its own restart. So once a majority
 * has promised, no other leader exists for a while after that heartbeat was sent. Members promise regardless of their own setting.
 *
 * Members count the promise in ticks, which can only be late. The leader counts the lease on the host's clock, which keeps running while
 * the process is suspended. It shares the lease with followers that ask for it (lease-grants.ts).
 */
import type { CoreOptions } from '../options.ts';
import { isQuorum } from '../quorum.ts';
import type { Leadership, Peer } from './peer.ts';
import type { MemberState } from './state.ts';

/** The request and the promise are added to the round number of a heartbeat and of its answer. */
const ASKED = 2 ** 50;
const PROMISED = 2 * ASKED;

/** No member's clock runs faster than this many times another's. */
export const CLOCK_SPEED_RATIO_MAX = 1.25;
/** The lease ends before the promises do, because clocks don't run at the same speed. */
const LEASE_SHARE = 3 / 4;

/** The shortest election timeout, so that a promise doesn't delay the election after a silent leader. */
export function promiseTicks({ adaptiveTicks, electionTicks }: CoreOptions): number {
  return adaptiveTicks?.min ?? electionTicks;
}

/** The first tick of a promise may come at once, so it doesn't count. */
function leaseTicks(options: CoreOptions): number {
  return Math.floor((promiseTicks(options) - 1) * LEASE_SHARE);
}

/** Starts a new round whenever the clock advances, so that the round in an answer tells when the heartbeat was sent at the earliest. */
export function onClock(state: MemberState, clock: number): void {
  const { leadership, options } = state;
  state.leaseClock = clock;
  if (!leadership?.lease) return;
  state.readRound += 1;
  const recent = leadership.lease.filter(({ startedAt }) => clock - startedAt < leaseTicks(options));
  leadership.lease = [...recent, { round: state.readRound, startedAt: clock }];
}

/** The round number for a heartbeat. */
export function askedRound({ leadership, readRound }: MemberState): number {
  return leadership?.lease ? ASKED + readRound : readRound;
}

/** The round number for the answer to a heartbeat. Gives the promise if the leader asked for it. */
export function answerRound(state: MemberState, asked: number): number {
  if (asked < ASKED) return asked;
  state.promisedUntil = state.now + promiseTicks(state.options);
  return PROMISED + (asked % ASKED);
}

export function recordRound(peer: Peer, answered: number): void {
  const round = answered % ASKED;
  peer.ackedRound = Math.max(peer.ackedRound, round);
  if (answered >= PROMISED) peer.promisedRound = Math.max(peer.promisedRound, round);
}

/** True if no other leader existed when the host last reported its clock. */
export function holdsLease(state: MemberState, leadership: Leadership): boolean {
  const oldest = leadership.lease?.[0];
  return oldest !== undefined && isPromisedSince(state, leadership, oldest.round);
}

/** For how many whole ticks the lease still holds. The current one may be about to end, so it doesn't count. */
export function leaseTicksLeft(state: MemberState, leadership: Leadership): number {
  const newest = leadership.lease?.findLast(({ round }) => isPromisedSince(state, leadership, round));
  return newest ? newest.startedAt + leaseTicks(state.options) - (state.leaseClock + 1) : 0;
}

function isPromisedSince(state: MemberState, { peers }: Leadership, round: number): boolean {
  const { configuration, options } = state;
  // A remaining sole voter, or the next protocol, chooses a leader without regard to promises.
  if (configuration.index > state.commitIndex || state.isSwitchingProtocol) return false;
  return isQuorum(configuration, (id) => id === options.id || (peers.get(id)?.promisedRound ?? 0) >= round);
}
