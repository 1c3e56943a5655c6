/**
 * The report about a data folder that is inspected without being opened. inspect-folder.ts creates it; judge.ts and
 * report-text.ts read it.
 */
import type { Configuration, HardState, LogPosition } from '../../replication/consensus/core.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import type { PeerRecord } from '../../replication/log/types.ts';

/** A log that could be read to its end. */
export interface LogFacts {
  readonly hardState: HardState;
  /** The end of the log, which decides which log is the most up to date (Raft paper §5.4.1). */
  readonly last: LogPosition;
  /** Entries up to this index are known to be synced; later ones may never have been acknowledged. */
  readonly syncedIndex: number;
  /** Index of the newest intact snapshot; null if there is none. */
  readonly snapshotIndex: number | null;
  /**
   * Entries up to this index are certainly committed: a snapshot contains committed state, and a leader appends a configuration
   * only after the previous one is committed (rule S1). The folder doesn't show how many later entries were committed.
   */
  readonly committedAtLeast: number;
  /** Size of an incomplete batch at the end, which a crash interrupted before it was synced (rule S11). */
  readonly tornBytes: number;
  /** The latest configuration in the log, committed or not. */
  readonly configuration: Configuration;
  /** All members in any configuration in the folder, including this one. */
  readonly knownIds: readonly MemberId[];
  /** What this member has stored about the acknowledgements of the others (rule S12). */
  readonly peerMemory: readonly PeerRecord[];
}

export type LogReading =
  | { readonly type: 'whole'; readonly facts: LogFacts }
  /**
   * Rule S11. `salvaged` describes the undamaged beginning of the log; null if there is none, or if this build can't read its
   * format.
   */
  | { readonly type: 'damaged'; readonly message: string; readonly salvaged: LogFacts | null };

export interface MemberFolder {
  readonly type: 'member';
  readonly path: string;
  readonly memberId: MemberId;
  /** Name in the configuration of its log; null if no configuration contains it. */
  readonly name: string | null;
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  /** The protocol that wrote the log. */
  readonly protocol: ProtocolName;
  readonly formerIds: readonly MemberId[];
  /** Why it must not serve again under its id; null if it may. */
  readonly fenced: string | null;
  /** Entries of terms up to this one were lost with a damaged log and not all restored (rule S11); null if none are missing. */
  readonly lostThroughTerm: number | null;
  readonly log: LogReading;
  /** Snapshots that exist but cannot be read. */
  readonly damagedSnapshots: readonly string[];
}

export type FolderReport =
  | MemberFolder
  /** Not a member's folder, its identity is damaged, or it never belonged to a cluster. */
  | { readonly type: 'unusable'; readonly path: string; readonly message: string };

export function emptyFolder(path: string, memberId: string): FolderReport {
  return { type: 'unusable', path, message: `member ${memberId} never joined a cluster, so it has no data` };
}
