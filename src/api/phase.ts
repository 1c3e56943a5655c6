/** A one-word summary for people, derived only from the conditions. Programs should read the conditions. */
import { assertNever } from '../base/assert.ts';
import type { ConditionReason, ConditionType, StorageClusterPhase } from './conditions.ts';
import type { StorageClusterCondition } from './storage-cluster-status.ts';

export function conditionOf(conditions: readonly StorageClusterCondition[], type: ConditionType): StorageClusterCondition | null {
  return conditions.find((condition) => condition.type === type) ?? null;
}

/**
 * A change in progress has priority over the health of the cluster, a lost quorum over both, and if the quorum was not observed,
 * the phase is `Unknown`.
 */
export function phaseOf(conditions: readonly StorageClusterCondition[]): StorageClusterPhase {
  const ready = conditionOf(conditions, 'Ready');
  const quorum = conditionOf(conditions, 'QuorumAvailable');
  const progressing = conditionOf(conditions, 'Progressing');
  if (ready?.reason === 'Deleting' || progressing?.reason === 'Deleting') return 'Deleting';
  if (ready?.reason === 'Hibernated' || (ready === null && quorum?.reason === 'Hibernated')) return 'Hibernated';
  if (progressing?.status === 'True' && progressing.reason === 'Bootstrapping') return 'Bootstrapping';
  // If a cluster has known problems but could not be observed, it is degraded, not pending.
  const isDegraded = conditionOf(conditions, 'Degraded')?.status === 'True';
  if (quorum === null || quorum.reason === 'NotObserved') return isDegraded ? 'Unknown' : 'Pending';
  if (quorum.reason === 'NotCreated') return 'Pending';
  if (quorum.status === 'Unknown') return 'Unknown';
  if (quorum.status === 'False') return 'Unavailable';
  const doing = progressing?.status === 'True' ? phaseOfProgress(progressing.reason as ConditionReason<'Progressing'>) : null;
  if (doing !== null) return doing;
  if (ready?.status === 'True' && !isDegraded) return 'Ready';
  if (ready?.status === 'False' && ready.reason === 'Updating' && !isDegraded) return 'Updating';
  return ready === null || ready.status === 'Unknown' ? 'Unknown' : 'Degraded';
}

function phaseOfProgress(reason: ConditionReason<'Progressing'>): StorageClusterPhase | null {
  switch (reason) {
    case 'Bootstrapping':
      return 'Bootstrapping';
    case 'ScalingOut':
    case 'ScalingIn':
    case 'Resharding':
      return 'Scaling';
    case 'Updating':
    case 'SwitchingProtocol':
    case 'Restoring':
    case 'Hibernating':
      return 'Updating';
    case 'Deleting':
      return 'Deleting';
    case 'Starting':
    case 'Replacing':
    case 'Waking':
    case 'Stable':
    case 'Paused':
    case 'Blocked':
    case 'NotObserved':
      return null;
    default:
      return assertNever(reason);
  }
}
