/**
 * A key with its value, and how it is stored in a record. The upper four bits of the first byte are the value's type, and the
 * lower four say how the record is encoded. The key is followed by the revision, the deadline if there is one, and the value
 * unless it is stored outside the record.
 */
import { assert, present } from '../base/assert.ts';
import { accountedBytes, LARGE_VALUE_BYTES_OVERHEAD } from './accounting.ts';
import { Collection } from './collection.ts';
import { collectionOf, TYPES } from './collections.ts';
import type { ValueType } from './collections.ts';
import { hasBytesAt } from './key.ts';
import { INDEX_BYTES } from './page.ts';
import { COMPACT_VALUE_BYTES_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { Packed } from './packed.ts';
import {
  beginRecord,
  copyBytes,
  scratchRecord,
  INTEGER_BYTES,
  lengthBytes,
  partsOf,
  readInteger,
  writeInteger,
} from './record.ts';
import type { RecordLocation } from './record-tree.ts';
import type { ReplyMemory } from './reply-memory.ts';
import { LargeValue } from './value.ts';
import type { ExternalValue, StringValue, Value } from './value.ts';
import { hasPackedDeadlines } from './values/field-deadlines.ts';

export const HAS_DEADLINE = 1;
/** The value has its own buffer. */
const IS_LARGE = 2;
/** The value is a collection with trees. */
const HAS_TREES = 4;

/** Its index in TYPES. */
const HASH = 1;

const NO_BYTES = Buffer.alloc(0);

/** Validates a record that was read from a snapshot. */
export function isEntry(bytes: Buffer, start: number): boolean {
  const { keyStart, payloadStart, end } = partsOf(bytes, start);
  const first = bytes[start] ?? 0;
  const type = TYPES[first >>> 4];
  const [isLarge, hasTrees] = [(first & IS_LARGE) !== 0, (first & HAS_TREES) !== 0];
  if (!type || (first & 0xf) > (HAS_DEADLINE | IS_LARGE | HAS_TREES) || (hasTrees && (isLarge || type === 'string')))
    return false;
  const valueStart = payloadStart + ((first & HAS_DEADLINE) === 0 ? INTEGER_BYTES : 2 * INTEGER_BYTES);
  const valueLengthMax = isLarge || hasTrees ? 0 : COMPACT_VALUE_BYTES_MAX;
  if (payloadStart - keyStart > VALUE_BYTES_MAX || end < valueStart || end - valueStart > valueLengthMax) return false;
  if (type !== 'string' && !isLarge && !hasTrees && !Packed.isValid(bytes.subarray(valueStart, end))) return false;
  for (let at = payloadStart; at < valueStart; at += INTEGER_BYTES)
    if (!Number.isSafeInteger(readInteger(bytes, at))) return false;
  return true;
}

/** What follows a record in a snapshot. */
export function trailingDataOf(bytes: Buffer, start: number): 'nothing' | 'bytes' | 'trees' {
  const first = bytes[start] ?? 0;
  if ((first & HAS_TREES) !== 0) return 'trees';
  return (first & IS_LARGE) === 0 ? 'nothing' : 'bytes';
}

/** A decoded record. It refers to the record's page, so read it before the keyspace changes. */
export class Entry {
  readonly #bytes: Buffer;
  readonly #first: number;
  readonly #keyStart: number;
  readonly #keyEnd: number;
  readonly #valueStart: number;
  readonly #end: number;
  /** The value, unless it is in the record. */
  readonly outside: ExternalValue | null;
  /** The key's position (see key.ts). */
  readonly position: number;
  /** The revision of the operation that last changed the key (rule S14). */
  readonly revision: number;
  /** Milliseconds since the Unix epoch; null if the key doesn't expire. */
  readonly deadlineMs: number | null;

  constructor(bytes: Buffer, start: number, position: number, outside: ExternalValue | null) {
    const { keyStart, payloadStart, end } = partsOf(bytes, start);
    const first = bytes[start] ?? 0;
    const hasDeadline = (first & HAS_DEADLINE) !== 0;
    this.#bytes = bytes;
    this.#first = first;
    this.#keyStart = keyStart;
    this.#keyEnd = payloadStart;
    this.#valueStart = payloadStart + (hasDeadline ? 2 * INTEGER_BYTES : INTEGER_BYTES);
    this.#end = end;
    this.outside = outside;
    this.position = position;
    this.revision = readInteger(bytes, payloadStart);
    this.deadlineMs = hasDeadline ? readInteger(bytes, payloadStart + INTEGER_BYTES) : null;
  }

  get type(): ValueType {
    return TYPES[this.#first >>> 4] ?? 'string';
  }

  get keyLength(): number {
    return this.#keyEnd - this.#keyStart;
  }

  startsWith(prefix: Buffer): boolean {
    return prefix.length <= this.keyLength && hasBytesAt(this.#bytes, this.#keyStart, prefix);
  }

  /** Returns a copy. */
  get key(): Buffer {
    return this.#copy(this.#keyStart, this.#keyEnd);
  }

  /** Length of the value in bytes; for a collection, when it was last stored. */
  get length(): number {
    const outside = this.outside;
    if (!outside) return this.#end - this.#valueStart;
    return outside instanceof Collection ? outside.storedLength : outside.length;
  }

  /** The earliest deadline of a field, when the hash was last stored; null if there is none, and for other types. */
  get fieldDeadlineMs(): number | null {
    if (this.#first >>> 4 !== HASH) return null;
    const { outside } = this;
    if (outside instanceof Collection) return outside.storedDeadlineMs;
    if (!hasPackedDeadlines(outside ? outside.byteAt(0) : (this.#bytes[this.#valueStart] ?? 0))) return null;
    if (outside) return readInteger(outside.copyPart(outside.length - INTEGER_BYTES, outside.length), 0);
    return readInteger(this.#bytes, this.#end - INTEGER_BYTES);
  }

  get value(): Value {
    if (this.outside instanceof Collection) return this.outside;
    const bytes = this.outside ?? this.#copy(this.#valueStart, this.#end);
    const { type } = this;
    if (type === 'string') return bytes;
    const packed = new Packed(bytes instanceof LargeValue ? bytes.lend(null) : bytes);
    return present(collectionOf(type, { packed, trees: [], header: NO_BYTES }), 'the type of a stored value is known');
  }

  /** The value of a string. */
  get string(): StringValue {
    return this.stringIn(null);
  }

  /** Copies a short string to this memory. */
  stringIn(memory: ReplyMemory | null): StringValue {
    assert(this.#first >>> 4 === 0 && !(this.outside instanceof Collection), 'the value must be a string');
    return this.outside ?? this.#copy(this.#valueStart, this.#end, memory);
  }

  /** Whether these are the bytes of the string or packed collection. */
  hasBytes(bytes: Buffer): boolean {
    const { outside } = this;
    if (outside) return outside instanceof LargeValue && outside.equals(bytes);
    return bytes.compare(this.#bytes, this.#valueStart, this.#end) === 0;
  }

  /** Writes the record into `scratchRecord`, and returns its length. */
  copyToScratch(key: Buffer): number {
    const length = this.#end - this.#keyEnd;
    const payloadStart = beginRecord(this.#first, key, length);
    copyBytes(this.#bytes, this.#keyEnd, scratchRecord, payloadStart, length);
    return payloadStart + length;
  }

  #copy(from: number, to: number, memory: ReplyMemory | null = null): Buffer {
    const copy = memory?.allocate(to - from) ?? Buffer.allocUnsafe(to - from);
    copyBytes(this.#bytes, from, copy, 0, to - from);
    return copy;
  }
}

/** The type of a key's value, without decoding the record. */
export function typeAt({ page, at }: RecordLocation): ValueType {
  return TYPES[(page.bytes[page.startAt(at)] ?? 0) >>> 4] ?? 'string';
}

export function entryAt({ page, at }: RecordLocation): Entry {
  return new Entry(page.bytes, page.startAt(at), page.sortKeyAt(at), page.externalAt(at));
}

/** How a value is stored: a buffer in the key's record, or outside of it. */
export function storedForm(value: Value): Buffer | ExternalValue {
  if (!(value instanceof Collection) || !value.packed) return value;
  const { bytes } = value.packed;
  if (bytes.length <= COMPACT_VALUE_BYTES_MAX) return bytes;
  return LargeValue.of(bytes, null, bytes.length === bytes.buffer.byteLength);
}

/** Writes a record into the draft, and returns its length. */
export function buildEntry(
  key: Buffer,
  type: ValueType,
  stored: Buffer | ExternalValue,
  deadlineMs: number | null,
  revision: number,
): number {
  const isInside = Buffer.isBuffer(stored);
  const form = isInside ? 0 : stored instanceof Collection ? HAS_TREES : IS_LARGE;
  const first = (type === 'string' ? 0 : TYPES.indexOf(type) << 4) | (deadlineMs === null ? 0 : HAS_DEADLINE) | form;
  const valueAt = deadlineMs === null ? INTEGER_BYTES : 2 * INTEGER_BYTES;
  const payloadStart = beginRecord(first, key, valueAt + (isInside ? stored.length : 0));
  writeInteger(scratchRecord, payloadStart, revision);
  if (deadlineMs !== null) writeInteger(scratchRecord, payloadStart + INTEGER_BYTES, deadlineMs);
  if (!isInside) return payloadStart + valueAt;
  copyBytes(stored, 0, scratchRecord, payloadStart + valueAt, stored.length);
  return payloadStart + valueAt + stored.length;
}

/** How much a key and its value count towards the memory limit (rule S17); the same on every member. */
export function entryBytes(keyLength: number, valueLength: number, hasDeadline: boolean): number {
  const isLarge = valueLength > COMPACT_VALUE_BYTES_MAX;
  const restLength = INTEGER_BYTES + (hasDeadline ? INTEGER_BYTES : 0) + (isLarge ? 0 : valueLength);
  let bytes = recordBytes(keyLength, restLength);
  // The deadline is stored in a second record.
  if (hasDeadline) bytes += recordBytes(keyLength, 0);
  return accountedBytes(bytes) + (isLarge ? valueLength + LARGE_VALUE_BYTES_OVERHEAD : 0);
}

function recordBytes(keyLength: number, restLength: number): number {
  return INDEX_BYTES + 1 + lengthBytes(keyLength) + lengthBytes(restLength) + keyLength + restLength;
}
