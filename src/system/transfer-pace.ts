/**
 * Disconnects a client that sends or receives too slowly, because each request occupies one of a limited number of slots. A request has a
 * budget of time: waiting for the client uses it up, and every transferred byte adds to it. Time spent on the server doesn't count.
 */
import type { Clock } from '../base/clock.ts';

export const TRANSFER_BYTES_PER_SECOND_MIN = 4096;
/** The budget is capped at this multiple of the grace period, so that a fast start doesn't allow hours of slow transfer. */
const GRACES_MAX = 4;

export class TransferPace {
  readonly #clock: Clock;
  readonly #disconnect: () => void;
  readonly #budgetMsMax: number;
  #budgetMs: number;

  /** @param graceMs the initial budget */
  constructor(clock: Clock, graceMs: number, disconnect: () => void) {
    [this.#clock, this.#disconnect] = [clock, disconnect];
    [this.#budgetMs, this.#budgetMsMax] = [graceMs, GRACES_MAX * graceMs];
  }

  /** `transfer` must settle once the client is disconnected. */
  async wait<Value>(transfer: Promise<Value>): Promise<Value> {
    const startedMs = this.#clock.monotonicMs();
    const cancel = this.#clock.schedule(Math.max(0, this.#budgetMs), this.#disconnect);
    try {
      return await transfer;
    } finally {
      cancel();
      this.#budgetMs -= this.#clock.monotonicMs() - startedMs;
    }
  }

  count(bytes: number): void {
    this.#budgetMs = Math.min(this.#budgetMsMax, this.#budgetMs + (1000 * bytes) / TRANSFER_BYTES_PER_SECOND_MIN);
  }
}
