/**
 * Checks the volumes of claims: whether they exist, which nodes can mount them, and whether their class allows them to grow.
 * Volumes of members that do not participate are read each time, others only every few minutes, so an idle cluster causes almost
 * no calls.
 */
import { DEVELOPMENT_PROVISIONER, PROVISIONED_BY } from '../../api/constants.ts';
import { compareQuantities } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Clock } from '../../base/clock.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { Node, NodeSelectorRequirement, PersistentVolume, PersistentVolumeClaim } from '../../system/kubernetes/objects.ts';
import { NODES, STORAGE_CLASSES, VOLUMES } from '../../system/kubernetes/resources.ts';
import { UNKNOWN_DETAILS } from './objects.ts';
import type { ClaimDetails } from './objects.ts';
import type { VolumeObservation } from '../plan/observation.ts';
import { valueAt } from '../../base/json.ts';

export const VOLUMES_CHECK_INTERVAL_MS = 300_000;
/** Number of cached claims; when it is reached, the cache is cleared. */
export const VOLUMES_MEMORY_MAX = 100_000;
/** Users and cloud controllers set this taint when a machine is shut down permanently, so its volumes are lost. */
export const OUT_OF_SERVICE_TAINT = 'node.kubernetes.io/out-of-service';
const HOSTNAME_LABEL = 'kubernetes.io/hostname';
const DEFAULT_CLASS_ANNOTATIONS = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];
const NODES_SAMPLED = 16;

interface CachedVolume {
  readonly claimUid: string;
  readonly volume: VolumeObservation;
  readonly atMs: number;
}

/** Only a cache: it is empty after a restart, and everything is read again. */
export class VolumesCache {
  /** By the name of the volume. */
  readonly #found = new Map<string, CachedVolume>();

  last(claimUid: string, volumeName: string, nowMs: number): VolumeObservation | null {
    const found = this.#found.get(volumeName);
    if (found === undefined || found.claimUid !== claimUid || nowMs - found.atMs >= VOLUMES_CHECK_INTERVAL_MS) return null;
    return found.volume;
  }

  /** Call this after changing a volume. */
  forget(volumeName: string): void {
    this.#found.delete(volumeName);
  }

  keep(volumeName: string, found: CachedVolume): void {
    if (this.#found.size >= VOLUMES_MEMORY_MAX) this.#found.clear();
    this.#found.set(volumeName, found);
  }
}

/** The API calls that observing volumes needs. */
export type ReadOnlyApi = Pick<KubernetesApi, 'find' | 'list'>;

export interface VolumesWorld {
  readonly api: ReadOnlyApi;
  readonly clock: Clock;
  readonly volumes: VolumesCache;
}

/** @param isSuspect whether the member of this claim does not participate, so that the current state of its volume matters */
export async function observeVolumes(
  world: VolumesWorld,
  cluster: StorageCluster,
  claims: readonly PersistentVolumeClaim[],
  isSuspect: (claim: PersistentVolumeClaim) => boolean,
  signal: AbortSignal,
  formerClasses?: readonly string[],
): Promise<ReadonlyMap<string, ClaimDetails>> {
  const found = await Promise.all(
    claims.map(async (claim): Promise<readonly [string, ClaimDetails]> => {
      const className = claim.spec?.storageClassName ?? '';
      const isUnnamed = cluster.spec.storage.storageClassName === undefined && formerClasses?.includes(className) === true;
      const [volume, growable, classMissing, hasDefaultClass, hasProvisioner] = await Promise.all([
        isHibernating(cluster, claim) ? UNKNOWN_DETAILS.volume : observeVolume(world, claim, isSuspect(claim), signal),
        observeClass(world.api, cluster, claim, signal),
        isClassMissing(world.api, claim, signal),
        isUnnamed ? isDefaultClass(world.api, className, signal) : undefined,
        formerClasses && provisionsVolumes(world.api, className, signal),
      ]);
      return [claim.metadata.name, { volume, growable, classMissing, hasDefaultClass, hasProvisioner }];
    }),
  );
  return new Map(found);
}

/** Claims that are being deleted are checked, too, because their volumes must be kept. */
function isHibernating(cluster: StorageCluster, { metadata }: PersistentVolumeClaim): boolean {
  return cluster.spec.hibernate && metadata.deletionTimestamp === undefined;
}

async function observeVolume(
  { api, clock, volumes }: VolumesWorld,
  claim: PersistentVolumeClaim,
  suspect: boolean,
  signal: AbortSignal,
): Promise<VolumeObservation> {
  const { uid } = claim.metadata;
  const volumeName = claim.spec?.volumeName ?? '';
  // A claim that names a volume may not be bound to it yet, and then has no data to lose.
  if (volumeName === '' || claim.status?.phase === 'Pending') return { kind: 'unknown' };
  const last = suspect ? null : volumes.last(uid, volumeName, clock.monotonicMs());
  if (last !== null) return last;
  const volume = await unlessForbidden({ kind: 'unknown' } as const, async () => {
    const stored = await api.find(VOLUMES, { namespace: null, name: volumeName }, { signal });
    return volumeObservation(api, claim, stored, suspect, signal);
  });
  volumes.keep(volumeName, { claimUid: uid, volume, atMs: clock.monotonicMs() });
  return volume;
}

async function volumeObservation(
  api: ReadOnlyApi,
  claim: PersistentVolumeClaim,
  stored: PersistentVolume | null,
  suspect: boolean,
  signal: AbortSignal,
): Promise<VolumeObservation> {
  if (stored === null) return { kind: 'gone' };
  // A new volume with the old name does not belong to this claim, whose phase is then Lost.
  const { claimRef } = stored.spec ?? {};
  if (claimRef?.uid !== undefined && claimRef.uid !== claim.metadata.uid) return { kind: 'gone' };
  return {
    kind: 'present',
    uid: stored.metadata.uid,
    reclaimPolicy: stored.spec?.persistentVolumeReclaimPolicy ?? 'Retain',
    labels: stored.metadata.labels ?? {},
    ...(stored.metadata.annotations?.[PROVISIONED_BY] === DEVELOPMENT_PROVISIONER && { isSimulated: true }),
    unreachable: suspect ? await unlessForbidden(null, () => unreachableReason(api, stored, signal)) : null,
  };
}

/** A node by its name (`label` is null) or by a label. Most local volumes use the hostname, but some drivers have their own key. */
interface NodeReference {
  readonly label: string | null;
  readonly value: string;
}

/** Null if some node can mount it or if this is unknown: a volume that is not tied to named nodes can move. */
async function unreachableReason(api: ReadOnlyApi, volume: PersistentVolume, signal: AbortSignal): Promise<string | null> {
  const reasons: string[] = [];
  // One matching term is enough, but all requirements of a term must match.
  for (const term of volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? []) {
    const references = await nodesOf(api, term, signal);
    if (references === null) return null;
    for (const reference of references) {
      const reason = await deadNodeReason(api, reference, signal);
      if (reason === null) return null;
      reasons.push(reason);
    }
  }
  return reasons.length === 0 ? null : `no other node can mount its volume ${volume.metadata.name}: ${reasons.join(', ')}`;
}

/** Null if the term names no nodes, which allows the volume to move. */
async function nodesOf(
  api: ReadOnlyApi,
  {
    matchExpressions = [],
    matchFields = [],
  }: Partial<Record<'matchExpressions' | 'matchFields', readonly NodeSelectorRequirement[] | undefined>>,
  signal: AbortSignal,
): Promise<readonly NodeReference[] | null> {
  const byName = matchFields.find(({ key, operator }) => key === 'metadata.name' && operator === 'In');
  if (byName !== undefined) return (byName.values ?? []).map((value) => ({ label: null, value }));
  for (const { key, operator, values = [] } of matchExpressions)
    if (operator === 'In' && (await namesNodes(api, key, signal))) return values.map((value) => ({ label: key, value }));
  return null;
}

/** Whether the values of this label are names of nodes. A zone or a rack may have no node now, and get one later. */
async function namesNodes(api: ReadOnlyApi, label: string, signal: AbortSignal): Promise<boolean> {
  if (label === HOSTNAME_LABEL) return true;
  const { items } = await api.list(NODES, null, { labelSelector: label, limit: NODES_SAMPLED, signal });
  const isNamed = ({ metadata: { name, labels = {} } }: Node): boolean =>
    [name, labels[HOSTNAME_LABEL]].includes(labels[label] ?? '');
  return items.length > 0 && items.every(isNamed);
}

async function deadNodeReason(api: ReadOnlyApi, reference: NodeReference, signal: AbortSignal): Promise<string | null> {
  const nodes = await nodesMatching(api, reference, signal);
  if (nodes.length === 0) return `node ${reference.value} is gone`;
  const isOut = ({ spec }: Node): boolean => spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT) === true;
  return nodes.every(isOut) ? `node ${reference.value} is tainted ${OUT_OF_SERVICE_TAINT}` : null;
}

/** A label may differ from the node's name, so a lookup by name could report an existing node as gone. */
async function nodesMatching(api: ReadOnlyApi, { label, value }: NodeReference, signal: AbortSignal): Promise<readonly Node[]> {
  if (label === null) {
    const node = await api.find(NODES, { namespace: null, name: value }, { signal });
    return node === null ? [] : [node];
  }
  const { items } = await api.list(NODES, null, { labelSelector: `${label}=${value}`, signal });
  if (items.length > 0 || label === HOSTNAME_LABEL) return items;
  // A node that has registered again lacks the label until its storage driver runs.
  const others = await Promise.all([null, HOSTNAME_LABEL].map((other) => nodesMatching(api, { label: other, value }, signal)));
  return others.flat();
}

/** Checked only if a volume has to grow. */
async function observeClass(
  api: ReadOnlyApi,
  cluster: StorageCluster,
  claim: PersistentVolumeClaim,
  signal: AbortSignal,
): Promise<boolean | null> {
  const requested = claim.spec?.resources?.requests?.storage ?? null;
  const name = claim.spec?.storageClassName ?? '';
  const hasToGrow = requested !== null && (compareQuantities(requested, cluster.spec.storage.size) ?? 0) < 0;
  if (!hasToGrow || name === '') return null;
  return unlessForbidden(null, async () => {
    const storageClass = await api.find(STORAGE_CLASSES, { namespace: null, name }, { signal });
    return storageClass?.allowVolumeExpansion === true;
  });
}

/** Checked only while the claim has no volume; afterwards, its class no longer matters. */
async function isClassMissing(api: ReadOnlyApi, { spec }: PersistentVolumeClaim, signal: AbortSignal): Promise<boolean> {
  const name = spec?.storageClassName ?? '';
  if (name === '' || (spec?.volumeName ?? '') !== '') return false;
  return unlessForbidden(false, async () => (await api.find(STORAGE_CLASSES, { namespace: null, name }, { signal })) === null);
}

async function provisionsVolumes(api: ReadOnlyApi, name: string, signal: AbortSignal): Promise<boolean> {
  const stored =
    name === '' ? null : await unlessForbidden(null, () => api.find(STORAGE_CLASSES, { namespace: null, name }, { signal }));
  return stored !== null && valueAt(stored, 'provisioner') !== 'kubernetes.io/no-provisioner';
}

async function isDefaultClass(api: ReadOnlyApi, name: string, signal: AbortSignal): Promise<boolean> {
  const stored = await unlessForbidden(null, () => api.find(STORAGE_CLASSES, { namespace: null, name }, { signal }));
  return DEFAULT_CLASS_ANNOTATIONS.some((key) => stored?.metadata.annotations?.[key] === 'true');
}

/** Without the permission to read an object, its state is unknown; this must not stop everything else. */
export async function unlessForbidden<Value>(otherwise: Value, look: () => Promise<Value>): Promise<Value> {
  try {
    return await look();
  } catch (error) {
    if (isKubernetesApiError(error, 'forbidden')) return otherwise;
    throw error;
  }
}
