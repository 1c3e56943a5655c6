/** `cjson.encode`. */
import { libraryError } from '../language/errors.ts';
import type { LuaError } from '../language/errors.ts';
import { TextBuilder } from '../language/memory.ts';
import { numberText } from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import { typeName, Userdata } from '../language/values.ts';
import type { Value } from '../language/values.ts';

/** Stands for JSON's null, because a table can't hold nil. */
export const JSON_NULL = new Userdata(0);
/** Whatever the settings say, because each level takes room on the stack. */
export const JSON_DEPTH_MAX = 1000;

export interface EncoderSettings {
  /** An array with more than `safeLength` positions, and `ratio` times as many as items, is an error or becomes an object. */
  convertsSparse: number;
  sparseRatio: number;
  sparseSafeLength: number;
  encodeDepthMax: number;
  precision: number;
  /** NaN and infinities are an error (0), are written as they are (1), or become null (2). */
  encodesInvalid: number;
}

const ESCAPES = Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code);
  if (code < 32 || character === '"' || character === '\\') return JSON.stringify(character).slice(1, -1);
  return character === '/' ? '\\/' : code === 127 ? '\\u007f' : undefined;
});

export function encodeJson(value: Value, settings: EncoderSettings): string {
  const out = new TextBuilder();
  addValue(out, value, settings, 0);
  return out.text();
}

function cannotEncode(value: Value, reason: string): LuaError {
  return libraryError(`Cannot serialise ${typeName(value)}: ${reason}`);
}

function addValue(out: TextBuilder, value: Value, settings: EncoderSettings, depth: number): void {
  if (typeof value === 'string') addString(out, value);
  else if (typeof value === 'number') out.add(numberOf(value, settings));
  else if (typeof value === 'boolean') out.add(String(value));
  else if (value === undefined || value === JSON_NULL) out.add('null');
  else if (value instanceof Table) addTable(out, value, settings, depth + 1);
  else throw cannotEncode(value, 'type not supported');
}

function numberOf(number: number, { encodesInvalid, precision }: EncoderSettings): string {
  if (Number.isFinite(number)) return numberText(number, precision);
  if (encodesInvalid === 0) throw cannotEncode(number, 'must not be NaN or Inf');
  return encodesInvalid === 2 ? 'null' : Number.isNaN(number) ? 'nan' : numberText(number);
}

function addString(out: TextBuilder, text: string): void {
  let pending = '"';
  let copied = 0;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    const escape = code < 128 ? ESCAPES[code] : undefined;
    if (escape === undefined) continue;
    out.add(pending + text.slice(copied, at) + escape);
    pending = '';
    copied = at + 1;
  }
  charge(text.length >> 3);
  out.add(`${pending}${text.slice(copied)}"`);
}

/** 0 if the table has to be an object. */
function arrayLength(table: Table, { convertsSparse, sparseRatio, sparseSafeLength }: EncoderSettings): number {
  let length = 0;
  let items = 0;
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot)) {
    const key = table.keyAt(slot);
    if (typeof key !== 'number' || key < 1 || Math.floor(key) !== key) return 0;
    length = Math.max(length, Math.min(key, 2 ** 31 - 1));
    items += 1;
  }
  if (sparseRatio === 0 || length <= items * sparseRatio || length <= sparseSafeLength) return length;
  if (convertsSparse === 0) throw cannotEncode(table, 'excessively sparse array');
  return 0;
}

function addTable(out: TextBuilder, table: Table, settings: EncoderSettings, depth: number): void {
  if (depth > Math.min(settings.encodeDepthMax, JSON_DEPTH_MAX))
    throw libraryError(`Cannot serialise, excessive nesting (${depth})`);
  const length = arrayLength(table, settings);
  for (let at = 1; at <= length; at += 1) {
    charge(1);
    out.add(at === 1 ? '[' : ',');
    addValue(out, table.get(at), settings, depth);
  }
  if (length > 0) {
    out.add(']');
    return;
  }
  let before = '{';
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot), before = ',') {
    const key = table.keyAt(slot);
    if (typeof key !== 'string' && typeof key !== 'number') throw cannotEncode(key, 'table key must be a number or string');
    charge(2);
    out.add(before);
    addString(out, typeof key === 'string' ? key : numberOf(key, settings));
    out.add(':');
    addValue(out, table.valueAt(slot), settings, depth);
  }
  out.add(before === '{' ? '{}' : '}');
}
