/** A cluster is a list of shards. This file builds that list from the resources, and alone knows which of them has a shard's status. */
import { parseStatus } from '../api/storage-cluster.ts';
import type { StorageCluster, StorageClusterStatus } from '../api/storage-cluster.ts';
import type { Resource } from '../system/kubernetes/api.ts';
import type { StoredObject } from '../system/kubernetes/object-store.ts';
import type { StorageShard } from '../system/kubernetes/objects.ts';
import { STORAGE_CLUSTERS, STORAGE_SHARDS } from '../system/kubernetes/resources.ts';

export interface Shard {
  /** The resource with the spec that all shards share. Its status is that of the whole cluster. */
  readonly cluster: StorageCluster;
  readonly number: number;
  /** The ID with which its members are created or adopted. */
  readonly clusterId: string;
  /** Set if it must use the existing volumes with this ID, and never start empty (S5). */
  readonly adoptClusterId: string | undefined;
  /** What the operator has recorded about this shard. */
  readonly status: StorageClusterStatus;
  readonly holder: StatusHolder;
  /** The cluster's further shards, if this one has to answer the requests for members that none of them has; otherwise null. */
  readonly answersBesides: ReadonlySet<number> | null;
}

/** The object that has a status. */
export interface StatusHolder {
  readonly resource: Resource<StoredObject>;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export function holderOf({ metadata }: StorageCluster): StatusHolder {
  return { ...metadata, resource: STORAGE_CLUSTERS };
}

/** Shard 0 has no StorageShard: its status is part of the cluster's. @param others the numbers of the further shards */
export function firstShard(cluster: StorageCluster, others: readonly number[] = []): Shard {
  const { metadata, spec, status = {} } = cluster;
  return {
    cluster,
    number: 0,
    clusterId: status.restoreInPlace?.clusterId ?? spec.adoptClusterId ?? metadata.uid,
    adoptClusterId: spec.adoptClusterId,
    status,
    holder: holderOf(cluster),
    answersBesides: new Set(others),
  };
}

/** An invalid status counts as erased, and is rebuilt from the members (S6). */
export function furtherShard(cluster: StorageCluster, { metadata, spec, status }: StorageShard): Shard {
  const parsed = parseStatus(status);
  return {
    cluster,
    number: spec.shard,
    clusterId: spec.clusterId,
    adoptClusterId: undefined,
    status: parsed.ok ? parsed.value : {},
    holder: { ...metadata, resource: STORAGE_SHARDS },
    answersBesides: null,
  };
}

/** The ID of shard 0, with which those of the other shards begin. */
export function parentIdOf(cluster: StorageCluster): string {
  return cluster.status?.clusterId ?? firstShard(cluster).clusterId;
}
