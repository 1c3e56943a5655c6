/** `cjson.encode`. */
import { libraryError } from '../language/errors.ts';
import type { LuaError } from '../language/errors.ts';
import { numberText } from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import { typeName, Userdata } from '../language/values.ts';
import type { Value } from '../language/values.ts';
import { ByteBuilder } from './byte-builder.ts';
import { COLON, COMMA, LEFT_BRACE, LEFT_BRACKET, QUOTE, RIGHT_BRACKET } from './codes.ts';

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

const IS_ESCAPED = Uint8Array.from({ length: 256 }, (_, code) => Number(ESCAPES[code] !== undefined));

export function encodeJson(value: Value, settings: EncoderSettings): string {
  const out = new ByteBuilder();
  addValue(out, value, settings, 0);
  return out.text();
}

function cannotEncode(value: Value, reason: string): LuaError {
  return libraryError(`Cannot serialise ${typeName(value)}: ${reason}`);
}

function addValue(out: ByteBuilder, value: Value, settings: EncoderSettings, depth: number): void {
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

function addString(out: ByteBuilder, text: string): void {
  out.writeByte(QUOTE);
  for (let at = out.writeUntil(text, 0, IS_ESCAPED); at < text.length; at = out.writeUntil(text, at + 1, IS_ESCAPED))
    out.add(ESCAPES[text.charCodeAt(at)] ?? '');
  charge(text.length >> 3);
  out.addByte(QUOTE);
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

function addTable(out: ByteBuilder, table: Table, settings: EncoderSettings, depth: number): void {
  if (depth > Math.min(settings.encodeDepthMax, JSON_DEPTH_MAX))
    throw libraryError(`Cannot serialise, excessive nesting (${depth})`);
  const length = arrayLength(table, settings);
  for (let at = 1; at <= length; at += 1) {
    charge(1);
    out.addByte(at === 1 ? LEFT_BRACKET : COMMA);
    addValue(out, table.get(at), settings, depth);
  }
  if (length > 0) {
    out.addByte(RIGHT_BRACKET);
    return;
  }
  let before: number = LEFT_BRACE;
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot), before = COMMA) {
    const key = table.keyAt(slot);
    if (typeof key !== 'string' && typeof key !== 'number') throw cannotEncode(key, 'table key must be a number or string');
    charge(2);
    out.addByte(before);
    addString(out, typeof key === 'string' ? key : numberOf(key, settings));
    out.addByte(COLON);
    addValue(out, table.valueAt(slot), settings, depth);
  }
  out.add(before === LEFT_BRACE ? '{}' : '}');
}
