/**
 * While the cluster exists and `storage.retention.whenDeleted` is Retain, the volumes of its members have the reclaim policy
 * Retain. So Kubernetes doesn't delete the data when somebody deletes a claim and its pod at the same time, before the operator
 * can react (S9). The volumes get their original policy back when their member is removed, or some time after the cluster
 * is deleted (released-volumes.ts). Volumes that have the policy Retain anyway are recorded in status, too: only status knows on which
 * volume a member ran after its claim is gone.
 */
import { LABELS } from '../../../api/constants.ts';
import { hasLabels, volumeLabels } from '../../render/volume-labels.ts';
import type { Facts } from '../facts.ts';
import { isRecorded, retainedVolumeOf } from './retained-volumes.ts';
import { memberNamed } from '../observation.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';

export function protectsVolumes({ cluster }: Facts): boolean {
  return cluster.spec.storage.retention.whenDeleted === 'Retain';
}

/** After `whenDeleted` was changed to Delete. Also while the cluster hibernates: it is often deleted next. */
export function planUnprotection(facts: Facts): Proposal {
  if (protectsVolumes(facts)) return NOTHING;
  // A deleted predecessor has kept these.
  const adopted = facts.observation.members.flatMap(({ name, claim }) => {
    const isKept = claim?.volume.kind === 'present' && claim.volume.labels?.[LABELS.keptFor] !== undefined;
    return isKept && !isRecorded(facts, claim.volumeName ?? '') ? (retainedVolumeOf(facts, name, claim) ?? []) : [];
  });
  const steps = [...(facts.shard.status.retainedVolumes ?? []), ...adopted].flatMap((kept): readonly Step[] => {
    const listed = facts.configuration?.members.some(({ id, name }) => name === kept.member && id === kept.memberId);
    const claim = memberNamed(facts.observation, kept.member)?.claim;
    if (listed !== true || claim?.terminating !== false || claim.volumeName !== kept.volume) return [];
    const because = `${kept.member} runs on volume ${kept.volume}, and storage.retention.whenDeleted is Delete`;
    return [{ type: 'release-volume', kept, keepForever: false, because }];
  });
  return proposal({ steps });
}

export function planProtection(facts: Facts): Proposal {
  // Volumes of an older generation are kept permanently (generation.ts): with a record, they would be released later.
  const isRecovered = facts.leader === null && facts.observation.leader !== null;
  if (!protectsVolumes(facts) || isRecovered) return proposal({});
  const members = facts.configuration?.members ?? [];
  const steps = members.flatMap(({ id, name }): readonly Step[] => {
    const claim = memberNamed(facts.observation, name)?.claim ?? null;
    if (claim === null || claim.terminating || claim.memberId !== id) return [];
    if (claim.volume.kind !== 'present') return [];
    const kept = retainedVolumeOf(facts, name, claim);
    if (kept === null) return [];
    const { reclaimPolicy, labels } = claim.volume;
    const isProtected = reclaimPolicy === 'Retain' && (labels === undefined || hasLabels(labels, volumeLabels(facts.shard)));
    const because = `${name} uses volume ${kept.volume}, which must be kept if its claim is deleted`;
    return [
      ...(isRecorded(facts, kept.volume) ? [] : [{ type: 'record-retained-volume', kept, because } as const]),
      ...(isProtected ? [] : [{ type: 'protect-volume', volumeName: kept.volume, because } as const]),
    ];
  });
  return proposal({ steps });
}
