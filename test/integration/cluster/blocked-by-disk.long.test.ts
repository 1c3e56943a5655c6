/** A write that reads far more than the cache holds, on three real members of which the leader has a slow disk (rule S18). */
import { randomBytes } from 'node:crypto';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { get as getPlainly } from 'node:http';
import { get as getWithTls } from 'node:https';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../src/api/node-status.ts';
import { BUSY_MS_MAX } from '../../../src/member/settings/limits.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { describeOutcome, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

/** As for the readiness probe, which is the strictest. */
const PROBE_MS = 3000;
const program = buildProgram();
const tls = newTlsFiles({ clients: 'AcceptBoth', members: 'AcceptBoth', http: 'AcceptBoth' });
let cluster: LocalCluster;
let leader: LocalMember;
const clients: RespClient[] = [];

async function connect(user?: string): Promise<RespClient> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: leader.clientPort, commandTimeoutMs: 120_000 });
  clients.push(client);
  if (user) await client.ask('AUTH', user, user === 'default' ? PASSWORD : 'secret');
  return client;
}

function get(path: string, { usesTls = false, ms = PROBE_MS } = {}): Promise<[number | undefined, string]> {
  const options = { host: '127.0.0.1', port: leader.httpPort, path, agent: false, signal: AbortSignal.timeout(ms) };
  return new Promise((done, fail) =>
    (usesTls ? getWithTls : getPlainly)(
      { ...options, ca: tls['ca.crt'] },
      (response) => void text(response).then((body) => done([response.statusCode, body]), fail),
    ).on('error', fail),
  );
}

function delayDisk(ms: number): void {
  writeFileSync(`${leader.folder}.next`, String(ms));
  renameSync(`${leader.folder}.next`, `${leader.folder}.delay`);
}

const statusOverTls = async () => JSON.parse((await get('/status', { usesTls: true }))[1]) as NodeStatus;
const blockedMs = async () => (await statusOverTls().catch(() => null))?.blockedMs ?? 0;
const within = <Value>(ms: number, work: Promise<Value>) => Promise.race([work, sleep(ms, 'waits')]);

async function block() {
  const client = await connect('default');
  delayDisk(60);
  const outcome = client.call('LREM', 'jobs', 1, 'absent').then(describeOutcome);
  await eventually('the command blocks', async () => (await blockedMs()) > 1000, 60_000);
  return { outcome };
}

beforeAll(async () => {
  process.env['NODE_OPTIONS'] = `--require ${resolve('test/support/slow-pages.cjs')}`;
  const users = 'user writer on >secret ~* +@write';
  cluster = await LocalCluster.create({ program, tls, users, limits: { cacheBytesMax: 2 * 1024 * 1024 } });
  leader = await cluster.leader();
  const client = await connect('default');
  for (let count = 0; count < 200; count += 1)
    await client.ask('RPUSH', 'jobs', ...Array.from({ length: 500 }, () => randomBytes(600)));
}, 180_000);
beforeEach(async () => void (leader = await cluster.leader()));
afterEach(() => {
  rmSync(`${leader.folder}.delay`, { force: true });
  for (const client of clients.splice(0)) client.close();
});
afterAll(() => cluster.stop());

test('probes, the status, INFO and PING are answered, and nobody is elected', async () => {
  const [monitor, stranger, writer, other] = [
    await connect('default'),
    await connect(),
    await connect('writer'),
    await connect('default'),
  ];
  const term = (await statusOverTls()).replication?.term;
  const { outcome } = await block();
  expect(await get('/readyz')).toEqual([200, `${leader.name} is the leader\n`]);
  const crowd = Array.from({ length: 300 }, () => get('/metrics', { ms: 120_000 }).catch(() => null));
  await Promise.all(crowd.slice(0, 100));
  await get('/healthz');
  const waiting = Promise.all([
    get('/status?confirm=true', { ms: 120_000 }),
    get('/metrics', { ms: 120_000 }),
    get('/admin/snapshot', { usesTls: true, ms: 120_000 }),
    stranger.call('INFO').then(describeOutcome),
    writer.call('INFO').then(describeOutcome),
    other
      .pipeline([['PING'], ['SET', 'order', 'a'.repeat(300)], ['APPEND', 'order', 'b']])
      .then((all) => all.map(describeOutcome)),
  ]);
  while (((await statusOverTls()).blockedMs ?? Infinity) < BUSY_MS_MAX + 5000) {
    expect(await get('/healthz')).toEqual([200, 'ok\n']);
    expect(await within(PROBE_MS, monitor.call('INFO', 'keyspace').then(describeOutcome))).toContain('db0:keys=1,');
    expect(await within(PROBE_MS, monitor.ask('PING'))).toEqual({ type: 'simple', text: 'PONG' });
    await sleep(200);
  }
  expect(await get('/readyz')).toEqual([503, expect.stringMatching(/^waiting for its disk for \d\d s/)]);
  expect([await within(0, outcome), await within(0, waiting)]).toEqual(['waits', 'waits']);
  rmSync(`${leader.folder}.delay`);
  expect(await outcome).toBe('0');
  expect(await waiting).toEqual([
    [200, expect.stringContaining('"confirmed":true')],
    [200, expect.stringContaining('quorate_clients')],
    [401, expect.stringContaining('unauthorized')],
    expect.stringContaining('NOAUTH'),
    expect.stringContaining('NOPERM'),
    ['PONG', 'OK', '301'],
  ]);
  for (const member of cluster.members) expect((await cluster.status(member))?.replication?.term).toBe(term);
  const standIns = () => readFileSync(`/proc/${cluster.processId(leader)}/task/${cluster.processId(leader)}/children`, 'utf8');
  await eventually('the stand-in has ended', () => standIns() === '');
  expect(await statusOverTls()).not.toHaveProperty('blockedMs');
}, 180_000);

test('a member that is killed meanwhile leaves its port free', async () => {
  await block();
  await cluster.kill(leader);
  rmSync(`${leader.folder}.delay`);
  await cluster.start(leader);
  await eventually('it is ready', async () => (await cluster.status(leader))?.ready === true, 60_000);
}, 180_000);

test('with a disk that stops answering, probes fail and another member is elected', async () => {
  await block();
  delayDisk(100_000);
  const others = cluster.members.filter((member) => member !== leader);
  const hasLeader = async () =>
    (await Promise.all(others.map((each) => cluster.status(each, true)))).some((each) => each?.confirmed);
  await eventually('another member leads', hasLeader, BUSY_MS_MAX + 20_000);
  await expect(get('/healthz')).rejects.toThrow('aborted');
}, 180_000);
