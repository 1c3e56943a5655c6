/**
 * The elements of a large collection, sorted by (order, key). Each element is a record of a RecordTree: its key, and its value
 * unless that is long. So it takes O(log n) to find an element by key or by rank, and a clone takes constant time.
 */
import { present } from '../base/assert.ts';
import { accountedBytes, LARGE_VALUE_BYTES_OVERHEAD } from './accounting.ts';
import { COMPACT_VALUE_BYTES_MAX } from './limits.ts';
import { INDEX_BYTES } from './page.ts';
import type { Page } from './page.ts';
import { beginRecord, copyBytes, copyOfRange, scratchRecord, lengthBytes, partsOf } from './record.ts';
import { LastKey, RecordTree } from './record-tree.ts';
import type { RecordLocation } from './record-tree.ts';
import { LargeValue, valueBytes } from './value.ts';
import type { StringValue } from './value.ts';
import { ChangeWriter } from './changes/bytes.ts';
import { EDIT } from './changes/kinds.ts';
import type { ReplySink } from '../base/words.ts';

export interface Element {
  readonly order: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** The first byte of a record. */
const IN_RECORD = 0;
const OUTSIDE = 1;

const NO_BYTES = Buffer.alloc(0);

const lastKey = new LastKey();

export class ElementTree {
  #tree = new RecordTree(lastKey);
  #bytes = 0;
  /** What has happened since `trackEdits`; null if nothing. */
  edits: ChangeWriter | null = null;
  #isTracked = false;

  trackEdits(): void {
    this.#isTracked = true;
    this.edits = null;
  }

  /** Begins to record an edit; null unless the tree is tracked. */
  #edit(kind: number, place: number): ChangeWriter | null {
    return this.#isTracked ? (this.edits ??= new ChangeWriter()).byte(kind).number(place) : null;
  }

  get size(): number {
    return this.#tree.size;
  }

  /** How much the elements count towards the memory limit; the same on every member (rule S17). */
  get bytes(): number {
    return this.#bytes;
  }

  clone(): ElementTree {
    const copy = new ElementTree();
    copy.#tree = this.#tree.clone();
    copy.#bytes = this.#bytes;
    return copy;
  }

  has(order: number, key: Buffer): boolean {
    return this.#tree.find(order, key) !== null;
  }

  /** The element's value; undefined if there is no such element. Later changes don't affect it. */
  get(order: number, key: Buffer): Buffer | undefined {
    const place = this.#tree.find(order, key);
    return place ? valueAt(place) : undefined;
  }

  /** Like `get`, without copying a long value. Such a value never changes, so `set` can give it to another element. */
  getStored(order: number, key: Buffer): StringValue | undefined {
    const place = this.#tree.find(order, key);
    if (!place) return undefined;
    const outside = place.page.externalAt(place.at);
    return outside instanceof LargeValue ? outside : valueAt(place);
  }

  /** Like `get`, in place: replies with the value or with null. False, without a reply, if the value is too long. */
  writeValue(order: number, key: Buffer, start: number, end: number, out: ReplySink, bytesMax: number): boolean {
    if (!this.#tree.locate(order, key, start, end)) {
      out.null();
      return true;
    }
    const { locatedPage: page, locatedAt: at } = this.#tree;
    const outside = page.externalAt(at);
    if (outside instanceof LargeValue) {
      if (outside.length <= bytesMax) outside.writeTo(out);
      return outside.length <= bytesMax;
    }
    const { payloadStart, end: payloadEnd } = partsOf(page.bytes, page.startAt(at));
    out.bulk(page.bytes, payloadStart, payloadEnd);
    return true;
  }

  /** True if the element is new. */
  set(order: number, key: Buffer, value: StringValue = NO_BYTES): boolean {
    this.#edit(EDIT.set, order)?.bytes(key).bytes(valueBytes(value));
    const before = this.#tree.find(order, key);
    if (before) this.#bytes -= bytesAt(before);
    this.#tree.set(order, key, writeRecord(key, value), outsideOf(value));
    this.#bytes += elementBytes(key.length, value.length);
    return before === null;
  }

  /** Inserts an element after the first `rank` ones. Only for sequences: their elements have neither orders nor keys. */
  insertAt(rank: number, value: Buffer): void {
    this.#edit(EDIT.insertAt, rank)?.bytes(value);
    this.#tree.insertAt(rank, writeRecord(NO_BYTES, value), outsideOf(value));
    this.#bytes += elementBytes(0, value.length);
  }

  /** Replaces an element of a sequence. */
  replaceAt(rank: number, value: Buffer): void {
    this.#bytes -= this.#bytesOf(rank);
    this.#edit(EDIT.replaceAt, rank)?.bytes(value);
    this.#tree.replaceAt(rank, writeRecord(NO_BYTES, value), outsideOf(value));
    this.#bytes += elementBytes(0, value.length);
  }

  deleteAt(rank: number): void {
    this.#bytes -= this.#bytesOf(rank);
    this.#edit(EDIT.deleteAt, rank);
    this.#tree.deleteAt(rank);
  }

  #bytesOf(rank: number): number {
    return bytesAt(present(this.#tree.placeAt(rank), 'the caller has checked the rank'));
  }

  delete(order: number, key: Buffer): boolean {
    const place = this.#tree.find(order, key);
    if (!place) return false;
    this.#bytes -= bytesAt(place);
    this.#edit(EDIT.delete, order)?.bytes(key);
    return this.#tree.delete(order, key);
  }

  /** The number of elements before (order, key), whether or not it exists. */
  rankOf(order: number, key: Buffer = NO_BYTES): number {
    return this.#tree.rankOf(order, key);
  }

  /** The element with `rank` elements before it. */
  at(rank: number): Element | undefined {
    const place = this.#tree.placeAt(rank);
    return place ? elementAt(place) : undefined;
  }

  /** Elements from a rank on, forwards or backwards. Don't change the tree during the iteration. */
  *from(rank = 0, isBackwards = false, valueBytesMax?: number): Generator<Element, void, undefined> {
    for (const place of this.#tree.placesAt(rank, isBackwards)) yield elementAt(place, valueBytesMax);
  }

  /** The ranks of this value among the first `lengthMax` elements from one end. Unlike `from`, it copies no element. */
  *ranksOf(value: Buffer, isBackwards: boolean, lengthMax: number): Generator<number, void, undefined> {
    let seen = 0;
    for (const { page, at } of this.#tree.placesAt(isBackwards ? this.size - 1 : 0, isBackwards)) {
      if (seen === lengthMax) return;
      if (hasValue(page, at, value)) yield isBackwards ? this.size - 1 - seen : seen;
      seen += 1;
    }
  }

  /** Empties the tree, and drops each page once its elements were returned, so that a snapshot doesn't keep old pages alive. */
  *drain(): Generator<Element, void, undefined> {
    const pages = Array.from(this.#tree.pages(), ({ page }) => page).reverse();
    this.#tree = new RecordTree(lastKey);
    this.#bytes = 0;
    for (let page = pages.pop(); page; page = pages.pop())
      for (let at = 0; at < page.count; at += 1) yield elementAt({ page, at });
  }

  /** The pages in order, for snapshots. */
  pages(): Generator<RecordLocation, void, undefined> {
    return this.#tree.pages();
  }
}

/** Writes a record into `scratchRecord`. Returns its length. */
function writeRecord(key: Buffer, value: StringValue): number {
  if (value instanceof LargeValue || value.length > COMPACT_VALUE_BYTES_MAX) return beginRecord(OUTSIDE, key, 0);
  const payloadStart = beginRecord(IN_RECORD, key, value.length);
  copyBytes(value, 0, scratchRecord, payloadStart, value.length);
  return payloadStart + value.length;
}

function outsideOf(value: StringValue): LargeValue | null {
  if (value instanceof LargeValue) return value;
  return value.length <= COMPACT_VALUE_BYTES_MAX ? null : LargeValue.of(value, null);
}

function elementAt(place: RecordLocation, valueBytesMax?: number): Element {
  const { page, at } = place;
  const outside = valueBytesMax === undefined ? page.externalAt(at) : null;
  if (outside instanceof LargeValue) return new LongElement(page.sortKeyAt(at), page.keyAt(at), outside);
  return { order: page.sortKeyAt(at), key: page.keyAt(at), value: valueAt(place, valueBytesMax) };
}

/** Its value is only copied if it is used. */
class LongElement implements Element {
  readonly order: number;
  readonly key: Buffer;
  #value: LargeValue | Buffer;

  constructor(order: number, key: Buffer, value: LargeValue) {
    this.order = order;
    this.key = key;
    this.#value = value;
  }

  get value(): Buffer {
    return (this.#value = valueBytes(this.#value));
  }
}

function valueAt({ page, at }: RecordLocation, bytesMax?: number): Buffer {
  const outside = page.externalAt(at);
  if (outside instanceof LargeValue) return outside.lend(null, 0, Math.min(outside.length, bytesMax ?? Infinity));
  const { payloadStart, end } = partsOf(page.bytes, page.startAt(at));
  if (end === payloadStart) return NO_BYTES;
  return copyOfRange(page.bytes, payloadStart, Math.min(end, payloadStart + (bytesMax ?? end)));
}

function hasValue(page: Page, at: number, value: Buffer): boolean {
  const outside = page.externalAt(at);
  if (outside instanceof LargeValue) return outside.equals(value);
  const { bytes } = page;
  const { payloadStart, end } = partsOf(bytes, page.startAt(at));
  if (end - payloadStart !== value.length) return false;
  // IDs and counters mostly differ at the end.
  for (let index = value.length - 1; index >= 0; index -= 1) if (bytes[payloadStart + index] !== value[index]) return false;
  return true;
}

function bytesAt({ page, at }: RecordLocation): number {
  const { keyStart, payloadStart, end } = partsOf(page.bytes, page.startAt(at));
  return elementBytes(payloadStart - keyStart, page.externalAt(at)?.length ?? end - payloadStart);
}

function elementBytes(keyLength: number, valueLength: number): number {
  const isLong = valueLength > COMPACT_VALUE_BYTES_MAX;
  const restLength = isLong ? 0 : valueLength;
  const recordBytes = INDEX_BYTES + 1 + lengthBytes(keyLength) + lengthBytes(restLength) + keyLength + restLength;
  return accountedBytes(recordBytes) + (isLong ? valueLength + LARGE_VALUE_BYTES_OVERHEAD : 0);
}
