/** Counts the steps of a scan. Only entries of format 2 limit them. */
import { KEY_STEPS, SKIPPED_BYTES, SKIPPED_KEY_STEPS } from '../limits.ts';

export class ScanBudget {
  readonly #stepsMax: number;
  readonly #skippedKeySteps: number;
  #steps = 0;

  constructor(stepsMax = Infinity, skippedKeySteps = SKIPPED_KEY_STEPS) {
    this.#skippedKeySteps = skippedKeySteps;
    this.#stepsMax = stepsMax;
  }

  get steps(): number {
    return this.#steps;
  }

  /** False once the limit is exceeded. The results so far must then be discarded. */
  get canContinue(): boolean {
    return this.#steps <= this.#stepsMax;
  }

  /** Counts a key that differs from a prefix after `commonBytes`. */
  skip(commonBytes: number): boolean {
    this.#steps += this.#skippedKeySteps * (1 + Math.floor(commonBytes / SKIPPED_BYTES));
    return this.canContinue;
  }

  /** @param bytes length of the key or pattern */
  step(bytes: number): boolean {
    this.#steps += KEY_STEPS + bytes;
    return this.canContinue;
  }
}
