/** The report of `make bench NAME=operator`. */
import { percentile, sum } from '../../support/report.ts';
import type { BenchResult, Memory, Phase } from './bench.ts';
import { LATENCY, MEMBERS_PER_CLUSTER, writesOf } from './fleet.ts';
import type { Calls } from './fleet.ts';

const most = (values: readonly number[]): number => values.reduce((high, value) => Math.max(high, value), 0);
const mebibytes = (bytes: number): string => `${(bytes / 1024 / 1024).toFixed(0)} MiB`;
const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export function describeBench({ clusters, bootstrap, rest, memory }: BenchResult): string {
  const minutes = rest.virtualMs / 60_000;
  const members = clusters * MEMBERS_PER_CLUSTER;
  return `${clusters} StorageClusters with ${MEMBERS_PER_CLUSTER} members each, created at
once, under one production operator on the model of Kubernetes. Members answer the admin API but replicate
nothing. Time is virtual: each call to the API server takes ${LATENCY.apiMs} ms, each call to a node ${LATENCY.nodeMs} ms, and computation takes none.
Wall time is the real duration of the whole process, including the model and ${members.toLocaleString('en')} members.

| | Creating the clusters | ${minutes} minutes idle |
|---|---|---|
| virtual time | ${seconds(bootstrap.virtualMs)} until all are Ready | ${seconds(rest.virtualMs)} |
| wall time | ${seconds(bootstrap.wallMs)} | ${seconds(rest.wallMs)} |
${phases('reconciles', bootstrap, rest, ({ reconcilesMs }) => reconcilesMs.length.toLocaleString('en'))}
${phases('duration of a reconcile: p50 / p99 / max', bootstrap, rest, ({ reconcilesMs: all }) => `${percentile(all, 0.5)} / ${percentile(all, 0.99)} / ${most(all)} ms`)}
${phases('queue length: p50 / p99 / max', bootstrap, rest, describeQueue)}
${phases('API calls per cluster', bootstrap, rest, ({ calls }) => (sum(calls.values()) / clusters).toFixed(1))}
${phases('of which writes', bootstrap, rest, ({ calls }) => (sum(writesOf(calls).values()) / clusters).toFixed(1))}

## API calls

| Call | Creation, per cluster | Idle, per cluster and hour |
|---|---|---|
${describeCalls(clusters, bootstrap.calls, rest.calls, 60 / minutes)}

Most idle reads are Secrets. Every reconcile reads the admin token, because it may have to call a member, and every comparison of the children
reads all Secrets of the cluster. Rule S19 requires this: tokens are read on each use, so that a rotated token takes
effect immediately. To cache them, the operator would have to watch Secrets, but its role only allows it to get a Secret by name. This costs
${secretsPerSecond(clusters, rest)} small reads per second for every hundred idle clusters.

## Writes while idle

In ${minutes} minutes, for all ${clusters} clusters: ${describeWrites(rest.calls)}. One status update per cluster every 5 minutes would be
${(clusters * Math.floor(minutes / 5)).toLocaleString('en')} patches.

## Memory

Measured after a garbage collection. The process also contains the model, so the operator's share is what was freed when it stopped.

| | heap | resident |
|---|---|---|
${describeMemory('all Ready', memory.atReady)}
${describeMemory(`${minutes} minutes later`, memory.afterIdle)}
${describeMemory('without the operator', memory.withoutOperator)}

The operator's share of the heap: ${mebibytes(memory.afterIdle.heapBytes - memory.withoutOperator.heapBytes)}.
`;
}

function phases(what: string, bootstrap: Phase, rest: Phase, read: (phase: Phase) => string): string {
  return `| ${what} | ${read(bootstrap)} | ${read(rest)} |`;
}

function describeQueue({ queue }: Phase): string {
  const depths = queue.map(({ ready }) => ready);
  return `${percentile(depths, 0.5)} / ${percentile(depths, 0.99)} / ${most(depths)}`;
}

function describeCalls(clusters: number, bootstrap: Calls, rest: Calls, perHour: number): string {
  const names = [...new Set([...bootstrap.keys(), ...rest.keys()])].sort();
  const cell = (count: number): string => (count === 0 ? '' : count.toFixed(2));
  return names
    .map(
      (name) =>
        `| ${name} | ${cell((bootstrap.get(name) ?? 0) / clusters)} | ${cell(((rest.get(name) ?? 0) / clusters) * perHour)} |`,
    )
    .join('\n');
}

function secretsPerSecond(clusters: number, { calls, virtualMs }: Phase): string {
  const perSecond = (calls.get('get secrets') ?? 0) / (virtualMs / 1_000);
  return ((perSecond / clusters) * 100).toFixed(1);
}

function describeWrites(calls: Calls): string {
  const writes = [...writesOf(calls)].map(([what, count]) => `${count.toLocaleString('en')} \`${what}\``);
  return writes.length === 0 ? 'none' : writes.join(', ');
}

function describeMemory(when: string, { heapBytes, rssBytes }: Memory): string {
  return `| ${when} | ${mebibytes(heapBytes)} | ${mebibytes(rssBytes)} |`;
}
