/** Computes how many bytes count towards the limit for data (rule S17). Every member must get the same result. */

/** What each tree of a collection counts for at least. */
export const TREE_BYTES_MIN = 16 * 1024;

/** For the part of a page that a long value leaves unused. */
export const LARGE_VALUE_BYTES_OVERHEAD = 384;

/**
 * Pages are two thirds full on average, and need some memory themselves. This is deliberately an estimate: the exact
 * fill depends on the order in which keys were added, and would differ between members.
 */
export function accountedBytes(recordBytes: number): number {
  return recordBytes + (recordBytes >>> 1) + (recordBytes >>> 2);
}
