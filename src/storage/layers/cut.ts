/** Gives up the unreadable keys of a table. A cut names orders and keys, so it has the same effect on an intact copy with other layers. It blocks the thread. */
import { crc32 } from 'node:zlib';
import { KEY_HEAD_BYTES, SHORT_KEY_BYTES_MAX } from '../pages/leaf.ts';
import type { BadPage, Gap } from '../pages/walk.ts';
import { CheckedRanges, intervalOf } from './checked-sources.ts';
import type { Place } from '../pages/place.ts';
import { openLayers, walkMerged, walkTable } from './checked-walk.ts';
import type { Table } from './table.ts';
import { readAtOnce } from '../pages/walk-reads.ts';
import { placesIn } from './walks.ts';
import { buildAtOnce } from './builder.ts';
import { BUCKET_ORDERS } from './table.ts';
import type { OnGap } from './checked-sources.ts';
import type { Ranks } from '../pages/remove-ranks.ts';
import { NO_TOTALS } from './directory.ts';
import { removeRanks } from '../pages/remove-ranks.ts';
import type { Range } from './directory.ts';
import { TREE_START, walkTree } from '../pages/walk.ts';
import type { Places } from './walks.ts';
import type { Interval } from './layer.ts';

export interface Cut {
  /** In ascending order, and apart from each other. */
  readonly intervals: readonly Interval[];
  /** The keys among them that are readable: for each order, their fingerprints. With a hash tag, two keys often have the same order. */
  readonly kept: ReadonlyMap<number, readonly number[]>;
}

/** It covers only what a record holds of its key. */
export function fingerprintOf(key: Buffer): number {
  return crc32(key.length > SHORT_KEY_BYTES_MAX ? key.subarray(0, KEY_HEAD_BYTES) : key);
}

function fingerprintAt({ bytes, keyStart, payloadStart, hasLongKey }: Place): number {
  return fingerprintOf(bytes.subarray(keyStart, hasLongKey ? keyStart + KEY_HEAD_BYTES : payloadStart));
}

export function isLostIn({ intervals, kept }: Cut, order: number, fingerprint: number): boolean {
  return covers(intervals, order) && kept.get(order)?.includes(fingerprint) !== true;
}

export function covers(intervals: readonly Interval[], order: number): boolean {
  return intervals.some(({ first, last }) => first <= order && order <= last);
}

/** The same orders in ascending intervals that are apart from each other. */
export function joined(gaps: readonly Interval[]): Interval[] {
  const intervals: { first: number; last: number }[] = [];
  for (const { first, last } of gaps.toSorted((left, right) => left.first - right.first)) {
    const before = intervals.at(-1);
    if (before && first <= before.last + 1) before.last = Math.max(before.last, last);
    else intervals.push({ first, last: Math.max(first, last) });
  }
  return intervals;
}

/** The cut for what can't be read now within these gaps. */
export function findCut(table: Table, gaps: readonly Interval[]): Cut & { readonly kept: Map<number, number[]> } {
  const [intervals, kept] = [joined(gaps), new Map<number, number[]>()];
  for (const { first, last } of intervals) {
    const record = (place: Place): boolean => {
      if (place.order <= last) kept.set(place.order, [...(kept.get(place.order) ?? []), fingerprintAt(place)]);
      return place.order <= last;
    };
    readAtOnce(table.pages, walkTable(table, { ...TREE_START, order: first }, { record, gap: () => undefined }));
  }
  return { intervals, kept };
}

/**
 * Removes the lost keys from the top and from all layers, so that no older value comes back. It is never undone.
 * @param onRecounted called for each bucket that has lost keys, with its remaining records
 * @returns the first bad page that it has dropped. If that held further keys, the table now lacks those too
 * @throws PageDamagedError, and the table is unusable
 */
export function applyCut(
  table: Table,
  cut: Cut,
  onRecounted: (bucket: number, places: Iterable<Place>) => void,
): BadPage | undefined {
  if (cut.intervals.length === 0) return undefined;
  const gaps: (BadPage & Interval)[] = [];
  const { size } = table.top;
  table.abandon();
  for (const interval of cut.intervals) cutTop(table, cut, interval, gaps);
  cutLayers(table, cut, [...gaps], gaps);
  table.size -= size - table.top.size;
  Object.assign(table.warm, { end: 0, bytes: 0 });
  const buckets = new Set<number>();
  for (const { first, last } of [...cut.intervals, ...gaps])
    for (let bucket = Math.floor(first / BUCKET_ORDERS); bucket * BUCKET_ORDERS <= last; bucket += 1) buckets.add(bucket);
  for (const bucket of buckets) {
    const places = (): Places => placesIn(table, bucket * BUCKET_ORDERS, (bucket + 1) * BUCKET_ORDERS - 1);
    let count = 0;
    for (const walk = places(); !walk.next().done;) count += 1;
    table.count(bucket * BUCKET_ORDERS, count - table.countIn(bucket, bucket), 0, 0);
    onRecounted(bucket, places());
  }
  return gaps[0];
}

function overlap(one: Interval, other: Interval): boolean {
  return one.first <= other.last && other.first <= one.last;
}

function cutTop({ top, pages }: Table, cut: Cut, interval: Interval, gaps: (BadPage & Interval)[]): void {
  const lost: Ranks[] = [];
  const record = (place: Place, rank: number): boolean => {
    const { order } = place;
    if (order <= interval.last && isLostIn(cut, order, fingerprintAt(place))) lost.push({ rank, count: 1 });
    return order <= interval.last;
  };
  const gap = (found: Gap): void => {
    if (!overlap(intervalOf(found), interval)) return;
    lost.push(found);
    gaps.push({ ...found, ...intervalOf(found) });
  };
  readAtOnce(pages, walkTree(top, { ...TREE_START, order: interval.first }, { record, gap }));
  removeRanks(top, lost);
}

/** @param unknown the gaps of the top. Its lost records may have replaced any record of the layers there */
function cutLayers(table: Table, cut: Cut, unknown: readonly Interval[], gaps: (BadPage & Interval)[]): void {
  const { pages, directory } = table;
  const onGap: OnGap = (gap) => gaps.push(gap);
  const [ranges, affected, unlisted] = [new CheckedRanges(table, 0, onGap), new Array<Range>(), new Array<Ranks>()];
  let rank = 0;
  Object.assign(directory.totals, NO_TOTALS);
  for (let range = readAtOnce(pages, ranges.next()); range; range = readAtOnce(pages, ranges.next())) {
    const found = range;
    if (range.rank > rank) unlisted.push({ rank, count: range.rank - rank });
    rank = range.rank + range.layers.length;
    for (const layer of range.layers) directory.account(layer, 1);
    if ([...cut.intervals, ...unknown].some((interval) => overlap(interval, found))) affected.push(range);
  }
  removeRanks(directory.tree, [...unlisted, { rank, count: Infinity }]);
  const isLost = (place: Place): boolean => isLostIn(cut, place.order, fingerprintAt(place)) || covers(unknown, place.order);
  for (const range of affected) {
    const places: Place[] = [];
    const sources = readAtOnce(pages, openLayers(pages, range.layers, 0, onGap));
    readAtOnce(
      pages,
      walkMerged(sources, range.last, (place) => isLost(place) || places.push(place.copy()) > 0),
    );
    directory.replace(range, range.layers.length, buildAtOnce(places, range), 0);
  }
}
