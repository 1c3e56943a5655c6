/** How long a write takes until a majority has it on disk. Disk syncs take an exponentially distributed time. */
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { range, sum } from './chain.ts';

/**
 * Mean time from proposing an entry until it is committed. The leader writes to its own disk while the entry travels, and the
 * slowest disks don't matter, because a majority is enough.
 *
 * @param roundTripMs between the leader and each follower
 * @param syncMs mean time to sync an entry to disk; more than 0
 * @param busyShare see `GroupCommit`
 */
export function commitMs(members: number, roundTripMs: number, syncMs: number, busyShare = 0): number {
  if (members === 1) return syncMs;
  const followers = fastest(quorumSize(members) - 1, members - 1);
  // Followers start to sync the previous batch at the same time as the leader, and half of them take longer.
  const previousBatch = busyShare / 2;
  // One more follower is needed if the leader's own disk is the slowest.
  const leaderIsLast = Math.exp(-roundTripMs / syncMs) / members;
  return roundTripMs + syncMs * (followers * (1 + previousBatch) + leaderIsLast);
}

/**
 * Mean time until the protocol PrimaryReplica acknowledges a write: the primary and `copies` replicas have it on disk.
 */
export function acknowledgeMs(members: number, copies: number, roundTripMs: number, syncMs: number): number {
  if (copies === 0) return syncMs;
  const primaryIsLast = (Math.exp(-roundTripMs / syncMs) * (members - copies)) / members;
  return roundTripMs + syncMs * (fastest(copies, members - 1) + primaryIsLast);
}

/** Mean time of the `rank`-th fastest disk, as a multiple of the mean of all: 1/N + … + 1/(N-rank+1) for N disks (Rényi, 1953). */
function fastest(rank: number, disks: number): number {
  return sum(range(disks - rank + 1, disks).map((busy) => 1 / busy));
}

export interface GroupCommit {
  /** Mean number of writes that share a disk sync. */
  readonly writesPerSync: number;
  /** Probability that a write arrives while the leader's disk is busy, and has to wait for the next sync. */
  readonly busyShare: number;
  /** Mean time of a sync, with all the writes that share it. */
  readonly syncMs: number;
}

/**
 * All writes that arrive during a disk sync share the next one. If there are none, the next write starts a sync immediately.
 *
 * @param syncMs mean time to sync an empty batch
 * @param writeMs time that each write adds to its batch; the leader can't handle more than 1 / writeMs
 */
export function groupCommit(writesPerMs: number, syncMs: number, writeMs = 0): GroupCommit {
  const load = writesPerMs * writeMs;
  const batchMs = load < 1 ? syncMs / (1 - load) : Number.POSITIVE_INFINITY;
  const arrivals = writesPerMs * batchMs;
  const writesPerSync = arrivals + 1 / (1 + arrivals);
  return { writesPerSync, busyShare: arrivals === Number.POSITIVE_INFINITY ? 1 : arrivals / writesPerSync, syncMs: batchMs };
}
