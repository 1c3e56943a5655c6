/** Iterates over the records below the root of a RecordTree. */
import { present } from '../base/assert.ts';
import { childAt, NO_KEY, sizeOf } from './branch.ts';
import type { Branch, Node } from './branch.ts';
import type { RecordLocation } from './record-tree.ts';

const INSIDE = 'the walk stays inside the tree';

/** Records from a rank on, forwards or backwards. */
export function* walkRecords(root: Node, rank: number, isBackwards: boolean): Generator<RecordLocation, void, undefined> {
  if (rank < 0 || rank >= sizeOf(root)) return;
  const path: { readonly branch: Branch; at: number }[] = [];
  let node: Node = root;
  let left = rank;
  while (!node.isPage) {
    let at = 0;
    for (; left >= sizeOf(present(node.children[at], INSIDE)); at += 1) left -= sizeOf(present(node.children[at], INSIDE));
    path.push({ branch: node, at });
    node = present(node.children[at], INSIDE);
  }
  const step = isBackwards ? -1 : 1;
  for (;;) {
    for (let at = left; at >= 0 && at < node.count; at += step) yield { page: node, at };
    for (let last = path.at(-1); last; last = path.at(-1)) {
      last.at += step;
      if (last.branch.children[last.at]) break;
      path.pop();
    }
    const last = path.at(-1);
    if (!last) return;
    let next: Node = present(last.branch.children[last.at], INSIDE);
    while (!next.isPage) {
      const at: number = isBackwards ? next.children.length - 1 : 0;
      path.push({ branch: next, at });
      next = present(next.children[at], INSIDE);
    }
    node = next;
    left = isBackwards ? node.count - 1 : 0;
  }
}

/** The first record at or after `order`, then the first one of each later page. */
export function* walkPages(root: Node, order: number): Generator<RecordLocation, void, undefined> {
  const path: { readonly branch: Branch; next: number }[] = [];
  let node: Node | undefined = root;
  let isFirst = true;
  while (node) {
    while (!node.isPage) {
      const step: number = isFirst ? childAt(node, order, NO_KEY) : 0;
      path.push({ branch: node, next: step + 1 });
      node = present(node.children[step], INSIDE);
    }
    yield { page: node, at: isFirst ? node.lowerBound(order, NO_KEY) : 0 };
    isFirst = false;
    node = undefined;
    for (let last = path.at(-1); last && !node; last = path.at(-1)) {
      node = last.branch.children[last.next];
      last.next += 1;
      if (!node) path.pop();
    }
  }
}
