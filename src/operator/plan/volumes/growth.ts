/**
 * Volumes are expanded to `storage.size` regardless of the members' health, since growing may be the fix for a full disk. Claims
 * are patched if their class allows it. The StatefulSet is recreated around its running pods, because its claim template is
 * immutable, so new members start with the new size.
 */
import { unboundClaimDeletion } from './claims.ts';
import type { Facts } from '../facts.ts';
import { isHandsOff } from '../members/maintenance.ts';
import type { ClaimObservation, MemberObservation, StatefulSetObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';
import { isSmaller, newVolumeSize } from './volume-size.ts';

export function planClaimGrowth(facts: Facts): Proposal {
  const { size } = facts.cluster.spec.storage;
  const steps: Step[] = [];
  const blockedBy: Gate[] = [];
  const stuck: ClaimObservation[] = [];
  for (const { claim, name } of facts.observation.members) {
    if (claim === null || !mayGrow(facts, claim) || facts.volumeChange?.unfit.has(name) === true) continue;
    if (isSmaller(claim.requested, size)) {
      if (claim.growable === false) stuck.push(claim);
      else steps.push(growth(claim, size));
    } else if (isSmaller(claim.capacity, size)) blockedBy.push(resizing(facts, name, claim));
  }
  if (stuck.length > 0) blockedBy.push(notExpandable(stuck, size));
  return proposal({ steps, blockedBy });
}

/** Desired members whose volumes are smaller than `storage.size`. */
export function membersToGrow(facts: Facts): readonly MemberObservation[] {
  const { size } = facts.cluster.spec.storage;
  return facts.observation.members.filter(
    ({ claim, ordinal }) =>
      claim !== null &&
      ordinal < facts.target &&
      mayGrow(facts, claim) &&
      (isSmaller(claim.requested, size) || isSmaller(claim.capacity, size)),
  );
}

/** The claim belongs to the member and is bound: the API server rejects a resize of a claim without a volume. */
export function mayGrow(facts: Facts, claim: ClaimObservation): boolean {
  const isOurs = claim.clusterId === null || claim.clusterId === facts.expectedClusterId;
  return isOurs && !claim.terminating && claim.volumeName !== null;
}

function growth(claim: ClaimObservation, size: string): Step {
  const because = `storage.size is ${size}, the claim requests ${claim.requested ?? 'nothing'}`;
  return { type: 'grow-claim', claim: claim.name, uid: claim.uid, size, because };
}

function resizing({ cluster }: Facts, member: string, claim: ClaimObservation): Gate {
  const message = `The volume of ${member} has ${claim.capacity ?? ''} and must grow to ${claim.requested ?? ''}.`;
  const unblock = `Waiting for the storage driver. kubectl -n ${cluster.metadata.namespace} describe pvc ${claim.name} shows its progress, and whether the pod must be restarted.`;
  return gate('VolumeResize', member, message, unblock);
}

function notExpandable(claims: readonly ClaimObservation[], size: string): Gate {
  const names = claims.map(({ name }) => name).join(', ');
  const classes = [...new Set(claims.map(({ storageClassName }) => storageClassName ?? ''))].join(', ');
  const message = `${names} cannot grow to ${size}: StorageClass ${classes} does not allow volume expansion.`;
  const unblock = `If the size is a mistake, set spec.storage.size back. Otherwise, set allowVolumeExpansion on that class if its driver supports it, or replace the members one at a time (annotation quorate.io/replace): new volumes have the new size.`;
  return gate('VolumeExpansion', null, message, unblock);
}

/** Whether this size is above that of new volumes, and some have not grown beyond `storage.size`. Otherwise, their data may need it. */
export function isTakenBack({ cluster, observation }: Facts, requested: string | null): boolean {
  const { size } = cluster.spec.storage;
  const capacities = observation.members.flatMap(({ claim }) => claim?.capacity ?? []);
  return (
    isSmaller(newVolumeSize(observation), requested) &&
    (capacities.length === 0 || capacities.some((capacity) => !isSmaller(size, capacity)))
  );
}

/** A claim from an earlier template may wait forever for a volume of the mistaken size. It has no data, and gets created again. */
function planOversizedClaim(facts: Facts): Proposal {
  for (const { name, claim, pod } of facts.observation.members) {
    if (claim?.volumeName !== null || claim.fromTemplate !== true || claim.restored || claim.clusterId !== null) continue;
    if (!isTakenBack(facts, claim.requested) || isHandsOff(facts, name)) continue;
    const because = `${claim.name} waits for a volume of ${claim.requested ?? ''}, which is no longer the size in the spec`;
    const steps = unboundClaimDeletion({ name, claim, pod }, because);
    if (steps.length > 0) return proposal({ steps, activity: { reason: 'Starting', message: because } });
  }
  return NOTHING;
}

/** Only if the StatefulSet has no other difference: one change at a time. */
export function planTemplateGrowth(facts: Facts): Proposal {
  const { statefulSet, observation } = facts;
  const size = newVolumeSize(observation);
  if (statefulSet === null) return NOTHING;
  if (!isSmaller(statefulSet.claimSize, size) && !isTakenBack(facts, statefulSet.claimSize)) return planOversizedClaim(facts);
  return recreation(statefulSet, `volumes need ${size}, but new claims would request ${statefulSet.claimSize ?? ''}`);
}

export function recreation({ uid, resourceVersion }: StatefulSetObservation, reason: string): Proposal {
  const because = `${reason}, so the StatefulSet is recreated while its pods keep running`;
  return proposal({ steps: [{ type: 'recreate-stateful-set', uid, resourceVersion, because }] });
}
