/**
 * Simulates every pair of fault types without other faults. A bug that needs two faults at once then appears much sooner. With TYPES=3, a
 * simulation has a group of three types, and so covers three pairs.
 */
import { resolve } from 'node:path';
import { present } from '../../../src/base/assert.ts';
import { oneLine, sum, table } from '../../support/report.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { bundleSimulation } from '../bundle.ts';
import { FAULT_NAMES } from '../fault-table.ts';
import { HANG_MS, seedReports, SimulationEnded } from '../seed-reports.ts';
import { keyOfBundles } from '../simulation-key.ts';
import { groupsCoveringPairs } from './covering.ts';
import { Ledger } from './ledger.ts';
import { inParallel } from './parallel.ts';

const GROUPS_PER_PROCESS = 50;

interface Result {
  readonly group: string;
  readonly seed: number;
  readonly failure: string | null;
  readonly operations: number;
  readonly virtualMs: number;
}

const replayOf = ({ group, seed }: Result): string => `make sim FOCUS=${group} SEEDS=1 FIRST=${seed} TRACE=yes`;

/** One process runs many groups, because its first simulation is much slower. A group that ends the process or hangs has failed. */
async function* runGroups(folder: string, groups: readonly string[], seed: number): AsyncGenerator<Result> {
  const open = [...groups];
  const next = (): string => present(open.shift(), 'a group for each report');
  while (open.length > 0) {
    const words = [String(seed), '1', 'quiet', ...open.map((group) => `focus:${group}`)];
    try {
      for await (const { failure, counters, virtualMs } of seedReports(folder, words, { silenceMsMax: HANG_MS }))
        yield { group: next(), seed, failure, operations: counters.operations, virtualMs };
    } catch (error) {
      if (!(error instanceof SimulationEnded)) throw error;
      yield { group: next(), seed, failure: error.message, operations: 0, virtualMs: 0 };
    }
  }
}

export async function main(run: Run): Promise<void> {
  const seeds = countOf('SEEDS', 5);
  const types = countOf('TYPES', 2, 2);
  const folder = await bundleSimulation(resolve('.sim/pairs/bundle'));
  const ledger = new Ledger<Result>('.sim/pairs', await keyOfBundles(folder));
  const groups = groupsCoveringPairs(FAULT_NAMES, types).map((group) => group.join());
  console.log(`${groups.length} groups; ${ledger.entries.length} simulations have stored results`);
  const stored = new Set(ledger.entries.map(({ group, seed }) => `${group} ${seed}`));
  const batches: { readonly seed: number; readonly groups: readonly string[] }[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    const open = groups.filter((group) => !stored.has(`${group} ${seed}`));
    while (open.length > 0) batches.push({ seed, groups: open.splice(0, GROUPS_PER_PROCESS) });
  }
  await inParallel(batches, async (batch) => {
    for await (const result of runGroups(folder, batch.groups, batch.seed)) {
      ledger.add(result);
      if (result.failure !== null) console.log(`FAILED ${oneLine(result.failure)}\n  ${replayOf(result)}`);
    }
    console.log(`${ledger.entries.length} simulations have results`);
  });
  const results = ledger.entries.filter(({ group, seed }) => seed <= seeds && groups.includes(group));
  const failed = results.flatMap((each) => (each.failure === null ? [] : [[`\`${replayOf(each)}\``, oneLine(each.failure)]]));
  const hours = sum(results.map(({ virtualMs }) => virtualMs)) / 3_600_000;
  run.report(
    `In groups of ${types}, all pairs of ${FAULT_NAMES.length} fault types, ${results.length} simulations, ${failed.length} failed; ` +
      `${hours.toFixed(1)} simulated hours, ${sum(results.map(({ operations }) => operations))} operations.`,
  );
  if (failed.length === 0) return;
  run.report(table(['simulation', 'failure'], failed));
  run.fail(`${failed.length} simulations`);
}
