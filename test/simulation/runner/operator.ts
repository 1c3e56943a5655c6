/** Runs the crash points of the operator's scenarios, and random faults. Runs that passed with the same code are not repeated. */
import { resolve } from 'node:path';
import { bundleOperatorSimulation } from '../../operator-simulation/bundle.ts';
import { reportText } from '../../operator-simulation/report.ts';
import type { Trial, TrialReport } from '../../operator-simulation/run.ts';
import { SCENARIOS } from '../../operator-simulation/scenarios/all.ts';
import { crashTrials, faultTrials, keyOf, replayOf, sampled, undisturbed } from '../../operator-simulation/trials.ts';
import { runTrials } from '../../operator-simulation/workers.ts';
import { countOf, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { digestOfBundles, Ledger } from './ledger.ts';

const { SCENARIO, CRASH, TRACE, FAULTS, SAMPLE, REST } = process.env;
const PROGRESS_RUNS = 100;

export async function main(run: Run): Promise<void> {
  const scenarios = SCENARIOS.filter(({ name }) => name === SCENARIO || (!SCENARIO && TRACE !== 'yes'));
  if (scenarios.length === 0)
    throw new UsageError(`SCENARIO must be one of these (got ${SCENARIO}):\n${SCENARIOS.map(({ name }) => name).join('\n')}`);
  const [first, faultSeeds] = [countOf('FIRST', 1), countOf('FAULTS', 20, 0)];
  const folder = await bundleOperatorSimulation(resolve('.sim/operator'));
  if (SCENARIO && TRACE === 'yes') {
    const rest = REST === 'long' ? 'long' : 'short';
    const trial: Trial = { scenario: SCENARIO, seed: first, crash: crashPoint(), faults: Boolean(FAULTS), rest };
    const input = `${JSON.stringify(trial)}\n`;
    if (!(await run.succeeds(process.execPath, [`${folder}/run.mjs`, folder, 'trace'], { input }))) run.fail('the simulator');
    return;
  }
  const ledger = new Ledger<readonly [string, TrialReport]>('.sim/operator-ledger', digestOfBundles(folder));
  const failures: string[] = [];
  /** Returns the reports of those that pass. */
  const runAll = async (trials: readonly Trial[]): Promise<readonly TrialReport[]> => {
    const passed = new Map(ledger.entries);
    const open = trials.filter((trial) => !passed.has(keyOf(trial)));
    let done = 0;
    await runTrials(folder, open, countOf('WORKERS', 2), (report, trial) => {
      if (report.failure === null) {
        passed.set(keyOf(trial), report);
        ledger.add([keyOf(trial), report]);
      } else {
        failures.push(`${keyOf(trial)}: ${report.failure.slice(0, 2_000)}\n  ${replayOf(trial)}`);
        console.log(`FAILED ${failures.at(-1) ?? ''}`);
      }
      done += 1;
      if (done % PROGRESS_RUNS === 0) console.log(`${done} of ${open.length} runs, ${failures.length} failed`);
    });
    return trials.flatMap((trial) => passed.get(keyOf(trial)) ?? []);
  };
  const plain = await runAll(scenarios.map(({ name }) => undisturbed(name, 'long')));
  const crashes = plain.map(crashTrials).flatMap((all) => (SAMPLE ? sampled(all, countOf('SAMPLE', 1), first) : all));
  const faults = scenarios.flatMap(({ name }) => faultTrials(name, faultSeeds, first));
  run.report(reportText(scenarios, [...plain, ...(await runAll([...crashes, ...faults]))], failures));
  if (failures.length > 0) run.fail(`${failures.length} runs`);
}

function crashPoint(): Trial['crash'] {
  if (!CRASH) return null;
  const [, side, write] = /^(before|after) (\d+)$/.exec(CRASH) ?? [];
  if (side !== 'before' && side !== 'after') throw new UsageError(`CRASH must look like 'before 3' or 'after 3' (got ${CRASH})`);
  return { side, write: Number(write) };
}
