/**
 * Reconciles one StorageCluster: observe, plan, execute, report. No state is carried over to the next reconcile, steps are based on
 * live objects, and status is written even if steps failed (S20). One worker handles all shards, so every decision about the whole is
 * based on answers that the members gave after the previous one took effect.
 */
import { setMaxListeners } from 'node:events';
import { API_VERSION, KIND, LABELS, parseStorageCluster } from '../api/storage-cluster.ts';
import type { StorageCluster } from '../api/storage-cluster.ts';
import { isKubernetesApiError } from '../system/kubernetes/errors.ts';
import type { StoredStorageCluster } from '../system/kubernetes/objects.ts';
import { PODS } from '../system/kubernetes/resources.ts';
import { errorMessage } from '../base/error-message.ts';
import { isUnderWay } from '../api/restore-fields.ts';
import { awaitsUpgrade, holdForUpgrade, migrateRecords } from '../old-data/kubernetes/first-release.ts';
import { someOf } from './concurrently.ts';
import { executeCluster, executePlan, targetOf } from './execute/plan.ts';
import { giveVolumesBack } from './execute/volumes.ts';
import type { DeletedCluster } from './execute/volumes.ts';
import { patchStatus } from './execute/status.ts';
import { LeaderMovePauses } from './leader-move-pauses.ts';
import { ApiOutage } from './observe/api-outage.ts';
import { ChildrenCache } from './observe/children.ts';
import { objectsFromCaches, objectsLive } from './observe/cluster-objects.ts';
import type { ClusterObjects } from './observe/cluster-objects.ts';
import { observeCluster } from './observe/cluster.ts';
import type { ObservedCluster, Reuse } from './observe/cluster.ts';
import { withKeptImage } from './observe/kept-image.ts';
import type { ClusterKey } from './observe/objects.ts';
import { observeDeletedClaims } from './observe/observe.ts';
import { otherOperatorOf, OTHER_OPERATOR_REQUEUE_MS } from './observe/other-operator.ts';
import { isSharded, listShards } from './observe/shard-list.ts';
import { TlsCache } from './observe/tls.ts';
import { VolumesCache } from './observe/volumes.ts';
import { ZonesCache } from './observe/zones.ts';
import { planClaimDeletion } from './plan/volumes/claim-deletion.ts';
import { planCluster, stepsOf } from './plan/cluster.ts';
import type { ClusterPlan } from './plan/cluster.ts';
import { factsOf } from './plan/facts.ts';
import { numberOf } from './plan/shards/sharding.ts';
import { ordinalOfClaim } from './render/names.ts';
import { report, writeUnobservedStatus } from './report.ts';
import { BUSY_REQUEUE_MS, IDLE_REQUEUE_MS } from './requeue.ts';
import { holderOf } from './shard.ts';
import type { ReconcilerParts, ReconcileContext } from './world.ts';
import type { WorkOutcome } from '../system/kubernetes/work-queue.ts';

export interface Reconciler {
  /**
   * Rejects with a KubernetesApiError when the cluster could not be observed. `requeueAfterMs` null: there is no such cluster.
   */
  reconcile(key: ClusterKey, signal: AbortSignal): Promise<WorkOutcome>;
  /**
   * Sets the volumes of deleted claims to Retain, as a reconcile does, but without asking the members first: one that is stopping
   * takes a second to time out, and Kubernetes may have deleted the volume by then (S9). This matters for volumes that don't have
   * this policy all the time: with `whenDeleted: Delete`, and before the operator has protected those of a new member
   * (plan/protection.ts).
   */
  retainVolumes(key: ClusterKey, signal: AbortSignal): Promise<WorkOutcome>;
  /** Settles the kept volumes of a deleted cluster. */
  giveVolumesBack(deleted: DeletedCluster, signal: AbortSignal): Promise<void>;
}

/** A volume could not be kept, for example because a reconcile wrote the status at the same time. */
const KEEPING_REQUEUE_MS = 50;
/** Maximum number of shards that execute steps in one reconcile, besides shard 0 and those that have a turn. */
const ACTING_SHARDS_MAX = 32;

interface Planned extends ObservedCluster {
  readonly plan: ClusterPlan;
}

export function createReconciler(parts: ReconcilerParts): Reconciler {
  const world: ReconcileContext = {
    ...parts,
    memory: new ChildrenCache(() => parts.caches.clusters.all().length),
    volumes: new VolumesCache(),
    tls: new TlsCache(),
    zones: new ZonesCache(),
    apiOutage: new ApiOutage(),
    leaderMoves: new LeaderMovePauses(parts.clock),
  };
  return {
    reconcile: (key, signal) => reconcile(world, key, signal),
    retainVolumes: (key, signal) => retainVolumes(world, key, signal),
    giveVolumesBack: (deleted, signal) => giveVolumesBack(world, deleted, signal),
  };
}

async function reconcile(world: ReconcileContext, key: ClusterKey, signal: AbortSignal): Promise<WorkOutcome> {
  // Every call in progress listens to it, so many listeners are not a leak.
  setMaxListeners(0, signal);
  const cached = objectsFromCaches(world, key, signal);
  if (cached === null) {
    world.metrics.clusterDeleted(key);
    return { requeueAfterMs: null };
  }
  const other = await otherOperatorOf(world.api, cached.cluster, world.operatorName, world.clock.wallMs(), signal);
  if (other !== null) {
    const note = `Operator ${other} manages this cluster; ${world.operatorName ?? ''} leaves it alone.`;
    const regarding = { ...cached.cluster, apiVersion: API_VERSION, kind: KIND };
    world.events.event(regarding, { type: 'Warning', reason: 'OperatorConflict', action: 'Reconcile', note });
    return { requeueAfterMs: OTHER_OPERATOR_REQUEUE_MS };
  }
  try {
    return await reconcileCluster(world, key, cached, signal);
  } catch (error) {
    await reportFailure(world, cached.cluster, error, signal);
    throw error;
  }
}

async function reconcileCluster(
  world: ReconcileContext,
  key: ClusterKey,
  cached: ClusterObjects,
  signal: AbortSignal,
): Promise<WorkOutcome> {
  let planned = await observeAndPlan(world, cached, () => undefined, signal);
  let acting: ReadonlySet<number> = new Set();
  // Cached objects only show whether there is something to do. If so, plan again with live objects.
  if ('plan' in planned && hasWork(planned)) {
    const live = await objectsLive(world.api, key, signal);
    if (live === null) return { requeueAfterMs: null };
    acting = actingShards(world, planned);
    planned = await observeAndPlan(world, live, reuseOf(planned, acting), signal);
  }
  if (!('plan' in planned)) return planned;
  const executed = await executeCluster(world, planned, planned.plan, acting, signal);
  return { requeueAfterMs: await report(world, planned.observation, planned.plan, executed, signal) };
}

/** Without a plan, the result says when to try again. */
async function observeAndPlan(
  world: ReconcileContext,
  objects: ClusterObjects,
  reuse: Reuse,
  signal: AbortSignal,
): Promise<Planned | WorkOutcome> {
  const cluster = await parseOrReport(world, objects.cluster, signal);
  if (cluster === null) return { requeueAfterMs: IDLE_REQUEUE_MS };
  const migrated = await migrateRecords(world.api, cluster, signal);
  if (migrated !== null) {
    await patchStatus(world, holderOf(cluster), migrated, signal);
    return { requeueAfterMs: BUSY_REQUEUE_MS };
  }
  const { namespace, name } = cluster.metadata;
  const statefulSet = await objects.statefulSet(0);
  if (awaitsUpgrade(cluster, statefulSet, world.caches.pods.ofCluster(namespace, name))) {
    const message = await holdForUpgrade(world.api, cluster, statefulSet, signal);
    await writeUnobservedStatus(world, objects.cluster, { reason: 'UpgradeRequired', message }, signal);
    return { requeueAfterMs: IDLE_REQUEUE_MS };
  }
  const observed = await observeCluster(world, objects, await withKeptImage(cluster, objects), reuse, signal);
  if (observed === null) return { requeueAfterMs: BUSY_REQUEUE_MS };
  return { ...observed, plan: planCluster(observed.observation, world.clock.wallMs()) };
}

/** A turn only ends on live objects, because the cache may not show the last eviction yet. */
function hasWork({ observation, plan }: Planned): boolean {
  return stepsOf(plan).length > 0 || (observation.cluster.status?.sharding?.disrupted ?? []).length > 0;
}

/** The shards that are read from the API server, and may execute steps. */
function actingShards({ random }: ReconcileContext, { observation, plan }: Planned): ReadonlySet<number> {
  const busy = plan.shards.filter((shard) => shard.plan.steps.length > 0).map(numberOf);
  return new Set([0, ...(observation.cluster.status?.sharding?.disrupted ?? []), ...someOf(random, busy, ACTING_SHARDS_MAX)]);
}

/** The other shards are only observed again if they or the spec have changed, or if a step depends on all of them. */
function reuseOf({ observation, shards, plan }: Planned, acting: ReadonlySet<number>): Reuse {
  const { uid, generation } = observation.cluster.metadata;
  // A change of the certificate depends on the pods of all shards (S24), and so do a restore in place (S29) and a conversion (S16).
  const needsAll = observation.cluster.keptImage !== undefined || stepsOf(plan).some(({ type }) => type === 'update-tls');
  return ({ cluster: { metadata, status }, number, holder }) => {
    const isSameSpec = metadata.uid === uid && metadata.generation === generation;
    const isInvolved = acting.has(number) || status?.sharding?.disrupted?.includes(number) === true;
    if (needsAll || isInvolved || !isSameSpec || isUnderWay(status?.restoreInPlace)) return undefined;
    const known = shards.get(number);
    return known?.observation.shard.holder.resourceVersion === holder.resourceVersion ? known : undefined;
  };
}

async function retainVolumes(world: ReconcileContext, key: ClusterKey, signal: AbortSignal): Promise<WorkOutcome> {
  const [objects, livePods] = await Promise.all([
    objectsLive(world.api, key, signal),
    world.api.list(PODS, key.namespace, { labelSelector: `${LABELS.cluster}=${key.name}`, signal }),
  ]);
  const parsed = objects === null ? null : parseStorageCluster(objects.cluster);
  if (objects === null || parsed?.ok !== true) return { requeueAfterMs: null };
  // Kubernetes deletes the claims with the cluster, and their volumes, too.
  if (parsed.value.metadata.deletionTimestamp !== undefined) return { requeueAfterMs: null };
  const cluster = parsed.value;
  const stored = isSharded(cluster, objects.claims) ? await objects.storageShards() : [];
  const claims = objects.claims.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  // The cache may lack a new pod, and the list one that was deleted with its claim. An extra pod only leads to a volume being kept.
  const seen = [...world.caches.pods.ofCluster(key.namespace, key.name), ...livePods.items];
  const pods = [...new Map(seen.map((pod) => [pod.metadata.name, pod])).values()];
  let isRepeated = false;
  for (const shard of listShards(cluster, stored, []).shards) {
    if (!claims.some(({ metadata }) => ordinalOfClaim(shard, metadata.name) !== null)) continue;
    const observed = await observeDeletedClaims(world, { statefulSet: null, pods, claims }, shard, signal);
    const executed = await executePlan(world, targetOf(observed), planClaimDeletion(factsOf(observed.observation)), signal);
    isRepeated ||= executed.failed.some(({ failure }) => failure.isPassing);
  }
  return { requeueAfterMs: isRepeated ? KEEPING_REQUEUE_MS : null };
}

/** Null if the resource is invalid, which its conditions report. */
async function parseOrReport(
  world: ReconcileContext,
  stored: StoredStorageCluster,
  signal: AbortSignal,
): Promise<StorageCluster | null> {
  const parsed = parseStorageCluster(stored);
  if (parsed.ok) return parsed.value;
  world.log.warn({ event: 'resource-invalid', ...namesOf(stored), reason: parsed.reason }, 'invalid resource');
  await writeUnobservedStatus(world, stored, { reason: 'InvalidSpec', message: parsed.reason }, signal);
  return null;
}

/**
 * A cluster must not be reported as healthy (S20) if it cannot be observed for a long time, if permissions are missing, or if the
 * operator itself fails. The queue retries with a back-off.
 */
async function reportFailure(
  world: ReconcileContext,
  stored: StoredStorageCluster,
  error: unknown,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) return;
  const isOurs = !isKubernetesApiError(error);
  const isLasting = isOurs || error.kind === 'forbidden' || error.kind === 'invalid';
  if (!isLasting && !world.apiOutage.recordFailure(stored.metadata.uid, world.clock.monotonicMs())) return;
  const reason = errorMessage(error);
  const message = isOurs
    ? `Internal error of the operator (please report it): ${reason}`
    : `Failed to observe the cluster: ${reason}`;
  if (isOurs) {
    const regarding = { ...stored, apiVersion: API_VERSION, kind: KIND };
    world.events.event(regarding, { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note: message });
  }
  try {
    await writeUnobservedStatus(world, stored, { reason: 'ReconcileFailed', message }, signal);
  } catch (failure) {
    world.log.warn({ event: 'status-not-written', ...namesOf(stored), err: failure }, 'failed to update status');
  }
}

function namesOf({ metadata }: StoredStorageCluster): { namespace: string | undefined; name: string } {
  return { namespace: metadata.namespace, name: metadata.name };
}
