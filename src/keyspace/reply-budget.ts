/**
 * Limits the length of a reply. All members must count the same way, because a write whose reply would be too long is rejected.
 */
import { REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from './limits.ts';

export class ReplyBudget {
  #left: number;
  #elementsLeft = Infinity;
  #wasExceeded = false;

  constructor(bytesMax = REPLY_BYTES_MAX) {
    this.#left = bytesMax;
  }

  /** @returns false if a key or value of this length exceeds the limit; it then doesn't count */
  spend(bytes: number, elements: number): boolean {
    const cost = bytes + elements * REPLY_BYTES_OVERHEAD;
    if (cost > this.#left || this.#elementsLeft < elements) {
      this.#wasExceeded = true;
      return false;
    }
    this.#left -= cost;
    this.#elementsLeft -= elements;
    return true;
  }

  reset(elementsMax: number): void {
    this.#elementsLeft = elementsMax;
    this.#left = REPLY_BYTES_MAX;
    this.#wasExceeded = false;
  }

  /** For the next call of a script. A reply that is too long costs the script no steps, so it must not be able to repeat one. */
  renew(elementsMax = Infinity): void {
    if (!this.#wasExceeded) this.reset(elementsMax);
  }
}
