/**
 * Gives bound claims `storage.volumeAttributesClassName`, which their driver applies without a copy. The claim template only gets it
 * once a volume has it, because a mistyped name would keep new members from getting a volume.
 */
import { awaitsSpareChange } from './disk-changes.ts';
import type { Facts } from '../facts.ts';
import { mayGrow, recreation } from './growth.ts';
import type { ClaimObservation } from '../observation.ts';
import { outdatedMembers } from '../rollout/outdated.ts';
import { gate, joined, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

export function planVolumeAttributes(facts: Facts, nowMs: number): Proposal {
  const { cluster, observation, target, volumeChange } = facts;
  const className = cluster.spec.storage.volumeAttributesClassName;
  const proposals = observation.members.map(({ name, ordinal, claim }) => {
    if (claim === null || claim.capacity === null || !mayGrow(facts, claim)) return NOTHING;
    if (className === undefined) return planWithdrawal(claim);
    // The class may be for the driver of the next volume.
    if (ordinal >= target || volumeChange?.unfit.has(name) === true) return NOTHING;
    const { asked, current, progress = 'not started' } = claim.attributesClass ?? {};
    if (asked === className && current === className) return NOTHING;
    const waits = asked !== className && awaitsSpareChange(cluster, nowMs);
    const message = `The volume of ${name} does not have the VolumeAttributesClass ${className} yet (${progress}).`;
    const unblock = waits
      ? "Some disks allow only four changes a day, and the last one is reserved for autoscaling. Wait, or raise spec.storage.size to autoscaling's bound."
      : `Waiting for the storage driver. Check that the class exists, and see kubectl -n ${cluster.metadata.namespace} describe pvc ${claim.name}.`;
    const because = `storage.volumeAttributesClassName is ${className}`;
    return proposal({
      steps:
        asked === className || waits ? [] : [{ type: 'modify-claim', claim: claim.name, uid: claim.uid, className, because }],
      blockedBy: [gate('VolumeAttributes', name, message, unblock)],
    });
  });
  return joined(proposals);
}

/** Otherwise, the driver would apply the class whenever somebody creates it. A request that a user put into the claim stays. */
function planWithdrawal({ name, uid, attributesClass }: ClaimObservation): Proposal {
  const { asked, current, progress, ours } = attributesClass ?? {};
  if (asked === undefined || asked !== ours || asked === current || progress === 'InProgress') return NOTHING;
  const because = `storage.volumeAttributesClassName was removed before the volume got the class ${asked}`;
  return proposal({ steps: [{ type: 'modify-claim', claim: name, uid, className: current ?? null, because }] });
}

/** The class of the spec, if a volume of the kind that new members get already has it. */
export function provenAttributesClass({ cluster, observation, volumeChange }: Facts): string | undefined {
  const { storageClassName, volumeAttributesClassName: className } = cluster.spec.storage;
  const isProven = observation.members.some(({ claim }) => {
    if (claim === null || claim.attributesClass?.current !== className) return false;
    const own = claim.storageClassName ?? '';
    return storageClassName === undefined ? volumeChange?.record.formerClasses.includes(own) !== true : own === storageClassName;
  });
  return isProven ? className : undefined;
}

/** A volume that is created with its class copies the data at full speed, and has used none of its changes. Null if the template fits. */
export function planTemplateAttributes(facts: Facts): Proposal | null {
  const { statefulSet, cluster } = facts;
  const [className, stored] = [cluster.spec.storage.volumeAttributesClassName, statefulSet?.claimAttributesClass];
  if (statefulSet === null || stored === className) return null;
  if (stored !== undefined) return recreation(statefulSet, `new claims must not have the VolumeAttributesClass ${stored}`);
  // This isn't urgent, so it doesn't disturb a rollout.
  const isQuiet = statefulSet.rolledBack === null && outdatedMembers(facts)?.length === 0;
  if (!isQuiet || provenAttributesClass(facts) === undefined) return null;
  return recreation(statefulSet, `new claims should have the VolumeAttributesClass ${className}`);
}
