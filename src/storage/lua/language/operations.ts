/** Lua's operators with their metamethods (Reference Manual, section 2.8). Compiled code calls them with its depth and its place. */
import { callNested } from './calls.ts';
import { operationError, typeError } from './errors.ts';
import { interned, newString } from './memory.ts';
import { numberText, parseNumber } from './numbers.ts';
import { power } from './powers.ts';
import { allocate, charge, run, ScriptStopped } from './run-state.ts';
import type { ArithmeticOperator } from './syntax.ts';
import { constantHash, Table } from './table.ts';
import { first, isList, isTrue, LuaFunction, typeName, Userdata } from './values.ts';
import type { Results, Site, Value } from './values.ts';

const METATABLE_CHAIN_MAX = 100;
const INDEX = constantHash('__index');
export const READ_ONLY = 'Attempt to modify a readonly table';

/** All strings share it. */
export const stringType: { metatable: Table | null } = { metatable: null };

export function metatableOf(value: Value): Table | null {
  if (value instanceof Table || value instanceof Userdata) return value.metatable;
  return typeof value === 'string' ? stringType.metatable : null;
}

export function metamethod(value: Value, event: string): Value {
  return metatableOf(value)?.get(event);
}

/** Strings count as numbers if they can be read as one. */
export function toNumber(value: Value): number | undefined {
  if (typeof value !== 'string') return typeof value === 'number' ? value : undefined;
  if (value.length > 32) charge(value.length >> 4);
  return parseNumber(value);
}

/** Numbers count as strings. */
export function toText(value: Value): string | undefined {
  return typeof value === 'string' ? value : typeof value === 'number' ? numberText(value) : undefined;
}

/** The function to call for a value. If that is its `__call`, the value becomes the first argument. */
export function callable(value: Value, values: Value[], depth: number, site: Site | null): LuaFunction {
  if (value instanceof LuaFunction) return value;
  const handler = metamethod(value, '__call');
  run.depth = depth;
  if (!(handler instanceof LuaFunction)) throw typeError('call', value, site);
  values.unshift(value);
  return handler;
}

/** Calls any value from a library function. */
export function callValue(value: Value, values: Value[]): Results {
  return callNested(callable(value, values, run.depth, null), values);
}

function callMetamethod(handler: Value, values: Value[], depth: number, site: Site | null): Value {
  const unnamed = site && { ...site, operands: [] };
  run.depth = depth;
  return first(callNested(callable(handler, values, depth, unnamed), values, unnamed));
}

/** Adds the results of a call to a list. */
export function append(list: Value[], results: Results): Value[] {
  if (!isList(results)) list.push(results);
  else {
    if (results.length > 16) allocate(4 * results.length);
    for (const value of results) list.push(value);
  }
  return list;
}

export function index(object: Value, key: Value, depth: number, site: Site | null): Value {
  if (object instanceof Table) {
    const value = object.get(key);
    if (value !== undefined || object.metatable === null) return value;
  }
  return indexThroughMetatables(object, key, depth, site);
}

/** `index` for a string whose hash is known. */
export function field(object: Value, key: string, hash: number, depth: number, site: Site): Value {
  if (object instanceof Table) {
    const value = object.getHashed(key, hash);
    if (value !== undefined || object.metatable === null) return value;
  }
  const inherited = metatableOf(object)?.getHashed('__index', INDEX);
  const value = inherited instanceof Table ? inherited.getHashed(key, hash) : undefined;
  return value === undefined ? indexThroughMetatables(object, key, depth, site) : value;
}

/** For an object that doesn't have the key itself. */
function indexThroughMetatables(object: Value, key: Value, depth: number, site: Site | null): Value {
  let current = object;
  for (let link = 0; link < METATABLE_CHAIN_MAX; link += 1) {
    const value = link > 0 && current instanceof Table ? current.get(key) : undefined;
    if (value !== undefined) return value;
    const handler = metatableOf(current)?.getHashed('__index', INDEX);
    if (handler instanceof LuaFunction) return callMetamethod(handler, [current, key], depth, site);
    if (handler === undefined && current instanceof Table) return undefined;
    if (handler === undefined) throw typeError('index', current, site, link === 0 ? 0 : -1);
    current = handler;
  }
  throw operationError('loop in gettable', site);
}

/** Stores a value without metamethods. */
export function rawSet(table: Table, key: Value, value: Value, site: Site | null = null): void {
  if (table.access !== 'writable' && !table.prepareChange()) throw operationError(READ_ONLY, site);
  if (key === undefined) throw operationError('table index is nil', site);
  if (typeof key === 'number' && Number.isNaN(key)) throw operationError('table index is NaN', site);
  table.set(key, value);
}

export function setIndex(object: Value, key: Value, value: Value, depth: number, site: Site | null): void {
  if (object instanceof Table && object.metatable === null) rawSet(object, key, value, site);
  else setThroughMetatables(object, key, value, depth, site);
}

export function setField(object: Value, key: string, hash: number, value: Value, depth: number, site: Site): void {
  if (object instanceof Table && object.metatable === null && object.access === 'writable') object.setHashed(key, hash, value);
  else setThroughMetatables(object, key, value, depth, site);
}

function setThroughMetatables(object: Value, key: Value, value: Value, depth: number, site: Site | null): void {
  let current = object;
  for (let link = 0; link < METATABLE_CHAIN_MAX; link += 1) {
    const handler = metamethod(current, '__newindex');
    if (current instanceof Table) {
      const isOwn = handler === undefined || current.get(key) !== undefined;
      // The key takes a node in any case.
      rawSet(current, key, isOwn ? value : undefined, site);
      if (isOwn) return;
    } else if (handler === undefined) throw typeError('index', current, site, link === 0 ? 0 : -1);
    if (handler instanceof LuaFunction) {
      callMetamethod(handler, [current, key, value], depth, site);
      return;
    }
    current = handler;
  }
  throw operationError('loop in settable', site);
}

export const ARITHMETIC: Readonly<
  Record<ArithmeticOperator | 'negate', readonly [string, (left: number, right: number) => number]>
> = {
  '+': ['__add', (left, right) => left + right],
  '-': ['__sub', (left, right) => left - right],
  '*': ['__mul', (left, right) => left * right],
  '/': ['__div', (left, right) => left / right],
  '%': ['__mod', (left, right) => left - Math.floor(left / right) * right],
  '^': ['__pow', power],
  negate: ['__unm', (operand) => -operand],
};

/** For operands that aren't both numbers. */
export function arithmetic(operator: keyof typeof ARITHMETIC, left: Value, right: Value, depth: number, site: Site): Value {
  const [event, compute] = ARITHMETIC[operator];
  const [leftNumber, rightNumber] = [toNumber(left), toNumber(right)];
  if (leftNumber !== undefined && rightNumber !== undefined) return compute(leftNumber, rightNumber);
  const handler = metamethod(left, event) ?? metamethod(right, event);
  if (handler !== undefined) return callMetamethod(handler, [left, right], depth, site);
  throw leftNumber === undefined
    ? typeError('perform arithmetic on', left, site)
    : typeError('perform arithmetic on', right, site, 1);
}

export function length(value: Value, depth: number, site: Site): Value {
  if (value instanceof Table) return value.border();
  if (typeof value === 'string') return value.length;
  const handler = metamethod(value, '__len');
  if (handler === undefined) throw typeError('get length of', value, site);
  return callMetamethod(handler, [value, undefined], depth, site);
}

/** `concat` for two operands, which usually needs no list. */
export function concatTwo(left: Value, right: Value, depth: number, site: Site): Value {
  const text = typeof right === 'number' ? numberText(right) : right;
  const isShort = typeof left === 'string' && typeof text === 'string' && left.length + text.length < 256;
  return isShort ? newString(left + text) : concat([left, right], depth, site);
}

/** Joins the operands from the right. */
export function concat(operands: readonly Value[], depth: number, site: Site): Value {
  let result = operands[operands.length - 1];
  for (let at = operands.length - 2; at >= 0; at -= 1) {
    const left = operands[at];
    const leftText = toText(left);
    const rightText = toText(result);
    if (leftText !== undefined && rightText !== undefined) {
      if (leftText.length + rightText.length > run.bytesMax) throw new ScriptStopped('memory');
      const isNew = operands.length > 2 || (leftText !== '' && rightText !== '');
      result = at === 0 && isNew ? newString(leftText + rightText) : leftText + rightText;
      continue;
    }
    const handler = metamethod(left, '__concat') ?? metamethod(result, '__concat');
    if (handler === undefined)
      throw leftText === undefined ? typeError('concatenate', left, site, at) : typeError('concatenate', result, site, at + 1);
    result = callMetamethod(handler, [left, typeof result === 'string' ? newString(result) : result], depth, site);
  }
  return result;
}

/** Comparisons use a metamethod only if both operands have the same. Returns undefined if they don't. */
function compareWith(event: string, left: Value, right: Value, depth: number, site: Site | null): boolean | undefined {
  const handler = metamethod(left, event);
  if (handler === undefined || handler !== metamethod(right, event)) return undefined;
  return isTrue(callMetamethod(handler, [left, right], depth, site));
}

/** Separate strings have to be read up to their first difference. Equal ones are joined, so that this happens only once. */
function equalLongStrings(left: string, right: string): boolean {
  if (left === right) return interned(left) === interned(right);
  if (left.length === right.length) charge(left.length >> 12);
  return false;
}

export function equal(left: Value, right: Value, depth: number, site: Site): boolean {
  if (typeof left === 'string' && left.length > 4096 && typeof right === 'string') return equalLongStrings(left, right);
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left.type !== right.type) return false;
  return compareWith('__eq', left, right, depth, site) ?? false;
}

export function less(left: Value, right: Value, orEqual: boolean, depth: number, site: Site | null): boolean {
  if (typeof left === 'number' && typeof right === 'number') return orEqual ? left <= right : left < right;
  if (typeof left === 'string' && typeof right === 'string') {
    charge(Math.min(left.length, right.length) >> 3);
    return orEqual ? left <= right : left < right;
  }
  const [leftType, rightType] = [typeName(left), typeName(right)];
  if (leftType !== rightType) throw operationError(`attempt to compare ${leftType} with ${rightType}`, site);
  const result = compareWith(orEqual ? '__le' : '__lt', left, right, depth, site);
  if (result !== undefined) return result;
  const reversed = orEqual ? compareWith('__lt', right, left, depth, site) : undefined;
  if (reversed === undefined) throw operationError(`attempt to compare two ${leftType} values`, site);
  return !reversed;
}

/** @param part of a numeric `for`: 0 to 2 */
export function loopNumber(value: Value, part: number, site: Site): number {
  const number = toNumber(value);
  if (number === undefined) throw operationError(`'for' ${['initial value', 'limit', 'step'][part]} must be a number`, site);
  return number;
}
