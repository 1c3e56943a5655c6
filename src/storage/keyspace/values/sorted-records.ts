/**
 * The content of a stream: records sorted by (order, key), packed while they are few, and otherwise in one tree. So everything
 * about a stream is found, counted and changed in the same way, and a stream has no other state.
 */
import { Collection } from './collection.ts';
import type { ElementTree } from './element-tree.ts';
import type { Element } from './element-tree.ts';
import type { Packed } from './packed.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { present } from '../../../base/assert.ts';
import type { StringValue } from './value.ts';

const NO_BYTES: Buffer = Buffer.alloc(0);

/** In a packed record, the order is in front of the key. */
const ORDER_BYTES = 6;

export abstract class SortedRecords extends Collection {
  get #tree(): ElementTree {
    return present(this.trees[0], 'records that are not packed have a tree');
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const tree = this.newTree();
    for (const { order, key, value } of packed.pairsFrom(0, false, recordOf)) tree.set(order, key, value);
    return [tree];
  }

  get count(): number {
    return this.packed ? this.packed.count / 2 : this.#tree.size;
  }

  hasRecord(order: number, key: Buffer): boolean {
    return this.packed ? this.get(order, key) !== undefined : this.#tree.has(order, key);
  }

  get(order: number, key = NO_BYTES): Buffer | undefined {
    if (!this.packed) return this.#tree.get(order, key);
    const at = this.packed.indexOf(placeOf(order, key), 2);
    return at < 0 ? undefined : this.packed.at(at + 1);
  }

  /** Like `get`, without reading a long value. */
  getStored(order: number, key: Buffer): StringValue | undefined {
    return this.packed ? this.get(order, key) : this.#tree.getStored(order, key);
  }

  set(order: number, key: Buffer, value = NO_BYTES): void {
    if (!this.packed) {
      this.#tree.set(order, key, value);
      return;
    }
    const place = placeOf(order, key);
    const at = this.packed.indexOf(place, 2);
    if (at < 0) this.repack(this.packed.splice(2 * this.packed.pairsBefore(place), 0, [place, value]));
    else this.repack(this.packed.splice(at + 1, 1, [value]));
  }

  /** False if there was no such record. */
  delete(order: number, key = NO_BYTES): boolean {
    if (!this.packed) return this.#tree.delete(order, key);
    const at = this.packed.indexOf(placeOf(order, key), 2);
    if (at >= 0) this.repack(this.packed.splice(at, 2));
    return at >= 0;
  }

  /** The number of records before (order, key), whether or not it exists. */
  rankOf(order: number, key = NO_BYTES): number {
    return this.packed ? this.packed.pairsBefore(placeOf(order, key)) : this.#tree.rankOf(order, key);
  }

  /** The record with `rank` records before it. */
  at(rank: number): Element | undefined {
    if (rank < 0) return undefined;
    for (const record of this.from(rank)) return record;
    return undefined;
  }

  /** Records from a rank on, forwards or backwards. Don't change any during the iteration. */
  from(rank: number, isBackwards = false): Iterable<Element> {
    return this.packed ? this.packed.pairsFrom(rank, isBackwards, recordOf) : this.#tree.from(rank, isBackwards);
  }

  /** Removes `count` records from a rank on. */
  deleteFrom(rank: number, count: number): void {
    if (this.packed) this.repack(this.packed.splice(2 * rank, 2 * count));
    else this.#tree.deleteRange(rank, count);
  }
}

function placeOf(order: number, key: Buffer): Buffer {
  const place = Buffer.allocUnsafe(ORDER_BYTES + key.length);
  place.writeUIntBE(order, 0, ORDER_BYTES);
  copyBytes(key, 0, place, ORDER_BYTES, key.length);
  return place;
}

function recordOf(place: Buffer, value: Buffer): Element {
  return { order: place.readUIntBE(0, ORDER_BYTES), key: place.subarray(ORDER_BYTES), value };
}
