/** A rate limit in bytes per second for background work, so that it never uses the whole disk or network bandwidth. */
import type { Clock } from '../base/clock.ts';

export class ByteRate {
  readonly #clock: Clock;
  readonly #bytesPerSecond: number;
  /** When the next bytes may be transferred. */
  #nextAtMs = 0;

  constructor(clock: Clock, bytesPerSecond: number) {
    this.#clock = clock;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Resolves when `bytes` more may be transferred. Unused bandwidth is not saved up, so there is no burst after a pause. */
  async take(bytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const startMs = Math.max(nowMs, this.#nextAtMs);
    this.#nextAtMs = startMs + (bytes * 1000) / this.#bytesPerSecond;
    if (startMs > nowMs) await new Promise<void>((resolve) => this.#clock.schedule(startMs - nowMs, resolve));
  }
}
