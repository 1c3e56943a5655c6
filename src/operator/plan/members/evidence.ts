/**
 * Evidence that a member is permanently lost (S9). No answer and a pod that is not ready prove nothing, and the state of a volume
 * or Node proves nothing about a member that still participates.
 */
import type { NodeMember } from '../../../api/node-status.ts';
import type { MemberId } from '../../../base/ids.ts';
import { claimName } from '../../render/names.ts';
import { losesVolume } from '../volumes/claim-deletion.ts';
import { takesPart, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation, Observation } from '../observation.ts';

export interface Evidence {
  readonly because: string;
  /** Ids that count for the quorum margin; null for all caught-up members. */
  readonly countedOnly: ReadonlySet<MemberId> | null;
}

/** @param listed a member of the leader's committed configuration */
export function evidenceOfLoss(
  facts: Facts,
  leader: ConfirmedLeader,
  listed: NodeMember,
  member: MemberObservation | null,
): Evidence | null {
  const because =
    requestAgainst(facts, listed) ??
    (member === null
      ? null
      : (reportedByMember(facts, listed, member) ??
        volumeLost(facts, leader, listed, member) ??
        claimDeleted(facts, leader, member)));
  return because === null ? anotherVolume(facts, leader, listed) : { because, countedOnly: null };
}

function requestAgainst({ replaceRequested }: Facts, { name, id }: NodeMember): string | null {
  return replaceRequested.has(id) ? `the replacement of ${name} (${id}) was requested` : null;
}

/** Evidence reported by the member that uses this claim. */
function reportedByMember(facts: Facts, listed: NodeMember, member: MemberObservation): string | null {
  const status = member.pod?.terminating === false ? answerOf(member) : null;
  if (status === null || foreignClusterOf(facts, member) !== null) return null;
  if (status.memberId !== listed.id) return `${listed.name} reports ID ${status.memberId}, so ${listed.id} has lost its volume`;
  if (status.halt?.needsReplacement === true) return `${listed.name} (${listed.id}) asks to be replaced: ${status.halt.message}`;
  return null;
}

/**
 * The other cluster that answered instead of this member. The address of the pod may belong to a namesake in another namespace by now,
 * so this proves nothing.
 */
export function foreignClusterOf({ identity }: Facts, member: MemberObservation): string | null {
  const clusterId = answerOf(member)?.clusterId ?? null;
  return identity === null || clusterId === identity.clusterId ? null : clusterId;
}

function volumeLost(facts: Facts, leader: ConfirmedLeader, listed: NodeMember, member: MemberObservation): string | null {
  const loss = lossOf(member);
  if (loss === null || takesPart(member) || countsForPeers(facts.observation, listed.name)) return null;
  return listed.id === leader.member.id ? null : `${listed.name} (${listed.id}) cannot come back: ${loss}`;
}

/** The member participates, but will lose its volume with its pod. A single voter is kept: no other member has the data. */
function claimDeleted(facts: Facts, leader: ConfirmedLeader, member: MemberObservation): string | null {
  if (!losesVolume(facts, member) || votersOf(leader.replication.committedConfiguration).length === 1) return null;
  return `claim ${claimName(member.name)} of ${member.name} was deleted, so it cannot start again once its pod stops`;
}

/** Why the data on the volume of its claim is permanently lost. */
export function lossOf({ claim }: MemberObservation): string | null {
  if (claim === null) return null;
  if (claim.volume.kind === 'gone') return `volume ${claim.volumeName ?? ''} of claim ${claim.name} is gone`;
  return claim.volume.kind === 'present' ? claim.volume.unreachable : null;
}

/**
 * Whether an answering leader, confirmed or not, has recently received messages from this member. If no leader answers, this is
 * false.
 */
export function countsForPeers(observation: Observation, name: string): boolean {
  return observation.members.some((peer) => {
    const replication = peer.name === name ? null : (answerOf(peer)?.replication ?? null);
    const id = replication?.configuration.members.find((listed) => listed.name === name)?.id;
    return replication?.role === 'leader' && replication.progress.some((progress) => progress.id === id && progress.active);
  });
}

/**
 * S12: the member runs on a different volume than the one recorded in status, so on an old copy. This does not apply if all
 * members changed at once (the whole cluster was moved). Only members on their recorded volume count for the quorum margin.
 */
function anotherVolume(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): Evidence | null {
  const { members } = leader.replication.committedConfiguration;
  const changed = new Set(members.filter(({ id, name }) => hasOtherVolume(facts, name, id)).map(({ id }) => id));
  if (!changed.has(listed.id) || changed.size === members.length) return null;
  const countedOnly = new Set([...facts.caughtUp].filter((id) => !changed.has(id)));
  return { because: `${listed.name} (${listed.id}) does not run on the volume that it wrote to`, countedOnly };
}

function hasOtherVolume(facts: Facts, name: string, id: MemberId): boolean {
  const member = memberNamed(facts.observation, name);
  if (member === null || answerOf(member)?.memberId !== id || member.claim?.volume.kind !== 'present') return false;
  const remembered = recordedVolumeUid(facts, name, id);
  return remembered !== null && remembered !== member.claim.volume.uid;
}

/** UID of the volume that status recorded for this member id. */
export function recordedVolumeUid({ shard }: Facts, name: string, id: MemberId): string | null {
  const remembered = shard.status.members?.find((member) => member.name === name && member.memberId === id);
  return remembered?.volumeUid ?? null;
}

/** UID of the volume to record: the first that this member used, unless all members changed theirs at once. */
export function volumeUidToRecord(facts: Facts, member: MemberObservation, id: MemberId): string | null {
  const remembered = recordedVolumeUid(facts, member.name, id);
  const { claim } = member;
  // An outdated cache can show the claim of the previous member next to the answer of the new one.
  const isOwn = claim?.terminating === false && (claim.memberId ?? id) === id && answerOf(member)?.memberId === id;
  const seen = isOwn && claim.volume.kind === 'present' ? claim.volume.uid : null;
  if (remembered === null || seen === null) return remembered ?? seen;
  const listed = facts.leader?.replication.committedConfiguration.members ?? [];
  const allMoved = listed.length > 0 && listed.every((other) => hasOtherVolume(facts, other.name, other.id));
  return allMoved ? seen : remembered;
}
