/** Changes the pages along the current path (path.ts): makes them writable, keeps the totals, and splits and merges them. */
import { childAt, childBytes, childNumberAt, childrenOf, childSizeAt, childStampAt, childWeightAt } from './branch.ts';
import { BOUND_BYTES_MAX, BRANCH_SLOT_BYTES, branchHasRoom, fillBranch, insertChild, NO_KEY } from './branch.ts';
import { removeChild, setChild, setChildTotals } from './branch.ts';
import type { Child } from './branch.ts';
import { Page } from './frames.ts';
import { isBare, KIND, NO_PAGE } from './layout.ts';
import { appendRecords, LEAF_SLOT_BYTES, leafOrderAt, lengthOf, removeRecords, startAt } from './leaf.ts';
import { PageDamagedError } from './page-file.ts';
import type { Pages } from './pages.ts';
import { path } from './path.ts';
import { Place } from './place.ts';
import { countOf, heightOf, liveBytesOf, reset, ROOM_BYTES } from './slots.ts';

/** What a record adds to the weight of its tree. It must not use the pages. */
export type Weigh = (place: Place) => number;

/** A tree, as this file changes it. */
export interface Shape {
  readonly pages: Pages;
  readonly isShadowed: boolean;
  readonly weigh: Weigh | null;
  number: number;
  stamp: number;
  size: number;
  weight: number;
}

/** A page with less than this is merged with a neighbour, if that leaves some room. */
const SMALL_BYTES = ROOM_BYTES / 3;
const MERGED_BYTES_MAX = (ROOM_BYTES * 7) / 8;

const neighbour = new Page();
const added = new Page();
const place = new Place();
const other = new Place();

/** Makes the page at this depth writable, and adds to the totals above it. */
export function changePath(tree: Shape, depth: number, size: number, weight: number, getsReferences = false): void {
  const { pages, isShadowed } = tree;
  const hasTotals = size !== 0 || weight !== 0;
  let child = path.at(depth);
  let hasMoved = pages.change(child, isShadowed, getsReferences);
  for (let above = depth - 1; above >= 0 && (hasMoved || hasTotals); above -= 1) {
    const parent = path.at(above);
    const step = path.stepAt(above);
    const hasParentMoved = pages.change(parent, isShadowed);
    if (hasMoved) setChild(parent, step, child.number, child.stamp);
    if (hasTotals) setChildTotals(parent, step, childSizeAt(parent, step) + size, childWeightAt(parent, step) + weight);
    child = parent;
    hasMoved = hasParentMoved;
  }
  if (hasMoved) {
    tree.number = child.number;
    tree.stamp = child.stamp;
  }
  tree.size += size;
  tree.weight += weight;
}

export function weightOf({ weigh }: Pick<Shape, 'weigh'>, leaf: Page, from: number, to: number): number {
  let weight = 0;
  if (weigh) for (let at = from; at < to; at += 1) weight += weigh(place.show(leaf, at));
  return weight;
}

/** Gives an empty tree its first leaf, and puts that on the path. */
export function plant(tree: Shape, getsReferences: boolean): void {
  const leaf = path.at(0);
  tree.pages.create(leaf, tree.isShadowed, !getsReferences);
  reset(leaf, KIND.leaf, 0);
  tree.pages.addSlack(ROOM_BYTES);
  [tree.number, tree.stamp] = [leaf.number, leaf.stamp];
  path.depth = path.steps[0] = 0;
}

/** Whether the path is the first or the last one of the tree, down to this depth. */
function isAtEdge(depth: number, edge: 'first' | 'last'): boolean {
  for (let above = 0; above < depth; above += 1)
    if (path.stepAt(above) !== (edge === 'first' ? 0 : countOf(path.at(above)) - 1)) return false;
  return true;
}

/** What an insertion does about a full leaf: begin a new one before or after it, or divide it at an index. */
export function splitPoint(recordBytes: number): 'before' | 'after' | number {
  const { depth } = path;
  const leaf = path.at(depth);
  const [at, count] = [path.stepAt(depth), countOf(leaf)];
  // Records that arrive in order fill one page after the other.
  if (at === count && (count === 1 || isAtEdge(depth, 'last'))) return 'after';
  if (at === 0 && (count === 1 || isAtEdge(depth, 'first'))) return 'before';
  const half = (liveBytesOf(leaf, LEAF_SLOT_BYTES) + recordBytes) / 2;
  let middle = 0;
  for (let bytes = 0; bytes < half && middle < count - 1; middle += 1)
    bytes += lengthOf(leaf.bytes, startAt(leaf, middle)) + LEAF_SLOT_BYTES + (middle === at ? recordBytes : 0);
  return Math.max(1, middle);
}

/** Moves the records from this index on into a new leaf. Both must have some. The path is outdated afterwards. */
export function splitLeaf(tree: Shape, middle: number): void {
  const { depth } = path;
  changePath(tree, depth, 0, 0);
  const leaf = path.at(depth);
  const count = countOf(leaf);
  tree.pages.create(added, tree.isShadowed, isBare(leaf.stamp));
  reset(added, KIND.leaf, 0);
  appendRecords(added, leaf, middle, count);
  removeRecords(leaf, middle, count);
  const [size, weight] = [count - middle, weightOf(tree, added, 0, count - middle)];
  addSibling(tree, depth, leaf, { ...boundBetween(leaf, added), number: added.number, stamp: added.stamp, size, weight });
}

/** Adds a new leaf with one record of this weight beside the leaf of the path, which doesn't change. The path is outdated afterwards. */
export function addLeaf(tree: Shape, isBefore: boolean, leaf: Page, weight: number): void {
  const { depth } = path;
  const old = path.at(depth);
  const [left, right] = isBefore ? [leaf, old] : [old, leaf];
  const totals = isBefore ? { size: countOf(old), weight: weightOf(tree, old, 0, countOf(old)) } : { size: 1, weight };
  tree.size += depth === 0 ? 1 : 0;
  tree.weight += depth === 0 ? weight : 0;
  if (depth > 0) {
    changePath(tree, depth - 1, 1, weight);
    const [parent, step] = [path.at(depth - 1), path.stepAt(depth - 1)];
    setChildTotals(parent, step, childSizeAt(parent, step) + 1, childWeightAt(parent, step) + weight);
  }
  addSibling(tree, depth, left, { ...boundBetween(left, right), number: right.number, stamp: right.stamp, ...totals });
}

/** The shortest one, or its first bytes. */
export function boundBetween(left: Page, right: Page): Pick<Child, 'order' | 'key'> {
  const order = leafOrderAt(right, 0);
  if (leafOrderAt(left, countOf(left) - 1) !== order) return { order, key: NO_KEY };
  const { bytes, keyStart, payloadStart } = place.show(right, 0);
  other.show(left, countOf(left) - 1);
  const lengthMax = Math.min(BOUND_BYTES_MAX, payloadStart - keyStart);
  const commonMax = Math.min(lengthMax, other.payloadStart - other.keyStart);
  let common = 0;
  while (common < commonMax && bytes[keyStart + common] === other.bytes[other.keyStart + common]) common += 1;
  return { order, key: Buffer.from(bytes.subarray(keyStart, keyStart + Math.min(lengthMax, common + 1))) };
}

/** Puts `left` in the place of the page at this depth, and a child after it that has taken a part of its totals. */
function addSibling(tree: Shape, depth: number, left: Page, right: Child): void {
  const { number, stamp } = left;
  if (heightOf(left) === 0) tree.pages.addSlack(ROOM_BYTES);
  if (depth === 0) {
    const height = heightOf(left) + 1;
    const rest = { order: 0, key: NO_KEY, number, stamp, size: tree.size - right.size, weight: tree.weight - right.weight };
    tree.pages.create(neighbour, tree.isShadowed, false);
    fillBranch(neighbour, height, [rest, right]);
    [tree.number, tree.stamp] = [neighbour.number, neighbour.stamp];
    return;
  }
  changePath(tree, depth - 1, 0, 0);
  const [parent, step] = [path.at(depth - 1), path.stepAt(depth - 1)];
  setChild(parent, step, number, stamp);
  setChildTotals(parent, step, childSizeAt(parent, step) - right.size, childWeightAt(parent, step) - right.weight);
  if (branchHasRoom(parent, childBytes(right))) insertChild(parent, step + 1, right);
  else splitBranch(tree, depth - 1, childrenOf(parent).toSpliced(step + 1, 0, right));
}

/** @param children too many for the writable branch at this depth */
function splitBranch(tree: Shape, depth: number, children: readonly Child[]): void {
  const branch = path.at(depth);
  const height = heightOf(branch);
  const half = children.reduce((sum, child) => sum + childBytes(child), 0) / 2;
  let bytes = 0;
  let middle = children.findIndex((child) => (bytes += childBytes(child)) > half);
  if (isAtEdge(depth + 1, 'last')) middle = children.length - 1;
  else if (isAtEdge(depth + 1, 'first') && children.every(({ key }) => key.length === 0)) middle = 1;
  const moved = children.slice(middle);
  fillBranch(branch, height, children.slice(0, middle));
  tree.pages.create(added, tree.isShadowed, false);
  fillBranch(added, height, moved);
  const { order = 0, key = NO_KEY } = moved[0] ?? {};
  const [size, weight] = [moved.reduce((sum, child) => sum + child.size, 0), moved.reduce((sum, child) => sum + child.weight, 0)];
  addSibling(tree, depth, branch, { order, key, number: added.number, stamp: added.stamp, size, weight });
}

/** Call this when the writable page at this depth has lost something. Removes it if it is empty, and merges it if it is small. */
export function shrink(tree: Shape, depth: number): void {
  const page = path.at(depth);
  const height = heightOf(page);
  if (height === 0 && countOf(page) === 0) tree.pages.addSlack(-ROOM_BYTES);
  if (depth === 0) shrinkRoot(tree);
  else if (countOf(page) === 0) {
    tree.pages.remove(page.number, page.stamp, tree.isShadowed);
    changePath(tree, depth - 1, 0, 0);
    removeChild(path.at(depth - 1), path.stepAt(depth - 1));
    shrink(tree, depth - 1);
  } else if (liveBytesOf(page, height === 0 ? LEAF_SLOT_BYTES : BRANCH_SLOT_BYTES) < SMALL_BYTES) {
    const step = path.stepAt(depth - 1);
    if (merge(tree, depth, step - 1) || merge(tree, depth, step + 1)) shrink(tree, depth - 1);
  }
}

/** Removes roots with a single child, as far as that needs no read. */
function shrinkRoot(tree: Shape): void {
  const { pages } = tree;
  const root = path.at(0);
  for (;;) {
    const count = countOf(root);
    if (count > 1 || (count === 1 && heightOf(root) === 0)) return;
    const { number, stamp } = root;
    [tree.number, tree.stamp] = count === 0 ? [NO_PAGE, 0] : [childNumberAt(root, 0), childStampAt(root, 0)];
    pages.remove(number, stamp, tree.isShadowed);
    if (!pages.cache.has(tree.number, tree.stamp)) return;
    pages.cache.read(tree.number, tree.stamp, root);
  }
}

/** Joins the page at this depth with this child of its parent. False if there is none, or both don't fit into one. */
function merge(tree: Shape, depth: number, otherStep: number): boolean {
  const { pages } = tree;
  const [page, parent, step] = [path.at(depth), path.at(depth - 1), path.stepAt(depth - 1)];
  if (otherStep < 0 || otherStep >= countOf(parent) || !readNeighbour(pages, parent, otherStep)) return false;
  const height = heightOf(page);
  const slotBytes = height === 0 ? LEAF_SLOT_BYTES : BRANCH_SLOT_BYTES;
  const boundBytes = height === 0 ? 0 : BOUND_BYTES_MAX + 1;
  if (liveBytesOf(page, slotBytes) + liveBytesOf(neighbour, slotBytes) + boundBytes > MERGED_BYTES_MAX) return false;
  const first = Math.min(step, otherStep);
  const [left, right] = step === first ? [page, neighbour] : [neighbour, page];
  const [before, after] = [childAt(parent, first), childAt(parent, first + 1)];
  pages.create(added, tree.isShadowed, isBare(left.stamp) && isBare(right.stamp));
  if (height === 0) {
    reset(added, KIND.leaf, 0);
    pages.addSlack(-ROOM_BYTES);
    for (const each of [left, right]) appendRecords(added, each, 0, countOf(each));
  } else {
    const moved = childrenOf(right).map((child, at) => (at === 0 ? { ...child, order: after.order, key: after.key } : child));
    fillBranch(added, height, [...childrenOf(left), ...moved]);
  }
  for (const { number, stamp } of [before, after]) pages.remove(number, stamp, tree.isShadowed);
  changePath(tree, depth - 1, 0, 0);
  setChild(parent, first, added.number, added.stamp);
  setChildTotals(parent, first, before.size + after.size, before.weight + after.weight);
  removeChild(parent, first + 1);
  return true;
}

/** A deletion doesn't fail because the page beside it is damaged. On a member, it doesn't wait for that page either: the tidier merges them later. */
function readNeighbour({ cache, garbage }: Pages, parent: Page, at: number): boolean {
  if ((garbage.isCollectedInBackground || cache.wanted) && !cache.has(childNumberAt(parent, at), childStampAt(parent, at)))
    return false;
  try {
    cache.read(childNumberAt(parent, at), childStampAt(parent, at), neighbour);
    return true;
  } catch (error) {
    if (error instanceof PageDamagedError) return false;
    throw error;
  }
}
