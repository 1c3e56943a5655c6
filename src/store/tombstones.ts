/**
 * Remembers when deleted keys were last changed (rule S14). Tombstones are stored by position, which takes the same space for
 * every key. Keys with the same position share the later revision; at worst, an EXEC aborts unnecessarily. There are two
 * generations. When the young one is full, it replaces the old one, whose tombstones are reduced to a floor: one revision that
 * applies to every missing key.
 */
import { TOMBSTONES_PER_GENERATION_MAX } from './limits.ts';
import { beginRecord, scratchRecord, INTEGER_BYTES, partsOf, readInteger, writeInteger } from './record.ts';
import { RecordTree } from './record-tree.ts';
import type { RecordLocation } from './record-tree.ts';

export interface Tombstone {
  readonly position: number;
  readonly revision: number;
}

const NO_KEY = Buffer.alloc(0);

export class Tombstones {
  #young = new RecordTree();
  #old = new RecordTree();
  #floor = 0;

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
    const place = this.#young.find(position, NO_KEY) ?? this.#old.find(position, NO_KEY);
    return place ? revisionAt(place) : this.#floor;
  }

  add(position: number, revision: number): void {
    add(this.#young, position, revision);
    if (this.#young.size < TOMBSTONES_PER_GENERATION_MAX) return;
    for (const tombstone of this.old()) this.#floor = Math.max(this.#floor, tombstone.revision);
    this.#old = this.#young;
    this.#young = new RecordTree();
  }

  /** Call this before `add`. The result undoes it, in the database with these tombstones or in a clone. Null if `removeYoung` does. */
  inverseOfAdd(position: number): ((database: { tombstones: Tombstones }) => void) | null {
    if (this.#young.size + 1 >= TOMBSTONES_PER_GENERATION_MAX) {
      const before = this.clone();
      return (database) => void (database.tombstones = before.clone());
    }
    const place = this.#young.find(position, NO_KEY);
    if (!place) return null;
    const revision = revisionAt(place);
    return ({ tombstones }) => add(tombstones.#young, position, revision);
  }

  removeYoung(position: number): void {
    this.#young.delete(position, NO_KEY);
  }

  /** Marks every key as changed. */
  raiseFloor(revision: number): void {
    this.#young = new RecordTree();
    this.#old = new RecordTree();
    this.#floor = revision;
  }

  clone(): Tombstones {
    const copy = new Tombstones();
    copy.#young = this.#young.clone();
    copy.#old = this.#old.clone();
    copy.#floor = this.#floor;
    return copy;
  }

  static restore(floor: number, young: Iterable<Tombstone>, old: Iterable<Tombstone>): Tombstones {
    const restored = new Tombstones();
    restored.#floor = floor;
    for (const { position, revision } of young) add(restored.#young, position, revision);
    for (const { position, revision } of old) add(restored.#old, position, revision);
    return restored;
  }
}

function add(tree: RecordTree, position: number, revision: number): void {
  tree.set(position, NO_KEY, writeInteger(scratchRecord, beginRecord(0, NO_KEY, INTEGER_BYTES), revision));
}

function revisionAt({ page, at }: RecordLocation): number {
  return readInteger(page.bytes, partsOf(page.bytes, page.startAt(at)).payloadStart);
}

function* tombstonesIn(tree: RecordTree): Generator<Tombstone, void, undefined> {
  for (const place of tree.recordsFrom(0)) yield { position: place.page.sortKeyAt(place.at), revision: revisionAt(place) };
}
