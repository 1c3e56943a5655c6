/** The types that src/replication/log and src/member share: what the log on disk accepts and returns. */
import type { Configuration, DurableState, LogBase, LogPosition, Persist } from '../consensus/core.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import type { Durations } from '../../base/durations.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { KeptLog } from './kept-log.ts';

/** The initial members in the list that this member has durably accepted (rule S6); null for a member that joined later. */
export interface BootstrapRecord {
  readonly epoch: number;
  readonly configuration: Configuration;
}

/** The cluster that this folder belongs to (rule S5). */
export interface Membership {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  readonly bootstrap: BootstrapRecord | null;
}

/** The `identity` file of a data folder. It is written atomically, and synced with its folder before anyone sees it (rule S2). */
export interface Identity {
  readonly memberId: MemberId;
  /** Null until the member has created or joined a cluster. */
  readonly membership: Membership | null;
  /** Earlier member ids of this volume, newest first, at most 16 (rule S3). */
  readonly formerIds: readonly MemberId[];
  /** Why the member must not serve again under this id; null if it may. Durable (rules S5, S11, S12). */
  readonly fenced: string | null;
  /**
   * Entries of terms up to this one were lost with a damaged log, and have not all been restored yet (rule S11); null if none are
   * missing.
   */
  readonly lostThroughTerm: number | null;
  /** The protocol that writes the log; null until the log is first opened. */
  readonly protocol: ProtocolName | null;
  /** The index of the entry that switched to this protocol, or absent if the cluster was created with it (rule S23). */
  readonly protocolSince?: number;
  /** Set if release 0.1.0 wrote the folder. Only src/old-data/format-1 can read its snapshots and entries. */
  readonly isFormat1?: true;
}

/** Why a data folder could not be opened. It was not changed or formatted. */
export interface FolderDamage {
  readonly type: 'damaged' | 'unknown-format';
  readonly file: string;
  readonly message: string;
}

/**
 * What this member durably remembers about another one (rule S12): the highest position and term that it has acknowledged to us.
 */
export interface PeerRecord {
  readonly id: MemberId;
  readonly term: number;
  readonly position: LogPosition;
}

/** Why a log could not be opened (rule S11). It was not truncated or changed. */
export interface LogDamage {
  readonly type: 'corrupt' | 'unknown-format' | 'foreign' | 'gap';
  readonly file: string;
  readonly offset: number;
  readonly message: string;
  /** True if the damage may hide the newest term or vote. The member must then be replaced. */
  readonly mayHideVote: boolean;
  /** The newest known term, from the intact part. It is the real one unless `mayHideVote`. */
  readonly newestTerm: number;
}

export interface RecoveredLog {
  readonly state: DurableState;
  readonly peerRecord: readonly PeerRecord[];
  /** Bytes of a torn tail that were truncated. This is always reported. */
  readonly tornBytes: number;
  /** The damage, if a new log was created from the intact part of a damaged one (rule S11). */
  readonly salvagedFrom: LogDamage | null;
}

export interface SnapshotHeader {
  readonly base: LogBase;
  /** The active feature level, which is also the format version of the file (rule S16). */
  readonly featureLevel: number;
}

/** A full segment, which is never written again. */
export interface ColdSegment {
  readonly path: string;
  readonly fileBytes: number;
  /** The highest index of its entries; 0 if it has none that are still needed. */
  readonly highestIndex: number;
  /** Number of its last batch. */
  readonly lastBatch: number;
}

/** The log, open for appending. Group commit: everything that is appended during a sync is written and synced as one batch. */
export interface WriteAheadLog {
  /**
   * Adds to the queue, and never blocks. After each fdatasync, `persisted` is called with the sequence of the newest durable
   * persist, in order. `memory` contains the changed positions of peers, which become durable in the same batch.
   */
  append(persist: Persist, memory?: readonly PeerRecord[]): void;
  /** Bytes that were appended but are not durable yet. */
  readonly pendingBytes: number;
  /** Total size of the segments on disk. */
  readonly diskBytes: number;
  /** The size of the file for the next segment. */
  readonly spareBytes: number;
  /** The room that is left in the last segment. */
  readonly tailBytes: number;
  /** The volume has no room for the next batch. */
  readonly isWaitingForSpace: boolean;
  /** Number of batches on disk since the member was created. Each took one sync. */
  readonly batches: number;
  /** Syncs since the start. */
  readonly syncs: Durations;
  /** Oldest first. */
  readonly coldSegments: readonly ColdSegment[];
  readonly kept: KeptLog;
  /** Gives up segments that only contain entries up to `through`. There must be a durable snapshot at `through` or later. */
  compact(through: number): Promise<void>;
  /** Another protocol continues the log (see `Protocol.isGapless`). Everything that was appended must be durable. */
  setGapless(isGapless: boolean): void;
  /** Sets the level that is written in batches and segment headers from now on (rule S16). Starts a new segment. */
  setFeatureLevel(level: number): void;
  /** Resolves once everything that was appended is durable and all files are closed. */
  close(): Promise<void>;
}
