/**
 * Leadership transfer (Raft thesis §3.10). The leader stops accepting proposals, brings the target up to date and tells it to
 * start an election. Also rule S18: a leader that makes no progress or whose disk hangs transfers leadership by itself, or steps
 * down if no member can take over.
 */
import type { MemberId } from '../../../base/ids.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { findMember } from '../configuration.ts';
import type { Member, RefusalReason } from '../core.ts';
import type { Leadership } from './peer.ts';
import type { MemberState } from './state.ts';

export function transferLeadership(state: MemberState, leadership: Leadership, request: number, to: MemberId | null): void {
  if (state.transfer) {
    state.refuse(request, 'transferring');
    return;
  }
  if (to === state.options.id) {
    state.answer({ type: 'transferred', request });
    return;
  }
  const target = chooseTarget(state, leadership, to);
  if (target.ok) startTransfer(state, target.value, request, to === null);
  else state.refuse(request, target.reason);
}

function startTransfer(state: MemberState, target: Member, request: number | null, anyone: boolean): void {
  state.transfer = { request, target, anyTarget: anyone, ticksLeft: state.options.transferTicks, takeOverSentAt: null };
}

function chooseTarget(state: MemberState, leadership: Leadership, to: MemberId | null): Result<Member, RefusalReason> {
  if (to === null) {
    const best = mostUpToDateVoter(state, leadership);
    return best ? succeed(best) : refuse('transfer-failed');
  }
  const member = findMember(state.configuration, to);
  if (!member) return refuse('unknown-member');
  return member.role === 'voter' ? succeed(member) : refuse('transfer-failed');
}

/** The most up-to-date of the other voters that answer. */
export function mostUpToDateVoter(state: MemberState, leadership: Leadership): Member | null {
  let best: Member | null = null;
  let bestMatch = -1;
  for (const member of state.otherVoters) {
    const peer = leadership.peers.get(member.id);
    if (!peer?.answeredWithin(state.options.electionTicks, state.now) || peer.matchIndex <= bestMatch) continue;
    best = member;
    bestMatch = peer.matchIndex;
  }
  return best;
}

/**
 * Tells the target to start an election once its log is up to date. The message may be lost, so it is repeated after a heartbeat.
 */
export function sendTakeOverIfReady(state: MemberState, leadership: Leadership): void {
  const { transfer: handover, options, now } = state;
  if (!handover || (handover.takeOverSentAt !== null && now - handover.takeOverSentAt < options.heartbeatTicks)) return;
  const peer = leadership.peers.get(handover.target.id);
  if (!peer || !state.canTakeOver(peer) || leadership.grants.areRunning(state.leaseClock)) return;
  handover.takeOverSentAt = now;
  // Members vote for the target despite their promises, and the message may arrive at any time, even after the transfer has failed.
  leadership.lease = null;
  state.sendTakeOver(handover.target);
}

/** Ends the transfer in progress, if any, and reports whether the target became leader. */
export function settleTransfer(state: MemberState, leader: Member): void {
  const { transfer: handover } = state;
  if (!handover) return;
  state.transfer = null;
  if (handover.request === null) return;
  const isDone = leader.id === handover.target.id || (handover.anyTarget && leader.id !== state.options.id);
  if (isDone) state.answer({ type: 'transferred', request: handover.request });
  else state.refuse(handover.request, 'transfer-failed');
}

/** Advances the transfer by one tick. Returns true if a stuck leader found no successor in time and must step down. */
export function tickTransfer(state: MemberState): boolean {
  const { transfer: handover } = state;
  if (!handover) return false;
  handover.ticksLeft -= 1;
  if (handover.ticksLeft > 0) return false;
  state.transfer = null;
  if (handover.request !== null) state.refuse(handover.request, 'transfer-failed');
  return handover.request === null && state.leadership !== null;
}

/** Checks rule S18 once per tick. Returns true if the leader is stuck and no member can take over, so it must step down. */
export function tickStall(state: MemberState, leadership: Leadership): boolean {
  const { options, now, commitIndex, lastIndex } = state;
  leadership.stalledTicks = lastIndex > commitIndex ? leadership.stalledTicks + 1 : 0;
  // Our own disk is far behind the committed entries: it hangs, or is too slow for a leader.
  if (state.disk.durableThrough(lastIndex) >= leadership.awaited.index) leadership.awaited = { index: commitIndex, since: now };
  const isStuck = leadership.stalledTicks >= options.stallTicks || now - leadership.awaited.since >= options.stallTicks;
  if (!isStuck || state.transfer) return false;
  const target = mostUpToDateVoter(state, leadership);
  if (target) startTransfer(state, target, null, true);
  return target === null;
}
