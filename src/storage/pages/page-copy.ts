/** Reads the pages of a checkpoint for another member, and checks them there in the order of the file (rule S40). */
import { EXTENT_PAGES } from './allocator.ts';
import type { Bitmap } from './bitmap.ts';
import { DIRTY, NO_FRAME, Page } from './frames.ts';
import { damageOf, isBare, NO_PAGE, PAGE_BYTES, seal, stampOf } from './layout.ts';
import type { Reference } from './layout.ts';
import type { PageStore } from './page-store.ts';
import { forEachReference } from './references.ts';

export const EXTENT_BYTES = EXTENT_PAGES * PAGE_BYTES;

/** The numbers in each extent that has any, in ascending order. A network disk reads or writes an extent in one operation. */
export function* extentsIn(used: Bitmap): Generator<readonly number[], void, undefined> {
  for (let first = 0, { end } = used; first < end; first += EXTENT_PAGES) {
    if (used.wordAt(first / 32) === 0 && used.wordAt(first / 32 + 1) === 0) continue;
    const numbers: number[] = [];
    for (let number = first; number < first + EXTENT_PAGES; number += 1) if (used.has(number)) numbers.push(number);
    yield numbers;
  }
}

/**
 * Returns these pages of one extent without gaps, in a part of `memory`. A pin must keep them from changing. It leaves the cache as it is.
 *
 * @throws if the disk fails
 */
export async function readExtent({ cache, background }: PageStore, numbers: readonly number[], memory: Buffer): Promise<Buffer> {
  const { frames } = cache;
  // A page may be written and evicted during the read, so the changed ones are taken first.
  const unwritten = new Map<number, Buffer>();
  for (const number of numbers) {
    const frame = frames.find(number);
    if (frame === NO_FRAME || ((frames.flagsOf(frame) & DIRTY) === 0 && !cache.writing.has(number))) continue;
    const page = Buffer.from(frames.bytesOf(frame));
    seal(page, number, frames.stampOf(frame));
    unwritten.set(number, page);
  }
  const [first = NO_PAGE, last = NO_PAGE] = [numbers[0], numbers.at(-1)];
  if (unwritten.size < numbers.length) await background.readInto(first, memory.subarray(0, (last - first + 1) * PAGE_BYTES));
  for (const [at, number] of numbers.entries()) {
    const [page, from] = [unwritten.get(number), (number - first) * PAGE_BYTES];
    if (page) memory.set(page, at * PAGE_BYTES);
    else if (from > at * PAGE_BYTES) memory.copyWithin(at * PAGE_BYTES, from, from + PAGE_BYTES);
  }
  return memory.subarray(0, numbers.length * PAGE_BYTES);
}

/**
 * Finds lost writes without a walk. Each page is reachable in exactly one way, so the numbers and stamps of all pages are those of all
 * references. It adds a hash of each reference, and subtracts one for each page. That takes no memory, and works in any order.
 */
export class StampBalance {
  #low = 0;
  #high = 0;
  readonly #view = Page.withMemory();

  /** @param roots all references that aren't in a page */
  constructor(roots: Iterable<Reference>) {
    for (const { number, stamp } of roots) if (number !== NO_PAGE) this.#count(number, stamp, 1);
  }

  /** After the last page: whether each one has the stamp that its reference expects, and none is missing or unreachable. */
  get isEven(): boolean {
    return this.#low === 0 && this.#high === 0;
  }

  /** Returns what is wrong with the page itself; null if nothing. */
  add(page: Buffer, number: number): string | null {
    const stamp = stampOf(page);
    const damage = damageOf(page, number, stamp);
    if (damage !== null) return damage;
    this.#count(number, stamp, -1);
    if (isBare(stamp)) return null;
    this.#view.bytes.set(page);
    forEachReference(this.#view, (below, expected) => this.#count(below, expected, 1));
    return null;
  }

  #count(number: number, stamp: number, sign: 1 | -1): void {
    const [low, high] = [stamp >>> 0, Math.floor(stamp / 2 ** 32)];
    this.#low = (this.#low + sign * mix(mix(mix(number) ^ high) ^ low)) | 0;
    this.#high = (this.#high + sign * mix(mix(mix(~low) ^ high) ^ number)) | 0;
  }
}

/** The finalizer of MurmurHash3. */
function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}
