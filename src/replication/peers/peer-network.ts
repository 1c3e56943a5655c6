/** The network to the other members, as a node uses it. `MemberNetwork` is the real one, and a simulation has its own. */
import type { BytePart } from '../../base/bytes.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Lane, PeerFrame } from './frame.ts';
import type { PeerIdentity, RefusalCode, AcknowledgedPosition } from './handshake.ts';
import type { ShardLink, ShardLinkEvents } from './shard-link.ts';

/** The address of a member: its stable name, and the id that must answer there. */
export interface PeerAddress {
  readonly id: MemberId;
  readonly name: string;
}

export type OutgoingFrame = PeerFrame & {
  /** In frames of the protocol and forwarded requests, this continues `bytes`. The receiver gets it all as `bytes`. */
  readonly rest?: readonly BytePart[];
  /** Nothing slows its sender, so the members share the size of one queue for such frames (rule S17). */
  readonly isUnawaited?: boolean;
};

/**
 * A best-effort network: frames may be lost, and each lane delivers the others in order. Two members exchange frames only after
 * each has sent the other its record of the other's acknowledgements (rule S12).
 */
export interface PeerNetwork {
  /**
   * False if the frame was dropped immediately: not connected yet, or the lane's queue is full. The bytes of a `protocol` frame
   * belong to the network afterwards.
   */
  send(to: PeerAddress, lane: Lane, frame: OutgoingFrame): boolean;
  /** Sends the frames of this turn now, instead of at its end. */
  flush(): void;
  /** False if a frame on the lane `control` would have to wait for a later turn of the event loop, as it often does with TLS. */
  isFlushed?(): boolean;
  /** Feature levels that a connected member supports (rule S16); null if unknown. */
  supportedLevels(id: MemberId): { readonly min: number; readonly max: number } | null;
  /** Whether frames for this member have a connection. */
  isConnected?(id: MemberId): boolean;
  /** Connects to these members before there is a frame to send, and closes the connections to all others. */
  setPeers(members: readonly PeerAddress[]): void;
  /** Connects to a member of another shard. Null if that is impossible now. */
  dialShard(name: string, events: ShardLinkEvents): ShardLink | null;
  close(): Promise<void>;
}

/** Callbacks of the network. They are called from the event loop, never from within `send`. */
export interface PeerHandler {
  identity(): PeerIdentity;
  /** What this member has on disk about another member's acknowledgements. */
  remembered(id: MemberId): AcknowledgedPosition | null;
  /** What another member remembers about this member's acknowledgements; called before its first frame. */
  onAcknowledgedPosition(from: PeerAddress, remembered: AcknowledgedPosition | null): void;
  /** The bytes of the frame are overwritten after this call. */
  onFrame(from: PeerAddress, frame: PeerFrame, sentAtMs: number): void;
  onUnreachable(id: MemberId): void;
  /**
   * The connection on which this member sent bulk frames to us is closed. Frames may be lost, although the member may still be
   * reachable.
   */
  onInboundClosed(id: MemberId): void;
  /**
   * The member's process has exited: its connections are closed, and its machine refuses new ones. Called repeatedly until the
   * member is back.
   */
  onExited(id: MemberId): void;
  /** The member is blocked by its disk, but makes progress (sign-of-life.ts). */
  onSignOfLife?(id: MemberId): void;
  /** Whether the member is a leader that has said that it is busy, and so reads nothing for now. */
  isBusyLeader?(id: MemberId): boolean;
  /** A member of another shard has connected. */
  onShardLink(link: ShardLink): ShardLinkEvents;
  /** A connection was rejected by the peer or by us. */
  onRefused(peer: { readonly name: string; readonly id: MemberId | null }, code: RefusalCode, message: string): void;
}
