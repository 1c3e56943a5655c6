/**
 * A layer holds sorted records of one range of orders, and never changes. Its data is a row of blocks. Its head is a filter, followed by the
 * first order and the end of each block.
 */
import { lineMayHold, lineStartOf } from './filter.ts';
import { missingInBlob, readBlob, withBlobPage } from '../pages/blob.ts';
import type { PageStore } from '../pages/page-store.ts';
import { PageDamagedError } from '../pages/page-file.ts';
import { NO_REFERENCE } from '../pages/layout.ts';
import { copyBytes } from '../../base/bytes.ts';
import type { Reference } from '../pages/layout.ts';
import { decodeBlock, ORDER_BYTES } from './block.ts';
import { SORT_KEYS } from '../pages/slots.ts';
import type { Pages } from '../pages/pages.ts';
import type { Blob } from '../pages/blob.ts';

export const INDEX_ENTRY_BYTES = ORDER_BYTES + 4;
/** Recently decoded blocks are kept, so that the next SCAN call can reuse them. */
const DECODED_BLOCKS_MAX = 32;

/** In memory, or in pages. */
export type Bytes = Buffer | Blob;

/** The orders from `first` to `last`, including both. */
export interface Interval {
  readonly first: number;
  readonly last: number;
}

export const LAST_ORDER = SORT_KEYS - 1;

export interface Layer<Data extends Bytes = Bytes> extends Interval {
  /** Unique in its file, even when the tidier moves its pages; 0 until it is stored. */
  readonly id: number;
  /** Including marks. */
  readonly count: number;
  /** The size of its blocks before compression. */
  readonly rawBytes: number;
  readonly filterBytes: number;
  readonly head: Bytes;
  readonly data: Data;
}

const scratch = Buffer.alloc(ORDER_BYTES);

/** The result is valid until the next call. */
function readHead(pages: Pages, { head }: Layer, start: number, length: number): Buffer {
  if (head instanceof Uint8Array) copyBytes(head, start, scratch, 0, length);
  else readBlob(pages, head, start, start + length, scratch, 0);
  return scratch;
}

export function mayHold(pages: Pages, { head, filterBytes }: Pick<Layer, 'head' | 'filterBytes'>, order: number): boolean {
  const start = lineStartOf(order, filterBytes);
  return head instanceof Uint8Array
    ? lineMayHold(head, start, order)
    : withBlobPage(pages, head, start, (bytes, at) => lineMayHold(bytes, at, order));
}

export function blockCountOf({ head, filterBytes }: Layer): number {
  return (head.length - filterBytes) / INDEX_ENTRY_BYTES;
}

/** The order of a block's first record. Past the last block, it returns the order that follows the layer's range. */
export function firstOrderOf(pages: Pages, layer: Layer, block: number): number {
  if (block >= blockCountOf(layer)) return layer.last + 1;
  return readHead(pages, layer, layer.filterBytes + block * INDEX_ENTRY_BYTES, ORDER_BYTES).readUIntLE(0, ORDER_BYTES);
}

/** The offset of a block in the layer's data. The index stores the end of each block. */
export function offsetOf(pages: Pages, layer: Layer, block: number): number {
  return block === 0 ? 0 : readHead(pages, layer, layer.filterBytes + block * INDEX_ENTRY_BYTES - 4, 4).readUInt32LE(0);
}

/** The only block that can have this order. */
export function blockFor(pages: Pages, layer: Layer, order: number): number {
  let from = 1;
  let to = blockCountOf(layer);
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (firstOrderOf(pages, layer, middle) > order) to = middle;
    else from = middle + 1;
  }
  return from - 1;
}

const decodedBlocks = new WeakMap<PageStore, Map<string, Buffer>>();

/** The pages that reading a block would wait for first. */
export function missingInBlock(pages: Pages, layer: Layer, block: number): Reference[] {
  const [{ data }, missing] = [layer, new Array<Reference>()];
  if ('root' in data)
    missingInBlob(pages, data, offsetOf(pages, layer, block), offsetOf(pages, layer, block + 1), missing, Infinity);
  return missing.some(({ number }) => pages.cache.damaged.has(number)) ? [] : missing;
}

/** The result never changes. @throws PageDamagedError */
export function readBlock(pages: Pages, layer: Layer, block: number): Buffer {
  const { data } = layer;
  const [start, end] = [offsetOf(pages, layer, block), offsetOf(pages, layer, block + 1)];
  if (data instanceof Uint8Array) return decoded(data.subarray(start, end), NO_REFERENCE);
  const [recent = new Map<string, Buffer>(), name] = [decodedBlocks.get(pages.store), `${layer.id} ${block}`];
  const known = recent.get(name);
  if (known) return known;
  const stored = Buffer.allocUnsafeSlow(end - start);
  readBlob(pages, data, start, end, stored, 0, true);
  const result = decoded(stored, data.root);
  if (recent.size >= Math.min(DECODED_BLOCKS_MAX, pages.cache.expectedCountMax / 4))
    recent.delete(recent.keys().next().value ?? '');
  decodedBlocks.set(pages.store, recent.set(name, result));
  return result;
}

export const NOT_A_BLOCK = 'a block of its layer cannot be decoded';

function decoded(stored: Buffer, { number, stamp }: Reference): Buffer {
  const block = decodeBlock(stored);
  if (!block) throw new PageDamagedError(number, stamp, NOT_A_BLOCK);
  return block;
}
