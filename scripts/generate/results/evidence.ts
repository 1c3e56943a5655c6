/** The figures of docs/how-it-works/evidence.md. */
import { table } from '../markdown.ts';
import { stepsOnKind } from './large-data.ts';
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

function plantedBugs(report: Report): string {
  const cells = report.row('Planted');
  return `${cells('Detected')} of ${cells('Planted')} detected: ${cells('By simulations')} by simulations, ${cells('By tests')} by tests`;
}

function bullmqTries(report: Report): string {
  const [kills, passed, failed] = report.match(/(\d+) kills: (\d+) tests passed, (\d+) failed/);
  const withoutKills = report.all(/^again without kills: (\d+) passed/gm);
  const alone = report.all(/^again on one member: (\d+) passed/gm);
  const tries = [...withoutKills, ...alone].map((count, at) => `${count} on try ${at + 2}`);
  const [first, then] = [tries.slice(0, withoutKills.length).join(', '), tries.slice(withoutKills.length).join(', ')];
  const repeats = first === '' ? '' : ` (passed without kills: ${first}${then === '' ? '' : `; only on one member: ${then}`})`;
  return `during ${kills} kills, ${passed} passed and ${failed} failed${repeats}`;
}

function bullmq(report: Report): string {
  const [ours, control] = report.splitAt('Valkey as a control');
  const [version, skipped] = ours.match(/BullMQ (\S+), .* (\d+) skipped/);
  return `Version ${version}, which skips ${skipped} tests: ${bullmqTries(ours)}. Valkey as a control: ${control ? bullmqTries(control) : 'not run'}`;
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
  [
    'fault-pairs',
    'Every pair of fault types',
    filled(
      /groups of (\d+), all pairs of (\d+) fault types, (\d+) simulations, (\d+) failed; (\S+) simulated hours/,
      '$3 runs, each with $1 of the $2 types, $4 failed; $5 simulated hours',
    ),
  ],
  ['corpus', 'Plans that once failed', filled(/(\d+ of \d+) pass with the fix/, '$1 pass with their fix, and fail without it')],
  ['slot-moves', 'Faults at the steps of a slot move', filled(/(\d+) passed, (\d+) failed/, '$1 passed, $2 failed')],
  [
    'operator-crashes',
    "The operator's scenarios",
    filled(
      /(\d+) runs, (\d+) failed\*\*: (\d+) without faults, (\d+) with a crash, (\d+) with random/,
      '$1 runs, $2 failed: $3 scenarios, $4 runs with a killed operator, $5 with random faults',
    ),
  ],
];

const BUGS: readonly Summary[] = [
  ['store-bugs', 'The store', plantedBugs],
  ['operator-bugs', 'The operator', plantedBugs],
];

const SUITES: readonly Summary[] = [
  [
    'redis-tests',
    'Redis',
    filled(
      /Redis (.+): (\d+) passed, (\d+) failed, (\d+) skipped by name, (\d+) left out/,
      'Version $1: $2 passed, $3 failed; $4 are [skipped](../reference/compatibility.md#redis-own-tests) by name and $5 by tag',
    ),
  ],
  ['bullmq-tests', 'BullMQ', bullmq],
  ['s3', 'versitygw 1.7.0, the groups for supported S3 operations', versitygw],
  ['files', 'pjdfstest on JuiceFS, and what fails again with Redis', (report) => resultOf(report, 'check', 'pjdfstest')],
];

const SOFTWARE: readonly Summary[] = [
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
  [
    'files',
    'JuiceFS: files that two mounts synced while leaders were killed',
    (report) => resultOf(report, 'check', 'Files with'),
  ],
];

function endurance(report: Report): string {
  const rows = report
    .rows('disruption')
    .map((cells) => [
      ...['disruption', 'rounds', 'writes acknowledged'].map(cells),
      `${cells('write gap, ms: p50 / p99 / max').split(' / ')[2]} ms`,
    ]);
  return table(['Disruption', 'Rounds', 'Acknowledged writes', 'Longest time without one'], rows);
}

function features(report: Report): string {
  const tests = report.rows('file', 'test');
  return `${tests.filter((cells) => cells('outcome') === 'passed').length} of ${tests.length} tests passed.`;
}

function sites(report: Report): string {
  const rows = report.rows('step').map((cells) => ['step', 'keys written', 'objects written', 'lost'].map(cells));
  return table(['Step', 'Keys written', 'Objects written', 'Acknowledged writes lost'], rows);
}

function soak(report: Report): string {
  const cells = report.row('minutes');
  return `In ${cells('minutes')} minutes, no member restarted, no write got \`OOM\`, and none of ${cells('short writes')} short writes was lost. They waited ${cells('median wait, ms')} ms in
the median, ${cells('99th percentile of the slowest member, ms')} ms at the slowest member's 99th percentile, and ${cells('longest wait, ms')} ms at most. The largest process reached ${cells('peak, MiB')} MiB. That includes the files of Node.js,
which processes share, and which don't all count towards the limit of a pod.`;
}

function cgroup(report: Report): string {
  return `Under cgroup v2, socket buffers count towards the limit. One member ran there in an emulated machine:\n\n${report.table('step')}`;
}

function clients(report: Report): string {
  const libraries = report.rows('Library').map((cells) => `${cells('Library')} ${cells('Version')}`);
  return `${report.table('Event')}\n${report.table('While slots move')}\nThe libraries were ${libraries.join(', ')}.`;
}

function clouds(report: Report): string {
  const rows = report.rows('archive in').map((cells) => ['archive in', 'tests passed', 'failed'].map(cells));
  return table(['Emulator', 'Tests passed', 'Failed'], rows);
}

function applications(report: Report): string {
  const rows = report
    .rows('application')
    .map((cells) => [cells('application'), `${cells('sent')} ${cells('counted')}`, cells('lost'), cells('run twice')]);
  return table(['Application', 'Sent', 'Lost', 'Run twice'], rows);
}

export function evidenceFigures(published: Published): Readonly<Record<string, string>> {
  const summaries = (heading: string, all: readonly Summary[]): string =>
    table(
      [heading, 'Result', 'Part'],
      all.map(([part, what, describe]) => [what, published.text(part, describe), `\`${part}\``]),
    );
  return {
    run: published.provenance(),
    simulations: summaries('What', SIMULATIONS),
    'planted bugs': summaries('Bugs in', BUGS),
    endurance: published.section('endurance', endurance),
    features: published.section('features', features),
    sites: published.section('sites', sites),
    'large data': published.section('large-data', stepsOnKind),
    clouds: published.section('clouds', clouds),
    soak: [published.section('soak', soak), published.section('cgroup', cgroup)].join('\n'),
    clients: published.section('clients', clients),
    applications: published.section('applications', applications),
    suites: summaries('Suite', SUITES),
    software: summaries('What', SOFTWARE),
  };
}
