/** The fields of a StorageCluster that concern its archive: `spec.backup`, `spec.restoreFrom`, and their status. */
import * as z from 'zod';
import { azureField, gcsField, s3Field } from './bucket-fields.ts';
import { clusterId, memberId } from './identity.ts';
import { field, objectName } from './schema.ts';
import type { DeepReadonly } from './schema.ts';
import { companionPodFields, companionResources } from './companion-resources.ts';

export const GAPS_MAX = 8;
export const DAMAGED_OBJECTS = ['Fail', 'Skip'] as const;
export const RECOVERY_WINDOW = /^[1-9][0-9]{0,3}[hd]$/;
const ONE_STORAGE = 'set exactly one of storage.s3, storage.azure, storage.gcs and storage.volume';

export const timeField = (description: string) =>
  field(z.iso.datetime({ offset: true }).optional(), description, { format: 'date-time' });

export const storageSchema = field(
  z
    .object({
      s3: s3Field,
      azure: azureField,
      gcs: gcsField,
      volume: field(
        z
          .object({ claimName: field(objectName(), 'Name of an existing PersistentVolumeClaim. ReadWriteOnce is enough.') })
          .optional(),
        'A volume in the namespace of this StorageCluster.',
      ),
      prefix: field(
        z
          .string()
          .max(256)
          .regex(/^[a-zA-Z0-9][-a-zA-Z0-9_.]*(\/[a-zA-Z0-9][-a-zA-Z0-9_.]*)*$/)
          .optional(),
        'Folder in the bucket or on the volume, such as backups/production. Clusters can share it: each has a subfolder <namespace>/<name>.',
      ),
      serviceAccountName: field(
        objectName().optional(),
        'Service account of the archiver, such as one with an IAM role for the bucket; by default, that of the members.',
      ),
      encryptionSecret: field(
        objectName().optional(),
        'Secret whose entry "key", at least 32 random characters, encrypts the archive. Its other entries are earlier keys, which only decrypt. To turn encryption on or off later, also change the prefix.',
      ),
    })
    .refine(({ s3, azure, gcs, volume }) => [s3, azure, gcs, volume].filter(Boolean).length === 1, ONE_STORAGE),
  'Where the archive is stored.',
  {
    rules: [
      {
        rule: '(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 : 0) == 1',
        message: ONE_STORAGE,
      },
    ],
  },
);
export type ArchiveStorage = DeepReadonly<z.output<typeof storageSchema>>;

/** What the buckets of all clouds have in common. */
export interface Bucket {
  /** As the `archive` commands take it. */
  readonly address: string;
  readonly endpoint?: string | undefined;
  readonly credentialsSecret?: string | undefined;
  readonly caSecret?: string | undefined;
  readonly proxySecret?: string | undefined;
}

/** Undefined for a volume. */
export function bucketOf({ s3, azure, gcs }: ArchiveStorage): Bucket | undefined {
  if (azure) return { ...azure, address: `azure://${azure.account}/${azure.container}` };
  if (gcs) return { ...gcs, address: `gs://${gcs.bucket}` };
  return s3 && { ...s3, address: `s3://${s3.bucket}` };
}

export const scheduleFields = {
  schedule: field(
    z.string().min(1).max(128),
    'Cron expression with five fields, such as "0 3 * * *", or @hourly, @daily, @weekly or @monthly.',
  ),
  timeZone: field(z.string().min(1).max(64).default('UTC'), 'Time zone of the schedule, such as Europe/Berlin.'),
};

export const backupSettingsSchema = z.object({
  storage: storageSchema,
  recoveryWindow: field(
    z.string().max(5).regex(RECOVERY_WINDOW).default('7d'),
    'How far back you can restore, in hours or days, such as 36h or 30d. What is not needed for this is deleted, but never the newest backup.',
  ),
  logIntervalSeconds: field(
    z.int().min(1).max(300).default(10),
    'Seconds between uploads of the log. If all members are lost, so are the writes after status.backup.latestRecoverableTime.',
    { format: 'int32' },
  ),
  resources: field(companionResources.optional(), 'Resources of each archiver, also while it restores.'),
  ...companionPodFields,
  drill: field(
    z.object(scheduleFields).optional(),
    'When the archiver restores everything from the storage as a test, without changing the cluster. The first drill starts at once.',
  ),
});

export const restoreFromSchema = field(
  z.object({
    storage: storageSchema,
    cluster: field(objectName(), 'Name of the StorageCluster that wrote the archive. It does not have to exist any more.'),
    namespace: field(objectName().optional(), 'Its namespace; by default, the namespace of this StorageCluster.'),
    clusterId: field(
      clusterId().optional(),
      'Its status.clusterId. By default, the last cluster with this name that wrote to the storage.',
    ),
    time: timeField(
      'Time to restore to, such as 2026-03-01T14:30:00Z. Without time and backup, everything in the archive is restored.',
    ),
    backup: field(objectName().optional(), 'Name or ID of a backup to restore, without the writes after it.'),
    damagedObjects: field(
      z.enum(DAMAGED_OBJECTS).optional(),
      'What to do if the archived content of an S3 object is missing or damaged: Fail, the default, or Skip that object.',
    ),
    replaces: field(
      clusterId().optional(),
      'Confirms a restore that was refused as a repetition: the ID of the last cluster in the archive of spec.backup, whose later writes are dropped. It works only once.',
    ),
  }),
  'An archive to restore.',
  {
    rules: [
      {
        rule: '!has(self.time) || !has(self.backup)',
        message: 'set either restoreFrom.time or restoreFrom.backup, but not both',
      },
    ],
  },
);

export const recoverableSchema = z.object({
  earliestRecoverableTime: timeField('Earliest time that you can restore to.'),
  latestRecoverableTime: timeField(
    'Latest time up to which the archive was restored and had the same state hash as the members.',
  ),
  lastVerifiedTime: timeField('When that comparison was made.'),
  lastBackupTime: timeField('Time of the newest verified backup.'),
  gaps: field(
    z
      .array(
        z.object({
          from: timeField('Last recoverable time before the gap.'),
          to: timeField('First recoverable time after the gap; absent until a new backup has ended it.'),
        }),
      )
      .max(GAPS_MAX)
      .optional(),
    `Periods that you cannot restore to, because the archive lacks their log or content of their objects. If there are more than ${GAPS_MAX}, the oldest are shown as one.`,
    { listType: 'atomic' },
  ),
});
export type Recoverable = DeepReadonly<z.output<typeof recoverableSchema>>;

export const archiveStatusSchema = z.object({
  state: field(
    z.enum(['Starting', 'Archiving', 'Failing', 'Stopped']),
    'Starting until the archiver has verified the archive, then Archiving or Failing. Stopped while the cluster is hibernated or not created yet.',
  ),
  since: timeField('When the state last changed.'),
  silentSince: timeField('When the archiver stopped answering in the middle of its start.'),
  message: field(z.string().max(1024).optional(), 'Why the state is not Archiving.'),
  warning: field(z.string().max(1024).optional(), 'Why archiving will fail unless you act.'),
  archive: field(z.string().max(64).optional(), 'Identifies the archive that has these times.'),
  ...recoverableSchema.shape,
});
export type ArchiveStatus = DeepReadonly<z.output<typeof archiveStatusSchema>>;

export const hibernationStatusSchema = z.object({
  state: field(
    z.enum(['Archiving', 'Archived', 'Incomplete']),
    'Archiving while the members reject writes and the archive catches up. Then they stop: Archived if it has all writes, otherwise Incomplete.',
  ),
  since: timeField('When the state last changed.'),
  message: field(z.string().max(1024).optional(), 'What the hibernation is waiting for, or which writes the archive may lack.'),
  frozenTime: timeField('No write was accepted after this time.'),
  frozenTerms: field(z.string().max(64).optional(), 'Identifies the leaders at that time.'),
  archive: field(z.string().max(64).optional(), 'Identifies the archive that has all writes.'),
});
export type HibernationStatus = DeepReadonly<z.output<typeof hibernationStatusSchema>>;

export const restoreStatusSchema = z.object({
  state: field(
    z.enum(['Restoring', 'Failing', 'Refused', 'Completed']),
    'A failing restore is retried. Refused: it would repeat an earlier restore, and drop the writes since. A completed one is never repeated.',
  ),
  since: timeField('When the state last changed.'),
  message: field(z.string().max(1024).optional(), 'What the restore is waiting for, or why it fails.'),
  memberId: field(memberId().optional(), 'ID of the empty member that receives the data.'),
  time: timeField('Time that the data was restored to.'),
  clusterId: field(clusterId().optional(), 'ID of the cluster whose data was restored.'),
  origin: field(z.string().max(64).optional(), 'Identifies the requested data, also after spec.restoreFrom is removed.'),
  surveyed: field(z.string().max(64).optional(), 'Identifies the request that was checked against the archive of spec.backup.'),
});
export type RestoreStatus = DeepReadonly<z.output<typeof restoreStatusSchema>>;
