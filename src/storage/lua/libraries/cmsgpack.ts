/** The library `cmsgpack`: MessagePack without the types for binary data and extensions. */
import { argumentError, checkInt, checkText } from '../language/arguments.ts';
import { libraryError } from '../language/errors.ts';
import { substring, TextBuilder } from '../language/memory.ts';
import { rawSet } from '../language/operations.ts';
import { charge } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import type { Value } from '../language/values.ts';
import { floatBytes, integerBytes, readFloat, readInteger } from './binary.ts';
import { tableOf } from './library.ts';

/** Deeper tables are packed as nil. */
const PACKED_DEPTH_MAX = 16;
const UNPACKED_DEPTH_MAX = 1000;
const VALUES_MAX = 8000;

/** First bytes. Each further size of a type has the next one. */
const TAG = {
  ...{ shortMap: 0x80, shortArray: 0x90, shortString: 0xa0, nil: 0xc0, false: 0xc2, true: 0xc3 },
  ...{ float: 0xca, unsigned: 0xcc, signed: 0xd0, string: 0xd9, array: 0xdc, map: 0xde, negative: 0xe0 },
} as const;

const byte = String.fromCharCode;

function packedNumber(number: number): string {
  if (!Number.isInteger(number) || number < -(2 ** 63) || number > 2 ** 63)
    return Math.fround(number) === number ? byte(TAG.float) + floatBytes(number, 4) : byte(TAG.float + 1) + floatBytes(number, 8);
  if (number === 2 ** 63) return packedNumber(-number);
  if (number >= -32 && number < 128) return byte(number & 255);
  const bits = number < 0 ? -2 * number - 1 : number;
  const sizeLog2 = bits < 2 ** 8 ? 0 : bits < 2 ** 16 ? 1 : bits < 2 ** 32 ? 2 : 3;
  return byte((number < 0 ? TAG.signed : TAG.unsigned) + sizeLog2) + integerBytes(number, 1 << sizeLog2);
}

function lengthPrefix(length: number, tagOf16Bits: number): string {
  return length < 2 ** 16 ? byte(tagOf16Bits) + integerBytes(length, 2) : byte(tagOf16Bits + 1) + integerBytes(length, 4);
}

function pack(out: TextBuilder, value: Value, depth: number): void {
  charge(1);
  if (typeof value === 'number') out.add(packedNumber(value));
  else if (typeof value === 'boolean') out.add(byte(value ? TAG.true : TAG.false));
  else if (value instanceof Table && depth < PACKED_DEPTH_MAX) packTable(out, value, depth + 1);
  else if (typeof value !== 'string') out.add(byte(TAG.nil));
  else {
    const { length } = value;
    const prefix =
      length < 32
        ? byte(TAG.shortString + length)
        : length < 256
          ? byte(TAG.string, length)
          : lengthPrefix(length, TAG.string + 1);
    out.add(prefix + value);
  }
}

/** A table is an array if its keys are exactly 1 to n. */
function packTable(out: TextBuilder, table: Table, depth: number): void {
  let count = 0;
  let largest = 0;
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot)) {
    const key = table.keyAt(slot);
    largest = typeof key === 'number' && key > 0 && Number.isInteger(key) ? Math.max(largest, key) : Infinity;
    count += 1;
  }
  if (largest === count) {
    out.add(count < 16 ? byte(TAG.shortArray + count) : lengthPrefix(count, TAG.array));
    for (let at = 1; at <= count; at += 1) pack(out, table.get(at), depth);
    return;
  }
  out.add(count < 16 ? byte(TAG.shortMap + count) : lengthPrefix(count, TAG.map));
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot)) {
    pack(out, table.keyAt(slot), depth);
    pack(out, table.valueAt(slot), depth);
  }
}

class Unpacker {
  at: number;
  readonly #text: string;

  constructor(text: string, at: number) {
    this.#text = text;
    this.at = at;
  }

  value(depth: number): Value {
    const tag = this.#text.charCodeAt(this.#skip(1));
    if (depth > UNPACKED_DEPTH_MAX) throw libraryError('too many nested values');
    charge(1);
    if (tag < TAG.shortMap) return tag;
    if (tag < TAG.shortArray) return this.#table(tag - TAG.shortMap, true, depth);
    if (tag < TAG.shortString) return this.#table(tag - TAG.shortArray, false, depth);
    if (tag < TAG.nil) return this.#string(tag - TAG.shortString);
    if (tag >= TAG.negative) return tag - 256;
    if (tag >= TAG.array) return this.#table(this.#integer(tag % 2 === 0 ? 2 : 4, false), tag >= TAG.map, depth);
    if (tag >= TAG.string) return this.#string(this.#integer(1 << (tag - TAG.string), false));
    // As in Redis, an integer of 64 bits is always signed.
    if (tag >= TAG.unsigned && tag < TAG.signed + 4) return this.#integer(1 << (tag % 4), tag >= TAG.signed - 1);
    if (tag === TAG.float) return readFloat(this.#text, this.#skip(4), 4);
    if (tag === TAG.float + 1) return readFloat(this.#text, this.#skip(8), 8);
    if (tag !== TAG.nil && tag !== TAG.false && tag !== TAG.true) throw libraryError('Bad data format in input.');
    return tag === TAG.nil ? undefined : tag === TAG.true;
  }

  /** Returns where the bytes begin. */
  #skip(size: number): number {
    if (size > this.#text.length - this.at) throw libraryError('Missing bytes in input.');
    return (this.at += size) - size;
  }

  #integer(size: number, isSigned: boolean): number {
    return readInteger(this.#text, this.#skip(size), size, isSigned);
  }

  #string(length: number): string {
    return substring(this.#text, this.#skip(length), this.at);
  }

  #table(count: number, isMap: boolean, depth: number): Table {
    const table = new Table();
    for (let position = 1; position <= count; position += 1)
      rawSet(table, isMap ? this.value(depth + 1) : position, this.value(depth + 1));
    return table;
  }
}

/** With a limit or an offset, the first result is the offset of the next value, or -1 at the end. */
function unpack(values: readonly Value[], limit: number, offset: number): Value[] {
  const text = checkText(values, 0);
  if (offset < 0 || limit < 0)
    throw libraryError(`Invalid request to unpack with offset of ${offset} and limit of ${text.length}.`);
  if (offset > text.length) throw libraryError(`Start offset ${offset} greater than input length ${text.length}.`);
  const isWhole = limit === 0 && offset === 0;
  const unpacker = new Unpacker(text, offset);
  const results: Value[] = [];
  while (unpacker.at < text.length && (isWhole || results.length < limit)) {
    if (results.length + 1 >= VALUES_MAX)
      throw libraryError('stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)');
    results.push(unpacker.value(1));
  }
  return isWhole ? results : [unpacker.at === text.length ? -1 : unpacker.at, ...results];
}

export function cmsgpackLibrary(): Table {
  return tableOf({
    pack: (values) => {
      if (values.length === 0) throw argumentError(-1, 'MessagePack pack needs input.');
      const out = new TextBuilder();
      for (const value of values) pack(out, value, 0);
      return out.text();
    },
    unpack: (values) => unpack(values, 0, 0),
    unpack_one: (values) => unpack(values, 1, checkInt(values, 1, 0)),
    unpack_limit: (values) => unpack(values, checkInt(values, 1), checkInt(values, 2, 0)),
    _NAME: 'cmsgpack',
    _VERSION: 'lua-cmsgpack 0.4.0',
    _DESCRIPTION: 'MessagePack for the scripts of Quorate',
    _COPYRIGHT: 'The authors of Quorate',
  });
}
