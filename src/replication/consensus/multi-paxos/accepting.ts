/**
 * The acceptor's part of phase 2, and learning which values are chosen. Values are accepted in any order, so gaps don't block
 * progress.
 */
import { assert } from '../../../base/assert.ts';
import { answerRound } from '../common/lease.ts';
import type { Event, Member } from '../core.ts';
import type { Accept, Heartbeat, Chosen } from './messages.ts';
import { ballotOf } from './slots.ts';
import type { PaxosState } from './state.ts';

/** Follows the sender of a message from the current round, even if our configuration doesn't list it: ours may be outdated. */
function follow(state: PaxosState, leader: Member): void {
  assert(state.leadership === null, 'a round has at most one leader');
  state.becomeFollower(state.term, leader);
}

export function onAccept(state: PaxosState, from: Member, { commit, entries }: Accept): void {
  follow(state, from);
  const first = entries[0]?.index ?? 0;
  // Values stay in memory until they are on disk, and those after a gap until a snapshot fills it. If memory is full, ignore new ones;
  // the leader will resend them.
  const { log, disk, options } = state;
  const isFull =
    disk.pendingBytes > options.uncommittedBytesMax ||
    (first > state.confirmedIndex + 1 && log.memoryBytes > options.logBytesMax);
  if (!isFull) {
    state.store(
      entries.filter((entry) => {
        const known = state.log.get(entry.index);
        return entry.index > state.commitIndex && !(known && ballotOf(known) === state.term);
      }),
    );
  }
  learn(state, commit);
  const through = isFull ? 0 : first + entries.length - 1;
  confirm(state, from, first, through);
}

/** Waits for the disk even if there is nothing new, because earlier writes may still be pending (rule S10). */
function confirm(state: PaxosState, leader: Member, from: number, through: number): void {
  state.sendAfterPersist(leader, { type: 'accepted', term: state.term, from, through, confirmed: state.confirmedIndex });
}

/** Only covers slots that hold this leader's proposals. A value from an older ballot may differ from the chosen one. */
function learn(state: PaxosState, commit: number): void {
  const index = state.committableThrough(Math.min(commit, state.confirmedIndex));
  if (index > state.commitIndex) state.commitThrough(index);
}

export function onHeartbeat(state: PaxosState, from: Member, { commit, round }: Heartbeat): void {
  follow(state, from);
  learn(state, commit);
  state.send(from, {
    type: 'heartbeat-answer',
    term: state.term,
    round: answerRound(state, round),
    confirmed: state.confirmedIndex,
  });
}

export function onChosen(state: PaxosState, from: Member, { commit }: Chosen): void {
  follow(state, from);
  learn(state, commit);
}

/** A complete snapshot was received. Chosen values never change, so a snapshot from a former leader is just as good. */
export function onSnapshotReceived(state: PaxosState, event: Extract<Event<never>, { type: 'snapshot-received' }>): void {
  const { from, leaderTerm, base } = event;
  if (leaderTerm > state.term) state.becomeFollower(leaderTerm, from);
  // It may contain what a later ballot chose. Our followers would take the new commit index for that of our own proposals.
  if (state.leadership) return;
  if (base.index > state.commitIndex) state.install(base);
  if (leaderTerm === state.term) confirm(state, from, 1, 0);
}
