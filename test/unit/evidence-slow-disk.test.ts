/** How the report of `make bench NAME=slow-disk` becomes figures in the docs. */
import { expect, test } from '@jest/globals';
import { Report } from '../../scripts/generate/results/report.ts';
import { slowDiskTables } from '../../scripts/generate/results/slow-disk.ts';
import { probeTable } from '../bench/load/disk-probe.ts';
import { latencyTable, throughputTable } from '../bench/load/report.ts';
import type { CaseResult } from '../bench/load/report.ts';
import { figuresOf } from '../evidence/figures.ts';
import { table } from '../support/report.ts';
import { DISK } from '../support/slow-disk/slow-disks.ts';

const SYSTEMS = ['Quorate', 'Valkey with WAITAOF', 'Valkey', 'Kvrocks'];

function resultOf(name: string, rates: readonly number[]): CaseResult {
  const guarantee = { keepsWritesInFailover: true, hasLinearizableReads: true };
  const round = { rejected: 0, rejection: '', seconds: 1, pauseSeconds: 0, cpuSeconds: [0.25, 0.5], syncs: [], latencies: [1] };
  const outcomes = SYSTEMS.map((system, at) => ({ system, guarantee, rounds: [{ ...round, operations: rates[at]! }] }));
  return { case: { name }, outcomes };
}

const results = [resultOf('GET', [100, 400, 500, 50]), resultOf('SET', [300, 100, 600, 150])];
const setup = { Kvrocks: '2.0.0', Keys: 5000, 'Hot keys': 50, 'MiB of keys and values': 70, 'MiB of cache': 7, Rounds: 1 };
const probe = probeTable(DISK, { operationsPerSecond: 2990, mibPerSecond: 124, latencyMs: 0.9 });
const report = new Report(
  [
    table(['Machine', ''], [['Valkey', '9.0.0']]),
    probe,
    table(['Setup', ''], Object.entries(setup)),
    table(['Bytes on disk', 'Quorate'], [['After loading', '30 MiB']]),
    throughputTable(results),
    latencyTable(results),
  ].join('\n\n'),
);

test('the tables show each ratio, the CPU time of the busiest server, the space, and what the disk delivered', () => {
  const tables = slowDiskTables(report);
  for (const text of ['| GET | 100 | 0.25 | 0.2 | 2 |', '| 5,000 µs, 1,000 µs, 10,000 µs |', '| 30 MiB |', 'delivered 2,990'])
    expect(tables).toContain(text);
});

test("the disk's own speed is no figure that can get worse", () => {
  expect(figuresOf(probe)).toEqual([]);
});
