/** For commands that look at many elements and keep a few. They need memory only for those that they keep (rule S17). */
import { copyBytes } from '../../../base/bytes.ts';
import type { Budget } from '../../../storage/keyspace/budgets/budget.ts';

/** Most commands keep so few elements that copying them isn't worth it. */
const UNCOPIED_MAX = 128;
const BLOCK_BYTES = 64 * 1024;

/** A short element lies in Buffer's shared pool, where it would keep its skipped neighbours in memory. This copies it out of there. */
export class KeptBytes {
  #count = 0;
  #block: Buffer | null = null;
  #used = 0;

  keep(bytes: Buffer): Buffer {
    const { length } = bytes;
    if ((this.#count += 1) <= UNCOPIED_MAX || length >= BLOCK_BYTES / 2) return bytes;
    if (!this.#block || this.#used + length > BLOCK_BYTES) [this.#block, this.#used] = [Buffer.allocUnsafeSlow(BLOCK_BYTES), 0];
    copyBytes(bytes, 0, this.#block, this.#used, length);
    return this.#block.subarray(this.#used, (this.#used += length));
  }
}

export interface Ordering<Item> {
  readonly compare: (left: Item, right: Item) => number;
  readonly bytesOf: (item: Item) => number;
  /** Returns the item with its buffers passed through `kept`. */
  readonly copy: (item: Item, kept: KeptBytes) => Item;
}

/** Finds the first items in some order. Equal items stay in the order in which they were added. */
export class FirstItems<Item> {
  readonly #count: number;
  readonly #ordering: Ordering<Item>;
  readonly #budget: Budget;
  readonly #itemsMax: number;
  readonly #bytesMax: number;
  #items: Item[] = [];
  #bytes = 0;
  #kept = new KeptBytes();
  /** Once there are enough items, a new one has to come before this one. */
  #last: Item | undefined;

  constructor(count: number, ordering: Ordering<Item>, budget: Budget) {
    this.#count = count;
    this.#ordering = ordering;
    this.#budget = budget;
    this.#itemsMax = budget.collectedItemsMax;
    this.#bytesMax = (budget.workingBytes ?? Infinity) / 2;
  }

  /** Returns false if the items that have to be kept exceed the memory. */
  add(item: Item): boolean {
    if (this.#count === 0 || (this.#last !== undefined && this.#ordering.compare(item, this.#last) >= 0)) return true;
    this.#push(item);
    const surplus = this.#items.length - this.#count;
    // Sorting takes too long to repeat it for just a few items.
    if (surplus > (this.#fits ? this.#count : this.#count / 8)) this.#dropSurplus();
    return this.#fits;
  }

  sorted(): readonly Item[] {
    if (!this.#budget.isFormat2) this.#budget.spendElements(2 * this.#items.length);
    return this.#items.sort(this.#ordering.compare).slice(0, this.#count);
  }

  get #fits(): boolean {
    return this.#items.length <= this.#itemsMax && this.#bytes <= this.#bytesMax;
  }

  #push(item: Item): void {
    this.#items.push(this.#ordering.copy(item, this.#kept));
    this.#bytes += this.#ordering.bytesOf(item);
  }

  #dropSurplus(): void {
    const first = this.sorted();
    [this.#items, this.#bytes, this.#kept] = [[], 0, new KeptBytes()];
    for (const item of first) this.#push(item);
    this.#last = this.#items.at(-1);
  }
}
