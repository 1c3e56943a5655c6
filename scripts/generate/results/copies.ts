/** The copies of much data, at two sizes. */
import { table } from '../markdown.ts';
import type { Published } from './published.ts';
import type { Report } from './report.ts';

const WAITS = ['p99 of writes, ms', 'longest gap in writes, ms'];

/** The larger run leaves out some steps. */
function figuresOfStep(report: Report, step: string): readonly string[] {
  const cells = report.rows('step').find((each) => each('step') === step);
  if (!cells) return ['', ''];
  const waits = WAITS.map(cells);
  return [`${cells('seconds')} s`, waits.includes('') ? '' : `${waits.join(', ')} ms`];
}

export function copiesFigures(published: Published): string {
  const reports = [published.reportOf('small-copies'), published.reportOf('large-copies')] as const;
  const rows = reports[0]
    .rows('step')
    .filter((cells) => !cells('step').startsWith('loading'))
    .map((cells) => [
      cells('step').replace(/^./, (first) => first.toUpperCase()),
      ...reports.flatMap((report) => figuresOfStep(report, cells('step'))),
    ]);
  const head = reports.flatMap((report) => [report.match(/^(\d+ MiB) in \d+ sessions/m)[0] ?? '', 'p99, longest gap']);
  return `${table(['Step', ...head], rows)}\nRerun: \`make evidence PART=small-copies,large-copies\``;
}
