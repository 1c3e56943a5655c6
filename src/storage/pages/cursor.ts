/** Walks through a tree. It keeps no more than a rank between two steps, so other pages may be used meanwhile. */
import { childNumberAt, childSizeAt, childStampAt } from './branch.ts';
import { Page } from './frames.ts';
import { path } from './path.ts';
import { Place } from './place.ts';
import { countOf, heightOf } from './slots.ts';
import type { Tree } from './tree.ts';
import type { Pages } from './pages.ts';
import type { Reference } from './layout.ts';
import { unlessDamaged } from './page-file.ts';
import { attempt } from './attempts.ts';

/** A walk through more leaves than this is a scan, whose pages don't displace others. */
const STAYING_LEAVES_MAX = 16;

/** For each fork, the cursor that has last moved on to another leaf during a long scan (long-scan.ts). */
export const scanningCursors = new WeakMap<Pages, Cursor>();

export class Cursor extends Place {
  /** That of the current record. */
  rank: number;
  readonly tree: Tree;
  readonly #step: number;
  readonly #leaf = new Page();
  /** The ranks of the leaf's records. */
  #first = 0;
  #count = 0;
  #changes = 0;
  #leaves = 0;

  /** The first call of `next` moves it to this rank. */
  constructor(tree: Tree, rank: number, isBackwards = false) {
    super();
    this.tree = tree;
    this.#step = isBackwards ? -1 : 1;
    this.rank = rank - this.#step;
  }

  /** The first call of `next` moves it to the first record with at least this order. */
  static from(tree: Tree, order: number): Cursor {
    const rank = tree.rankOf(order);
    const cursor = new Cursor(tree, rank);
    if (path.depth >= 0) cursor.#takeLeaf(rank);
    return cursor;
  }

  /** The ranks of the records in the current leaf. */
  get leafStart(): number {
    return this.#first;
  }

  get leafEnd(): number {
    return this.#first + this.#count;
  }

  /** False at the end of the tree. @throws PageDamagedError */
  next(): boolean {
    return this.moveTo(this.rank + this.#step);
  }

  /** False if there is no such record. With the current rank, it makes the bytes valid again. */
  moveTo(rank: number): boolean {
    const tree = this.tree;
    this.rank = rank;
    if (rank < 0 || rank >= tree.size) return false;
    tree.pages.begin();
    const isInLeaf = rank >= this.#first && rank < this.#first + this.#count && this.#changes === tree.changes;
    if (!isInLeaf || !tree.pages.cache.keep(this.#leaf)) {
      if (this.#leaves > 1 && !tree.pages.isCached) this.#expectLeaves();
      path.seekRank(tree, rank, this.#leaves >= STAYING_LEAVES_MAX);
      this.#takeLeaf(rank);
      if (tree.pages.cache.isScanning && this.#leaves > 1) scanningCursors.set(tree.pages, this);
    }
    this.show(this.#leaf, rank - this.#first);
    return true;
  }

  /** @param rank the rank that the path has just reached */
  #takeLeaf(rank: number): void {
    path.tree = null;
    this.#leaf.moveTo(path.at(path.depth));
    this.#first = rank - path.stepAt(path.depth);
    this.#count = countOf(this.#leaf);
    this.#changes = this.tree.changes;
    this.#leaves += 1;
  }

  /** If the next leaf is missing, the walk is expected to continue for twice as long as it has lasted. */
  #expectLeaves(): void {
    const tree = this.tree;
    const { cache } = tree.pages;
    const count = Math.min(2 * this.#leaves, cache.expectedCountMax);
    const missing: Reference[] = [];
    for (let [rank, seen] = [this.rank, 0]; seen < count && rank >= 0 && rank < tree.size; seen += 1) {
      // The walk may end before a branch that is damaged or cold.
      if (
        !('value' in attempt(tree.pages.store, () => unlessDamaged(false, () => path.seekRank(tree, rank, false, 1)))) ||
        !path.tree
      )
        break;
      const [branch, at] = [path.at(path.depth), path.stepAt(path.depth)];
      if (heightOf(branch) === 0) return;
      const [number, stamp] = [childNumberAt(branch, at), childStampAt(branch, at)];
      if (seen === 0 && cache.has(number, stamp)) return;
      if (!cache.has(number, stamp)) missing.push({ number, stamp });
      rank += (this.#step > 0 ? childSizeAt(branch, at) : -1) - path.rankBelow;
    }
    cache.expect(missing, this.#leaves > STAYING_LEAVES_MAX);
  }
}

/** The records from a rank on. Each is valid until the next use of the pages. */
export function* placesFrom(tree: Tree, rank: number, isBackwards = false): Generator<Cursor, void, undefined> {
  for (const cursor = new Cursor(tree, rank, isBackwards); cursor.next();) yield cursor;
}

/**
 * The records from one rank to before another, except for those in pages that another version of the tree has, too. It reads no leaf that
 * it skips, apart from the first one in each row of them. Neither tree may change meanwhile.
 */
export function* unsharedPlaces(tree: Tree, other: Tree, start: number, end: number): Generator<Cursor, void, undefined> {
  const cursor = new Cursor(tree, start);
  for (let rank = start; rank < end && cursor.moveTo(rank);) {
    const { order, leafStart, leafEnd } = cursor;
    const otherRank =
      rank === leafStart && other.pages.store === tree.pages.store ? other.rankOf(order, cursor.key(tree.pages)) : null;
    let skipped = 0;
    for (let count = -1; otherRank !== null && count !== 0 && rank + skipped < end; skipped += count)
      count = sharedRecords(tree, rank + skipped, other, otherRank + skipped);
    rank += skipped;
    for (; skipped === 0 && rank < Math.min(end, leafEnd) && cursor.moveTo(rank); rank += 1) yield cursor;
  }
}

/** The size of the largest subtree that begins at these ranks in both trees; 0 if there is none. */
function sharedRecords(one: Tree, rank: number, other: Tree, otherRank: number): number {
  const others = subtreesAt(other, otherRank);
  for (const [stamp, size] of subtreesAt(one, rank)) if (others.has(stamp)) return size;
  return 0;
}

/** The stamps and sizes of the subtrees that begin at this rank, the largest first. It reads no leaf below a branch. */
function subtreesAt(tree: Tree, rank: number): Map<number, number> {
  if (rank >= tree.size) return new Map();
  tree.pages.begin();
  path.seekRank(tree, rank, false, 1);
  path.tree = null;
  const below: [stamp: number, size: number][] = [];
  for (let depth = path.depth; depth >= 0 && path.rankBelow === 0 && heightOf(path.at(depth)) > 0; depth -= 1) {
    const [branch, step] = [path.at(depth), path.stepAt(depth)];
    below.unshift([childStampAt(branch, step), childSizeAt(branch, step)]);
    if (step > 0) break;
  }
  return new Map(rank === 0 ? [[tree.stamp, tree.size], ...below] : below);
}
