/** How often something happened, and how long it took altogether. The ratio is the mean. */
export class Durations {
  #count = 0;
  #totalMs = 0;

  get count(): number {
    return this.#count;
  }

  get totalMs(): number {
    return this.#totalMs;
  }

  add(durationMs: number): void {
    this.#count += 1;
    this.#totalMs += durationMs;
  }
}
