/**
 * The base class of hashes, lists, sets, sorted sets, streams and JSON. A small collection is packed: all its elements are in one
 * buffer, which is stored like a string. A larger one is stored in trees, so that the cost of a change hardly depends on its
 * size. It stays in trees even if it shrinks.
 */
import { PAGE_BYTES } from './page.ts';
import { Packed } from './packed.ts';
import type { ElementTree } from './element-tree.ts';

export type CollectionType = 'hash' | 'list' | 'set' | 'zset' | 'stream' | 'ReJSON-RL';

/** Longer collections use trees. Each tree counts as at least one page. */
export const PACKED_BYTES_MAX = 8 * 1024;

const NO_BYTES = Buffer.alloc(0);

/** The content of a collection, as it is stored. */
export interface StoredCollection {
  readonly packed: Packed | null;
  readonly trees: readonly ElementTree[];
  /** Empty, except for a large hash with deadlines. */
  readonly header: Buffer;
}

export abstract class Collection implements StoredCollection {
  abstract readonly type: CollectionType;
  /** Null if the collection has trees. */
  packed: Packed | null;
  trees: readonly ElementTree[];
  header: Buffer;
  /** The keyspace that may change the trees in place; null until the collection is stored. */
  #owner: object | null = null;
  /** `length` when the collection was last stored. The keyspace needs it after a change in place. */
  storedLength = 0;
  /** The same for `firstDeadlineMs`. */
  storedDeadlineMs: number | null = null;
  #source: Collection | null = null;
  /** The trees that record their edits. A change may replace them. */
  #trackedTrees: readonly ElementTree[] | null = null;

  constructor({ packed, trees, header }: StoredCollection = { packed: Packed.empty, trees: [], header: NO_BYTES }) {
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

  /** Size in bytes, as it counts towards the memory limit. */
  get length(): number {
    if (this.packed) return this.packed.bytes.length;
    let bytes = this.header.length;
    for (const tree of this.trees) bytes += Math.max(PAGE_BYTES, tree.bytes);
    return bytes;
  }

  /** The earliest deadline of an element. Only the fields of hashes can have one. */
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

  /** An independent collection with the same elements, in constant time. */
  abstract clone(): Collection;

  /** The content for a clone. */
  protected shared(): StoredCollection {
    return { packed: this.packed, trees: this.trees.map((tree) => tree.clone()), header: this.header };
  }

  /** If false, a snapshot or the inverse of a change may refer to the trees, so they must not be changed. */
  isChangeableBy(owner: object): boolean {
    return this.packed !== null || this.#owner === null || this.#owner === owner;
  }

  onStored(owner: object): void {
    this.#owner ??= owner;
    this.storedLength = this.length;
    this.storedDeadlineMs = this.firstDeadlineMs;
  }

  /** From now on, the trees record their edits for the log. @param source what this is a clone of; null if it is stored itself */
  trackEdits(source: Collection | null): void {
    this.#source = source;
    this.#trackedTrees = this.trees;
    for (const tree of this.trees) tree.trackEdits();
  }

  /** Whether the edits of the trees turn the stored value into this collection. */
  hasEditsSince(stored: unknown): boolean {
    if (stored === this) return this.#trackedTrees === null || this.#trackedTrees === this.trees;
    return this.#source !== null && stored === this.#source && this.#trackedTrees === this.trees;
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
