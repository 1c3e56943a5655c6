/** Reconciles the Backups and the ScheduledBackups of one cluster. It has its own queue, so it never delays a repair. */
import { WANTED_BACKUPS_MAX } from '../../api/archiver-calls.ts';
import { SCHEDULE_LABEL } from '../../api/backup.ts';
import { API_VERSION, LABELS, parseStorageCluster } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Resource } from '../../kubernetes/api.ts';
import type { ObjectCache } from '../../kubernetes/object-store.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import type { Backup, ScheduledBackup } from '../../kubernetes/objects.ts';
import { BACKUPS, SCHEDULED_BACKUPS } from '../../kubernetes/resources.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { adminToken } from '../observe/admin-token.ts';
import type { ArchiverClient } from '../observe/archiver.ts';
import type { ClusterKey } from '../observe/objects.ts';
import { BUSY_REQUEUE_MS, IDLE_REQUEUE_MS } from '../requeue.ts';
import { awaitsRetention, backupStatusOf, isUnfinished, planSchedule } from '../status/backups.ts';
import type { ScheduledCluster } from '../status/backups.ts';
import { statusPatch } from '../status/difference.ts';
import type { ReconcilerParts } from '../world.ts';
import { hasShards, SHARDS_NOT_ARCHIVED } from '../render/shards.ts';
import type { WorkOutcome } from '../../kubernetes/work-queue.ts';

export interface BackupsWorld extends Pick<ReconcilerParts, 'api' | 'caches' | 'clock' | 'events' | 'operatorName'> {
  readonly archivers: Pick<ArchiverClient, 'report'>;
  readonly backups: ObjectCache<Backup>;
  readonly schedules: ObjectCache<ScheduledBackup>;
}

export async function reconcileBackups(
  world: BackupsWorld,
  { namespace, name }: ClusterKey,
  signal: AbortSignal,
): Promise<WorkOutcome> {
  if (![world.backups, world.schedules].every(({ synced }) => synced)) return { requeueAfterMs: BUSY_REQUEUE_MS };
  const stored = world.caches.clusters.get(namespace, name);
  const cluster = stored === null ? refuse(`StorageCluster ${name} not found`) : parseStorageCluster(stored);
  if (cluster.ok && cluster.value.status?.operator !== world.operatorName) return { requeueAfterMs: null };
  const isOurs = ({ metadata, spec }: Backup | ScheduledBackup): boolean =>
    metadata.namespace === namespace && spec.cluster === name && metadata.deletionTimestamp === undefined;
  const [backups, schedules] = [world.backups.all().filter(isOurs), world.schedules.all().filter(isOurs)];
  const source = cluster.ok ? archived(cluster.value) : cluster;
  if (backups.length > 0) await updateBackups(world, source, backups, signal);
  const obstacle = source.ok ? null : { message: source.reason, isExpected: cluster.ok && cluster.value.spec.hibernate };
  for (const schedule of schedules) await updateSchedule(world, schedule, backups, { obstacle }, signal);
  if (source.ok && backups.some((backup) => isUnfinished(backup) || awaitsRetention(backup)))
    return { requeueAfterMs: BUSY_REQUEUE_MS };
  return { requeueAfterMs: schedules.length === 0 && !backups.some(isUnfinished) ? null : IDLE_REQUEUE_MS };
}

function archived(cluster: StorageCluster): Result<StorageCluster, string> {
  const { metadata, spec } = cluster;
  if (spec.backup === undefined) return refuse(`StorageCluster ${metadata.name} has no archive; set its spec.backup`);
  return spec.hibernate ? refuse(`StorageCluster ${metadata.name} is hibernated`) : succeed(cluster);
}

async function updateBackups(
  world: BackupsWorld,
  source: Result<StorageCluster, string>,
  backups: readonly Backup[],
  signal: AbortSignal,
): Promise<void> {
  const wanted = backups.filter(isUnfinished).map(({ metadata: { uid, name } }) => ({ uid, name }));
  const retention = backups.filter(awaitsRetention).map(({ metadata: { uid }, spec }) => ({ uid, keep: spec.keep === true }));
  const ask = async (cluster: StorageCluster) => {
    const pods = world.caches.pods.ofCluster(cluster.metadata.namespace, cluster.metadata.name);
    const report = await world.archivers.report(
      cluster,
      pods,
      await adminToken(world.api, cluster.metadata, signal),
      wanted.slice(0, WANTED_BACKUPS_MAX),
      retention.slice(0, WANTED_BACKUPS_MAX),
    );
    const isPartial = report.ok && report.value.task === 'archive' && report.value.directory === undefined && hasShards(cluster);
    return isPartial ? refuse(SHARDS_NOT_ARCHIVED) : report;
  };
  const answer = source.ok ? await ask(source.value) : source;
  const clusterId = source.ok ? source.value.status?.clusterId : undefined;
  for (const backup of backups)
    await writeStatus(world, BACKUPS, backup, backupStatusOf(backup, clusterId, answer, world.clock.wallMs()), signal);
}

async function updateSchedule(
  world: BackupsWorld,
  schedule: ScheduledBackup,
  backups: readonly Backup[],
  scheduled: ScheduledCluster,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace = '', uid } = schedule.metadata;
  const { cluster, deadlineSeconds, keep } = schedule.spec;
  const own = backups.filter(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid) === true);
  const { create, remove, status } = planSchedule(schedule, own, scheduled, world.clock.wallMs());
  if (create !== null) {
    const labels = { [LABELS.cluster]: cluster, [SCHEDULE_LABEL]: name };
    const ownerReferences = [{ apiVersion: API_VERSION, kind: SCHEDULED_BACKUPS.kind, name, uid, controller: true }];
    const backup = {
      apiVersion: API_VERSION,
      kind: BACKUPS.kind,
      metadata: { name: create, namespace, labels, ownerReferences },
      spec: { cluster, deadlineSeconds, keep },
    };
    await world.api.create(BACKUPS, backup, { signal }).catch(ignoreOutdated);
  }
  await writeStatus(world, SCHEDULED_BACKUPS, schedule, status, signal);
  for (const { metadata } of remove) {
    await world.api
      .delete(BACKUPS, { namespace, name: metadata.name }, { preconditions: { uid: metadata.uid }, signal })
      .catch(ignoreOutdated);
  }
}

async function writeStatus<Kind extends Backup | ScheduledBackup>(
  { api }: BackupsWorld,
  resource: Resource<Kind>,
  object: Kind,
  next: object,
  signal: AbortSignal,
): Promise<void> {
  const { namespace = '', name, resourceVersion } = object.metadata;
  const status = statusPatch(object.status ?? {}, next);
  if (status !== null)
    await api
      .patchStatus(resource, { namespace, name }, { metadata: { resourceVersion }, status }, { signal })
      .catch(ignoreOutdated);
}

/** The cache was behind. When it catches up, there is another reconcile. */
function ignoreOutdated(error: unknown): void {
  if (!isKubernetesApiError(error) || !['conflict', 'not-found', 'already-exists'].includes(error.kind)) throw error;
}
