/** The StorageShards of a cluster, and the IDs that they give to their members. */
import { API_VERSION, LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { STORAGE_SHARD_NAMES } from '../../api/storage-shard.ts';
import { childLabels, ownerReference, shardNamed, statefulSetName } from './names.ts';

/** As much of the first shard's ID as a UID has. That leaves room for the rest in the value of a label. */
const PARENT_ID_CHARACTERS = 36;

/** Whether keys may be outside shard 0, as far as the resource tells. */
export function hasShards({ spec, status }: StorageCluster): boolean {
  return spec.shards > 1 || status?.sharding !== undefined;
}

/**
 * A shard's cluster ID is this prefix and random digits. So its volumes show which cluster they belong to, even after its
 * StorageShard was deleted, and `spec.adoptClusterId` adopts all shards (S5).
 * @param parentId the cluster ID of shard 0
 */
export function shardIdPrefix(parentId: string, shard: number): string {
  return `${parentId.slice(0, PARENT_ID_CHARACTERS)}.shard-${shard}.`;
}

export function storageShard(cluster: StorageCluster, shard: number, clusterId: string) {
  const { name, namespace } = cluster.metadata;
  return {
    apiVersion: API_VERSION,
    kind: STORAGE_SHARD_NAMES.kind,
    metadata: {
      name: statefulSetName(shardNamed(name, shard)),
      namespace,
      labels: { ...childLabels(name), [LABELS.shard]: String(shard) },
      ownerReferences: [ownerReference(cluster)],
    },
    spec: { cluster: name, shard, clusterId },
  };
}
