/** Runs a walk through all data of a fork. Its pages are read in the background just before it needs them, and displace no others. */
import { childNumberAt, childSizeAt, childStampAt } from './branch.ts';
import { Page } from './frames.ts';
import { isBare, NO_PAGE, numberAt, PAGE_BYTES, stampAt } from './layout.ts';
import type { Reference } from './layout.ts';
import { forEachLeafReference } from './leaf.ts';
import type { Pages } from './pages.ts';
import { path } from './path.ts';
import { forEachReference } from './references.ts';
import type { Tree } from './tree.ts';
import { heightOf } from './slots.ts';
import { scanningCursors } from './cursor.ts';
import { readPatiently } from './attempts.ts';
import { unlessDamaged } from './page-file.ts';

/** Two such windows fit into the frames that scans take turns in. */
const WINDOW_PAGES_MAX = 256;
const WINDOW_SHARE_OF_CACHE = 1 / 32;

/** The records of a tree that were read ahead last. */
interface Window {
  readonly start: number;
  readonly end: number;
  readonly pages: number;
}

/** A walk that isn't a plain cursor. */
export interface ScanningWalk {
  readonly tree: Tree;
  /** About how much of it is done, from 0 to 1. */
  readonly share: number;
  /** Reads what it needs next, without advancing. */
  touchNext(): void;
}

/** For each fork, the last such walk of a long scan. */
export const scanningWalks = new WeakMap<Pages, ScanningWalk>();

const view = new Page();

/**
 * @param pieces each should need a few dozen pages at most
 * @param readsAhead false if the walk skips most records
 */
export async function* longScan<Piece>(
  pages: Pages,
  pieces: Iterator<Piece, void>,
  readsAhead = true,
): AsyncGenerator<Piece, void, undefined> {
  const windows = new WeakMap<Tree, Window>();
  for (;;) {
    const next = passing(pages, () => pieces.next());
    if (next.done) return;
    yield next.value;
    const walk = scanningWalks.get(pages);
    if (walk)
      await readPatiently(
        pages.store,
        () => passing(pages, () => unlessDamaged(undefined, () => walk.touchNext())),
        true,
        'upkeep',
      );
    const cursor = scanningCursors.get(pages);
    if (!cursor || !readsAhead) continue;
    const { tree, rank } = cursor;
    const known = windows.get(tree);
    // A tree may be walked twice.
    const last = known && rank >= 3 * known.start - 2 * known.end - 1 ? known : { start: rank, end: rank, pages: 0 };
    if (rank >= last.start && last.end < tree.size) windows.set(tree, await loadWindow(tree, Math.max(rank, last.end), last));
  }
}

function passing<Value>({ cache }: Pages, act: () => Value): Value {
  cache.isScanning = true;
  try {
    return cache.uncounted(act);
  } finally {
    cache.isScanning = false;
  }
}

/** The last window tells how many records fit into this one. */
async function loadWindow(tree: Tree, start: number, last: Window): Promise<Window> {
  const { pages } = tree;
  const pagesMax = Math.ceil(Math.min(WINDOW_PAGES_MAX, (WINDOW_SHARE_OF_CACHE * pages.cache.bytesMax) / PAGE_BYTES));
  const count = Math.ceil(Math.max(1, last.end - last.start) * Math.min(8, Math.max(1 / 2, pagesMax / last.pages)));
  const end = Math.min(tree.size, start + count);
  const leaves = pages.cache.uncounted(() => leavesOf(tree, start, end)).slice(0, 2 * pagesMax);
  await load(pages, leaves);
  let loaded = leaves.length;
  let level = referencesIn(pages, leaves, ({ from, to }, visit) =>
    forEachLeafReference(view, (at) => visit(numberAt(view.bytes, at), stampAt(view.bytes, at)), from, to),
  );
  while (level.length > 0 && loaded < 2 * pagesMax) {
    level = level.slice(0, 2 * pagesMax - loaded);
    await load(pages, level);
    loaded += level.length;
    level = referencesIn(pages, level, (_, visit) => forEachReference(view, visit));
  }
  return { start, end, pages: loaded };
}

/** With the positions of these records in each. */
function leavesOf(tree: Tree, start: number, end: number): (Reference & Readonly<Record<'from' | 'to', number>>)[] {
  const leaves = [];
  for (let rank = start; rank < end;) {
    tree.pages.begin();
    path.seekRank(tree, rank, false, 1);
    path.tree = null;
    const [branch, at, from] = [path.at(path.depth), path.stepAt(path.depth), path.rankBelow];
    if (heightOf(branch) === 0) return [{ number: branch.number, stamp: branch.stamp, from: start, to: end }];
    const to = Math.min(childSizeAt(branch, at), from + end - rank);
    leaves.push({ number: childNumberAt(branch, at), stamp: childStampAt(branch, at), from, to });
    rank += to - from;
  }
  return leaves;
}

function load({ store }: Pages, wanted: readonly Reference[]): Promise<void> {
  return store.background.load(
    wanted.toSorted((left, right) => left.number - right.number),
    true,
  );
}

/** In the order of the walk. @param list visits those in `view`, the last one first */
function referencesIn<Parent extends Reference>(
  pages: Pages,
  parents: readonly Parent[],
  list: (parent: Parent, visit: (number: number, stamp: number) => void) => void,
): Reference[] {
  const found: Reference[] = [];
  for (const parent of parents.toReversed()) {
    if (isBare(parent.stamp) || !pages.cache.has(parent.number, parent.stamp)) continue;
    pages.begin();
    pages.cache.uncounted(() => pages.cache.read(parent.number, parent.stamp, view, true));
    list(parent, (number, stamp) => found.push({ number, stamp }));
  }
  return found.filter(({ number }) => number !== NO_PAGE).reverse();
}
