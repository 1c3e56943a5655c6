/**
 * Moves the members to volumes of another StorageClass, or to smaller ones. The change is recorded, and the StatefulSet gets a new claim
 * template. An extra member joins. Then the others are replaced one at a time (dead-members.ts), and the extra one leaves again.
 */
import type { NodeMember } from '../../api/node-status.ts';
import { FORMER_CLASSES_MAX } from '../../api/volume-change.ts';
import { memberName } from '../render/names.ts';
import { votersOf } from './facts.ts';
import type { Facts } from './facts.ts';
import { isTakenBack, planTemplateGrowth, recreation } from './growth.ts';
import { isHandsOff } from './maintenance.ts';
import { memberNamed } from './observation.ts';
import type { ConfirmedLeader, StatefulSetObservation } from './observation.ts';
import { isUnmanaged } from './past.ts';
import { gate, NOTHING, proposal } from './proposal.ts';
import type { Proposal } from './proposal.ts';
import { isSmaller, lackOfRoom, sizeKept } from './unfit-volumes.ts';

/** Keeps the claim template of the StatefulSet in line with `spec.storage`. */
export function planClaimTemplate(facts: Facts): Proposal {
  const { statefulSet, cluster, shard, observation, volumeChange } = facts;
  if (statefulSet === null || isUnmanaged(facts)) return NOTHING;
  const { claimClass, claimSize } = statefulSet;
  const isLowered = volumeChange !== null || isSmaller(cluster.spec.storage.size, statefulSet.askedSize);
  const isShrunk = isLowered && isSmaller(sizeKept(shard), claimSize) && !isTakenBack(facts, claimSize);
  const isEdited = isShrunk || claimClass !== (cluster.spec.storage.storageClassName ?? null);
  const lack = isEdited || (volumeChange?.remaining.length ?? 0) > 0 ? lackOfRoom(observation) : null;
  if (lack !== null) return proposal({ blockedBy: [gate('VolumeSize', null, lack, 'Raise spec.storage.size, or delete data.')] });
  if (isEdited) return planEdit(facts, statefulSet, isShrunk);
  const growth = planTemplateGrowth(facts);
  const message = unfinishedVolumeChange(facts);
  return growth.activity !== null || message === null || cluster.spec.hibernate
    ? growth
    : { ...growth, activity: { reason: 'Replacing', message } };
}

function planEdit(facts: Facts, statefulSet: StatefulSetObservation, isShrunk: boolean): Proposal {
  const { cluster, shard, observation } = facts;
  const { size, storageClassName = 'the default one' } = cluster.spec.storage;
  const wanted = `volumes of ${size} with the StorageClass ${storageClassName}`;
  const recreating = recreation(statefulSet, `new claims must be for ${wanted}`);
  if (!observation.members.some(({ claim }) => (claim?.volumeName ?? null) !== null)) return recreating;
  if (isShrunk && facts.leader === null) {
    const message = `The volumes shrink to ${size} once a leader has reported the size of the data.`;
    return proposal({ blockedBy: cluster.spec.hibernate ? [] : [gate('VolumeResize', null, message, 'Waiting for a leader.')] });
  }
  const recorded = shard.status.volumeChange;
  const left = statefulSet.claimClass === cluster.spec.storage.storageClassName ? null : statefulSet.claimClass;
  const activity = { reason: 'Replacing', message: `the members move to ${wanted}` } as const;
  if (recorded !== undefined && (left === null || recorded.formerClasses.includes(left))) return { ...recreating, activity };
  const extra = memberName(shard, cluster.spec.replicas);
  const extraMember = recorded === undefined && !memberNamed(observation, extra)?.claim ? extra : recorded?.extraMember;
  const formerClasses = [...(recorded?.formerClasses ?? []), ...(left === null ? [] : [left])].slice(-FORMER_CLASSES_MAX);
  const change = { formerClasses, ...(extraMember !== undefined && { extraMember }) };
  return proposal({ steps: [{ type: 'record-volume-change', change, because: activity.message }], activity });
}

export function unfinishedVolumeChange({ volumeChange }: Facts): string | null {
  if (volumeChange === null || volumeChange.isComplete) return null;
  const { remaining, needsExtraMember } = volumeChange;
  if (remaining.length > 0) return `moving to new volumes; still to be replaced: ${remaining.join(', ')}`;
  return `moving to new volumes; ${needsExtraMember ? 'waiting for the last new member to join' : 'the extra member is leaving'}`;
}

/** Why this member is removed now; null if it stays. Voters go one at a time, the leader last, and only while there is an extra one. */
export function reasonToMove(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): string | null {
  const { volumeChange, cluster, caughtUp } = facts;
  const reason = volumeChange?.mayReplace === true ? volumeChange.unfit.get(listed.name) : undefined;
  if (reason === undefined) return null;
  if (listed.role !== 'voter') return reason;
  const voters = votersOf(leader.replication.committedConfiguration);
  const unfit = voters.filter(({ name }) => volumeChange?.remaining.includes(name));
  const free = unfit.filter(({ name }) => !isHandsOff(facts, name));
  const next = free.find(({ id }) => id !== leader.member.id) ?? free[0] ?? unfit[0];
  return next?.id === listed.id && caughtUp.has(listed.id) && voters.length > cluster.spec.replicas ? reason : null;
}
