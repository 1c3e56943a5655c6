/**
 * Gives bound claims `storage.volumeAttributesClassName`, which their driver applies without a copy. It is not in the claim template,
 * where a mistyped name would keep new members from getting a volume.
 */
import type { Facts } from './facts.ts';
import { mayGrow } from './growth.ts';
import { gate, joined, NOTHING, proposal } from './proposal.ts';
import type { Proposal } from './proposal.ts';

export function planVolumeAttributes(facts: Facts): Proposal {
  const { cluster, observation, target, volumeChange } = facts;
  const className = cluster.spec.storage.volumeAttributesClassName;
  if (className === undefined) return NOTHING;
  const proposals = observation.members.map(({ name, ordinal, claim }) => {
    if (claim === null || claim.capacity === null || ordinal >= target || !mayGrow(facts, claim)) return NOTHING;
    // The class may be for the driver of the next volume.
    if (volumeChange?.unfit.has(name) === true) return NOTHING;
    const { asked, current, progress = 'not started' } = claim.attributesClass ?? {};
    if (asked === className && current === className) return NOTHING;
    const message = `The volume of ${name} does not have the VolumeAttributesClass ${className} yet (${progress}).`;
    const unblock = `Waiting for the storage driver. Check that the class exists, and see kubectl -n ${cluster.metadata.namespace} describe pvc ${claim.name}.`;
    const because = `storage.volumeAttributesClassName is ${className}`;
    return proposal({
      steps: asked === className ? [] : [{ type: 'modify-claim', claim: claim.name, uid: claim.uid, className, because }],
      blockedBy: [gate('VolumeAttributes', name, message, unblock)],
    });
  });
  return joined(proposals);
}
