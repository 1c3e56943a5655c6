/** The steps that create a Kubernetes event, and its reason; docs/reference/events.md lists them. */
import { EVENT_REASONS } from '../../api/storage-cluster.ts';
import type { EventReason } from '../../api/storage-cluster.ts';
import { present } from '../../base/assert.ts';
import { isDisruptive } from '../plan/step.ts';
import type { Action, ActionType } from '../plan/step.ts';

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
  'issue-authority',
  'update-tls',
  'recreate-stateful-set',
]);

/** Null: this step creates no event. */
export function announcementOf(step: Action): EventReason | null {
  if (!isDisruptive(step) && !alsoAnnounced.has(step.type)) return null;
  const name = step.type.replace(/(^|-)([a-z])/g, (_match, _dash, letter: string) => letter.toUpperCase());
  return present(
    EVENT_REASONS.find((reason) => reason === name),
    'every step that is announced has its reason in the API',
  );
}
