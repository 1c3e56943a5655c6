/**
 * The messages between members of a ZAB group (Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup
 * systems", and ZooKeeper's description of Zab 1.0).
 *
 * `term` is an epoch: in a notification, the newest one that the sender has accepted, otherwise the one that the message is
 * about.
 */
import type { MemberId } from '../../../base/ids.ts';
import type { Entry, LogPosition } from '../core.ts';

/**
 * The end of a log, in enough detail to find out where it agrees with another one: the last entry that is known to be committed,
 * then the last entry of each later epoch. If the last entry is committed, there is only one position.
 */
export type History = readonly LogPosition[];

/** The sender has no leader, and supports this candidate: itself, or one with a newer history. Changes no epoch. */
export interface Notification {
  readonly type: 'notification';
  readonly term: number;
  readonly candidate: MemberId;
  /** The end of the candidate's history. */
  readonly position: LogPosition;
}

/** Discovery: a member that a quorum supports asks for a promise to reject older epochs. */
export interface NewEpoch {
  readonly type: 'new-epoch';
  readonly term: number;
  /** True if the leader asked for this epoch. Members then accept it even though the leader is still active. */
  readonly transfer: boolean;
}

/** The promise. It is on disk, with the history. */
export interface EpochAccepted {
  readonly type: 'epoch-accepted';
  readonly term: number;
  readonly history: History;
}

/** The sender follows an established leader, but doesn't have its history yet, or missed a proposal. */
export interface Join {
  readonly type: 'join';
  readonly term: number;
  readonly history: History;
}

/** Synchronization: the receiver keeps its history up to `keep`, rolls back the rest, and appends the entries. */
export interface Synchronize {
  readonly type: 'synchronize';
  readonly term: number;
  /** The end of the history for which this was computed. If it has changed, the receiver reports the new one instead. */
  readonly end: LogPosition;
  readonly keep: LogPosition;
  readonly commit: number;
  readonly entries: readonly Entry[];
}

/** Broadcast, phase 1. Members get all proposals in order, and acknowledge them. */
export interface Proposal {
  readonly type: 'proposal';
  readonly term: number;
  readonly commit: number;
  /** Consecutive, at least one. */
  readonly entries: readonly Entry[];
}

/** Broadcast, phase 2: the sender has the leader's history up to this index on disk. */
export interface Acknowledgement {
  readonly type: 'acknowledgement';
  readonly term: number;
  readonly index: number;
}

/** Broadcast, phase 3: a quorum has everything up to this index. */
export interface Commit {
  readonly type: 'commit';
  readonly term: number;
  readonly index: number;
}

export interface Ping {
  readonly type: 'ping';
  readonly term: number;
  readonly commit: number;
  /** Number of the newest round of reads. */
  readonly round: number;
}

export interface Pong {
  readonly type: 'pong';
  readonly term: number;
  readonly round: number;
  /** As in an acknowledgement; 0 while the sender doesn't have the leader's history. */
  readonly index: number;
}

/** The leader hands over: asks the receiver to start a new epoch. */
export interface HandOver {
  readonly type: 'hand-over';
  readonly term: number;
}

/** The receiver's epoch is over, or can't begin, because the sender has accepted this one. */
export interface NewerEpoch {
  readonly type: 'newer-epoch';
  readonly term: number;
}

export type ZabMessage =
  | Notification
  | NewEpoch
  | EpochAccepted
  | Join
  | Synchronize
  | Proposal
  | Acknowledgement
  | Commit
  | Ping
  | Pong
  | HandOver
  | NewerEpoch;
