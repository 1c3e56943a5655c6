import { expect, test } from '@jest/globals';
import { shortfallsOfBlocks } from './requirements.ts';
import { failuresOf, runSeeds } from './run-seeds.ts';
import { BLOCK_SEEDS } from './strata.ts';

test.each([1, 21, 41])('twenty seeds from %i lose no acknowledged write, recover, and cover every fault', async (first) => {
  const reports = await runSeeds(first, BLOCK_SEEDS);
  expect(failuresOf(reports)).toEqual([]);
  expect(shortfallsOfBlocks(reports)).toEqual([]);
});
