/**
 * Three-phase commit, modeled on ZooKeeper's atomic broadcast (Zab 1.0). This is a pure state machine that implements the contract of
 * ../core.ts. Each of the other files in this folder implements a phase of the protocol. This one dispatches events and decides in which
 * order the leader's tasks run.
 *
 * Differences from Zab 1.0: notifications contain the accepted epochs, so discovery takes one round trip; the first entry of an
 * epoch serves as the message NEWLEADER; and messages may be lost, because a member that missed one is synchronized again.
 */
import { assertNever } from '../../../base/assert.ts';
import { onClock } from '../common/lease.ts';
import { MemberCore } from '../common/member-core.ts';
import { stepDownIfRemoved } from '../common/membership.ts';
import { advanceReads, hasCommittedInTerm } from '../common/reads.ts';
import { onRequest } from '../common/requests.ts';
import { excuseSilence, tickMember } from '../common/tick.ts';
import { sendTakeOverIfReady } from '../common/transfer.ts';
import type { Member, Protocol, ProtocolEvent } from '../core.ts';
import { advanceCommit, broadcast, onAcknowledgement, onCommit, onPing, onPong, onProposal, tickPings } from './broadcast.ts';
import { zabCodec } from './codec.ts';
import { countOwnPromiseIfDurable, onEpochAccepted, onNewEpoch, onRefusal } from './discovery.ts';
import { forgetLeader, onHandOver, onNotification, tickElection } from './election.ts';
import type { ZabMessage } from './messages.ts';
import { ZabState } from './state.ts';
import type { ZabLeadership } from './state.ts';
import { onHistory, onSnapshotReceived, onSnapshotSent, onSynchronize } from './synchronization.ts';

export const THREE_PHASE_COMMIT: Protocol<ZabMessage> = {
  guarantees: {
    protocol: 'ThreePhaseCommit',
    acknowledgedWhen: 'committed',
    acknowledgement: 'the write is on the disks of a majority of the voters, synced, and applied on the leader',
    consistency: 'linearizable',
    duringPartition:
      'the side with a majority of the voters continues after an election; the other side rejects reads and writes',
    canLose: [],
  },
  isGapless: true,
  codec: zabCodec,
  createCore: (options, durable, random) => new MemberCore(new ZabState(options, durable, random), { handle, lead }),
};

function handle(state: ZabState, event: ProtocolEvent<ZabMessage>): void {
  const { leadership } = state;
  switch (event.type) {
    case 'tick':
      tickMember(state, tickElection, tickPings);
      return;
    case 'clock':
      onClock(state, event.ticks);
      return;
    case 'receive':
      receive(state, event.from, event.message);
      return;
    case 'propose':
      // Nothing new is proposed until a quorum has the history. The host waits and tries again.
      if (leadership && !hasCommittedInTerm(state, leadership)) state.refuse(event.request, 'busy');
      else onRequest(state, event);
      return;
    case 'read':
    case 'change-configuration':
    case 'transfer-leadership':
      onRequest(state, event);
      return;
    case 'persisted':
      state.disk.complete(event.sequence);
      countOwnPromiseIfDurable(state);
      return;
    case 'compact':
      state.compact(event.through);
      return;
    case 'log-kept':
      state.past.keepAfter(event.after);
      return;
    case 'entries-read':
      state.onEntriesRead(event);
      return;
    case 'snapshot-sent':
      if (leadership) onSnapshotSent(leadership, event.to);
      return;
    case 'snapshot-received':
      onSnapshotReceived(state, event);
      return;
    case 'peer-busy':
      excuseSilence(state, event.id);
      return;
    case 'leader-exited':
      forgetLeader(state, event.id);
      return;
    case 'peer-unreachable': {
      const peer = leadership?.peers.get(event.id);
      // Send nothing until it answers a ping, then everything that it lacks.
      if (peer && peer.state !== 'snapshot') peer.becomeProbe(peer.matchIndex + 1);
      return;
    }
    // The third phase tells every member about each commit.
    case 'commit-awaited':
      return;
    default:
      assertNever(event);
  }
}

function lead(state: ZabState, leadership: ZabLeadership): void {
  advanceCommit(state, leadership);
  if (stepDownIfRemoved(state, leadership)) return;
  advanceReads(state, leadership);
  sendTakeOverIfReady(state, leadership);
  broadcast(state, leadership);
}

function receive(state: ZabState, from: Member, message: ZabMessage): void {
  if (from.id === state.options.id) return;
  if (message.type === 'notification') {
    onNotification(state, from, message);
    return;
  }
  if (message.type === 'new-epoch') {
    onNewEpoch(state, from, message);
    return;
  }
  if (message.term < state.term) {
    if (isFromLeader(message)) state.send(from, { type: 'newer-epoch', term: state.term });
    return;
  }
  if (message.term > state.term) leaveEpoch(state, message);
  onCurrentEpoch(state, from, message);
}

function isFromLeader({ type }: ZabMessage): boolean {
  return type === 'synchronize' || type === 'proposal' || type === 'commit' || type === 'ping';
}

/**
 * If our leadership ends because a member can't follow us, there is no other leader yet. So we notify the other members, and all of them
 * look for a new leader without waiting for a timeout.
 */
function leaveEpoch(state: ZabState, message: ZabMessage): void {
  const { leadership } = state;
  state.becomeFollower(message.term, null);
  if (isFromLeader(message)) return;
  state.expireElectionTimer();
  for (const { member } of leadership?.peers.values() ?? []) state.send(member, { type: 'newer-epoch', term: message.term });
}

function onCurrentEpoch(
  state: ZabState,
  from: Member,
  message: Exclude<ZabMessage, { type: 'notification' | 'new-epoch' }>,
): void {
  const { leadership, discovery } = state;
  switch (message.type) {
    case 'epoch-accepted':
      if (discovery) onEpochAccepted(state, discovery, from, message);
      else if (leadership) onHistory(state, leadership, from, message.history);
      return;
    case 'join':
      if (leadership) onHistory(state, leadership, from, message.history);
      return;
    case 'synchronize':
      onSynchronize(state, from, message);
      return;
    case 'proposal':
      onProposal(state, from, message);
      return;
    case 'acknowledgement':
      if (leadership) onAcknowledgement(state, leadership, from, message.index);
      return;
    case 'commit':
      onCommit(state, from, message.index);
      return;
    case 'ping':
      onPing(state, from, message);
      return;
    case 'pong':
      if (leadership) onPong(state, leadership, from, message);
      return;
    case 'hand-over':
      onHandOver(state, from, message);
      return;
    case 'newer-epoch':
      if (discovery) onRefusal(state, discovery, from);
      return;
    default:
      assertNever(message);
  }
}
