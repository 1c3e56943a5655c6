/**
 * The leader's part of phase 2. It sends values to each member up to a window, without waiting for earlier ones. Each slot needs its own
 * majority, so a member that lacks one slot still counts for all others.
 */
import { recordRound } from '../common/lease.ts';
import type { Member } from '../core.ts';
import { isQuorum, quorumSize, voterIds } from '../quorum.ts';
import type { Accepted, HeartbeatAnswer } from './messages.ts';
import type { PaxosPeer } from './peer.ts';
import { SlotSet } from './slot-set.ts';
import { withBallot } from './slots.ts';
import type { PaxosLeadership, PaxosState } from './state.ts';

/** Precondition: the message is from the current round, in which this member is the leader. */
export function onAccepted(state: PaxosState, leadership: PaxosLeadership, from: Member, message: Accepted): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  peer.isPaused = false;
  peer.recordConfirmed(message.from, message.through, message.confirmed, state.now);
  // Messages arrive in order. So earlier slots that are still missing were lost, or are in a snapshot.
  const confirmed = Math.max(message.confirmed, peer.snapshotIndex);
  if (message.from <= confirmed + 1 || peer.snapshotInFlight || state.now < peer.refillAt) return;
  peer.refillAt = state.now + state.options.heartbeatTicks;
  peer.fillGap(confirmed + 1, message.from - 1);
}

/** Precondition: the message is from the current round, in which this member is the leader. */
export function onHeartbeatAnswer(state: PaxosState, leadership: PaxosLeadership, from: Member, message: HeartbeatAnswer): void {
  const peer = leadership.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  recordRound(peer, message.round);
  const wasPaused = peer.isPaused;
  peer.isPaused = false;
  // Values may still be in flight, or this answer may be older than the latest acknowledgement.
  const isQuiet = state.now - peer.movedAt >= state.options.electionTicks / 2;
  if (peer.snapshotInFlight || !(wasPaused || isQuiet)) return;
  if (message.confirmed >= peer.sentThrough) {
    // The member has everything, so perhaps only acknowledgements were lost. Resending one value makes the member acknowledge
    // again.
    if (peer.inflightCount > 0) peer.restartAt(peer.sentThrough);
    return;
  }
  // The member restarted and doesn't know which of its values are chosen. Re-propose them so that it learns which ones.
  if (message.confirmed < peer.confirmed.through) peer.confirmed = new SlotSet(message.confirmed);
  peer.snapshotIndex = 0;
  peer.restartAt(message.confirmed + 1);
}

export function onSnapshotSent(leadership: PaxosLeadership, to: Member['id'], index: number, delivered: boolean): void {
  const peer = leadership.peers.get(to);
  // A member can also ask for a snapshot itself.
  if (!peer || !(peer.snapshotInFlight || (delivered && index > peer.matchIndex))) return;
  peer.snapshotInFlight = false;
  if (delivered) peer.snapshotIndex = index;
  peer.restartAt(Math.max(peer.confirmed.through, peer.snapshotIndex) + 1);
  // Wait for its next answer, so that a failed snapshot isn't retried in a tight loop.
  peer.isPaused = !delivered;
}

/**
 * Counts copies for each slot. All open values were proposed in this ballot, so a majority is enough.
 *
 * For a configuration, a member counts only if it also has all earlier slots. Otherwise, after a second change, a majority could consist
 * of members that all lack a chosen value (rule S1).
 */
export function advanceCommit(state: PaxosState, leadership: PaxosLeadership): void {
  const { commitIndex, lastIndex, options, disk, log } = state;
  if (commitIndex === lastIndex) return;
  const voters = voterIds(state.configuration);
  const isChosen = (slot: number): boolean => {
    const needsEarlierSlots = log.get(slot)?.kind === 'configuration';
    const has = (peer: PaxosPeer | undefined): boolean =>
      peer !== undefined && (needsEarlierSlots ? peer.matchIndex >= slot : peer.confirmed.has(slot));
    // Our own copy counts only once it is on disk, like all others (rule S10).
    const copies = voters.filter((id) => (id === options.id ? disk.isDurable(slot) : has(leadership.peers.get(id))));
    return copies.length >= quorumSize(voters.length);
  };
  let index = commitIndex;
  while (index < lastIndex && isChosen(index + 1)) index += 1;
  index = state.committableThrough(index);
  if (index > commitIndex) state.commitAsLeader(leadership, index);
}

/**
 * Whether a majority has the leader's no-op and every slot before it. Members may only change after that (rule S1): an earlier leader may
 * have counted copies under a change that was then lost, and the majorities of two different changes need not overlap.
 */
export function majorityHasLogThroughNoop(
  { configuration, options, disk, lastIndex }: PaxosState,
  { peers, noopIndex }: PaxosLeadership,
): boolean {
  return isQuorum(
    configuration,
    (id) => (id === options.id ? disk.durableThrough(lastIndex) : (peers.get(id)?.matchIndex ?? 0)) >= noopIndex,
  );
}

/** Sends each member the values that it lacks, as far as its window allows. */
export function propose(state: PaxosState, leadership: PaxosLeadership): void {
  for (const peer of leadership.peers.values()) {
    while (sendAccept(state, peer)) {
      // This ends because the window is limited and a paused member gets nothing.
    }
    // The next values or the next tick deliver the commit index. Only waiting clients need it sooner.
    if (peer.needsCommitNotice) sendChosen(state, peer);
  }
}

/** True if something was sent and there may be more to send. */
function sendAccept(state: PaxosState, peer: PaxosPeer): boolean {
  const { log, options, lastIndex, term, commitIndex } = state;
  if (peer.isPaused || peer.inflightCount >= options.inflightAppendsMax) return false;
  const range = peer.nextRange(lastIndex);
  if (!range) return false;
  if (range.from <= (peer.snapshotInFlight ? log.base.index : state.past.floor)) {
    if (!startSnapshot(state, peer)) return false;
    // New values don't have to wait for the snapshot.
    peer.restartAt(log.base.index + 1);
    return true;
  }
  const entries = state.entriesFor(peer, range.from, range.through).map((entry) => withBallot(entry, term));
  if (entries.length === 0) return false;
  peer.recordSent(range.from + entries.length - 1, state.now);
  peer.sentAt = state.now;
  peer.sentCommitIndex = commitIndex;
  state.send(peer.member, { type: 'accept', term, commit: commitIndex, entries });
  return true;
}

/** The next values are no longer kept. Unresponsive and removed members get no snapshot. */
function startSnapshot(state: PaxosState, peer: PaxosPeer): boolean {
  const answers = peer.answeredWithin(state.options.electionTicks, state.now);
  if (peer.snapshotInFlight || !answers || peer.removalIndex !== null) {
    peer.isPaused = true;
    return false;
  }
  peer.snapshotInFlight = true;
  state.requestSnapshot(peer.member);
  return true;
}

function sendChosen(state: PaxosState, peer: PaxosPeer): void {
  if (peer.sentCommitIndex >= state.commitIndex) return;
  peer.sentCommitIndex = state.commitIndex;
  peer.sentAt = state.now;
  state.send(peer.member, { type: 'chosen', term: state.term, commit: state.commitIndex });
}

/**
 * Runs once per tick. Members that receive other messages need no heartbeats. Idle members get enough of them that losing a few
 * doesn't trigger an election.
 */
export function tickHeartbeats(state: PaxosState, leadership: PaxosLeadership): void {
  const { heartbeatTicks } = state.options;
  const interval = beatInterval(state);
  for (const peer of leadership.peers.values()) {
    const isQuiet = peer.isPaused || state.now - peer.sentAt >= interval || !peer.answeredWithin(interval, state.now);
    // Only heartbeats renew a lease.
    const isNeeded = isQuiet || leadership.lease !== null;
    if (isNeeded && state.now - peer.heartbeatAt >= (peer.isPaused ? heartbeatTicks : interval)) state.sendHeartbeat(peer);
    else if (peer.confirmed.through > peer.sentCommitIndex) sendChosen(state, peer);
  }
}

const BEATS_PER_TIMEOUT = 4;

function beatInterval({ options: { heartbeatTicks, electionTicks, adaptiveTicks } }: PaxosState): number {
  return Math.max(heartbeatTicks, Math.floor((adaptiveTicks?.min ?? electionTicks) / BEATS_PER_TIMEOUT));
}
