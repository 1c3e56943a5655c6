/** The inner nodes of a RecordTree. */
import type { Page } from './page.ts';

export const NO_KEY = Buffer.alloc(0);

/**
 * `orders[i]` and `keys[i]` are a lower bound for the records of child i, and greater than all records of child i-1. Those of
 * child 0 are never read.
 */
export interface Branch {
  readonly isPage: false;
  readonly owner: object;
  /** Number of records below this branch. */
  size: number;
  orders: number[];
  keys: Buffer[];
  children: Node[];
}

export type Node = Page | Branch;

export function sizeOf(node: Node): number {
  return node.isPage ? node.count : node.size;
}

/** The index of the only child that can contain (order, key): the last one whose lower bound is not greater. */
export function childAt({ orders, keys }: Branch, order: number, key: Buffer): number {
  let low = 1;
  let high = orders.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const middleOrder = orders[middle] ?? 0;
    const isAbove = middleOrder === order ? Buffer.compare(keys[middle] ?? NO_KEY, key) > 0 : middleOrder > order;
    if (isAbove) high = middle;
    else low = middle + 1;
  }
  return low - 1;
}
