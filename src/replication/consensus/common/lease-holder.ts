/**
 * A follower's side of its lease (rule S38). While the lease runs, the leader commits no entry that this process hasn't received. So its
 * log has everything that any client may have seen.
 */
import type { LeaseMessage } from '../lease-message.ts';
import type { Member } from '../core.ts';
import type { MemberState } from './state.ts';

/** It is kept only in memory, so a member that restarts, and forgets what it hadn't synced, has no lease. */
export interface Holding {
  readonly session: number;
  readonly term: number;
  readonly leader: Member;
  /** On the host's clock. */
  until: number;
  reportedIndex: number;
}

export function askForLease(state: MemberState): void {
  const { leader, term, receivedIndex, leaseClock, random } = state;
  // Only a leader that asks for promises has a lease to share.
  if (state.options.readsUnderLease !== true || !leader || !state.isPromised || state.isHealing) return;
  if (state.holding?.term !== term) {
    const session = random.uint32() * 2 ** 20 + random.below(2 ** 20);
    state.holding = { session, term, leader, until: 0, reportedIndex: 0 };
  }
  const { holding } = state;
  holding.reportedIndex = receivedIndex;
  state.sendAboutLease(leader, { type: 'request', term, session: holding.session, askedAt: leaseClock, receivedIndex });
}

export function returnLease(state: MemberState): void {
  const { holding } = state;
  state.holding = null;
  if (holding) state.sendAboutLease(holding.leader, { type: 'return', term: holding.term, session: holding.session });
}

export function onMessageToHolder(state: MemberState, message: Extract<LeaseMessage, { type: 'grant' | 'recall' }>): void {
  const { holding } = state;
  if (holding?.session !== message.session) return;
  if (message.type === 'recall') returnLease(state);
  else holding.until = Math.max(holding.until, message.askedAt + message.ticks);
}

/** Runs after each event. A receipt doesn't wait for the disk, so it usually reaches the leader before a majority has synced. */
export function reportReceipt(state: MemberState): void {
  const { holding, term } = state;
  if (holding?.term !== term) return;
  const { receivedIndex } = state;
  if (receivedIndex <= holding.reportedIndex) return;
  holding.reportedIndex = receivedIndex;
  state.sendAboutLease(holding.leader, { type: 'receipt', term, session: holding.session, receivedIndex });
}

/** True if the lease ran when the host last reported its clock. */
export function holdsGrantedLease({ holding, term, leaseClock }: MemberState): boolean {
  return holding?.term === term && leaseClock < holding.until;
}
