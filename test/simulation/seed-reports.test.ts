import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { planReport, seedReports, SimulationEnded } from './seed-reports.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-reports-'));
});
afterEach(async () => rm(folder, { recursive: true, force: true }));

/** Replaces the simulator: prints its process id and the report of one seed. */
const simulator = async (then: string): Promise<void> =>
  writeFile(
    join(folder, 'run.mjs'),
    `import { writeFileSync } from 'node:fs';
writeFileSync(process.argv[2] + '/pid', String(process.pid));
console.log(JSON.stringify({ seed: 7, failure: null }));
${then}`,
  );

async function seedsOf(silenceMsMax: number | null): Promise<{ seeds: number[]; error: unknown }> {
  const seeds: number[] = [];
  try {
    for await (const { seed } of seedReports(folder, ['7', '1', 'quiet'], { silenceMsMax })) seeds.push(seed);
  } catch (error) {
    return { seeds, error };
  }
  return { seeds, error: null };
}

const isRunning = async (): Promise<boolean> => {
  try {
    return process.kill(Number(await readFile(join(folder, 'pid'), 'utf8')), 0);
  } catch {
    return false;
  }
};

test('the reports of a process are returned, followed by its failure', async () => {
  await simulator('process.exit(3);');
  expect(await seedsOf(null)).toEqual({ seeds: [7], error: new SimulationEnded('the process exited with 3') });
});

test('a process that hangs is killed', async () => {
  await writeFile(join(folder, 'run.mjs'), 'setInterval(() => undefined, 1000);');
  expect(await seedsOf(100)).toEqual({ seeds: [], error: new SimulationEnded('did not finish within 0.1 s') });
});

test('a process that hangs is killed even if its threads compete for the cores', async () => {
  const threads = `for (let left = 2 * availableParallelism(); left > 0; left -= 1) new Worker('for (;;);', { eval: true });`;
  const imports = "import { availableParallelism } from 'node:os'; import { Worker } from 'node:worker_threads';";
  await writeFile(join(folder, 'run.mjs'), `${imports} ${threads} setTimeout(process.exit, 20_000);`);
  expect(await seedsOf(500)).toEqual({ seeds: [], error: new SimulationEnded('did not finish within 0.5 s') });
});

test('if the process is killed from outside, the seed does not count as failed', async () => {
  await simulator("process.kill(process.pid, 'SIGKILL');");
  const { error } = await seedsOf(null);
  expect(error).not.toBeInstanceOf(SimulationEnded);
  expect(String(error)).toContain('SIGKILL');
});

test('the process is killed when the caller stops reading', async () => {
  await simulator('setInterval(() => undefined, 1000);');
  expect(await planReport(folder, 'a.json', 60_000)).toEqual({ seed: 7, failure: null });
  expect(await isRunning()).toBe(false);
});

test('a process without a report is an error', async () => {
  await writeFile(join(folder, 'run.mjs'), '');
  await expect(planReport(folder, 'a.json', 60_000)).rejects.toThrow('a.json');
});
