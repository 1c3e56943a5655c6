/** Three shards in real processes: what plain clients and cluster clients see, also while slots move. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { Cluster, Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { present } from '../../../src/base/assert.ts';
import { countSlots, rangeAround } from '../../../src/base/slots.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { observeShards, useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const LIBRARY = "#!lua name=early\nredis.register_function('fetch', function(keys) return redis.call('GET', keys[1]) end)";
const KEYS = Array.from({ length: 500 }, (_, number) => `key:${number}`);

let cluster: LocalCluster;
let clients: (Redis | Cluster)[] = [];
let earlySha = '';

function memberOf(shard: number): LocalMember {
  return present(cluster.members[shard], 'each shard has one member');
}

function connect(shard = 0, port: 'clientPort' | 'clusterPort' = 'clientPort'): Redis {
  const client = new Redis({ host: '127.0.0.1', port: memberOf(shard)[port], password: PASSWORD, maxRetriesPerRequest: 0 });
  clients.push(client);
  return client;
}

function connectCluster(): Cluster {
  const client = new Cluster([{ host: '127.0.0.1', port: memberOf(0).clusterPort }], { redisOptions: { password: PASSWORD } });
  clients.push(client);
  return client;
}

async function ownerOf(key: string): Promise<number> {
  const slot = slotOf(Buffer.from(key));
  return (await observeShards(cluster)).findIndex(({ report }) => rangeAround(report?.owned ?? [], slot) !== null);
}

async function keyOn(shard: number): Promise<string> {
  const owned = (await observeShards(cluster))[shard]?.report?.owned ?? [];
  return present(
    KEYS.find((key) => rangeAround(owned, slotOf(Buffer.from(key)))),
    'every shard has one of the keys',
  );
}

/** Moves the key's slot to the next shard. */
async function move(key: string): Promise<void> {
  const [slot, source] = [slotOf(Buffer.from(key)), await ownerOf(key)];
  const target = (source + 1) % 3;
  const answer = await cluster.admin(memberOf(source), ADMIN_PATHS.moveSlots, { target, slots: [{ first: slot, last: slot }] });
  expect(answer).toEqual({ status: 200, body: {} });
  await eventually('the slot has moved', async () =>
    (await observeShards(cluster)).every(({ report }) => report?.outgoing === null),
  );
  expect(await ownerOf(key)).toBe(target);
}

async function fill(client: Redis): Promise<void> {
  await client.flushall();
  await Promise.all(KEYS.map((key) => client.set(key, key)));
}

async function scanAll(client: Redis): Promise<string[]> {
  const found: string[] = [];
  let cursor = '0';
  do {
    const [next, keys] = await client.scan(cursor, 'COUNT', 37);
    found.push(...keys);
    cursor = next;
  } while (cursor !== '0');
  return found.sort();
}

async function blockedClients(client: Redis): Promise<void> {
  await eventually('a client is blocked', async () => !(await client.info('clients')).includes('blocked_clients:0'));
  // Linearizable, and after the blocked command on its shard.
  await client.dbsize();
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program, shards: 3, members: 1 });
  const client = connect();
  earlySha = String(await client.script('LOAD', "return redis.call('GET', KEYS[1])"));
  await client.function('LOAD', LIBRARY);
  await fill(client);
  await useShards(cluster, 3);
}, 120_000);

afterEach(() => {
  for (const client of clients) client.disconnect();
  clients = [];
});

afterAll(() => cluster.stop());

describe('a plain client', () => {
  test('finds the keys, scripts and functions from before the shards were added, through every member', async () => {
    for (const { report } of await observeShards(cluster)) expect(countSlots(report?.owned ?? [])).toBeGreaterThan(4800);
    for (const shard of [0, 1, 2]) {
      const client = connect(shard);
      expect(await Promise.all(KEYS.map((key) => client.get(key)))).toEqual(KEYS);
      const key = await keyOn(shard);
      expect([await client.evalsha(earlySha, 1, key), await client.fcall('fetch', 1, key)]).toEqual([key, key]);
    }
    await eventually('the first shard has deleted what it gave away', async () => {
      const statuses = await Promise.all(cluster.members.map((member) => cluster.status(member)));
      return statuses.reduce((sum, status) => sum + (status?.keys ?? 0), 0) === KEYS.length;
    });
  });

  test('sees all shards in SCAN, KEYS, DBSIZE and FLUSHALL', async () => {
    const client = connect(1);
    await fill(client);
    expect(await scanAll(client)).toEqual(KEYS.toSorted());
    expect((await client.keys('*')).sort()).toEqual(KEYS.toSorted());
    expect(await client.dbsize()).toBe(KEYS.length);
    expect(KEYS).toContain(await client.randomkey());
    await client.flushall();
    expect([await connect(2).dbsize(), await client.randomkey()]).toEqual([0, null]);
  });

  test('loads a script on all shards, and can use it in the same pipeline', async () => {
    const client = connect(2);
    const keys = await Promise.all([0, 1, 2].map(keyOn));
    const sha = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
    const replies = await Promise.all([client.script('LOAD', 'return 1'), ...keys.map((key) => client.evalsha(sha, 1, key))]);
    expect(replies).toEqual([sha, 1, 1, 1]);
    expect(await client.script('EXISTS', sha, '0'.repeat(40))).toEqual([1, 0]);
  });

  test('gets an error for whatever would have to be atomic across slots', async () => {
    const client = connect();
    await expect(client.mset('a', 1, 'b', 2)).rejects.toThrow(/^CROSSSLOT/);
    await expect(client.multi().set('a', 1).set('b', 2).exec()).rejects.toThrow(/^CROSSSLOT/);
    await expect(client.multi().flushall().exec()).rejects.toThrow(/^CROSSSLOT/);
    await expect(client.eval("return redis.call('GET', 'b')", 1, 'a')).rejects.toThrow('do not hash to the same slot');
    await expect(client.sort('a', 'BY', 'weight:*')).rejects.toThrow('denied in Cluster mode');
    await expect(client.swapdb(0, 1)).rejects.toThrow('not allowed in cluster mode');
    expect(await client.mset('{user}a', 1, '{user}b', 2)).toBe('OK');
    expect(await client.exists('a')).toBe(0);
  });

  test('receives messages and notifications from all shards, once each', async () => {
    const [subscriber, client] = [connect(0), connect(1)];
    const received: string[] = [];
    subscriber.on('message', (_channel, message) => received.push(message));
    await client.config('SET', 'notify-keyspace-events', 'E$');
    await subscriber.subscribe('news', '__keyevent@0__:set');
    const key = await keyOn(2);
    expect(await client.publish('news', 'direct')).toBe(1);
    await client.eval("redis.call('PUBLISH', 'news', 'scripted')", 1, key);
    await client.set(key, 'value');
    await eventually('the messages have arrived', () => received.length >= 3);
    await client.config('SET', 'notify-keyspace-events', '');
    expect(received).toEqual(['direct', 'scripted', key]);
  });

  test('gets the channels of all shards, even if a client that asked at the same time disconnects', async () => {
    await connect(1).subscribe('remote');
    const client = connect(0);
    for (let round = 0; round < 20; round += 1) {
      const others = [connect(0), connect(0), connect(0)];
      await Promise.all(others.map((other) => other.ping()));
      for (const other of others) other.pubsub('CHANNELS', 'remote').catch(() => undefined);
      const listed = client.pubsub('CHANNELS', 'remote');
      for (const other of others) other.stream.resetAndDestroy();
      for (const other of others) other.disconnect();
      expect(await listed).toEqual(['remote']);
    }
  });

  test('finds the clients of other members in CLIENT LIST', async () => {
    await connect(2).client('SETNAME', 'worker');
    const client = connect(0);
    await client.client('SETNAME', 'dashboard');
    expect(String(await client.client('LIST')).match(/name=(worker|dashboard) /g)).toEqual(['name=dashboard ', 'name=worker ']);
  });

  test('lists, unblocks and kills the clients of other members', async () => {
    const admin = connect(0);
    const workers = [connect(0), connect(1), connect(2)];
    const ids = await Promise.all(workers.map((worker) => worker.client('ID')));
    const listed = async (): Promise<string> => String(await admin.client('LIST', 'ID', ...ids));
    const popped = Promise.all(workers.map((worker) => worker.blpop('nothing', 0)));
    await eventually('all workers are blocked', async () => (await listed()).match(/ flags=b /g)?.length === 3);
    for (const id of ids) expect(await admin.client('UNBLOCK', id)).toBe(1);
    expect(await popped).toEqual([null, null, null]);
    for (const id of ids) expect(await admin.client('KILL', 'ID', id)).toBe(1);
    await eventually('their connections are closed', async () => (await listed()) === '');
  });

  test('is not told that the server is a cluster', async () => {
    await expect(connect().cluster('SLOTS')).rejects.toThrow('cluster support disabled');
    expect(await connect().info('cluster')).toContain('cluster_enabled:0');
  });
});

describe('a cluster client', () => {
  test('is redirected to the owner of a slot, and each member reports only its own keys', async () => {
    await fill(connect());
    const key = await keyOn(2);
    const direct = [0, 1, 2].map((shard) => connect(shard, 'clusterPort'));
    await expect(direct[0]?.get(key)).rejects.toThrow(`MOVED ${slotOf(Buffer.from(key))} 127.0.0.1:${memberOf(2).clusterPort}`);
    expect((await Promise.all(direct.map(scanAll))).flat().sort()).toEqual(KEYS.toSorted());
    expect(await direct[1]?.cluster('INFO')).toContain('cluster_state:ok');
    const client = connectCluster();
    expect(await Promise.all(KEYS.map((each) => client.get(each)))).toEqual(KEYS);
  });
});

test('metrics count owned slots, the forwarded commands of plain clients and the redirections of cluster clients', async () => {
  const read = (name: string): Promise<number[]> => Promise.all(cluster.members.map((member) => cluster.metric(member, name)));
  const counts = async (): Promise<number[]> => [
    ...(await read('quorate_forwarded_commands_total')),
    ...(await read('quorate_redirections_total')),
  ];
  const [own, other, before] = [await keyOn(0), await keyOn(2), await counts()];
  await Promise.all([connect().get(own), connect().get(other), connectCluster().get(other)]);
  await expect(connect(1, 'clusterPort').get(other)).rejects.toThrow(/^MOVED/);
  expect((await counts()).map((count, at) => count - (before[at] ?? 0))).toEqual([1, 0, 0, 0, 1, 0]);
  const shards = await observeShards(cluster);
  expect(await read('quorate_owned_slots')).toEqual(shards.map(({ report }) => countSlots(report?.owned ?? [])));
});

describe('while a slot moves', () => {
  test('a blocked client keeps waiting, and gets the next element', async () => {
    const [waiter, direct, client] = [connect(), connectCluster(), connect()];
    const popped = Promise.all([waiter.blpop('{jobs}a', 0), direct.blpop('{jobs}b', 0)]);
    await blockedClients(client);
    await move('jobs');
    await Promise.all([client.rpush('{jobs}a', 'first'), client.rpush('{jobs}b', 'second')]);
    expect(await popped).toEqual([
      ['{jobs}a', 'first'],
      ['{jobs}b', 'second'],
    ]);
  });

  test('XREAD keeps waiting for the entries after the one that was the last when it began', async () => {
    const [waiter, client] = [connect(), connect()];
    await client.xadd('events', '1-1', 'old', 'entry');
    const read = waiter.xread('BLOCK', 0, 'STREAMS', 'events', '$');
    await blockedClients(client);
    await move('events');
    await client.xadd('events', '2-1', 'new', 'entry');
    expect(await read).toEqual([['events', [['2-1', ['new', 'entry']]]]]);
  });

  test('a transaction that watches its keys aborts, and succeeds when it is repeated', async () => {
    const client = connect();
    await client.watch('balance');
    await move('balance');
    expect(await client.multi().incr('balance').exec()).toBeNull();
    await client.watch('balance');
    expect(await client.multi().incr('balance').exec()).toEqual([[null, 1]]);
  });

  test('pipelined writes keep their order and DBSIZE stays exact, as shards are removed and added', async () => {
    await fill(connect());
    let isMoving = true;
    const append = async (client: Redis | Cluster, name: string): Promise<void> => {
      const keys = Array.from({ length: 20 }, (_, number) => `${name}:${number}`);
      // Cluster clients repeat redirected commands in any order.
      const depth = client instanceof Cluster ? 1 : 5;
      await Promise.all(keys.map((key) => client.rpush(key, 'start')));
      for (let length = 1; isMoving; length += depth) {
        const expected = Array.from({ length: depth }, (_, at) => length + at + 1);
        const lengths = await Promise.all(keys.map((key) => Promise.all(expected.map((value) => client.rpush(key, value)))));
        expect(lengths).toEqual(keys.map(() => expected));
      }
    };
    const count = async (client: Redis): Promise<void> => {
      await eventually('all lists exist', async () => (await client.dbsize()) === KEYS.length + 60);
      while (isMoving) expect(await client.dbsize()).toBe(KEYS.length + 60);
    };
    const reshard = async (): Promise<void> => {
      await eventually('all lists exist', async () => (await connect().dbsize()) === KEYS.length + 60);
      for (const shards of [2, 3]) await useShards(cluster, shards);
    };
    const load = [append(connect(0), 'a'), append(connect(1), 'b'), append(connectCluster(), 'c'), count(connect(1))];
    await Promise.all([...load, reshard().finally(() => (isMoving = false))]);
  }, 120_000);
});

test('with one shard again, commands may use several slots', async () => {
  const client = connect();
  await fill(client);
  await useShards(cluster, 1);
  expect(await client.mget(KEYS)).toEqual(KEYS);
}, 120_000);

test('a cluster client that counts or flushes a shard without slots leaves the other shards alone', async () => {
  const empty = connect(2, 'clusterPort');
  expect(await empty.dbsize()).toBe(0);
  await empty.flushall();
  await empty.multi().flushdb().exec();
  expect(await empty.evalsha(String(await empty.script('LOAD', 'return 42')), 0)).toBe(42);
  expect(await connect().dbsize()).toBe(KEYS.length);
});

test.each<[string, number, string[][]]>([
  [
    'keys with one hash tag',
    0,
    [['MGET', '{a}1', '{a}2'], ['DBSIZE'], ['EVAL', "return redis.call('GET', '{a}2')", '1', '{a}1']],
  ],
  ['keys in two slots', 1, [['MGET', 'a', 'b']]],
  ['a watched key of another slot', 1, [['WATCH', 'a'], ['MULTI'], ['SET', 'b', '1'], ['EXEC']]],
  ['DBSIZE in a transaction', 1, [['MULTI'], ['DBSIZE'], ['EXEC']]],
  ['a script with an undeclared key', 1, [['EVAL', "return redis.call('GET', 'a')", '0']]],
  ['SORT with a pattern', 1, [['SORT', 'list', 'BY', 'weight_*']]],
  ['SWAPDB', 1, [['SWAPDB', '3', '4']]],
])('one shard counts what would fail with several: %s', async (_what, count, commands) => {
  const counted = async (): Promise<number> => (await cluster.status(memberOf(0)))?.crossSlotCommands ?? NaN;
  const [client, before] = [connect(), await counted()];
  for (const [name = '', ...words] of commands) await client.call(name, ...words);
  expect((await counted()) - before).toBe(count);
});

test('the count ends with a restart, although the member runs the scripts of its log again', async () => {
  await connect().eval("return redis.call('SET', 'a', 1)", 0);
  await cluster.kill(memberOf(0));
  await cluster.start(memberOf(0));
  await eventually('the member is ready', async () => (await cluster.status(memberOf(0)))?.ready === true);
  await eventually('the count is 0', async () => (await cluster.status(memberOf(0)))?.crossSlotCommands === 0);
});
