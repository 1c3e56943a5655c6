import { expect, test } from '@jest/globals';
import { failuresOf, runSeeds } from './run-seeds.ts';

/** Any change to the members changes which seeds lose writes, so the test takes the first one that does. */
const SEEDS_MAX = 20;

test('primary-replica replication keeps its own promises where linearizability fails', async () => {
  process.env['PROTOCOL'] = 'PrimaryReplica';
  let isFound = false;
  for (let seed = 1; seed <= SEEDS_MAX && !isFound; seed += 1) {
    const reports = await runSeeds(seed, 1);
    expect(failuresOf(reports)).toEqual([]);
    const counts = reports[0]?.counters.counts ?? {};
    isFound = ['acknowledged entries lost', 'histories that are not linearizable'].every((name) => (counts[name] ?? 0) > 0);
  }
  expect(isFound).toBe(true);
});
