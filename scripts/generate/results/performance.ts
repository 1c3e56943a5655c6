/** The figures of docs/how-it-works/performance.md. */
import { table } from '../markdown.ts';
import { copiesFigures, etcdCapacity } from './large-data.ts';
import type { Published } from './published.ts';
import { numberIn } from './report.ts';
import type { Report } from './report.ts';
import { slowDiskTables } from './slow-disk.ts';
import { diskTable, protocolTable, speedTables } from './speed.ts';

const EVENTS = {
  kill: 'is killed (`SIGKILL`)',
  stop: 'stops (`SIGTERM`)',
  transfer: 'transfers leadership',
  freeze: 'freezes (`SIGSTOP`)',
};

function capitalized(text: string): string {
  return text.replace(/^./, (first) => first.toUpperCase());
}

function gaps(report: Report): string {
  const rows = Object.entries(EVENTS).map(([name, event]) => {
    const cells = report.row('disruption', name);
    const [median, , longest] = cells('until the next write, ms: p50 / p99 / max').split(' / ');
    return [event, cells('rounds'), `${median} ms`, `${longest} ms`];
  });
  return table(['The leader', 'Rounds', 'Median pause', 'Longest'], rows);
}

export function losses(report: Report): string {
  const all = report.rows('system', 'the leader');
  const rows = [...new Set(all.map((cells) => cells('system')))].map((system) => [
    system,
    ...all.flatMap((cells) => (cells('system') === system ? [`${cells('lost')} of ${cells('acknowledged writes')}`] : [])),
  ]);
  return table(
    [`Acknowledged writes lost in ${report.row('system')('failovers')} failovers`, 'Killed', 'Cut off, then killed'],
    rows,
  );
}

function hitRatio(report: Report): string {
  const rows = report.rows('Hit ratio').map((cells) => [`\`${cells('Hit ratio')}\``, cells('Quorate'), cells('Valkey')]);
  return table(['Hits', 'Quorate', 'Valkey'], rows);
}

function largeData(report: Report): string {
  const inMs = (cell: string): string => cell && `${cell} ms`;
  const rows = ['loading 8', 'loading the other', 'writes only', 'backup', 'a second member', 'both members'].map((name) => {
    const cells = report.row('phase', name);
    return [
      capitalized(cells('phase')),
      `${cells('seconds')} s`,
      inMs(cells('longest pause, ms')),
      inMs(cells('longest wait, ms')),
    ];
  });
  const [mib] = report.match(/memory of the process: (\d+) MiB/);
  return `${table(['Phase', 'Takes', 'Longest pause', 'Longest wait'], rows)}\nWith all keys, the member needed ${mib} MiB.`;
}

function memory(report: Report): string {
  return ['A member with 512Mi', 'Bytes for a key of 16 bytes'].map((heading) => report.table(heading)).join('\n');
}

function shards(report: Report): string {
  const rows = report
    .rows('client', 'command')
    .map((cells) => [
      `${capitalized(cells('client'))} client, \`${cells('command')}\`, ${cells('members work')}`,
      cells('ratio'),
    ]);
  const [before, during] = ['before', 'during'].map((when) => report.row('when', when));
  const [mib, seconds] = report.match(/received (\S+) MiB of values in (\S+) s/);
  return `${table(['Commands', 'CPU time with 8 shards ÷ with 1, and its range'], rows)}
Moving ${mib} MiB between two shards of three members took ${seconds} s, and no write failed. The median wait of a plain client's write went from
${before?.('median wait')} to ${during?.('median wait')}, and the longest was ${during?.('longest wait')}.`;
}

function restores(report: Report): string {
  const rows = report
    .rows('Values')
    .map((cells) => [
      `${cells('MB')} MB`,
      `${cells('Seconds')} s`,
      cells('MB/s'),
      `${cells('Peak MiB: seed')} MiB, ${cells('Peak MiB: member')} MiB`,
    ]);
  const [disk] = report.match(/writes and syncs (\d+ MB\/s)/);
  return `${table(['Keys and values', 'Takes', 'MB/s', 'Peak memory: archiver, member'], rows)}\nThe disk wrote and synced ${disk}.`;
}

function standby(report: Report): string {
  const rows = report
    .rows('the primary')
    .map((cells) => [
      cells('the primary'),
      `${cells('wait of a write, ms')} ms`,
      `${cells('CPU time of its leader per write, µs')} µs`,
    ]);
  const [reads, median, longest] = report.match(/of (\d+) reads\): (\d+) \/ \d+ \/ (\d+)/);
  return `${table(['The primary', 'Wait of a write', 'CPU time of its leader per write'], rows)}
In ${reads} reads from the standby, the newest write was ${median} ms old in the median, and ${longest} ms at most.`;
}

function etcdApi(report: Report): string {
  const rows = ['Put, 100', 'Linearizable read, 100', 'Lease renewal, 100'].map((name) => {
    const cells = report.row('speed', name);
    return [cells('speed'), ...(cells('result').match(/[\d,]+(?=\/s)/g) ?? [])];
  });
  const sizes = report.rows('memory').flatMap((cells) => {
    const [, valueBytes] = /^Bytes for each of .* values of (\S+)$/.exec(cells('memory')) ?? [];
    return valueBytes ? [`${cells('result').split(' ')[0]} bytes with a value of ${valueBytes}`] : [];
  });
  return `${table(['Requests per second', 'Quorate', 'etcd'], rows)}\nA key of 40 bytes takes ${sizes.join(', and ')}.`;
}

export function etcdSummary(report: Report): string {
  const [ours = '', theirs = ''] =
    report
      .row(
        'speed',
        'Put, 100',
      )('result')
      .match(/[\d,]+(?=\/s)/g) ?? [];
  const ratio = (numberIn(ours) / numberIn(theirs)).toFixed(2);
  return `These are Redis commands. Through its own etcd API, Quorate reaches ${ratio} of etcd's puts.\n`;
}

function s3Api(report: Report): string {
  const columns = ['Quorate, three members', 'SeaweedFS, one copy'];
  const rows = report.rows('', columns[0] ?? '').map((cells) => [cells(''), ...columns.map(cells)]);
  const last = report.row('Peak memory so far, in MiB', 'After 3.0 GiB out');
  const peakMib = Math.max(...['Member that receives', 'Member that returns', 'Third member'].map((each) => Number(last(each))));
  return `${table(['Objects', ...columns], rows)}\nWhile objects of 3 GiB in total were uploaded and downloaded, no member needed more than ${peakMib} MiB.`;
}

function files(report: Report): string {
  return `JuiceFS reached these ratios: ${report.row('check', 'Relative to Redis, connected to the leader')('result')}.`;
}

export function performanceFigures(published: Published): Readonly<Record<string, string>> {
  return {
    speed: published.section('speed', speedTables),
    disk: published.section('disk', diskTable),
    'slow disk': published.section('slow-disk', slowDiskTables),
    zones: published.section('zones', (report) =>
      ['Median wait, ms', 'Wait by zone, ms', 'Setup'].map((name) => report.table(name)).join('\n'),
    ),
    failovers: published.section('failover', (report) => `${gaps(report)}\n${losses(report)}`),
    'hit ratio': published.section('hit-ratio', hitRatio),
    protocols: published.section('protocols', protocolTable),
    'large data': published.section('scale', largeData),
    copies: copiesFigures(published),
    'etcd capacity': published.section('etcd-capacity', etcdCapacity),
    memory: published.section('memory', memory),
    shards: published.section('shard-speed', shards),
    restores: published.section('restore', restores),
    standby: published.section('standby', standby),
    etcd: published.section('etcd-speed', etcdApi),
    s3: published.section('s3-speed', s3Api),
    files: published.section('files', files),
    operator: published.section('operator', (report) => report.table('Clusters × shards')),
  };
}
