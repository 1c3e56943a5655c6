/** Shares the time for parsing input among all clients, so that neither one long pipeline nor many connections can pause the member. */
import type { Clock } from '../../../base/clock.ts';
import { INPUT_MS_BETWEEN_PAUSES } from '../../../member/settings/limits.ts';

export class InputTurns {
  readonly #clock: Clock;
  /** Time spent on input since the last pause. */
  #spentMs = 0;
  #waiting: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `task` now, or in a later turn of the event loop if the time is used up. The calls keep their order. */
  run(task: () => void): void {
    if (this.isSpent) this.#waiting.push(task);
    else this.#measure(task);
  }

  get isSpent(): boolean {
    return this.#spentMs >= INPUT_MS_BETWEEN_PAUSES;
  }

  #measure(task: () => void): void {
    const startedMs = this.#clock.monotonicMs();
    task();
    this.#spentMs += this.#clock.monotonicMs() - startedMs;
    if (this.isSpent) this.#clock.schedule(0, () => this.#continue());
  }

  #continue(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#spentMs = 0;
    for (const task of waiting) this.run(task);
  }
}
