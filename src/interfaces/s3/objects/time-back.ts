/** What waits for a time must not wait for one that log time has left (rule S13). Objects keep the dates that clients have seen. */
import type { SpaceTables } from '../../../base/space.ts';
import type { TimeShift } from '../../../base/time-shift.ts';
import { rowOf, rowsOf, setRow } from './records.ts';

export function setTimeBack(space: SpaceTables, shift: TimeShift): void {
  for (const [key, row] of [...rowsOf(space, 'intents')])
    setRow(space, 'intents', key, { ...row, expiresMs: shift.deadline(row.expiresMs) });
  for (const [key, row] of [...rowsOf(space, 'uploads')])
    setRow(space, 'uploads', key, { ...row, createdMs: shift.event(row.createdMs) });
  for (const [key, row] of [...rowsOf(space, 'garbage')])
    setRow(space, 'garbage', key, { ...row, sinceMs: shift.event(row.sinceMs) });
  const [sinceMs, untilMs] = [rowOf(space, 'counters', 'kept-since'), rowOf(space, 'counters', 'kept-until')];
  if (sinceMs === undefined || untilMs === undefined) return;
  setRow(space, 'counters', 'kept-since', shift.event(sinceMs));
  setRow(space, 'counters', 'kept-until', shift.deadline(untilMs));
}
