/**
 * A page stores many records in one buffer, which costs the garbage collector nothing. Records are written from the front, in any
 * order. The index grows from the end towards them: eight bytes per record, sorted by (order, key), which hold the 48-bit order
 * and the start of the record.
 *
 * A copy usually takes over the buffer and adds its records after the existing ones. The original then keeps a copy of only its index.
 */
import { assert } from '../base/assert.ts';
import { compareKeys, copyBytes, copyOfRange, INDEX_BYTES, pageBytesFor, partsOf } from './record.ts';
import type { RecordRun } from './record-run.ts';
import type { ExternalValue } from './value.ts';

/** Sort keys are integers from 0 to SORT_KEYS - 1. */
export const SORT_KEYS = 2 ** 48;

/**
 * Pages have one size, so that freed memory can be reused. A record that doesn't fit gets a larger page of its own, and the only page of
 * a tree may be smaller.
 */
export const PAGE_BYTES = 16 * 1024;

/** Eight bytes: the order's upper 32 bits, its lower 16 bits, and the start of the record in 16 bits. */
const INDEX_WORDS = INDEX_BYTES / 4;
export { INDEX_BYTES };
const TWO_TO_16 = 2 ** 16;

/** A copy of a fuller page would soon need a buffer of its own anyway. */
const ROOM_TO_SHARE_BYTES = 512;

/**
 * Several indexes share one array. An array for each would triple the objects that survive the first collection after a snapshot has
 * begun, which pauses the member. It has the size of a page, so an old page never keeps more memory than a full copy would (rule S17).
 */
let oldIndexes = new Uint32Array(0);
let oldIndexesEnd = 0;

export class Page {
  readonly isPage = true;
  /** The tree that may change this page. */
  readonly owner: object;
  readonly bytes: Buffer;
  /** Contains the index, which ends at `#wordsEnd`. A view of `bytes`, unless a copy has taken those over. */
  #words: Uint32Array;
  #wordsEnd: number;
  /** Records before this offset also belong to an older page, so they must not be overwritten. */
  #sharedEnd = 0;
  #count = 0;
  /** The end of the last record, where the next one is written. */
  #end = 0;
  /** How many of these bytes belong to deleted records. */
  #deletedBytes = 0;
  /** Values that have their own buffer, indexed like the records; null if there are none. */
  #outside: (ExternalValue | null)[] | null = null;

  /** @param content the size of the page, including its index; its memory; or the page whose buffer this one takes over */
  constructor(owner: object, content: number | Buffer | Page) {
    this.owner = owner;
    if (!(content instanceof Page)) {
      this.bytes = typeof content === 'number' ? Buffer.from(new ArrayBuffer(pageBytesFor(content))) : content;
      this.#words = new Uint32Array(this.bytes.buffer);
      this.#wordsEnd = this.#words.length;
    } else {
      this.bytes = content.bytes;
      this.#words = content.#words;
      this.#wordsEnd = content.#wordsEnd;
      this.#sharedEnd = content.#end;
      content.#moveIndexOut();
    }
  }

  #moveIndexOut(): void {
    const index = this.#index();
    if (oldIndexesEnd + index.length > oldIndexes.length) {
      oldIndexes = new Uint32Array(PAGE_BYTES / Uint32Array.BYTES_PER_ELEMENT);
      oldIndexesEnd = 0;
    }
    oldIndexes.set(index, oldIndexesEnd);
    oldIndexesEnd += index.length;
    this.#words = oldIndexes;
    this.#wordsEnd = oldIndexesEnd;
  }

  #index(): Uint32Array {
    return this.#words.subarray(this.#wordOf(this.#count - 1), this.#wordsEnd);
  }

  get count(): number {
    return this.#count;
  }

  /** A large page holds a single record, and never takes another. */
  get isLarge(): boolean {
    return this.bytes.length > PAGE_BYTES;
  }

  /** Bytes used by the records and their index. */
  get liveBytes(): number {
    return this.#end - this.#deletedBytes + this.#count * INDEX_BYTES;
  }

  sortKeyAt(at: number): number {
    const word = this.#wordOf(at);
    return (this.#words[word] ?? 0) * TWO_TO_16 + ((this.#words[word + 1] ?? 0) >>> 16);
  }

  lengthAt(at: number): number {
    const start = this.startAt(at);
    return partsOf(this.bytes, start).end - start;
  }

  startAt(at: number): number {
    return (this.#words[this.#wordOf(at) + 1] ?? 0) & 0xffff;
  }

  externalAt(at: number): ExternalValue | null {
    return this.#outside?.[at] ?? null;
  }

  /** Returns a copy. */
  keyAt(at: number): Buffer {
    const { keyStart, payloadStart } = partsOf(this.bytes, this.startAt(at));
    return copyOfRange(this.bytes, keyStart, payloadStart);
  }

  /** Valid until the page changes. */
  keyViewAt(at: number): Buffer {
    const { keyStart, payloadStart } = partsOf(this.bytes, this.startAt(at));
    return this.bytes.subarray(keyStart, payloadStart);
  }

  /** The number of bytes at the start of a key that equal those of `prefix`. */
  commonBytesAt(at: number, prefix: Buffer): number {
    const { bytes } = this;
    const { keyStart, payloadStart } = partsOf(bytes, this.startAt(at));
    const length = Math.min(payloadStart - keyStart, prefix.length);
    let common = 0;
    while (common < length && bytes[keyStart + common] === prefix[common]) common += 1;
    return common;
  }

  /** The index of the record at (order, key). If there is none, the bitwise complement of the index where it belongs. */
  search(order: number, key: Buffer, start = 0, end = key.length): number {
    const high = Math.floor(order / TWO_TO_16);
    // The same as `% TWO_TO_16`, which would be a call into the C library for such a large number.
    const low = order & 0xffff;
    let from = 0;
    let to = this.#count;
    while (from < to) {
      const middle = (from + to) >>> 1;
      const comparison = this.#compare(middle, high, low) || this.#compareKey(middle, key, start, end);
      if (comparison === 0) return middle;
      if (comparison < 0) from = middle + 1;
      else to = middle;
    }
    return ~from;
  }

  /** The index of the first record at or after (order, key). */
  lowerBound(order: number, key: Buffer): number {
    const found = this.search(order, key);
    return found < 0 ? ~found : found;
  }

  #compare(at: number, high: number, low: number): number {
    const word = this.#wordOf(at);
    const ownHigh = this.#words[word] ?? 0;
    if (ownHigh !== high) return ownHigh < high ? -1 : 1;
    return ((this.#words[word + 1] ?? 0) >>> 16) - low;
  }

  #compareKey(at: number, key: Buffer, start: number, end: number): number {
    const { bytes } = this;
    const { keyStart, payloadStart } = partsOf(bytes, this.startAt(at));
    return compareKeys(bytes, keyStart, payloadStart, key, start, end);
  }

  /** The index that splits the records into two halves of about the same size. There must be at least two records. */
  middle(): number {
    const half = this.liveBytes / 2;
    let bytes = 0;
    let at = 0;
    for (; bytes < half; at += 1) bytes += this.lengthAt(at) + INDEX_BYTES;
    return Math.min(at, this.#count - 1);
  }

  /**
   * Whether another record of this length fits into the page. A larger page holds only its one record, even if there is space
   * left.
   */
  hasRoom(recordBytes: number): boolean {
    const { length } = this.bytes;
    return length <= PAGE_BYTES && this.#end + recordBytes + (this.#count + 1) * INDEX_BYTES <= length;
  }

  /** Inserts a record at its place in the order. It must fit. */
  insert(at: number, order: number, record: Buffer, length: number, outside: ExternalValue | null): void {
    this.#assertFits(length, this.#count + 1);
    const first = this.#wordOf(this.#count - 1);
    if (at < this.#count) this.#words.copyWithin(first - INDEX_WORDS, first, this.#wordOf(at - 1));
    this.#count += 1;
    this.#write(at, order, record, length);
    if (outside && !this.#outside) this.#outside = new Array<ExternalValue | null>(this.#count - 1).fill(null);
    this.#outside?.splice(at, 0, outside);
  }

  /** Whether no older page has the record that starts here. */
  ownsRecord(start: number): boolean {
    return start >= this.#sharedEnd;
  }

  /** Whether a record of this length can take the very bytes of the one at this index. */
  canOverwrite(at: number, length: number): boolean {
    return this.startAt(at) >= this.#sharedEnd && this.lengthAt(at) === length;
  }

  /** Replaces a record. Unless it can be overwritten, the page must have room for both. */
  replace(at: number, record: Buffer, length: number, outside: ExternalValue | null): void {
    const start = this.startAt(at);
    const before = partsOf(this.bytes, start).end - start;
    if (before === length && start >= this.#sharedEnd) copyBytes(record, 0, this.bytes, start, length);
    else {
      this.#assertFits(length, this.#count);
      this.#deletedBytes += before;
      this.#write(at, this.sortKeyAt(at), record, length);
    }
    if (outside && !this.#outside) this.#outside = new Array<ExternalValue | null>(this.#count).fill(null);
    if (this.#outside) this.#outside[at] = outside;
  }

  /** Otherwise the record would overwrite the index. */
  #assertFits(recordBytes: number, count: number): void {
    assert(this.#end + recordBytes + count * INDEX_BYTES <= this.bytes.length, 'a record fits into its page');
  }

  #write(at: number, order: number, record: Buffer, length: number): void {
    const word = this.#wordOf(at);
    this.#words[word] = Math.floor(order / TWO_TO_16);
    this.#words[word + 1] = (order << 16) | this.#end;
    if (record !== this.bytes) copyBytes(record, 0, this.bytes, this.#end, length);
    this.#end += length;
  }

  remove(at: number): void {
    const start = this.startAt(at);
    this.#deletedBytes += partsOf(this.bytes, start).end - start;
    const first = this.#wordOf(this.#count - 1);
    this.#words.copyWithin(first + INDEX_WORDS, first, this.#wordOf(at));
    this.#count -= 1;
    this.#outside?.splice(at, 1);
  }

  /**
   * Returns a copy that belongs to another owner. This page must not be changed afterwards. When a snapshot begins, every write needs
   * a copy, and new memory for the whole page would take several times as long as the write itself.
   */
  copyFor(owner: object): Page {
    // Nothing is ever added to a large page, so any number of copies can share its buffer.
    const canShare =
      this.isLarge || (this.#count > 0 && this.#words.buffer === this.bytes.buffer && this.hasRoom(ROOM_TO_SHARE_BYTES));
    const copy = new Page(owner, canShare ? this : this.bytes.length);
    if (!canShare) {
      this.bytes.copy(copy.bytes, 0, 0, this.#end);
      copy.#words.set(this.#index(), copy.#wordOf(this.#count - 1));
    }
    copy.#count = this.#count;
    copy.#end = this.#end;
    copy.#deletedBytes = this.#deletedBytes;
    copy.#outside = this.#outside?.slice() ?? null;
    return copy;
  }

  /** Appends records of another page. They must fit. */
  append(page: Page, from = 0, to = page.count): void {
    for (let at = from; at < to; at += 1) {
      const start = page.startAt(at);
      const length = partsOf(page.bytes, start).end - start;
      this.#assertFits(length, this.#count + 1);
      const word = this.#wordOf(this.#count);
      const otherWord = page.#wordOf(at);
      this.#words[word] = page.#words[otherWord] ?? 0;
      this.#words[word + 1] = ((page.#words[otherWord + 1] ?? 0) & 0xffff_0000) | this.#end;
      copyBytes(page.bytes, start, this.bytes, this.#end, length);
      this.#end += length;
      this.#count += 1;
    }
    if (!this.#outside && !page.#outside) return;
    this.#outside ??= new Array<ExternalValue | null>(this.#count - (to - from)).fill(null);
    for (let at = from; at < to; at += 1) this.#outside.push(page.externalAt(at));
  }

  /** Appends the records from this index on, as far as they fit. Returns the index of the first one that didn't. */
  appendRun(run: RecordRun, from: number): number {
    const [start, target] = [run.startAt(from), this.#end];
    let at = from;
    for (; at < run.count; at += 1) {
      const length = run.startAt(at + 1) - run.startAt(at);
      if (!this.hasRoom(length + run.spareBytes)) break;
      this.#count += 1;
      this.#write(this.#count - 1, run.orderAt(at), this.bytes, length);
      this.#outside?.push(null);
    }
    copyBytes(run.bytes, start, this.bytes, target, this.#end - target);
    return at;
  }

  /** The address of an index entry. The index grows towards the front, so later entries have lower addresses. */
  #wordOf(at: number): number {
    return this.#wordsEnd - INDEX_WORDS * (at + 1);
  }
}
