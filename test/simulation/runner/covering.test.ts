import { expect, test } from '@jest/globals';
import { groupsCoveringPairs } from './covering.ts';

const names = Array.from({ length: 41 }, (_, at) => `n${at}`);

test.each([
  [2, 820],
  [3, 350],
  [4, 190],
  [50, 1],
])('groups of %i cover all pairs of 41 names, and at most %i are needed', (size, most) => {
  const groups = groupsCoveringPairs(names, size);
  const met = groups.flatMap((group) => group.flatMap((one) => group.map((other) => `${one} ${other}`)));
  expect(new Set(met).size).toBe(names.length ** 2);
  expect(groups.length).toBeLessThanOrEqual(most);
  for (const group of groups) expect(new Set(group).size).toBe(Math.min(size, names.length));
});
