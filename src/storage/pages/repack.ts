/** Puts the content of neighbouring children of a branch into fewer pages. The branch is a copy outside the cache, and there is no journal. */
import { childAt, childBytes, childrenOf, fillBranch } from './branch.ts';
import type { Child } from './branch.ts';
import { Page } from './frames.ts';
import { KIND } from './layout.ts';
import type { Reference } from './layout.ts';
import { appendRecords, forEachLeafReference, LEAF_SLOT_BYTES, leafHasRoom, lengthOf, startAt } from './leaf.ts';
import type { Pages } from './pages.ts';
import { boundBetween, weightOf } from './reshape.ts';
import type { Weigh } from './reshape.ts';
import { countOf, heightOf, liveBytesOf, reset, ROOM_BYTES } from './slots.ts';

/** A page with this much gets no more, so that the next insertion doesn't split it. */
const FILLED_BYTES = (ROOM_BYTES * 7) / 8;
/** Leaves are only written again if that leaves at most this share of them. */
const KEPT_SHARE_MAX = 7 / 8;

const view = new Page();
const packed: Page[] = [];

/** Stores the content of a page outside the cache as a new page. */
export function storeCopy(pages: Pages, content: Page, hasNoReferences: boolean, isPassing: boolean): Reference {
  pages.begin();
  pages.create(view, false, hasNoReferences, isPassing);
  view.copyFrom(content);
  return { number: view.number, stamp: view.stamp };
}

export interface Repacked {
  /** How many leaves there are now. */
  readonly count: number;
  /** About how much less they would take if they were filled to the brim. */
  readonly slackBytes: number;
}

/** For the leaves from one index to before another. @throws PageDamagedError, and nothing has changed */
export function repackLeaves(pages: Pages, weigh: Weigh | null, branch: Page, from: number, to: number): Repacked {
  const all = childrenOf(branch);
  const earlier = all.slice(from, to);
  const leaves = pack(pages, earlier);
  const gaps = leaves.map((leaf) => ROOM_BYTES - liveBytesOf(leaf, LEAF_SLOT_BYTES));
  const slackBytes = gaps.reduce((sum, gap) => sum + Math.min(gap, ROOM_BYTES - FILLED_BYTES), 0);
  const bounded = leaves.map((leaf, at) => {
    const left = leaves[at - 1];
    const { order, key } = left ? boundBetween(left, leaf) : childAt(branch, from);
    return { leaf, order, key };
  });
  if (leaves.length > KEPT_SHARE_MAX * earlier.length || bytesOf(all) - bytesOf(earlier) + bytesOf(bounded) > ROOM_BYTES)
    return { count: earlier.length, slackBytes: slackBytes + Math.max(0, earlier.length - leaves.length) * ROOM_BYTES };
  for (const { number, stamp } of earlier) pages.retire(number, stamp);
  const children = bounded.map(({ leaf, order, key }) => {
    const size = countOf(leaf);
    return {
      order,
      key,
      size,
      weight: weightOf({ weigh }, leaf, 0, size),
      ...storeCopy(pages, leaf, !hasReferences(leaf), true),
    };
  });
  fillBranch(branch, 1, all.toSpliced(from, earlier.length, ...children));
  return { count: children.length, slackBytes };
}

/** The result is valid until the next call. */
function pack(pages: Pages, leaves: readonly Reference[]): Page[] {
  let count = 0;
  let target: Page | null = null;
  for (const leaf of leaves) {
    show(pages, leaf);
    for (let at = 0; at < countOf(view); at += 1) {
      if (!target || !takes(target, lengthOf(view.bytes, startAt(view, at)))) {
        target = packed[count++] ??= Page.withMemory();
        reset(target, KIND.leaf, 0);
      }
      appendRecords(target, view, at, at + 1);
    }
  }
  return packed.slice(0, count);
}

function takes(leaf: Page, recordBytes: number): boolean {
  return liveBytesOf(leaf, LEAF_SLOT_BYTES) < FILLED_BYTES && leafHasRoom(leaf, recordBytes);
}

/** Merges this branch with its left neighbour. Returns false if they don't fit into one page. @throws PageDamagedError before any change */
export function joinBranches(pages: Pages, parent: Page, at: number): boolean {
  const [left, right] = [childAt(parent, at - 1), childAt(parent, at)];
  const moved = childrenOf(show(pages, right)).map((child, index) =>
    index === 0 ? { ...child, order: right.order, key: right.key } : child,
  );
  const children = [...childrenOf(show(pages, left)), ...moved];
  if (bytesOf(children) > FILLED_BYTES) return false;
  for (const { number, stamp } of [left, right]) pages.retire(number, stamp);
  pages.create(view, false, false);
  fillBranch(view, heightOf(parent) - 1, children);
  const joined = {
    ...left,
    number: view.number,
    stamp: view.stamp,
    size: left.size + right.size,
    weight: left.weight + right.weight,
  };
  fillBranch(parent, heightOf(parent), childrenOf(parent).toSpliced(at - 1, 2, joined));
  return true;
}

function show(pages: Pages, { number, stamp }: Reference): Page {
  pages.begin();
  pages.cache.read(number, stamp, view, true);
  return view;
}

function bytesOf(children: readonly Pick<Child, 'key'>[]): number {
  return children.reduce((sum, child) => sum + childBytes(child), 0);
}

function hasReferences(leaf: Page): boolean {
  let count = 0;
  forEachLeafReference(leaf, () => (count += 1));
  return count > 0;
}
