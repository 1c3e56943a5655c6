/** The resources Backup and ScheduledBackup. Both use the archive that `spec.backup` of their StorageCluster names. */
import * as z from 'zod';
import { scheduleFields, timeField } from './archive-fields.ts';
import { CONDITION_STATUSES } from './conditions.ts';
import { field, objectName } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const BACKUP_NAMES = { kind: 'Backup', plural: 'backups', shortName: 'qbackup' } as const;
export const SCHEDULED_BACKUP_NAMES = { kind: 'ScheduledBackup', plural: 'scheduledbackups', shortName: 'qschedule' } as const;

/** On a Backup: the name of the ScheduledBackup that created it. */
export const SCHEDULE_LABEL = 'quorate.io/scheduled-backup';

const cluster = field(objectName(), 'Name of a StorageCluster in this namespace that has spec.backup.', {
  rules: [{ rule: 'self == oldSelf', message: 'cluster cannot be changed', reason: 'FieldValueForbidden' }],
});
const deadlineSeconds = field(
  z.int().min(1).max(86_400).default(3600),
  'Seconds after its creation at which an unfinished Backup fails, unless it still makes progress. Until then, it is retried.',
  { format: 'int32' },
);
const keep = field(
  z.boolean().optional(),
  'If true, the backup is exempt from the recovery window, even after this resource is deleted.',
);
const full = field(
  z.boolean().optional(),
  'If true, the backup uploads a snapshot of all data, as it does with keep. Otherwise, it only does so if one is due.',
);
const count = (description: string) => field(z.int().min(0).optional(), description, { format: 'int64' });

const commonStatus = {
  observedGeneration: count('metadata.generation of the spec that the operator last acted on.'),
  conditions: field(
    z
      .array(
        z.object({
          type: field(z.string().max(316), 'Ready, Reconciling (in progress) or Stalled (failed).'),
          status: field(z.enum(CONDITION_STATUSES), 'True or False.'),
          reason: field(z.string().max(1024), 'Stable code for scripts and alerts.'),
          message: field(z.string().max(2048), 'Explanation for people.'),
          lastTransitionTime: timeField('When status last changed.'),
        }),
      )
      .max(8)
      .optional(),
    'Ready, Reconciling and Stalled.',
    { listType: 'map', listMapKeys: ['type'] },
  ),
};

export const backupSpecSchema = field(z.object({ cluster, deadlineSeconds, keep, full }), 'The cluster to back up.');

export const backupResultSchema = z.object({
  id: field(z.string().max(64).optional(), 'ID of the backup in the archive.'),
  clusterId: field(z.string().max(63).optional(), 'ID of the cluster.'),
  time: timeField('The backup contains the data as of this time.'),
  verifiedTime: timeField('When it was restored from the archive and compared.'),
  index: count('Index of its last log entry.'),
  stateHash: field(z.string().max(16).optional(), 'State hash of the leader at this index, and of the restored data.'),
  keys: count('Number of keys, including etcd keys and S3 objects.'),
  bytes: count('Size of the snapshot that a restore starts from, before compression.'),
  full: field(z.boolean().optional(), 'Whether it was taken with a snapshot of every shard, rather than as a point in the log.'),
  uploadedBytes: count(
    'What it added to the archive: its snapshots, and the log since the previous backup. Before compression, and without the content of S3 objects.',
  ),
  kept: field(
    z.boolean().optional(),
    'Whether the archive has marked it as exempt from the recovery window; absent if it cannot.',
  ),
});

export const backupStatusSchema = field(
  z.object({
    phase: field(
      z.enum(['Pending', 'Running', 'Completed', 'Failed', 'Expired']).optional(),
      'Completed once the backup was restored from the archive and verified. Expired once it is no longer in the archive.',
    ),
    ...backupResultSchema.shape,
    ...commonStatus,
  }),
  'The observed state. Only the operator writes it.',
);

export const scheduledBackupSpecSchema = field(
  z.object({
    cluster,
    ...scheduleFields,
    immediate: field(z.boolean().default(false), 'If true, the first Backup is created immediately.'),
    suspend: field(z.boolean().default(false), 'If true, no Backups are created.'),
    deadlineSeconds,
    keep,
    full,
  }),
  'The cluster to back up, and when.',
);

export const scheduledBackupStatusSchema = field(
  z.object({
    lastBackup: field(z.string().max(253).optional(), 'Name of the newest Backup.'),
    lastScheduleTime: timeField('When it was created.'),
    lastSuccessfulTime: timeField('Time of the newest completed Backup.'),
    nextScheduleTime: timeField('When the next Backup is due.'),
    ...commonStatus,
  }),
  'The observed state. Only the operator writes it.',
);

export type BackupSpec = DeepReadonly<z.output<typeof backupSpecSchema>>;
export type BackupStatus = DeepReadonly<z.output<typeof backupStatusSchema>>;
export type ScheduledBackupSpec = DeepReadonly<z.output<typeof scheduledBackupSpecSchema>>;
export type ScheduledBackupStatus = DeepReadonly<z.output<typeof scheduledBackupStatusSchema>>;
