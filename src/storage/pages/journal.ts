/** What happens to shadowed pages since a savepoint, until that is committed or undone (docs/how-it-works/pages.md#undo). */

/** A page is new. */
export const CREATED = 0;
/** A page has been replaced or removed. The pages that it refers to are not affected. */
export const REPLACED = 1;
/** A page is no longer needed, nor is any that it refers to. */
export const DETACHED = 2;

const NUMBERS_PER_STEP = 3;
const NO_STEPS = new Float64Array(0);
const KEPT_STEPS_MAX = 4096;

export class Journal {
  /** A position to which the pages can go back. */
  length = 0;
  #steps = NO_STEPS;

  get memoryBytes(): number {
    return this.length * NUMBERS_PER_STEP * Float64Array.BYTES_PER_ELEMENT;
  }

  add(kind: number, number: number, stamp: number): void {
    const at = this.length * NUMBERS_PER_STEP;
    if (at === this.#steps.length) {
      const grown = new Float64Array(Math.max(16 * NUMBERS_PER_STEP, 2 * at));
      grown.set(this.#steps);
      this.#steps = grown;
    }
    this.#steps[at] = kind;
    this.#steps[at + 1] = number;
    this.#steps[at + 2] = stamp;
    this.length += 1;
  }

  forEach(position: number, visit: (kind: number, number: number, stamp: number) => void): void {
    const steps = this.#steps;
    for (let at = position * NUMBERS_PER_STEP; at < this.length * NUMBERS_PER_STEP; at += NUMBERS_PER_STEP)
      visit(steps[at] ?? 0, steps[at + 1] ?? 0, steps[at + 2] ?? 0);
  }

  truncate(position: number): void {
    this.length = position;
    if (position === 0 && this.#steps.length > KEPT_STEPS_MAX * NUMBERS_PER_STEP) this.#steps = NO_STEPS;
  }
}
