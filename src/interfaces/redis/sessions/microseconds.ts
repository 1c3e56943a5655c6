/**
 * Log time in microseconds, for TIME (rule S13). Log time counts milliseconds; the monotonic clock provides the microseconds.
 * Each call returns a later time than the one before, because programs generate ids from it.
 */
export class Microseconds {
  /** The difference between log time and the monotonic clock. */
  #offsetMs = 0;
  #latest = 0;

  /** @param timeMs log time, in whole milliseconds */
  next(timeMs: number, monotonicMs: number): number {
    const shownMs = monotonicMs + this.#offsetMs;
    if (shownMs < timeMs || shownMs >= timeMs + 1) this.#offsetMs = timeMs - monotonicMs;
    this.#latest = Math.max(this.#latest + 1, Math.floor((monotonicMs + this.#offsetMs) * 1000));
    return this.#latest;
  }
}
