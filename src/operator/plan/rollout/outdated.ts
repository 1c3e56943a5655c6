/** Determines which pods still run the previous template, and whether the others are healthy. */
import { memberName } from '../../render/names.ts';
import { takesPart, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { STARTING_MS } from '../members/awaited.ts';

/**
 * Pods whose revision differs from that of the StatefulSet, highest ordinal first; null until Kubernetes has processed the
 * current spec.
 */
export function outdatedMembers(facts: Facts): readonly MemberObservation[] | null {
  const revision = facts.statefulSet?.updateRevision ?? null;
  if (revision === null) return null;
  return facts.observation.members.filter(({ pod }) => pod !== null && pod.revision !== revision).reverse();
}

/** The voters are exactly the wanted members, and each has its pod: no scaling is in progress. */
export function isFullyScaled(facts: Facts): boolean {
  const { configuration, target, statefulSet, shard } = facts;
  if (configuration?.members.length !== target || statefulSet?.replicas !== target) return false;
  const voters = new Set(votersOf(configuration).map(({ name }) => name));
  return Array.from({ length: target }, (_, ordinal) => memberName(shard, ordinal)).every((name) => voters.has(name));
}

/** Ready, a healthy member, and caught up. */
export function isSteady(facts: Facts, member: MemberObservation): boolean {
  const id = answerOf(member)?.memberId;
  return (
    member.ordinal >= facts.target ||
    (takesPart(member) && member.pod?.ready === true && id !== undefined && facts.caughtUp.has(id))
  );
}

export function isVoter({ configuration }: Facts, { name }: MemberObservation): boolean {
  return configuration?.members.some((listed) => listed.name === name && listed.role === 'voter') === true;
}

/** Its pod isn't ready, with a template that is no longer wanted and isn't known to work. */
export function hasFailedTemplate(facts: Facts, { pod, ordinal }: MemberObservation, nowMs: number): boolean {
  const { statefulSet, shard, observation, target } = facts;
  if (!statefulSet?.updateRevision || pod === null || pod.terminating || ordinal >= target) return false;
  const ofReadyPods = observation.members.flatMap((other) => (other.pod?.ready === true ? [other.pod.revision] : []));
  const accepted = [
    statefulSet.updateRevision,
    statefulSet.heldRevision,
    shard.status.lastHealthyTemplate?.revision,
    ...ofReadyPods,
  ];
  const isOverdue = nowMs - (pod.notReadySinceMs ?? nowMs) >= STARTING_MS;
  return !accepted.includes(pod.revision) && (isOverdue || pod.sidecarProblem !== undefined || statefulSet.rolledBack !== null);
}
