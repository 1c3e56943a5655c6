/**
 * Status of a cluster that could not be observed, because its resource is invalid, an API call failed, or its members are too old.
 * Its conditions say so, and nothing that was observed earlier is reported as current (S20). Identity, initial members and other explicitly stored fields
 * are kept.
 */
import { CONDITION_TYPES, CONDITION_STATUSES, parseStatus, phaseOf } from '../../api/storage-cluster.ts';
import type {
  BlockedBy,
  ConditionReason,
  ConditionStatus,
  ConditionType,
  MemberStatus,
  StorageClusterCondition,
  StorageClusterStatus,
} from '../../api/storage-cluster.ts';
import { condition } from './conditions.ts';
import { truncate } from './text.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';

export interface Unobserved {
  readonly reason: 'InvalidSpec' | 'ReconcileFailed' | 'UpgradeRequired';
  readonly message: string;
}

/** Fields that describe a running cluster; they are removed while it cannot be observed. */
const OBSERVED_FIELDS = [
  'ready',
  'readyReplicas',
  'updatedReplicas',
  'leader',
  'term',
  'leaderZoneWarning',
  'quorum',
  'users',
  'version',
  'backup',
  'sites',
  'interfaces',
  'storage',
  'slots',
] as const;

/**
 * The fields to write; undefined ones are removed.
 * @param stored the stored status, not parsed
 */
export function unseenStatus(
  stored: unknown,
  unseen: Unobserved,
  generation: number,
  nowMs: number,
): StorageClusterStatus & Readonly<Record<string, unknown>> {
  const read = parseStatus(stored);
  const previous = conditionsIn(stored);
  const conditions = CONDITION_TYPES.map((type) => condition(type, findingOf(type, unseen), previous, generation, nowMs));
  return {
    ...Object.fromEntries(OBSERVED_FIELDS.map((field) => [field, undefined])),
    ...(read.ok && read.value.members !== undefined ? { members: read.value.members.map(unseenMember) } : {}),
    ...(read.ok && read.value.sharding !== undefined
      ? { sharding: { shards: read.value.sharding.shards, disrupted: read.value.sharding.disrupted } }
      : {}),
    blockedBy: unseen.reason === 'InvalidSpec' ? [validSpec(read.ok ? read.value : {}, unseen.message, nowMs)] : [],
    conditions,
    phase: phaseOf(conditions),
    observedGeneration: generation,
  };
}

function unseenMember({ name, memberId, volumeUid }: MemberStatus): MemberStatus {
  return {
    name,
    ...(memberId === undefined ? {} : { memberId }),
    role: 'Unknown',
    ready: false,
    ...(volumeUid === undefined ? {} : { volumeUid }),
  };
}

function validSpec({ blockedBy = [] }: StorageClusterStatus, message: string, nowMs: number): BlockedBy {
  const before = blockedBy.find(({ gate }) => gate === 'ValidSpec');
  return {
    gate: 'ValidSpec',
    since: before?.since ?? timestampOf(nowMs),
    message: truncate(`Invalid resource: ${message}`, 1024),
    unblock: 'Correct these fields; until then, the operator does not change the cluster.',
  };
}

function findingOf(
  type: ConditionType,
  { reason, message }: Unobserved,
): { readonly status: ConditionStatus; readonly reason: ConditionReason; readonly message: string } {
  const isInvalid = reason === 'InvalidSpec';
  switch (type) {
    case 'Ready':
      return { status: 'Unknown', reason: isInvalid ? 'InvalidSpec' : 'NotObserved', message };
    case 'Reconciling':
      return { status: 'False', reason: 'Stalled', message: 'See the condition Stalled.' };
    case 'Degraded':
    case 'Stalled':
      return { status: 'True', reason, message };
    case 'Progressing':
      return isInvalid ? { status: 'False', reason: 'Blocked', message } : { status: 'Unknown', reason: 'NotObserved', message };
    case 'QuorumAvailable':
    case 'Updated':
      return {
        status: 'Unknown',
        reason: 'NotObserved',
        message: isInvalid ? 'The resource is invalid.' : 'The operator failed to read the state of the cluster.',
      };
  }
}

/** Transition times of earlier conditions, as far as they are valid. */
function conditionsIn(stored: unknown): readonly StorageClusterCondition[] {
  if (typeof stored !== 'object' || stored === null || !('conditions' in stored) || !Array.isArray(stored.conditions)) return [];
  return stored.conditions.flatMap((item: unknown) => {
    if (typeof item !== 'object' || item === null || !('type' in item) || !('status' in item) || !('lastTransitionTime' in item))
      return [];
    const type = CONDITION_TYPES.find((known) => known === item.type);
    const status = CONDITION_STATUSES.find((known) => known === item.status);
    if (type === undefined || status === undefined || typeof item.lastTransitionTime !== 'string') return [];
    return [{ type, status, reason: 'NotObserved' as const, message: '', lastTransitionTime: item.lastTransitionTime }];
  });
}
