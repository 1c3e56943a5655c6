const BLOCK_BYTES = 4096;

/** The blocks of a simulated file that were never written. They take no space. */
export class Holes {
  readonly #blocks: Set<number>;

  constructor(original?: Holes) {
    this.#blocks = new Set(original ? original.#blocks : []);
  }

  get bytes(): number {
    return this.#blocks.size * BLOCK_BYTES;
  }

  /** The space that a write from `start` to before `end` needs. */
  neededBytes(fileBytes: number, start: number, end: number): number {
    const filled = this.#touched(start, end).length - skipped(fileBytes, start).length;
    return Math.max(0, end - fileBytes) + filled * BLOCK_BYTES;
  }

  /** @param fileBytes the length before the write */
  write(fileBytes: number, start: number, end: number): void {
    for (const block of skipped(fileBytes, start)) this.#blocks.add(block);
    for (const block of this.#touched(start, end)) this.#blocks.delete(block);
  }

  truncate(fileBytes: number): void {
    for (const block of this.#blocks) if ((block + 1) * BLOCK_BYTES > fileBytes) this.#blocks.delete(block);
  }

  #touched(start: number, end: number): readonly number[] {
    if (this.#blocks.size === 0) return [];
    return range(Math.floor(start / BLOCK_BYTES), Math.ceil(end / BLOCK_BYTES)).filter((block) => this.#blocks.has(block));
  }
}

function skipped(fileBytes: number, start: number): readonly number[] {
  return range(Math.ceil(fileBytes / BLOCK_BYTES), Math.floor(start / BLOCK_BYTES));
}

function range(first: number, end: number): readonly number[] {
  return end > first ? Array.from({ length: end - first }, (_, at) => first + at) : [];
}
