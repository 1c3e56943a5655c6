/** A `Clock` on virtual time, for the simulation or for one process. A process's timers end with it, and wait while it is suspended. */
import type { Clock } from '../../src/base/clock.ts';
import { EPOCH_MS } from '../simulation/machine-clock.ts';
import type { Scheduler } from '../simulation/scheduler.ts';

export class SimulatedClock implements Clock {
  readonly #scheduler: Scheduler;
  readonly #deliver: (act: () => void) => void;

  /** @param deliver runs due timers. It drops them if their process is dead, and delays them if it is suspended. */
  constructor(scheduler: Scheduler, deliver: (act: () => void) => void = (act) => act()) {
    this.#scheduler = scheduler;
    this.#deliver = deliver;
  }

  monotonicMs(): number {
    return this.#scheduler.nowMs;
  }

  wallMs(): number {
    return Math.floor(EPOCH_MS + this.#scheduler.nowMs);
  }

  schedule(delayMs: number, callback: () => void): () => void {
    let isCancelled = false;
    const cancel = this.#scheduler.after(delayMs, () =>
      this.#deliver(() => {
        if (!isCancelled) callback();
      }),
    );
    return () => {
      isCancelled = true;
      cancel();
    };
  }
}
