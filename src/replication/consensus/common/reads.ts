/**
 * Linearizable reads without a log entry (Raft thesis §6.4, ReadIndex). The leader notes the commit index, a majority confirms its
 * leadership, and the host reads once it has applied the log up to that index. Reads that arrive during a round share the next one.
 * A leader that holds a lease (lease.ts) needs no round.
 *
 * The first round after each tick asks all voters. The later ones only ask those that confirmed it, which were the quickest. If one of
 * them is late, the next tick asks the others.
 */
import type { MemberId } from '../../../base/ids.ts';
import { isQuorum, voterIds } from '../quorum.ts';
import { holdsLease } from './lease.ts';
import type { Leadership } from './peer.ts';
import type { MemberState } from './state.ts';

/** Maximum number of waiting reads. Further ones are rejected as busy. */
const WAITING_READS_MAX = 65_536;

export function read(state: MemberState, leadership: Leadership, request: number): void {
  if (leadership.waitingReads.length >= WAITING_READS_MAX) state.refuse(request, 'busy');
  else leadership.waitingReads.push(request);
}

export function onCommitAwaited(state: MemberState, by: MemberId): void {
  const peer = state.leadership?.peers.get(by);
  if (peer) peer.urgentCommitIndex = state.applyThrough;
}

/** True once an entry of this leader is committed. Only then is it sure to know all acknowledged writes (Raft paper §8). */
export function hasCommittedInTerm(state: MemberState, leadership: Leadership): boolean {
  return state.commitIndex >= leadership.noopIndex;
}

/** True if the leader is sure of its leadership without asking anyone: it holds a lease, or is the only voter. */
export function needsNoRound(state: MemberState, leadership: Leadership): boolean {
  return hasCommittedInTerm(state, leadership) && (state.isSoleVoter || holdsLease(state, leadership));
}

/** Answers a confirmed round and starts the next one. A single voter confirms itself. */
export function advanceReads(state: MemberState, leadership: Leadership): void {
  if (!hasCommittedInTerm(state, leadership)) return;
  if (leadership.waitingReads.length > 0 && holdsLease(state, leadership)) answerUnderLease(state, leadership);
  finishRound(state, leadership);
  if (leadership.readRound || leadership.waitingReads.length === 0) return;
  state.readRound += 1;
  leadership.readRound = { round: state.readRound, index: state.applyThrough, requests: leadership.waitingReads };
  leadership.waitingReads = [];
  // The reads may come from any member.
  for (const peer of leadership.peers.values()) peer.urgentCommitIndex = state.applyThrough;
  for (const id of leadership.quickest ?? voterIds(state.configuration)) {
    const peer = leadership.peers.get(id);
    if (peer) state.sendHeartbeat(peer);
  }
  finishRound(state, leadership);
}

/** Runs once per tick. */
export function tickReads(state: MemberState, leadership: Leadership): void {
  const { quickest, readRound } = leadership;
  leadership.quickest = null;
  if (!quickest || !readRound) return;
  for (const id of voterIds(state.configuration)) {
    const peer = leadership.peers.get(id);
    if (peer && !quickest.includes(id)) state.sendHeartbeat(peer);
  }
}

/** Also answers the reads of an open round, so that answers keep the order of the requests. */
function answerUnderLease(state: MemberState, leadership: Leadership): void {
  const index = state.applyThrough;
  for (const request of leadership.readRound?.requests ?? []) state.answer({ type: 'read-ready', request, index });
  for (const request of leadership.waitingReads) state.answer({ type: 'read-ready', request, index });
  leadership.readRound = null;
  leadership.waitingReads.length = 0;
  for (const peer of leadership.peers.values()) peer.urgentCommitIndex = index;
}

function finishRound(state: MemberState, leadership: Leadership): void {
  const { readRound } = leadership;
  if (!readRound) return;
  const isConfirmed = isQuorum(state.configuration, (id) => {
    return id === state.options.id || (leadership.peers.get(id)?.ackedRound ?? 0) >= readRound.round;
  });
  if (!isConfirmed) return;
  leadership.quickest ??= voterIds(state.configuration).filter(
    (id) => (leadership.peers.get(id)?.ackedRound ?? 0) >= readRound.round,
  );
  leadership.readRound = null;
  for (const request of readRound.requests) state.answer({ type: 'read-ready', request, index: readRound.index });
}
