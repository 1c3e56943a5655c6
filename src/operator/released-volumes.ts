/**
 * The kept volumes of deleted clusters (S9). They keep the policy Retain, because the deletion of the namespace would take their claims.
 * A volume gets its own policy back when a user deletes its claim, or when it has been Released for some days. Nothing here uses a cache:
 * an operator that is limited to namespaces loses its Role with the namespace, so its caches never show the deletion.
 */
import * as z from 'zod';
import { ANNOTATIONS, LABELS, parseStorageCluster } from '../api/storage-cluster.ts';
import { jsonOrText } from '../base/json.ts';
import { isKubernetesApiError } from '../system/kubernetes/errors.ts';
import type { PersistentVolume } from '../system/kubernetes/objects.ts';
import { NAMESPACES, STORAGE_CLUSTERS, VOLUMES } from '../system/kubernetes/resources.ts';
import { timestampOf } from '../system/kubernetes/time.ts';
import type { WorkOutcome } from '../system/kubernetes/work-queue.ts';
import { findVolume, giveBack } from './execute/reclaim-policy.ts';
import { isOperatorRunning } from './observe/other-operator.ts';
import { unlessForbidden } from './observe/volumes.ts';
import { memberOfClaim, shardOfMember } from './render/names.ts';
import { RELEASED_VOLUME_DAYS } from './settings.ts';
import type { OperatorSettings } from './settings.ts';
import { parentIdOf } from './shard.ts';
import type { ReconcilerParts } from './world.ts';

export const SWEEP_INTERVAL_MS = 300_000;
const UNRELEASED_REQUEUE_MS = 1000;
const PAGE_VOLUMES = 500;
const DAY_MS = 86_400_000;

export interface ReleasedVolumesWorld extends Pick<ReconcilerParts, 'api' | 'clock' | 'log'> {
  readonly settings: Pick<OperatorSettings, 'watchNamespaces' | 'releasedVolumeDays'>;
  readonly operatorName: string;
}

/** It names the claim, so that the days count from the start if the volume is taken back, and released again. */
const releaseSchema = z.object({ claim: z.string(), since: z.iso.datetime() });

interface Owner {
  readonly namespace: string;
  readonly name: string;
}

/** A volume that fails doesn't hold up the others. Its error is thrown at the end, so that the queue retries with a backoff. */
export async function sweepReleasedVolumes(world: ReleasedVolumesWorld, signal: AbortSignal): Promise<WorkOutcome> {
  const failures: unknown[] = [];
  let continueToken: string | undefined;
  do {
    const options = { labelSelector: LABELS.keptFor, limit: PAGE_VOLUMES, continueToken, signal };
    const page = await unlessForbidden(null, () => world.api.list(VOLUMES, null, options));
    for (const volume of page?.items ?? []) {
      await expire(world, volume, signal).catch((error: unknown) => {
        reportFailure(world, volume.metadata.name)(error);
        failures.push(error);
      });
    }
    continueToken = page?.continueToken ?? undefined;
  } while (continueToken !== undefined);
  if (failures.length > 0) throw failures[0];
  return { requeueAfterMs: SWEEP_INTERVAL_MS };
}

/** Starts the days of a volume whose claim is gone, without waiting for a sweep (S20). Kubernetes releases it a little later. */
export async function followRelease(
  world: ReleasedVolumesWorld,
  name: string,
  claimUid: string,
  signal: AbortSignal,
): Promise<WorkOutcome> {
  const volume = await findVolume(world.api, name, signal);
  const isKept = volume?.metadata.labels?.[LABELS.keptFor] !== undefined;
  if (!isKept || volume.spec?.claimRef?.uid !== claimUid) return { requeueAfterMs: null };
  if (volume.status?.phase === 'Bound') return { requeueAfterMs: UNRELEASED_REQUEUE_MS };
  await expire(world, volume, signal);
  return { requeueAfterMs: null };
}

/**
 * A user has deleted a claim after its cluster, to free the storage. There is no second attempt, because that could mistake a new
 * namespace for the old one. The volume then waits like any other.
 */
export function giveBackWithClaim(
  world: ReleasedVolumesWorld,
  name: string,
  claimUid: string,
  signal: AbortSignal,
): Promise<void> {
  const { api } = world;
  const attempt = async (): Promise<void> => {
    const volume = await findVolume(api, name, signal);
    const owner = volume?.spec?.claimRef?.uid === claimUid ? ownerOf(volume) : null;
    if (volume === null || owner === null || (await api.find(STORAGE_CLUSTERS, owner, { signal })) !== null) return;
    const namespace = await api.find(NAMESPACES, { namespace: null, name: owner.namespace }, { signal });
    if (namespace !== null && namespace.metadata.deletionTimestamp === undefined) await giveBack(api, volume, signal);
  };
  return attempt().catch(reportFailure(world, name));
}

function reportFailure({ log }: ReleasedVolumesWorld, volume: string): (error: unknown) => void {
  return (error) => {
    if (!isKubernetesApiError(error)) throw error;
    log.warn({ event: 'volumes-not-released', volume, err: error }, 'failed to restore the reclaim policy of a volume');
  };
}

async function expire(world: ReleasedVolumesWorld, volume: PersistentVolume, signal: AbortSignal): Promise<void> {
  const { api, clock, log, settings } = world;
  const { name, uid, resourceVersion, annotations = {} } = volume.metadata;
  const [owner, claim] = [ownerOf(volume), volume.spec?.claimRef?.uid];
  if (volume.status?.phase !== 'Released' || owner === null || claim === undefined) return;
  if (annotations[ANNOTATIONS.reclaimPolicy] === undefined || !(await isInCharge(world, volume, owner, signal))) return;
  if (await isClusterAlive(world, volume, owner, signal)) return;
  const noted = releaseSchema.safeParse(jsonOrText(annotations[ANNOTATIONS.released] ?? '')).data;
  if (noted?.claim !== claim) {
    const note = JSON.stringify({ claim, since: timestampOf(clock.wallMs()) });
    const metadata = { uid, resourceVersion, annotations: { [ANNOTATIONS.released]: note } };
    await api.mergePatch(VOLUMES, { namespace: null, name }, { metadata }, { signal });
  } else if (clock.wallMs() - Date.parse(noted.since) >= (settings.releasedVolumeDays ?? RELEASED_VOLUME_DAYS) * DAY_MS) {
    await giveBack(api, volume, signal, resourceVersion);
    log.info({ event: 'volume-expired', volume: name, ...owner }, 'restored the reclaim policy of a released volume');
  }
}

/** Null if the last claim of the volume wasn't that of a member. */
function ownerOf({ metadata, spec }: PersistentVolume): Owner | null {
  const [name, { namespace, name: claim = '' } = {}] = [metadata.labels?.[LABELS.cluster], spec?.claimRef];
  if (name === undefined || namespace === undefined) return null;
  return shardOfMember(name, memberOfClaim(claim)) === null ? null : { namespace, name };
}

/** Installations may keep volumes for different times. One stays in charge after the namespace was removed from its list. */
async function isInCharge(
  { api, clock, settings, operatorName }: ReleasedVolumesWorld,
  { metadata }: PersistentVolume,
  { namespace }: Owner,
  signal: AbortSignal,
): Promise<boolean> {
  const keeper = metadata.annotations?.[ANNOTATIONS.keptBy];
  if (keeper === operatorName) return true;
  if (settings.watchNamespaces?.includes(namespace) === false) return false;
  return keeper === undefined || !(await isOperatorRunning(api, keeper, clock.wallMs(), signal));
}

/** A cluster decides about its volumes as long as it exists: it may wait for a quorum for weeks. A namesake has another ID. */
async function isClusterAlive(
  { api }: ReleasedVolumesWorld,
  { metadata }: PersistentVolume,
  owner: Owner,
  signal: AbortSignal,
): Promise<boolean> {
  const stored = await unlessForbidden(undefined, () => api.find(STORAGE_CLUSTERS, owner, { signal }));
  if (stored === null) return false;
  if (stored !== undefined) {
    const parsed = parseStorageCluster(stored);
    return !parsed.ok || parentIdOf(parsed.value) === metadata.labels?.[LABELS.keptFor];
  }
  const namespace = await api.find(NAMESPACES, { namespace: null, name: owner.namespace }, { signal });
  if (namespace === null || namespace.metadata.deletionTimestamp !== undefined) return false;
  const isNewer = Date.parse(namespace.metadata.creationTimestamp ?? '') > Date.parse(metadata.creationTimestamp ?? '');
  return !isNewer;
}
