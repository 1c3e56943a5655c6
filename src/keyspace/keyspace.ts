/**
 * Keys, values, deadlines and revisions at one point in the log. They depend only on the applied entries and their order, never
 * on a clock or random numbers. Cloning takes constant time.
 */
import { assert, present } from '../shared/assert.ts';
import type { Reply } from '../shared/reply.ts';
import type { Announcement } from './announcement.ts';
import { Collection } from './collection.ts';
import type { ValueType } from './collections.ts';
import type { CommandArguments, KeyspaceWriter } from './command.ts';
import { Database, DATABASES } from './database.ts';
import { buildEntry, entryAt, entryBytes, storedForm, typeAt } from './entry.ts';
import type { Entry } from './entry.ts';
import { EntryBudget } from './entry-budget.ts';
import { drawFrom, hashOf, Key, slotAt } from './key.ts';
import { FLUSH_TOMBSTONES_MAX } from './limits.ts';
import { NotifiedEvents } from './notifications.ts';
import type { EventClass } from './notifications.ts';
import { Scripts } from './scripts.ts';
import type { ShardState } from './shard/shard-state.ts';
import { SlotWrites } from './shard/slot-writes.ts';
import { Spaces } from './spaces/spaces.ts';
import { StateHash } from './state-hash.ts';
import type { KeyspacePoint } from './state-hash.ts';
import { LargeValue, valueBytes } from './value.ts';
import type { EntryToken, ExternalValue, StringValue, Value } from './value.ts';
import { Waiters } from './waiters.ts';
import type { ScanBudget } from './walk.ts';

const NO_BYTES = Buffer.alloc(0);

/** The state hash covers the content of values up to this length. */
const HASHED_VALUE_BYTES_MAX = 64;

/** The kinds of changes that the state hash distinguishes. */
const REPLACED = 1;
const ADDED = 2;
const REMOVED = 3;
const FLUSHED = 4;
const SWAPPED = 5;

export class Keyspace extends EntryBudget implements KeyspaceWriter {
  #databases = Array.from({ length: DATABASES }, (_, number) => new Database(number));
  #waiters = new Waiters();
  notifiedEvents = NotifiedEvents.none;
  #scripts = new Scripts();
  /** Null if this is the only shard, and always was. */
  shard: ShardState | null = null;
  slotWrites = SlotWrites.unused;
  spaces = new Spaces();
  isServingWaiter = false;
  /** Set by the state machine, which knows the commands. */
  runForScript: KeyspaceWriter['callFromScript'] | null = null;
  #announcements: Announcement[] = [];
  hash = new StateHash();
  #owner: object = {};
  #timeMs = 0;
  #index = 0;
  #entry: EntryToken = {};
  #revision = 0;
  #dataBytes = 0;
  #draws = 0;
  /** True if the keyspace may contain a key that has expired and wasn't removed yet. */
  #mayContainExpired = false;
  /** Number of expired keys that were removed. A statistic, not part of the state. */
  expiredKeys = 0;

  get owner(): object {
    return this.#owner;
  }

  /** Writes use the time of their log entry (rule S13). */
  get nowMs(): number {
    return this.#timeMs;
  }

  get index(): number {
    return this.#index;
  }

  /** Increases with every operation, and once at the beginning of each entry for the keys that expire there. */
  get revision(): number {
    return this.#revision;
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get size(): number {
    return this.#databases.reduce((sum, { records }) => sum + records.size, 0);
  }

  get keysWithDeadline(): number {
    return this.#databases.reduce((sum, { deadlines }) => sum + deadlines.size, 0);
  }

  get dataBytes(): number {
    return this.#dataBytes + this.spaces.bytes;
  }

  get waiters(): Waiters {
    return this.#waiters;
  }

  /** What the current entry has announced so far. */
  get announcements(): readonly Announcement[] {
    return this.#announcements;
  }

  databaseAt(number: number): Database {
    return present(this.#databases[number], 'the number of a database was checked before');
  }

  /** The databases that were used, by number. */
  get databases(): readonly Database[] {
    return this.#databases.filter(({ isUnused }) => !isUnused);
  }

  /** As in Redis, clients keep their selected database number, and see the other database's keys from now on. */
  swap(first: number, second: number): void {
    const [left, right] = [this.databaseAt(first).clone(second), this.databaseAt(second).clone(first)];
    for (const database of [left, right]) {
      database.tombstones.raiseFloor(this.#revision);
      this.#databases[database.number] = database;
    }
    this.hash.add(SWAPPED + 8 * (first + DATABASES * second));
    for (const database of [first, second]) {
      for (const key of this.#awaitedIn(database)) this.#waiters.keyChanged(key, this.find(key)?.type ?? null);
      this.announce({ type: 'stream', database, key: null });
    }
  }

  liveKeys(number: number, walk: ScanBudget): number {
    const [database, slots] = [this.databaseAt(number), this.shard?.served];
    const keys = slots ? database.keysIn(slots) : database.records.size;
    return keys - database.deadlines.countUntil(this.#timeMs, () => walk.step(0), slots);
  }

  clone(): Keyspace {
    const copy = new Keyspace();
    copy.#databases = this.#databases.map((database) => database.clone());
    copy.#waiters = this.#waiters.clone();
    copy.notifiedEvents = this.notifiedEvents;
    copy.#scripts = this.#scripts.clone();
    copy.spaces = this.spaces.clone();
    copy.shard = this.shard;
    if (this.shard) copy.slotWrites = this.slotWrites.clone();
    copy.hash = this.hash.clone();
    copy.#timeMs = this.#timeMs;
    copy.#index = this.#index;
    copy.#revision = this.#revision;
    copy.#dataBytes = this.#dataBytes;
    copy.#mayContainExpired = this.#mayContainExpired;
    // The clone shares the values that this keyspace changed in place so far, so it no longer owns them.
    this.#owner = {};
    return copy;
  }

  /**
   * Begins a log entry. Time never runs backwards (rule S13).
   *
   * @param dataBytesMax limit for the data; commands that would exceed it fail (rule S17)
   */
  beginEntry(index: number, timeMs: number, dataBytesMax: number): void {
    assert(index > this.#index, 'entries are applied in the order of their indexes');
    this.#index = index;
    this.#entry = {};
    this.#revision += 1;
    this.advanceTime(timeMs);
    this.resetForEntry(dataBytesMax);
    this.#announcements = [];
  }

  advanceTime(timeMs: number): void {
    this.#timeMs = Math.max(this.#timeMs, timeMs);
    if (this.shard) this.slotWrites.advanceTo(this.#timeMs);
  }

  get scripts(): Scripts {
    return this.#scripts;
  }

  callFromScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply {
    this.resetForCall();
    return present(this.runForScript, 'a state machine runs commands for scripts')(words, database, isReadOnly);
  }

  draw(count: number): number {
    this.#draws += 1;
    return drawFrom(count, this.#revision, this.#draws);
  }

  /** Begins an operation of the entry. Each has its own revision and its own limit for the reply. */
  beginOperation(isServingWaiter = false): void {
    this.isServingWaiter = isServingWaiter;
    this.#revision += 1;
    this.#draws = 0;
    this.resetForOperation();
  }

  /** Whether all of these keys that exist have values of this type; always true for null. */
  haveType(keys: readonly Key[], type: ValueType | null): boolean {
    if (type === null) return true;
    for (const key of keys) {
      const place = this.databaseAt(key.database).records.find(key.position, key.bytes);
      if (place && typeAt(place) !== type && this.find(key)) return false;
    }
    return true;
  }

  isExpired(entry: Entry): boolean {
    return entry.deadlineMs !== null && entry.deadlineMs <= this.#timeMs;
  }

  find(key: Key): Entry | undefined {
    const entry = this.#held(key);
    return entry && !this.isExpired(entry) ? entry : undefined;
  }

  /** Finds a key even if it has expired. */
  #held(key: Key): Entry | undefined {
    const place = this.databaseAt(key.database).records.find(key.position, key.bytes);
    return place ? entryAt(place) : undefined;
  }

  bytesOf(value: StringValue): Buffer {
    return valueBytes(value, this.#entry);
  }

  copyOf(value: Value): Value {
    if (value instanceof Collection) return value.clone();
    return value instanceof LargeValue ? value.share(this.#entry) : value;
  }

  partOf(value: StringValue, start: number, end: number): Buffer {
    return this.bytesOf(value).subarray(start, end);
  }

  bytesCopiedByChange(value: StringValue): number {
    return value instanceof LargeValue && value.wasLentIn(this.#entry) ? value.length : 0;
  }

  *entriesFrom(database: number, position: number, walk: ScanBudget, prefix?: Buffer): Generator<Entry, void, undefined> {
    for (const place of this.databaseAt(database).recordsFrom(position, this.shard?.served, prefix && { prefix, walk })) {
      const entry = entryAt(place);
      if (!walk.step(entry.keyLength)) return;
      if (!this.isExpired(entry)) yield entry;
    }
  }

  /**
   * The position of a random key, chosen by `draw`; 0 if there are no keys. It must not depend on the pages: they differ between
   * members, and a script may store the key.
   */
  positionBy(database: number, draw: number): number {
    const { records } = this.databaseAt(database);
    const place = records.placeAt(draw % Math.max(1, records.size));
    return place ? place.page.sortKeyAt(place.at) : 0;
  }

  /** The first deadline of a key after a time; null if there is none. */
  deadlineAfter(momentMs: number): number | null {
    let first: number | null = null;
    for (const { deadlines } of this.#databases) {
      const next = deadlines.size > 0 ? deadlines.after(momentMs) : null;
      if (next !== null && (first === null || next < first)) first = next;
    }
    return first;
  }

  /** Whether a key exists now and will have expired at a later time. */
  expiresBefore(key: Key, laterMs: number): boolean {
    const deadlineMs = this.find(key)?.deadlineMs ?? null;
    return deadlineMs !== null && deadlineMs <= laterMs;
  }

  /** Whether a key has expired at a given time and wasn't removed yet. */
  containsExpired(key: Key, momentMs: number): boolean {
    const deadlineMs = this.#held(key)?.deadlineMs ?? null;
    return deadlineMs !== null && deadlineMs <= momentMs;
  }

  /** The revision that last changed a key, whether or not the key exists. */
  modRevision(key: Key): number {
    return this.#held(key)?.revision ?? this.databaseAt(key.database).tombstones.modRevision(key.position);
  }

  putQuietly(key: Key, value: Value, deadlineMs: number | null): void {
    const before = this.#held(key);
    const stored = this.#store(key, before, value, deadlineMs, this.#revision);
    if (deadlineMs !== null && deadlineMs <= this.#timeMs) this.#mayContainExpired = true;
    this.#changed(before ? REPLACED : ADDED, key, stored, deadlineMs);
    if (!before) this.notify('n', 'new', key);
  }

  put(key: Key, value: Value, deadlineMs: number | null): void {
    this.putQuietly(key, value, deadlineMs);
    const type = value instanceof Collection ? value.type : 'string';
    this.#waiters.keyChanged(key, type);
    // Without its key, readers check all streams, which is better than many copies of a long key.
    if (type === 'stream')
      this.announce({
        type: 'stream',
        database: key.database,
        key: this.spendAnnouncedBytes(key.bytes.length) ? Buffer.from(key.bytes) : null,
      });
  }

  putOrRemove(key: Key, collection: Collection, deadlineMs: number | null): void {
    if (collection.size > 0) this.put(key, collection, deadlineMs);
    else if (this.remove(key)) this.notify('g', 'del', key);
  }

  /** Stores a record in place of `before`, and updates the deadlines and the accounted bytes. Returns the stored value. */
  #store(key: Key, before: Entry | undefined, value: Value, deadlineMs: number | null, revision: number): Buffer | ExternalValue {
    const database = this.databaseAt(key.database);
    if (before) this.#forget(key, before, deadlineMs);
    if (deadlineMs !== null && before?.deadlineMs !== deadlineMs) database.deadlines.add(deadlineMs, key.bytes);
    const stored = storedForm(value);
    if (stored instanceof Collection) {
      stored.claim(this.#owner);
      stored.storedLength = stored.length;
    }
    this.#account(key, entryBytes(key.bytes.length, stored.length, deadlineMs !== null));
    const type = value instanceof Collection ? value.type : 'string';
    const length = buildEntry(key.bytes, type, stored, deadlineMs, revision);
    database.records.set(key.position, key.bytes, length, Buffer.isBuffer(stored) ? null : stored);
    return stored;
  }

  #account(key: Key, bytes: number): void {
    this.#dataBytes += bytes;
    this.databaseAt(key.database).account(key, bytes);
  }

  /** Subtracts an entry from the accounted bytes, and removes its deadline unless the new one is the same. */
  #forget(key: Key, { length, deadlineMs }: Entry, nextDeadlineMs: number | null): void {
    const database = this.databaseAt(key.database);
    this.#account(key, -entryBytes(key.bytes.length, length, deadlineMs !== null));
    if (deadlineMs !== null && deadlineMs !== nextDeadlineMs) database.deadlines.remove(deadlineMs, key.bytes);
  }

  remove(key: Key): boolean {
    const before = this.#held(key);
    if (!before) return false;
    this.#forget(key, before, null);
    const { records, tombstones } = this.databaseAt(key.database);
    records.delete(key.position, key.bytes);
    tombstones.add(key.position, this.#revision);
    this.#changed(REMOVED, key, NO_BYTES, null);
    this.#waiters.keyChanged(key, null);
    return !this.isExpired(before);
  }

  /** As in Redis, watched keys that don't exist don't count as changed. If there are too many keys for tombstones, all keys do. */
  removeAll(number: number): void {
    const { records, tombstones, dataBytes } = this.databaseAt(number);
    // The keys that another shard has sent so far are deleted, too, so it has to start over.
    if (this.shard?.incoming && this.databaseAt(number).keysIn(this.shard.incoming.slots) > 0)
      this.shard = this.shard.with({ incoming: null });
    if (records.size > FLUSH_TOMBSTONES_MAX) tombstones.raiseFloor(this.#revision);
    else for (const { page, at } of records.recordsFrom(0)) tombstones.add(page.sortKeyAt(at), this.#revision);
    const emptied = new Database(number);
    emptied.tombstones = tombstones;
    this.#databases[number] = emptied;
    this.#dataBytes -= dataBytes;
    this.hash.add(FLUSHED + 8 * number);
    for (const key of this.#awaitedIn(number)) this.#waiters.keyChanged(key, null);
  }

  #awaitedIn(database: number): readonly Key[] {
    this.countElements(this.#waiters.keyCount);
    return this.#waiters.keysIn(database);
  }

  announce(announcement: Announcement): void {
    this.#announcements.push(announcement);
  }

  notify(eventClass: EventClass, event: string, key: Key): void {
    if (!this.notifiedEvents.includes(eventClass) || this.shard?.serves(slotAt(key.position)) === false) return;
    if (this.spendAnnouncedBytes(key.bytes.length))
      this.announce({ type: 'event', database: key.database, event, key: Buffer.from(key.bytes) });
  }

  /** Removes up to `countMax` expired keys from each database, the earliest deadline first. */
  removeExpired(countMax: number): void {
    this.#mayContainExpired = false;
    for (const { number, deadlines } of this.#databases) {
      if (deadlines.size === 0) continue;
      const due = deadlines.expiredAt(this.#timeMs, countMax);
      for (const key of due) this.#expire(new Key(key, number));
      this.#mayContainExpired ||= due.length === countMax;
    }
  }

  #expire(key: Key): void {
    const { hasChanged } = this;
    this.remove(key);
    this.hasChanged = hasChanged;
    this.expiredKeys += 1;
    this.notify('x', 'expired', key);
  }

  /** Removes the expired keys among a command's arguments, so that they count as changed before the command runs (rule S14). */
  removeExpiredAmong(keys: readonly Key[]): void {
    if (!this.#mayContainExpired) return;
    for (const key of keys) if (this.containsExpired(key, this.#timeMs)) this.#expire(key);
  }

  /** Called for every change of a key. The state hash, which members compare (rule S15), covers every change. */
  #changed(kind: number, { database, position }: Key, value: Buffer | ExternalValue, deadlineMs: number | null): void {
    if (this.shard) this.slotWrites.add(slotAt(position));
    this.hasChanged = true;
    const hash = this.hash;
    hash.add(position);
    hash.add((value.length * DATABASES + database) * 8 + kind);
    if (deadlineMs !== null) hash.add(deadlineMs);
    if (Buffer.isBuffer(value) && value.length <= HASHED_VALUE_BYTES_MAX) hash.add(hashOf(value));
  }

  /** Resets everything in database 0 that depends on earlier entries, except for its live keys. Also renews the limits of the entry. */
  forgetHistory(): void {
    this.removeExpired(Infinity);
    this.databaseAt(0).tombstones.raiseFloor(0);
    [this.#revision, this.hash] = [0, new StateHash()];
    this.resetForEntry(Infinity);
  }

  /** Creates an empty keyspace; `restoreEntry` then adds the keys. */
  static restore(at: KeyspacePoint): Keyspace {
    const restored = new Keyspace();
    [restored.#timeMs, restored.#index, restored.#revision, restored.hash] = [at.timeMs, at.index, at.revision, at.hash];
    // Snapshots don't store this flag. The next entry corrects it.
    restored.#mayContainExpired = true;
    return restored;
  }

  /** Adds a key during a restore, without counting as a change. */
  restoreEntry(key: Key, value: Value, deadlineMs: number | null, revision: number): void {
    assert(this.#held(key) === undefined, 'a snapshot has each key once');
    this.#store(key, undefined, value, deadlineMs, revision);
  }

  /** Like `restoreEntry`, for a valid record that contains its value. */
  restoreRecord(key: Key, bytes: Buffer, start: number, length: number): void {
    this.#dataBytes += this.databaseAt(key.database).restoreRecord(key, bytes, start, length);
  }
}
