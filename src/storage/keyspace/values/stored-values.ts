/**
 * Gives the values of keys their pages, and takes them back. Each page belongs to one value, so a value that is stored under a second key
 * is copied.
 */
import { assert } from '../../../base/assert.ts';
import type { Pages } from '../../pages/pages.ts';
import { Collection } from './collection.ts';
import type { CollectionHandles, KeyRecord, StoredValue } from '../keys/entry.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../limits.ts';
import type { Pace } from '../budgets/pace.ts';
import { LargeValue } from './value.ts';
import type { StringValue, Value } from './value.ts';

/** Copying a page takes as long as handling this many elements. */
const ELEMENTS_PER_PAGE = 2;

/** See `KeyRecord.serial`. 0 unless the value has its pages from a key. */
export function serialOf(value: Value): number {
  return value instanceof Collection || value instanceof LargeValue ? value.serial : 0;
}

export class StoredValues implements CollectionHandles {
  /** The serial of a value that is on its way to another key, and keeps its pages; 0 if there is none. */
  movedSerial = 0;
  readonly #pages: Pages;
  readonly #onPage: () => void;
  /** The collections with trees that the current command has seen, by serial. Until one is stored, only its handle knows its roots. */
  readonly #open = new Map<number, Collection>();

  constructor(pages: Pages, pace: Pace) {
    this.#pages = pages;
    this.#onPage = () => pace.count(ELEMENTS_PER_PAGE);
  }

  open(record: KeyRecord): Value {
    const value = this.#open.get(record.serial) ?? record.storedValue(this.#pages);
    if (value instanceof Collection) this.#open.set(value.serial, value);
    return value;
  }

  /** Call this between commands. */
  settle(): void {
    if (this.#open.size > 0) {
      const isStored = [...this.#open.values()].every(({ hasUnstoredChanges }) => !hasUnstoredChanges);
      this.forget();
      assert(isStored, 'a command stores each collection that it has changed');
    }
    this.#pages.settle();
  }

  /** The records are about to go back to earlier ones. */
  forget(): void {
    this.#open.clear();
    this.movedSerial = 0;
  }

  /** Writes what a value needs besides its record, and frees the pages of the one that it replaces. */
  store(value: Value, before: KeyRecord | undefined): StoredValue {
    const serial = serialOf(value);
    const isOwn = serial !== 0 && (serial === before?.serial || serial === this.movedSerial);
    if (before && before.serial !== serial) this.release(before);
    if (!(value instanceof Collection)) return this.#storeBytes('string', value, isOwn, null);
    if (value.packed) return this.#storeBytes(value.type, value.packed.bytes, false, value.firstDeadlineMs);
    const isNew = value.pages === this.#pages && value.trees.every(({ isTemporary }) => isTemporary);
    const content = isOwn || isNew ? value : value.copyInto(this.#pages, this.#onPage);
    if (!isOwn) this.#open.set((content.serial = this.#newSerial()), content);
    content.onStored();
    return { type: value.type, content, serial: content.serial, fieldDeadlineMs: content.firstDeadlineMs };
  }

  #storeBytes(type: StoredValue['type'], value: StringValue, isOwn: boolean, fieldDeadlineMs: number | null): StoredValue {
    if (value instanceof LargeValue) {
      const own = isOwn ? value : value.copyInto(this.#pages, this.#onPage);
      const serial = isOwn && !value.hasPatches ? value.serial : this.#newSerial();
      return { type, content: own.hasPatches || own.lacksPages ? own.withPatchesStored() : own, serial, fieldDeadlineMs };
    }
    if (value.length <= COMPACT_VALUE_BYTES_MAX) return { type, content: value, serial: 0, fieldDeadlineMs };
    return { type, content: LargeValue.store(this.#pages, value), serial: this.#newSerial(), fieldDeadlineMs };
  }

  /** Frees the pages of a value, unless it is being moved. They can still be read until the command ends. */
  release(record: KeyRecord): void {
    const { serial } = record;
    if (serial === 0 || serial === this.movedSerial) return;
    const handle = this.#open.get(serial);
    this.#open.delete(serial);
    if (handle) for (const { records } of handle.trees) this.#pages.detach(records.number, records.stamp);
    else record.detach(this.#pages);
  }

  #newSerial(): number {
    return this.#pages.store.nextStamp(true);
  }
}
