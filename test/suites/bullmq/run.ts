/**
 * Runs BullMQ's own tests while the leader is killed again and again. The tests don't expect an outage, so those that
 * fail run again without kills. Each must pass on three members, except for SPEED_TESTS, which may pass on one instead.
 * Then a single Valkey gets the same tests and kills as a control, unless CONTROL=no. Its failures are reported, but excuse none of ours.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startControl, startServer } from '../servers.ts';
import { ServiceAddress } from '../../support/service-address.ts';
import type { Server } from '../servers.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

interface Result {
  readonly id: string;
  readonly file: string;
  readonly name: string;
  readonly state: 'passed' | 'failed' | 'skipped' | 'pending';
  readonly error: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** From a kill until the process is ready again. */
interface Outage {
  readonly startMs: number;
  readonly endMs: number;
}

/** prepare.sh copies the tests here. */
const suite = resolve('node_modules/.cache/bullmq-suite/bullmq');
const killSeconds = countOf('KILL_SECONDS', 15, 0);
const only = process.env['ONLY'] ? process.env['ONLY'].split(',') : [];
const VITEST = '../node_modules/vitest/vitest.mjs';
/** Some tests connect to this port, whatever REDIS_PORT says. */
const PORT = 6379;
/** Many tests have time limits that a busy machine can exceed. */
const REPEATS = 2;
/** They need a script to be answered within a few milliseconds. Three members that share two slow cores with the tests take about 9. */
const SPEED_TESTS: ReadonlySet<string> = new Set([
  // Two workers fetch 50 jobs in 250 ms.
  'Delayed jobs should process delayed jobs with several workers respecting delay',
  // 10 jobs are added and completed in 150 ms.
  'Rate Limiter when setting rate limit globally when rate limit is removed should execute jobs without rate limit',
  // 400 jobs are completed in 5 s, of which 3.7 s are waits.
  'Rate Limiter when there are more added jobs than max limiter processes jobs as max limiter from the beginning',
  // A worker fetches 57 jobs, one after the other, before the first locks expire after 250 ms.
  'workers (redis-only) keeps locks for all the jobs that are processed concurrently',
]);
/** The member is new, and slow until V8 has compiled its code. */
const TRIES_ON_ONE_MEMBER = 4;

const outages: Outage[] = [];

export async function main(run: Run): Promise<void> {
  await run.prepare('test/suites/bullmq/prepare.sh');
  copyFileSync('test/suites/bullmq/reporter.mjs', join(suite, 'reporter.mjs'));
  const listed = await run.prepare(process.execPath, [VITEST, 'list', '--filesOnly', ...only], suite);
  const files = listed.map((path) => basename(path)).sort();
  const failed = await testServer(run, await startServer(run, false), files);
  const slow = failed.filter(({ name }) => SPEED_TESTS.has(name));
  const failures = failed.length - slow.length + (await testOneMember(run, slow)).length;
  if (failures > 0) run.fail(`${failures} tests`);
  if (process.env['CONTROL'] === 'no') return;
  run.report('## Valkey as a control');
  await testServer(run, await startControl(run), files);
}

/** Returns the tests that failed on every try. */
async function testServer(run: Run, server: Server, files: readonly string[]): Promise<readonly Result[]> {
  const service = await ServiceAddress.open(server.ports, PORT);
  run.defer(() => service.close());
  outages.length = 0;
  const results = await withKills(server, runFiles(files));
  const count = (state: Result['state']): number => results.filter((each) => each.state === state).length;
  const failed = results.filter(({ state }) => state !== 'passed' && state !== 'skipped');
  const { version } = JSON.parse(readFileSync(join(suite, 'package.json'), 'utf8')) as { version: string };
  run.report(
    `BullMQ ${version}, ${outages.length} kills: ${count('passed')} tests passed, ${failed.length} failed, ${count('skipped')} skipped`,
  );
  run.report(
    `${results.filter(ranDuringOutage).length} tests ran during a kill, and ${failed.filter(ranDuringOutage).length} of them failed`,
  );
  show(run, failed);
  return repeat(run, failed, 'again without kills', REPEATS).finally(() => service.close());
}

/** Returns the tests that failed on every try. */
async function testOneMember(run: Run, tests: readonly Result[]): Promise<readonly Result[]> {
  if (tests.length === 0) return [];
  const service = await ServiceAddress.open((await startServer(run, false, 1)).ports, PORT);
  run.defer(() => service.close());
  return repeat(run, tests, 'again on one member', TRIES_ON_ONE_MEMBER).finally(() => service.close());
}

/** Returns the tests that failed on every try. */
async function repeat(run: Run, tests: readonly Result[], label: string, tries: number): Promise<readonly Result[]> {
  if (tests.length === 0 || tries === 0) return tests;
  const results: Result[] = [];
  for (const file of new Set(tests.map((test) => test.file))) {
    const wanted = tests.filter((test) => test.file === file);
    results.push(...(await runTests(file, wanted)));
  }
  const failed = results.filter(({ state }) => state !== 'passed');
  run.report(`${label}: ${results.length - failed.length} passed, ${failed.length} failed`);
  show(run, failed);
  return repeat(run, failed, label, tries - 1);
}

function ranDuringOutage({ startMs, endMs }: Result): boolean {
  return outages.some((outage) => startMs < outage.endMs && outage.startMs < endMs);
}

function show(run: Run, failed: readonly Result[]): void {
  for (const each of failed)
    run.report(`- ${each.file}: ${each.name}${ranDuringOutage(each) ? ' (during a kill)' : ''}: ${each.error}`);
}

async function withKills<Value>(server: Server, work: Promise<Value>): Promise<Value> {
  const ended = work.then(() => true);
  while (killSeconds > 0 && !(await Promise.race([ended, sleep(killSeconds * 1000, false, { ref: false })]))) {
    const startMs = Date.now();
    await server.kill();
    outages.push({ startMs, endMs: Date.now() });
  }
  return work;
}

async function runFiles(files: readonly string[]): Promise<readonly Result[]> {
  const results: Result[] = [];
  for (const file of files) {
    const ofFile = await runTests(file, null);
    console.log(`${file}: ${ofFile.filter(({ state }) => state === 'passed').length} of ${ofFile.length} passed`);
    results.push(...ofFile);
  }
  return results;
}

/**
 * After a failure, the remaining tests run in a new process. The tests of a file share a connection, and while a test fakes the timers,
 * the client can't reconnect. All later tests would then time out, with Redis too.
 *
 * @param wanted null for all tests of the file
 */
async function runTests(file: string, wanted: readonly Result[] | null): Promise<readonly Result[]> {
  const names = wanted?.map(({ name }) => name.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  const all = await runVitest([`tests/${file}`, ...(names ? ['--testNamePattern', `^(${names.join('|')})$`] : [])]);
  if (all.length === 0) throw new Error(`failed to load ${file}; run Vitest in ${suite} to see why`);
  const results = all.filter(({ id }) => wanted?.some((test) => test.id === id) ?? true);
  const pending = results.filter(({ state }) => state === 'pending');
  if (pending.length === 0 || pending.length === results.length) return results;
  return [...results.filter(({ state }) => state !== 'pending'), ...(await runTests(file, pending))];
}

async function runVitest(words: readonly string[]): Promise<readonly Result[]> {
  const file = join(suite, `results-${process.pid}.json`);
  const env = { ...process.env, RESULTS: file, REDIS_PORT: String(PORT) };
  const child = spawn(process.execPath, [VITEST, 'run', '--bail=1', '--reporter=./reporter.mjs', ...words], {
    cwd: suite,
    env,
    stdio: 'ignore',
  });
  await once(child, 'exit');
  const results = JSON.parse(readFileSync(file, 'utf8')) as readonly Result[];
  rmSync(file);
  return results;
}
