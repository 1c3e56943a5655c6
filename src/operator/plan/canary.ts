/**
 * The first updated follower is a canary: before the next one is updated, the leader must report it as ready and caught up for a
 * while. If that takes too long, the operator restores the previous template of the StatefulSet and of this member. The deadline
 * starts with `status.canary.since`. A short failure after a successful trial starts a new one.
 */
import type { MemberObservation, RolledBack, StatefulSetObservation } from './observation.ts';
import { answerOf } from './observation.ts';
import { isRejected } from './awaited.ts';
import type { Facts } from './facts.ts';
import { isHandsOff } from './maintenance.ts';
import { isFullyScaled, isSteady, outdatedMembers } from './outdated.ts';
import { gate, proposal } from './proposal.ts';
import type { Gate, Proposal } from './proposal.ts';
import { recordedCanaryOf } from './old-releases.ts';
import { copyAllowanceMs } from './copy-time.ts';

export type Trial =
  /** No canary is needed: it is not the first updated member, or it is already proven. */
  | { readonly kind: 'none' }
  | { readonly kind: 'under-way'; readonly canary: string; readonly gate: Gate }
  | { readonly kind: 'failed'; readonly rollback: Proposal };

/** If a quorum of members fails with the new template, the cluster is down, so they get a shorter deadline. */
const OUTAGE_SECONDS_MAX = 60;

const NO_TRIAL: Trial = { kind: 'none' };

export function judgeTrial(facts: Facts, nowMs: number): Trial {
  const { statefulSet, target, cluster, shard } = facts;
  const outdated = outdatedMembers(facts) ?? [];
  if (statefulSet === null || statefulSet.rolledBack !== null || target === 1 || !isFullyScaled(facts)) return NO_TRIAL;
  const provenRevision = shard.status.lastHealthyTemplate?.revision ?? null;
  if (provenRevision !== null && provenRevision === statefulSet.updateRevision) return NO_TRIAL;
  const updated = updatedMembers(facts, statefulSet);
  // The first updated member has the highest ordinal; others follow it or were restarted meanwhile.
  const canary = updated.at(-1);
  const previous = provenRevision ?? mostCommonRevision(outdated);
  if (canary === undefined || (outdated.length === 0 && previous === null)) return NO_TRIAL;
  if (updated.some((member) => isHandsOff(facts, member.name) || isProven(facts, member, nowMs))) return NO_TRIAL;
  const isFirst = updated.length === 1;
  // Later members are only updated after a successful canary. So if there are several updated members, ignore them unless they
  // are all broken, which means that their pods failed for other reasons.
  if (!isFirst && !updated.every((member) => isBrokenByItself(facts, member))) return NO_TRIAL;
  const { deadlineSeconds } = cluster.spec.update.canary;
  const isOutage = facts.leader === null && !isFirst;
  const isOver = isOutOfTime(facts, canary, isOutage ? Math.min(OUTAGE_SECONDS_MAX, deadlineSeconds) : deadlineSeconds, nowMs);
  if (previous === null || !isOver || (isFirst && !isToBlame(facts, canary)))
    return { kind: 'under-way', canary: canary.name, gate: canaryGate(facts, canary) };
  return { kind: 'failed', rollback: planRollback(facts, statefulSet, canary, previous) };
}

/** Until a pod has the new template, those that are missing count: Kubernetes may be rejecting it. */
function updatedMembers(
  { observation, target }: Facts,
  { updateRevision }: StatefulSetObservation,
): readonly MemberObservation[] {
  const wanted = observation.members.filter(({ ordinal }) => ordinal < target);
  const updated = wanted.filter(({ pod }) => pod?.revision === updateRevision);
  if (updated.length > 0 || updateRevision === null) return updated;
  // Without its claim, a pod would be missing with any template.
  return wanted.filter(({ pod, claim }) => pod === null && claim?.terminating === false);
}

/** Independent of the other members. A pending pod may lack a machine, which is not the template's fault. */
function isBrokenByItself(facts: Facts, member: MemberObservation): boolean {
  if (isRejected(facts, member)) return true;
  const halt = answerOf(member)?.halt ?? null;
  if (halt !== null) return halt.reason !== 'StateDiverged';
  const kind = member.pod?.problem?.kind ?? 'pending';
  return kind !== 'pending' || member.pod?.sidecarProblem !== undefined;
}

function isProven(facts: Facts, canary: MemberObservation, nowMs: number): boolean {
  const readySinceMs = canary.pod?.readySinceMs ?? null;
  const steadyMs = facts.cluster.spec.update.canary.steadySeconds * 1000;
  return isSteady(facts, canary) && readySinceMs !== null && nowMs - readySinceMs >= steadyMs;
}

function isOutOfTime(facts: Facts, canary: MemberObservation, seconds: number, nowMs: number): boolean {
  const before = recordedCanaryOf(facts.shard.status);
  if (before?.member !== canary.name) return false;
  // Each new pod starts a new trial, for example after another update or a node drain.
  const sinceMs = Math.max(Date.parse(before.since), canary.pod?.createdAtMs ?? 0);
  // One that runs may have to catch up first.
  const isRunning = answerOf(canary) !== null && !isBrokenByItself(facts, canary);
  return nowMs - sinceMs >= seconds * 1000 + (isRunning ? copyAllowanceMs(facts.observation.members) : 0);
}

/**
 * True if the canary is broken, or is the only member with a problem. A problem of the whole cluster is no evidence against the
 * update.
 */
function isToBlame(facts: Facts, canary: MemberObservation): boolean {
  const halt = answerOf(canary)?.halt ?? null;
  // Keep the evidence and stop the update (S15).
  if (halt?.reason === 'StateDiverged') return false;
  if (isRejected(facts, canary)) return true;
  if (halt !== null || (canary.pod?.problem ?? canary.pod?.sidecarProblem ?? null) !== null) return true;
  return facts.leader !== null && facts.observation.members.every((member) => member === canary || isSteady(facts, member));
}

/** The template of most other members. */
function mostCommonRevision(outdated: readonly MemberObservation[]): string | null {
  const revisions = outdated.map(({ pod }) => pod?.revision ?? null).filter((revision) => revision !== null);
  const count = (revision: string): number => revisions.filter((other) => other === revision).length;
  return [...revisions].sort((left, right) => count(right) - count(left))[0] ?? null;
}

function canaryGate(facts: Facts, { name }: MemberObservation): Gate {
  const { steadySeconds, deadlineSeconds } = facts.cluster.spec.update.canary;
  const message = `${name} is the first member with the new template. It must be ready and caught up for ${steadySeconds} s before others are updated.`;
  return gate(
    'Canary',
    name,
    message,
    `Waiting for this member. If it takes longer than ${deadlineSeconds} s${copyAllowanceMs(facts.observation.members) > 0 ? ' and the time for a copy of the data' : ''}, it is rolled back to the previous template.`,
  );
}

function planRollback(facts: Facts, statefulSet: StatefulSetObservation, canary: MemberObservation, revision: string): Proposal {
  const { replicas, resourceVersion } = statefulSet;
  const rolledBack: RolledBack = {
    generation: facts.cluster.metadata.generation,
    member: canary.name,
    reason: unhealthyReason(facts, canary),
  };
  const because = `${canary.name} did not become healthy with the new template (${rolledBack.reason}), so it is rolled back to ${revision}`;
  return proposal({
    steps: [{ type: 'roll-back', revision, replicas, resourceVersion, rolledBack, because }],
    events: [{ type: 'Warning', reason: 'RolledBack', action: 'RollBack', note: because }],
    // If the step fails, the deadline has still passed.
    canary: canary.name,
  });
}

function unhealthyReason({ observation }: Facts, canary: MemberObservation): string {
  const { pod } = canary;
  if (pod === null) return observation.podCreationFailure ?? 'Kubernetes did not create its pod';
  const status = answerOf(canary);
  if (status?.halt) return `halted: ${status.halt.reason}`;
  if (pod.problem) return `${pod.problem.kind}: ${pod.problem.message}`;
  if (pod.terminating) return 'its pod does not terminate';
  if (status === null) return 'it does not answer';
  if (pod.sidecarProblem) return pod.sidecarProblem;
  return pod.ready ? 'it has not caught up' : 'it is not ready';
}
