/**
 * Restores the volumes of members whose claims were deleted, if there is no quorum that could replace them (S9). Kubernetes
 * doesn't start containers on a claim that is being deleted. Therefore the operator deletes the pod, which lets Kubernetes delete
 * the claim. The volume stays, because its reclaim policy is Retain. With a new claim for it, the member starts with its data.
 *
 * The StatefulSet is deleted first, without its pods, because it would create an empty claim as soon as the old one is gone. It
 * is created again when all members have been restored, or when a member with an intact volume needs it for its pod: a claim may
 * stay for as long as something else uses it, and a new one may be rejected.
 */
import type { RetainedVolume } from '../../../api/storage-cluster.ts';
import type { NodeMember } from '../../../api/node-status.ts';
import { losesVolume } from './claim-deletion.ts';
import { countsForPeers } from '../members/evidence.ts';
import { quorumOf, takesPart, votersOf } from '../facts.ts';
import type { Facts, Identity } from '../facts.ts';
import { isOnNewVolume, isRecorded, retainedVolumeOf, recordedVolumeOf } from './retained-volumes.ts';
import { isHandsOff } from '../members/maintenance.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ClaimObservation, MemberObservation, PodObservation } from '../observation.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';

/**
 * A pod that still exists this long after its grace period is probably on a lost machine. The operator does not wait for it, because the
 * other members need the StatefulSet.
 */
export const POD_TERMINATION_MS = 60_000;

/** How long a pod with an intact volume may take to start, for example after a drain, before claims are restored instead. */
export const POD_START_MS = 120_000;

interface Restoration {
  readonly member: MemberObservation;
  readonly kept: RetainedVolume;
}

/** Null if no member has to be restored. Otherwise, nothing else may write the StatefulSet. */
export function planRestoring(facts: Facts, nowMs: number): Proposal | null {
  const { identity, observation } = facts;
  const restorations = restorationsOf(facts, nowMs);
  if (identity === null || restorations.length === 0) return null;
  const names = restorations.map(({ member }) => member.name).join(', ');
  const because = `there is no quorum, and claims were deleted (${names}), so new claims are created for the same volumes`;
  const awaited = awaitedOf(facts, restorations);
  const message = awaited.length === 0 ? because : `${because}; waiting for ${awaited.join(', ')}`;
  const activity = { reason: 'Starting' as const, message };
  const { statefulSet } = observation;
  if (statefulSet === null || statefulSet.replicas === 0)
    return proposal({ steps: restorations.flatMap((restoration) => restoring(facts, identity, restoration, because)), activity });
  const { uid, resourceVersion, state } = statefulSet;
  return proposal({
    steps: state === 'leaving' ? [] : [{ type: 'recreate-stateful-set', uid, resourceVersion, because }],
    activity,
  });
}

/** Deletions that the next steps wait for. */
function awaitedOf({ observation }: Facts, restorations: readonly Restoration[]): readonly string[] {
  if (observation.statefulSet?.state === 'leaving') return ['the StatefulSet to be deleted'];
  return restorations.flatMap(({ member: { name, pod, claim } }) => {
    if (pod?.terminating === true) return [`pod ${name} to terminate`];
    return pod === null && claim?.terminating === true ? [`claim ${claim.name} to be deleted`] : [];
  });
}

function restorationsOf(facts: Facts, nowMs: number): readonly Restoration[] {
  const { observation, configuration } = facts;
  // With a leader of any generation, members are replaced instead.
  if (observation.leader !== null || configuration === null || observation.statefulSet?.state === 'taken') return [];
  const voters = votersOf(configuration);
  const members = voters.map(({ name }) => memberNamed(observation, name));
  // The quorum is not lost: its members elect a leader.
  if (members.filter((member) => member !== null && takesPart(member)).length >= quorumOf(voters.length)) return [];
  if (voters.some((listed, position) => isRestarting(facts, listed, members[position] ?? null, nowMs))) return [];
  return voters.flatMap((listed, position) => {
    const member = members[position] ?? null;
    if (member === null || isStuck(member.pod, nowMs) || isHandsOff(facts, member.name)) return [];
    const kept = volumeToRestore(facts, listed, member);
    return kept === null ? [] : [{ member, kept }];
  });
}

/** Its volume is intact, and its pod is being replaced or started, for which it may need the StatefulSet. */
function isRestarting(
  facts: Facts,
  listed: Pick<NodeMember, 'id' | 'name'>,
  member: MemberObservation | null,
  nowMs: number,
): boolean {
  if (member === null || !hasIntactVolume(facts, listed, member)) return false;
  const { pod } = member;
  if (pod === null) return true;
  if (pod.terminating) return !isStuck(pod, nowMs);
  // One that answers and does not take part needs a leader first.
  if (answerOf(member) !== null || pod.problem?.kind === 'crashing' || pod.problem?.kind === 'failed') return false;
  const sinceMs = pod.notReadySinceMs ?? pod.createdAtMs;
  return sinceMs !== null && nowMs - sinceMs < POD_START_MS;
}

function hasIntactVolume(facts: Facts, listed: Pick<NodeMember, 'id' | 'name'>, member: MemberObservation): boolean {
  const { claim } = member;
  if (claim === null || claim.terminating || claim.volumeName === null || isOnNewVolume(facts, listed, member)) return false;
  return claim.volume.kind !== 'gone' && (claim.volume.kind === 'unknown' || claim.volume.unreachable === null);
}

function isStuck(pod: PodObservation | null, nowMs: number): boolean {
  return pod !== null && pod.deletionMs !== null && nowMs - pod.deletionMs >= POD_TERMINATION_MS;
}

/** The volume on which the member ran; null if the member still has it or may be running, and if the volume is unknown. */
function volumeToRestore(
  facts: Facts,
  listed: Pick<NodeMember, 'id' | 'name'>,
  member: MemberObservation,
): RetainedVolume | null {
  const { claim } = member;
  if (claim === null) return recordedVolumeOf(facts, listed);
  if (isOnNewVolume(facts, listed, member)) return isEmpty(member, claim) ? recordedVolumeOf(facts, listed) : null;
  const isKept = claim.volume.kind === 'present' && claim.volume.reclaimPolicy === 'Retain';
  if (!claim.terminating || !isKept || mayServe(facts, member)) return null;
  return retainedVolumeOf(facts, listed.name, claim);
}

/** A new volume is deleted only if it certainly has no data: it does not exist yet, or its member reports that it is empty. */
function isEmpty(member: MemberObservation, { terminating, volumeName }: ClaimObservation): boolean {
  return terminating || volumeName === null || answerOf(member) !== null;
}

function mayServe({ observation }: Facts, member: MemberObservation): boolean {
  return member.pod?.containerRuns === true || answerOf(member) !== null || countsForPeers(observation, member.name);
}

function restoring(facts: Facts, { clusterId }: Identity, { member, kept }: Restoration, because: string): readonly Step[] {
  const { name, claim, pod } = member;
  if (claim === null) return [{ type: 'restore-claim', kept, clusterId, because }];
  const steps: Step[] = [];
  // When the claim is gone, only status knows the volume. For members with a pod, claim-deletion.ts records it.
  if (!isRecorded(facts, kept.volume) && !losesVolume(facts, member))
    steps.push({ type: 'record-retained-volume', kept, because });
  if (!claim.terminating) {
    const { uid, volumeName } = claim;
    steps.push({ type: 'delete-claim', claim: claim.name, uid, volumeName, retainVolume: false, because });
  }
  if (pod !== null && !pod.terminating) steps.push({ type: 'delete-broken-pod', member: name, uid: pod.uid, because });
  return steps;
}
