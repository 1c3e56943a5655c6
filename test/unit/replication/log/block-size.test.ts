/** Rule S17: the free space is right on virtiofs, whose `bsize` is not the unit of its counts. */
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import { blockBytesOf } from '../../../../src/replication/log/block-size.ts';

const VIRTIOFS_BSIZE = 1024 * 1024;

test('S17: space is counted in units of frsize', async () => {
  expect(await blockBytesOf('/missing', { bsize: VIRTIOFS_BSIZE, frsize: 16_384 })).toBe(16_384);
});

test('S17: if Node.js reports no frsize, the file system is asked', async () => {
  expect(await blockBytesOf(tmpdir(), { bsize: VIRTIOFS_BSIZE })).toBe(statfsSync(tmpdir()).bsize);
});

test('if that fails, bsize counts', async () => {
  expect(await blockBytesOf('/missing', { bsize: VIRTIOFS_BSIZE })).toBe(VIRTIOFS_BSIZE);
});
