/**
 * The objects of a cluster, from the caches or from the API server. Steps are always based on the latter: a cache may not yet contain
 * the result of an earlier step.
 */
import { LABELS } from '../../api/storage-cluster.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type {
  KubernetesObject,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
  StorageShard,
  StoredStorageCluster,
} from '../../system/kubernetes/objects.ts';
import { CLAIMS, PODS, STATEFUL_SETS, STORAGE_CLUSTERS, STORAGE_SHARDS } from '../../system/kubernetes/resources.ts';
import { SHARDS_AT_ONCE } from '../concurrently.ts';
import { memberOfClaim, shardNamed, shardOfMember, statefulSetName } from '../render/names.ts';
import type { ReconcileContext } from '../world.ts';
import type { ClusterKey, ShardObjects } from './objects.ts';

export interface ClusterObjects {
  readonly cluster: StoredStorageCluster;
  readonly claims: readonly PersistentVolumeClaim[];
  /** Only called for clusters with several shards, so that other operators never watch them. */
  readonly storageShards: () => Promise<readonly StorageShard[]>;
  readonly statefulSet: (shard: number) => Promise<StatefulSet | null>;
  /** At least those of these shards; null stands for all. */
  readonly pods: (shards: readonly number[] | null) => Promise<readonly Pod[]>;
}

/** Null if there is no such StorageCluster. */
export function objectsFromCaches(
  { api, caches, shards }: Pick<ReconcileContext, 'api' | 'caches' | 'shards'>,
  key: ClusterKey,
  signal: AbortSignal,
): ClusterObjects | null {
  const { namespace, name } = key;
  const cluster = caches.clusters.get(namespace, name);
  if (cluster === null) return null;
  const pods = caches.pods.ofCluster(namespace, name);
  return {
    cluster,
    claims: caches.claims.ofCluster(namespace, name),
    storageShards: async () => (shards().synced ? shards().ofCluster(namespace, name) : storageShardsLive(api, key, signal)),
    statefulSet: async (shard) => caches.statefulSets.get(namespace, statefulSetName(shardNamed(name, shard))),
    pods: async () => pods,
  };
}

/** Null if there is no such StorageCluster. */
export async function objectsLive(api: KubernetesApi, key: ClusterKey, signal: AbortSignal): Promise<ClusterObjects | null> {
  const { namespace, name } = key;
  const ofCluster = `${LABELS.cluster}=${name}`;
  const findSet = (shard: number): Promise<StatefulSet | null> =>
    api.find(STATEFUL_SETS, { namespace, name: statefulSetName(shardNamed(name, shard)) }, { signal });
  const [cluster, firstSet, claims] = await Promise.all([
    api.find(STORAGE_CLUSTERS, key, { signal }),
    findSet(0),
    api.list(CLAIMS, namespace, { labelSelector: ofCluster, signal }),
  ]);
  if (cluster === null) return null;
  let storageShards: Promise<readonly StorageShard[]> | undefined;
  return {
    cluster,
    claims: claims.items,
    storageShards: () => (storageShards ??= storageShardsLive(api, key, signal)),
    statefulSet: async (shard) => (shard === 0 ? firstSet : findSet(shard)),
    pods: async (shards) => {
      const isNarrow = shards !== null && shards.length <= SHARDS_AT_ONCE;
      const labelSelector = isNarrow ? `${ofCluster},${LABELS.shard} in (${shards.join(',')})` : ofCluster;
      return (await api.list(PODS, namespace, { labelSelector, signal })).items;
    },
  };
}

async function storageShardsLive(
  api: KubernetesApi,
  { namespace, name }: ClusterKey,
  signal: AbortSignal,
): Promise<readonly StorageShard[]> {
  return (await api.list(STORAGE_SHARDS, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal })).items;
}

/** @param shards those for which the result will be called; null stands for all */
export async function objectsByShard(
  objects: ClusterObjects,
  shards: readonly number[] | null,
): Promise<(shard: number) => Promise<ShardObjects>> {
  const { name } = objects.cluster.metadata;
  const pods = byShard(name, await objects.pods(shards));
  const claims = byShard(name, objects.claims, memberOfClaim);
  return async (shard) => ({
    statefulSet: await objects.statefulSet(shard),
    pods: pods.get(shard) ?? [],
    claims: claims.get(shard) ?? [],
  });
}

/** Pods or claims by the number of their shard. Those of no member, such as the archiver's, are left out. */
export function byShard<Kind extends KubernetesObject>(
  cluster: string,
  objects: readonly Kind[],
  memberOf: (name: string) => string = (name) => name,
): ReadonlyMap<number, readonly Kind[]> {
  const groups = new Map<number, Kind[]>();
  for (const object of objects) {
    const shard = shardOfMember(cluster, memberOf(object.metadata.name));
    if (shard !== null) groups.set(shard, [...(groups.get(shard) ?? []), object]);
  }
  return groups;
}
