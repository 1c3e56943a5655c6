/** The window moves in steps of this share of its size. */
const STEP_SHARE = 1 / 16;

/**
 * Decides how many entries before a snapshot stay in memory: enough that a member that is slightly behind needs no snapshot, up
 * to a limit in bytes.
 */
/** Number of entries that may be applied while a snapshot is written. Sizes are remembered for this many additional entries. */
const LATER_ENTRIES_MAX = 50_000;

export class TrailingLog {
  readonly #entriesMax: number;
  readonly #bytesMax: number;
  #lastIndex = 0;
  /** Payload sizes of the entries up to `lastIndex`, in order. */
  #sizes: number[] = [];

  constructor(entriesMax: number, bytesMax: number) {
    this.#entriesMax = entriesMax;
    this.#bytesMax = bytesMax;
  }

  /**
   * Records an applied entry. After a gap (a restart or an installed snapshot), earlier sizes are unknown, and those entries are
   * not kept.
   */
  add(index: number, bytes: number): void {
    if (index !== this.#lastIndex + 1) this.#sizes = [];
    this.#lastIndex = index;
    this.#sizes.push(bytes);
    if (this.#sizes.length > this.#entriesMax + 2 * LATER_ENTRIES_MAX)
      this.#sizes = this.#sizes.slice(-(this.#entriesMax + LATER_ENTRIES_MAX));
  }

  /** The last index that may be dropped from memory when there is a snapshot at `snapshotIndex`. */
  through(snapshotIndex: number): number {
    let bytes = 0;
    let kept = 0;
    for (let back = this.#lastIndex - snapshotIndex; kept < this.#entriesMax; back += 1, kept += 1) {
      const size = this.#sizes.at(-1 - back);
      bytes += size ?? 0;
      if (size === undefined || bytes > this.#bytesMax) break;
    }
    return Math.max(0, snapshotIndex - kept);
  }
}

/** Finds the entries that are no longer among the newest ones, with a list that stays short however small the entries are. */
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
