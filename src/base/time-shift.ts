/** How stored times change when log time is set back (rule S13). All are in milliseconds since the Unix epoch. */
export class TimeShift {
  readonly toMs: number;
  readonly #fromMs: number;
  readonly #caughtUpMs: number;

  /** @param caughtUpMs when the clocks would have caught up with log time */
  constructor(fromMs: number, toMs: number, caughtUpMs: number) {
    this.toMs = toMs;
    this.#fromMs = fromMs;
    this.#caughtUpMs = caughtUpMs;
  }

  /**
   * A deadline keeps its remaining time. One after `caughtUpMs` stays, because the leader has accepted absolute times from there on, and
   * those must not be reached early.
   */
  deadline(deadlineMs: number): number {
    return deadlineMs >= this.#caughtUpMs ? deadlineMs : Math.max(0, deadlineMs - this.#fromMs) + this.toMs;
  }

  /** An event that would be in the future has just happened. */
  event(timeMs: number): number {
    return Math.min(timeMs, this.toMs);
  }
}
