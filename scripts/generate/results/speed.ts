/** The comparisons with Valkey, etcd and Kvrocks: its tables, its chart, and the README's summary. */
import { basename } from 'node:path';
import { table } from '../markdown.ts';
import { barChart } from './chart.ts';
import { numberIn } from './report.ts';
import type { Report } from './report.ts';

const RATES = 'Operations per second';
const OTHERS = ['Valkey with WAITAOF', 'Valkey', 'etcd'] as const;
const CHARTED = ['SET, 50 connections', 'SET, 50 × 16 pipelined', 'GET, 50 connections', 'GET, 50 × 16 pipelined'];

export const CHART = 'docs/how-it-works/speed.svg';
const CHART_TEXT = 'Operations per second of Quorate, Valkey and etcd';

/** The other rows say what each system guarantees. */
export function casesOf(report: Report): readonly string[] {
  return report.rows(RATES).flatMap((cells) => (cells(RATES).startsWith('*') ? [] : [cells(RATES)]));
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
  const costs = report.rows('Case', 'System');
  const rows = casesOf(report).map((name) => {
    // Only the first row of a case names it. It is Quorate's, and Valkey's follows.
    const at = costs.findIndex((cells) => cells('Case') === name);
    const [ours, theirs] = costs.slice(at, at + 2);
    if (!ours || !theirs?.('System').startsWith('Valkey (')) throw new Error(`the report lacks the latencies of ${name}`);
    return [
      name,
      report.row(RATES, name)('Quorate'),
      ...OTHERS.map((other) => (isComparable(name, other) ? rangeOf(report, name, other) : 'see below')),
      `${ours('p50')}, ${ours('p99')}`,
      `${ours('CPU per operation')}, ${theirs('CPU per operation')}`,
    ];
  });
  const alone = numberIn(report.row(RATES, LONE_WRITER)(OTHERS[0]));
  const head = ['Case', 'Per second', ...OTHERS.map((other) => `÷ ${other}`), 'Latency: p50, p99', "CPU time, and Valkey's"];
  const [rounds, seconds] = report.match(/median of (\d+) rounds of (\d+) s/);
  const [syncMs] = report.match(/Time to sync 4 KiB to disk \| (\S+ ms)/);
  return `![${CHART_TEXT}](${basename(CHART)})

${table(head, rows)}
Each figure is the median of ${rounds} rounds of ${seconds} seconds, and ± is the largest deviation. A ratio has the range of its rounds.
The competitors were Valkey ${valkey} and etcd ${etcd}. Their rounds deviated by up to ${spreadOf(report, OTHERS)}%. The disk synced 4 KiB in ${syncMs}.
With one connection, Valkey with \`WAITAOF\` reached ${alone} writes per second: without further writes, its replicas report their syncs only once a second.`;
}

function dataOf(report: Report): string {
  const fact = (name: string): string => report.row('Setup', name)('');
  const gib = (numberIn(fact('Keys')) * numberIn(fact('Bytes of a value'))) / 1024 ** 3;
  return `${Number(gib.toFixed(1))} GiB of data on servers with ${fact('MiB of memory')} MiB`;
}

export function diskTable(report: Report): string {
  const fact = (name: string): string => report.row('Setup', name)('');
  const costs = report.rows('Case', 'System');
  const rows = casesOf(report).map((name) => {
    const at = costs.findIndex((cells) => cells('Case') === name);
    const p99 = costs.slice(at, at + 2).map((cells) => cells('p99'));
    return [name, ...['Quorate', 'Kvrocks'].map(report.row(RATES, name)), rangeOf(report, name, 'Kvrocks'), p99.join(', ')];
  });
  return `${table(['Per second', 'Quorate', 'Kvrocks', 'Ratio', "p99, and Kvrocks'"], rows)}
Kvrocks ${fact('Kvrocks')}; ${dataOf(report)}: ${fact('Keys')} keys, of which ${fact('Hot keys')} are hot. Medians of ${fact('Rounds')}.`;
}

export function diskSummary(report: Report): string {
  const [set, get] = ['SET', 'GET'].map((verb) => rangeOf(report, `${verb} of any key`, 'Kvrocks'));
  return `With ${dataOf(report)} and random keys, Quorate reaches ${set} of Kvrocks' \`SET\`s, and ${get} of its \`GET\`s. Kvrocks was set to sync every write, but can still lose writes in a failover.\n`;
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

export function speedSummary(report: Report): string {
  const [valkey, etcd] = versionsOf(report);
  const [set, get] = ['SET, 50 connections', 'GET, 50 connections'];
  const rows = [
    [`Valkey ${valkey}, two replicas, \`appendfsync always\`, \`WAITAOF\` after each write`, 'Valkey with WAITAOF'],
    ['The same without `WAITAOF`, so a failover can lose writes', 'Valkey'],
    [`etcd ${etcd}, three members`, 'etcd'],
  ].map(([setup = '', other = '']) => [setup, ...[set, get].map((name) => rangeOf(report, name, other))]);
  const head = ["Quorate's speed with 50 connections, divided by that of", '`SET`', '`GET`'];
  const cores = report.row('Machine', 'Cores')('');
  return `All servers and their clients shared ${cores} cores. In parentheses is the range of ${report.match(/median of (\d+) rounds/)[0]} rounds.\n\n${table(head, rows)}\n![${CHART_TEXT}](${CHART})\n`;
}

export function speedChart(report: Report): string {
  const systems = ['Quorate', ...OTHERS];
  const groups = CHARTED.map((name) => ({ name, values: systems.map((system) => numberIn(report.row(RATES, name)(system))) }));
  return barChart('Operations per second; each case has its own scale', systems, groups);
}
