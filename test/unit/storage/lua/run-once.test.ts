import { createHash } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { ScriptEngine } from '../../../../src/storage/lua/engine.ts';
import type { PausableRun, RunOptions, RunResult, Script, ScriptHost } from '../../../../src/storage/lua/engine.ts';
import { run as runState } from '../../../../src/storage/lua/language/run-state.ts';
import { arrayReply, bulkReply, integerReply, OK } from '../../../../src/base/reply.ts';
import { encodeReply } from '../../../../src/interfaces/redis/resp/encoder.ts';
import { luaProgram } from '../../../support/lua-programs.ts';

const MIB = 1024 * 1024;
const ONCE: RunOptions = { seed: 1, stepsMax: Infinity, bytesMax: 64 * MIB };
const quiet: ScriptHost = { call: () => OK, log: () => {} };
const pausing: ScriptHost = { ...quiet, shouldPause: () => true };
const engine = new ScriptEngine();
/** After it, the host is asked after each command. */
const WARM_UP = 'for i = 1, 40010 do end ';

function scriptOf(text: string): Script {
  return { source: Buffer.from(text), sha: createHash('sha1').update(text).digest('hex') };
}

const run = (text: string, host = quiet, options = ONCE): RunResult => engine.run(scriptOf(text), [], [], host, options);
const start = (text: string, host = pausing, options = ONCE): PausableRun => engine.start(scriptOf(text), [], [], host, options);
const textOf = ({ reply }: RunResult): string => encodeReply(reply, 3).toString('latin1');

function finish(started: PausableRun, between = (): unknown => null): { result: RunResult; pauses: number } {
  for (let pauses = 0; ; pauses += 1) {
    const result = started.resume();
    if (result) return { result, pauses };
    between();
  }
}

const canPause = [
  'while true do end',
  'local function f() return f() end f()',
  'local function f(n) if n > 0 then f(n - 1) f(n - 1) end end f(100)',
  'while true do pcall(error, "x") end',
  'while true do pcall(pcall, function() while true do end end) end',
  'xpcall(function() repeat until false end, tostring)',
  'coroutine.wrap(function() coroutine.resume(coroutine.create(function() while true do end end)) end)()',
  'for _ in function() return 1 end do end',
  'while true do redis.pcall("ping") end',
];
const cannotPause = [
  'pcall(string.find, ("a"):rep(100), ("a*"):rep(30) .. "b")',
  'table.sort({1, 2, 3}, function() while true do end end)',
  'string.gsub("a", "a", function() coroutine.wrap(function() while true do end end)() end)',
  'return setmetatable({}, {__index = function() while true do end end}).x',
  'table.insert({}, -2^31 + 9, 1)',
];

describe('a script that runs once', () => {
  test.each([...canPause, ...cannotPause])('ends when its host says so: %s', (text) => {
    let questions = 0;
    const host = { ...pausing, shouldContinue: () => ++questions % 4 !== 0 };
    expect(run(text, host)).toMatchObject({ isStopped: true, isInterrupted: true });
    const { result, pauses } = finish(start(text, host));
    expect(result).toMatchObject({ isStopped: true, isInterrupted: true });
    expect([questions, pauses]).toEqual([8, canPause.includes(text) ? 3 : 0]);
  });

  test('asks its host after every 64th command, and after each once it has run for long', () => {
    const askedAfter = (text: string): number[] => {
      let commands = 0;
      const asked: number[] = [];
      run(text, { ...quiet, call: () => integerReply(++commands), shouldContinue: () => asked.push(commands) > 0 });
      return asked.filter((count) => count > 0);
    };
    expect(askedAfter('for i = 1, 130 do redis.call("ping") end')).toEqual([64, 128]);
    expect(askedAfter(`${WARM_UP} for i = 1, 3 do redis.call("ping") end`)).toEqual([1, 2, 3]);
  });

  test('differs from one with a limit of steps, which its host cannot end and which keeps the old text of negative numbers', () => {
    const text = `${WARM_UP} return string.format('%x %o %u', -1, -2, -3)`;
    expect(run(text).reply).toEqual(bulkReply('ffffffffffffffff 1777777777777777777776 18446744073709551613'));
    expect(run(text, { ...quiet, shouldContinue: () => false }, { ...ONCE, stepsMax: 1e6 }).reply).toEqual(bulkReply('0 0 0'));
  });

  test('pays for the elements of its reply with memory', () => {
    const text = 'local t = {} for i = 1, 600000 do t[i] = true end return t';
    expect(run(text).reply.type).toBe('array');
    const stopped = run(text, quiet, { ...ONCE, bytesMax: 32 * MIB });
    expect([textOf(stopped), stopped.isStopped, stopped.isInterrupted]).toEqual([
      expect.stringContaining('bytes of memory'),
      true,
      undefined,
    ]);
  });

  test('can hold long strings, and gets an error for one that JavaScript cannot hold', () => {
    const options = { ...ONCE, bytesMax: 2 ** 40 };
    expect(run('return #(("x"):rep(1e8) .. "y")', quiet, options).reply).toEqual(integerReply(100_000_001));
    for (const text of ['return ("x"):rep(2^30)', 'local s = "x" while true do s = s .. s end'])
      expect(textOf(run(text, quiet, options))).toContain('shorter than 512 MiB');
  });

  test('is stopped for the strings that it holds and not for its garbage, also if it pauses while they are measured', () => {
    const keys = arrayReply(Array.from({ length: 70_000 }, (_, at) => bulkReply(`a-rather-long-key:${at}`)));
    const host = { ...pausing, call: () => keys };
    const options = { ...ONCE, bytesMax: 8 * MIB };
    const garbage = "local t for i = 1, 4 do t = redis.call('keys') end return #t";
    expect(finish(start(garbage, host, options)).result.reply).toEqual(integerReply(70_000));
    const held = "local t = {} for i = 1, 20 do t[i] = ('x'):rep(2^20) .. i end";
    expect(textOf(finish(start(held, host, options)).result)).toContain('bytes of memory');
  });
});

describe('the memory of a script that runs once', () => {
  const options = { ...ONCE, bytesMax: 8 * MIB };
  const COUNTED = 'local n = 0 local function big() n = n + 1 return tostring(n % 10):rep(2^20 + n) end local mt = {}';
  const recursing = (event: string, operation: string): string =>
    `mt.${event} = function() local s = big() if n < 40 then ${operation} end return 0 end ${operation}`;
  const texts = {
    __index: recursing('__index', 'local x = t.x'),
    __newindex: recursing('__newindex', 't.x = 1'),
    __add: recursing('__add', 'local x = t + 1'),
    __concat: recursing('__concat', 'local x = t .. 1'),
    __lt: recursing('__lt', 'local x = t < t'),
    'a helper of a metamethod': `local function f() local s = big() return n < 40 and t.x end mt.__index = function() f() end f()`,
    'an iterator': 'local function f() local s = big() if n < 40 then for _ in f do end end end f()',
    'results of metamethods': `mt.__index = big ${'local x = t.x '.repeat(40)}`,
    'a callback of gsub':
      "local function f(c) if c == 'a' then return big() end assert(n < 40) string.gsub('ab', '.', f) end pcall(f)",
    'a reader of load':
      'local function f() local i = 0 load(function() i = i + 1 if i == 1 then return big() end if n < 40 then f() end return {} end) end f()',
  };

  test.each(Object.entries(texts))('includes what is held by %s', (_, body) => {
    const text = `${COUNTED} local t = setmetatable({}, mt) ${body} return n`;
    expect(textOf(run(text, quiet, options))).toContain('bytes of memory');
    expect(textOf(finish(start(text, pausing, options)).result)).toContain('bytes of memory');
    expect(run(text).reply).toEqual(integerReply(40));
    // Rule S16
    expect(run(text, quiet, { ...options, stepsMax: 1e8 }).reply).toEqual(integerReply(40));
  });

  /** The measurement is due inside this function, while its callers wait. */
  const MEASURED = `${COUNTED} local function measured() local s = big() type(s) return s end local all = {}`;
  const FILL = 'for i = 1, 40 do all[i][1] = measured() all[i] = nil end';
  const OWN = Array.from({ length: 40 }, (_, at) => `local own${at} = {} all[${at + 1}] = own${at}`).join(' ');
  const KEEP = 'local kept = {} for i = 1, 40 do kept[i] = t.x end';

  test.each(
    Object.entries({
      'a function that waits for a call': `local function f(d) local own = {} all[d] = own if d < 40 then f(d + 1) else ${FILL} end end f(1)`,
      'a coroutine': `local threads = {} for i = 1, 40 do
        threads[i] = coroutine.wrap(function() local own = {} all[i] = own coroutine.yield() end) threads[i]() end ${FILL}`,
      'a loop over an iterator': 'local kept = {} for s in measured do kept[n] = s if n == 40 then break end end',
      'a function that waits for a metamethod': `local t = setmetatable({}, {__index = function() ${FILL} end}) ${OWN} local _ = t.x`,
      'a loop over a metamethod': `local t = setmetatable({}, {__index = measured}) ${KEEP}`,
      'the same for a proxy': `local t = newproxy(true) getmetatable(t).__index = measured ${KEEP}`,
      'the same through _G': `local t = _G['setmeta' .. 'table']({}, {__index = measured}) ${KEEP}`,
      'the same through getfenv': `local t = getfenv().setmetatable({}, {__index = measured}) ${KEEP}`,
      'the same through loadstring': `local t = loadstring('return setmetatable')()({}, {__index = measured}) ${KEEP}`,
    }),
  )('includes what began before the script needed much: %s', (_, body) => {
    const text = `${MEASURED} ${body} return n`;
    expect(textOf(run(text, quiet, options))).toContain('bytes of memory');
    expect(textOf(finish(start(text, pausing, options)).result)).toContain('bytes of memory');
    expect(run(text).reply).toEqual(integerReply(40));
  });

  test('includes what the function of a library holds while a metamethod runs', () => {
    const body = `${MEASURED} local t = setmetatable({}, {__index = measured}) ${KEEP} return n`;
    const source = Buffer.from(`#!lua name=l\nredis.register_function('f', function() ${body} end)`);
    const library = engine.loadLibrary(source, { stepsMax: 1e6, bytesMax: MIB });
    expect(library.ok && textOf(engine.runFunction(library.value, 'f', [], [], quiet, options))).toContain('bytes of memory');
  });

  test('does not include the garbage of metamethods', () => {
    const text = `${COUNTED} mt.__index = big local t = setmetatable({}, mt) for i = 1, 100 do local x = t.x end return n`;
    expect(run(text, quiet, options).reply).toEqual(integerReply(100));
  });

  test.each([0, 1, 2, 3, 4, 5])('can be watched without a change of the result: program %i', (seed) => {
    const text = `local _ = _G return select(2, pcall(function() ${luaProgram(seed)} end))`;
    const direct = run(text, quiet, { ...ONCE, stepsMax: 1e9 });
    expect(runState.isWatched).toBe(false);
    expect(run(text).reply).toEqual(direct.reply);
    expect(runState.isWatched).toBe(true);
  });
});

describe('a pausable run', () => {
  /** Uses up each slice of steps at once, so that the script pauses at every checkpoint. */
  const restless: ScriptHost = {
    ...quiet,
    shouldPause: () => {
      runState.stepsGranted -= runState.steps;
      runState.steps = 0;
      return true;
    },
  };
  const programs = [
    ...Array.from({ length: 12 }, (_, seed) => luaProgram(seed, { isQuorateOnly: true })),
    'local n = 0 local function f() n = n + 1 f() end return {select(2, pcall(f)), n}',
    'local n = 0 local function f() n = n + 1 return pcall(f) end f() return n',
    `local function f(n, level) if n == 0 then error('x', level) end return f(n - 1, level) end
     local seen = {} for n = 0, 60, 3 do for level = 1, 6 do seen[#seen + 1] = select(2, pcall(function() f(n, level) end)) end end return seen`,
    'return {coroutine.wrap(function() return select(2, pcall(coroutine.yield)), xpcall(function() coroutine.yield() end, tostring) end)()}',
    'coroutine.yield()',
  ];

  test.each(programs.map((text, number) => ({ text, number })))(
    'gives the result of a plain run: program $number',
    ({ text }) => {
      const { result, pauses } = finish(start(WARM_UP + text, restless), () => run('return {{}, math.random()}'));
      expect(result).toEqual(run(WARM_UP + text));
      expect(pauses).toBeGreaterThan(1);
    },
  );

  test('shares nothing with the runs that happen while it is paused, even if it is dropped', () => {
    const source = `#!lua name=shared
      local count, list = 0, {}
      local function helper() return marker end
      redis.register_function('change', function(keys, values)
        local before = {count, #list, (pcall(helper)), cjson.encode(1 / 3)}
        local n = tonumber(values[1])
        count = n
        for i = 1, n do list[i] = i end
        setfenv(helper, {marker = n})
        cjson.encode_number_precision(n)
        math.randomseed(n)
        redis.setresp(2 + n % 2)
        ${WARM_UP}
        return {before, count, #list, helper(), cjson.encode(1 / 3), math.random(1e6), true, (pcall(function() return KEYS end))}
      end)`;
    const loaded = engine.loadLibrary(Buffer.from(source), ONCE);
    if (!loaded.ok) throw new Error('the library does not load');
    const script = scriptOf(`${WARM_UP} return {KEYS[1], ARGV[1], math.random(1e6)}`);
    const startAll = (host: ScriptHost): PausableRun[] =>
      [3, 4].flatMap((seed) => {
        const given = [Buffer.from(String(seed))];
        const options = { ...ONCE, seed };
        return [
          engine.startFunction(loaded.value, 'change', given, given, host, options),
          engine.start(script, given, given, host, options),
        ];
      });
    const alone = startAll(quiet).map((each) => each.resume());
    expect(alone.map((result) => result?.reply.type)).toEqual(['array', 'array', 'array', 'array']);

    const [dropped, interleaved] = [startAll(pausing), startAll(pausing)];
    for (const each of [...dropped, ...interleaved]) expect(each.resume()).toBeNull();
    expect(interleaved.map((each) => finish(each).result)).toEqual(alone);
    expect(startAll(quiet).map((each) => each.resume())).toEqual(alone);
  });

  test('passes on errors of its host and of the compiler', () => {
    const started = start(`${WARM_UP} pcall(redis.call, 'ping')`, {
      ...pausing,
      call: () => {
        throw new Error('the host has failed');
      },
    });
    expect(() => finish(started)).toThrow('the host has failed');
    expect(textOf(finish(start('x =')).result)).toContain('Error compiling script');
  });
});
