/**
 * A sorted table whose hot records are in a tree, the top, and whose cold ones are in compressed layers below it (docs/how-it-works/layers.md).
 * A record in the top is a change, a copy of a cold record, or a mark that its key is deleted. Its user never learns where a record is.
 */
import { INDEX_BYTES, RECORD_HEADER_BYTES_MAX, compareKeys } from '../pages/record.ts';
import { isBare, PAGE_BYTES } from '../pages/layout.ts';
import type { LayerTotals, StoredLayer } from './directory.ts';
import { bytesInBlock, DELETED, searchBlock } from './block.ts';
import { Directory, NO_TOTALS } from './directory.ts';
import { present } from '../../base/assert.ts';
import type { TreeRoot } from '../pages/tree.ts';
import { Warmth } from './warmth.ts';
import { EMPTY_ROOT, Tree } from '../pages/tree.ts';
import { copyBytes } from '../../base/bytes.ts';
import { unlessDamaged } from '../pages/page-file.ts';
import type { Tally } from './tally.ts';
import { SHORT_KEY_BYTES_MAX } from '../pages/leaf.ts';
import { blockFor, missingInBlock, readBlock } from './layer.ts';
import { SORT_KEYS } from '../pages/slots.ts';
import type { Pages } from '../pages/pages.ts';
import { Place } from '../pages/place.ts';
import { isKnownMiss, noteMiss } from './misses.ts';

/** Records are counted for each of this many equal parts of the orders. */
export const BUCKETS = 2 ** 14;
export const BUCKET_ORDERS = SORT_KEYS / BUCKETS;

/** Leaves are two thirds full on average. */
const LEAF_FACTOR = 1.5;

/** What the table needs to know about records that refer to other pages. A layer refers to none. */
export interface RecordFormat {
  /** What those pages take; null if the record can't leave the top. */
  pageBytesOf(tag: number, bytes: Buffer, payloadStart: number): number | null;
  /** The record with all its content in its own bytes. */
  withoutPages(place: Place, pages: Pages): Place;
  /** The reverse, for any record of a layer. It writes unshadowed pages if the record needs them. */
  withPages(place: Place, pages: Pages): Place;
}

/** All that is needed to open a table. It never changes. */
export interface TableRoot {
  readonly top: TreeRoot;
  readonly directory: TreeRoot;
  readonly totals: Readonly<LayerTotals>;
  readonly size: number;
  /** For each bucket, how many more keys it has than records in the top; null if that is 0 for all. */
  readonly surplus: Int32Array | null;
  readonly warm: Readonly<Tally>;
}

/** For a tree from before feature level 5. */
export function rootWithoutLayers(top: TreeRoot): TableRoot {
  return {
    top,
    directory: EMPTY_ROOT,
    totals: NO_TOTALS,
    size: top.size,
    surplus: null,
    warm: { end: top.size === 0 ? SORT_KEYS : 0, bytes: 0 },
  };
}

export const EMPTY_TABLE = rootWithoutLayers(EMPTY_ROOT);

/** A key as a part of some bytes. */
export interface TableKey {
  readonly position: number;
  readonly keyBytes: Buffer;
  readonly keyStart: number;
  readonly keyEnd: number;
}

export function tableKeyOf({ order, bytes, keyStart, payloadStart }: Place): TableKey {
  return { position: order, keyBytes: bytes, keyStart, keyEnd: payloadStart };
}

/** The last search in the layers. A command looks up its key several times. */
const searched = { version: -1, order: 0, key: Buffer.alloc(SHORT_KEY_BYTES_MAX), keyLength: 0, found: null as Place | null };
let versions = 0;
/** The result of a search that has stopped at a block that isn't cached. */
const UNREAD = new Place();

export class Table {
  readonly pages: Pages;
  readonly format: RecordFormat;
  /** These three are only for the files in this folder. */
  readonly top: Tree;
  readonly directory: Directory;
  readonly warmth: Warmth;
  /** What the records that could cool take in the cache. */
  readonly warm: Tally;
  /** The number of keys. */
  size: number;
  /** Increases when the table is cleared, or this handle is replaced. Work in the background must then be dropped. */
  generation = 0;
  /** Identifies this handle with its current layers. */
  #version = (versions += 1);
  #surplus: Int32Array | null;
  #sharesSurplus = true;

  constructor(pages: Pages, format: RecordFormat, root: TableRoot = EMPTY_TABLE) {
    this.pages = pages;
    this.format = format;
    this.top = new Tree(pages, { isShadowed: false, weigh: null }, root.top);
    this.directory = new Directory(pages, root.directory, root.totals);
    this.warmth = Warmth.of(pages);
    this.warm = { ...root.warm };
    this.size = root.size;
    this.#surplus = root.surplus;
  }

  get root(): TableRoot {
    const { top, directory, size, warm } = this;
    this.#sharesSurplus = true;
    return {
      top: top.root,
      directory: directory.tree.root,
      totals: { ...directory.totals },
      size,
      surplus: this.#surplus,
      warm: { ...warm },
    };
  }

  /** All its pages are reached from these. */
  get trees(): readonly Tree[] {
    return [this.top, this.directory.tree];
  }

  get hasLayers(): boolean {
    return !this.directory.isEmpty;
  }

  /** Whether it has any pages. Marks and outdated layers can outlast the last key. */
  get hasPages(): boolean {
    return this.top.size > 0 || !this.directory.isEmpty;
  }

  /** The result is valid until the next use of the pages. @throws PageDamagedError: a damaged layer never counts as a miss */
  locate(order: number, key: Buffer, start = 0, end = key.length): Place | null {
    const place = this.top.locateAgain(order, key, start, end);
    if (!place) return this.#locateCold(order, key, start, end);
    this.warmth.onUsed(order);
    return place.tag === DELETED ? null : place;
  }

  /**
   * For a lookup of the read-ahead. If the key's block isn't cached, this names its pages and returns false. That is the usual miss, and
   * abandoning the attempt would take much longer.
   */
  hasBlockFor(order: number, key: Buffer): boolean {
    return (
      this.directory.isEmpty ||
      this.top.locateAgain(order, key) !== null ||
      this.#locateCold(order, key, 0, key.length, true) !== UNREAD
    );
  }

  /** Whether a lookup would have to ask the layers. */
  isBelowTop(order: number, key: Buffer, start: number, end: number): boolean {
    return !this.directory.isEmpty && end - start <= SHORT_KEY_BYTES_MAX && !this.top.locateAgain(order, key, start, end);
  }

  /** For the read-ahead: the pages that note an outdated record of this order. */
  readRangeAt(order: number): void {
    const { tree } = this.directory;
    tree.locateRank(tree.rankOf(order));
  }

  #locateCold(order: number, key: Buffer, start: number, end: number, mayStop = false): Place | null {
    if (this.directory.isEmpty || end - start > SHORT_KEY_BYTES_MAX) return null;
    const version = this.#version;
    if (isKnownMiss(version, order)) return null;
    const isKnown =
      searched.version === version &&
      searched.order === order &&
      compareKeys(key, start, end, searched.key, 0, searched.keyLength) === 0;
    return isKnown ? searched.found : this.#searchLayers(order, key, start, end, mayStop);
  }

  #searchLayers(order: number, key: Buffer, start: number, end: number, mayStop: boolean): Place | null {
    const version = this.#version;
    let matches = 0;
    this.pages.cache.events.searching();
    const place = this.directory.search(order, (layer) => {
      matches += 1;
      const block = blockFor(this.pages, layer, order);
      return mayStop && this.#namesMissing(layer, block)
        ? UNREAD
        : searchBlock(readBlock(this.pages, layer, block), order, key, start, end);
    });
    if (matches === 0) noteMiss(version, order);
    if (matches === 0 || place === UNREAD) return place;
    const found = place?.tag === DELETED ? null : place;
    if (found && this.warmth.mayCopy) this.warmth.copyLater(() => this.#copy(found, version));
    copyBytes(key, start, searched.key, 0, end - start);
    searched.version = version;
    searched.order = order;
    searched.keyLength = end - start;
    return (searched.found = found);
  }

  #namesMissing(layer: StoredLayer, block: number): boolean {
    const { wanted } = this.pages.cache;
    const missing = wanted ? missingInBlock(this.pages, layer, block) : [];
    const keptShare = (LEAF_FACTOR * layer.rawBytes) / layer.count / PAGE_BYTES / missing.length;
    // The index pages of a blob aren't bare, and should stay.
    for (const page of missing) wanted?.push(this.warmth.mayCopy && isBare(page.stamp) ? { ...page, keptShare } : page);
    return missing.length > 0;
  }

  /** Copies a cold record into the top, unless the layers or its key have changed since it was found. */
  #copy(found: Place, version: number): void {
    const { top, pages } = this;
    const { order, bytes, keyStart, payloadStart } = found;
    if (version !== this.#version || !pages.isOpen || pages.cache.writeError) return;
    if (top.missingFor(order, bytes, keyStart, payloadStart) || top.locate(order, bytes, keyStart, payloadStart)) return;
    const [{ touchedCount }, { changedBytes }] = [pages, this.warmth];
    const record = this.format.withPages(found, pages);
    const length = record.end - record.payloadStart;
    const copy = this.putInTop(tableKeyOf(found), record.tag, length, record.references, this.weigh(record), 0);
    copyBytes(record.bytes, record.payloadStart, copy.bytes, copy.payloadStart, length);
    top.locateAgain(order, bytes, keyStart, payloadStart);
    top.setIsCopy(true);
    // The copy is no part of an open entry, so that entry must not change its pages in place.
    if (record.references > 0) pages.savepoint();
    pages.touchedCount = touchedCount;
    this.warmth.changedBytes = changedBytes;
  }

  /** Stores a record without references. The caller must write the payload at once. After a damaged or cold page, no key has changed. */
  put(key: TableKey, tag: number, payloadLength: number): Place {
    return this.putInTop(
      key,
      tag,
      payloadLength,
      0,
      weightOf(key.keyEnd - key.keyStart, payloadLength, 0),
      this.#outdate(key) ? 0 : 1,
    );
  }

  /**
   * Like `put`, for any record that fits into a leaf. The caller looks after the pages of the old and the new one.
   * @param unreadBytes for a key that `isBelowTop`, if the caller knows what its record takes in the layers; 0 if it has none
   */
  putRecord(
    key: TableKey,
    { tag, bytes, payloadStart, end, references }: Pick<Place, 'tag' | 'bytes' | 'payloadStart' | 'end' | 'references'>,
    unreadBytes: number | null = null,
  ): void {
    const length = end - payloadStart;
    const weight = weightOf(
      key.keyEnd - key.keyStart,
      length,
      references === 0 ? 0 : this.format.pageBytesOf(tag, bytes, payloadStart),
    );
    const place = this.putInTop(key, tag, length, references, weight, this.#outdate(key, unreadBytes) ? 0 : 1);
    copyBytes(bytes, payloadStart, place.bytes, place.payloadStart, length);
  }

  /** @param unreadBytes see `putRecord` */
  remove(key: TableKey, unreadBytes: number | null = null): void {
    const { directory } = this;
    const mayBeCold =
      !directory.isEmpty &&
      key.keyEnd - key.keyStart <= SHORT_KEY_BYTES_MAX &&
      (unreadBytes !== null || unlessDamaged(true, () => directory.search(key.position, () => true)));
    if (!this.#outdate(key, unreadBytes)) return;
    if (mayBeCold) this.mark(key, -1);
    else this.removeFromTop(key, -1);
  }

  /** Undoes all changes of a key whose record was only in the layers before. Those must not have changed since. */
  uncover(key: TableKey): void {
    const place = this.locateInTop(key);
    if (place) this.removeFromTop(key, place.tag === DELETED ? 1 : 0);
  }

  /** Call this before a key changes. Returns whether it exists. */
  #outdate(key: TableKey, unreadBytes: number | null = null): boolean {
    if (unreadBytes !== null) {
      if (unreadBytes > 0) this.#addDead(key, unreadBytes);
      return unreadBytes > 0;
    }
    const place = this.locateInTop(key);
    if (place && !place.isCopy) return place.tag !== DELETED;
    const cold = place ?? this.#locateCold(key.position, key.keyBytes, key.keyStart, key.keyEnd);
    if (!cold) return false;
    this.warmth.coldChanges += 1;
    this.#addDead(key, bytesInBlock(cold) + (this.#pageBytesOf(cold) ?? 0));
    return true;
  }

  #addDead({ position }: TableKey, bytes: number): void {
    unlessDamaged(undefined, () => this.directory.addDead(position, bytes));
  }

  /** See `Tree.probeRemoval`. */
  probeRemoval(order: number, key: Buffer): boolean {
    this.top.probeRemoval(order, key);
    return this.locate(order, key) !== null;
  }

  /** The number of keys from one bucket to another, including both. */
  countIn(first: number, last: number): number {
    const { top } = this;
    const rankOf = (bucket: number): number =>
      bucket === BUCKETS ? top.size : bucket === 0 ? 0 : top.rankOf(bucket * BUCKET_ORDERS);
    return rankOf(last + 1) - rankOf(first) + this.surplusIn(first, last);
  }

  /** How many more keys these buckets have than records in the top. */
  surplusIn(first: number, last: number): number {
    let count = 0;
    for (const surplus of this.#surplus?.subarray(first, last + 1) ?? []) count += surplus;
    return count;
  }

  /** Removes all keys in constant time. The journal can undo that. */
  clear(): void {
    this.top.clear();
    this.directory.clear();
    [this.size, this.#surplus] = [0, null];
    Object.assign(this.warm, EMPTY_TABLE.warm);
    this.abandon();
  }

  /** Call this when another handle takes over its pages. */
  abandon(): void {
    this.generation += 1;
    this.onLayersChanged();
  }

  // The methods below are only for the files in this folder.

  onLayersChanged(): void {
    this.#version = versions += 1;
  }

  /** What a record of the top adds to `warm`; 0 if it can't cool. */
  weigh(place: Place): number {
    return weightOf(place.keyLength, place.end - place.payloadStart, this.#pageBytesOf(place));
  }

  #pageBytesOf({ references, tag, bytes, payloadStart }: Place): number | null {
    return references === 0 ? 0 : this.format.pageBytesOf(tag, bytes, payloadStart);
  }

  locateInTop({ position, keyBytes, keyStart, keyEnd }: TableKey): Place | null {
    return this.top.locateAgain(position, keyBytes, keyStart, keyEnd);
  }

  mark(key: TableKey, addedKeys: number): void {
    this.putInTop(key, DELETED, 0, 0, weightOf(key.keyEnd - key.keyStart, 0, 0), addedKeys);
  }

  putInTop(key: TableKey, tag: number, payloadLength: number, references: number, weight: number, addedKeys: number): Place {
    const before = this.locateInTop(key);
    const weightBefore = before ? this.weigh(before) : 0;
    // A key that was only copied for this write has been used once.
    const isFirstChange = !before || before.isCopy;
    if (isFirstChange) this.warmth.onAdded(key.position);
    this.warmth.changedBytes += isFirstChange ? weight : Math.max(0, weight - weightBefore);
    const place = this.top.put(tag, payloadLength, references);
    this.count(key.position, addedKeys, before ? 0 : 1, weight - weightBefore);
    return place;
  }

  removeFromTop(key: TableKey, addedKeys: number): void {
    const weight = this.weigh(present(this.locateInTop(key), 'the top has the record'));
    this.top.remove();
    this.count(key.position, addedKeys, -1, -weight);
  }

  count(order: number, addedKeys: number, addedRecords: number, addedWeight: number): void {
    this.size += addedKeys;
    if (order < this.warm.end) this.warm.bytes += addedWeight;
    if (addedKeys === addedRecords) return;
    if (this.#sharesSurplus || !this.#surplus) this.#surplus = this.#surplus?.slice() ?? new Int32Array(BUCKETS);
    this.#sharesSurplus = false;
    const bucket = Math.floor(order / BUCKET_ORDERS);
    this.#surplus[bucket] = (this.#surplus[bucket] ?? 0) + addedKeys - addedRecords;
  }
}

function weightOf(keyLength: number, payloadLength: number, pageBytes: number | null): number {
  return pageBytes === null || keyLength > SHORT_KEY_BYTES_MAX
    ? 0
    : Math.ceil(LEAF_FACTOR * (INDEX_BYTES + RECORD_HEADER_BYTES_MAX + keyLength + payloadLength)) + pageBytes;
}
