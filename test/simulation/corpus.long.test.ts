/** Plans of past failures, each reduced to what the failure needs. `make sim NAME=corpus` checks that each still fails without its fix. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { bundleSimulation } from './bundle.ts';
import { planReport } from './seed-reports.ts';
import { readCorpus } from './saved-plan.ts';

let bundles = '';
beforeAll(async () => {
  bundles = await mkdtemp(join(tmpdir(), 'quorate-corpus-'));
  await bundleSimulation(bundles);
});
afterAll(async () => rm(bundles, { recursive: true, force: true }));

test.each(readCorpus())('$name: $found', async ({ path }) => {
  const { failure } = await planReport(bundles, path, 60_000);
  expect(failure).toBeNull();
});
