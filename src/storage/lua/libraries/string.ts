/** String manipulation (Reference Manual, section 5.4). */
import { argumentError, checkFunction, checkInt, checkInteger, checkText, hasRoomFor } from '../language/arguments.ts';
import { callNested, nativeCode } from '../language/calls.ts';
import { libraryError } from '../language/errors.ts';
import { hold, newString, substring, TextBuilder } from '../language/memory.ts';
import { beforeZeroByte } from '../language/numbers.ts';
import { index, toText } from '../language/operations.ts';
import { charge, run, ScriptStopped } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import { Box, first, isTrue, LuaFunction, NO_VALUES, typeName } from '../language/values.ts';
import type { Results, Value } from '../language/values.ts';
import { format } from './format.ts';
import { native, tableOf } from './library.ts';
import type { Native } from './library.ts';
import { Matcher, NO_MATCH } from './patterns.ts';

const SPECIAL = /[$%(*+\-.?[^]/;

/** Negative positions count from the end. */
function positionAt(values: readonly Value[], at: number, { length }: string, fallback?: number): number {
  const position = checkInteger(values, at, fallback);
  return Math.max(0, position < 0 ? position + length + 1 : position);
}

function sub(values: Value[]): string {
  const text = checkText(values, 0);
  return substring(text, Math.max(1, positionAt(values, 1, text)) - 1, positionAt(values, 2, text, -1));
}

function byte(values: Value[]): Results {
  const text = checkText(values, 0);
  const given = positionAt(values, 1, text, 1);
  const start = Math.max(1, given);
  const end = Math.min(text.length, positionAt(values, 2, text, given));
  if (start === end) return text.charCodeAt(start - 1);
  if (!hasRoomFor(values, end - start + 1)) throw libraryError('stack overflow (string slice too long)');
  const bytes: Value[] = [];
  for (let at = start; at <= end; at += 1) bytes.push(text.charCodeAt(at - 1));
  charge(bytes.length >> 2);
  return bytes;
}

function char(values: Value[]): string {
  const bytes = values.map((_, at) => {
    const code = checkInt(values, at);
    if (code < 0 || code > 255) throw argumentError(at, 'invalid value');
    return code;
  });
  charge(bytes.length >> 2);
  return bytes.length === 1 ? String.fromCharCode(bytes[0] ?? 0) : newString(Buffer.from(bytes).toString('latin1'));
}

function rep(values: Value[]): string {
  const [text, count] = [checkText(values, 0), checkInt(values, 1)];
  if (count <= 0 || text === '') return '';
  if (text.length * count > run.bytesMax) throw new ScriptStopped('memory');
  // The numbers of later objects, and with them the order of `pairs`, must be those that earlier versions gave.
  run.lastId += 1;
  return newString(text.repeat(count));
}

/** Up to this length, a loop is faster than a regular expression. */
const SHORT_BYTES = 16;

function isAscii(text: string): boolean {
  if (text.length > SHORT_BYTES) return !/[\x80-\xff]/.test(text);
  let all = 0;
  for (let at = 0; at < text.length; at += 1) all |= text.charCodeAt(at);
  return all < 128;
}

/** By length. */
const CODES = Array.from({ length: SHORT_BYTES + 1 }, (_, length) => Array.from({ length }, () => 0));

/** `toUpperCase` leaves compiled code, which takes longer than this. */
function shortUpper(text: string): string {
  const codes = CODES[text.length] ?? [];
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    codes[at] = code >= 97 && code <= 122 ? code ^ 32 : code;
  }
  return String.fromCharCode(...codes);
}

/** Only ASCII letters have a case. */
function changingCase(from: 'A' | 'a'): Native {
  const firstLetter = from.charCodeAt(0);
  return (values) => {
    const text = checkText(values, 0);
    charge(text.length >> 3);
    if (text.length <= SHORT_BYTES && from === 'a') return newString(shortUpper(text));
    if (isAscii(text)) return newString(from === 'A' ? text.toLowerCase() : text.toUpperCase());
    const bytes = Buffer.from(text, 'latin1').map((code) => (code >= firstLetter && code < firstLetter + 26 ? code ^ 32 : code));
    return newString(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1'));
  };
}

/** `indexOf` can take quadratic time, and can't be stopped. So it only looks for the beginning of a long text. */
function findText(text: string, wanted: string, start: number): number {
  const beginning = wanted.slice(0, 16);
  for (let from = start; ;) {
    const found = text.indexOf(beginning, from);
    charge(((found === -1 ? text.length : found) - from) >> 4);
    if (found === -1 || text.startsWith(wanted, found)) return found;
    charge(1 + (wanted.length >> 5));
    from = found + 1;
  }
}

function search(values: Value[], isFind: boolean): Results {
  const text = checkText(values, 0);
  const pattern = checkText(values, 1);
  let start = Math.min(text.length, Math.max(0, positionAt(values, 2, text, 1) - 1));
  charge(pattern.length >> 5);
  if (isFind && (isTrue(values[3]) || !SPECIAL.test(beforeZeroByte(pattern)))) {
    const found = findText(text, pattern, start);
    return found === -1 ? undefined : [found + 1, found + pattern.length];
  }
  const matcher = new Matcher(text, pattern);
  const from = pattern.startsWith('^') ? 1 : 0;
  do {
    start = matcher.skipFrom(start);
    const end = matcher.matchAt(start, from);
    if (end !== NO_MATCH) return isFind ? [start + 1, end, ...matcher.captures(start, end, 0)] : matcher.captures(start, end, 1);
  } while (start++ < text.length && from === 0);
  return undefined;
}

const NEXT_MATCH = nativeCode((_, self) => {
  const text = self.upvalues[0] as string;
  const position = self.upvalues[2] as Box;
  const matcher = new Matcher(text, self.upvalues[1] as string);
  for (let start = position.value as number; start <= text.length; start += 1) {
    start = matcher.skipFrom(start);
    const end = matcher.matchAt(start, 0);
    if (end === NO_MATCH) continue;
    position.value = end === start ? end + 1 : end;
    return matcher.captures(start, end, 1);
  }
  return NO_VALUES;
});

function addExpanded(result: TextBuilder, template: string, matcher: Matcher, start: number, end: number): void {
  for (let at = 0; ;) {
    const percent = template.indexOf('%', at);
    result.add(template.slice(at, percent === -1 ? undefined : percent));
    if (percent === -1) return;
    const next = template[percent + 1] ?? '\0';
    if (next === '0') result.add(matcher.text.slice(start, end));
    else result.add(next >= '1' && next <= '9' ? String(matcher.capture(Number(next) - 1, start, end)) : next);
    at = percent + 2;
  }
}

function replacementFrom(source: Table | LuaFunction, matcher: Matcher, start: number, end: number): string {
  const value =
    source instanceof Table
      ? index(source, matcher.capture(0, start, end), run.depth, null)
      : first(callNested(source, matcher.captures(start, end, 1)));
  const text = isTrue(value) ? toText(value) : matcher.text.slice(start, end);
  if (text === undefined) throw libraryError(`invalid replacement value (a ${typeName(value)})`);
  return text;
}

function gsub(values: Value[]): Results {
  const [text, pattern] = [checkText(values, 0), checkText(values, 1)];
  const countMax = checkInt(values, 3, text.length + 1);
  const source = values[2] instanceof Table || values[2] instanceof LuaFunction ? values[2] : toText(values[2]);
  if (source === undefined) throw argumentError(2, 'string/function/table expected');
  const [matcher, result] = [new Matcher(text, pattern), new TextBuilder()];
  const from = pattern.startsWith('^') ? 1 : 0;
  const literal = typeof source === 'string' && !source.includes('%') ? source : null;
  let [count, copied] = [0, 0];
  if (typeof source !== 'string') hold(result);
  for (let start = 0; count < countMax && start <= text.length;) {
    start = matcher.skipFrom(start);
    const end = matcher.matchAt(start, from);
    if (end !== NO_MATCH) {
      result.add(text.slice(copied, start));
      if (literal !== null) result.add(literal);
      else if (typeof source === 'string') addExpanded(result, source, matcher, start, end);
      else result.add(replacementFrom(source, matcher, start, end));
      count += 1;
      copied = end;
    }
    if (from === 1) break;
    start = Math.max(end, start + 1);
  }
  result.add(text.slice(copied));
  hold(null);
  return [result.text(), count];
}

/** Lua 5.1 in its official format, little-endian, with the sizes of int, size_t, an instruction and a number, which is a double. */
const DUMP_HEADER = '\x1bLua\x51\x00\x01\x04\x08\x04\x08\x00';

/**
 * Redis loads no bytecode, so scripts only call this to read the header, or to tell functions apart. The number of the function takes the
 * place of its code. In old logs, it always fails (rule S16).
 */
function dump(values: Value[]): string {
  const { environment, id } = checkFunction(values, 0);
  if (environment === null || !run.isOnce) throw libraryError('unable to dump given function');
  return newString(DUMP_HEADER + String(id));
}

export function stringLibrary(): Table {
  const gmatch = native((values) => new LuaFunction(NEXT_MATCH, [checkText(values, 0), checkText(values, 1), new Box(0)], null));
  return tableOf({
    ...{ byte, char, dump },
    find: (values) => search(values, true),
    ...{ format, gfind: gmatch, gmatch, gsub },
    len: (values) => checkText(values, 0).length,
    lower: changingCase('A'),
    match: (values) => search(values, false),
    rep,
    reverse: (values) => newString(Buffer.from(checkText(values, 0), 'latin1').reverse().toString('latin1')),
    sub,
    upper: changingCase('a'),
  });
}
