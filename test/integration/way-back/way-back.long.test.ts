/** Valkey 9.1, Redis 8.8 and Redis 7.0 judge replication, DUMP, RESTORE, MIGRATE and exports. The tests share one cluster, in order. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { runQuorate } from '../../support/command-line.ts';
import { archiverOf } from '../../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { programOf, startRedis8, startValkey } from '../../support/newer-servers.ts';
import { buildProgram } from '../../support/program.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import { describeOutcome, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { startProxy } from '../import/import-servers.ts';
import { ask, contentsOf, RandomWrites, valueOf } from './random-writes.ts';

interface Server {
  readonly port: number;
  readonly client: RespClient;
}

const USERS = 'user follower on >secret +psync +replconf +ping\nuser app on >secret ~app:* +@all -@admin';
const STRICT = ['--sanitize-dump-payload', 'yes'];
const env = { REDISCLI_AUTH: PASSWORD };
const writes = new RandomWrites(new SeededRandom(Number(process.env['QUORATE_FUZZ_SEED'] ?? 1)));
const cleanups: (() => unknown)[] = [];
let cluster: LocalCluster;
let quorate: Server;
let [valkey, redis8, redis7]: Server[] = [];
let marks = 0;

async function connect(port: number, password?: string): Promise<Server> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, password, commandTimeoutMs: 60_000 });
  cleanups.push(() => client.close());
  return { port, client };
}

async function start(starter: typeof startValkey, ...options: readonly string[]): Promise<Server> {
  const server = await starter([...STRICT, ...options]);
  cleanups.push(() => server.stop());
  return connect(server.port);
}

const judges = (): readonly Server[] => [valkey, redis8, redis7].map((server) => present(server, 'it was started'));
const call = async ({ client }: Server, ...words: (string | number | Buffer)[]): Promise<string> =>
  describeOutcome(await client.call(...words));
const info = async ({ client }: Server, field: string): Promise<string> =>
  new RegExp(`^${field}:(.*)\r`, 'm').exec(String(await ask(client, 'INFO', 'all')))?.[1] ?? '';
const library = (name: string): string => `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;

async function write(count: number): Promise<void> {
  for (let sent = 0; sent < count; sent += 20)
    await Promise.all(Array.from({ length: 20 }, () => quorate.client.call(...writes.next())));
}

async function follow({ client }: Server, port: number): Promise<void> {
  await client.ask('CONFIG', 'SET', 'masteruser', 'follower', 'masterauth', 'secret');
  await client.ask('REPLICAOF', '127.0.0.1', port);
}

async function caughtUp(replicas: readonly Server[]): Promise<void> {
  await quorate.client.ask('SELECT', 0);
  await quorate.client.ask('SET', 'mark', (marks += 1));
  for (const replica of replicas)
    await eventually('the replica has the mark', async () => (await call(replica, 'GET', 'mark')) === `"${marks}"`, 30_000);
}

async function expectSame(servers: readonly Server[]): Promise<void> {
  const expected = await contentsOf(quorate.client);
  for (const { client } of servers) expect(await contentsOf(client)).toEqual(expected);
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), users: USERS });
  cleanups.push(() => cluster.stop());
  quorate = await connect((await cluster.leader()).clientPort, PASSWORD);
  [valkey, redis8, redis7] = await Promise.all([startValkey, startRedis8, startRedisServer].map((starter) => start(starter)));
  for (const database of [3, 0]) {
    await quorate.client.ask('SELECT', database);
    await Promise.all(Array.from(writes.growth(), (words) => quorate.client.ask(...words)));
  }
  await quorate.client.ask('FUNCTION', 'LOAD', library('first'));
  await write(500);
});

afterAll(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

test('replicas of the leader and of followers get all writes, also after the leader is killed', async () => {
  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader) as [LocalMember, LocalMember];
  const [onFollower, onLeader, old] = judges() as [Server, Server, Server];
  await Promise.all([follow(onFollower, first.clientPort), follow(onLeader, leader.clientPort), follow(old, second.clientPort)]);
  await write(500);
  await caughtUp(judges());
  await quorate.client.ask('FUNCTION', 'LOAD', library('second'));
  await quorate.client.ask('FUNCTION', 'DELETE', 'first');
  // An entry of several parts.
  await quorate.client.ask('SET', 'short-long', Buffer.alloc(2_500_000, 'v'));
  await caughtUp(judges());
  for (const replica of judges()) expect(await call(replica, 'STRLEN', 'short-long')).toBe('2500000');
  await quorate.client.ask('DEL', 'short-long');
  for (let round = 0; round < 2; round += 1) {
    await write(1000);
    await caughtUp(judges());
    await expectSame(judges());
  }
  quorate = await connect(first.clientPort, PASSWORD);
  await Promise.all([write(1000), cluster.kill(leader)]);
  await follow(onLeader, (await cluster.leader()).clientPort);
  await caughtUp(judges());
  await expectSame(judges());
  for (const replica of judges()) expect(await info(replica, 'unexpected_error_replies')).toBe('0');
  // Nothing was repaired by a further full copy.
  const log = readFileSync(join(cluster.folder, `${leader.name}.log`), 'utf8');
  expect(log.match(/replica-connected/g)).toHaveLength(1);
  await cluster.start(leader);
});

test('a change of a large value sends only that change, and INFO shows when the replica has it', async () => {
  const [replica] = judges() as [Server];
  const many = Array.from({ length: 1600 }, (_, at) => String(1e9 + at));
  for (const name of ['RPUSH', 'SADD', 'HSET', 'ZADD']) await quorate.client.ask(name, `big-${name}`, ...many);
  await quorate.client.ask('SET', 'big', many.join());
  await quorate.client.ask('EVAL', "for i = 1, 300 do redis.call('xadd', KEYS[1], i, 'f', i) end", 1, 'big-XADD');
  await caughtUp([replica]);
  const before = Number(await info(replica, 'master_repl_offset'));
  const lines = `LINSERT big-RPUSH BEFORE 1000000077 a; LREM big-RPUSH 0 1000000099; SREM big-SADD 1000000005; HSET big-HSET 2 b; ZADD big-ZADD 9 1; APPEND big a
    XADD big-XADD MAXLEN 300 * f v; XDEL big-XADD 7; EXPIRE big-SADD 9000; RENAME big-HSET renamed; MOVE big-ZADD 3`;
  for (const line of lines.split(/\s*[;\n]\s*/)) await quorate.client.ask(...line.split(' '));
  await caughtUp([replica]);
  const offset = Number(await info(replica, 'master_repl_offset'));
  expect(offset - before).toBeLessThan(3000);
  const shown = new RegExp(`port=${replica.port},state=online,offset=(\\d+)`);
  await eventually('the offset is acknowledged', async () => Number(shown.exec(await call(quorate, 'INFO'))?.[1]) >= offset);
  await expectSame([replica]);
});

test('a replica resumes after a lost connection, without a full copy', async () => {
  const [replica] = judges() as [Server];
  const proxy = await startProxy({ port: quorate.port, address: '', run: () => Promise.resolve('') });
  await follow(replica, Number(new URL(proxy.address).port));
  await caughtUp([replica]);
  const requests: string[] = [];
  proxy.onRequest = (request) => void requests.push(request);
  await replica.client.ask('CONFIG', 'SET', 'replica-read-only', 'no');
  await replica.client.ask('SET', 'short-witness', 'a full copy would remove this');
  proxy.disconnect();
  await write(200);
  await caughtUp([replica]);
  expect(requests.join()).toContain('PSYNC');
  expect(await call(replica, 'DEL', 'short-witness')).toBe('1');
  await expectSame([replica]);
});

test('deadlines of fields reach each server in its own format, and released entries stay pending', async () => {
  const [newValkey, newRedis, old] = judges() as [Server, Server, Server];
  const fields = new RandomWrites(
    new SeededRandom(2),
    'HPEXPIRE h{key} 7000000 FIELDS 2 {element} {element};'.repeat(20) +
      'HPERSIST h{key} FIELDS 1 {element}; HSETEX h{key} EX 9000 FIELDS 1 {element} v',
    100_000,
  );
  const change = async (): Promise<void> => {
    await Promise.all(Array.from({ length: 400 }, () => quorate.client.call(...fields.next())));
    await quorate.client.ask('HSETEX', 'small', 'EX', 9000, 'FIELDS', 1, marks, 'v');
    await quorate.client.ask('HSETEX', 'renamed', 'PX', 1, 'FIELDS', 1, 'brief', 'v');
    await eventually('the field has expired', async () => (await call(quorate, 'HEXISTS', 'renamed', 'brief')) === '0');
  };
  const expectSameDeadlines = async (): Promise<void> => {
    await caughtUp(judges());
    const expected = await contentsOf(quorate.client, true);
    for (const { client } of [newValkey, newRedis]) expect(await contentsOf(client, true)).toEqual(expected);
    await expectSame([old]);
  };
  await follow(newValkey, quorate.port);
  await change();
  await expectSameDeadlines();
  for (const replica of [newValkey, newRedis]) {
    await replica.client.ask('REPLICAOF', 'NO', 'ONE');
    await follow(replica, quorate.port);
  }
  await expectSameDeadlines();
  for (const key of ['big-XADD', 'little']) {
    await quorate.client.ask('XADD', key, '9000000000000-1', 'f', 'v');
    await quorate.client.ask('XGROUP', 'CREATE', key, 'g', '9000000000000-0');
    await quorate.client.ask('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', key, '>');
    await quorate.client.ask('XNACK', key, 'g', 'FAIL', 'IDS', 1, '9000000000000-1');
    await caughtUp(judges());
    for (const { client } of judges()) expect(await ask(client, 'XPENDING', key, 'g')).toMatchObject({ 0: 1, 3: [['', '1']] });
    await quorate.client.ask('DEL', key);
  }
  for (const { client } of judges()) await client.ask('REPLICAOF', 'NO', 'ONE');
  const expected = await valueOf(quorate.client, 'small', true);
  for (const server of [newValkey, newRedis]) {
    await quorate.client.ask('MIGRATE', '127.0.0.1', server.port, 'small', 0, 30_000, 'REPLACE');
    await server.client.ask('MIGRATE', '127.0.0.1', quorate.port, 'small', 0, 30_000, 'AUTH', PASSWORD);
    expect(await valueOf(quorate.client, 'small', true)).toEqual(expected);
  }
  // Redis 7.0 judges the following tests, too.
  for (const database of [3, 0]) {
    await quorate.client.ask('SELECT', database);
    await quorate.client.ask('DEL', 'small', 'h0', 'h1', 'other0', 'other1');
  }
  await Promise.all(
    Array.from({ length: 40 }, (_, at) => quorate.client.ask('HSET', `h${at === 0 ? 0 : 1}`, at, 'v'.repeat(300))),
  );
});

test('DUMP and RESTORE carry every value to each server and back', async () => {
  // The lengths at which a listpack changes its encoding, and IDs whose differences overflow.
  for (const length of [63, 64, 125, 126, 4095, 4096, 16_377, 16_379])
    await quorate.client.ask('XADD', 'edges', '*', 'f', 'v'.repeat(length));
  for (const id of ['1-18446744073709551615', '2-0', '18446744073709551615-9'])
    await quorate.client.ask('XADD', 'ids', id, '', '');
  for (const key of (await ask(quorate.client, 'KEYS', '[^s]*')) as string[]) {
    const expected = await valueOf(quorate.client, key);
    for (const { client } of judges()) {
      for (const [from, to, name] of [[quorate.client, client, key] as const, [client, quorate.client, 'copy'] as const]) {
        const payload = await from.ask('DUMP', name);
        await to.ask('RESTORE', 'copy', 0, payload.type === 'bulk' ? payload.bytes : '', 'REPLACE');
        expect([key, await valueOf(to, 'copy')]).toEqual([key, expected]);
      }
    }
  }
});

test('both encodings of a listpack element of 16,383 bytes are read, and the newer one is written', async () => {
  for (const [at, { client }] of judges().entries()) {
    await client.ask('XADD', 'edge', '1-1', 'f', 'v'.repeat(16_378), 'g', 'w');
    const expected = await valueOf(client, 'edge');
    await client.ask('MIGRATE', '127.0.0.1', quorate.port, 'edge', 0, 30_000, 'REPLACE', 'AUTH', PASSWORD);
    const receiver = present(judges()[at % 2], 'it is not Redis 7.0');
    await quorate.client.ask('MIGRATE', '127.0.0.1', receiver.port, 'edge', 0, 30_000, 'REPLACE');
    expect(await valueOf(receiver.client, 'edge')).toEqual(expected);
  }
});

test('RESTORE and MIGRATE answer wrong arguments as Valkey does', async () => {
  const [judge] = judges() as [Server];
  await judge.client.ask('SET', 'given', 'text');
  const dumped = await judge.client.ask('DUMP', 'given');
  const lines = `DEL r; RESTORE r -1 P; RESTORE r x P; RESTORE r 0 nonsense-bytes; RESTORE r 0 P FREQ 256; RESTORE r 0 P IDLETIME -1
    RESTORE r 0 P FREQ 1 IDLETIME 1; RESTORE r 0 P FREQ; RESTORE r 5 P ABSTTL; EXISTS r; RESTORE r 90000 P IDLETIME 7; TTL r; RESTORE r 0 P
    RESTORE-ASKING r 0 P REPLACE FREQ 5; TTL r; RESTORE r 5 P ABSTTL REPLACE; DUMP r; MIGRATE 127.0.0.1 T r 0 9; MIGRATE 127.0.0.1 T r x 9
    MIGRATE 127.0.0.1 T r 0 9 KEYS r; MIGRATE 127.0.0.1 T r 0 9 AUTH2 a; MIGRATE 127.0.0.1 T r 0 9 NOPE; REPLCONF a; REPLCONF a b; BGSAVE a`;
  for (const line of lines.split(/\s*[;\n]\s*/)) {
    const words = line
      .split(' ')
      .map((word) => (word === 'P' && 'bytes' in dumped ? dumped.bytes : word === 'T' ? judge.port : word));
    const [ours, theirs] = [await call(quorate, ...words), await call(judge, ...words)];
    expect([line, ours.replace(/^8\d$/, '90')]).toEqual([line, theirs.replace(/^8\d$/, '90')]);
  }
});

test('MIGRATE moves keys to Valkey and back, and keeps those that were rejected or have changed', async () => {
  const [judge] = judges() as [Server];
  const to = (port: number, ...rest: string[]): (string | number)[] => ['MIGRATE', '127.0.0.1', port, '', 0, 30_000, ...rest];
  await quorate.client.ask('MSET', 'a', 1, 'b', 2, 'c', 3);
  await quorate.client.ask('EXPIRE', 'a', 9000);
  await judge.client.ask('SET', 'b', 'taken');
  expect(await call(quorate, ...to(judge.port, 'AUTH', 'wrong', 'KEYS', 'a'))).toMatch(/^-ERR Target instance/);
  expect(await call(quorate, ...to(judge.port, 'KEYS', 'a', 'b', 'missing'))).toMatch(/^-ERR Target instance .* BUSYKEY/);
  expect(await call(quorate, ...to(judge.port, 'COPY', 'KEYS', 'c'))).toBe('OK');
  expect(await ask(quorate.client, 'MGET', 'a', 'b', 'c')).toEqual([null, '2', '3']);
  expect(await call(judge, ...to(quorate.port, 'REPLACE', 'AUTH', PASSWORD, 'KEYS', 'a', 'b'))).toBe('OK');
  expect([await ask(quorate.client, 'MGET', 'a', 'b'), Number(await call(quorate, 'TTL', 'a')) > 0]).toEqual([
    ['1', 'taken'],
    true,
  ]);

  const other = await connect(quorate.port, PASSWORD);
  const proxy = await startProxy({ port: judge.port, address: '', run: () => Promise.resolve('') });
  const port = Number(new URL(proxy.address).port);
  proxy.onRequest = async (request) => {
    if (request.includes('RESTORE')) await other.client.ask('SET', 'a', 'newer');
  };
  expect(await call(quorate, ...to(port, 'KEYS', 'a'))).toMatch(/^-ERR a key changed/);
  const leaving = await connect(quorate.port, PASSWORD);
  proxy.onRequest = (request) => {
    if (request.includes('RESTORE')) leaving.client.close();
  };
  await leaving.client.call(...to(port, 'REPLACE', 'KEYS', 'b', 'c'));
  proxy.onRequest = () => proxy.stop();
  expect(await call(quorate, ...to(port, 'REPLACE', 'KEYS', 'a'))).toMatch(/^-IOERR/);
  expect(await call(quorate, ...to(quorate.port, 'REPLACE', 'AUTH', PASSWORD, 'KEYS', 'a'))).toMatch(/^-ERR a key changed/);
  expect(await call(quorate, 'GET', 'a')).toBe('"newer"');

  await other.client.ask('AUTH', 'app', 'secret');
  expect(await call(other, ...to(judge.port, 'AUTH', 'KEYS', 'KEYS', 'app:missing'))).toBe('NOKEY');
  for (const words of [to(judge.port, 'KEYS', 'app:1', 'a'), ['MIGRATE', '127.0.0.1', judge.port, 'a', 0, 9], ['SYNC'], ['SAVE']])
    expect(await call(other, ...words)).toMatch(/^-NOPERM/);
});

test('SAVE takes a snapshot, and LASTSAVE is the current time', async () => {
  expect([await call(quorate, 'SAVE'), await info(quorate, 'rdb_saves')]).toEqual(['OK', '1']);
  const { name } = present(
    cluster.members.find(({ clientPort }) => clientPort === quorate.port),
    'it is a member',
  );
  await eventually('a snapshot', () => readFileSync(join(cluster.folder, `${name}.log`), 'utf8').includes('snapshot-taken'));
  const before = Number(await call(quorate, 'LASTSAVE'));
  expect(await call(quorate, 'BGSAVE')).toBe('Background saving started');
  await eventually('LASTSAVE advances', async () => Number(await call(quorate, 'LASTSAVE')) > before);
});

const load = (starter: typeof startValkey, folder: string, name: string): Promise<Server> =>
  start(starter, '--dir', folder, '--dbfilename', name).then(async (server) => {
    await eventually('the file is loaded', async () => (await call(server, 'PING')) === 'PONG');
    return server;
  });

test('the files of valkey-cli --rdb and of an export from a cluster, a snapshot and an archive have all data', async () => {
  const path = (name: string): string => join(cluster.folder, name);
  const address = `redis://127.0.0.1:${quorate.port}`;
  execFileSync(programOf('valkey', 'valkey-cli'), ['-u', address, '--rdb', path('cli.rdb')], { env, stdio: 'ignore' });
  const timeMs = await archiverOf(cluster).round('first');
  await runQuorate(['archive', 'export', path('archive'), '--out', path('snapshot')]);
  const sources = {
    live: [address],
    saved: [path('snapshot')],
    archived: [path('archive'), '--time', new Date(timeMs).toISOString()],
  };
  for (const [name, words] of Object.entries(sources)) {
    const ran = await runQuorate(['export', ...words, '--out', path(`${name}.rdb`)], { env });
    expect(ran).toMatchObject({ code: 0, err: '', out: expect.stringContaining('no S3 objects, etcd keys') });
  }
  const files = [
    [startValkey, 'cli'] as const,
    [startRedisServer, 'live'] as const,
    [startRedis8, 'saved'] as const,
    [startValkey, 'archived'] as const,
  ];
  await expectSame(await Promise.all(files.map(([starter, name]) => load(starter, cluster.folder, `${name}.rdb`))));
  expect(await runQuorate(['export', address, '--out', path('none')])).toMatchObject({
    code: 1,
    err: expect.stringContaining('NOAUTH'),
  });
  expect([existsSync(path('none')), existsSync(path('none.part'))]).toEqual([false, false]);
});

test('with several shards, an export has all keys, and a replica those of its shard', async () => {
  const sharded = await LocalCluster.create({ program: buildProgram(), members: 1, shards: 2, users: USERS });
  cleanups.push(() => sharded.stop());
  const members = sharded.members as [LocalMember, LocalMember];
  const replicas = judges().slice(0, 2) as [Server, Server];
  quorate = await connect(members[0].clientPort, PASSWORD);
  await write(300);
  await follow(replicas[0], members[0].clusterPort);
  await caughtUp([replicas[0]]);
  await useShards(sharded, 2);
  await follow(replicas[1], members[1].clusterPort);
  await write(300);
  await quorate.client.ask('FUNCTION', 'LOAD', library('third'));
  expect(await call(quorate, 'SYNC')).toMatch(/^-ERR this cluster has several shards/);
  const words = ['export', `redis://127.0.0.1:${quorate.port}`, '--out', join(sharded.folder, 'all.rdb')];
  expect(await runQuorate(words, { env })).toMatchObject({ code: 0, err: expect.stringContaining('several shards') });
  await expectSame([await load(startRedisServer, sharded.folder, 'all.rdb')]);
  const count = async (server: Server): Promise<number> => Number(await call(server, 'DBSIZE'));
  await eventually(
    'each key is on one replica',
    async () => (await count(replicas[0])) + (await count(replicas[1])) === (await count(quorate)),
    30_000,
  );
  await eventually(
    'the replicas have all keys',
    async () => {
      const [first, second] = await Promise.all(replicas.map(({ client }) => contentsOf(client).catch(() => ({}))));
      return isDeepStrictEqual({ ...first, ...second }, await contentsOf(quorate.client));
    },
    30_000,
  );
});
