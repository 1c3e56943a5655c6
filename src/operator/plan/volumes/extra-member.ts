/** A volume change continues without its extra member if Kubernetes has no room for one more pod. */
import type { Facts } from '../facts.ts';
import type { MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { membersWithNewTemplate } from '../rollout/broken-pods.ts';

/** Time for a cluster autoscaler to add a node. */
export const ROOM_SECONDS_MAX = 300;
/** A replaced member has just left its place, so the extra one has probably taken it. */
const OWN_PLACE_SECONDS_MAX = 30;

/** Since when its pod has found no node, or exceeds a quota. A lack of volumes doesn't count: it would hit a replaced member, too. */
export function withoutRoomSinceMs({ observation }: Facts, { pod, claim }: MemberObservation): number | null {
  if (claim === null || claim.terminating || claim.classMissing) return null;
  if (pod === null) return observation.exceedsQuota === true ? claim.createdAtMs : null;
  const lacks = pod.terminating ? undefined : pod.problem?.lacks;
  return lacks === 'node' || (lacks === 'volume' && claim.volumeName !== null) ? pod.createdAtMs : null;
}

export function planExtraMember(facts: Facts, nowMs: number): Proposal {
  const { volumeChange, statefulSet, cluster, observation, configuration, shard, leader } = facts;
  const { replicas, update } = cluster.spec;
  if (volumeChange?.needsExtraMember !== true || !statefulSet?.updateRevision || leader === null) return NOTHING;
  if (statefulSet.replicas <= replicas) return NOTHING;
  // These pods are replaced, and say nothing about the room for the new template.
  const outdated = membersWithNewTemplate(facts);
  // If the template is the cause, its rollback brings the member back.
  const member = observation.members.find(
    (each) =>
      each.ordinal <= replicas &&
      !outdated.includes(each) &&
      withoutRoomSinceMs(facts, each) !== null &&
      (each.ordinal === replicas || each.name !== shard.status.canary?.member),
  );
  if (member === undefined) return NOTHING;
  const isReplaced = member.ordinal < replicas && configuration?.members.every(({ name }) => name !== member.name) === true;
  const seconds = Math.min(update.canary.deadlineSeconds, isReplaced ? OWN_PLACE_SECONDS_MAX : ROOM_SECONDS_MAX);
  if (replicas === 1 || nowMs - (withoutRoomSinceMs(facts, member) ?? nowMs) < seconds * 1000) {
    const cause = member.pod?.problem?.message ?? observation.podCreationFailure ?? '';
    const message = `Moving to new volumes takes ${replicas + 1} pods, but there is no room for ${member.name}: ${cause}`;
    const otherwise =
      replicas === 1 ? 'A single member cannot move without it.' : `After ${seconds} s, the members move without an extra one.`;
    const unblock = `Make room for one more pod, or set spec.storage back. ${otherwise}`;
    return proposal({ blockedBy: [gate('ExtraMember', null, message, unblock)] });
  }
  const because = `there is no room for ${member.name}, so the members move to new volumes without an extra one`;
  const change = { ...volumeChange.record, noRoomFor: statefulSet.updateRevision };
  return proposal({
    steps: [{ type: 'record-volume-change', change, because }],
    events: [{ type: 'Warning', reason: 'NoExtraMember', action: 'ReplaceVolumes', note: because }],
  });
}
