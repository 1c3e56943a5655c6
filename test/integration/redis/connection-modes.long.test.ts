/** Client-side caching, Sentinel and the commands that concern all members, on real processes. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { startValkey } from '../../support/newer-servers.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { PlainConnection } from './plain-connection.ts';
import type { Plain } from './plain-connection.ts';

const ALL = ['invalidate', null];
const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((clean) => clean())));

async function open(port: number, password: string | null = PASSWORD, onPush?: (push: Plain) => void): Promise<PlainConnection> {
  const connection = await PlainConnection.open(port, password ?? undefined, onPush);
  cleanups.push(() => connection.close());
  return connection;
}

function pushed({ pushes }: PlainConnection, push: Plain): Promise<void> {
  return eventually(JSON.stringify(push), () => pushes.some((each) => JSON.stringify(each) === JSON.stringify(push)), 30_000);
}

/** `>` marks the commands of another client. */
const TRACKING_STEPS = `
  CLIENT TRACKINGINFO; CLIENT GETREDIR; CLIENT CACHING YES; CLIENT TRACKING MAYBE; CLIENT TRACKING ON PREFIX a; CLIENT TRACKING ON PREFIX
  CLIENT TRACKING ON REDIRECT 99999; CLIENT TRACKING ON REDIRECT x; CLIENT TRACKING ON OPTIN OPTOUT; CLIENT TRACKING ON BCAST OPTIN
  CLIENT TRACKING ON BCAST PREFIX ab PREFIX a; >MSET a 1 b 2; CLIENT TRACKING ON; CLIENT TRACKING ON BCAST; CLIENT CACHING NO
  CLIENT TRACKINGINFO; CLIENT GETREDIR; MGET a b missing; >SET a 2; >SET a 3; >SET other 1; >SETNX b 9; >DEL b; >SET missing 1
  GET a; SET a 4; GET a; >RENAME a c; GET c; >EXPIRE c 100; HGET h f; >HSET h f 1; HGET h f; >SELECT 1; >SET h 1; >SELECT 0
  MULTI; GET c; PTTL none; EXEC; >SET c 5; >SET none 1; EVAL_RO return(redis.call('get','c')) 0; >SET c 6
  GET c; >FLUSHALL; >SET c 7; CLIENT TRACKING OFF; GET c; >SET c 8
  CLIENT TRACKING ON OPTIN; GET c; >SET c 9; CLIENT CACHING YES; CLIENT TRACKINGINFO; GET c; GET d; >SET d 1; >SET c 1
  CLIENT CACHING YES; MULTI; GET c; GET d; EXEC; GET e; >SET c 2; >SET d 2; >SET e 2; CLIENT TRACKING ON OPTOUT; CLIENT TRACKING OFF
  CLIENT TRACKING ON OPTOUT; CLIENT CACHING YES; CLIENT CACHING NO; GET c; GET d; >SET c 3; >SET d 3; CLIENT TRACKING OFF
  CLIENT TRACKING ON NOLOOP; GET c; SET c 4; GET d; SETNX d 1; >SET d 4; CLIENT TRACKING OFF
  CLIENT TRACKING ON BCAST PREFIX u: NOLOOP; CLIENT TRACKING ON BCAST PREFIX u:1 NOLOOP; CLIENT TRACKING ON BCAST PREFIX v: NOLOOP
  CLIENT TRACKINGINFO; >SET u:1 1; >SET v:1 1; >SET w:1 1; SET u:2 1; INCR u:2; DEL u:2; >SET u:1 2; CLIENT TRACKING OFF
  CLIENT PAUSE x; CLIENT PAUSE -1; CLIENT PAUSE 1 READ; CLIENT UNPAUSE; CLIENT CAPA other; WAITAOF 2 0 0; COMMANDLOG LEN other
  COMMAND GETKEYSANDFLAGS GET a; COMMAND GETKEYSANDFLAGS PING a; LATENCY HISTOGRAM nothing`
  .split(/[;\n]/)
  .flatMap((step) => step.trim() || []);

/** Each step with its reply and the pushes that it caused. */
async function playTracking(client: PlainConnection, other: PlainConnection): Promise<readonly Plain[]> {
  const seen: Plain[] = [];
  let isQueuing = false;
  await other.call('FLUSHALL');
  for (const step of TRACKING_STEPS) {
    const reply = await (step.startsWith('>') ? other.call(step.slice(1)) : client.call(step));
    isQueuing = step === 'MULTI' || (isQueuing && step !== 'EXEC');
    // A read makes a follower catch up.
    if (!isQueuing && !step.startsWith('CLIENT')) await client.call('DBSIZE');
    seen.push([step, reply, client.pushes.splice(0)]);
  }
  return seen;
}

/** Readers with caches race with a writer. In the end, no cache may hold an old value. */
async function expectNoStaleValues(
  ports: readonly number[],
  writer: PlainConnection,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const keys = ['a', 'b', 'c', 'd'];
  const state = { isOver: false };
  const caches = ports.map(async (port, at) => {
    const cache = new Map<Plain, Plain>();
    const reader = await open(port, PASSWORD, (push) => {
      const [, names] = push as [string, string[] | null];
      for (const name of names ?? keys) cache.delete(name);
    });
    await reader.call('CLIENT TRACKING ON');
    const fill = async (key: string): Promise<void> => {
      const commands = at % 2 === 0 ? [`GET ${key}`] : ['MULTI', `GET ${key}`, 'EXEC'];
      const value = [(await Promise.all(commands.map((command) => reader.call(command)))).at(-1) ?? null].flat()[0] ?? null;
      if (!String(value).startsWith('-')) cache.set(key, value);
    };
    while (!state.isOver) await Promise.all([reader.call('PING'), ...keys.filter((key) => !cache.has(key)).map(fill)]);
    return cache;
  });
  let count = 0;
  const write = (): Promise<unknown> => Promise.all(keys.map((key) => writer.call(`SET ${key} ${(count += 1)}`)));
  const writing = (async () => {
    while (!state.isOver) await write();
  })();
  await eventually('some writes', () => count >= 100);
  await meanwhile();
  state.isOver = true;
  const filled = await Promise.all(caches);
  await writing;
  await write();
  await eventually('all caches are empty', () => filled.every(({ size }) => size === 0), 30_000);
}

describe('three members', () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await LocalCluster.create({ program: buildProgram(), sentinelMasterNames: 'orders,jobs' });
  });
  afterAll(() => cluster.stop());

  async function roles(): Promise<readonly [leader: LocalMember, follower: LocalMember, other: LocalMember]> {
    const leader = await cluster.leader();
    await eventually('all are ready', async () =>
      (await Promise.all(cluster.members.map((each) => cluster.status(each)))).every(
        (status) => status?.replication?.leader && status.ready,
      ),
    );
    const [first, second] = cluster.members.filter((member) => member !== leader);
    return [leader, present(first, 'two follow'), present(second, 'two follow')];
  }

  test('replies and invalidations are those of Valkey, on the leader and on a follower', async () => {
    const valkey = await startValkey();
    cleanups.push(() => valkey.stop());
    const expected = await playTracking(await open(valkey.port, null), await open(valkey.port, null));
    const [leader, follower, other] = await roles();
    for (const member of [leader, follower])
      expect(await playTracking(await open(member.clientPort), await open(other.clientPort))).toEqual(expected);
  });

  test('expiry and SWAPDB invalidate, and a script that is undone does not', async () => {
    const [leader, follower] = await roles();
    const [client, writer] = [await open(follower.clientPort), await open(leader.clientPort)];
    await client.call('CLIENT TRACKING ON BCAST PREFIX x:');
    const script = writer.call(['EVAL', "redis.call('SET', 'x:undone', 1) while true do end", '0']);
    await eventually('the script is killed', async () => (await client.call('SCRIPT KILL')) === 'OK');
    await script;
    await writer.call('SET x:short 1 PX 300');
    await eventually('it was set and has expired', () => client.pushes.length >= 2);
    await writer.call('SWAPDB 0 1');
    await pushed(client, ALL);
    expect(client.pushes).toEqual([['invalidate', ['x:short']], ['invalidate', ['x:short']], ALL]);
  });

  test('a redirection reaches a client of another member, and reports when that is gone', async () => {
    const [leader, follower] = await roles();
    const [client, target] = [await open(follower.clientPort), await open(leader.clientPort)];
    const id = await target.call('CLIENT ID');
    expect(await client.call(`CLIENT TRACKING ON REDIRECT ${String(id)}`)).toBe('OK');
    await client.call('GET price');
    await target.call('SET price 2');
    await pushed(target, ['invalidate', ['price']]);
    expect(target.pushes).toHaveLength(1);
    target.close();
    await pushed(client, ['tracking-redir-broken', id]);
    expect(await client.call('CLIENT INFO')).toMatch(new RegExp(`flags=tR .* redir=${String(id)} `));
  });

  test('INFO counts the hits of transactions, and scripts see the version that redis-py demands for its cache', async () => {
    const client = await open((await cluster.leader()).clientPort);
    const hits = async (): Promise<number> => Number(/keyspace_hits:(\d+)/.exec(String(await client.call('INFO stats')))?.[1]);
    const before = await hits();
    for (const command of ['SET hit 1', 'MULTI', 'GET hit', 'GET miss', 'EXEC']) await client.call(command);
    expect(await hits()).toBe(before + 1);
    const script = "return redis.call('INFO', 'server'):match('redis_version:(%S+)')";
    expect(await client.call(['EVAL', script, '0'])).toBe('7.4.0');
    expect(await client.call('HELLO')).toContain('7.4.0');
    expect(await client.call(['SCRIPT', 'SHOW', String(await client.call(['SCRIPT', 'LOAD', script]))])).toBe(script);
  });

  test('CLIENT PAUSE holds the writes of all members, but no reads', async () => {
    const [leader, follower, other] = await roles();
    const [admin, writer, reader] = [
      await open(follower.clientPort),
      await open(other.clientPort),
      await open(leader.clientPort),
    ];
    await writer.call('SET paused before');
    expect(await admin.call('CLIENT PAUSE 100000 WRITE')).toBe('OK');
    const written = writer.call('SET paused after');
    for (let count = 0; count < 20; count += 1) expect(await reader.call('GET paused')).toBe('before');
    expect(await admin.call('CLIENT UNPAUSE')).toBe('OK');
    expect(await written).toBe('OK');
    expect(await writer.call('WAITAOF 1 2 0')).toEqual([1, 2]);
  });

  test('a member that restarts during CLIENT PAUSE holds writes from its first moment', async () => {
    const [leader, follower] = await roles();
    const admin = await open(leader.clientPort);
    await admin.call('SET paused before');
    expect(await admin.call('CLIENT PAUSE 100000 WRITE')).toBe('OK');
    await cluster.kill(follower);
    await cluster.start(follower);
    await eventually('it takes a write', () =>
      open(follower.clientPort).then(
        (early) => Boolean(early.call('SET paused early').catch(() => undefined)),
        () => false,
      ),
    );
    await roles();
    const [writer, reader] = [await open(follower.clientPort), await open(follower.clientPort)];
    const written = writer.call('SET paused after');
    for (let count = 0; count < 20; count += 1) expect(await reader.call('GET paused')).toBe('before');
    await eventually('all members have ended the pause', async () => (await admin.call('CLIENT UNPAUSE')) === 'OK');
    expect(await written).toBe('OK');
  });

  test('Sentinel clients find the master and replicas under any name, and follow SENTINEL FAILOVER', async () => {
    const [leader, follower] = await roles();
    const sentinels = [{ host: '127.0.0.1', port: follower.sentinelPort }];
    const options = { sentinels, name: 'unlisted', password: PASSWORD, sentinelPassword: 'of the old sentinels' };
    const [master, replica] = [new Redis(options), new Redis({ ...options, role: 'slave' })];
    const nodeRedis = createSentinel({
      name: 'jobs',
      sentinelRootNodes: sentinels,
      nodeClientOptions: { password: PASSWORD },
      replicaPoolSize: 1,
    });
    cleanups.push(
      () => master.disconnect(),
      () => replica.disconnect(),
      () => nodeRedis.destroy(),
    );
    await nodeRedis.on('error', () => undefined).connect();
    await master.set('found', '1');
    expect([await replica.get('found'), await nodeRedis.get('found')]).toEqual(['1', '1']);
    expect(await replica.role()).toEqual(['slave', '127.0.0.1', leader.clientPort, 'connected', expect.any(Number)]);

    const [stranger, admin] = [await open(follower.sentinelPort, 'wrong'), await open(follower.sentinelPort)];
    void stranger.call('SUBSCRIBE +switch-master').catch(() => undefined);
    expect(await (await open(follower.sentinelPort, 'wrong')).call('SENTINEL FAILOVER orders')).toMatch(/^-NOPERM/);
    await eventually('a follower has caught up', async () => (await admin.call('SENTINEL FAILOVER orders')) === 'OK');
    await eventually('another member leads', async () => (await cluster.leader()) !== leader);
    const next = await cluster.leader();
    await pushed(stranger, ['message', '+switch-master', `unlisted 127.0.0.1 ${leader.clientPort} 127.0.0.1 ${next.clientPort}`]);
    await eventually('node-redis uses the new master', () => nodeRedis.getMasterNode()?.port === next.clientPort);
    expect(await master.incr('found')).toBe(2);
  });

  test('a sentinel answers a pipeline whose sender has closed its side, and rejects a long command', async () => {
    const ask = (input: string): Promise<string> =>
      text(connect(cluster.member('member-1').sentinelPort, '127.0.0.1').end(input));
    expect(await ask('PING\r\n'.repeat(100))).toBe('+PONG\r\n'.repeat(100));
    expect(await ask(`*2\r\n$4\r\nPING\r\n$100000\r\n${'x'.repeat(20_000)}`)).toMatch(/^-ERR .*16384 bytes/);
  });

  test('no cache keeps an old value when the leader is killed, and Sentinel reports it as down', async () => {
    const [leader, follower, other] = await roles();
    await expectNoStaleValues([follower.clientPort, other.clientPort], await open(other.clientPort), async () => {
      await cluster.kill(leader);
      await cluster.leader();
    });
    const sentinel = await open(follower.sentinelPort, null);
    const isDown = async (): Promise<boolean> =>
      new RegExp(`port,${leader.replicaPort},runid,\\w+,flags,s_down`).test(
        String(await sentinel.call('SENTINEL REPLICAS orders')),
      );
    await eventually('the former leader is a replica that is down', isDown, 30_000);
    await cluster.start(leader);
  });

  test('a member that is cut off invalidates everything, and closes the targets of other members', async () => {
    const [leader, follower, other] = await roles();
    const [client, target, source] = [
      await open(follower.clientPort),
      await open(follower.clientPort),
      await open(other.clientPort),
    ];
    await client.call('CLIENT TRACKING ON');
    await source.call(`CLIENT TRACKING ON REDIRECT ${String(await target.call('CLIENT ID'))}`);
    await Promise.all([source.call('GET k'), client.call('GET k')]);
    await source.call('SET k changed');
    await pushed(target, ['invalidate', ['k']]);
    await Promise.all([cluster.kill(leader), cluster.kill(other)]);
    await pushed(client, ALL);
    await eventually('the target is closed', () => !target.isOpen, 30_000);
    expect(await (await open(follower.sentinelPort, null)).call('SENTINEL GET-MASTER-ADDR-BY-NAME orders')).toBeNull();
  });
});

describe('two shards', () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await LocalCluster.create({ program: buildProgram(), members: 1, shards: 2 });
  });
  afterAll(() => cluster.stop());
  const member = (number: number): LocalMember => cluster.member(`member-${number}`);

  test('no cache keeps an old value while slots move', async () => {
    await useShards(cluster, 1);
    await expectNoStaleValues([member(1).clientPort, member(2).clientPort], await open(member(1).clientPort), () =>
      useShards(cluster, 2),
    );
  });

  test('CLUSTERSCAN and the keys of a slot cover all shards', async () => {
    const [plain, client] = [await open(member(1).clientPort), await open(member(2).clusterPort)];
    await plain.call('FLUSHALL');
    const keys = ['a', 'b', '{b}1', '{b}2', 'c'];
    for (const key of keys) await plain.call(`SET ${key} 1`);
    const slot = String(await client.call('CLUSTER KEYSLOT b'));
    const scan = async (options: string, cursor = '0'): Promise<string[]> => {
      const [next, found] = (await client.call(`CLUSTERSCAN ${cursor} ${options}`)) as [string, string[]];
      return next === '0' ? found : [...found, ...(await scan(options, next))];
    };
    expect((await scan('COUNT 2')).sort()).toEqual(keys.sort());
    expect((await scan(`SLOT ${slot} MATCH {* COUNT 1`)).sort()).toEqual(['{b}1', '{b}2']);
    expect(await client.call(`CLUSTER COUNTKEYSINSLOT ${slot}`)).toBe(3);
    expect(await client.call(`CLUSTER GETKEYSINSLOT ${slot} 2`)).toHaveLength(2);
    expect(await client.call(`CLUSTER REPLICAS ${String(await client.call('CLUSTER MYID'))}`)).toEqual([]);
    expect(await client.call('CLUSTER MEET host 1')).toMatch(/^-ERR CLUSTER MEET .*spec\.replicas/);
    // A page this long arrives from another member as a lazy list.
    await plain.call(`MSET ${Array.from({ length: 5000 }, (_, at) => `{c}${at} 1`).join(' ')}`);
    expect((await scan(`SLOT ${slot} COUNT 9000`)).sort()).toEqual(['b', '{b}1', '{b}2']);
  });

  test('a key that a script reads in any shard is invalidated, although it is not declared', async () => {
    const [client, writer] = [await open(member(1).clientPort), await open(member(2).clientPort)];
    await client.call('CLIENT TRACKING ON');
    for (const tag of ['{a}', '{b}']) {
      expect(await client.call(['EVAL_RO', "return redis.call('EXISTS', ARGV[1])", '1', tag, `${tag}undeclared`])).toBe(0);
      await writer.call(`SET ${tag}undeclared 1`);
      await pushed(client, ['invalidate', [`${tag}undeclared`]]);
    }
  });

  test('the keys of another shard are invalidated one by one, and all when that shard is lost', async () => {
    const [client, writer] = [await open(member(1).clientPort), await open(member(2).clientPort)];
    await client.call('CLIENT TRACKING ON');
    // They are in different halves of the slots.
    for (const key of ['a', 'b']) {
      await client.call(`GET ${key}`);
      await writer.call(`SET ${key} 2`);
      await pushed(client, ['invalidate', [key]]);
    }
    expect(client.pushes).toHaveLength(2);
    await cluster.kill(member(2));
    await pushed(client, ALL);
  });
});
