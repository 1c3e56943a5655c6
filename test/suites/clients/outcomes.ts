/** Judges and reports what the clients saw. */
import { sum, table, whole } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import type { Run } from '../../support/runner.ts';
import type { ClientResult } from './measure.ts';

/** What one client saw in one mode during one event. */
export interface Outcome extends ClientResult {
  readonly event: string;
}

const COUNTS = [
  ['Commands', 'commands'],
  ['Acknowledged writes lost', 'lost'],
  ['Stale uncached reads', 'stale'],
  ['Exceptions', 'exceptions'],
  ['Increments applied twice', 'doubled'],
] as const;

/** The headings of `totalsOf`. */
export const TOTALS: readonly string[] = COUNTS.map(([heading]) => heading);

export function totalsOf(outcomes: readonly Outcome[]): Row {
  return COUNTS.map(([, count]) => whole(sum(outcomes.map((outcome) => outcome[count]))));
}

/** Reports each outcome in a row. A lost write or a stale read fails the run; exceptions and repeated increments don't. */
export function reportOutcomes(run: Run, title: string, outcomes: readonly Outcome[]): void {
  for (const { name, mode, event, lost, stale } of outcomes)
    if (lost + stale > 0) run.fail(`${name} (${mode}) has ${lost} lost writes and ${stale} stale reads (${event})`);
  run.report(table([title, 'Mode', 'Event', ...TOTALS, 'Longest wait, s', 'Errors'], outcomes.map(rowOf)));
}

function rowOf(outcome: Outcome): Row {
  const { name, mode, event, longestMs, errors } = outcome;
  // Errors that differ only in an address or a slot are of one kind.
  const kinds = new Set(Object.keys(errors).map((kind) => kind.replace(/(MOVED|localhost|127\.0\.0\.1).*/, '$1 …').trim()));
  return [
    name,
    mode,
    event,
    ...totalsOf([outcome]),
    (longestMs / 1000).toFixed(1),
    [...kinds].map((kind) => `\`${kind}\``).join(', '),
  ];
}
