/** `quorate import` between two real Redis servers. Their own digest of all data decides whether the copy is right. */
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { runQuorate } from '../../support/command-line.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import type { RedisServer } from '../../support/redis-server.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

interface Server extends RedisServer {
  readonly client: RespClient;
  readonly address: string;
}

let source: Server;
let target: Server;
beforeEach(async () => {
  [source, target] = await Promise.all([start(), start()]);
});
afterEach(async () => {
  for (const server of [source, target]) {
    server.client.close();
    await server.stop();
  }
});

async function start(): Promise<Server> {
  const server = await startRedisServer(['--enable-debug-command', 'yes']);
  const client = await RespClient.connect({ host: '127.0.0.1', port: server.port });
  return { ...server, client, address: `redis://127.0.0.1:${server.port}` };
}

async function text({ client }: Server, ...words: readonly string[]): Promise<string> {
  const reply = await client.ask(...words);
  if (reply.type === 'bulk') return reply.bytes.toString();
  if (reply.type === 'integer') return String(reply.value);
  return reply.type === 'simple' ? reply.text : reply.type;
}

/** Every type in its small and its large encoding, in two databases, with and without expiry. */
const FILL = `
  for i = 1, 3000 do
    redis.call('RPUSH', 'list:large', 'item ' .. i)
    redis.call('SADD', 'set:large', 'member ' .. i)
    redis.call('SADD', 'set:numbers', i * 1000003)
    redis.call('HSET', 'hash:large', 'field ' .. i, i)
    redis.call('ZADD', 'zset:large', i / 7, 'member ' .. i)
    redis.call('XADD', 'stream:large', i .. '-' .. i, 'a', i, 'b', 'x', i % 5 == 0 and 'other' or 'c', i)
    redis.call('SET', 'key:' .. i, i)
  end
  redis.call('RPUSH', 'list:small', '', 1, -1, 127, -4096, 40000, -9000000, 3000000000, '-9223372036854775808', string.rep('y', 100))
  redis.call('RPUSH', 'list:long', string.rep('z', 20000), 'end')
  redis.call('SADD', 'set:small', 'a', 'b', string.rep('c', 70))
  redis.call('SADD', 'set:bytes', 1, -2, 3)
  redis.call('HSET', 'hash:small', 'f', 'v', 'n', 12, 'long', string.rep('v', 60))
  redis.call('ZADD', 'zset:small', 'inf', 'a', '-inf', 'b', '1.5', 'c', '-0.1', 'd', '1e300', 'e')
  redis.call('SET', 'string:compressed', string.rep('abcabcabd', 3000))
  redis.call('SET', 'string:binary', '\\0\\255\\r\\n')
  redis.call('SET', 'expiring', 'x', 'PX', 10000000)
  redis.call('EXPIRE', 'hash:small', 5000)
  redis.call('XDEL', 'stream:large', '7-7', '3000-3000')
  redis.call('XADD', 'stream:empty', '5-5', 'a', 'b')
  redis.call('XDEL', 'stream:empty', '5-5')
  redis.call('XGROUP', 'CREATE', 'stream:large', 'workers', '0')
  redis.call('XGROUP', 'CREATE', 'stream:empty', 'idle', '$')
  redis.call('XREADGROUP', 'GROUP', 'workers', 'ann', 'COUNT', 700, 'STREAMS', 'stream:large', '>')
  redis.call('XREADGROUP', 'GROUP', 'workers', 'bob', 'COUNT', 3, 'STREAMS', 'stream:large', '>')
  redis.call('SELECT', 5)
  redis.call('SET', 'elsewhere', 'yes')`;

async function expectEqual(): Promise<void> {
  expect(await text(target, 'DEBUG', 'DIGEST')).toBe(await text(source, 'DEBUG', 'DIGEST'));
  for (const words of [
    ['XINFO', 'GROUPS', 'stream:large'],
    ['XINFO', 'GROUPS', 'stream:empty'],
    ['XINFO', 'STREAM', 'stream:large'],
    ['XINFO', 'STREAM', 'stream:empty'],
    ['XPENDING', 'stream:large', 'workers', '-', '+', '800'],
  ]) {
    const [here, there] = await Promise.all([source.client.ask(...words), target.client.ask(...words)]);
    expect(withoutTimes(there)).toEqual(withoutTimes(here));
  }
}

/** XPENDING has the time since the delivery, and XINFO STREAM the number of nodes in memory. */
function withoutTimes(reply: unknown): unknown {
  if (typeof reply !== 'object' || reply === null || !('items' in reply) || !Array.isArray(reply.items)) return reply;
  const items: readonly unknown[] = reply.items;
  return items.map((item, index) => (index === 2 || index === 3 || index === 5 ? null : withoutTimes(item)));
}

test('all types and encodings arrive from a running server, and from its RDB file', async () => {
  await text(source, 'EVAL', FILL, '0');
  await text(source, 'FUNCTION', 'LOAD', `#!lua name=mine\nredis.register_function('one', function() return 1 end)`);
  const live = await runQuorate(['import', source.address, '--to', target.address, '--once', '--verify']);
  expect(live).toMatchObject({ code: 0, out: 'Imported 3017 keys.\nCompared 3017 keys.\n' });
  await expectEqual();
  expect(await text(target, 'FCALL', 'one', '0')).toBe('1');

  expect(await runQuorate(['import', source.address, '--to', target.address, '--once'])).toMatchObject({ code: 1, out: '' });

  await text(source, 'SAVE');
  const folder = /"([^"]*quorate-redis[^"]*)"/.exec(await configured(source, 'dir'))?.[1] ?? '';
  const file = join(folder, 'dump.rdb');
  await text(target, 'FLUSHALL');
  // FLUSHALL has left the library of the first import.
  expect(await runQuorate(['import', file, '--to', target.address, '--replace'])).toMatchObject({ code: 0 });
  await text(target, 'FLUSHALL');
  await text(target, 'SET', 'key:1', 'mine');
  const kept = await runQuorate(['import', file, '--to', target.address, '--skip-existing', '--verify']);
  expect(kept.out).toContain('Kept 1 keys');
  expect(kept.out).toContain('"key:1": the string differs');
  expect(kept.code).toBe(1);
  expect(await runQuorate(['import', file, '--to', target.address, '--replace', '--verify'])).toMatchObject({ code: 0 });
  await expectEqual();
});

async function configured({ client }: Server, name: string): Promise<string> {
  const reply = await client.ask('CONFIG', 'GET', name);
  return reply.type === 'array'
    ? reply.items.map((item) => (item.type === 'bulk' ? `"${item.bytes.toString()}"` : '')).join(' ')
    : '';
}

test('no write is lost or repeated while clients write and all connections break', async () => {
  // The clients can write more than the default of 1 MiB in the second before the import reconnects.
  await text(source, 'CONFIG', 'SET', 'repl-backlog-size', '64mb');
  await text(source, 'EVAL', FILL, '0');
  const stop = new AbortController();
  const running = runQuorate(['import', source.address, '--to', target.address], { signal: stop.signal });
  const writer = new AbortController();
  const writing = (async () => {
    for (let turn = 0; !writer.signal.aborted; turn += 1) {
      await Promise.all([
        source.client.ask('INCR', 'counter'),
        source.client.ask('RPUSH', 'list:large', `later ${turn}`),
        source.client.ask('LPOP', 'list:large'),
        source.client.ask('SPOP', 'set:large'),
        source.client.ask('XADD', 'stream:large', '*', 'turn', String(turn)),
        source.client.ask('SET', `later:${turn}`, 'x', 'EX', '1000'),
        source.client.ask('EVAL', `redis.call('INCR', 'a') redis.call('HINCRBY', 'hash:small', 'n', 1)`, '0'),
      ]);
    }
  })();
  const value = async (server: Server): Promise<number> => Number((await text(server, 'GET', 'counter')).replace(/\D/g, ''));
  await eventually('writes arrive', async () => (await value(target)) > 0, 60_000);
  for (let turn = 0; turn < 3; turn += 1) {
    const before = await value(source);
    await text(target, 'CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
    await eventually('writes arrive again', async () => (await value(target)) > before, 60_000);
    const next = await value(source);
    await text(source, 'CLIENT', 'KILL', 'TYPE', 'replica');
    await eventually('writes arrive again', async () => (await value(target)) > next, 60_000);
  }
  writer.abort();
  await writing;
  stop.abort();
  expect(await running).toMatchObject({ code: 0 });
  expect(await text(target, 'DEBUG', 'DIGEST')).toBe(await text(source, 'DEBUG', 'DIGEST'));
});

test('only the selected keys are imported, also from later writes', async () => {
  for (const key of ['user:1', 'user:2', 'order:1']) await text(source, 'SET', key, 'old');
  const stop = new AbortController();
  const running = runQuorate(['import', source.address, '--to', target.address, '--key', 'user:*'], { signal: stop.signal });
  const copied = eventually('the copy', async () => (await text(target, 'GET', 'user:2')) === 'old', 60_000);
  expect(await Promise.race([copied, running])).toBeUndefined();
  await text(source, 'MSET', 'user:1', 'new', 'order:1', 'new');
  await text(source, 'DEL', 'user:2', 'order:1');
  await text(source, 'SET', 'order:2', 'new');
  await text(source, 'FLUSHALL');
  stop.abort();
  const { code, out } = await running;
  expect([code, out]).toEqual([1, expect.stringContaining('FLUSHALL would also affect keys that were not imported')]);
  expect(await text(target, 'GET', 'user:1')).toBe('new');
  expect([await text(target, 'EXISTS', 'order:1', 'order:2', 'user:2'), await text(target, 'DBSIZE')]).toEqual(['0', '1']);
});

test('a user who may only write its own keys is told which rule the import needs', async () => {
  await text(source, 'SET', 'cart:1', 'apples');
  await text(target, 'ACL', 'SETUSER', 'cart', 'on', '>secret', '~cart:*', '+@all');
  const words = ['import', source.address, '--to', target.address.replace('//', '//cart:secret@'), '--once'];
  expect(await runQuorate(words)).toMatchObject({ code: 1, err: expect.stringContaining('~quorate-import:*') });
  await text(target, 'ACL', 'SETUSER', 'cart', '~quorate-import:*');
  expect(await runQuorate(words)).toMatchObject({ code: 0 });
  expect(await text(target, 'GET', 'cart:1')).toBe('apples');
});

// Without INFO, the target would seem empty, and the source would seem to have no further writes.
test.each(['source', 'target'])('nothing is written if the %s denies INFO', async (side) => {
  await text(source, 'SET', 'cart:1', 'imported');
  await text(target, 'SET', 'cart:1', 'kept');
  await text(side === 'source' ? source : target, 'ACL', 'SETUSER', 'default', '-info');
  const options = side === 'source' ? ['--replace'] : [];
  const ran = await runQuorate(['import', source.address, '--to', target.address, '--once', ...options]);
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('+info') });
  expect(await text(target, 'GET', 'cart:1')).toBe('kept');
});

test('--key is refused if the source does not say which keys its commands change', async () => {
  await text(source, 'ACL', 'SETUSER', 'default', '-command');
  const ran = await runQuorate(['import', source.address, '--to', target.address, '--once', '--key', 'user:*']);
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('+command') });
});
