/** What a leader knows about the other members, and its own state while it leads. */
import type { MemberId } from '../../../base/ids.ts';
import type { Entry, Member } from '../core.ts';
import type { Grants } from './lease-grants.ts';

export abstract class Peer {
  member: Member;
  /** The member has everything up to this index on disk. */
  abstract readonly matchIndex: number;
  /** The host is sending a snapshot, at most one per member. */
  snapshotInFlight = false;
  /** Messages with entries that have no answer yet. */
  abstract readonly inflightCount: number;
  /** The entries that the host has last read from its disk for this member, and whether it is reading more. */
  pastEntries: readonly Entry[] = [];
  isReading = false;
  /** Tick of the last answer in this term. */
  answeredAt: number | null = null;
  /** Tick of the last progress. Detects lost messages. */
  movedAt = 0;
  /** The highest commit index that was sent. */
  sentCommitIndex = 0;
  /**
   * Clients of this member may be waiting for this commit index, so it is sent immediately. Other commit indexes are sent with the
   * next entries or on the next tick.
   */
  urgentCommitIndex = 0;
  /** The newest round of reads that was answered. */
  ackedRound = 0;
  /** The newest round that was answered with the promise of a lease. */
  promisedRound = 0;
  /** In ticks: how often it has kept writes waiting as the holder of a lease, and until when it therefore gets none. */
  readonly lateness = { forgivenAt: 0, barredUntil: 0, barredTicks: 0 };
  /**
   * Index of the entry that removes the member, if any. The member still receives its commit, but no longer counts toward the
   * quorum.
   */
  removalIndex: number | null = null;
  /** Ticks since that removal was committed. */
  ticksSinceRemoval = 0;

  constructor(member: Member) {
    this.member = member;
  }

  /** Its clients wait for a commit index that it hasn't been sent, and it has the entries up to there. */
  get needsCommitNotice(): boolean {
    return this.sentCommitIndex < this.urgentCommitIndex && this.matchIndex >= this.urgentCommitIndex;
  }

  answeredWithin(ticks: number, now: number): boolean {
    return this.answeredAt !== null && now - this.answeredAt < ticks;
  }
}

/** One round of heartbeats, which confirms leadership for a group of reads. */
export interface ReadRound {
  readonly round: number;
  /** The commit index when the round started. The reads must see everything up to it. */
  readonly index: number;
  readonly requests: readonly number[];
}

/** State that only a leader has. Discarded when it steps down. */
export interface Leadership<PeerType extends Peer = Peer> {
  /** The other members of the configuration, and removed ones until they have been notified. */
  readonly peers: Map<MemberId, PeerType>;
  /** The first entry of this leader. Once it is committed, so are all entries of former leaders before it. */
  readonly noopIndex: number;
  readonly since: number;
  /** Ticks without a newly committed entry while there are uncommitted ones (rule S18). */
  stalledTicks: number;
  /** At tick `since`, entries up to `index` were committed but not yet on our own disk (rule S18). */
  awaited: { readonly index: number; readonly since: number };
  uncommittedBytes: number;
  waitingReads: number[];
  readRound: ReadRound | null;
  /** The other voters that confirmed the first round since the last tick; null if there was none. */
  quickest: readonly MemberId[] | null;
  /** The rounds that are recent enough for a lease, oldest first, with the host's clock. Null if this leader uses no lease. */
  lease: readonly { readonly round: number; readonly startedAt: number }[] | null;
  readonly grants: Grants;
}

/**
 * A leadership transfer in progress. It outlives this member's leadership, because the result is known only once there is a new
 * leader.
 */
export interface LeadershipTransfer {
  /** Null if a stuck leader started the transfer itself (rule S18). */
  readonly request: number | null;
  readonly target: Member;
  /** The caller named no target, so any other leader counts as success. */
  readonly anyTarget: boolean;
  ticksLeft: number;
  takeOverSentAt: number | null;
}
