/** Whatever a script contains or does, it gets a reply, and neither reaches nor harms the process. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ScriptEngine } from '../../../../src/storage/lua/engine.ts';
import type { ScriptHost } from '../../../../src/storage/lua/engine.ts';
import { bulkReply } from '../../../../src/base/reply.ts';
import { encodeReply } from '../../../../src/interfaces/redis/resp/encoder.ts';
import { luaProgram } from '../../../support/lua-programs.ts';

const OPTIONS = { seed: 1, stepsMax: 20_000_000, bytesMax: 4 * 1024 * 1024 };
const host: ScriptHost = { call: ([, text = Buffer.alloc(0)]) => bulkReply(text), log: () => {} };
const engine = new ScriptEngine();

function answer(text: string, ...values: string[]): string {
  const [source, bytes] = [Buffer.from(text, 'latin1'), values.map((value) => Buffer.from(value, 'latin1'))];
  return encodeReply(engine.run({ source, sha: text }, [], bytes, host, OPTIONS).reply, 2).toString('latin1');
}

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const literal = (text: string): string =>
  `"${text.replaceAll(/./gs, (each) => `\\${String(each.charCodeAt(0)).padStart(3, '0')}`)}"`;

describe('a script is text', () => {
  test.each([
    '");process.exit(1);("',
    "'+process.exit(1)+'",
    '`${process.exit(1)}`',
    '*/ \\',
    '\xe2\x80\xa8',
    '__proto__',
    'constructor',
  ])('the string %j stays itself as a value, a key and the name of a source', (text) => {
    expect(answer(`local t = {[${literal(text)}] = 1} t[${literal(text)}] = ${literal(text)} return t[next(t)]`)).toBe(
      bulk(text),
    );
    expect(answer('return select(2, pcall(loadstring("error(\'x\')", "=" .. ARGV[1])))', text)).toBe(bulk(`${text}:1: x`));
  });

  test('names of JavaScript and of the generated code are ordinary names', () => {
    const names =
      'process require globalThis this arguments eval yield var R K S P f d a t0 v0 rest runtime Math undefined'.split(' ');
    expect(answer(`local ${names.join()} = ${names.map((_, at) => at).join()} return ${names.join('+')}`)).toBe(':210\r\n');
    for (const name of names) expect(answer(`return ${name}`)).toContain(`nonexistent global variable '${name}'`);
  });

  test('no value has the properties of its JavaScript object', () => {
    const text = `for _, value in ipairs{{}, "", redis, cjson.decode('{}')} do
      for _, name in ipairs{'constructor', '__proto__', 'length', 'items', 'metatable', 'id'} do assert(value[name] == nil) end end
      return 1`;
    expect(answer(text)).toBe(':1\r\n');
  });
});

describe('depth', () => {
  const locals = `local ${Array.from({ length: 190 }, (_, at) => `x${at}`).join()} = ...`;
  test.each([
    ['recursion', 'local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(16000)', ':16000'],
    ['tail calls', 'local function f(n) if n == 0 then return 7 end return f(n - 1) end return f(200000)', ':7'],
    [
      'many arguments',
      'local function f(n, ...) if n == 0 then return select("#", ...) end return (f(n - 1, ...)) end return f(30, unpack({}, 1, 7000))',
      ':7000',
    ],
    ['a long sum', `local a = 1 return a${'+a'.repeat(10_000)}`, ':10001'],
    ['a long chain of branches', `local a = 1 if a == 0 then ${'elseif a == 2 then '.repeat(3000)} else return 7 end`, ':7'],
    [
      'many loops',
      `local function f(n) ${'for k in pairs({}) do end '.repeat(1500)} return n == 0 and 0 or 1 + f(n - 1) end return f(47)`,
      ':47',
    ],
    [
      'a callback below tail calls',
      'local g local function f(n) return n == 0 and select(2, pcall(function() return 0 end)) or 1 + g(n - 1) end function g(n) return f(n) end return f(9000)',
      ':9000',
    ],
    ['nested parentheses', `return ${'('.repeat(5000)}1${')'.repeat(5000)}`, 'chunk has too many syntax levels'],
    ['nested blocks', 'do '.repeat(5000), 'chunk has too many syntax levels'],
    ['nested JSON', 'return cjson.decode(("["):rep(100000))', 'Found too many nested data structures'],
    [
      'all kinds of depth at once',
      `local json, packed, source = ('['):rep(1000) .. (']'):rep(1000), ('\\145'):rep(999) .. '\\1', 'return 1'
       local function nested(n, ...) ${locals}
         if n == 0 then return #cjson.encode(cjson.decode(json)) + #cmsgpack.unpack(packed) + loadstring(source)() end
         local result; ('a'):gsub('a', function() result = nested(n - 1) end)
         return result
       end
       local function direct(n, ...) ${locals} return n == 0 and nested(194) or direct(n - 1) + 0 end
       return direct(45)`,
      ':2002',
    ],
  ])('%s', (_, text, expected) => {
    expect(answer(text)).toContain(expected);
  });
});

describe('memory', () => {
  test.each([
    ['tables in a table', 'local t = {} while true do t[#t + 1] = {} end'],
    ['a chain of closures', 'local f while true do local g = f f = function() return g end end'],
    ['variables of callers', 'local function f(n) local s = ("x"):rep(1e4) .. n return f(n + 1) .. s end f(1)'],
    ['arguments of callers', 'local function f(...) return 1 + f(1, 2, 3, 4, ...) end f()'],
    [
      'suspended coroutines',
      'local t = {} while true do local c = coroutine.wrap(function(s) coroutine.yield() end) c(("x"):rep(1e4) .. #t) t[#t + 1] = c end',
    ],
    [
      'deep coroutines',
      'local t = {} local function f(n) return n == 0 and coroutine.yield() or 1 + f(n - 1) end while true do t[#t + 1] = coroutine.wrap(f) t[#t](16000) end',
    ],
    [
      'messages of errors',
      'local t, big = {}, ("x"):rep(1e5) while true do t[#t + 1] = select(2, pcall(assert, false, #t .. big)) end',
    ],
    ['one call', 'return cjson.decode("[" .. ("[],"):rep(3e5) .. "1]")'],
    ['doubling without a loop', `local s = "x" ${'s = s .. s '.repeat(40)}`],
    ['compiled code', 'local t = {} while true do t[#t + 1] = loadstring("return " .. ("1+"):rep(1000) .. #t) end'],
  ])('is limited in %s', (_, text) => {
    expect(answer(text)).toMatch(/^-ERR the script exceeded its limit of 4194304 bytes/);
  });

  test.each([
    [
      'garbage of a called function',
      'local function f(i) return #{i, i} end local n = 0 for i = 1, 3e5 do n = n + f(i) end return n',
      ':600000\r\n',
    ],
    [
      'strings that differ in one byte',
      'local p, t = ("x"):rep(100), {} local a, b = p .. 1 .. p:rep(9), p .. 2 .. p:rep(9) for i = 1, 40000 do t[i] = i % 2 == 0 and a or b end for i = 1, 100 do p:rep(1e3) end return #t',
      ':40000\r\n',
    ],
    ['equal strings', 'local t = {} for i = 1, 100 do t[i] = ("x"):rep(1e5) end return #t', ':100\r\n'],
  ])('does not count %s', (_, text, expected) => {
    expect(answer(text)).toBe(expected);
  });
});

test('arithmetic in parentheses costs steps, and arithmetic on constants is done once', () => {
  expect(answer(`local x, z = 2 for i = 1, 3e4 do ${'z = (x) * (x) '.repeat(1000)} end`)).toContain('exceeded its limit');
  expect(answer('local z for i = 1, 9e6 do z = i % 2 ^ (4 * 8) end return z')).toBe(':9000000\r\n');
});

test('a function finds the tables, variables and globals of its library as they were after loading', () => {
  const loaded = engine.loadLibrary(
    Buffer.from(`#!lua name=state
      local list, count, words = {1, inner = {}}, 0, ('a b c'):gmatch('%a')
      local function global() return type end
      redis.register_function('change', function()
        local seen = cjson.encode{#list, list.inner.x or 0, count, words(), getmetatable(list) == nil, global() ~= nil, 1 / 3}
        for i = 1, 100 do table.insert(list, i) end
        list.inner.x, count = 1, count + 1
        setmetatable(list, {}) setfenv(global, {}) cjson.encode_number_precision(1)
        return seen
      end)`),
    OPTIONS,
  );
  const call = () => loaded.ok && String(encodeReply(engine.runFunction(loaded.value, 'change', [], [], host, OPTIONS).reply, 2));
  expect([call(), call()]).toEqual([0, 1].map(() => bulk('[1,0,0,"a",true,true,0.33333333333333]')));
});

describe('parsers answer whatever they get', () => {
  const bytes = (alphabet: string) => fc.string({ unit: fc.constantFrom(...alphabet.split('')), maxLength: 24 });
  const anyBytes = fc.uint8Array({ maxLength: 24 }).map((each) => Buffer.from(each).toString('latin1'));
  test.each([
    ['loadstring(ARGV[1])', bytes('ab=[]-"\'\\\n.01ex(){},:#\0')],
    ['cjson.decode(ARGV[1])', bytes('[]{}":,\\u0d8e-.nt\0')],
    ['cmsgpack.unpack(ARGV[1])', anyBytes],
    ['struct.unpack(ARGV[1], ARGV[1])', bytes('<>!bicsdx019 ')],
    ['struct.pack(ARGV[1], 1, -1e300, "a", 0/0)', bytes('<>!bIcsfx019 ')],
    ['string.gsub(ARGV[1], ARGV[1], ARGV[1])', bytes('a%()[]^$*+-?.1bf\0')],
    ['string.format(ARGV[1], 1e300, -0.5, "a")', bytes('%%%-+#0.9dcqsxfge')],
  ])('%s', async (call, inputs) => {
    await fc.assert(
      fc.property(inputs, (input) => {
        expect(answer(`return type(pcall(function() return ${call} end))`, input)).toBe(bulk('boolean'));
      }),
      { numRuns: 300, seed: 1 },
    );
  });

  test('a program with a piece cut out runs or gets an error of Lua', async () => {
    await fc.assert(
      fc.property(fc.nat(20), fc.nat(), fc.nat(30), (seed, position, length) => {
        const program = luaProgram(seed);
        const at = position % program.length;
        expect(answer(program.slice(0, at) + program.slice(at + length))).toMatch(/^([$*:]|-ERR .*user_script:\d+)/);
      }),
      { numRuns: 30, seed: 1 },
    );
  });
});

test.each([
  [
    'return redis.call("echo", 4.2742) .. " " .. redis.call("echo", 0.1 + 0.7) .. " " .. redis.call("echo", 1e-7)',
    '4.2742 0.7999999999999999 1e-7',
  ],
  ['return 1700000000000050 .. string.format(" %.0f %.2f %.17g", 2.5, 0.125, 1.1 ^ 10)', '1.7e+15 2 0.12 2.5937424601000023'],
  ['return tostring({}) .. " " .. math.random(1000000)', 'table: 0x0000000000ac 231207'],
  ['return server.call("echo", "Valkey")', 'Valkey'],
])('%s', (text, expected) => {
  expect(answer(text)).toBe(bulk(expected));
});
