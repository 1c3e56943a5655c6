/** Runs one scenario from an empty world to its verdict. */
import { describeError } from '../simulation/world.ts';
import type { NodeBuilds } from './builds.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { Faults } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { LONG_REST_MS, OperatorSimulation, SHORT_IDLE_MS } from './simulation.ts';
import type { CrashPoint } from './simulation.ts';
import { checkCalls } from './world-rules.ts';

export interface RunOptions {
  readonly seed: number;
  readonly crash: CrashPoint | null;
  readonly faults: boolean;
  /** How long to watch the idle cluster at the end. */
  readonly rest: 'short' | 'long';
  readonly trace?: boolean;
}

export interface RunReport {
  readonly scenario: string;
  readonly seed: number;
  readonly crash: CrashPoint | null;
  readonly faults: boolean;
  readonly failure: string | null;
  /** Made by the operator since the scenario began. */
  readonly writes: number;
  readonly calls: number;
  /** The most calls that one operator made within ten seconds. */
  readonly callsMost: number;
  readonly virtualMs: number;
  readonly longestGapMs: number;
  readonly acknowledged: number;
  readonly traceHash: string;
  readonly steps: number;
}

export async function runScenario(
  builds: NodeBuilds,
  scenario: Scenario,
  options: RunOptions,
): Promise<{ readonly report: RunReport; readonly trace: readonly string[] }> {
  const world = new OperatorSimulation(builds, options);
  let failure: string | null = null;
  let counted = { writes: 0, calls: 0 };
  if (options.faults) world.onBegin = () => new Faults(world, new SeededRandom(options.seed ^ 0xfa17)).begin();
  try {
    await scenario.run(world);
    counted = { writes: world.bench.writes, calls: world.bench.calls };
    await world.finish(options.rest === 'long' ? LONG_REST_MS : SHORT_IDLE_MS);
    if (options.crash === null && !options.faults)
      failure = checkCalls(counted.calls, scenario.callsMost) ?? missed(world, scenario);
    if (options.crash !== null && !world.bench.hasCrashed) failure = `there was no write ${options.crash.write}`;
  } catch (error) {
    failure = options.trace === true ? describeError(error) : error instanceof Error ? error.message : describeError(error);
  }
  world.stop();
  const report: RunReport = {
    scenario: scenario.name,
    seed: options.seed,
    crash: options.crash,
    faults: options.faults,
    failure,
    ...counted,
    callsMost: world.bench.callsMost,
    virtualMs: Math.round(world.nowMs),
    longestGapMs: Math.round(world.writer.longestGapMs),
    acknowledged: world.writer.acknowledged.size,
    traceHash: world.scheduler.traceHash,
    steps: world.scheduler.steps,
  };
  return { report, trace: world.traceLines };
}

function missed(world: OperatorSimulation, { mustOccur }: Scenario): string | null {
  return mustOccur === undefined || mustOccur.count(world) > 0
    ? null
    : `the scenario proves nothing, because this never occurred: ${mustOccur.what}`;
}
