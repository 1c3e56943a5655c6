import { expect, test } from '@jest/globals';
import { generationNumberIn } from '../../../src/base/ids.ts';

test('a label or a file without a valid number stands for the first generation', () => {
  expect(['2', '12\n'].map(generationNumberIn)).toEqual([2, 12]);
  expect([undefined, '', '0', 'two', '-3', '1e9', '2.5'].map(generationNumberIn)).toEqual([1, 1, 1, 1, 1, 1, 1]);
});
