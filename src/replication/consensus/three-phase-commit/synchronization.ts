/**
 * Phase 2, synchronization. The leader makes each member's history equal to its own: it sends what is missing, rolls back what didn't
 * reach a quorum, or sends a snapshot (in ZooKeeper: DIFF, TRUNC and SNAP). The first entry of the epoch follows. Once a quorum has
 * acknowledged it, everything before it is committed, and the leader accepts proposals.
 *
 * A member that missed a proposal is synchronized again.
 */
import { assert } from '../../../base/assert.ts';
import { findMember } from '../configuration.ts';
import type { Entry, Event, Member } from '../core.ts';
import { agreementWith, endOf, historyOf, isSame } from './history.ts';
import type { History, Synchronize } from './messages.ts';
import type { ZabPeer } from './peer.ts';
import type { ZabLeadership, ZabState } from './state.ts';

/** A member of this epoch reports its history. */
export function onHistory(state: ZabState, leadership: ZabLeadership, from: Member, history: History): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  const sent = peer.synchronizationWithin(state.options.electionTicks / 2, state.now);
  // The answer to this history is already in transit. Several messages can cause the same report.
  if (peer.snapshotInFlight || (sent && isSame(sent.end, endOf(history)))) return;
  peer.becomeProbe(peer.nextIndex);
  peer.history = history;
}

export function synchronize(state: ZabState, peer: ZabPeer, history: History): void {
  const { log, options, term, commitIndex: commit, now } = state;
  const keep = agreementWith(state, history);
  peer.history = null;
  if (state.termAt(keep.index) !== keep.term) {
    startSnapshot(state, peer);
    return;
  }
  const entries = keep.index < log.base.index ? [] : log.sliceBytes(keep.index + 1, options.appendBytesMax, true);
  const end = endOf(history);
  peer.recordSynchronization(end, keep.index + entries.length, now);
  peer.sentCommitIndex = commit;
  state.send(peer.member, { type: 'synchronize', term, end, keep, commit, entries });
}

/** The next entry is no longer kept. Unresponsive and removed members get no snapshot. */
export function startSnapshot(state: ZabState, peer: ZabPeer): void {
  const answers = peer.answeredWithin(state.options.electionTicks, state.now);
  if (!answers || peer.snapshotInFlight || peer.removalIndex !== null) return;
  peer.becomeSnapshot();
  state.requestSnapshot(findMember(state.configuration, peer.member.id) ?? peer.member);
}

export function onSnapshotSent(leadership: ZabLeadership, to: Member['id']): void {
  const peer = leadership.peers.get(to);
  if (!peer) return;
  peer.snapshotInFlight = false;
  // Wait for the member's next answer, so that a failed snapshot isn't retried in a tight loop.
  if (peer.state === 'snapshot') peer.becomeProbe(peer.nextIndex);
}

/** Follows the sender of a message from the current epoch, even if our configuration doesn't list it: ours may be outdated. */
export function follow(state: ZabState, leader: Member): void {
  assert(state.leadership === null, 'an epoch has at most one leader');
  state.becomeFollower(state.term, leader);
}

export function join(state: ZabState, leader: Member): void {
  state.send(leader, { type: 'join', term: state.term, history: historyOf(state.log, state.commitIndex) });
}

export function onSynchronize(state: ZabState, from: Member, { end, keep, commit, entries }: Synchronize): void {
  follow(state, from);
  if (!state.isSynchronized) {
    // The message is outdated: it could roll back entries that we have acknowledged since.
    if (!isSame(end, state.log.position)) {
      join(state, from);
      return;
    }
    if (keep.index < state.lastIndex) state.truncateFrom(keep.index + 1);
    state.isSynchronized = true;
  }
  append(state, from, entries, commit);
}

/** Appends what is new. The rest is the same as in our log, which is a prefix of the leader's. */
export function append(state: ZabState, leader: Member, entries: readonly Entry[], commit: number): void {
  const known = state.lastIndex;
  if ((entries[0]?.index ?? 0) > known + 1) {
    join(state, leader);
    return;
  }
  state.store(entries.filter(({ index }) => index > known));
  state.learnCommit(commit);
  acknowledge(state, leader);
}

/** Waits for the disk even if nothing is new, because earlier writes may still be pending (rule S10). */
function acknowledge(state: ZabState, leader: Member): void {
  state.sendAfterPersist(leader, { type: 'acknowledgement', term: state.term, index: state.lastIndex });
}

/** A complete snapshot was received. It replaces the log only if the log doesn't contain its last entry. */
export function onSnapshotReceived(state: ZabState, event: Extract<Event<never>, { type: 'snapshot-received' }>): void {
  const { from, leaderTerm, base } = event;
  if (leaderTerm < state.term) {
    state.send(from, { type: 'newer-epoch', term: state.term });
    return;
  }
  if (leaderTerm > state.term) state.becomeFollower(leaderTerm, from);
  follow(state, from);
  if (base.index > state.commitIndex) {
    if (state.log.termAt(base.index) === base.term) state.commitThrough(base.index);
    else {
      state.install(base);
      state.isSynchronized = true;
    }
  }
  if (state.isSynchronized) acknowledge(state, from);
  else join(state, from);
}
