/** The fields of a StorageCluster for a restore in place and for restore drills. */
import * as z from 'zod';
import { restoreFromSchema, timeField } from './archive-fields.ts';
import { clusterId } from './identity.ts';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const KEPT_TEMPLATE_CHARACTERS_MAX = 65_536;

const { time, backup, damagedObjects } = restoreFromSchema.shape;
const message = (description: string) => field(z.string().max(1024).optional(), description);

export const restorePointSchema = z.object({
  time,
  backup,
  clusterId: field(
    clusterId().optional(),
    'ID of the cluster that wrote it. Only needed if several clusters in the archive match.',
  ),
  damagedObjects,
});
export type RestorePoint = DeepReadonly<z.output<typeof restorePointSchema>>;

export const restoreInPlaceField = field(
  restorePointSchema
    .extend({
      confirm: field(
        z.string().max(128),
        'metadata.uid, a slash, and status.generation.number. The restore raises the generation, so a confirmation works only once.',
      ),
      finalBackup: field(
        z.boolean().default(true),
        'If false, the members are stopped without a final backup, and writes that are not archived yet are lost. Use it if there is no quorum.',
      ),
      attempt: field(z.int().min(0).optional(), 'Change it to repeat a request that was refused.', { format: 'int64' }),
    })
    .optional(),
  'Replaces the data of this cluster with that of a time or a backup in spec.backup. Removing it cancels the restore, unless the members are already being deleted.',
  {
    rules: [
      {
        rule: '!has(self.time) || !has(self.backup)',
        message: 'set either restoreInPlace.time or restoreInPlace.backup, but not both',
      },
    ],
  },
);
export type RestoreInPlace = DeepReadonly<NonNullable<z.output<typeof restoreInPlaceField>>>;

export const restoreInPlaceStatusField = field(
  z
    .object({
      state: field(
        z.enum(['Checking', 'Frozen', 'Deleting', 'Restoring', 'Completed', 'Refused']),
        'Checking the archive; Frozen against writes for the final backup; Deleting the members; Restoring; Completed. Refused: the data is unchanged.',
      ),
      since: timeField('When the state last changed.'),
      message: message('What the restore is waiting for, or why it was refused.'),
      request: field(z.string().max(64), 'Identifies the content of spec.restoreInPlace.'),
      confirm: field(z.string().max(128), 'Its confirmation.'),
      point: field(restorePointSchema, 'What is restored.'),
      finalBackup: field(z.string().max(253).optional(), 'Name of the backup with the data from before the restore.'),
      finalBackupUid: field(z.string().max(64).optional(), 'Identifies the request for that backup.'),
      clusterId: field(clusterId().optional(), 'ID of the restored cluster. It only changes if there have been several shards.'),
      generation: field(z.int().min(2).optional(), 'Number of the generation that the restore starts.', { format: 'int64' }),
      kept: field(
        z
          .object({
            volumeSize: field(z.string().max(64), 'Size of the old volumes, which may exceed spec.storage.size.'),
            template: field(
              z.string().max(KEPT_TEMPLATE_CHARACTERS_MAX).optional(),
              'The last healthy pod template as JSON, if an update was not finished.',
            ),
            podSpec: field(z.string().max(64).optional(), 'Identifies that update. Any other one replaces the template.'),
          })
          .optional(),
        'What the new members get from the old ones. Present until they are healthy.',
      ),
      siteEpoch: field(
        z.int().min(0).optional(),
        'With spec.sites: the epoch of the primary, which the restored cluster keeps.',
        { format: 'int64' },
      ),
    })
    .optional(),
  'Progress of spec.restoreInPlace. The operator records each state before it acts on it.',
);
export type RestoreInPlaceStatus = DeepReadonly<NonNullable<z.output<typeof restoreInPlaceStatusField>>>;

export const restoreDrillStatusField = field(
  z
    .object({
      result: field(z.enum(['Passed', 'Failed']).optional(), 'Result of the last drill; absent before the first.'),
      message: message('Why it failed.'),
      time: timeField('When it started.'),
      durationSeconds: field(z.int().min(0).optional(), 'How long it took to read and verify all data.', { format: 'int64' }),
      restoredTime: timeField('Time that it restored the data to.'),
      keys: field(z.int().min(0).optional(), 'Number of restored keys, including etcd keys and S3 objects.', { format: 'int64' }),
      nextTime: timeField('When the next drill is due. It is in the past while a drill runs.'),
    })
    .optional(),
  'The restore drills of spec.backup.drill.',
);
export type RestoreDrillStatus = DeepReadonly<NonNullable<z.output<typeof restoreDrillStatusField>>>;

/** The value for `restoreInPlace.confirm`; null while there is no cluster. A StorageCluster that is created again has another UID. */
export function confirmationOf(uid: string, generation: { readonly number: number } | undefined): string | null {
  return generation === undefined ? null : `${uid}/${generation.number}`;
}

export function isUnderWay(restore: RestoreInPlaceStatus | undefined): restore is RestoreInPlaceStatus {
  return restore !== undefined && restore.state !== 'Completed' && restore.state !== 'Refused';
}
