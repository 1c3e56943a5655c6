/** Finds the references in a page of any kind, for all that has to visit a whole tree or blob. */
import { assert } from '../../base/assert.ts';
import { INDEX_WIDTH, indexSlotAt } from './blob.ts';
import { childNumberAt, childStampAt, setChild } from './branch.ts';
import { Page } from './frames.ts';
import { isBare, KIND, KIND_AT, NO_PAGE, numberAt, REFERENCE_BYTES, referenceAt, stampAt, writeReference } from './layout.ts';
import type { Reference } from './layout.ts';
import { forEachLeafReference } from './leaf.ts';
import type { Pages } from './pages.ts';
import { countOf } from './slots.ts';

type Visit = (number: number, stamp: number) => void;

/** The page must not be bare. `visit` must not use the pages. */
export function forEachReference(page: Page, visit: Visit): void {
  if (page.bytes[page.base + KIND_AT] === KIND.branch)
    for (let at = countOf(page) - 1; at >= 0; at -= 1) visit(childNumberAt(page, at), childStampAt(page, at));
  else forEachPlace(page, (at) => visit(numberAt(page.bytes, at), stampAt(page.bytes, at)));
}

/** Where a leaf or an index has its references, except for those to nothing. */
function forEachPlace(page: Page, visit: (at: number) => void): void {
  const kind = page.bytes[page.base + KIND_AT];
  const visitIfSet = (at: number): void => {
    if (numberAt(page.bytes, at) !== NO_PAGE) visit(at);
  };
  assert(kind === KIND.leaf || kind === KIND.index, 'a page that refers to others has a kind');
  if (kind === KIND.leaf) forEachLeafReference(page, visitIfSet);
  else for (let at = indexSlotAt(page, INDEX_WIDTH - 1); at >= indexSlotAt(page, 0); at -= REFERENCE_BYTES) visitIfSet(at);
}

const view = new Page();
/** One for each level of `copyAll`. */
const drafts: Page[] = [];

/**
 * Copies a tree or blob with all that it refers to, into shadowed pages. The versions may have different files.
 *
 * @param onPage called for each page, so that the caller can keep time
 */
export function copyAll(source: Pages, root: Reference, target: Pages, onPage: () => void, depth = 0): Reference {
  if (root.number === NO_PAGE) return root;
  const draft = (drafts[depth] ??= Page.withMemory());
  const uncopied = new Map<number, Reference>();
  const isCold = ({ number, stamp }: Reference): boolean => !source.cache.has(number, stamp);
  const copy = (below: Reference): Reference => {
    if (isCold(below)) source.cache.expect([...uncopied.values()].filter(isCold).slice(0, source.cache.expectedCountMax), true);
    uncopied.delete(below.number);
    return copyAll(source, below, target, onPage, depth + 1);
  };
  onPage();
  source.begin();
  source.cache.read(root.number, root.stamp, view, true);
  draft.copyFrom(view);
  if (!isBare(root.stamp)) forEachReference(draft, (number, stamp) => uncopied.set(number, { number, stamp }));
  if (!isBare(root.stamp) && draft.bytes[KIND_AT] === KIND.branch) {
    for (let at = countOf(draft) - 1; at >= 0; at -= 1) {
      const { number, stamp } = copy({ number: childNumberAt(draft, at), stamp: childStampAt(draft, at) });
      setChild(draft, at, number, stamp);
    }
  } else if (!isBare(root.stamp)) {
    forEachPlace(draft, (at) => {
      const { number, stamp } = copy(referenceAt(draft.bytes, at));
      writeReference(draft.bytes, at, number, stamp);
    });
  }
  target.begin();
  target.create(view, true, isBare(root.stamp), true);
  view.copyFrom(draft);
  return { number: view.number, stamp: view.stamp };
}

/** Every page that these references reach, each before the ones below it. It doesn't read bare pages. */
export function* reachableFrom(pages: Pages, roots: Iterable<Reference>): Generator<Reference, void, undefined> {
  const stack = [...roots].filter(({ number }) => number !== NO_PAGE);
  for (let next = stack.pop(); next; next = stack.pop()) {
    yield next;
    if (isBare(next.stamp)) continue;
    pages.begin();
    pages.cache.read(next.number, next.stamp, view, true);
    forEachReference(view, (number, stamp) => stack.push({ number, stamp }));
  }
}
