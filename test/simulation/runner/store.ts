/**
 * Runs seeds of the store's simulator. Passed seeds are stored with a key of the simulated code, so an interrupted run can continue,
 * and unrelated commits don't repeat it. Besides the variables in main.ts: KEEP=1,4 keeps only these faults of a seed, REVERT=FILE
 * undoes the fix of a saved plan, and SHRINK_MINUTES=10 limits the time for reducing each failure.
 */
import { readFile, rm } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { errorMessage } from '../../../src/base/error-message.ts';
import { commit, countOf, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { bundleSimulation } from '../bundle.ts';
import { parseFaultNames } from '../fault-table.ts';
import { drawFocusedPlan, drawPlan } from '../plan.ts';
import { pageOf, summaryOf } from '../report.ts';
import { shortfallsOfBlocks } from '../requirements.ts';
import type { SeedReport } from '../run.ts';
import { writePlan } from '../saved-plan.ts';
import type { SavedPlan } from '../saved-plan.ts';
import { HANG_MS, planReport, seedReports, SEEDS_PER_PROCESS } from '../seed-reports.ts';
import { describeSize, failureClass, shrink } from '../shrink.ts';
import type { Shrunk } from '../shrink.ts';
import { keyOfBundles } from '../simulation-key.ts';
import { Ledger } from './ledger.ts';
import { inParallel } from './parallel.ts';

const { TRACE, KEEP, PLAN, SHRINK, REVERT, FOCUS, PROTOCOL } = process.env;
const PROGRESS_SEEDS = 100;
/** The command that repeats one of these simulations, without its seed. */
const COMMAND = [
  'make sim',
  ...Object.entries({ PROTOCOL, FOCUS, REVERT }).flatMap(([name, value]) => (value ? `${name}=${value}` : [])),
].join(' ');
const FOCUS_WORDS = FOCUS ? [`focus:${FOCUS}`] : [];

export async function main(run: Run): Promise<void> {
  const [first, seeds] = [countOf('FIRST', 1), countOf('SEEDS', 20)];
  if (FOCUS) parseFaultNames(FOCUS);
  const folder = REVERT ? await bundleWithoutFix(REVERT) : await bundleSimulation(resolve('.sim/bundle'));
  if (TRACE !== 'yes' && !KEEP && !PLAN) {
    await runMany(
      run,
      folder,
      Array.from({ length: seeds }, (_, at) => first + at),
    );
    return;
  }
  const kept = PLAN ? [PLAN] : FOCUS || !KEEP ? FOCUS_WORDS : [KEEP === 'none' ? ',' : KEEP];
  const words = [...(PLAN ? [1, 1] : [first, seeds]).map(String), TRACE === 'yes' ? 'trace' : 'quiet', ...kept];
  if (!(await run.succeeds(process.execPath, [`${folder}/run.mjs`, folder, ...words]))) run.fail('the simulator');
}

async function bundleWithoutFix(path: string): Promise<string> {
  const { revert = [] } = JSON.parse(await readFile(path, 'utf8')) as SavedPlan;
  if (revert.length === 0) throw new UsageError(`${path} has no edits in "revert", so its fix can't be reverted`);
  const folder = resolve('.sim/reverted', basename(path, '.json'));
  await rm(folder, { recursive: true, force: true });
  return bundleSimulation(folder, revert);
}

/** Reports all seeds that passed with this key in any run, and those that fail now. */
async function runMany(run: Run, folder: string, seeds: readonly number[]): Promise<void> {
  const key = REVERT ? 'without-the-fix' : await keyOfBundles(folder);
  const ledger = new Ledger<SeedReport>(REVERT ? folder : join('.sim/ledger', PROTOCOL ?? '', FOCUS ?? ''), key);
  const stored = new Set(ledger.entries.map(({ seed }) => seed));
  const open = seeds.filter((seed) => !stored.has(seed));
  console.log(`key of the simulated code: ${key}; ${seeds.length - open.length} of ${seeds.length} seeds passed with it before`);
  const failed: SeedReport[] = [];
  let done = 0;
  await inParallel(batchesOf(open), async (batch) => {
    for await (const report of runBatch(folder, batch)) {
      if (report.failure === null) ledger.add(report);
      else {
        failed.push(report);
        console.log(`seed ${report.seed} FAILED ${report.failure}\n  ${COMMAND} SEEDS=1 FIRST=${report.seed} TRACE=yes`);
      }
      done += 1;
      if (done % PROGRESS_SEEDS === 0) console.log(`${done} of ${open.length} seeds, ${failed.length} failed`);
    }
  });
  if (SHRINK === 'yes') for (const report of oneOfEachClass(failed)) await makeSmaller(folder, report);
  const passed = [...new Map(ledger.entries.map((report) => [report.seed, report])).values()];
  run.report(pageOf({ commit: commit(), key }, passed, failed));
  run.report(summaryOf(passed, failed));
  for (const { seed } of failed) run.fail(`seed ${seed}`);
  // With only a few types of faults, the requirements can't all be met.
  if (!FOCUS) for (const shortfall of shortfallsOfBlocks(passed)) run.fail(shortfall);
}

/** Divides the seeds into consecutive batches, one per process. */
function batchesOf(seeds: readonly number[]): number[][] {
  const batches: number[][] = [];
  for (const seed of seeds) {
    const batch = batches.at(-1);
    if (batch && batch.length < SEEDS_PER_PROCESS && batch.at(-1) === seed - 1) batch.push(seed);
    else batches.push([seed]);
  }
  return batches;
}

async function* runBatch(folder: string, batch: readonly number[]): AsyncGenerator<SeedReport> {
  const [first = 0] = batch;
  try {
    yield* seedReports(folder, [String(first), String(batch.length), 'quiet', ...FOCUS_WORDS], { stderr: 'inherit' });
  } catch (error) {
    throw new Error(`in seeds ${first} to ${first + batch.length - 1}: ${errorMessage(error)}`, { cause: error });
  }
}

/** Failures with the same message probably have the same cause. */
function oneOfEachClass(failed: readonly SeedReport[]): SeedReport[] {
  const byClass = new Map(failed.toReversed().map((report) => [failureClass(report.failure ?? ''), report]));
  return [...byClass.values()].sort((one, other) => one.seed - other.seed);
}

/** Each smaller plan is saved immediately, in the format of the corpus, because the run may be interrupted. */
async function makeSmaller(folder: string, { seed, failure, counters }: SeedReport): Promise<void> {
  const endMs = performance.now() + countOf('SHRINK_MINUTES', 10) * 60_000;
  const shrunkFolder = REVERT ? folder : '.sim/shrunk';
  const path = join(shrunkFolder, `seed-${seed}.json`);
  const trial = join(shrunkFolder, `seed-${seed}.trial.json`);
  const keep = async (left: Shrunk): Promise<void> =>
    writePlan(path, { found: left.failure.split('\n')[0] ?? '', plan: left.plan });
  const tell = async (sentence: string, left: Shrunk): Promise<void> => {
    console.log(`seed ${seed}: ${sentence}`);
    await keep(left);
  };
  const shrunk: Shrunk = await shrink(
    FOCUS ? drawFocusedPlan(seed, parseFaultNames(FOCUS)) : drawPlan(seed),
    { failure, operations: counters.operations },
    async (plan) => {
      await writePlan(trial, { found: '', plan });
      const report = await planReport(folder, trial, HANG_MS);
      return { failure: report.failure, operations: report.counters.operations };
    },
    { hasTime: () => performance.now() < endMs, tell },
  );
  await keep(shrunk);
  console.log(
    `seed ${seed} still fails with ${describeSize(shrunk)}, after ${shrunk.trials} trials:\n  make sim PLAN=${path} TRACE=yes`,
  );
}
