/**
 * Keeps volumes beyond their claims, and gives them back (S9). An annotation on a kept volume has its original reclaim policy. It is
 * written in the same call as the policy Retain, so it depends on no other object.
 */
import { ANNOTATIONS, LABELS } from '../../api/storage-cluster.ts';
import type { RetainedVolume, StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { PersistentVolume } from '../../system/kubernetes/objects.ts';
import { VOLUMES } from '../../system/kubernetes/resources.ts';
import { unlessForbidden } from '../observe/volumes.ts';
import { claimName } from '../render/names.ts';
import { hasLabels, NO_VOLUME_LABELS, volumeLabels } from '../render/volume-labels.ts';
import type { Shard } from '../shard.ts';

const KEEP = 'Retain';

interface Keeping {
  readonly policy: string;
  readonly original: string | null;
  /** Null if the operator has no further interest in the volume. */
  readonly keptFor: Shard | null;
}

/**
 * Sets the reclaim policy to Retain, so that the volume outlives its claim. Returns false if the volume no longer exists.
 * @param keptFor null: for good. The original policy is forgotten, so that it is never restored
 */
export async function retainVolume(
  api: KubernetesApi,
  name: string,
  keptFor: Shard | null,
  signal: AbortSignal,
): Promise<boolean> {
  const volume = await api.find(VOLUMES, { namespace: null, name }, { signal });
  if (volume === null) return false;
  const original = policyOf(volume) === KEEP ? originalOf(volume) : policyOf(volume);
  await change(api, volume, { policy: KEEP, original: keptFor && original, keptFor }, signal);
  return true;
}

/** Restores the original reclaim policy, so that Kubernetes deletes the volume if it would have been deleted with the claim. */
export async function restoreReclaimPolicy(
  api: KubernetesApi,
  cluster: StorageCluster,
  { volume: name, member }: Pick<RetainedVolume, 'volume' | 'member'>,
  signal: AbortSignal,
): Promise<void> {
  const volume = await findVolume(api, name, signal);
  // If another claim uses the volume now, its new user chooses the policy.
  if (volume === null || (volume.status?.phase === 'Bound' && !isOfMember(volume, cluster, member))) return;
  await giveBack(api, volume, signal);
}

/** @param resourceVersion for a decision that only holds as long as the volume is unchanged */
export function giveBack(
  api: KubernetesApi,
  volume: PersistentVolume,
  signal: AbortSignal,
  resourceVersion?: string,
): Promise<void> {
  const policy = originalOf(volume) ?? policyOf(volume);
  return change(api, volume, { policy, original: null, keptFor: null }, signal, resourceVersion);
}

/** A cluster that has been hibernated or paused since before release 0.7.0 has kept volumes without labels. */
export async function labelKeptVolumes(api: KubernetesApi, shard: Shard, signal: AbortSignal): Promise<void> {
  for (const { volume: name, member } of shard.status.retainedVolumes ?? []) {
    const volume = await findVolume(api, name, signal);
    if (volume === null || volume.metadata.labels?.[LABELS.keptFor] !== undefined) continue;
    const original = originalOf(volume);
    if (original === null || !isOfMember(volume, shard.cluster, member)) continue;
    const keeping = { policy: policyOf(volume), original, keptFor: shard };
    await change(api, volume, keeping, signal, volume.metadata.resourceVersion);
  }
}

export function isOfMember({ spec }: PersistentVolume, { metadata }: StorageCluster, member: string): boolean {
  return spec?.claimRef?.namespace === metadata.namespace && spec.claimRef.name === claimName(member);
}

/** An operator without cluster-wide permissions has changed no volume. If it has lost them since, the volume is kept. */
export function findVolume(api: KubernetesApi, name: string, signal: AbortSignal): Promise<PersistentVolume | null> {
  return unlessForbidden(null, () => api.find(VOLUMES, { namespace: null, name }, { signal }));
}

function policyOf({ spec }: PersistentVolume): string {
  return spec?.persistentVolumeReclaimPolicy ?? KEEP;
}

function originalOf({ metadata }: PersistentVolume): string | null {
  return metadata.annotations?.[ANNOTATIONS.reclaimPolicy] ?? null;
}

async function change(
  api: KubernetesApi,
  volume: PersistentVolume,
  { policy, original, keptFor }: Keeping,
  signal: AbortSignal,
  resourceVersion?: string,
): Promise<void> {
  const { name, uid, labels: stored } = volume.metadata;
  const labels = keptFor === null ? NO_VOLUME_LABELS : volumeLabels(keptFor);
  if (policy === policyOf(volume) && original === originalOf(volume) && hasLabels(stored, labels)) return;
  const annotations = {
    [ANNOTATIONS.reclaimPolicy]: original,
    [ANNOTATIONS.keptBy]: keptFor?.cluster.status?.operator ?? null,
    [ANNOTATIONS.released]: null,
  };
  const patch = { metadata: { uid, resourceVersion, labels, annotations }, spec: { persistentVolumeReclaimPolicy: policy } };
  await api.mergePatch(VOLUMES, { namespace: null, name }, patch, { signal });
}
