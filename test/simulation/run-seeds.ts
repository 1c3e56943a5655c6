/** Runs seeds from a test, in a separate process with its own bundles, so that test files can run in parallel. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import { bundleSimulation } from './bundle.ts';
import { seedReports } from './seed-reports.ts';
import type { Plan } from './plan.ts';
import type { SeedReport } from './run.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-simulation-'));
  await bundleSimulation(folder);
});
afterAll(async () => rm(folder, { recursive: true, force: true }));

/** Returns one report per seed, in order. @throws if the process ends early */
export async function runSeeds(first: number, count: number): Promise<SeedReport[]> {
  const reports: SeedReport[] = [];
  const words = [String(first), String(count), 'quiet'];
  for await (const report of seedReports(folder, words, { stderr: 'inherit' })) reports.push(report);
  if (reports.length !== count) throw new Error(`the simulator reported ${reports.length} of ${count} seeds`);
  return reports;
}

export async function runPlan(plan: Plan): Promise<SeedReport> {
  const file = join(folder, 'plan.json');
  await writeFile(file, JSON.stringify({ plan }));
  for await (const report of seedReports(folder, [String(plan.seed), '1', 'quiet', file], { stderr: 'inherit' })) return report;
  throw new Error(`the simulator did not report seed ${plan.seed}`);
}

/** Returns what someone needs to know about each failure. */
export function failuresOf(reports: readonly SeedReport[]): readonly string[] {
  return reports.flatMap(({ seed, failure }) =>
    failure === null ? [] : [`seed ${seed}: ${failure}\n  make sim SEEDS=1 FIRST=${seed} TRACE=yes`],
  );
}
