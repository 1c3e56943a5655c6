/**
 * The contract that every replication protocol implements (docs/how-it-works/architecture.md, "The contract"). A protocol is a
 * value of type `Protocol`. The node, the on-disk log and the operator depend on nothing else.
 *
 * A core is a state machine: `step(event)` returns effects as data. It does no I/O, reads no clock (time is `tick` events), uses
 * only the `Random` passed to it, and never awaits. The same events always give the same effects, in production, transcripts and
 * the simulator.
 *
 * THE DURABILITY RULE, which every host must follow:
 * - Write each `effects.persist` to the log in the order in which they were returned, and make it durable.
 * - Send `effects.messages` at any time.
 * - Send `effects.messagesAfterPersist` only when every `persist` returned so far, including this one, is durable. These are
 *   votes, promises and acknowledgements: a crash after sending one must not lose what it promises (rule S10).
 * - When a `persist` is durable, step `{ type: 'persisted', sequence }`. Only then does the core count its own copy.
 */
import type { ConfigurationChange } from '../../api/admin-calls.ts';
import type { MemberId } from '../../base/ids.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import type { Random } from '../../base/random.ts';
import type { Guarantees } from './guarantees.ts';
import type { LeaseMessage } from './lease-message.ts';
import type { CoreOptions } from './options.ts';
import type { ByteWriter } from '../../base/bytes.ts';

/** `noop`: empty, such as the first entry of a term. `command`: opaque to the core. `configuration`: an encoded Configuration. */
export type EntryKind = 'noop' | 'command' | 'configuration';

export interface Entry {
  /** 1-based; 0 means "before the log". */
  readonly index: number;
  /**
   * Term of the leader that first proposed the entry. With the index, it identifies the entry forever. 0 for a gap that was
   * filled with a no-op.
   */
  readonly term: number;
  readonly kind: EntryKind;
  readonly payload: Uint8Array;
  /** The term in which a later leader re-proposed the entry. Never set by protocols without gaps. */
  readonly ballot?: number;
}

/** Whether this is the term of a no-op that fills a gap. Such an entry has no term of its own. */
export function isFilledGap(term: number | null | undefined): boolean {
  return term === 0;
}

/** Memory that an entry needs in addition to its payload. */
export const ENTRY_MEMORY_BYTES = 256;

/** The end of a log. Ordered by term, then by index (Raft paper §5.4.1). */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

export type MemberRole = 'voter' | 'learner';

export interface Member {
  readonly id: MemberId;
  /** The stable name by which peers connect. The host resolves it to an address; on Kubernetes, it is the pod's name. */
  readonly name: string;
  readonly role: MemberRole;
}

/** An id that was removed from the configuration, and the index of the entry that removed it (rule S3). */
export interface Removal {
  readonly id: MemberId;
  readonly index: number;
}

/** The protocol of a cluster that has switched protocols, and the index of the configuration entry that did it. */
export interface ProtocolChoice {
  readonly name: ProtocolName;
  readonly since: number;
}

export interface Configuration {
  /** Index of the configuration entry; 0 for the initial configuration. */
  readonly index: number;
  readonly members: readonly Member[];
  /** Oldest first. There are at most REMOVALS_MAX; the oldest are dropped. */
  readonly removed: readonly Removal[];
  /**
   * Absent while the cluster uses the protocol with which it was created. The entry that changes this is the last one of the old
   * protocol (rule S23): what a core appends after it has no effect.
   */
  readonly protocol?: ProtocolChoice;
}

export const REMOVALS_MAX = 1024;
export const MEMBERS_MAX = 16;

/** `vote` is null if this member voted for nobody in this term. Raft paper figure 2, "Persistent state on all servers". */
export interface HardState {
  readonly term: number;
  readonly vote: MemberId | null;
}

/** A snapshot replaces everything up to and including `index`. At bootstrap there is no snapshot: index and term are 0. */
export interface LogBase {
  readonly index: number;
  readonly term: number;
  /** The active configuration at `index`. */
  readonly configuration: Configuration;
}

/** What recovery found on disk. A core starts from it. All initial members start with identical state (rule S6). */
export interface DurableState {
  readonly hardState: HardState;
  readonly base: LogBase;
  /** The entries after `base.index`, in order; contiguous if the protocol's log has no gaps. */
  readonly entries: readonly Entry[];
  /** The highest commit index that a persist contained, if any. */
  readonly commitIndex?: number;
  /**
   * Set if a damaged disk lost entries that this member may have acknowledged; their terms are at most this one (rule S11). The
   * member takes no part in elections until its log ends in a later term. Then it has everything that was committed before.
   */
  readonly lostThroughTerm?: number | null;
}

/**
 * A unit of work for the log on disk, in this order: base, truncation, entries, all with this term and vote. The log on disk is a
 * journal: the last entry written for an index is the valid one.
 */
export interface Persist {
  /** 1, 2, 3 …, in the order in which persists were returned since the start. */
  readonly sequence: number;
  readonly hardState: HardState;
  /** Set if a snapshot replaces the whole log. Entries before and after it are discarded. */
  readonly base: LogBase | null;
  /** Entries from this index on are discarded before `entries` are appended. */
  readonly truncateFrom: number | null;
  readonly entries: readonly Entry[];
  /** Everything up to this index is known to be committed and written. Stored so that the next start knows it immediately. */
  readonly commitIndex?: number;
}

export interface Envelope<Message = unknown> {
  readonly to: Member;
  readonly message: Message;
}

export type { ConfigurationChange };

/** All protocols handle the events about followers' leases alike (rule S38). */
export type Event<Message = unknown> =
  | ProtocolEvent<Message>
  /** The host sends this with every tick while it wants this follower to hold a lease. */
  | { readonly type: 'renew-lease' }
  | { readonly type: 'return-lease' }
  | { readonly type: 'lease-message'; readonly from: MemberId; readonly message: LeaseMessage };

/** The host chooses request ids. They are unique since its start and never reused (trap: ReadIndex id reuse). */
export type ProtocolEvent<Message = unknown> =
  | { readonly type: 'tick' }
  /**
   * The ticks that should have passed since the start, by the host's monotonic clock. Unlike the number of `tick` events, this also
   * counts the time in which the process was suspended. Sent before all other events of a turn. Leases depend on it, so the
   * host reads its clock after the reads of that turn have arrived.
   */
  | { readonly type: 'clock'; readonly ticks: number }
  | { readonly type: 'receive'; readonly from: Member; readonly message: Message }
  /** A batch of commands, which becomes one entry. */
  | { readonly type: 'propose'; readonly request: number; readonly payload: Uint8Array }
  /** With `mayBeStale`, an asynchronous protocol answers from this member's own state, which is as fresh as the protocol guarantees. */
  | { readonly type: 'read'; readonly request: number; readonly mayBeStale?: boolean }
  /** A client of the member `by` waits for what is committed now, so a leader tells that member at once. */
  | { readonly type: 'commit-awaited'; readonly by: MemberId }
  | {
      readonly type: 'change-configuration';
      readonly request: number;
      readonly change: ConfigurationChange;
      /** Compare-and-set: rejected unless the latest configuration has this index (rule S1). */
      readonly expectedIndex: number;
    }
  /** With `to: null`, the core chooses the most up-to-date voter. */
  | { readonly type: 'transfer-leadership'; readonly request: number; readonly to: MemberId | null }
  | { readonly type: 'persisted'; readonly sequence: number }
  /**
   * Entries up to `through` may be dropped from memory. From now on, the host can always provide a snapshot at or after this
   * index.
   */
  | { readonly type: 'compact'; readonly through: number }
  /** The host can read the entries after this index from its disk, also once they have left memory. Infinity if it can read none. */
  | { readonly type: 'log-kept'; readonly after: number }
  /** The answer to `entriesToRead`: any number of consecutive entries, or none if the first one is unreadable. */
  | ({ readonly type: 'entries-read'; readonly entries: readonly Entry[] } & EntriesToRead)
  /** The host has finished sending a snapshot that `snapshotsToSend` requested, or has failed. */
  | { readonly type: 'snapshot-sent'; readonly to: MemberId; readonly index: number; readonly delivered: boolean }
  /** The host has a complete, verified and durable snapshot from another member. The core decides whether it may replace the state. */
  | { readonly type: 'snapshot-received'; readonly from: Member; readonly leaderTerm: number; readonly base: LogBase }
  /**
   * This member's process has reportedly exited. This is only a hint: its followers may start an election immediately, which
   * still needs a quorum. A follower that has promised a lease first waits until the promise ends.
   */
  | { readonly type: 'leader-exited'; readonly id: MemberId }
  /** This peer has announced that it is busy with a slow command, so its silence in this tick is no sign of a failure (rule S18). */
  | { readonly type: 'peer-busy'; readonly id: MemberId }
  /** The host can no longer reach this peer, so appends in flight are probably lost. */
  | { readonly type: 'peer-unreachable'; readonly id: MemberId };

export type RefusalReason =
  | 'not-leader'
  /** Too many uncommitted bytes. */
  | 'busy'
  | 'transferring'
  /** The cluster is switching to another protocol. */
  | 'switching-protocol'
  | 'same-protocol'
  | 'change-in-flight'
  | 'configuration-index-mismatch'
  /** No entry of this term is committed yet (rule S1, thesis §4 erratum). */
  | 'no-commit-in-term'
  | 'not-caught-up'
  | 'unknown-member'
  | 'already-member'
  | 'id-was-removed'
  | 'name-in-use'
  | 'last-voter'
  | 'would-lose-quorum'
  | 'too-many-members'
  | 'transfer-failed';

/**
 * Answers to requests. Each request gets exactly one, unless leadership is lost first. Then `role` changes, and the host decides.
 */
export type Answer =
  | { readonly type: 'proposed'; readonly request: number; readonly index: number; readonly term: number }
  /** A read is linearizable once the host has applied `index` (thesis §6.4, ReadIndex). */
  | { readonly type: 'read-ready'; readonly request: number; readonly index: number }
  | { readonly type: 'configuration-appended'; readonly request: number; readonly index: number; readonly term: number }
  | { readonly type: 'transferred'; readonly request: number }
  /** The request had no effect and never will, so it is safe to retry. */
  | { readonly type: 'refused'; readonly request: number; readonly reason: RefusalReason; readonly leader: Member | null };

export interface SnapshotToSend {
  readonly to: Member;
  /** The sender's term. If it is newer than the receiver's, the sender must be its leader. */
  readonly term: number;
  /** An older snapshot is not enough, because the entries after it may be gone before it arrives. */
  readonly indexMin: number;
}

/** A member lacks the entries from this index on, which have left memory. */
export interface EntriesToRead {
  readonly to: MemberId;
  readonly from: number;
}

export interface Effects<Message = unknown> {
  readonly persist: Persist | null;
  readonly messages: readonly Envelope<Message>[];
  readonly messagesAfterPersist: readonly Envelope<Message>[];
  /** Sent at once, like `messages`. They arrive as `lease-message`. */
  readonly leaseMessages: readonly Envelope<LeaseMessage>[];
  /**
   * Newly committed entries to apply, in order and without gaps, each exactly once since the start, beginning after the base.
   * Asynchronous protocols return them earlier, and may have to discard some later (`mustRestart`).
   */
  readonly committed: readonly Entry[];
  readonly answers: readonly Answer[];
  readonly snapshotsToSend: readonly SnapshotToSend[];
  readonly entriesToRead: readonly EntriesToRead[];
  /** The received snapshot with this base replaces the applied state; `committed` continues after it. */
  readonly install: LogBase | null;
  /**
   * A new leader has discarded entries that were applied here. The host must close the log, and create a new core and a new state
   * from the disk. Only asynchronous protocols ask for this.
   */
  readonly mustRestart: boolean;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** What a leader knows about another member. */
export interface Progress {
  readonly id: MemberId;
  /** Everything up to this index is durable on the member. */
  readonly matchIndex: number;
  /** The last known position of the member's disk (see `CoreStatus.position`); null if none is known. */
  readonly position: LogPosition | null;
  /** Answered within the last election timeout. */
  readonly active: boolean;
  /** According to the leader, the member is active and within CAUGHT_UP_ENTRIES of the last index. */
  readonly caughtUp: boolean;
  readonly state: 'probe' | 'replicate' | 'snapshot';
}

export interface CoreStatus {
  readonly id: MemberId;
  readonly role: Role;
  /** This member has neither supported nor followed a leader of a later term. Reads on followers rely on that (rule S14). */
  readonly term: number;
  readonly leader: Member | null;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /**
   * The highest position that this disk has contained since the start, as ordered by `comparePositions`. Other members remember
   * it, so that they can detect an old copy of the disk (rule S12). The term is 0 if only the index matters.
   */
  readonly position: LogPosition;
  /** The highest index of this member's log that is durable. */
  readonly durableIndex: number;
  readonly commitIndex: number;
  /** True on a leader that has committed an entry of its own term. */
  readonly settled: boolean;
  /** The latest configuration in the log, committed or not. Consensus itself uses this one (rule S1). */
  readonly configuration: Configuration;
  /** The latest committed configuration. Everything else uses this one (rule S1). */
  readonly committedConfiguration: Configuration;
  /** Empty unless this member leads. */
  readonly progress: readonly Progress[];
  readonly uncommittedBytes: number;
  /** The memory of the entries that the log holds. */
  readonly logMemoryBytes: number;
  readonly transferTarget: MemberId | null;
  /** Number of commands in this log that were discarded since the start, because a new leader didn't have them. */
  readonly discardedCommands: number;
  /** Entries lost by a damaged disk are not completely restored yet (rule S11), so this member neither votes nor campaigns. */
  readonly healing: boolean;
}

export interface ReplicationCore<Message = unknown> {
  /** Never throws on input from another member or a caller. A violated invariant ends the process (AssertionError). */
  step(event: Event<Message>): Effects<Message>;
  status(): CoreStatus;
  /** The active configuration at `index`, for a snapshot at that index: base.index <= index <= lastIndex. */
  configurationAt(index: number): Configuration;
  /** The term of the entry at `index`; null before the base and after the end. */
  termAt(index: number): number | null;
  /**
   * Null unless this member can read without asking another. Otherwise, no client could have seen an entry after this index at the last
   * `clock` event. On a follower, the last entries up to it may not be committed yet.
   */
  localReadIndex(): number | null;
  /** Entries after the commit index, and at most up to `localReadIndex`. */
  entries(from: number, through: number): readonly Entry[];
}

/** Encodes and decodes messages. Decoded messages are always well-formed. */
export interface MessageCodec<Message = unknown> {
  write(writer: ByteWriter, message: Message): void;
  /** The message has its own copy of the bytes, so `bytes` may be reused. @throws MalformedBytesError */
  decode(bytes: Uint8Array): Message;
  /** Heartbeats, votes and answers use the lane `control`, so that they never wait for entries (rule S18). */
  lane(message: Message): 'control' | 'bulk';
}

/** A replication protocol, as its host sees it. */
export interface Protocol<Message = unknown> {
  readonly guarantees: Guarantees;
  /**
   * True if a log that contains an entry also contains every entry before it, and terms never decrease along the log. If false,
   * entries are accepted in any order, and an entry can be superseded only by another entry at the same index.
   */
  readonly isGapless: boolean;
  /**
   * True if entries are applied and acknowledged before a majority has them, and every member answers reads by itself. Snapshots
   * then have to wait until their last entry is committed.
   */
  readonly isAsynchronous?: boolean;
  readonly codec: MessageCodec<Message>;
  /** Creates a member with the state that was on its disk. `random` is for election timeouts and the sessions of leases. */
  createCore(options: CoreOptions, durable: DurableState, random: Random): ReplicationCore<Message>;
}

export function comparePositions(left: LogPosition, right: LogPosition): number {
  return left.term !== right.term ? left.term - right.term : left.index - right.index;
}
