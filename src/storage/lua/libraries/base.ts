/** The basic functions (Reference Manual, section 5.1), without those that reach files or the terminal. */
import { argumentError, checkAny, checkFunction, checkInt, checkOption, checkTable, checkText } from '../language/arguments.ts';
import { hasRoomFor } from '../language/arguments.ts';
import { callNested, callNestedPausing } from '../language/calls.ts';
import { compile } from '../language/compile.ts';
import { callerSite, libraryError, LuaError, operationError, placeText } from '../language/errors.ts';
import { NEXT, NEXT_ITEM } from '../language/iteration.ts';
import { hold, newString, TextBuilder } from '../language/memory.ts';
import { beforeZeroByte, numberText } from '../language/numbers.ts';
import {
  append,
  callable,
  callValue,
  index,
  metamethod,
  metatableOf,
  rawSet,
  READ_ONLY,
  toNumber,
  toText,
} from '../language/operations.ts';
import { allocate, charge, chargeIfOnce, run } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import { first, isTrue, LuaFunction, NO_VALUES, typeName, Userdata } from '../language/values.ts';
import type { Pausing, Results, Site, Value } from '../language/values.ts';
import { withPausing } from './library.ts';
import type { Native } from './library.ts';

/** Compiled code stays in memory for as long as its functions do, and is many times as large as its source. */
const COMPILED_BYTES_PER_TOKEN = 48;
/** What `collectgarbage` reports. The real size differs between members. */
const REPORTED_KIB = 64;

/** Runs `action`, and returns its results or the error that a script has raised. */
export function protect(action: () => Results): Results | LuaError {
  const { depth, nativeCalls } = run;
  try {
    return action();
  } catch (error) {
    return caught(error, depth, nativeCalls);
  }
}

export function* protectPausing(action: () => Pausing<Results>): Pausing<Results | LuaError> {
  const { depth, nativeCalls } = run;
  try {
    return yield* action();
  } catch (error) {
    return caught(error, depth, nativeCalls);
  }
}

function caught(error: unknown, depth: number, nativeCalls: number): LuaError {
  if (!(error instanceof LuaError)) throw error;
  run.depth = depth;
  run.nativeCalls = nativeCalls;
  return error;
}

function protectedCallPausing(value: Value, values: Value[]): Pausing<Results | LuaError> {
  return protectPausing(() => callNestedPausing(callable(value, values, run.depth, null), values));
}

/** Unlike Lua's own, it returns the text of an error of `redis.call`. */
function pcallResults(outcome: Results | LuaError): Results {
  if (!(outcome instanceof LuaError)) return append([true], outcome);
  if (!(outcome.value instanceof Table)) return [false, outcome.value];
  const text = index(outcome.value, 'err', run.depth, null);
  return toText(text) === undefined ? [false, outcome.value, text] : [false, text];
}

function xpcallResults(handler: Value, outcome: Results | LuaError): Results {
  if (!(outcome instanceof LuaError)) return append([true], outcome);
  // An error in the handler goes to the handler again.
  for (let attempt = 0, { value } = outcome; handler instanceof LuaFunction && attempt < 200; attempt += 1) {
    const values = [value];
    const handled = protect(() => callNested(handler, values));
    if (!(handled instanceof LuaError)) return [false, first(handled)];
    ({ value } = handled);
  }
  return [false, 'error in error handling'];
}

export function toDisplayed(value: Value): Value {
  const handler = metamethod(value, '__tostring');
  if (handler !== undefined) return first(callValue(handler, [value]));
  if (typeof value !== 'object')
    return typeof value === 'number' ? numberText(value) : value === undefined ? 'nil' : String(value);
  return newString(`${value.type}: ${value.id === 0 ? '(nil)' : `0x${value.id.toString(16).padStart(12, '0')}`}`);
}

/** Reads digits as strtoull does: a sign negates modulo 2^64, and larger numbers become the largest one. */
function integerInBase(text: string, base: number): number | undefined {
  const [space, prefix] = ['[ \\t-\\r]*', base === 16 ? '(?:0x)?' : ''];
  const digit = `[${'0123456789abcdefghijklmnopqrstuvwxyz'.slice(0, base)}]`;
  const [, sign, digits] = new RegExp(`^${space}([-+]?)${prefix}(${digit}+)${space}$`, 'i').exec(beforeZeroByte(text)) ?? [];
  charge(text.length >> 2);
  chargeIfOnce(40);
  if (digits === undefined) return undefined;
  let value = 0n;
  for (const each of digits.replace(/^0+/, '').slice(0, 65)) value = value * BigInt(base) + BigInt(Number.parseInt(each, 36));
  return value >= 2n ** 64n ? 2 ** 64 : Number(BigInt.asUintN(64, sign === '-' ? -value : value));
}

/** The depth of the function that is `level` calls above the running library function; `tail` if a tail call has ended it. */
function depthOf(level: number): number | 'tail' | undefined {
  const depth = run.depth - level;
  const site = depth > 0 ? run.sites[depth] : undefined;
  if (site === undefined) return undefined;
  return level > 1 && site?.isTailCall === true && run.sites[depth + 1] !== null ? 'tail' : depth;
}

function siteOf(level: number): Site | null {
  const depth = depthOf(level);
  return typeof depth === 'number' ? (run.sites[depth] ?? null) : null;
}

/** The function that the first argument names, or null for a library function. */
function functionAt(values: readonly Value[], fallbackLevel?: number): LuaFunction | null {
  if (values[0] instanceof LuaFunction) return values[0].environment && values[0];
  const level = checkInt(values, 0, fallbackLevel);
  if (level < 0) throw argumentError(0, 'level must be non-negative');
  const depth = level === 0 ? null : depthOf(level);
  if (depth === undefined) throw argumentError(0, 'invalid level');
  if (depth === 'tail') throw libraryError(`no function environment for tail call at level ${level}`);
  return depth === null || run.sites[depth] === null ? null : (run.functions[depth] ?? null);
}

function load(source: string, name: string): Results {
  allocate(source.length);
  charge(source.length >> 2);
  const { code, functions, size } = compile(source, beforeZeroByte(name), run.nativeCalls);
  allocate(size * COMPILED_BYTES_PER_TOKEN);
  chargeIfOnce(2000 * functions + 50 * size);
  run.lastId += functions;

  if (typeof code === 'string') return [undefined, newString(code)];
  if (code.shared) code.shared.bytes = source.length + size * COMPILED_BYTES_PER_TOKEN;
  return new LuaFunction(code, NO_VALUES, run.globals);
}

function readPieces(reader: LuaFunction): string {
  const source = new TextBuilder();
  hold(source);
  for (;;) {
    const piece = first(callNested(reader, []));
    const text = piece === undefined ? '' : toText(piece);
    if (text === undefined) throw libraryError('reader function must return a string');
    if (text === '') return source.text();
    source.add(text);
  }
}

/** The metatables that `newproxy` has created. */
const proxyMetatables = new WeakSet<Table>();

export function baseFunctions(): Readonly<Record<string, Native | Value>> {
  // As in Redis, `pairs` doesn't return the global `next` itself.
  const [next, nextItem] = [new LuaFunction(NEXT, NO_VALUES, null), new LuaFunction(NEXT_ITEM, NO_VALUES, null)];
  return {
    _VERSION: 'Lua 5.1',
    next: new LuaFunction(NEXT, NO_VALUES, null),
    pairs: (values) => [next, checkTable(values, 0), undefined],
    ipairs: (values) => [nextItem, checkTable(values, 0), 0],
    type: (values) => typeName(checkAny(values, 0)),
    tostring: (values) => toDisplayed(checkAny(values, 0)),
    tonumber: (values) => {
      const base = values.length < 2 ? 10 : checkInt(values, 1, 10);
      if (base === 10) return toNumber(checkAny(values, 0));
      const text = checkText(values, 0);
      if (base < 2 || base > 36) throw argumentError(1, 'base out of range');
      return integerInBase(text, base);
    },
    select: (values) => {
      if (typeof values[0] === 'string' && values[0].startsWith('#')) return values.length - 1;
      const given = checkInt(values, 0);
      const start = given < 0 ? values.length + given : given;
      if (start < 1) throw argumentError(0, 'index out of range');
      return values.slice(start);
    },
    unpack: (values) => {
      const table = checkTable(values, 0);
      const [start, end] = [checkInt(values, 1, 1), checkInt(values, 2, values[2] === undefined ? table.border() : 0)];
      if (!hasRoomFor(values, end - start + 1)) throw libraryError('too many results to unpack');
      const results: Value[] = [];
      for (let at = start; at <= end; at += 1) results.push(table.get(at));
      charge(results.length >> 2);
      return results;
    },
    ...errorFunctions,
    ...metatableFunctions,
    ...codeFunctions,
    gcinfo: () => REPORTED_KIB,
    collectgarbage: (values) => {
      const answers = { stop: 0, restart: 0, collect: 0, count: REPORTED_KIB, step: true, setpause: 200, setstepmul: 200 };
      const option = checkOption(values, 0, Object.keys(answers), 'collect');
      checkInt(values, 1, 0);
      return Object.values(answers)[option];
    },
  };
}

const errorFunctions: Readonly<Record<string, Native>> = {
  assert: (values) => {
    if (isTrue(checkAny(values, 0))) return values;
    throw libraryError(beforeZeroByte(checkText(values, 1, 'assertion failed!')));
  },
  error: (values) => {
    const [level, text] = [checkInt(values, 1, 1), toText(values[0])];
    throw LuaError.of(text !== undefined && level > 0 ? newString(placeText(siteOf(level)) + text) : values[0], callerSite());
  },
  pcall: withPausing(
    (values) => pcallResults(protect(() => callValue(values[0], values.slice(1)))),
    function* (values) {
      return pcallResults(yield* protectedCallPausing(values[0], values.slice(1)));
    },
  ),
  xpcall: withPausing(
    (values) =>
      xpcallResults(
        checkAny(values, 1),
        protect(() => callValue(values[0], [])),
      ),
    function* (values) {
      return xpcallResults(checkAny(values, 1), yield* protectedCallPausing(values[0], []));
    },
  ),
};

const metatableFunctions: Readonly<Record<string, Native>> = {
  getmetatable: (values) => {
    const metatable = metatableOf(checkAny(values, 0));
    return metatable?.get('__metatable') ?? metatable ?? undefined;
  },
  setmetatable: (values) => {
    const [table, metatable] = [checkTable(values, 0), values[1]];
    if (values.length < 2 || !(metatable === undefined || metatable instanceof Table))
      throw argumentError(1, 'nil or table expected');
    if (metamethod(table, '__metatable') !== undefined) throw libraryError('cannot change a protected metatable');
    if (!table.prepareChange()) throw operationError(READ_ONLY, null);
    table.metatable = metatable ?? null;
    return table;
  },
  rawequal: (values) => checkAny(values, 0) === checkAny(values, 1),
  rawget: (values) => checkTable(values, 0).get(checkAny(values, 1)),
  rawset: (values) => {
    rawSet(checkTable(values, 0), checkAny(values, 1), checkAny(values, 2));
    return values[0];
  },
  newproxy: ([model]) => {
    const proxy = new Userdata();
    allocate(24);
    if (!isTrue(model)) return proxy;
    proxy.metatable = model === true ? new Table() : metatableOf(model);
    if (model === true && proxy.metatable) proxyMetatables.add(proxy.metatable);
    if (!proxy.metatable || !proxyMetatables.has(proxy.metatable)) throw argumentError(0, 'boolean or proxy expected');
    return proxy;
  },
};

const codeFunctions: Readonly<Record<string, Native>> = {
  getfenv: (values) => functionAt(values, 1)?.environment ?? run.globals ?? undefined,
  setfenv: (values) => {
    const environment = checkTable(values, 1);
    const target = functionAt(values);
    if (toNumber(values[0]) === 0) {
      run.globals = environment;
      return NO_VALUES;
    }
    if (target === null) throw libraryError("'setfenv' cannot change environment of given object");
    let other = target.environment;
    // The function may belong to a library, and outlive the script.
    if (other?.access === 'read-only') {
      allocate(64);
      run.undo.push(() => ([target.environment, other] = [other, target.environment]));
    }
    target.environment = environment;
    return target;
  },
  loadstring: (values) => load(checkText(values, 0), checkText(values, 1, checkText(values, 0))),
  load: (values) => {
    const [name, reader] = [checkText(values, 1, '=(load)'), checkFunction(values, 0)];
    const source = protect(() => readPieces(reader));
    hold(null);
    return source instanceof LuaError ? [undefined, source.value] : load(toText(first(source)) ?? '', name);
  },
};
