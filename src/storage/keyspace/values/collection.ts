/**
 * The base class of hashes, lists, sets, sorted sets, streams and JSON. A small collection is packed: all its elements are in one
 * buffer, which is stored like a string. A larger one is stored in trees, so that the cost of a change hardly depends on its
 * size. It stays in trees even if it shrinks.
 */
import type { Pages } from '../../pages/pages.ts';
import { TREE_BYTES_MIN } from '../budgets/accounting.ts';
import { ElementTree } from './element-tree.ts';
import type { EditFormat } from './element-tree.ts';
import type { KeyRecord } from '../keys/entry.ts';
import { Packed } from './packed.ts';

export type CollectionType = 'hash' | 'list' | 'set' | 'zset' | 'stream' | 'ReJSON-RL';

/** Longer collections use trees. */
export const PACKED_BYTES_MAX = 8 * 1024;

const NO_BYTES = Buffer.alloc(0);

/** The content of a collection, as it is stored. */
export interface StoredCollection {
  readonly packed: Packed | null;
  readonly trees: readonly ElementTree[];
  /** A few bytes that some kinds keep beside their trees. */
  readonly header: Buffer;
}

const EMPTY: StoredCollection = { packed: Packed.empty, trees: [], header: NO_BYTES };

export abstract class Collection implements StoredCollection {
  abstract readonly type: CollectionType;
  /** Null if the collection has trees. */
  packed: Packed | null;
  trees: readonly ElementTree[];
  header: Buffer;
  /** Where its trees are, or will be. */
  readonly pages: Pages;
  /** See `KeyRecord.serial`; 0 unless a key has these trees. */
  serial = 0;
  /** The changes of the trees when it was last stored. */
  #storedChanges = 0;

  constructor(pages: Pages, { packed, trees, header } = EMPTY) {
    this.pages = pages;
    this.packed = packed;
    this.trees = trees;
    this.header = header;
  }

  /** Number of elements. Empty collections don't exist, except for streams. */
  abstract get size(): number;

  /** Commands that create a copy of this collection in an empty key, each of a limited size. */
  abstract recreate(key: Buffer): Iterable<readonly (string | Buffer)[]>;

  /** Moves all elements from the packed form to trees. */
  protected abstract unpack(packed: Packed): readonly ElementTree[];

  /** Size in bytes, as it counts towards the limit for data. */
  get length(): number {
    if (this.packed) return this.packed.bytes.length;
    let bytes = this.header.length;
    for (const tree of this.trees) bytes += Math.max(TREE_BYTES_MIN, tree.bytes);
    return bytes;
  }

  /** The earliest deadline of an element. Only the fields of hashes can have one; see also `SWEEP_LISTED_MS`. */
  get firstDeadlineMs(): number | null {
    return null;
  }

  /** Replaces the packed elements. If they have become too long, they move to trees. */
  protected repack(packed: Packed): void {
    if (packed.bytes.length <= PACKED_BYTES_MAX) this.packed = packed;
    else {
      this.trees = this.unpack(packed);
      this.packed = null;
    }
  }

  protected newTree(): ElementTree {
    return ElementTree.temporary(this.pages);
  }

  /** A collection of the same kind with this content. */
  protected abstract with(pages: Pages, stored: StoredCollection): Collection;

  #withTrees(pages: Pages, trees: readonly ElementTree[]): this {
    // `with` returns the same class.
    return this.with(pages, { packed: this.packed, trees, header: this.header }) as this;
  }

  /** The same collection in a fork of its pages, where changes of either don't affect the other. It takes constant time. */
  openIn(fork: Pages): this {
    return this.#withTrees(
      fork,
      this.trees.map((tree) => tree.openIn(fork)),
    );
  }

  /** Like `openIn`, until the command ends. */
  temporaryCopy(): this {
    return this.openIn(this.packed ? this.pages : this.pages.temporaryFork());
  }

  /** The same with pages of its own. */
  copyInto(pages: Pages, onPage: () => void): this {
    return this.#withTrees(
      pages,
      this.trees.map((tree) => tree.copyInto(pages, onPage)),
    );
  }

  get #changes(): number {
    let changes = 0;
    for (const { records } of this.trees) changes += records.changes;
    return changes;
  }

  /** If true, the key's record no longer leads to the trees. */
  get hasUnstoredChanges(): boolean {
    return this.#changes !== this.#storedChanges;
  }

  onStored(): void {
    this.#storedChanges = this.#changes;
    for (const tree of this.trees) tree.keep();
  }

  /** From now on, the trees record their edits for the log. */
  trackEdits(format: EditFormat): void {
    for (const tree of this.trees) tree.trackEdits(format);
  }

  /** Whether the edits of the trees turn the stored value into this collection. */
  hasEditsSince(stored: KeyRecord | undefined): boolean {
    if (this.serial === 0 || this.serial !== stored?.serial) return false;
    return !this.hasUnstoredChanges || this.trees.every(({ hasAllEdits }) => hasAllEdits);
  }
}

/** Limits for a command that recreates a part of a collection. */
const PORTION_ELEMENTS = 1000;
const PORTION_BYTES = 1024 * 1024;

/** Groups elements, so that each group is small enough for a command. */
export function* portions<Element>(
  elements: Iterable<Element>,
  bytesOf: (element: Element) => number,
): Generator<Element[], void, undefined> {
  let portion: Element[] = [];
  let bytes = 0;
  for (const element of elements) {
    portion.push(element);
    bytes += bytesOf(element);
    if (portion.length < PORTION_ELEMENTS && bytes < PORTION_BYTES) continue;
    yield portion;
    portion = [];
    bytes = 0;
  }
  if (portion.length > 0) yield portion;
}
