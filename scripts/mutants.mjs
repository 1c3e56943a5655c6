// Applies each mutant of test/mutants to its own build, and finds what detects it: first the seeds of the simulator, in order,
// then the tests of the changed areas. The unchanged code must pass the same seeds and tests. Results are stored by the code that
// was run, so that an interrupted run continues where it stopped.
//   SEEDS=40        number of seeds for each mutant
//   ONLY=M03,M17    only these mutants
//   WORKERS=2       number of mutants at the same time
//   TESTS=no        run only the seeds
//   REPORT=FILE     write the table to this file
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { build } from 'esbuild';
import { bundleSimulation } from './bundle-simulation.mjs';
import { commit, descriptions, digest, digestOfSources, Known, seconds, TestTrial } from './mutant-trials.mjs';
import { seedReports, SimulationEnded } from './seed-reports.mjs';

const root = new URL('..', import.meta.url).pathname;
const work = `${root}.sim/mutants`;
const known = new Known(`${work}/known`);
const seeds = Number(process.env.SEEDS || '40');
const workers = Number(process.env.WORKERS || 2);
const runsTests = process.env.TESTS !== 'no';
/** A seed that takes longer counts as hung. */
const SEED_MS_MAX = 120_000;
/** Number of seeds that one process runs. */
const SEEDS_PER_PROCESS = 20;
/** Minimum number of mutants that the seeds must detect without any test. If there are fewer, the run fails. */
const BY_SEEDS_MIN = 25;
/** The tests of each area. */
const TESTS = {
  consensus: ['test/unit/consensus', 'test/transcripts'],
  wal: ['test/unit/disk', 'test/unit/hostile'],
  keyspace: ['test/unit/store'],
  wire: ['test/unit/wire', 'test/unit/hostile'],
  node: ['test/unit/member'],
};

async function listOfMutants() {
  const outfile = `${work}/list.mjs`;
  await build({ absWorkingDir: root, entryPoints: ['test/mutants/mutants.ts'], outfile, format: 'esm', logLevel: 'error' });
  const { MUTANTS } = await import(outfile);
  const only = process.env.ONLY?.split(',');
  return only ? MUTANTS.filter(({ id }) => only.includes(id)) : MUTANTS;
}

/** The protocol that all seeds run, for a bug in one of them. Null: seeds choose. */
function protocolOf({ edits }) {
  if (edits.some(({ file }) => file.startsWith('src/consensus/multi-paxos/'))) return 'MultiPaxos';
  if (edits.some(({ file }) => file.startsWith('src/consensus/three-phase-commit/'))) return 'ThreePhaseCommit';
  if (edits.some(({ file }) => file.startsWith('src/consensus/primary-replica/'))) return 'PrimaryReplica';
  return edits.some(({ file }) => file.startsWith('src/consensus/raft/')) ? 'Raft' : null;
}

/** Runs `count` seeds starting with `first`, reports each as `{ seed, failure }`, and stops at the first failure. */
async function runRange(folder, protocol, first, count, tell) {
  const env = { ...process.env, PROTOCOL: protocol ?? '' };
  let seed = first;
  try {
    for await (const { failure } of seedReports(folder, [String(first), String(count), 'quiet'], {
      silenceMsMax: SEED_MS_MAX,
      env,
    })) {
      await tell({ seed, failure });
      seed += 1;
      if (failure !== null) return;
    }
  } catch (error) {
    if (!(error instanceof SimulationEnded)) throw error;
    await tell({ seed, failure: error.message });
  }
}

/** The first seed that fails, or null. */
async function runSeeds(folder, protocol) {
  const parts = await Promise.all(['first', 'second', 'run'].map((name) => readFile(`${folder}/${name}.mjs`)));
  const key = digest(...parts, protocol ?? '');
  const found = await known.recall(key);
  for (;;) {
    const failed = found
      .filter(({ seed, failure }) => failure !== null && seed <= seeds)
      .sort((one, other) => one.seed - other.seed)[0];
    if (failed) return failed;
    const passed = new Set(found.map(({ seed }) => seed));
    const next = Array.from({ length: seeds }, (_, at) => at + 1).find((seed) => !passed.has(seed));
    if (next === undefined) return null;
    await runRange(folder, protocol, next, Math.min(SEEDS_PER_PROCESS, seeds - next + 1), async (report) => {
      found.push(report);
      await known.remember(key, report);
    });
  }
}

const oneLine = (text) => text.split('\n')[0].replaceAll('|', '\\|').slice(0, 160);

/** The tests of these areas. */
const testsOf = (folders) => [...new Set(folders.flatMap((folder) => TESTS[folder] ?? []))];

async function testMutant(mutant, tests) {
  const startedMs = Date.now();
  const folder = await bundleSimulation(`${work}/${mutant.id}`, mutant.edits);
  const failure = await runSeeds(folder, protocolOf(mutant));
  await rm(folder, { recursive: true, force: true });
  if (failure) return { by: 'seed', killer: `seed ${failure.seed}: ${oneLine(failure.failure)}`, took: seconds(startedMs) };
  const folders = mutant.edits.map(({ file }) => file.split('/')[1]);
  const killer = runsTests ? await tests.runAll(mutant.edits, testsOf(folders), mutant.id) : null;
  if (!killer) return { by: null, killer: null, took: seconds(startedMs) };
  return { by: 'test', killer: oneLine(`${killer.file ?? 'a test file'}: ${killer.test}`), took: seconds(startedMs) };
}

async function testAll(mutants, tests, told) {
  const rows = new Map();
  const open = [...mutants];
  const act = async () => {
    for (let mutant = open.shift(); mutant; mutant = open.shift()) {
      const row = { id: mutant.id, ...told.get(mutant.id), ...(await testMutant(mutant, tests)) };
      rows.set(mutant.id, row);
      console.log(`${mutant.id} ${row.killer ?? 'NOT DETECTED'} (${row.took} s)`);
    }
  };
  await Promise.all(Array.from({ length: workers }, act));
  return mutants.map(({ id }) => rows.get(id));
}

async function testUnchanged(mutants, tests) {
  const folder = await bundleSimulation(`${work}/unchanged`);
  let failure = null;
  for (const protocol of new Set(mutants.map(protocolOf))) failure ??= await runSeeds(folder, protocol);
  console.log(
    failure
      ? `the unchanged code fails seed ${failure.seed}: ${failure.failure}`
      : `the unchanged code passes seeds 1 to ${seeds}`,
  );
  const failed = runsTests ? await tests.runAll([], testsOf(Object.keys(TESTS)), 'unchanged') : null;
  if (runsTests)
    console.log(failed ? `the unchanged code fails ${failed.file}: ${failed.test}` : 'the unchanged code passes the tests');
  const failures = [failure && `seed ${failure.seed}`, failed && `${failed.file}: ${failed.test}`].filter((each) => each);
  return failures.length > 0 ? failures.join(' and ') : null;
}

function describe(rows, baselineFailure, took) {
  const count = (which) => rows.filter(({ by }) => by === which).length;
  const table = rows.map(
    ({ id, what, breaks, killer, took: each }) => `| ${id} | ${what} | ${breaks} | ${killer ?? '**nothing**'} | ${each} |`,
  );
  return `# Planted bugs and what detects them

Written by \`SEEDS=${seeds} make mutants\` on commit ${commit()}, in ${took} s with ${workers} at a time. Results of earlier runs with identical code are
reused.

These are the ${rows.length} bugs in [test/mutants](../../../test/mutants/README.md), each tested alone. Each one runs through seeds 1 to ${seeds} of the simulator, with its own
protocol if it is a bug of one protocol; the table shows the first seed that fails. If no seed fails, the tests of the affected folders run. A failed
test counts only if it fails again when run alone. No assertion of the simulator was written for a specific bug. The unchanged code ${
    baselineFailure ? `FAILS ${baselineFailure}` : 'passes the same seeds and tests'
  }.

**${count('seed') + count('test')} of ${rows.length} detected: ${count('seed')} by seeds, ${count('test')} by tests${count(null) > 0 ? `; ${count(null)} NOT DETECTED` : ''}.**

| id | planted bug | breaks | detected by | s |
|---|---|---|---|---|
${table.join('\n')}
`;
}

const startedMs = Date.now();
await mkdir(work, { recursive: true });
const told = await descriptions('M');
const mutants = await listOfMutants();
const tests = new TestTrial(work, known, await digestOfSources());
const baselineFailure = await testUnchanged(mutants, tests);
const rows = await testAll(mutants, tests, told);
if (process.env.REPORT) await writeFile(process.env.REPORT, describe(rows, baselineFailure, seconds(startedMs)));
const survivors = rows.filter(({ killer }) => !killer).map(({ id }) => id);
const bySeeds = rows.filter(({ by }) => by === 'seed').length;
console.log(
  `${rows.length - survivors.length} of ${rows.length} detected, ${bySeeds} of them by seeds` +
    `${survivors.length > 0 ? `; not detected: ${survivors.join(' ')}` : ''}`,
);
const isTooFew = bySeeds < Math.min(BY_SEEDS_MIN, rows.length) && !process.env.ONLY;
process.exitCode = survivors.length > 0 || baselineFailure || isTooFew ? 1 : 0;
