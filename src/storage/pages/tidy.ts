/**
 * A walk through a tree and all that it refers to, which gives space back: it packs sparse leaves, and moves pages out of sparse extents and
 * away from the end of the file. It changes no content. The tree may change between its steps, so it can miss a few pages.
 */
import { assert } from '../../base/assert.ts';
import { INDEX_WIDTH, indexSlotAt } from './blob.ts';
import { childNumberAt, childOrderAt, childStampAt, setChild } from './branch.ts';
import { Page } from './frames.ts';
import { isBare, KIND, KIND_AT, NO_PAGE, referenceAt, writeReference } from './layout.ts';
import type { Reference } from './layout.ts';
import { forEachLeafReference, leafOrderAt } from './leaf.ts';
import { unlessDamaged } from './page-file.ts';
import type { Pages } from './pages.ts';
import { path } from './path.ts';
import { joinBranches, repackLeaves, storeCopy } from './repack.ts';
import type { Weigh } from './reshape.ts';
import { countOf, heightOf } from './slots.ts';
import type { Tree } from './tree.ts';

/** This many leaves are packed together. */
const WINDOW_LEAVES = 16;
/** What a reference counts for in a step if its page needn't be read. */
const UNREAD_SHARE = 1 / 32;

/** Where the walk continues in a page, and in the pages below. Null at the start. */
export interface Bookmark {
  /** Among the page's references. */
  readonly index: number;
  /** That of the next record in this tree, if it is known. Unlike the index, it stays right while others are added. */
  readonly order: number | null;
  /** How many leaves before the index aren't packed yet. */
  readonly unpacked: number;
  readonly below: Bookmark | null;
}

export interface TidyStep {
  readonly tree: Tree;
  /** For the trees that its records refer to. */
  readonly weighNested: Weigh;
  readonly from: Bookmark | null;
  /** Pages from this number on are moved. */
  readonly end: number;
  /** The step ends after about this many pages. */
  readonly pagesMax: number;
}

/** The pages that the step would wait for first. It changes nothing, and reads nothing from disk. */
export function missingForTidying(step: TidyStep): Reference[] {
  const missing: Reference[] = [];
  new Walk(step, missing).visit(step.tree, step.tree.weigh, step.from, 0);
  return missing.sort((left, right) => left.number - right.number);
}

/**
 * Call this between commands, while no entry can be undone: an earlier record could refer to a page that moves (rule S31).
 *
 * @returns `next` is null at the end of the tree. For `slackBytes`, see `Repacked`
 * @throws PagesUnwritableError, and the tree is unusable
 */
export function tidy(step: TidyStep): { readonly next: Bookmark | null; readonly slackBytes: number } {
  const { tree } = step;
  assert(tree.pages.journal === null, 'pages are not moved within an entry');
  const walk = new Walk(step, null);
  const { number, stamp } = walk.visit(tree, tree.weigh, step.from, 0);
  [tree.number, tree.stamp] = [number, stamp];
  tree.changes += 1;
  path.forget();
  return walk;
}

const view = new Page();
/** One for each level, so that the walk works with any cache. */
const copies: Page[] = [];

class Walk {
  /** Set once the step has ended. Each level adds its part on the way up. */
  next: Bookmark | null = null;
  slackBytes = 0;
  readonly #step: TidyStep;
  readonly #pages: Pages;
  /** Null if the walk may read and change pages. */
  readonly #missing: Reference[] | null;
  #pagesLeft: number;

  constructor(step: TidyStep, missing: Reference[] | null) {
    this.#step = step;
    this.#pages = step.tree.pages;
    this.#missing = missing;
    this.#pagesLeft = step.pagesMax;
  }

  /** Returns what takes the place of the page. @param isChild its parent is a branch */
  visit(reference: Reference, weigh: Weigh | null, from: Bookmark | null, depth: number, isChild = false): Reference {
    const { number, stamp } = reference;
    if (number === NO_PAGE) return reference;
    const mustMove = this.#mustMove(number);
    const isRead = mustMove || isChild || !isBare(stamp);
    this.#pagesLeft -= isRead ? 1 : UNREAD_SHARE;
    const page = (copies[depth] ??= Page.withMemory());
    if (!isRead || !this.#read(reference, page)) return reference;
    const isBranch = !isBare(stamp) && page.bytes[KIND_AT] === KIND.branch;
    const hasChanged = isBranch
      ? this.#visitChildren(page, weigh, from, depth)
      : !isBare(stamp) && this.#visitValues(page, from, depth);
    const isNeedless = isBranch && !isChild && countOf(page) === 1 && !this.next;
    if (this.#missing || !(hasChanged || mustMove || isNeedless)) return reference;
    this.#pages.retire(number, stamp);
    return isNeedless ? childOf(page, 0) : storeCopy(this.#pages, page, isBare(stamp), !isBranch);
  }

  #mustMove(number: number): boolean {
    const { allocator } = this.#pages.store;
    return number >= this.#step.end ? allocator.lowestFree < number : allocator.isStray(number);
  }

  #read({ number, stamp }: Reference, target: Page): boolean {
    const { cache } = this.#pages;
    if (this.#missing && !cache.has(number, stamp)) {
      this.#missing.push({ number, stamp });
      return false;
    }
    return unlessDamaged(false, () => {
      this.#pages.begin();
      cache.read(number, stamp, view, true);
      target.copyFrom(view);
      return true;
    });
  }

  /** True if the branch has changed. */
  #visitChildren(branch: Page, weigh: Weigh | null, from: Bookmark | null, depth: number): boolean {
    const bounds = Array.from({ length: countOf(branch) - 1 }, (_, at) => childOrderAt(branch, at + 1));
    const countBefore = countOf(branch);
    let hasChanged = false;
    let at = indexFor(from, bounds, 0);
    let unpacked = Math.min(at, from?.unpacked ?? 0);
    for (let below = from?.below ?? null; at < countOf(branch); below = null) {
      const child = childOf(branch, at);
      const { number, stamp } = this.visit(child, weigh, below, depth + 1, true);
      hasChanged ||= stamp !== child.stamp;
      setChild(branch, at, number, stamp);
      if (this.next) break;
      [at, unpacked] = [at + 1, unpacked + 1];
      if (heightOf(branch) > 1 || unpacked >= WINDOW_LEAVES || at === countOf(branch))
        [at, unpacked] = [this.#compact(branch, weigh, at - unpacked, at), 0];
      if (this.#pagesLeft <= 0) break;
    }
    if (at < countOf(branch)) {
      const order = this.next?.order ?? (at === 0 ? null : childOrderAt(branch, at));
      this.next = { index: at, order, unpacked, below: this.next };
    }
    return hasChanged || countOf(branch) < countBefore;
  }

  /** For children that have been visited. Returns the index that the next one has afterwards. */
  #compact(branch: Page, weigh: Weigh | null, from: number, to: number): number {
    if (this.#missing || to < 2) return to;
    return unlessDamaged(to, () => {
      if (heightOf(branch) > 1) return joinBranches(this.#pages, branch, to - 1) ? to - 1 : to;
      // The last leaf of the previous window may have room.
      const first = Math.max(0, from - 1);
      const { count, slackBytes } = repackLeaves(this.#pages, weigh, branch, first, to);
      this.slackBytes += slackBytes;
      return first + count;
    });
  }

  /** For a leaf or an index. True if it has changed. */
  #visitValues(page: Page, from: Bookmark | null, depth: number): boolean {
    const { offsets, orders } = placesIn(page);
    let hasChanged = false;
    let at = indexFor(from, orders, 1);
    for (let below = from?.below ?? null; at < offsets.length; below = null) {
      const offset = offsets[at] ?? 0;
      const value = referenceAt(page.bytes, offset);
      const { number, stamp } = this.visit(value, this.#step.weighNested, below, depth + 1);
      hasChanged ||= stamp !== value.stamp;
      writeReference(page.bytes, offset, number, stamp);
      if (this.next) break;
      at += 1;
      if (this.#pagesLeft <= 0) break;
    }
    if (at < offsets.length) this.next = { index: at, order: orders[at] ?? 0, unpacked: 0, below: this.next };
    return hasChanged;
  }
}

/**
 * The index nearest to that of the bookmark at which its order can be.
 *
 * @param shift 1 if `orders` are those of the places themselves; 0 if they lie between them
 */
function indexFor(from: Bookmark | null, orders: readonly number[], shift: 0 | 1): number {
  const order = from?.order ?? -1;
  const lowest = orders.filter((each) => each < order).length;
  return Math.max(lowest, Math.min(from?.index ?? 0, orders.filter((each) => each <= order).length - shift));
}

/** Where a leaf or an index has its references, and the orders of their records. */
function placesIn(page: Page): Readonly<Record<'offsets' | 'orders', readonly number[]>> {
  const [offsets, orders] = [new Array<number>(), new Array<number>()];
  const add = (offset: number, order: number): void => {
    offsets.push(offset);
    orders.push(order);
  };
  if (page.bytes[KIND_AT] === KIND.index) for (let at = 0; at < INDEX_WIDTH; at += 1) add(indexSlotAt(page, at), 0);
  else
    for (let at = 0; at < countOf(page); at += 1)
      forEachLeafReference(page, (offset) => add(offset, leafOrderAt(page, at)), at, at + 1);
  return { offsets, orders };
}

function childOf(branch: Page, at: number): Reference {
  return { number: childNumberAt(branch, at), stamp: childStampAt(branch, at) };
}
