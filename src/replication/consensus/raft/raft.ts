/**
 * Raft as a pure state machine behind the contract of ../core.ts (Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm"; Ongaro's thesis). Each of the other files in this folder implements a part of the protocol. This one
 * dispatches events and decides in which order the leader's tasks run.
 *
 * Deliberate differences from the paper: a vote request is sent only when the candidate's log and term are durable; heartbeats
 * send the commit index if there is no append; a removed leader names its successor.
 */
import { assertNever } from '../../../base/assert.ts';
import { onClock } from '../common/lease.ts';
import { MemberCore } from '../common/member-core.ts';
import { stepDownIfRemoved } from '../common/membership.ts';
import { advanceReads, onCommitAwaited } from '../common/reads.ts';
import { onRequest } from '../common/requests.ts';
import { excuseSilence, tickMember } from '../common/tick.ts';
import { sendTakeOverIfReady } from '../common/transfer.ts';
import type { Member, Protocol, ProtocolEvent } from '../core.ts';
import { decodeRaftMessage, raftMessageLane, writeRaftMessage } from './codec.ts';
import {
  countOwnVoteIfDurable,
  forgetLeader,
  onPreVoteRequest,
  onPreVoteResponse,
  onTimeoutNow,
  onVoteRequest,
  onVoteResponse,
  tickElection,
} from './election.ts';
import { onAppendRequest, onHeartbeatRequest, onSnapshotReceived, sendNewerTerm } from './following.ts';
import type { RaftMessage } from './messages.ts';
import {
  advanceCommit,
  onAppendResponse,
  onHeartbeatResponse,
  onSnapshotSent,
  replicate,
  tickHeartbeats,
} from './replication.ts';
import { RaftState } from './state.ts';
import type { RaftLeadership } from './state.ts';

export const RAFT: Protocol<RaftMessage> = {
  guarantees: {
    protocol: 'Raft',
    acknowledgedWhen: 'committed',
    acknowledgement: 'the write is on the disks of a majority of the voters, synced, and applied on the leader',
    consistency: 'linearizable',
    duringPartition:
      'the side with a majority of the voters continues after an election; the other side rejects reads and writes',
    canLose: [],
  },
  isGapless: true,
  codec: { write: writeRaftMessage, decode: decodeRaftMessage, lane: raftMessageLane },
  createCore: (options, durable, random) => new MemberCore(new RaftState(options, durable, random), { handle, lead }),
};

function handle(state: RaftState, event: ProtocolEvent<RaftMessage>): void {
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
    case 'read':
    case 'change-configuration':
    case 'transfer-leadership':
      onRequest(state, event);
      return;
    case 'commit-awaited':
      onCommitAwaited(state, event.by);
      return;
    case 'persisted':
      state.disk.complete(event.sequence);
      countOwnVoteIfDurable(state);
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
      if (peer?.state === 'replicate') peer.becomeProbe(peer.matchIndex + 1);
      return;
    }
    default:
      return assertNever(event);
  }
}

function lead(state: RaftState, leadership: RaftLeadership): void {
  advanceCommit(state, leadership);
  if (stepDownIfRemoved(state, leadership)) return;
  advanceReads(state, leadership);
  sendTakeOverIfReady(state, leadership);
  replicate(state, leadership);
}

function receive(state: RaftState, from: Member, message: RaftMessage): void {
  if (from.id === state.options.id) return;
  // Pre-votes are about a future term and never change the current one.
  if (message.type === 'pre-vote-request') {
    onPreVoteRequest(state, from, message);
    return;
  }
  if (message.type === 'pre-vote-response') {
    onPreVoteResponse(state, from, message);
    return;
  }
  if (message.term < state.term) {
    onOlderTerm(state, from, message);
    return;
  }
  if (message.term > state.term) {
    // A removed or isolated member must not replace an active leader (thesis §4.2.3), unless that leader asked for it.
    if (message.type === 'vote-request' && !message.transfer && state.hasActiveLeader) return;
    state.becomeFollower(message.term, null);
  }
  onCurrentTerm(state, from, message);
}

function onOlderTerm(state: RaftState, from: Member, message: RaftMessage): void {
  if (message.type === 'append-request' || message.type === 'heartbeat-request') sendNewerTerm(state, from);
  else if (message.type === 'vote-request') state.send(from, { type: 'vote-response', term: state.term, granted: false });
}

type CurrentTermMessage = Exclude<RaftMessage, { type: 'pre-vote-request' | 'pre-vote-response' }>;

function onCurrentTerm(state: RaftState, from: Member, message: CurrentTermMessage): void {
  const { leadership } = state;
  switch (message.type) {
    case 'vote-request':
      // Another message may have brought this member into the candidate's term.
      if (message.transfer || !state.isPromised) onVoteRequest(state, from, message);
      return;
    case 'vote-response':
      onVoteResponse(state, from, message);
      return;
    case 'append-request':
      onAppendRequest(state, from, message);
      return;
    case 'append-response':
      if (leadership) onAppendResponse(state, leadership, from, message);
      return;
    case 'heartbeat-request':
      onHeartbeatRequest(state, from, message);
      return;
    case 'heartbeat-response':
      if (leadership) onHeartbeatResponse(state, leadership, from, message);
      return;
    case 'timeout-now':
      onTimeoutNow(state, from, message);
      return;
    default:
      return assertNever(message);
  }
}
