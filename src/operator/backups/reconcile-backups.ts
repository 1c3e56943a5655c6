/** Reconciles the Backups and the ScheduledBackups of one cluster. It has its own queue, so it never delays a repair. */
import { WANTED_BACKUPS_MAX } from '../../api/archiver-calls.ts';
import type { BackupRequest } from '../../api/archiver-calls.ts';
import { SCHEDULE_LABEL } from '../../api/backup.ts';
import { API_VERSION, LABELS, parseStorageCluster } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Resource } from '../../system/kubernetes/api.ts';
import type { ObjectCache } from '../../system/kubernetes/object-store.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { Backup, ScheduledBackup } from '../../system/kubernetes/objects.ts';
import { BACKUPS, SCHEDULED_BACKUPS } from '../../system/kubernetes/resources.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { isRejection } from '../execute/step-failure.ts';
import { adminToken } from '../observe/admin-token.ts';
import type { ArchiverClient } from '../observe/archiver.ts';
import type { ClusterKey } from '../observe/objects.ts';
import { BUSY_REQUEUE_MS, IDLE_REQUEUE_MS } from '../requeue.ts';
import { awaitsRetention, backupStatusOf, isUnfinished, planSchedule, rejectedSchedule } from '../status/backups.ts';
import type { ScheduledCluster } from '../status/backups.ts';
import { statusPatch } from '../status/difference.ts';
import type { ReconcilerParts } from '../world.ts';
import type { WorkOutcome } from '../../system/kubernetes/work-queue.ts';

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
  const obstacle = source.ok ? null : { message: source.reason, isExpected: cluster.ok && cluster.value.spec.hibernate };
  await eachInTurn([
    ...(backups.length > 0 ? [() => updateBackups(world, source, backups, signal)] : []),
    ...schedules.map((schedule) => () => updateSchedule(world, schedule, backups, { obstacle }, signal)),
  ]);
  if (source.ok && backups.some((backup) => isUnfinished(backup) || awaitsRetention(backup)))
    return { requeueAfterMs: BUSY_REQUEUE_MS };
  return { requeueAfterMs: schedules.length === 0 && !backups.some(isUnfinished) ? null : IDLE_REQUEUE_MS };
}

/** A task that fails doesn't hold up the later ones. @throws the first error */
async function eachInTurn(tasks: readonly (() => Promise<void>)[]): Promise<void> {
  const errors: unknown[] = [];
  for (const task of tasks) await task().catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

function archived(cluster: StorageCluster): Result<StorageCluster, string> {
  const { metadata, spec } = cluster;
  if (spec.backup === undefined) return refuse(`StorageCluster ${metadata.name} has no archive; set its spec.backup`);
  return spec.hibernate ? refuse(`StorageCluster ${metadata.name} is hibernated`) : succeed(cluster);
}

/** A kept backup outlasts the snapshots before it. */
function requestOf({ metadata: { uid, name }, spec }: Backup): BackupRequest {
  return { uid, name, ...((spec.full === true || spec.keep === true) && { isFull: true }) };
}

async function updateBackups(
  world: BackupsWorld,
  source: Result<StorageCluster, string>,
  backups: readonly Backup[],
  signal: AbortSignal,
): Promise<void> {
  const wanted = backups.filter(isUnfinished).map(requestOf);
  const retention = backups.filter(awaitsRetention).map(({ metadata: { uid }, spec }) => ({ uid, keep: spec.keep === true }));
  const ask = async (cluster: StorageCluster) => {
    const pods = world.caches.pods.ofCluster(cluster.metadata.namespace, cluster.metadata.name);
    return world.archivers.report(
      cluster,
      pods,
      await adminToken(world.api, cluster.metadata, signal),
      wanted.slice(0, WANTED_BACKUPS_MAX),
      retention.slice(0, WANTED_BACKUPS_MAX),
    );
  };
  const answer = source.ok ? await ask(source.value) : source;
  const { clusterId, backup: archive } = (source.ok ? source.value.status : undefined) ?? {};
  const statusOf = (backup: Backup): object => backupStatusOf(backup, clusterId, answer, world.clock.wallMs(), archive);
  await eachInTurn(backups.map((backup) => () => writeStatus(world, BACKUPS, backup, statusOf(backup), signal)));
}

async function updateSchedule(
  world: BackupsWorld,
  schedule: ScheduledBackup,
  backups: readonly Backup[],
  scheduled: ScheduledCluster,
  signal: AbortSignal,
): Promise<void> {
  const { namespace = '', uid } = schedule.metadata;
  const own = backups.filter(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid) === true);
  const { create, remove, status } = planSchedule(schedule, own, scheduled, world.clock.wallMs());
  const rejection =
    create === null
      ? null
      : await rejectionOf(
          world,
          schedule,
          `create Backup ${create}`,
          world.api.create(BACKUPS, backupOf(schedule, create), { signal }),
        );
  const next = rejection === null ? status : rejectedSchedule(schedule, status, rejection, world.clock.wallMs());
  await writeStatus(world, SCHEDULED_BACKUPS, schedule, next, signal);
  for (const { name, uid: backupUid } of remove.map(({ metadata }) => metadata)) {
    const deletion = world.api.delete(BACKUPS, { namespace, name }, { preconditions: { uid: backupUid }, signal });
    await rejectionOf(world, schedule, `delete Backup ${name}`, deletion);
  }
}

function backupOf({ metadata, spec: { cluster, deadlineSeconds, keep, full } }: ScheduledBackup, backupName: string) {
  const { name, namespace = '', uid } = metadata;
  const labels = { [LABELS.cluster]: cluster, [SCHEDULE_LABEL]: name };
  const ownerReferences = [{ apiVersion: API_VERSION, kind: SCHEDULED_BACKUPS.kind, name, uid, controller: true }];
  return {
    apiVersion: API_VERSION,
    kind: BACKUPS.kind,
    metadata: { name: backupName, namespace, labels, ownerReferences },
    spec: { cluster, deadlineSeconds, keep, full },
  };
}

/** Null unless the API server rejects the call, which an event then reports. */
async function rejectionOf(
  { events }: BackupsWorld,
  { metadata }: ScheduledBackup,
  what: string,
  call: Promise<unknown>,
): Promise<string | null> {
  try {
    await call.catch(ignoreOutdated);
    return null;
  } catch (error) {
    if (!isRejection(error)) throw error;
    const note = `Failed to ${what}: ${error.message}`;
    const regarding = { apiVersion: API_VERSION, kind: SCHEDULED_BACKUPS.kind, metadata };
    events.event(regarding, { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note });
    return note;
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
