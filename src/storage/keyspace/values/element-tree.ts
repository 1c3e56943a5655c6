/**
 * The elements of a large collection, or the rows of a table, sorted by (order, key). Each is a record of a tree: its key, and its value
 * unless that is long. So it takes O(log n) to find an element by key or by rank.
 */
import { present } from '../../../base/assert.ts';
import { copyBytes } from '../../../base/bytes.ts';
import type { ReplySink } from '../../../base/words.ts';
import { expectBlob, touchBlob } from '../../pages/blob.ts';
import type { Blob } from '../../pages/blob.ts';
import { Cursor } from '../../pages/cursor.ts';
import type { Pages, Temporary } from '../../pages/pages.ts';
import type { Place } from '../../pages/place.ts';
import { copyOfRange, INDEX_BYTES, lengthBytes } from '../../pages/record.ts';
import { copyAll } from '../../pages/references.ts';
import { EMPTY_ROOT, Tree } from '../../pages/tree.ts';
import type { TreeKind, TreeRoot } from '../../pages/tree.ts';
import { accountedBytes, LARGE_VALUE_BYTES_OVERHEAD } from '../budgets/accounting.ts';
import { ChangeWriter } from '../changes/bytes.ts';
import { EDIT } from '../changes/kinds.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../limits.ts';
import { LargeValue, valueBytes } from './value.ts';
import type { StringValue } from './value.ts';
import type { Weigh } from '../../pages/reshape.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';

export interface Element {
  readonly order: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** The first byte of a record. */
export const IN_RECORD = 0;
export const OUTSIDE = 1;

const NO_BYTES = Buffer.alloc(0);
const NO_WORK = (): void => undefined;

export const weighElement: Weigh = (place) => {
  const { bytes, payloadStart, end } = place;
  return elementBytes(place.keyLength, place.tag === OUTSIDE ? LargeValue.lengthAt(bytes, payloadStart) : end - payloadStart);
};

const ELEMENTS: TreeKind = { isShadowed: true, weigh: weighElement };

/** Whether the log can say that a range was deleted (rule S16). */
export type EditFormat = 'with-ranges' | 'single-elements';

export class ElementTree implements Temporary {
  readonly records: Tree;
  /** What has happened since `trackEdits`; null if nothing. */
  edits: ChangeWriter | null = null;
  /** Null unless the edits are recorded, and complete. */
  #format: EditFormat | null = null;
  #isTemporary = false;

  /** A tree that something stores. */
  constructor(pages: Pages, root: TreeRoot = EMPTY_ROOT) {
    this.records = new Tree(pages, ELEMENTS, root);
  }

  /** An empty tree whose pages are freed when the command ends, unless it is kept. */
  static temporary(pages: Pages): ElementTree {
    const tree = new ElementTree(pages);
    tree.#isTemporary = true;
    pages.addTemporary(tree);
    return tree;
  }

  get isTemporary(): boolean {
    return this.#isTemporary;
  }

  keep(): void {
    this.#isTemporary = false;
  }

  end(): void {
    if (this.#isTemporary) this.records.clear();
  }

  /** Another handle for the same pages. It may only change them through a fork. */
  openIn(pages: Pages): ElementTree {
    return new ElementTree(pages, this.records);
  }

  /** The same with pages of its own. */
  copyInto(pages: Pages, onPage: () => void = NO_WORK): ElementTree {
    const { records } = this;
    return new ElementTree(pages, { ...records.root, ...copyAll(records.pages, records, pages, onPage) });
  }

  trackEdits(format: EditFormat): void {
    this.#format = format;
    this.edits = null;
  }

  get hasAllEdits(): boolean {
    return this.#format !== null;
  }

  /** Begins to record an edit; null unless the tree is tracked. */
  #edit(kind: number, place: number): ChangeWriter | null {
    return this.#format && (this.edits ??= new ChangeWriter()).byte(kind).number(place);
  }

  get size(): number {
    return this.records.size;
  }

  /** How much the elements count towards the limit for data; the same on every member (rule S17). */
  get bytes(): number {
    return this.records.weight;
  }

  has(order: number, key: Buffer): boolean {
    return this.records.locate(order, key) !== null;
  }

  /** Call this before looking up many elements, so that an attempt (storage/pages/attempts.ts) misses their pages together. */
  expect(keys: readonly Buffer[], orderOf: (key: Buffer) => number): void {
    const { records } = this;
    if (keys.length > 1 && records.pages.cache.wanted && !records.pages.isCached)
      for (const key of keys) records.expect(orderOf(key), key);
  }

  /** The element's value; undefined if there is no such element. Later changes don't affect it. */
  get(order: number, key: Buffer): Buffer | undefined {
    const value = this.getStored(order, key);
    return value && valueBytes(value);
  }

  /** Like `get`, without reading a long value. That stays valid until the command ends. */
  getStored(order: number, key: Buffer): StringValue | undefined {
    const place = this.records.locate(order, key);
    return place ? storedAt(this.records.pages, place) : undefined;
  }

  /** Like `get`, in place: replies with the value or with null. False, without a reply, if the value is too long. */
  writeValue(order: number, key: Buffer, start: number, end: number, out: ReplySink, bytesMax: number): boolean {
    const place = this.records.locate(order, key, start, end);
    if (!place) out.null();
    else if (place.tag === IN_RECORD) out.bulk(place.bytes, place.payloadStart, place.end);
    else if (LargeValue.lengthAt(place.bytes, place.payloadStart) > bytesMax) return false;
    else longValueAt(this.records.pages, place).writeTo(out);
    return true;
  }

  /** True if the element is new. */
  set(order: number, key: Buffer, value: StringValue = NO_BYTES): boolean {
    this.#edit(EDIT.set, order)?.bytes(key).bytes(valueBytes(value));
    const stored = this.#store(value);
    const isNew = this.records.locate(order, key) === null;
    this.#put(key.length, stored, false);
    return isNew;
  }

  /** Inserts an element after the first `rank` ones. Only for sequences: their elements have neither orders nor keys. */
  insertAt(rank: number, value: Buffer): void {
    this.#edit(EDIT.insertAt, rank)?.bytes(value);
    const stored = this.#store(value);
    this.records.locateRank(Math.min(rank, this.size));
    this.#put(0, stored, true);
  }

  /** Replaces an element of a sequence. */
  replaceAt(rank: number, value: Buffer): void {
    this.#edit(EDIT.replaceAt, rank)?.bytes(value);
    const stored = this.#store(value);
    present(this.records.locateRank(rank), 'the caller has checked the rank');
    this.#put(0, stored, false);
  }

  #store(value: StringValue): StringValue {
    const { pages } = this.records;
    if (value instanceof LargeValue) return value.copyInto(pages, NO_WORK);
    return value.length <= COMPACT_VALUE_BYTES_MAX ? value : LargeValue.store(pages, value);
  }

  #put(keyLength: number, value: StringValue, isInserted: boolean): void {
    const weight = elementBytes(keyLength, value.length);
    if (value instanceof LargeValue) {
      const { bytes, payloadStart } = this.records.put(OUTSIDE, value.encodedLength, value.references, weight, isInserted);
      value.encode(bytes, payloadStart);
    } else {
      const { bytes, payloadStart } = this.records.put(IN_RECORD, value.length, 0, weight, isInserted);
      copyBytes(value, 0, bytes, payloadStart, value.length);
    }
  }

  deleteAt(rank: number): void {
    present(this.records.locateRank(rank), 'the caller has checked the rank');
    this.#edit(EDIT.deleteAt, rank);
    this.records.remove();
  }

  delete(order: number, key: Buffer): boolean {
    if (!this.records.delete(order, key)) return false;
    this.#edit(EDIT.delete, order)?.bytes(key);
    return true;
  }

  /**
   * Deletes `count` elements from a rank on, in a time that hardly depends on their number. Without ranges in the log, that has to name
   * each one, or all that are left if those are fewer.
   */
  deleteRange(rank: number, count: number, isSequence = false): void {
    if (count <= 0) return;
    if (this.#format === 'with-ranges') this.#edit(EDIT.deleteRange, rank)?.number(count);
    else if (count > this.size / 2) [this.#format, this.edits] = [null, null];
    else if (this.#format && isSequence) for (let left = count; left > 0; left -= 1) this.#edit(EDIT.deleteAt, rank);
    else if (this.#format) {
      for (const cursor = new Cursor(this.records, rank); cursor.next() && cursor.rank < rank + count;)
        this.#edit(EDIT.delete, cursor.order)?.bytes(cursor.key(this.records.pages));
    }
    this.records.removeRange(rank, count);
  }

  /** Whether its edits are recorded for a log that has ranges. */
  get logsRanges(): boolean {
    return this.#format === 'with-ranges';
  }

  /** The number of elements before (order, key), whether or not it exists. */
  rankOf(order: number, key: Buffer = NO_BYTES): number {
    return this.records.rankOf(order, key);
  }

  /** The element with `rank` elements before it. */
  at(rank: number, valueBytesMax?: number): Element | undefined {
    const place = this.records.locateRank(rank);
    return place ? elementAt(this.records.pages, place, valueBytesMax) : undefined;
  }

  /**
   * Elements from a rank on, forwards or backwards. Don't change the tree during the iteration.
   *
   * @param valueBytesMax values are cut off at this length; with 0, only the keys are read
   */
  *from(rank = 0, isBackwards = false, valueBytesMax?: number): Generator<Element, void, undefined> {
    const { records } = this;
    const cursor = new Cursor(records, rank, isBackwards);
    records.pages.onWalk?.((bytes) => this.#touch(cursor.rank + (isBackwards ? -1 : 1), isBackwards, bytes, valueBytesMax !== 0));
    for (let [count, expectedThrough] = [0, 2]; cursor.next(); count += 1) {
      const isLong = cursor.tag === OUTSIDE && valueBytesMax !== 0;
      const element = elementAt(records.pages, cursor, valueBytesMax);
      if (isLong && count >= expectedThrough && records.pages.cache.wanted) {
        this.#expectValues(cursor.rank, isBackwards, count, valueBytesMax);
        expectedThrough = 2 * count;
      }
      yield element;
      // A caller that skips this value will probably skip the next ones, too.
      if (element instanceof LongElement && element.stored instanceof LargeValue) [count, expectedThrough] = [0, 2];
    }
  }

  /** Otherwise a walk would need an attempt for each long value. */
  #expectValues(rank: number, isBackwards: boolean, count: number, bytesMax = Infinity): void {
    const { pages } = this.records;
    const cursor = new Cursor(this.records, rank, isBackwards);
    for (let left = count; left > 0 && cursor.next(); left -= 1) {
      const blob = cursor.tag === OUTSIDE ? longValueAt(pages, cursor).blob : null;
      if (blob) expectBlob(pages, blob, 0, Math.min(blob.length, bytesMax));
    }
  }

  /** Uses the pages of about this many bytes of elements. */
  #touch(rank: number, isBackwards: boolean, bytes: number, withValues: boolean): void {
    const { pages } = this.records;
    const cursor = new Cursor(this.records, rank, isBackwards);
    const blobs: Blob[] = [];
    for (let left = bytes; left > 0 && cursor.next(); left -= (withValues ? cursor.end : cursor.payloadStart) - cursor.start) {
      const blob = withValues && cursor.tag === OUTSIDE ? longValueAt(pages, cursor).blob : null;
      if (blob) blobs.push(blob);
      left -= blob?.length ?? 0;
    }
    for (const blob of blobs) expectBlob(pages, blob);
    for (const blob of blobs) touchBlob(pages, blob, 0, Math.min(blob.length, bytes));
  }

  /** The ranks of this value among the first `lengthMax` elements from one end. Unlike `from`, it copies no element. */
  *ranksOf(value: Buffer, isBackwards: boolean, lengthMax: number): Generator<number, void, undefined> {
    const cursor = new Cursor(this.records, isBackwards ? this.size - 1 : 0, isBackwards);
    for (let left = lengthMax; left > 0 && cursor.next(); left -= 1)
      if (hasValue(this.records.pages, cursor, value)) yield cursor.rank;
  }
}

export function longValueAt(pages: Pages, { bytes, payloadStart, end }: Place): LargeValue {
  return LargeValue.decode(pages, copyOfRange(bytes, payloadStart, end), 0, end - payloadStart);
}

function storedAt(pages: Pages, place: Place, bytesMax = Infinity): StringValue {
  if (place.tag === OUTSIDE) return longValueAt(pages, place);
  const { bytes, payloadStart, end } = place;
  return end === payloadStart ? NO_BYTES : copyOfRange(bytes, payloadStart, Math.min(end, payloadStart + bytesMax));
}

function elementAt(pages: Pages, place: Place, valueBytesMax?: number): Element {
  const { order } = place;
  willAllocate(place.keyLength + place.end - place.payloadStart);
  const value = valueBytesMax === 0 ? NO_BYTES : storedAt(pages, place, valueBytesMax);
  const key = place.key(pages);
  if (!(value instanceof LargeValue)) return { order, key, value };
  return valueBytesMax === undefined
    ? new LongElement(order, key, value)
    : { order, key, value: value.copyPart(0, valueBytesMax) };
}

/** Its value is only read if it is used, which must happen before the command ends. */
class LongElement implements Element {
  readonly order: number;
  readonly key: Buffer;
  stored: StringValue;

  constructor(order: number, key: Buffer, value: LargeValue) {
    this.order = order;
    this.key = key;
    this.stored = value;
  }

  get value(): Buffer {
    return (this.stored = valueBytes(this.stored));
  }
}

/** The value of an element, without reading a long one. */
export function storedValueOf(element: Element): StringValue {
  return element instanceof LongElement ? element.stored : element.value;
}

function hasValue(pages: Pages, place: Place, value: Buffer): boolean {
  const { bytes, payloadStart, end } = place;
  if (place.tag === OUTSIDE)
    return LargeValue.lengthAt(bytes, payloadStart) === value.length && longValueAt(pages, place).equals(value);
  if (end - payloadStart !== value.length) return false;
  // IDs and counters mostly differ at the end.
  for (let index = value.length - 1; index >= 0; index -= 1) if (bytes[payloadStart + index] !== value[index]) return false;
  return true;
}

function elementBytes(keyLength: number, valueLength: number): number {
  const isLong = valueLength > COMPACT_VALUE_BYTES_MAX;
  const restLength = isLong ? 0 : valueLength;
  const recordBytes = INDEX_BYTES + 1 + lengthBytes(keyLength) + lengthBytes(restLength) + keyLength + restLength;
  return accountedBytes(recordBytes) + (isLong ? valueLength + LARGE_VALUE_BYTES_OVERHEAD : 0);
}
