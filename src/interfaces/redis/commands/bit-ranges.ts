/** BITCOUNT, BITPOS and BITOP. */
import { errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';

import { GROW, ONE_KEY, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { EMPTY_VALUE, valueBytes, valuePieces } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';
import { choiceAt, indexAt, rangeOf } from './collections.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';

/** Empty if the key doesn't exist. */
function stringAt(view: KeyspaceView, key: Key): StringValue {
  return view.find(key)?.string ?? EMPTY_VALUE;
}

/** The pieces of a value that contain a range of bits, each with the part of the range in it, and the number of bits before it. */
function* bitsIn(value: StringValue, { start, end }: BitRange): Generator<BitRange & { bytes: Buffer; before: number }> {
  let before = start - (start % 8);
  for (const bytes of start < end ? valuePieces(value, before / 8, Math.ceil(end / 8)) : []) {
    yield { bytes, before, start: Math.max(0, start - before), end: Math.min(bytes.length * 8, end - before) };
    before += bytes.length * 8;
  }
}

/** The number of bits that are set in each byte. */
const bitCounts = Uint8Array.from({ length: 256 }, (_, byte) => {
  let count = 0;
  for (let rest = byte; rest > 0; rest >>>= 1) count += rest & 1;
  return count;
});

/** Bits from `start` to before `end`. Bit 0 is the highest bit of the first byte. */
interface BitRange {
  readonly start: number;
  readonly end: number;
}

type FindBits = (byteLength: number) => BitRange;

/** The range `first last [BYTE|BIT]` at this position; without one, all bits. */
function parseBitRange(command: CommandArguments, at: number): FindBits | Reply {
  if (command.length <= at) return (byteLength) => ({ start: 0, end: byteLength * 8 });
  const first = indexAt(command, at);
  if (typeof first !== 'number') return first;
  const last = command.length > at + 1 ? indexAt(command, at + 1) : -1;
  if (typeof last !== 'number') return last;
  const unit = command.length > at + 2 ? choiceAt(command, at + 2, ['BYTE', 'BIT']) : 'BYTE';
  if (!unit || command.length > at + 3) return SYNTAX_ERROR;
  const bits = unit === 'BIT' ? 1 : 8;
  return (byteLength) => {
    const { start, end } = rangeOf((byteLength * 8) / bits, first, last);
    return { start: start * bits, end: end * bits };
  };
}

/** Scanning this many bits takes about as long as copying an element. */
const BITS_PER_ELEMENT = 1024;

function parseBitcount(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  if (command.length === 3 && !hasNewOptions) return invalid(SYNTAX_ERROR);
  const find = parseBitRange(command, 2);
  if (typeof find !== 'function') return invalid(find);
  return read((view) => {
    const value = stringAt(view, keyAt(keys, 0));
    const range = find(value.length);
    if (!view.budget.spendElements(Math.floor((range.end - range.start) / BITS_PER_ELEMENT))) return ELEMENTS_EXCEEDED;
    let count = 0;
    for (const piece of bitsIn(value, range)) count += countBits(piece.bytes, piece);
    return integerReply(count);
  });
}

function countBits(bytes: Buffer, { start, end }: BitRange): number {
  let count = 0;
  let at = start;
  for (; at < end && at % 8 !== 0; at += 1) count += bitAt(bytes, at);
  for (; at + 8 <= end; at += 8) count += bitCounts[bytes[at / 8] ?? 0] ?? 0;
  for (; at < end; at += 1) count += bitAt(bytes, at);
  return count;
}

/** Returns the end of the range if it has no such bit. */
function findBit(bytes: Buffer, { start, end }: BitRange, wanted: number): number {
  const skipped = wanted === 1 ? 0 : 255;
  let at = start;
  while (at < end) {
    if (at % 8 === 0 && at + 8 <= end && bytes[at / 8] === skipped) at += 8;
    else if (bitAt(bytes, at) === wanted) break;
    else at += 1;
  }
  return at;
}

function bitAt(bytes: Buffer, at: number): number {
  return ((bytes[Math.floor(at / 8)] ?? 0) >>> (7 - (at % 8))) & 1;
}

const NOT_A_BIT = errorReply('ERR The bit argument must be 1 or 0.');

function parseBitpos(command: CommandArguments, keys: readonly Key[]): Action {
  const wanted = indexAt(command, 2);
  if (typeof wanted !== 'number') return invalid(wanted);
  if (wanted !== 0 && wanted !== 1) return invalid(NOT_A_BIT);
  const find = parseBitRange(command, 3);
  if (typeof find !== 'function') return invalid(find);
  const hasEnd = command.length > 4;
  return read((view) => {
    const key = keyAt(keys, 0);
    if (!view.find(key)) return integerReply(wanted === 1 ? -1 : 0);
    const value = stringAt(view, key);
    const { start, end } = find(value.length);
    if (!view.budget.hasElementsLeft()) return ELEMENTS_EXCEEDED;
    let at = start;
    for (const piece of bitsIn(value, { start, end })) {
      at = piece.before + findBit(piece.bytes, piece, wanted);
      if (at < piece.before + piece.end) break;
    }
    view.budget.countElements(Math.floor((at - start) / BITS_PER_ELEMENT));
    if (at < end) return integerReply(at);
    // Without an end, Redis treats the string as if it were followed by zeros.
    return integerReply(wanted === 0 && !hasEnd && start < end ? value.length * 8 : -1);
  });
}

type Combine = (left: number, right: number) => number;

/** These combine the union of the other sources with the first one. */
const AGAINST_OTHERS = ['DIFF', 'DIFF1', 'ANDOR'] as const;

const operations = {
  AND: (left, right) => left & right,
  OR: (left, right) => left | right,
  XOR: (left, right) => left ^ right,
  /** The bits that several sources have are removed afterwards. */
  ONE: (left, right) => left | right,
  DIFF: (others, first) => first & ~others,
  DIFF1: (others, first) => others & ~first,
  ANDOR: (others, first) => first & others,
} satisfies Record<string, Combine>;

const ONE_SOURCE = errorReply('ERR BITOP NOT must be called with a single source key.');

function parseBitop(command: CommandArguments, [target, ...sources]: readonly Key[], hasNewOptions: boolean): Action {
  const name = choiceAt(command, 1, ['AND', 'OR', 'XOR', 'NOT', ...(hasNewOptions ? (['ONE', ...AGAINST_OTHERS] as const) : [])]);
  if (!name) return invalid(SYNTAX_ERROR);
  const isAgainstOthers = AGAINST_OTHERS.some((each) => each === name);
  if (isAgainstOthers && sources.length < 2)
    return invalid(errorReply(`ERR BITOP ${name} must be called with at least two source keys.`));
  if (name === 'NOT' && sources.length !== 1) return invalid(ONE_SOURCE);
  return growingWrite((writer) => {
    if (sources.some((key) => (writer.find(key)?.type ?? 'string') !== 'string')) return WRONG_TYPE;
    const length = sources.reduce((longest, key) => Math.max(longest, writer.find(key)?.length ?? 0), 0);
    if (!target) return integerReply(0);
    if (length === 0) {
      if (writer.remove(target)) writer.notify('g', 'del', target);
      return integerReply(0);
    }
    if (!writer.budget.spendGeneratedBytes(length * (sources.length + 1))) return writer.budget.noRoomForResult;
    const result = Buffer.alloc(length);
    const repeated = Buffer.alloc(name === 'ONE' ? length : 0);
    for (const [at, key] of (isAgainstOthers ? sources.toReversed() : sources).entries()) {
      const value = valueBytes(stringAt(writer, key));
      const combine = operations[name === 'NOT' || (isAgainstOthers && at < sources.length - 1) ? 'OR' : name];
      for (let byte = 0; byte < repeated.length; byte += 1)
        repeated[byte] = (repeated[byte] ?? 0) | ((result[byte] ?? 0) & (value[byte] ?? 0));
      if (name === 'NOT') for (let byte = 0; byte < length; byte += 1) result[byte] = ~(value[byte] ?? 0);
      else if (at === 0) value.copy(result);
      else for (let byte = 0; byte < length; byte += 1) result[byte] = combine(result[byte] ?? 0, value[byte] ?? 0);
    }
    for (let byte = 0; byte < repeated.length; byte += 1) result[byte] = (result[byte] ?? 0) & ~(repeated[byte] ?? 0);
    writer.put(target, result, null);
    writer.notify('$', 'set', target);
    return integerReply(length);
  });
}

// prettier-ignore
export const bitRangeCommands = dataCommands('bitmap', [
  { name: 'bitcount', syntax: 'key [start:int [end:int [BYTE | BIT]]]', since: '2.6.0',
    summary: 'Counts the 1 bits in a string or in a part of it',
    opcode: 280, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'string', ...withNewOptions(parseBitcount) },
  { name: 'bitpos', syntax: 'key bit:int [start:int [end:int [BYTE | BIT]]]', since: '2.8.7',
    summary: 'Finds where a string has its first 0 or 1 bit',
    opcode: 281, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'string', parse: parseBitpos },
  { name: 'bitop', syntax: 'operation destkey:key key...', since: '2.6.0',
    summary: 'Combines strings bit by bit, and stores the result',
    opcode: 282, arity: -4, flags: GROW, keys: [2, -1, 1], access: 'W R', ...withNewOptions(parseBitop) },
]);
