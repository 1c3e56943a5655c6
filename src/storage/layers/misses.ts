/** Remembers the orders that recently matched no filter. A new key is looked up twice, once by the read-ahead and once by its command. */
import { mix } from './filter.ts';

const SLOTS = 8192;

/** Each slot has a version and an order. */
const slots = new Float64Array(2 * SLOTS);

/** @param version identifies a table with its current layers; never 0 */
export function noteMiss(version: number, order: number): void {
  const at = startOf(order);
  slots[at] = version;
  slots[at + 1] = order;
}

export function isKnownMiss(version: number, order: number): boolean {
  const at = startOf(order);
  return slots[at] === version && slots[at + 1] === order;
}

function startOf(order: number): number {
  return 2 * (mix(order, 0) % SLOTS);
}
