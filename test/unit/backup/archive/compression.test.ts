import { createCipheriv } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { compress } from '../../../../src/backup/archive/compression.ts';

const BYTES = 1536 * 1024;
const NOISE = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(BYTES));
const RECORDS = Buffer.from(Array.from({ length: BYTES / 32 }, (_, id) => JSON.stringify({ id, state: 'delivered' })).join());

test.each([
  ['noise', NOISE],
  ['base64', Buffer.from(NOISE.toString('base64'))],
  ['records', RECORDS],
  ['a value of 16 KiB that repeats', Buffer.alloc(BYTES, NOISE.subarray(0, 16 * 1024))],
  ['records between noise', Buffer.concat([NOISE.subarray(0, BYTES / 2), RECORDS, NOISE.subarray(BYTES / 2)])],
])('%s becomes a gzip file that is about as small as with a search for repetitions', async (_name, bytes) => {
  const compressed = await compress(bytes, true);
  expect(gunzipSync(compressed).equals(bytes)).toBe(true);
  expect(compressed.length).toBeLessThan(1.05 * gzipSync(bytes, { level: 1 }).length);
});
