/**
 * Runs seeds in this process, one after the other, and prints the result of each as a line of JSON.
 *
 * Arguments: the folder of the bundles, first seed, number of seeds, `trace` or `quiet`, and optional restrictions, each of which runs all
 * seeds: the numbers of the faults to use (separated by commas), a JSON file with another plan, or `focus:` and the types of faults
 * to use (separated by commas).
 */
import { readFileSync } from 'node:fs';
import { parseFaultNames } from './fault-table.ts';
import { drawFocusedPlan, drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { loadBuilds } from './builds.ts';
import { describeError, runSeed } from './world.ts';
import type { RunReport } from './world.ts';

const FOCUS = 'focus:';

/** One line of output. */
export interface SeedReport extends Omit<RunReport, 'trace'> {
  readonly cpuMs: number;
}

async function main(): Promise<void> {
  const [folder, first, count, mode, ...restrictions] = process.argv.slice(2);
  const builds = await loadBuilds(folder ?? '');
  const rejected: string[] = [];
  process.on('unhandledRejection', (reason) => rejected.push(describeError(reason)));
  const seeds = Array.from({ length: Number(count) }, (_, at) => Number(first) + at);
  const trials = (restrictions.length === 0 ? [undefined] : restrictions).flatMap((kept) =>
    seeds.map((seed) => ({ seed, kept })),
  );
  for (const { seed, kept } of trials) {
    const startedUs = cpuUs();
    const report = await runSeed(builds, seed, { trace: mode === 'trace', plan: planOf(seed, kept) });
    // Unhandled rejections are reported in a turn of the real event loop. In production, they would end the process.
    await new Promise<void>((resolve) => setImmediate(resolve));
    const failure = report.failure ?? (rejected[0] === undefined ? null : `unhandled rejection: ${rejected[0]}`);
    rejected.length = 0;
    const cpuMs = (cpuUs() - startedUs) / 1000;
    const { trace, ...rest } = report;
    if (mode === 'trace') for (const line of trace) console.error(line);
    const said: SeedReport = { ...rest, failure, cpuMs };
    process.stdout.write(`${JSON.stringify(said)}\n`);
  }
}

/** Returns the plan of the seed, or only the given faults of it; or the stored plan. */
function planOf(seed: number, kept: string | undefined): Plan {
  if (kept?.endsWith('.json') === true) return (JSON.parse(readFileSync(kept, 'utf8')) as { readonly plan: Plan }).plan;
  if (kept?.startsWith(FOCUS) === true) return drawFocusedPlan(seed, parseFaultNames(kept.slice(FOCUS.length)));
  const plan = drawPlan(seed);
  if (kept === undefined) return plan;
  const numbers = new Set(kept.split(',').map(Number));
  return { ...plan, occurrences: plan.occurrences.filter(({ number }) => numbers.has(number)) };
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

main().catch((error: unknown) => {
  console.error(describeError(error));
  process.exitCode = 1;
});
