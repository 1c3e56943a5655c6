/** The checking walk through a table. It visits the same records and ends at the same marks wherever the records are (rule S33). */
import { MARK_BYTES_MAX, TREE_START, walkTree } from '../pages/walk.ts';
import { CheckedLayer, CheckedRanges, CheckedTop } from './checked-sources.ts';
import { DELETED } from './block.ts';
import type { CheckedSource, OnGap, TableGap } from './checked-sources.ts';
import type { Reading, TreeMark } from '../pages/walk.ts';
import type { StoredLayer } from './directory.ts';
import { compareKeys, copyOfRange } from '../pages/record.ts';
import { copyBytes } from '../../base/bytes.ts';
import { KEY_HEAD_BYTES } from '../pages/leaf.ts';
import type { Pages } from '../pages/pages.ts';
import { BUCKET_ORDERS, BUCKETS } from './table.ts';
import type { Table } from './table.ts';
import { LAST_ORDER } from './layer.ts';
import type { Place } from '../pages/place.ts';

export interface TableVisitor {
  /** False ends the walk at this record. The place is valid until the result is known. */
  record(place: Place): boolean | Reading<boolean>;
  readonly gap: OnGap;
}

/** Like `walkTree`. It leaves out each record that an unreadable one may have replaced. */
export function* walkTable(table: Table, from: TreeMark, visitor: TableVisitor): Reading<TreeMark | null> {
  const [top, ranges] = [new CheckedTop(table.top, from.order, visitor.gap), new CheckedRanges(table, from.order, visitor.gap)];
  const marks = new Marks(from);
  const record: TableVisitor['record'] = (place) => !marks.arriveAt(place) || visitor.record(place);
  yield* top.advance();
  for (let last = -1; last < LAST_ORDER;) {
    const range = yield* ranges.next();
    last = range?.last ?? LAST_ORDER;
    const layers = yield* openLayers(table.pages, range?.layers ?? [], from.order, visitor.gap);
    if (!(yield* walkMerged([top, ...layers], last, record, ranges.gaps))) return marks.current;
  }
  return null;
}

/** Like `Table.countIn`, but it asks for its pages. Null if one is bad. */
export function* claimedCountIn(table: Table, first: number, last: number): Reading<number | null> {
  const [start, end] = [yield* rankOfBucket(table, first), yield* rankOfBucket(table, last + 1)];
  return start === null || end === null ? null : end - start + table.surplusIn(first, last);
}

function* rankOfBucket({ top }: Table, bucket: number): Reading<number | null> {
  if (bucket === 0 || bucket === BUCKETS) return bucket === 0 ? 0 : top.size;
  const found = { rank: top.size, hasGap: false };
  const record = (_: Place, rank: number): boolean => {
    found.rank = rank;
    return false;
  };
  yield* walkTree(top, { ...TREE_START, order: bucket * BUCKET_ORDERS }, { record, gap: () => void (found.hasGap = true) });
  return found.hasGap ? null : found.rank;
}

export function* openLayers(pages: Pages, layers: readonly StoredLayer[], first: number, onGap: OnGap): Reading<CheckedSource[]> {
  const sources = layers.map((layer) => new CheckedLayer(pages, layer, first, onGap));
  for (const source of sources) yield* source.advance();
  return sources;
}

/**
 * False if the visitor has ended it. A copy only counts while its original is readable, because a restart may lose the copy.
 * @param sources newest first
 * @param unlisted the gaps of the directory
 */
export function* walkMerged(
  sources: readonly CheckedSource[],
  last: number,
  record: TableVisitor['record'],
  unlisted: readonly TableGap[] = [],
): Reading<boolean> {
  for (;;) {
    const [newest, ...older] = sourcesOfNextKey(sources, last);
    const place = newest?.place;
    if (!place) return true;
    const original = place.isCopy ? older[0] : newest;
    const isCertain = !isInDoubt(place.order, sources, original) && (original !== undefined || !mayLack(unlisted, place.order));
    const result = place.tag === DELETED || !isCertain || record(place);
    if (!(typeof result === 'boolean' ? result : yield* result)) return false;
    yield* newest.advance();
    for (const source of older) yield* source.advance();
  }
}

/** Those whose current record has the lowest key. */
function sourcesOfNextKey(sources: readonly CheckedSource[], last: number): CheckedSource[] {
  let found: CheckedSource[] = [];
  for (const source of sources) {
    const [{ place }, best] = [source, found[0]?.place];
    if (!place || place.order > last) continue;
    const comparison = best ? place.order - best.order || compareKeysOf(place, best) : -1;
    if (comparison < 0) found = [source];
    else if (comparison === 0) found.push(source);
  }
  return found;
}

/** Only the top has long keys, and only their heads are at hand. */
function compareKeysOf({ bytes, keyStart, payloadStart }: Place, newer: Place): number {
  if (!newer.hasLongKey) return compareKeys(bytes, keyStart, payloadStart, newer.bytes, newer.keyStart, newer.payloadStart);
  return compareKeys(bytes, keyStart, payloadStart, newer.bytes, newer.keyStart, newer.keyStart + KEY_HEAD_BYTES) || -1;
}

/** Whether a source before this one may have an unreadable record of the order. */
function isInDoubt(order: number, sources: readonly CheckedSource[], found: CheckedSource | undefined): boolean {
  for (const source of sources) {
    if (source === found) break;
    if (source.gaps.length > 0 && mayLack(source.gaps, order)) return true;
  }
  return false;
}

function mayLack(gaps: readonly TableGap[], order: number): boolean {
  return gaps.some((gap) => gap.first <= order && order <= gap.last && gap.mayHold(order));
}

/** Knows the mark of the current record. */
class Marks {
  readonly #from: TreeMark;
  readonly #key = Buffer.allocUnsafe(MARK_BYTES_MAX);
  #keyLength = 0;
  #order = -1;
  #skip = 0;

  constructor(from: TreeMark) {
    this.#from = from;
  }

  get current(): TreeMark {
    return { order: this.#order, key: copyOfRange(this.#key, 0, this.#keyLength), skip: this.#skip };
  }

  /** False if the record comes before the start of the walk. */
  arriveAt({ order, bytes, keyStart, payloadStart }: Place): boolean {
    const [from, end] = [this.#from, Math.min(payloadStart, keyStart + MARK_BYTES_MAX)];
    const isSame = order === this.#order && compareKeys(bytes, keyStart, end, this.#key, 0, this.#keyLength) === 0;
    this.#skip = isSame ? this.#skip + 1 : 0;
    this.#order = order;
    this.#keyLength = end - keyStart;
    copyBytes(bytes, keyStart, this.#key, 0, end - keyStart);
    return (order - from.order || compareKeys(bytes, keyStart, end, from.key, 0, from.key.length) || this.#skip - from.skip) >= 0;
  }
}
