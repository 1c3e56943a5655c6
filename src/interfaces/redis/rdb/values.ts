/** Reads the value of a key in parts, so that a large collection never has to fit into memory. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { ARRAY_TYPE } from './events.ts';
import type { HashField, ScoredMember, ValuePart } from './events.ts';
import { MISSING_BYTES } from './input.ts';
import type { RdbInput } from './input.ts';
import { moduleValue } from './modules.ts';
import { readIntset, readListpack, readZiplist, readZipmap } from './packed.ts';
import { streamReader } from './streams.ts';

/**
 * Returns the next part, or null at the end of the value. It may be interrupted by MISSING_BYTES and is then called again with the
 * input at the last mark, so it changes its state only after reading.
 */
export type ValueReader = (input: RdbInput) => ValuePart | null;

export interface FileFormat {
  readonly isValkey: boolean;
}

const PART_ITEMS_MAX = 512;
const PART_BYTES_MAX = 256 * 1024;
/** The kinds of nodes in a list since Redis 7.0. */
const PLAIN_NODE = 1;
const PACKED_NODE = 2;
/** Valkey and Redis number their newer types independently. */
const VALKEY_TYPE_MAX = 22;

/** The type numbers are those of `rdb.h` in Redis and Valkey. @throws MalformedBytesError if the type is unknown */
export function valueReader(type: number, { isValkey }: FileFormat): ValueReader {
  if (isValkey && type > VALKEY_TYPE_MAX) throw unknownType(type);
  switch (type) {
    case 0:
      return once((input) => ({ kind: 'string', value: input.string() }));
    case 1:
      return items((input) => input.string(), listPart);
    case 2:
      return items((input) => input.string(), setPart);
    case 3:
      return items((input) => ({ member: input.string(), score: textScore(input) }), sortedSetPart);
    case 4:
      return items((input) => ({ field: input.string(), value: input.string(), deadlineMs: null }), hashPart);
    case 5:
      return items((input) => ({ member: input.string(), score: input.double() }), sortedSetPart);
    case 7:
      return moduleValue();
    case 9:
      return once((input) => hashPart(fieldsOf(input.pack(readZipmap))));
    case 10:
      return once((input) => listPart(input.pack(readZiplist)));
    case 11:
      return once((input) => setPart(input.pack(readIntset)));
    case 12:
      return once((input) => sortedSetPart(scoredOf(input.pack(readZiplist))));
    case 13:
      return once((input) => hashPart(fieldsOf(input.pack(readZiplist))));
    case 14:
      return nodes((input) => input.pack(readZiplist));
    case 15:
      return streamReader(1);
    case 16:
      return once((input) => hashPart(fieldsOf(input.pack(readListpack))));
    case 17:
      return once((input) => sortedSetPart(scoredOf(input.pack(readListpack))));
    case 18:
      return nodes(listNode);
    case 19:
      return streamReader(2);
    case 20:
      return once((input) => setPart(input.pack(readListpack)));
    case 21:
      return streamReader(3);
    case 22:
      return isValkey ? items(valkeyField, hashPart) : items((input) => redisField(input, 1), hashPart);
    case 23:
      return once((input) => hashPart(expiringFieldsOf(input.pack(readListpack))));
    case 24:
      return redisHash();
    case 25:
      return once((input) => {
        // Skip the earliest expiry time: each field has its own.
        input.time();
        return hashPart(expiringFieldsOf(input.pack(readListpack)));
      });
    case 26:
      return streamReader(4);
    case 27:
      return streamReader(5);
    case 28:
      return skipArray();
    default:
      throw unknownType(type);
  }
}

function unknownType(type: number): MalformedBytesError {
  return new MalformedBytesError(
    `the file has a value of the unknown type ${type}; the import knows those of Redis 8.8 and Valkey 9.1`,
  );
}

/** A count and an optional position for inserts, then each element: its index, its kind, and a string or a number of eight bytes. */
function skipArray(): ValueReader {
  let left: number | null = null;
  return (input) => {
    if (left === null) {
      const count = input.length();
      if (input.length() !== 0) input.number();
      left = count;
      return { kind: 'module', module: ARRAY_TYPE };
    }
    for (; left > 0; left -= 1) {
      input.number();
      const kind = input.length();
      if (kind === 1 || kind === 2) input.raw(8);
      else input.string();
      input.mark();
    }
    return null;
  };
}

const listPart = (list: readonly Buffer[]): ValuePart => ({ kind: 'list', items: list });
const setPart = (members: readonly Buffer[]): ValuePart => ({ kind: 'set', members });
const sortedSetPart = (members: readonly ScoredMember[]): ValuePart => ({ kind: 'sorted-set', members });
const hashPart = (fields: readonly HashField[]): ValuePart => ({ kind: 'hash', fields });

function once(read: (input: RdbInput) => ValuePart): ValueReader {
  let isRead = false;
  return (input) => {
    if (isRead) return null;
    const part = read(input);
    isRead = true;
    return part;
  };
}

/** Reads a count, then that many items. */
function items<Item>(read: (input: RdbInput) => Item, partOf: (some: readonly Item[]) => ValuePart): ValueReader {
  let left: number | null = null;
  return (input) => {
    if (left === null) {
      left = input.length();
      input.mark();
    }
    if (left === 0) return null;
    const some = readSome(input, Math.min(left, PART_ITEMS_MAX), read);
    left -= some.length;
    return partOf(some);
  };
}

/** Reads at least one item, and all others that have already arrived. */
function readSome<Item>(input: RdbInput, itemsMax: number, read: (input: RdbInput) => Item): readonly Item[] {
  const some = [read(input)];
  input.mark();
  const end = input.position + PART_BYTES_MAX;
  try {
    while (some.length < itemsMax && input.position < end) {
      some.push(read(input));
      input.mark();
    }
  } catch (error) {
    if (error !== MISSING_BYTES) throw error;
    input.rewind();
  }
  return some;
}

/** A list whose nodes contain many items each. */
function nodes(read: (input: RdbInput) => readonly Buffer[]): ValueReader {
  let left: number | null = null;
  return (input) => {
    if (left === null) {
      left = input.length();
      input.mark();
    }
    if (left === 0) return null;
    const list = read(input);
    left -= 1;
    return listPart(list);
  };
}

function listNode(input: RdbInput): readonly Buffer[] {
  const kind = input.length();
  if (kind === PLAIN_NODE) return [input.string()];
  if (kind === PACKED_NODE) return input.pack(readListpack);
  throw new MalformedBytesError(`a list has a node of the unknown kind ${kind}`);
}

/** Redis 3.2 and older store scores as text. Three lengths stand for special numbers. */
function textScore(input: RdbInput): number {
  const length = input.byte();
  if (length === 253) return NaN;
  if (length === 254) return Infinity;
  if (length === 255) return -Infinity;
  return scoreOf(input.raw(length));
}

function scoreOf(text: Buffer): number {
  const word = text.toString('latin1');
  if (/^[+-]?inf/i.test(word)) return word.startsWith('-') ? -Infinity : Infinity;
  const score = Number(word);
  if (word === '' || Number.isNaN(score)) throw new MalformedBytesError('a sorted set has a score that is no number');
  return score;
}

function inGroups<Item>(flat: readonly Buffer[], size: number, itemOf: (group: readonly Buffer[]) => Item): readonly Item[] {
  if (flat.length % size !== 0) throw new MalformedBytesError('a packed collection has an incomplete element');
  return Array.from({ length: flat.length / size }, (_, index) => itemOf(flat.slice(index * size, (index + 1) * size)));
}

const NOTHING = Buffer.alloc(0);

function scoredOf(flat: readonly Buffer[]): readonly ScoredMember[] {
  return inGroups(flat, 2, ([member = NOTHING, score = NOTHING]) => ({ member, score: scoreOf(score) }));
}

function fieldsOf(flat: readonly Buffer[]): readonly HashField[] {
  return inGroups(flat, 2, ([field = NOTHING, value = NOTHING]) => ({ field, value, deadlineMs: null }));
}

function expiringFieldsOf(flat: readonly Buffer[]): readonly HashField[] {
  return inGroups(flat, 3, ([field = NOTHING, value = NOTHING, deadline = NOTHING]) => {
    const deadlineMs = Number(deadline.toString('latin1'));
    return { field, value, deadlineMs: deadlineMs === 0 ? null : deadlineMs };
  });
}

function valkeyField(input: RdbInput): HashField {
  const [field, value, deadlineMs] = [input.string(), input.string(), input.time()];
  return { field, value, deadlineMs: deadlineMs < 0 ? null : deadlineMs };
}

/** @param earliestMs the time to which expiry times are relative; 1 if they are absolute */
function redisField(input: RdbInput, earliestMs: number): HashField {
  const offset = input.length();
  const [field, value] = [input.string(), input.string()];
  return { field, value, deadlineMs: offset === 0 ? null : earliestMs + offset - 1 };
}

function redisHash(): ValueReader {
  let reader: ValueReader | null = null;
  return (input) => {
    if (reader === null) {
      const earliestMs = input.time();
      input.mark();
      reader = items((from) => redisField(from, earliestMs), hashPart);
    }
    return reader(input);
  };
}
