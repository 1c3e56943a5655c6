/**
 * A long byte string in pages of data, below as many levels of index pages as it needs. The caller keeps the root and the length. A page
 * that was never written holds zeros, and needs no space.
 */
import { copyBytes } from '../../base/bytes.ts';
import { Page } from './frames.ts';
import { KIND, KIND_AT, NO_PAGE, NO_REFERENCE, PAGE_BYTES, REFERENCE_BYTES, SEAL_BYTES } from './layout.ts';
import { numberAt, referenceAt, stampAt, writeReference } from './layout.ts';
import type { Reference } from './layout.ts';
import type { Pages } from './pages.ts';

/** What one page holds. */
export const BLOB_PAGE_BYTES = PAGE_BYTES - SEAL_BYTES;

const INDEX_START = KIND_AT + 1;
export const INDEX_WIDTH = Math.floor((PAGE_BYTES - INDEX_START) / REFERENCE_BYTES);

/** The pages of a longer blob pass through the cache without displacing others. */
const STAYING_PAGES_MAX = 64;

const EXPECTED_PAGES_MAX = 1024;

export interface Blob {
  readonly root: Reference;
  readonly length: number;
}

export const EMPTY_BLOB: Blob = { root: NO_REFERENCE, length: 0 };

export function indexSlotAt({ base }: Page, at: number): number {
  return base + INDEX_START + at * REFERENCE_BYTES;
}

/** How many pages of data the root has room for. */
export function spanOf(length: number): number {
  let span = 1;
  while (span * BLOB_PAGE_BYTES < length) span *= INDEX_WIDTH;
  return span;
}

/** About what a blob of this length takes, including its index. */
export function blobPageBytes(length: number): number {
  const count = Math.ceil(length / BLOB_PAGE_BYTES);
  return (count + (count > 1 ? Math.ceil(count / INDEX_WIDTH) : 0)) * PAGE_BYTES;
}

const view = new Page();
const spare = Page.withMemory();
const path: Page[] = [];

/** Copies a part of the blob. @throws PageDamagedError */
export function readBlob(
  pages: Pages,
  blob: Blob,
  start: number,
  end: number,
  target: Buffer,
  to: number,
  isPassing = end - start > STAYING_PAGES_MAX * BLOB_PAGE_BYTES,
): void {
  const windowBytes = pages.cache.expectedCountMax * BLOB_PAGE_BYTES;
  let expectedEnd = end - start <= BLOB_PAGE_BYTES - (start % BLOB_PAGE_BYTES) || pages.isCached ? end : start;
  for (let at = start; at < end;) {
    if (at >= expectedEnd) expectPart(pages, blob, at, (expectedEnd = Math.min(end, at + windowBytes)), isPassing);
    const offset = at % BLOB_PAGE_BYTES;
    const count = Math.min(end - at, BLOB_PAGE_BYTES - offset);
    pages.begin();
    if (showData(pages, blob, at, isPassing))
      copyBytes(view.bytes, view.base + SEAL_BYTES + offset, target, to + at - start, count);
    else target.fill(0, to + at - start, to + at - start + count);
    at += count;
  }
}

/** See `Cache.expect`. */
export function expectPart(pages: Pages, blob: Blob, start: number, end: number, isPassing: boolean): void {
  const { cache } = pages;
  const missing: Reference[] = [];
  pages.begin();
  if (blob.length > BLOB_PAGE_BYTES && blob.root.number !== NO_PAGE) cache.read(blob.root.number, blob.root.stamp, view);
  missingInBlob(pages, blob, start, end, missing, cache.expectedCountMax + 1);
  cache.expect(missing, isPassing);
}

/** Tells the running attempt, if there is one, that it will probably need this part. */
export function expectBlob(pages: Pages, blob: Blob, start = 0, end = blob.length): void {
  const { wanted } = pages.cache;
  if (wanted) missingInBlob(pages, blob, start, end, wanted, EXPECTED_PAGES_MAX);
}

/** Uses the pages of a part, without copying it. */
export function touchBlob(pages: Pages, blob: Blob, start: number, end: number): void {
  expectBlob(pages, blob, start, end);
  for (let at = start - (start % BLOB_PAGE_BYTES); at < Math.min(end, blob.length); at += BLOB_PAGE_BYTES) {
    pages.begin();
    showData(pages, blob, at, true);
  }
}

/** Calls `read` with the page that holds this byte, and the byte's offset there. This saves a copy. */
export function withBlobPage<Value>(
  pages: Pages,
  blob: Blob,
  position: number,
  read: (bytes: Buffer, at: number) => Value,
): Value {
  const offset = SEAL_BYTES + (position % BLOB_PAGE_BYTES);
  pages.begin();
  return showData(pages, blob, position, false) ? read(view.bytes, view.base + offset) : read(spare.bytes.fill(0), offset);
}

export function blobByteAt(pages: Pages, blob: Blob, position: number): number {
  pages.begin();
  return showData(pages, blob, position, false) ? (view.bytes[view.base + SEAL_BYTES + (position % BLOB_PAGE_BYTES)] ?? 0) : 0;
}

/** Like `Buffer.compare`. It takes no frames, so it can be used within an operation on a tree. */
export function compareBlob(pages: Pages, blob: Blob, other: Buffer, start: number, end: number): number {
  const length = Math.min(blob.length, end - start);
  for (let at = 0; at < length; at += BLOB_PAGE_BYTES) {
    const count = Math.min(length - at, BLOB_PAGE_BYTES);
    if (!showData(pages, blob, at, null)) {
      spare.bytes.fill(0);
      view.moveTo(spare);
    }
    const from = view.base + SEAL_BYTES;
    const comparison = view.bytes.compare(other, start + at, start + at + count, from, from + count);
    if (comparison !== 0) return comparison;
  }
  return blob.length - (end - start);
}

/** Shows the page with this byte. False if that holds zeros. @param isPassing null to leave the cache as it is */
function showData({ cache }: Pages, { root, length }: Blob, position: number, isPassing: boolean | null): boolean {
  const index = Math.floor(position / BLOB_PAGE_BYTES);
  let { number, stamp } = root;
  for (let span = spanOf(length); number !== NO_PAGE; span /= INDEX_WIDTH) {
    if (isPassing === null) cache.peek(number, stamp, view, spare);
    else cache.read(number, stamp, view, isPassing && span === 1);
    if (span === 1) return true;
    const at = indexSlotAt(view, Math.floor((index % span) / (span / INDEX_WIDTH)));
    number = numberAt(view.bytes, at);
    stamp = stampAt(view.bytes, at);
  }
  return false;
}

/** Adds the pages that reading this part would have to wait for next, up to `countMax` in all. It reads nothing from disk. */
export function missingInBlob(
  pages: Pages,
  blob: Blob,
  start: number,
  end: number,
  missing: Reference[],
  countMax: number,
): void {
  const { cache } = pages;
  const visit = (page: Reference, first: number, span: number): void => {
    const isWanted = first * BLOB_PAGE_BYTES < end && (first + span) * BLOB_PAGE_BYTES > start;
    if (!isWanted || page.number === NO_PAGE || missing.length >= countMax) return;
    if (!cache.has(page.number, page.stamp)) missing.push(page);
    else if (span > 1) {
      const below = span / INDEX_WIDTH;
      const from = Math.max(0, Math.floor((start / BLOB_PAGE_BYTES - first) / below));
      for (let at = from; at < INDEX_WIDTH && (first + at * below) * BLOB_PAGE_BYTES < end; at += 1) {
        cache.peek(page.number, page.stamp, view, spare);
        visit(referenceAt(view.bytes, indexSlotAt(view, at)), first + at * below, below);
      }
    }
  };
  visit(blob.root, 0, spanOf(blob.length));
}

export interface BlobWrite {
  /** Where the bytes go. */
  readonly offset: number;
  readonly bytes: Buffer;
  /** That of the blob afterwards, which isn't shorter than before. */
  readonly length: number;
  readonly isShadowed: boolean;
  /** Its pages aren't likely to be needed soon. By default, that goes for a long write. */
  readonly isPassing?: boolean;
}

/** Overwrites or extends a blob, which must not be used afterwards unless a pin or the journal keeps it. */
export function writeBlob(pages: Pages, blob: Blob, write: BlobWrite): Blob {
  const { offset, bytes, length, isShadowed, isPassing = bytes.length > STAYING_PAGES_MAX * BLOB_PAGE_BYTES } = write;
  const span = spanOf(length);
  let { root } = blob;
  for (let had = spanOf(blob.length); had < span && root.number !== NO_PAGE; had *= INDEX_WIDTH) {
    pages.begin();
    createIndex(pages, view, isShadowed);
    writeReference(view.bytes, indexSlotAt(view, 0), root.number, root.stamp);
    root = { number: view.number, stamp: view.stamp };
  }
  for (let at = 0; at < bytes.length;) {
    const inPage = (offset + at) % BLOB_PAGE_BYTES;
    const count = Math.min(bytes.length - at, BLOB_PAGE_BYTES - inPage);
    pages.begin();
    root = changeData(pages, root, span, Math.floor((offset + at) / BLOB_PAGE_BYTES), { isShadowed, isPassing, count });
    copyBytes(bytes, at, view.bytes, view.base + SEAL_BYTES + inPage, count);
    at += count;
  }
  return { root, length };
}

function createIndex(pages: Pages, page: Page, isShadowed: boolean): void {
  pages.create(page, isShadowed, false);
  page.bytes.fill(0, page.base, page.base + PAGE_BYTES);
  page.bytes[page.base + KIND_AT] = KIND.index;
}

interface DataChange {
  readonly isShadowed: boolean;
  readonly isPassing: boolean;
  /** How many bytes of the page will be written. */
  readonly count: number;
}

/** Shows a page of data that may be changed. Returns the new root of this part of the blob. */
function changeData(pages: Pages, root: Reference, span: number, index: number, change: DataChange, depth = 0): Reference {
  const page = span === 1 ? view : (path[depth] ??= new Page());
  const { isShadowed, isPassing, count } = change;
  const isNew = root.number === NO_PAGE;
  if (span === 1 && (isNew || count === BLOB_PAGE_BYTES)) {
    if (!isNew) pages.remove(root.number, root.stamp, isShadowed);
    pages.create(page, isShadowed, true, isPassing);
    if (count < BLOB_PAGE_BYTES) page.bytes.fill(0, page.base, page.base + PAGE_BYTES);
  } else if (isNew) createIndex(pages, page, isShadowed);
  else {
    pages.cache.read(root.number, root.stamp, page);
    pages.change(page, isShadowed);
  }
  if (span > 1) {
    const below = span / INDEX_WIDTH;
    const at = indexSlotAt(page, Math.floor(index / below));
    const child = changeData(pages, referenceAt(page.bytes, at), below, index % below, change, depth + 1);
    writeReference(page.bytes, at, child.number, child.stamp);
  }
  return { number: page.number, stamp: page.stamp };
}
