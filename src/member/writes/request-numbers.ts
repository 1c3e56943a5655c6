/**
 * Numbers of requests to the core and to other members. They are never reused (trap: reuse of a ReadIndex id), not even after a
 * restart: otherwise, a leader's answer to the previous process could be mistaken for an answer to this one. So each process
 * starts at a random number.
 */
import type { Random } from '../../base/random.ts';

/** Distance between the first numbers of two processes, unless they draw the same 32 bits. */
const SPACING = 2 ** 20;

export class RequestNumbers {
  #last: number;

  constructor(random: Random) {
    this.#last = random.uint32() * SPACING;
  }

  next(): number {
    this.#last += 1;
    return this.#last;
  }
}
