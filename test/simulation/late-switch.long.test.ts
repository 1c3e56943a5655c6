import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { loadBuilds } from './builds.ts';
import { bundleSimulation } from './bundle.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { runSeed } from './world.ts';

test('the final state is checked only after the last switch of protocols has ended', async () => {
  const drawn = drawPlan(1);
  const times = { faultsMs: 10_000, settleMs: 5000, faultlessMs: 15_000 };
  // The clients stop after about 40 s, and a run that doesn't wait ends 20 s later.
  const switches = [{ atMs: 68_000, protocol: 'MultiPaxos' }] as const;
  const plan: Plan = { ...drawn, ...times, protocol: 'Raft', members: 3, occurrences: [], switches };
  const folder = await mkdtemp(join(tmpdir(), 'quorate-late-switch-'));
  try {
    const { failure, counters } = await runSeed(await loadBuilds(await bundleSimulation(folder)), 1, { plan });
    expect([failure, counters.counts['verb: switch-protocol']]).toEqual([null, 1]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
