import { createHash } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ScriptEngine } from '../../../../src/storage/lua/engine.ts';
import type { Library, RunOptions, RunResult, ScriptHost } from '../../../../src/storage/lua/engine.ts';
import { bulkReply, errorReply } from '../../../../src/base/reply.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import { encodeReply } from '../../../../src/interfaces/redis/resp/encoder.ts';

const OPTIONS: RunOptions = { seed: 1, stepsMax: 1_000_000, bytesMax: 8 * 1024 * 1024 };
const echo: ScriptHost = {
  call: ([, text]) => (text === undefined ? errorReply('ERR no text') : bulkReply(text)),
  log: () => {},
};

function run(engine: ScriptEngine, text: string, options: Partial<RunOptions> = {}, host = echo): RunResult {
  const source = Buffer.from(text);
  const script = { source, sha: createHash('sha1').update(source).digest('hex') };
  return engine.run(script, [Buffer.from('key')], [Buffer.from('value')], host, { ...OPTIONS, ...options });
}

const textOf = (reply: Reply): string => encodeReply(reply, 3).toString('latin1');
const answer = (engine: ScriptEngine, text: string, options?: Partial<RunOptions>): string =>
  textOf(run(engine, text, options).reply);

/** Their results would differ if something were left of earlier scripts, or if addresses mattered. */
const sensitive = [
  'return {tostring({}), tostring(function() end), tostring(coroutine.create(function() end)), tostring(newproxy())}',
  `local t, names = {}, {}
   for i = 1, 50 do t[{}] = i t[function() end] = -i end
   for _, v in pairs(t) do names[#names + 1] = v end
   return names`,
  'return {math.random(1000000), math.random(1000000)}',
  'return {collectgarbage("count"), gcinfo()}',
  'local t = setmetatable({{}, {}}, {__mode = "v"}) for i = 1, 20000 do local _ = {i} end return #t',
  'return cjson.encode({1e10 / 3, {}, {a = 1}})',
  'local t = {} for i = 1, 3000 do t[i] = ("x"):rep(i) end return #table.concat(t)',
  'return redis.call("echo", tostring(redis.call))',
];

const troublesome = [
  'math.randomseed(5) return math.random()',
  'cjson.encode_number_precision(3) cjson.encode_sparse_array(true) return 1',
  'redis.setresp(3) return {double = 1.5}',
  'while true do end',
  'local t = {} while true do t[#t + 1] = ("x"):rep(1000) .. #t end',
  'local function f() return pcall(f) end return f()',
  'error({})',
  'error(setmetatable({}, {__index = function() error("again") end}))',
  'local t = {} t[1] = t return t',
  'x =',
  'local s = ("x"):rep(100000) for i = 1, 100 do s = s .. i end return s',
];

test('results depend on no earlier script, and neither do the steps', async () => {
  const fresh = sensitive.map((text) => run(new ScriptEngine(), text));
  await fc.assert(
    fc.property(fc.shuffledSubarray([...sensitive, ...troublesome], { minLength: 4 }), (history) => {
      const engine = new ScriptEngine();
      for (const text of history) run(engine, text);
      for (const [index, text] of sensitive.entries()) expect(run(engine, text)).toEqual(fresh[index]);
    }),
    { numRuns: 5 },
  );
});

test('random numbers follow the seed', () => {
  const engine = new ScriptEngine();
  const draw = 'return {math.random(1000000), math.random(1000000)}';
  expect(answer(engine, draw, { seed: 7 })).toBe(answer(engine, draw, { seed: 7 }));
  expect(answer(engine, draw, { seed: 7 })).not.toBe(answer(engine, draw, { seed: 8 }));
});

describe('a script that exceeds a limit', () => {
  const catching = (body: string): string => `while true do pcall(function() ${body} end) end`;
  test.each([
    ['an endless loop', 'while true do end'],
    ['an endless loop that catches errors', catching('while true do end')],
    ['an endless loop in a coroutine', 'coroutine.wrap(function() while true do end end)()'],
    ['an endless loop in an error handler', 'xpcall(error, function() while true do end end)'],
    ['a pattern that backtracks', 'return ("a"):rep(3000):find(("a-"):rep(20) .. "b")'],
    ['searching a long string', catching('local s = ("a"):rep(100000) for i = 1, 1e6 do s:find("b", 1, true) end')],
    ['comparing long strings', 'local a, b = ("a"):rep(1e6), ("a"):rep(1e6) .. "b" local n = 0 while a < b do n = n + 1 end'],
    ['sorting', 'local t = {} for i = 1, 50000 do t[i] = -i end while true do table.sort(t) end'],
    ['inserting at the front', 'local t = {} while true do table.insert(t, 1, 1) end'],
    ['commands', 'while true do redis.call("echo", "x") end'],
  ])('ends after its steps: %s', (_, text) => {
    const result = run(new ScriptEngine(), text);
    expect(textOf(result.reply)).toMatch(
      /^-ERR the script exceeded its limit of 1000000 steps script: \w{40}, on @user_script:1\./,
    );
    expect(result.steps).toBe(OPTIONS.stepsMax);
  });

  test.each([
    ['a long string', 'return #("x"):rep(2^30)'],
    ['a growing string', 'local s = "x" while true do s = s .. s end'],
    ['a growing table', catching('local t = {} for i = 1, 1e9 do t[i] = i end')],
    ['JSON', 'local s = ("\\1"):rep(3e6) return cjson.encode(s)'],
    ['a reply', 'local s, t = ("x"):rep(1e6), {} for i = 1, 100 do t[i] = s end return t'],
  ])('ends at its memory: %s', (_, text) => {
    expect(answer(new ScriptEngine(), text, { stepsMax: 100_000_000 })).toMatch(
      /^-ERR the script exceeded its limit of 8388608 bytes/,
    );
  });

  test('garbage does not count', () => {
    const text = 'local s for i = 1, 30 do s = ("x"):rep(200000) .. i end return #s';
    expect(answer(new ScriptEngine(), text)).toBe(':200002\r\n');
  });

  test.each([
    ['recursion', 'local function f() return f() + 1 end f()', 'stack overflow'],
    ['nested errors', 'local function f() return (string.gsub("a", "a", f)) end f()', 'C stack overflow'],
    ['nested coroutines', 'local function f() return coroutine.wrap(f)() end f()', 'C stack overflow'],
    ['a pattern', 'return (("a"):rep(1000)):find(("a?"):rep(1000))', 'pattern too complex'],
    ['MessagePack', 'return cmsgpack.unpack(("\\145"):rep(5000))', 'too many nested values'],
  ])('gets an error that it can catch for its depth: %s', (_, text, message) => {
    expect(answer(new ScriptEngine(), text)).toContain(message);
  });
});

test('an error of the host ends the script and reaches the caller', () => {
  const engine = new ScriptEngine();
  const failure = new Error('the host failed');
  const failing: ScriptHost = {
    call: () => {
      throw failure;
    },
    log: () => {},
  };
  expect(() => run(engine, 'return pcall(redis.call, "x")', {}, failing)).toThrow(failure);
  expect(answer(engine, 'return 1')).toBe(':1\r\n');
});

test('commands and replies of any size and any bytes pass unchanged', () => {
  const engine = new ScriptEngine();
  const bytes = Buffer.from(Array.from({ length: 1_000_000 }, (_, index) => index % 251));
  const source = Buffer.from('return redis.call("echo", ARGV[1])');
  const { reply } = engine.run({ source, sha: 'a' }, [], [bytes], echo, OPTIONS);
  expect(reply.type === 'bulk' && bytes.equals(reply.bytes)).toBe(true);
});

test('compiling checks a script without running it', () => {
  const engine = new ScriptEngine();
  const compile = (text: string): unknown => engine.compile(Buffer.from(text));
  expect(compile('error("x")')).toEqual({ ok: true, value: { flags: null } });
  expect(compile('#!lua flags=no-writes,allow-oom\nreturn 1')).toEqual({
    ok: true,
    value: { flags: ['no-writes', 'allow-oom'] },
  });
  expect(compile('return +')).toEqual({
    ok: false,
    reason: errorReply("ERR Error compiling script (new function): user_script:1: unexpected symbol near '+'"),
  });
});

describe('a library', () => {
  const source = Buffer.from(`#!lua name=counters
local calls = 0
redis.register_function('count', function() calls = calls + 1 return calls end)
redis.register_function{function_name = 'peek', description = 'reads', flags = {'no-writes'}, callback = function() return calls end}
redis.log(redis.LOG_NOTICE, 'loaded')`);
  const load = (engine: ScriptEngine): Library => {
    const loaded = engine.loadLibrary(source, OPTIONS);
    if (!loaded.ok) throw new Error(textOf(loaded.reason));
    return loaded.value;
  };

  test('lists its functions', () => {
    expect(load(new ScriptEngine())).toMatchObject({
      name: 'counters',
      functions: [
        { name: 'count', description: null, flags: [] },
        { name: 'peek', description: 'reads', flags: ['no-writes'] },
      ],
    });
  });

  test('starts each call as it was after loading, also if the engine has forgotten it', () => {
    const engine = new ScriptEngine();
    const library = load(engine);
    const count = (on: ScriptEngine): unknown => on.runFunction(library, 'count', [], [], echo, OPTIONS);
    const first = count(engine);
    expect(first).toMatchObject({ reply: { value: 1 } });
    expect(count(engine)).toEqual(first);
    expect(count(new ScriptEngine())).toEqual(first);
  });
});

test('decimal numbers are read as the nearest double', async () => {
  const engine = new ScriptEngine();
  await fc.assert(
    fc.property(fc.stringMatching(/^\d{1,12}\.\d{0,12}$/), (text) => {
      expect(run(engine, `return {double = tonumber('${text}')}`).reply).toEqual({ type: 'double', value: Number(text) });
    }),
  );
});
