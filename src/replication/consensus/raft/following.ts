/** The follower's part of replication: appends, heartbeats and snapshots from the leader (Raft paper §5.3, §7). */
import { assert } from '../../../base/assert.ts';
import { answerRound } from '../common/lease.ts';
import type { Entry, Event, LogPosition, Member } from '../core.ts';
import type { AppendRequest, HeartbeatRequest } from './messages.ts';
import type { RaftState } from './state.ts';

/**
 * Follows the sender of a message from the current term, even if our configuration doesn't list it: ours may be outdated
 * (thesis §4.1).
 */
function follow(state: RaftState, leader: Member): void {
  assert(state.leadership === null, 'a term has at most one leader (Raft paper §5.2, election safety)');
  state.becomeFollower(state.term, leader);
}

export function onAppendRequest(state: RaftState, from: Member, message: AppendRequest): void {
  follow(state, from);
  const lastIndex = message.previous.index + message.entries.length;
  if (lastIndex <= state.commitIndex) {
    // A late or repeated message. The leader's log has everything that is committed here (leader completeness), so it can
    // continue from there.
    accept(state, from, state.commitIndex);
    return;
  }
  const { previous, entries } = afterCommitted(state, message);
  if (state.log.termAt(previous.index) !== previous.term) {
    reject(state, from, previous);
    return;
  }
  merge(state, entries);
  state.commitThrough(Math.max(state.commitIndex, Math.min(message.commit, lastIndex)));
  accept(state, from, lastIndex);
}

/** Drops the entries that are committed here. They match by leader completeness, and may no longer be in memory. */
function afterCommitted(state: RaftState, message: AppendRequest): { previous: LogPosition; entries: readonly Entry[] } {
  const known = state.commitIndex - message.previous.index;
  const boundary = message.entries[known - 1];
  if (known <= 0 || !boundary) return message;
  assert(boundary.term === state.log.termAt(state.commitIndex), 'a committed entry is in the log of every later leader (§5.4)');
  return { previous: { term: boundary.term, index: boundary.index }, entries: message.entries.slice(known) };
}

/**
 * Appends missing entries, and truncates only at a conflict. An append may be shorter than our log because a later one overtook
 * it. It says nothing about the entries after its end (trap: losing acknowledged entries to a reordered append).
 */
function merge(state: RaftState, entries: readonly Entry[]): void {
  const firstNew = entries.findIndex((entry) => state.log.termAt(entry.index) !== entry.term);
  const first = entries[firstNew];
  if (!first) return;
  if (first.index <= state.log.lastIndex) state.truncateFrom(first.index);
  state.store(entries.slice(firstNew));
}

/** Waits for the disk even if no entry is new, because earlier writes may still be pending (rule S10). */
function accept(state: RaftState, leader: Member, matchIndex: number): void {
  state.sendAfterPersist(leader, { type: 'append-response', term: state.term, accepted: true, matchIndex });
}

function reject(state: RaftState, leader: Member, previous: LogPosition): void {
  const candidate = state.log.lastIndexWithTermAtMost(previous.index, previous.term);
  const hintIndex = Math.max(candidate, state.commitIndex);
  const hintTerm = state.log.termAt(hintIndex) ?? 0;
  const rejectedIndex = previous.index;
  state.send(leader, { type: 'append-response', term: state.term, accepted: false, rejectedIndex, hintIndex, hintTerm });
}

/** Precondition: the message is from the current term. */
export function onHeartbeatRequest(state: RaftState, from: Member, message: HeartbeatRequest): void {
  follow(state, from);
  // The leader only sends a commit index that this member is known to have. If entries are missing, the disk lost them, so don't
  // commit them (rule S12).
  if (message.commit <= state.log.lastIndex) state.commitThrough(Math.max(state.commitIndex, message.commit));
  state.send(from, { type: 'heartbeat-response', term: state.term, context: answerRound(state, message.context) });
}

/** A complete snapshot was received (Raft paper §7). It replaces the log only if it is ahead of the commit index. */
export function onSnapshotReceived(state: RaftState, event: Extract<Event<never>, { type: 'snapshot-received' }>): void {
  const { from, leaderTerm, base } = event;
  if (leaderTerm < state.term) {
    sendNewerTerm(state, from);
    return;
  }
  if (leaderTerm > state.term) state.becomeFollower(leaderTerm, from);
  follow(state, from);
  if (base.index > state.commitIndex) {
    // If the log has the snapshot's last entry, keep everything, including acknowledged entries after it.
    if (state.log.termAt(base.index) === base.term) state.commitThrough(base.index);
    else state.install(base);
  }
  accept(state, from, state.commitIndex);
}

/**
 * Sends our term to a leader of an older one, which then steps down. This also frees a member that is stuck in a higher term
 * (trap: pre-vote alone).
 */
export function sendNewerTerm(state: RaftState, from: Member): void {
  const { index, term } = state.log.position;
  const rejected = { accepted: false, rejectedIndex: index, hintIndex: index, hintTerm: term } as const;
  state.send(from, { type: 'append-response', term: state.term, ...rejected });
}
