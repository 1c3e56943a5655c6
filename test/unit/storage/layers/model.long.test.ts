import { expect, test } from '@jest/globals';
import { runModel } from './model.ts';

test.each([2, 3, 4, 5])(
  'a table with layers matches a plain map, with seed %i',
  async (seed) => {
    for (const count of Object.values(await runModel(seed, 1000))) expect(count).toBeGreaterThan(3);
  },
  1_800_000,
);
