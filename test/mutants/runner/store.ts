/** Finds what detects each bug in the store: the seeds of the simulator, in order, or else the tests of the changed folders. */
import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { assert } from '../../../src/base/assert.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { bundleSimulation } from '../../simulation/bundle.ts';
import { digestOfBundles, Ledger } from '../../simulation/runner/ledger.ts';
import { HANG_MS, seedReports, SEEDS_PER_PROCESS, SimulationEnded } from '../../simulation/seed-reports.ts';
import { chosen, countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { MUTANTS } from '../mutants.ts';
import type { Mutant } from '../mutants.ts';
import { detectAll } from './detection.ts';

const WORK = resolve('.sim/mutants/store');

/** The tests of src/FOLDER are in test/unit/FOLDER, and in these. */
const MORE_TESTS: Readonly<Record<string, readonly string[]>> = {
  consensus: ['test/transcripts'],
  disk: ['test/unit/hostile'],
  net: ['test/unit/hostile'],
  redis: ['test/unit/member', 'test/unit/hostile'],
  store: ['test/unit/redis', 'test/unit/member'],
};

const PROTOCOL_OF_FOLDER: Readonly<Record<string, ProtocolName>> = {
  'multi-paxos': 'MultiPaxos',
  'three-phase-commit': 'ThreePhaseCommit',
  'primary-replica': 'PrimaryReplica',
  raft: 'Raft',
};

function testsOf({ edits }: Mutant): readonly string[] {
  const folders = edits.map(({ file }) => file.split('/')[1] ?? '');
  const tests = folders.flatMap((folder) => [`test/unit/${folder}`, ...(MORE_TESTS[folder] ?? [])]);
  // Jest fails if it finds no test, which would look like a detection.
  for (const folder of tests) assert(existsSync(folder), `${folder} exists`);
  return tests;
}

/** The protocol that all seeds run, for a bug in one of them. Empty if the seeds choose. */
function protocolOf({ edits }: Mutant): string {
  const isChanged = (folder: string): boolean => edits.some(({ file }) => file.startsWith(`src/consensus/${folder}/`));
  return Object.entries(PROTOCOL_OF_FOLDER).find(([folder]) => isChanged(folder))?.[1] ?? '';
}

/** Describes the first seed that fails, or returns null. */
async function failingSeed(folder: string, protocol: string, seeds: number): Promise<string | null> {
  // The failure of each seed, starting with seed 1.
  const ledger = new Ledger<string | null>(`${WORK}/ledger`, `${digestOfBundles(folder)}${protocol}`);
  const { entries } = ledger;
  const options = { silenceMsMax: HANG_MS, env: { ...process.env, PROTOCOL: protocol } };
  while (entries.length < seeds && entries.every((failure) => failure === null)) {
    const words = [String(entries.length + 1), String(Math.min(SEEDS_PER_PROCESS, seeds - entries.length)), 'quiet'];
    try {
      for await (const { failure } of seedReports(folder, words, options)) {
        ledger.add(failure);
        if (failure !== null) break;
      }
    } catch (error) {
      if (!(error instanceof SimulationEnded)) throw error;
      ledger.add(error.message);
    }
  }
  const at = entries.slice(0, seeds).findIndex((failure) => failure !== null);
  return at < 0 ? null : `seed ${at + 1}: ${entries[at]}`;
}

export async function main(run: Run): Promise<void> {
  const [mutants, seeds] = [chosen(MUTANTS, ({ id }) => id), countOf('SEEDS', 40)];
  const unchanged = await bundleSimulation(`${WORK}/unchanged`);
  for (const protocol of new Set(mutants.map(protocolOf))) {
    const failure = await failingSeed(unchanged, protocol, seeds);
    if (failure !== null) run.fail(`the unchanged code fails with ${protocol || 'any protocol'}, ${failure}`);
  }
  if (run.problems.length > 0) return;
  run.report(`The unchanged code passes seeds 1 to ${seeds}.`);
  const simulate = async (mutant: Mutant): Promise<string | null> => {
    const folder = await bundleSimulation(`${WORK}/${mutant.id}`, mutant.edits);
    return failingSeed(folder, protocolOf(mutant), seeds).finally(() => rmSync(folder, { recursive: true, force: true }));
  };
  await detectAll(run, mutants, { simulate, testsOf, bySimulationMin: 25 });
}
