/** The figures of docs/how-it-works/performance.md. */
import { table } from '../markdown.ts';
import { copiesFigures } from './copies.ts';
import type { Published } from './published.ts';
import type { Report } from './report.ts';
import { slowDiskTables } from './slow-disk.ts';
import { protocolTable, speedTables } from './speed.ts';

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

function losses(report: Report): string {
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

function etcdApi(report: Report): string {
  const rows = ['Put, 100', 'Linearizable read, 100', 'Lease renewal, 100'].map((name) => {
    const cells = report.row('speed', name);
    return [cells('speed'), ...(cells('result').match(/[\d,]+(?=\/s)/g) ?? [])];
  });
  return table(['Requests per second', 'Quorate', 'etcd'], rows);
}

function s3Api(report: Report): string {
  const columns = ['Quorate, three members', 'SeaweedFS, one copy'];
  const rows = report.rows('', columns[0] ?? '').map((cells) => [cells(''), ...columns.map(cells)]);
  return table(['Objects', ...columns], rows);
}

function zones(report: Report): string {
  const fact = (name: string): string => report.row('Setup', name)('');
  return `${report.table('Median wait, ms')}\nThe other clients send ${fact('Other clients')}. The rounds are ${fact('Rounds')}.`;
}

export function performanceFigures(published: Published): Readonly<Record<string, string>> {
  return {
    speed: published.section('speed', speedTables),
    'slow disk': published.section('slow-disk', slowDiskTables),
    zones: published.section('zones', zones),
    failovers: published.section('failover', (report) => `${gaps(report)}\n${losses(report)}`),
    copies: published.text(() => copiesFigures(published)),
    protocols: published.section('protocols', protocolTable),
    memory: published.section('memory', memory),
    shards: published.section('shard-speed', shards),
    etcd: published.section('etcd-speed', etcdApi),
    s3: published.section('s3-speed', s3Api),
    operator: published.section('operator', (report) => report.table('Clusters × shards')),
  };
}
