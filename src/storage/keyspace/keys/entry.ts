/**
 * A key with its value, and how it is stored in a record. The upper four bits of the first byte are the value's type, and the lower four
 * say how the record is encoded. The key is followed by the revision, the deadline if there is one, and a short value.
 *
 * In a snapshot, any other value follows the record. In pages, the record continues with the value's serial, the earliest deadline of its
 * fields, and what leads to its pages. So all that the keyspace counts can be read from the record alone.
 */
import { assert, present } from '../../../base/assert.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { ORDER_BYTES } from '../../layers/block.ts';
import { numberAt, REFERENCE_BYTES, stampAt, writeReference } from '../../pages/layout.ts';
import { KEY_HEAD_BYTES } from '../../pages/leaf.ts';
import type { Pages } from '../../pages/pages.ts';
import { longKeyAt } from '../../pages/place.ts';
import type { Place } from '../../pages/place.ts';
import { copyOfRange, INDEX_BYTES, INTEGER_BYTES, lengthBytes, partsOf, readInteger, writeInteger } from '../../pages/record.ts';
import { accountedBytes, LARGE_VALUE_BYTES_OVERHEAD, TREE_BYTES_MIN } from '../budgets/accounting.ts';
import { Collection } from '../values/collection.ts';
import { collectionOf, TYPES } from '../values/collections.ts';
import type { ValueType } from '../values/collections.ts';
import { ElementTree } from '../values/element-tree.ts';
import { hasBytesAt } from './key.ts';
import { COMPACT_VALUE_BYTES_MAX, VALUE_BYTES_MAX } from '../limits.ts';
import { Packed } from '../values/packed.ts';
import type { ReplyMemory } from '../budgets/reply-memory.ts';
import { blobLengthOf, LargeValue, valueBytes } from '../values/value.ts';
import type { StringValue, Value } from '../values/value.ts';
import { hasPackedDeadlines } from '../values/field-deadlines.ts';

export const HAS_DEADLINE = 1;
/** The value is a long string, or a packed collection of that length. */
export const IS_LARGE = 2;
/** The value is a collection with trees. */
export const HAS_TREES = 4;

/** Its index in TYPES. */
const HASH = 1;

/** The serial, and the earliest deadline of a field plus one. */
export const FACTS_BYTES = 2 * INTEGER_BYTES;
/** The size and the weight of each tree follow the collection's header, and their roots end the record. */
const TOTALS_BYTES = 2 * INTEGER_BYTES;

const NO_BYTES = Buffer.alloc(0);

/** Validates a record that was read from a snapshot. */
export function isEntry(bytes: Buffer, start: number): boolean {
  const { keyStart, payloadStart, end } = partsOf(bytes, start);
  const first = bytes[start] ?? 0;
  const type = TYPES[first >>> 4];
  const [isLarge, hasTrees] = [(first & IS_LARGE) !== 0, (first & HAS_TREES) !== 0];
  if (!type || (first & 0xf) > (HAS_DEADLINE | IS_LARGE | HAS_TREES) || (hasTrees && (isLarge || type === 'string')))
    return false;
  const valueStart = payloadStart + valueOffsetOf(first);
  const valueLengthMax = isLarge || hasTrees ? 0 : COMPACT_VALUE_BYTES_MAX;
  if (payloadStart - keyStart > VALUE_BYTES_MAX || end < valueStart || end - valueStart > valueLengthMax) return false;
  if (type !== 'string' && !isLarge && !hasTrees && !Packed.isValid(bytes.subarray(valueStart, end))) return false;
  for (let at = payloadStart; at < valueStart; at += INTEGER_BYTES)
    if (!Number.isSafeInteger(readInteger(bytes, at))) return false;
  return true;
}

/** The length of the revision and the deadline in a record with this first byte. */
export function valueOffsetOf(tag: number): number {
  return (tag & HAS_DEADLINE) === 0 ? INTEGER_BYTES : 2 * INTEGER_BYTES;
}

export function typeOfTag(tag: number): ValueType {
  return TYPES[tag >>> 4] ?? 'string';
}

/** For a value that isn't short. */
export function storedFieldDeadlineAt(bytes: Buffer, valueStart: number): number | null {
  const stored = readInteger(bytes, valueStart + INTEGER_BYTES);
  return stored === 0 ? null : stored - 1;
}

/** What follows the key in its record. */
export class KeyRecord {
  readonly tag: number;
  readonly bytes: Buffer;
  readonly payloadStart: number;
  readonly end: number;
  /** How many the payload ends with. */
  readonly references: number;
  /** The revision of the operation that last changed the key (rule S14). */
  readonly revision: number;
  /** Milliseconds since the Unix epoch; null if the key doesn't expire. */
  readonly deadlineMs: number | null;
  readonly valueStart: number;

  constructor(tag: number, bytes: Buffer, payloadStart: number, end: number, references = 0) {
    this.tag = tag;
    this.bytes = bytes;
    this.payloadStart = payloadStart;
    this.end = end;
    this.references = references;
    this.revision = readInteger(bytes, payloadStart);
    this.deadlineMs = (tag & HAS_DEADLINE) === 0 ? null : readInteger(bytes, payloadStart + INTEGER_BYTES);
    this.valueStart = payloadStart + valueOffsetOf(tag);
  }

  get type(): ValueType {
    return typeOfTag(this.tag);
  }

  /** Whether the value is in the record. */
  get isShort(): boolean {
    return (this.tag & (IS_LARGE | HAS_TREES)) === 0;
  }

  get hasTrees(): boolean {
    return (this.tag & HAS_TREES) !== 0;
  }

  /** See `LargeValue.lacksPages`. */
  get lacksPages(): boolean {
    return (this.tag & IS_LARGE) !== 0 && this.references === 0 && blobLengthOf(this.length) > 0;
  }

  /** Stays the same while the trees of a collection change, or while a long string doesn't. 0 for a short value. */
  get serial(): number {
    return this.isShort ? 0 : readInteger(this.bytes, this.valueStart);
  }

  /** Length of the value in bytes; for trees, as they count towards the limit for data. */
  get length(): number {
    if (this.isShort) return this.end - this.valueStart;
    if (!this.hasTrees) return LargeValue.lengthAt(this.bytes, this.valueStart + FACTS_BYTES);
    let bytes = this.#totalsAt(0) - this.valueStart - FACTS_BYTES;
    for (let at = 0; at < this.references; at += 1)
      bytes += Math.max(TREE_BYTES_MIN, readInteger(this.bytes, this.#totalsAt(at) + INTEGER_BYTES));
    return bytes;
  }

  /** The earliest deadline of a field; null if there is none, and for other types. */
  get fieldDeadlineMs(): number | null {
    if (!this.isShort) return storedFieldDeadlineAt(this.bytes, this.valueStart);
    if (this.tag >>> 4 !== HASH || !hasPackedDeadlines(this.bytes[this.valueStart] ?? 0)) return null;
    return readInteger(this.bytes, this.end - INTEGER_BYTES);
  }

  #totalsAt(tree: number): number {
    return this.end - this.references * (TOTALS_BYTES + REFERENCE_BYTES) + tree * TOTALS_BYTES;
  }

  #referenceAt(at: number): number {
    return this.end - (this.references - at) * REFERENCE_BYTES;
  }

  /** Lets go of the value's pages. */
  detach(pages: Pages): void {
    for (let at = 0; at < this.references; at += 1)
      pages.detach(numberAt(this.bytes, this.#referenceAt(at)), stampAt(this.bytes, this.#referenceAt(at)));
  }

  /** The bytes of a string or packed collection, which may refer to those of the record. */
  storedBytes(pages: Pages): StringValue {
    assert(!this.hasTrees, 'the value has no trees');
    if (this.isShort) return this.bytes.subarray(this.valueStart, this.end);
    return LargeValue.decode(pages, this.bytes, this.valueStart + FACTS_BYTES, this.end, this.serial);
  }

  /** The value as it was when this record was stored. */
  storedValue(pages: Pages): Value {
    const { type } = this;
    if (type === 'string') return this.storedBytes(pages);
    const packed = this.hasTrees ? null : new Packed(valueBytes(this.storedBytes(pages)));
    const headerStart = this.valueStart + FACTS_BYTES;
    const header = packed || this.#totalsAt(0) === headerStart ? NO_BYTES : this.bytes.subarray(headerStart, this.#totalsAt(0));
    const trees: ElementTree[] = [];
    for (let at = 0; !packed && at < this.references; at += 1) trees.push(this.#treeAt(pages, at));
    const collection = present(collectionOf(type, pages, { packed, trees, header }), 'the type of a stored value is known');
    if (!packed) collection.serial = this.serial;
    return collection;
  }

  #treeAt(pages: Pages, at: number): ElementTree {
    const { bytes } = this;
    const [size, weight] = [readInteger(bytes, this.#totalsAt(at)), readInteger(bytes, this.#totalsAt(at) + INTEGER_BYTES)];
    const reference = this.#referenceAt(at);
    return new ElementTree(pages, { number: numberAt(bytes, reference), stamp: stampAt(bytes, reference), size, weight });
  }
}

/** All that the keyspace counts of a record. For one that is still in its layer, an undo needs nothing else. */
export type RecordFacts = Pick<KeyRecord, 'type' | 'length' | 'deadlineMs' | 'fieldDeadlineMs'>;

/** It is valid as long as the place is. */
export function recordAt({ tag, bytes, payloadStart, end, references }: Place): KeyRecord {
  return new KeyRecord(tag, bytes, payloadStart, end, references);
}

/** Gives each collection with trees one handle for the whole command. */
export interface CollectionHandles {
  open(record: KeyRecord): Value;
}

/** A copy of a key's record. What it refers to is valid until the command ends (rule S30). */
export class Entry extends KeyRecord {
  /** The key's position (see key.ts). */
  readonly position: number;
  readonly keyLength: number;
  readonly pages: Pages;
  /** Whether the record was only in a layer when it was looked up. */
  readonly isCold: boolean;
  readonly #handles: CollectionHandles | null;

  constructor(place: Place, pages: Pages, handles: CollectionHandles | null = null) {
    const { keyStart, payloadStart, end } = place;
    super(place.tag, copyOfRange(place.bytes, keyStart, end), payloadStart - keyStart, end - keyStart, place.references);
    this.position = place.order;
    this.keyLength = place.keyLength;
    this.pages = pages;
    this.isCold = place.isCold;
    this.#handles = handles;
  }

  startsWith(prefix: Buffer): boolean {
    return prefix.length <= this.keyLength && hasBytesAt(prefix.length <= KEY_HEAD_BYTES ? this.bytes : this.key, 0, prefix);
  }

  get key(): Buffer {
    return this.keyLength === this.payloadStart ? this.bytes.subarray(0, this.keyLength) : longKeyAt(this.pages, this.bytes, 0);
  }

  get value(): Value {
    return this.hasTrees && this.#handles ? this.#handles.open(this) : this.storedValue(this.pages);
  }

  /** The value of a string. */
  get string(): StringValue {
    return this.stringIn(null);
  }

  /** Copies a short string to this memory. */
  stringIn(memory: ReplyMemory | null): StringValue {
    assert(this.tag >>> 4 === 0, 'the value must be a string');
    if (!memory || !this.isShort) return this.storedBytes(this.pages);
    const copy = memory.allocate(this.end - this.valueStart);
    copyBytes(this.bytes, this.valueStart, copy, 0, copy.length);
    return copy;
  }

  /** Whether these are the bytes of the string or packed collection. */
  hasBytes(bytes: Buffer): boolean {
    if (this.isShort) return bytes.compare(this.bytes, this.valueStart, this.end) === 0;
    const stored = this.hasTrees ? null : this.storedBytes(this.pages);
    return stored instanceof LargeValue && stored.equals(bytes);
  }
}

/** A value whose pages are written. A buffer is a short one. */
export interface StoredValue {
  readonly type: ValueType;
  readonly content: StringValue | Collection;
  readonly serial: number;
  readonly fieldDeadlineMs: number | null;
}

export function buildRecord(
  { type, content, serial, fieldDeadlineMs }: StoredValue,
  deadlineMs: number | null,
  revision: number,
): KeyRecord {
  const form = content instanceof Collection ? HAS_TREES : content instanceof LargeValue ? IS_LARGE : 0;
  const tag = (type === 'string' ? 0 : TYPES.indexOf(type) << 4) | (deadlineMs === null ? 0 : HAS_DEADLINE) | form;
  const valueStart = valueOffsetOf(tag);
  const bytes = Buffer.allocUnsafe(valueStart + encodedLengthOf(content));
  writeInteger(bytes, 0, revision);
  if (deadlineMs !== null) writeInteger(bytes, INTEGER_BYTES, deadlineMs);
  if (!(content instanceof Collection || content instanceof LargeValue)) {
    copyBytes(content, 0, bytes, valueStart, content.length);
    return new KeyRecord(tag, bytes, 0, bytes.length);
  }
  const start = writeInteger(bytes, writeInteger(bytes, valueStart, serial), fieldDeadlineMs === null ? 0 : fieldDeadlineMs + 1);
  if (content instanceof LargeValue) content.encode(bytes, start);
  else encodeTrees(content, bytes, start);
  return new KeyRecord(tag, bytes, 0, bytes.length, content instanceof LargeValue ? content.references : content.trees.length);
}

function encodedLengthOf(content: StoredValue['content']): number {
  if (content instanceof Collection)
    return FACTS_BYTES + content.header.length + content.trees.length * (TOTALS_BYTES + REFERENCE_BYTES);
  return content instanceof LargeValue ? FACTS_BYTES + content.encodedLength : content.length;
}

function encodeTrees({ header, trees }: Collection, bytes: Buffer, start: number): void {
  copyBytes(header, 0, bytes, start, header.length);
  let at = start + header.length;
  for (const { records } of trees) at = writeInteger(bytes, writeInteger(bytes, at, records.size), records.weight);
  for (const { records } of trees) at = writeReference(bytes, at, records.number, records.stamp);
}

/** How much a key and its value count towards the limit for data (rule S17); the same on every member. */
export function entryBytes(keyLength: number, valueLength: number, hasDeadline: boolean): number {
  const isLarge = valueLength > COMPACT_VALUE_BYTES_MAX;
  const restLength = INTEGER_BYTES + (hasDeadline ? INTEGER_BYTES : 0) + (isLarge ? 0 : valueLength);
  let bytes = recordBytes(keyLength, restLength);
  // The deadline is stored in a second record.
  if (hasDeadline) bytes += recordBytes(keyLength, 0);
  return accountedBytes(bytes) + (isLarge ? valueLength + LARGE_VALUE_BYTES_OVERHEAD : 0);
}

/** The same for the record at a place, with its listing among the deadlines of fields. */
export function accountedBytesAt(place: Place): number {
  const { length, deadlineMs, fieldDeadlineMs } = recordAt(place);
  const listedBytes = fieldDeadlineMs === null ? 0 : entryBytes(place.keyLength, 0, false);
  return entryBytes(place.keyLength, length, deadlineMs !== null) + listedBytes;
}

/** About what a record takes in a layer, which has even a long value in the record. */
export function coldBytesOf(keyLength: number, { length, deadlineMs }: RecordFacts): number {
  const headBytes = valueOffsetOf(deadlineMs === null ? 0 : HAS_DEADLINE) + (length > COMPACT_VALUE_BYTES_MAX ? FACTS_BYTES : 0);
  return ORDER_BYTES + recordBytes(keyLength, headBytes + length) - INDEX_BYTES;
}

function recordBytes(keyLength: number, restLength: number): number {
  return INDEX_BYTES + 1 + lengthBytes(keyLength) + lengthBytes(restLength) + keyLength + restLength;
}
