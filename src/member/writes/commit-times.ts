import type { Answer, CoreStatus, Entry } from '../../replication/consensus/core.ts';
import type { Clock } from '../../base/clock.ts';
import { Durations } from '../../base/durations.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** Measures how long the entries of this leader take until they are committed and applied. */
export class CommitTimes implements ReplicaComponent {
  readonly durations = new Durations();
  readonly #clock: Clock;
  /** In the order of their indexes. */
  #open: { readonly index: number; readonly proposedAtMs: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  answered(answer: Answer): void {
    if (answer.type === 'proposed') this.#open.push({ index: answer.index, proposedAtMs: this.#clock.monotonicMs() });
  }

  applied({ index }: Entry): void {
    while (this.#open[0] && this.#open[0].index <= index) {
      const proposed = this.#open.shift();
      if (proposed?.index === index) this.durations.add(this.#clock.monotonicMs() - proposed.proposedAtMs);
    }
  }

  settle({ role }: CoreStatus): void {
    if (role !== 'leader' && this.#open.length > 0) this.#open = [];
  }
}
