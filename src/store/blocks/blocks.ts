/**
 * The bytes of a long value: whole blocks, and an end that is shorter. So data needs memory of only one size, and whatever a deleted value
 * leaves fits any new one (rule S17).
 *
 * A value without whole blocks starts in a buffer of its own, and moves to a shelf once newer ones have been created. Values that change
 * all the time, such as packed collections, are replaced before that. The end of a longer value is shelved until it is written.
 */
import { willAllocate } from '../../base/memory/allocations.ts';
import { present } from '../../base/assert.ts';
import { copyBytes } from '../../base/bytes.ts';
import { BLOCK_BYTES, shelve, slotFor } from './shelves.ts';
import type { Slot } from './shelves.ts';

/** The ends that aren't shelved yet, at most 4 MiB. */
const RECENT_ENDS = 256;

/**
 * An end that grows gets spare room, as a share of its length, so that small appends don't copy it each time. The room doesn't count
 * towards the limit for data, so it must be small.
 */
const SPARE_FRACTION = 1 / 8;

const NO_BYTES: Buffer = Buffer.alloc(0);
const NO_BLOCKS: Buffer[] = [];

const recent = new Array<Blocks | null>(RECENT_ENDS).fill(null);
let nextRecent = 0;

export class Blocks {
  #whole = NO_BLOCKS;
  /** Empty while it is shelved. */
  #end = NO_BYTES;
  #endLength = 0;
  #slot: Slot | null = null;
  /** The whole blocks that no other instance has; null if that is all of them. */
  #own: Set<Buffer> | null = null;
  /** Its place in `recent`; -1 if it has none. */
  #recentAt = -1;

  /** @param isKept whether `bytes` never change, and fill their memory, so that they need no copy */
  static of(bytes: Buffer, isKept = false): Blocks {
    const blocks = new Blocks();
    const endStart = bytes.length - (bytes.length % BLOCK_BYTES);
    blocks.#endLength = bytes.length - endStart;
    willAllocate(bytes.length);
    if (endStart === 0) {
      blocks.#end = isKept ? bytes : copyOf(bytes, 0, bytes.length);
      blocks.#remember();
      return blocks;
    }
    blocks.#whole = Array.from({ length: endStart / BLOCK_BYTES }, (_, at) => copyOf(bytes, at * BLOCK_BYTES, BLOCK_BYTES));
    blocks.#end = bytes.subarray(endStart);
    blocks.#shelve();
    return blocks;
  }

  /** An instance with the same bytes, which may be written while this one is read. This one must not be written any more. */
  fork(): Blocks {
    const copy = new Blocks();
    if (this.#whole.length > 0) {
      copy.#whole = this.#whole.slice();
      copy.#own = new Set();
    }
    copy.#endLength = this.#endLength;
    copy.#end = Buffer.allocUnsafeSlow(this.#endLength);
    this.copy(this.#endStart, this.#endLength, copy.#end, 0);
    return copy;
  }

  get #endStart(): number {
    return this.#whole.length * BLOCK_BYTES;
  }

  byteAt(position: number): number {
    const inEnd = position - this.#endStart;
    if (inEnd < 0) return this.#whole[Math.floor(position / BLOCK_BYTES)]?.[position % BLOCK_BYTES] ?? 0;
    return this.#slot?.shelf?.byteAt(this.#slot, inEnd) ?? this.#end[inEnd] ?? 0;
  }

  /** The bytes of a range as they are stored; null unless they lie in one buffer that never moves. */
  viewOf(start: number, end: number): Buffer | null {
    const endStart = this.#endStart;
    if (start >= endStart) return this.#slot?.shelf ? null : this.#end.subarray(start - endStart, end - endStart);
    const offset = start % BLOCK_BYTES;
    if (offset + end - start > BLOCK_BYTES) return null;
    return this.#blockAt(start).subarray(offset, offset + end - start);
  }

  copy(start: number, length: number, target: Buffer, to: number): void {
    const endStart = this.#endStart;
    const stop = start + length;
    let at = start;
    while (at < stop && at < endStart) {
      const count = Math.min(stop - at, BLOCK_BYTES - (at % BLOCK_BYTES));
      copyBytes(this.#blockAt(at), at % BLOCK_BYTES, target, to + at - start, count);
      at += count;
    }
    if (at === stop) return;
    if (this.#slot?.shelf) this.#slot.shelf.copy(this.#slot, at - endStart, stop - at, target, to + at - start);
    else copyBytes(this.#end, at - endStart, target, to + at - start, stop - at);
  }

  /** Overwrites or appends bytes. @param bytes null for zeros */
  write(start: number, length: number, bytes: Buffer | null): void {
    const stop = start + length;
    if (stop > this.#endStart) this.#openEnd(Math.max(stop, this.#endStart + this.#endLength));
    for (let at = start; at < stop;) {
      const offset = at % BLOCK_BYTES;
      const count = Math.min(stop - at, BLOCK_BYTES - offset);
      const target = at < this.#endStart ? this.#ownBlockAt(at) : this.#end;
      if (bytes) copyBytes(bytes, at - start, target, offset, count);
      else target.fill(0, offset, offset + count);
      at += count;
    }
    this.#remember();
  }

  /** Call this when a key has got another value. If this one is still used, it only keeps a buffer of its own. */
  onReplaced(): void {
    if (this.#recentAt >= 0) recent[this.#recentAt] = null;
    this.#recentAt = -1;
  }

  /** Takes the end from its shelf, and makes room for this length. */
  #openEnd(length: number): void {
    const endStart = this.#endStart;
    const kept = this.#endLength;
    const added = Math.floor((length - endStart) / BLOCK_BYTES);
    const endLength = length % BLOCK_BYTES;
    if (added > 0 || endLength > this.#end.length) {
      willAllocate(length - endStart);
      const blocks = Array.from({ length: added }, () => Buffer.allocUnsafeSlow(BLOCK_BYTES));
      const spare = length > endStart + kept ? Math.floor(length * SPARE_FRACTION) : 0;
      const end = Buffer.allocUnsafeSlow(Math.min(endLength + spare, BLOCK_BYTES));
      this.copy(endStart, kept, blocks[0] ?? end, 0);
      this.#slot?.shelf?.remove(this.#slot);
      if (added > 0 && this.#whole === NO_BLOCKS) this.#whole = [];
      for (const block of blocks) {
        this.#whole.push(block);
        this.#own?.add(block);
      }
      this.#end = end;
    }
    this.#endLength = endLength;
  }

  #blockAt(position: number): Buffer {
    return present(this.#whole[Math.floor(position / BLOCK_BYTES)], 'the position is before the end');
  }

  #ownBlockAt(position: number): Buffer {
    const block = this.#blockAt(position);
    if (!this.#own || this.#own.has(block)) return block;
    const copy = copyOf(block, 0, BLOCK_BYTES);
    this.#whole[Math.floor(position / BLOCK_BYTES)] = copy;
    this.#own.add(copy);
    if (this.#own.size === this.#whole.length) this.#own = null;
    return copy;
  }

  /** The list of recent ends would keep all blocks of a deleted value in memory, so it only has values without any. */
  #remember(): void {
    if (this.#whole.length > 0) this.onReplaced();
    if (this.#whole.length > 0 || this.#recentAt >= 0) return;
    const oldest = recent[nextRecent];
    if (oldest) {
      oldest.#recentAt = -1;
      oldest.#shelve();
    }
    recent[nextRecent] = this;
    this.#recentAt = nextRecent;
    nextRecent = (nextRecent + 1) % RECENT_ENDS;
  }

  #shelve(): void {
    if (this.#endLength > 0 && !this.#slot?.shelf) shelve((this.#slot ??= slotFor(this)), this.#end.subarray(0, this.#endLength));
    this.#end = NO_BYTES;
  }
}

function copyOf(bytes: Buffer, start: number, length: number): Buffer {
  const copy = Buffer.allocUnsafeSlow(length);
  copyBytes(bytes, start, copy, 0, length);
  return copy;
}
