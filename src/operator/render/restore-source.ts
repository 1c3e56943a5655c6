/** Decides which archive a new cluster gets its data from. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { hashOf } from './applied.ts';

export type RestoreSource = NonNullable<StorageCluster['spec']['restoreFrom']>;

/**
 * Without `spec.restoreFrom`, a cluster continues its own archive. So the manifest of the first install also rebuilds the cluster
 * after Kubernetes was lost.
 */
export function restoreSourceOf({ metadata, spec }: StorageCluster): RestoreSource | undefined {
  return spec.restoreFrom ?? (spec.backup && { storage: spec.backup.storage, cluster: metadata.name });
}

/** Whether the source is all of the cluster's own archive. That is empty at the first install, which is no error. */
export function continuesOwnArchive(cluster: StorageCluster): boolean {
  const { metadata, spec } = cluster;
  const source = restoreSourceOf(cluster);
  if (source === undefined || (source.time ?? source.backup ?? source.clusterId) !== undefined) return false;
  const isOwnName = source.cluster === metadata.name && (source.namespace ?? metadata.namespace) === metadata.namespace;
  return isOwnName && hashOf(source.storage) === hashOf(spec.backup?.storage);
}
