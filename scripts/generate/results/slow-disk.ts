/** The comparison with Valkey and Kvrocks on simulated network disks. */
import { table } from '../markdown.ts';
import type { Report } from './report.ts';
import { casesOf, costsOf, RATES } from './speed.ts';

const OTHERS = ['Valkey with WAITAOF', 'Valkey', 'Kvrocks'] as const;

function fact(report: Report, name: string): string {
  return report.row('Setup', name)('');
}

/** With the range of the rounds. */
function ratiosOf(report: Report, name: string): readonly string[] {
  return OTHERS.map((other) => report.row(RATES, name)(`Quorate / ${other}`));
}

function dataOf(report: Report): string {
  const [dataMib, cacheMib] = [fact(report, 'MiB of keys and values'), fact(report, 'MiB of cache')];
  return `Quorate and Kvrocks had ${cacheMib} MiB of cache for ${dataMib} MiB of JSON sessions, while Valkey kept everything in memory.`;
}

export function slowDiskTables(report: Report): string {
  const rows = casesOf(report).map((name) => {
    const costs = (heading: string): string =>
      ['Quorate', 'Valkey', 'Kvrocks'].map((system) => costsOf(report, name, system)(heading)).join(', ');
    return [name, report.row(RATES, name)('Quorate'), ...ratiosOf(report, name), costs('p99'), costs('CPU of the busiest')];
  });
  const head = [
    'Case',
    'Per second',
    ...OTHERS.map((other) => `÷ ${other}`),
    'p99 of Quorate, Valkey, Kvrocks',
    'Their CPU time',
  ];
  return `${table(head, rows)}
${dataOf(report)} There were ${fact(report, 'Keys')} keys, of which ${fact(report, 'Hot keys')} were hot.
The figures are medians of ${fact(report, 'Rounds')}, with Valkey ${report.row('Machine', 'Valkey')('')} and Kvrocks ${fact(report, 'Kvrocks')}.
The disk delivered ${report.row('Simulated disk', 'Operations')('Measured')} operations a second.

${report.table('Bytes on disk')}`;
}
