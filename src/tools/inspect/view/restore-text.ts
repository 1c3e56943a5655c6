/** Restores in place and drills in one line each, for `status`, `explain` and the console. */
import type { RestoreDrillStatus, RestoreInPlaceStatus } from '../../../api/restore-fields.ts';

export function restoreInPlaceText({ state, since = '?', message, finalBackup }: RestoreInPlaceStatus): string {
  if (state !== 'Completed') return `${state}: ${message ?? ''}`;
  return `Completed at ${since}${finalBackup === undefined ? '' : `; the previous data is in the backup ${finalBackup}`}`;
}

export function drillText({ result, message = '', time, durationSeconds = 0, keys = 0, nextTime }: RestoreDrillStatus): string {
  const next = nextTime === undefined ? '' : `; next at ${nextTime}`;
  if (result === 'Passed') return `Passed at ${time ?? '?'}: ${keys} keys in ${durationSeconds} s${next}`;
  return result === undefined ? `none yet${next}` : `Failed${time === undefined ? '' : ` at ${time}`}: ${message}${next}`;
}
