/** Keeps the lowest of the pairs of numbers that it is offered, in fixed memory. It is a max-heap, so no call takes long. */
import type { Steps } from './bolt-file.ts';

export type Pair = readonly [number, number];

export function isBefore(left: Pair, right: Pair): boolean {
  return left[0] < right[0] || (left[0] === right[0] && left[1] < right[1]);
}

export class LowestPairs {
  readonly #numbers: Float64Array;
  #size = 0;

  constructor(countMax: number) {
    this.#numbers = new Float64Array(2 * countMax);
  }

  get isFull(): boolean {
    return 2 * this.#size === this.#numbers.length;
  }

  offer(pair: Pair): void {
    if (this.isFull) {
      if (isBefore(pair, this.#at(0))) this.#sink(pair);
      return;
    }
    let at = this.#size++;
    for (; at > 0 && isBefore(this.#at((at - 1) >> 1), pair); at = (at - 1) >> 1) this.#set(at, this.#at((at - 1) >> 1));
    this.#set(at, pair);
  }

  /** Removes all pairs, and yields them in ascending order. */
  *drain(): Steps<Pair> {
    const count = this.#size;
    while (this.#size > 0) {
      const highest = this.#at(0);
      this.#size -= 1;
      this.#sink(this.#at(this.#size));
      this.#set(this.#size, highest);
      if (this.#size % 64 === 0) yield null;
    }
    for (let at = 0; at < count; at += 1) yield this.#at(at);
  }

  /** Replaces the highest pair. */
  #sink(pair: Pair): void {
    let at = 0;
    for (let child = 1; child < this.#size; child = 2 * at + 1) {
      if (child + 1 < this.#size && isBefore(this.#at(child), this.#at(child + 1))) child += 1;
      if (!isBefore(pair, this.#at(child))) break;
      this.#set(at, this.#at(child));
      at = child;
    }
    this.#set(at, pair);
  }

  #at(at: number): Pair {
    return [this.#numbers[2 * at] ?? 0, this.#numbers[2 * at + 1] ?? 0];
  }

  #set(at: number, pair: Pair): void {
    this.#numbers[2 * at] = pair[0];
    this.#numbers[2 * at + 1] = pair[1];
  }
}
