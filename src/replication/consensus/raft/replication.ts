/**
 * The leader's part of replication (Raft paper §5.3, §5.4.2): a window of appends to each member, the commit rule, and
 * heartbeats.
 */
import { recordRound } from '../common/lease.ts';
import { ENTRIES_PER_APPEND_MAX } from '../common/log.ts';
import type { Entry, Member } from '../core.ts';
import { findMember } from '../configuration.ts';
import { quorumValue, voterIds } from '../quorum.ts';
import type { AppendRequest, AppendResponse, HeartbeatResponse } from './messages.ts';
import type { RaftPeer } from './peer.ts';
import type { RaftLeadership, RaftState } from './state.ts';

/** A probe finds out where the logs agree. It is repeated with every heartbeat, so it stays small. */
const PROBE_BYTES_MAX = 64 * 1024;

/** Precondition: the message is from the current term, in which this member is the leader. */
export function onAppendResponse(state: RaftState, leadership: RaftLeadership, from: Member, message: AppendResponse): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  if (!message.accepted) {
    onRejection(state, peer, message.rejectedIndex, message.hintIndex, message.hintTerm);
    return;
  }
  if (message.matchIndex < peer.matchIndex || message.matchIndex > state.log.lastIndex) return;
  peer.recordMatch(message.matchIndex, state.now);
  // If the member's next entry is no longer kept, it still needs the snapshot.
  if (peer.state !== 'replicate' && peer.matchIndex >= state.past.floor) peer.becomeReplicate(state.now);
}

function onRejection(state: RaftState, peer: RaftPeer, rejected: number, hintIndex: number, hintTerm: number): void {
  // The member has everything that it acknowledged, so this answer is outdated. It may also belong to an earlier probe.
  if (rejected <= peer.matchIndex || peer.state === 'snapshot') return;
  if (peer.state === 'probe' && rejected !== peer.nextIndex - 1) return;
  const agreed = state.lastIndexWithTermAtMost(Math.min(hintIndex, rejected - 1), hintTerm);
  peer.becomeProbe(agreed + 1);
}

/** Precondition: the message is from the current term, in which this member is the leader. */
export function onHeartbeatResponse(
  state: RaftState,
  leadership: RaftLeadership,
  from: Member,
  message: HeartbeatResponse,
): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  recordRound(peer, message.context);
  peer.probeSent = false;
}

export function onSnapshotSent(leadership: RaftLeadership, to: Member['id'], index: number, delivered: boolean): void {
  const peer = leadership.peers.get(to);
  if (!peer) return;
  peer.snapshotInFlight = false;
  // A member can also ask for a snapshot itself. Its answers to heartbeats don't show that, so it would be sent another one.
  const wasRequested = delivered && peer.state === 'probe' && index >= peer.nextIndex;
  if (peer.state !== 'snapshot' && !wasRequested) return;
  peer.becomeProbe(delivered ? index + 1 : peer.matchIndex + 1);
  // Wait for the member's next answer, so that a failed snapshot isn't retried in a tight loop.
  peer.probeSent = true;
}

/** Treats appends that got no answer within an election timeout as lost. */
function tickLostAppends(state: RaftState, leadership: RaftLeadership): void {
  for (const peer of leadership.peers.values()) {
    if (peer.state !== 'replicate' || peer.inflightCount === 0) continue;
    if (state.now - peer.movedAt >= state.options.electionTicks) peer.becomeProbe(peer.matchIndex + 1);
  }
}

/**
 * Counts copies, but only commits entries of this term. An entry of an earlier term that a majority has may still be overwritten,
 * and is committed together with the next entry of this term (Raft paper §5.4.2, figure 8).
 */
export function advanceCommit(state: RaftState, leadership: RaftLeadership): void {
  if (state.commitIndex === state.log.lastIndex) return;
  const matches = voterIds(state.configuration).map((id) => {
    // Our own copy counts only once it is on disk, like all others (rule S10).
    if (id === state.options.id) return state.disk.durableThrough(state.lastIndex);
    return leadership.peers.get(id)?.matchIndex ?? 0;
  });
  const index = quorumValue(matches);
  if (index <= state.commitIndex || state.log.termAt(index) !== state.term) return;
  state.commitAsLeader(leadership, index);
}

/** Runs once per tick. Sends heartbeats at regular intervals, and earlier if a member needs a newer commit index. */
export function tickHeartbeats(state: RaftState, leadership: RaftLeadership): void {
  tickLostAppends(state, leadership);
  const isDue = (state.now - leadership.since) % state.options.heartbeatTicks === 0;
  for (const peer of leadership.peers.values()) {
    if (isDue || peer.sentCommitIndex < Math.min(peer.matchIndex, state.commitIndex)) state.sendHeartbeat(peer);
  }
}

/** Sends each member the entries that it lacks, as far as its window allows. */
export function replicate(state: RaftState, leadership: RaftLeadership): void {
  for (const peer of leadership.peers.values()) {
    while (sendAppend(state, peer)) {
      // This ends because a probe pauses itself, a snapshot stops appends, and the window is limited.
    }
    sendCommitIfAwaited(state, peer);
  }
}

/** True if something was sent and there may be more to send. */
function sendAppend(state: RaftState, peer: RaftPeer): boolean {
  const { log, options } = state;
  if (peer.state === 'snapshot' || (peer.state === 'probe' && peer.probeSent)) return false;
  const previousTerm = state.termAt(peer.nextIndex - 1);
  if (previousTerm === null) {
    startSnapshot(state, peer);
    return false;
  }
  const isProbe = peer.state === 'probe';
  if (!isProbe && (peer.nextIndex > log.lastIndex || peer.inflightCount >= options.inflightAppendsMax)) return false;
  const previous = { term: previousTerm, index: peer.nextIndex - 1 };
  const entries = isProbe ? probeEntries(state, peer.nextIndex) : state.entriesFor(peer, peer.nextIndex);
  if (!isProbe && entries.length === 0) return false;
  const lastIndex = previous.index + entries.length;
  const message: AppendRequest = { type: 'append-request', term: state.term, previous, commit: state.commitIndex, entries };
  peer.sentCommitIndex = Math.max(peer.sentCommitIndex, Math.min(state.commitIndex, lastIndex));
  peer.recordSent(lastIndex, state.now);
  state.send(peer.member, message);
  return !isProbe;
}

function probeEntries({ log, options }: RaftState, from: number): readonly Entry[] {
  const bytesMax = Math.min(PROBE_BYTES_MAX, options.appendBytesMax);
  return from > log.base.index ? log.sliceBytes(from, bytesMax, false, ENTRIES_PER_APPEND_MAX) : [];
}

/** The next entry is no longer kept. Unresponsive and removed members get no snapshot. */
function startSnapshot(state: RaftState, peer: RaftPeer): void {
  const answers = peer.answeredWithin(state.options.electionTicks, state.now);
  if (!answers || peer.snapshotInFlight || peer.removalIndex !== null) return;
  peer.becomeSnapshot();
  state.requestSnapshot(findMember(state.configuration, peer.member.id) ?? peer.member);
}

/**
 * The next append or heartbeat contains the commit index. Only waiting clients need it sooner. With few clients, a message
 * after every write would double the work of all members.
 */
function sendCommitIfAwaited(state: RaftState, peer: RaftPeer): void {
  if (peer.needsCommitNotice) state.sendHeartbeat(peer);
}
