/** Finds the entries that are no longer among the newest ones, with a list that stays short however small the entries are. */

/** The window moves in steps of this share of its size. */
const STEP_SHARE = 1 / 16;

export class LogWindow {
  /** The last index of each complete step, and the size of the step. */
  readonly #steps: { readonly index: number; readonly bytes: number }[] = [];
  #stepsBytes = 0;
  #openBytes = 0;

  /** Adds the next entry. Returns an index if the window has moved: the entries after it have at least `windowBytes`. */
  add(index: number, bytes: number, windowBytes: number): number | null {
    this.#openBytes += bytes;
    if (this.#openBytes < windowBytes * STEP_SHARE) return null;
    this.#steps.push({ index, bytes: this.#openBytes });
    this.#stepsBytes += this.#openBytes;
    this.#openBytes = 0;
    let through: number | null = null;
    for (let oldest = this.#steps[0]; oldest && this.#stepsBytes - oldest.bytes >= windowBytes; oldest = this.#steps[0]) {
      this.#steps.shift();
      this.#stepsBytes -= oldest.bytes;
      through = oldest.index;
    }
    return through;
  }
}
