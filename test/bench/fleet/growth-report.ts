/** The table of `make bench NAME=growth`. */
import { table } from '../../support/report.ts';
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
