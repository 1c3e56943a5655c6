import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { bundleVolumes } from '../bundle.ts';
import type { VolumeReport } from './run.ts';

let folder = '';
let simulator = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-volumes-'));
  simulator = await bundleVolumes(folder);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function runSeed(seed: number, variables: Readonly<Record<string, string>> = {}): Promise<VolumeReport> {
  const env = { FIRST: String(seed), SEEDS: '1', JSON: 'yes', ...variables };
  return JSON.parse((await promisify(execFile)(process.execPath, [simulator], { env })).stdout) as VolumeReport;
}

test('S17: at the limit for data, every write is answered, and takes effect whole or not at all', async () => {
  const seen = new Set<string>();
  for (const seed of [5, 30]) {
    const { failure, counts } = await runSeed(seed, { ROOMY: 'yes' });
    expect(failure).toBeNull();
    for (const what of Object.keys(counts)) seen.add(what);
  }
  expect(['refused writes', 'kills', 'complete backups'].filter((what) => !seen.has(what))).toEqual([]);
});

test('a seed always leads to the same run', async () => {
  const { traceHash, counts } = await runSeed(10, { CYCLES: '1' });
  expect(await runSeed(10, { CYCLES: '1' })).toMatchObject({ traceHash, counts });
});

const SEEDS = [1, 2, 3, 4, 5, 7, 10, 12];

test.each(SEEDS)('S17: deleting leads out of full volumes, and space comes back (seed %d)', async (seed) => {
  expect((await runSeed(seed)).failure).toBeNull();
});
