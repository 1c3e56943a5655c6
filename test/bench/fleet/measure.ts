/** Measures what a deployment costs the operator: while it is created, while it is idle, and when a zone fails. */
import { field } from '../../support/model-api.ts';
import { Fleet, ZONES } from './fleet.ts';
import type { Calls } from './fleet.ts';

/** One period of the slowest checks, and of `observedAt`. */
export const IDLE_MINUTES = 5;
/** Time for the reconciles and events that are left after the clusters were created. */
const SETTLING_MS = 30_000;
/** Kubernetes deletes the pods of an unreachable machine after five minutes. */
const OUTAGE_MS = 420_000;
const DEADLINE_MS = 3_600_000;

export interface BenchWorld {
  readonly say: (progress: string) => void;
  /** Of the whole process, after a garbage collection. */
  readonly heapBytes: () => Promise<number>;
  readonly cpuMs: () => number;
}

export interface Size {
  readonly clusters: number;
  /** Of each cluster. */
  readonly shards: number;
}

/** Durations are in virtual time. */
export interface Cost {
  readonly durationMs: number;
  /** To the API server. */
  readonly calls: Calls;
  readonly memberCalls: number;
  /** The duration of each reconcile. */
  readonly reconcilesMs: readonly number[];
  readonly queueLengthMax: number;
}

interface ZoneLoss {
  /** From the loss of the zone until every status shows it. */
  readonly reportedAfterMs: number;
  readonly outage: Cost;
  /** From the return of the zone until all clusters are Ready. */
  readonly recovery: Cost;
  /** Shards that had a leader at the end of the outage. */
  readonly availableShards: number;
  /** Changes of a shard's configuration since the zone was lost. Its members come back, so none is needed. */
  readonly membershipChanges: number;
  /** Of the largest status, during the outage. */
  readonly clusterStatusBytes: number;
  readonly shardStatusBytes: number;
}

export interface Measurement extends Size, ZoneLoss {
  readonly creation: Cost;
  readonly idle: Cost;
  /** Real CPU time of the operator for each idle reconcile, without HTTP and TLS. */
  readonly reconcileCpuMs: number;
  /** The process also contains the model, so this is what was freed when the operator stopped. */
  readonly heapBytes: number;
  /** Of the whole heap. It shows a leak if it grows with the idle time. */
  readonly idleGrowthBytes: number;
}

export async function measure(size: Size, world: BenchWorld, idleMinutes = IDLE_MINUTES): Promise<Measurement> {
  const fleet = new Fleet(size.clusters, size.shards);
  const idleMs = idleMinutes * 60_000;
  const idleCpuMs = async (): Promise<number> => {
    const startedMs = world.cpuMs();
    await fleet.advance(idleMs);
    return world.cpuMs() - startedMs;
  };
  try {
    fleet.apply();
    fleet.startOperator();
    const creation = takeCost(fleet, await fleet.untilReady(DEADLINE_MS));
    world.say(`Ready after ${creation.durationMs / 1000} s of virtual time`);
    await fleet.advance(SETTLING_MS);
    takeCost(fleet, SETTLING_MS);
    const settledBytes = await world.heapBytes();
    const withOperatorMs = await idleCpuMs();
    const idle = takeCost(fleet, idleMs);
    const idleGrowthBytes = (await world.heapBytes()) - settledBytes;
    world.say(`idle for ${idleMs / 1000} s`);
    const zone = await measureZoneLoss(fleet, world.say);
    const withOperatorBytes = await world.heapBytes();
    await fleet.stopOperator();
    const heapBytes = withOperatorBytes - (await world.heapBytes());
    const reconcileCpuMs = Math.max(0, withOperatorMs - (await idleCpuMs())) / idle.reconcilesMs.length;
    return { ...size, creation, idle, ...zone, reconcileCpuMs, heapBytes, idleGrowthBytes };
  } finally {
    await fleet.stop();
  }
}

async function measureZoneLoss(fleet: Fleet, say: BenchWorld['say']): Promise<ZoneLoss> {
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
  return {
    durationMs,
    calls: fleet.takeCalls(),
    memberCalls: fleet.takeMemberCalls(),
    reconcilesMs: fleet.takeReconciles(),
    queueLengthMax: fleet.takeQueue().reduce((longest, { ready }) => Math.max(longest, ready), 0),
  };
}
