/** Limits the length of a reply. */
import { COPIED_PART_BYTES_MAX, REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from './limits.ts';

export class ReplyBudget {
  /** Since `reset`. */
  spentElements = 0;
  #left = REPLY_BYTES_MAX;
  #sharedLeft = 0;
  #elementsLeft = Infinity;
  #wasExceeded = false;

  /** @returns false if a key or value of this length exceeds the limit; it then doesn't count */
  spend(bytes: number, elements: number): boolean {
    const isShared = bytes > COPIED_PART_BYTES_MAX && bytes <= this.#sharedLeft;
    const cost = (isShared ? 0 : bytes) + elements * REPLY_BYTES_OVERHEAD;
    if (cost > this.#left || this.#elementsLeft < elements) {
      this.#wasExceeded = true;
      return false;
    }
    if (isShared) this.#sharedLeft -= bytes;
    this.#left -= cost;
    this.#elementsLeft -= elements;
    this.spentElements += elements;
    return true;
  }

  /** @param sharedBytesMax further room for long values, which a reply doesn't copy */
  reset(elementsMax: number, bytesMax = REPLY_BYTES_MAX, sharedBytesMax = 0): void {
    this.#elementsLeft = elementsMax;
    this.#left = bytesMax;
    this.#sharedLeft = sharedBytesMax;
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
