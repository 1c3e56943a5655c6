import { expect, test } from '@jest/globals';
import { decimalOf, grisu } from '../../../src/base/grisu.ts';
import { sampleDoubles } from '../../support/doubles.ts';

test('the fast way to the digits of a double gives those of Grisu2', () => {
  const sizes = sampleDoubles(Number(process.env['SEEDS'] || 10_000)).map(Math.abs);
  const differs = (size: number): boolean => JSON.stringify(decimalOf(size)) !== JSON.stringify(grisu(size));
  expect(sizes.filter(differs)).toEqual([]);
});
