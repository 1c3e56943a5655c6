/** Walks through a table, which must not change meanwhile. They copy nothing into its top. Each record is valid until the next use of the pages. */
import { mix } from './filter.ts';
import { BLOCK_BYTES, DELETED, showInBlock } from './block.ts';
import { LayerSource, Merge, TreeSource, windowBytesOf } from './merge.ts';
import { BUCKET_ORDERS, BUCKETS, tableKeyOf } from './table.ts';
import { scanningCursors, unsharedPlaces } from '../pages/cursor.ts';
import { scanningWalks } from '../pages/long-scan.ts';
import { blockCountOf, blockFor, LAST_ORDER, offsetOf, readBlock } from './layer.ts';
import type { Range, StoredLayer } from './directory.ts';
import { Place } from '../pages/place.ts';
import type { Interval } from './layer.ts';
import { expectBlob, touchBlob } from '../pages/blob.ts';
import type { Source } from './merge.ts';
import type { Table } from './table.ts';
import { PageDamagedError, unlessDamaged } from '../pages/page-file.ts';
import { present } from '../../base/assert.ts';
import { readEach } from '../pages/attempts.ts';

export type Places = Generator<Place, void, undefined>;

/** After damage, a walk continues this many orders later. The distance doubles until it finds a readable record. */
export const SKIPPED_ORDERS_MIN = 2 ** 12;

/** After this many marks in a row, a walk skips the buckets whose keys are all deleted. */
const MARKS_BETWEEN_JUMPS = 256;

/** Shorter walks are cheap to repeat. */
const EXPECTED_RECORDS_MIN = 100;
const EXPECTED_WALKS = 4;

/** The records of the keys in an interval, in order. @param onMark called for each deleted key that it passes @throws PageDamagedError */
export function* placesIn(table: Table, first = 0, last = LAST_ORDER, onMark?: () => void): Places {
  for (let from = first; from <= last && table.size > 0;) {
    const top = new TreeSource(table.top, from);
    const merges = mergesIn(table, { first: from, last }, [top], (range) => range.layers);
    let marks = 0;
    from = Infinity;
    for (const merge of merges) {
      for (let place = merge.next(); place && from === Infinity; place = merge.next()) {
        marks = place.tag === DELETED ? marks + 1 : 0;
        if (marks > 0) onMark?.();
        if (marks === 0) yield place;
        else if (marks % MARKS_BETWEEN_JUMPS === 0) from = jumpFrom(table, place.order) ?? Infinity;
      }
      if (from < Infinity) break;
    }
  }
}

/**
 * Call this in an attempt, before a walk of about `count` records. It asks for the blocks of all layers at once, and for those of the next
 * such walks. Otherwise each cold block would abandon the attempt, which would then repeat the walk.
 */
export function expectWalk({ pages, directory }: Table, first: number, count: number): void {
  if (!pages.cache.wanted || directory.isEmpty || count < EXPECTED_RECORDS_MIN) return;
  const layers = unlessDamaged([], () => directory.rangeAt(first).layers);
  const share = count / layers.reduce((sum, layer) => sum + layer.count, 0);
  const touch = (layer: StoredLayer): void => {
    const start = offsetOf(pages, layer, blockFor(pages, layer, first));
    const endAfter = (walks: number): number =>
      start + Math.min(windowBytesOf(pages), Math.ceil(walks * share * layer.data.length) + BLOCK_BYTES);
    expectBlob(pages, layer.data, start, endAfter(EXPECTED_WALKS));
    touchBlob(pages, layer.data, start, endAfter(1));
  };
  readEach(pages.store, layers, (layer) => unlessDamaged(undefined, () => touch(layer)));
}

/** The start of the next bucket with keys; null if the bucket of this order has some. */
function jumpFrom(table: Table, order: number): number | null {
  const bucket = Math.floor(order / BUCKET_ORDERS);
  if (unlessDamaged(1, () => table.countIn(bucket, bucket)) > 0) return null;
  let [low, high] = [bucket + 1, BUCKETS];
  while (low < high) {
    const [from, middle] = [low, (low + high) >>> 1];
    if (unlessDamaged(1, () => table.countIn(from, middle)) > 0) high = middle;
    else low = middle + 1;
  }
  return low * BUCKET_ORDERS;
}

/** One for each range. */
function* mergesIn(
  table: Table,
  { first, last }: Interval,
  newer: readonly Source[],
  layersOf: (range: Range) => readonly StoredLayer[],
): Generator<Merge, void, undefined> {
  const { pages, directory } = table;
  for (let from = first; from <= last;) {
    const range = directory.rangeAt(from);
    const sources = layersOf(range).map((layer) => new LayerSource(pages, layer, { first: from, last }));
    const touchNext = (): void => {
      if (!sources.map((source) => source.touchNext()).every(Boolean) || range.last >= last) return;
      for (const { head, data, filterBytes } of layersOf(directory.rangeAt(range.last + 1))) {
        if ('root' in head) touchBlob(pages, head, filterBytes, head.length);
        touchBlob(pages, data, 0, windowBytesOf(pages));
      }
    };
    if (pages.cache.isScanning && !directory.isEmpty)
      scanningWalks.set(pages, { tree: table.top, share: directory.tree.rankOf(from) / directory.tree.size, touchNext });
    yield new Merge(pages, [...newer, ...sources], Math.min(last, range.last));
    from = range.last + 1;
  }
}

/** How far the long scan of a fork has got in this table, from 0 to 1; null if it is elsewhere. */
export function scannedShareOf({ pages, top, directory }: Table): number | null {
  const [cursor, walk] = [scanningCursors.get(pages), scanningWalks.get(pages)];
  if (!directory.isEmpty) return walk?.tree === top ? walk.share : null;
  return cursor?.tree === top ? cursor.rank / top.size : null;
}

/** Continues a walk after damaged pages. It may leave out readable records near them. */
export function* skippingDamage(first: number, placesFromOrder: (order: number) => Iterable<Place>): Places {
  for (let [from, skipped] = [first, SKIPPED_ORDERS_MIN]; from <= LAST_ORDER; from += skipped, skipped *= 2) {
    try {
      for (const place of placesFromOrder(from)) {
        from = place.order;
        skipped = SKIPPED_ORDERS_MIN;
        yield place;
      }
      return;
    } catch (error) {
      if (!(error instanceof PageDamagedError)) throw error;
    }
  }
}

/** The keys that an earlier version has and a later one lacks, in any order. Some may be repeated, or missing in both.
 * It yields null for each other record that it visits, so that its caller can pause. */
export function* removedKeys(earlier: Table, later: Table, interval: Interval): Generator<Buffer | null, void, undefined> {
  if (earlier.size === 0) return;
  for (const place of unsharedIn(earlier, later, interval)) {
    const key = place.tag === DELETED ? null : place.key(earlier.pages);
    yield key && !later.locate(place.order, key) ? key : null;
  }
  for (const place of unsharedIn(later, earlier, interval)) yield place.tag === DELETED ? place.key(later.pages) : null;
}

/** The records of a later version that are new or changed, and some others, in any order. */
export function* possiblyChanged(earlier: Table, later: Table, interval: Interval): Places {
  for (const place of unsharedIn(later, earlier, interval)) if (place.tag !== DELETED) yield place;
}

/**
 * The current records and marks of an interval, except for most of those that another version of the table shares. They are in no order.
 * A key that differs between two versions is among the results for at least one of them.
 */
function* unsharedIn(table: Table, other: Table, interval: Interval): Places {
  const { top, pages } = table;
  const end = interval.last === LAST_ORDER ? top.size : top.rankOf(interval.last + 1);
  for (const place of unsharedPlaces(top, other.top, top.rankOf(interval.first), end)) if (!place.isCopy) yield place;
  const unsharedLayers = ({ first, layers }: Range): readonly StoredLayer[] => {
    const others = other.pages.store === pages.store ? other.directory.rangeAt(first).layers : [];
    return layers.filter(({ id }) => !others.some((layer) => layer.id === id));
  };
  for (const merge of mergesIn(table, interval, [], unsharedLayers))
    for (let place = merge.next(); place; place = merge.next())
      if (table.locateInTop(tableKeyOf(place))?.isCopy !== false) yield place;
}

/** The order of a random record, which may be outdated; 0 if there is none. Without layers, it depends only on the keys and on `draw`. */
export function randomOrder({ top, directory, size, pages }: Table, draw: number): number {
  const { tree } = directory;
  const listed = directory.isEmpty || draw % Math.max(1, size) < top.size ? null : tree.locateRank(mix(draw, 1) % tree.size);
  if (!listed) return top.locateRank(draw % Math.max(1, top.size))?.order ?? 0;
  const { layers } = directory.rangeAt(listed.order);
  let left = mix(draw, 2) % layers.reduce((sum, { count }) => sum + count, 0);
  const layer = present(
    layers.find(({ count }) => (left -= count) < 0),
    'the counts add up',
  );
  const [block, place, orders] = [readBlock(pages, layer, mix(draw, 3) % blockCountOf(layer)), new Place(), new Array<number>()];
  for (let at = 0; at < block.length; at = place.end) orders.push(showInBlock(place, block, at).order);
  return orders[mix(draw, 4) % orders.length] ?? 0;
}
