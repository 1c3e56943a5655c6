/** The parts of a table as a checking walk (storage/pages/walk.ts) reads them: from the disk, each page once, and past damage. */
import { blockCountOf, blockFor, firstOrderOf, LAST_ORDER, mayHold, NOT_A_BLOCK, offsetOf } from './layer.ts';
import { BLOB_PAGE_BYTES } from '../pages/blob.ts';
import { TREE_START, walkBlob, walkTree } from '../pages/walk.ts';
import type { Range, StoredLayer } from './directory.ts';
import { Page } from '../pages/frames.ts';
import type { Table } from './table.ts';
import { NO_KEY } from '../pages/branch.ts';
import { present } from '../../base/assert.ts';
import type { BadPage, Gap, PageRequest, Reading } from '../pages/walk.ts';
import { decodeBlock, showInBlock } from './block.ts';
import type { Tree } from '../pages/tree.ts';
import { NO_REFERENCE } from '../pages/layout.ts';
import type { Pages } from '../pages/pages.ts';
import { layerAt } from './directory.ts';
import { Place } from '../pages/place.ts';
import type { Interval } from './layer.ts';
import type { Blob } from '../pages/blob.ts';

/** Records that can't be read. Older records of these orders may be outdated, so they are unreadable too. */
export interface TableGap extends BadPage, Interval {
  /** An estimate, unless the table has no layers. */
  readonly count: number;
  /** False if a filter shows that none of them has this order. */
  readonly mayHold: (order: number) => boolean;
}

export interface CheckedSource {
  /** The current record; null before the first one, and at the end. */
  place: Place | null;
  /** Those before the current record. */
  readonly gaps: TableGap[];
  advance(): Reading<void>;
}

export type OnGap = (gap: TableGap) => void;

const PAUSE: PageRequest = { page: NO_REFERENCE, siblings: [], target: new Page() };

/** Turns a walk with a visitor into one that hands out an item at a time. Each is valid until the next. */
class Pulled<Item> {
  readonly #reading: Reading<unknown>;
  #item: Item | null = null;

  constructor(start: (give: (item: Item) => Reading<boolean>) => Reading<unknown>) {
    this.#reading = start((item) => this.#give(item));
  }

  *#give(item: Item): Reading<boolean> {
    this.#item = item;
    yield PAUSE;
    return true;
  }

  *next(): Reading<Item | null> {
    let step = this.#reading.next(null);
    while (!step.done && step.value !== PAUSE) step = this.#reading.next(yield step.value);
    return step.done ? null : this.#item;
  }
}

export function intervalOf({ from, to }: Pick<Gap, 'from' | 'to'>): Interval {
  return { first: from.order, last: to ? to.order - (to.key.length === 0 ? 1 : 0) : LAST_ORDER };
}

export class CheckedTop implements CheckedSource {
  place: Place | null = null;
  readonly gaps: TableGap[] = [];
  readonly #records: Pulled<Place>;

  constructor(top: Tree, order: number, onGap: OnGap) {
    const gap = (found: Gap): void => {
      const lost = { page: found.page, reason: found.reason, count: found.count, ...intervalOf(found), mayHold: () => true };
      this.gaps.push(lost);
      onGap(lost);
    };
    this.#records = new Pulled((record) => walkTree(top, { ...TREE_START, order }, { record, gap }));
  }

  *advance(): Reading<void> {
    this.place = yield* this.#records.next();
  }
}

/** Reads parts of a blob, in ascending order. */
class CheckedBlob {
  readonly #pieces: Pulled<{ readonly bytes: Buffer; readonly start: number }>;
  #piece: { readonly bytes: Buffer; readonly start: number } | null = { bytes: NO_KEY, start: 0 };
  #bad: BadPage | null = null;

  constructor(blob: Blob, start: number) {
    this.#pieces = new Pulled((give) =>
      walkBlob(blob, Math.floor(start / BLOB_PAGE_BYTES), {
        piece: (bytes, index) => give({ bytes, start: index * BLOB_PAGE_BYTES }),
        gap: (bad) => void (this.#bad = bad),
      }),
    );
  }

  *read(start: number, end: number): Reading<Buffer | BadPage> {
    const bytes = Buffer.allocUnsafe(end - start);
    for (let at = start; at < end;) {
      const piece = this.#piece;
      if (!piece || piece.start > at) return present(this.#bad, 'a walk only leaves out bad pages');
      if (at >= piece.start + piece.bytes.length) this.#piece = yield* this.#pieces.next();
      else at += piece.bytes.copy(bytes, at - start, at - piece.start);
    }
    return bytes;
  }
}

export class CheckedLayer implements CheckedSource {
  place: Place | null = null;
  readonly gaps: TableGap[] = [];
  readonly #pages: Pages;
  readonly #first: number;
  readonly #onGap: OnGap;
  #layer: StoredLayer;
  #data: CheckedBlob | null = null;
  #nextBlock = 0;

  constructor(pages: Pages, layer: StoredLayer, first: number, onGap: OnGap) {
    [this.#pages, this.#layer, this.#first, this.#onGap] = [pages, layer, first, onGap];
  }

  *advance(): Reading<void> {
    do {
      const { place } = this;
      if (place && place.end < place.bytes.length) showInBlock(place, place.bytes, place.end);
      else this.place = yield* this.#startOfNextBlock();
    } while (this.place && this.place.order < this.#first);
  }

  *#open(): Reading<CheckedBlob | null> {
    const { head: stored, data, first, last, count } = this.#layer;
    const head = 'root' in stored ? yield* new CheckedBlob(stored, 0).read(0, stored.length) : stored;
    if ('reason' in head) {
      this.#addGap({ ...head, first, last, count, mayHold: () => true });
      return null;
    }
    this.#layer = { ...this.#layer, head };
    this.#nextBlock = blockFor(this.#pages, this.#layer, this.#first);
    return new CheckedBlob(data, offsetOf(this.#pages, this.#layer, this.#nextBlock));
  }

  *#startOfNextBlock(): Reading<Place | null> {
    const data = (this.#data ??= yield* this.#open());
    if (!data) return null;
    const [pages, layer] = [this.#pages, this.#layer];
    while (this.#nextBlock < blockCountOf(layer)) {
      const at = this.#nextBlock++;
      const interval = { first: firstOrderOf(pages, layer, at), last: firstOrderOf(pages, layer, at + 1) - 1 };
      const stored = yield* data.read(offsetOf(pages, layer, at), offsetOf(pages, layer, at + 1));
      const block = 'reason' in stored ? null : decodeBlock(stored);
      if (block && this.#isFindable(block, interval)) return showInBlock(new Place(), block, 0);
      const bad =
        'reason' in stored
          ? stored
          : { page: layer.data.root, reason: block ? 'a lookup would miss a record of its layer' : NOT_A_BLOCK };
      this.#addGap({
        ...bad,
        ...interval,
        count: Math.ceil(layer.count / blockCountOf(layer)),
        mayHold: (order) => block !== null || mayHold(pages, layer, order),
      });
    }
    return null;
  }

  /** Whether the records are in order, and match the index and the filter. Only a bug or bad memory breaks that. */
  #isFindable(block: Buffer, { first, last }: Interval): boolean {
    const place = new Place();
    for (let [at, earlier] = [0, first]; at < block.length; at = place.end, earlier = place.order) {
      const { order } = showInBlock(place, block, at);
      if (order < earlier || order > last || !mayHold(this.#pages, this.#layer, order)) return false;
    }
    return true;
  }

  #addGap(gap: TableGap): void {
    this.gaps.push(gap);
    this.#onGap(gap);
  }
}

type ListedLayer = StoredLayer & { readonly rank: number };

/** The ranges whose newest layer is listed in a readable page. If older ones are not, the range is also a gap. */
export class CheckedRanges {
  /** The gaps of the directory before the current range. */
  readonly gaps: TableGap[] = [];
  readonly #listed: Pulled<ListedLayer>;
  readonly #table: Table;
  readonly #onGap: OnGap;
  readonly #unreported: Gap[] = [];
  /** It was read, and belongs to the next range. */
  #ahead: ListedLayer | null = null;
  #first: number;

  constructor(table: Table, order: number, onGap: OnGap) {
    [this.#table, this.#first, this.#onGap] = [table, order, onGap];
    this.#listed = new Pulled((give) =>
      walkTree(
        table.directory.tree,
        { ...TREE_START, order },
        {
          record: (place, rank) => give({ ...layerAt(place, true), rank }),
          gap: (gap) => this.#unreported.push(gap),
        },
      ),
    );
  }

  /** With the rank of its newest layer; null at the end. */
  *next(): Reading<(Range & { readonly rank: number }) | null> {
    let newest = this.#ahead ?? (yield* this.#listed.next());
    this.#ahead = null;
    while (newest && this.#mayLackNewerThan(newest)) newest = yield* this.#listed.next();
    this.#report(this.#unreported.splice(0), newest ? newest.first - 1 : LAST_ORDER);
    if (!newest) return null;
    const [{ first, last, rank }, layers] = [newest, [newest]];
    for (let left = newest.depth; left > 0 && this.#unreported.length === 0; left -= 1) {
      const older = yield* this.#listed.next();
      if (older?.rank === rank + layers.length) layers.push(older);
      else this.#ahead = older;
    }
    this.#report(this.#unreported.slice(0, 1), last);
    this.#first = last + 1;
    return { first, last, layers, rank };
  }

  #mayLackNewerThan({ last }: StoredLayer): boolean {
    return this.#unreported.some((gap) => intervalOf(gap).last >= last);
  }

  #report(gaps: readonly Gap[], last: number): void {
    const { size, directory } = this.#table;
    for (const { page, reason, count } of gaps) {
      const gap = {
        page,
        reason,
        first: Math.min(this.#first, LAST_ORDER),
        last,
        count: Math.ceil((size * count) / directory.tree.size),
        mayHold: () => true,
      };
      this.gaps.push(gap);
      this.#onGap(gap);
    }
  }
}
