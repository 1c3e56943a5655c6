/** When to reconcile again. */
import type { StorageClusterStatus } from '../api/storage-cluster.ts';
import type { Executed } from './execute/execute.ts';
import type { PlannedShard } from './plan/shards/sharding.ts';
import { isChangingRole } from './status/sites.ts';

/** While something is in progress. */
export const BUSY_REQUEUE_MS = 1_000;
/** After a failed step, or if nothing is in progress: members can change without an event in Kubernetes. */
export const IDLE_REQUEUE_MS = 10_000;
/** While members are expected to load changed users, which causes no event. */
const USERS_REQUEUE_MS = 2_000;

export function requeueAfterMs({ facts, plan }: PlannedShard, executed: Executed, status: StorageClusterStatus): number {
  const { users = [], leader, backup, sites } = status;
  // Kubernetes has no event for the moment when an archiver has verified its archive.
  if (backup?.state === 'Starting') return BUSY_REQUEUE_MS;
  if (isChangingRole(facts.cluster, sites)) return BUSY_REQUEUE_MS;
  // A step that keeps being rejected is not retried every second, unless other steps make progress.
  if (executed.done.length === 0 && executed.failed.some(({ failure }) => !failure.isPassing)) return IDLE_REQUEUE_MS;
  if (executed.done.length > 0 || executed.failed.length > 0 || plan.activity !== null) return BUSY_REQUEUE_MS;
  const isRunning = leader !== undefined && !facts.cluster.spec.paused;
  return isRunning && users.some(({ state }) => state === 'Pending' || state === 'Removing') ? USERS_REQUEUE_MS : IDLE_REQUEUE_MS;
}
