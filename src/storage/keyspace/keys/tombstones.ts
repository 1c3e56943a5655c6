/**
 * Remembers when deleted keys were last changed (rule S14). Tombstones are stored by position, which takes the same space for
 * every key. Keys with the same position share the later revision; at worst, an EXEC aborts unnecessarily. There are two
 * generations. When the young one is full, it replaces the old one, whose tombstones are reduced to a floor: one revision that
 * applies to every missing key.
 */
import { placesFrom } from '../../pages/cursor.ts';
import type { Pages } from '../../pages/pages.ts';
import { INTEGER_BYTES, readInteger, writeInteger } from '../../pages/record.ts';
import { EMPTY_ROOT, Tree } from '../../pages/tree.ts';
import type { TreeKind, TreeRoot } from '../../pages/tree.ts';
import { TOMBSTONES_PER_GENERATION_MAX } from '../limits.ts';

export interface Tombstone {
  readonly position: number;
  readonly revision: number;
}

/** All that is needed to open them again. */
export interface TombstoneRoots {
  readonly young: TreeRoot;
  readonly old: TreeRoot;
  readonly floor: number;
}

export const NO_TOMBSTONES: TombstoneRoots = { young: EMPTY_ROOT, old: EMPTY_ROOT, floor: 0 };

const SHADOWED: TreeKind = { isShadowed: true, weigh: null };

export class Tombstones {
  #young: Tree;
  #old: Tree;
  #floor: number;

  constructor(pages: Pages, { young, old, floor } = NO_TOMBSTONES) {
    this.#young = new Tree(pages, SHADOWED, young);
    this.#old = new Tree(pages, SHADOWED, old);
    this.#floor = floor;
  }

  get roots(): TombstoneRoots {
    return { young: this.#young.root, old: this.#old.root, floor: this.#floor };
  }

  get trees(): readonly Tree[] {
    return [this.#young, this.#old];
  }

  /** Missing keys without a tombstone were last changed at this revision or earlier. */
  get floor(): number {
    return this.#floor;
  }

  get isEmpty(): boolean {
    return this.#floor === 0 && this.#young.size + this.#old.size === 0;
  }

  get youngCount(): number {
    return this.#young.size;
  }

  get oldCount(): number {
    return this.#old.size;
  }

  young(): Iterable<Tombstone> {
    return tombstonesIn(this.#young);
  }

  old(): Iterable<Tombstone> {
    return tombstonesIn(this.#old);
  }

  modRevision(position: number): number {
    const place = this.#young.locate(position) ?? this.#old.locate(position);
    return place ? readInteger(place.bytes, place.payloadStart) : this.#floor;
  }

  add(position: number, revision: number): void {
    add(this.#young, position, revision);
    if (this.#young.size < TOMBSTONES_PER_GENERATION_MAX) return;
    for (const tombstone of this.old()) this.#floor = Math.max(this.#floor, tombstone.revision);
    this.#old.clear();
    [this.#old, this.#young] = [this.#young, this.#old];
  }

  /** Marks every key as changed. */
  raiseFloor(revision: number): void {
    this.#young.clear();
    this.#old.clear();
    this.#floor = revision;
  }

  /** Replaces all with those of a snapshot. */
  restore(floor: number, young: Iterable<Tombstone>, old: Iterable<Tombstone>): void {
    this.raiseFloor(floor);
    for (const { position, revision } of young) add(this.#young, position, revision);
    for (const { position, revision } of old) add(this.#old, position, revision);
  }
}

function add(tree: Tree, position: number, revision: number): void {
  tree.locate(position);
  const { bytes, payloadStart } = tree.put(0, INTEGER_BYTES);
  writeInteger(bytes, payloadStart, revision);
}

function* tombstonesIn(tree: Tree): Generator<Tombstone, void, undefined> {
  for (const { order, bytes, payloadStart } of placesFrom(tree, 0))
    yield { position: order, revision: readInteger(bytes, payloadStart) };
}
