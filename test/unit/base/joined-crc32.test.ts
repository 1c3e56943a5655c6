import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { joinedCrc32 } from '../../../src/base/joined-crc32.ts';

const BYTES = Buffer.from(Array.from({ length: 300_000 }, (_, at) => (at * at) % 251));

test.each([1, 2, 255, 65_536, 100_001, 299_999])('the checksums of two parts, split at %i, give that of the whole', (at) => {
  expect(joinedCrc32(crc32(BYTES.subarray(0, at)), crc32(BYTES.subarray(at)), BYTES.length - at)).toBe(crc32(BYTES));
});
