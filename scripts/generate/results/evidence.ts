/** The figures of docs/how-it-works/evidence.md. */
import { table } from '../markdown.ts';
import type { Published } from './published.ts';
import type { Report } from './report.ts';

/** A row of a table that sums up several parts. */
type Summary = readonly [part: string, what: string, describe: (report: Report) => string];

/** Fills $1, $2 and so on with the groups of the pattern. */
function filled(pattern: RegExp, template: string): Summary[2] {
  return (report) => template.replaceAll(/\$(\d)/g, (_, group: string) => report.match(pattern)[Number(group) - 1] ?? '');
}

const TESTS: readonly Summary[] = [
  [
    'faults',
    'Random faults',
    filled(
      /(\d+) seeds, (\d+) failed; (\S+) simulated hours, (\d+) operations/,
      '$1 seeds, $2 failed; $3 simulated hours, $4 client operations',
    ),
  ],
  ['corpus', 'Plans that once failed', filled(/(\d+ of \d+) pass with the fix/, '$1 pass with their fix, and fail without it')],
  [
    'redis-tests',
    "Redis' own tests",
    filled(
      /Redis (.+): (\d+) passed, (\d+) failed, (\d+) skipped by name, (\d+) left out/,
      'Version $1: $2 passed, $3 failed; $4 are [skipped](../reference/compatibility.md#redis-own-tests) by name and $5 by tag',
    ),
  ],
];

function clients(report: Report): string {
  const libraries = report.rows('Library').map((cells) => `${cells('Library')} ${cells('Version')}`);
  return `${report.table('Event')}\n${report.table('While slots move')}\nThe libraries were ${libraries.join(', ')}.`;
}

function applications(report: Report): string {
  const rows = report
    .rows('application')
    .map((cells) => [cells('application'), `${cells('sent')} ${cells('counted')}`, cells('lost'), cells('run twice')]);
  return table(['Application', 'Sent', 'Lost', 'Run twice'], rows);
}

export function evidenceFigures(published: Published): Readonly<Record<string, string>> {
  const rows = (): string[][] => TESTS.map(([part, what, describe]) => [what, describe(published.reportOf(part)), `\`${part}\``]);
  return {
    tests: published.text(() => table(['What', 'Result', 'Part'], rows())),
    clients: published.section('clients', clients),
    applications: published.section('applications', applications),
  };
}
