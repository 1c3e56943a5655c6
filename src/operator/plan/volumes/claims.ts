/**
 * Volumes (S4, S5): labels on each claim show which cluster and member wrote to it, so retained volumes are recognized before a
 * pod opens them. `whenDeleted: Delete` sets an owner reference; `whenScaled: Delete` deletes a claim by UID after the committed
 * removal of its member.
 */
import type { Facts } from '../facts.ts';
import { keepsIntactCopy } from '../members/intact-copies.ts';
import { answerOf } from '../observation.ts';
import type { ClaimObservation, MemberObservation } from '../observation.ts';
import { foreignVolumes, hasExistingData, olderClaims } from '../members/past.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';

export function planClaims(facts: Facts): Proposal {
  const steps = facts.observation.members.flatMap((member): readonly Step[] => {
    const { claim } = member;
    if (claim === null || claim.terminating) return [];
    if (mayBeDeleted(facts, member, claim)) return [deletion(facts, claim, member.name)];
    return labelsAndOwner(facts, member, claim);
  });
  return proposal({ steps });
}

/** While paused: after `whenDeleted` was set back to Retain, deleting the resource must not delete the volumes. */
export function planRetainedClaims({ cluster, observation }: Facts): Proposal {
  if (cluster.spec.storage.retention.whenDeleted !== 'Retain') return NOTHING;
  const because = 'storage.retention.whenDeleted is Retain';
  const steps = observation.members.flatMap(({ claim }): readonly Step[] => {
    if (claim === null || claim.terminating || !claim.owned) return [];
    const { name, uid, clusterId, memberId, generation } = claim;
    return [{ type: 'apply-claim', claim: name, uid, clusterId, memberId, generation, owned: false, because }];
  });
  return proposal({ steps });
}

/**
 * Before the cluster exists, claims of an earlier attempt may wait for a volume of another class. They are empty, and a
 * StatefulSet would reuse them, so they are deleted with the pods that wait for them, but never while any claim may hold data of
 * a cluster (S5).
 */
export function planClaimsOfAnotherClass(facts: Facts): Proposal {
  const isNew = facts.identity === null && facts.shard.adoptClusterId === undefined;
  if (!isNew || hasExistingData(facts) || foreignVolumes(facts).length > 0) return NOTHING;
  for (const { name, claim, pod } of facts.observation.members) {
    if (claim === null || claim.volumeName !== null || claim.restored || !hasWrongClass(facts, claim)) continue;
    const because = `${claim.name} waits for a volume of StorageClass ${claim.storageClassName ?? ''}, which is no longer the one in the spec`;
    const steps = unboundClaimDeletion({ name, claim, pod }, because);
    if (steps.length > 0) return proposal({ steps, activity: { reason: 'Starting', message: because } });
  }
  return NOTHING;
}

/** Deletes a claim that has no volume, and the pod that waits for it. The StatefulSet creates both again. */
export function unboundClaimDeletion(
  { name, claim, pod }: Pick<MemberObservation, 'name' | 'pod'> & { readonly claim: ClaimObservation },
  because: string,
): readonly Step[] {
  const steps: Step[] = [];
  if (!claim.terminating)
    steps.push({ type: 'delete-claim', claim: claim.name, uid: claim.uid, volumeName: null, retainVolume: false, because });
  if (pod !== null && !pod.terminating) steps.push({ type: 'delete-broken-pod', member: name, uid: pod.uid, because });
  return steps;
}

/**
 * After a recovery, the claims of members that were not replaced yet still have data of the old generation. If the resource is deleted
 * and created again, these members could form a quorum and serve that data before the recovered one starts (S5). So their claims are
 * replaced before any pod starts.
 */
export function planOlderClaims(facts: Facts): Proposal {
  const steps = olderClaims(facts).map(({ claim, because }): Step => {
    const { name, uid, volumeName } = claim;
    return { type: 'delete-claim', claim: name, uid, volumeName, retainVolume: true, because };
  });
  const [first] = steps;
  return first === undefined ? NOTHING : proposal({ steps, activity: { reason: 'Starting', message: first.because } });
}

/** Without a class in the spec, Kubernetes chooses one: then only a class that does not exist is an error. */
function hasWrongClass({ cluster }: Facts, { storageClassName, classMissing }: ClaimObservation): boolean {
  const wanted = cluster.spec.storage.storageClassName;
  return wanted === undefined ? classMissing : wanted !== storageClassName;
}

function labelsAndOwner(facts: Facts, member: MemberObservation, claim: ClaimObservation): readonly Step[] {
  const { identity, cluster } = facts;
  const status = answerOf(member);
  const isOurs =
    identity !== null && status !== null && member.pod?.terminating === false && status.clusterId === identity.clusterId;
  const clusterId = isOurs ? status.clusterId : claim.clusterId;
  // A claim that will be given up keeps its label, whichever member uses it meanwhile (S9).
  const isRequested = [...facts.replaceRequested].some((id) => id === claim.memberId);
  const memberId = isOurs && !isRequested ? status.memberId : claim.memberId;
  const generation = (isOurs ? status.generation?.number : null) ?? claim.generation;
  const isForeign = clusterId !== null && clusterId !== facts.expectedClusterId;
  const owned = cluster.spec.storage.retention.whenDeleted === 'Delete' && !isForeign && !claim.ownedByOther;
  const isLabelled =
    claim.labelled && clusterId === claim.clusterId && memberId === claim.memberId && generation === claim.generation;
  if (isLabelled && owned === claim.owned) return [];
  const because =
    owned === claim.owned ? `${member.name} uses this volume` : `storage.retention.whenDeleted is ${owned ? 'Delete' : 'Retain'}`;
  return [{ type: 'apply-claim', claim: claim.name, uid: claim.uid, clusterId, memberId, generation, owned, because }];
}

function mayBeDeleted(facts: Facts, member: MemberObservation, claim: ClaimObservation): boolean {
  const { cluster, leader, configurationRecorded, statefulSet, target, identity } = facts;
  const isExtra = isExtraMember(facts, member.name);
  if ((cluster.spec.storage.retention.whenScaled !== 'Delete' && !isExtra) || cluster.spec.hibernate) return false;
  if (leader === null || !configurationRecorded || statefulSet === null || identity === null) return false;
  if (member.ordinal < Math.max(target, statefulSet.replicas) || member.pod !== null) return false;
  if (claim.clusterId !== null && claim.clusterId !== identity.clusterId) return false;
  if (!keepsIntactCopy(facts, leader, ({ ordinal }) => ordinal < target)) return false;
  // No member has used it: the user may have created it for the next scale-out.
  if (claim.memberId === null && !isExtra) return false;
  return !leader.replication.committedConfiguration.members.some(({ id, name }) => id === claim.memberId || name === member.name);
}

function isExtraMember({ shard }: Facts, name: string): boolean {
  return shard.status.volumeChange?.extraMember === name;
}

function deletion(facts: Facts, claim: ClaimObservation, member: string): Step {
  return {
    type: 'delete-claim',
    claim: claim.name,
    uid: claim.uid,
    volumeName: claim.volumeName,
    retainVolume: false,
    because: isExtraMember(facts, member)
      ? `${member} was only needed while the others moved to new volumes`
      : `the removal of ${member} is committed and storage.retention.whenScaled is Delete`,
  };
}
