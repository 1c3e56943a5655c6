import { expect, test } from '@jest/globals';
import { drawPlan } from './plan.ts';
import { runPlan } from './run-seeds.ts';

/** Seven consecutive seeds cover all protocols. */
const SEEDS = Number(process.env['CACHE_SEEDS'] ?? 7);

test('S17: all rules hold while members evict keys and run out of memory', async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { failure, counters } = await runPlan({ ...drawPlan(seed), isCache: true });
    expect({ seed, failure }).toEqual({ seed, failure: null });
    for (const what of Object.keys(counters.counts)) seen.add(what);
  }
  const wanted = ['cache: values read', 'cache: evicted keys read', 'cache: requests waited for memory'];
  expect(wanted.filter((what) => !seen.has(what))).toEqual([]);
});
