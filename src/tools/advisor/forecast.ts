/** Predicts latency, downtime and data loss for a protocol and a number of members, given a workload and an environment. */
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { CORE_OPTIONS_DEFAULT } from '../../replication/consensus/options.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import { quorumLostShare, writesBlockedShare } from './availability.ts';
import type { Failures } from './availability.ts';
import { acknowledgeMs, commitMs, groupCommit } from './commit.ts';
import type { GroupCommit } from './commit.ts';
import { failoverMs, returnMs } from './elections.ts';
import type { ElectionTimes } from './elections.ts';
import { writesLostInCrash } from './loss.ts';

export interface Workload {
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
  readonly valueBytes: number;
}

/** Where the members run. */
export interface Site {
  readonly zones: number;
  /** Between two members. */
  readonly roundTripMs: number;
  /** Time to sync a small write to disk; more than 0. */
  readonly syncMs: number;
  /** Of a single member. */
  readonly failures: Failures;
}

/** What `spec.replicas` and `spec.replication` select. */
export interface Setup {
  readonly protocol: ProtocolName;
  readonly members: number;
  /** Only for PrimaryReplica, otherwise 0. */
  readonly minReplicasToAck: number;
}

/** `recent-writes`: a failover can lose the latest writes. `everything`: the only copy is on one volume. */
export type Loss =
  | { readonly type: 'nothing' | 'everything' }
  | {
      readonly type: 'recent-writes';
      /** Mean number of acknowledged writes that are lost if the primary's machine fails. */
      readonly inCrash: number;
      /** If the primary is cut off from the others. */
      readonly inPartitionMax: number;
    };

export interface Forecast extends Setup {
  /** Mean latency for clients; infinite if the members can't handle the workload. */
  readonly writeMs: number;
  readonly readMs: number;
  /** With `reads: Lease`; null if reads need no round trip anyway. Writes take no longer, because all members are equally far apart. */
  readonly leaseReadMs: number | null;
  /** Time without an acknowledged write. */
  readonly blockedMsPerYear: number;
  readonly loss: Loss;
  /** The age of the oldest data that a read can return. */
  readonly stalenessMsMax: number;
}

/**
 * How long an isolated primary continues to accept writes, and an isolated replica continues to answer reads
 * (docs/how-it-works/protocols.md).
 */
export const ISOLATED = { writesMs: 750, readsMs: 1_000 };

/**
 * Processing time of the members, without disks and network latency, measured with members and clients that share two CPU cores
 * (docs/how-it-works/models.md).
 */
const MEASURED = {
  /** Of a single `SET` and a single `GET` on an idle cluster. */
  writeMs: 0.54,
  readMs: 0.24,
  /** With 1,000 connections, and with values of 64 KiB. */
  writesPerMs: 27.2,
  readsPerMs: 37.8,
  writtenBytesPerMs: 51_000,
};

const YEAR_MS = 365 * 24 * 3_600_000;
/** Zones rarely fail, but when one does, all of its members fail. */
const ZONE_FAILURES: Failures = { betweenMs: 2 * YEAR_MS, repairMs: 2 * 3_600_000 };

/** The length of a tick in src/member. The default options assume it. */
export const TICK_MS = 50;

/** Whether writes are acknowledged before a majority has them, and reads are answered without asking others. */
export function isAsynchronous({ protocol, members }: Setup): boolean {
  return protocol === 'PrimaryReplica' && members > 1;
}

/** Mean time from proposing a write until it is acknowledged. */
export function acknowledgedMs(setup: Setup, roundTripMs: number, { syncMs, busyShare }: GroupCommit): number {
  const { members, minReplicasToAck } = setup;
  if (isAsynchronous(setup)) return acknowledgeMs(members, minReplicasToAck, roundTripMs, syncMs);
  return commitMs(members, roundTripMs, syncMs, busyShare);
}

export function forecast(setup: Setup, workload: Workload, site: Site): Forecast {
  const { members } = setup;
  const writesPerMs = workload.writesPerSecond / 1_000;
  const writeCostMs = 1 / MEASURED.writesPerMs + workload.valueBytes / MEASURED.writtenBytesPerMs;
  // The share of the leader's time that the workload takes. Every member answers its part of the reads.
  const load = writesPerMs * writeCostMs + workload.readsPerSecond / 1_000 / MEASURED.readsPerMs / members;
  const waiting = load < 1 ? 1 / (1 - load) : Number.POSITIVE_INFINITY;
  const syncs = groupCommit(writesPerMs, site.syncMs, writeCostMs);
  const localReadMs = MEASURED.readMs * waiting;
  const asksOthers = members > 1 && !isAsynchronous(setup);
  return {
    ...setup,
    writeMs: MEASURED.writeMs * waiting + syncs.busyShare * syncs.syncMs + acknowledgedMs(setup, site.roundTripMs, syncs),
    readMs: localReadMs + (asksOthers ? site.roundTripMs : 0),
    leaseReadMs: asksOthers ? localReadMs : null,
    blockedMsPerYear: YEAR_MS * blockedShare(setup, site),
    loss: lossOf(setup, writesPerMs, site),
    stalenessMsMax: isAsynchronous(setup) ? ISOLATED.readsMs : 0,
  };
}

function blockedShare({ protocol, members }: Setup, site: Site): number {
  const { zones, failures } = site;
  const times = electionTimesOf(protocol, site);
  const leader = { failoverMs: failoverMs(members, times), returnMs: returnMs(members, times) };
  const lostWithZones = quorumLostShare(members, failures, Math.min(zones, members), ZONE_FAILURES);
  return lostWithZones + writesBlockedShare(members, failures, leader) - quorumLostShare(members, failures);
}

/** With the default options, on an idle cluster. */
export function electionTimesOf(
  protocol: ProtocolName,
  { roundTripMs, syncMs }: Pick<Site, 'roundTripMs' | 'syncMs'>,
): ElectionTimes {
  const { electionTicks, heartbeatTicks } = CORE_OPTIONS_DEFAULT;
  const canSplitVotes = protocol !== 'ThreePhaseCommit';
  return {
    canSplitVotes,
    // A timer begins between two ticks, so it expires up to one tick early.
    timeoutMs: (electionTicks - 1) * TICK_MS,
    // If votes can't be split, the timeouts aren't random.
    spreadMs: (canSplitVotes ? electionTicks : 1) * TICK_MS,
    heartbeatMs: (protocol === 'MultiPaxos' ? electionTicks / 4 : heartbeatTicks) * TICK_MS,
    // The next primary waits for the log positions of all replicas.
    waitMs: protocol === 'PrimaryReplica' ? heartbeatTicks * TICK_MS + roundTripMs : 0,
    oneWayMs: roundTripMs / 2,
    syncMs,
  };
}

function lossOf(setup: Setup, writesPerMs: number, { roundTripMs, syncMs }: Site): Loss {
  const { members, minReplicasToAck } = setup;
  if (members === 1) return { type: 'everything' };
  const copies = 1 + minReplicasToAck;
  if (!isAsynchronous(setup) || copies >= quorumSize(members)) return { type: 'nothing' };
  return {
    type: 'recent-writes',
    inCrash: writesLostInCrash(writesPerMs, roundTripMs / 2, syncMs),
    inPartitionMax: writesPerMs * ISOLATED.writesMs,
  };
}
