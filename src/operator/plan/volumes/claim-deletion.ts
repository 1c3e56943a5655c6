/**
 * Claims that were deleted while their members run. Kubernetes keeps such a claim until its pod has terminated, then deletes it
 * and, depending on its reclaim policy, the volume. A deletion cannot be undone. Therefore the operator immediately sets the
 * volume to Retain, does not delete the pod while its member is needed, and replaces the member on a new volume (S9,
 * evidence.ts).
 */
import type { Facts } from '../facts.ts';
import type { ClaimObservation, MemberObservation } from '../observation.ts';
import { claimName } from '../../render/names.ts';
import { gate, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { upgradeRoomGate } from '../rollout/full-stop.ts';
import { isHandsOff } from '../members/maintenance.ts';
import { isOnNewVolume, isRecorded, retainedVolumeOf } from './retained-volumes.ts';
import { isUnmanaged } from '../members/past.ts';
import type { Step } from '../step.ts';

/**
 * Whether the member's volume is lost when its pod terminates. False after its removal is committed: then the claim should be
 * deleted.
 */
export function losesVolume(facts: Facts, member: MemberObservation): boolean {
  const { configuration, expectedClusterId } = facts;
  const { name, pod, claim } = member;
  // If somebody removed its finalizers, the claim is gone although the pod is running on it. A pod that has not started gets a new one.
  const isGone = claim === null && pod?.problem?.kind !== 'pending';
  if (pod === null || !(isGone || claim?.terminating === true)) return false;
  if (configuration === null) return claim?.clusterId === expectedClusterId;
  return configuration.members.some((listed) => listed.name === name && !isOnNewVolume(facts, listed, member));
}

export function membersLosingVolumes(facts: Facts): readonly MemberObservation[] {
  return facts.observation.members.filter((member) => losesVolume(facts, member));
}

/**
 * `spec.hibernate`, unless a pod holds a deleted claim: deleting that pod would destroy its volume. Terminating pods cannot be
 * saved.
 */
export function mayHibernate(facts: Facts): boolean {
  if (isUnmanaged(facts) || upgradeRoomGate(facts.observation) !== null) return false;
  return facts.cluster.spec.hibernate && membersLosingVolumes(facts).every(({ pod }) => pod?.terminating === true);
}

export function planClaimDeletion(facts: Facts): Proposal {
  const losing = membersLosingVolumes(facts);
  return proposal({
    steps: facts.cluster.spec.paused ? [] : losing.flatMap((member) => keeping(facts, member)),
    blockedBy: losing.map((member) => claimGate(facts, member)),
  });
}

/** Recorded first, with its reclaim policy, so that an operator restart in between loses nothing. */
function keeping(facts: Facts, { name, claim }: MemberObservation): readonly Step[] {
  if (claim?.volume.kind !== 'present') return [];
  const kept = retainedVolumeOf(facts, name, claim);
  if (kept === null) return [];
  const because = `claim ${claim.name} was deleted while ${name} was using it, so its volume is kept`;
  return [
    ...(isRecorded(facts, kept.volume) ? [] : [{ type: 'record-retained-volume', kept, because } as const]),
    ...(claim.volume.reclaimPolicy === 'Retain'
      ? []
      : [{ type: 'retain-volume', volumeName: kept.volume, forGood: false, because } as const]),
  ];
}

function claimGate(facts: Facts, member: MemberObservation) {
  const { name, claim } = member;
  const { spec } = facts.cluster;
  const waits = spec.hibernate ? ' The cluster cannot hibernate until this member is replaced.' : '';
  const message = `PersistentVolumeClaim ${claimName(name)} was deleted. When pod ${name} stops, Kubernetes deletes the claim, and the member cannot start again on it.${waits}`;
  return gate('ClaimDeletion', name, message, `Do not delete pod ${name}. ${unblockText(facts, member)}${byHand(claim)}`);
}

/** For installations whose operator may not read or change volumes. */
function byHand(claim: ClaimObservation | null): string {
  if (claim?.volumeName === null || claim?.volume.kind !== 'unknown') return '';
  const patch = `'{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`;
  return ` The operator has no permission to read its volume. To keep the volume, run: kubectl patch pv ${claim.volumeName} -p ${patch}`;
}

function unblockText(facts: Facts, member: MemberObservation): string {
  const { cluster, target, leader } = facts;
  const { name, pod } = member;
  if (cluster.spec.paused) return 'Set spec.paused to false: the operator then replaces the member.';
  if (leader === null) {
    const restored =
      pod?.containerRuns === true ? '' : ` It cannot start again on this claim: ${restoreInstructions(facts, member)}`;
    return `The operator replaces the member when there is a quorum again.${restored}`;
  }
  if (target === 1) return `Set spec.replicas to 3: the operator then copies the data and replaces ${name}.`;
  return 'The operator replaces such members one at a time, each on a new volume.';
}

/** See restoring.ts. */
function restoreInstructions(facts: Facts, { name, claim }: MemberObservation): string {
  if (isHandsOff(facts, name)) return 'remove the annotation quorate.io/maintenance, so that the operator can create a new one.';
  if (claim?.volume.kind === 'unknown')
    return 'allow the operator to get and patch persistentvolumes, so that it can create a new one.';
  return 'the operator creates a new one for the same volume.';
}
