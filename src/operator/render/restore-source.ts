/** Decides which archive a new cluster gets its data from. */
import { bucketOf } from '../../api/archive-fields.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { hashOf } from './applied.ts';

export type RestoreSource = NonNullable<StorageCluster['spec']['restoreFrom']>;

/**
 * Without `spec.restoreFrom`, a cluster continues its own archive. So the manifest of the first install also rebuilds the cluster
 * after Kubernetes was lost.
 */
export function restoreSourceOf(cluster: StorageCluster): RestoreSource | undefined {
  return cluster.spec.restoreFrom ?? ownArchiveOf(cluster);
}

export function ownArchiveOf({ metadata, spec }: StorageCluster): RestoreSource | undefined {
  return spec.backup && { storage: spec.backup.storage, cluster: metadata.name };
}

/** Credentials, keys and the endpoint may change, while the archive stays the same. */
function placeOf({ metadata }: StorageCluster, { storage, namespace = metadata.namespace, cluster }: RestoreSource): string {
  return hashOf([bucketOf(storage)?.address ?? storage.volume?.claimName, storage.prefix, namespace, cluster]);
}

export function restoresFromOwnArchive(cluster: StorageCluster): boolean {
  const [source, own] = [restoreSourceOf(cluster), ownArchiveOf(cluster)];
  if (source === undefined || own === undefined) return false;
  return (
    placeOf(cluster, source) === placeOf(cluster, own) && bucketOf(source.storage)?.endpoint === bucketOf(own.storage)?.endpoint
  );
}

/** Whether the source is all of the cluster's own archive. That is empty at the first install, which is no error. */
export function continuesOwnArchive(cluster: StorageCluster): boolean {
  const { time, backup, clusterId } = restoreSourceOf(cluster) ?? {};
  return (time ?? backup ?? clusterId) === undefined && restoresFromOwnArchive(cluster);
}

/** Identifies the data that the spec asks for. Archives store the result, so it must never change. */
export function requestOf(cluster: StorageCluster): string | undefined {
  const source = restoreSourceOf(cluster);
  return source && hashOf([placeOf(cluster, source), source.clusterId, source.time && Date.parse(source.time), source.backup]);
}

/** The request that a running cluster was created from; undefined if that is no longer known. */
export function originOf(cluster: StorageCluster): string | undefined {
  const { spec, status } = cluster;
  const mayHaveHadAnother = spec.restoreFrom === undefined && (status?.restore ?? spec.adoptClusterId) !== undefined;
  return mayHaveHadAnother ? status?.restore?.origin : requestOf(cluster);
}

/**
 * A `restoreFrom` that stayed in Git would take every rebuild back to the same point. So the archiver first surveys the archive of
 * `spec.backup` (S29). Returns what `status.restore.surveyed` must be before the restore starts; null if it may start.
 */
export function dueSurveyOf(cluster: StorageCluster): string | null {
  const [own, { status }] = [ownArchiveOf(cluster), cluster];
  if (own === undefined || continuesOwnArchive(cluster) || status?.restoreInPlace?.state === 'Restoring') return null;
  const survey = hashOf([requestOf(cluster), placeOf(cluster, own), bucketOf(own.storage)?.endpoint]);
  return status?.restore?.surveyed === survey ? null : survey;
}
