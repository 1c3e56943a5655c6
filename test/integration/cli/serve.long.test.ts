/** `quorate serve`, with real processes. Other machines are further loopback addresses. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { derivedPort } from '../../../src/tools/standalone/ports.ts';
import { LEASE_ASSUMPTION } from '../../../src/base/lease-assumption.ts';
import { runQuorate } from '../../support/command-line.ts';
import type { Ran } from '../../support/command-line.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const running: ServedStore[] = [];
let home: string;
let port: number;

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
  port = await consecutivePorts(6);
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((store) => store.stop()));
  rmSync(home, { recursive: true, force: true });
});

async function consecutivePorts(count: number): Promise<number> {
  const ports = await freePorts(count);
  return Math.max(...ports) - Math.min(...ports) === count - 1 ? Math.min(...ports) : consecutivePorts(count);
}

function serve(words: string, env: Record<string, string> = {}): ServedStore {
  const store = new ServedStore([process.execPath, program, 'serve', ...words.split(' ').filter(Boolean)], home, env);
  running.push(store);
  return store;
}

function memberPid(store: ServedStore, name: string): number {
  return Number(execFileSync('pgrep', ['-P', String(store.child.pid), '-f', `${name}.yaml`]));
}

test('one member keeps its data through Ctrl-C, a kill and another port', async () => {
  const first = await serve(`--port ${port}`).ready();
  expect(first.output).toContain(join(home, 'quorate-data'));
  expect(await askStore({ port }, 'SET', 'one', '1')).toBe('OK');
  await expect(askStore({ host: '127.0.0.2', port }, 'PING')).rejects.toThrow();
  expect(statSync(join(home, 'quorate-data/cluster-secret')).mode & 0o077).toBe(0);
  expect(await first.stop()).toBe(0);

  const second = await serve(`--port ${port}`).ready();
  expect(await askStore({ port }, 'SET', 'two', '2')).toBe('OK');
  second.child.kill('SIGKILL');
  await second.closed;

  await serve(`--port ${port + 1}`).ready();
  expect([await askStore({ port: port + 1 }, 'GET', 'one'), await askStore({ port: port + 1 }, 'GET', 'two')]).toEqual([
    '1',
    '2',
  ]);
});

test('the environment replaces flags, and the member gets the memory settings of a pod', async () => {
  const env = { QUORATE_SERVE_PORT: String(port), QUORATE_SERVE_REQUIREPASS: 'open sesame', QUORATE_SERVE_MEMORY: '2Gi' };
  const store = await serve('--memory 512Mi --maxmemory-policy allkeys-lru --dir here', env).ready();
  expect(await askStore({ port }, 'GET', 'key')).toContain('NOAUTH');
  expect(await askStore({ port, password: 'open sesame' }, 'SET', 'key', 'value')).toBe('OK');
  expect(store.output).toContain('room for 204 MiB');
  const environment = readFileSync(`/proc/${memberPid(store, 'member-1')}/environ`, 'utf8');
  expect(environment).toContain('--max-old-space-size=358');
  expect(environment).toContain('MALLOC_ARENA_MAX=1');
});

test('the flags for leases and scripts reach the member, whose status states the assumption', async () => {
  const store = await serve(`--port ${port} --reads Lease --script-seconds-max 2`).ready();
  expect(readFileSync(join(home, 'quorate-data/member-1.yaml'), 'utf8')).toContain('"scriptMsMax": 2000');
  const status = await fetch(`http://${/HTTP (\S+)/.exec(store.output)?.[1]}/status`);
  expect(await status.json()).toMatchObject({ guarantees: { assumes: LEASE_ASSUMPTION } });
  const wrong = serve('--reads Stale');
  expect([await wrong.closed, wrong.output]).toEqual([2, expect.stringContaining('Expected one of: Quorum, Lease')]);
});

test('the flags for a cache reach the member, and CONFIG SET changes them', async () => {
  await serve(`--port ${port} --maxmemory 1mb --maxmemory-policy allkeys-lru --evict-prefix page: --evict-prefix é:`).ready();
  const ask = (...words: string[]): Promise<string> => askStore({ port }, ...words);
  const value = 'v'.repeat(100_000);
  expect(await ask('SET', 'job', value)).toBe('OK');
  for (let number = 0; number < 30; number += 1)
    expect(await ask('SET', `${number % 2 ? 'page' : 'é'}:${number}`, value)).toBe('OK');
  expect([await ask('GET', 'job'), await ask('GET', 'page:29')]).toEqual([value, value]);
  expect(await ask('INFO')).toMatch(/maxmemory:1048576\r.*maxmemory_policy:allkeys-lru\r.*evicted_keys:2\d\r/s);
  expect(await ask('MEMORY', 'DOCTOR')).toContain('No memory problems');

  expect(await ask('CONFIG', 'SET', 'maxmemory', '2mb')).toContain('at most 1048576 bytes');
  expect(await ask('CONFIG', 'SET', 'maxmemory', '1kb', 'maxmemory-policy', 'lru')).toContain('must be one of');
  expect(await ask('CONFIG', 'SET', 'maxmemory', '150kb', 'maxmemory-policy', 'ALLKEYS-LFU')).toBe('OK');
  await eventually('only the job is left', async () => (await ask('DBSIZE')).includes('"value":1}'));
  expect(await ask('INFO', 'memory')).toMatch(/maxmemory:153600\r.*maxmemory_policy:allkeys-lfu/s);
  expect(await ask('SET', 'page:1', value)).toContain('OOM');
});

test('an import into a cache fails if keys were evicted', async () => {
  await serve(`--port ${port} --maxmemory 8mb --maxmemory-policy allkeys-lru`).ready();
  const importList = (name: string, length: number): Promise<Ran> => {
    const [file, count] = [join(home, 'dump.rdb'), String.fromCharCode(0x40 | (length >> 8), length & 0xff)];
    const list = `\x01\x05${name}${count}${`\x7f\xff${'v'.repeat(16_383)}`.repeat(length)}`;
    writeFileSync(file, `REDIS0009\xfe\0${list}\xff${'\0'.repeat(8)}`, 'latin1');
    return runQuorate(['import', file, '--to', `redis://127.0.0.1:${port}`, '--replace']);
  };
  expect(await importList('long1', 100)).toMatchObject({ code: 0 });
  const ran = await importList('long2', 800);
  expect(ran).toMatchObject({ code: 1, out: expect.stringContaining('has evicted keys') });
});

test('one member grows to a local cluster, which survives a crash and the loss of a folder', async () => {
  const alone = await serve(`--port ${port}`).ready();
  await askStore({ port }, 'SET', 'key', 'first');
  await alone.stop();

  const three = await serve(`--port ${port} --members 3`).ready();
  expect(three.output).toContain('3 members (member-1, member-2, member-3)');
  expect(await askStore({ port: port + 2 }, 'GET', 'key')).toBe('first');
  process.kill(memberPid(three, 'member-1'), 'SIGKILL');
  await eventually(
    'the others accept a write',
    async () => (await askStore({ port: port + 1 }, 'SET', 'key', 'second')) === 'OK',
  );
  await three.printed('member-1 was killed by SIGKILL; restarting it');
  await eventually('it serves again', async () => (await askStore({ port }, 'GET', 'key').catch(String)) === 'second');
  expect(await three.stop()).toBe(0);

  const fewer = serve(`--port ${port} --members 1`);
  expect([await fewer.closed, fewer.output]).toEqual([2, expect.stringContaining('has 3 members')]);
  rmSync(join(home, 'quorate-data/member-1'), { recursive: true });
  await serve(`--port ${port} --members 3`).ready();
  expect(await askStore({ port }, 'GET', 'key')).toBe('second');
});

/** Overwrites the files in a member's folder whose path matches. */
function damage(name: string, pattern: RegExp): void {
  const folder = join(home, 'quorate-data', name, 'current');
  for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    if (pattern.test(path) && statSync(join(folder, path)).isFile()) writeFileSync(join(folder, path), 'damaged'.repeat(100));
}

test('three members start without one that is damaged, but not without two', async () => {
  const first = await serve(`--port ${port} --members 3`).ready();
  await askStore({ port }, 'SET', 'key', 'kept');
  await first.stop();
  damage('member-1', /^(?!identity)/);
  const second = await serve(`--port ${port}`).ready();
  expect(second.output).toMatch(/^Warning: member-1 has halted.*\nIf its data is damaged, move /m);
  expect(second.output).not.toContain('member-1: Redis');
  expect(await askStore({ port: port + 1 }, 'APPEND', 'key', ' and changed')).toContain('16');
  expect(await second.stop()).toBe(0);

  damage('member-1', /identity/);
  const third = await serve(`--port ${port}`).ready();
  expect(third.output).toMatch(/^Warning: member-1 /m);
  expect(await askStore({ port: port + 2 }, 'GET', 'key')).toBe('kept and changed');
  await third.stop();

  damage('member-2', /./);
  const fourth = serve(`--port ${port}`);
  expect([await fourth.closed, fourth.output]).toEqual([1, expect.stringMatching(/member-1 [^]*member-2 /)]);
});

test('new members do not create an empty cluster in place of a damaged one', async () => {
  await (await serve(`--port ${port}`).ready()).stop();
  damage('member-1', /./);
  const more = serve(`--port ${port} --members 3`);
  expect([await more.closed, more.output]).toEqual([1, expect.stringContaining('member-1 ')]);
});

test('members on other machines join with the secret, find each other again, and can be removed', async () => {
  const on = (number: number, words = '', dir = number) => serve(`--bind 127.0.0.${number} --port ${port} --dir ${dir} ${words}`);
  const at = (number: number) => ({ host: `127.0.0.${number}`, port });
  const first = await on(2).ready();
  await askStore(at(2), 'SET', 'key', 'first');

  writeFileSync(join(home, 'wrong'), 'another secret');
  const stranger = on(3, `--join 127.0.0.2:${port} --secret-file wrong`);
  expect([await stranger.closed, stranger.output]).toEqual([1, expect.stringContaining('it has another cluster secret')]);
  const protectedOne = on(3, `--join 127.0.0.2:${port} --secret-file 2/cluster-secret --requirepass secret`);
  expect([await protectedOne.closed, protectedOne.output]).toEqual([1, expect.stringContaining('it runs without --requirepass')]);
  mkdirSync(join(home, '4/member-1'), { recursive: true });
  const second = await on(3, `--join 127.0.0.2:${port} --secret-file 2/cluster-secret`).ready();
  const third = await on(4, `--join 127.0.0.3:${port} --secret-file 2/cluster-secret`).ready();
  expect(third.output).toContain('3 members');
  expect(await askStore(at(4), 'GET', 'key')).toBe('first');

  // Without the first machine, the others need each other's address, and one of them has a new one.
  await Promise.all([first.stop(), second.stop(), third.stop()]);
  await Promise.all([on(3).ready(), on(5, '', 4).ready()]);
  expect(await askStore(at(5), 'SET', 'key', 'second')).toBe('OK');

  const remove = (name: string) => spawnSync(process.execPath, [program, 'remove-member', name, '--dir', '3'], { cwd: home });
  expect(String(remove('member-1').stdout)).toContain('Removed member-1');
  expect(String(remove('member-1').stderr)).toMatch(/no member member-1; the cluster has member-\w+, member-\w+\n/);
});

test('machines report their own zone and that of the others, also after it has changed', async () => {
  const env = { QUORATE_SERVE_SECRET: 'shared' };
  const on = (number: number, words: string) =>
    serve(`--bind 127.0.0.${number} --port ${port} --cluster-port ${port + 1} --dir ${number} ${words}`, env);
  const ask = (...words: string[]) => askStore({ host: '127.0.0.2', port: port + 1 }, ...words);
  const isListed = async (zone: string) => (await ask('CLUSTER', 'SLOTS')).includes(JSON.stringify(Buffer.from(zone)));
  await on(2, '--availability-zone east').ready();
  const second = await on(3, `--availability-zone west --join 127.0.0.2:${port}`).ready();
  expect(await ask('INFO', 'server')).toContain('availability_zone:east\r\n');
  await eventually('it lists both zones', async () => (await isListed('east')) && isListed('west'));
  await second.stop();
  await on(3, '--availability-zone north').ready();
  await eventually('it lists the new zone', () => isListed('north'));
  const invalid = on(4, '--availability-zone a:b');
  expect([await invalid.closed, invalid.output]).toEqual([2, expect.stringContaining('--availability-zone')]);
});

test('a machine that lost its folder does not replace the cluster for the members that joined it', async () => {
  const env = { QUORATE_SERVE_SECRET: 'shared' };
  const first = await serve(`--port ${port} --dir 1`, env).ready();
  await askStore({ port }, 'SET', 'key', 'kept');
  const others = await serve(`--port ${port + 1} --dir 2 --members 2 --join localhost:${port}`, env).ready();
  await first.stop();
  rmSync(join(home, '1'), { recursive: true });
  const replaced = await serve(`--port ${port} --dir 1`, env).ready();
  await others.printed('it belongs to another cluster');
  expect(await askStore({ port: port + 2 }, 'GET', 'key')).toBe('kept');
  await replaced.stop();
  const joiner = serve(`--port ${port} --dir 1 --join localhost:${port + 1}`, env);
  expect([await joiner.closed, joiner.output]).toEqual([1, expect.stringContaining('has a store of its own')]);
});

test('a new store rejects another cluster from its first answer on', async () => {
  const store = serve(`--port ${port}`, { QUORATE_SERVE_SECRET: 'shared' });
  const headers = { authorization: 'Bearer shared', 'content-type': 'application/json' };
  const call = { method: 'POST', headers, body: JSON.stringify({ clusterId: 'another', flags: [], own: [], others: [] }) };
  let answer: Response | null = null;
  while (answer === null && store.child.exitCode === null)
    answer = await fetch(`http://127.0.0.1:${derivedPort(port, 'discovery')}/members`, call).catch(() => sleep(5, null));
  expect(await answer?.text()).toContain('it belongs to another cluster');
});

test('a local cluster serves objects from every member', async () => {
  await serve(`--port ${port} --members 3 --s3-port ${port + 3}`, { QUORATE_SERVE_REQUIREPASS: PASSWORD }).ready();
  const content = 'a photo'.repeat(100_000);
  const client = (offset: number) => new S3Client({ s3Port: port + 3 + offset });
  await client(0).ask('PUT /files');
  await client(1).ask('PUT /files/photo', content);
  expect((await client(2).ask('GET /files/photo')).bytes.toString()).toBe(content);
});

test('a second store is refused in the same folder and on the same port', async () => {
  await serve(`--port ${port} --requirepass first`).ready();
  const [sameFolder, samePort] = [serve(`--port ${port + 1} --requirepass second`), serve(`--port ${port} --dir other`)];
  expect([await sameFolder.closed, sameFolder.output]).toEqual([1, expect.stringContaining('in use')]);
  expect([await samePort.closed, samePort.output]).toEqual([1, expect.stringContaining('choose another --port')]);
  expect(readFileSync(join(home, 'quorate-data/client-password'), 'utf8')).toBe('first');
});

test.each([
  ['--evict-prefix page:*', 'not a pattern'],
  ['--maxmemory 100', 'at least 1mb'],
  ['--evict-prefix page:', 'need --maxmemory-policy'],
  ['--maxmemory-policy allkeys-lru --evict-database 16', 'needs --databases 17'],
  ['--bind 0.0.0.0', 'set a password with --requirepass'],
  ['--bind ::', 'set a password with --requirepass'],
  ['--join localhost', '--join needs --secret-file'],
  ['--join db-1.invalid', 'cannot reach 127.0.0.1; pass --bind'],
  ['--join a:b:c', 'Expected an address'],
  ['--memory 64Mi', '--memory must be at least 256Mi'],
  ['--members 8', '--members'],
  ['--dir of-node', 'is the data folder of one member'],
])('serve %s fails with: %s', async (words, message) => {
  mkdirSync(join(home, 'of-node/current'), { recursive: true });
  writeFileSync(join(home, 'of-node/current/identity'), '');
  const store = serve(`--port ${port} ${words}`);
  expect([await store.closed, store.output]).toEqual([2, expect.stringContaining(message)]);
});
