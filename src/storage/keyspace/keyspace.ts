/**
 * The replicated state, as commands and entries change it. On the leader, each change is also recorded for the log, and so is its inverse.
 */
import { assert, present } from '../../base/assert.ts';
import { keptCopy } from '../../base/bytes.ts';
import { DATABASES_MIN } from '../../base/databases.ts';
import { errorReply } from '../../base/reply.ts';
import type { SpaceName, WatchedRow } from '../../base/space.ts';
import type { Pages } from '../pages/pages.ts';
import type { Announcement } from './listeners/announcement.ts';
import { CommandBudget } from './budgets/budget.ts';
import type { Budget } from './budgets/budget.ts';
import type { Catalog } from './catalog.ts';
import { ChangedKeys } from './listeners/changed-keys.ts';
import type { ChainLink } from './changes/entry.ts';
import { CHANGE } from './changes/kinds.ts';
import type { ChangeRecorder } from './changes/recorder.ts';
import type { Replaced } from './changes/replaced.ts';
import type { UndoLog } from './changes/undo-log.ts';
import { Collection } from './values/collection.ts';
import type { ValueType } from './values/collections.ts';
import type { Command, KeyspaceWriter } from './commands/command.ts';
import type { Database, DatabaseRoots } from './keys/database.ts';
import { Databases } from './keys/databases.ts';
import type { DatabasesInverse } from './keys/databases.ts';
import { buildRecord, Entry, typeOfTag } from './keys/entry.ts';
import type { KeyRecord, RecordFacts, StoredValue } from './keys/entry.ts';
import { KeyUsage } from './eviction/key-usage.ts';
import { Expiry } from './expiry/expiry.ts';
import { hasNoFieldLeft } from './expiry/field-expiry.ts';
import { drawFrom, hashOf, slotAt, Key } from './keys/key.ts';

import { CURSOR_KEY_BYTES_MAX, KeyCursor } from './keys/key-cursor.ts';
import { COMPACT_VALUE_BYTES_MAX } from './limits.ts';
import type { EventClass } from './listeners/notifications.ts';
import { Pace } from './budgets/pace.ts';
import { ReplicatedSettings } from './replicated-settings.ts';
import { Scripts } from './commands/scripts.ts';
import { Spaces } from './spaces/spaces.ts';
import { StateHash } from './changes/state-hash.ts';
import { serialOf, StoredValues } from './values/stored-values.ts';
import { EMPTY_VALUE, LargeValue, valueBytes } from './values/value.ts';
import type { StringValue, Value } from './values/value.ts';
import { Waiters } from './listeners/waiters.ts';
import type { Waiter } from './listeners/waiters.ts';
import type { ScanBudget } from './budgets/walk.ts';
import { SlotWrites } from './shard/slot-writes.ts';
import { ANY_ROOM, EntrySpace } from './budgets/entry-space.ts';
import { ReadAhead } from './keys/read-ahead.ts';
import { randomOrder } from '../layers/walks.ts';

/** In entries of format 2, the state hash covers the content of values up to this length, and distinguishes these kinds of changes. */
const HASHED_VALUE_BYTES_MAX = 64;
const REPLACED = 1;
const ADDED = 2;
const REMOVED = 3;
const FLUSHED = 4;
const SWAPPED = 5;

const QUICKLY_COUNTED_KEYS_MAX = 10_000;

/** A point in the open entry to which the leader can go back. */
export interface Savepoint {
  readonly undo: number;
  readonly journal: number;
  readonly changes: number;
  readonly announcements: number;
  readonly changedKeys: number;
  readonly watchedRows: number;
  readonly needsRevision: boolean;
}

export class Keyspace extends ReplicatedSettings implements KeyspaceWriter {
  readonly catalog: Catalog;
  readonly pages: Pages;
  readonly #databases: Databases;
  readonly #values: StoredValues;
  readonly expiry: Expiry = new Expiry(this);
  readonly readAhead: ReadAhead = new ReadAhead(this);
  #waiters = new Waiters();
  #scripts = new Scripts();
  spaces: Spaces;
  /** The payloads so far of a long entry, which takes effect with its last one. */
  parts: Buffer[] = [];

  /** This member's setting, which is not part of the state. It never limits which databases are stored. */
  configuredDatabases = DATABASES_MIN;
  readonly pace = new Pace();
  /** Only the leader's entries have a limit. */
  readonly entrySpace: EntrySpace;
  /** The executor of the current entry sets these two. */
  budget: Budget = new CommandBudget(this, false);
  callFromScript: KeyspaceWriter['callFromScript'] = () => errorReply('ERR scripts cannot run here');
  directFromScript: KeyspaceWriter['directFromScript'] = () => false;
  /** What the current entry has announced so far. */
  announcements: Announcement[] = [];
  /** The keys that it has changed so far; null unless `listsChangedKeys`. */
  changedKeys: ChangedKeys | null = null;
  listsChangedKeys = false;
  /** The rows that it has added and removed so far; none unless the cluster is one of two sites. */
  watchedRows: WatchedRow[] = [];
  /** The spaces before the open entry; null unless it has changed them. */
  spacesBefore: Spaces | null = null;
  /** The entry holds commands, so the hash has to cover what they do (rule S15). */
  hashesChanges = true;
  isServingWaiter = false;
  /** See `KeyspaceView`. */
  mayStream = false;
  /** The current operation has changed a key. */
  hasChanged = false;
  /** Statistics, which are not part of the state. */
  expiredKeys = 0;
  evictedKeys = 0;
  #usage: KeyUsage | null = null;
  /** Set if unreadable keys were cut out (content/salvage.ts): whether one of them may have had this position. */
  mayLack: ((position: number) => boolean) | null = null;
  /** Only called while eviction is enabled. */
  onStored: (key: Key, hasDeadline: boolean) => void = () => undefined;
  #undo: UndoLog | null = null;
  /** Counts the points from which the undo log has nothing yet. */
  #savepoints = 0;
  #spacesSavedAt = -1;
  /** The serials of the long strings that the current entry of format 2 has put into replies or copies. */
  readonly #lent = new Set<number>();
  /** The current operation gets a new revision with its first change. */
  #needsRevision = false;
  #draws = 0;
  readonly #cursor = new KeyCursor();

  constructor(catalog: Catalog, pages: Pages) {
    super();
    this.catalog = catalog;
    this.pages = pages;
    this.#databases = new Databases(pages);
    this.#values = new StoredValues(pages, this.pace);
    this.spaces = new Spaces(pages);
    this.entrySpace = new EntrySpace(pages, {
      loggedBytes: () => this.changes?.out.length ?? 0,
      undoBytes: () => this.#undo?.bytes ?? 0,
      workingBytes: () => this.pace.supervisor.commandBytes(),
    });
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get size(): number {
    let size = 0;
    for (const { records } of this.#databases.all) size += records.size;
    return size;
  }

  get keysWithDeadline(): number {
    return this.#databases.all.reduce((sum, { deadlines }) => sum + deadlines.size, 0);
  }

  get dataBytes(): number {
    return this.#databases.dataBytes + this.spaces.bytes;
  }

  /** Use `addWaiter` and `removeWaiter` for changes that must be recorded. */
  get waiters(): Waiters {
    return this.#waiters;
  }

  get scripts(): Scripts {
    return this.#scripts;
  }

  /** Null unless eviction is enabled. */
  get usage(): KeyUsage | null {
    return (this.#usage = this.eviction.isEnabled ? (this.#usage ?? new KeyUsage()) : null);
  }

  /** The part of `dataBytes` that may be evicted. A member counts it in the background, and has an estimate meanwhile. */
  get evictableBytes(): number {
    if (!this.eviction.isEnabled) return 0;
    const isQuick = this.size <= QUICKLY_COUNTED_KEYS_MAX && this.pages.isCached;
    if (isQuick || !this.expiry.isSliced) while (this.isCountingEvictable) this.countEvictable(Infinity);
    return this.#evictableDatabases.reduce((sum, database) => sum + database.bytesMatching(this.eviction.filter), 0);
  }

  get isCountingEvictable(): boolean {
    return this.#evictableDatabases.some((database) => !database.hasCounted(this.eviction.filter));
  }

  /** See `Database.countMatching`. */
  countEvictable(count: number): void {
    const { filter } = this.eviction;
    this.#evictableDatabases.find((database) => !database.hasCounted(filter))?.countMatching(filter, count);
  }

  get #evictableDatabases(): readonly Database[] {
    const { eviction } = this;
    return eviction.isEnabled ? this.databases.filter(({ number }) => eviction.coversDatabase(number)) : [];
  }

  /** Call this before a command runs. */
  countUse({ definition, keys }: Command, nowMs: number): void {
    const { usage } = this;
    if (!usage || !definition.usesKeys) return;
    for (const key of keys)
      if (!this.#seemsMissing(key) && this.databaseAt(key.database).records.locate(key.position, key.bytes))
        usage.use(key, nowMs);
  }

  databaseAt(number: number): Database {
    return this.#databases.at(number);
  }

  /** How many databases clients can select. That includes all with keys, so that a lower setting hides nothing. */
  get databaseCount(): number {
    if (this.budget.isFormat2) return DATABASES_MIN;
    return Math.max(this.configuredDatabases, this.#databases.all.findLastIndex(({ records }) => records.size > 0) + 1);
  }

  /** The databases that were used, by number. */
  get databases(): readonly Database[] {
    return this.#databases.used;
  }

  /** The same with unused ones among them. */
  get allDatabases(): readonly Database[] {
    return this.#databases.all;
  }

  /** An independent keyspace with the same content, in constant time. The caller must end it (rule S30). */
  fork(): Keyspace {
    const copy = new Keyspace(this.catalog, this.pages.fork());
    for (const { number, roots } of this.databases) copy.openDatabase(number, roots);
    copy.#waiters = this.#waiters.clone();
    copy.#scripts = this.#scripts.clone();
    copy.spaces = this.spaces.openIn(copy.pages);
    copy.configuredDatabases = this.configuredDatabases;
    copy.clusterId = this.clusterId;
    copy.parts = [...this.parts];
    copy.#usage = this.#usage;
    this.#saved()(copy);
    if (this.shard) copy.slotWrites = this.slotWrites.clone();
    return copy;
  }

  /** Frees its pages, once no fork needs them any more. */
  end(): void {
    this.pages.end();
  }

  /** Call this between commands. Entries and values from before are no longer valid (rule S30). */
  settle(): void {
    this.#values.settle();
  }

  /** Returns a function that gives a keyspace the single values that this one has now. */
  #saved(): (keyspace: Keyspace) => void {
    const restore = this.savedSettings();
    const { mayBeBehind } = this.expiry;
    return (keyspace) => {
      restore(keyspace);
      keyspace.expiry.reset(mayBeBehind);
      keyspace.#waiters.forgetChanges();
    };
  }

  /** Begins an entry that holds commands. Each of its operations has a revision, and so do the keys that expire before them. */
  beginCommands(index: number): void {
    [this.index, this.announcements, this.hashesChanges] = [index, [], true];
    this.#lent.clear();
    [this.#needsRevision, this.hasChanged] = [false, false];
    this.changedKeys = this.listsChangedKeys ? new ChangedKeys() : null;
    this.revision += 1;
  }

  /** Begins an entry that holds changes. */
  beginChanges(): void {
    this.#cursor.release();
    this.announcements = [];
    if (this.watchedRows.length > 0) this.watchedRows = [];
    this.changedKeys = this.listsChangedKeys ? new ChangedKeys() : null;
    this.hashesChanges = this.#needsRevision = false;
  }

  /** Begins an entry of the leader. */
  beginRecording(undo: UndoLog, changes: ChangeRecorder): void {
    this.settle();
    this.beginChanges();
    this.#undo = undo;
    this.pages.journal = undo.journal;
    this.changes = changes;
    this.#scripts.journal = { undo, changes };
    this.savepoint();
  }

  /** @param isAbandoned the entry will be undone, so a command may have stopped halfway */
  endRecording(isAbandoned = false): void {
    this.pages.checkSpace = null;
    this.entrySpace.room = ANY_ROOM;
    if (isAbandoned) {
      this.#values.forget();
      this.#databases.recount();
    }
    this.settle();
    this.#undo = this.changes = this.pages.journal = this.#scripts.journal = this.spaces.changes = this.spacesBefore = null;
  }

  savepoint(): Savepoint {
    const undo = present(this.#undo, 'only the leader goes back');
    const changes = this.changes?.out.length ?? 0;
    const announcements = this.announcements.length;
    const changedKeys = this.changedKeys?.names?.length ?? 0;
    const watchedRows = this.watchedRows.length;
    this.settle();
    const [journal, needsRevision] = [this.pages.savepoint(), this.#needsRevision];
    const savepoint = { undo: undo.length, journal, changes, announcements, changedKeys, watchedRows, needsRevision };
    undo.add(this.#saved());
    this.#savepoints += 1;
    return savepoint;
  }

  /** Runs a change as an attempt (read-ahead.ts). Null if it has missed a page, and was undone. */
  attempt<Value>(change: () => Value, discard?: (value: Value) => void): Value | null {
    const { changes, expiredKeys } = this;
    const savepoint = this.savepoint();
    const value = this.readAhead.attempt(change, discard);
    if (value !== null) return value;
    [this.changes, this.expiredKeys] = [changes, expiredKeys];
    this.#values.forget();
    this.#databases.recount();
    this.rollBack(savepoint);
    return null;
  }

  rollBack(savepoint: Savepoint): void {
    const { journal } = this.#scripts;
    const undo = present(this.#undo, 'only the leader goes back');
    const { cache } = this.pages;
    const { wanted } = cache;
    // An undo must not be abandoned halfway, so its reads block even within an attempt.
    this.#scripts.journal = cache.wanted = null;
    this.settle();
    undo.revert(this, savepoint.undo);
    cache.wanted = wanted;
    this.pages.rollBack(undo.journal, savepoint.journal);
    this.#savepoints += 1;
    this.#scripts.journal = journal;
    undo.truncate(savepoint.undo);
    this.changes?.out.truncate(savepoint.changes);
    this.announcements.length = savepoint.announcements;
    this.changedKeys?.truncate(savepoint.changedKeys);
    this.watchedRows.length = savepoint.watchedRows;
    this.#needsRevision = savepoint.needsRevision;
  }

  /** Time never runs backwards (rule S13). */
  advanceTime(timeMs: number): void {
    this.nowMs = Math.max(this.nowMs, timeMs);
    this.expiry.onTimeAdvanced();
    if (this.shard) this.slotWrites.advanceTo(this.nowMs);
    this.usage?.resize(this.size, Math.min(this.#databases.dataBytes, this.pages.cache.bytesMax));
  }

  /** Only for set-time-back.ts. It forgets the statistics, whose times would be in the future, and is never undone. */
  rewindTime(timeMs: number): void {
    [this.nowMs, this.#usage] = [timeMs, null];
    this.expiry.reset();
    if (this.shard) this.slotWrites = new SlotWrites();
  }

  /** Runs a read for which keys have expired by a later time. A standby can't remove them itself. */
  readAt<Result>(laterMs: number, read: () => Result): Result {
    const timeMs = this.nowMs;
    this.nowMs = laterMs;
    try {
      return read();
    } finally {
      this.nowMs = timeMs;
    }
  }

  beginOperation(isServingWaiter = false): void {
    this.isServingWaiter = isServingWaiter;
    this.hasChanged = false;
    if (this.changes) this.#needsRevision = true;
    else {
      this.revision += 1;
      this.#draws = 0;
    }
  }

  nextRevision(): void {
    this.changes?.out.byte(CHANGE.nextRevision);
    this.revision += 1;
    this.#needsRevision = false;
  }

  /** The recorder for a change of a key; null unless changes are recorded. @throws NoSpaceForEntry, NoMemoryForEntry */
  #recorder(): ChangeRecorder | null {
    this.pages.checkSpace?.();
    if (this.#needsRevision) this.nextRevision();
    if (this.changes) this.hasChanged = true;
    return this.changes;
  }

  draw(count: number): number {
    if (this.readAhead.isAttempting) return this.readAhead.draw(count);
    this.#draws += 1;
    return drawFrom(count, this.changes ? this.nowMs : this.revision, this.#draws);
  }

  subscribersOf(channel: Buffer, isSharded: boolean): number {
    // If every member runs the command, they must agree.
    return this.budget.isFormat2 ? 0 : this.pace.supervisor.subscribersOf(channel, isSharded);
  }

  /** Whether all of these keys that exist have values of this type; always true for null. */
  haveType(keys: readonly Key[], type: ValueType | null): boolean {
    if (type === null) return true;
    for (const key of keys) {
      if (this.#seemsMissing(key)) continue;
      const place = this.databaseAt(key.database).records.locate(key.position, key.bytes);
      if (place && typeOfTag(place.tag) !== type && this.find(key)) return false;
    }
    return true;
  }

  isExpired(entry: Entry): boolean {
    return (entry.deadlineMs !== null && entry.deadlineMs <= this.nowMs) || hasNoFieldLeft(entry, this.nowMs);
  }

  /** An attempt takes a cold key for missing. Changes never rely on that: they use `held`. */
  #seemsMissing(key: Key): boolean {
    return this.readAhead.isAttempting && !this.readAhead.hasKey(key, false);
  }

  find(key: Key): Entry | undefined {
    if (this.#seemsMissing(key)) return undefined;
    const entry = this.held(key);
    return entry && !this.isExpired(entry) ? entry : undefined;
  }

  /** Finds a key even if it has expired. */
  held(key: Key): Entry | undefined {
    const place = this.databaseAt(key.database).records.locate(key.position, key.bytes);
    return place ? new Entry(place, this.pages, this.#values) : undefined;
  }

  /** Like `held`, for a key that is a part of some bytes. Each call moves the same cursor. */
  cursorAt(database: number, position: number, bytes: Buffer, start: number, end: number): KeyCursor {
    this.#cursor.moveTo(this.databaseAt(database).records, database, position, bytes, start, end);
    return this.#cursor;
  }

  bytesOf(value: StringValue): Buffer {
    this.#lend(value);
    return valueBytes(value);
  }

  partOf(value: StringValue, start: number, end: number): Buffer {
    this.#lend(value);
    return value instanceof LargeValue ? value.copyPart(start, end) : value.subarray(start, end);
  }

  #lend(value: Value | undefined): void {
    if (this.budget.isFormat2 && value instanceof LargeValue && !value.hasPatches) this.#lent.add(value.serial);
  }

  bytesCopiedByChange(value: StringValue): number {
    const wasLent = value instanceof LargeValue && !value.hasPatches && this.#lent.has(value.serial);
    return this.budget.isFormat2 && wasLent ? value.length : 0;
  }

  changeable<Kind extends Collection>(collection: Kind): Kind {
    if (this.changes && !collection.hasUnstoredChanges) collection.trackEdits(this.changes.editFormat);
    return collection;
  }

  *entriesFrom(number: number, position: number, walk: ScanBudget, prefix?: Buffer): Generator<Entry, void, undefined> {
    const database = this.databaseAt(number);
    if (prefix) this.pace.count(database.records.size >>> 6);
    for (const place of database.recordsFrom(position, this.shard?.served, prefix && { prefix, walk })) {
      const entry = new Entry(place, this.pages);
      this.pace.count(1);
      if (!walk.step(entry.keyLength)) return;
      if (!this.isExpired(entry)) yield entry;
    }
  }

  /** The position of a random key, chosen by `draw`; 0 if there are no keys. */
  positionBy(number: number, draw: number): number {
    const database = this.databaseAt(number);
    const { records } = database;
    if (!this.budget.isFormat2 || records.directory.isEmpty) return randomOrder(records, draw);
    // Every member runs an entry of format 2, and must choose the same key, whichever of its keys have cooled.
    let left = draw % records.size;
    for (const { order } of database.recordsFrom(0)) if (left-- === 0) return order;
    return 0;
  }

  /** The revision that last changed a key, whether or not the key exists. */
  modRevision(key: Key): number {
    return this.held(key)?.revision ?? this.databaseAt(key.database).tombstones.modRevision(key.position);
  }

  putQuietly(key: Key, value: Value, deadlineMs: number | null): void {
    if (!this.store(key, value, deadlineMs)) this.notify('n', 'new', key);
  }

  put(key: Key, value: Value, deadlineMs: number | null): void {
    this.putQuietly(key, value, deadlineMs);
    this.#wake(key, value);
  }

  #wake(key: Key, value: Value): void {
    const type = value instanceof Collection ? value.type : 'string';
    this.#waiters.keyChanged(key, type);
    if (type !== 'stream') return;
    // Without its key, readers check all streams, which is better than many copies of a long key.
    const named = this.budget.spendAnnouncedBytes(key.bytes.length) ? keptCopy(key.bytes) : null;
    this.announce({ type: 'stream', database: key.database, key: named });
  }

  putOrRemove(key: Key, collection: Collection, deadlineMs: number | null): void {
    if (collection.size > 0) this.put(key, collection, deadlineMs);
    else if (this.remove(key)) this.notify('g', 'del', key);
  }

  transfer(kind: 'move' | 'copy', from: Key, to: Key): void {
    const entry = present(this.find(from), 'the command has found the key');
    const changes = this.#recorder();
    changes?.keys(CHANGE[kind], from, to);
    this.changes = null;
    const announced = this.announcements.length;
    const { value, isNew } = this.carry(kind, from, to, entry);
    if (kind === 'move') this.#waiters.keyChanged(from, null);
    if (isNew) this.notify('n', 'new', to);
    this.#wake(to, value);
    this.changes = changes;
    for (const announcement of this.announcements.slice(announced)) changes?.announce(announcement);
  }

  /** Like `transfer`, without telling any client. A value that moves keeps its pages. @param entry that of `from` */
  carry(kind: 'move' | 'copy', from: Key, to: Key, { value, deadlineMs }: Entry): { value: Value; isNew: boolean } {
    if (kind === 'move') {
      this.#values.movedSerial = serialOf(value);
      this.discard(from);
    }
    const isNew = !this.store(to, value, deadlineMs);
    this.#values.movedSerial = 0;
    if (kind === 'copy' && value instanceof LargeValue) for (const each of [value, this.held(to)?.string]) this.#lend(each);
    return { value, isNew };
  }

  /** Whether `storeShort` may be used. */
  get storesInPlace(): boolean {
    return !this.hashesChanges;
  }

  /** Whether, in addition, changes are recorded. */
  get takesDirectWrites(): boolean {
    return this.changes !== null && this.storesInPlace;
  }

  get notifies(): boolean {
    return this.notifiedEvents.onKeyChannels || this.notifiedEvents.onEventChannels;
  }

  storeShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null): void {
    const { exists } = key;
    this.#recorder()?.putShort(key, value, start, end, deadlineMs);
    this.#undo?.addShort(key);
    if (exists && key.isCold) this.entrySpace.warmedCount += 1;
    this.#databases.dataBytes += this.databaseAt(key.database).storeShort(key, value, start, end, deadlineMs, this.revision);
    if (deadlineMs !== null) this.expiry.expect(deadlineMs);
    if (this.shard) this.slotWrites.add(slotAt(key.position));
    this.hasChanged = true;
    if (this.changedKeys === null && !this.eviction.isEnabled) return;
    const stored = new Key(key.keyBytes.subarray(key.keyStart, key.keyEnd), key.database, key.position);
    this.changedKeys?.add(stored.bytes);
    this.#noteForEviction(stored, exists, deadlineMs);
  }

  #noteForEviction(key: Key, existed: boolean, deadlineMs: number | null): void {
    if (!this.eviction.isEnabled) return;
    if (!existed) this.usage?.created(key, this.nowMs);
    this.onStored(key, deadlineMs !== null);
  }

  /** Stores a value without telling any client. True if it replaces another. */
  store(key: Key, value: Value, deadlineMs: number | null): boolean {
    const { bytes } = key;
    const isShort =
      value instanceof Uint8Array && value.length <= COMPACT_VALUE_BYTES_MAX && bytes.length <= CURSOR_KEY_BYTES_MAX;
    const at = isShort && this.storesInPlace ? this.cursorAt(key.database, key.position, bytes, 0, bytes.length) : null;
    if (!isShort || !at?.isShortOrMissing) return this.#storeAny(key, value, deadlineMs);
    const { exists } = at;
    this.storeShort(at, value, 0, value.length, deadlineMs);
    return exists;
  }

  #storeAny(key: Key, value: Value, deadlineMs: number | null): boolean {
    const before = this.held(key);
    this.#recorder()?.put(key, before, value, deadlineMs);
    // If this operation has stored the collection, the inverse of that already restores the key.
    const hasInverse = before?.revision === this.revision && before.type !== 'string' && value instanceof Collection;
    if (!hasInverse) this.#undo?.addRecord(key, before);
    if (before?.isCold) this.entrySpace.warmedCount += 1;
    this.#storeRecord(key, before, this.#values.store(value, before), deadlineMs, false);
    return before !== undefined;
  }

  #storeRecord(
    key: Key,
    before: RecordFacts | undefined,
    stored: StoredValue,
    deadlineMs: number | null,
    isUnread: boolean,
  ): void {
    this.#replace(key, before, buildRecord(stored, deadlineMs, this.revision), isUnread);
    this.#changed(before ? REPLACED : ADDED, key, stored.content, deadlineMs);
    this.#noteForEviction(key, before !== undefined, deadlineMs);
  }

  /** Whether to take an entry's word for what this key holds, instead of asking the layers (rule S41). Salvaged data may lack the key. */
  mayLeaveUnread(database: number, position: number, bytes: Buffer, start = 0, end = bytes.length): boolean {
    return this.databaseAt(database).records.isBelowTop(position, bytes, start, end) && this.mayLack === null;
  }

  /** Like `store`, after `mayLeaveUnread`. It is never undone. A record in a layer has no pages to free. */
  storeUnread(key: Key, replaced: Replaced, value: Value, deadlineMs: number | null): void {
    this.#recorder()?.put(key, undefined, value, deadlineMs);
    this.#storeRecord(key, replaced === 'missing' ? undefined : replaced, this.#values.store(value, undefined), deadlineMs, true);
  }

  /** The same for `discard`. */
  discardUnread(key: Key, replaced: RecordFacts, kind: number): void {
    this.#recorder()?.remove(kind, key, replaced);
    this.#removeRecord(key, replaced, kind, true);
  }

  /** For a collection with the same elements in other pages. The key keeps its revision, and the caller records the change. */
  storeUnchanged(key: Key, before: Entry, collection: Collection): void {
    this.#undo?.addRecord(key, before);
    this.#replace(key, before, buildRecord(this.#values.store(collection, before), before.deadlineMs, before.revision));
  }

  recordSweep(key: Key, count: number): void {
    this.changes?.keys(CHANGE.sweep, key);
    this.changes?.out.number(count);
  }

  #replace(key: Key, before: RecordFacts | undefined, after: RecordFacts | undefined, isUnread = false): void {
    this.#databases.dataBytes += this.databaseAt(key.database).replace(key, before, after, isUnread);
    if (!after) return;
    const { deadlineMs, fieldDeadlineMs } = after;
    if (deadlineMs !== null) this.expiry.expect(deadlineMs);
    if (fieldDeadlineMs !== null && fieldDeadlineMs !== before?.fieldDeadlineMs) this.expiry.expectField(fieldDeadlineMs);
  }

  /** See `SpaceCopier`. Never if every member runs the entry. */
  get isEntryLarge(): boolean {
    return !this.budget.isFormat2 && this.entrySpace.isLarge;
  }

  /** The memory that the open entry needs until its commit: its changes and their inverses. */
  get recordedBytes(): number {
    return (this.#undo?.memoryBytes ?? 0) + (this.changes?.out.length ?? 0);
  }

  /** Undoes a change of a key. The journal looks after the pages of its values. */
  revertRecord(key: Key, earlier: RecordFacts | undefined): void {
    this.#replace(key, this.held(key), earlier);
  }

  remove(key: Key): boolean {
    const before = this.discard(key);
    if (before) this.#waiters.keyChanged(key, null);
    return before !== undefined && !this.isExpired(before);
  }

  /** Removes a key without telling any client. Returns its entry. */
  discard(key: Key, kind: number = CHANGE.remove): Entry | undefined {
    const before = this.held(key);
    if (!before) return undefined;
    if (this.#undo && this.pages.cache.damaged.size > 0)
      this.databaseAt(key.database).records.probeRemoval(key.position, key.bytes);
    this.#recorder()?.remove(kind, key, before);
    this.#undo?.addRecord(key, before);
    this.#values.release(before);
    this.#removeRecord(key, before, kind, false);
    return before;
  }

  #removeRecord(key: Key, before: RecordFacts, kind: number, isUnread: boolean): void {
    this.#replace(key, before, undefined, isUnread);
    this.#tombstonesForChange(key.database).add(key.position, this.revision);
    this.#changed(REMOVED, key, EMPTY_VALUE, null);
    if (kind === CHANGE.evict) this.evictedKeys += 1;
    else this.#usage?.forget(key);
  }

  #tombstonesForChange(number: number): Database['tombstones'] {
    const database = this.databaseAt(number);
    if (this.#undo && database.tombstonesSavedAt !== this.#savepoints) {
      database.tombstonesSavedAt = this.#savepoints;
      this.#addInverse(this.#databases.inverseForTombstones(number));
    }
    return database.tombstones;
  }

  #addInverse(inverse: DatabasesInverse): void {
    this.#undo?.add((keyspace) => inverse(keyspace.#databases));
  }

  removeAll(number: number): void {
    const { shard } = this;
    this.#recorder()?.record(CHANGE.flush, number);
    // The keys that another shard has sent so far are deleted, too, so it has to start over.
    if (shard?.incoming && this.databaseAt(number).keysIn(shard.incoming.slots) > 0)
      this.setShardUnrecorded(shard.with({ incoming: null }));
    this.#tombstonesForChange(number);
    this.#addInverse(this.#databases.flush(number, this.revision, !this.hashesChanges));
    this.changedKeys?.addAll();
    if (this.hashesChanges) this.hash.add(FLUSHED + 8 * number);
    for (const key of this.#awaitedIn(number)) this.#waiters.keyChanged(key, null);
  }

  /** As in Redis, clients keep their selected database number, and see the other database's keys from now on. */
  swap(first: number, second: number): void {
    this.exchange(first, second);
    for (const database of [first, second]) {
      for (const key of this.#awaitedIn(database)) this.#waiters.keyChanged(key, this.find(key)?.type ?? null);
      this.announce({ type: 'stream', database, key: null });
    }
  }

  /** Swaps two databases without telling any client. */
  exchange(first: number, second: number): void {
    this.#recorder()?.record(CHANGE.swap, first, second);
    for (const number of [first, second]) this.#tombstonesForChange(number).raiseFloor(this.revision);
    this.#databases.swap(first, second);
    this.#addInverse((databases) => databases.swap(first, second));
    this.changedKeys?.addAll();
    if (this.hashesChanges) this.hash.add(SWAPPED + 8 * (first + DATABASES_MIN * second));
  }

  /** From now on, every key that doesn't exist counts as changed (rule S14). */
  touchMissing(): void {
    this.#recorder()?.record(CHANGE.touchMissing);
    for (const { number } of this.databases) this.#tombstonesForChange(number).raiseFloor(this.revision);
  }

  #awaitedIn(database: number): readonly Key[] {
    this.budget.countElements(this.#waiters.keyCount);
    return this.#waiters.keysIn(database);
  }

  addWaiter(waiter: Waiter): void {
    this.changes?.putWaiter(waiter);
    this.#undo?.add((keyspace) => keyspace.#waiters.remove(waiter));
    this.#waiters.add(waiter);
  }

  removeWaiter({ id }: Waiter): void {
    const waiter = this.#waiters.get(id);
    if (!waiter) return;
    this.changes?.removeWaiter(id);
    this.#undo?.add((keyspace) => keyspace.#waiters.putBack(waiter));
    this.#waiters.remove(waiter);
  }

  /** Other clients must not see changes of the spaces before they are committed, so the leader keeps their earlier roots. */
  spacesForChange(): Spaces {
    if (this.#undo && this.#spacesSavedAt !== this.#savepoints) {
      const before = this.spaces.openIn(this.pages);
      this.spacesBefore ??= before;
      this.#spacesSavedAt = this.#savepoints;
      this.#undo.add((keyspace) => void (keyspace.spaces = before.openIn(keyspace.pages)));
      this.spaces.changes = this.changes;
    }
    return this.spaces;
  }

  /** Call this for each row that is added, or removed (with null). */
  noteRow(space: SpaceName, table: string, key: Buffer, value: Buffer | null): void {
    if (!this.primarySite || this.primarySite.isCopying || !this.catalog.spaces[space].watchedTables?.has(table)) return;
    // An earlier entry may still refer to the empty list.
    if (this.watchedRows.length === 0) this.watchedRows = [];
    this.watchedRows.push({ table, key: key.toString(), value: value?.toString() ?? null });
  }

  announce(announcement: Announcement): void {
    this.changes?.announce(announcement);
    this.announcements.push(announcement);
  }

  notify(eventClass: EventClass, event: string, key: Key): void {
    if (!this.notifiedEvents.includes(eventClass) || this.shard?.serves(slotAt(key.position)) === false) return;
    if (this.budget.spendAnnouncedBytes(key.bytes.length))
      this.announce({ type: 'event', database: key.database, event, key: keptCopy(key.bytes) });
  }

  expire(key: Key): void {
    const { hasChanged } = this;
    this.discard(key, CHANGE.expire);
    this.#waiters.keyChanged(key, null);
    this.hasChanged = hasChanged;
    this.expiredKeys += 1;
    this.notify('x', 'expired', key);
  }

  evict(key: Key): void {
    this.discard(key, CHANGE.evict);
    this.#waiters.keyChanged(key, null);
    this.notify('e', 'evicted', key);
  }

  #changed(kind: number, { database, position, bytes }: Key, value: Value, deadlineMs: number | null): void {
    this.changedKeys?.add(bytes);
    if (this.shard) this.slotWrites.add(slotAt(position));
    this.hasChanged = true;
    if (!this.hashesChanges) return;
    const { hash } = this;
    hash.add(position);
    hash.add((value.length * DATABASES_MIN + database) * 8 + kind);
    if (deadlineMs !== null) hash.add(deadlineMs);
    if (Buffer.isBuffer(value) && value.length <= HASHED_VALUE_BYTES_MAX) hash.add(hashOf(value));
  }

  /** Resets everything in database 0 that depends on earlier entries, except for its live keys. */
  forgetHistory(): void {
    this.expiry.removeExpired(Infinity);
    this.databaseAt(0).tombstones.raiseFloor(0);
    [this.revision, this.hash] = [0, new StateHash()];
  }

  /** Begins a copy of another site's state. It is never undone. */
  clear(): void {
    for (const { number } of this.databases) this.removeAll(number);
    this.spaces.clear();
    [this.#scripts, this.#waiters] = [new Scripts(), new Waiters()];
    this.setShardUnrecorded(null);
  }

  /** Ends such a copy. The next entry of the other site continues from here. */
  resume(timeMs: number, link: ChainLink, hash: StateHash): void {
    [this.nowMs, this.link, this.hash] = [timeMs, link, hash];
    this.expiry.reset();
  }

  /** For a state that is being loaded: gives a database the trees that these pages already have. */
  openDatabase(number: number, roots?: DatabaseRoots): void {
    this.#databases.open(number, roots);
    this.expiry.reset();
  }

  /** Takes all keys of another keyspace with the same pages during a restore, in constant time. This one must have none. */
  takeKeysOf(other: Keyspace): void {
    assert(other.pages === this.pages && this.size === 0, 'keys only move between the keyspaces of one restore');
    for (const { number, tombstones } of this.databases) {
      tombstones.raiseFloor(0);
      this.openDatabase(number);
    }
    for (const { number, roots } of other.databases) {
      this.openDatabase(number, roots);
      other.openDatabase(number);
    }
  }

  /** Adds a key that doesn't exist during a restore, without counting as a change. */
  restoreEntry(key: Key, value: Value, deadlineMs: number | null, revision: number): void {
    this.restoreRecord(key, buildRecord(this.#values.store(value, undefined), deadlineMs, revision));
    this.settle();
  }

  /** The same for a valid record. */
  restoreRecord(key: Key, record: KeyRecord): void {
    const { size } = this.databaseAt(key.database).records;
    this.#replace(key, undefined, record);
    assert(this.databaseAt(key.database).records.size > size, 'a snapshot has each key once');
  }
}
