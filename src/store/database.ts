/** A database that clients select with SELECT: its keys, their deadlines, and when deleted keys were last changed. */
import { assert } from '../base/assert.ts';
import { ALL_SLOTS, SLOTS } from '../base/slots.ts';
import type { SlotRange } from '../base/slots.ts';
import { NO_KEY, RecordTree } from './record-tree.ts';
import { Deadlines } from './deadlines.ts';
import { Entry, entryAt, entryBytes, HAS_DEADLINE } from './entry.ts';
import type { KeyFilter } from './eviction/settings.ts';
import { Key, positionOfSlot, slotAt } from './key.ts';
import type { Pace } from './pace.ts';
import type { Page } from './page.ts';
import { beginRecord, copyBytes, INTEGER_BYTES, loadRecord, partsOf, scratchRecord, writeInteger } from './record.ts';
import type { RecordRun } from './record-run.ts';
import type { RecordLocation } from './record-tree.ts';
import { Tombstones } from './tombstones.ts';
import type { ScanBudget } from './walk.ts';
import type { KeyCursor } from './key-cursor.ts';

/** Skips the keys that don't start with `prefix`, and charges `walk` for them. */
interface PrefixFilter {
  readonly prefix: Buffer;
  readonly walk: ScanBudget;
}

/** Returns `to` if there is no such key. The budget ends at a key, never at a page, because pages differ between members. */
function nextWithPrefix(page: Page, from: number, to: number, { prefix, walk }: PrefixFilter): number {
  for (let at = from; at < to; at += 1) {
    const common = page.commonBytesAt(at, prefix);
    if (common === prefix.length) return at;
    if (!walk.skip(common)) break;
  }
  return to;
}

export class Database {
  readonly number: number;
  records = new RecordTree();
  deadlines = new Deadlines();
  /** The hashes whose fields have deadlines, by the earliest one. */
  fieldDeadlines = new Deadlines();
  tombstones = new Tombstones();
  /** Accounted size of all keys and values (rule S17). */
  dataBytes = 0;
  /** The same for each slot; null until there is a key. */
  #slotBytes: Uint32Array | null = null;
  /** The same for the keys that the last filter matches. */
  #matching: { readonly filter: KeyFilter; bytes: number } | null = null;

  constructor(number: number) {
    this.number = number;
  }

  /** Whether the database is indistinguishable from a new one. */
  get isUnused(): boolean {
    return this.records.size === 0 && this.tombstones.isEmpty;
  }

  /** Adds a valid record of a snapshot that contains its value. Returns its accounted size. */
  restoreRecord(key: Key, bytes: Buffer, start: number, length: number): number {
    const { size } = this.records;
    const { length: valueLength, deadlineMs, fieldDeadlineMs } = new Entry(bytes, start, key.position, null);
    if (deadlineMs !== null) this.deadlines.add(deadlineMs, key.bytes);
    loadRecord(bytes, start, length);
    this.records.set(key.position, key.bytes, length);
    assert(this.records.size > size, 'a snapshot has each key once');
    const accounted = entryBytes(key.bytes.length, valueLength, deadlineMs !== null);
    this.account(key, accounted, deadlineMs !== null);
    return accounted + this.listHash(key, null, fieldDeadlineMs);
  }

  /** The same for records whose keys follow all others. */
  restoreRun(run: RecordRun): number {
    const { bytes } = run;
    const before = this.dataBytes;
    this.#matching = null;
    this.records.append(run);
    for (let at = 0; at < run.count; at += 1) {
      const entry = new Entry(bytes, run.startAt(at), run.orderAt(at), null);
      const { keyLength, deadlineMs, fieldDeadlineMs } = entry;
      this.#add(entry, entryBytes(keyLength, entry.length, deadlineMs !== null));
      if (deadlineMs !== null) {
        const { keyStart, payloadStart } = partsOf(bytes, run.startAt(at));
        this.deadlines.add(deadlineMs, bytes, keyStart, payloadStart);
      }
      if (fieldDeadlineMs !== null) this.listHash(new Key(entry.key, this.number, entry.position), null, fieldDeadlineMs);
    }
    return this.dataBytes - before;
  }

  /** Stores a short string at a key that is missing or has one. Returns the accounted bytes that this adds. */
  storeShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null, revision: number): number {
    const { keyBytes, keyStart, keyEnd, exists, deadlineMs: beforeMs } = key;
    const length = end - start;
    const lengthBefore = key.valueEnd - key.valueStart;
    const hasDeadline = deadlineMs !== null;
    if (beforeMs !== deadlineMs) {
      if (beforeMs !== null) this.deadlines.remove(beforeMs, keyBytes, keyStart, keyEnd);
      if (hasDeadline) this.deadlines.add(deadlineMs, keyBytes, keyStart, keyEnd);
    }
    const valueAt = hasDeadline ? 2 * INTEGER_BYTES : INTEGER_BYTES;
    const hasSameSize = exists && length === lengthBefore && hasDeadline === (beforeMs !== null);
    const isInPlace = hasSameSize && this.records.ownsLocated(key.recordStart);
    const payloadStart = isInPlace
      ? key.valueStart - valueAt
      : beginRecord(hasDeadline ? HAS_DEADLINE : 0, keyBytes, valueAt + length, keyStart, keyEnd);
    const record = isInPlace ? key.bytes : scratchRecord;
    writeInteger(record, payloadStart, revision);
    if (hasDeadline) writeInteger(record, payloadStart + INTEGER_BYTES, deadlineMs);
    copyBytes(value, start, record, payloadStart + valueAt, length);
    if (!isInPlace) this.records.setLocated(key.position, payloadStart + valueAt + length);
    if (hasSameSize) return 0;
    const bytesBefore = exists ? entryBytes(keyEnd - keyStart, lengthBefore, beforeMs !== null) : 0;
    const bytes = entryBytes(keyEnd - keyStart, length, hasDeadline);
    this.account(key, -bytesBefore, beforeMs !== null);
    this.account(key, bytes, hasDeadline);
    return bytes - bytesBefore;
  }

  /** Call this when the earliest deadline of a key's fields changes. Returns the accounted bytes that this adds. */
  listHash(key: Key, beforeMs: number | null, afterMs: number | null): number {
    if (beforeMs === afterMs) return 0;
    if (beforeMs !== null) this.fieldDeadlines.remove(beforeMs, key.bytes);
    if (afterMs !== null) this.fieldDeadlines.add(afterMs, key.bytes);
    const bytes = (Number(afterMs !== null) - Number(beforeMs !== null)) * entryBytes(key.bytes.length, 0, false);
    this.#add(key, bytes);
    return bytes;
  }

  /** @param bytes negative if the key has become smaller */
  account(key: Key | KeyCursor, bytes: number, hasDeadline: boolean): void {
    if (this.#matching?.filter.matches(key, hasDeadline)) this.#matching.bytes += bytes;
    this.#add(key, bytes);
  }

  #add(key: Pick<Key, 'position'>, bytes: number): void {
    this.dataBytes += bytes;
    const slot = slotAt(key.position);
    (this.#slotBytes ??= new Uint32Array(SLOTS))[slot] = this.bytesIn(slot) + bytes;
  }

  /** The first call with a filter looks at every key. Later ones take constant time. */
  bytesMatching(filter: KeyFilter, pace: Pace): number {
    if (filter.matchesAll) return this.dataBytes;
    if (this.#matching?.filter.text === filter.text) return this.#matching.bytes;
    pace.count(this.records.size >>> 3);
    let bytes = 0;
    for (const place of this.records.recordsFrom(0)) {
      const entry = entryAt(place);
      const hasDeadline = entry.deadlineMs !== null;
      if (filter.matches(entry, hasDeadline)) bytes += entryBytes(entry.keyLength, entry.length, hasDeadline);
    }
    this.#matching = { filter, bytes };
    return bytes;
  }

  bytesIn(slot: number): number {
    return this.#slotBytes?.[slot] ?? 0;
  }

  /** The number of keys in these slots, including expired ones. */
  keysIn(slots: readonly SlotRange[]): number {
    const before = (slot: number): number => (slot === SLOTS ? this.records.size : this.records.rankOf(positionOfSlot(slot)));
    return slots.reduce((sum, { first, last }) => sum + before(last + 1) - before(first), 0);
  }

  /** Records in order, starting at a position; with `slots`, only those in them. */
  *recordsFrom(
    position: number,
    slots: readonly SlotRange[] = [ALL_SLOTS],
    filter?: PrefixFilter,
  ): Generator<RecordLocation, void, undefined> {
    for (const { first, last } of slots) {
      const end = positionOfSlot(last + 1);
      for (const { page, at: from } of position < end ? this.records.pagesFrom(Math.max(position, positionOfSlot(first))) : []) {
        const to = page.lowerBound(end, NO_KEY);
        for (let at = from; at < to; at += 1) {
          if (filter) at = nextWithPrefix(page, at, to, filter);
          if (filter?.walk.canContinue === false) return;
          if (at < to) yield { page, at };
        }
        if (to < page.count) break;
      }
    }
  }

  clone(number = this.number): Database {
    const copy = new Database(number);
    copy.records = this.records.clone();
    copy.deadlines = this.deadlines.clone();
    copy.fieldDeadlines = this.fieldDeadlines.clone();
    copy.tombstones = this.tombstones.clone();
    copy.dataBytes = this.dataBytes;
    copy.#slotBytes = this.#slotBytes?.slice() ?? null;
    copy.#matching = this.#matching && { ...this.#matching };
    return copy;
  }
}
