/** The report of `make bench NAME=operator`. Each size of a deployment has a column. */
import { percentile, sum, table, whole } from '../../support/report.ts';
import { LATENCY, MEMBERS_PER_CLUSTER, writesOf } from './fleet.ts';
import type { Calls } from './fleet.ts';
import type { Cost, Measurement, Size } from './measure.ts';

type Figure = readonly [title: string, read: (measurement: Measurement) => number];

const MIB = 1024 * 1024;

/** Calls for the Lease don't depend on the clusters, so totals leave them out. */
const total = (calls: Calls): number => sum([...calls].map(([what, count]) => (what.endsWith('leases') ? 0 : count)));
const perMinute = ({ durationMs }: Cost, count: number): number => (count * 60_000) / durationMs;

const SUMMARY: readonly Figure[] = [
  ['Seconds from creation to `Ready`', ({ creation }) => creation.durationMs / 1000],
  ['Idle: CPU time of a reconcile, ms', ({ reconcileCpuMs }) => reconcileCpuMs],
  ['Idle: reconciles per minute', ({ idle }) => perMinute(idle, idle.reconcilesMs.length)],
  ['Idle: API calls per minute', ({ idle }) => perMinute(idle, total(idle.calls))],
  ['Heap, MiB', ({ heapBytes }) => heapBytes / MIB],
  ['Seconds until every status shows the loss of a zone', ({ reportedAfterMs }) => reportedAfterMs / 1000],
  ['Shards with a leader without that zone', ({ availableShards }) => availableShards],
];

const PHASES = [
  ['Creation', 'creation'],
  ['Idle', 'idle'],
  ['Loss of a zone', 'outage'],
  ['Return of the zone', 'recovery'],
] as const;

const COSTS: readonly (readonly [title: string, read: (cost: Cost) => number])[] = [
  ['seconds', ({ durationMs }) => durationMs / 1000],
  ['reconciles', ({ reconcilesMs }) => reconcilesMs.length],
  ['median reconcile, ms', ({ reconcilesMs }) => percentile(reconcilesMs, 0.5)],
  ['longest reconcile, ms', ({ reconcilesMs }) => percentile(reconcilesMs, 1)],
  ['longest queue', ({ queueLengthMax }) => queueLengthMax],
  ['API calls', ({ calls }) => total(calls)],
  ['API writes', ({ calls }) => total(writesOf(calls))],
  ['calls to members', ({ memberCalls }) => memberCalls],
];

const DETAILS: readonly Figure[] = [
  ...PHASES.flatMap(([phase, key]) => COSTS.map(([cost, read]): Figure => [`${phase}: ${cost}`, (each) => read(each[key])])),
  ['Growth of the heap while idle, with the model, KiB', ({ idleGrowthBytes }) => idleGrowthBytes / 1024],
  ['Largest status of a StorageCluster, bytes', ({ clusterStatusBytes }) => clusterStatusBytes],
  ['Largest status of a StorageShard, bytes', ({ shardStatusBytes }) => shardStatusBytes],
  ['Shards whose members were changed', ({ membershipChanges }) => membershipChanges],
];

export function describeSize({ clusters, shards }: Size): string {
  return `${whole(clusters)} × ${whole(shards)}`;
}

export function describeMeasurements(measurements: readonly Measurement[]): string {
  const figures = (title: string, rows: readonly Figure[]): string =>
    table(
      [title, ...measurements.map(describeSize)],
      rows.map(([what, read]) => [what, ...measurements.map((each) => whole(read(each)))]),
    );
  return [
    `One operator on the model of Kubernetes, with ${MEMBERS_PER_CLUSTER} members without data in each shard. Time is virtual: a call to the API server
takes ${LATENCY.apiMs} ms, and one to a member ${LATENCY.nodeMs} ms. CPU time and heap are real, but leave out HTTP and TLS.`,
    figures('Phases', DETAILS),
    callsTable('API calls for each cluster during creation', measurements, ({ creation }) => [creation.calls, 1]),
    callsTable('API calls for each idle cluster in an hour', measurements, ({ idle }) => [idle.calls, perMinute(idle, 60)]),
    'Most idle reads are Secrets: tokens are read on each use (rule S19), and the operator may not watch Secrets.',
    figures('Clusters × shards', SUMMARY),
  ].join('\n\n');
}

function callsTable(
  title: string,
  measurements: readonly Measurement[],
  read: (measurement: Measurement) => readonly [calls: Calls, factor: number],
): string {
  const kinds = [...new Set(measurements.flatMap((each) => [...read(each)[0].keys()]))].sort();
  const cell = (kind: string, measurement: Measurement): string => {
    const [calls, factor] = read(measurement);
    return (((calls.get(kind) ?? 0) * factor) / measurement.clusters).toLocaleString('en', { maximumFractionDigits: 2 });
  };
  return table(
    [title, ...measurements.map(describeSize)],
    kinds.map((kind) => [kind, ...measurements.map((each) => cell(kind, each))]),
  );
}
