/** Writes the status of a StorageCluster, or that of a further shard to its StorageShard. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Resource } from '../../kubernetes/api.ts';
import type { StoredObject } from '../../kubernetes/object-store.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { STORAGE_CLUSTERS, STORAGE_SHARDS } from '../../kubernetes/resources.ts';
import { statefulSetName } from '../render/names.ts';
import type { ReconcileContext } from '../world.ts';

/** The object that has the status. */
export interface StatusHolder {
  readonly resource: Resource<StoredObject>;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

export function statusHolderOf(cluster: StorageCluster): StatusHolder {
  const { metadata, shard } = cluster;
  const { uid, resourceVersion } = shard ?? metadata;
  const [resource, name] = shard === undefined ? [STORAGE_CLUSTERS, metadata.name] : [STORAGE_SHARDS, statefulSetName(cluster)];
  return { resource, namespace: metadata.namespace, name, uid, resourceVersion };
}

/**
 * If the resource changed meanwhile, nothing is written, and the result is false: the change causes another reconcile, which derives
 * status again.
 */
export async function patchStatus(
  world: Pick<ReconcileContext, 'api' | 'metrics' | 'log'>,
  { resource, namespace, name, uid, resourceVersion }: StatusHolder,
  status: object,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    const patch = { metadata: { uid, resourceVersion }, status };
    await world.api.patchStatus(resource, { namespace: namespace ?? null, name }, patch, { signal });
    world.metrics.statusWritten();
    return true;
  } catch (error) {
    if (!isKubernetesApiError(error, 'conflict') && !isKubernetesApiError(error, 'not-found')) throw error;
    world.log.debug({ event: 'status-conflict', namespace, name }, 'status was changed by another writer; retrying');
    return false;
  }
}
