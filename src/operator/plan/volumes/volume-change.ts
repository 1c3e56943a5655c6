/**
 * Moves the members to volumes of another StorageClass, or to smaller ones. The change is recorded, and the StatefulSet gets a new claim
 * template. An extra member joins, the rollout replaces the others (moving.ts), and the extra one leaves again. If the members are less
 * spread than before, which a scale-in can cause as well, some of them move once more.
 */
import { FORMER_CLASSES_MAX } from '../../../api/volume-change.ts';
import type { VolumeChangeStatus } from '../../../api/volume-change.ts';
import { sameJson } from '../../../base/json.ts';
import { memberName } from '../../render/names.ts';
import { planExtraMember } from './extra-member.ts';
import type { Facts } from '../facts.ts';
import { isTakenBack, planTemplateGrowth, recreation } from './growth.ts';
import { isHandsOff } from '../members/maintenance.ts';
import { memberNamed } from '../observation.ts';
import type { StatefulSetObservation } from '../observation.ts';
import { isVoter } from '../rollout/outdated.ts';
import { isUnmanaged } from '../members/past.ts';
import { gate, joined, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { crowdedMembers, widestSpread } from '../members/spread.ts';
import { planTemplateAttributes } from './volume-attributes.ts';
import { grantedSize, isShrinking, isSmaller, lackOfRoom, largestOf, sizeKept } from './volume-size.ts';

export function planVolumeChange(facts: Facts, nowMs: number): Proposal {
  if (isUnmanaged(facts)) return NOTHING;
  const edit = planResumption(facts) ?? planEdit(facts);
  if (edit !== null && edit.steps.length > 0) return edit;
  const message = edit !== null || facts.cluster.spec.hibernate ? null : unfinishedVolumeChange(facts);
  const progress = proposal({ activity: message === null ? null : { reason: 'Replacing', message } });
  return joined([
    edit ?? planTemplateAttributes(facts) ?? planTemplateGrowth(facts),
    progress,
    planExtraMember(facts, nowMs),
    planSpread(facts),
  ]);
}

/** Which members have to move is only known afterwards. */
export function isVolumeChangeBeginning(facts: Facts): boolean {
  return (planEdit(facts)?.steps.length ?? 0) > 0;
}

/**
 * The record of a change is lost with the status, for example if the cluster is deleted and its volumes are adopted. Then the claims show
 * it: the StatefulSet has created some with the class of the spec, and some with another.
 */
function planResumption(facts: Facts): Proposal | null {
  const { identity, expectedClusterId, cluster, shard, observation } = facts;
  const { replicas, storage } = cluster.spec;
  if (identity !== null || shard.status.volumeChange !== undefined) return null;
  const created = observation.members.flatMap(({ name, ordinal, claim }) =>
    claim?.fromTemplate === true && !claim.restored ? [{ ...claim, member: name, ordinal }] : [],
  );
  const moved = created.filter((claim) => claim.storageClassName === storage.storageClassName);
  const left = created.filter(
    (claim) => claim.ordinal < replicas && claim.clusterId === expectedClusterId && !moved.includes(claim),
  );
  if (moved.length === 0 || left.length === 0) return null;
  const extra = memberName(shard, replicas);
  const isExtraOurs = !memberNamed(observation, extra)?.claim || moved.some(({ member }) => member === extra);
  const formerClasses = [...new Set(left.flatMap((claim) => claim.storageClassName ?? []))];
  const change = { ...firstRecord(facts), formerClasses, ...(isExtraOurs && { extraMember: extra }) };
  return recording(change, `the move to the StorageClass ${storage.storageClassName} was interrupted`);
}

/** Null if the claim template has the class of the spec, and doesn't have to shrink. */
function planEdit(facts: Facts): Proposal | null {
  const { statefulSet, cluster, shard, observation, volumeChange } = facts;
  if (statefulSet === null) return null;
  const { claimClass, claimSize, askedSize } = statefulSet;
  const { size, storageClassName = null } = cluster.spec.storage;
  const isLowered = isShrinking(shard) || isSmaller(size, askedSize);
  const isShrunk = isLowered && isSmaller(sizeKept(shard), claimSize) && !isTakenBack(facts, claimSize);
  const lack = isShrunk || (isShrinking(shard) && volumeChange?.remaining.length !== 0) ? lackOfRoom(observation) : null;
  if (lack !== null) return proposal({ blockedBy: [gate('VolumeSize', null, lack, 'Raise spec.storage.size, or delete data.')] });
  if (!isShrunk && claimClass === storageClassName) return null;
  const wanted = `volumes ${isShrunk ? `of ${size} ` : ''}with ${storageClassName === null ? 'the default StorageClass' : `the StorageClass ${storageClassName}`}`;
  const recreating = recreation(statefulSet, `new claims must be for ${wanted}`);
  if (!observation.members.some(({ claim }) => (claim?.volumeName ?? null) !== null)) return recreating;
  if (isShrunk && facts.leader === null) {
    const message = `The volumes shrink to ${size} once a leader has reported the size of the data.`;
    return proposal({ blockedBy: cluster.spec.hibernate ? [] : [gate('VolumeResize', null, message, 'Waiting for a leader.')] });
  }
  const activity = { reason: 'Replacing', message: `the members move to ${wanted}` } as const;
  const change = recordOfEdit(facts, statefulSet, isShrunk);
  return { ...(sameJson(change, shard.status.volumeChange) ? recreating : recording(change, activity.message)), activity };
}

function recordOfEdit(facts: Facts, { claimClass, askedSize }: StatefulSetObservation, isShrunk: boolean): VolumeChangeStatus {
  const { cluster, shard, observation } = facts;
  // Only the claim of an extra member shows whether the new class works.
  const { noRoomFor: _, ...before } = shard.status.volumeChange ?? firstRecord(facts);
  const left = claimClass === null || claimClass === cluster.spec.storage.storageClassName ? [] : [claimClass];
  const extra = memberName(shard, cluster.spec.replicas);
  return {
    ...before,
    formerClasses: [...new Set([...before.formerClasses, ...left])].slice(-FORMER_CLASSES_MAX),
    ...(before.extraMember === undefined && !memberNamed(observation, extra)?.claim && { extraMember: extra }),
    ...(isShrunk && { askedSize: largestOf([before.askedSize, askedSize]) }),
    ...(before.onlySpreads === true && { onlySpreads: false }),
    ...(before.misplacedClaims && { misplacedClaims: [] }),
  };
}

function firstRecord({ observation, cluster }: Facts): VolumeChangeStatus {
  const staying = observation.members.filter(({ ordinal }) => ordinal < cluster.spec.replicas);
  return { formerClasses: [], volumeSize: largestOf(staying.map(grantedSize)), spread: widestSpread(observation, undefined) };
}

function planSpread(facts: Facts): Proposal {
  const { volumeChange, observation, cluster, leader } = facts;
  if (leader === null) return NOTHING;
  if (volumeChange === null) {
    const isScalingIn = observation.members.some((member) => member.ordinal >= cluster.spec.replicas && isVoter(facts, member));
    if (!isScalingIn || crowdedMembers(observation, widestSpread(observation, undefined)).length === 0) return NOTHING;
    return recording({ ...firstRecord(facts), onlySpreads: true }, 'the members that stay share a zone or a node');
  }
  const { misplaced, record } = volumeChange;
  const member = misplaced.findLast(({ name }) => name !== leader.member.name && !isHandsOff(facts, name)) ?? misplaced[0];
  if (!member?.claim) return NOTHING;
  const misplacedClaims = [...(record.misplacedClaims ?? []), member.claim.uid];
  return recording({ ...record, misplacedClaims }, `the members are less spread than before, so ${member.name} moves`);
}

function recording(change: VolumeChangeStatus, because: string): Proposal {
  return proposal({ steps: [{ type: 'record-volume-change', change, because }] });
}

export function unfinishedVolumeChange({ volumeChange }: Facts): string | null {
  if (volumeChange === null || volumeChange.isComplete) return null;
  const { remaining } = volumeChange;
  const rest = remaining.length > 0 ? `still to be replaced: ${remaining.join(', ')}` : 'waiting for members to join or leave';
  return `moving to new volumes; ${rest}`;
}
