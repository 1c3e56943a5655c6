/**
 * The first pod with a new template is a canary: before another one gets it, the leader must report the member as ready and caught up for
 * a while. If that takes too long, the operator restores the previous template. The deadline starts with `status.canary.since`. Until all
 * members have been healthy with the template, any of them that can't start with it begins a new trial.
 */
import type { MemberObservation, RolledBack, StatefulSetObservation } from '../observation.ts';
import { answerOf } from '../observation.ts';
import { isRejected } from '../members/awaited.ts';
import type { Facts } from '../facts.ts';
import { isHandsOff } from '../members/maintenance.ts';
import { isSteady, isVoter, outdatedMembers } from './outdated.ts';
import { gate, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { copyAllowanceMs } from '../backups/copy-time.ts';
import { withoutRoomSinceMs } from '../volumes/extra-member.ts';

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
  if (cluster.spec.update.strategy !== 'Rolling' || facts.configuration === null) return NO_TRIAL;
  const outdated = outdatedMembers(facts) ?? [];
  if (!statefulSet?.updateRevision || statefulSet.rolledBack !== null || target === 1) return NO_TRIAL;
  const provenRevision = shard.status.lastHealthyTemplate?.revision ?? null;
  if (provenRevision === statefulSet.updateRevision) return NO_TRIAL;
  const updated = updatedMembers(facts, statefulSet);
  const previous = provenRevision ?? mostCommonRevision(outdated);
  const canary = firstCanary(facts, updated, nowMs) ?? (provenRevision === null ? undefined : laterCanary(facts, statefulSet));
  if (canary === undefined || (outdated.length === 0 && previous === null)) return NO_TRIAL;
  const isFirst = updated.length === 1;
  const { deadlineSeconds } = cluster.spec.update.canary;
  const isOutage = facts.leader === null && !isFirst && updated.every((member) => isBrokenByItself(facts, member));
  const isOver = isOutOfTime(facts, canary, isOutage ? Math.min(OUTAGE_SECONDS_MAX, deadlineSeconds) : deadlineSeconds, nowMs);
  if (previous === null || !isOver || !isToBlame(facts, canary))
    return { kind: 'under-way', canary: canary.name, gate: canaryGate(facts, canary) };
  return { kind: 'failed', rollback: planRollback(facts, statefulSet, canary, previous) };
}

/** The template differs from the last healthy one, and no member has passed a trial with it. */
export function isUntested(facts: Facts, nowMs: number): boolean {
  const { statefulSet, shard } = facts;
  const proven = shard.status.lastHealthyTemplate?.revision;
  if (statefulSet?.rolledBack !== null || proven === undefined || proven === statefulSet.updateRevision) return false;
  return !updatedMembers(facts, statefulSet).some((member) => isProven(facts, member, nowMs));
}

/** Several pods get an untested template if they are all broken, or if their StatefulSet is created again. */
function firstCanary(facts: Facts, updated: readonly MemberObservation[], nowMs: number): MemberObservation | undefined {
  if (updated.some((member) => isHandsOff(facts, member.name) || isProven(facts, member, nowMs))) return undefined;
  return updated.length === 1 || updated.every((member) => isBrokenByItself(facts, member)) ? updated.at(-1) : undefined;
}

/** A template may work for some members only, for example because one node or a quota has no room for its resources. */
function laterCanary(facts: Facts, statefulSet: StatefulSetObservation): MemberObservation | undefined {
  return facts.observation.members.findLast((member) => {
    const { name, ordinal, pod, claim } = member;
    if (ordinal >= Math.min(facts.target, statefulSet.replicas) || isHandsOff(facts, name)) return false;
    if (pod === null) return statefulSet.heldRevision === undefined && claim?.terminating === false && isRejected(facts, member);
    if (pod.revision !== statefulSet.updateRevision || pod.terminating) return false;
    return isBrokenByItself(facts, member) || withoutRoomSinceMs(facts, member) !== null;
  });
}

/** Until a pod has the new template, those that are missing count: Kubernetes may be rejecting it. */
function updatedMembers(
  { observation, target }: Facts,
  { updateRevision, replicas }: StatefulSetObservation,
): readonly MemberObservation[] {
  const wanted = observation.members.filter(({ ordinal }) => ordinal < Math.min(target, replicas));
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
  return (
    isSteady(facts, canary) && readySinceMs !== null && nowMs - Math.max(readySinceMs, canary.pod?.resizedAtMs ?? 0) >= steadyMs
  );
}

function isOutOfTime(facts: Facts, canary: MemberObservation, seconds: number, nowMs: number): boolean {
  const before = facts.shard.status.canary;
  if (before?.member !== canary.name) return false;
  // Each new pod starts a new trial, for example after another update or a node drain. It has the full time once it gets a node.
  const sinceMs = Math.max(Date.parse(before.since), canary.pod?.scheduledAtMs ?? canary.pod?.createdAtMs ?? 0);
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
  // extra-member.ts handles a lack of room for the extra pod. A new volume doesn't depend on the template.
  const lacksRoom = withoutRoomSinceMs(facts, canary) !== null;
  if (lacksRoom) return canary.ordinal < facts.cluster.spec.replicas && !needsSameRoom(facts, canary);
  if (isRejected(facts, canary)) return true;
  if (canary.pod?.problem?.kind === 'pending' && canary.claim?.volumeName === null) return false;
  if (halt !== null || (canary.pod?.problem ?? canary.pod?.sidecarProblem ?? null) !== null) return true;
  const others = facts.observation.members.filter((member) => member !== canary && isVoter(facts, member));
  return facts.leader !== null && others.every((member) => isSteady(facts, member));
}

/**
 * The previous template would find no node either, for example during a drain. In a volume change, the trial has to end anyway, because
 * the extra member only gives up its place afterwards.
 */
function needsSameRoom({ observation, shard, volumeChange }: Facts, canary: MemberObservation): boolean {
  const [demands, proven] = [canary.pod?.demands, shard.status.lastHealthyTemplate?.revision];
  if (demands === undefined || volumeChange !== null) return false;
  return observation.members.some(({ pod }) => pod?.revision === proven && pod?.demands === demands);
}

/** The template of most other members. */
export function mostCommonRevision(outdated: readonly MemberObservation[]): string | null {
  const revisions = outdated.map(({ pod }) => pod?.revision ?? null).filter((revision) => revision !== null);
  const count = (revision: string): number => revisions.filter((other) => other === revision).length;
  return [...revisions].sort((left, right) => count(right) - count(left))[0] ?? null;
}

function canaryGate(facts: Facts, { name }: MemberObservation): Gate {
  const { steadySeconds, deadlineSeconds } = facts.cluster.spec.update.canary;
  const message = `${name} is on trial with the new template. It must be ready and caught up for ${steadySeconds} s before others are updated.`;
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
