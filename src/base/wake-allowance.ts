/**
 * One write can wake thousands of blocked clients, each with a long reply. They are served at the pace at which the replies leave again, so
 * that those are never in memory all at once (rule S17).
 */
const WAKE_PERIOD_MS = 50;
const BYTES_PER_PERIOD = 4 * 1024 * 1024;
/** While replies pile up, the pace is this much slower. It isn't zero: clients that don't read must not stop the queues of others. */
const CONGESTED_FACTOR = 64;

export class WakeAllowance {
  #periodStartMs = -Infinity;
  #spentBytes = 0;

  /** When to ask again; null if more replies are allowed now. */
  blockedUntilMs(nowMs: number, isCongested: boolean): number | null {
    const bytesMax = isCongested ? BYTES_PER_PERIOD / CONGESTED_FACTOR : BYTES_PER_PERIOD;
    const periods = nowMs < this.#periodStartMs ? Infinity : Math.floor((nowMs - this.#periodStartMs) / WAKE_PERIOD_MS);
    if (periods > 0) {
      this.#periodStartMs = nowMs;
      this.#spentBytes = Math.max(0, this.#spentBytes - periods * bytesMax);
    }
    return this.#spentBytes < bytesMax ? null : this.#periodStartMs + WAKE_PERIOD_MS;
  }

  spend(bytes: number): void {
    this.#spentBytes = Math.min(BYTES_PER_PERIOD, this.#spentBytes + bytes);
  }
}
