/**
 * Runs Redis' own tests, unchanged, against three members on loopback. REDIS_SOURCE is your folder with the source of Redis 7.2.6, and
 * skipped.txt lists the tests that can't pass. JOBS divides the tests among several clusters, whose ports start at QUORATE_LOCAL_PORT.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { PAGE_BYTES } from '../../../src/storage/pages/layout.ts';
import { chosen, countOf, PROGRAM, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

/** The other files test what only a Redis server has, such as its buffers, eviction, replication and modules. */
const UNITS = [
  ...'string incr hash list list-2 list-3 set zset stream stream-cgroups'.split(' ').map((type) => `type/${type}`),
  ...'bitfield bitops sort expire keyspace scan multi scripting functions pubsub pubsubshard protocol quit slowlog'.split(' '),
  ...'info-command introspection introspection-2 other geo hyperloglog'.split(' '),
];
const TAGS = '-needs:debug -needs:repl -needs:save -needs:config-maxmemory -needs:pfdebug';
const { REDIS_SOURCE = '', TEST, STRESS, CACHE_PAGES } = process.env;

export async function main(run: Run): Promise<void> {
  if (!REDIS_SOURCE || !existsSync(join(REDIS_SOURCE, 'runtest')))
    throw new UsageError(`REDIS_SOURCE must name a folder with the source of Redis 7.2.6 (got ${REDIS_SOURCE || 'nothing'})`);
  if (spawnSync('tclsh', { input: '' }).error) throw new UsageError('tclsh is needed: install the package tcl');
  const header = join(REDIS_SOURCE, 'src/version.h');
  const version =
    (existsSync(header) && /REDIS_VERSION "(.+)"/.exec(readFileSync(header, 'utf8'))?.[1]) || 'of an unknown version';
  const units = chosen(UNITS);
  const jobs = Math.min(countOf('JOBS', 1), units.length);
  const firstPort = countOf('QUORATE_LOCAL_PORT', 17_100);
  const shares = Array.from({ length: jobs }, (_, job) => units.filter((_unit, at) => at % jobs === job));
  const lines = (await Promise.all(shares.map((share, job) => runUnits(run, share, firstPort + 100 * job)))).flat();
  const tagged = (tags: string): readonly string[] => lines.filter((line) => new RegExp(`^\\[(${tags})\\]`).test(line));
  const failed = tagged('err|exception|TIMEOUT');
  if (failed.length > 0) run.report(failed.map((line) => `- ${line}`).join('\n'));
  run.report(
    `Redis ${version}: ${tagged('ok').length} passed, ${failed.length} failed, ${tagged('skip').length} skipped by name, ${tagged('ignore').length} left out by tag.`,
  );
}

/** Prints and returns the output of Redis' test runner. */
async function runUnits(run: Run, units: readonly string[], port: number): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-redis-suite-'));
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  // The tests write into their own folder.
  for (const name of ['tests', 'runtest']) cpSync(join(REDIS_SOURCE, name), join(folder, name), { recursive: true });
  await startMembers(run, join(folder, 'members'), port);
  const words = [
    ...['--host', '127.0.0.1', '--port', String(port + 10), '--baseport', String(port + 99)],
    ...['--skipfile', join(import.meta.dirname, 'skipped.txt'), '--ignore-encoding', '--ignore-digest', '--tags', TAGS],
    ...(STRESS === 'no' ? ['--skipfile', join(import.meta.dirname, 'stress.txt')] : []),
    ...units.flatMap((unit) => ['--single', `unit/${unit}`]),
    ...(TEST ? ['--only', TEST] : []),
  ];
  const env = { ...process.env, TERM: 'dumb' };
  const child = spawn('./runtest', words, { cwd: folder, env, stdio: ['ignore', 'pipe', 'inherit'], signal: run.signal });
  const lines: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => {
    console.log(line);
    lines.push(line);
  });
  await once(child, 'close');
  if (child.exitCode !== 0) run.fail(`one of ${units.join(', ')}`);
  return lines;
}

async function startMembers(run: Run, folder: string, port: number): Promise<void> {
  const settings = { QUORATE_PROGRAM: resolve(PROGRAM), QUORATE_LOCAL_PORT: String(port), QUORATE_LOCAL_PASSWORD: 'no' };
  const cache = CACHE_PAGES ? { QUORATE_LOCAL_CACHE_BYTES: String(countOf('CACHE_PAGES', 0) * PAGE_BYTES) } : {};
  const env = { ...process.env, ...settings, ...cache };
  const child = spawn('examples/local-three.sh', [folder], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  run.defer(async () => {
    child.kill();
    await exited;
  });
  for await (const line of createInterface({ input: child.stdout })) if (line.startsWith('three members are running')) return;
  throw new Error(`the members on the ports from ${port} did not start`);
}
