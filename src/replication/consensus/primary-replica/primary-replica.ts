/**
 * Asynchronous replication from one primary, as in Redis. This is a pure state machine that implements the contract of ../core.ts. The
 * primary acknowledges a write once it is on its own disk, and replicas apply its stream and answer reads. Each of the other files in
 * this folder implements a part of the protocol. This one dispatches events and decides in which order the primary's tasks run.
 *
 * Differences from Redis: the members choose the next primary themselves. A member accepts writes only while a majority supports it, so
 * an isolated primary soon stops accepting them. A write is on disk when it is acknowledged.
 */
import { assertNever } from '../../../base/assert.ts';
import { MemberCore } from '../common/member-core.ts';
import { stepDownIfRemoved } from '../common/membership.ts';
import { advanceReads, onCommitAwaited } from '../common/reads.ts';
import { onRequest } from '../common/requests.ts';
import { excuseSilence, tickMember } from '../common/tick.ts';
import { sendTakeOverIfReady } from '../common/transfer.ts';
import type { Member, Protocol, ProtocolEvent } from '../core.ts';
import { replicationCodec } from './codec.ts';
import {
  countOwnSupportIfDurable,
  forgetPrimary,
  onClaim,
  onInquiry,
  onOrder,
  onReport,
  onSupport,
  tickFailover,
} from './failover.ts';
import { onPing, onSnapshotReceived, onStream } from './following.ts';
import { answerReads, readLocally } from './freshness.ts';
import type { ReplicationMessage } from './messages.ts';
import { ReplicationState } from './state.ts';
import type { PrimaryRole } from './state.ts';
import { acknowledge, advanceCommit, onPong, onReceived, onResync, onSnapshotSent, stream, tickStreams } from './streaming.ts';

export const PRIMARY_REPLICA: Protocol<ReplicationMessage> = {
  guarantees: {
    protocol: 'PrimaryReplica',
    acknowledgedWhen: 'on-primary',
    acknowledgement: 'the write is on the disk of the primary, synced, and on those of `minReplicasToAck` replicas',
    consistency: 'bounded staleness',
    duringPartition:
      'the side with a majority of the voters continues after a failover; the other side stops accepting writes after 0.75 seconds, and reads after 1 second',
    canLose: [
      'the last writes before a failover, if the new primary had not received them; none if `minReplicasToAck` is half of the other members',
    ],
  },
  isGapless: true,
  isAsynchronous: true,
  codec: replicationCodec,
  createCore: (options, durable, random) => new MemberCore(new ReplicationState(options, durable, random), { handle, lead }),
};

function handle(state: ReplicationState, event: ProtocolEvent<ReplicationMessage>): void {
  switch (event.type) {
    case 'tick':
      state.clock += 1;
      tickMember(state, tickFailover, tickStreams);
      return;
    case 'clock':
      state.setClock(event.ticks);
      return;
    case 'receive':
      receive(state, event.from, event.message);
      return;
    case 'read':
      if (event.mayBeStale === true) {
        readLocally(state, event.request);
        answerReads(state);
      } else onRequest(state, event);
      return;
    case 'propose':
    case 'change-configuration':
    case 'transfer-leadership':
      onRequest(state, event);
      return;
    case 'commit-awaited':
      onCommitAwaited(state, event.by);
      return;
    case 'persisted':
      state.disk.complete(event.sequence);
      countOwnSupportIfDurable(state);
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
      if (state.leadership) onSnapshotSent(state.leadership, event.to);
      return;
    case 'snapshot-received':
      onSnapshotReceived(state, event);
      return;
    case 'peer-busy':
      excuseSilence(state, event.id);
      return;
    case 'leader-exited':
      forgetPrimary(state, event.id);
      return;
    case 'peer-unreachable': {
      const peer = state.leadership?.peers.get(event.id);
      if (peer?.state === 'replicate') peer.becomeProbe(peer.matchIndex + 1);
      return;
    }
    default:
      assertNever(event);
  }
}

/** The primary's tasks after any event. Each depends on the state, not on the event. */
function lead(state: ReplicationState, primary: PrimaryRole): void {
  advanceCommit(state, primary);
  if (stepDownIfRemoved(state, primary)) return;
  acknowledge(state, primary);
  answerReads(state);
  advanceReads(state, primary);
  sendTakeOverIfReady(state, primary);
  stream(state, primary);
}

function receive(state: ReplicationState, from: Member, message: ReplicationMessage): void {
  if (from.id === state.options.id) return;
  // Failover inquiries and reports are about a future epoch and never change the current one.
  if (message.type === 'failover-inquiry') {
    onInquiry(state, from, message);
    return;
  }
  if (message.type === 'failover-report') {
    onReport(state, from, message);
    return;
  }
  if (message.term < state.term) {
    if (message.type !== 'old-epoch') state.send(from, { type: 'old-epoch', term: state.term });
    return;
  }
  if (message.term > state.term) {
    // A removed or isolated member must not replace an active primary, unless that one asked for it.
    if (message.type === 'failover-claim' && !message.isPlanned && state.hasActiveLeader) return;
    state.becomeFollower(message.term, null);
  }
  onCurrentEpoch(state, from, message);
}

type CurrentEpochMessage = Exclude<ReplicationMessage, { type: 'failover-inquiry' | 'failover-report' }>;

function onCurrentEpoch(state: ReplicationState, from: Member, message: CurrentEpochMessage): void {
  const { leadership } = state;
  switch (message.type) {
    case 'failover-order':
      onOrder(state, from, message);
      return;
    case 'failover-claim':
      onClaim(state, from, message);
      return;
    case 'failover-support':
      onSupport(state, from, message);
      return;
    case 'primary-ping':
      onPing(state, from, message);
      return;
    case 'replica-pong':
      if (leadership) onPong(state, leadership, from, message);
      return;
    case 'stream':
      onStream(state, from, message);
      return;
    case 'received':
      if (leadership) onReceived(state, leadership, from, message);
      return;
    case 'resync':
      if (leadership) onResync(state, leadership, from);
      return;
    case 'old-epoch':
      return;
    default:
      assertNever(message);
  }
}
