/** A database that clients select with SELECT: its keys, their deadlines, and when deleted keys were last changed. */
import { copyBytes } from '../../../base/bytes.ts';
import { ALL_SLOTS, SLOTS } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import type { Pages } from '../../pages/pages.ts';
import { INTEGER_BYTES, writeInteger } from '../../pages/record.ts';
import { EMPTY_ROOT } from '../../pages/tree.ts';
import type { Tree, TreeRoot } from '../../pages/tree.ts';
import { Deadlines, SWEEP_LISTED_MS } from '../expiry/deadlines.ts';
import { coldBytesOf, Entry, entryBytes, HAS_DEADLINE, KeyRecord } from './entry.ts';
import type { RecordFacts } from './entry.ts';
import type { KeyFilter } from '../eviction/settings.ts';
import { positionOfSlot, slotAt } from './key.ts';
import type { Key } from './key.ts';
import type { KeyCursor } from './key-cursor.ts';
import { NO_TOMBSTONES, Tombstones } from './tombstones.ts';
import type { TombstoneRoots } from './tombstones.ts';
import type { ScanBudget } from '../budgets/walk.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { isComplete, countMore } from '../../layers/tally.ts';
import { EMPTY_TABLE, Table } from '../../layers/table.ts';
import type { Place } from '../../pages/place.ts';
import { KEY_RECORDS } from './record-format.ts';
import { placesIn, skippingDamage } from '../../layers/walks.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import type { Places } from '../../layers/walks.ts';
import type { Tally } from '../../layers/tally.ts';
import type { TableRoot } from '../../layers/table.ts';

/** Skips the keys that don't start with `prefix`, and charges `walk` for them. */
interface PrefixFilter {
  readonly prefix: Buffer;
  readonly walk: ScanBudget;
}

/** The bytes of the keys that a filter matches. */
export interface Matching extends Tally {
  readonly filter: KeyFilter;
}

/** All that is needed to open a database. It never changes. */
export interface DatabaseRoots {
  readonly records: TableRoot;
  readonly deadlines: TreeRoot;
  readonly fieldDeadlines: TreeRoot;
  readonly tombstones: TombstoneRoots;
  readonly dataBytes: number;
  /** The same for each slot; null until there is a key. */
  readonly slotBytes: Float64Array | null;
  /** The same for the keys that the last filter matches. */
  readonly matching: Readonly<Matching> | null;
}

const EMPTY: DatabaseRoots = {
  ...{ records: EMPTY_TABLE, deadlines: EMPTY_ROOT, fieldDeadlines: EMPTY_ROOT, tombstones: NO_TOMBSTONES },
  ...{ dataBytes: 0, slotBytes: null, matching: null },
};

/** Its place in `fieldDeadlines`. */
export function listedMsOf(record: RecordFacts | undefined): number | null {
  const deadlineMs = record?.fieldDeadlineMs ?? null;
  return deadlineMs !== null && record?.type === 'hash' ? Math.min(deadlineMs, SWEEP_LISTED_MS - 1) : deadlineMs;
}

function bytesIfMatching(entry: Entry, filter: KeyFilter): number {
  const hasDeadline = entry.deadlineMs !== null;
  return filter.matches(entry, hasDeadline) ? entryBytes(entry.keyLength, entry.length, hasDeadline) : 0;
}

export class Database {
  readonly number: number;
  readonly records: Table;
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
  #matching: Matching | null;

  constructor(number: number, pages: Pages, roots = EMPTY) {
    this.number = number;
    this.records = new Table(pages, KEY_RECORDS, roots.records);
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
    return [...this.records.trees, this.deadlines.tree, this.fieldDeadlines.tree, ...this.tombstones.trees];
  }

  /** Whether the database is indistinguishable from a new one. */
  get isUnused(): boolean {
    return !this.records.hasPages && this.tombstones.isEmpty;
  }

  /**
   * Gives a key another record, or none. The caller looks after the pages of both values. Returns the accounted bytes that this adds. The
   * deadlines change last, so that an undo is possible after any damaged page.
   *
   * @param after an undo only has the facts of a cold record. Nothing has cooled since that was read, so its layer still has it (rule S34)
   * @param isUnread the top lacks the key, and `before` is the leader's word for what the layers have (rule S41)
   */
  replace(key: Key, before: RecordFacts | undefined, after: KeyRecord | RecordFacts | undefined, isUnread = false): number {
    const { records, dataBytes } = this;
    const name = { position: key.position, keyBytes: key.bytes, keyStart: 0, keyEnd: key.bytes.length };
    const unreadBytes = isUnread ? (before ? coldBytesOf(key.bytes.length, before) : 0) : null;
    if (!after) records.remove(name, unreadBytes);
    else if (after instanceof KeyRecord) records.putRecord(name, after, unreadBytes);
    else records.uncover(name);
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
    const { bytes: page, payloadStart } = this.records.put(key, hasDeadline ? HAS_DEADLINE : 0, valueAt + length);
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
    if (this.#matching && key.position < this.#matching.end && this.#matching.filter.matches(key, hasDeadline))
      this.#matching.bytes += bytes;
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

  /** It reads no pages. Until `countMatching` has seen all keys, it is an estimate from those so far, or all data if there are none. */
  bytesMatching(filter: KeyFilter): number {
    if (filter.matchesAll) return this.dataBytes;
    const matching = this.#matchingFor(filter);
    if (isComplete(matching)) return Math.max(0, matching.bytes);
    const slots = matching.end / positionOfSlot(1);
    let seenBytes = (slots % 1) * this.bytesIn(Math.floor(slots));
    for (let slot = 0; slot + 1 <= slots; slot += 1) seenBytes += this.bytesIn(slot);
    return Math.round(this.dataBytes * (seenBytes > 0 ? Math.min(1, matching.bytes / seenBytes) : 1));
  }

  hasCounted(filter: KeyFilter): boolean {
    return filter.matchesAll || isComplete(this.#matchingFor(filter));
  }

  /** Looks at about this many more keys. It can run as an attempt. Keys in damaged pages can't be evicted, so they don't count. */
  countMatching(filter: KeyFilter, count: number): void {
    const [matching, { records }] = [this.#matchingFor(filter), this];
    const weigh = (place: Place): number => unlessDamaged(0, () => bytesIfMatching(new Entry(place, records.pages), filter));
    countMore(
      matching,
      skippingDamage(matching.end, (order) => placesIn(records, order)),
      count,
      weigh,
    );
  }

  #matchingFor(filter: KeyFilter): Matching {
    if (this.#matching?.filter.text === filter.text) return this.#matching;
    return (this.#matching = { filter, bytes: 0, end: this.records.size === 0 ? SORT_KEYS : 0 });
  }

  bytesIn(slot: number): number {
    return this.#slotBytes?.[slot] ?? 0;
  }

  /** The number of keys in these slots, including expired ones. */
  keysIn(slots: readonly SlotRange[]): number {
    return slots.reduce((sum, { first, last }) => sum + this.records.countIn(first, last), 0);
  }

  /** All keys, including expired ones. */
  *entries(): Generator<Entry, void, undefined> {
    for (const place of placesIn(this.records)) yield new Entry(place, this.records.pages);
  }

  /** Records in order, starting at a position; with `slots`, only those in them. Each is valid until the pages are used for anything but its key. */
  *recordsFrom(position: number, slots: readonly SlotRange[] = [ALL_SLOTS], filter?: PrefixFilter): Places {
    for (const { first, last } of slots) {
      const end = positionOfSlot(last + 1);
      if (position >= end) continue;
      for (const found of placesIn(this.records, Math.max(position, positionOfSlot(first)), end - 1)) {
        // Reading a long key uses the pages.
        const place = found.hasLongKey ? found.copy() : found;
        const common = filter ? this.#commonBytes(place, filter.prefix) : 0;
        // The budget ends at a key, never at a page, because pages differ between members.
        if (filter && !(common === filter.prefix.length ? filter.walk.canContinue : filter.walk.skip(common))) return;
        if (!filter || common === filter.prefix.length) yield place;
      }
    }
  }

  /** The number of bytes at the start of a key that equal those of `prefix`. */
  #commonBytes(place: Place, prefix: Buffer): number {
    const { hasLongKey, keyLength } = place;
    const [bytes, start] = hasLongKey ? [place.key(this.records.pages), 0] : [place.bytes, place.keyStart];
    const length = Math.min(keyLength, prefix.length);
    let common = 0;
    while (common < length && bytes[start + common] === prefix[common]) common += 1;
    return common;
  }
}
