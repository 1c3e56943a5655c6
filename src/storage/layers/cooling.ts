/**
 * One step of cooling: the unused records of a range leave the top, and become a new layer together with the small layers below. It is planned
 * and installed while no change can be undone. In between, the layer is built in the background, and the table may change (rule S34).
 */
import { buildLayers } from './builder.ts';
import type { Place } from '../pages/place.ts';
import { LayerSource, ListSource, Merge, windowBytesOf } from './merge.ts';
import type { Deflate } from './block.ts';
import type { Bytes, Layer } from './layer.ts';
import { BLOCK_BYTES, bytesInBlock, DELETED, recordLike } from './block.ts';
import { blobPageBytes, readBlob } from '../pages/blob.ts';
import type { Table } from './table.ts';
import { freeMemory } from '../../base/free-memory.ts';
import { mix } from './filter.ts';
import { Cursor } from '../pages/cursor.ts';
import type { NewLayer } from './builder.ts';
import type { Range } from './directory.ts';
import { unlessDamaged } from '../pages/page-file.ts';
import { tableKeyOf } from './table.ts';
import { readEach, readPatiently } from '../pages/attempts.ts';
import { assert } from '../../base/assert.ts';
import { Sample } from './outdated.ts';
import type { SampleSizes } from './outdated.ts';
import { ranksOfUnchanged, removeUnchanged } from './leaving.ts';

/** A range is far too large at this multiple of its limit. */
const OVERSIZE_FACTOR = 2;
/** Installing this many takes about 10 ms. */
export const VISITED_RECORDS_MAX = 4096;

export interface CoolingLimits {
  /** A larger range splits. It is measured before compression. */
  readonly rangeBytesMax: number;
  /** About what a round may write, if the disk has less room than that. */
  readonly roundBytesMax?: number;
  /** A merge reads at most this much from the disk. */
  readonly mergedBytesMax: number;
  /** The same for a range that is far too large. It must split in time, because a merge has it all in memory. */
  readonly splitBytesMax?: number;
  /** A range with a higher share of outdated records, before or after compression, becomes one layer. */
  readonly deadShareMax: number;
  /** So does a typical range of a table whose outdated records need a sample (outdated.ts). */
  readonly takesSamples?: boolean;
  /** Which records leave the top. With `none`, they only do so in a range that is merged anyway. */
  readonly cools: 'none' | 'unused' | 'all';
}

/** A copy of a record in the top. Its weight is 0 if it stays there. */
interface Visited {
  readonly record: Place;
  readonly weight: number;
}

export class Cooling {
  /** The first order that it doesn't cover. */
  readonly end: number;
  /** Whether the next step continues in the same range, and has to wait for this one. */
  readonly isPartial: boolean;
  visitedCount = 0;
  /** The size of the records that leave the top. */
  warmBytes = 0;
  readonly #table: Table;
  readonly #generation: number;
  readonly #limits: CoolingLimits;
  readonly #start: number;
  readonly #range: Range;
  /** Copies of the records that leave the top, as it has them. */
  readonly #leaving: Place[] = [];
  /** The changes among them, as a layer has them, and a stand-in for each changed record that stays. */
  readonly #records: Place[] = [];
  readonly #standIns = new Set<Place>();
  readonly #keptOrders: number[] = [];
  #recordBytes = 0;
  #markBytes = 0;
  /** How many of the newest layers it replaces. */
  #mergedCount: number;
  #built: readonly NewLayer[] | null = null;
  #sample: SampleSizes | null = null;

  /** Plans the step. It changes nothing, so it can run as an attempt. @throws PageDamagedError */
  constructor(table: Table, start: number, limits: CoolingLimits) {
    [this.#table, this.#generation, this.#limits, this.#start] = [table, table.generation, limits, start];
    const range = table.directory.rangeAt(start);
    const isWasteful = this.#isWasteful(range);
    const end = Math.min(range.last + 1, table.warm.end);
    this.end = limits.cools === 'none' && !isWasteful ? end : this.#collect(end);
    this.isPartial = range.layers.length > 0 && this.end <= range.last;
    this.#range = range.layers.length > 0 ? range : { ...range, last: this.end - 1 };
    this.#mergedCount = this.#chooseMerged(isWasteful && !this.isPartial);
  }

  /** The approximate size of its output, before compression. */
  get rawBytes(): number {
    return this.#recordBytes + rawBytesOf(this.#range.layers.slice(0, this.#mergedCount));
  }

  #isWasteful({ layers }: Range): boolean {
    const { outdated, totals } = this.#table.directory;
    const { deadShareMax, takesSamples = false } = this.#limits;
    const deadBytes = layers[0]?.deadBytes ?? 0;
    if (deadBytes === 0) return false;
    const rawShare = deadBytes / rawBytesOf(layers);
    if (takesSamples && outdated.needsSample && 2 * rawShare >= totals.deadBytes / totals.rawBytes) return true;
    return Math.max(rawShare, outdated.storedBytesOf(deadBytes) / storedBytesOf(layers)) > deadShareMax;
  }

  /** Returns the first order that it hasn't visited. */
  #collect(end: number): number {
    const table = this.#table;
    const { top, warmth } = table;
    const { rangeBytesMax, roundBytesMax = rangeBytesMax, cools } = this.#limits;
    const visited: Visited[] = [];
    const cursor = Cursor.from(top, this.#start);
    let [last, changedBytes, reached] = [-1, 0, end];
    while (cursor.next() && cursor.order < end) {
      const { order, tag, isCopy } = cursor;
      if (order !== last && (this.visitedCount >= VISITED_RECORDS_MAX || 2 * changedBytes >= roundBytesMax)) {
        reached = order;
        break;
      }
      last = order;
      this.visitedCount += 1;
      if (cursor.hasLongKey) continue;
      const isHot = tag !== DELETED && cools !== 'all' && warmth.isReused(order);
      const weight = isHot ? 0 : table.weigh(cursor);
      visited.push({ record: cursor.copy(), weight });
      if (weight > 0 && !isCopy) changedBytes += cursor.references > 0 ? weight : bytesInBlock(cursor);
    }
    this.#partition(visited);
    return reached;
  }

  /** Decides which records leave the top. Records with a damaged value stay. */
  #partition(visited: readonly Visited[]): void {
    const { format, pages } = this.#table;
    const needsValue = ({ record, weight }: Visited): boolean => weight > 0 && record.references > 0 && !record.isCopy;
    const read = ({ record }: Visited): Place | null => unlessDamaged(null, () => format.withoutPages(record, pages));
    const withValues = readEach(pages.store, visited.filter(needsValue), read).reverse();
    for (const each of visited) {
      const { record, weight } = each;
      const cold = needsValue(each) ? withValues.pop() : record;
      if (cold && weight > 0) this.#leave(record, cold, weight);
      else this.#keep(record);
    }
  }

  #leave(record: Place, cold: Place, weight: number): void {
    this.#leaving.push(record);
    this.warmBytes += weight;
    if (record.isCopy) return;
    this.#records.push(cold);
    this.#recordBytes += bytesInBlock(cold);
    if (cold.tag === DELETED) this.#markBytes += bytesInBlock(cold);
  }

  #keep(record: Place): void {
    this.#keptOrders.push(record.order);
    if (record.isCopy) return;
    const standIn = recordLike(record, DELETED, 0);
    this.#records.push(standIn);
    this.#standIns.add(standIn);
  }

  /** Ranges grow at the same rate. The thresholds differ between layers, so that not all large merges come at the same time. */
  #chooseMerged(isWasteful: boolean): number {
    const { layers } = this.#range;
    const { rangeBytesMax, mergedBytesMax, splitBytesMax = mergedBytesMax } = this.#limits;
    const spread = (layer: Layer | undefined): number => mix(layer?.id ?? 0, 0) / 2 ** 30;
    let [rawBytes, readBytes, count] = [this.#recordBytes, 0, 0];
    const fill = rawBytes > 0 ? (rawBytes + rawBytesOf(layers)) / rangeBytesMax : 0;
    const isTooLarge = fill > 1 - spread(layers.at(-1)) / 4;
    const storedBytes = storedBytesOf(layers);
    const takesAll = (isWasteful || isTooLarge) && storedBytes <= (fill > OVERSIZE_FACTOR ? splitBytesMax : mergedBytesMax);
    for (const layer of layers) {
      readBytes += layer.data.length;
      const isSmall = rawBytes > 0 && layer.rawBytes <= Math.max(BLOCK_BYTES, rawBytes * (0.5 + 1.5 * spread(layer)));
      if (!takesAll && (readBytes > mergedBytesMax || !isSmall)) break;
      rawBytes += layer.rawBytes;
      count += 1;
    }
    return count;
  }

  /** Null if the table or the range has been replaced. The tidier may have moved the pages of its layers. */
  #rangeNow(): Range | null {
    const { generation, directory, pages } = this.#table;
    const { first, last, layers } = this.#range;
    const now = generation === this.#generation && pages.isOpen ? directory.rangeAt(first) : null;
    return now && now.last >= last && now.layers[0]?.id === layers[0]?.id ? { ...now, last } : null;
  }

  /** Builds the new layers in memory. @throws PageDamagedError, PagesClosedError */
  async build(deflate: Deflate): Promise<void> {
    const { pages, top } = this.#table;
    const merged = await this.#loadMerged();
    this.#mergedCount = merged.length;
    // Only a merge of all layers may drop marks. With the stand-ins, it also drops what the top has replaced.
    const isWhole = merged.length === this.#range.layers.length;
    const records = isWhole ? this.#records : this.#records.filter((record) => !this.#standIns.has(record));
    const merge = new Merge(
      pages,
      [new ListSource(records), ...merged.map((layer) => new LayerSource(pages, layer))],
      this.#range.last,
    );
    const sample = isWhole && (this.#range.layers[0]?.deadBytes ?? 0) > 0 ? new Sample() : null;
    merge.onHidden = sample?.add ?? null;
    const parts = isWhole ? Math.max(1, Math.round((2 * this.rawBytes) / this.#limits.rangeBytesMax)) : 1;
    const built = await buildLayers(merge, this.#range, {
      dropsMarks: isWhole,
      partBytes: parts > 1 ? this.rawBytes / parts : Infinity,
      deflate,
    });
    for (const { data } of merged) freeMemory(data);
    if (sample) this.#sample = await sample.measure(deflate);
    await this.#read(() => {
      if (!this.#rangeNow() || this.#leaving.length === 0) return;
      for (const cursor = new Cursor(top, top.rankOf(this.#start)); cursor.next() && cursor.order < this.end;)
        cursor.rank = cursor.leafEnd - 1;
    }, false);
    this.#built = built;
  }

  /** It stops before a layer that is damaged or gone. */
  async #loadMerged(): Promise<Layer<Buffer>[]> {
    const loaded: Layer<Buffer>[] = [];
    for (const [at, layer] of this.#range.layers.slice(0, this.#mergedCount).entries()) {
      const head = await this.#load(layer.head, () => this.#rangeNow()?.layers[at]?.head);
      const data = await this.#load(layer.data, () => this.#rangeNow()?.layers[at]?.data);
      if (!head || !data) break;
      loaded.push({ ...layer, head, data });
    }
    return loaded;
  }

  /** It holds no pin, which would make every change copy its pages. So it looks the blob up again before each read. */
  async #load(planned: Bytes, blobNow: () => Bytes | undefined): Promise<Buffer | null> {
    if (planned instanceof Uint8Array) return planned;
    const { pages } = this.#table;
    const [bytes, pieceBytes] = [Buffer.allocUnsafeSlow(planned.length), 4 * windowBytesOf(pages)];
    for (let start = 0; start < bytes.length; start += pieceBytes) {
      const read = (): boolean => {
        const blob = blobNow();
        if (blob && 'root' in blob) readBlob(pages, blob, start, Math.min(blob.length, start + pieceBytes), bytes, start, true);
        return blob !== undefined;
      };
      if (!(await this.#read(() => unlessDamaged(false, read), true))) return null;
    }
    return bytes;
  }

  #read<Value>(read: () => Value, isPassing: boolean): Promise<Value> {
    const { store, cache } = this.#table.pages;
    return readPatiently(store, () => cache.uncounted(read), isPassing, 'cooling');
  }

  /**
   * Changes no content. It does nothing, and returns false, if the step is outdated, wasn't built, or has no room.
   * @param roomBytes what further pages may take now
   * @throws PageDamagedError, and the table is intact; PagesUnwritableError, and it is unusable
   */
  install(roomBytes: () => number): boolean {
    const [table, built, range] = [this.#table, this.#built, this.#rangeNow()];
    if (!built || !range) return false;
    assert(table.pages.journal === null, 'records do not cool within an entry');
    const { changes } = table.top;
    let ranks = ranksOfUnchanged(table, this.#leaving);
    // A key that was deleted meanwhile may have got no mark, because no layer had it yet.
    for (const key of this.#leaving.filter((_, at) => ranks[at] === null).map(tableKeyOf)) {
      if (table.locateInTop(key)) continue;
      if (roomBytes() <= 0) return false;
      table.mark(key, 0);
    }
    if (table.top.changes !== changes) ranks = ranksOfUnchanged(table, this.#leaving);
    if (roomBytes() < built.reduce((sum, { head, data }) => sum + blobPageBytes(head.length) + blobPageBytes(data.length), 0))
      return false;
    if (built.length > 0 || this.#mergedCount > 0) {
      const isClean = this.#mergedCount === range.layers.length && !this.isPartial;
      // A mark in a layer is as outdated as the record below it, and stays when that is dropped.
      const freedBytes = isClean ? (this.#range.layers[0]?.deadBytes ?? 0) : this.rawBytes - rawBytesOf(built) - this.#markBytes;
      table.onLayersChanged();
      table.directory.replace(range, this.#mergedCount, built, Math.max(0, (range.layers[0]?.deadBytes ?? 0) - freedBytes));
    }
    if (this.#sample) table.directory.outdated.onSample(this.#sample);
    for (const { data } of built) freeMemory(data);
    // New records soon fill this room again, so it is no reason for the tidier to run.
    const { releasedBytes } = table.pages.looseness;
    // Stopping early is safe: a record left in the top hides an identical one in the layer.
    removeUnchanged(table, this.#leaving, ranks, roomBytes);
    table.pages.looseness.releasedBytes = releasedBytes;
    for (const order of this.#keptOrders) table.warmth.forget(order);
    return true;
  }
}

function storedBytesOf(layers: readonly Layer[]): number {
  return layers.reduce((sum, { data }) => sum + data.length, 0);
}

function rawBytesOf(layers: readonly Layer[]): number {
  return layers.reduce((sum, { rawBytes }) => sum + rawBytes, 0);
}
