/** Counts durations in microseconds. Each power of two is split into 8 buckets, so a percentile is at most an eighth too high. */
const SPLIT_BITS = 3;
const SPLIT = 1 << SPLIT_BITS;
/** Longer ones, of more than half an hour, count as this. */
const MICROSECONDS_MAX = 2 ** 31;

/** The longest duration in a bucket. */
function limitOf(bucket: number): number {
  return bucket < SPLIT ? bucket + 1 : (SPLIT + (bucket % SPLIT) + 1) * 2 ** ((bucket >> SPLIT_BITS) - 1);
}

export class LatencyHistogram {
  readonly #counts = new Float64Array((32 - SPLIT_BITS) * SPLIT);

  add(microseconds: number, count = 1): void {
    const below = Math.max(0, Math.ceil(Math.min(microseconds, MICROSECONDS_MAX)) - 1);
    const shift = Math.max(0, 31 - SPLIT_BITS - Math.clz32(below));
    const bucket = shift * SPLIT + (below >>> shift);
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + count;
  }

  /** The duration that this share of all doesn't exceed. */
  percentile(share: number): number {
    let left = share * this.#counts.reduce((sum, count) => sum + count, 0);
    return limitOf(
      Math.max(
        0,
        this.#counts.findIndex((count) => count > 0 && (left -= count) <= 0),
      ),
    );
  }

  /** For each power of two that adds any, the number of durations up to it. */
  cumulative(): ReadonlyMap<number, number> {
    const totals = new Map<number, number>();
    let total = 0;
    for (const [bucket, count] of this.#counts.entries())
      if (count > 0) totals.set(2 ** Math.ceil(Math.log2(limitOf(bucket))), (total += count));
    return totals;
  }
}
