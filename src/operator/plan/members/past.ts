/**
 * Determines to which cluster volumes belong: by labels on claims before any pod runs, and by the members' status afterwards (S5,
 * S6).
 */
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { ClaimObservation } from '../observation.ts';

export interface ForeignVolume {
  readonly member: string;
  readonly clusterId: string;
}

export interface OlderClaim {
  readonly claim: ClaimObservation;
  readonly because: string;
}

/** Volumes that belong to a cluster other than the expected one. Empty once status has an identity. */
export function foreignVolumes(facts: Facts): readonly ForeignVolume[] {
  if (facts.identity !== null) return [];
  return facts.observation.members.flatMap((member) => {
    // The member's own report is newer than the label, which the operator wrote after an earlier report.
    const clusterId = answerOf(member)?.clusterId ?? member.claim?.clusterId ?? null;
    return clusterId === null || clusterId === facts.expectedClusterId ? [] : [{ member: member.name, clusterId }];
  });
}

/** Whether data of the cluster that may be opened exists: a labelled claim or a member of a cluster. */
export function hasExistingData(facts: Facts): boolean {
  return facts.observation.members.some((member) => {
    const status = answerOf(member);
    return member.claim?.clusterId === facts.expectedClusterId || status?.clusterId === facts.expectedClusterId;
  });
}

/** Before status has an identity: claims without a pod whose data is older than the newest generation of the cluster. */
export function olderClaims({ identity, expectedClusterId, observation }: Facts): readonly OlderClaim[] {
  if (identity !== null) return [];
  const ours = observation.members.flatMap(({ name, pod, claim }) =>
    claim?.clusterId === expectedClusterId ? [{ name, pod, claim }] : [],
  );
  const newest = Math.max(...ours.map(({ claim }) => claim.generation));
  return ours
    .filter(({ pod, claim }) => pod === null && !claim.terminating && claim.generation < newest)
    .map(({ name, claim }) => {
      const because = `${name} belongs to generation ${claim.generation}, but the cluster was recovered and is at ${newest}: keep its volume, and recreate its claim`;
      return { claim, because };
    });
}

/**
 * `kubectl delete --cascade=orphan` leaves the StatefulSet or only its pods behind. They stay unchanged until the spec names
 * their cluster. The age of the StatefulSet is reliable because it is neither changed nor recreated, while its pods may restart.
 */
export function isUnmanaged(facts: Facts): boolean {
  if (foreignVolumes(facts).length === 0) return false;
  const { statefulSet, members } = facts.observation;
  const createdAtMs = Date.parse(facts.cluster.metadata.creationTimestamp ?? '');
  const isOlder = (ms: number | null): boolean => ms !== null && ms < createdAtMs;
  const hasPodsToRun = statefulSet !== null && statefulSet.state !== 'leaving' && statefulSet.replicas > 0;
  return (
    (hasPodsToRun && isOlder(statefulSet.createdAtMs)) ||
    members.some(({ pod }) => pod?.orphaned === true && isOlder(pod.createdAtMs))
  );
}
