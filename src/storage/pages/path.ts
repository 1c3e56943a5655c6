/** The way from the root of a tree to one place in a leaf. Finding it changes nothing. */
import { childNumberAt, childSizeAt, childStampAt, NO_KEY, searchBranch } from './branch.ts';
import { Page } from './frames.ts';
import { NO_PAGE } from './layout.ts';
import type { Reference } from './layout.ts';
import { compareAt, searchLeaf } from './leaf.ts';
import type { Pages } from './pages.ts';
import { countOf, heightOf, Sought } from './slots.ts';

/** What a path needs to know of a tree. */
export interface Rooted extends Reference {
  readonly pages: Pages;
  readonly size: number;
}

const LEVELS_MAX = 16;

const first = new Page();
const spare = Page.withMemory();

export class Path {
  /** From the root to the leaf, which is at `depth`. */
  readonly pages = Array.from({ length: LEVELS_MAX }, () => new Page());
  /** The child that was taken in each branch, and the index in the leaf. */
  readonly steps = new Int32Array(LEVELS_MAX);
  /** -1 in an empty tree. */
  depth = -1;
  isFound = false;
  readonly sought = new Sought();
  /** Null once the path is outdated, or if a page has interrupted the search. */
  tree: Rooted | null = null;
  /** After `seekRank`: the rank within the last child that it has chosen. */
  rankBelow = 0;
  #searched: Pages | null = null;

  at(depth: number): Page {
    return this.pages[depth] as Page;
  }

  stepAt(depth: number): number {
    return this.steps[depth] ?? 0;
  }

  /** Whether the path is still that of this tree. If so, its pages stay in place during the current step. */
  keepFor(tree: Rooted): boolean {
    const { cache } = tree.pages;
    if (this.tree !== tree) return false;
    for (let depth = 0; depth <= this.depth; depth += 1) if (!cache.keep(this.at(depth))) return false;
    return true;
  }

  /** Goes to the place in `sought`. True if it has a record. */
  seek(tree: Rooted): boolean {
    const { pages } = tree;
    const { cache } = pages;
    const { sought, steps } = this;
    let { number, stamp } = tree;
    this.tree = null;
    this.#searched = pages;
    this.depth = -1;
    this.isFound = false;
    for (let depth = 0; number !== NO_PAGE; depth += 1) {
      const page = this.at(depth);
      cache.read(number, stamp, page);
      if (heightOf(page) === 0) {
        const found = searchLeaf(pages, page, sought);
        steps[depth] = found < 0 ? ~found : found;
        this.depth = depth;
        this.isFound = found >= 0;
        break;
      }
      const step = (steps[depth] = searchBranch(page, sought, this.#isFirstAbove));
      number = childNumberAt(page, step);
      stamp = childStampAt(page, step);
    }
    this.tree = tree;
    return this.isFound;
  }

  readonly #isFirstAbove = (branch: Page, at: number): boolean => {
    const pages = this.#searched as Pages;
    pages.cache.peek(childNumberAt(branch, at), childStampAt(branch, at), first, spare);
    while (heightOf(first) > 0) pages.cache.peek(childNumberAt(first, 0), childStampAt(first, 0), first, spare);
    return compareAt(pages, first, 0, this.sought) > 0;
  };

  /**
   * Goes to the record with `rank` records before it, or to the end of the tree. True if there is a record.
   *
   * @param isPassing the leaf isn't likely to be needed again
   * @param heightMin stops at the page of this height, without reading the ones below
   */
  seekRank(tree: Rooted, rank: number, isPassing = false, heightMin = 0): boolean {
    const { cache } = tree.pages;
    let { number, stamp, size } = tree;
    let left = rank;
    this.sought.set(0, NO_KEY, 0, 0);
    this.tree = null;
    this.depth = -1;
    for (let depth = 0, height = LEVELS_MAX; number !== NO_PAGE; depth += 1) {
      const page = this.at(depth);
      cache.read(number, stamp, page, isPassing && height === 1);
      height = heightOf(page);
      this.depth = depth;
      this.steps[depth] = left;
      if (height === 0) break;
      // Queues are mostly used at their ends.
      const isNearEnd = 2 * left >= size;
      let step = isNearEnd ? countOf(page) - 1 : 0;
      if (isNearEnd) for (left -= size - childSizeAt(page, step); left < 0; left += childSizeAt(page, step)) step -= 1;
      else for (; left >= childSizeAt(page, step); step += 1) left -= childSizeAt(page, step);
      this.steps[depth] = step;
      if (height <= heightMin) break;
      number = childNumberAt(page, step);
      stamp = childStampAt(page, step);
      size = childSizeAt(page, step);
    }
    this.tree = tree;
    this.rankBelow = left;
    return (this.isFound = rank < tree.size);
  }

  /** The number of records before the place. */
  rank(): number {
    let rank = this.depth < 0 ? 0 : this.stepAt(this.depth);
    for (let depth = 0; depth < this.depth; depth += 1) {
      const page = this.at(depth);
      for (let at = this.stepAt(depth) - 1; at >= 0; at -= 1) rank += childSizeAt(page, at);
    }
    return rank;
  }

  /** The first page on the way to the place in `sought` that isn't cached; null if there is none. */
  seekCached(tree: Rooted): Reference | null {
    const { cache } = tree.pages;
    const page = this.at(0);
    let { number, stamp } = tree;
    this.tree = null;
    while (number !== NO_PAGE) {
      if (!cache.has(number, stamp)) return { number, stamp };
      cache.read(number, stamp, page);
      if (heightOf(page) === 0) break;
      // A guess is enough here.
      const step = searchBranch(page, this.sought, () => false);
      number = childNumberAt(page, step);
      stamp = childStampAt(page, step);
    }
    return null;
  }

  /** Otherwise it would keep a long input in memory. */
  forget(): void {
    this.tree = this.#searched = null;
    this.sought.key = NO_KEY;
  }
}

/** Operations on trees run one at a time, so they share this. */
export const path = new Path();
