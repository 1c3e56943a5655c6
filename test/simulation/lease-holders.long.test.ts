import { expect, test } from '@jest/globals';
import { countOf } from '../support/runner.ts';
import { drawLeasePlan, LEASE_SEEDS } from './lease-plans.ts';
import { runPlan } from './run-seeds.ts';

const seeds = Array.from({ length: LEASE_SEEDS * countOf('SEED_BLOCKS', 3) }, (_, at) => at + 1);

test('S38: reads stay linearizable while every member holds a lease, under faults and clocks at the bound', async () => {
  const failures = [];
  let localReads = 0;
  for (const seed of seeds) {
    const { failure, counters } = await runPlan(drawLeasePlan(seed));
    if (failure !== null) failures.push(`seed ${seed}: ${failure}`);
    localReads += counters.counts['local reads of followers'] ?? 0;
  }
  expect(failures).toEqual([]);
  expect(localReads).toBeGreaterThan(50 * seeds.length);
});
