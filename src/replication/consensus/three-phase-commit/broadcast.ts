/**
 * Phase 3, broadcast: the leader proposes, members acknowledge, and the leader tells them what is committed. It sends proposals
 * in order, up to a window, without waiting for earlier ones.
 */
import { answerRound, recordRound } from '../common/lease.ts';
import type { Member } from '../core.ts';
import { quorumValue, voterIds } from '../quorum.ts';
import type { Ping, Pong, Proposal } from './messages.ts';
import type { ZabPeer } from './peer.ts';
import type { ZabLeadership, ZabState } from './state.ts';
import { append, follow, join, startSnapshot, synchronize } from './synchronization.ts';

/** Precondition: the message is from the current epoch, in which this member is the leader. */
export function onAcknowledgement(state: ZabState, leadership: ZabLeadership, from: Member, index: number): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  if (index > state.lastIndex) return;
  peer.recordMatch(index, state.now);
  if (peer.state === 'replicate' || (peer.state === 'snapshot' && index < state.past.floor)) return;
  // Ignore acknowledgements that are older than a synchronization in transit.
  const sent = peer.synchronizationWithin(state.options.electionTicks / 2, state.now);
  if (sent === null || index >= sent.through) peer.becomeReplicate(state.now);
}

/** Precondition: the message is from the current epoch, in which this member is the leader. */
export function onPong(state: ZabState, leadership: ZabLeadership, from: Member, { round, index }: Pong): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  recordRound(peer, round);
  // This also replaces lost acknowledgements.
  if (index > 0) onAcknowledgement(state, leadership, from, index);
}

/**
 * Counts copies. The first entry of the epoch is the first one to be committed, together with all earlier ones: until a quorum
 * has it, another history could still win.
 */
export function advanceCommit(state: ZabState, leadership: ZabLeadership): void {
  const matches = voterIds(state.configuration).map((id) => {
    // Our own copy counts only once it is on disk, like all others (rule S10).
    if (id === state.options.id) return state.disk.durableThrough(state.lastIndex);
    return leadership.peers.get(id)?.matchIndex ?? 0;
  });
  const index = quorumValue(matches);
  if (index >= leadership.noopIndex && index > state.commitIndex) state.commitAsLeader(leadership, index);
}

/** Sends each member what it lacks: the history, proposals as far as its window allows, or the commit index. */
export function broadcast(state: ZabState, leadership: ZabLeadership): void {
  for (const peer of leadership.peers.values()) {
    if (peer.history) synchronize(state, peer, peer.history);
    else if (!peer.isGreeted) state.sendHeartbeat(peer);
    while (sendProposal(state, peer)) {
      // This loop ends because the window is limited.
    }
    if (peer.state === 'replicate' && peer.sentCommitIndex < state.commitIndex) sendCommit(state, peer);
  }
}

/** True if something was sent and there may be more to send. */
function sendProposal(state: ZabState, peer: ZabPeer): boolean {
  const { log, options, term, commitIndex: commit } = state;
  if (peer.state !== 'replicate' || peer.nextIndex > log.lastIndex || peer.inflightCount >= options.inflightAppendsMax)
    return false;
  if (peer.nextIndex <= state.past.floor) {
    startSnapshot(state, peer);
    return false;
  }
  const entries = state.entriesFor(peer, peer.nextIndex);
  if (entries.length === 0) return false;
  peer.recordSent(peer.nextIndex + entries.length - 1, state.now);
  peer.sentCommitIndex = commit;
  state.send(peer.member, { type: 'proposal', term, commit, entries });
  return true;
}

function sendCommit(state: ZabState, peer: ZabPeer): void {
  peer.sentCommitIndex = state.commitIndex;
  state.send(peer.member, { type: 'commit', term: state.term, index: state.commitIndex });
}

/** Runs once per tick. Treats proposals that got no answer within an election timeout as lost. */
export function tickPings(state: ZabState, leadership: ZabLeadership): void {
  const isDue = (state.now - leadership.since) % state.options.heartbeatTicks === 0;
  for (const peer of leadership.peers.values()) {
    const isLost = peer.inflightCount > 0 && state.now - peer.movedAt >= state.options.electionTicks;
    if (peer.state === 'replicate' && isLost) peer.becomeProbe(peer.matchIndex + 1);
    if (isDue) state.sendHeartbeat(peer);
  }
}

/** The follower's part. A member that has another history, or that missed a proposal, reports what it has. */
export function onProposal(state: ZabState, from: Member, { commit, entries }: Proposal): void {
  follow(state, from);
  if (state.isSynchronized) append(state, from, entries, commit);
  else join(state, from);
}

export function onCommit(state: ZabState, from: Member, index: number): void {
  follow(state, from);
  state.learnCommit(index);
}

export function onPing(state: ZabState, from: Member, { commit, round }: Ping): void {
  follow(state, from);
  state.learnCommit(commit);
  const index = state.isSynchronized ? state.disk.durableThrough(state.lastIndex) : 0;
  state.send(from, { type: 'pong', term: state.term, round: answerRound(state, round), index });
  if (!state.isSynchronized) join(state, from);
}
