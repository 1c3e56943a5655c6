/** Sessions on real members, where the answer depends on the state of the cluster. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { errorReply } from '../../../../../src/base/reply.ts';
import { NodeService } from '../../../../../src/member/calls/node-service.ts';
import { Copies } from '../../../../../src/interfaces/redis/replication/copies.ts';
import { ClientRegistry } from '../../../../../src/interfaces/redis/sessions/client-state.ts';
import { ClientSession } from '../../../../../src/interfaces/redis/sessions/session.ts';
import { RoutedCalls } from '../../../../../src/interfaces/redis/shards/routed-calls.ts';
import { commandOf } from '../../../../support/commands.ts';
import { NodeGroup } from '../../../../support/node-group.ts';
import type { GroupMember } from '../../../../support/node-group.ts';
import { LIMITS } from './scripted-service.ts';

const ALL_INVALID = '>2\r\n$10\r\ninvalidate\r\n_\r\n';
const invalidation = (key: string): string => `>2\r\n$10\r\ninvalidate\r\n*1\r\n$${key.length}\r\n${key}\r\n`;

/** Returns a function that sends a command, if there is one, and waits for output. */
function connect(group: NodeGroup, member: GroupMember): (line?: string) => Promise<string> {
  const node = present(member.node, 'the node runs');
  const [service, registry] = [new NodeService(node, 1), new ClientRegistry(group.time)];
  const ignore = (): void => undefined;
  const session = new ClientSession(
    registry.open('10.0.0.1:1234', '10.0.0.2:6379', true),
    {
      ...{ service: new RoutedCalls(service, null), registry, passwords: () => null, limits: LIMITS },
      copies: new Copies(node, { debug: ignore, info: ignore, warn: ignore, error: ignore }, () => service.connectLocally()),
      takeOver: () => {
        throw new Error('no connection becomes a replica here');
      },
    },
    { ready: ignore, unreadBytes: () => 0, disconnect: ignore },
  );
  return async (line) => {
    if (line !== undefined) session.receive(Buffer.from(`${line}\r\n`));
    let output = '';
    await group.until('there is output', () => (output += session.takeOutput().toString()) !== '');
    return output;
  };
}

test.each([5, 6])(
  'a member that gets a copy at level %i invalidates all keys, and then tracks single ones again',
  async (level) => {
    const group = await NodeGroup.create(3, { keptLogBytesMax: 0, logMemoryBytesMax: 128 * 1024 }, undefined, undefined, level);
    const [leader, behind] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
    const ask = connect(group, behind);
    for (const line of ['HELLO 3', 'SET price 1', 'CLIENT TRACKING ON', 'GET price']) await ask(line);
    const cutAtMs = group.time.monotonicMs();
    group.isolate(behind);
    await group.run(leader, 'SET', 'price', '2');
    for (let count = 0; count < 10; count += 1) await group.run(leader, 'SET', 'filler', 'x'.repeat(32 * 1024));
    group.heal();
    expect(await ask()).toBe(ALL_INVALID);
    // A member without contact would also invalidate everything, but only later.
    expect(group.time.monotonicMs() - cutAtMs).toBeLessThan(2000);
    expect(behind.logged).toContain('snapshot-received');
    await group.time.advance(500);
    // With pages, it does so when it closes its data, and again when it has opened it.
    if (level === 6) expect(await ask()).toBe(ALL_INVALID);
    expect(await ask('GET price')).toBe('$1\r\n2\r\n');
    await group.run(leader, 'SET', 'price', '3');
    expect(await ask()).toBe(invalidation('price'));
  },
);

test.each(['leader', 'follower'])('a slow script on a %s invalidates a key that changed before it read the key', async (role) => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const ask = connect(group, role === 'leader' ? leader : present(group.followers()[0], 'a follower'));
  for (const line of ['HELLO 3', 'MSET price 1 stock 7', 'CLIENT TRACKING ON']) await ask(line);
  // The simulated clock moves only while the script pauses.
  const script =
    "local t = os.clock() while os.clock() - t < 0.3 do redis.call('PING') end return redis.call('MGET', 'price', 'stock')";
  const startedMs = group.time.monotonicMs();
  const reply = ask(`EVAL_RO "${script}" 0`);
  await group.until('the script has begun', () => group.time.monotonicMs() > startedMs + 50);
  await group.run(leader, 'SET', 'price', '2');
  expect(await reply).toBe(`*2\r\n$1\r\n1\r\n$1\r\n7\r\n${invalidation('price')}`);
  await group.run(leader, 'SET', 'stock', '6');
  expect(await ask()).toBe(invalidation('stock'));
});

const READ = `"return redis.call('GET', ARGV[1])"`;
const READ_AND_WRITE = `"redis.call('INCR', KEYS[1]) return redis.call('GET', ARGV[1])"`;
const LIBRARY = `"#!lua name=shop\\nredis.register_function('get', function(_, names) return redis.call('GET', names[1]) end)"`;

describe.each(['leader', 'follower'])('on a %s, a key that a script reads without declaring it is tracked', (role) => {
  test.each([
    { lines: [`EVAL_RO ${READ} 0 price`], reply: '$1\r\n1\r\n' },
    { lines: [`EVAL ${READ_AND_WRITE} 1 views price`], reply: '$1\r\n1\r\n' },
    { lines: [`FUNCTION LOAD ${LIBRARY}`, 'FCALL get 0 price'], reply: '$1\r\n1\r\n' },
    { lines: ['MULTI', 'LRANGE none 0 1', `EVAL_RO ${READ} 0 price`, 'EXEC'], reply: '*2\r\n*0\r\n$1\r\n1\r\n' },
  ])('after $lines', async ({ lines, reply }) => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    const ask = connect(group, role === 'leader' ? leader : present(group.followers()[0], 'a follower'));
    const outputs: string[] = [];
    for (const line of ['HELLO 3', 'SET price 1', 'GET price', 'CLIENT TRACKING ON', ...lines]) outputs.push(await ask(line));
    expect(outputs.at(-1)?.replace(invalidation('views'), '')).toBe(reply);
    await group.run(leader, 'MSET', 'unread', '1', 'price', '2');
    expect(await ask()).toBe(invalidation('price'));
  });
});

test.each([
  { why: 'reads too many keys to name them', level: 6, script: "for i = 1, 9000 do redis.call('GET', i) end return 1" },
  { why: 'may run on a member of release 0.6.0', level: 5, script: 'return 1' },
])('all keys are invalidated after a script that $why', async ({ level, script }) => {
  const group = await NodeGroup.create(3, {}, undefined, undefined, level);
  const ask = connect(group, present(group.followers()[0], 'a follower'));
  for (const line of ['HELLO 3', 'CLIENT TRACKING ON']) await ask(line);
  expect(await ask(`EVAL "${script}" 0`)).toBe(`:1\r\n${ALL_INVALID}`);
});

test.each([
  ['127.0.0.1', '10.0.0.2', '10.0.0.2'],
  ['127.0.0.2', '127.0.0.1', '127.0.0.2'],
  ['orders-0', '10.0.0.2', 'orders-0'],
])('if members know each other as %s, a client of %s is redirected to %s', async (peers, reached, announced) => {
  const group = await NodeGroup.create(3);
  const node = present(group.followers()[0]?.node, 'a follower');
  Object.assign(node.config, { peers, clusterPort: 6380 });
  const service = new NodeService(node, 1);
  const reply = new RoutedCalls(service, reached).redirect(
    commandOf('SET', 'b', '1'),
    3300,
    present(service.shards(), 'it serves'),
  );
  expect(reply).toEqual(errorReply(`MOVED 3300 ${announced}:6380`));
});
