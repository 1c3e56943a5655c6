/** Calls of every writing command, on many long values that compress well. */
import { createHash } from 'node:crypto';

export type Words = readonly (string | Buffer)[];

const TEXT = 'cold'.repeat(4000);
/** Together, they are as long as a collection that still cools. */
const NAMES = Array.from({ length: 120 }, (_, at) => String(at).padStart(55, '0'));
const [NAME = ''] = NAMES;
const DOCUMENT = JSON.stringify({ text: 'cold'.repeat(1700), string: '', list: [1, 2, 3], number: 1, flag: true, a: 1, b: 1 });

const RENEW = "for _, key in ipairs(KEYS) do redis.call('EXPIRE', key, 90000) end";
const REMOVE = "for _, key in ipairs(KEYS) do redis.call('DEL', key) end";
const LIBRARY = `#!lua name=cold\nredis.register_function('renew', function(KEYS) ${RENEW} end)`;

/** Its keys are copies of one value. */
export interface Pool {
  readonly count: number;
  readonly create: (key: string) => readonly Words[];
}

/** The values of each pool exceed the top, and two copies of `pages` exceed the memory. Streams never cool. */
export const POOLS: Readonly<Record<string, Pool>> = {
  pages: { count: 18_000, create: (key) => [['SET', key, TEXT, 'EX', '90000']] },
  string: { count: 1000, create: (key) => [['SET', key, TEXT]] },
  sketch: { count: 1000, create: (key) => [['PFADD', key, ...Array.from({ length: 2000 }, (_, at) => `${at}`)]] },
  hash: { count: 1000, create: (key) => [['HSET', key, 'n', '1', ...NAMES.flatMap((name) => [name, '1'])]] },
  list: { count: 1000, create: (key) => [['RPUSH', key, ...NAMES]] },
  set: { count: 1000, create: (key) => [['SADD', key, ...NAMES]] },
  zset: { count: 1000, create: (key) => [['GEOADD', key, ...NAMES.slice(0, 100).flatMap((name) => ['1', '1', name])]] },
  json: { count: 1000, create: (key) => [['JSON.SET', key, '$', DOCUMENT]] },
  stream: { count: 50, create: (key) => [1, 2, 3, 4, 5].map((id) => ['XADD', key, `1-${id}`, 'f', NAME]) },
};

const EXPANSIONS: Readonly<Record<string, string>> = {
  '<text>': TEXT,
  '<name>': NAME,
  '<document>': DOCUMENT,
  '<renew>': RENEW,
  '<remove>': REMOVE,
  '<sha>': createHash('sha1').update(RENEW).digest('hex'),
  '<library>': LIBRARY,
};

/**
 * For each pool, in their order. Commands with the same arguments are joined by `|`.
 *
 * - A call with `@` is sent for each key of the pool, up to CALLS_MAX, and `@@` in it is the next key.
 * - `[…]` is repeated for all keys in one call, or for 50 of them with `[…]50`. `#` is that number.
 * - `<dump>` is the result of `DUMP`, or of `FUNCTION DUMP`.
 * - After `!`, the call may be refused for what it is. After `~`, the pool is filled again first.
 */
const CALLS: Readonly<Record<string, string>> = {
  string: `
    ~expire|pexpire @ 90000000; expireat|pexpireat @ 9000000000000; persist @; getex @ EX 90000; append|setnx @ x; setrange @ 5 x; setbit @ 9 1
    bitfield @ INCRBY u8 0 1; bitop NOT @ @@; !incr|decr|increx @; !incrby|decrby|incrbyfloat @ 1; msetnx [@ x]; set|getset @ <text>
    setex|psetex @ 90000000 <text>; msetex 1 @ <text> KEEPTTL; copy @ @@ REPLACE; restore|restore-asking @ 0 <dump> REPLACE; renamenx @ @@
    eval <renew> # [@]50; evalsha <sha> # [@]50; function LOAD <library>; fcall renew # [@]50; !eval <renew> # [@]
    function RESTORE <dump> REPLACE; function DELETE cold; function FLUSH; rename @ @:new; rename @:new @; move @ 1; swapdb 0 1; flushdb; swapdb 0 1
    ~getdel @; ~delex @; ~delifeq @ <text>; ~unlink [@]; ~mset [@ x]; ~pexpire @ 300`,
  sketch: '~pfadd @ new; pfmerge @ @@; pfmerge all [@]',
  hash: `
    ~hset|hmset|hsetnx @ f 1; hincrby|hincrbyfloat @ n 1; hexpire|hpexpire @ 90000000 FIELDS 1 n; hexpireat @ 9000000000 FIELDS 1 n
    hpexpireat @ 9000000000000 FIELDS 1 n; hpersist|hgetdel @ FIELDS 1 n; hdel @ f; hgetex @ EX 90000 FIELDS 1 <name>; hsetex @ PX 300 FIELDS 1 f 1`,
  list: `
    ~lpush|rpush|lpushx|rpushx @ x; lrem @ 1 x; lpop|rpop @; lset @ 1 x; linsert @ BEFORE x y; ltrim @ 1 -1; blpop|brpop @ 1; lmpop 1 @ LEFT
    blmpop 1 1 @ LEFT; lmove @ @@ LEFT RIGHT; blmove @ @@ LEFT RIGHT 1; rpoplpush @ @@; brpoplpush @ @@ 1; sort @ BY none STORE @@`,
  set: `
    ~sadd|srem @ x; smove @ @@ <name>; spop @; sunionstore|sinterstore @ @ @; sdiffstore @ @ none
    !sunionstore|sinterstore|sdiffstore all [@]60000`,
  zset: `
    ~geoadd @ 1 1 x; geosearchstore all @ FROMLONLAT 1 1 BYRADIUS 1 km COUNT 1; georadius @ 1 1 1 km COUNT 1 STORE all
    georadiusbymember @ x 1 km COUNT 1 STORE all; zadd|zincrby @ 1 x; zremrangebyscore @ 0 9; zrem @ <name>; zremrangebyrank @ 0 0
    zremrangebylex @ - (${NAMES[5]}; zpopmin|zpopmax @; bzpopmin|bzpopmax @ 1; zmpop 1 @ MIN; bzmpop 1 1 @ MIN; zrangestore @ @@ 0 -1
    zunionstore|zinterstore|zdiffstore @ 1 @@; !zunionstore|zinterstore|zdiffstore all # [@]60000`,
  json: `
    ~json.set|json.merge @ $.number 2; json.mset [@ $.number 3]50; json.numincrby|json.nummultby|json.numpowby @ $.number 2; json.toggle @ $.flag
    json.strappend @ $.string "x"; json.arrappend @ $.list 4; json.arrinsert @ $.list 0 0; json.arrpop @ $.list; json.arrtrim @ $.list 0 1
    json.clear @ $.list; json.del @ $.a; json.forget @ $.b`,
  stream: `
    ~xadd @ 1-6 f 1; xsetid @ 1-9; xgroup CREATE @ g 0; xgroup CREATECONSUMER @ g c; xreadgroup GROUP g c STREAMS @ >; xclaim @ g d 0 1-1
    xautoclaim @ g d 0 0; xnack @ g FAIL IDS 1 1-5; xack @ g 1-1; xackdel @ g IDS 1 1-2; xdelex @ IDS 1 1-3; xdel @ 1-4; xtrim @ MAXLEN 1
    xgroup SETID @ g 0; xgroup DELCONSUMER @ g c; xgroup DESTROY @ g`,
  pages: '~expire @ 80000; del [@]; ~eval <remove> # [@]',
};

/** The values of this many keys exceed the spare space. */
const CALLS_MAX = 4000;

/** It would delete the data that fills the volume, so it comes after all checks. */
export const LAST_COMMAND = 'flushall';

export interface ColdCase {
  readonly pool: string;
  readonly text: string;
  /** As in the command table. That of a subcommand is complete. */
  readonly name: string;
  readonly needsFilling: boolean;
  readonly mayBeRefused: boolean;
}

export const COLD_CASES: readonly ColdCase[] = Object.entries(CALLS).flatMap(([pool, calls]) =>
  calls
    .trim()
    .split(/\s*[;\n]\s*/)
    .flatMap((call) => {
      const [names = '', ...rest] = call.replace(/^[~!]/, '').split(' ');
      return names.split('|').map((name, at) => ({
        pool,
        text: [name, ...rest].join(' '),
        name: name === 'xgroup' || name === 'function' ? `${name}|${rest[0]?.toLowerCase()}` : name,
        needsFilling: at === 0 && call.startsWith('~'),
        mayBeRefused: call.startsWith('!'),
      }));
    }),
);

/** The calls that fill a pool from the key `template`. */
export function copiesFor(pool: string): readonly Words[] {
  return callsOf({ pool, text: 'copy template @ REPLACE' }, undefined, Infinity);
}

export function callsOf({ pool, text }: Pick<ColdCase, 'pool' | 'text'>, dump?: Buffer, callsMax = CALLS_MAX): readonly Words[] {
  const count = POOLS[pool]?.count ?? 0;
  const wordsAt = (part: string, at: number): Words =>
    part
      .split(' ')
      .filter((word) => word !== '')
      .map((word) => word.replace('@@', `${pool}:${(at + 1) % count}`).replace('@', `${pool}:${at % count}`))
      .map((word) => (word === '<dump>' ? dump : EXPANSIONS[word]) ?? word);
  const [, before, repeated, given] = /^(.*)\[(.*)](\d*)$/.exec(text) ?? [];
  if (before === undefined || repeated === undefined)
    return Array.from({ length: text.includes('@') ? Math.min(count, callsMax) : 1 }, (_, at) => wordsAt(text, at));
  const length = Number(given) || count;
  return Array.from({ length: Math.ceil(count / length) }, (_, call) => [
    ...wordsAt(before.replace('#', `${length}`), 0),
    ...Array.from({ length }, (__, at) => wordsAt(repeated, call * length + at)).flat(),
  ]);
}
