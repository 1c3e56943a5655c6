import type { StorageCluster } from '../../api/storage-cluster.ts';
import { planAutoscale } from '../plan/autoscale.ts';
import type { Observation } from '../plan/observation.ts';
import type { ReconcileContext } from '../world.ts';
import { eventSubject } from './execute.ts';
import { patchStatus, statusHolderOf } from './status.ts';

/** Records the next decision of `spec.autoscale`. If it returns true, all plans are outdated, and the reconcile has to start again. */
export async function autoscale(
  world: ReconcileContext,
  cluster: StorageCluster,
  shards: readonly Observation[],
  signal: AbortSignal,
): Promise<boolean> {
  const plan = planAutoscale(cluster, shards);
  if (plan === null) return false;
  const [subject, note] = [eventSubject(cluster), plan.because];
  if (plan.type === 'limited')
    world.events.event(subject, { type: 'Warning', reason: 'AutoscaleLimited', action: 'Autoscale', note });
  else if (await patchStatus(world, statusHolderOf(cluster), { autoscale: plan.decisions }, signal))
    world.events.event(subject, { type: 'Normal', reason: 'Autoscaled', action: 'Autoscale', note });
  return plan.type === 'grow';
}
