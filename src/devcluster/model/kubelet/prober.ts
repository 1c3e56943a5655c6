/** Runs one probe of a container repeatedly, and applies its success and failure thresholds. */
import type { Clock } from '../../../base/clock.ts';
import type { Probe } from '../kinds.ts';
import type { ProbeOutcome, RunningContainer } from './runtime.ts';

export interface ProberOptions {
  readonly clock: Clock;
  readonly probe: Probe;
  readonly container: RunningContainer;
  /** Called when the state changes, that is, after as many identical outcomes in a row as the threshold requires. */
  readonly onStateChange: (verdict: boolean, message: string) => void;
}

export class Prober {
  readonly #options: ProberOptions;
  #state: boolean | null = null;
  #streak = { ok: true, count: 0 };
  #cancel: (() => void) | null = null;
  #stopped = false;
  #attempt = 0;

  constructor(options: ProberOptions) {
    this.#options = options;
    this.#wait((options.probe.initialDelaySeconds ?? 0) * 1_000);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
    this.#cancel = null;
  }

  #wait(delayMs: number): void {
    this.#cancel = this.#options.clock.schedule(delayMs, () => {
      this.#cancel = null;
      this.#run();
    });
  }

  #run(): void {
    const { clock, probe, container } = this.#options;
    const attempt = (this.#attempt += 1);
    const timeout = clock.schedule(probe.timeoutSeconds * 1_000, () =>
      this.#take(attempt, { ok: false, message: 'context deadline exceeded' }),
    );
    container.probe(probe, (outcome) => {
      timeout();
      this.#take(attempt, outcome);
    });
  }

  /** Each attempt has only one outcome: the result of the probe or its timeout, whichever comes first. */
  #take(attempt: number, outcome: ProbeOutcome): void {
    if (this.#stopped || attempt !== this.#attempt || this.#cancel !== null) return;
    const { probe } = this.#options;
    this.#streak = { ok: outcome.ok, count: this.#streak.ok === outcome.ok ? this.#streak.count + 1 : 1 };
    const needed = outcome.ok ? probe.successThreshold : probe.failureThreshold;
    this.#wait(probe.periodSeconds * 1_000);
    if (this.#streak.count < needed || this.#state === outcome.ok) return;
    this.#state = outcome.ok;
    this.#options.onStateChange(outcome.ok, outcome.ok ? '' : outcome.message);
  }
}
