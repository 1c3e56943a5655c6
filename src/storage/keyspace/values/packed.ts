/**
 * The elements of a small collection in one buffer: their count, then each element with a length prefix. Lookups read only the
 * lengths. A change copies the buffer, so old views stay valid.
 */
import { assert } from '../../../base/assert.ts';
import { compareKeys, lengthBytes, readLength, writeLength } from '../../pages/record.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { ReplySink } from '../../../base/words.ts';

const COUNT_BYTES = 2;

/** Replaces bytes of a packed collection. */
export interface Splice {
  readonly start: number;
  readonly removedBytes: number;
  readonly inserted: Buffer;
}

/** After more changes in one command, or with fewer bytes, the log gets the whole collection. */
const SPLICES_MAX = 32;
const SPLICED_BYTES_MIN = 48;

export class Packed {
  static readonly empty = new Packed(Buffer.alloc(COUNT_BYTES));
  readonly bytes: Buffer;

  /** What `splice` made this one from. */
  #origin: { readonly previous: Packed; readonly start: number; readonly end: number; readonly depth: number } | null = null;

  /** @param bytes the `bytes` of another Packed */
  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  static of(elements: readonly Buffer[]): Packed {
    return Packed.empty.splice(0, 0, elements);
  }

  /** Whether these bytes, read from a snapshot, are well-formed. */
  static isValid(bytes: Buffer): boolean {
    if (bytes.length < COUNT_BYTES) return false;
    let at = COUNT_BYTES;
    for (let left = bytes.readUInt16LE(0); left > 0; left -= 1) {
      if (at >= bytes.length) return false;
      at = endOf(bytes, at);
    }
    return at === bytes.length;
  }

  get count(): number {
    return (this.bytes[0] ?? 0) | ((this.bytes[1] ?? 0) << 8);
  }

  /** A view of the element at an index, which must exist. */
  at(index: number): Buffer {
    return viewAt(this.bytes, this.#offsetOf(index));
  }

  /** Views of the elements, starting at an index. */
  *from(index = 0): Generator<Buffer, void, undefined> {
    let offset = this.#offsetOf(index);
    for (let at = index; at < this.count; at += 1) {
      yield viewAt(this.bytes, offset);
      offset = endOf(this.bytes, offset);
    }
  }

  /** Views of the elements from an index, or from the last one if there are fewer, to the first. */
  *backFrom(index: number): Generator<Buffer, void, undefined> {
    const { bytes } = this;
    const offsets: number[] = [];
    for (let offset = COUNT_BYTES; offsets.length <= index && offset < bytes.length; offset = endOf(bytes, offset))
      offsets.push(offset);
    for (let offset = offsets.pop(); offset !== undefined; offset = offsets.pop()) yield viewAt(bytes, offset);
  }

  /** Pairs of elements from the one with this rank on, forwards or backwards. */
  *pairsFrom<Pair>(
    rank: number,
    isBackwards: boolean,
    pairOf: (first: Buffer, second: Buffer) => Pair,
  ): Generator<Pair, void, undefined> {
    let previous: Buffer | null = null;
    for (const element of isBackwards ? this.backFrom(2 * rank + 1) : this.from(2 * rank)) {
      if (previous) yield isBackwards ? pairOf(element, previous) : pairOf(previous, element);
      previous = previous ? null : element;
    }
  }

  /**
   * The index of an element; -1 if there is none.
   *
   * @param step 2 compares only every other element: the fields of a hash, without their values
   */
  indexOf(element: Buffer, step: 1 | 2 = 1): number {
    const { bytes, count } = this;
    let offset = COUNT_BYTES;
    for (let at = 0; at < count; at += step) {
      const length = readLength(bytes, offset);
      const start = offset + lengthBytes(length);
      if (length === element.length && isEqual(bytes, start, element)) return at;
      offset = step === 1 ? start + length : endOf(bytes, start + length);
    }
    return -1;
  }

  /** For pairs that are sorted by their first element: the number of pairs before `first`. Creates no view for each element. */
  pairsBefore(first: Buffer): number {
    const { bytes, count } = this;
    let offset = COUNT_BYTES;
    for (let at = 0; at < count; at += 2) {
      const length = readLength(bytes, offset);
      const start = offset + lengthBytes(length);
      if (compare(bytes, start, length, first) >= 0) return at / 2;
      offset = endOf(bytes, start + length);
    }
    return count / 2;
  }

  /** Like `pairsBefore`, for pairs that are sorted by their second element, and then by their first. */
  rankBySecond(first: Buffer, second: Buffer): number {
    const { bytes, count } = this;
    let offset = COUNT_BYTES;
    for (let at = 0; at < count; at += 2) {
      const firstLength = readLength(bytes, offset);
      const firstStart = offset + lengthBytes(firstLength);
      const length = readLength(bytes, firstStart + firstLength);
      const start = firstStart + firstLength + lengthBytes(length);
      if ((compare(bytes, start, length, second) || compare(bytes, firstStart, firstLength, first)) >= 0) return at / 2;
      offset = start + length;
    }
    return count / 2;
  }

  /** Returns a copy in which `deleted` elements from `index` on are replaced by others. */
  splice(index: number, deleted: number, inserted: readonly Buffer[] = []): Packed {
    const start = this.#offsetOf(index);
    let end = start;
    for (let left = deleted; left > 0; left -= 1) end = endOf(this.bytes, end);
    let insertedBytes = 0;
    for (const { length } of inserted) insertedBytes += lengthBytes(length) + length;
    const bytes = Buffer.allocUnsafe(this.bytes.length - (end - start) + insertedBytes);
    const count = this.count - deleted + inserted.length;
    assert(count <= PACKED_ELEMENTS_MAX, 'a packed collection has at most PACKED_ELEMENTS_MAX elements');
    copyBytes(this.bytes, 0, bytes, 0, start);
    bytes.writeUInt16LE(count, 0);
    let offset = start;
    for (const element of inserted) {
      offset = writeLength(bytes, offset, element.length);
      copyBytes(element, 0, bytes, offset, element.length);
      offset += element.length;
    }
    copyBytes(this.bytes, end, bytes, offset, this.bytes.length - end);
    const [changed, depth] = [new Packed(bytes), (this.#origin?.depth ?? 0) + 1];
    if (depth <= SPLICES_MAX) changed.#origin = { previous: this, start, end, depth };
    return changed;
  }

  /** The splices that made this one from the bytes that `isStart` accepts, in order; null if they aren't known. They leave out the count. */
  splicesSince(isStart: (bytes: Buffer) => boolean): readonly Splice[] | null {
    if (this.bytes.length < SPLICED_BYTES_MIN) return null;
    const splices: Splice[] = [];
    let { bytes } = this;
    for (let origin = this.#origin; origin; origin = origin.previous.#origin) {
      const { previous, start, end } = origin;
      const insertedEnd = end + bytes.length - previous.bytes.length;
      splices.push({ start, removedBytes: end - start, inserted: bytes.subarray(start, insertedEnd) });
      ({ bytes } = previous);
    }
    return isStart(bytes) ? splices.reverse() : null;
  }

  /** Applies a result of `splicesSince`. Call `withCount` after the last one. */
  spliceBytes(start: number, removedBytes: number, inserted: Buffer): Packed {
    const end = start + removedBytes;
    if (end > this.bytes.length) throw new MalformedBytesError('a change reaches beyond the end of a collection');
    const bytes = Buffer.allocUnsafe(this.bytes.length - removedBytes + inserted.length);
    copyBytes(this.bytes, 0, bytes, 0, start);
    copyBytes(inserted, 0, bytes, start, inserted.length);
    copyBytes(this.bytes, end, bytes, start + inserted.length, this.bytes.length - end);
    return new Packed(bytes);
  }

  /** Changes this one in place, unless it has that count already. */
  withCount(count: number): this {
    if (count !== this.count) this.bytes.writeUInt16LE(count, 0);
    return this;
  }

  #offsetOf(index: number): number {
    let offset = COUNT_BYTES;
    for (let left = index; left > 0; left -= 1) offset = endOf(this.bytes, offset);
    return offset;
  }
}

/** The number of elements is stored in two bytes. */
export const PACKED_ELEMENTS_MAX = 2 ** 16 - 1;

/** For pairs that are packed at `at`, read in place: replies with the second element of the pair that has this first one, or with null. */
export function writePackedValue(bytes: Buffer, at: number, first: Buffer, start: number, end: number, out: ReplySink): void {
  let offset = at + COUNT_BYTES;
  for (let left = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8); left > 1; left -= 2) {
    const length = readLength(bytes, offset);
    const secondAt = offset + lengthBytes(length) + length;
    offset = endOf(bytes, secondAt);
    if (length !== end - start || compareKeys(bytes, secondAt - length, secondAt, first, start, end) !== 0) continue;
    out.bulk(bytes, offset - readLength(bytes, secondAt), offset);
    return;
  }
  out.null();
}

function endOf(bytes: Buffer, offset: number): number {
  const length = readLength(bytes, offset);
  return offset + lengthBytes(length) + length;
}

function viewAt(bytes: Buffer, offset: number): Buffer {
  const length = readLength(bytes, offset);
  const start = offset + lengthBytes(length);
  return bytes.subarray(start, start + length);
}

function compare(bytes: Buffer, start: number, length: number, element: Buffer): number {
  for (let at = 0; at < length && at < element.length; at += 1) {
    const difference = (bytes[start + at] ?? 0) - (element[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return length - element.length;
}

/** Starts at the end, because names and ids tend to have the same beginning. */
function isEqual(bytes: Buffer, start: number, element: Buffer): boolean {
  for (let at = element.length - 1; at >= 0; at -= 1) if (bytes[start + at] !== element[at]) return false;
  return true;
}
