/**
 * Limits the length of a reply. All members must count the same way, because a write whose reply would be too long is rejected.
 */
import { REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD, SCRIPT_CALL_ELEMENTS_MAX } from './limits.ts';

export class ReplyBudget {
  #left: number;
  #elementsLeft: number;
  /** Since `reset`. */
  #spentElements = 0;
  #wasExceeded = false;

  constructor(bytesMax = REPLY_BYTES_MAX, elementsMax = Infinity) {
    this.#elementsLeft = elementsMax;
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
    this.#spentElements += elements;
    return true;
  }

  reset(elementsMax: number): void {
    this.#elementsLeft = elementsMax;
    this.#left = REPLY_BYTES_MAX;
    this.#wasExceeded = false;
    this.#spentElements = 0;
  }

  /** For the next call of a script. A reply that is too long costs the script no steps, so it must not be able to repeat one. */
  renew(elementsMax: number): void {
    if (this.#wasExceeded) return;
    this.#left = REPLY_BYTES_MAX;
    this.#elementsLeft = Math.min(elementsMax, SCRIPT_CALL_ELEMENTS_MAX - this.#spentElements);
  }
}
