import { expect, test } from '@jest/globals';
import { runModel } from './model.ts';

test.each([1, 3])('S31: trees and blobs equal their model, and no page is leaked (seed %i)', async (seed) => {
  const counts = await runModel(seed, 120);
  expect(Object.entries(counts).filter(([, count]) => count === 0)).toEqual([]);
});
