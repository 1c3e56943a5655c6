/**
 * Reads runs as JSON lines from standard input, runs them one after the other, and prints each result as a JSON line. Arguments: the folder
 * of the bundles, and `trace` to print events to standard error.
 */
import { createInterface } from 'node:readline';
import { describeError } from '../simulation/world.ts';
import { loadNodeBuilds } from './builds.ts';
import { runScenario } from './run-scenario.ts';
import type { RunReport } from './run-scenario.ts';
import { SCENARIOS } from './scenarios/all.ts';
import type { CrashPoint } from './simulation.ts';

export interface Trial {
  readonly scenario: string;
  readonly seed: number;
  readonly crash: CrashPoint | null;
  /** Whether calls and watches of the operator fail at random, as drawn from the seed. */
  readonly faults: boolean;
  readonly rest: 'short' | 'long';
}

export interface TrialReport extends RunReport {
  readonly rest: Trial['rest'];
  readonly cpuMs: number;
}

async function main(): Promise<void> {
  const [folder = '', mode] = process.argv.slice(2);
  const builds = await loadNodeBuilds(folder);
  const rejected: string[] = [];
  process.on('unhandledRejection', (reason) => rejected.push(describeError(reason)));
  for await (const line of createInterface({ input: process.stdin })) {
    const trial = JSON.parse(line) as Trial;
    const scenario = SCENARIOS.find(({ name }) => name === trial.scenario);
    if (scenario === undefined) throw new Error(`no scenario is called ${trial.scenario}`);
    const startedUs = cpuUs();
    const { report, trace } = await runScenario(builds, scenario, { ...trial, trace: mode === 'trace' });
    // Node.js reports unhandled rejections only in a later turn of the event loop. A real process would have exited.
    await new Promise<void>((resolve) => setImmediate(resolve));
    const failure = report.failure ?? (rejected[0] === undefined ? null : `unhandled rejection: ${rejected[0]}`);
    rejected.length = 0;
    for (const told of trace) console.error(told);
    const said: TrialReport = { ...report, failure, rest: trial.rest, cpuMs: (cpuUs() - startedUs) / 1000 };
    process.stdout.write(`${JSON.stringify(said)}\n`);
  }
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

void main();
