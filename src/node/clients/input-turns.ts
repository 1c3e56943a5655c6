/** Shares the time for parsing input among all clients, so that neither one long pipeline nor many connections can pause the member. */
import type { Clock } from '../../shared/clock.ts';
import { INPUT_MS_BETWEEN_PAUSES } from '../limits.ts';

export class InputTurns {
  readonly #clock: Clock;
  /** Time spent on input since the last pause. */
  #spentMs = 0;
  #waiting: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `parse` now, or in a later turn of the event loop if the time is used up. The calls keep their order. */
  run(parse: () => void): void {
    if (this.isSpent) this.#waiting.push(parse);
    else this.#measure(parse);
  }

  get isSpent(): boolean {
    return this.#spentMs >= INPUT_MS_BETWEEN_PAUSES;
  }

  #measure(parse: () => void): void {
    const startedMs = this.#clock.monotonicMs();
    parse();
    this.#spentMs += this.#clock.monotonicMs() - startedMs;
    if (this.isSpent) this.#clock.schedule(0, () => this.#continue());
  }

  #continue(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#spentMs = 0;
    for (const parse of waiting) this.run(parse);
  }
}
