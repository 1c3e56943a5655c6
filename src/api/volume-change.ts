/** `status.volumeChange` (docs/guides/scale.md). */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const FORMER_CLASSES_MAX = 16;

const volumeChangeSchema = z.object({
  formerClasses: field(
    z.array(z.string().max(253)).max(FORMER_CLASSES_MAX),
    'The StorageClasses that the spec has named since the change began.',
    { listType: 'atomic' },
  ),
  extraMember: field(
    z.string().max(253).optional(),
    'The member whose claim is only created for the change, and deleted after it.',
  ),
});
export type VolumeChangeStatus = DeepReadonly<z.output<typeof volumeChangeSchema>>;

export const volumeChangeField = field(
  volumeChangeSchema.optional(),
  'Present while the members move to volumes of another StorageClass, or to smaller ones.',
);
