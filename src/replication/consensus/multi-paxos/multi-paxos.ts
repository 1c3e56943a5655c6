/**
 * Multi-Paxos as a pure state machine behind the contract of ../core.ts (Lamport, "Paxos Made Simple", §3). Each of the other
 * files in this folder implements a part of the protocol. This one dispatches events and decides in which order the leader's
 * tasks run.
 *
 * Differences from Raft: any voter can lead, because the promises report the values that older ballots left open. Values are
 * accepted in any order, and each slot needs its own majority. A new leader re-proposes open values and fills gaps with no-ops.
 */
import { assertNever } from '../../../base/assert.ts';
import { onClock } from '../common/lease.ts';
import { MemberCore } from '../common/member-core.ts';
import { stepDownIfRemoved } from '../common/membership.ts';
import { advanceReads, hasCommittedInTerm, onCommitAwaited } from '../common/reads.ts';
import { onRequest } from '../common/requests.ts';
import { excuseSilence, tickMember } from '../common/tick.ts';
import { sendTakeOverIfReady } from '../common/transfer.ts';
import type { Member, Protocol, ProtocolEvent } from '../core.ts';
import { onAccept, onHeartbeat, onChosen, onSnapshotReceived } from './accepting.ts';
import {
  countOwnPromiseIfDurable,
  forgetLeader,
  onCandidateSnapshotEnded,
  onPoll,
  onPollAnswer,
  onPrepare,
  onPromise,
  onTakeOver,
  tickElection,
} from './campaign.ts';
import { paxosCodec } from './codec.ts';
import type { PaxosMessage } from './messages.ts';
import {
  advanceCommit,
  majorityHasLogThroughNoop,
  onAccepted,
  onHeartbeatAnswer,
  onSnapshotSent,
  propose,
  tickHeartbeats,
} from './proposing.ts';
import { PaxosState } from './state.ts';
import type { PaxosLeadership } from './state.ts';

export const MULTI_PAXOS: Protocol<PaxosMessage> = {
  guarantees: {
    protocol: 'MultiPaxos',
    acknowledgedWhen: 'committed',
    acknowledgement: 'the write is on the disks of a majority of the voters, synced, and applied on the leader',
    consistency: 'linearizable',
    duringPartition:
      'the side with a majority of the voters continues after an election; the other side rejects reads and writes',
    canLose: [],
  },
  isGapless: false,
  codec: paxosCodec,
  createCore: (options, durable, random) => new MemberCore(new PaxosState(options, durable, random), { handle, lead }),
};

function handle(state: PaxosState, event: ProtocolEvent<PaxosMessage>): void {
  switch (event.type) {
    case 'tick':
      tickMember(state, tickElection, tickHeartbeats);
      return;
    case 'clock':
      onClock(state, event.ticks);
      return;
    case 'receive':
      receive(state, event.from, event.message);
      return;
    case 'propose':
      // Until the leader's no-op is chosen, a later ballot may still adopt older values for the slots after it. An old write would then
      // follow this one.
      if (state.leadership && !hasCommittedInTerm(state, state.leadership)) state.refuse(event.request, 'busy');
      else onRequest(state, event);
      return;
    case 'change-configuration':
      if (state.leadership && !majorityHasLogThroughNoop(state, state.leadership))
        state.refuse(event.request, 'no-commit-in-term');
      else onRequest(state, event);
      return;
    case 'read':
    case 'transfer-leadership':
      onRequest(state, event);
      return;
    case 'commit-awaited':
      onCommitAwaited(state, event.by);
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
      onCandidateSnapshotEnded(state, event.to, event.delivered);
      if (state.leadership) onSnapshotSent(state.leadership, event.to, event.index, event.delivered);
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
      const peer = state.leadership?.peers.get(event.id);
      // Send nothing until it answers, then everything that it is missing.
      if (peer) peer.isPaused = true;
      return;
    }
    default:
      assertNever(event);
  }
}

function lead(state: PaxosState, leadership: PaxosLeadership): void {
  advanceCommit(state, leadership);
  if (stepDownIfRemoved(state, leadership)) return;
  advanceReads(state, leadership);
  sendTakeOverIfReady(state, leadership);
  propose(state, leadership);
}

function receive(state: PaxosState, from: Member, message: PaxosMessage): void {
  if (from.id === state.options.id) return;
  // Polls are about a future round and never change the current one.
  if (message.type === 'poll') {
    onPoll(state, from, message);
    return;
  }
  if (message.type === 'poll-answer') {
    onPollAnswer(state, from, message);
    return;
  }
  if (message.term < state.term) {
    const isFromLeader = message.type === 'accept' || message.type === 'heartbeat' || message.type === 'chosen';
    if (isFromLeader || message.type === 'prepare') state.send(from, { type: 'outdated', term: state.term });
    return;
  }
  if (message.term > state.term) {
    // A removed or isolated member must not replace an active leader, unless that leader asked for it.
    if (message.type === 'prepare' && !message.transfer && state.hasActiveLeader) return;
    state.becomeFollower(message.term, null);
  }
  onCurrentRound(state, from, message);
}

function onCurrentRound(state: PaxosState, from: Member, message: Exclude<PaxosMessage, { type: 'poll' | 'poll-answer' }>): void {
  const { leadership } = state;
  switch (message.type) {
    case 'prepare':
      // Another message may have brought this member into the candidate's round.
      if (message.transfer || !state.isPromised) onPrepare(state, from, message);
      return;
    case 'promise':
      onPromise(state, from, message);
      return;
    case 'accept':
      onAccept(state, from, message);
      return;
    case 'accepted':
      if (leadership) onAccepted(state, leadership, from, message);
      return;
    case 'heartbeat':
      onHeartbeat(state, from, message);
      return;
    case 'heartbeat-answer':
      if (leadership) onHeartbeatAnswer(state, leadership, from, message);
      return;
    case 'chosen':
      onChosen(state, from, message);
      return;
    case 'take-over':
      onTakeOver(state, from, message);
      return;
    case 'outdated':
      return;
    default:
      assertNever(message);
  }
}
