/** Hands out the lowest free page number, so that new pages lie side by side where they can, and the end of the file empties. */
import { assert } from '../base/assert.ts';
import { Bitmap, lowestBit } from './bitmap.ts';
import { NO_PAGE } from './layout.ts';

const FULL_WORD = 0xffff_ffff;
/** With three levels, a word at the top stands for 128 MiB. */
const LEVELS = 3;

export class Allocator {
  /** The first level has the numbers in use. Each further one has the full words of the one below. */
  readonly #levels = Array.from({ length: LEVELS }, () => new Bitmap());
  /** All words of the top level before this one are full. */
  #firstOpen = 0;

  constructor() {
    this.take(NO_PAGE);
  }

  get count(): number {
    return this.#level(0).count - 1;
  }

  /** One more than the highest number in use. */
  get end(): number {
    return this.#level(0).end;
  }

  has(number: number): boolean {
    return this.#level(0).has(number);
  }

  allocate(): number {
    const top = this.#level(LEVELS - 1);
    while (top.wordAt(this.#firstOpen) === FULL_WORD) this.#firstOpen += 1;
    let number = this.#firstOpen;
    for (let level = LEVELS - 1; level >= 0; level -= 1) number = 32 * number + lowestBit(~this.#level(level).wordAt(number));
    this.take(number);
    return number;
  }

  take(number: number): void {
    assert(this.#level(0).add(number), 'a page has one owner');
    for (let level = 1, at = number >>> 5; level < LEVELS; level += 1, at >>>= 5) {
      if (this.#level(level - 1).wordAt(at) !== FULL_WORD) return;
      this.#level(level).add(at);
    }
  }

  free(number: number): void {
    assert(number !== NO_PAGE && this.#level(0).delete(number), 'a page is freed once');
    for (let level = 1; level < LEVELS; level += 1) this.#level(level).delete(number >>> (5 * level));
    this.#firstOpen = Math.min(this.#firstOpen, number >>> (5 * LEVELS));
  }

  #level(at: number): Bitmap {
    return this.#levels[at] as Bitmap;
  }
}
