/** Writes a status to the object that has it. */
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { StatusHolder } from '../shard.ts';
import type { ReconcileContext } from '../world.ts';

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
