/** Redis commands that fill a cluster. All keys start with `prefix`, which must contain a hash tag. */
import { createHash } from 'node:crypto';

export type Words = readonly (string | number | Buffer)[];

/** In the year 2286, so that stored keys never expire. */
export const LATER_MS = 9_999_999_999_000;

/** What release 0.1.0 supports. The appends and increments show a command that is applied twice or not at all. */
export function* stringCommands(prefix: string): Generator<Words> {
  const key = (name: string): string => prefix + name;
  yield ['MSET', key('empty'), '', key('plain'), 'text', key('deleted'), 1, key('moved'), 2];
  yield ['SET', Buffer.from(`${prefix}\0\xff`, 'latin1'), Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))];
  yield ['SET', key('long'), 'long '.repeat(30_000)];
  yield ['SETRANGE', key('long'), 160_000, 'end'];
  yield ['SET', key('expires'), 'later', 'PXAT', LATER_MS];
  yield ['SET', key('expires'), 'still later', 'KEEPTTL'];
  yield ['SETEX', key('relative'), 5_000_000_000, 'later'];
  yield ['SET', key('expired'), 'at once', 'PXAT', 1];
  yield ['COPY', key('expires'), key('persisted')];
  yield ['PERSIST', key('persisted')];
  yield ['PEXPIREAT', key('plain'), LATER_MS, 'NX'];
  yield ['GETDEL', key('deleted')];
  yield ['RENAME', key('moved'), key('renamed')];
  yield ['SETNX', key('renamed'), 'ignored'];
  for (let round = 0; round < 20; round += 1) {
    yield ['INCRBY', key('counter'), round];
    yield ['INCRBYFLOAT', key('float'), '0.1'];
    yield ['APPEND', key('appended'), `${round},`];
  }
  // The log doesn't say which transactions were aborted, so a replay must decide the same again.
  for (const watched of ['counter', 'deleted', 'expired', 'never'].map(key)) {
    for (const change of [[], [['SET', watched, 1]], [['DEL', watched]]]) {
      yield* [['WATCH', watched], ...change];
      yield* [['MULTI'], ['APPEND', key('committed'), `${watched}:${change.length},`], ['GET', watched], ['EXEC']];
    }
  }
}

export const LOADED_SCRIPT = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
export const LOADED_SHA = createHash('sha1').update(LOADED_SCRIPT).digest('hex');

const LIBRARY = `#!lua name=orders
local function describe(order) return cjson.encode({total = order.price * order.count}) end
redis.register_function('add_order', function(keys, args)
  return redis.call('RPUSH', keys[1], describe(cjson.decode(args[1])), math.random(1000))
end)
redis.register_function{function_name = 'count_orders', flags = {'no-writes'}, callback = function(keys)
  return redis.call('LLEN', keys[1])
end}`;

/** Each stores its result. A replay computes it again, so it depends on these details of the Lua engine. */
const COMPUTATIONS: Readonly<Record<string, string>> = {
  pairs: `local order = {}
    for key in pairs({a = 1, bb = 2, ccc = 3, [10] = 4, [2.5] = 5, [true] = 6, 'first'}) do order[#order + 1] = tostring(key) end
    return table.concat(order, ',')`,
  rehash: `local grown, order = {}, {}
    for n = 1, 200 do grown['key' .. n] = n; grown[n * 3] = n end
    for n = 1, 200, 7 do grown['key' .. n] = nil end
    for key in pairs(grown) do order[#order + 1] = key end
    return table.concat(order, ',') .. #{1, 2, nil, 4}`,
  random: `local first = math.random(1000000) .. ' ' .. math.random()
    math.randomseed(42)
    return first .. ' ' .. math.random(5, 500)`,
  numbers: `return table.concat({1 / 3, 1e15, 1e100, 2 ^ 53, -7 % 3, math.floor(-2.5), math.sqrt(2), math.exp(1), math.sin(1),
    math.log(10), 2 ^ 0.5, tonumber('0x1f'), tonumber('z', 36), string.format('%5.2f %g %x %q', 1 / 3, 1e20, 255, 'a\\n')}, ' ')`,
  strings: `local text = string.gsub('one two three', '(%w+) (%w+)', '%2 %1')
    return text:upper() .. text:reverse() .. text:find('t.r') .. ('ab'):rep(3) .. string.match('f(a(b))', '%b()')`,
  sort: `local rows = {}
    for n = 1, 40 do rows[n] = {rank = n % 4, id = n} end
    table.sort(rows, function(left, right) return left.rank < right.rank end)
    for n, row in ipairs(rows) do rows[n] = row.id end
    return table.concat(rows, ',')`,
  cjson: `return cjson.encode({x = 1.5, y = {1, 2, {}}, z = 'a/"b', third = 1 / 3, none = cjson.null})
    .. cjson.encode(cjson.decode('{"b":[1e3,null,"\\\\u00e9"],"a":{"c":true},"id":9007199254740993}'))`,
  cmsgpack: `local packed = cmsgpack.pack({1, 'two', 3.5, -70000, 2 ^ 40, {a = true, b = false, c = {}}})
    return packed .. cjson.encode(cmsgpack.unpack(packed))`,
  struct: `local packed = struct.pack('>I2<i4dsc3', 513, -2, 0.1, 'text', 'abc')
    return packed .. table.concat({struct.unpack('>I2<i4dsc3', packed)}, ',') .. struct.size('!4bi4')`,
  bit: `return bit.tohex(bit.bxor(bit.lshift(1, 31), bit.ror(0x1234, 4))) .. bit.arshift(-256, 4) .. redis.sha1hex('text')`,
  control: `local _, problem = pcall(error, 'stop', 0)
    local next_value = coroutine.wrap(function() for n = 1, 3 do coroutine.yield(n * n) end end)
    local defaults = setmetatable({}, {__index = function(_, name) return name .. '!' end})
    return problem .. next_value() .. next_value() .. defaults.missing .. select('#', unpack({1, 2, 3}))`,
  replies: `local failed = redis.pcall('INCR', KEYS[2])
    redis.setresp(3)
    return failed.err .. redis.call('TIME')[1] .. redis.call('SPOP', KEYS[2]) .. type(redis.call('SMEMBERS', KEYS[2]).set)`,
  loop: `local sum = 0
    for n = 1, 300000 do sum = (sum * 31 + n) % 1000003 end
    return sum`,
};

/** Every data type in its packed and its large form, scripts and functions. */
export function* allCommands(prefix: string): Generator<Words> {
  const key = (name: string): string => prefix + name;
  yield* stringCommands(prefix);
  for (const size of [5, 700]) yield* collectionCommands((type) => key(`${type}:${size}`), size);
  yield ['SETBIT', key('bits'), 1000, 1];
  yield ['BITFIELD', key('bits'), 'INCRBY', 'u5', 3, 9];
  yield ['PFADD', key('sparse'), 1, 2, 3];
  yield ['PFADD', key('dense'), ...Array.from({ length: 2000 }, (_, number) => number)];
  yield ['GEOADD', key('places'), 13.4, 52.5, 'one', -0.1, 51.5, 'two'];
  yield ['ZUNIONSTORE', key('union'), 2, key('zset:5'), key('places'), 'WEIGHTS', 0.3, 2];
  yield ['BLMOVE', key('list:700'), key('list:5'), 'LEFT', 'RIGHT', 1];
  yield ['SCRIPT', 'LOAD', LOADED_SCRIPT];
  yield ['EVALSHA', LOADED_SHA, 1, key('counter'), 5];
  for (const [name, body] of Object.entries(COMPUTATIONS))
    yield ['EVAL', `redis.call('HSET', KEYS[1], '${name}', (function() ${body} end)())`, 2, key('computed'), key('set:700')];
  yield ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY];
  yield ['FCALL', 'add_order', 1, key('orders'), '{"price":0.1,"count":3}'];
}

function* collectionCommands(key: (type: string) => string, size: number): Generator<Words> {
  const numbers = Array.from({ length: size }, (_, number) => number);
  yield ['HSET', key('hash'), ...numbers.flatMap((number) => [`field ${number}`, `value ${number}`])];
  yield ['HINCRBYFLOAT', key('hash'), 'float', 0.25];
  yield ['PEXPIREAT', key('hash'), LATER_MS];
  yield ['RPUSH', key('list'), ...numbers.map((number) => `the element ${number}`), 'long '.repeat(400)];
  yield ['LINSERT', key('list'), 'BEFORE', 'the element 2', 'inserted'];
  yield ['SADD', key('set'), ...numbers.map((number) => `the member ${number}`)];
  yield ['SPOP', key('set'), 2];
  yield ['ZADD', key('zset'), ...numbers.flatMap((number) => [number / 8, `member ${number}`])];
  yield ['ZPOPMIN', key('zset')];
  const addEntries = "for n = 1, ARGV[1] do redis.call('XADD', KEYS[1], '*', 'number', n) end";
  yield ['EVAL', addEntries, 1, key('stream'), size];
  yield ['XADD', key('stream'), '*', 'last', 'entry'];
  yield ['XGROUP', 'CREATE', key('stream'), 'workers', 0];
  yield ['XREADGROUP', 'GROUP', 'workers', 'one', 'COUNT', 3, 'STREAMS', key('stream'), '>'];
  yield ['XAUTOCLAIM', key('stream'), 'workers', 'two', 0, 0, 'COUNT', 1];
  yield ['XTRIM', key('stream'), 'MAXLEN', '~', Math.floor(size * 0.7)];
}

/** What needs feature level 2: JSON documents, and hashes whose fields expire, each in a small and a large form. */
export function* level2Commands(prefix: string): Generator<Words> {
  for (const size of [5, 700]) {
    const [json, hash] = [`${prefix}json:${size}`, `${prefix}expiring-fields:${size}`];
    const numbers = Array.from({ length: size }, (_, number) => number);
    const items = numbers.map((number) => ({ number, price: number / 8, name: `é "${number}"`, sold: number % 2 === 0 }));
    yield ['JSON.SET', json, '$', JSON.stringify({ items, note: null, count: 0, text: 'a', gone: {} })];
    yield ['JSON.NUMINCRBY', json, '$.count', 0.1];
    yield ['JSON.STRAPPEND', json, '$.text', '"b"'];
    yield ['JSON.ARRINSERT', json, '$.items', 1, '9007199254740993', '[1e100]'];
    yield ['JSON.MERGE', json, '$', '{"gone":null,"added":{"deep":[true]}}'];
    yield ['JSON.DEL', json, '$.items[0]'];
    yield ['HSET', hash, ...numbers.flatMap((number) => [`field ${number}`, `value ${number}`])];
    yield ['HPEXPIREAT', hash, LATER_MS, 'FIELDS', 3, 'field 0', 'field 1', 'field 2'];
    yield ['HEXPIRE', hash, 5_000_000_000, 'FIELDS', 1, 'field 3'];
    yield ['HPERSIST', hash, 'FIELDS', 1, 'field 1'];
    yield ['HPEXPIREAT', hash, 1, 'FIELDS', 1, 'field 4'];
  }
}
