/**
 * Memory for the ends of long values, which are shorter than a block. With an allocation for each, deleted ones would leave gaps that fit
 * no longer value, and that the C library never returns (rule S17). So they lie side by side in blocks, on one shelf for each size, and
 * the last one moves into the place of one that is removed.
 */
import { present } from '../../base/assert.ts';
import { copyBytes } from '../../base/bytes.ts';
import { PAGE_BYTES } from '../page.ts';

/** That of a page, so that all freed memory fits all data. */
export const BLOCK_BYTES = PAGE_BYTES;

const SIZE_STEP_BYTES = 128;

/** A place on a shelf. Its bytes move, so nothing may keep a view of them. */
export class Slot {
  /** Null while it is empty. */
  shelf: Shelf | null = null;
  index = 0;
}

class Shelf {
  readonly slotBytes: number;
  readonly #blocks: Buffer[] = [];
  readonly #slots: Slot[] = [];

  constructor(slotBytes: number) {
    this.slotBytes = slotBytes;
  }

  get bytes(): number {
    return this.#blocks.length * BLOCK_BYTES;
  }

  add(slot: Slot, bytes: Buffer, length: number): void {
    slot.shelf = this;
    slot.index = this.#slots.push(slot) - 1;
    if (this.#slots.length * this.slotBytes > this.bytes) this.#blocks.push(Buffer.allocUnsafeSlow(BLOCK_BYTES));
    this.#write(slot.index * this.slotBytes, bytes, 0, length);
  }

  remove(slot: Slot): void {
    const last = present(this.#slots.pop(), 'the slot is on this shelf');
    slot.shelf = null;
    if (last !== slot) {
      const from = last.index * this.slotBytes;
      const firstBytes = this.#bytesInBlock(from, this.slotBytes);
      const to = slot.index * this.slotBytes;
      this.#write(to, this.#blockAt(from), from % BLOCK_BYTES, firstBytes);
      if (firstBytes < this.slotBytes)
        this.#write(to + firstBytes, this.#blockAt(from + firstBytes), 0, this.slotBytes - firstBytes);
      last.index = slot.index;
      this.#slots[slot.index] = last;
    }
    if (this.#slots.length * this.slotBytes <= this.bytes - BLOCK_BYTES) this.#blocks.pop();
  }

  byteAt({ index }: Slot, position: number): number {
    const at = index * this.slotBytes + position;
    return this.#blockAt(at)[at % BLOCK_BYTES] ?? 0;
  }

  copy({ index }: Slot, start: number, length: number, target: Buffer, to: number): void {
    const from = index * this.slotBytes + start;
    const firstBytes = this.#bytesInBlock(from, length);
    copyBytes(this.#blockAt(from), from % BLOCK_BYTES, target, to, firstBytes);
    if (firstBytes < length) copyBytes(this.#blockAt(from + firstBytes), 0, target, to + firstBytes, length - firstBytes);
  }

  /** A slot may continue in the next block. */
  #write(at: number, source: Buffer, from: number, length: number): void {
    const firstBytes = this.#bytesInBlock(at, length);
    copyBytes(source, from, this.#blockAt(at), at % BLOCK_BYTES, firstBytes);
    if (firstBytes < length) copyBytes(source, from + firstBytes, this.#blockAt(at + firstBytes), 0, length - firstBytes);
  }

  #bytesInBlock(at: number, length: number): number {
    return Math.min(length, BLOCK_BYTES - (at % BLOCK_BYTES));
  }

  #blockAt(at: number): Buffer {
    return present(this.#blocks[Math.floor(at / BLOCK_BYTES)], 'a slot lies within its shelf');
  }
}

const shelves = Array.from({ length: BLOCK_BYTES / SIZE_STEP_BYTES }, (_, at) => new Shelf((at + 1) * SIZE_STEP_BYTES));

/** Clones, replies and the inverses of changes share values. Only the garbage collector knows when the last of them is done. */
const owners = new FinalizationRegistry<Slot>((slot) => slot.shelf?.remove(slot));

/** The slot is emptied once its owner is garbage. */
export function slotFor(owner: object): Slot {
  const slot = new Slot();
  owners.register(owner, slot);
  return slot;
}

/** @param bytes from 1 to BLOCK_BYTES of them */
export function shelve(slot: Slot, bytes: Buffer): void {
  present(shelves[Math.ceil(bytes.length / SIZE_STEP_BYTES) - 1], 'it is no longer than a block').add(slot, bytes, bytes.length);
}

/** The memory of all shelves of this process. */
export function shelvedBytes(): number {
  return shelves.reduce((sum, { bytes }) => sum + bytes, 0);
}
