/** Measures what a deployment costs the operator: while it is created, while it is idle, and when a zone fails. */
import { field } from '../../support/model-api.ts';
import type { BenchWorld } from './bench.ts';
import { Fleet, writesOf, ZONES } from './fleet.ts';
import type { Calls } from './fleet.ts';

/** One period of the slowest checks, and of `observedAt`. */
const IDLE_MS = 300_000;
const SETTLING_MS = 30_000;
/** Kubernetes deletes the pods of an unreachable machine after five minutes. */
const OUTAGE_MS = 420_000;
const DEADLINE_MS = 3_600_000;

export interface Size {
  readonly clusters: number;
  /** Of each cluster. */
  readonly shards: number;
}

/** Durations are in virtual time. Calls for the Lease are not counted. */
export interface Cost {
  readonly durationMs: number;
  readonly apiCalls: number;
  readonly apiWrites: number;
  readonly memberCalls: number;
  readonly reconciles: number;
  readonly longestReconcileMs: number;
}

export interface Growth extends Size {
  readonly creation: Cost;
  readonly idle: Cost;
  /** From the loss of the zone until every status shows it. */
  readonly reportedAfterMs: number;
  readonly outage: Cost;
  /** From the return of the zone until all clusters are Ready. */
  readonly recovery: Cost;
  /** Shards that had a leader at the end of the outage. */
  readonly availableShards: number;
  /** Changes of a shard's configuration since the zone was lost. Its members come back, so none is needed. */
  readonly membershipChanges: number;
  /** Real CPU time of the operator for each idle reconcile, without HTTP and TLS. */
  readonly reconcileCpuMs: number;
  readonly heapBytes: number;
  /** Of the largest status, during the outage. */
  readonly clusterStatusBytes: number;
  readonly shardStatusBytes: number;
}

/** @param world its `wallMs` should return the CPU time of the process */
export async function measureGrowth(size: Size, { say, memory, wallMs }: BenchWorld): Promise<Growth> {
  const fleet = new Fleet(size.clusters, size.shards);
  const idleCpuMs = async (): Promise<number> => {
    const startedMs = wallMs();
    await fleet.advance(IDLE_MS);
    return wallMs() - startedMs;
  };
  try {
    fleet.apply();
    fleet.startOperator();
    const creation = takeCost(fleet, await fleet.untilReady(DEADLINE_MS));
    say(`Ready after ${creation.durationMs / 1000} s of virtual time`);
    await fleet.advance(SETTLING_MS);
    takeCost(fleet, SETTLING_MS);
    const withOperatorMs = await idleCpuMs();
    const idle = takeCost(fleet, IDLE_MS);
    say('idle for five minutes');
    const zone = await measureZoneLoss(fleet, say);
    const withOperator = await memory();
    await fleet.stopOperator();
    const heapBytes = withOperator.heapBytes - (await memory()).heapBytes;
    const reconcileCpuMs = Math.max(0, withOperatorMs - (await idleCpuMs())) / idle.reconciles;
    return { ...size, creation, idle, ...zone, reconcileCpuMs, heapBytes };
  } finally {
    await fleet.stop();
  }
}

async function measureZoneLoss(
  fleet: Fleet,
  say: BenchWorld['say'],
): Promise<Omit<Growth, keyof Size | 'creation' | 'idle' | 'reconcileCpuMs' | 'heapBytes'>> {
  const { groups } = fleet.model.nodes;
  const indexes = groups.map(({ index }) => index);
  const showsLoss = (holder: object): boolean =>
    (field(holder, 'status.members') as readonly object[]).some((member) => field(member, 'role') === 'Unknown');
  const statusBytes = (plural: string): number =>
    Math.max(0, ...fleet.list(plural).map((holder) => JSON.stringify(field(holder, 'status')).length));

  const restore = fleet.loseZone(ZONES[0]);
  const isReported = (): boolean => [...fleet.list('storageclusters'), ...fleet.list('storageshards')].every(showsLoss);
  const reportedAfterMs = await fleet.until('every status shows the loss', isReported, OUTAGE_MS);
  await fleet.advance(OUTAGE_MS - reportedAfterMs);
  const during = {
    outage: takeCost(fleet, OUTAGE_MS),
    availableShards: groups.filter(({ leader }) => leader !== null).length,
    clusterStatusBytes: statusBytes('storageclusters'),
    shardStatusBytes: statusBytes('storageshards'),
  };
  say(`every status showed the loss of a zone after ${reportedAfterMs / 1000} s`);
  restore();
  const recovery = takeCost(fleet, await fleet.untilReady(DEADLINE_MS));
  say(`Ready again after ${recovery.durationMs / 1000} s`);
  const membershipChanges = groups.filter(({ index }, at) => index !== indexes[at]).length;
  return { ...during, reportedAfterMs, recovery, membershipChanges };
}

/** What the operator has done since the last call. */
function takeCost(fleet: Fleet, durationMs: number): Cost {
  const count = (calls: Calls): number => [...calls].reduce((sum, [what, made]) => sum + (what.endsWith('leases') ? 0 : made), 0);
  const [calls, reconcilesMs] = [fleet.takeCalls(), fleet.takeReconciles()];
  return {
    durationMs,
    apiCalls: count(calls),
    apiWrites: count(writesOf(calls)),
    memberCalls: fleet.takeMemberCalls(),
    reconciles: reconcilesMs.length,
    longestReconcileMs: reconcilesMs.reduce((longest, ms) => Math.max(longest, ms), 0),
  };
}
