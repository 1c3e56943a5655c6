import { createHash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { BLOCK_BYTES } from '../../../../src/storage/layers/block.ts';
import { isNoise } from '../../../../src/storage/layers/noise.ts';

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed);
const random = (seed: number, outputLength = BLOCK_BYTES): Buffer =>
  createHash('shake128', { outputLength }).update(String(seed)).digest();

test('random blocks are not given to Deflate', () => {
  expect(SEEDS.filter((seed) => !isNoise(random(seed)))).toEqual([]);
});

test.each<[string, (seed: number) => Buffer]>([
  ['random bytes in Base64', (seed) => Buffer.from(random(seed).toString('base64'))],
  ['a short random value that is repeated', (seed) => Buffer.alloc(BLOCK_BYTES, random(seed, 700))],
  ['a long random value that is repeated', (seed) => Buffer.alloc(BLOCK_BYTES, random(seed, 7000))],
  ['random bytes and a tenth of zeros', (seed) => random(seed).fill(0, 5000, 6600)],
])('blocks with %s are compressed', (_, blockOf) => {
  expect(SEEDS.filter((seed) => isNoise(blockOf(seed)))).toEqual([]);
});
