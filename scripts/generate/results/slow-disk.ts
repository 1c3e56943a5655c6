/** The comparison with Valkey and Kvrocks on simulated network disks: its tables, and the README's summary. */
import { table } from '../markdown.ts';
import { numberIn } from './report.ts';
import type { Report } from './report.ts';
import { casesOf } from './speed.ts';

const RATES = 'Operations per second';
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
  const costs = report.rows('Case', 'System');
  const rows = casesOf(report).map((name) => {
    // Only the first row of a case names it, and Quorate's comes first.
    const at = costs.findIndex((cells) => cells('Case') === name);
    const p99 = costs.slice(at, at + 1 + OTHERS.length).map((cells) => cells('p99'));
    return [name, report.row(RATES, name)('Quorate'), ...ratiosOf(report, name), p99.join(', ')];
  });
  const head = ['Case', 'Per second', ...OTHERS.map((other) => `÷ ${other}`), 'p99 of Quorate and of these three'];
  return `${table(head, rows)}
${dataOf(report)} There were ${fact(report, 'Keys')} keys, of which ${fact(report, 'Hot keys')} were hot.
The figures are medians of ${fact(report, 'Rounds')}, with Valkey ${report.row('Machine', 'Valkey')('')} and Kvrocks ${fact(report, 'Kvrocks')}.

${report.table('Bytes on disk')}
${report.table('Simulated disk')}`;
}

export function slowDiskSummary(report: Report): string {
  const cases = casesOf(report);
  const operations = report.row('Simulated disk', 'Operations')('Set to');
  const losses = OTHERS.map((other) => {
    const lost = cases.filter((name) => {
      const cells = report.row(RATES, name);
      return numberIn(cells('Quorate')) < numberIn(cells(other));
    });
    return `than ${other} in ${lost.length}`;
  });
  // Losses are in bold.
  const rows = cases.map((name) => [name, ...ratiosOf(report, name).map((cell) => (numberIn(cell) < 1 ? `**${cell}**` : cell))]);
  return `Network disks are slower. Here each server had a **simulated** one, with ${operations} operations a second. All systems synced every write.
${dataOf(report)}
Of the ${cases.length} cases, Quorate was slower ${new Intl.ListFormat('en').format(losses)}.

${table(["Quorate's speed, divided by that of", ...OTHERS], rows)}`;
}
