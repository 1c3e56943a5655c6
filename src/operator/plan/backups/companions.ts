/** Creates, updates and deletes the objects of archivers and links. Objects of other owners stay unchanged. */
import type { CompanionNoun } from '../../render/companions.ts';
import type { CompanionObject, CompanionsObservation } from '../cluster-observation.ts';
import type { PlannedEvent } from '../proposal.ts';
import type { Step } from '../step.ts';

export interface CompanionsPlan {
  /** One list for each companion that has to change. */
  readonly sequences: readonly (readonly Step[])[];
  readonly events: readonly PlannedEvent[];
}

export function planCompanions({ companions, failure }: CompanionsObservation): CompanionsPlan {
  const sequences: (readonly Step[])[] = [];
  const events = failure === null ? [] : [companionFailure('archiver or link', failure)];
  for (const { noun, objects } of companions) {
    const taken = objects.find(({ state }) => state === 'taken');
    const steps = objects.flatMap((object) => stepsFor(noun, object));
    if (taken !== undefined) events.push(companionFailure(noun, `${taken.kind} ${taken.name} belongs to another owner`));
    else if (steps.length > 0) sequences.push(steps);
  }
  return { sequences, events };
}

export function companionFailure(noun: string, reason: string): PlannedEvent {
  return { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note: `Failed to update the ${noun}: ${reason}` };
}

function stepsFor(noun: CompanionNoun, { kind, name, state, uid, wanted }: CompanionObject): readonly Step[] {
  if (state === 'unwanted' && uid !== null)
    return [{ type: 'delete-companion', noun, kind, name, uid, because: `${kind} ${name} is no longer needed` }];
  if (wanted === null || (state !== 'missing' && state !== 'differs')) return [];
  const because = `${kind} ${name} ${state === 'missing' ? 'is missing' : 'differs from its desired state'}`;
  return [{ type: 'apply-companion', noun, object: wanted, uid, because }];
}
