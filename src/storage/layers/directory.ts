/**
 * The tree that lists the layers of a table. Layers with the same interval form a range, and ranges don't overlap. A layer's record has the last
 * order of its range, and a key that puts newer layers first. It refers to the layer's blobs, so pins, garbage and the tidier need no special case.
 */
import { LAST_ORDER, mayHold } from './layer.ts';
import { assert } from '../../base/assert.ts';
import type { Pages } from '../pages/pages.ts';
import { copyOfRange, INTEGER_BYTES, readInteger, writeInteger } from '../pages/record.ts';
import type { Place } from '../pages/place.ts';
import type { Interval, Layer } from './layer.ts';
import { PAGE_BYTES, REFERENCE_BYTES, referenceAt, writeReference } from '../pages/layout.ts';
import { BLOB_PAGE_BYTES, blobPageBytes, EMPTY_BLOB, writeBlob } from '../pages/blob.ts';
import { NO_KEY } from '../pages/branch.ts';
import type { TreeRoot } from '../pages/tree.ts';
import { Cursor } from '../pages/cursor.ts';
import { Outdated } from './outdated.ts';
import type { NewLayer } from './builder.ts';
import { Tree } from '../pages/tree.ts';
import type { Blob } from '../pages/blob.ts';
import { lineMayHold, lineStartOf } from './filter.ts';

/** The integers that a record begins with. A short head follows them. Then come the roots of the data and of a long head. */
const FIELD = { id: 0, first: 1, count: 2, rawBytes: 3, filterBytes: 4, headBytes: 5, dataBytes: 6, deadBytes: 7 } as const;
const FIELDS_BYTES = 8 * INTEGER_BYTES;
/** Most layers are small. In a page of its own, their head would waste the cache. */
const SHORT_HEAD_BYTES_MAX = 1900;

export interface StoredLayer extends Layer<Blob> {
  /** How many older layers its range has. */
  readonly depth: number;
  /** Only for the newest layer: about how much of its range has been overwritten or deleted, or is a mark. */
  readonly deadBytes: number;
}

/** A range without layers represents the gap between two ranges. */
export interface Range extends Interval {
  /** Newest first. */
  readonly layers: readonly StoredLayer[];
}

/** Of all layers. `headBytes` is what lookups need in the cache, and `pageBytes` what the layers take on disk. */
export type LayerTotals = Record<(typeof TOTAL_NAMES)[number], number>;
export const TOTAL_NAMES = ['rawBytes', 'deadBytes', 'headBytes', 'pageBytes'] as const;
export const NO_TOTALS: Readonly<LayerTotals> = { rawBytes: 0, deadBytes: 0, headBytes: 0, pageBytes: 0 };

/** @param isKept if false, a short head is only valid until the next use of the pages */
export function layerAt(place: Place, isKept: boolean): StoredLayer {
  const { bytes, order, payloadStart, end, references } = place;
  const field = (at: number): number => fieldOf(place, at);
  const [headAt, rootAt] = [payloadStart + FIELDS_BYTES, end - references * REFERENCE_BYTES];
  return {
    id: field(FIELD.id),
    first: field(FIELD.first),
    last: order,
    depth: depthOf(place),
    count: field(FIELD.count),
    rawBytes: field(FIELD.rawBytes),
    deadBytes: field(FIELD.deadBytes),
    filterBytes: field(FIELD.filterBytes),
    head: references > 1 ? longHeadOf(place) : isKept ? copyOfRange(bytes, headAt, rootAt) : bytes.subarray(headAt, rootAt),
    data: { root: referenceAt(bytes, rootAt), length: field(FIELD.dataBytes) },
  };
}

function fieldOf({ bytes, payloadStart }: Place, field: number): number {
  return readInteger(bytes, payloadStart + field * INTEGER_BYTES);
}

function depthOf({ bytes, keyStart }: Place): number {
  return ~bytes.readInt32BE(keyStart);
}

function longHeadOf(place: Place): Blob {
  return { root: referenceAt(place.bytes, place.end - REFERENCE_BYTES), length: fieldOf(place, FIELD.headBytes) };
}

/** Like `mayHold`, but it doesn't decode the whole record. Every new key is tested against several layers. */
function matches(pages: Pages, place: Place, order: number): boolean {
  const filterBytes = fieldOf(place, FIELD.filterBytes);
  return place.references > 1
    ? mayHold(pages, { head: longHeadOf(place), filterBytes }, order)
    : lineMayHold(place.bytes, place.payloadStart + FIELDS_BYTES + lineStartOf(order, filterBytes), order);
}

function keyFor(depth: number): Buffer {
  const key = Buffer.allocUnsafe(4);
  key.writeInt32BE(~depth);
  return key;
}

export class Directory {
  readonly tree: Tree;
  readonly totals: LayerTotals;
  readonly outdated: Outdated;

  constructor(pages: Pages, root: TreeRoot, totals: LayerTotals) {
    this.tree = new Tree(pages, { isShadowed: false, weigh: null }, root);
    this.totals = { ...totals };
    this.outdated = new Outdated(this.totals);
  }

  get isEmpty(): boolean {
    return this.tree.size === 0;
  }

  /** The range around an order. If there is none, the orders from there to the next range. */
  rangeAt(order: number): Range {
    const layers: StoredLayer[] = [];
    for (let rank = this.tree.rankOf(order); ; rank += 1) {
      const place = this.tree.locateRank(rank);
      const layer = place && layerAt(place, true);
      if (!layer || layer.first > order) return { first: order, last: layer ? layer.first - 1 : LAST_ORDER, layers };
      layers.push(layer);
      if (layer.depth === 0) return { first: layer.first, last: layer.last, layers };
    }
  }

  /** Asks the layers whose filters match, newest first, until one has a result. */
  search<Found>(order: number, ask: (layer: StoredLayer) => Found | null): Found | null {
    const { tree } = this;
    for (const cursor = Cursor.from(tree, order); cursor.next() && fieldOf(cursor, FIELD.first) <= order;) {
      const isOldest = depthOf(cursor) === 0;
      // Reading a long filter may evict the cursor's page, so reload the record.
      const found = matches(tree.pages, cursor, order) && cursor.moveTo(cursor.rank) ? ask(layerAt(cursor, false)) : null;
      if (found !== null || isOldest) return found;
    }
    return null;
  }

  /** Notes that a record in the layers is outdated. The order must be in a range. */
  addDead(order: number, deadBytes: number): void {
    const { tree } = this;
    const newest = tree.locateRank(tree.rankOf(order));
    if (!newest) return;
    // A record of the same length keeps its payload.
    const { bytes, payloadStart } = tree.put(0, newest.end - newest.payloadStart, newest.references);
    const at = payloadStart + FIELD.deadBytes * INTEGER_BYTES;
    const added = Math.max(deadBytes, -readInteger(bytes, at));
    writeInteger(bytes, at, readInteger(bytes, at) + added);
    this.totals.deadBytes += added;
    this.outdated.onAdded(added);
  }

  /**
   * Replaces the newest layers of a range. Several new ones split the range, and need all old ones to go.
   * @param deadBytes what the range has afterwards
   * @throws PageDamagedError, and nothing has changed
   */
  replace(range: Range, count: number, added: readonly NewLayer[], deadBytes: number): void {
    const { tree } = this;
    const depth = range.layers.length - count;
    assert(depth === 0 || added.length === 1, 'a range only splits or ends as a whole');
    for (const { last } of added) tree.locate(last, keyFor(depth));
    if (range.layers.length > 0) this.addDead(range.last, -Infinity);
    for (const layer of added) this.#add(layer, depth, Math.floor(deadBytes / added.length));
    for (const layer of range.layers.slice(0, count)) {
      const isOverwritten = layer.depth === depth && added.some(({ last }) => last === layer.last);
      if (!isOverwritten) tree.delete(layer.last, keyFor(layer.depth));
      for (const part of [layer.head, layer.data])
        if ('root' in part) tree.pages.detach(part.root.number, part.root.stamp, false);
      this.account({ ...layer, deadBytes: 0 }, -1);
    }
  }

  #add(layer: NewLayer, depth: number, deadBytes: number): void {
    const { tree } = this;
    const { pages } = tree;
    const { head, data } = layer;
    const shortHead = head.length <= SHORT_HEAD_BYTES_MAX ? head : NO_KEY;
    const blobs = (shortHead === head ? [data] : [data, head]).map((bytes) =>
      writeBlob(pages, EMPTY_BLOB, { offset: 0, bytes, length: bytes.length, isShadowed: false, isPassing: bytes === data }),
    );
    const fields = [
      pages.store.nextStamp(true),
      layer.first,
      layer.count,
      layer.rawBytes,
      layer.filterBytes,
      head.length,
      data.length,
      deadBytes,
    ];
    tree.locate(layer.last, keyFor(depth));
    const { bytes, payloadStart } = tree.put(0, FIELDS_BYTES + shortHead.length + blobs.length * REFERENCE_BYTES, blobs.length);
    let at = fields.reduce((start, field) => writeInteger(bytes, start, field), payloadStart);
    at += shortHead.copy(bytes, at);
    for (const { root } of blobs) at = writeReference(bytes, at, root.number, root.stamp);
    this.account({ ...layer, deadBytes }, 1);
  }

  /** Adds a layer to the totals, or takes it out. */
  account({ rawBytes, deadBytes, head, data }: Layer & Pick<StoredLayer, 'deadBytes'>, sign: 1 | -1): void {
    const { totals } = this;
    const headBytes = head.length > SHORT_HEAD_BYTES_MAX ? blobPageBytes(head.length) : 2 * (FIELDS_BYTES + head.length);
    const indexBytes = blobPageBytes(data.length) - Math.ceil(data.length / BLOB_PAGE_BYTES) * PAGE_BYTES;
    totals.rawBytes += sign * rawBytes;
    totals.deadBytes += sign * deadBytes;
    totals.headBytes += sign * (headBytes + indexBytes);
    totals.pageBytes += sign * (headBytes + blobPageBytes(data.length));
  }

  clear(): void {
    this.tree.clear();
    Object.assign(this.totals, NO_TOTALS);
  }
}
