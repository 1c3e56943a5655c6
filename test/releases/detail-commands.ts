/** Redis commands for the samples from release 0.4.0 on. They reach each form in which that release stores a value or logs a change. */
import { createHash } from 'node:crypto';
import { LATER_MS } from './redis-data.ts';
import type { Words } from './redis-data.ts';

/** Keys that end like this hold the SHA-1 of a loaded script. */
export const SCRIPT_KEY = 'script-sha';

/** Around the longest value in a record (1 KiB), a packed collection (8 KiB), and a length with two bytes. */
const LENGTHS = [0, 1, 1024, 1025, 2049, 8193, 70_000];
/** Longer than a log entry, so that it is logged in parts. */
const SPLIT_BYTES = 1_100_000;
const SCORES = ['-inf', '-1e308', '-0.1', '0', '5e-324', '9007199254740993', 'inf'];
const TYPES = ['string', 'list', 'hash', 'expiring-fields', 'set', 'zset', 'stream', 'json'];

/** Compresses well. The offsets in it show pieces that have changed places. */
function text(label: string, length: number): string {
  const pieces = Array.from({ length: Math.ceil(length / 500) }, (_, at) => `${at}:`.padEnd(500, `${label} `));
  return pieces.join('').slice(0, length);
}

function numbered(count: number): readonly string[] {
  return Array.from({ length: count }, (_, number) => `element ${number}`);
}

/** The elements of each collection. */
const SHAPES: Readonly<Record<string, readonly string[]>> = {
  packed: [...numbered(8), '', '-1', '007'],
  'packed-long': [...numbered(8), text('packed', 1500)],
  large: numbered(1200),
  // The long elements differ only at their ends.
  'large-long': [...numbered(300), ...LENGTHS.map((length) => text('long', length)), `${text('long', 69_999)}!`],
};

/** All keys start with `{name}:`. */
export function* detailCommands(name: string): Generator<Words> {
  const key = (rest: string): string => `{${name}}:${rest}`;
  for (const [shape, elements] of Object.entries(SHAPES)) yield* createEachType((type) => key(`${shape}:${type}`), elements);
  yield* longCommands(key);
  yield* databaseCommands(key);
  yield* scriptCommands(name, key(SCRIPT_KEY));
  yield ['PFADD', key('counted:sparse'), ...numbered(20)];
  yield ['PFADD', key('counted:dense'), ...numbered(5000)];
  yield ['SADD', key('integers'), ...Array.from({ length: 2500 }, (_, number) => number - 100), '9223372036854775807'];
  yield ['XGROUP', 'CREATE', key('empty-stream'), 'workers', '$', 'MKSTREAM'];
  yield ['XSETID', key('empty-stream'), '18446744073709551615-7', 'ENTRIESADDED', 9, 'MAXDELETEDID', '5-5'];
  yield* editCommands(name, 1);
}

function* createEachType(key: (type: string) => string, elements: readonly string[]): Generator<Words> {
  const pairs = elements.flatMap((element, at) => [element, elements.at(-1 - at) ?? '']);
  const expiring = elements.filter((_, at) => at % 2 === 0 || at === elements.length - 1);
  yield ['SET', key('string'), elements.join()];
  yield ['RPUSH', key('list'), ...elements];
  yield ['HSET', key('hash'), ...pairs];
  yield ['HSET', key('expiring-fields'), ...pairs];
  yield ['HPEXPIREAT', key('expiring-fields'), LATER_MS, 'FIELDS', expiring.length, ...expiring];
  yield ['SADD', key('set'), ...elements];
  yield ['ZADD', key('zset'), ...elements.flatMap((element, at) => [SCORES[at % 10] ?? at, element])];
  const members = Object.fromEntries(elements.map((element, at) => [element, at]));
  yield ['JSON.SET', key('json'), '$', JSON.stringify({ elements, members, count: 0, deep: [[[{ text: 'é' }]]] })];
  yield* createStream(key('stream'), elements);
}

/** With two groups, a consumer without entries, and a pending entry that was deleted. */
function* createStream(key: string, elements: readonly string[]): Generator<Words> {
  const add = "for at, element in ipairs(ARGV) do redis.call('XADD', KEYS[1], at .. '-1', 'at', at, element, element) end";
  yield ['EVAL', add, 1, key, ...elements];
  yield ['XGROUP', 'CREATE', key, 'workers', 0];
  yield ['XGROUP', 'CREATE', key, text('group', 1100), '2-1', 'ENTRIESREAD', 2];
  yield ['XGROUP', 'CREATECONSUMER', key, 'workers', 'idle'];
  yield ['XREADGROUP', 'GROUP', 'workers', 'one', 'COUNT', elements.length - 2, 'STREAMS', key, '>'];
  yield ['XREADGROUP', 'GROUP', text('group', 1100), text('consumer', 1100), 'COUNT', 2, 'STREAMS', key, '>'];
  yield ['XCLAIM', key, 'workers', 'two', 0, '4-1', 'RETRYCOUNT', 7];
  yield ['XDEL', key, '5-1'];
}

function* longCommands(key: (rest: string) => string): Generator<Words> {
  for (const length of LENGTHS) {
    yield ['SET', key(`value:${length}`), text('value', length)];
    yield ['SET', key(`key:${text('key', length)}`), text('value', length), 'PXAT', LATER_MS + length];
  }
  yield ['SET', key('split'), text('split', SPLIT_BYTES)];
  yield ['SETRANGE', key('zeros'), 100_000, 'end'];
  for (const [shape, length] of [['packed', 2049] as const, ['large', 70_000] as const])
    for (const type of TYPES) yield ['COPY', key(`${shape}:${type}`), key(`${type}:${text('key', length)}`)];
}

function* databaseCommands(key: (rest: string) => string): Generator<Words> {
  for (const [at, type] of TYPES.entries()) {
    yield ['COPY', key(`packed:${type}`), key(type), 'DB', 1];
    yield ['COPY', key(`large:${type}`), key(type)];
    yield ['PEXPIREAT', key(type), LATER_MS + at];
    yield ['MOVE', key(type), 15];
    yield ['PEXPIREAT', key(`packed-long:${type}`), LATER_MS - at];
  }
  yield* [['SELECT', 2] as const, ['SET', key('flushed'), 'gone'], ['FLUSHDB'], ['SELECT', 0]];
}

function* scriptCommands(name: string, key: string): Generator<Words> {
  const script = `return redis.sha1hex('${text(name, 20_000)}')`;
  yield ['SCRIPT', 'LOAD', script];
  yield ['SET', key, createHash('sha1').update(script).digest('hex')];
  for (const library of ['kept', 'deleted'].map((kind) => `${kind}_${name.replaceAll('-', '_')}`)) {
    const registration = `{function_name = '${library}', flags = {'no-writes'}, callback = function() ${script} end}`;
    yield ['FUNCTION', 'LOAD', `#!lua name=${library}\nredis.register_function${registration}`];
    if (library.startsWith('deleted')) yield ['FUNCTION', 'DELETE', library];
  }
}

/** Changes the values of `detailCommands` in place. The results don't depend on the time. `round` is 1, then 2, then 3. */
export function* editCommands(name: string, round: number): Generator<Words> {
  const key = (rest: string): string => `{${name}}:${rest}`;
  for (const shape of Object.keys(SHAPES)) yield* editEachType((type) => key(`${shape}:${type}`), round);
  yield* editEachType((type) => key(`${type}:${text('key', 70_000)}`), round + 3);
  yield ['SETRANGE', key('split'), round * 65_536 - 3, `round ${round}`];
  yield ['APPEND', key('value:1024'), round];
  yield ['HSET', key('large-long:hash'), text('long', 70_000), text(`round ${round}`, 9000)];
  yield ['ZADD', key('large-long:zset'), round, text('long', 70_000)];
  yield ['SMOVE', key('large-long:set'), key('moved-members'), text('long', LENGTHS.at(-1 - round) ?? 0)];
  for (const form of ['sparse', 'dense']) yield ['PFADD', key(`counted:${form}`), `round ${round}`];
  yield ['COPY', key('large:zset'), key('to-rename')];
  yield ['RENAME', key('to-rename'), key('renamed-zset')];
  yield ['COPY', key('large:hash'), key('to-delete')];
  yield ['UNLINK', key('to-delete')];
}

function* editEachType(key: (type: string) => string, round: number): Generator<Words> {
  const [old, added] = [`element ${round}`, `added in round ${round}`];
  yield ['SETRANGE', key('string'), round * 20, added];
  yield ['LINSERT', key('list'), 'AFTER', old, added];
  yield ['LREM', key('list'), 1, old];
  yield ['LSET', key('list'), 0, added];
  yield ['LPUSH', key('list'), added];
  for (const hash of [key('hash'), key('expiring-fields')]) {
    yield ['HSET', hash, added, round, 'element 0', added];
    yield ['HDEL', hash, old];
  }
  yield ['HPEXPIREAT', key('expiring-fields'), LATER_MS + round, 'FIELDS', 1, added];
  yield ['SADD', key('set'), added];
  yield ['SREM', key('set'), old];
  yield ['ZADD', key('zset'), round / 3, added, -round, 'element 0'];
  yield ['ZREM', key('zset'), old];
  yield ['JSON.NUMINCRBY', key('json'), '$.count', round];
  yield ['JSON.ARRINSERT', key('json'), '$.elements', round, JSON.stringify(added)];
  yield ['JSON.DEL', key('json'), `$.members["${old}"]`];
  yield ['XADD', key('stream'), `${10_000 + round}-0`, 'round', round];
  yield ['XACK', key('stream'), 'workers', `${round}-1`];
  yield ['XTRIM', key('stream'), 'MINID', `${round}-2`];
}
