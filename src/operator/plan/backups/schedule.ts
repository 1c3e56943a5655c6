/** Schedules in the format of a CronJob. */
import { Cron } from 'croner';
import { errorMessage } from '../../../base/error-message.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';

/** @param path of the object with these fields */
export function nextTimeMs(
  { schedule, timeZone }: { readonly schedule: string; readonly timeZone: string },
  afterMs: number,
  path = 'spec',
): Result<number, string> {
  if (!/^(@[a-z]+|[^\s:]+(\s+[^\s:]+){4})$/.test(schedule.trim()))
    return refuse(`${path}.schedule must have five fields, such as "0 3 * * *" (got "${schedule}")`);
  if (!isTimeZone(timeZone)) return refuse(`${path}.timeZone must be a name such as Europe/Berlin (got "${timeZone}")`);
  try {
    // As in a CronJob, `5/15` means every 15 from 5 on.
    const next = new Cron(withPlainStars(schedule), { timezone: timeZone, sloppyRanges: true }).nextRun(new Date(afterMs));
    return next === null ? refuse(`${path}.schedule "${schedule}" never occurs`) : succeed(next.getTime());
  } catch (error) {
    return refuse(`${path}.schedule is invalid: ${errorMessage(error)}`);
  }
}

/** If both fields for days are restricted, either may match. For a CronJob, a star with a step of 1 or in a list restricts nothing. */
function withPlainStars(schedule: string): string {
  return schedule.replace(/\S+/g, (field) => (field.split(',').some((part) => /^[*?](\/0*1)?$/.test(part)) ? '*' : field));
}

function isTimeZone(timeZone: string): boolean {
  try {
    Intl.DateTimeFormat('en', { timeZone });
    return true;
  } catch {
    return false;
  }
}
