/** Options shared by all protocols. Times are in ticks, whose length the host chooses. */
import { assert } from '../../base/assert.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Member } from './core.ts';

export interface CoreOptions {
  readonly id: MemberId;
  /** The name by which peers connect to this member. */
  readonly name: string;
  readonly heartbeatTicks: number;
  /**
   * Election timeouts are random in [electionTicks, 2 * electionTicks), unless they adapt. A member that answered within electionTicks
   * counts as active.
   */
  readonly electionTicks: number;
  /**
   * Bounds for the shortest election timeout, which follows the silences of the leader (common/leader-silence.ts). All members must have
   * the same. If absent, the timeouts don't adapt. Asynchronous protocols ignore it: their followers always wait for electionTicks.
   */
  readonly adaptiveTicks?: { readonly min: number; readonly max: number } | undefined;
  /** Maximum size of the entries in one append request. A larger entry is sent alone. */
  readonly appendBytesMax: number;
  /** Maximum number of unanswered append requests per member. */
  readonly inflightAppendsMax: number;
  /**
   * Above this many bytes that are not committed or not on the leader's disk, proposals are rejected as busy. A single proposal
   * is always accepted.
   */
  readonly uncommittedBytesMax: number;
  /**
   * Above this many bytes, committed entries that are on disk are dropped from memory. Members that still lack them get them
   * from the disk, or need a snapshot.
   */
  readonly logBytesMax: number;
  /** A member counts as caught up if it is at most this many entries behind (trap: an empty learner as voter). */
  readonly caughtUpEntries: number;
  /** A leader steps down if it has work but commits nothing for this long, or if its disk is this far behind (rule S18). */
  readonly stallTicks: number;
  /** A leadership transfer fails after this time. */
  readonly transferTicks: number;
  /** The index since which the cluster uses this protocol (`Configuration.protocol`); absent if it always has. */
  readonly protocolSince?: number;
  /** The last leader under the previous protocol. The core starts as its follower, until the host reports that it is gone. */
  readonly formerLeader?: Member | null;
  /** Asynchronous protocols acknowledge an entry once this many other voters have it; 0 by default. Never more than a majority needs. */
  readonly minReplicasToAck?: number;
  /** Answer reads without a round trip while a lease holds (common/lease.ts). Not for asynchronous protocols. */
  readonly readsUnderLease?: boolean;
  /** An earlier process of this member may have promised a lease just before it ended. The disk doesn't record that. */
  readonly mayHavePromised?: boolean;
}

/**
 * For ticks of 50 ms: heartbeats every 100 ms, and a stuck leader steps down after 5 s. Without a message from the leader, elections begin
 * after 0.4 to 0.8 s on a quiet network, and after 1.5 to 3 s if the leader is often silent.
 */
export const CORE_OPTIONS_DEFAULT: Omit<CoreOptions, 'id' | 'name'> = {
  heartbeatTicks: 2,
  electionTicks: 20,
  adaptiveTicks: { min: 8, max: 30 },
  // A leader encodes a whole window in one turn, and copying a MiB takes about a millisecond.
  appendBytesMax: 256 * 1024,
  inflightAppendsMax: 64,
  uncommittedBytesMax: 64 * 1024 * 1024,
  logBytesMax: 64 * 1024 * 1024,
  caughtUpEntries: 64,
  stallTicks: 100,
  transferTicks: 40,
};

export function assertOptions(options: CoreOptions): void {
  assert(options.heartbeatTicks >= 1, 'heartbeatTicks must be at least 1');
  assert(
    options.electionTicks > 2 * options.heartbeatTicks,
    'electionTicks must be more than 2 * heartbeatTicks, so that one lost heartbeat is harmless',
  );
  const { min, max } = options.adaptiveTicks ?? { min: options.electionTicks, max: options.electionTicks };
  assert(
    2 * options.heartbeatTicks < min && min <= options.electionTicks && options.electionTicks <= max,
    'adaptiveTicks must include electionTicks, and be more than 2 * heartbeatTicks',
  );
  assert(
    options.appendBytesMax >= 1 && options.inflightAppendsMax >= 1,
    'appendBytesMax and inflightAppendsMax must be at least 1',
  );
  assert(options.stallTicks >= options.electionTicks, 'stallTicks must be at least electionTicks');
  assert(options.transferTicks >= 1, 'transferTicks must be at least 1');
}
