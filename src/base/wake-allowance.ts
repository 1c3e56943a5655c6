/**
 * One write can wake thousands of blocked clients, each with a long reply. They are served at a pace at which the replies leave again, so
 * that those are never in memory all at once (rule S17).
 */
const WAKE_PERIOD_MS = 50;
const BYTES_PER_PERIOD = 4 * 1024 * 1024;

export class WakeAllowance {
  #periodStartMs = -Infinity;
  #spentBytes = 0;

  /** When more replies are allowed; null if they are now. */
  blockedUntilMs(nowMs: number): number | null {
    if (nowMs >= this.#periodStartMs + WAKE_PERIOD_MS || nowMs < this.#periodStartMs) {
      this.#periodStartMs = nowMs;
      this.#spentBytes = 0;
    }
    return this.#spentBytes < BYTES_PER_PERIOD ? null : this.#periodStartMs + WAKE_PERIOD_MS;
  }

  spend(bytes: number): void {
    this.#spentBytes += bytes;
  }
}
