import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundleSimulation } from './bundle.ts';
import { planReport } from './seed-reports.ts';
import { present } from '../../src/base/assert.ts';
import { MUTANTS } from '../mutants/mutants.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { writePlan } from './saved-plan.ts';
import { failureClass, shrink } from './shrink.ts';
import type { TrialResult } from './shrink.ts';

test('a seed that detects a mutant is shrunk, still fails with the mutant, and passes without it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-shrink-'));
  try {
    // An append is acknowledged before it is on disk (rule S10).
    const { edits } = present(
      MUTANTS.find(({ id }) => id === 'M03'),
      'the list has it',
    );
    const planted = await bundleSimulation(join(folder, 'planted'), edits);
    const path = join(folder, 'plan.json');
    let trials = 0;
    const run = async (plan: Plan): Promise<TrialResult> => {
      trials += 1;
      await writePlan(path, { found: '', plan });
      const { failure, counters } = await planReport(planted, path, 60_000);
      return { failure, operations: counters.operations };
    };
    const plan = drawPlan(2);
    const before = await run(plan);
    const failure = present(before.failure, 'the seed triggers the bug');
    const shrunk = await shrink(plan, before, run, { tell: () => undefined, hasTime: () => trials < 16 });
    expect(shrunk.plan.occurrences.length).toBeLessThan(plan.occurrences.length / 4);
    expect(shrunk.plan.clients.clients).toBeLessThan(plan.clients.clients);
    const again = await run(shrunk.plan);
    expect(failureClass(again.failure ?? 'none')).toBe(failureClass(failure));
    const unchanged = await bundleSimulation(join(folder, 'unchanged'));
    expect((await planReport(unchanged, path, 60_000)).failure).toBeNull();
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
