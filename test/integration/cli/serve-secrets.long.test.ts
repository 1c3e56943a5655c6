/** `quorate serve` shows its secrets neither to the network nor to other users. Other machines are further loopback addresses. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../src/api/node-status.ts';
import { memberAt } from '../../../src/tools/cli/backup/member-options.ts';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import { derivedPort } from '../../../src/tools/standalone/ports.ts';
import { buildRelease } from '../../releases/releases.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';

const SECRET = 'the secret of this cluster';
const MACHINES = [2, 3, 4];
const program = buildProgram();
const stores = new Map<number, ServedStore>();
let home: string;
let port: number;

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
  [port = 0] = await freePorts(1);
});
afterEach(async () => {
  await Promise.all([...stores.values()].map((store) => store.stop()));
  stores.clear();
  rmSync(home, { recursive: true, force: true });
});

const hostOf = (machine: number) => `127.0.0.${machine}`;
const urlOf = (machine: number, purpose: 'http' | 'discovery') => `http://${hostOf(machine)}:${derivedPort(port, purpose)}`;
const ask = (machine: number, ...words: string[]) => askStore({ host: hostOf(machine), port }, ...words);
const statusOf = async (machine: number) => (await (await fetch(`${urlOf(machine, 'http')}/status`)).json()) as NodeStatus;

async function start(machine: number, words: readonly string[] = [], file = program): Promise<ServedStore> {
  await stores.get(machine)?.stop();
  const place = ['--bind', hostOf(machine), '--port', String(port), '--dir', String(machine), '--memory', '512Mi'];
  const store = new ServedStore([process.execPath, file, 'serve', ...place, ...words], home, { QUORATE_SERVE_SECRET: SECRET });
  stores.set(machine, store);
  return store;
}

async function startAll(machines: readonly number[], words: readonly string[] = [], file = program): Promise<void> {
  for (const machine of machines)
    await (await start(machine, [...words, ...(machine === 2 ? [] : ['--join', `${hostOf(2)}:${port}`])], file)).ready();
}

async function untilMode(machines: readonly number[], mode: string): Promise<void> {
  for (const machine of machines)
    await eventually(
      `machine ${machine} has the mode ${mode}`,
      async () => (await statusOf(machine)).tls?.modes.members === mode,
    );
}

const callInPlainText = (machine: number) =>
  fetch(`${urlOf(machine, 'discovery')}/members`, { method: 'POST' }).then(
    ({ status }) => status,
    () => 'closed',
  );

test('new machines require TLS, and a tool can verify them', async () => {
  await startAll([2, 3]);
  await untilMode([2, 3], 'Require');
  expect([await ask(3, 'SET', 'key', 'value'), await ask(2, 'GET', 'key')]).toEqual(['OK', 'value']);
  expect(await callInPlainText(2)).toBe('closed');
  const addresses = [2, 3].map((machine) => `${hostOf(machine)}:${derivedPort(port, 'http')}`);
  const files = { 'token-file': '3/cluster-secret', cacert: '3/cluster-tls/ca.crt', out: 'saved' };
  const flags = Object.entries(files).flatMap(([name, file]) => [`--${name}`, join(home, file)]);
  expect(await runProgram(program, ['snapshot', 'save', '--address', ...addresses, ...flags])).toMatchObject({ code: 0 });
});

test('a machine that requires TLS does so from its next start on, without writing a file for that', async () => {
  await startAll([2, 3]);
  await untilMode([2, 3], 'Require');
  // Like a full disk, this fails any change of the file.
  mkdirSync(join(home, '2', 'cluster-tls', 'modes.yaml.new'));
  const { output } = await (await start(2)).ready();
  expect(output).not.toContain('Warning');
  expect((await statusOf(2)).tls?.modes.members).toBe('Require');
});

test('machines with a certificate for clients join, although it does not name them', async () => {
  const authority = issueAuthority(Date.now());
  const { certificate, key } = issueCertificate(authority, ['db.example'], Date.now());
  const files = { 'tls-cert-file': certificate, 'tls-key-file': key, 'tls-ca-cert-file': authority.certificate };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  const flags = Object.keys(files).flatMap((name) => [`--${name}`, name]);
  await startAll([2, 3], flags);
  await untilMode([2, 3], 'Require');
  expect((await statusOf(3)).tls?.modes.clients).toBe('Require');
  const addresses = [2, 3].map((machine) => `${hostOf(machine)}:${derivedPort(port, 'http')}`);
  const save = ['snapshot', 'save', '--address', ...addresses, '--token-file', join(home, '3', 'cluster-secret')];
  await eventually(
    'a tool verifies them',
    async () => (await runProgram(program, [...save, '--out', join(home, 'saved')])).code === 0,
  );
});

test('whoever listens at the address of a tool does not get the secret', async () => {
  let received = '';
  const listener = createServer((socket) => socket.once('data', (bytes) => ((received += bytes.toString()), socket.destroy())));
  await once(listener.listen(port, hostOf(2)), 'listening');
  const [address, tokenFile] = [`${hostOf(2)}:${port}`, join(home, 'cluster-secret')];
  writeFileSync(tokenFile, SECRET);
  try {
    await runProgram(program, [
      'snapshot',
      'save',
      '--address',
      address,
      '--token-file',
      tokenFile,
      '--out',
      join(home, 'saved'),
    ]);
    await expect(memberAt(address, { tokenFile }, { env: {} }).snapshot()).rejects.toThrow();
    expect(received).not.toContain(SECRET);
    expect(received.match(/quorate-serve/g)).toHaveLength(2);
  } finally {
    listener.close();
  }
});

test('whoever listens at the address of --join does not get the secret', async () => {
  let received = '';
  const listener = createServer((socket) => socket.once('data', (bytes) => ((received += bytes.toString()), socket.destroy())));
  await once(listener.listen(derivedPort(port, 'discovery'), hostOf(2)), 'listening');
  try {
    await (await start(3, ['--join', `${hostOf(2)}:${port}`])).printed('cannot join');
    expect(received).toContain('quorate-serve');
    expect(received).not.toContain(SECRET);
  } finally {
    listener.close();
  }
});

test('a store of release 0.6.0 gets TLS by a rolling update, and can roll back until its level is raised', async () => {
  const release = buildRelease('0.6.0');
  await startAll(MACHINES, [], release);
  let count = 0;
  const roll = async (machine: number, file: string): Promise<void> => {
    await (await start(machine, [], file)).ready();
    for (const each of MACHINES) {
      await eventually(`machine ${each} is up to date`, async () =>
        (await ask(each, 'GET', 'count')).includes(count ? `${count}` : 'null'),
      );
      await eventually(`machine ${each} writes`, async () => (await ask(each, 'SET', 'count', `${count + 1}`)) === 'OK');
      count += 1;
    }
  };
  await roll(2, program);
  await roll(3, program);
  await untilMode([2, 3], 'Disabled');
  await roll(4, program);
  await untilMode(MACHINES, 'AcceptBoth');
  await roll(3, release);
  await untilMode([2, 4], 'Disabled');
  await roll(3, program);
  await untilMode(MACHINES, 'AcceptBoth');
  expect(await callInPlainText(2)).toBe(401);

  const raise = { method: 'POST', headers: { authorization: `Bearer ${SECRET}` }, body: '{"level": 6}' };
  await eventually('the level is raised', async () => {
    const answers = await Promise.all(MACHINES.map((machine) => fetch(`${urlOf(machine, 'http')}/admin/feature-level`, raise)));
    return answers.some(({ ok }) => ok);
  });
  await untilMode(MACHINES, 'Require');
  await roll(2, program);
  expect(await callInPlainText(3)).toBe('closed');
});

test('a new machine says that it cannot join release 0.6.0', async () => {
  await startAll([2], [], buildRelease('0.6.0'));
  const joiner = await start(3, ['--join', `${hostOf(2)}:${port}`]);
  expect([await joiner.closed, joiner.output]).toEqual([1, expect.stringContaining('upgrade it first')]);
});

test('the password is not in the process list, and still works', async () => {
  const { child } = await (await start(2, ['--requirepass', 'open sesame'])).ready();
  const shown = readFileSync(`/proc/${child.pid}/cmdline`, 'utf8');
  expect(shown).toContain('--requirepass *');
  expect(shown).not.toContain('sesame');
  expect(await askStore({ host: hostOf(2), port, password: 'open sesame' }, 'PING')).toBe('PONG');
});

test('a store of release 0.6.0 starts on a disk without room for the certificate', async () => {
  const folder = join(home, '2');
  mkdirSync(folder);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=200m', 'tmpfs', folder]);
  try {
    await startAll([2], [], buildRelease('0.6.0'));
    expect(await ask(2, 'SET', 'key', 'value')).toBe('OK');
    await stores.get(2)?.stop();
    expect(() => writeFileSync(join(folder, 'filler'), Buffer.alloc(200 * 2 ** 20))).toThrow('ENOSPC');
    const store = await start(2);
    await store.printed('failed to save the addresses');
    rmSync(join(folder, 'filler'));
    await store.ready();
    expect(await ask(2, 'GET', 'key')).toBe('value');
  } finally {
    await stores.get(2)?.stop();
    execFileSync('umount', [folder]);
  }
});
