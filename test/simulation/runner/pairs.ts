/** Simulates every pair of fault types without other faults. A bug that needs two faults at once then appears much sooner. */
import { resolve } from 'node:path';
import { oneLine, sum, table } from '../../support/report.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { bundleSimulation } from '../bundle.ts';
import { FAULT_NAMES } from '../fault-table.ts';
import { HANG_MS, seedReports, SimulationEnded } from '../seed-reports.ts';
import { keyOfBundles } from '../simulation-key.ts';
import { Ledger } from './ledger.ts';
import { inParallel } from './parallel.ts';

const PROGRESS_PAIRS = 50;

interface Result {
  readonly pair: string;
  readonly seed: number;
  readonly failure: string | null;
  readonly operations: number;
  readonly virtualMs: number;
}

const replayOf = ({ pair, seed }: Result): string => `make sim FOCUS=${pair} SEEDS=1 FIRST=${seed} TRACE=yes`;

/** Runs the seeds from `first` to `last`. A seed that ends its process or hangs has failed. */
async function* runPair(folder: string, pair: string, first: number, last: number): AsyncGenerator<Result> {
  for (let seed = first; seed <= last;) {
    const words = [String(seed), String(last - seed + 1), 'quiet', `focus:${pair}`];
    try {
      for await (const { failure, counters, virtualMs } of seedReports(folder, words, { silenceMsMax: HANG_MS })) {
        yield { pair, seed, failure, operations: counters.operations, virtualMs };
        seed += 1;
      }
    } catch (error) {
      if (!(error instanceof SimulationEnded)) throw error;
      yield { pair, seed, failure: error.message, operations: 0, virtualMs: 0 };
      seed += 1;
    }
  }
}

export async function main(run: Run): Promise<void> {
  const seeds = countOf('SEEDS', 5);
  const folder = await bundleSimulation(resolve('.sim/pairs/bundle'));
  const ledger = new Ledger<Result>('.sim/pairs', await keyOfBundles(folder));
  const pairs = FAULT_NAMES.flatMap((one, at) => FAULT_NAMES.slice(at + 1).map((other) => `${one},${other}`));
  console.log(`${pairs.length} pairs; ${ledger.entries.length} simulations have stored results`);
  let done = 0;
  await inParallel(pairs, async (pair) => {
    const stored = Math.max(0, ...ledger.entries.filter((each) => each.pair === pair).map(({ seed }) => seed));
    for await (const result of runPair(folder, pair, stored + 1, seeds)) {
      ledger.add(result);
      if (result.failure !== null) console.log(`FAILED ${oneLine(result.failure)}\n  ${replayOf(result)}`);
    }
    done += 1;
    if (done % PROGRESS_PAIRS === 0) console.log(`${done} of ${pairs.length} pairs`);
  });
  const results = ledger.entries.filter(({ seed }) => seed <= seeds);
  const failed = results.flatMap((each) => (each.failure === null ? [] : [[`\`${replayOf(each)}\``, oneLine(each.failure)]]));
  const hours = sum(results.map(({ virtualMs }) => virtualMs)) / 3_600_000;
  run.report(
    `${pairs.length} pairs of ${FAULT_NAMES.length} fault types, ${results.length} simulations, ${failed.length} failed; ` +
      `${hours.toFixed(1)} simulated hours, ${sum(results.map(({ operations }) => operations))} operations.`,
  );
  if (failed.length === 0) return;
  run.report(table(['simulation', 'failure'], failed));
  run.fail(`${failed.length} simulations`);
}
