/**
 * Forks for long replies. A reply can be dropped at many places on its way to a connection, so its fork ends by itself unless a connection
 * has taken it over (rule S30).
 */
import type { ReplyHold } from '../../base/reply.ts';
import { LAZY_PIECE_BYTES } from '../../base/reply-size.ts';
import { readPatiently } from './attempts.ts';
import type { Pages } from './pages.ts';

/** Longer than any reply waits for its commit, or for the replies before it. */
export const UNCLAIMED_SECONDS_MAX = 60;
/** The same while their pages are needed for writes. */
export const UNCLAIMED_SECONDS_MIN = 2;

/** A piece may leave out a part of each element, such as its score. */
const PREPARED_BYTES = 2 * LAZY_PIECE_BYTES;

export class Leases {
  /** With the second in which each began. */
  readonly #unclaimed = new Map<Pages, number>();
  #second = 0;

  /** @param fork it belongs to the result from now on */
  add(fork: Pages): ReplyHold {
    this.#unclaimed.set(fork, this.#second);
    let readNext: ((bytes: number) => void) | null = null;
    fork.onWalk = (next) => (readNext = next);
    return {
      prepare: async () => {
        if (!fork.isCached) await readPatiently(fork.store, () => readNext?.(PREPARED_BYTES), true);
        return true;
      },
      claim: () => void this.#unclaimed.delete(fork),
      release: () => this.#end(fork),
    };
  }

  /** Call this once a second. */
  expire(): void {
    this.#second += 1;
    this.endUnclaimed(UNCLAIMED_SECONDS_MAX);
  }

  endUnclaimed(secondsMax: number): void {
    for (const [fork, second] of this.#unclaimed) {
      if (this.#second - second <= secondsMax) return;
      this.#end(fork);
    }
  }

  #end(fork: Pages): void {
    this.#unclaimed.delete(fork);
    fork.end();
  }
}
