/** The status while a restore in place keeps the operator from observing members. */
import type { RestoreInPlaceStatus } from '../../api/restore-fields.ts';
import { CONDITION_TYPES, phaseOf } from '../../api/storage-cluster.ts';
import type { ConditionType, StorageCluster, StorageClusterStatus } from '../../api/storage-cluster.ts';
import { progressText } from '../plan/backups/restore-in-place.ts';
import { condition } from './conditions.ts';
import type { Finding } from './conditions.ts';
import { withObservedAt } from './derive.ts';
import { unseenStatus } from './unreadable.ts';

export function statusWithoutMembers(
  { metadata, status = {} }: StorageCluster,
  restore: RestoreInPlaceStatus,
  nowMs: number,
): StorageClusterStatus {
  const message = progressText(restore);
  const findings: { readonly [Type in ConditionType]: Omit<Finding<Type>, 'message'> } = {
    Ready: { status: 'False', reason: 'Restoring' },
    QuorumAvailable: { status: 'False', reason: 'NotCreated' },
    Progressing: { status: 'True', reason: 'Bootstrapping' },
    Degraded: { status: 'Unknown', reason: 'NotObserved' },
    Updated: { status: 'Unknown', reason: 'NotObserved' },
    Reconciling: { status: 'True', reason: 'InProgress' },
    Stalled: { status: 'False', reason: 'NotStalled' },
  };
  const conditions = CONDITION_TYPES.map((type) =>
    condition(type, { ...findings[type], message }, status.conditions ?? [], metadata.generation, nowMs),
  );
  const unseen = unseenStatus(status, { reason: 'ReconcileFailed', message }, metadata.generation, nowMs);
  return withObservedAt(status, { ...status, ...unseen, conditions, phase: phaseOf(conditions), restoreInPlace: restore }, nowMs);
}
