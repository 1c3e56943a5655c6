/** The table and the charts of docs/maintainers/reports/bench-growth.md. */
import { lineChart } from '../../src/inspect/view/charts.ts';
import { table } from '../support/report-page.ts';
import type { Cost, Growth } from './growth.ts';

const whole = (value: number): string => Math.round(value).toLocaleString('en');
const perMinute = (cost: Cost, count: number): number => (count * 60_000) / cost.durationMs;

const ROWS: readonly (readonly [string, (growth: Growth) => number])[] = [
  ['**Creation**: seconds until Ready', ({ creation }) => creation.durationMs / 1000],
  ['API calls', ({ creation }) => creation.apiCalls],
  ['longest reconcile, ms', ({ creation }) => creation.longestReconcileMs],
  ['**Idle**: reconciles per minute', ({ idle }) => perMinute(idle, idle.reconciles)],
  ['longest reconcile, ms', ({ idle }) => idle.longestReconcileMs],
  ['CPU time of a reconcile, ms', ({ reconcileCpuMs }) => reconcileCpuMs],
  ['API calls per minute', ({ idle }) => perMinute(idle, idle.apiCalls)],
  ['of which writes', ({ idle }) => perMinute(idle, idle.apiWrites)],
  ['calls to members per minute', ({ idle }) => perMinute(idle, idle.memberCalls)],
  ['heap of the operator, MiB', ({ heapBytes }) => heapBytes / 1024 / 1024],
  ['**Loss of a zone**: shards with a leader', ({ availableShards }) => availableShards],
  ['seconds until every status shows it', ({ reportedAfterMs }) => reportedAfterMs / 1000],
  ['longest reconcile, ms', ({ outage }) => outage.longestReconcileMs],
  ['API calls per minute', ({ outage }) => perMinute(outage, outage.apiCalls)],
  ['of which writes', ({ outage }) => perMinute(outage, outage.apiWrites)],
  ['largest status of a StorageCluster, bytes', ({ clusterStatusBytes }) => clusterStatusBytes],
  ['largest status of a StorageShard, bytes', ({ shardStatusBytes }) => shardStatusBytes],
  ['**The zone returns**: seconds until Ready', ({ recovery }) => recovery.durationMs / 1000],
  ['shards whose members were changed', ({ membershipChanges }) => membershipChanges],
];

export function growthTable(results: readonly Growth[]): string {
  return table(
    ['Clusters × shards', ...results.map(({ clusters, shards }) => `${whole(clusters)} × ${whole(shards)}`)],
    ROWS.map(([what, read]) => [what, ...results.map((growth) => whole(read(growth)))]),
  );
}

/** SVG files by name, for the results with one cluster. */
export function growthCharts(results: readonly Growth[]): ReadonlyMap<string, string> {
  const single = results.filter(({ clusters }) => clusters === 1);
  const chart = (title: string, lines: Readonly<Record<string, (growth: Growth) => number>>): string => {
    // A logarithmic axis has no zero.
    const drawn = Object.entries(lines).map(([name, read]) => ({
      name,
      values: single.map((growth) => read(growth) || Infinity),
    }));
    const svg = lineChart(
      `${title}, by number of shards`,
      single.map(({ shards }) => whole(shards)),
      drawn,
      (value) => value.toLocaleString('en', { maximumSignificantDigits: 3 }),
    );
    return `${svg.replace('<svg ', '<svg xmlns="http://www.w3.org/2000/svg" color="#888" font-family="sans-serif" ')}\n`;
  };
  return new Map([
    [
      'reconcile',
      chart('A reconcile in ms', {
        'CPU time': ({ reconcileCpuMs }) => reconcileCpuMs,
        'longest while idle': ({ idle }) => idle.longestReconcileMs,
        'longest without a zone': ({ outage }) => outage.longestReconcileMs,
      }),
    ],
    [
      'calls',
      chart('API calls per minute', {
        'all while idle': ({ idle }) => perMinute(idle, idle.apiCalls),
        'writes while idle': ({ idle }) => perMinute(idle, idle.apiWrites),
        'without a zone': ({ outage }) => perMinute(outage, outage.apiCalls),
      }),
    ],
    [
      'status',
      chart('Largest status in bytes', {
        StorageCluster: ({ clusterStatusBytes }) => clusterStatusBytes,
        StorageShard: ({ shardStatusBytes }) => shardStatusBytes,
      }),
    ],
  ]);
}
