/** TLS on the three ports of real members. The tests share one cluster, and each starts where the previous one ended. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import type { TlsMode } from '../../../src/api/tls.ts';
import { HttpNodeClient } from '../../../src/operator/observe/http-node-client.ts';
import { present } from '../../../src/base/assert.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { revisionOf } from '../../../src/system/tls/files.ts';
import type { TlsFiles } from '../../../src/system/tls/files.ts';
import { issueAuthority } from '../../../src/system/tls/issue.ts';
import { WAITING_CLIENTS_MAX } from '../../../src/system/tls/member-tls.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles, writeTlsFiles } from '../../support/tls.ts';

const HOSTS = ['127.0.0.1', 'localhost'];
const authority = issueAuthority(Date.now());
const first = newTlsFiles({ members: 'Disabled', http: 'Disabled' }, HOSTS);
const second = newTlsFiles({}, HOSTS, authority);
const both = first['ca.crt'] + second['ca.crt'];
const program = buildProgram();
let cluster: LocalCluster;
let member: LocalMember;

beforeAll(async () => {
  cluster = await LocalCluster.create({ program, tls: first });
  member = present(cluster.members[0], 'three members');
});
afterAll(() => cluster.stop());

async function rollOut(files: TlsFiles, members = cluster.members): Promise<void> {
  for (const each of members) {
    writeTlsFiles(cluster.tlsFolder(each), files);
    await eventually('the files are loaded', async () => (await cluster.status(each))?.tls?.revision === revisionOf(files));
  }
}

function open({ clientPort: port }: LocalMember, ca?: string): Promise<RespClient> {
  return RespClient.connect({
    host: '127.0.0.1',
    port,
    password: PASSWORD,
    ca,
    connectTimeoutMs: 60_000,
    commandTimeoutMs: 60_000,
  });
}

/** Increments a counter through every member, and often reconnects. A single error fails the test. */
async function withoutFailedCommand(counter: string, change: () => Promise<void>): Promise<void> {
  const state = { isDone: false, count: 0 };
  const write = async (through: LocalMember): Promise<void> => {
    while (!state.isDone) {
      const client = await open(through, both);
      for (let turn = 0; turn < 20; turn += 1, state.count += 1)
        expect(await client.ask('INCR', counter)).toMatchObject({ type: 'integer' });
      client.close();
    }
  };
  await Promise.all([...cluster.members.map(write), change().finally(() => (state.isDone = true))]);
  const client = await open(member, both);
  expect(await client.ask('INCRBY', counter, '0')).toMatchObject({ value: state.count });
  client.close();
}

test('members go from plain text to TLS without a failed command', async () => {
  const withMode = (mode: TlsMode): TlsFiles => ({ ...first, 'modes.yaml': `members: ${mode}` });
  await withoutFailedCommand('modes', async () => {
    await rollOut(withMode('AcceptBoth'));
    await rollOut(withMode('Require'));
  });
});

test('the authority is replaced without a failed command', async () => {
  await withoutFailedCommand('authority', async () => {
    await rollOut({ ...first, 'modes.yaml': '{}', 'ca.crt': both });
    await rollOut({ ...second, 'ca.crt': both });
    await rollOut(second);
  });
  await expect(open(member, first['ca.crt'])).rejects.toThrow(/certificate/);
});

test('admin calls need TLS, and probes and metrics do not', async () => {
  expect(await cluster.admin(member, ADMIN_PATHS.stop, {})).toMatchObject({ status: 403, body: { code: 'tls-required' } });
  const metrics = await (await fetch(`http://127.0.0.1:${member.httpPort}/metrics`)).text();
  expect(metrics).toMatch(/^quorate_certificate_expiry_timestamp_seconds \d{10}$/m);
});

test('the operator accepts only a member with the right authority and name', async () => {
  const client = new HttpNodeClient(systemClock);
  const ask = (ca: string, servername: string) =>
    client.status({ host: '127.0.0.1', port: member.httpPort, tls: { ca, servername } }, { token: '' });
  await eventually('the member answers', async () => (await ask(second['ca.crt'], 'localhost')).ok);
  const others = [
    await ask(second['ca.crt'], 'other.example'),
    await ask(first['ca.crt'], 'localhost'),
    await ask('', 'localhost'),
  ];
  expect(others.map(({ ok }) => ok)).toEqual([false, false, false]);
  await client.close();
});

test('once TLS is required, clients in plain text are disconnected and told why', async () => {
  const plain = await open(member);
  expect((await cluster.status(member))?.tls?.plainTextClients).toBe(1);
  await rollOut({ ...second, 'modes.yaml': 'clients: Require' }, [member]);
  expect((await plain.call('PING')).type).not.toBe('replied');
  await expect(open(member)).rejects.toThrow(/requires TLS/);
});

test('redis-cli and our own tools connect with TLS', () => {
  const ca = ['--cacert', join(cluster.tlsFolder(member), 'ca.crt')];
  const run = (file: string, ...words: string[]) => execFileSync(file, words, { encoding: 'utf8', stdio: 'pipe' });
  const ping = ['--tls', ...ca, '-p', String(member.clientPort), '-a', PASSWORD, 'PING'];
  expect([run('redis-cli', ...ping), run(process.execPath, program, 'cli', ...ping)]).toEqual(['PONG\n', 'PONG\n']);
  const addresses = cluster.members.map(({ httpPort }) => `127.0.0.1:${httpPort}`);
  const files = ['--token-file', join(cluster.folder, 'admin-token'), '--out', join(cluster.folder, 'saved')];
  const saved = run(process.execPath, program, 'snapshot', 'save', '--json', ...ca, ...files, '--address', ...addresses);
  expect(JSON.parse(saved)).toMatchObject({ keys: 2 });
});

test('a member keeps its certificate if the new files are invalid, and reports why', async () => {
  writeTlsFiles(cluster.tlsFolder(member), { ...second, 'tls.key': first['tls.key'] });
  await eventually('the problem is reported', async () => /tls\.key/.test((await cluster.status(member))?.tls?.problem ?? ''));
  (await open(member, second['ca.crt'])).close();
});

test('unfinished handshakes do not lock out clients: the oldest are closed', async () => {
  const sockets = [];
  for (let count = 0; count < WAITING_CLIENTS_MAX + 10; count += 1) {
    const socket = connect(member.clientPort, '127.0.0.1').resume();
    await once(socket, 'connect');
    socket.on('error', () => undefined).write(Buffer.from([0x16, 0x03, 0x01]));
    sockets.push(socket);
  }
  const client = await open(member, second['ca.crt']);
  expect(await client.ask('PING')).toMatchObject({ text: 'PONG' });
  expect(sockets[0]?.destroyed).toBe(true);
  client.close();
  for (const socket of sockets) socket.destroy();
});

test('a member with the shared secret and a trusted certificate for another name is rejected in both directions', async () => {
  await cluster.kill(member);
  writeTlsFiles(cluster.tlsFolder(member), newTlsFiles({}, ['other.example'], authority));
  await cluster.start(member);
  const { name } = await cluster.leader();
  const logs = (code: string): boolean => readFileSync(join(cluster.folder, `${name}.log`), 'utf8').includes(code);
  await eventually('the leader rejects it', () => logs('wrong-certificate') && logs("not in the cert's list"));
  expect((await cluster.status(member))?.replication?.leader).toBeNull();
  await rollOut(second, [member]);
  await eventually('it is back', async () => (await cluster.status(member))?.ready === true);
});
