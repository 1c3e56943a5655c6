/** The status of Backups and ScheduledBackups, and when a schedule is due. */
import type { ArchiveStatus } from '../../api/archive-fields.ts';
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import { backupResultSchema } from '../../api/backup.ts';
import type { BackupStatus, ScheduledBackupStatus } from '../../api/backup.ts';
import type { Backup, ScheduledBackup } from '../../system/kubernetes/objects.ts';
import type { Result } from '../../base/result.ts';
import { truncate } from './text.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { nextTimeMs } from '../plan/backups/schedule.ts';

const FAILED_BACKUPS_KEPT = 3;
const CONDITION_TYPES = ['Ready', 'Reconciling', 'Stalled'] as const;

export function isUnfinished({ status }: Backup): boolean {
  return ['Pending', 'Running'].includes(status?.phase ?? 'Pending');
}

/** @param answer the archiver's report, or why there is none @param archive the cluster's `status.backup` */
export function backupStatusOf(
  backup: Backup,
  clusterId: string | undefined,
  answer: Result<ArchiverReport, string>,
  nowMs: number,
  archive?: ArchiveStatus,
): BackupStatus {
  const { metadata, spec, status = {} } = backup;
  const is = (phase: NonNullable<BackupStatus['phase']>, type: ConditionType, message: string): BackupStatus => ({
    ...status,
    phase,
    ...conditionsOf(backup, type, phase, message, nowMs),
  });
  const archived = answer.ok ? answer.value.backups : undefined;
  const result = archived?.find(({ uid }) => uid === metadata.uid);
  if (result) {
    const [type, message] =
      result.damage === undefined
        ? retentionOf(spec.keep === true, result.kept)
        : (['Stalled', `The backup cannot be restored: ${result.damage}`] as const);
    const verifiedTime = verifiedTimeOf(result, status, nowMs);
    return { ...is('Completed', type, message), ...backupResultSchema.parse(result), verifiedTime, kept: result.kept };
  }
  // The archiver of a new cluster with the same name knows nothing about the backups of the old one.
  const listedClusters = [clusterId, ...((answer.ok && answer.value.replacedClusters) || [])];
  if (status.phase === 'Completed' && archived && listedClusters.includes(status.clusterId))
    return {
      ...is('Expired', spec.keep === true ? 'Stalled' : 'Ready', 'The backup is no longer in the archive.'),
      kept: undefined,
    };
  if (awaitsRetention(backup)) {
    const message = archived
      ? 'spec.keep has no effect, because an earlier cluster took this backup.'
      : 'Waiting for the archiver to apply spec.keep.';
    return { ...is('Completed', archived ? 'Stalled' : 'Reconciling', message), ...(archived && { kept: undefined }) };
  }
  if (!isUnfinished(backup)) return { ...status, observedGeneration: metadata.generation };
  const reason = answer.ok ? (answer.value.problem ?? 'the archiver is taking and verifying the backup') : answer.reason;
  const overdueMs = nowMs - spec.deadlineSeconds * 1000;
  if (createdAtMs(backup) <= overdueMs && !isUnderWay(answer, archive, overdueMs))
    return is('Failed', 'Stalled', `Not completed within ${spec.deadlineSeconds} s: ${reason}`);
  return is(archived ? 'Running' : 'Pending', 'Reconciling', reason);
}

/** A backup of much data takes hours. Neither an unanswered call nor a failure that began after `overdueMs` ends it. */
function isUnderWay(answer: Result<ArchiverReport, string>, archive: ArchiveStatus | undefined, overdueMs: number): boolean {
  const isWorking = answer.ok && (answer.value.isCopying === true || answer.value.awaitsShards === true);
  if (archive?.state === 'Failing') return isWorking && Date.parse(archive.since ?? '') > overdueMs;
  return archive?.state === 'Starting' || (archive?.state === 'Archiving' && (isWorking || !answer.ok));
}

/**
 * The archiver names the time at which it verified the snapshot of shard 0. A backup of several shards can have a later time, and is
 * only reported once the log of all shards is verified up to there.
 */
function verifiedTimeOf({ time, verifiedTime }: BackupStatus, before: BackupStatus, nowMs: number): string | undefined {
  const timeMs = Date.parse(time ?? '');
  if (!(Date.parse(verifiedTime ?? '') < timeMs)) return verifiedTime;
  const reportedAtMs = before.verifiedTime === undefined ? nowMs : Date.parse(before.verifiedTime);
  return new Date(Math.max(timeMs, reportedAtMs)).toISOString();
}

function retentionOf(keep: boolean, kept: boolean | undefined): readonly [ConditionType, string] {
  if (keep === (kept === true)) return ['Ready', 'The backup was restored from the archive and verified.'];
  return ['Reconciling', `The archiver is about to ${keep ? 'keep' : 'release'} the backup.`];
}

/** Whether the archiver has yet to apply `spec.keep`. */
export function awaitsRetention({ spec, status }: Backup): boolean {
  return status?.phase === 'Completed' && status.kept !== undefined && status.kept !== (spec.keep === true);
}

export interface SchedulePlan {
  /** The name of a Backup to create. It follows from the due time, so a repeated attempt creates no second one. */
  readonly create: string | null;
  readonly remove: readonly Backup[];
  readonly status: ScheduledBackupStatus;
}

/** What a schedule needs to know about its cluster. */
export interface ScheduledCluster {
  /** Why it cannot be backed up now. */
  readonly obstacle: { readonly isExpected: boolean; readonly message: string } | null;
}

export function planSchedule(
  schedule: ScheduledBackup,
  own: readonly Backup[],
  { obstacle }: ScheduledCluster,
  nowMs: number,
): SchedulePlan {
  const { spec, status: before = {} } = schedule;
  const backups = [...own].sort((left, right) => createdAtMs(left) - createdAtMs(right));
  const inPhase = (phase: BackupStatus['phase']): readonly Backup[] => backups.filter(({ status }) => status?.phase === phase);
  const newest = backups.at(-1);
  const lastScheduleTime = [before.lastScheduleTime ?? [], newest?.metadata.creationTimestamp ?? []].flat().sort().at(-1);
  const history = {
    lastBackup: newest?.metadata.name,
    lastScheduleTime,
    lastSuccessfulTime: inPhase('Completed').at(-1)?.status?.time ?? before.lastSuccessfulTime,
  };
  const is = (type: ConditionType, reason: string, message: string): SchedulePlan => ({
    create: null,
    remove: [...inPhase('Expired'), ...inPhase('Failed').slice(0, -FAILED_BACKUPS_KEPT)],
    status: { ...history, ...conditionsOf(schedule, type, reason, message, nowMs) },
  });
  const next = nextTimeMs(spec, lastScheduleTime === undefined ? createdAtMs(schedule) : Date.parse(lastScheduleTime));
  if (!next.ok) return is('Stalled', 'InvalidSchedule', next.reason);
  if (spec.suspend) return is('Ready', 'Suspended', 'spec.suspend is set.');
  if (obstacle)
    return obstacle.isExpected
      ? is('Ready', 'Suspended', obstacle.message)
      : is('Reconciling', 'WaitingForCluster', obstacle.message);
  let dueMs = spec.immediate && lastScheduleTime === undefined ? createdAtMs(schedule) : next.value;
  // If the clock of the API server is behind ours, the newest Backup seems older than the time that it was due.
  if (newest?.metadata.name === nameAt(schedule, dueMs)) {
    const following = nextTimeMs(spec, dueMs);
    dueMs = following.ok ? following.value : dueMs;
  }
  const plan = is(
    ...healthOf(
      schedule,
      backups.findLast((backup) => !isUnfinished(backup)),
    ),
  );
  const isDue = dueMs <= nowMs && !backups.some(isUnfinished);
  return {
    ...plan,
    create: isDue ? nameAt(schedule, dueMs) : null,
    status: { ...plan.status, nextScheduleTime: timestampOf(dueMs) },
  };
}

/** The Backup stays due, so the operator keeps trying to create it. */
export function rejectedSchedule(
  schedule: ScheduledBackup,
  planned: ScheduledBackupStatus,
  message: string,
  nowMs: number,
): ScheduledBackupStatus {
  return { ...planned, ...conditionsOf(schedule, 'Stalled', 'BackupRejected', message, nowMs) };
}

/** @param last its newest finished Backup */
function healthOf(
  { metadata, spec }: ScheduledBackup,
  last: Backup | undefined,
): readonly [type: ConditionType, reason: string, message: string] {
  if (last?.status?.phase === 'Failed') return ['Stalled', 'BackupFailed', `Backup ${last.metadata.name} failed.`];
  return ['Ready', 'Scheduled', `${metadata.name} creates Backups of ${spec.cluster}.`];
}

function nameAt({ metadata }: ScheduledBackup, dueMs: number): string {
  return `${metadata.name}-${timestampOf(dueMs).replaceAll(/\D/g, '')}`;
}

function createdAtMs({ metadata }: Backup | ScheduledBackup): number {
  return Date.parse(metadata.creationTimestamp ?? '');
}

type ConditionType = (typeof CONDITION_TYPES)[number];

/** Exactly one condition is True. */
function conditionsOf(
  resource: Backup | ScheduledBackup,
  trueType: ConditionType,
  reason: string,
  message: string,
  nowMs: number,
): Pick<BackupStatus, 'conditions' | 'observedGeneration'> {
  const conditions = CONDITION_TYPES.map((type) => {
    const status = type === trueType ? ('True' as const) : ('False' as const);
    const same = resource.status?.conditions?.find((before) => before.type === type && before.status === status);
    return {
      type,
      status,
      reason,
      message: truncate(message, 2048),
      lastTransitionTime: same?.lastTransitionTime ?? timestampOf(nowMs),
    };
  });
  return { conditions, observedGeneration: resource.metadata.generation };
}
