/**
 * The messages between a primary and its replicas, and those that choose the next primary. `term` is the epoch of the primary. In a
 * failover inquiry, and in a report that agrees to one, `term` is the epoch that may follow.
 */
import type { Entry, LogPosition } from '../core.ts';

/** Asks whether the receiver has lost the primary too, and where its log ends. This doesn't affect an active primary. */
export interface FailoverInquiry {
  readonly type: 'failover-inquiry';
  readonly term: number;
}

export interface FailoverReport {
  readonly type: 'failover-report';
  /** If the sender is willing, the epoch of the inquiry; otherwise its current one. */
  readonly term: number;
  /** The sender has no active primary, and would support a failover. */
  readonly isWilling: boolean;
  /** The end of the sender's log. */
  readonly position: LogPosition;
}

/** Asks the receiver to take over, because its log is the most advanced, or because the primary is handing over to it. */
export interface FailoverOrder {
  readonly type: 'failover-order';
  readonly term: number;
  /** The sender is the primary. */
  readonly isPlanned: boolean;
}

export interface FailoverClaim {
  readonly type: 'failover-claim';
  readonly term: number;
  readonly position: LogPosition;
  /** The primary asked for this failover. Members then support it although the primary is active. */
  readonly isPlanned: boolean;
}

export interface FailoverSupport {
  readonly type: 'failover-support';
  readonly term: number;
  readonly isGranted: boolean;
}

export interface Ping {
  readonly type: 'primary-ping';
  readonly term: number;
  /** A majority has everything up to this index. */
  readonly commit: number;
  /** The primary has acknowledged everything up to this index, so replicas may apply it. */
  readonly acknowledged: number;
  /** Number of the newest round of reads. */
  readonly round: number;
  /** The primary's clock. */
  readonly sentAt: number;
  /**
   * `sentAt` of the receiver's last pong. The information in this message is at least as recent. 0 if there was no pong, or if the
   * primary can't answer reads itself.
   */
  readonly echo: number;
  /**
   * The epochs of the primary's log, each with its last index; empty while the receiver gets the stream. The receiver discards whatever
   * is not part of this history, and replies with the position where the stream can continue.
   */
  readonly epochs: readonly LogPosition[];
}

export interface Pong {
  readonly type: 'replica-pong';
  readonly term: number;
  readonly round: number;
  /** The replica's clock. */
  readonly sentAt: number;
  /** `sentAt` of the ping. */
  readonly echo: number;
}

/** Consecutive entries of the primary's log. */
export interface Stream {
  readonly type: 'stream';
  readonly term: number;
  /** Position of the entry before `entries`. */
  readonly previous: LogPosition;
  readonly commit: number;
  readonly acknowledged: number;
  readonly entries: readonly Entry[];
}

/** The sender has the primary's log up to this index on disk. */
export interface Received {
  readonly type: 'received';
  readonly term: number;
  readonly through: number;
}

/** The sender missed a part of the stream, and doesn't know where it can continue. */
export interface Resync {
  readonly type: 'resync';
  readonly term: number;
}

/** The sender has seen a newer epoch than the receiver. */
export interface OldEpoch {
  readonly type: 'old-epoch';
  readonly term: number;
}

export type ReplicationMessage =
  | FailoverInquiry
  | FailoverReport
  | FailoverOrder
  | FailoverClaim
  | FailoverSupport
  | Ping
  | Pong
  | Stream
  | Received
  | Resync
  | OldEpoch;
