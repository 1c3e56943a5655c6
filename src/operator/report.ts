/** The last part of a reconcile: derives the status of each shard and of the cluster, and writes those that differ. */
import { CLUSTER_WIDE_STATUS } from '../api/storage-shard.ts';
import type { StorageClusterStatus } from '../api/storage-cluster.ts';
import { countSlots } from '../base/slots.ts';
import type { StoredStorageCluster } from '../system/kubernetes/objects.ts';
import { STORAGE_CLUSTERS } from '../system/kubernetes/resources.ts';
import { mapShards, someOf } from './concurrently.ts';
import { eventSubject } from './execute/execute.ts';
import type { Executed, FailedStep } from './execute/execute.ts';
import type { ExecutedCluster } from './execute/plan.ts';
import { patchStatus } from './execute/status.ts';
import type { ClusterObservation } from './plan/cluster-observation.ts';
import type { ClusterPlan } from './plan/cluster.ts';
import { reportOf } from './plan/facts.ts';
import { isRejection } from './execute/step-failure.ts';
import { rejectionGates } from './plan/shared/rejections.ts';
import { numberOf } from './plan/shards/sharding.ts';
import type { PlannedShard } from './plan/shards/sharding.ts';
import { withShared } from './plan/shared/shared.ts';
import type { SharedObservation } from './plan/shared/shared-observation.ts';
import type { Step } from './plan/step.ts';
import { BUSY_REQUEUE_MS, IDLE_REQUEUE_MS, requeueAfterMs } from './requeue.ts';
import { firstShard } from './shard.ts';
import type { Shard } from './shard.ts';
import { deriveStatus, withObservedAt } from './status/derive.ts';
import { statusPatch } from './status/difference.ts';
import { chunkWarnings } from './status/interfaces.ts';
import type { Outcome } from './status/outcome.ts';
import { statusWithoutMembers } from './status/restore-in-place.ts';
import { shardedStatus } from './status/sharding.ts';
import { unseenStatus } from './status/unreadable.ts';
import type { Unobserved } from './status/unreadable.ts';
import type { ReconcileContext } from './world.ts';

/** Maximum number of shards whose status is updated in one reconcile, besides shard 0 and those that executed steps. */
const STATUS_WRITES_MAX = 128;

/** Only for the status of the whole cluster. */
const WARNINGS = [
  ['placementWarning', { reason: 'MembersNotSpread', action: 'Reconcile' }],
  ['crossSlotWarning', { reason: 'CrossSlotCommands', action: 'Reconcile' }],
  ['networkPolicyWarning', { reason: 'OtherNetworkPolicy', action: 'Reconcile' }],
  ['volumeWarning', { reason: 'VolumeNotLimited', action: 'Reconcile' }],
] as const;

/** Returns when to reconcile again. */
export async function report(
  world: ReconcileContext,
  { cluster, sharding: several, companions }: ClusterObservation,
  plan: ClusterPlan,
  executed: ExecutedCluster,
  signal: AbortSignal,
): Promise<number> {
  const nowMs = world.clock.wallMs();
  const failed = executed.sequences.flatMap((each) => each.failed);
  const failure = failed.find((each) => !each.failure.isPassing)?.failure.message ?? null;
  const shards = plan.shards.map((planned) => {
    const [number, own] = [numberOf(planned), executed.shards.get(numberOf(planned)) ?? nothingDone(planned.facts.shard)];
    // The status of shard 0 is the base of the cluster's, so it also gets what concerns no shard.
    const shared = number === 0 ? plan.shared : null;
    const shard = shared ? { ...planned, plan: withShared(planned.plan, shared.plan) } : planned;
    const result = shared ? withStepsOf(executed.shared, own) : own;
    const outcome = {
      ...(shared ? outcomeOf(result, failed, companions.rejections) : outcomeOf(result, [], [])),
      triedLeaderZone: plan.leaderMove?.purpose === 'zone' && hasTried(own, plan.leaderMove.step),
    };
    return { ...shard, number, result, status: statusOfShard(world, shard, shared?.observation, outcome, nowMs) };
  });
  const [first, ...others] = shards;
  if (first === undefined) return reportWithoutShards(world, firstShard(cluster), plan, failure, signal);
  const hasActed = ({ result }: typeof first): boolean => result.done.length + result.failed.length > 0;
  const changed = others.filter((each) => !hasActed(each) && statusPatch(each.facts.shard.status, each.status) !== null);
  const written = [...others.filter(hasActed), ...someOf(world.random, changed, STATUS_WRITES_MAX)];
  await mapShards(written, ({ facts, result, status }) => writeStatus(world, facts.shard, result, status, signal));
  const removing = several?.list.removing.length ?? 0;
  const whole = plan.sharding && shardedStatus({ cluster, shards, removing, plan: plan.sharding, failure }, nowMs);
  await writeStatus(world, first.facts.shard, first.result, whole ?? first.status, signal);
  const isResharding = (plan.sharding?.activity ?? null) !== null && failure === null;
  const delays = shards.map((shard) => requeueAfterMs(shard, shard.result, shard.status));
  return Math.min(isResharding || changed.length > STATUS_WRITES_MAX ? BUSY_REQUEUE_MS : IDLE_REQUEUE_MS, ...delays);
}

/** After a decision was recorded, there is nothing to report: the next reconcile starts from it. */
async function reportWithoutShards(
  world: ReconcileContext,
  shard: Shard,
  { withoutMembers }: ClusterPlan,
  failure: string | null,
  signal: AbortSignal,
): Promise<number> {
  const { cluster } = shard;
  if (failure !== null) {
    await writeUnobservedStatus(world, cluster, { reason: 'ReconcileFailed', message: failure }, signal);
    return IDLE_REQUEUE_MS;
  }
  const status = withoutMembers && statusWithoutMembers(cluster, withoutMembers, world.clock.wallMs());
  if (status !== null) await writeStatus(world, shard, nothingDone(shard), status, signal);
  return BUSY_REQUEUE_MS;
}

function withStepsOf({ done, failed }: Executed, own: Executed): Executed {
  return { ...own, done: [...done, ...own.done], failed: [...failed, ...own.failed] };
}

function hasTried({ done, failed }: Executed, step: Step): boolean {
  return done.includes(step) || failed.some((each) => each.step === step);
}

function nothingDone({ holder: { resourceVersion } }: Shard): Executed {
  return { done: [], failed: [], recorded: null, written: {}, resourceVersion };
}

function statusOfShard(
  world: ReconcileContext,
  { facts, plan }: PlannedShard,
  shared: SharedObservation | undefined,
  outcome: Omit<Outcome, 'operator'>,
  nowMs: number,
): StorageClusterStatus {
  const { observation, shard } = facts;
  const derived = deriveStatus(observation, plan, { ...outcome, operator: world.operatorName }, nowMs, shared);
  if (observation.otherShards === undefined) return derived;
  const owned = reportOf(facts)?.owned;
  const status = { ...derived, slots: owned && countSlots(owned) };
  if (shared) return status;
  const own = Object.fromEntries(Object.entries(status).filter(([field]) => !(field in CLUSTER_WIDE_STATUS)));
  return withObservedAt(shard.status, own, nowMs);
}

async function writeStatus(
  world: ReconcileContext,
  { cluster, number, status, holder }: Shard,
  { recorded, written, resourceVersion }: Executed,
  next: StorageClusterStatus,
  signal: AbortSignal,
): Promise<void> {
  if (number === 0) world.metrics.clusterSeen(cluster.metadata, next);
  const before = {
    ...status,
    ...(recorded === null ? {} : { ...recorded, bootstrap: recorded.bootstrap ?? undefined }),
    ...written,
  };
  const patch = statusPatch(before, next);
  if (patch === null || !(await patchStatus(world, { ...holder, resourceVersion }, patch, signal))) return;
  for (const warning of chunkWarnings(status.interfaces, next.interfaces)) world.events.event(eventSubject(cluster), warning);
  for (const [field, event] of number === 0 ? WARNINGS : []) {
    const note = next[field];
    if (note !== undefined && note !== status[field])
      world.events.event(eventSubject(cluster), { type: 'Warning', ...event, note });
  }
  const note = next.backup?.warning;
  if (number === 0 && note !== undefined && note !== status.backup?.warning)
    world.events.event(eventSubject(cluster), { type: 'Warning', reason: 'ArchiveAtRisk', action: 'Reconcile', note });
}

/** @param others failed steps of the whole cluster */
function outcomeOf(
  { recorded, written, failed }: Executed,
  others: readonly FailedStep[],
  rejectedPods: readonly string[],
): Omit<Outcome, 'operator'> {
  const failures = [...failed, ...others].map(({ failure }) => failure);
  const lasting = failures.filter(({ isPassing }) => !isPassing);
  const rejected = lasting.filter(({ error }) => isRejection(error)).map(({ message }) => message);
  return {
    recorded,
    written,
    blockedBy: [...failures.flatMap(({ gate }) => gate ?? []), ...rejectionGates([...rejected, ...rejectedPods])],
    failure: lasting.length === 0 ? null : lasting.map(({ message }) => message).join('; '),
  };
}

/** For a cluster about whose members nothing can be said. */
export async function writeUnobservedStatus(
  world: ReconcileContext,
  stored: Pick<StoredStorageCluster, 'metadata' | 'status'>,
  unseen: Unobserved,
  signal: AbortSignal,
): Promise<void> {
  const { metadata, status } = stored;
  const next = unseenStatus(status, unseen, metadata.generation ?? 0, world.clock.wallMs());
  world.metrics.clusterSeen({ namespace: metadata.namespace ?? '', name: metadata.name }, next);
  const before = typeof status === 'object' && status !== null ? status : {};
  const known = Object.fromEntries(Object.entries(before).filter(([name]) => name in next));
  const patch = statusPatch(known, next);
  if (patch === null) return;
  await patchStatus(world, { ...metadata, resource: STORAGE_CLUSTERS }, patch, signal);
}
