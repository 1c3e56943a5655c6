/**
 * Keys, values, deadlines and revisions, and all else that the log replicates. On the leader, each change is also recorded for the log,
 * and so is its inverse. Cloning takes constant time.
 */
import { assert, present } from '../base/assert.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../base/databases.ts';
import type { PrimarySite } from '../base/primary-site.ts';
import type { SpaceName, WatchedRow } from '../base/space.ts';
import { errorReply } from '../base/reply.ts';
import type { Announcement } from './announcement.ts';
import { CommandBudget } from './budget.ts';
import type { Budget } from './budget.ts';
import { ChangedKeys } from './changed-keys.ts';
import { NO_LINK } from './changes/entry.ts';
import type { ChainLink } from './changes/entry.ts';
import { CHANGE } from './changes/kinds.ts';
import type { ChangeRecorder } from './changes/recorder.ts';
import type { EarlierValue, UndoLog } from './changes/undo-log.ts';
import { Collection } from './collection.ts';
import type { ValueType } from './collections.ts';
import type { Command, KeyspaceWriter } from './command.ts';
import { Database } from './database.ts';
import { buildEntry, Entry, entryAt, entryBytes, storedForm, typeAt } from './entry.ts';
import { KeyUsage } from './eviction/key-usage.ts';
import { EvictionSettings } from './eviction/settings.ts';
import { hashIn, hasNoFieldLeft, removeExpiredFields, removeExpiredFieldsIn } from './field-expiry.ts';
import { drawFrom, hashOf, Key, slotAt } from './key.ts';
import { COMPACT_VALUE_BYTES_MAX, EXPIRIES_PER_ENTRY_MAX, FLUSH_TOMBSTONES_MAX } from './limits.ts';
import { NotifiedEvents } from './notifications.ts';
import type { EventClass } from './notifications.ts';
import { Pace } from './pace.ts';
import type { RecordLocation } from './record-tree.ts';
import type { RecordRun } from './record-run.ts';
import { Scripts } from './scripts.ts';
import type { ShardState } from './shard/shard-state.ts';
import { SlotWrites } from './shard/slot-writes.ts';
import { Spaces } from './spaces/spaces.ts';
import { StateHash } from './state-hash.ts';
import type { KeyspacePoint } from './state-hash.ts';
import { LargeValue, valueBytes } from './value.ts';
import type { EntryToken, ExternalValue, StringValue, Value } from './value.ts';
import { Waiters } from './waiters.ts';
import type { Waiter } from './waiters.ts';
import type { ScanBudget } from './walk.ts';
import type { Catalog } from './catalog.ts';
import { CURSOR_KEY_BYTES_MAX, KeyCursor } from './key-cursor.ts';

const NO_BYTES = Buffer.alloc(0);

/** In entries of format 2, the state hash covers the content of values up to this length, and distinguishes these kinds of changes. */
const HASHED_VALUE_BYTES_MAX = 64;
const REPLACED = 1;
const ADDED = 2;
const REMOVED = 3;
const FLUSHED = 4;
const SWAPPED = 5;

/** A point in the open entry to which the leader can go back. */
export interface Savepoint {
  readonly undo: number;
  readonly changes: number;
  readonly announcements: number;
  readonly changedKeys: number;
  readonly watchedRows: number;
  readonly needsRevision: boolean;
}

export class Keyspace implements KeyspaceWriter {
  readonly catalog: Catalog;
  /** Further ones are added when they are needed. */
  #databases = [new Database(0)];
  #waiters = new Waiters();
  #scripts = new Scripts();
  spaces = new Spaces();
  #notifiedEvents = NotifiedEvents.none;
  #eviction = EvictionSettings.none;
  #shard: ShardState | null = null;
  slotWrites = SlotWrites.unused;
  #featureLevel = 1;
  #primarySite: PrimarySite | null = null;
  hash = new StateHash();
  link = NO_LINK;
  /** The payloads so far of a long entry, which takes effect with its last one. */
  parts: Buffer[] = [];
  /** That of the last entry that took effect. */
  index = 0;
  #timeMs = 0;
  #revision = 0;
  #dataBytes = 0;

  /** This member's setting, which is not part of the state. It never limits which databases are stored. */
  configuredDatabases = DATABASES_MIN;
  /** The same: the cluster of this member. */
  clusterId = '';
  readonly pace = new Pace();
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
  /** Only called while eviction is enabled. */
  onStored: (key: Key, hasDeadline: boolean) => void = () => undefined;
  #undo: UndoLog | null = null;
  #changes: ChangeRecorder | null = null;
  #owner: object = {};
  /** Like `owner`, for collections. It changes at each savepoint, so that the inverse of a change is just the old collection. */
  #editor: object = {};
  #entry: EntryToken = {};
  /** The current operation gets a new revision with its first change. */
  #needsRevision = false;
  #draws = 0;
  readonly #cursor = new KeyCursor();
  /** True if the keyspace may contain a key that has expired and wasn't removed yet. */
  #mayContainExpired = false;
  /** Null until it is needed. */
  #nextDeadlineMs: number | null = null;

  constructor(catalog: Catalog) {
    this.catalog = catalog;
  }

  get owner(): object {
    return this.#owner;
  }

  /** Writes use the time of their log entry (rule S13). */
  get nowMs(): number {
    return this.#timeMs;
  }

  /** Increases with every operation that changes a key. */
  get revision(): number {
    return this.#revision;
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get size(): number {
    let size = 0;
    for (const { records } of this.#databases) size += records.size;
    return size;
  }

  get keysWithDeadline(): number {
    return this.#databases.reduce((sum, { deadlines }) => sum + deadlines.size, 0);
  }

  get dataBytes(): number {
    return this.#dataBytes + this.spaces.bytes;
  }

  /** Use `addWaiter` and `removeWaiter` for changes that must be recorded. */
  get waiters(): Waiters {
    return this.#waiters;
  }

  get scripts(): Scripts {
    return this.#scripts;
  }

  get featureLevel(): number {
    return this.#featureLevel;
  }

  set featureLevel(level: number) {
    this.#changes?.record(CHANGE.featureLevel, level);
    this.#featureLevel = level;
  }

  /** Null unless the cluster is one of two sites. */
  get primarySite(): PrimarySite | null {
    return this.#primarySite;
  }

  set primarySite(record: PrimarySite | null) {
    this.#changes?.text(CHANGE.primarySite, JSON.stringify(record && { ...record, awaits: undefined }));
    const awaits = record?.awaits ?? this.#primarySite?.awaits;
    this.#primarySite = record && awaits ? { ...record, awaits } : record;
  }

  /** Only entries of the other site may change the data (rule S28). */
  get isStandby(): boolean {
    return this.#primarySite !== null && this.#primarySite.cluster?.id !== this.clusterId;
  }

  get notifiedEvents(): NotifiedEvents {
    return this.#notifiedEvents;
  }

  set notifiedEvents(events: NotifiedEvents) {
    this.#changes?.text(CHANGE.notifiedEvents, events.text);
    this.#notifiedEvents = events;
  }

  get eviction(): EvictionSettings {
    return this.#eviction;
  }

  set eviction(settings: EvictionSettings) {
    this.#changes?.text(CHANGE.eviction, settings.text);
    if (!settings.isEnabled) this.#usage = null;
    this.#eviction = settings;
  }

  /** Null unless eviction is enabled. */
  get usage(): KeyUsage | null {
    return this.#eviction.isEnabled ? (this.#usage ??= new KeyUsage()) : null;
  }

  /** The part of `dataBytes` that may be evicted. */
  get evictableBytes(): number {
    const eviction = this.#eviction;
    const covered = eviction.isEnabled ? this.databases.filter(({ number }) => eviction.coversDatabase(number)) : [];
    return covered.reduce((sum, database) => sum + database.bytesMatching(eviction.filter, this.pace), 0);
  }

  /** Call this before a command runs. */
  countUse({ definition, keys }: Command, nowMs: number): void {
    const { usage } = this;
    if (!usage || !definition.usesKeys) return;
    for (const key of keys) if (this.databaseAt(key.database).records.find(key.position, key.bytes)) usage.use(key, nowMs);
  }

  /** Null if this is the only shard, and always was. */
  get shard(): ShardState | null {
    return this.#shard;
  }

  set shard(shard: ShardState | null) {
    if (shard && !this.#shard) this.slotWrites = new SlotWrites();
    if (shard && shard !== this.#shard) this.#changes?.text(CHANGE.shard, shard.toText());
    this.#shard = shard;
  }

  databaseAt(number: number): Database {
    return this.#databases[number] ?? this.#addDatabases(number);
  }

  #addDatabases(last: number): Database {
    assert(last >= 0 && last < DATABASES_MAX, 'the number of a database was checked before');
    while (this.#databases.length <= last) this.#databases.push(new Database(this.#databases.length));
    return this.databaseAt(last);
  }

  /** How many databases clients can select. That includes all with keys, so that a lower setting hides nothing. */
  get databaseCount(): number {
    if (this.#featureLevel === 1) return DATABASES_MIN;
    return Math.max(this.configuredDatabases, this.#databases.findLastIndex(({ records }) => records.size > 0) + 1);
  }

  /** The databases that were used, by number. */
  get databases(): readonly Database[] {
    return this.#databases.filter(({ isUnused }) => !isUnused);
  }

  clone(): Keyspace {
    const copy = new Keyspace(this.catalog);
    copy.#databases = this.#databases.map((database) => database.clone());
    copy.#waiters = this.#waiters.clone();
    copy.#scripts = this.#scripts.clone();
    copy.spaces = this.spaces.clone();
    copy.configuredDatabases = this.configuredDatabases;
    copy.clusterId = this.clusterId;
    copy.parts = [...this.parts];
    copy.#dataBytes = this.#dataBytes;
    copy.#usage = this.#usage;
    this.#settings()(copy);
    if (this.#shard) copy.slotWrites = this.slotWrites.clone();
    // The clone shares the values that this keyspace changed in place so far, so it no longer owns them.
    [this.#owner, this.#editor] = [{}, {}];
    return copy;
  }

  /** Returns a function that gives a keyspace the single values that this one has now. */
  #settings(): (keyspace: Keyspace) => void {
    const { index, link, nowMs, revision, featureLevel, notifiedEvents, eviction, shard, primarySite } = this;
    const hash = this.hash.clone();
    const mayContainExpired = this.#mayContainExpired;
    return (keyspace) => {
      keyspace.index = index;
      keyspace.link = link;
      keyspace.hash = hash.clone();
      keyspace.#timeMs = nowMs;
      keyspace.#revision = revision;
      keyspace.#featureLevel = featureLevel;
      keyspace.#shard = shard;
      keyspace.#notifiedEvents = notifiedEvents;
      keyspace.#mayContainExpired = mayContainExpired;
      keyspace.#nextDeadlineMs = null;
      keyspace.#eviction = eviction;
      keyspace.#primarySite = primarySite;
      keyspace.#waiters.forgetChanges();
    };
  }

  /** Begins an entry that holds commands. Each of its operations has a revision, and so do the keys that expire before them. */
  beginCommands(index: number): void {
    [this.index, this.#entry, this.announcements, this.hashesChanges] = [index, {}, [], true];
    [this.#needsRevision, this.hasChanged] = [false, false];
    this.changedKeys = this.listsChangedKeys ? new ChangedKeys() : null;
    this.#revision += 1;
  }

  /** Begins an entry that holds changes. */
  beginChanges(): void {
    this.#cursor.release();
    this.announcements = [];
    if (this.watchedRows.length > 0) this.watchedRows = [];
    this.changedKeys = this.listsChangedKeys ? new ChangedKeys() : null;
    this.hashesChanges = this.#needsRevision = false;
  }

  /** Begins an entry of the leader. @param changes null if the entry holds commands */
  beginRecording(undo: UndoLog, changes: ChangeRecorder | null): void {
    this.beginChanges();
    this.#undo = undo;
    this.#changes = changes;
    this.#scripts.journal = { undo, changes };
    this.savepoint();
  }

  endRecording(): void {
    this.#undo = this.#changes = this.#scripts.journal = this.spaces.changes = this.spacesBefore = null;
    this.#editor = {};
  }

  savepoint(): Savepoint {
    const undo = present(this.#undo, 'only the leader goes back');
    const changes = this.#changes?.out.length ?? 0;
    const announcements = this.announcements.length;
    const changedKeys = this.changedKeys?.names?.length ?? 0;
    const watchedRows = this.watchedRows.length;
    const savepoint = { undo: undo.length, changes, announcements, changedKeys, watchedRows, needsRevision: this.#needsRevision };
    undo.add(this.#settings());
    this.#editor = {};
    return savepoint;
  }

  rollBack(savepoint: Savepoint): void {
    const { journal } = this.#scripts;
    const undo = present(this.#undo, 'only the leader goes back');
    this.#scripts.journal = null;
    undo.revert(this, savepoint.undo);
    this.#scripts.journal = journal;
    undo.truncate(savepoint.undo);
    this.#changes?.out.truncate(savepoint.changes);
    this.announcements.length = savepoint.announcements;
    this.changedKeys?.truncate(savepoint.changedKeys);
    this.watchedRows.length = savepoint.watchedRows;
    this.#needsRevision = savepoint.needsRevision;
  }

  /** Time never runs backwards (rule S13). */
  advanceTime(timeMs: number): void {
    this.#timeMs = Math.max(this.#timeMs, timeMs);
    if (this.#nextDeadlineMs !== null && this.#nextDeadlineMs <= this.#timeMs) this.#nextDeadlineMs = null;

    if (this.#shard) this.slotWrites.advanceTo(this.#timeMs);
    this.usage?.resize(this.size, this.#dataBytes);
  }

  /** Only for set-time-back.ts. It forgets the statistics, whose times would be in the future, and is never undone. */
  rewindTime(timeMs: number): void {
    [this.#timeMs, this.#nextDeadlineMs, this.#usage] = [timeMs, null, null];
    if (this.#shard) this.slotWrites = new SlotWrites();
  }

  /** Runs a read for which keys have expired by a later time. A standby can't remove them itself. */
  readAt<Result>(laterMs: number, read: () => Result): Result {
    const timeMs = this.#timeMs;
    this.#timeMs = laterMs;
    try {
      return read();
    } finally {
      this.#timeMs = timeMs;
    }
  }

  beginOperation(isServingWaiter = false): void {
    this.isServingWaiter = isServingWaiter;
    this.hasChanged = false;
    if (this.#changes) this.#needsRevision = true;
    else {
      this.#revision += 1;
      this.#draws = 0;
    }
  }

  nextRevision(): void {
    this.#changes?.out.byte(CHANGE.nextRevision);
    this.#revision += 1;
    this.#needsRevision = false;
  }

  /** The recorder for a change of a key; null unless changes are recorded. */
  #recorder(): ChangeRecorder | null {
    if (this.#needsRevision) this.nextRevision();
    if (this.#changes) this.hasChanged = true;
    return this.#changes;
  }

  draw(count: number): number {
    this.#draws += 1;
    return drawFrom(count, this.#changes ? this.#timeMs : this.#revision, this.#draws);
  }

  subscribersOf(channel: Buffer, isSharded: boolean): number {
    // If every member runs the command, they must agree.
    return this.budget.isFormat2 ? 0 : this.pace.supervisor.subscribersOf(channel, isSharded);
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
    return (entry.deadlineMs !== null && entry.deadlineMs <= this.#timeMs) || hasNoFieldLeft(entry, this.#timeMs);
  }

  find(key: Key): Entry | undefined {
    const entry = this.held(key);
    return entry && !this.isExpired(entry) ? entry : undefined;
  }

  /** Finds a key even if it has expired. */
  held(key: Key): Entry | undefined {
    const place = this.databaseAt(key.database).records.find(key.position, key.bytes);
    return place ? entryAt(place) : undefined;
  }

  /** Like `held`, for a key that is a part of some bytes. Each call moves the same cursor. */
  cursorAt(database: number, position: number, bytes: Buffer, start: number, end: number): KeyCursor {
    this.#cursor.moveTo(this.databaseAt(database).records, database, position, bytes, start, end);
    return this.#cursor;
  }

  bytesOf(value: StringValue): Buffer {
    return valueBytes(value, this.#entry);
  }

  /** Returns the value for another key. Later changes of one don't affect the other. */
  copyOf(value: Value): Value {
    if (value instanceof Collection) return value.clone();
    return value instanceof LargeValue ? value.share(this.#entry) : value;
  }

  partOf(value: StringValue, start: number, end: number): Buffer {
    return value instanceof LargeValue ? value.lend(this.#entry, start, end) : value.subarray(start, end);
  }

  bytesCopiedByChange(value: StringValue): number {
    return this.budget.isFormat2 && value instanceof LargeValue && value.wasLentIn(this.#entry) ? value.length : 0;
  }

  changeable<Kind extends Collection>(collection: Kind): Kind {
    if (collection.isChangeableBy(this.#editor)) return collection;
    // A clone has the same class.
    const copy = collection.clone() as Kind;
    if (this.#changes) copy.trackEdits(collection);
    return copy;
  }

  liveKeys(number: number, walk: ScanBudget): number {
    const [database, slots] = [this.databaseAt(number), this.#shard?.served];
    const keys = slots ? database.keysIn(slots) : database.records.size;
    const emptied = database.fieldDeadlines.expiredAt(this.#timeMs, Infinity).filter((bytes) => {
      const key = new Key(bytes, number);
      const isCounted =
        (this.held(key)?.deadlineMs ?? Infinity) > this.#timeMs && this.#shard?.serves(slotAt(key.position)) !== false;
      return isCounted && !this.find(key);
    });
    return keys - emptied.length - database.deadlines.countUntil(this.#timeMs, () => walk.step(0), slots);
  }

  *entriesFrom(number: number, position: number, walk: ScanBudget, prefix?: Buffer): Generator<Entry, void, undefined> {
    const database = this.databaseAt(number);
    if (prefix) this.pace.count(database.records.size >>> 6);
    for (const place of database.recordsFrom(position, this.#shard?.served, prefix && { prefix, walk })) {
      const entry = entryAt(place);
      this.pace.count(1);
      if (!walk.step(entry.keyLength)) return;
      if (!this.isExpired(entry)) yield entry;
    }
  }

  /** The position of a random key, chosen by `draw`; 0 if there are no keys. It doesn't depend on the pages, which differ between members. */
  positionBy(database: number, draw: number): number {
    const { records } = this.databaseAt(database);
    const place = records.placeAt(draw % Math.max(1, records.size));
    return place ? place.page.sortKeyAt(place.at) : 0;
  }

  /** No key or field that exists at a time expires before the result; null if none expires. */
  deadlineAfter(momentMs: number): number | null {
    let first: number | null = null;
    for (const { deadlines, fieldDeadlines } of this.#databases) {
      const next = deadlines.size > 0 ? deadlines.after(momentMs) : null;
      if (next !== null && (first === null || next < first)) first = next;
      // While a hash has expired fields, its next deadline isn't listed, and could be any time.
      const field = fieldDeadlines.size > 0 ? fieldDeadlines.after(-1) : null;
      if (field !== null) first = Math.min(first ?? Infinity, Math.max(field, momentMs + 1));
    }
    return first;
  }

  /** No key that exists now expires before this time. Every read asks for it. */
  get nextDeadlineMs(): number {
    return (this.#nextDeadlineMs ??= this.deadlineAfter(this.#timeMs) ?? Infinity);
  }

  /** Whether a key or one of its fields exists now and will have expired at a later time. */
  expiresBefore(key: Key, laterMs: number): boolean {
    const entry = this.find(key);
    if (!entry) return false;
    const fieldMs = (entry.fieldDeadlineMs ?? Infinity) <= laterMs ? hashIn(entry).deadlineAfter(this.#timeMs) : null;
    return Math.min(entry.deadlineMs ?? Infinity, fieldMs ?? Infinity) <= laterMs;
  }

  /** Whether a key or one of its fields has expired at a given time and wasn't removed yet. */
  containsExpired(key: Key, momentMs: number): boolean {
    const entry = this.held(key);
    return Math.min(entry?.deadlineMs ?? Infinity, entry?.fieldDeadlineMs ?? Infinity) <= momentMs;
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
    const named = this.budget.spendAnnouncedBytes(key.bytes.length) ? Buffer.from(key.bytes) : null;
    this.announce({ type: 'stream', database: key.database, key: named });
  }

  putOrRemove(key: Key, collection: Collection, deadlineMs: number | null): void {
    if (collection.size > 0) this.put(key, collection, deadlineMs);
    else if (this.remove(key)) this.notify('g', 'del', key);
  }

  transfer(kind: 'move' | 'copy', from: Key, to: Key): void {
    const { value, deadlineMs } = present(this.find(from), 'the command has found the key');
    const changes = this.#recorder();
    changes?.keys(CHANGE[kind], from, to);
    // The inverse of the move keeps the value, so it must not be changed in place any more.
    if (value instanceof LargeValue) value.freeze(null);
    this.#changes = null;
    if (kind === 'move') this.remove(from);
    const [stored, announced] = [kind === 'move' ? value : this.copyOf(value), this.announcements.length];
    this.put(to, stored, deadlineMs);
    this.#changes = changes;
    if (changes && kind === 'copy' && stored instanceof Collection) stored.trackEdits(null);
    for (const announcement of this.announcements.slice(announced)) changes?.announce(announcement);
  }

  /** Whether `storeShort` may be used, because nothing needs a changed key as an object. */
  get storesInPlace(): boolean {
    return !this.hashesChanges && this.changedKeys === null && !this.#eviction.isEnabled;
  }

  /** Whether, in addition, changes are recorded and cause no notifications. */
  get takesDirectWrites(): boolean {
    const { onKeyChannels, onEventChannels } = this.#notifiedEvents;
    return this.#changes !== null && this.storesInPlace && !onKeyChannels && !onEventChannels;
  }

  storeShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null): void {
    this.#recorder()?.putShort(key, value, start, end, deadlineMs);
    this.#undo?.addShort(key);
    this.#dataBytes += this.databaseAt(key.database).storeShort(key, value, start, end, deadlineMs, this.#revision);
    if (deadlineMs !== null) this.#expect(deadlineMs);
    if (this.#shard) this.slotWrites.add(slotAt(key.position));
    this.hasChanged = true;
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
    const place = this.databaseAt(key.database).records.find(key.position, key.bytes);
    const before = place ? entryAt(place) : undefined;
    this.#recorder()?.put(key, before, value, deadlineMs);
    // If this operation has stored the collection, the inverse of that already restores the key.
    const hasInverse = before?.revision === this.#revision && before.type !== 'string' && value instanceof Collection;
    if (!hasInverse)
      this.#addInverse(key, place, before, value instanceof LargeValue ? value.inverseTo(before) : before?.outside);
    const stored = this.#write(key, before, value, deadlineMs, this.#revision);
    if (before?.outside instanceof LargeValue) before.outside.onReplacedBy(stored);
    this.#changed(before ? REPLACED : ADDED, key, stored, deadlineMs);
    if (this.#eviction.isEnabled) {
      if (!before) this.usage?.created(key, this.#timeMs);
      this.onStored(key, deadlineMs !== null);
    }
    return before !== undefined;
  }

  #addInverse(key: Key, place: RecordLocation | null, before: Entry | undefined, value: EarlierValue = null): void {
    this.#undo?.addRecord(key, place, value);
    // Older values were in memory anyway, and deleting them must work when the memory is full.
    if (value instanceof LargeValue && before?.revision === this.#revision) this.#undo?.countKept(value.length);
  }

  /** Writes a record in place of `before`, and updates the deadlines and the accounted bytes. Returns the stored value. */
  #write(key: Key, before: Entry | undefined, value: Value, deadlineMs: number | null, revision: number): Buffer | ExternalValue {
    const stored = storedForm(value);
    if (before) this.#forget(key, before, deadlineMs);
    this.#listHash(key, before, value instanceof Collection ? value.firstDeadlineMs : null);
    if (stored instanceof Collection) stored.onStored(this.#editor);
    else if (stored instanceof LargeValue) stored.forgetPatches();
    this.#remember(key, stored.length, deadlineMs, before?.deadlineMs);
    const length = buildEntry(key.bytes, value instanceof Collection ? value.type : 'string', stored, deadlineMs, revision);
    this.databaseAt(key.database).records.set(key.position, key.bytes, length, Buffer.isBuffer(stored) ? null : stored);
    return stored;
  }

  /** Adds an entry to the accounted bytes, and adds its deadline unless the previous one was the same. */
  #remember(key: Key, length: number, deadlineMs: number | null, previousDeadlineMs?: number | null): void {
    this.#account(key, entryBytes(key.bytes.length, length, deadlineMs !== null), deadlineMs !== null);
    if (deadlineMs === null) return;
    if (deadlineMs !== previousDeadlineMs) this.databaseAt(key.database).deadlines.add(deadlineMs, key.bytes);
    this.#expect(deadlineMs);
  }

  /** Call this before a key's record changes. @param deadlineMs the earliest one of its fields afterwards */
  #listHash(key: Key, before: Entry | undefined, deadlineMs: number | null): void {
    const beforeMs = before?.fieldDeadlineMs ?? null;
    if (beforeMs === deadlineMs) return;
    this.#dataBytes += this.databaseAt(key.database).listHash(key, beforeMs, deadlineMs);
    if (deadlineMs !== null) this.#expect(deadlineMs);
    if (deadlineMs !== null && deadlineMs <= this.#timeMs) this.#nextDeadlineMs = null;
  }

  #expect(deadlineMs: number): void {
    if (deadlineMs <= this.#timeMs) this.#mayContainExpired = true;
    else if (this.#nextDeadlineMs !== null && deadlineMs < this.#nextDeadlineMs) this.#nextDeadlineMs = deadlineMs;
  }

  /** The opposite of `#remember`. */
  #forget(key: Key, { length, deadlineMs }: Entry, nextDeadlineMs: number | null): void {
    this.#account(key, -entryBytes(key.bytes.length, length, deadlineMs !== null), deadlineMs !== null);
    if (deadlineMs !== null && deadlineMs !== nextDeadlineMs)
      this.databaseAt(key.database).deadlines.remove(deadlineMs, key.bytes);
  }

  #account(key: Key, bytes: number, hasDeadline: boolean): void {
    this.#dataBytes += bytes;
    this.databaseAt(key.database).account(key, bytes, hasDeadline);
  }

  /** The memory that the open entry needs until its commit: its changes and their inverses. */
  get recordedBytes(): number {
    return (this.#undo?.memoryBytes ?? 0) + (this.#changes?.out.length ?? 0);
  }

  /** Undoes a change of a key. @param records has its earlier record at `start`; null if it had none */
  revertRecord(key: Key, records: Buffer | null, start: number, value: EarlierValue): void {
    const tree = this.databaseAt(key.database).records;
    const current = this.held(key);
    const outside = typeof value === 'function' ? value(current?.outside ?? null, this.#owner) : value;
    if (current) this.#forget(key, current, null);
    if (!records) {
      this.#listHash(key, current, null);
      tree.delete(key.position, key.bytes);
      return;
    }
    const earlier = new Entry(records, start, key.position, outside);
    this.#listHash(key, current, earlier.fieldDeadlineMs);
    this.#remember(key, earlier.length, earlier.deadlineMs);
    tree.set(key.position, key.bytes, earlier.copyToScratch(key.bytes), outside);
  }

  remove(key: Key): boolean {
    const before = this.discard(key);
    if (before) this.#waiters.keyChanged(key, null);
    return before !== undefined && !this.isExpired(before);
  }

  /** Removes a key without telling any client. Returns what is left of its entry: the length and the deadline. */
  discard(key: Key, kind: number = CHANGE.remove): Entry | undefined {
    const { records, tombstones, number } = this.databaseAt(key.database);
    const place = records.find(key.position, key.bytes);
    if (!place) return undefined;
    const before = entryAt(place);
    this.#recorder()?.keys(kind, key);
    if (this.#undo) {
      const inverse = tombstones.inverseOfAdd(key.position);
      this.#addInverse(key, place, before, before.outside);
      if (inverse) this.#undo.add((keyspace) => inverse(keyspace.databaseAt(number)));
      else this.#undo.addTombstone(key);
    }
    this.#forget(key, before, null);
    this.#listHash(key, before, null);
    records.delete(key.position, key.bytes);
    tombstones.add(key.position, this.#revision);
    this.#changed(REMOVED, key, NO_BYTES, null);
    if (kind === CHANGE.evict) this.evictedKeys += 1;
    else this.#usage?.forget(key);
    return before;
  }

  /** As in Redis, watched keys that don't exist don't count as changed. If there are too many keys for tombstones, all keys do. */
  removeAll(number: number): void {
    const database = this.databaseAt(number);
    const { records } = database;
    this.#recorder()?.record(CHANGE.flush, number);
    // The keys that another shard has sent so far are deleted, too, so it has to start over.
    if (this.#shard?.incoming && database.keysIn(this.#shard.incoming.slots) > 0)
      this.#shard = this.#shard.with({ incoming: null });
    const emptied = new Database(number);
    const tombstones = (emptied.tombstones = database.tombstones.clone());
    if (records.size > FLUSH_TOMBSTONES_MAX) tombstones.raiseFloor(this.#revision);
    else for (const { page, at } of records.recordsFrom(0)) tombstones.add(page.sortKeyAt(at), this.#revision);
    this.#replace(emptied);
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
    for (const database of [this.databaseAt(first).clone(second), this.databaseAt(second).clone(first)]) {
      database.tombstones.raiseFloor(this.#revision);
      this.#replace(database);
    }
    // The inverse keeps the old databases, which share their values with the new ones.
    [this.#owner, this.#editor] = [{}, {}];
    if (this.hashesChanges) this.hash.add(SWAPPED + 8 * (first + DATABASES_MIN * second));
  }

  /** From now on, every key that doesn't exist counts as changed (rule S14). */
  touchMissing(): void {
    this.#recorder()?.record(CHANGE.touchMissing);
    for (const { number, tombstones } of this.databases) {
      const before = tombstones.clone();
      this.#undo?.add((keyspace) => void (keyspace.databaseAt(number).tombstones = before.clone()));
      tombstones.raiseFloor(this.#revision);
    }
  }

  #replace(database: Database): void {
    const before = this.databaseAt(database.number);
    this.#undo?.add((keyspace) => keyspace.#install(before.clone()));
    this.#install(database);
    this.changedKeys?.addAll();
  }

  #install(database: Database): void {
    this.#dataBytes += database.dataBytes - this.databaseAt(database.number).dataBytes;
    this.#databases[database.number] = database;
  }

  #awaitedIn(database: number): readonly Key[] {
    this.budget.countElements(this.#waiters.keyCount);
    return this.#waiters.keysIn(database);
  }

  addWaiter(waiter: Waiter): void {
    this.#changes?.putWaiter(waiter);
    this.#undo?.add((keyspace) => keyspace.#waiters.remove(waiter));
    this.#waiters.add(waiter);
  }

  removeWaiter({ id }: Waiter): void {
    const waiter = this.#waiters.get(id);
    if (!waiter) return;
    this.#changes?.removeWaiter(id);
    this.#undo?.add((keyspace) => keyspace.#waiters.putBack(waiter));
    this.#waiters.remove(waiter);
  }

  /** Other clients must not see changes of the spaces before they are committed, so the leader keeps a clone without them. */
  spacesForChange(): Spaces {
    if (this.#undo && !this.spacesBefore) {
      const before = (this.spacesBefore = this.spaces.clone());
      this.#undo.add((keyspace) => void (keyspace.spaces = before.clone()));
      this.spaces.changes = this.#changes;
    }
    return this.spaces;
  }

  /** Call this for each row that is added, or removed (with null). */
  noteRow(space: SpaceName, table: string, key: Buffer, value: Buffer | null): void {
    if (!this.#primarySite || this.#primarySite.isCopying || !this.catalog.spaces[space].watchedTables?.has(table)) return;
    // An earlier entry may still refer to the empty list.
    if (this.watchedRows.length === 0) this.watchedRows = [];
    this.watchedRows.push({ table, key: key.toString(), value: value?.toString() ?? null });
  }

  /** The counts only guide rebalancing, so they are never undone. */
  setSlotWrites(first: number, counts: readonly number[]): void {
    this.#changes?.record(CHANGE.slotWrites, first, counts.length, ...counts);
    this.slotWrites.counts.set(counts, first);
  }

  announce(announcement: Announcement): void {
    this.#changes?.announce(announcement);
    this.announcements.push(announcement);
  }

  notify(eventClass: EventClass, event: string, key: Key): void {
    if (!this.#notifiedEvents.includes(eventClass) || this.#shard?.serves(slotAt(key.position)) === false) return;
    if (this.budget.spendAnnouncedBytes(key.bytes.length))
      this.announce({ type: 'event', database: key.database, event, key: Buffer.from(key.bytes) });
  }

  /** Removes up to `countMax` expired keys from each database, the earliest deadline first, and as many fields. */
  removeExpired(countMax: number): void {
    this.#mayContainExpired = false;
    for (const { number, deadlines, fieldDeadlines } of this.#databases) {
      if (deadlines.size + fieldDeadlines.size === 0) continue;
      const due = deadlines.expiredAt(this.#timeMs, countMax);
      for (const key of due) this.#expire(new Key(key, number));
      const hasMoreFields = fieldDeadlines.size > 0 && removeExpiredFieldsIn(this, number, countMax);
      this.#mayContainExpired ||= due.length === countMax || hasMoreFields;
    }
  }

  #expire(key: Key): void {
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

  /** Removes the expired keys among a command's arguments, so that they count as changed before the command runs (rule S14). */
  removeExpiredAmong(keys: readonly Key[]): void {
    if (!this.#mayContainExpired) return;
    for (const key of keys) {
      const entry = this.held(key);
      if ((entry?.deadlineMs ?? Infinity) <= this.#timeMs) this.#expire(key);
      else if ((entry?.fieldDeadlineMs ?? Infinity) <= this.#timeMs) removeExpiredFields(this, key, EXPIRIES_PER_ENTRY_MAX);
    }
  }

  #changed(kind: number, { database, position, bytes }: Key, value: Buffer | ExternalValue, deadlineMs: number | null): void {
    this.changedKeys?.add(bytes);
    if (this.#shard) this.slotWrites.add(slotAt(position));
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
    this.removeExpired(Infinity);
    this.databaseAt(0).tombstones.raiseFloor(0);
    [this.#revision, this.hash] = [0, new StateHash()];
  }

  /** Begins a copy of another site's state. It is never undone. */
  clear(): void {
    for (const { number } of this.databases) this.removeAll(number);
    [this.spaces, this.#scripts, this.#waiters, this.#shard] = [new Spaces(), new Scripts(), new Waiters(), null];
  }

  /** Ends such a copy. The next entry of the other site continues from here. */
  resume(timeMs: number, link: ChainLink, hash: StateHash): void {
    [this.#timeMs, this.link, this.hash] = [timeMs, link, hash];
    [this.#nextDeadlineMs, this.#mayContainExpired] = [null, true];
  }

  /** Creates an empty keyspace; `restoreEntry` then adds the keys. */
  static restore(catalog: Catalog, at: KeyspacePoint): Keyspace {
    const restored = new Keyspace(catalog);
    [restored.#timeMs, restored.index, restored.#revision, restored.hash] = [at.timeMs, at.index, at.revision, at.hash];
    // Snapshots don't store this flag. The next entry corrects it.
    restored.#mayContainExpired = true;
    return restored;
  }

  /** Prepares for the keys of another shard during a restore. None may be newer than the keyspace. */
  catchUpWith({ nowMs, revision, featureLevel }: Keyspace): void {
    this.#timeMs = Math.max(this.#timeMs, nowMs);
    this.#revision = Math.max(this.#revision, revision);
    this.#featureLevel = Math.max(this.#featureLevel, featureLevel);
  }

  /** Replaces all keys with those of another keyspace during a restore, in constant time. That one has none afterwards. */
  takeKeysOf(other: Keyspace): void {
    this.#databases = other.#databases;
    this.#dataBytes = other.#dataBytes;
    this.#mayContainExpired = true;
    this.#nextDeadlineMs = null;
    other.#databases = [new Database(0)];
    other.#dataBytes = 0;
  }

  /** Adds a key during a restore, without counting as a change. */
  restoreEntry(key: Key, value: Value, deadlineMs: number | null, revision: number): void {
    assert(this.held(key) === undefined, 'a snapshot has each key once');
    this.#write(key, undefined, value, deadlineMs, revision);
  }

  /** Like `restoreEntry`, for a valid record that contains its value. */
  restoreRecord(key: Key, bytes: Buffer, start: number, length: number): void {
    this.#dataBytes += this.databaseAt(key.database).restoreRecord(key, bytes, start, length);
  }

  /** The same for records whose keys follow all others of the database. */
  restoreRun(database: number, run: RecordRun): void {
    this.#dataBytes += this.databaseAt(database).restoreRun(run);
  }
}
