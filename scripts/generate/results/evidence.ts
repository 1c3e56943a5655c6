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

function resultOf(report: Report, heading: string, name: string): string {
  return report.row(heading, name)('result');
}

function s3Clients(report: Report): string {
  const rows = report.rows('Client', 'Kills');
  const total = (heading: string): number => rows.reduce((sum, cells) => sum + Number(cells(heading)), 0);
  return `${total('Rounds')} rounds during ${total('Kills')} kills: ${total('Failed rounds')} failed, ${total('Rounds with wrong content')} with wrong content`;
}

function versitygw(report: Report): string {
  const cells = report.row('Suite');
  const wording = report.rows('Suite', 'Failed').find((each) => each('Reason').includes('wording'));
  return `${cells('Passed')} of ${cells('Tests')} passed, and ${cells('Repeated')} were repeated; ${wording?.('Failed') ?? 0} stop at the wording of an error message`;
}

const SIMULATIONS: readonly Summary[] = [
  [
    'faults',
    'Random faults',
    filled(
      /(\d+) seeds, (\d+) failed; (\S+) simulated hours, (\d+) operations/,
      '$1 seeds, $2 failed; $3 simulated hours, $4 client operations',
    ),
  ],
  ['corpus', 'Plans that once failed', filled(/(\d+ of \d+) pass with the fix/, '$1 pass with their fix, and fail without it')],
  ['slot-moves', 'Faults at the steps of a slot move', filled(/(\d+) passed, (\d+) failed/, '$1 passed, $2 failed')],
];

const SOFTWARE: readonly Summary[] = [
  [
    'redis-tests',
    "Redis' own tests",
    filled(
      /Redis (.+): (\d+) passed, (\d+) failed, (\d+) skipped by name, (\d+) left out/,
      'Version $1: $2 passed, $3 failed; $4 are [skipped](../reference/compatibility.md#redis-own-tests) by name and $5 by tag',
    ),
  ],
  [
    'etcd',
    'Responses to random requests that differ from those of etcd',
    (report) => resultOf(report, 'requests', 'Responses').split(', of which')[0] ?? '',
  ],
  ['etcd', '`etcdctl` commands with the same output as with etcd', (report) => resultOf(report, 'etcdctl', 'Commands')],
  ['etcd', 'Patroni: inserts while leaders are killed', (report) => resultOf(report, 'patroni', 'Inserts')],
  ['etcd', "Kubernetes' API server: a watch while members are killed", (report) => resultOf(report, 'apiserver', 'One watch')],
  ['etcd', 'Its objects after all members were killed', (report) => resultOf(report, 'apiserver', 'Objects after')],
  ['s3', 'boto3, rclone, restic and s3cmd upload, download and compare files', s3Clients],
  ['s3', "versitygw's tests of the supported S3 operations", versitygw],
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
  const summaries = (all: readonly Summary[]): string =>
    published.text(() =>
      table(
        ['What', 'Result', 'Part'],
        all.map(([part, what, describe]) => [what, describe(published.reportOf(part)), `\`${part}\``]),
      ),
    );
  return {
    simulations: summaries(SIMULATIONS),
    clients: published.section('clients', clients),
    applications: published.section('applications', applications),
    software: summaries(SOFTWARE),
  };
}
