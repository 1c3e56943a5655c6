/** The library `struct`: converts between values and the bytes of C structures, with the sizes of x86-64. */
import { argumentError, checkInteger, checkNumber, checkText, hasRoomFor } from '../language/arguments.ts';
import { libraryError } from '../language/errors.ts';
import { substring, TextBuilder } from '../language/memory.ts';
import { beforeZeroByte } from '../language/numbers.ts';
import { toNumber } from '../language/operations.ts';
import { charge, chargeIfOnce } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import type { Value } from '../language/values.ts';
import { floatBytes, integerBytes, readFloat, readInteger } from './binary.ts';
import { toLong, toUnsignedLong } from './casts.ts';
import { tableOf } from './library.ts';

const SIZES: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  i: 4,
  I: 4,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  x: 1,
  c: 1,
  s: 0,
};
const INTEGER_BYTES_MAX = 32;
const ALIGNMENT_MAX = 8;

interface Item {
  readonly letter: string;
  readonly size: number;
  /** Its position must be a multiple of this. */
  readonly alignment: number;
  readonly isLittleEndian: boolean;
}

/** A mistake in the format is found only after the items before it. */
function* itemsOf(format: string): Generator<Item, void, undefined> {
  let [isLittleEndian, alignmentMax] = [true, 1];
  for (const [option] of beforeZeroByte(format).matchAll(/[ciI!]\d*|./gs)) {
    const letter = option.charAt(0);
    const size = option.length > 1 ? Number(option.slice(1)) : SIZES[letter];
    charge(1);
    chargeIfOnce(10);
    if (size !== undefined && size >= 2 ** 31) throw libraryError('integral size overflow');
    if (letter === '<' || letter === '>') isLittleEndian = letter === '<';
    else if (letter === '!') {
      alignmentMax = size ?? ALIGNMENT_MAX;
      if (alignmentMax === 0 || (alignmentMax & (alignmentMax - 1)) !== 0)
        throw libraryError(`alignment ${alignmentMax} is not a power of 2`);
    } else if (size !== undefined) {
      if (letter !== 'c' && size > INTEGER_BYTES_MAX)
        throw libraryError(`integral size ${size} is larger than limit of ${INTEGER_BYTES_MAX}`);
      yield { letter, size, isLittleEndian, alignment: letter === 'c' || size === 0 ? 1 : Math.min(size, alignmentMax) };
    } else if (letter !== ' ') throw argumentError(0, `invalid format option '${letter}'`);
  }
}

function paddingAt(position: number, { alignment }: Item): number {
  return (alignment - (position & (alignment - 1))) & (alignment - 1);
}

/** Converts between the order of the item and most significant first. */
function ordered(bytes: string, { isLittleEndian }: Item): string {
  return isLittleEndian ? bytes.split('').reverse().join('') : bytes;
}

function packedItem(item: Item, values: readonly Value[], at: number): string {
  const { letter, size } = item;
  if (letter === 'c' || letter === 's') {
    const text = checkText(values, at);
    if (text.length < size) throw argumentError(at + 1, 'string too short');
    return letter === 's' ? `${text}\0` : text.slice(0, size === 0 ? undefined : size);
  }
  const number = checkNumber(values, at);
  if (letter === 'f' || letter === 'd') return ordered(floatBytes(number, letter === 'f' ? 4 : 8), item);
  return ordered(
    integerBytes(number < 0 ? toLong(number) : toUnsignedLong(number), Math.min(size, 8)).padStart(size, '\0'),
    item,
  );
}

function pack(values: Value[]): string {
  const format = checkText(values, 0);
  const out = new TextBuilder();
  let [position, argument] = [0, 1];
  // A missing argument is reported as nil.
  values.push(undefined);
  for (const item of itemsOf(format)) {
    const bytes = '\0'.repeat(paddingAt(position, item)) + (item.letter === 'x' ? '\0' : packedItem(item, values, argument++));
    out.add(bytes);
    position += bytes.length;
  }
  return out.text();
}

function unpack(values: Value[]): Value[] {
  const [format, text] = [checkText(values, 0), checkText(values, 1)];
  let position = checkInteger(values, 2, 1) - 1;
  if (position === -1) throw argumentError(2, 'offset must be 1 or greater');
  const results: Value[] = [];
  const take = (size: number): string => {
    if (position < 0 || size > text.length - position) throw argumentError(1, 'data string too short');
    return substring(text, position, (position += size));
  };
  for (const item of itemsOf(format)) {
    const { letter, size } = item;
    position += position < 0 ? 0 : paddingAt(position, item);
    const bytes = take(size);
    if (!hasRoomFor(values, results.length + 2)) throw libraryError('stack overflow (too many results)');
    if (letter === 's') {
      const end = text.indexOf('\0', position);
      if (end === -1) throw libraryError('unfinished string in data');
      results.push(take(end - position));
      position += 1;
    } else if (letter === 'c' && size === 0) {
      const length = toNumber(results.pop());
      if (length === undefined) throw libraryError("format 'c0' needs a previous size");
      results.push(take(Math.max(0, Math.trunc(length)) || 0));
    } else if (letter !== 'x') results.push(letter === 'c' ? bytes : numberOf(ordered(bytes, item), letter));
  }
  return [...results, position + 1];
}

function numberOf(bytes: string, letter: string): number {
  if (letter === 'f' || letter === 'd') return readFloat(bytes, 0, letter === 'f' ? 4 : 8);
  const size = Math.min(bytes.length, 8);
  return readInteger(bytes, bytes.length - size, size, letter >= 'a');
}

function size(values: Value[]): number {
  let position = 0;
  for (const item of itemsOf(checkText(values, 0))) {
    if (item.letter === 's') throw argumentError(0, "option 's' has no fixed size");
    if (item.letter === 'c' && item.size === 0) throw argumentError(0, "option 'c0' has no fixed size");
    position += paddingAt(position, item) + item.size;
  }
  return position;
}

export function structLibrary(): Table {
  return tableOf({ pack, unpack, size });
}
