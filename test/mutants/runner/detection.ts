/** Tests each mutant alone: first in simulations, then with unit tests. The unchanged code must pass both. */
import { readFileSync } from 'node:fs';
import { inParallel } from '../../simulation/runner/parallel.ts';
import { oneLine, table } from '../../support/report.ts';
import type { Run } from '../../support/runner.ts';
import type { Mutant } from '../mutants.ts';
import { failingTest } from './test-trial.ts';

interface Detectors {
  /** Returns the first failure, or null. */
  readonly simulate: (mutant: Mutant) => Promise<string | null>;
  /** The folders with the tests of what the mutant changes. */
  readonly testsOf: (mutant: Mutant) => readonly string[];
  /** How many of all mutants the simulations must detect without any test. */
  readonly bySimulationMin: number;
}

const runsTests = process.env['TESTS'] !== 'no';

/** The bug and the rule that it breaks, from README.md. */
function descriptionOf({ id }: Mutant): readonly string[] {
  const row = new RegExp(`^\\| ${id} \\| (.*?) \\| (.*?) \\|`, 'm');
  return row.exec(readFileSync('test/mutants/README.md', 'utf8'))?.slice(1) ?? ['', ''];
}

export async function detectAll(run: Run, mutants: readonly Mutant[], detectors: Detectors): Promise<void> {
  const { simulate, testsOf, bySimulationMin } = detectors;
  const results = await inParallel(mutants, async (mutant) => {
    const simulation = await simulate(mutant);
    const failure = simulation ?? (runsTests ? await failingTest(mutant, testsOf(mutant)) : null);
    const detector = failure === null ? 'NOT DETECTED' : oneLine(failure);
    console.log(`${mutant.id} ${detector}`);
    return { mutant, simulation, failure, row: [mutant.id, ...descriptionOf(mutant), detector] };
  });
  const survivors = results.filter(({ failure }) => failure === null).map(({ mutant }) => mutant.id);
  const bySimulation = results.filter(({ simulation }) => simulation !== null).length;
  const rows = results.map(({ row }) => row);
  run.report(table(['id', 'planted bug', 'breaks', 'detected by'], rows));
  run.report(`${mutants.length - survivors.length} of ${mutants.length} detected, ${bySimulation} of them by simulations.`);
  if (survivors.length > 0) run.fail(`not detected: ${survivors.join(' ')}`);
  if (!process.env['ONLY'] && bySimulation < bySimulationMin) run.fail(`simulations must detect at least ${bySimulationMin}`);
}
