/** What scripts cost. All numbers are the same on every member, although their caches of compiled scripts differ. */

export const CACHE_BYTES_MAX = 32 * 1024 * 1024;
/** Each run begins with a copy of its image. */
const IMAGE_BYTES_PER_STEP = 256;

/** The cost of the saved memory of a compiled script or a loaded library. */
export interface ImageCost {
  readonly key: string | object;
  readonly bytes: number;
  /** For creating it if it isn't in the cache. */
  readonly steps: number;
}

export interface ScriptCost {
  /** Excludes creating and restoring the image. */
  readonly steps: number;
  readonly image?: ImageCost;
  /** The script exceeded a limit. */
  readonly isStopped?: boolean;
}

/** Counts the steps of a series of scripts as if the cache had been empty before the first one. */
export class ScriptSeries {
  readonly #used = new Set<ImageCost['key']>();
  #usedBytes = 0;

  stepsOf({ steps, image }: ScriptCost): number {
    if (!image) return steps;
    const isFirst = !this.#used.has(image.key);
    if (isFirst) this.#usedBytes += image.bytes;
    // Once the images don't fit, each may have been evicted.
    const isFull = this.#usedBytes > CACHE_BYTES_MAX;
    if (!isFull) this.#used.add(image.key);
    return steps + Math.floor(image.bytes / IMAGE_BYTES_PER_STEP) + (isFirst || isFull ? image.steps : 0);
  }
}
