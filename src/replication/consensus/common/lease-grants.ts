/**
 * The leader's side of its followers' leases (rule S38). It grants only time that its own lease has left (lease.ts), so no other leader
 * exists meanwhile. Until a lease is returned or has surely ended, it commits only entries that the holder has received.
 */
import type { MemberId } from '../../../base/ids.ts';
import type { Event } from '../core.ts';
import type { LeaseMessage } from '../lease-message.ts';
import { CLOCK_SPEED_RATIO_MAX, leaseTicksLeft, promiseTicks } from './lease.ts';
import { isCaughtUp } from './membership.ts';
import type { Leadership, Peer } from './peer.ts';
import { hasCommittedInTerm } from './reads.ts';
import type { MemberState } from './state.ts';

/** A holder that has kept writes waiting for this many whole ticks loses its lease. One of them is forgiven every FORGIVEN_TICKS. */
const LATE_TICKS_MAX = 3;
const FORGIVEN_TICKS = 40;
/** It then gets none for 5 s. That doubles each time, up to 160 s, until it has been on time for that long. */
const BARRED_TICKS_MIN = 100;
const BARRED_TICKS_MAX = 3200;

export type ConfigurationRequest = Extract<Event, { readonly type: 'change-configuration' }>;

/** One session of a follower. After a restart, the same member can have two. */
export interface Holder {
  readonly peer: Peer;
  readonly session: number;
  receivedIndex: number;
  /** On the leader's clock, by when the lease has surely ended. */
  until: number;
  /** It is granted once the holder has all that the log had when it asked. So one that gets no entries can't keep its lease. */
  request: { readonly askedAt: number; readonly lastIndex: number; readonly arrivedAt: number } | null;
  isRecalled: boolean;
}

export class Grants {
  holders: Holder[] = [];
  /** A majority has the entries up to here, although some may still wait for a holder. */
  chosenIndex = 0;
  /** The same at the previous tick. */
  chosenBefore = 0;
  /** It waits until no lease runs: a remaining sole voter, or the next protocol, ignores promises. */
  heldChange: ConfigurationRequest | null = null;

  /** How far entries that a majority has may be committed. */
  committable(chosenIndex: number, clock: number): number {
    this.chosenIndex = chosenIndex;
    let index = chosenIndex;
    for (const { until, receivedIndex } of this.holders) if (clock < until) index = Math.min(index, receivedIndex);
    return index;
  }

  areRunning(clock: number): boolean {
    return this.holders.some(({ until }) => clock < until);
  }
}

export function onMessageToLeader(
  state: MemberState,
  { grants, peers }: Leadership,
  from: MemberId,
  message: Exclude<LeaseMessage, { type: 'grant' | 'recall' }>,
): void {
  const { session } = message;
  const peer = peers.get(from);
  if (!peer || message.term !== state.term) return;
  let holder = grants.holders.find((each) => each.session === session && each.peer === peer);
  if (message.type === 'return') {
    grants.holders = grants.holders.filter((each) => each !== holder);
    return;
  }
  if (message.type === 'request') {
    if (!holder) grants.holders.push((holder = { peer, session, receivedIndex: 0, until: 0, request: null, isRecalled: false }));
    holder.request = { askedAt: message.askedAt, lastIndex: state.lastIndex, arrivedAt: state.leaseClock };
    holder.isRecalled = false;
  }
  if (holder) holder.receivedIndex = Math.max(holder.receivedIndex, message.receivedIndex);
}

/** Runs after each event, once the commit index is up to date. */
export function grantLeases(state: MemberState, leadership: Leadership): void {
  const { grants } = leadership;
  for (const holder of grants.holders) {
    const { peer, request, session } = holder;
    if (state.transfer || grants.heldChange || state.now < peer.lateness.barredUntil) recall(state, holder);
    else if (request && holder.receivedIndex >= Math.max(request.lastIndex, state.commitIndex)) {
      // A member whose disk is far behind soon gets no more entries.
      const isFit = peer.member.role === 'voter' && peer.removalIndex === null && isCaughtUp(state, peer);
      const ticks = isFit && hasCommittedInTerm(state, leadership) ? leaseTicksLeft(state, leadership) : 0;
      if (ticks <= 0) continue;
      holder.request = null;
      holder.until = Math.max(holder.until, state.leaseClock + 1 + Math.ceil(ticks * CLOCK_SPEED_RATIO_MAX));
      // This member's own vote is part of the majority that has promised.
      state.promisedUntil = state.now + promiseTicks(state.options);
      state.sendAboutLease(peer.member, { type: 'grant', term: state.term, session, askedAt: request.askedAt, ticks });
    }
  }
}

function recall(state: MemberState, holder: Holder): void {
  if (holder.isRecalled) return;
  holder.isRecalled = true;
  holder.request = null;
  state.sendAboutLease(holder.peer.member, { type: 'recall', term: state.term, session: holder.session });
}

/** True if the change has to wait for leases, or was refused because another one does. */
export function holdsBack(state: MemberState, { grants }: Leadership, change: ConfigurationRequest): boolean {
  if (grants.heldChange) state.refuse(change.request, 'change-in-flight');
  else if (grants.areRunning(state.leaseClock)) grants.heldChange = change;
  return grants.heldChange !== null;
}

/** The change that has waited, once it may be made. */
export function takeHeldChange(state: MemberState, { grants }: Leadership): ConfigurationRequest | null {
  const { heldChange } = grants;
  if (!heldChange || grants.areRunning(state.leaseClock)) return null;
  grants.heldChange = null;
  return heldChange;
}

/** Runs once per tick. */
export function tickGrants(state: MemberState, { grants, peers }: Leadership): void {
  if (grants.holders.length === 0) return;
  const { leaseClock, options, now } = state;
  for (const { peer, until, receivedIndex } of grants.holders)
    if (leaseClock < until && receivedIndex < grants.chosenBefore) countLateTick(peer, now);
  grants.chosenBefore = grants.chosenIndex;
  grants.holders = grants.holders.filter(
    ({ until, request }) => leaseClock < until || (request && leaseClock - request.arrivedAt < options.electionTicks),
  );
  // The fresher the promises, the longer the leases.
  for (const peer of peers.values()) if (peer.member.role === 'voter') state.sendHeartbeat(peer);
}

function countLateTick({ lateness }: Peer, now: number): void {
  if (now < lateness.barredUntil) return;
  lateness.forgivenAt = Math.max(lateness.forgivenAt, now) + FORGIVEN_TICKS;
  if (lateness.forgivenAt - now <= (LATE_TICKS_MAX - 1) * FORGIVEN_TICKS) return;
  const isRepeated = now - lateness.barredUntil < BARRED_TICKS_MAX;
  lateness.barredTicks = Math.min(BARRED_TICKS_MAX, Math.max(BARRED_TICKS_MIN, isRepeated ? 2 * lateness.barredTicks : 0));
  lateness.barredUntil = now + lateness.barredTicks;
}
