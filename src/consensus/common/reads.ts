/**
 * Linearizable reads without a log entry (Raft thesis §6.4, ReadIndex). The leader notes the commit index, a majority confirms its
 * leadership, and the host reads once it has applied the log up to that index. Reads that arrive during a round share the next one.
 */
import type { MemberId } from '../../shared/ids.ts';
import { isQuorum } from '../quorum.ts';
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

/** Answers a confirmed round and starts the next one. A single voter confirms itself. */
export function advanceReads(state: MemberState, leadership: Leadership): void {
  if (!hasCommittedInTerm(state, leadership)) return;
  finishRound(state, leadership);
  if (leadership.readRound || leadership.waitingReads.length === 0) return;
  state.readRound += 1;
  leadership.readRound = { round: state.readRound, index: state.applyThrough, requests: leadership.waitingReads };
  leadership.waitingReads = [];
  // The reads may come from any member.
  for (const peer of leadership.peers.values()) peer.urgentCommitIndex = state.applyThrough;
  for (const { id } of state.otherVoters) {
    const peer = leadership.peers.get(id);
    if (peer) state.sendHeartbeat(peer);
  }
  finishRound(state, leadership);
}

function finishRound(state: MemberState, leadership: Leadership): void {
  const { readRound } = leadership;
  if (!readRound) return;
  const isConfirmed = isQuorum(state.configuration, (id) => {
    return id === state.options.id || (leadership.peers.get(id)?.ackedRound ?? 0) >= readRound.round;
  });
  if (!isConfirmed) return;
  leadership.readRound = null;
  for (const request of readRound.requests) state.answer({ type: 'read-ready', request, index: readRound.index });
}
