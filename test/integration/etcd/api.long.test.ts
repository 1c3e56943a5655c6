/** The etcd API of three real members, over gRPC and JSON, with and without TLS. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { ANONYMOUS_CALLS_MAX, OPEN_ANONYMOUS_CALLS_MAX } from '../../../src/interfaces/etcd/server/limits.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import type { GrpcCall } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const tls = newTlsFiles({ clients: 'AcceptBoth', http: 'AcceptBoth' });
const clients: EtcdClient[] = [];
let cluster: LocalCluster;

function anonymous(member = cluster.members[0]!, ca?: string): EtcdClient {
  clients.push(new EtcdClient(member.etcdPort, ca));
  return clients.at(-1)!;
}

const clientOf = async (member?: LocalMember): Promise<EtcdClient> => anonymous(member).logIn('default', PASSWORD);
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const eventsOf = ({ responses }: GrpcCall<api.WatchRequest, api.WatchResponse>): api.Event[] =>
  responses.flatMap(({ events }) => events);

async function post(path: string, body: object | string, authorization = ''): Promise<Response> {
  const url = `http://127.0.0.1:${cluster.members[1]!.etcdPort}/v3/${path}`;
  return fetch(url, { method: 'POST', headers: { authorization }, body: typeof body === 'string' ? body : JSON.stringify(body) });
}

beforeAll(async () => {
  const users = 'user app on >secret ~/app/* %R~/shared/* +@read +@write';
  cluster = await LocalCluster.create({
    program: buildProgram(),
    interfaces: ['etcd'],
    tls,
    users,
    limits: { dataBytesMax: 16e6 },
  });
});

afterAll(async () => {
  for (const { session } of clients) session.destroy();
  await cluster.stop();
});

test('a write on one member is read on another, over TLS, with the token of a third', async () => {
  const [writer, reader] = [anonymous(cluster.members[1]), anonymous(cluster.members[2], tls['ca.crt'])];
  writer.headers = reader.headers = (await clientOf()).headers;
  expect((await writer.put('greeting', 'hello')).header?.revision).toBe(2);
  for (const read of [writer.range('greeting', '', { serializable: true }), reader.range('greeting')])
    expect((await read).kvs).toMatchObject([{ value: Buffer.from('hello'), version: 1 }]);
  const { members } = await reader.call('Cluster/MemberList', [api.MemberListRequest, api.MemberListResponse], {});
  expect(members.flatMap(({ clientUrls }) => clientUrls).sort()).toEqual(
    cluster.members.map(({ etcdPort }) => `https://127.0.0.1:${etcdPort}`).sort(),
  );
  expect(await cluster.metric(cluster.members[2]!, 'quorate_etcd_keys')).toBe(1);
});

test('the JSON gateway supports transactions, leases and watches', async () => {
  const { token } = (await (await post('auth/authenticate', { name: 'default', password: PASSWORD })).json()) as {
    token: string;
  };
  const key = base64('leader');
  const watch = await post('watch', `${JSON.stringify({ create_request: { key } })}\n`, token);
  const { ID } = (await (await post('lease/grant', { TTL: 30 }, token)).json()) as { ID: string };
  const txn = { compare: [{ key, target: 'CREATE', create_revision: 0 }], success: [{ request_put: { key, lease: ID } }] };
  expect(await (await post('kv/txn', txn, token)).json()).toMatchObject({ succeeded: true, header: { revision: '3' } });
  expect(await (await post('kv/txn', txn, token)).json()).not.toHaveProperty('succeeded');
  expect(await (await post('lease/keepalive', `{"ID":${ID}}`, token)).json()).toMatchObject({ result: { ID, TTL: '30' } });
  await post('lease/revoke', { ID }, token);
  const gone = await post('lease/revoke', { ID }, token);
  expect([gone.status, await gone.json()]).toMatchObject([404, { code: 5, error: 'etcdserver: requested lease not found' }]);
  let text = '';
  for await (const bytes of watch.body!) if ((text += Buffer.from(bytes as Uint8Array).toString()).includes('DELETE')) break;
  expect(text).toMatch(new RegExp(`"created":true.*\n.*"lease":"${ID}"`));
});

test('without a valid token, clients get no data, and lose their connection if they keep trying', async () => {
  const client = anonymous();
  await expect(client.range('greeting')).rejects.toThrow('user name is empty');
  await expect(client.logIn('default', 'wrong')).rejects.toThrow('authentication failed');
  const { token } = (await anonymous().logIn('app', 'secret')).headers;
  client.headers = { token: token!.replace(/^[^.]*/, Buffer.from('default').toString('base64url')) };
  expect(await client.watch('greeting').ended).toContain('invalid auth token');
  const closed = once(client.session, 'close').catch(() => null);
  for (let count = 0; count < ANONYMOUS_CALLS_MAX; count += 1) client.watch('greeting');
  await closed;
  expect(await (await post('auth/authenticate', { name: 'x'.repeat(5000) })).text()).toContain('request is too large');
});

test('open calls of unauthenticated clients are limited, and do not affect other clients', async () => {
  const client = await clientOf();
  const calls = Array.from({ length: OPEN_ANONYMOUS_CALLS_MAX / 32 + 1 }, () => anonymous()).flatMap((stranger) =>
    Array.from({ length: 32 }, () => stranger.open('Auth/Authenticate', api.Empty, api.Empty)),
  );
  expect(await Promise.race(calls.map(async ({ ended }) => ended))).toBe('the connection was lost');
  expect((await client.range('greeting')).count).toBe(1);
  // The timeout would have closed all of them.
  expect(calls.some(({ stream }) => !stream.destroyed)).toBe(true);
  for (const { stream } of calls) stream.destroy();
});

test('a client that cancels thousands of watches keeps its connection', async () => {
  const client = await clientOf();
  for (let round = 0; round < 15; round += 1) {
    const stops = Array.from({ length: 100 }, () => new AbortController());
    const calls = stops.map(({ signal }) => client.open('Watch/Watch', api.WatchRequest, api.WatchResponse, signal));
    for (const call of calls) call.send({ createRequest: { key: Buffer.from('greeting') } });
    await Promise.all(calls.map(({ stream, ended }) => Promise.race([once(stream, 'data'), ended])));
    for (const stop of stops) stop.abort();
  }
  expect((await client.range('greeting')).count).toBe(1);
});

test('a user can only use the keys that its rules allow', async () => {
  const app = await anonymous().logIn('app', 'secret');
  await app.put('/app/a', '1');
  expect([(await app.range('/app/', '/app0')).count, (await app.range('/shared/a')).count]).toEqual([1, 0]);
  const nested = { failure: [{ requestTxn: { compare: [{ key: Buffer.from('greeting') }] } }] };
  const denied = await Promise.allSettled([
    ...[app.range('greeting'), app.range('/app/', '/app1'), app.range('/app/', '\0'), app.put('/shared/a', '1')],
    app.call('KV/Txn', [api.TxnRequest, api.TxnResponse], nested),
    app.call('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision: 2 }),
  ]);
  for (const result of denied) expect(result).toMatchObject({ reason: { message: 'etcdserver: permission denied' } });
  const watch = app.watch('greeting');
  await eventually('the watch is answered', () => watch.responses.length > 0);
  expect(watch.responses).toMatchObject([{ canceled: true, cancelReason: expect.stringContaining('permission denied') }]);
});

test('malformed and oversized requests get an error, and the member keeps serving', async () => {
  const client = await clientOf();
  for (const [hex, error] of [
    ['00000000020a05', /ends after/],
    ['00ffffffff', /too large/],
    ['0100000000', /compressed/],
    ['0000', /incomplete/],
  ] as const) {
    const call = client.open('KV/Range', api.RangeRequest, api.RangeResponse);
    call.stream.end(Buffer.from(hex, 'hex'));
    expect(await call.ended).toMatch(error);
  }
  await expect(client.put('large', 'x'.repeat(1_600_000))).rejects.toThrow('request is too large');
  await expect(client.call('Maintenance/HashKV', [api.Empty, api.Empty], {})).rejects.toThrow('not supported');
  for (const garbage of [
    'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\xff\xff\xff\xff\xff\xff\xff\xff\xff',
    'PRI garbage, and more garbage',
    '\0\0\0\0\0\r\n',
  ])
    await new Promise((resolve) =>
      connect(cluster.members[0]!.etcdPort, '127.0.0.1')
        .on('error', resolve)
        .on('close', resolve)
        .resume()
        .end(garbage, 'latin1'),
    );
  expect((await client.range('greeting')).count).toBe(1);
});

test('a watch that stops reading falls behind without losing events, and a full store has an alarm', async () => {
  const member = await cluster.leader();
  const client = await clientOf(member);
  const watch = (await clientOf(member)).watch('large');
  await eventually('the watch exists', () => watch.responses.length > 0);
  watch.stream.pause();
  let writes = 0;
  const fill = async (): Promise<void> => {
    for (; ; writes += 1) await client.put('large', 'x'.repeat(500_000));
  };
  await expect(fill()).rejects.toThrow('database space exceeded');
  const alarms = async () => (await client.call('Maintenance/Alarm', [api.AlarmRequest, api.AlarmResponse], {})).alarms;
  expect(await alarms()).toMatchObject([{ alarm: api.ALARM_TYPE.NOSPACE }]);
  expect(await cluster.metric(member, 'quorate_etcd_slow_watches')).toBe(1);
  watch.stream.resume();
  await eventually('the watch has caught up', () => eventsOf(watch).length >= writes);
  expect(eventsOf(watch).map(({ kv }) => kv?.version)).toEqual(Array.from({ length: writes }, (_, at) => at + 1));
  const revision = eventsOf(watch).at(-1)!.kv!.modRevision;
  await client.call('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision, physical: true });
  expect(await alarms()).toEqual([]);
  const late = client.watch('large', '', { startRevision: revision - 1 });
  await eventually('the watch is cancelled', () => late.responses.length > 1);
  expect(late.responses[1]).toMatchObject({ canceled: true, compactRevision: revision });
});

test('writes with large responses take effect once, on any member, however many run at once', async () => {
  const writers = await Promise.all(cluster.members.map(clientOf));
  await writers[0]!.put('blob', 'x'.repeat(1_000_000));
  const txn = { success: [{ requestPut: { key: Buffer.from('count') } }, { requestRange: { key: Buffer.from('blob') } }] };
  const calls = Array.from({ length: 30 }, async (_, at) =>
    writers[at % 3]!.call('KV/Txn', [api.TxnRequest, api.TxnResponse], txn),
  );
  for (const { responses } of await Promise.all(calls)) expect(responses[1]?.responseRange?.kvs[0]?.value.length).toBe(1_000_000);
  expect((await writers[0]!.range('count')).kvs[0]?.version).toBe(30);
});

test('when the leader is killed, writes continue, a watch misses nothing, and a lease still expires', async () => {
  const leader = await cluster.leader();
  const [writer, watcher] = await Promise.all(cluster.members.filter((member) => member !== leader).map(clientOf));
  const watch = watcher!.watch('f/', 'f0');
  await eventually('the watch exists', () => watch.responses.length > 0);
  const revisions: number[] = [];
  const write = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1) revisions.push((await writer!.put('f/key', 'v')).header!.revision);
  };
  const { id } = await writer!.call('Lease/LeaseGrant', [api.LeaseGrantRequest, api.LeaseResponse], { ttl: 3 });
  revisions.push((await writer!.put('f/leased', 'v', { lease: id })).header!.revision);
  await Promise.all([write(50), cluster.kill(leader)]);
  await eventually('the lease expires', () => eventsOf(watch).some(({ type }) => type === api.EVENT_TYPE.DELETE));
  const puts = () => eventsOf(watch).filter(({ type }) => type === api.EVENT_TYPE.PUT);
  await eventually('the watch has all writes', () => puts().length >= revisions.length);
  expect(puts().map(({ kv }) => kv?.modRevision)).toEqual(revisions);
  watch.send({ progressRequest: {} });
  await eventually('progress is reported', () => watch.responses.at(-1)?.watchId === -1n);
  const { revision } = watch.responses.at(-1)!.header!;
  expect(revision).toBe(revisions[0]! + revisions.length);
  await cluster.start(leader);
  await eventually('the port is open', async () =>
    fetch(`http://127.0.0.1:${leader.etcdPort}/version`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  expect((await (await clientOf(leader)).range('f/', 'f0', { serializable: true })).header?.revision).toBe(revision);
});

test('a member without a leader ends the streams that require one, and stops cleanly with open ones', async () => {
  const [survivor, ...others] = cluster.members;
  const client = await clientOf(survivor);
  const patient = client.watch('greeting');
  client.headers['hasleader'] = 'true';
  const strict = client.watch('greeting');
  await eventually('the watches exist', () => patient.responses.length > 0 && strict.responses.length > 0);
  await Promise.all(others.map((member) => cluster.kill(member)));
  expect(await strict.ended).toBe('etcdserver: no leader');
  expect((await fetch(`http://127.0.0.1:${survivor!.etcdPort}/health`)).status).toBe(503);
  await cluster.kill(survivor!, 'SIGTERM');
  expect(await patient.ended).toBe('etcdserver: server stopped');
  for (const { name } of cluster.members)
    expect(readFileSync(join(cluster.folder, `${name}.log`), 'utf8')).not.toMatch(/etcd-failed|Error/);
});
