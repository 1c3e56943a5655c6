/** Passes frames of other members to the part of the member that handles them, except for those of the replication protocol. */
import type { PeerFrame } from '../../replication/peers/frame.ts';
import type { ChannelPart } from '../channels/channel-part.ts';
import type { SubscriberCounts } from '../channels/subscriber-counts.ts';
import type { StateHashes } from '../integrity/state-hashes.ts';
import { FORWARDED_BYTE_MS } from '../settings/limits.ts';
import type { MembershipWatch } from '../membership/membership-watch.ts';
import type { WaitHandler } from '../membership/wait-handler.ts';
import type { PeerAddress } from '../ports.ts';
import type { ReadHandler } from '../reads/read-handler.ts';
import { countSharedUses } from '../reads/shared-uses.ts';
import type { Replica } from './replica.ts';
import type { SnapshotReceiver } from '../snapshots/receiver.ts';
import type { CopySources } from '../snapshots/sources.ts';
import type { StandbyScripts } from '../calls/standby-scripts.ts';
import type { CommandHandler } from '../writes/command-handler.ts';
import type { BlockedPart } from '../writes/blocked-part.ts';
import type { WaiterProbes } from '../writes/waiter-probes.ts';
import type { WriteRate } from '../writes/write-rate.ts';
import type { Watchdog } from './watchdog.ts';
import type { MemoryKeeper } from '../memory/memory-keeper.ts';
import type { OwnCatchUp } from '../snapshots/catch-up.ts';
import type { PeerVolumes } from '../volume/peer-volumes.ts';
import type { DamageKeeper } from '../integrity/damage-keeper.ts';
import type { ExcerptFetch } from '../integrity/excerpt-fetch.ts';
import type { ExcerptSource } from '../integrity/excerpt-source.ts';
import type { DigestVotes } from '../integrity/digest-votes.ts';

export interface FrameTargets {
  readonly replica: Replica;
  readonly commands: CommandHandler;
  readonly blocked: BlockedPart;
  readonly probes: WaiterProbes;
  readonly reads: ReadHandler;
  readonly replicas: WaitHandler;
  readonly membership: MembershipWatch;
  readonly channels: ChannelPart;
  readonly subscribers: SubscriberCounts;
  readonly hashes: StateHashes;
  readonly receiver: SnapshotReceiver;
  readonly copies: CopySources;
  readonly ownCatchUp: OwnCatchUp;
  readonly scripts: StandbyScripts;
  readonly watchdog: Watchdog;
  readonly memory: MemoryKeeper;
  readonly writeRate: WriteRate;
  readonly volumes: PeerVolumes;
  readonly damageKeeper: DamageKeeper;
  readonly votes: DigestVotes;
  readonly excerptSource: ExcerptSource;
  readonly excerptFetch: ExcerptFetch;
}

export function routeFrame(targets: FrameTargets, from: PeerAddress, frame: PeerFrame): void {
  switch (frame.type) {
    case 'protocol':
    case 'lease':
      return;
    case 'forward-request':
      targets.watchdog.expect(frame.bytes.length * FORWARDED_BYTE_MS);
      targets.commands.onForwardRequest(from, frame.bytes);
      return;
    case 'forward-answer':
      targets.commands.forwarder.onForwardAnswer(from.id, frame);
      return;
    case 'snapshot-offer':
    case 'snapshot-chunk':
      targets.receiver.onFrame(from, frame);
      return;
    case 'snapshot-request':
      void targets.copies.onRequest(from, frame.indexMin);
      return;
    case 'copy-order':
      void targets.copies.onOrder(frame);
      return;
    case 'copy-report':
      targets.copies.onReport(from.id, frame);
      return;
    case 'catch-up':
      targets.ownCatchUp.onReport(frame.progress);
      return;
    case 'snapshot-receipt':
      targets.copies.sender.onReceipt(from.id, frame);
      return;
    case 'read-index-request':
      targets.reads.onIndexRequest(from, frame);
      return;
    case 'read-index-answer':
      targets.reads.onIndexAnswer(from.id, frame);
      if (frame.index === null) targets.probes.onAnswer(from.id, frame.request, true);
      return;
    case 'waiter-probe':
      targets.blocked.onProbe(from, frame);
      return;
    case 'waiter-answer':
      targets.probes.onAnswer(from.id, frame.request, frame.isAlive);
      return;
    case 'replicas-request':
      targets.replicas.onRequest(from, frame);
      return;
    case 'replicas-answer':
      targets.replicas.onAnswer(from.id, frame);
      return;
    case 'key-uses':
      countSharedUses(targets.replica, frame.bytes);
      return;
    case 'standby-script':
      targets.scripts.onScript(frame);
      return;
    case 'health':
      targets.damageKeeper.onReport(from, frame);
      return;
    case 'digest':
      targets.votes.onReport(from.id, frame);
      return;
    case 'excerpt-request':
      targets.excerptSource.onRequest(from, frame);
      return;
    case 'excerpt-answer':
      targets.excerptFetch.onAnswer(frame);
      return;
    case 'volume':
      targets.volumes.onReport(from.id, frame);
      return;
    case 'busy':
      targets.watchdog.onBusy(from.id, frame.forMs);
      return;
    case 'memory':
      targets.memory.onReport(from.id, frame);
      targets.writeRate.onReport(from.id, frame);
      return;
    case 'state-hash':
      targets.hashes.onReport(from, frame);
      return;
    case 'channel-calls':
      targets.channels.onCalls(from, frame);
      return;
    case 'channel-answer':
      targets.channels.onAnswer(from.id, frame);
      return;
    case 'subscribers':
      targets.subscribers.onCounts(from, frame);
      return;
    case 'subscribers-answer':
      targets.subscribers.onAnswer(from.id, frame);
      return;
    case 'membership-query':
      void targets.membership.answer(from);
      return;
    case 'membership-answer':
      targets.membership.onAnswer(frame);
      return;
  }
}
