/** Steps that change claims and volumes, each identified by UID (S4, S9). */
import { ANNOTATIONS, compareQuantities, LABELS } from '../../api/storage-cluster.ts';
import type { RetainedVolume, StorageCluster } from '../../api/storage-cluster.ts';
import { assertNever } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { pause } from '../../base/timing.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { CLAIMS, STATEFUL_SETS, STORAGE_CLUSTERS, VOLUMES } from '../../system/kubernetes/resources.ts';
import type { Step } from '../plan/step.ts';
import { claimName, memberOfClaim, ownerReference, shardNamed, shardOfMember, statefulSetName } from '../render/names.ts';
import { claimLabels } from '../render/stateful-set.ts';
import { generationLabel } from '../render/volume-labels.ts';
import { isOfMember, labelKeptVolumes, restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';
import type { ReconcileContext } from '../world.ts';
import type { Shard } from '../shard.ts';
import { stringAt } from '../../base/json.ts';
import { malformed } from '../../system/kubernetes/errors.ts';

type ClaimStep = Extract<Step, { type: 'apply-claim' | 'grow-claim' | 'modify-claim' | 'delete-claim' }>;

export interface DeletedCluster {
  readonly cluster: StorageCluster;
  readonly shards: readonly Shard[];
}

/** How long Kubernetes may take to delete the StatefulSet of a deleted cluster. */
const GARBAGE_COLLECTION_MS_MAX = 300_000;
const GARBAGE_COLLECTION_CHECK_MS = 1000;

const CLAIM = 'PersistentVolumeClaim';

/** @param recorded the volumes in the shard's status by now. Nothing releases any other, so that is kept for good */
export async function carryOutOnClaim(
  api: KubernetesApi,
  shard: Shard,
  step: ClaimStep,
  recorded: readonly RetainedVolume[],
  signal: AbortSignal,
): Promise<void> {
  const { cluster } = shard;
  const key = { namespace: cluster.metadata.namespace, name: step.claim };
  switch (step.type) {
    case 'apply-claim':
      await api.apply(CLAIMS, claimOf(cluster, step), { signal });
      return;
    case 'grow-claim': {
      const patch = { metadata: { uid: step.uid }, spec: { resources: { requests: { storage: step.size } } } };
      await api.mergePatch(CLAIMS, key, patch, { signal });
      return;
    }
    case 'modify-claim': {
      const metadata = { uid: step.uid, annotations: { [ANNOTATIONS.attributesClass]: step.className } };
      const stored = await api.mergePatch(
        CLAIMS,
        key,
        { metadata, spec: { volumeAttributesClassName: step.className } },
        { signal },
      );
      if ((stringAt(stored.spec, 'volumeAttributesClassName') ?? null) === step.className) return;
      throw malformed('the API server ignores volumeAttributesClassName, which needs Kubernetes 1.34 or its feature gate');
    }
    case 'delete-claim': {
      const keptFor = recorded.some(({ volume }) => volume === step.volumeName) ? shard : null;
      if (step.retainVolume && step.volumeName !== null) await retainVolume(api, step.volumeName, keptFor, signal);
      return api.delete(CLAIMS, key, { preconditions: { uid: step.uid }, signal });
    }
    default:
      return assertNever(step);
  }
}

function claimOf(cluster: StorageCluster, step: Extract<ClaimStep, { type: 'apply-claim' }>) {
  const { apiVersion, kind, name, uid } = ownerReference(cluster);
  const labels = {
    [LABELS.cluster]: cluster.metadata.name,
    ...(step.clusterId === null ? {} : { [LABELS.clusterId]: step.clusterId }),
    ...(step.memberId === null ? {} : { [LABELS.memberId]: step.memberId }),
    ...generationLabel(step.generation),
  };
  // Not as its controller: the claim is not recreated, only deleted with its owner (S4).
  const ownerReferences = step.owned ? [{ apiVersion, kind, name, uid }] : [];
  const metadata = { name: step.claim, namespace: cluster.metadata.namespace, uid: step.uid, labels, ownerReferences };
  return { apiVersion: 'v1', kind: CLAIM, metadata };
}

/**
 * With `whenDeleted: Delete`, this deletes the volumes that the operator kept for a deleted cluster. With `Retain`, they stay kept,
 * because the namespace may be deleted next (released-volumes.ts).
 */
export async function giveVolumesBack(
  { api, clock, volumes }: Pick<ReconcileContext, 'api' | 'clock' | 'volumes'>,
  { cluster, shards }: DeletedCluster,
  signal: AbortSignal,
): Promise<void> {
  if (cluster.spec.storage.retention.whenDeleted === 'Retain') {
    for (const shard of shards) await labelKeptVolumes(api, shard, signal);
    return;
  }
  // A new StorageCluster may adopt the claims. It has to see that their volumes are no longer protected.
  for (const kept of shards.flatMap(({ status }) => status.retainedVolumes ?? []))
    await restoreReclaimPolicy(api, cluster, kept, signal).finally(() => volumes.forget(kept.volume));
  await deleteNewClaims(api, clock, cluster, signal);
}

/**
 * The StatefulSet may have created claims shortly before or after the cluster was deleted, for example for a member that was being
 * replaced. They have no owner yet, so Kubernetes would keep them. Claims with a label of a member were given an owner at the same time;
 * if they have none now, a person decided to keep them.
 */
async function deleteNewClaims(api: KubernetesApi, clock: Clock, cluster: StorageCluster, signal: AbortSignal): Promise<void> {
  const { namespace, name, uid } = cluster.metadata;
  const deadlineMs = clock.monotonicMs() + GARBAGE_COLLECTION_MS_MAX;
  for (;;) {
    const set = await api.find(STATEFUL_SETS, { namespace, name: statefulSetName(shardNamed(name, 0)) }, { signal });
    if (set === null) break;
    // Deleted with `--cascade=orphan`, or there is a new cluster with this name: it continues with these claims.
    if (set.metadata.ownerReferences?.some((owner) => owner.uid === uid) !== true) return;
    if (clock.monotonicMs() >= deadlineMs || !(await pause(clock, GARBAGE_COLLECTION_CHECK_MS, signal))) return;
  }
  if ((await api.find(STORAGE_CLUSTERS, { namespace, name }, { signal })) !== null) return;
  const claims = await api.list(CLAIMS, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal });
  for (const { metadata } of claims.items) {
    const isNew = metadata.labels?.[LABELS.clusterId] === undefined && metadata.labels?.[LABELS.memberId] === undefined;
    const isOfMembers = shardOfMember(name, memberOfClaim(metadata.name)) !== null;
    if (!isNew || (metadata.ownerReferences ?? []).length > 0 || !isOfMembers) continue;
    await api.delete(CLAIMS, { namespace, name: metadata.name }, { preconditions: { uid: metadata.uid }, signal });
  }
}

/**
 * Creates a claim for the volume on which the member ran. Returns false if that volume is gone or reserved for another claim. A claim
 * that was created meanwhile is left as it is.
 */
export async function restoreClaim(
  api: KubernetesApi,
  shard: Shard,
  { kept, clusterId }: Extract<Step, { type: 'restore-claim' }>,
  signal: AbortSignal,
): Promise<boolean> {
  const { cluster } = shard;
  const { namespace } = cluster.metadata;
  const name = claimName(kept.member);
  const volume = await api.find(VOLUMES, { namespace: null, name: kept.volume }, { signal });
  if (volume === null || volume.metadata.deletionTimestamp !== undefined) return false;
  if (volume.spec?.claimRef !== undefined && !isOfMember(volume, cluster, kept.member)) return false;
  if ((await api.find(CLAIMS, { namespace, name }, { signal })) !== null) return true;
  const { uid, resourceVersion } = volume.metadata;
  const { accessModes, volumeMode, storageClassName = '', volumeAttributesClassName, capacity } = volume.spec ?? {};
  // Without the UID of the deleted claim, the volume is reserved for the next claim with this name. The version makes sure that no
  // claim was bound to the volume meanwhile.
  const claimRef = { apiVersion: 'v1', kind: CLAIM, namespace, name, uid: null, resourceVersion: null };
  const reserved = { metadata: { uid, resourceVersion }, spec: { claimRef } };
  await api.mergePatch(VOLUMES, { namespace: null, name: kept.volume }, reserved, { signal });
  const memberId = kept.memberId === undefined ? {} : { [LABELS.memberId]: kept.memberId };
  const generation = generationLabel(shard.status.generation?.number);
  const labels = { ...claimLabels(shard), [LABELS.clusterId]: clusterId, ...memberId, ...generation };
  const resources = { requests: { storage: requestFor(cluster, capacity?.storage) } };
  const spec = { accessModes, volumeMode, storageClassName, volumeAttributesClassName, volumeName: kept.volume, resources };
  const claim = { apiVersion: 'v1', kind: CLAIM, metadata: { name, namespace, labels }, spec };
  await api.create(CLAIMS, claim, { signal });
  return true;
}

/** A volume may be much larger than what was requested, and count against a quota; a claim for more than it has stays unbound. */
function requestFor({ spec }: StorageCluster, capacity: string | undefined): string {
  const { size } = spec.storage;
  return capacity !== undefined && (compareQuantities(capacity, size) ?? 0) < 0 ? capacity : size;
}
