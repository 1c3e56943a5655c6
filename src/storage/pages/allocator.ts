/**
 * Hands out page numbers. It fills one free extent after the other, because a network disk takes a whole extent in one operation. If none
 * is free, it takes the lowest free number, so the file only grows when it is full.
 */
import { assert } from '../../base/assert.ts';
import { Bitmap, bitsIn, CHUNK_WORDS, lowestBit } from './bitmap.ts';
import { NO_PAGE } from './layout.ts';

/** 256 KiB, and two words of a bitmap. */
export const EXTENT_PAGES = 64;

const FULL_WORD = 0xffff_ffff;
/** With three levels, a word at the top stands for 128 MiB of pages. */
const LEVELS = 3;

/** A set of numbers that quickly finds the lowest one that it lacks. */
class Taken {
  readonly numbers = new Bitmap();
  /** Each level after the first has the full words of the one below. */
  readonly #levels = [this.numbers, ...Array.from({ length: LEVELS - 1 }, () => new Bitmap())];
  /** All words of the top level before this one are full. */
  #firstOpen = 0;

  get lowestFree(): number {
    const top = this.#level(LEVELS - 1);
    while (top.wordAt(this.#firstOpen) === FULL_WORD) this.#firstOpen += 1;
    let number = this.#firstOpen;
    for (let level = LEVELS - 1; level >= 0; level -= 1) number = 32 * number + lowestBit(~this.#level(level).wordAt(number));
    return number;
  }

  /** False if it was there already. */
  add(number: number): boolean {
    if (!this.numbers.add(number)) return false;
    for (let level = 1, at = number >>> 5; level < LEVELS; level += 1, at >>>= 5) {
      if (this.#level(level - 1).wordAt(at) !== FULL_WORD) break;
      this.#level(level).add(at);
    }
    return true;
  }

  /** False if it wasn't there. */
  delete(number: number): boolean {
    for (let level = 1; level < LEVELS; level += 1) this.#level(level).delete(number >>> (5 * level));
    this.#firstOpen = Math.min(this.#firstOpen, number >>> (5 * LEVELS));
    return this.numbers.delete(number);
  }

  #level(at: number): Bitmap {
    return this.#levels[at] as Bitmap;
  }
}

export class Allocator {
  /** Free extents are only used below this number, which the volume must have room for. */
  extentsEnd = 0;
  readonly #pages = new Taken();
  /** Those with any page in use. */
  readonly #extents = new Taken();
  /** The one that is being filled. */
  #extent = 0;

  constructor() {
    this.take(NO_PAGE);
  }

  get count(): number {
    return this.#pages.numbers.count - 1;
  }

  /** One more than the highest number in use. */
  get end(): number {
    return this.#pages.numbers.end;
  }

  get lowestFree(): number {
    return this.#pages.lowestFree;
  }

  has(number: number): boolean {
    return this.#pages.numbers.has(number);
  }

  /** Whether the page is one of a few that keep an extent from being free, and a new page would go to a better place. */
  isStray(number: number): boolean {
    const extent = extentOf(number);
    return extent !== this.#extent && this.#countIn(extent) <= EXTENT_PAGES / 4 && this.#mayFill(this.#extents.lowestFree);
  }

  allocate(): number {
    if (!this.#mayFill(this.#extent)) this.#extent = this.#extents.lowestFree;
    const number = this.#mayFill(this.#extent) ? this.#firstFreeIn(this.#extent) : this.lowestFree;
    this.take(number);
    return number;
  }

  take(number: number): void {
    assert(this.#pages.add(number), 'a page has one owner');
    this.#extents.add(extentOf(number));
  }

  free(number: number): void {
    assert(number !== NO_PAGE && this.#pages.delete(number), 'a page is freed once');
    if (this.#countIn(extentOf(number)) === 0) this.#extents.delete(extentOf(number));
  }

  /** Like `take` or `free` for each page in one chunk of the bitmap, a word at a time. The last call for a word brings the summaries up to date. */
  changeChunk(change: 'take' | 'free', pages: Bitmap, start: number): void {
    const { numbers } = this.#pages;
    for (let at = start, { end } = pages; at < start + CHUNK_WORDS && 32 * at < end; at += 1) {
      const word = pages.wordAt(at);
      if (word === 0) continue;
      const [others, before] = [word & (word - 1), numbers.wordAt(at)];
      assert((before & others) === (change === 'take' ? 0 : others), 'a page has one owner');
      numbers.setWord(at, before ^ others);
      this[change](32 * at + lowestBit(word));
    }
  }

  #mayFill(extent: number): boolean {
    return (extent + 1) * EXTENT_PAGES <= this.extentsEnd && this.#countIn(extent) < EXTENT_PAGES;
  }

  #countIn(extent: number): number {
    const { numbers } = this.#pages;
    return bitsIn(numbers.wordAt(2 * extent)) + bitsIn(numbers.wordAt(2 * extent + 1));
  }

  #firstFreeIn(extent: number): number {
    const { numbers } = this.#pages;
    const at = numbers.wordAt(2 * extent) === FULL_WORD ? 2 * extent + 1 : 2 * extent;
    return 32 * at + lowestBit(~numbers.wordAt(at));
  }
}

function extentOf(number: number): number {
  return Math.floor(number / EXTENT_PAGES);
}
