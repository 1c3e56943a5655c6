/** The script engine (src/storage/lua) replies as Redis does. */
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ScriptEngine } from '../../../src/storage/lua/engine.ts';
import type { ScriptHost } from '../../../src/storage/lua/engine.ts';
import { OK, NULL, arrayReply, bulkReply, errorReply, integerReply } from '../../../src/base/reply.ts';
import type { Reply } from '../../../src/base/reply.ts';
import { encodeReply } from '../../../src/interfaces/redis/resp/encoder.ts';
import { programInPath } from '../../../src/system/program-path.ts';
import { luaProgram } from '../../support/lua-programs.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import type { RedisServer } from '../../support/redis-server.ts';
import { libraries, scripts } from './lua-scripts.ts';
import { RespConnection } from './resp-connection.ts';

const KEYS = ['k1', 'k2'];
const VALUES = ['10', 'text', '3.5'];
const OPTIONS = { seed: 1, stepsMax: 10_000_000, bytesMax: 64 * 1024 * 1024 };
const numbers = [0, 1, 2].map(integerReply);
const isOne = (value: number): Reply => ({ type: 'boolean', value: value === 1 });

/** What DEBUG PROTOCOL replies. */
const protocolReplies: Readonly<Record<string, Reply>> = {
  string: bulkReply('Hello World'),
  integer: integerReply(12345),
  double: { type: 'double', value: 3.141 },
  null: NULL,
  array: arrayReply(numbers),
  set: { type: 'set', items: numbers },
  map: { type: 'map', entries: [0, 1, 2].map((key) => [integerReply(key), isOne(key)] as const) },
  true: isOne(1),
  false: isOne(0),
  verbatim: { type: 'verbatim', text: 'This is a verbatim\nstring' },
};

/** The few commands that the scripts call. */
const host: ScriptHost = {
  call: ([name, first, second]) => {
    switch (name?.toString()) {
      case 'ping':
        return { type: 'simple', text: 'PONG' };
      case 'echo':
        return first === undefined ? errorReply('ERR Wrong number of args calling Redis command from script') : bulkReply(first);
      case 'debug':
        return protocolReplies[String(second)] ?? OK;
      default:
        return errorReply('ERR Unknown Redis command called from script');
    }
  },
  log: () => {},
  permits: ([name]) => (name?.toString() === 'ping' ? true : null),
};

let redis: RedisServer;
const engine = new ScriptEngine();

beforeAll(async () => {
  redis = await startRedisServer(['--enable-debug-command', 'yes']);
});

afterAll(async () => redis.stop());

const buffers = (texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text));
const printed = (bytes: Buffer): string => JSON.stringify(bytes.toString('latin1'));

test.each([2, 3] as const)('scripts get the same replies as from Redis with RESP%i', async (protocol) => {
  const connection = await RespConnection.open(redis.port);
  await connection.call('hello', String(protocol));
  await connection.call('debug', 'set-disable-deny-scripts', '1');
  const differences: string[] = [];
  for (const text of scripts) {
    const theirs = await connection.call('eval', text, String(KEYS.length), ...KEYS, ...VALUES);
    const source = Buffer.from(text);
    const sha = createHash('sha1').update(source).digest('hex');
    const { reply } = engine.run({ source, sha }, buffers(KEYS), buffers(VALUES), host, OPTIONS);
    const ours = encodeReply(reply, protocol);
    if (!ours.equals(theirs.raw)) differences.push(`${text}\n  ours:   ${printed(ours)}\n  theirs: ${printed(theirs.raw)}`);
  }
  expect(differences).toEqual([]);
});

test('libraries and their functions get the same replies as from Redis', async () => {
  const connection = await RespConnection.open(redis.port);
  const differences: string[] = [];
  const compare = (what: string, reply: Reply, theirs: Buffer): void => {
    const ours = encodeReply(reply, 2);
    if (!ours.equals(theirs)) differences.push(`${what}\n  ours:   ${printed(ours)}\n  theirs: ${printed(theirs)}`);
  };
  for (const { source, calls = [] } of libraries) {
    await connection.call('function', 'flush');
    const loaded = engine.loadLibrary(Buffer.from(source), OPTIONS);
    const theirs = await connection.call('function', 'load', source);
    compare(source, loaded.ok ? bulkReply(loaded.value.name) : loaded.reason, theirs.raw);
    if (!loaded.ok) continue;
    for (const name of calls) {
      const { reply } = engine.runFunction(loaded.value, name, buffers(['k']), buffers(['v']), host, OPTIONS);
      compare(name, reply, (await connection.call('fcall', name, '1', 'k', 'v')).raw);
    }
  }
  expect(differences).toEqual([]);
});

test('generated programs get the same replies as from Valkey, or from Redis if Valkey is not installed', async () => {
  const valkey = programInPath('valkey-server', process.env) ?? undefined;
  const server = await startRedisServer([], undefined, valkey);
  try {
    const connection = await RespConnection.open(server.port);
    const first = Number(process.env['FIRST'] || 0);
    for (let seed = first; seed < first + Number(process.env['SEEDS'] || 100); seed += 1) {
      const text = luaProgram(seed, { isUnordered: valkey !== undefined });
      const source = Buffer.from(text);
      const { reply } = engine.run({ source, sha: createHash('sha1').update(source).digest('hex') }, [], [], host, OPTIONS);
      const [ours, theirs] = [encodeReply(reply, 2), (await connection.call('eval', text, '0')).raw];
      // The lines with lengths would only repeat a difference.
      const linesOf = (bytes: Buffer) => [`seed ${seed}`, ...bytes.toString('latin1').split(/\r\n(?:\$\d+\r\n)?/)];
      expect(linesOf(ours)).toEqual(linesOf(theirs));
    }
  } finally {
    await server.stop();
  }
});
