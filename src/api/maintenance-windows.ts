/** `spec.maintenanceWindows` (docs/guides/update.md). */
import * as z from 'zod';
import { field } from './schema.ts';

const WINDOWS_MAX = 16;
const WEEK_MINUTES = 7 * 24 * 60;

export const maintenanceWindowsField = field(
  z
    .array(
      z.object({
        schedule: field(z.string().min(1).max(128), 'When the window opens, in the format of a CronJob, such as "0 2 * * SAT".'),
        timeZone: field(z.string().min(1).max(64).default('UTC'), 'Time zone of the schedule, such as Europe/Berlin.'),
        durationMinutes: field(z.int().min(1).max(WEEK_MINUTES), 'How long it stays open.', { format: 'int32' }),
      }),
    )
    .max(WINDOWS_MAX)
    .optional(),
  'The times in which the operator may restart healthy members: for updates, restarts and autoscaling. Repairs and rollbacks never wait. Without a window, nothing waits.',
  { listType: 'atomic' },
);
