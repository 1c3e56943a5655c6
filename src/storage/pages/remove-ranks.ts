/** Removes records by their ranks, without reading the pages that hold only such records. Those may be damaged. */
import { path } from './path.ts';
import { Tree } from './tree.ts';

export interface Ranks {
  readonly rank: number;
  readonly count: number;
}

/** It frees what the records refer to, and is never undone. @param ranges in ascending order. They may reach beyond the end */
export function removeRanks(tree: Tree, ranges: readonly Ranks[]): void {
  const shadowed = new Tree(tree.pages, { isShadowed: true, weigh: tree.weigh }, tree);
  for (const { rank, count } of ranges.toReversed()) {
    if (rank === 0 && count >= shadowed.size) shadowed.clear();
    else if (rank < shadowed.size) shadowed.removeRange(rank, Math.min(count, shadowed.size - rank));
  }
  Object.assign(tree, shadowed.root);
  tree.changes += 1;
  path.forget();
}
