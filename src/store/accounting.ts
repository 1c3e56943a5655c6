/** Computes how many bytes count towards the memory limit (rule S17). Every member must get the same result. */

/** A value outside the pages needs three objects and an allocation. */
export const LARGE_VALUE_BYTES_OVERHEAD = 384;

/**
 * Pages are two thirds full on average, and need some memory themselves. This is deliberately an estimate: the exact
 * fill depends on the order in which keys were added, and would differ between members.
 */
export function accountedBytes(recordBytes: number): number {
  return recordBytes + (recordBytes >>> 1) + (recordBytes >>> 2);
}
