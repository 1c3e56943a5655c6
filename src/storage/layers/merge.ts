/** Merges sorted sources of records. Of several records for one key, that of the newest source counts. */
import { blockFor, firstOrderOf, missingInBlock, offsetOf, readBlock } from './layer.ts';
import { BLOCK_BYTES, showInBlock } from './block.ts';
import { PAGE_BYTES } from '../pages/layout.ts';
import { BLOB_PAGE_BYTES, expectPart, touchBlob } from '../pages/blob.ts';
import type { Interval, Layer } from './layer.ts';
import { Cursor } from '../pages/cursor.ts';
import type { Tree } from '../pages/tree.ts';
import type { Pages } from '../pages/pages.ts';
import { present } from '../../base/assert.ts';
import { Place } from '../pages/place.ts';

/** A walk reads this much of a layer at once, which a network disk counts as one operation. */
const WINDOW_PAGES_MAX = 64;

export interface Source {
  /** That of the current record; Infinity at the end. */
  readonly order: number;
  /** The current record, until the next use of the pages. */
  place(): Place;
  advance(): void;
}

export class LayerSource implements Source {
  order = -1;
  readonly #pages: Pages;
  readonly #layer: Layer;
  readonly #last: number;
  readonly #place = new Place();
  readonly #firstBlock: number;
  #nextBlock: number;

  constructor(pages: Pages, layer: Layer, { first, last }: Interval = layer) {
    [this.#pages, this.#layer, this.#last] = [pages, layer, Math.min(last, layer.last)];
    this.#nextBlock = blockFor(pages, layer, first);
    this.#firstBlock = first > layer.first ? this.#nextBlock : -Infinity;
    while (this.order < first) this.advance();
  }

  place(): Place {
    return this.#place;
  }

  advance(): void {
    const place = this.#place;
    if (place.end < place.bytes.length) this.order = showInBlock(place, place.bytes, place.end).order;
    else if (firstOrderOf(this.#pages, this.#layer, this.#nextBlock) > this.#last) this.order = Infinity;
    else this.order = showInBlock(place, this.#readNext(), 0).order;
  }

  /** A walk that has lasted for some blocks is expected to continue for many more. */
  #readNext(): Buffer {
    const [pages, { data }, count] = [this.#pages, this.#layer, this.#nextBlock - this.#firstBlock];
    const block = this.#nextBlock++;
    if ('root' in data && count > 1 && missingInBlock(pages, this.#layer, block).length > 0) {
      const start = offsetOf(pages, this.#layer, block);
      expectPart(pages, data, start, start + Math.min(windowBytesOf(pages), count * count * BLOCK_BYTES), true);
    }
    return readBlock(pages, this.#layer, block);
  }

  /** Reads the current window and the next one. Returns whether that reaches the end of the layer. */
  touchNext(): boolean {
    const [pages, { data }] = [this.#pages, this.#layer];
    const [start, bytes] = [offsetOf(pages, this.#layer, this.#nextBlock), windowBytesOf(pages)];
    const end = start - (start % bytes) + 2 * bytes;
    if ('root' in data) touchBlob(pages, data, start, end);
    return end >= data.length;
  }
}

/** The windows of several layers must fit into the frames that scans take turns in. */
export function windowBytesOf({ cache }: Pages): number {
  return Math.min(WINDOW_PAGES_MAX, Math.ceil(cache.bytesMax / PAGE_BYTES / 128)) * BLOB_PAGE_BYTES;
}

export class TreeSource implements Source {
  order = -1;
  readonly #cursor: Cursor;

  constructor(tree: Tree, first: number) {
    this.#cursor = new Cursor(tree, tree.rankOf(first));
    this.advance();
  }

  place(): Place {
    this.#cursor.moveTo(this.#cursor.rank);
    return this.#cursor;
  }

  advance(): void {
    this.order = this.#cursor.next() ? this.#cursor.order : Infinity;
  }
}

export class ListSource implements Source {
  readonly #places: readonly Place[];
  #at = 0;

  constructor(places: readonly Place[]) {
    this.#places = places;
  }

  get order(): number {
    return this.#places[this.#at]?.order ?? Infinity;
  }

  place(): Place {
    return present(this.#places[this.#at], 'the list has not ended');
  }

  advance(): void {
    this.#at += 1;
  }
}

export class Merge {
  readonly #pages: Pages;
  readonly #sources: readonly Source[];
  readonly #last: number;
  /** Gets the records that newer ones hide. */
  onHidden: ((place: Place) => void) | null = null;
  #current: Source | null = null;

  /** @param sources newest first */
  constructor(pages: Pages, sources: readonly Source[], last: number) {
    [this.#pages, this.#sources, this.#last] = [pages, sources, last];
  }

  /** The next record, which may be a mark; null at the end. */
  next(): Place | null {
    this.#current?.advance();
    let best: Source | null = null;
    for (const source of this.#sources) {
      if (source.order > this.#last) continue;
      const comparison: number = best ? source.order - best.order || this.#keyOf(source).compare(this.#keyOf(best)) : -1;
      if (comparison < 0) best = source;
      if (comparison !== 0) continue;
      this.onHidden?.(source.place());
      source.advance();
    }
    this.#current = best;
    return best?.place() ?? null;
  }

  #keyOf(source: Source): Buffer {
    return source.place().key(this.#pages);
  }
}
