/** The calculations of `make bench`. */
import { describe, expect, test } from '@jest/globals';
import { CASES, choose, keysOf, SAMPLES } from '../../bench/load/cases.ts';
import { digits, flawsOf, latencyTable, percentile, rate, throughputTable } from '../../bench/load/report.ts';
import type { Measurement } from '../../bench/load/report.ts';
import { turns } from '../../bench/load/rounds.ts';

/** @param latencies number of operations per bucket; bucket 349 ends at 1.02^350 µs, which is 1.02 ms */
const measured = (operations: number, latencies: Readonly<Record<number, number>> = {}, rejected = 0): Measurement => ({
  operations,
  rejected,
  rejection: '',
  seconds: 2,
  pauseSeconds: operations / 10_000,
  cpuSeconds: [0.02, 0.08],
  allocatedBytes: operations <= 2000 ? 420 : undefined,
  syncs: [operations / 10, operations / 20],
  latencies: Array.from({ length: 1_000 }, (_, bucket) => latencies[bucket] ?? 0),
});

const strong = { keepsWritesInFailover: true, hasLinearizableReads: true };
const weak = { keepsWritesInFailover: false, hasLinearizableReads: false };

describe('percentiles', () => {
  const rounds = [measured(0, { 349: 98 }), measured(0, { 349: 1, 465: 1 })];

  test.each([
    [0.5, 1.02 ** 350 / 1_000],
    [0.99, 1.02 ** 350 / 1_000],
    [0.999, 1.02 ** 466 / 1_000],
  ])('percentile %d over all rounds is the upper bound of its bucket', (fraction, expectedMs) => {
    expect(percentile(rounds, fraction)).toBeCloseTo(expectedMs);
  });

  test('without measurements, there is no percentile', () => {
    expect(percentile([], 0.5)).toBeNaN();
    expect(percentile([measured(0)], 0.5)).toBeNaN();
  });
});

test.each([
  [[100, 300, 200], 100, 0.5],
  [[100, 300], 100, 0.5],
  [[0], 0, 0],
  [[], 0, 0],
])('median and spread of rounds with %j operations', (operations, median, spread) => {
  expect(rate(operations.map((count) => measured(count)))).toEqual({ median, spread });
});

test('numbers have at most three digits', () => {
  expect([0.01234, 1.2345, 1_234_567, Number.NaN].map(digits)).toEqual(['0.012', '1.23', '1,230,000', '–']);
});

test('tables compare the first system with the others, and state what each one guarantees', () => {
  const results = [
    {
      case: { name: 'SET' },
      outcomes: [
        { system: 'Quorate', guarantee: strong, rounds: [measured(2_000, { 349: 1 })] },
        { system: 'Redis', guarantee: weak, rounds: [measured(8_000, { 349: 1 }, 5)] },
        { system: 'etcd', guarantee: strong, rounds: [] },
      ],
    },
  ];
  expect(throughputTable(results).split('\n')).toEqual([
    '| Operations per second | Quorate | Redis | etcd | Quorate / Redis | Quorate / etcd |',
    '| --- | --- | --- | --- | --- | --- |',
    '| *Acknowledged writes survive a failover* | yes | **no** | yes |  |  |',
    '| *Reads are always up to date* | yes | **no** | yes |  |  |',
    '| SET | 1,000 | 4,000, 5 rejected | failed | 0.25 | – |',
  ]);
  expect(latencyTable(results).split('\n').slice(2)).toEqual([
    '| SET | Quorate | 1.02 ms | 1.02 ms | 1.02 ms | 200 ms | 50 µs | 40 µs | 420 B | 200 / 100 |',
    '|  | Redis (can lose writes) | 1.02 ms | 1.02 ms | 1.02 ms | 800 ms | 12.5 µs | 10 µs | – | 800 / 400 |',
  ]);
});

test('a ratio has the range of its rounds', () => {
  const outcomes = [
    { system: 'Quorate', guarantee: strong, rounds: [1_000, 3_000, 2_000].map((count) => measured(count)) },
    { system: 'Valkey', guarantee: weak, rounds: [4_000, 4_000, 5_000].map((count) => measured(count)) },
  ];
  expect(throughputTable([{ case: { name: 'SET' }, outcomes }])).toMatch(/\| 0.5 \(0.25–0.75\) \|$/);
});

test('the table shows rounds that failed, and tells them from commands that etcd lacks', () => {
  const outcomes = [
    { system: 'Quorate', guarantee: strong, rounds: [measured(2_000)] },
    { system: 'Redis', guarantee: weak, rounds: [measured(8_000), measured(8_000)] },
    { system: 'etcd', guarantee: strong, rounds: [] },
    { system: 'Quorate without TLS', guarantee: strong, rounds: [] },
  ];
  expect(throughputTable([{ case: { name: 'HSET', command: 'HSET' }, outcomes }])).toContain(
    '| HSET | 1,000, 1 of 2 rounds failed | 4,000 ±0% | – | failed |',
  );
  outcomes.push({ system: 'Valkey', guarantee: weak, rounds: [measured(1), measured(1, {}, 3)] });
  expect(flawsOf([{ case: { name: 'HSET', command: 'HSET' }, outcomes }], 2)).toEqual([
    'Quorate completed 1 of 2 rounds of HSET',
    'Quorate without TLS completed 0 of 2 rounds of HSET',
    'Valkey rejected commands in HSET',
  ]);
});

test('two systems take turns in going first', () => {
  expect([0, 1, 2].map((round) => turns(round, 2)[0])).toEqual([0, 1, 0]);
});

test.each([0, 1, 2, 3])('system %d does not follow the same one in every round', (system) => {
  const orders = [0, 1, 2].map((round) => turns(round, 4));
  // The first system of a case follows the last one of the case before.
  expect(new Set(orders.map((order) => order.at(order.indexOf(system) - 1))).size).toBeGreaterThan(1);
});

describe('ONLY', () => {
  const systems = [{ name: 'Quorate' }, { name: 'Valkey' }, { name: 'etcd' }];

  test('selects systems by name and cases by a part of their name', () => {
    const chosen = choose('valkey; 64 kib', SAMPLES.all, systems);
    expect(chosen.systems).toEqual([{ name: 'Valkey' }]);
    expect(chosen.cases.map(({ name }) => name)).toEqual(['SET 64 KiB, 50 connections', 'GET 64 KiB, 50 connections']);
  });

  test('selects everything if it is empty', () => {
    expect(choose('', SAMPLES.all, systems)).toEqual({ cases: CASES, systems });
  });

  test.each(Object.entries(SAMPLES))('the sample %s names only cases that exist', (_, sample) => {
    expect(choose('', sample, systems).cases).toHaveLength(sample.cases.length);
  });

  test('must match at least one case', () => {
    expect(() => choose('missing', SAMPLES.all, systems)).toThrow("no case matches ONLY='missing'");
  });
});

test('for every value size, all keys together fit into 32 MiB', () => {
  expect([16, 4_096, 1_048_576].map(keysOf)).toEqual([10_000, 8_192, 32]);
});
