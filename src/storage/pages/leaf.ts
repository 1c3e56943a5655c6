/**
 * A leaf holds records (record.ts). Its slots have eight bytes, and say how many references a record ends with. A long key is stored as
 * its first bytes, followed by a blob with the rest.
 */
import { copyBytes } from '../../base/bytes.ts';
import { compareBlob } from './blob.ts';
import type { Blob } from './blob.ts';
import { Page } from './frames.ts';
import { KIND, numberAt, REFERENCE_BYTES, referenceAt } from './layout.ts';
import type { Pages } from './pages.ts';
import { compareKeys, INDEX_BYTES, lengthBytes, readLength } from './record.ts';
import { addDeadBytes, addToCount, countOf, gapOf, growHeap, HEADER_WORDS, liveBytesOf, OFFSET_MASK } from './slots.ts';
import { orderIn, reset, ROOM_BYTES, writeOrder } from './slots.ts';
import type { Sought } from './slots.ts';

export const LEAF_SLOT_BYTES = INDEX_BYTES;
const SLOT_WORDS = LEAF_SLOT_BYTES / 4;

/** Longer keys need a blob. */
export const SHORT_KEY_BYTES_MAX = 1024;
export const KEY_HEAD_BYTES = 256;
/** The head, the length of the rest, and its root. */
export const LONG_KEY_BYTES = KEY_HEAD_BYTES + 4 + REFERENCE_BYTES;

/** With the longest short key, such a record fills a page. */
export const PAYLOAD_BYTES_MAX = ROOM_BYTES - LEAF_SLOT_BYTES - (1 + 2 + 2) - SHORT_KEY_BYTES_MAX;
export const REFERENCES_MAX = 3;

/** The flags of a slot: the number of references in the payload, and these bits. */
export const LONG_KEY = 4;
/** The owner of the tree has the same record elsewhere. Storing the record again clears it. */
export const COPY = 8;

function wordOf({ base }: Page, at: number): number {
  return (base >>> 2) + HEADER_WORDS + SLOT_WORDS * at;
}

export function leafOrderAt(page: Page, at: number): number {
  return orderIn(page, wordOf(page, at));
}

export function flagsAt(page: Page, at: number): number {
  return ((page.words[wordOf(page, at) + 1] ?? 0) >>> 12) & 0xf;
}

/** Where the record begins in `page.bytes`. */
export function startAt(page: Page, at: number): number {
  return page.base + ((page.words[wordOf(page, at) + 1] ?? 0) & OFFSET_MASK);
}

export function keyStartOf(bytes: Buffer, start: number): number {
  const lengthAt = start + 1 + lengthBytes(readLength(bytes, start + 1));
  return lengthAt + lengthBytes(readLength(bytes, lengthAt));
}

export function lengthOf(bytes: Buffer, start: number): number {
  const keyLength = readLength(bytes, start + 1);
  const payloadLength = readLength(bytes, start + 1 + lengthBytes(keyLength));
  return 1 + lengthBytes(keyLength) + lengthBytes(payloadLength) + keyLength + payloadLength;
}

/** @param keyStart that of a long key */
export function restOfKey(bytes: Buffer, keyStart: number): Blob {
  return { length: numberAt(bytes, keyStart + KEY_HEAD_BYTES), root: referenceAt(bytes, keyStart + KEY_HEAD_BYTES + 4) };
}

/** Negative if the record comes before the place. */
export function compareAt(pages: Pages, page: Page, at: number, { high, low, key, start, end }: Sought): number {
  const { words, bytes } = page;
  const word = wordOf(page, at);
  const ownHigh = words[word] ?? 0;
  if (ownHigh !== high) return ownHigh < high ? -1 : 1;
  const rest = words[word + 1] ?? 0;
  if (rest >>> 16 !== low) return (rest >>> 16) - low;
  const recordStart = page.base + (rest & OFFSET_MASK);
  const keyStart = keyStartOf(bytes, recordStart);
  if ((rest & (LONG_KEY << 12)) === 0)
    return compareKeys(bytes, keyStart, keyStart + readLength(bytes, recordStart + 1), key, start, end);
  const headEnd = Math.min(end, start + KEY_HEAD_BYTES);
  return (
    compareKeys(bytes, keyStart, keyStart + KEY_HEAD_BYTES, key, start, headEnd) ||
    compareBlob(pages, restOfKey(bytes, keyStart), key, headEnd, end)
  );
}

/** The index of the record at this place. If there is none, the bitwise complement of the index where it belongs. */
export function searchLeaf(pages: Pages, page: Page, sought: Sought): number {
  const { words } = page;
  const { high } = sought;
  const first = wordOf(page, 0);
  let from = 0;
  let to = countOf(page);
  while (from < to) {
    const middle = (from + to) >>> 1;
    const ownHigh = words[first + SLOT_WORDS * middle] ?? 0;
    const comparison = ownHigh === high ? compareAt(pages, page, middle, sought) : ownHigh < high ? -1 : 1;
    if (comparison === 0) return middle;
    if (comparison < 0) from = middle + 1;
    else to = middle;
  }
  return ~from;
}

export function leafHasRoom(page: Page, recordBytes: number): boolean {
  return liveBytesOf(page, LEAF_SLOT_BYTES) + recordBytes + LEAF_SLOT_BYTES <= ROOM_BYTES;
}

const spare = Page.withMemory();

/** Adds a slot for a record that the page has room for. Returns where the record begins in `page.bytes`. */
export function insertRecord(page: Page, at: number, order: number, flags: number, length: number): number {
  if (gapOf(page, LEAF_SLOT_BYTES) < length + LEAF_SLOT_BYTES) {
    spare.copyFrom(page);
    reset(page, KIND.leaf, 0);
    appendRecords(page, spare, 0, countOf(spare));
  }
  const word = wordOf(page, at);
  const count = countOf(page);
  if (at < count) page.words.copyWithin(word + SLOT_WORDS, word, wordOf(page, count));
  addToCount(page, 1);
  const offset = growHeap(page, length);
  writeOrder(page, word, order, (flags << 12) | offset);
  return page.base + offset;
}

export function setFlagsAt(page: Page, at: number, flags: number): void {
  const word = wordOf(page, at) + 1;
  page.words[word] = ((page.words[word] ?? 0) & ~0xf000) | (flags << 12);
}

/** Returns the room that this frees. */
export function removeRecords(page: Page, from: number, to: number): number {
  let bytes = 0;
  for (let at = from; at < to; at += 1) bytes += lengthOf(page.bytes, startAt(page, at));
  const count = countOf(page);
  if (to < count) page.words.copyWithin(wordOf(page, from), wordOf(page, to), wordOf(page, count));
  addToCount(page, from - to);
  addDeadBytes(page, bytes);
  return bytes + (to - from) * LEAF_SLOT_BYTES;
}

/** Adds records of another page after all others. The page must have room for them. */
export function appendRecords(page: Page, source: Page, from: number, to: number): void {
  for (let at = from; at < to; at += 1) {
    const start = startAt(source, at);
    const length = lengthOf(source.bytes, start);
    const target = insertRecord(page, countOf(page), leafOrderAt(source, at), flagsAt(source, at), length);
    copyBytes(source.bytes, start, page.bytes, target, length);
  }
}

/** Calls `visit` with the position of each reference of these records in `page.bytes`, the last one first. */
export function forEachLeafReference(
  page: Page,
  visit: (at: number, isKey: boolean) => void,
  from = 0,
  to = countOf(page),
): void {
  const { bytes } = page;
  for (let at = to - 1; at >= from; at -= 1) {
    const flags = flagsAt(page, at);
    if (flags === 0) continue;
    const start = startAt(page, at);
    const end = start + lengthOf(bytes, start);
    for (let count = 1; count <= (flags & REFERENCES_MAX); count += 1) visit(end - count * REFERENCE_BYTES, false);
    if ((flags & LONG_KEY) !== 0) visit(keyStartOf(bytes, start) + KEY_HEAD_BYTES + 4, true);
  }
}
