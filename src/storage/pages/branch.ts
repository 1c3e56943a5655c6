/**
 * A branch has a slot of 32 bytes for each child: a lower bound for its records, its reference, and the number and the weight of its
 * records. The bound is greater than all records of the child before. That of the first child is never read.
 */
import { copyBytes } from '../../base/bytes.ts';
import type { Page } from './frames.ts';
import { KIND } from './layout.ts';
import { compareKeys } from './record.ts';
import { addDeadBytes, addToCount, countOf, gapOf, growHeap, HEADER_WORDS, heightOf, liveBytesOf, OFFSET_MASK } from './slots.ts';
import { orderIn, reset, ROOM_BYTES, writeOrder } from './slots.ts';
import type { Sought } from './slots.ts';

export const BRANCH_SLOT_BYTES = 32;
const SLOT_WORDS = BRANCH_SLOT_BYTES / 4;
const NUMBER_WORD = 2;
/** The lower 32 bits. Four more are in the second word. */
const SIZE_WORD = 3;
const STAMP_FLOAT = 2;
const WEIGHT_FLOAT = 3;
const TWO_TO_32 = 2 ** 32;

/**
 * The key of a bound is stored after a byte with its length. One of this length may have been cut. A key that begins with all of it is
 * compared with the child's first record instead, so no branch needs a blob.
 */
export const BOUND_BYTES_MAX = 255;

/** A child, outside of any page. */
export interface Child {
  readonly order: number;
  readonly key: Buffer;
  readonly number: number;
  readonly stamp: number;
  readonly size: number;
  readonly weight: number;
}

export const NO_KEY: Buffer = Buffer.alloc(0);

function wordOf({ base }: Page, at: number): number {
  return (base >>> 2) + HEADER_WORDS + SLOT_WORDS * at;
}

export function childOrderAt(page: Page, at: number): number {
  return orderIn(page, wordOf(page, at));
}

export function childNumberAt(page: Page, at: number): number {
  return page.words[wordOf(page, at) + NUMBER_WORD] ?? 0;
}

export function childStampAt(page: Page, at: number): number {
  return page.floats[(wordOf(page, at) >>> 1) + STAMP_FLOAT] ?? 0;
}

export function childSizeAt(page: Page, at: number): number {
  const word = wordOf(page, at);
  const high = ((page.words[word + 1] ?? 0) >>> 12) & 0xf;
  const low = page.words[word + SIZE_WORD] ?? 0;
  return high === 0 ? low : high * TWO_TO_32 + low;
}

export function childWeightAt(page: Page, at: number): number {
  return page.floats[(wordOf(page, at) >>> 1) + WEIGHT_FLOAT] ?? 0;
}

export function setChild(page: Page, at: number, number: number, stamp: number): void {
  const word = wordOf(page, at);
  page.words[word + NUMBER_WORD] = number;
  page.floats[(word >>> 1) + STAMP_FLOAT] = stamp;
}

export function setChildTotals(page: Page, at: number, size: number, weight: number): void {
  const word = wordOf(page, at);
  page.words[word + 1] = ((page.words[word + 1] ?? 0) & ~0xf000) | (size < TWO_TO_32 ? 0 : Math.floor(size / TWO_TO_32) << 12);
  page.words[word + SIZE_WORD] = size;
  page.floats[(word >>> 1) + WEIGHT_FLOAT] = weight;
}

/** With a copy of its bound. */
export function childAt(page: Page, at: number): Child {
  const start = page.base + ((page.words[wordOf(page, at) + 1] ?? 0) & OFFSET_MASK);
  const key = start === page.base ? NO_KEY : Buffer.from(page.bytes.subarray(start + 1, start + 1 + (page.bytes[start] ?? 0)));
  const [number, stamp] = [childNumberAt(page, at), childStampAt(page, at)];
  return {
    order: childOrderAt(page, at),
    key,
    number,
    stamp,
    size: childSizeAt(page, at),
    weight: childWeightAt(page, at),
  };
}

/** How far a guess is usually off, in slots. */
const GUESS_ERROR = 3;

/**
 * The only child that can have this place: the last one whose bound is not greater. It narrows the range in `sought` to that child.
 *
 * Each probe waits for memory. Hashes are spread evenly, so the first two probes enclose the slot that the range suggests.
 *
 * @param isFirstAbove whether the first record of a child comes after the place
 */
export function searchBranch(page: Page, sought: Sought, isFirstAbove: (page: Page, at: number) => boolean): number {
  const { words } = page;
  const { high, highMin, highMax } = sought;
  const first = wordOf(page, 0);
  const count = countOf(page);
  let from = 1;
  let to = count;
  let next = (((high - highMin) * count) / (highMax - highMin + 1)) | 0;
  for (let isGuess = true; from < to; isGuess = false) {
    const probe = next < from ? from : next < to ? next : to - 1;
    const ownHigh = words[first + SLOT_WORDS * probe] ?? 0;
    const isAbove = ownHigh === high ? (isBoundAbove(page, probe, sought) ?? isFirstAbove(page, probe)) : ownHigh > high;
    if (isAbove) to = probe;
    else from = probe + 1;
    next = isGuess ? probe + (isAbove ? -GUESS_ERROR : GUESS_ERROR) : (from + to) >>> 1;
  }
  if (from > 1) sought.highMin = words[first + SLOT_WORDS * (from - 1)] ?? 0;
  if (from < count) sought.highMax = words[first + SLOT_WORDS * from] ?? 0;
  return from - 1;
}

/** Null if the bound doesn't tell. The upper bits of the orders must be equal. */
function isBoundAbove(page: Page, at: number, { low, key, start, end }: Sought): boolean | null {
  const { bytes, base } = page;
  const rest = page.words[wordOf(page, at) + 1] ?? 0;
  if (rest >>> 16 !== low) return rest >>> 16 > low;
  if ((rest & OFFSET_MASK) === 0) return false;
  const boundStart = base + (rest & OFFSET_MASK) + 1;
  const length = bytes[boundStart - 1] ?? 0;
  const isCut = length === BOUND_BYTES_MAX;
  const comparison = compareKeys(bytes, boundStart, boundStart + length, key, start, isCut ? Math.min(end, start + length) : end);
  return isCut && comparison === 0 ? null : comparison > 0;
}

export function childBytes({ key }: Pick<Child, 'key'>): number {
  return BRANCH_SLOT_BYTES + (key.length === 0 ? 0 : 1 + key.length);
}

export function branchHasRoom(page: Page, bytes: number): boolean {
  return liveBytesOf(page, BRANCH_SLOT_BYTES) + bytes <= ROOM_BYTES;
}

export function childrenOf(page: Page): Child[] {
  return Array.from({ length: countOf(page) }, (_, at) => childAt(page, at));
}

/** Replaces all children. The page must have room for them. */
export function fillBranch(page: Page, height: number, children: readonly Child[]): void {
  reset(page, KIND.branch, height);
  for (const [at, child] of children.entries()) insertChild(page, at, at === 0 ? { ...child, key: NO_KEY } : child);
}

/** The page must have room for it. */
export function insertChild(page: Page, at: number, child: Child): void {
  const { order, key, number, stamp, size, weight } = child;
  if (gapOf(page, BRANCH_SLOT_BYTES) < childBytes(child)) fillBranch(page, heightOf(page), childrenOf(page));
  const word = wordOf(page, at);
  page.words.copyWithin(word + SLOT_WORDS, word, wordOf(page, countOf(page)));
  addToCount(page, 1);
  const offset = key.length === 0 ? 0 : growHeap(page, 1 + key.length);
  if (offset > 0) page.bytes[page.base + offset] = key.length;
  copyBytes(key, 0, page.bytes, page.base + offset + 1, key.length);
  writeOrder(page, word, order, offset);
  setChild(page, at, number, stamp);
  setChildTotals(page, at, size, weight);
}

export function removeChild(page: Page, at: number): void {
  const word = wordOf(page, at);
  const offset = (page.words[word + 1] ?? 0) & OFFSET_MASK;
  if (offset > 0) addDeadBytes(page, 1 + (page.bytes[page.base + offset] ?? 0));
  page.words.copyWithin(word, word + SLOT_WORDS, wordOf(page, countOf(page)));
  addToCount(page, -1);
}
