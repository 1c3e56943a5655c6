/**
 * Finds what detects each bug in the operator. A search runs the same simulations in the same order for all mutants: first every scenario
 * without faults, from the shortest to the longest. Then the shortest one again, left idle for longer than the refresh interval of
 * `observedAt`. Then POINTS crashes and one seed of faults for each scenario. The unit tests run only if no simulation fails.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { present } from '../../../src/base/assert.ts';
import { bundleOperatorRun, bundleOperatorSimulation } from '../../operator-simulation/bundle.ts';
import type { Trial, TrialReport } from '../../operator-simulation/run.ts';
import { SCENARIOS } from '../../operator-simulation/scenarios/all.ts';
import { crashTrials, faultTrials, sampled, undisturbed } from '../../operator-simulation/trials.ts';
import { digestOfBundles, Ledger } from '../../simulation/runner/ledger.ts';
import { inParallel } from '../../simulation/runner/parallel.ts';
import { cpuMsOf } from '../../support/process-usage.ts';
import { chosen, countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import type { Mutant } from '../mutants.ts';
import { OPERATOR_MUTANTS } from '../operator-mutants.ts';
import { detectAll } from './detection.ts';
import type { FailedSimulation } from './detection.ts';

const WORK = resolve('.sim/mutants/operator');
const NODES = `${WORK}/unchanged`;
/** A simulation takes seconds. One that uses this much CPU time counts as hung, however busy the machine is. */
const TRIAL_CPU_MS_MAX = 300_000;
const POLL_MS = 2_000;
const TRIALS_PER_PROCESS = 20;
/** These signals say nothing about the mutant. */
const FROM_OUTSIDE = new Set(['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP']);

type Result = Pick<TrialReport, 'failure' | 'writes' | 'steps'>;

/** Runs the trials in one process, and stops at the first failure. A trial that ends the process or hangs has failed. */
async function* runBatch(simulator: string, trials: readonly Trial[]): AsyncGenerator<readonly [Trial, Result]> {
  const child = spawn(process.execPath, ['--max-semi-space-size=32', simulator, NODES], { stdio: ['pipe', 'pipe', 'ignore'] });
  const ended = once(child, 'close');
  const processId = present(child.pid, 'the simulator starts');
  child.stdin.on('error', () => undefined).end(trials.map((trial) => `${JSON.stringify(trial)}\n`).join(''));
  const open = [...trials];
  let usedMs = 0;
  const watchdog = setInterval(() => cpuMsOf(processId) - usedMs > TRIAL_CPU_MS_MAX && child.kill('SIGKILL'), POLL_MS);
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const { failure, writes, steps } = JSON.parse(line) as TrialReport;
      usedMs = cpuMsOf(processId);
      yield [present(open.shift(), 'a trial for each report'), { failure, writes, steps }];
      if (failure !== null) return;
    }
    await ended;
    const { killed: hangs, exitCode, signalCode } = child;
    if (!hangs && FROM_OUTSIDE.has(signalCode ?? ''))
      throw new Error(`the simulation was killed from outside with ${signalCode}`);
    const failure = hangs
      ? `hung for ${TRIAL_CPU_MS_MAX / 1000} s of CPU time`
      : `the process exited with ${exitCode ?? signalCode}`;
    if (open[0]) yield [open[0], { failure, writes: 0, steps: 0 }];
  } finally {
    clearInterval(watchdog);
    child.kill('SIGKILL');
    await ended;
  }
}

/** One build of the operator, with its stored results. */
class Build {
  readonly #simulator: string;
  readonly #ledger: Ledger<readonly [string, Result]>;

  constructor(simulator: string) {
    this.#simulator = simulator;
    this.#ledger = new Ledger(`${WORK}/ledger`, digestOfBundles(NODES, simulator));
  }

  resultOf(trial: Trial): Result | undefined {
    const key = JSON.stringify(trial);
    return this.#ledger.entries.find(([each]) => each === key)?.[1];
  }

  /** Runs the trials that have no stored result, until one fails. */
  async runAll(trials: readonly Trial[], workers?: number): Promise<FailedSimulation<Trial> | null> {
    const open = trials.filter((trial) => this.resultOf(trial) === undefined);
    const batches: Trial[][] = [];
    while (open.length > 0) batches.push(open.splice(0, TRIALS_PER_PROCESS));
    const runUnlessFailed = async (batch: readonly Trial[]): Promise<void> => {
      if (this.#failureIn(trials) !== null) return;
      for await (const [trial, result] of runBatch(this.#simulator, batch)) this.#ledger.add([JSON.stringify(trial), result]);
    };
    await inParallel(batches, runUnlessFailed, workers);
    return this.#failureIn(trials);
  }

  #failureIn(trials: readonly Trial[]): FailedSimulation<Trial> | null {
    for (const trial of trials) {
      const failure = this.resultOf(trial)?.failure ?? null;
      if (failure !== null) return { simulation: trial, failure: `${describe(trial)}: ${failure.split('; pods ')[0]}` };
    }
    return null;
  }
}

function describe({ scenario, seed, crash, faults, rest }: Trial): string {
  if (faults) return `“${scenario}”, faults of seed ${seed}`;
  if (crash) return `“${scenario}”, killed ${crash.side} write ${crash.write}`;
  return rest === 'long' ? `“${scenario}” and five idle minutes` : `“${scenario}”`;
}

/** @param unchanged must have passed the `plain` trials */
function allTrials(unchanged: Build, plain: readonly Trial[], points: number): readonly Trial[] {
  const shortestFirst = plain
    .map((trial, at) => ({ trial, seed: at + 1, ...present(unchanged.resultOf(trial), 'the trial has run') }))
    .sort((one, other) => one.steps - other.steps);
  return [
    ...shortestFirst.map(({ trial }) => trial),
    // All scenarios behave the same when idle, so check one.
    ...shortestFirst.slice(0, 1).map(({ trial }) => undisturbed(trial.scenario, 'long')),
    ...shortestFirst.flatMap(({ trial: { scenario }, writes, seed }) => [
      ...sampled(crashTrials({ scenario, writes }), points, seed),
      ...faultTrials(scenario, 1, seed),
    ]),
  ];
}

export async function main(run: Run): Promise<void> {
  const [mutants, points] = [chosen(OPERATOR_MUTANTS, ({ id }) => id), countOf('POINTS', 2, 0)];
  const unchanged = new Build(`${await bundleOperatorSimulation(NODES)}/run.mjs`);
  const control = async (trials: readonly Trial[]): Promise<void> => {
    const failed = await unchanged.runAll(trials);
    if (failed) throw new Error(`the unchanged code fails ${failed.failure}`);
  };
  const plain = SCENARIOS.map(({ name }) => undisturbed(name, 'short'));
  let all: Promise<readonly Trial[]> | undefined;
  const firstFailure = async ({ id, edits }: Mutant, trials: readonly Trial[]): Promise<FailedSimulation<Trial> | null> => {
    const simulator = await bundleOperatorRun(`${WORK}/${id}.mjs`, edits);
    const existing = trials.filter(({ scenario }) => SCENARIOS.some(({ name }) => name === scenario));
    const failed = await new Build(simulator).runAll(existing, 1).finally(() => rmSync(simulator, { force: true }));
    if (failed) await control([failed.simulation]);
    return failed;
  };
  await detectAll(run, mutants, {
    all: () => (all ??= control(plain).then(() => allTrials(unchanged, plain, points))),
    firstFailure,
    testsOf: () => ['test/unit/operator'],
    bySimulationMin: 10,
  });
}
