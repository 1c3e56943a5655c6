/**
 * The replica's part of replication. If its log is part of the primary's history, the stream continues where it stopped (partial
 * resynchronization). If not, the replica discards what the primary doesn't have. The replica needs a snapshot (full resynchronization)
 * only if the primary no longer has the next entry.
 */
import { assert } from '../../../base/assert.ts';
import type { Event, Member } from '../core.ts';
import { answerReads } from './freshness.ts';
import type { Ping, Stream } from './messages.ts';
import type { ReplicationState } from './state.ts';

/** Follows the sender of a message from the current epoch, even if our configuration doesn't list it: ours may be outdated. */
function follow(state: ReplicationState, primary: Member): void {
  assert(state.leadership === null, 'an epoch has at most one primary');
  state.becomeFollower(state.term, primary);
}

export function onPing(state: ReplicationState, from: Member, message: Ping): void {
  const { term, round, echo, sentAt, epochs, acknowledged } = message;
  follow(state, from);
  state.send(from, { type: 'replica-pong', term, round, echo: sentAt, sentAt: state.clock });
  if (epochs.length > 0 && !continueStream(state, from, message)) return;
  learn(state, message);
  // A value above our clock is from before a restart.
  if (echo > 0 && echo <= state.clock && echo >= (state.news?.asOf ?? 0)) state.news = { asOf: echo, index: acknowledged };
  answerReads(state);
}

/** Discards what the primary doesn't have, and tells it where the stream can continue. Returns false if this member must restart first. */
function continueStream(state: ReplicationState, primary: Member, { term, epochs }: Ping): boolean {
  const common = state.epochs.commonIndex(epochs, term);
  if (common !== null && !state.discardAfter(common)) return false;
  // If the epochs no longer go back to the common history, a snapshot will replace our log. Keep the log until then, because we have
  // acknowledged its last entry.
  const through = common ?? state.commitIndex;
  state.syncedIndex = Math.max(state.syncedIndex, through);
  state.sendAfterPersist(primary, { type: 'received', term, through });
  return true;
}

/** The primary's limits apply only to entries that it has as well. */
function learn(state: ReplicationState, { commit, acknowledged }: Ping | Stream): void {
  state.commitThrough(Math.max(state.commitIndex, Math.min(commit, state.syncedIndex)));
  state.acknowledgeThrough(Math.min(acknowledged, state.syncedIndex));
}

export function onStream(state: ReplicationState, from: Member, message: Stream): void {
  const { term, previous, entries } = message;
  follow(state, from);
  // What is committed is the same in both logs.
  if (previous.index > state.commitIndex && state.log.termAt(previous.index) !== previous.term) {
    askWhereToContinue(state, from);
    return;
  }
  const firstNew = entries.findIndex(({ index, term: its }) => index > state.commitIndex && state.log.termAt(index) !== its);
  const first = entries[firstNew];
  if (first) {
    if (!state.discardAfter(first.index - 1)) return;
    state.store(entries.slice(firstNew));
  }
  const through = Math.max(previous.index + entries.length, state.commitIndex);
  state.syncedIndex = Math.max(state.syncedIndex, through);
  learn(state, message);
  // Waits for the disk even if no entry is new, because earlier writes may still be pending (rule S10).
  state.sendAfterPersist(from, { type: 'received', term, through });
}

/** The rest of the stream is probably in transit, so don't repeat the request too soon. */
function askWhereToContinue(state: ReplicationState, primary: Member): void {
  if (state.now - state.resyncAt < state.options.heartbeatTicks) return;
  state.resyncAt = state.now;
  state.send(primary, { type: 'resync', term: state.term });
}

/** A complete snapshot was received. It replaces the log only if it is ahead of the commit index. */
export function onSnapshotReceived(state: ReplicationState, event: Extract<Event<never>, { type: 'snapshot-received' }>): void {
  const { from, leaderTerm, base } = event;
  if (leaderTerm < state.term) {
    state.send(from, { type: 'old-epoch', term: state.term });
    return;
  }
  if (leaderTerm > state.term) state.becomeFollower(leaderTerm, from);
  follow(state, from);
  if (base.index > state.commitIndex) {
    if (state.log.termAt(base.index) === base.term) state.commitThrough(base.index);
    // The state contains discarded entries and is ahead of the snapshot. After the restart, the snapshot is the newest one on disk.
    else if (!state.discardAfter(Math.min(base.index, state.lastIndex))) return;
    else state.install(base);
  }
  state.syncedIndex = Math.max(state.syncedIndex, state.commitIndex);
  state.sendAfterPersist(from, { type: 'received', term: state.term, through: state.commitIndex });
}
