/**
 * Tests each mutant alone: first with what detected it last time, then in simulations, and then with unit tests. A failure only counts if the
 * unchanged code passes the same simulation or test.
 */
import { readFileSync } from 'node:fs';
import { inParallel } from '../../simulation/runner/parallel.ts';
import { oneLine, table } from '../../support/report.ts';
import type { Run } from '../../support/runner.ts';
import type { Mutant } from '../mutants.ts';
import { detectorsById, record } from './detectors.ts';
import type { Detector, TestDetector } from './detectors.ts';
import { failingKnownTest, failingTest } from './test-trial.ts';

export interface FailedSimulation<Simulation> {
  readonly simulation: Simulation;
  readonly failure: string;
}

export interface Simulator<Simulation> {
  /** All that a search tries, in order. */
  all(): Promise<readonly Simulation[]>;
  /** The first of these that fails with the mutant. @throws if the unchanged code fails it too */
  firstFailure(mutant: Mutant, simulations: readonly Simulation[]): Promise<FailedSimulation<Simulation> | null>;
  /** The folders with the tests of what the mutant changes. */
  testsOf(mutant: Mutant): readonly string[];
  /** How many of all mutants the simulations must detect without any test. */
  readonly bySimulationMin: number;
}

interface Detection {
  readonly detector: Detector;
  readonly failure: string;
}

const runsTests = process.env['TESTS'] !== 'no';

/** The bug and the rule that it breaks, from README.md. */
function descriptionOf({ id }: Mutant): readonly string[] {
  const row = new RegExp(`^\\| ${id} \\| (.*?) \\| (.*?) \\|`, 'm');
  return row.exec(readFileSync('test/mutants/README.md', 'utf8'))?.slice(1) ?? ['', ''];
}

function byTest(detector: TestDetector): Detection {
  return { detector, failure: `${detector.file}: ${detector.test}` };
}

async function detect<Simulation>(
  mutant: Mutant,
  simulator: Simulator<Simulation>,
  known: Detector<Simulation> | undefined,
): Promise<Detection | null> {
  const simulate = async (simulations: readonly Simulation[]): Promise<Detection | null> => {
    const failed = await simulator.firstFailure(mutant, simulations);
    return failed && { detector: { simulation: failed.simulation }, failure: failed.failure };
  };
  const knownTest = known && 'file' in known && runsTests ? await failingKnownTest(mutant, known) : null;
  if (knownTest) return byTest(knownTest);
  const again = known && 'simulation' in known ? await simulate([known.simulation]) : null;
  const simulated = again ?? (await simulate(await simulator.all()));
  if (simulated || !runsTests) return simulated;
  const test = await failingTest(mutant, simulator.testsOf(mutant));
  return test && byTest(test);
}

export async function detectAll<Simulation>(
  run: Run,
  mutants: readonly Mutant[],
  simulator: Simulator<Simulation>,
): Promise<void> {
  const known = process.env['SEARCH'] ? undefined : detectorsById<Simulation>();
  const results = await inParallel(mutants, async (mutant) => {
    const detection = await detect(mutant, simulator, known?.get(mutant.id));
    if (detection && process.env['RECORD']) record(mutant.id, detection.detector);
    const failure = detection ? oneLine(detection.failure) : 'NOT DETECTED';
    console.log(`${mutant.id} ${failure}`);
    return { id: mutant.id, detector: detection?.detector, row: [mutant.id, ...descriptionOf(mutant), failure] };
  });
  const survivors = results.filter(({ detector }) => !detector).map(({ id }) => id);
  const detected = mutants.length - survivors.length;
  const bySimulation = results.filter(({ detector }) => detector && 'simulation' in detector).length;
  const rows = results.map(({ row }) => row);
  run.report(table(['id', 'planted bug', 'breaks', 'detected by'], rows));
  run.report(
    table(
      ['Planted', 'Detected', 'By simulations', 'By tests'],
      [[mutants.length, detected, bySimulation, detected - bySimulation]],
    ),
  );
  if (survivors.length > 0) run.fail(`not detected: ${survivors.join(' ')}`);
  const { bySimulationMin } = simulator;
  if (!process.env['ONLY'] && bySimulation < bySimulationMin) run.fail(`simulations must detect at least ${bySimulationMin}`);
}
