/** Limits the length of a reply. */
import { REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from '../limits.ts';

export class ReplyBudget {
  /** Since `reset`. */
  spentElements = 0;
  #left = REPLY_BYTES_MAX;
  #elementsLeft = Infinity;
  #wasExceeded = false;

  /** @returns false if a key or value of this length exceeds the limit; it then doesn't count */
  spend(bytes: number, elements: number): boolean {
    const cost = bytes + elements * REPLY_BYTES_OVERHEAD;
    if (cost > this.#left || this.#elementsLeft < elements) {
      this.#wasExceeded = true;
      return false;
    }
    this.#left -= cost;
    this.#elementsLeft -= elements;
    this.spentElements += elements;
    return true;
  }

  reset(elementsMax: number, bytesMax = REPLY_BYTES_MAX): void {
    this.#elementsLeft = elementsMax;
    this.#left = bytesMax;
    this.#wasExceeded = false;
    this.spentElements = 0;
  }

  /** For the next call of a script in format 2. A reply that is too long costs it no steps, so it must not be able to repeat one. */
  renew(elementsMax: number, totalElementsMax: number): void {
    if (this.#wasExceeded) return;
    this.#left = REPLY_BYTES_MAX;
    this.#elementsLeft = Math.min(elementsMax, totalElementsMax - this.spentElements);
  }
}
