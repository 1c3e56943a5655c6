/** A database that clients select with SELECT: its keys, their deadlines, and when deleted keys were last changed. */
import { copyBytes } from '../base/bytes.ts';
import { ALL_SLOTS, SLOTS } from '../base/slots.ts';
import type { SlotRange } from '../base/slots.ts';
import { Cursor, placesFrom } from '../pages/cursor.ts';
import type { Pages } from '../pages/pages.ts';
import { INTEGER_BYTES, writeInteger } from '../pages/record.ts';
import { EMPTY_ROOT, Tree } from '../pages/tree.ts';
import type { TreeRoot } from '../pages/tree.ts';
import { Deadlines, SWEEP_LISTED_MS, UNDONE_BY_RECORD } from './deadlines.ts';
import { Entry, entryBytes, HAS_DEADLINE } from './entry.ts';
import type { KeyRecord } from './entry.ts';
import type { KeyFilter } from './eviction/settings.ts';
import { positionOfSlot, slotAt } from './key.ts';
import type { Key } from './key.ts';
import type { KeyCursor } from './key-cursor.ts';
import type { Pace } from './pace.ts';
import { NO_TOMBSTONES, Tombstones } from './tombstones.ts';
import type { TombstoneRoots } from './tombstones.ts';
import type { ScanBudget } from './walk.ts';
import { unlessDamaged } from '../pages/page-file.ts';

/** Skips the keys that don't start with `prefix`, and charges `walk` for them. */
interface PrefixFilter {
  readonly prefix: Buffer;
  readonly walk: ScanBudget;
}

/** All that is needed to open a database. It never changes. */
export interface DatabaseRoots {
  readonly records: TreeRoot;
  readonly deadlines: TreeRoot;
  readonly fieldDeadlines: TreeRoot;
  readonly tombstones: TombstoneRoots;
  readonly dataBytes: number;
  /** The same for each slot; null until there is a key. */
  readonly slotBytes: Float64Array | null;
  /** The same for the keys that the last filter matches. */
  readonly matching: { readonly filter: KeyFilter; readonly bytes: number } | null;
}

const EMPTY: DatabaseRoots = {
  ...{ records: EMPTY_ROOT, deadlines: EMPTY_ROOT, fieldDeadlines: EMPTY_ROOT, tombstones: NO_TOMBSTONES },
  ...{ dataBytes: 0, slotBytes: null, matching: null },
};

/** Its place in `fieldDeadlines`. */
export function listedMsOf(record: KeyRecord | undefined): number | null {
  const deadlineMs = record?.fieldDeadlineMs ?? null;
  return deadlineMs !== null && record?.type === 'hash' ? Math.min(deadlineMs, SWEEP_LISTED_MS - 1) : deadlineMs;
}

function bytesIfMatching(entry: Entry, filter: KeyFilter): number {
  const hasDeadline = entry.deadlineMs !== null;
  return filter.matches(entry, hasDeadline) ? entryBytes(entry.keyLength, entry.length, hasDeadline) : 0;
}

export class Database {
  readonly number: number;
  readonly records: Tree;
  readonly deadlines: Deadlines;
  /** The hashes whose fields have deadlines, by the earliest one; then the sorted sets that need a sweep. */
  readonly fieldDeadlines: Deadlines;
  tombstones: Tombstones;
  /** The savepoint for which the undo log has the roots of the tombstones. */
  tombstonesSavedAt = -1;
  /** Accounted size of all keys and values (rule S17). */
  dataBytes: number;
  #slotBytes: Float64Array | null;
  /** Whether `roots` has handed out that array, so that a change needs a copy. */
  #sharesSlotBytes = true;
  #matching: { readonly filter: KeyFilter; bytes: number } | null;

  constructor(number: number, pages: Pages, roots = EMPTY) {
    this.number = number;
    this.records = new Tree(pages, UNDONE_BY_RECORD, roots.records);
    this.deadlines = new Deadlines(pages, roots.deadlines);
    this.fieldDeadlines = new Deadlines(pages, roots.fieldDeadlines);
    this.tombstones = new Tombstones(pages, roots.tombstones);
    this.dataBytes = roots.dataBytes;
    this.#slotBytes = roots.slotBytes;
    this.#matching = roots.matching && { ...roots.matching };
  }

  get roots(): DatabaseRoots {
    this.#sharesSlotBytes = true;
    return {
      records: this.records.root,
      deadlines: this.deadlines.tree.root,
      fieldDeadlines: this.fieldDeadlines.tree.root,
      tombstones: this.tombstones.roots,
      dataBytes: this.dataBytes,
      slotBytes: this.#slotBytes,
      matching: this.#matching && { ...this.#matching },
    };
  }

  get trees(): readonly Tree[] {
    return [this.records, this.deadlines.tree, this.fieldDeadlines.tree, ...this.tombstones.trees];
  }

  /** Whether the database is indistinguishable from a new one. */
  get isUnused(): boolean {
    return this.records.size === 0 && this.tombstones.isEmpty;
  }

  /**
   * Gives a key another record, or none. The caller looks after the pages of both values. Returns the accounted bytes that this adds. The
   * deadlines change last, so that an undo is possible after any damaged page.
   */
  replace(key: Key, before: KeyRecord | undefined, after: KeyRecord | undefined): number {
    const { records, dataBytes } = this;
    const place = records.locateAgain(key.position, key.bytes);
    if (after) {
      const length = after.end - after.payloadStart;
      const { bytes, payloadStart } = records.put(after.tag, length, after.references);
      copyBytes(after.bytes, after.payloadStart, bytes, payloadStart, length);
    } else if (place) records.remove();
    const [beforeMs, afterMs] = [before?.deadlineMs ?? null, after?.deadlineMs ?? null];
    if (before) this.#account(key, -entryBytes(key.bytes.length, before.length, beforeMs !== null), beforeMs !== null);
    if (after) this.#account(key, entryBytes(key.bytes.length, after.length, afterMs !== null), afterMs !== null);
    const [listedBeforeMs, listedAfterMs] = [listedMsOf(before), listedMsOf(after)];
    const listed = Number(listedAfterMs !== null) - Number(listedBeforeMs !== null);
    if (listed !== 0) this.#add(key, listed * entryBytes(key.bytes.length, 0, false));
    this.deadlines.move(beforeMs, afterMs, key.bytes);
    this.fieldDeadlines.move(listedBeforeMs, listedAfterMs, key.bytes);
    return this.dataBytes - dataBytes;
  }

  /** Like `replace`, with a short string for a key that is missing or has one. */
  storeShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null, revision: number): number {
    const { keyBytes, keyStart, keyEnd, exists, deadlineMs: beforeMs } = key;
    const length = end - start;
    const lengthBefore = key.valueEnd - key.valueStart;
    const hasDeadline = deadlineMs !== null;
    const valueAt = hasDeadline ? 2 * INTEGER_BYTES : INTEGER_BYTES;
    const { bytes: page, payloadStart } = this.records.put(hasDeadline ? HAS_DEADLINE : 0, valueAt + length);
    writeInteger(page, payloadStart, revision);
    if (hasDeadline) writeInteger(page, payloadStart + INTEGER_BYTES, deadlineMs);
    copyBytes(value, start, page, payloadStart + valueAt, length);
    const { dataBytes } = this;
    if (!exists || length !== lengthBefore || hasDeadline !== (beforeMs !== null)) {
      if (exists) this.#account(key, -entryBytes(keyEnd - keyStart, lengthBefore, beforeMs !== null), beforeMs !== null);
      this.#account(key, entryBytes(keyEnd - keyStart, length, hasDeadline), hasDeadline);
    }
    this.deadlines.move(beforeMs, deadlineMs, keyBytes, keyStart, keyEnd);
    return this.dataBytes - dataBytes;
  }

  /** @param bytes negative if the key has become smaller */
  #account(key: Key | KeyCursor, bytes: number, hasDeadline: boolean): void {
    if (this.#matching?.filter.matches(key, hasDeadline)) this.#matching.bytes += bytes;
    this.#add(key, bytes);
  }

  #add(key: Pick<Key, 'position'>, bytes: number): void {
    this.dataBytes += bytes;
    const slot = slotAt(key.position);
    if (this.#sharesSlotBytes || !this.#slotBytes) this.#slotBytes = this.#slotBytes?.slice() ?? new Float64Array(SLOTS);
    this.#sharesSlotBytes = false;
    this.#slotBytes[slot] = this.bytesIn(slot) + bytes;
  }

  /** Removes all keys, in constant time. Their pages are freed later. */
  clear(): void {
    for (const tree of [this.records, this.deadlines.tree, this.fieldDeadlines.tree]) tree.clear();
    [this.dataBytes, this.#slotBytes, this.#matching] = [0, null, null];
  }

  /** The first call with a filter looks at every key. Later ones take constant time. */
  bytesMatching(filter: KeyFilter, pace: Pace): number {
    if (filter.matchesAll) return this.dataBytes;
    if (this.#matching?.filter.text === filter.text) return this.#matching.bytes;
    pace.count(this.records.size >>> 3);
    let bytes = 0;
    // Keys in damaged pages can't be evicted.
    for (const cursor = new Cursor(this.records, 0); cursor.rank < this.records.size;)
      bytes += unlessDamaged(0, () => (cursor.next() ? bytesIfMatching(new Entry(cursor, this.records.pages), filter) : 0));
    this.#matching = { filter, bytes };
    return bytes;
  }

  bytesIn(slot: number): number {
    return this.#slotBytes?.[slot] ?? 0;
  }

  /** The number of keys before this slot. */
  rankOfSlot(slot: number): number {
    return slot === SLOTS ? this.records.size : slot === 0 ? 0 : this.records.rankOf(positionOfSlot(slot));
  }

  /** The number of keys in these slots, including expired ones. */
  keysIn(slots: readonly SlotRange[]): number {
    return slots.reduce((sum, { first, last }) => sum + this.rankOfSlot(last + 1) - this.rankOfSlot(first), 0);
  }

  /** All keys, including expired ones. */
  *entries(): Generator<Entry, void, undefined> {
    for (const place of placesFrom(this.records, 0)) yield new Entry(place, this.records.pages);
  }

  /** Records in order, starting at a position; with `slots`, only those in them. Each is valid until the next use of the pages. */
  *recordsFrom(
    position: number,
    slots: readonly SlotRange[] = [ALL_SLOTS],
    filter?: PrefixFilter,
  ): Generator<Cursor, void, undefined> {
    for (const { first, last } of slots) {
      const end = positionOfSlot(last + 1);
      if (position >= end) continue;
      const cursor = new Cursor(this.records, this.records.rankOf(Math.max(position, positionOfSlot(first))));
      while (cursor.next() && cursor.order < end) {
        const common = filter ? this.#commonBytes(cursor, filter.prefix) : 0;
        // The budget ends at a key, never at a page, because pages differ between members.
        if (filter && !(common === filter.prefix.length ? filter.walk.canContinue : filter.walk.skip(common))) return;
        if (!filter || common === filter.prefix.length) yield cursor;
      }
    }
  }

  /** The number of bytes at the start of a key that equal those of `prefix`. */
  #commonBytes(cursor: Cursor, prefix: Buffer): number {
    const { hasLongKey, keyLength } = cursor;
    const [bytes, start] = hasLongKey ? [cursor.key(this.records.pages), 0] : [cursor.bytes, cursor.keyStart];
    const length = Math.min(keyLength, prefix.length);
    let common = 0;
    while (common < length && bytes[start + common] === prefix[common]) common += 1;
    if (hasLongKey) cursor.moveTo(cursor.rank);
    return common;
  }
}
