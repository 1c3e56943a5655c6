/** `status.volumeChange` (docs/guides/scale.md). */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const FORMER_CLASSES_MAX = 16;
/** More than a shard has members. */
const PLACES_MAX = 16;

const places = (description: string) => field(z.int().min(0).max(PLACES_MAX), description, { format: 'int32' });
const spreadSchema = z.object({ nodes: places('Number of nodes.'), zones: places('Number of zones.') });
export type Spread = DeepReadonly<z.output<typeof spreadSchema>>;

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
  noRoomFor: field(
    z.string().max(253).optional(),
    'The members move without an extra one, because a pod of this revision found no room.',
  ),
  volumeSize: field(
    z.string().max(64).optional(),
    'Size of the largest old volume. New ones are no smaller, unless the spec asks for that.',
  ),
  askedSize: field(z.string().max(64).optional(), 'spec.storage.size before it was lowered.'),
  spread: field(spreadSchema.optional(), 'How widely the members have to be spread in the end.'),
  misplacedClaims: field(
    z.array(z.string().max(64)).max(PLACES_MAX).optional(),
    'UIDs of the claims that are replaced to restore the spread.',
    { listType: 'atomic' },
  ),
  onlySpreads: field(z.boolean().optional(), 'A scale-in began the change, so no other claims are replaced.'),
});
export type VolumeChangeStatus = DeepReadonly<z.output<typeof volumeChangeSchema>>;

export const volumeChangeField = field(
  volumeChangeSchema.optional(),
  'Present while the members move to volumes of another StorageClass, to smaller ones, or apart.',
);
