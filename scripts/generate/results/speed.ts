/** The comparison with Valkey and etcd, and that of the protocols. */
import { present } from '../../../src/base/assert.ts';
import { table } from '../markdown.ts';
import { numberIn } from './report.ts';
import type { Cells, Report } from './report.ts';

export const RATES = 'Operations per second';
const OTHERS = ['Valkey with WAITAOF', 'Valkey', 'etcd'] as const;

/** The other rows say what each system guarantees. */
export function casesOf(report: Report): readonly string[] {
  return report.rows(RATES).flatMap((cells) => (cells(RATES).startsWith('*') ? [] : [cells(RATES)]));
}

/** The latencies and CPU times of one system in one case. */
export function costsOf(report: Report, name: string, system: string): Cells {
  const rows = report.rows('Case', 'System');
  // Only the first row of a case names it.
  const first = rows.findIndex((cells) => cells('Case') === name);
  const next = rows.findIndex((cells, at) => at > first && cells('Case') !== '');
  const own = first < 0 ? [] : rows.slice(first, next < 0 ? undefined : next);
  return present(
    own.find((cells) => cells('System').split(' (')[0] === system),
    `the report has ${name} of ${system}`,
  );
}

const LONE_WRITER = 'SET, 1 connection';

/** A ratio to a system that mostly waits for a timer says nothing about speed. */
function isComparable(name: string, system: string): boolean {
  return name !== LONE_WRITER || system !== OTHERS[0];
}

function versionsOf(report: Report): readonly string[] {
  return ['Valkey', 'etcd'].map((name) => report.row('Machine', name)(''));
}

function ratioOf(report: Report, name: string, system: string, to: string): string {
  const cells = report.row(RATES, name);
  return cells(to) === '–' ? '' : String(Number((numberIn(cells(system)) / numberIn(cells(to))).toPrecision(2)));
}

/** With the range of the rounds. */
function rangeOf(report: Report, name: string, other: string): string {
  const cells = report.row(RATES, name);
  return cells(other) === '–' ? '' : cells(`Quorate / ${other}`);
}

/** The largest deviation of a round from its median, in percent. */
function spreadOf(report: Report, systems: readonly string[]): number {
  const cells = casesOf(report).flatMap((name) =>
    systems.flatMap((system) => (isComparable(name, system) ? [report.row(RATES, name)(system)] : [])),
  );
  return Math.max(...cells.map((cell) => Number(/±(\d+)/.exec(cell)?.[1] ?? 0)));
}

export function speedTables(report: Report): string {
  const [valkey, etcd] = versionsOf(report);
  const rows = casesOf(report).map((name) => {
    const [ours, theirs] = [costsOf(report, name, 'Quorate'), costsOf(report, name, 'Valkey')];
    return [
      name,
      report.row(RATES, name)('Quorate'),
      ...OTHERS.map((other) => (isComparable(name, other) ? rangeOf(report, name, other) : 'see below')),
      `${ours('p50')}, ${ours('p99')}`,
      `${ours('CPU of the busiest')}, ${theirs('CPU of the busiest')}`,
    ];
  });
  const alone = numberIn(report.row(RATES, LONE_WRITER)(OTHERS[0]));
  const head = ['Case', 'Per second', ...OTHERS.map((other) => `÷ ${other}`), 'Latency: p50, p99', "CPU time, and Valkey's"];
  const [rounds, seconds] = report.match(/median of (\d+) rounds of (\d+) s/);
  const [syncMs] = report.match(/Time to sync 4 KiB to disk \| (\S+ ms)/);
  return `${table(head, rows)}
Each figure is the median of ${rounds} rounds of ${seconds} seconds, and ± is the largest deviation. A ratio has the range of its rounds.
The competitors were Valkey ${valkey} and etcd ${etcd}. Their rounds deviated by up to ${spreadOf(report, OTHERS)}%. The disk synced 4 KiB in ${syncMs}.
With one connection, Valkey with \`WAITAOF\` reached ${alone} writes per second: without further writes, its replicas report their syncs only once a second.`;
}

export function protocolTable(report: Report): string {
  const columns = {
    'Raft with a lease': 'Quorate with a lease',
    'Multi-Paxos': 'MultiPaxos',
    'Three-phase commit': 'ThreePhaseCommit',
    'Primary-replica': 'PrimaryReplica',
  };
  const rows = casesOf(report).map((name) => [
    name.replace(', 50 connections', ''),
    ...Object.values(columns).map((system) => ratioOf(report, name, system, 'Quorate')),
  ]);
  const [distant] = casesOf(report).filter((name) => name.startsWith('SET with 30 ms'));
  return `${table(["Operations per second ÷ Raft's", ...Object.keys(columns)], rows)}
The ${report.match(/median of (\d+) rounds/)[0]} rounds deviated by up to ${spreadOf(report, ['Quorate', ...Object.values(columns)])}%. With 30 ms between members, Raft reached ${numberIn(report.row(RATES, distant)('Quorate')).toLocaleString('en')} \`SET\`s per second.`;
}
