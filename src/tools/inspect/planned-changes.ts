/**
 * Plans what the operator does besides changing members, with the user's permissions: archivers, the link, and teardowns. These steps
 * only depend on Kubernetes objects, so they are known for any number of shards.
 */
import { isUnderWay } from '../../api/restore-fields.ts';
import { LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { DEPLOYMENTS } from '../../system/kubernetes/resources.ts';
import { mapShards } from '../../operator/concurrently.ts';
import { objectsByShard, objectsLive } from '../../operator/observe/cluster-objects.ts';
import type { ClusterObjects } from '../../operator/observe/cluster-objects.ts';
import { observeCompanions } from '../../operator/observe/companions.ts';
import { listRemains, remainsOfShard } from '../../operator/observe/remains.ts';
import { isSharded, listShards } from '../../operator/observe/shard-list.ts';
import type { ShardList } from '../../operator/plan/cluster-observation.ts';
import { teardownOfShard } from '../../operator/plan/cluster.ts';
import { planCompanions } from '../../operator/plan/backups/companions.ts';
import { followRequest, hasNoMembers } from '../../operator/plan/backups/restore-in-place.ts';
import { SHARD_CHANGES_MAX } from '../../operator/plan/shards/sharding.ts';
import type { Step } from '../../operator/plan/step.ts';
import { teardownOfRestore } from '../../operator/plan/shards/teardown.ts';
import type { Teardown } from '../../operator/plan/shards/teardown.ts';
import { hasShards } from '../../operator/render/shards.ts';
import type { Access } from './access.ts';
import { MissingPermissionError } from './rights.ts';

export interface PlannedChanges {
  readonly steps: readonly Step[];
  /** The deletions that follow. */
  readonly later: readonly Step[];
  readonly notes: readonly string[];
  /** Missing permissions. */
  readonly unseen: readonly string[];
}

export const NO_CHANGES: PlannedChanges = { steps: [], later: [], notes: [], unseen: [] };

export async function plannedChanges(
  access: Access,
  cluster: StorageCluster,
  nowMs: number,
  signal: AbortSignal,
): Promise<PlannedChanges> {
  const { metadata, spec } = cluster;
  if (spec.paused || metadata.deletionTimestamp !== undefined) return NO_CHANGES;
  const parts = await Promise.all(
    [ofRestore(access, cluster, nowMs, signal), ofShards(access, cluster, signal)].map((part) => part.catch(unlessDenied)),
  );
  return joined(parts);
}

function unlessDenied(error: unknown): PlannedChanges {
  if (!(error instanceof MissingPermissionError)) throw error;
  return { ...NO_CHANGES, unseen: [error.message] };
}

function joined(parts: readonly Partial<PlannedChanges>[]): PlannedChanges {
  return {
    steps: parts.flatMap(({ steps = [] }) => steps),
    later: parts.flatMap(({ later = [] }) => later),
    notes: parts.flatMap(({ notes = [] }) => notes),
    unseen: parts.flatMap(({ unseen = [] }) => unseen),
  };
}

function whenDue({ steps, later }: Teardown, isDue: boolean): Partial<PlannedChanges> {
  return isDue ? { steps, later } : { later: [...steps, ...later] };
}

async function ofRestore(
  { api }: Access,
  cluster: StorageCluster,
  nowMs: number,
  signal: AbortSignal,
): Promise<Partial<PlannedChanges>> {
  const restore = followRequest(cluster, nowMs);
  if (!isUnderWay(restore) || restore.state === 'Restoring') return {};
  return whenDue(teardownOfRestore(await listRemains(api, cluster, signal)), restore.state === 'Deleting');
}

async function ofShards(access: Access, cluster: StorageCluster, signal: AbortSignal): Promise<Partial<PlannedChanges>> {
  if (hasNoMembers(cluster) || !(hasShards(cluster) || mayHaveCompanions(cluster))) return {};
  const objects = await objectsLive(access.api, cluster.metadata, signal);
  if (objects === null) return {};
  const list = listShards(cluster, isSharded(cluster, objects.claims) ? await objects.storageShards() : [], objects.claims);
  const parts = [ofRemovedShards(access, cluster, objects, list, signal), ofCompanions(access, cluster, objects, list, signal)];
  return joined(await Promise.all(parts.map((part) => part.catch(unlessDenied))));
}

/** Includes the shards that still have to give away their slots. */
async function ofRemovedShards(
  { api }: Access,
  cluster: StorageCluster,
  objects: ClusterObjects,
  { shards, removing }: ShardList,
  signal: AbortSignal,
): Promise<Partial<PlannedChanges>> {
  const leaving = [...removing, ...shards.filter(({ number }) => number >= cluster.spec.shards)];
  if (leaving.length === 0) return {};
  const shown = leaving.slice(0, SHARD_CHANGES_MAX);
  const objectsOf = await objectsByShard(
    objects,
    shown.map(({ number }) => number),
  );
  const teardowns = await mapShards(shown, async (shard) => {
    const remains = await remainsOfShard(api, shard, await objectsOf(shard.number), signal);
    return whenDue(teardownOfShard(cluster, shard.number, remains), removing.includes(shard) && !cluster.spec.hibernate);
  });
  const notes =
    leaving.length > shown.length ? [`${leaving.length} shards will be deleted; the first ${shown.length} are shown`] : [];
  return joined([...teardowns, { notes }]);
}

function mayHaveCompanions({ spec, status }: StorageCluster): boolean {
  return (spec.backup ?? spec.sites ?? spec.restoreFrom ?? status?.backup ?? status?.sites) !== undefined;
}

async function ofCompanions(
  { api }: Access,
  cluster: StorageCluster,
  { statefulSet, claims }: ClusterObjects,
  list: ShardList,
  signal: AbortSignal,
): Promise<Partial<PlannedChanges>> {
  if (!mayHaveCompanions(cluster)) return {};
  const { namespace, name } = cluster.metadata;
  const deployments = await api.list(DEPLOYMENTS, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal });
  // Only the operator can tell what the API server has normalized, so assume that nobody else has changed the objects.
  const world = { api, memory: { isAsApplied: () => true } };
  const surroundings = { list, members: await statefulSet(0), claims, deployments: deployments.items };
  const { sequences, events } = planCompanions(await observeCompanions(world, cluster, surroundings, signal));
  return { steps: sequences.flat(), notes: events.map(({ note }) => note) };
}
