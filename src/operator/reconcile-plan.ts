/** The second half of a reconcile, for one shard: execute its plan, derive its status, and write that if it differs. */
import type { StorageCluster, StorageClusterStatus, EventReason } from '../api/storage-cluster.ts';
import { eventSubject, execute } from './execute/execute.ts';
import type { Executed } from './execute/execute.ts';
import { patchStatus, statusHolderOf } from './execute/status.ts';
import { VolumeLostError } from './execute/step-failure.ts';
import type { ClusterObjects } from './observe/objects.ts';
import type { Observed } from './observe/observe.ts';
import type { Plan } from './plan/plan.ts';
import { isExclusive, isDisruptive } from './plan/step.ts';
import type { Step, Action, ActionType } from './plan/step.ts';
import { deriveStatus } from './status/derive.ts';
import { statusPatch } from './status/difference.ts';
import { chunkWarnings } from './status/interfaces.ts';
import type { Outcome } from './status/outcome.ts';
import { isChangingRole } from './status/sites.ts';
import type { ReconcileContext } from './world.ts';
import { EVENT_REASONS } from '../api/storage-cluster.ts';
import { present } from '../base/assert.ts';

/** While something is in progress. */
export const BUSY_REQUEUE_MS = 1_000;
/** After a failed step, or if nothing is in progress: members can change without an event in Kubernetes. */
export const IDLE_REQUEUE_MS = 10_000;
/** While members are expected to load changed users, which causes no event. */
const USERS_REQUEUE_MS = 2_000;

/** An observed cluster with the plan for it. */
export interface Planned<Part = Plan> extends Observed {
  readonly objects: ClusterObjects;
  readonly plan: Part;
}

export async function executePlan(
  world: ReconcileContext,
  planned: Planned<Pick<Plan, 'steps' | 'events'>>,
  signal: AbortSignal,
): Promise<Executed> {
  const { cluster } = planned.observation;
  const target = { cluster, statefulSet: planned.objects.statefulSet, pods: planned.pods, token: planned.token, ca: planned.ca };
  const executed = await execute(world, target, planned.plan.steps, signal);
  const { namespace, name } = cluster.metadata;
  for (const step of executed.done) {
    world.log.info({ event: 'step-done', namespace, name, step: step.type, because: step.because }, 'step done');
    world.metrics.step(step.type, 'done');
    announce(world, cluster, step);
  }
  for (const { step, failure } of executed.failed) {
    world.log.warn({ event: 'step-failed', namespace, name, step: step.type, err: failure.error }, 'step failed');
    world.metrics.step(step.type, 'failed');
    if (failure.error instanceof VolumeLostError) announceLoss(world, cluster, failure.message);
  }
  if (!executed.failed.some(({ step }) => hasPlannedEvent(step))) {
    for (const event of planned.plan.events) world.events.event(eventSubject(cluster), event);
  }
  return executed;
}

/** Events of a plan announce these steps. */
function hasPlannedEvent(step: Step): boolean {
  return isExclusive(step) || step.type.startsWith('record-') || step.type === 'roll-back';
}

/** Creates events for disruptive steps, with the reason. */
function announce({ events }: ReconcileContext, cluster: StorageCluster, step: Step): void {
  const reason = announcementOf(step);
  if (reason !== null) events.event(eventSubject(cluster), { type: 'Normal', reason, action: reason, note: step.because });
}

function announceLoss({ events }: ReconcileContext, cluster: StorageCluster, message: string): void {
  const note = `The data of a deleted claim is lost: ${message}`;
  events.event(eventSubject(cluster), { type: 'Warning', reason: 'VolumeLost', action: 'RetainVolume', note });
}

export function statusAfter(world: ReconcileContext, { observation, plan }: Planned, executed: Executed): StorageClusterStatus {
  return deriveStatus(observation, plan, { ...outcomeOf(executed), operator: world.operatorName }, world.clock.wallMs());
}

export async function writeStatus(
  world: ReconcileContext,
  cluster: StorageCluster,
  { recorded, written, resourceVersion }: Executed,
  next: StorageClusterStatus,
  signal: AbortSignal,
): Promise<void> {
  const { metadata, status, shard } = cluster;
  if (shard === undefined) world.metrics.clusterSeen(metadata, next);
  const before = {
    ...status,
    ...(recorded === null ? {} : { ...recorded, bootstrap: recorded.bootstrap ?? undefined }),
    ...written,
  };
  const patch = statusPatch(before, next);
  if (patch === null || !(await patchStatus(world, { ...statusHolderOf(cluster), resourceVersion }, patch, signal))) return;
  for (const warning of chunkWarnings(status?.interfaces, next.interfaces)) world.events.event(eventSubject(cluster), warning);
  if (next.placementWarning !== undefined && next.placementWarning !== status?.placementWarning) {
    const note = shard === undefined ? next.placementWarning : `Shard ${shard.number}: ${next.placementWarning}`;
    world.events.event(eventSubject(cluster), { type: 'Warning', reason: 'MembersNotSpread', action: 'Reconcile', note });
  }
  const note = next.crossSlotWarning;
  if (note !== undefined && status?.crossSlotWarning === undefined)
    world.events.event(eventSubject(cluster), { type: 'Warning', reason: 'CrossSlotCommands', action: 'Reconcile', note });
}

function outcomeOf({ recorded, written, failed }: Executed): Omit<Outcome, 'operator'> {
  const messages = failed.filter(({ failure }) => !failure.isPassing).map(({ failure }) => failure.message);
  return {
    recorded,
    written,
    blockedBy: failed.flatMap(({ failure }) => failure.gate ?? []),
    failure: messages.length === 0 ? null : messages.join('; '),
  };
}

export function requeueAfterMs({ observation, plan }: Planned, executed: Executed, status: StorageClusterStatus): number {
  const { users = [], leader, backup, sites } = status;
  // Kubernetes has no event for the moment when an archiver has verified its archive.
  if (backup?.state === 'Starting') return BUSY_REQUEUE_MS;
  if (isChangingRole(observation.cluster, sites)) return BUSY_REQUEUE_MS;
  // A step that keeps being rejected is not retried every second, unless other steps make progress.
  if (executed.done.length === 0 && executed.failed.some(({ failure }) => !failure.isPassing)) return IDLE_REQUEUE_MS;
  if (executed.done.length > 0 || executed.failed.length > 0 || plan.activity !== null) return BUSY_REQUEUE_MS;
  const isRunning = leader !== undefined && !observation.cluster.spec.paused;
  return isRunning && users.some(({ state }) => state === 'Pending' || state === 'Removing') ? USERS_REQUEUE_MS : IDLE_REQUEUE_MS;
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
  'issue-authority',
  'update-tls',
  'recreate-stateful-set',
]);

/** The reason of the step's Kubernetes event (docs/reference/events.md); null if it creates none. */
export function announcementOf(step: Action): EventReason | null {
  if (!isDisruptive(step) && !alsoAnnounced.has(step.type)) return null;
  const name = step.type.replace(/(^|-)([a-z])/g, (_match, _dash, letter: string) => letter.toUpperCase());
  return present(
    EVENT_REASONS.find((reason) => reason === name),
    'every step that is announced has its reason in the API',
  );
}
