/** The primary's part of replication: it streams its log to every replica, and decides when an entry is acknowledged. */
import type { Member } from '../core.ts';
import { findMember } from '../configuration.ts';
import { hasCommittedInTerm } from '../common/reads.ts';
import { quorumSize, quorumValue, voterIds } from '../quorum.ts';
import { hasLease } from './freshness.ts';
import type { Pong, Received } from './messages.ts';
import type { ReplicaPeer } from './peer.ts';
import type { PrimaryRole, ReplicationState } from './state.ts';

/** Precondition for all messages here: they are from the current epoch, in which this member is the primary. */
export function onPong(state: ReplicationState, primary: PrimaryRole, from: Member, message: Pong): void {
  const peer = primary.peers.get(from.id);
  if (!peer) return;
  peer.answeredAt = state.now;
  peer.ackedRound = Math.max(peer.ackedRound, message.round);
  peer.confirmedAt = Math.max(peer.confirmedAt, message.echo);
  peer.clock = message.sentAt;
}

export function onReceived(state: ReplicationState, primary: PrimaryRole, from: Member, { through }: Received): void {
  const peer = primary.peers.get(from.id);
  if (!peer || through > state.lastIndex) return;
  peer.answeredAt = state.now;
  peer.recordMatch(through, state.now);
  if (peer.state === 'replicate') return;
  if (peer.matchIndex >= state.past.floor) peer.becomeReplicate(state.now);
  else if (peer.state === 'probe') sendSnapshot(state, peer);
}

/** The member lost its place in the stream, so the next ping tells it the epochs of our log. */
export function onResync(state: ReplicationState, primary: PrimaryRole, from: Member): void {
  const peer = primary.peers.get(from.id);
  if (peer?.state !== 'replicate') return;
  peer.becomeProbe(peer.matchIndex + 1);
  state.sendHeartbeat(peer);
}

export function onSnapshotSent(primary: PrimaryRole, to: Member['id']): void {
  const peer = primary.peers.get(to);
  if (!peer) return;
  peer.snapshotInFlight = false;
  if (peer.state === 'snapshot') peer.becomeProbe(peer.matchIndex + 1);
}

/** The next entry is no longer kept. Unresponsive and removed members get no snapshot. */
function sendSnapshot(state: ReplicationState, peer: ReplicaPeer): void {
  const answers = peer.answeredWithin(state.options.electionTicks, state.now);
  if (!answers || peer.snapshotInFlight || peer.removalIndex !== null) return;
  peer.becomeSnapshot();
  state.requestSnapshot(findMember(state.configuration, peer.member.id) ?? peer.member);
}

/**
 * Entries that a majority has can't be lost. This includes entries from earlier epochs once a majority has the first entry of this epoch.
 */
export function advanceCommit(state: ReplicationState, primary: PrimaryRole): void {
  const matches = voterIds(state.configuration).map((id) => matchOf(state, primary, id));
  const index = quorumValue(matches);
  if (index > state.commitIndex && index >= primary.noopIndex) state.commitAsLeader(primary, index);
}

/** Our own copy counts only once it is on disk, like all others (rule S10). */
function matchOf(state: ReplicationState, { peers }: PrimaryRole, id: Member['id']): number {
  return id === state.options.id ? state.disk.durableThrough(state.lastIndex) : (peers.get(id)?.matchIndex ?? 0);
}

/**
 * Acknowledges what is on our own disk and on those of `minReplicasToAck` voters, without waiting for a majority. It acknowledges nothing
 * until a majority has the first entry of this epoch, so that entries discarded by this failover never come back. Membership changes
 * always need a majority.
 */
export function acknowledge(state: ReplicationState, primary: PrimaryRole): void {
  const { configuration, commitIndex, options, lastIndex } = state;
  if (state.applyThrough === lastIndex || !hasCommittedInTerm(state, primary) || !hasLease(state)) return;
  const voters = voterIds(configuration);
  if (!voters.includes(options.id)) return;
  const copies = Math.min(options.minReplicasToAck ?? 0, quorumSize(voters.length) - 1);
  const others = voters.filter((id) => id !== options.id).map((id) => matchOf(state, primary, id));
  const onReplicas = copies === 0 ? lastIndex : (others.sort((left, right) => right - left)[copies - 1] ?? 0);
  const end = configuration.index > commitIndex ? configuration.index - 1 : lastIndex;
  const index = Math.min(end, onReplicas, matchOf(state, primary, options.id));
  if (index > state.applyThrough) state.acknowledgeThrough(index);
}

/** Sends each replica the entries that it lacks, as far as its window allows. */
export function stream(state: ReplicationState, primary: PrimaryRole): void {
  for (const peer of primary.peers.values()) {
    while (sendEntries(state, peer)) {
      // This loop ends because the window is limited.
    }
    // Members learn what is acknowledged from the next message with entries or from the next tick's ping. Only waiting clients
    // need it sooner.
    if (peer.needsCommitNotice) state.sendHeartbeat(peer);
  }
}

/** True if something was sent and there may be more to send. */
function sendEntries(state: ReplicationState, peer: ReplicaPeer): boolean {
  const { options, term, commitIndex: commit, applyThrough: acknowledged } = state;
  if (peer.state !== 'replicate' || peer.nextIndex > state.lastIndex || peer.inflightCount >= options.inflightAppendsMax)
    return false;
  const previousTerm = state.termAt(peer.nextIndex - 1);
  if (previousTerm === null) {
    sendSnapshot(state, peer);
    return false;
  }
  const previous = { term: previousTerm, index: peer.nextIndex - 1 };
  const entries = state.entriesFor(peer, peer.nextIndex);
  if (entries.length === 0) return false;
  peer.sentCommitIndex = acknowledged;
  peer.recordSent(previous.index + entries.length, state.now);
  state.send(peer.member, { type: 'stream', term, previous, commit, acknowledged, entries });
  return true;
}

/**
 * Runs once per tick. Pings all members at regular intervals, and sooner if a member may apply more of the entries that it already has.
 */
export function tickStreams(state: ReplicationState, primary: PrimaryRole): void {
  const isDue = (state.now - primary.since) % state.options.heartbeatTicks === 0;
  for (const peer of primary.peers.values()) {
    // Entries without an answer are probably lost.
    const isStuck = peer.inflightCount > 0 && state.now - peer.movedAt >= state.options.electionTicks;
    if (peer.state === 'replicate' && isStuck) peer.becomeProbe(peer.matchIndex + 1);
    if (isDue || peer.sentCommitIndex < Math.min(peer.matchIndex, state.applyThrough)) state.sendHeartbeat(peer);
  }
}
