/** What scripts cost. All numbers are the same on every member, although their caches of compiled scripts differ. */

/** Of the sources of the compiled scripts that a member keeps. Their code is about twenty times as large. */
export const CACHE_BYTES_MAX = 2 * 1024 * 1024;

/** The cost of a compiled script or a loaded library. */
export interface CodeCost {
  readonly key: string | object;
  /** Its share of the cache. */
  readonly bytes: number;
  /** For creating it if it isn't in the cache. */
  readonly steps: number;
}

export interface ScriptCost {
  /** Excludes creating the code. */
  readonly steps: number;
  readonly code?: CodeCost;
  /** The script exceeded a limit, or was interrupted. */
  readonly isStopped?: boolean;
  /** `shouldContinue` of its host has returned false. */
  readonly isInterrupted?: boolean;
}

/** Counts the steps of a series of scripts as if the cache had been empty before the first one. */
export class ScriptSeries {
  readonly #used = new Set<CodeCost['key']>();
  #usedBytes = 0;

  stepsOf({ steps, code }: ScriptCost): number {
    if (!code) return steps;
    const isFirst = !this.#used.has(code.key);
    if (isFirst) this.#usedBytes += code.bytes;
    // Once the scripts don't fit, each may have been evicted.
    const isFull = this.#usedBytes > CACHE_BYTES_MAX;
    if (!isFull) this.#used.add(code.key);
    return steps + (isFirst || isFull ? code.steps : 0);
  }
}
