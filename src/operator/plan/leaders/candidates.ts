/** Which members the operator makes leaders by choice. Nothing depends on such a transfer, so any doubt rules it out. */
import type { MemberId } from '../../../base/ids.ts';
import type { Facts } from '../facts.ts';
import { damageOf } from '../members/disk-damage.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { isSettled } from '../shards/sharding.ts';
import type { PlannedShard } from '../shards/sharding.ts';

/** A member that has only just become ready may fail again. */
const READY_BEFORE_LEADING_MS = 60_000;

export interface Candidate {
  readonly member: MemberObservation;
  readonly id: MemberId;
}

/** All members are healthy, and nothing is changing. */
export function isCalm(shard: PlannedShard): boolean {
  const { cluster, statefulSet, leader } = shard.facts;
  // Until Kubernetes has processed a template, it is unknown whether a rollout begins.
  if (cluster.spec.paused || cluster.spec.hibernate || !statefulSet?.updateRevision) return false;
  return isSettled(shard) && shard.plan.activity === null && leader?.status.isFrozen !== true;
}

export function leaderOf({ observation, leader }: Facts): MemberObservation | null {
  return leader && memberNamed(observation, leader.member.name);
}

/** Why this follower should not lead, as the rest of a sentence about it; null if it may. It would hand a bad disk's leadership back. */
export function objectionTo(facts: Facts, member: MemberObservation): string | null {
  const status = answerOf(member);
  if (facts.maintenance.has(member.name)) return 'is in maintenance';
  if (status === null) return 'does not answer';
  if (status.full === 'disk' || status.writesStopped !== undefined) return 'has a full disk';
  if (damageOf(member) !== null) return 'has a damaged disk';
  if (member.pod?.ready !== true || !facts.caughtUp.has(status.memberId)) return 'is not a ready voter that has caught up';
  if (status.blockedMs !== undefined || facts.leader?.replication.writeLimit?.member === status.memberId)
    return 'cannot keep up with the writes';
  return member.pod.revision === leaderOf(facts)?.pod?.revision ? null : 'has another pod template than the leader';
}

/** @param nowMs wall time */
export function candidatesOf(facts: Facts, nowMs: number): readonly Candidate[] {
  return facts.observation.members.flatMap((member) => {
    const id = answerOf(member)?.memberId;
    const isProven = nowMs - (member.pod?.readySinceMs ?? nowMs) >= READY_BEFORE_LEADING_MS;
    const mayLead = id !== undefined && id !== facts.leader?.member.id && isProven && objectionTo(facts, member) === null;
    return mayLead ? [{ member, id }] : [];
  });
}
