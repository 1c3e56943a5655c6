/**
 * Keeps a plain PUBLISH from overtaking the messages of earlier transactions and scripts, which this member only delivers when it applies
 * their entry. Calls wait in order. A member that is far behind delivers them at once, because publishers wait for every member.
 */

/** The leader announces such entries at once, so a member that keeps up applies them much sooner. */
export const CALL_HOLD_MS_MAX = 100;
const HELD_BYTES_MAX = 16 * 1024 * 1024;

interface Held {
  readonly afterIndex: number;
  readonly sinceMs: number;
  readonly bytes: number;
  readonly run: () => void;
}

export class HeldCalls {
  /** The newest entry that has published something, as far as this member knows. */
  publishedIndex = 0;
  #held: Held[] = [];
  #bytes = 0;
  /** While this member is far behind: an entry that shows whether it still is, by how long it takes to be applied. */
  #behind: { readonly index: number; readonly sinceMs: number } | null = null;

  /** `run` is called by `release`, once the entry at `publishedIndex` is applied. */
  add(bytes: number, nowMs: number, run: () => void): void {
    this.#held.push({ afterIndex: this.publishedIndex, sinceMs: nowMs, bytes, run });
    this.#bytes += bytes;
  }

  release(appliedIndex: number, nowMs: number): void {
    // Under steady load, even a member that keeps up may never have applied the newest entry.
    if (this.#behind && appliedIndex >= this.#behind.index) {
      const keepsUp = appliedIndex >= this.publishedIndex || nowMs - this.#behind.sinceMs < CALL_HOLD_MS_MAX;
      this.#behind = keepsUp ? null : { index: this.publishedIndex, sinceMs: nowMs };
    }
    if (this.#held.length === 0) return;
    const first = this.#held.findIndex(({ afterIndex }) => afterIndex > appliedIndex);
    const sinceMs = this.#held[first]?.sinceMs;
    if (sinceMs !== undefined && (nowMs - sinceMs >= CALL_HOLD_MS_MAX || this.#bytes > HELD_BYTES_MAX))
      this.#behind ??= { index: this.publishedIndex, sinceMs: nowMs };
    for (const { bytes, run } of this.#held.splice(0, first === -1 || this.#behind ? this.#held.length : first)) {
      this.#bytes -= bytes;
      run();
    }
  }
}
