/** Volumes that outlive their claims (S9), recorded in status until they are released. */
import type { RetainedVolume } from '../../../api/storage-cluster.ts';
import { isMemberId } from '../../../base/ids.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { ClaimObservation, MemberObservation } from '../observation.ts';

/** The volume on which this member ran, as recorded in status; null if none is recorded. */
export function recordedVolumeOf({ shard }: Facts, { id, name }: { id: MemberId; name: string }): RetainedVolume | null {
  return shard.status.retainedVolumes?.findLast((kept) => kept.member === name && kept.memberId === id) ?? null;
}

export function isRecorded({ shard }: Facts, volumeName: string): boolean {
  return shard.status.retainedVolumes?.some(({ volume }) => volume === volumeName) === true;
}

/**
 * Whether the member's claim was deleted and recreated, so that it has a new volume, to which no member has written. The recorded
 * volume, and a volume whose content a user chose, are never new.
 */
export function isOnNewVolume(facts: Facts, listed: { id: MemberId; name: string }, member: MemberObservation): boolean {
  const recorded = recordedVolumeOf(facts, listed);
  const { claim } = member;
  if (recorded === null || claim === null || claim.restored || claim.volumeName === recorded.volume) return false;
  return claim.clusterId === null && (answerOf(member)?.clusterId ?? null) === null;
}

/** The record to write before the volume's reclaim policy is set to Retain. */
export function retainedVolumeOf(
  { configuration }: Facts,
  member: string,
  { volumeName, volume, memberId }: ClaimObservation,
): RetainedVolume | null {
  if (volumeName === null || volume.kind === 'gone') return null;
  const id = memberId ?? configuration?.members.find(({ name }) => name === member)?.id ?? null;
  return { volume: volumeName, member, ...(id !== null && isMemberId(id) ? { memberId: id } : {}) };
}
