/** Observes a whole cluster: its own objects, each of its shards, its archivers and its link, and what is left of members that are being deleted. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { mapShards } from '../concurrently.ts';
import { NO_COMPANIONS } from '../plan/cluster-observation.ts';
import type { ClusterObservation, CompanionsObservation, ShardList } from '../plan/cluster-observation.ts';
import { hasNoMembers } from '../plan/backups/restore-in-place.ts';
import { SHARD_CHANGES_MAX } from '../plan/shards/sharding.ts';
import { NO_SHARED_OBJECTS } from '../plan/shared/shared-observation.ts';
import type { SharedObjects } from '../plan/shared/shared-observation.ts';
import type { Shard } from '../shard.ts';
import type { ReconcileContext } from '../world.ts';
import { objectsByShard } from './cluster-objects.ts';
import type { ClusterObjects } from './cluster-objects.ts';
import { observeCompanions } from './companions.ts';
import { observeShard } from './observe.ts';
import type { Observed } from './observe.ts';
import { remainsOfCluster, remainsOfShard } from './remains.ts';
import { isSharded, listShards, sharesSlots } from './shard-list.ts';
import { observeShared } from './shared.ts';

export interface ObservedCluster {
  readonly observation: ClusterObservation;
  /** By number. */
  readonly shards: ReadonlyMap<number, Observed>;
}

/** Returns an earlier observation of the shard that is still good enough, if there is one. */
export type Reuse = (shard: Shard) => Observed | undefined;

/** Null if `cluster` turns out to be outdated. @param cluster as read from `objects.cluster` */
export async function observeCluster(
  world: ReconcileContext,
  objects: ClusterObjects,
  cluster: StorageCluster,
  reuse: Reuse,
  signal: AbortSignal,
): Promise<ObservedCluster | null> {
  const observed = hasNoMembers(cluster)
    ? await observeWithoutMembers(world, cluster, signal)
    : await observeShards(world, objects, cluster, { reuse, hasSeveral: isSharded(cluster, objects.claims) }, signal);
  world.apiOutage.recordSuccess(cluster.metadata.uid);
  return observed;
}

async function observeWithoutMembers(
  { api }: ReconcileContext,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<ObservedCluster | null> {
  const isDeleting = cluster.status?.restoreInPlace?.state === 'Deleting';
  const remains = isDeleting ? await remainsOfCluster(api, cluster, signal) : undefined;
  if (remains === null) return null;
  return {
    observation: { cluster, shared: NO_SHARED_OBJECTS, shards: [], sharding: null, companions: NO_COMPANIONS, remains },
    shards: new Map(),
  };
}

async function observeShards(
  world: ReconcileContext,
  objects: ClusterObjects,
  cluster: StorageCluster,
  { reuse, hasSeveral }: { readonly reuse: Reuse; readonly hasSeveral: boolean },
  signal: AbortSignal,
): Promise<ObservedCluster> {
  const list = listShards(cluster, hasSeveral ? await objects.storageShards() : [], objects.claims);
  const removing = list.removing.slice(0, SHARD_CHANGES_MAX);
  const fresh = [...list.shards.filter((shard) => reuse(shard) === undefined), ...removing].map(({ number }) => number);
  const [objectsOf, shared] = await Promise.all([
    objectsByShard(objects, hasSeveral ? fresh : null),
    observeShared(world, cluster, signal),
  ]);
  const [shards, remains, companions] = await Promise.all([
    mapShards(
      list.shards,
      async (shard) =>
        reuse(shard) ?? observeShard(world, await objectsOf(shard.number), shard, shared.access, list.shards, signal),
    ),
    mapShards(removing, async (shard) => {
      return [shard.number, await remainsOfShard(world.api, shard, await objectsOf(shard.number), signal)] as const;
    }),
    observeCompanionsOf(world, objects, cluster, list, shared.objects, signal),
  ]);
  const observations = shards.map(({ observation }) => observation);
  if (!hasSeveral && observations.some(sharesSlots))
    return observeShards(world, objects, cluster, { reuse, hasSeveral: true }, signal);
  const mayMoveLeaders = world.leaderMoves.isDue(cluster.metadata.uid);
  const sharding = hasSeveral ? { list, remains: new Map(remains) } : null;
  return {
    observation: { cluster, shared: shared.objects, shards: observations, sharding, companions, mayMoveLeaders },
    shards: new Map(shards.map((shard) => [shard.observation.shard.number, shard])),
  };
}

/** Clusters are managed even if the Deployments can't be listed. */
async function observeCompanionsOf(
  world: ReconcileContext,
  { statefulSet, claims }: ClusterObjects,
  cluster: StorageCluster,
  list: ShardList,
  { otherPolicies }: SharedObjects,
  signal: AbortSignal,
): Promise<CompanionsObservation> {
  if (world.deployments?.synced !== true) return NO_COMPANIONS;
  const deployments = world.deployments.ofCluster(cluster.metadata.namespace, cluster.metadata.name);
  const [members, ownImage] = [await statefulSet(0), `${world.settings.imageRepository}:${BUILD_VERSION}`];
  return observeCompanions(world, cluster, { list, members, claims, deployments, otherPolicies, ownImage }, signal);
}
