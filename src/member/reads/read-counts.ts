/** How many reads of clients a member has taken, and how many of them needed no other member. */

const WINDOW_SECONDS = 60;

export class ReadCounts {
  all = 0;
  local = 0;
  readonly #samples: { readonly all: number; readonly local: number }[] = [{ all: 0, local: 0 }];

  onSecond(): void {
    if (this.#samples.push({ all: this.all, local: this.local }) > WINDOW_SECONDS) this.#samples.shift();
  }

  /** Those of the last minute. */
  get recent(): { readonly all: number; readonly local: number } {
    const [first = this] = this.#samples;
    return { all: this.all - first.all, local: this.local - first.local };
  }
}
