import { expect, test } from '@jest/globals';
import { shortfallsOfBlocks } from './requirements.ts';
import { countOf } from '../support/runner.ts';
import { failuresOf, runSeeds } from './run-seeds.ts';
import { BLOCK_SEEDS } from './strata.ts';

const firstSeeds = Array.from({ length: countOf('SEED_BLOCKS', 3) }, (_, block) => 1 + block * BLOCK_SEEDS);

test.each(firstSeeds)('twenty seeds from %i lose no acknowledged write, recover, and cover every fault', async (first) => {
  const reports = await runSeeds(first, BLOCK_SEEDS);
  expect(failuresOf(reports)).toEqual([]);
  expect(shortfallsOfBlocks(reports)).toEqual([]);
});
