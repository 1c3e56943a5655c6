/**
 * Two clients mount a JuiceFS volume whose metadata and content are in Quorate. Runs a POSIX test suite, compares the speed with that of
 * Redis, and kills leaders while both clients write.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { mkdir, open, readFile, rename, stat, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import { S3_KEYS } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

/** tools.sh installs the one and checks the other. */
const [juicefs, suite] = [
  resolve('node_modules/.cache/python-redis/bin/juicefs'),
  resolve(process.env['PJDFSTEST_SOURCE'] ?? ''),
];
/** Folders of the POSIX suite. */
const only = process.env['ONLY'] || '';
const KILLS = 3;
const FILE_BYTES = 100_000;
const FILES = 100;
const WORKERS = 8;
const ROUNDS = 5;

const folder = mkdtempSync(join(tmpdir(), 'quorate-juicefs-'));
const rows: Row[] = [];
const problems: string[] = [];

function report(what: string, result: string, isGood = true): void {
  console.log(`${what}: ${result}`);
  rows.push([what, result]);
  if (!isGood) problems.push(what);
}

export async function main(run: Run): Promise<void> {
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  await run.prepare('test/suites/juicefs/tools.sh');
  const redis = await startRedisServer(['--appendonly', 'yes', '--appendfsync', 'always']);
  run.defer(() => redis.stop());
  const cluster = await LocalCluster.create({ program: PROGRAM, interfaces: ['s3'] });
  run.defer(() => cluster.stop());
  const port = await openService(
    run,
    cluster.members.map(({ clientPort }) => clientPort),
  );
  const s3Port = await openService(
    run,
    cluster.members.map((member) => member.s3Port),
  );

  const onRedis = await format('redis', redis.port, 'file', `${join(folder, 'redis-data')}/`);
  const onQuorate = await format('quorate', port, 's3', `http://127.0.0.1:${s3Port}/files`);
  const reference = await mount(run, onRedis, 'redis');
  const first = await mount(run, onQuorate, 'first');
  const second = await mount(run, onQuorate, 'second');

  await compareSpeed(run, cluster, reference);
  await surviveKills(cluster, first, second);
  const check = await execute(juicefs, ['fsck', onQuorate]);
  report('`juicefs fsck` afterwards', check.code === 0 ? 'no errors' : check.output.slice(-1000), check.code === 0);
  await comparePosix(first, reference);
  run.report(table(['check', 'result'], rows));
  for (const problem of problems) run.fail(problem);
}

function addressOf(port: number): string {
  return `redis://127.0.0.1:${port}/1`;
}

/** One port in front of these. */
async function openService(run: Run, ports: readonly number[]): Promise<number> {
  const service = new Worker(new URL('service.ts', import.meta.url), { workerData: ports, execArgv: [] });
  run.defer(() => service.terminate());
  return ((await once(service, 'message')) as [number])[0];
}

/** Creates a volume, and returns its address. */
async function format(name: string, port: number, storage: string, bucket: string): Promise<string> {
  const address = addressOf(port);
  const options = ['--storage', storage, '--bucket', bucket, '--trash-days', '0'];
  const { code, output } = await execute(juicefs, ['format', ...options, address, name]);
  if (code !== 0) throw new Error(output);
  return address;
}

async function mount(run: Run, address: string, name: string): Promise<string> {
  const target = join(folder, name);
  mkdirSync(target);
  const options = ['--cache-dir', 'memory', '--cache-size', '64', '--backup-meta', '0', '--no-usage-report'];
  const child = spawn(juicefs, ['mount', ...options, address, target], { env: environment(), stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  run.defer(async () => {
    await execute(juicefs, ['umount', '--force', target]);
    await ended;
  });
  // The root folder of a volume always has the inode 1.
  await eventually(`${name} is mounted`, async () => (await stat(target)).ino === 1);
  return target;
}

function environment(): NodeJS.ProcessEnv {
  const keys = { AWS_ACCESS_KEY_ID: S3_KEYS.accessKeyId, AWS_SECRET_ACCESS_KEY: S3_KEYS.secretAccessKey };
  return { ...process.env, META_PASSWORD: PASSWORD, ...keys };
}

async function execute(
  command: string,
  words: readonly string[],
  cwd = '.',
): Promise<{ readonly code: number; readonly output: string }> {
  const settings = { env: environment(), cwd, maxBuffer: 1 << 26 };
  try {
    const { stdout, stderr } = await promisify(execFile)(command, words, settings);
    return { code: 0, output: stdout + stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as { readonly code: number; readonly stdout: string; readonly stderr: string };
    return { code, output: stdout + stderr };
  }
}

/** Runs the suite on Quorate, then whatever failed on Redis too, where it must fail in the same way. */
async function comparePosix(onQuorate: string, onRedis: string): Promise<void> {
  const tests = only.split(',').map((each) => join(suite, 'tests', each));
  const { total, failures } = await posix(onQuorate, tests);
  const same = failures.size === 0 ? failures : (await posix(onRedis, [...failures.keys()])).failures;
  const others = [...failures].filter(([file, numbers]) => same.get(file) !== numbers);
  const failed = [...failures.keys()].map((file) => `${basename(dirname(file))}/${basename(file)}`);
  const known = failures.size === 0 ? 'all passed' : `failed on both: ${failed.join('; ')}`;
  const result = others.length === 0 ? known : `failed only on Quorate: ${others.map((each) => each.join(': ')).join('; ')}`;
  report(only ? `pjdfstest: only ${only.replaceAll(',', ', ')}` : 'pjdfstest', `${total} tests; ${result}`, others.length === 0);
}

/** The failed tests of each file. */
async function posix(
  target: string,
  tests: readonly string[],
): Promise<{ readonly total: number; readonly failures: ReadonlyMap<string, string> }> {
  const cwd = join(target, 'posix');
  await mkdir(cwd, { recursive: true });
  const { output } = await execute('prove', ['--jobs', '8', '--recurse', ...tests], cwd);
  const total = Number(/^Files=\d+, Tests=(\d+)/m.exec(output)?.[1] ?? 0);
  if (total === 0) throw new Error(output);
  const failures = [...output.matchAll(/^(\/\S+)\s+\(Wstat: .*\)\n((?: {2}.*\n)*)/gm)];
  return {
    total,
    failures: new Map(failures.map(([, file = '', numbers = '']) => [file, numbers.trim().replaceAll(/\s+/g, ' ')])),
  };
}

/**
 * Like Redis, the members are reached without a proxy. The systems take turns, and the best round of each counts, so that neither
 * pays for the compiler's warm-up or for other work on the machine.
 */
async function compareSpeed(run: Run, cluster: LocalCluster, reference: string): Promise<void> {
  const leader = await cluster.leader();
  const follower = present(
    cluster.members.find((member) => member !== leader),
    'a cluster has followers',
  );
  const targets = [reference];
  for (const { name, clientPort } of [leader, follower]) targets.push(await mount(run, addressOf(clientPort), name));
  const best = targets.map(() => new Map<string, number>());
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [at, target] of targets.entries())
      for (const [name, each] of Object.entries(await speed(target)))
        best[at]!.set(name, Math.max(each, best[at]!.get(name) ?? 0));
  const [expected, ...measured] = best;
  report('Operations per second with Redis', [...expected!].map(([name, each]) => `${name} ${Math.round(each)}`).join(', '));
  for (const [at, role] of ['the leader', 'a follower'].entries()) {
    const ratios = [...measured[at]!].map(([name, each]) => `${name} ${(each / expected!.get(name)!).toFixed(2)}`);
    report(`Relative to Redis, connected to ${role}`, ratios.join(', '));
  }
}

/** Operations per second with eight workers. */
async function speed(target: string): Promise<Readonly<Record<string, number>>> {
  const steps: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
    create: async (path) => (await open(path, 'wx')).close(),
    // The name is unknown to the kernel, so the client has to look it up.
    lookup: (path) => stat(`${path}-missing`).catch(() => undefined),
    rename: (path) => rename(path, `${path}-renamed`),
    unlink: (path) => unlink(`${path}-renamed`),
  };
  const results: Record<string, number> = {};
  for (const [name, step] of Object.entries(steps)) {
    const startedMs = performance.now();
    const work = async (worker: number): Promise<void> => {
      for (let file = worker; file < FILES; file += WORKERS) await step(join(target, `speed-${file}`));
    };
    await Promise.all(Array.from({ length: WORKERS }, (_, worker) => work(worker)));
    results[name] = (FILES * 1000) / (performance.now() - startedMs);
  }
  return results;
}

/**
 * Both clients write files and compete for new names while the leader is killed. Every file whose `fsync` succeeded must be complete when
 * the other client reads it, and no name may be created twice.
 */
async function surviveKills(cluster: LocalCluster, first: string, second: string): Promise<void> {
  const clients = [first, second];
  const kept: { readonly path: string; readonly reader: string; readonly byte: number }[] = [];
  const errors = new Map<string, number>();
  let [names, twice, isOver] = [0, 0, false];
  const failed = (error: unknown): void => {
    const code = String((error as NodeJS.ErrnoException).code);
    errors.set(code, (errors.get(code) ?? 0) + 1);
  };
  const write = async (writer: string, reader: string): Promise<void> => {
    for (let number = 0; !isOver; number += 1) {
      const [path, byte] = [`${basename(writer)}-${number}`, number % 256];
      try {
        const file = await open(join(writer, path), 'wx');
        try {
          await file.writeFile(Buffer.alloc(FILE_BYTES, byte));
          await file.sync();
        } finally {
          await file.close();
        }
        kept.push({ path, reader, byte });
      } catch (error) {
        failed(error);
      }
    }
  };
  const compete = async (): Promise<void> => {
    for (; !isOver; names += 1) {
      const create = async (client: string): Promise<void> => (await open(join(client, `name-${names}`), 'wx')).close();
      const results = await Promise.allSettled(clients.map(create));
      if (results.every(({ status }) => status === 'fulfilled')) twice += 1;
      for (const each of results)
        if (each.status === 'rejected' && (each.reason as NodeJS.ErrnoException).code !== 'EEXIST') failed(each.reason);
    }
  };
  const all = [write(first, second), write(second, first), compete()];
  for (let kill = 0; kill < KILLS; kill += 1) {
    const before = kept.length;
    await eventually('both clients write', () => kept.length > before + 20);
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await sleep(500);
    await cluster.start(leader);
    await eventually('all members are ready', async () =>
      (await Promise.all(cluster.members.map((member) => cluster.status(member)))).every((status) => status?.ready),
    );
  }
  isOver = true;
  await Promise.all(all);
  const isComplete = await Promise.all(
    kept.map(async ({ path, reader, byte }) => {
      const content = await readFile(join(reader, path)).catch(() => null);
      return content?.equals(Buffer.alloc(FILE_BYTES, byte)) ?? false;
    }),
  );
  const lost = isComplete.filter((each) => !each).length;
  report(
    `Files with a successful \`fsync\` during ${KILLS} leader kills`,
    `${kept.length}, of which ${lost} are incomplete`,
    lost === 0,
  );
  report('Names for which both clients competed', `${names}, of which ${twice} were created twice`, twice === 0);
  report('Errors that applications got', [...errors].map(([code, count]) => `${count} × ${code}`).join(', ') || 'none');
}
