/** Simulates every pair of fault types without other faults. A bug that needs two faults at once then appears much sooner. */
import { resolve } from 'node:path';
import { present } from '../../../src/base/assert.ts';
import { oneLine, sum, table } from '../../support/report.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { bundleSimulation } from '../bundle.ts';
import { FAULT_NAMES } from '../fault-table.ts';
import { HANG_MS, seedReports, SimulationEnded } from '../seed-reports.ts';
import { keyOfBundles } from '../simulation-key.ts';
import { Ledger } from './ledger.ts';
import { inParallel } from './parallel.ts';

const PAIRS_PER_PROCESS = 50;

interface Result {
  readonly pair: string;
  readonly seed: number;
  readonly failure: string | null;
  readonly operations: number;
  readonly virtualMs: number;
}

const replayOf = ({ pair, seed }: Result): string => `make sim FOCUS=${pair} SEEDS=1 FIRST=${seed} TRACE=yes`;

/** One process runs many pairs, because its first simulation is much slower. A pair that ends the process or hangs has failed. */
async function* runPairs(folder: string, pairs: readonly string[], seed: number): AsyncGenerator<Result> {
  const open = [...pairs];
  const next = (): string => present(open.shift(), 'a pair for each report');
  while (open.length > 0) {
    const words = [String(seed), '1', 'quiet', ...open.map((pair) => `focus:${pair}`)];
    try {
      for await (const { failure, counters, virtualMs } of seedReports(folder, words, { silenceMsMax: HANG_MS }))
        yield { pair: next(), seed, failure, operations: counters.operations, virtualMs };
    } catch (error) {
      if (!(error instanceof SimulationEnded)) throw error;
      yield { pair: next(), seed, failure: error.message, operations: 0, virtualMs: 0 };
    }
  }
}

export async function main(run: Run): Promise<void> {
  const seeds = countOf('SEEDS', 5);
  const folder = await bundleSimulation(resolve('.sim/pairs/bundle'));
  const ledger = new Ledger<Result>('.sim/pairs', await keyOfBundles(folder));
  const pairs = FAULT_NAMES.flatMap((one, at) => FAULT_NAMES.slice(at + 1).map((other) => `${one},${other}`));
  console.log(`${pairs.length} pairs; ${ledger.entries.length} simulations have stored results`);
  const stored = new Set(ledger.entries.map(({ pair, seed }) => `${pair} ${seed}`));
  const batches: { readonly seed: number; readonly pairs: readonly string[] }[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    const open = pairs.filter((pair) => !stored.has(`${pair} ${seed}`));
    while (open.length > 0) batches.push({ seed, pairs: open.splice(0, PAIRS_PER_PROCESS) });
  }
  await inParallel(batches, async (batch) => {
    for await (const result of runPairs(folder, batch.pairs, batch.seed)) {
      ledger.add(result);
      if (result.failure !== null) console.log(`FAILED ${oneLine(result.failure)}\n  ${replayOf(result)}`);
    }
    console.log(`${ledger.entries.length} simulations have results`);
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
