/**
 * Walks through a tree or blob by its references, and checks each page: its stamp, the order of its records, and the totals that its parent
 * has for it. A walk asks for its pages (walk-reads.ts), so it can run at any pace. It continues after a damaged one.
 */
import { BLOB_PAGE_BYTES, INDEX_WIDTH, indexSlotAt, spanOf } from './blob.ts';
import type { Blob } from './blob.ts';
import { BOUND_BYTES_MAX, childrenOf, NO_KEY } from './branch.ts';
import type { Child } from './branch.ts';
import { Page } from './frames.ts';
import { isBare, KIND, KIND_AT, NO_PAGE, referenceAt, SEAL_BYTES } from './layout.ts';
import type { Reference } from './layout.ts';
import { Place } from './place.ts';
import { compareKeys } from './record.ts';
import { weightOf } from './reshape.ts';
import { countOf, heightOf } from './slots.ts';
import type { Tree } from './tree.ts';

export interface PageRequest {
  readonly page: Reference;
  /** The walk needs these too, so those that are close in the file can be read with it. */
  readonly siblings: readonly Reference[];
  readonly target: Page;
}

/** It gets null once the target has the page, or else what is wrong with that. */
export type Reading<Value> = Generator<PageRequest, Value, string | null>;

export type Bound = Pick<Child, 'order' | 'key'>;

/** A place that means the same in any pages: the record that comes `skip` records after this order and start of a key. */
export interface TreeMark extends Bound {
  readonly skip: number;
}

export const TREE_START: TreeMark = { order: 0, key: NO_KEY, skip: 0 };

export interface BadPage {
  readonly page: Reference;
  readonly reason: string;
}

/** The records below a bad page. `to` is null at the end of the tree. */
export interface Gap extends BadPage {
  readonly rank: number;
  readonly count: number;
  readonly from: Bound;
  readonly to: Bound | null;
}

export interface TreeVisitor {
  /** False ends the walk at this record. The place is valid until the result is known. */
  record(place: Place, rank: number): boolean | Reading<boolean>;
  gap(gap: Gap): void;
}

/** Shorter than a bound that was cut, so that a comparison with one is exact. */
export const MARK_BYTES_MAX = BOUND_BYTES_MAX - 1;
const ZEROS = Buffer.alloc(BLOB_PAGE_BYTES);
const sparePages: Page[] = [];

/** Returns where it has ended; null at the end of the tree. The tree must not change meanwhile. */
export function* walkTree(tree: Tree, from: TreeMark, visitor: TreeVisitor): Reading<TreeMark | null> {
  if (tree.number === NO_PAGE) return null;
  return yield* new TreeWalk(tree, from, visitor).visit({ ...TREE_START, ...tree.root }, null, 0, null, []);
}

class TreeWalk {
  readonly #tree: Tree;
  readonly #from: TreeMark;
  readonly #visitor: TreeVisitor;
  readonly #place = new Place();
  #skipsLeft: number;
  /** The order and the start of the key of the last record, and how many records had the same. */
  #order: number;
  readonly #key = Buffer.allocUnsafe(MARK_BYTES_MAX);
  #keyLength: number;
  #equalCount: number;

  constructor(tree: Tree, from: TreeMark, visitor: TreeVisitor) {
    [this.#tree, this.#from, this.#visitor] = [tree, from, visitor];
    [this.#order, this.#keyLength] = [from.order, from.key.copy(this.#key)];
    this.#skipsLeft = this.#equalCount = from.skip;
  }

  /** @param height null for the root */
  *visit(
    child: Child,
    to: Bound | null,
    rank: number,
    height: number | null,
    siblings: readonly Reference[],
  ): Reading<TreeMark | null> {
    const target = sparePages.pop() ?? Page.withMemory();
    const page = { number: child.number, stamp: child.stamp };
    const reason = (yield { page, siblings, target }) ?? flawOf(this.#tree, target, child, to, height);
    let end: TreeMark | null = null;
    if (reason === null)
      end = yield* heightOf(target) === 0 ? this.#records(target, rank) : this.#children(target, child, to, rank);
    else {
      this.#visitor.gap({ page, reason, rank, count: child.size, from: { order: child.order, key: child.key }, to });
      this.#equalCount += Math.max(0, child.size - this.#skipsLeft);
      this.#skipsLeft = 0;
    }
    sparePages.push(target);
    return end;
  }

  *#children(branch: Page, { order, key }: Bound, to: Bound | null, firstRank: number): Reading<TreeMark | null> {
    const children = childrenOf(branch).map((child, at) => (at === 0 ? { ...child, order, key } : child));
    let rank = firstRank;
    for (const [at, child] of children.entries()) {
      const next = children[at + 1] ?? to;
      rank += child.size;
      if (next && compareBounds(next, this.#from) < 0) continue;
      if (compareBounds(child, this.#from) >= 0 && child.size <= this.#skipsLeft) {
        this.#skipsLeft -= child.size;
        continue;
      }
      const end = yield* this.visit(child, next, rank - child.size, heightOf(branch) - 1, children);
      if (end) return end;
    }
    return null;
  }

  *#records(leaf: Page, rank: number): Reading<TreeMark | null> {
    for (let at = 0; at < countOf(leaf); at += 1) {
      const place = this.#place.show(leaf, at);
      if (compareWith(place, this.#from) < 0) continue;
      if (this.#skipsLeft > 0) {
        this.#skipsLeft -= 1;
        continue;
      }
      this.#arriveAt(place);
      const result = this.#visitor.record(place, rank + at);
      if (!(typeof result === 'boolean' ? result : yield* result))
        return { order: this.#order, key: Buffer.from(this.#key.subarray(0, this.#keyLength)), skip: this.#equalCount };
      this.#equalCount += 1;
    }
    return null;
  }

  #arriveAt({ order, bytes, keyStart, payloadStart }: Place): void {
    const end = Math.min(payloadStart, keyStart + MARK_BYTES_MAX);
    if (order === this.#order && compareKeys(bytes, keyStart, end, this.#key, 0, this.#keyLength) === 0) return;
    this.#order = order;
    this.#keyLength = bytes.copy(this.#key, 0, keyStart, end);
    this.#equalCount = 0;
  }
}

function compareBounds(left: Bound, right: Bound): number {
  return left.order - right.order || left.key.compare(right.key);
}

/** As far as a bound can tell. */
function compareWith({ order, bytes, keyStart, payloadStart }: Place, bound: Bound): number {
  const end = Math.min(payloadStart, keyStart + BOUND_BYTES_MAX);
  return order - bound.order || compareKeys(bytes, keyStart, end, bound.key, 0, bound.key.length);
}

/** What is wrong with a page whose checksum matches; null if nothing. Only a bug or bad memory causes that. */
function flawOf(tree: Tree, page: Page, child: Child, to: Bound | null, height: number | null): string | null {
  const isLeaf = heightOf(page) === 0;
  if (page.bytes[KIND_AT] !== (isLeaf ? KIND.leaf : KIND.branch) || heightOf(page) !== (height ?? heightOf(page)))
    return 'it is not the kind of page that its parent expects';
  const children = isLeaf ? [] : childrenOf(page);
  const size = isLeaf ? countOf(page) : children.reduce((sum, each) => sum + each.size, 0);
  const weight = isLeaf ? weightOf(tree, page, 0, size) : children.reduce((sum, each) => sum + each.weight, 0);
  if (size !== child.size || weight !== child.weight) return 'its totals differ from those in its parent';
  return isLeaf ? flawOfLeaf(page, child, to) : isBare(child.stamp) ? HIDES_REFERENCES : null;
}

const HIDES_REFERENCES = 'its stamp says that it refers to no pages';
const [earlier, later] = [new Place(), new Place()];

function flawOfLeaf(leaf: Page, child: Child, to: Bound | null): string | null {
  for (let at = 0; at < countOf(leaf); at += 1) {
    later.show(leaf, at);
    if ((later.references > 0 || later.hasLongKey) && isBare(child.stamp)) return HIDES_REFERENCES;
    const isInOrder = at === 0 ? compareWith(later, child) >= 0 : follows(later, earlier.show(leaf, at - 1));
    if (!isInOrder || (to && compareWith(later, to) > 0)) return 'its records are out of order';
  }
  return null;
}

function follows(place: Place, before: Place): boolean {
  if (place.order !== before.order) return place.order > before.order;
  const isCut = place.hasLongKey || before.hasLongKey;
  const endOf = ({ keyStart, payloadStart }: Place): number =>
    Math.min(payloadStart, isCut ? keyStart + BOUND_BYTES_MAX : Infinity);
  const comparison = compareKeys(place.bytes, place.keyStart, endOf(place), before.bytes, before.keyStart, endOf(before));
  // The records of a sequence have neither an order nor a key.
  return comparison > 0 || (comparison === 0 && (isCut || (place.order === 0 && place.keyLength === 0)));
}

export interface BlobVisitor {
  /** Gets the bytes of each page of data, which are valid during the call. False ends the walk at this page. */
  piece(bytes: Buffer, index: number): boolean | Reading<boolean>;
  gap(bad: BadPage): void;
}

/** Begins at this page of data. Returns the one where it has ended; null at the end of the blob. */
export function* walkBlob({ root, length }: Blob, from: number, visitor: BlobVisitor): Reading<number | null> {
  function* visit(page: Reference, first: number, span: number, siblings: readonly Reference[]): Reading<number | null> {
    const target = sparePages.pop() ?? Page.withMemory();
    const isHole = page.number === NO_PAGE;
    const reason = isHole ? null : yield { page, siblings, target };
    const leftBytes = length - first * BLOB_PAGE_BYTES;
    let end: number | null = null;
    if (reason !== null) visitor.gap({ page, reason });
    else if (span === 1) {
      const result = visitor.piece((isHole ? ZEROS : target.bytes.subarray(SEAL_BYTES)).subarray(0, leftBytes), first);
      end = (typeof result === 'boolean' ? result : yield* result) ? null : first;
    } else {
      const below = span / INDEX_WIDTH;
      const count = Math.min(INDEX_WIDTH, Math.ceil(leftBytes / BLOB_PAGE_BYTES / below));
      const children = Array.from({ length: count }, (_, at) =>
        isHole ? page : referenceAt(target.bytes, indexSlotAt(target, at)),
      );
      for (const [at, child] of children.entries())
        if (end === null && first + (at + 1) * below > from) end = yield* visit(child, first + at * below, below, children);
    }
    sparePages.push(target);
    return end;
  }
  return from * BLOB_PAGE_BYTES >= length ? null : yield* visit(root, 0, spanOf(length), []);
}
