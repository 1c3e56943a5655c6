/**
 * Reconciles one StorageCluster: observe, plan, execute, derive status, and write it if it differs. No state is carried over to
 * the next reconcile, steps are based on live objects, and status is written even if steps failed (S20).
 */
import { setMaxListeners } from 'node:events';
import { API_VERSION, KIND, parseStorageCluster } from '../api/storage-cluster.ts';
import type { StorageCluster } from '../api/storage-cluster.ts';
import { isKubernetesApiError } from '../kubernetes/errors.ts';
import type { StoredStorageCluster } from '../kubernetes/objects.ts';
import { STORAGE_CLUSTERS } from '../kubernetes/resources.ts';
import { errorMessage } from '../base/error-message.ts';
import { reconcileRestore } from './backups/reconcile-restore.ts';
import { autoscale } from './execute/autoscale.ts';
import { patchStatus } from './execute/status.ts';
import { awaitsUpgrade, holdForUpgrade, migrateStatus } from './first-release.ts';
import { ApiOutage } from './observe/api-outage.ts';
import { ChildrenCache } from './observe/children.ts';
import { objectsFromCaches, objectsLive } from './observe/objects.ts';
import type { ClusterKey, ClusterObjects } from './observe/objects.ts';
import { observe, observeDeletedClaims } from './observe/observe.ts';
import { otherOperatorOf, OTHER_OPERATOR_REQUEUE_MS } from './observe/other-operator.ts';
import { TlsCache } from './observe/tls.ts';
import { giveVolumesBack } from './execute/volumes.ts';
import { VolumesCache } from './observe/volumes.ts';
import { ZonesCache } from './observe/zones.ts';
import { planClaimDeletion } from './plan/claim-deletion.ts';
import { factsOf } from './plan/facts.ts';
import { plan } from './plan/plan.ts';
import { BUSY_REQUEUE_MS, executePlan, IDLE_REQUEUE_MS, requeueAfterMs, statusAfter, writeStatus } from './reconcile-plan.ts';
import type { Planned } from './reconcile-plan.ts';
import { ordinalOfClaim } from './render/names.ts';
import { reconcileShards, shardsLive } from './shards/reconcile-shards.ts';
import { isSharded, shardViews, sharesSlots } from './shards/views.ts';
import { statusPatch } from './status/difference.ts';
import { unseenStatus } from './status/unreadable.ts';
import type { Unobserved } from './status/unreadable.ts';
import type { ReconcilerParts, ReconcileContext } from './world.ts';
import type { WorkOutcome } from '../kubernetes/work-queue.ts';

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
  /** Restores the reclaim policy of the volumes of a deleted cluster. */
  giveVolumesBack(deleted: StorageCluster, signal: AbortSignal): Promise<void>;
}

/** A volume could not be kept, for example because a reconcile wrote the status at the same time. */
const KEEPING_REQUEUE_MS = 50;

export function createReconciler(parts: ReconcilerParts): Reconciler {
  const world: ReconcileContext = {
    ...parts,
    memory: new ChildrenCache(() => parts.caches.clusters.all().length),
    volumes: new VolumesCache(),
    tls: new TlsCache(),
    zones: new ZonesCache(),
    apiOutage: new ApiOutage(),
    leaderSpreadAtMs: new Map(),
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
  const cached = objectsFromCaches(world.caches, key);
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
  let objects: ClusterObjects | null = cached;
  while (objects !== null) {
    const cluster = await parseOrReport(world, objects.cluster, signal);
    if (cluster === null) return { requeueAfterMs: IDLE_REQUEUE_MS };
    if (await migrateStatus(world, cluster, signal)) return { requeueAfterMs: BUSY_REQUEUE_MS };
    if (awaitsUpgrade(cluster, objects)) {
      const message = await holdForUpgrade(world.api, cluster, objects, signal);
      await writeUnobservedStatus(world, objects.cluster, { reason: 'UpgradeRequired', message }, signal);
      return { requeueAfterMs: IDLE_REQUEUE_MS };
    }
    if (await reconcileRestore(world, cluster, objects.pods, signal)) return { requeueAfterMs: BUSY_REQUEUE_MS };
    const planned = isSharded(cluster, objects.claims) ? null : await observeAndPlan(world, objects, cluster, signal);
    if (planned === null || sharesSlots(planned.observation)) return reconcileShards(world, objects, cluster, signal);
    if (await autoscale(world, cluster, [planned.observation], signal)) return { requeueAfterMs: BUSY_REQUEUE_MS };
    if (objects !== cached || planned.plan.steps.length === 0) {
      const executed = await executePlan(world, planned, signal);
      const status = statusAfter(world, planned, executed);
      await writeStatus(world, cluster, executed, status, signal);
      return { requeueAfterMs: requeueAfterMs(planned, executed, status) };
    }
    // Cached objects only show whether there is something to do. If so, plan again with live objects.
    objects = await objectsLive(world.api, key, signal);
  }
  return { requeueAfterMs: null };
}

async function retainVolumes(world: ReconcileContext, key: ClusterKey, signal: AbortSignal): Promise<WorkOutcome> {
  const objects = await objectsLive(world.api, key, signal);
  const parsed = objects === null ? null : parseStorageCluster(objects.cluster);
  if (objects === null || parsed?.ok !== true) return { requeueAfterMs: null };
  // Kubernetes deletes the claims with the cluster, and their volumes, too.
  if (parsed.value.metadata.deletionTimestamp !== undefined) return { requeueAfterMs: null };
  const cluster = parsed.value;
  const shards = isSharded(cluster, objects.claims) ? await shardsLive(world, key, signal) : [];
  const deleted = objects.claims.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  let isRepeated = false;
  for (const view of [cluster, ...shardViews(cluster, shards, []).others]) {
    if (!deleted.some(({ metadata }) => ordinalOfClaim(view, metadata.name) !== null)) continue;
    const own = view === cluster ? objects : { ...objects, statefulSet: null };
    const observed = await observeDeletedClaims(world, own, view, signal);
    const executed = await executePlan(
      world,
      { ...observed, objects: own, plan: planClaimDeletion(factsOf(observed.observation)) },
      signal,
    );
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

async function observeAndPlan(
  world: ReconcileContext,
  objects: ClusterObjects,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<Planned> {
  const observed = await observe(world, objects, cluster, signal);
  world.apiOutage.recordSuccess(cluster.metadata.uid);
  return { ...observed, objects, plan: plan(observed.observation, world.clock.wallMs()) };
}

async function writeUnobservedStatus(
  world: ReconcileContext,
  stored: StoredStorageCluster,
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
