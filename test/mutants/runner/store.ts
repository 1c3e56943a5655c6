/** Finds what detects each bug in the store: the seeds of the simulator, in order, or else the tests of the changed folders. */
import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { assert } from '../../../src/base/assert.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { bundleSimulation } from '../../simulation/bundle.ts';
import { HANG_MS, seedReports, SimulationEnded } from '../../simulation/seed-reports.ts';
import { chosen, countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { MUTANTS } from '../mutants.ts';
import type { Mutant } from '../mutants.ts';
import { detectAll } from './detection.ts';
import type { FailedSimulation } from './detection.ts';

const WORK = resolve('.sim/mutants/store');

/** The tests of src/FOLDER are in test/unit/FOLDER, and in these. */
const MORE_TESTS: Readonly<Record<string, readonly string[]>> = {
  replication: ['test/transcripts', 'test/unit/hostile'],
  interfaces: ['test/unit/member', 'test/unit/hostile'],
  storage: ['test/unit/interfaces/redis', 'test/unit/member'],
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
  const isChanged = (folder: string): boolean =>
    edits.some(({ file }) => file.startsWith(`src/replication/consensus/${folder}/`));
  return Object.entries(PROTOCOL_OF_FOLDER).find(([folder]) => isChanged(folder))?.[1] ?? '';
}

/** Null if the seed passes. */
async function failureOf(folder: string, protocol: string, seed: number): Promise<string | null> {
  const options = { silenceMsMax: HANG_MS, env: { ...process.env, PROTOCOL: protocol } };
  try {
    for await (const { failure } of seedReports(folder, [String(seed), '1', 'quiet'], options)) return failure;
  } catch (error) {
    if (error instanceof SimulationEnded) return error.message;
    throw error;
  }
  throw new Error(`no report for seed ${seed}`);
}

export async function main(run: Run): Promise<void> {
  const mutants = chosen(MUTANTS, ({ id }) => id);
  const all = Array.from({ length: countOf('SEEDS', 40) }, (_, at) => at + 1);
  const unchanged = await bundleSimulation(`${WORK}/unchanged`);
  const controls = new Map<string, Promise<string | null>>();
  const control = async (protocol: string, seed: number): Promise<void> => {
    const name = `seed ${seed} with ${protocol || 'any protocol'}`;
    if (!controls.has(name)) controls.set(name, failureOf(unchanged, protocol, seed));
    const failure = await controls.get(name);
    if (failure) throw new Error(`the unchanged code fails ${name}: ${failure}`);
  };
  const firstFailure = async (mutant: Mutant, seeds: readonly number[]): Promise<FailedSimulation<number> | null> => {
    const folder = await bundleSimulation(`${WORK}/${mutant.id}`, mutant.edits);
    try {
      for (const seed of seeds) {
        const failure = await failureOf(folder, protocolOf(mutant), seed);
        if (failure === null) continue;
        await control(protocolOf(mutant), seed);
        return { simulation: seed, failure: `seed ${seed}: ${failure}` };
      }
      return null;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  };
  await detectAll(run, mutants, { all: () => Promise.resolve(all), firstFailure, testsOf, bySimulationMin: 25 });
}
