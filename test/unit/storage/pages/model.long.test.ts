import { expect, test } from '@jest/globals';
import { runModel } from './model.ts';

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 6) }, (_, at) => 100 + at);

test.each(seeds)('S32: trees and blobs equal their model through crashes and disk faults (seed %i)', async (seed) => {
  const counts = await runModel(seed, 240);
  expect(Object.entries(counts).filter(([, count]) => count === 0)).toEqual([]);
});
