/** `status.confirmations`: the annotations that accept a loss, and whether they can still take effect. */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const CONFIRMATION_CHARACTERS_MAX = 256;
/** Further words of an annotation are ignored, so that status has room for all that count. */
export const CONFIRMATION_WORDS_MAX = 250;
export const CONFIRMATIONS_MAX = 1024;

const confirmationSchema = z.object({
  annotation: field(z.string().max(64), 'Name of the annotation, such as quorate.io/promote-site.'),
  value: field(z.string().max(CONFIRMATION_CHARACTERS_MAX), 'Its value, or one of several.'),
  shard: field(z.int(), 'The shard that it concerns.', { format: 'int32' }),
  state: field(z.enum(['Armed', 'Expired']), 'Armed: it can take effect. Expired: it was used, or its incident is over.'),
  since: field(z.string().max(64), 'When the state last changed.', { format: 'date-time' }),
});
export type ConfirmationStatus = DeepReadonly<z.output<typeof confirmationSchema>>;

export const confirmationsField = field(
  z.array(confirmationSchema).max(CONFIRMATIONS_MAX).optional(),
  'The annotations that accept a loss of data. Each applies to one incident only.',
  { listType: 'atomic' },
);
