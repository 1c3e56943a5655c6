/**
 * All three machines lose power under write load, ten times. Their disks lose, tear and reorder unsynced data. Killing the
 * processes can't test this, because the page cache survives.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { bundleSimulation } from './bundle.ts';
import { loadBuilds } from './builds.ts';
import type { Builds } from './builds.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { runSeed } from './world.ts';

const ROUNDS = 10;
const ROUND_MS = 9000;

/** No other faults, so that nothing hides what the disks lose. */
function tenPowerLosses(seed: number): Plan {
  const drawn = drawPlan(seed);
  return {
    ...drawn,
    members: 3,
    clients: { ...drawn.clients, clients: 8, thinkMs: 60, pipelineShare: 0.3 },
    faultsMs: (ROUNDS + 1) * ROUND_MS,
    wireDelayMs: [0.1, 1],
    slowShare: 0,
    lossShare: 0,
    duplicateShare: 0,
    occurrences: Array.from({ length: ROUNDS }, (_, round) => ({
      number: round,
      atMs: ROUND_MS * (round + 0.5),
      fault: 'power-loss-of-all' as const,
      seed: seed * ROUNDS + round,
      insists: false,
    })),
  };
}

let folder = '';
let builds: Builds;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-power-loss-'));
  builds = await loadBuilds(await bundleSimulation(folder));
});

afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

test.each([1, 2])('S10: ten power failures of all members under load lose no acknowledged write (seed %i)', async (seed) => {
  const report = await runSeed(builds, seed, { plan: tenPowerLosses(seed) });
  expect(report.failure).toBeNull();
  expect(report.counters.counts['fault: power-loss-of-all']).toBe(ROUNDS);
  const { duringFaults, withoutFaults } = report.counters;
  expect(duringFaults.acknowledged).toBeGreaterThan(1000);
  expect(withoutFaults.acknowledged).toBeGreaterThan(0.9 * withoutFaults.asked);
});
