/**
 * Limits the length of a reply. All members must count the same way, because a write whose reply would be too long is rejected.
 */
import { REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from './limits.ts';

export class ReplyBudget {
  #left: number;
  #wasExceeded = false;

  constructor(bytesMax = REPLY_BYTES_MAX) {
    this.#left = bytesMax;
  }

  /** @returns false if a key or value of this length exceeds the limit; it then doesn't count */
  spend(bytes: number): boolean {
    const cost = bytes + REPLY_BYTES_OVERHEAD;
    const fits = cost <= this.#left;
    if (fits) this.#left -= cost;
    else this.#wasExceeded = true;
    return fits;
  }

  reset(): void {
    this.#left = REPLY_BYTES_MAX;
    this.#wasExceeded = false;
  }

  /** For the next call of a script. A reply that is too long costs the script no steps, so it must not be able to repeat one. */
  renew(): void {
    if (!this.#wasExceeded) this.reset();
  }
}
