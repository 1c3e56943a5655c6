/**
 * Each pod of an archiver or a link gets a new scratch volume, which nobody needs afterwards. With a StorageClass that retains
 * volumes, every restart would leave one behind. So these volumes get the reclaim policy Delete.
 */
import { PROVISIONED_BY } from '../api/constants.ts';
import type { KubernetesApi } from '../system/kubernetes/api.ts';
import type { Pod } from '../system/kubernetes/objects.ts';
import { CLAIMS, VOLUMES } from '../system/kubernetes/resources.ts';
import type { WorkOutcome } from '../system/kubernetes/work-queue.ts';
import { findVolume } from './execute/reclaim-policy.ts';
import { CLAIM_TEMPLATE } from './render/names.ts';

const UNBOUND_REQUEUE_MS = 2000;

/** The scratch volume has the name of a member's volume, which no volume of the user can have. */
export function hasScratchClaim({ spec }: Pod): boolean {
  return spec?.volumes?.some(({ name, ephemeral }) => name === CLAIM_TEMPLATE && ephemeral !== undefined) === true;
}

/** @param pod null if it is gone */
export async function makeScratchDisposable(api: KubernetesApi, pod: Pod | null, signal: AbortSignal): Promise<WorkOutcome> {
  if (pod === null) return { requeueAfterMs: null };
  const { namespace = '', name, uid } = pod.metadata;
  const claim = await api.find(CLAIMS, { namespace, name: `${name}-${CLAIM_TEMPLATE}` }, { signal });
  const isOfPod = claim?.metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
  if (!isOfPod || claim.spec?.volumeName === undefined) return { requeueAfterMs: UNBOUND_REQUEUE_MS };
  const volume = await findVolume(api, claim.spec.volumeName, signal);
  if (volume?.spec?.persistentVolumeReclaimPolicy !== 'Retain' || volume.spec.claimRef?.uid !== claim.metadata.uid)
    return { requeueAfterMs: null };
  // A volume that existed before the claim belongs to an administrator.
  const { annotations, creationTimestamp = '' } = volume.metadata;
  const isNew = Date.parse(creationTimestamp) >= Date.parse(claim.metadata.creationTimestamp ?? '');
  if (isNew && annotations?.[PROVISIONED_BY] !== undefined) {
    const patch = { metadata: { uid: volume.metadata.uid }, spec: { persistentVolumeReclaimPolicy: 'Delete' } };
    await api.mergePatch(VOLUMES, { namespace: null, name: volume.metadata.name }, patch, { signal });
  }
  return { requeueAfterMs: null };
}
