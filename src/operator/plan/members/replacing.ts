/**
 * Steps before and after the removal of a member that is replaced (S9). A request is recorded with the id of its member, so that
 * it acts once. After the committed removal, its claim and pod are deleted, but its volume is kept. When the new member is a
 * caught-up voter, the old volume is released.
 */
import { ANNOTATIONS, REPLACE_REQUESTS_MAX } from '../../../api/storage-cluster.ts';
import { isMemberId } from '../../../base/ids.ts';
import type { MemberId } from '../../../base/ids.ts';
import { ordinalOf } from '../../render/names.ts';
import { memberInRequest, replaceRequestsOf } from '../annotations.ts';
import { countsForPeers, lossOf } from './evidence.ts';
import { olderGenerationOf } from './generation.ts';
import type { Facts } from '../facts.ts';
import { keepsIntactCopy } from './intact-copies.ts';
import { isHandsOff, maintenanceGate } from './maintenance.ts';
import { retainedVolumeOf } from '../volumes/retained-volumes.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';
import { missedChange } from '../volumes/unfit-volumes.ts';

/**
 * Names in the annotation of the StorageCluster are recorded in status with the id of their member before they are executed. If the
 * same annotation is applied again, for example from Git, it does not replace the new member.
 */
export function planRequests(facts: Facts): Proposal {
  const { leader, shard } = facts;
  if (leader === null) return NOTHING;
  const { members } = leader.replication.committedConfiguration;
  const idNamed = (name: string) => members.find((listed) => listed.name === name)?.id ?? null;
  const isListed = (id: string) => members.some((listed) => listed.id === id);
  const idRequested = (name: string) => replacedMember(facts, leader, name) ?? idNamed(name);
  const requests = replaceRequestsOf(shard);
  const accepted = shard.status.replaceRequests ?? [];
  const byName = requests
    .filter((request) => !isMemberId(memberInRequest(request)) && !accepted.some((known) => known.request === request))
    .map((request) => ({ request, memberId: idRequested(memberInRequest(request)) }));
  const added = byName.flatMap(({ request, memberId }) => (memberId === null ? [] : [{ request, memberId }]));
  const unknown = byName.filter(({ memberId }) => memberId === null).map(({ request }) => request);
  const repeated = accepted.filter(
    ({ request, memberId, withdrawn }) => withdrawn === true && requests.includes(request) && !isListed(memberId),
  );
  const blockedBy = [
    ...(unknown.length === 0 ? [] : [unknownRequest(unknown)]),
    ...repeated.map(({ request, memberId }) => repeatedRequest(request, memberId)),
  ];
  if (added.length === 0) return proposal({ blockedBy });
  const active = accepted.filter(({ request }) => requests.includes(request));
  if (active.length + added.length > REPLACE_REQUESTS_MAX) return proposal({ blockedBy: [...blockedBy, tooManyRequests()] });
  // The oldest orders are dropped first, but never one that is still in the annotation: it would be carried out again.
  const past = accepted.filter((known) => !active.includes(known)).reverse();
  const remembered = past.slice(0, REPLACE_REQUESTS_MAX - active.length - added.length).reverse();
  const because = `replacement requested: ${added.map(({ request, memberId }) => `${request} (${memberId})`).join(', ')}`;
  return proposal({
    steps: [{ type: 'accept-replacement', requests: [...remembered, ...active, ...added], because }],
    blockedBy,
  });
}

/**
 * The removed member of this name whose successor is not a voter yet. If a request by name arrives in the meantime, it refers to
 * the removed member and must not replace the successor.
 */
function replacedMember({ shard, observation }: Facts, leader: ConfirmedLeader, name: string): MemberId | null {
  const { members, removed } = leader.replication.committedConfiguration;
  if (members.some((listed) => listed.name === name && listed.role === 'voter')) return null;
  const kept = shard.status.retainedVolumes?.findLast(({ member }) => member === name)?.memberId ?? null;
  const id = kept ?? memberNamed(observation, name)?.claim?.memberId ?? null;
  return removed.find((removal) => removal.id === id)?.id ?? null;
}

/** Reports a request that was removed from the annotation and added again, instead of silently ignoring it. */
function repeatedRequest(request: string, memberId: string): Gate {
  const message = `${ANNOTATIONS.replace} contains ${request} again, but this request was already executed: it replaced ${memberId}.`;
  const [name = '', count = '1'] = request.split('@');
  const unblock = `To replace the current member, use ${name}@${(Number.parseInt(count, 10) || 1) + 1}; otherwise, remove the request.`;
  return gate('ReplaceRequest', null, message, unblock);
}

function unknownRequest(requests: readonly string[]): Gate {
  const message = `${ANNOTATIONS.replace} contains ${requests.join(', ')}, but the cluster has no such member.`;
  return gate('ReplaceRequest', null, message, 'Use a name or an ID from status.members, or remove it from the annotation.');
}

function tooManyRequests(): Gate {
  const message = `${ANNOTATIONS.replace} contains more than ${REPLACE_REQUESTS_MAX} requests.`;
  return gate('ReplaceRequest', null, message, 'Remove completed requests from the annotation.');
}

/**
 * Deletes claims and pods of replaced members, one at a time, once the committed configuration of a confirmed leader no longer
 * lists them.
 */
export function planReplacements(facts: Facts): Proposal {
  const { leader, configurationRecorded } = facts;
  if (leader === null || !configurationRecorded) return NOTHING;
  for (const member of facts.observation.members) {
    const because = replacementReason(facts, leader, member);
    if (because === null) continue;
    const { name } = member;
    if (isHandsOff(facts, name)) return proposal({ blockedBy: [maintenanceGate(name, 'its claim and pod would be recreated')] });
    const steps = replacementOf(facts, member, because, olderGenerationOf(facts, member) === null);
    if (steps.length > 0) return proposal({ steps, activity: { reason: 'Replacing', message: because } });
  }
  return NOTHING;
}

/** Why the claim is replaced; null if it is kept. Claims left behind by scaling in follow their own rules (S3, S4). */
export function replacementReason(facts: Facts, leader: ConfirmedLeader, member: MemberObservation): string | null {
  const { claim, name, ordinal, pod } = member;
  const { members, removed } = leader.replication.committedConfiguration;
  if (members.some((listed) => listed.name === name) || ordinal >= facts.target) return null;
  if (claim === null) {
    const id = answerOf(member)?.memberId ?? pod?.memberId;
    return removed.some((removal) => removal.id === id)
      ? `${name} was removed, and its claim is gone, so its pod is recreated`
      : null;
  }
  if (claim.ownedByOther) return null;
  if (claim.clusterId !== null && claim.clusterId !== facts.identity?.clusterId) return null;
  if (claim.terminating) return pod === null ? null : `the claim of ${name} is terminating and waits for its pod`;
  const older = olderGenerationOf(facts, member);
  if (older !== null) {
    return `${name} belongs to the older generation ${older}, so its volume is kept and its claim is recreated`;
  }
  const isRequested = pod?.replace === true || [...facts.replaceRequested].some((id) => id === claim.memberId);
  if (isRequested) return `${name} (${claim.memberId ?? ''}) was removed as requested, so its volume is replaced`;
  // The volume of a claim is only observed once the StatefulSet includes it.
  const isObserved = ordinal < (facts.observation.statefulSet?.replicas ?? 0);
  const moved = facts.volumeChange?.mayReplace === true ? facts.volumeChange.unfit.get(name) : undefined;
  const unfit = moved ?? missedChange(facts.observation, facts.configuration, member);
  if (isObserved && unfit !== null) return `${unfit}, so its claim is recreated`;
  const loss = countsForPeers(facts.observation, name) ? null : lossOf(member);
  return loss === null ? null : `${name} is not a member, and ${loss}, so its claim is recreated`;
}

/**
 * @param releases whether to release the volume once there is another complete copy; one of an older generation may contain lost
 * data (S5)
 */
function replacementOf(
  facts: Facts,
  { name, claim, pod }: MemberObservation,
  because: string,
  releases: boolean,
): readonly Step[] {
  const steps: Step[] = [];
  if (claim !== null && !claim.terminating) {
    const kept = retainedVolumeOf(facts, name, claim);
    if (kept !== null && releases) steps.push({ type: 'record-retained-volume', kept, because });
    const { volumeName } = claim;
    steps.push({ type: 'delete-claim', claim: claim.name, uid: claim.uid, volumeName, retainVolume: kept !== null, because });
  }
  if (pod !== null && !pod.terminating) steps.push({ type: 'delete-broken-pod', member: name, uid: pod.uid, because });
  return steps;
}

/** Releases volumes once the new member is a caught-up voter, or no member is needed in its place. */
export function planReleases(facts: Facts): Proposal {
  const { leader, configurationRecorded, cluster, shard } = facts;
  if (leader === null || !configurationRecorded) return NOTHING;
  // An old volume may have the only intact copy of a chunk (S26).
  if ((leader.status.objects?.chunksLackingCopies ?? 0) > 0) return NOTHING;
  if (!keepsIntactCopy(facts, leader, ({ ordinal }) => ordinal < facts.target)) return NOTHING;
  const steps = (shard.status.retainedVolumes ?? []).flatMap((kept): readonly Step[] => {
    const listed = leader.replication.committedConfiguration.members.find(({ name }) => name === kept.member);
    const isReplaced = listed?.role === 'voter' && listed.id !== kept.memberId && facts.caughtUp.has(listed.id);
    if (isReplaced) {
      const because = `${kept.member} is a caught-up voter again: volume ${kept.volume} is no longer needed`;
      return [{ type: 'release-volume', kept, keepForever: false, because }];
    }
    const claim = memberNamed(facts.observation, kept.member)?.claim;
    const isInUse = claim?.terminating === false && claim.volumeName === kept.volume;
    const isDesired = (ordinalOf(shard, kept.member) ?? 0) < facts.target;
    if (listed !== undefined || isDesired) return [];
    // A claim keeps its volume without our help.
    const keepForever = cluster.spec.storage.retention.whenScaled === 'Retain' && !isInUse;
    return [{ type: 'release-volume', kept, keepForever, because: `${kept.member} is no longer needed` }];
  });
  return proposal({ steps });
}
