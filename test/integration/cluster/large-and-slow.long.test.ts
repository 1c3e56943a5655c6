/** Long values, long replies, slow scripts and subscribers in scripts, on three real members with the smallest memory limit. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { MEMORY_LIMIT_MIN } from '../../../src/api/sizing.ts';
import { present } from '../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { describeOutcome, encodeCommand, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const MIB = 1024 * 1024;
const ENDLESS = "redis.call('SET', 'written', 1) while true do end";

type Words = readonly (string | Buffer | number)[];

/** A connection whose replies are compared byte by byte, and only read when the test asks for them. */
class RawClient {
  readonly #socket: Socket;

  constructor(member: LocalMember) {
    this.#socket = connect(member.clientPort, '127.0.0.1').on('error', () => undefined);
    opened.push(this);
  }

  send(...commands: readonly Words[]): this {
    this.#socket.write(Buffer.concat(commands.map(encodeCommand)));
    return this;
  }

  async hasInput(): Promise<void> {
    if (this.#socket.readableLength === 0) await once(this.#socket, 'readable');
  }

  async receives(...parts: readonly (string | Buffer)[]): Promise<void> {
    for (const expected of parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part))) {
      for (let at = 0; at < expected.length;) {
        await this.hasInput();
        const piece = this.#socket.read(Math.min(this.#socket.readableLength, expected.length - at)) as Buffer | null;
        if (!piece) throw new Error('the member closed the connection');
        const wanted = expected.subarray(at, (at += piece.length));
        if (!piece.equals(wanted)) expect(piece.toString('latin1')).toBe(wanted.toString('latin1'));
      }
    }
  }

  close(): void {
    this.#socket.destroy();
  }
}

let cluster: LocalCluster;
let leader: LocalMember;
let followers: readonly [LocalMember, LocalMember];
const opened: { close(): void }[] = [];

async function clientOf({ clientPort }: LocalMember): Promise<RespClient> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: clientPort, commandTimeoutMs: 30_000 });
  opened.push(client);
  return client;
}

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

beforeAll(async () => {
  const limits = { scriptMsMax: 8000 };
  cluster = await LocalCluster.create({ program, hasPassword: false, memoryLimit: MEMORY_LIMIT_MIN, limits });
  await eventually('the level has risen', async () => {
    const all = await Promise.all(cluster.members.map((member) => cluster.status(member)));
    return all.every((status) => status?.featureLevel === FEATURE_LEVEL_MAX);
  });
});
beforeEach(async () => {
  leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader);
  followers = [present(first, 'three members'), present(second, 'three members')];
});
afterEach(() => opened.splice(0).forEach((client) => client.close()));
afterAll(() => cluster.stop());

test('a value beyond the limit for unread replies is stored and read twice in a row; one that cannot fit is refused', async () => {
  const value = Buffer.alloc(70 * MIB, 'abcdefg');
  const reply = [`$${value.length}\r\n`, value, '\r\n'];
  await new RawClient(followers[0]).send(['SET', 'large', value]).receives('+OK\r\n');
  for (const member of [leader, followers[1]]) {
    const client = new RawClient(member).send(['GET', 'large'], ['GET', 'large'], ['INCR', member.name]);
    await client.receives(...reply, ...reply, ':1\r\n');
  }
  const client = await clientOf(leader);
  expect(describeOutcome(await client.call('SET', 'large', Buffer.alloc(90 * MIB)))).toMatch(/no memory .* nothing was changed/);
  expect(await client.ask('STRLEN', 'large')).toMatchObject({ value: value.length });
  await client.ask('FLUSHALL');
});

test('SCRIPT KILL and FUNCTION KILL stop a script on another member, and undo it', async () => {
  const [onLeader, onFirst, onSecond] = await Promise.all([clientOf(leader), clientOf(followers[0]), clientOf(followers[1])]);
  expect(describeOutcome(await onFirst.call('SCRIPT', 'KILL'))).toMatch(/NOTBUSY/);
  for (const [runner, words, killer, name] of [
    [onFirst, ['EVAL', ENDLESS, 0], onSecond, 'SCRIPT'],
    [onFirst, ['EVAL', ENDLESS, 0], onLeader, 'FUNCTION'],
    [onSecond, ['EVAL_RO', 'while true do end', 0], onLeader, 'SCRIPT'],
  ] as const) {
    const running = runner.call(...words);
    await eventually('the script is killed', async () => !/NOTBUSY/.test(describeOutcome(await killer.call(name, 'KILL'))));
    expect(describeOutcome(await running)).toMatch(/Script killed by user/);
  }
  const endless = onFirst.call('EVAL', ENDLESS, 0);
  const waiting: Promise<unknown>[] = [];
  await eventually('a kill overtakes a command that waits for the script', async () => {
    waiting.push(onLeader.call('GET', 'written'));
    return !/NOTBUSY/.test(describeOutcome(await onLeader.call('SCRIPT', 'KILL')));
  });
  expect(describeOutcome(await endless)).toMatch(/Script killed by user/);
  await Promise.all(waiting);
  const keys = Array.from({ length: 5000 }, (_, at) => `kept:${at}`);
  await onLeader.ask('MSET', ...keys.flatMap((key) => [key, key]));
  const deleting = `redis.call('DEL', unpack(ARGV)) ${ENDLESS}`;
  expect(describeOutcome(await onLeader.call('EVAL', deleting, 0, ...keys))).toMatch(/exceeded its time limit/);
  expect(await onLeader.ask('GET', 'kept:4999')).toMatchObject({ bytes: Buffer.from('kept:4999') });
  expect(await onLeader.ask('DBSIZE')).toMatchObject({ value: keys.length });
  expect(await onSecond.ask('EXISTS', 'written')).toMatchObject({ value: 0 });
});

test('a long reply shows the data as it was when its command ran', async () => {
  const client = await clientOf(leader);
  const names = Array.from({ length: 5000 }, (_, at) => String(at).padStart(900, '0'));
  const numbered = names.flatMap((name, at) => [String(at), name]);
  await client.ask('RPUSH', 'list', ...names);
  await client.ask('ZADD', 'zset', ...numbered);
  await client.ask('SADD', 'set', ...names);
  await client.ask('HSET', 'hash', ...numbered);
  await client.ask('MSET', ...names.flatMap((name) => [name, 1]));
  await Promise.all(names.map((name, at) => client.ask('XADD', 'stream', at + 1, 'f', name)));
  const reads = [
    ['LRANGE', 'list', 1, -2],
    ['ZRANGE', 'zset', 0, -1, 'WITHSCORES'],
    ['ZREVRANGEBYSCORE', 'zset', '+inf', 10, 'LIMIT', 5, -1],
    ['SMEMBERS', 'set'],
    ['HGETALL', 'hash'],
    ['HKEYS', 'hash'],
    ['HVALS', 'hash'],
    ['XREVRANGE', 'stream', '+', 3],
    ['KEYS', '0*'],
  ] as const;
  const encode = (reply: Awaited<ReturnType<RespClient['ask']>>): string =>
    reply.type === 'array'
      ? `*${reply.items.length}\r\n${reply.items.map(encode).join('')}`
      : bulk(reply.type === 'bulk' ? reply.bytes.toString() : reply.type);
  // A script's commands are never streamed.
  const replies: string[] = [];
  for (const words of reads) replies.push(encode(await client.ask('EVAL_RO', 'return redis.call(unpack(ARGV))', 0, ...words)));
  const readers = reads.map((words, at) => new RawClient(at % 2 === 0 ? leader : followers[0]).send(words));
  await Promise.all(readers.map((reader) => reader.hasInput()));
  const last = present(names.at(-1), 'a name');
  await client.ask('LSET', 'list', -3, 'changed');
  await client.ask('ZREM', 'zset', last, present(names[20], 'a name'));
  await client.ask('SPOP', 'set', 1000);
  await client.ask('HSET', 'hash', ...names.slice(0, 1000).flatMap((_, at) => [at, 'changed']));
  await client.ask('XDEL', 'stream', 4);
  await client.ask('DEL', ...names.slice(0, 1000));
  await client.ask('FLUSHALL');
  await Promise.all(readers.map((reader, at) => reader.receives(present(replies[at], 'each read has a reply'))));
});

test('only a streamed reply may have any number of elements', async () => {
  const client = await clientOf(leader);
  const [element, length] = ['x'.repeat(1000), 100_000];
  const some = Array.from({ length: length / 20 }, () => element);
  for (let round = 0; round < 20; round += 1) await client.ask('RPUSH', 'long', ...some);
  const expected = `*${length}\r\n${bulk(element).repeat(length)}`;
  for (const member of [leader, followers[0]]) await new RawClient(member).send(['LRANGE', 'long', 0, -1]).receives(expected);
  const inScript = await client.call('EVAL_RO', "return redis.call('LRANGE', 'long', 0, -1)", 0);
  expect(describeOutcome(inScript)).toMatch(/reply exceeds the memory/);
  await client.ask('FLUSHALL');
});

test('PUBLISH in a script counts the subscribers of all members, also after failures', async () => {
  const subscribe = async (member: LocalMember, command: string, name: string): Promise<RawClient> => {
    const subscriber = new RawClient(member).send([command, name]);
    await subscriber.receives(`*3\r\n${bulk(command.toLowerCase())}${bulk(name)}:1\r\n`);
    return subscriber;
  };
  const count = async (client: RespClient, command = 'PUBLISH'): Promise<number> => {
    const outcome = await client.call('EVAL', `return redis.call('${command}', 'news', 'text')`, 0);
    return outcome.type === 'replied' && outcome.reply.type === 'integer' ? outcome.reply.value : -1;
  };
  const client = await clientOf(leader);
  expect(await count(client)).toBe(0);
  await subscribe(leader, 'SUBSCRIBE', 'news');
  await subscribe(followers[0], 'PSUBSCRIBE', 'n*');
  expect(await count(client)).toBe(2);
  const subscriber = await subscribe(followers[1], 'SSUBSCRIBE', 'news');
  expect(await count(client, 'SPUBLISH')).toBe(1);
  subscriber.close();
  await eventually('the closed connection is forgotten', async () => (await count(client, 'SPUBLISH')) === 0);
  await subscribe(followers[1], 'SUBSCRIBE', 'news');
  expect(await count(client)).toBe(3);

  await cluster.kill(leader);
  const survivor = await clientOf(followers[0]);
  await eventually('the next leader counts the survivors', async () => (await count(survivor)) === 2);
  await cluster.start(leader);
  await eventually('the member is back', async () => Boolean((await cluster.status(leader))?.replication?.leader));
  await subscribe(leader, 'SUBSCRIBE', 'news');
  expect(await count(survivor)).toBe(3);
});
