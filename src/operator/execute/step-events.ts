/** The Kubernetes events of executed steps (docs/reference/events.md). */
import { EVENT_REASONS } from '../../api/storage-cluster.ts';
import type { EventReason, StorageCluster } from '../../api/storage-cluster.ts';
import { present } from '../../base/assert.ts';
import { countSlots } from '../../base/slots.ts';
import { companionFailure } from '../plan/backups/companions.ts';
import type { PlannedEvent } from '../plan/proposal.ts';
import { isDisruptive } from '../plan/step.ts';
import type { Action, ActionType, Step } from '../plan/step.ts';
import type { FailedStep } from './execute.ts';
import { VolumeLostError } from './step-failure.ts';

/** Null if the step creates none. @param cluster as it was before the step */
export function eventOfDone(step: Step, cluster: StorageCluster): PlannedEvent | null {
  const reason = announcementOf(step);
  if (reason !== null) return { type: 'Normal', reason, action: reason, note: step.because };
  if (step.type === 'record-autoscale') return { type: 'Normal', reason: 'Autoscaled', action: 'Autoscale', note: step.because };
  if (step.type === 'record-hibernation' && step.hibernation?.state === 'Incomplete')
    return { type: 'Warning', reason: 'ArchiveIncomplete', action: 'Hibernate', note: `The members stop, but ${step.because}` };
  return step.type === 'record-restore' ? eventOfRestore(step, cluster) : eventOfSharding(step);
}

export function eventOfFailed({ step, failure }: FailedStep): PlannedEvent | null {
  if (failure.error instanceof VolumeLostError) {
    const note = `The data of a deleted claim is lost: ${failure.message}`;
    return { type: 'Warning', reason: 'VolumeLost', action: 'RetainVolume', note };
  }
  return 'noun' in step && !failure.isPassing ? companionFailure(step.noun, failure.message) : null;
}

function eventOfRestore(
  { restore, because }: Extract<Step, { type: 'record-restore' }>,
  { status }: StorageCluster,
): PlannedEvent | null {
  const before = status?.restoreInPlace;
  if (restore === undefined || (restore.state === before?.state && restore.request === before.request)) return null;
  const note = `${restore.state}: ${because}`;
  if (restore.state === 'Refused') return { type: 'Warning', reason: 'RestoreRefused', action: 'Restore', note };
  return { type: 'Normal', reason: 'RestoringInPlace', action: 'Restore', note };
}

function eventOfSharding(step: Step): PlannedEvent | null {
  switch (step.type) {
    case 'add-shard':
      return { type: 'Normal', reason: 'AddShard', action: 'AddShard', note: step.because };
    case 'remove-shard':
      return { type: 'Normal', reason: 'RemoveShard', action: 'RemoveShard', note: step.because };
    case 'move-slots': {
      const { slots, target } = step.request;
      return {
        type: 'Normal',
        reason: 'MoveSlots',
        action: 'MoveSlots',
        note: `${countSlots(slots)} slots move from shard ${step.shard} to shard ${target}: ${step.because}`,
      };
    }
    case 'cancel-move':
      return {
        type: 'Normal',
        reason: 'CancelMove',
        action: 'CancelMove',
        note: `shard ${step.shard} keeps its slots: ${step.because}`,
      };
    case 'assign-slots':
      return {
        type: 'Warning',
        reason: 'AssignSlots',
        action: 'AssignSlots',
        note: `shard ${step.shard} takes ${countSlots(step.request.slots)} slots without their keys, as requested`,
      };
    case 'empty-shard':
      return {
        type: 'Warning',
        reason: 'GiveUpShard',
        action: 'GiveUpShard',
        note: `shard ${step.shard} starts again without its data, as requested`,
      };
    default:
      return null;
  }
}

/** In addition to all disruptive steps. */
const alsoAnnounced: ReadonlySet<ActionType> = new Set([
  'create-secret',
  'add-learner',
  'promote',
  'delete-claim',
  'accept-replacement',
  'retain-volume',
  'restore-claim',
  'release-volume',
  'grow-claim',
  'modify-claim',
  'resize-pod',
  'issue-authority',
  'update-tls',
  'recreate-stateful-set',
]);

/** The reason of an event that is named after its step; null if the step creates no such event. */
export function announcementOf(step: Action): EventReason | null {
  if (!isDisruptive(step) && !alsoAnnounced.has(step.type)) return null;
  const name = step.type.replace(/(^|-)([a-z])/g, (_match, _dash, letter: string) => letter.toUpperCase());
  return present(
    EVENT_REASONS.find((reason) => reason === name),
    'every step that is announced has its reason in the API',
  );
}
