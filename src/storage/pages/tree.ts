/**
 * A B+tree (Bayer and McCreight 1972) of records that are sorted by (order, key). In a sequence, all records have order 0 and no key, and
 * are found by rank. This object is only a handle: its owner stores the root, and opens the tree again from that.
 */
import { assert } from '../../base/assert.ts';
import { copyBytes } from '../../base/bytes.ts';
import { EMPTY_BLOB, writeBlob } from './blob.ts';
import { childNumberAt, childSizeAt, childStampAt, childWeightAt, NO_KEY, removeChild } from './branch.ts';
import { Page } from './frames.ts';
import { KIND, NO_PAGE, numberAt, stampAt, writeNumber, writeReference } from './layout.ts';
import type { Reference } from './layout.ts';
import {
  COPY,
  forEachLeafReference,
  insertRecord,
  KEY_HEAD_BYTES,
  LEAF_SLOT_BYTES,
  leafHasRoom,
  LONG_KEY,
  LONG_KEY_BYTES,
} from './leaf.ts';
import { PAYLOAD_BYTES_MAX, REFERENCES_MAX, removeRecords, setFlagsAt, SHORT_KEY_BYTES_MAX } from './leaf.ts';
import type { Pages } from './pages.ts';
import { path } from './path.ts';
import { Place } from './place.ts';
import { lengthBytes, writeLength } from './record.ts';
import { addLeaf, changePath, plant, shrink, splitLeaf, splitPoint, weightOf } from './reshape.ts';
import type { Shape, Weigh } from './reshape.ts';
import { countOf, heightOf, reset } from './slots.ts';

export { NO_KEY };

/** All that is needed to open a tree. */
export interface TreeRoot extends Reference {
  readonly size: number;
  readonly weight: number;
}

export const EMPTY_ROOT: TreeRoot = { number: NO_PAGE, stamp: 0, size: 0, weight: 0 };

export interface TreeKind {
  /** Whether the journal undoes its changes. If not, its owner does, and also frees what its payloads refer to. */
  readonly isShadowed: boolean;
  readonly weigh: Weigh | null;
}

/** The record that was found or stored last, in any tree. */
const found = new Place();
const added = new Page();
const longKey = Buffer.alloc(LONG_KEY_BYTES);
/** The key of the record that is being stored, as its leaf has it. */
const stored = { key: NO_KEY, start: 0, end: 0, flags: 0 };
/** The rank of the last search; -1 if that was for a key. */
let soughtRank = -1;

export class Tree implements Shape, TreeRoot {
  readonly pages: Pages;
  readonly isShadowed: boolean;
  readonly weigh: Weigh | null;
  number: number;
  stamp: number;
  size: number;
  weight: number;
  /** Counts the changes through this handle. */
  changes = 0;

  constructor(pages: Pages, { isShadowed, weigh }: TreeKind, { number, stamp, size, weight }: TreeRoot = EMPTY_ROOT) {
    this.pages = pages;
    this.isShadowed = isShadowed;
    this.weigh = weigh;
    this.number = number;
    this.stamp = stamp;
    this.size = size;
    this.weight = weight;
  }

  get root(): TreeRoot {
    return { number: this.number, stamp: this.stamp, size: this.size, weight: this.weight };
  }

  /** Finds the record with this key, or the place for it, which `put` and `remove` then use. The key must not change until then. */
  locate(order: number, key: Buffer = NO_KEY, start = 0, end = key.length): Place | null {
    this.pages.begin();
    soughtRank = -1;
    path.sought.set(order, key, start, end);
    return path.seek(this) ? this.#found() : null;
  }

  /** Like `locate`, for the record with `rank` records before it. */
  locateRank(rank: number): Place | null {
    this.pages.begin();
    soughtRank = rank;
    return rank >= 0 && rank <= this.size && path.seekRank(this, rank) ? this.#found() : null;
  }

  #found(): Place {
    return found.show(path.at(path.depth), path.stepAt(path.depth));
  }

  /** Like `locate`, and quicker if the last search was for this very buffer, whose bytes must not have changed. */
  locateAgain(order: number, key: Buffer, start = 0, end = key.length): Place | null {
    const { sought } = path;
    const isSame = sought.key === key && sought.order === order && sought.start === start && sought.end === end;
    this.pages.begin();
    if (!isSame || soughtRank >= 0 || !path.keepFor(this)) return this.locate(order, key, start, end);
    return path.isFound ? this.#found() : null;
  }

  /** The number of records before (order, key). */
  rankOf(order: number, key: Buffer = NO_KEY): number {
    this.locate(order, key);
    return path.rank();
  }

  /** The next page that `locate` would have to wait for; null if there is none. It reads nothing from disk. */
  missingFor(order: number, key: Buffer = NO_KEY, start = 0, end = key.length): Reference | null {
    this.pages.begin();
    path.sought.set(order, key, start, end);
    return path.seekCached(this);
  }

  /** Call this for many keys before searching them, so that an attempt misses their pages together. */
  expect(order: number, key: Buffer): void {
    const { wanted } = this.pages.cache;
    const page = wanted && this.missingFor(order, key);
    if (page) wanted.push(page);
  }

  /** Begins a change at the located place. */
  #resume(): void {
    assert(path.tree === this, 'a change follows the search for its place');
    this.pages.begin();
    this.changes += 1;
    if (!path.keepFor(this)) this.#seekAgain();
  }

  #seekAgain(): void {
    if (soughtRank < 0) path.seek(this);
    else path.seekRank(this, soughtRank);
  }

  /**
   * Stores a record at the located place, in place of the one that is there. The caller must write the payload at once.
   *
   * @param references how many the payload ends with
   * @param weight what `weigh` will say
   * @param isInserted in a sequence, the record that is there moves back instead
   */
  put(tag: number, payloadLength: number, references = 0, weight = 0, isInserted = false): Place {
    assert(payloadLength <= PAYLOAD_BYTES_MAX && references <= REFERENCES_MAX, 'a record fits into a page');
    this.#resume();
    if (!path.isFound || isInserted) {
      this.#storeKey();
      return this.#insert(tag, payloadLength, references, weight);
    }
    const { depth } = path;
    const leaf = path.at(depth);
    const at = path.stepAt(depth);
    const weightBefore = weightOf(this, leaf, at, at + 1);
    const { flags, keyStart, payloadStart, end } = found.show(leaf, at);
    if (this.isShadowed && flags !== 0) this.#detachFrom(at, at + 1, false);
    if (end - payloadStart === payloadLength) {
      changePath(this, depth, 0, weight - weightBefore, references > 0);
      if (flags !== references) setFlagsAt(leaf, at, (flags & LONG_KEY) | references);
      leaf.bytes[found.show(leaf, at).start] = tag;
      return found;
    }
    if (found.hasLongKey) {
      copyBytes(leaf.bytes, keyStart, longKey, 0, LONG_KEY_BYTES);
      Object.assign(stored, { key: longKey, start: 0, end: LONG_KEY_BYTES, flags: LONG_KEY });
    } else this.#storeKey();
    return this.#replace(tag, payloadLength, references, weight - weightBefore);
  }

  /** Sets or clears the flag of the located record. */
  setIsCopy(isCopy: boolean): void {
    this.#resume();
    changePath(this, path.depth, 0, 0);
    const { flags } = this.#found();
    setFlagsAt(path.at(path.depth), path.stepAt(path.depth), isCopy ? flags | COPY : flags & ~COPY);
  }

  /** Fills `stored` from the search. */
  #storeKey(): void {
    const { key, start, end } = path.sought;
    const isLong = end - start > SHORT_KEY_BYTES_MAX;
    stored.key = isLong ? longKey : key;
    stored.start = isLong ? 0 : start;
    stored.end = isLong ? LONG_KEY_BYTES : end;
    stored.flags = isLong ? LONG_KEY : 0;
    if (!isLong) return;
    const bytes = key.subarray(start + KEY_HEAD_BYTES, end);
    const { root } = writeBlob(this.pages, EMPTY_BLOB, { offset: 0, bytes, length: bytes.length, isShadowed: this.isShadowed });
    copyBytes(key, start, longKey, 0, KEY_HEAD_BYTES);
    writeReference(longKey, writeNumber(longKey, KEY_HEAD_BYTES, bytes.length), root.number, root.stamp);
    this.#resume();
  }

  /** The record stays in its leaf while that is divided, because a bound may stand for it. */
  #replace(tag: number, payloadLength: number, references: number, addedWeight: number): Place {
    const length = recordLength(payloadLength);
    for (;;) {
      const { depth } = path;
      const leaf = path.at(depth);
      const at = path.stepAt(depth);
      const { start, end } = found.show(leaf, at);
      if (!leafHasRoom(leaf, length - (end - start) - LEAF_SLOT_BYTES)) {
        const middle = splitPoint(0);
        splitLeaf(this, typeof middle === 'number' ? middle : 1);
        this.#seekAgain();
        continue;
      }
      changePath(this, depth, 0, addedWeight, references > 0);
      this.pages.release(end - start - length);
      removeRecords(leaf, at, at + 1);
      return write(leaf, at, tag, payloadLength, references);
    }
  }

  #insert(tag: number, payloadLength: number, references: number, weight: number): Place {
    const length = recordLength(payloadLength);
    const getsReferences = references + stored.flags > 0;
    if (path.depth < 0) plant(this, getsReferences);
    this.pages.addSlack(-length - LEAF_SLOT_BYTES);
    for (;;) {
      const { depth } = path;
      const leaf = path.at(depth);
      if (leafHasRoom(leaf, length)) {
        changePath(this, depth, 1, weight, getsReferences);
        path.isFound = true;
        return write(leaf, path.stepAt(depth), tag, payloadLength, references);
      }
      const middle = splitPoint(length);
      if (typeof middle === 'number') {
        splitLeaf(this, middle);
        this.#seekAgain();
        continue;
      }
      this.pages.create(added, this.isShadowed, !getsReferences);
      reset(added, KIND.leaf, 0);
      write(added, 0, tag, payloadLength, references);
      addLeaf(this, middle === 'before', added, weight);
      path.tree = null;
      return found;
    }
  }

  /** Whether the record exists. @throws PageDamagedError also if its range might fall to a damaged page, so that it couldn't be put back */
  probeRemoval(order: number, key: Buffer): boolean {
    if (!this.locate(order, key)) return false;
    const rank = path.rank();
    if (countOf(path.at(path.depth)) === 1) for (const other of [rank - 1, rank + 1]) this.locateRank(other);
    return true;
  }

  /** Deletes up to `countMax` records from the located one on, but only within its leaf. Returns how many. */
  remove(countMax = 1): number {
    this.#resume();
    assert(path.isFound, 'only a record that was found is removed');
    return this.#removeInLeaf(countMax);
  }

  /** False if there was no such record. */
  delete(order: number, key: Buffer = NO_KEY, start = 0, end = key.length): boolean {
    if (!this.locate(order, key, start, end)) return false;
    this.remove();
    return true;
  }

  #removeInLeaf(countMax: number): number {
    const { depth } = path;
    const [leaf, at] = [path.at(depth), path.stepAt(depth)];
    const count = Math.min(countMax, countOf(leaf) - at);
    this.#detachFrom(at, at + count, true);
    changePath(this, depth, -count, -weightOf(this, leaf, at, at + count));
    this.pages.release(removeRecords(leaf, at, at + count));
    shrink(this, depth);
    path.tree = null;
    return count;
  }

  /** Frees what these records of the located leaf refer to. */
  #detachFrom(from: number, to: number, withKeys: boolean): void {
    const { pages, isShadowed } = this;
    const leaf = path.at(path.depth);
    const detach = (at: number, isKey: boolean): void => {
      if (isKey ? withKeys : isShadowed) pages.detach(numberAt(leaf.bytes, at), stampAt(leaf.bytes, at), isShadowed);
    };
    forEachLeafReference(leaf, detach, from, to);
  }

  /** Deletes `count` records from a rank on, in a shadowed tree. It reads only the pages at both ends of the range. */
  removeRange(rank: number, count: number): void {
    assert(this.isShadowed && rank >= 0 && rank + count <= this.size, 'the range is part of a shadowed tree');
    for (let left = count; left > 0;) {
      this.pages.begin();
      this.changes += 1;
      left -= this.#removeFirstPart(rank, left);
      path.tree = null;
    }
  }

  /** Removes the largest subtree that begins at this rank and has at most this many records, or else records of one leaf. */
  #removeFirstPart(rank: number, countMax: number): number {
    path.seekRank(this, rank, false, Infinity);
    for (let height = heightOf(path.at(0)); height > 0; path.seekRank(this, rank, false, (height -= 1))) {
      const [branch, step] = [path.at(path.depth), path.stepAt(path.depth)];
      const size = childSizeAt(branch, step);
      if (path.rankBelow > 0 || size > countMax) continue;
      this.pages.detach(childNumberAt(branch, step), childStampAt(branch, step));
      changePath(this, path.depth, -size, -childWeightAt(branch, step));
      removeChild(branch, step);
      shrink(this, path.depth);
      return size;
    }
    return this.#removeInLeaf(countMax);
  }

  /** Detaches all pages, with all that their records refer to. */
  clear(): void {
    this.pages.detach(this.number, this.stamp);
    Object.assign(this, EMPTY_ROOT);
    this.changes += 1;
    if (path.tree === this) path.tree = null;
  }
}

function recordLength(payloadLength: number): number {
  const keyLength = stored.end - stored.start;
  return 1 + lengthBytes(keyLength) + lengthBytes(payloadLength) + keyLength + payloadLength;
}

/** Inserts all of a record except for its payload. */
function write(leaf: Page, at: number, tag: number, payloadLength: number, references: number): Place {
  const { bytes } = leaf;
  const keyLength = stored.end - stored.start;
  const start = insertRecord(leaf, at, path.sought.order, stored.flags | references, recordLength(payloadLength));
  bytes[start] = tag;
  const keyStart = writeLength(bytes, writeLength(bytes, start + 1, keyLength), payloadLength);
  copyBytes(stored.key, stored.start, bytes, keyStart, keyLength);
  stored.key = NO_KEY;
  return found.show(leaf, at);
}
