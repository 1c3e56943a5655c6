/**
 * `quorate-dev` without a terminal: a cluster starts, survives chaos or a whole session, and leaves nothing behind when it stops.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { EXIT_NOT_FOUND } from '../../../src/system/command.ts';
import type { StorageCluster } from '../../../src/api/storage-cluster.ts';
import { isAlive, runningDevcluster } from '../../../src/devcluster/session/record.ts';
import type { DevclusterRecord } from '../../../src/devcluster/session/record.ts';
import type { ChaosResult } from '../../../src/devcluster/session/chaos.ts';
import type { SceneChange, ChangeEvent } from '../../../src/devcluster/live-view/happenings.ts';
import { present } from '../../../src/base/assert.ts';
import { buildProgram, devProgramOf } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import type { ProgramRun } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

const START_MS = 90_000;

let program: string;
let devProgram: string;
/** Holds everything the programs write, so that other devclusters on this machine don't interfere and leftovers are visible. */
let folder: string;
let children: ChildProcess[];
beforeAll(() => {
  program = buildProgram();
  devProgram = devProgramOf(program);
});
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-dev-test-'));
  children = [];
});
afterEach(async () => {
  // Kills only what a failed test left running. The program's own supervisor then stops its pods.
  const left = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  for (const child of left) child.kill('SIGKILL');
  await eventually('nothing holds the folder', () => !children.some(({ pid = 0 }) => isAlive(pid)));
  rmSync(folder, { recursive: true, force: true });
});

interface Running {
  readonly child: ChildProcess;
  readonly said: () => readonly SceneChange[];
  readonly errors: () => string;
  readonly ended: Promise<number | null>;
}

/** Without kubectl in the PATH, `quorate-dev kubectl` must use its built-in implementation. */
function environment(): Readonly<Record<string, string>> {
  return { PATH: '', TMPDIR: folder, HOME: folder };
}

function start(words: readonly string[]): Running {
  const child = spawn(process.execPath, [devProgram, ...words], { env: environment(), stdio: ['ignore', 'pipe', 'pipe'] });
  children.push(child);
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const ended = new Promise<number | null>((resolve) => child.once('close', (code) => resolve(code)));
  const said = () =>
    out
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as SceneChange);
  return { child, said, errors: () => err, ended };
}

const run = (...words: readonly string[]): Promise<ProgramRun> => runProgram(program, words, '', environment());
const runDev = (...words: readonly string[]): Promise<ProgramRun> => runProgram(devProgram, words, '', environment());

function isReady(said: readonly SceneChange[], ready: string): boolean {
  return said.some(
    ({ event, values }) => event === 'cluster-changed' && values?.['phase'] === 'Ready' && values['ready'] === ready,
  );
}

async function untilReady({ said, errors, child }: Running): Promise<DevclusterRecord> {
  await eventually(
    'the cluster is ready',
    () => {
      if (child.exitCode !== null) throw new Error(`it exited: ${errors()}`);
      return isReady(said(), '3/3');
    },
    START_MS,
  );
  await eventually('a write is acknowledged', () => said().some(({ event }) => event === 'writes-started'), START_MS);
  return present(runningDevcluster({ TMPDIR: folder }), 'the devcluster has a record');
}

/** Process ids of the devcluster's pods. */
async function podProcesses(): Promise<readonly number[]> {
  const { code, out, err } = await runDev('kubectl', 'get', 'pods', '-A', '-o', 'json');
  expect({ code, err }).toEqual({ code: 0, err: '' });
  return [...out.matchAll(/"containerID": "process:\/\/(\d+)"/g)].map(([, pid]) => Number(pid));
}

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

async function expectNoLeftovers(pids: readonly number[], ports: readonly number[]): Promise<void> {
  await eventually('every process is gone', () => !pids.some(isAlive));
  await eventually('every file is gone', () => readdirSync(folder).length === 0);
  for (const port of ports) expect([port, await isOpen(port)]).toEqual([port, false]);
}

/** Waits until the existing greeting can be read, without other output. Retries while an election rejects the read. */
async function untilGreeted(cli: (...words: readonly string[]) => Promise<ProgramRun>): Promise<void> {
  let last: ProgramRun | null = null;
  const isRead = async (): Promise<boolean> => (last = await cli('GET', 'greeting')).code === 0;
  await eventually('the greeting is read', isRead, START_MS);
  expect(last).toEqual({ code: 0, out: 'hello\n', err: '' });
}

function apiPortOf({ kubeconfig }: DevclusterRecord): number {
  return Number(/"server": "https:\/\/127\.0\.0\.1:(\d+)"/.exec(readFileSync(kubeconfig, 'utf8'))?.[1]);
}

test('the cluster accepts writes after its leader is killed, and leaves nothing behind on SIGTERM', async () => {
  const dev = start(['--port', '0', '-o', 'json']);
  const record = await untilReady(dev);
  const ports = [record.clientPort, apiPortOf(record)];
  const pids = await podProcesses();
  expect(pids).toHaveLength(4);
  expect(pids.every(isAlive)).toBe(true);

  const password = readFileSync(join(record.kubeconfig, '..', 'password'), 'utf8');
  const cli = (...words: readonly string[]) => run('cli', '-p', String(record.clientPort), '-a', password, ...words);
  expect(await cli('SET', 'greeting', 'hello')).toEqual({ code: 0, out: 'OK\n', err: '' });

  const consoleLink = () => dev.said().find(({ about }) => about === 'console')?.text;
  await eventually('it prints the link of the console', () => consoleLink() !== undefined);
  const [address, key] = consoleLink()!.split('#key=');
  const listed = await fetch(`${address!}api/clusters`, {
    headers: { authorization: `Bearer ${key!}`, 'x-quorate-console': '1' },
  });
  expect(await listed.json()).toMatchObject({ clusters: [{ name: 'orders' }] });

  const chaos = await runDev('chaos', '--targets', 'leader', '--interval', '3', '--duration', '8', '--seed', '1', '-o', 'json');
  const { result } = JSON.parse(chaos.out.trim().split('\n').at(-1) ?? '') as { readonly result: ChaosResult };
  expect({ code: chaos.code, err: chaos.err }).toEqual({ code: 0, err: '' });
  expect(result).toMatchObject({ seed: 1, lost: 0, duplicates: 0, readBack: true });
  expect(result.kills.leader).toBeGreaterThanOrEqual(1);
  expect(result.acknowledged).toBeGreaterThan(10);
  await untilGreeted(cli);

  const nodes = await runDev('chaos', ...'--targets node --outage 2 --interval 3 --duration 4 --seed 1 -o json'.split(' '));
  expect({ code: nodes.code, err: nodes.err }).toEqual({ code: 0, err: '' });
  const outage = (JSON.parse(nodes.out.trim().split('\n').at(-1) ?? '') as { readonly result: ChaosResult }).result;
  expect(outage).toMatchObject({ kills: { member: 0, leader: 0, node: 1 }, lost: 0, duplicates: 0, readBack: true });
  const faults = nodes.out.split('\n').flatMap((line) => /"event":"(fault-\w+)"/.exec(line)?.[1] ?? []);
  expect(faults).toEqual(['fault-injected', 'fault-ended']);
  await untilGreeted(cli);
  expect(await runDev('kubectl', 'get', 'stc', '-o', 'name')).toMatchObject({
    code: 0,
    out: 'storagecluster.quorate.io/orders\n',
  });

  const last = await podProcesses();
  // A terminal and make may both forward Ctrl-C, so the program can receive two signals.
  dev.child.kill('SIGTERM');
  dev.child.kill('SIGINT');
  expect(await dev.ended).toBe(0);
  expect(dev.errors()).toBe('');
  expect(dev.said().filter(({ event }) => event === 'writes-lost')).toEqual([]);
  await expectNoLeftovers([...pids, ...last], ports);
});

test('after SIGKILL, no process survives, and the next start removes the remaining files', async () => {
  const dev = start(['--port', '0', '-o', 'json', '--members', '1', '--no-writer']);
  await eventually('its pods run', () => isReady(dev.said(), '1/1'), START_MS);
  const record = present(runningDevcluster({ TMPDIR: folder }), 'the devcluster has a record');
  const ports = [record.clientPort, apiPortOf(record)];
  const pids = await podProcesses();
  expect(pids).toHaveLength(2);
  dev.child.kill('SIGKILL');
  await dev.ended;
  await eventually('every process is gone', () => !pids.some(isAlive));
  for (const port of ports) expect(await isOpen(port)).toBe(false);
  expect((await runDev('kubectl', 'get', 'pods')).code).toBe(EXIT_NOT_FOUND);

  const again = start(['--port', '0', '-o', 'json', '--members', '1', '--no-writer']);
  await eventually('it starts', () => again.said().some(({ event }) => event === 'start-step'), START_MS);
  again.child.kill('SIGINT');
  expect(await again.ended).toBe(0);
  await expectNoLeftovers(pids, ports);
});

test('with --data, the next start resumes with the same members and data', async () => {
  const data = mkdtempSync(join(tmpdir(), 'quorate-dev-data-'));
  const words = ['--data', data, '--port', '0', '-o', 'json', '--no-writer'];
  const begin = async (
    ...more: string[]
  ): Promise<{
    readonly dev: Running;
    readonly cli: (...words: readonly string[]) => Promise<ProgramRun>;
  }> => {
    const dev = start([...words, ...more]);
    await eventually(
      'it is ready',
      () => {
        if (dev.child.exitCode !== null) throw new Error(`it exited: ${dev.errors()}`);
        return isReady(dev.said(), '1/1');
      },
      START_MS,
    );
    const record = present(runningDevcluster({ TMPDIR: folder }), 'the devcluster has a record');
    const password = join(record.kubeconfig, '..', 'password');
    await eventually('the password is written', () => existsSync(password), START_MS);
    const cli = (...given: readonly string[]) =>
      run('cli', '-p', String(record.clientPort), '-a', readFileSync(password, 'utf8'), ...given);
    await eventually('a member answers', async () => (await cli('PING')).out === 'PONG\n', START_MS);
    return { dev, cli };
  };
  const identity = async (): Promise<readonly (string | undefined)[]> => {
    const { out } = await runDev('kubectl', 'get', 'stc', 'orders', '-o', 'json');
    const { metadata, spec, status } = JSON.parse(out) as StorageCluster & { readonly metadata: { readonly uid: string } };
    return [metadata.uid, ...(status?.members ?? []).map(({ memberId }) => memberId), String(spec.replicas)];
  };
  try {
    const first = await begin('--members', '1');
    expect(await first.cli('SET', 'greeting', 'hello')).toEqual({ code: 0, out: 'OK\n', err: '' });
    await eventually('its status names the member', async () => (await identity()).length === 3, START_MS);
    const before = await identity();
    first.dev.child.kill('SIGTERM');
    expect({ code: await first.dev.ended, errors: first.dev.errors() }).toEqual({ code: 0, errors: '' });
    // Only the folder given on the command line remains.
    expect(readdirSync(folder)).toEqual([]);

    const second = await begin();
    await untilGreeted(second.cli);
    expect(await identity()).toEqual(before);
    second.dev.child.kill('SIGTERM');
    expect({ code: await second.dev.ended, errors: second.dev.errors() }).toEqual({ code: 0, errors: '' });
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
});

test('--once runs the session of the README without losing a write, and leaves nothing behind', async () => {
  const dev = start(['--once', '--port', '0', '-o', 'json']);
  const valuesOf = (wanted: ChangeEvent, name: string): readonly unknown[] =>
    dev.said().flatMap(({ event, values }) => (event === wanted ? [values?.[name]] : []));
  const until = (what: string, holds: () => boolean): Promise<void> =>
    eventually(
      what,
      () => {
        if (dev.child.exitCode !== null) throw new Error(`it exited: ${JSON.stringify(dev.said())}\n${dev.errors()}`);
        return holds();
      },
      START_MS,
    );
  await until('the cluster is ready', () => dev.said().some(({ event }) => event === 'ready'));
  const record = present(runningDevcluster({ TMPDIR: folder }), 'the devcluster has a record');
  const ports = [record.clientPort, apiPortOf(record)];
  const first = await podProcesses();
  // The sixth command restarts the members. Each command has its own deadline.
  for (let done = 1; done <= 6; done += 1)
    await until(`command ${done} is done`, () => valuesOf('command-done', 'outcome').length >= done);
  const last = await podProcesses();
  expect({ code: await dev.ended, errors: dev.errors() }).toEqual({ code: 0, errors: '' });

  expect(valuesOf('command-started', 'command')).toEqual([
    'quorate connect orders SET greeting hello',
    'quorate connect orders GET greeting',
    expect.stringMatching(/^kubectl delete pod orders-shard-0-[012] --grace-period=0 --force$/),
    'kubectl scale stc/orders --replicas=5',
    'kubectl scale stc/orders --replicas=3',
    'quorate restart orders --wait',
    'quorate connect orders GET greeting',
    'kubectl delete stc/orders',
  ]);
  expect(valuesOf('command-done', 'lost')).toEqual([0, 0, 0, 0, 0, 0, 0, 0]);
  const output = dev.said().filter(({ event }) => event === 'command-output');
  expect(output.filter(({ text }) => text === 'hello')).toHaveLength(2);
  await expectNoLeftovers([...first, ...last], ports);
});
