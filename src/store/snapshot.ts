/**
 * Encodes the keyspace for snapshots: the format version, the global fields, then each database: its tombstones, and the record
 * of every key ordered by position, then the spaces if they have rows. Equal states have equal bytes. A snapshot contains everything that affects later replies.
 * Checksums are part of the file or frame around it.
 */
import { present } from '../base/assert.ts';
import { BufferView, ByteReader, ByteWriter, MalformedBytesError } from '../base/bytes.ts';
import { primarySiteFrom } from '../base/primary-site.ts';
import { rangeAround } from '../base/slots.ts';
import type { SlotRange } from '../base/slots.ts';
import { Chunks, LENGTH_BYTES } from './chunks.ts';
import type { Collection, CollectionType } from './collection.ts';
import { collectionOf } from './collections.ts';
import type { Database } from './database.ts';
import { DATABASES_MAX } from '../base/databases.ts';
import { ElementTree } from './element-tree.ts';
import { Entry, isEntry, trailingDataOf } from './entry.ts';
import { EvictionSettings } from './eviction/settings.ts';
import { Key, positionIn, slotAt } from './key.ts';
import { Keyspace } from './keyspace.ts';
import { COMPACT_VALUE_BYTES_MAX, TOMBSTONES_PER_GENERATION_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { PAGE_BYTES, SORT_KEYS } from './page.ts';
import type { Page } from './page.ts';
import { copyBytes, partsOf, LONG_RECORD_BYTES_MAX, RECORD_HEADER_BYTES_MAX } from './record.ts';
import { RecordRun } from './record-run.ts';
import { SPACES_MARK, tableChunks, TableReader } from './spaces/table-snapshot.ts';
import { StateHash } from './state-hash.ts';
import { Tombstones } from './tombstones.ts';
import type { Tombstone } from './tombstones.ts';
import { LargeValue, valueOf } from './value.ts';
import type { ExternalValue } from './value.ts';
import type { Catalog } from './catalog.ts';
import { decodeBatch, encodeBatch } from './batch-codec.ts';
import { NotifiedEvents } from './notifications.ts';
import { SCRIPT_KINDS } from './scripts.ts';
import { ShardState } from './shard/shard-state.ts';
import { SlotWrites } from './shard/slot-writes.ts';
import { BLOCK_BYTES } from './blocks/shelves.ts';

export const STATE_FORMAT_VERSION = 3;
/** From feature level 2 on. The settings are followed by the link to the last entry of changes, and the parts of an unfinished one. */
const FORMAT_WITH_CHANGES = 4;

const HEADER_BYTES = 1 + 8 + 8 + 8 + 4 + 4 + 4 + 1;
const DATABASE_BYTES = 1 + 8 + 4 + 4 + 8;
const LINK_BYTES = 8 + 8 + 4;
const TOMBSTONE_BYTES = 8 + 8;
/** The order of an element, in front of its record. */
const ORDER_BYTES = 8;
/** Zero padding at the end, so that a reader can always look ahead by the longest record header. */
const END_BYTES = RECORD_HEADER_BYTES_MAX;
/** Longer items are decoded in a buffer of their own. */
const REUSED_BYTES_MAX = 4 * 1024 * 1024;

/**
 * @param keyspace a clone, which is empty afterwards
 * @param slots leaves out the keys of all other slots
 */
export function* keyspaceChunks(
  keyspace: Keyspace,
  isReusing: boolean,
  slots?: readonly SlotRange[],
): Generator<Buffer, void, undefined> {
  const { hash, databases, featureLevel, link, parts } = keyspace;
  const tables = keyspace.spaces.stored();
  const sections = databases.length + (tables.length > 0 ? 1 : 0);
  const chunks = new Chunks(isReusing);
  const writer = new ByteWriter(HEADER_BYTES).uint8(featureLevel > 1 ? FORMAT_WITH_CHANGES : STATE_FORMAT_VERSION);
  writer.uint53(keyspace.nowMs).uint53(keyspace.index).uint53(keyspace.revision).uint32(featureLevel);
  chunks.add(writer.uint32(hash.first).uint32(hash.second).uint8(sections).view());
  chunks.addWithLength(encodeSettings(keyspace));
  if (featureLevel > 1) {
    chunks.add(new ByteWriter(LINK_BYTES).uint53(link.term).uint53(link.count).uint32(parts.length).view());
    for (const part of parts) chunks.addWithLength(part);
  }
  for (const database of databases) yield* databaseChunks(database, chunks, slots);
  if (tables.length > 0) yield* tableChunks(tables, chunks);
  chunks.add(Buffer.alloc(END_BYTES));
  yield* chunks.takeAll();
}

/**
 * Drops each page and value once it is written. Otherwise, a member that overwrites its keys during a snapshot would need twice the
 * memory (rule S17).
 */
function* databaseChunks(database: Database, chunks: Chunks, slots?: readonly SlotRange[]): Generator<Buffer, void, undefined> {
  const { number, tombstones } = database;
  const keys = slots ? database.keysIn(slots) : database.records.size;
  const wanted = keys === database.records.size ? undefined : slots;
  const writer = new ByteWriter(DATABASE_BYTES).uint8(number).uint53(tombstones.floor);
  chunks.add(writer.uint32(tombstones.youngCount).uint32(tombstones.oldCount).uint53(keys).view());
  for (const generation of [tombstones.young(), tombstones.old()]) {
    for (const { position, revision } of generation) {
      chunks.addUint53(position);
      chunks.addUint53(revision);
      if (chunks.hasFull) yield* chunks.takeFull();
    }
  }
  const nextPage = database.records.takePages();
  for (
    let records = addFirstRecords(nextPage(), chunks, wanted);
    records;
    records = addFirstRecords(nextPage(), chunks, wanted)
  ) {
    for (let record = records.pop(); record; record = records.pop()) {
      chunks.add(record.bytes);
      if (record.outside instanceof LargeValue) yield* valueChunks(record.outside, chunks);
      else if (record.outside) yield* collectionChunks(record.outside, chunks);
      // Checked first, because `yield*` would create an iterator for each record.
      if (chunks.hasFull) yield* chunks.takeFull();
    }
    if (chunks.hasFull) yield* chunks.takeFull();
  }
}

interface RemainingRecord {
  readonly bytes: Buffer;
  readonly outside: ExternalValue | null;
}

/** Adds the page's records up to the first value that is stored outside. Returns the others, the last one first; null without a page. */
function addFirstRecords(page: Page | null, chunks: Chunks, slots: readonly SlotRange[] | undefined): RemainingRecord[] | null {
  if (!page) return null;
  let at = 0;
  const isWanted = (index: number): boolean => !slots || rangeAround(slots, slotAt(page.sortKeyAt(index))) !== null;
  // Records that are next to each other are copied at once. Chunks still end between the same records on every member.
  let [from, to] = [0, 0];
  for (; at < page.count && !page.externalAt(at); at += 1) {
    if (!isWanted(at)) continue;
    const start = page.startAt(at);
    const end = start + page.lengthAt(at);
    if (start !== to || end - from > chunks.room) {
      chunks.add(page.bytes, from, to - from);
      from = start;
    }
    to = end;
  }
  chunks.add(page.bytes, from, to - from);
  const remaining = Array.from({ length: page.count - at }, (_, fromEnd) => page.count - 1 - fromEnd);
  return remaining.filter(isWanted).map((index) => {
    const start = page.startAt(index);
    return { bytes: page.bytes.subarray(start, start + page.lengthAt(index)), outside: page.externalAt(index) };
  });
}

/** The collection's header, its number of trees, and each tree: its size and its elements. */
function* collectionChunks({ header, trees }: Collection, chunks: Chunks): Generator<Buffer, void, undefined> {
  chunks.addWithLength(header);
  chunks.addUint32(trees.length);
  for (const tree of trees) {
    chunks.addUint32(tree.size);
    for (const { page } of tree.pages()) {
      for (let at = 0; at < page.count;) {
        at = addElements(page, at, chunks);
        const outside = page.externalAt(at - 1);
        if (outside instanceof LargeValue) yield* valueChunks(outside, chunks);
        if (chunks.hasFull) yield* chunks.takeFull();
      }
    }
  }
}

/** Adds at least one element, until the page ends, a chunk is full, or a long value has to follow. Returns the index of the next one. */
function addElements(page: Page, from: number, chunks: Chunks): number {
  let at = from;
  do {
    chunks.addUint53(page.sortKeyAt(at));
    chunks.add(page.bytes, page.startAt(at), page.lengthAt(at));
    at += 1;
  } while (at < page.count && !chunks.hasFull && !page.externalAt(at - 1));
  return at;
}

function* valueChunks(value: LargeValue, chunks: Chunks): Generator<Buffer, void, undefined> {
  chunks.addUint32(value.length);
  if (value.length <= BLOCK_BYTES) chunks.add(value.peek());
  else
    for (const piece of value.pieces()) {
      chunks.add(piece);
      if (chunks.hasFull) yield* chunks.takeFull();
    }
}

/** A database whose tombstones and keys are being read. */
interface OpenDatabase {
  readonly number: number;
  readonly floor: number;
  readonly youngCount: number;
  readonly oldCount: number;
  readonly keys: number;
  readonly young: Tombstone[];
  readonly old: Tombstone[];
  keysRead: number;
  /** -1 before the first key. */
  lastPosition: number;
}

/** A collection whose elements are being read. */
interface OpenCollection {
  readonly entry: Entry;
  readonly header: Buffer;
  readonly treeCount: number;
  readonly trees: ElementTree[];
  /** Elements of the last tree that are still to be read. */
  left: number;
}

/**
 * Decodes a snapshot from chunks of any length. It buffers a chunk until an item is complete, and reads no byte more than a few
 * times.
 */
export class KeyspaceReader {
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** V8 starts a full collection after every 64 MiB of new buffers, so chunks are decoded in this one. Keep no view of it. */
  #reused: Buffer = Buffer.alloc(0);
  /** Nothing can be decoded before this many bytes have arrived. */
  #neededBytes = 1;
  /** Where the bytes that are being decoded are, for views of them. */
  #memory: { readonly buffer: ArrayBufferLike; readonly at: number } = { buffer: new ArrayBuffer(0), at: 0 };
  /** A copy of the last key, because the next chunk overwrites its bytes. */
  #lastKey: Buffer = Buffer.alloc(0);
  #lastKeyLength = 0;
  readonly #run = new RecordRun();
  readonly #catalog: Catalog;
  #keyspace: Keyspace | null = null;
  /** Null before the link was read. */
  #partsLeft: number | null = 0;
  #databasesLeft = 0;
  #isComplete = false;
  #database: OpenDatabase | null = null;
  #collection: OpenCollection | null = null;
  #tables: TableReader | null = null;

  readonly #isMerging: boolean;
  #isFurther = false;

  /** @param isMerging further snapshots may follow the first one, and add their keys to it. They must have no spaces */
  constructor(catalog: Catalog, isMerging = false) {
    this.#isMerging = isMerging;
    this.#catalog = catalog;
  }

  /** A reader for further snapshots, whose keys it adds to this keyspace. */
  static addingTo(keyspace: Keyspace): KeyspaceReader {
    const reader = new KeyspaceReader(keyspace.catalog, true);
    reader.#keyspace = keyspace;
    reader.#isComplete = true;
    return reader;
  }

  /** A reader for a snapshot that a log follows. If its pages were full, the first change of each one would need two new ones. */
  static leavingRoom(catalog: Catalog): KeyspaceReader {
    const reader = new KeyspaceReader(catalog);
    reader.#run.spareBytes = PAGE_BYTES / 8;
    return reader;
  }

  /** Of the keys and rows that are complete. */
  get dataBytes(): number {
    return this.#keyspace?.dataBytes ?? 0;
  }

  /** @throws MalformedBytesError */
  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#waitingBytes += chunk.length;
    if (this.#waitingBytes < this.#neededBytes) {
      // The caller may reuse its buffer.
      this.#waiting.push(Buffer.from(chunk));
      return;
    }
    const bytes = this.#joined([...this.#waiting, chunk]);
    this.#memory = { buffer: bytes.buffer, at: bytes.byteOffset };
    const reader = new ByteReader(bytes);
    while (reader.remaining > 0 && this.#readItem(reader, bytes));
    this.#waiting = reader.remaining > 0 ? [bytes.subarray(reader.offset)] : [];
    this.#waitingBytes = reader.remaining;
    if (reader.remaining === 0) this.#neededBytes = 1;
  }

  /** Only the first piece may be a part of the previous result, which this overwrites. */
  #joined(pieces: readonly Uint8Array[]): Buffer {
    if (this.#waitingBytes > REUSED_BYTES_MAX) return Buffer.concat(pieces);
    if (this.#waitingBytes > this.#reused.length) this.#reused = Buffer.allocUnsafeSlow(2 * this.#waitingBytes);
    let length = 0;
    for (const piece of pieces) {
      this.#reused.set(piece, length);
      length += piece.length;
    }
    return this.#reused.subarray(0, length);
  }

  /** @throws MalformedBytesError if the snapshot is incomplete */
  finish(): Keyspace {
    const keyspace = this.#keyspace;
    if (!keyspace || this.#waitingBytes > 0 || !this.#isComplete) throw new MalformedBytesError('unexpected end of the data');
    return keyspace;
  }

  /** False if the item is not complete yet. */
  #readItem(reader: ByteReader, bytes: Buffer): boolean {
    const keyspace = this.#keyspace;
    if (!keyspace || (this.#isComplete && this.#isMerging)) return this.#readHeader(reader, bytes);
    if (this.#partsLeft !== 0) return this.#readLinkOrPart(reader, bytes, keyspace);
    const database = this.#database;
    if (!database && this.#databasesLeft === 1 && bytes[reader.offset] === SPACES_MARK)
      this.#tables ??= new TableReader(keyspace.spaces);
    if (this.#tables) return this.#readTables(reader, bytes, this.#tables);
    if (!database) return this.#readDatabase(reader);
    if (this.#collection) return this.#readElement(reader, bytes, this.#collection, keyspace, database);
    if (database.young.length < database.youngCount) return this.#readTombstone(reader, database.young, keyspace, database);
    if (database.old.length < database.oldCount) return this.#readTombstone(reader, database.old, keyspace, database);
    return this.#readRun(reader, bytes, keyspace, database) || this.#readEntry(reader, bytes, keyspace, database);
  }

  #has(reader: ByteReader, needed: number): boolean {
    this.#neededBytes = needed;
    return reader.remaining >= needed;
  }

  /** Whether the length-prefixed bytes at `offset`, relative to the reader, are complete. */
  #hasWithLength(reader: ByteReader, bytes: Buffer, offset: number, lengthMax: number): boolean {
    if (!this.#has(reader, offset + LENGTH_BYTES)) return false;
    const length = bytes.readUInt32LE(reader.offset + offset);
    if (length > lengthMax) throw new MalformedBytesError(`invalid length ${length} in the data (at most ${lengthMax})`);
    return this.#has(reader, offset + LENGTH_BYTES + length);
  }

  #readHeader(reader: ByteReader, bytes: Buffer): boolean {
    const version = bytes[reader.offset] ?? 0;
    if (version !== STATE_FORMAT_VERSION && version !== FORMAT_WITH_CHANGES)
      throw new MalformedBytesError(`unsupported data format ${version}`);
    if (!this.#hasWithLength(reader, bytes, HEADER_BYTES, Infinity)) return false;
    reader.uint8();
    const [timeMs, index, revision] = [reader.uint53(), reader.uint53(), reader.uint53()];
    const featureLevel = reader.uint32();
    const hash = new StateHash(reader.uint32(), reader.uint32());
    this.#databasesLeft = reader.uint8();
    const keyspace = Keyspace.restore(this.#catalog, { timeMs, index, revision, hash });
    keyspace.featureLevel = featureLevel;
    decodeSettings(Buffer.from(reader.bytes()), keyspace);
    [this.#isFurther, this.#isComplete] = [this.#keyspace !== null, false];
    this.#keyspace?.catchUpWith(keyspace);
    this.#keyspace ??= keyspace;
    if (version === FORMAT_WITH_CHANGES) this.#partsLeft = null;
    return true;
  }

  #readLinkOrPart(reader: ByteReader, bytes: Buffer, keyspace: Keyspace): boolean {
    if (this.#partsLeft === null) {
      if (!this.#has(reader, LINK_BYTES)) return false;
      keyspace.link = { term: reader.uint53(), count: reader.uint53() };
      this.#partsLeft = reader.uint32();
    } else {
      if (!this.#hasWithLength(reader, bytes, 0, VALUE_BYTES_MAX)) return false;
      keyspace.parts.push(Buffer.from(reader.bytes()));
      this.#partsLeft -= 1;
    }
    return true;
  }

  #readDatabase(reader: ByteReader): boolean {
    if (this.#isComplete) throw new MalformedBytesError('bytes follow a state');
    if (this.#databasesLeft === 0) return this.#readEnd(reader);
    if (!this.#has(reader, DATABASE_BYTES)) return false;
    const [number, floor] = [reader.uint8(), reader.uint53()];
    const [youngCount, oldCount, keys] = [reader.uint32(), reader.uint32(), reader.uint53()];
    if (number >= DATABASES_MAX) throw new MalformedBytesError(`the data contains an invalid database number ${number}`);
    if (Math.max(youngCount, oldCount) > TOMBSTONES_PER_GENERATION_MAX)
      throw new MalformedBytesError('the data contains too many tombstones');
    this.#databasesLeft -= 1;
    this.#database = { number, floor, youngCount, oldCount, keys, young: [], old: [], keysRead: 0, lastPosition: -1 };
    this.#continue(this.#keyspace, this.#database);
    return true;
  }

  #readTables(reader: ByteReader, bytes: Buffer, tables: TableReader): boolean {
    if (!tables.readItem(reader, bytes, (needed) => this.#has(reader, needed))) return false;
    if (tables.isComplete) [this.#tables, this.#databasesLeft] = [null, 0];
    return true;
  }

  #readEnd(reader: ByteReader): boolean {
    if (!this.#has(reader, END_BYTES)) return false;
    if (reader.raw(END_BYTES).some((byte) => byte !== 0))
      throw new MalformedBytesError('the data contains more keys than announced');
    this.#isComplete = true;
    return true;
  }

  #readTombstone(reader: ByteReader, tombstones: Tombstone[], keyspace: Keyspace, database: OpenDatabase): boolean {
    if (!this.#has(reader, TOMBSTONE_BYTES)) return false;
    const position = reader.uint53();
    if (position >= SORT_KEYS) throw new MalformedBytesError('a position in the data is out of range');
    tombstones.push({ position, revision: reader.uint53() });
    this.#continue(keyspace, database);
    return true;
  }

  /** Called after each item. Moves on to the keys after the last tombstone, and closes the database after the last key. */
  #continue(keyspace: Keyspace | null, database: OpenDatabase): void {
    const { number, floor, young, old, youngCount, oldCount } = database;
    if (!keyspace || young.length < youngCount || old.length < oldCount) return;
    if (database.keysRead === 0) keyspace.databaseAt(number).tombstones = Tombstones.restore(floor, young, old);
    if (database.keysRead === database.keys) this.#database = null;
  }

  /** Reads records that contain their values, without looking each one up. It leaves all that is unusual or invalid to `#readEntry`. */
  #readRun(reader: ByteReader, bytes: Buffer, keyspace: Keyspace, database: OpenDatabase): boolean {
    const run = this.#run;
    const countMax = database.keys - database.keysRead;
    // Earlier keys are from another snapshot.
    if (keyspace.databaseAt(database.number).records.size !== database.keysRead) return false;
    let { lastPosition } = database;
    let start = reader.offset;
    run.begin(bytes, start);
    while (!run.isFull && run.count < countMax && start + RECORD_HEADER_BYTES_MAX <= bytes.length) {
      if (trailingDataOf(bytes, start) !== 'nothing') break;
      const { keyStart, payloadStart, end } = partsOf(bytes, start);
      if (end > bytes.length || !isEntry(bytes, start)) break;
      const position = positionIn(bytes, keyStart, payloadStart);
      if (position <= lastPosition) break;
      run.add(position, end);
      lastPosition = position;
      start = end;
    }
    if (run.count === 0) return false;
    keyspace.restoreRun(database.number, run);
    const { keyStart, payloadStart } = partsOf(bytes, run.startAt(run.count - 1));
    this.#noteLastKey(database, lastPosition, bytes.subarray(keyStart, payloadStart));
    database.keysRead += run.count;
    reader.skip(start - reader.offset);
    this.#continue(keyspace, database);
    return true;
  }

  #readEntry(reader: ByteReader, bytes: Buffer, keyspace: Keyspace, database: OpenDatabase): boolean {
    const length = this.#recordLength(reader, bytes, 0);
    if (length === null) return false;
    const start = reader.offset;
    if (!isEntry(bytes, start)) throw new MalformedBytesError('the data contains an unsupported record');
    const outside = trailingDataOf(bytes, start);
    if (outside === 'trees') return this.#beginCollection(reader, bytes, length);
    if (outside === 'nothing') {
      // Copies the record as it is, which saves decoding and encoding it, and copies of its key and value.
      const { keyStart, payloadStart } = partsOf(bytes, start);
      const key = new Key(
        new BufferView(this.#memory.buffer, this.#memory.at + keyStart, payloadStart - keyStart),
        database.number,
      );
      this.#countKey(key, database);
      keyspace.restoreRecord(key, bytes, start, length);
      reader.skip(length);
      this.#continue(keyspace, database);
      return true;
    }
    if (!this.#hasWithLength(reader, bytes, length, VALUE_BYTES_MAX)) return false;
    reader.raw(length);
    const large = valueOf(reader.bytes(), keyspace.owner);
    if (Buffer.isBuffer(large)) throw new MalformedBytesError('the data contains a short value outside its record');
    const entry = new Entry(bytes, start, 0, large);
    this.#restore(entry, entry.value, keyspace, database);
    return true;
  }

  /** The length of the record at `offset`, relative to the reader; null if it isn't complete. */
  #recordLength(reader: ByteReader, bytes: Buffer, offset: number): number | null {
    if (!this.#has(reader, offset + RECORD_HEADER_BYTES_MAX)) return null;
    const start = reader.offset + offset;
    const length = partsOf(bytes, start).end - start;
    if (length > LONG_RECORD_BYTES_MAX) throw new MalformedBytesError('a record in the data is too long');
    return this.#has(reader, offset + length) ? length : null;
  }

  #beginCollection(reader: ByteReader, bytes: Buffer, length: number): boolean {
    if (!this.#hasWithLength(reader, bytes, length, Infinity)) return false;
    const headerLength = bytes.readUInt32LE(reader.offset + length);
    if (!this.#has(reader, length + LENGTH_BYTES + headerLength + LENGTH_BYTES)) return false;
    const entry = new Entry(Buffer.from(reader.raw(length)), 0, 0, null);
    this.#collection = { entry, header: Buffer.from(reader.bytes()), treeCount: reader.uint32(), trees: [], left: 0 };
    return true;
  }

  #readElement(
    reader: ByteReader,
    bytes: Buffer,
    collection: OpenCollection,
    keyspace: Keyspace,
    database: OpenDatabase,
  ): boolean {
    const { entry, header, trees, treeCount } = collection;
    if (collection.left === 0) {
      if (!this.#has(reader, LENGTH_BYTES)) return false;
      trees.push(new ElementTree());
      collection.left = reader.uint32();
    } else {
      const length = this.#recordLength(reader, bytes, ORDER_BYTES);
      if (length === null) return false;
      const { keyStart, payloadStart, end } = partsOf(bytes, reader.offset + ORDER_BYTES);
      const isOutside = bytes[reader.offset + ORDER_BYTES] !== 0;
      if (isOutside && !this.#hasWithLength(reader, bytes, ORDER_BYTES + length, VALUE_BYTES_MAX)) return false;
      const order = reader.uint53();
      if (order >= SORT_KEYS) throw new MalformedBytesError('an element in the data is out of range');
      reader.raw(length);
      const value = isOutside ? reader.bytes() : bytes.subarray(payloadStart, end);
      if (isOutside && value.length <= COMPACT_VALUE_BYTES_MAX)
        throw new MalformedBytesError('the data contains a short element outside its record');
      const tree = present(trees.at(-1), 'each element belongs to a tree');
      if (entry.type === 'list') tree.insertAt(tree.size, value);
      else tree.set(order, bytes.subarray(keyStart, payloadStart), value);
      collection.left -= 1;
    }
    if (collection.left > 0 || trees.length < treeCount) return true;
    this.#collection = null;
    const type = entry.type as CollectionType;
    const value = collectionOf(type, { packed: null, trees, header });
    if (!value) throw new MalformedBytesError(`the data contains an unsupported ${type}`);
    this.#restore(entry, value, keyspace, database);
    return true;
  }

  #restore(entry: Entry, value: Entry['value'], keyspace: Keyspace, database: OpenDatabase): void {
    const key = new Key(entry.key, database.number);
    this.#countKey(key, database);
    keyspace.restoreEntry(key, value, entry.deadlineMs, entry.revision);
    this.#continue(keyspace, database);
  }

  /** Keys must be in ascending order, so none can occur twice. */
  #countKey(key: Key, database: OpenDatabase): void {
    const { position, bytes } = key;
    const { lastPosition } = database;
    if (position < lastPosition || (position === lastPosition && bytes.compare(this.#lastKey, 0, this.#lastKeyLength) <= 0))
      throw new MalformedBytesError('the keys in the data are out of order');
    if (this.#isFurther && this.#keyspace?.held(key)) throw new MalformedBytesError('two parts of the data have the same key');
    this.#noteLastKey(database, position, bytes);
    database.keysRead += 1;
  }

  #noteLastKey(database: OpenDatabase, position: number, bytes: Buffer): void {
    database.lastPosition = position;
    if (bytes.length > this.#lastKey.length) this.#lastKey = Buffer.allocUnsafeSlow(2 * bytes.length);
    copyBytes(bytes, 0, this.#lastKey, 0, bytes.length);
    this.#lastKeyLength = bytes.length;
  }
}

/** The part of a snapshot that belongs to no database: settings, blocked commands, scripts, function libraries and slots. */
function encodeSettings(keyspace: Keyspace): Buffer {
  const {
    notifiedEvents,
    eviction: { text },
    scripts,
    waiters,
    shard,
    primarySite,
  } = keyspace;
  const waiting = [...waiters.all()];
  const blocked = waiting.map(({ id, command }) => ({ type: 'blocking', waiter: id, command }) as const);
  const eviction = text === EvictionSettings.none.text ? [] : [{ type: 'eviction', text } as const];
  const site = primarySite
    ? [{ type: 'primary-site', text: JSON.stringify(primarySite), payload: Buffer.alloc(0) } as const]
    : [];
  const operations = [{ type: 'notify-events', flags: notifiedEvents.text } as const, ...eviction, ...site, ...blocked];
  const writer = new ByteWriter().bytes(encodeBatch({ timeMs: 0, operations }));
  for (const { deadlineMs } of waiting) writer.uint53(deadlineMs === null ? 0 : deadlineMs + 1);
  const stored = scripts.stored();
  writer.uint32(stored.length);
  for (const { kind, source } of stored) writer.uint8(SCRIPT_KINDS.indexOf(kind)).bytes(source);
  if (shard) keyspace.slotWrites.write(writer.bytes(Buffer.from(shard.toText())));
  return writer.view();
}

function decodeSettings(bytes: Buffer, keyspace: Keyspace): void {
  const reader = new ByteReader(bytes);
  for (const operation of decodeBatch(reader.bytes(), keyspace.catalog).operations) {
    if (operation.type === 'notify-events') {
      keyspace.notifiedEvents = NotifiedEvents.parse(operation.flags) ?? NotifiedEvents.none;
    } else if (operation.type === 'eviction') {
      const settings = keyspace.eviction.with(operation.text);
      if (!settings) throw new MalformedBytesError('a state has unsupported settings for eviction');
      keyspace.eviction = settings;
    } else if (operation.type === 'primary-site') {
      keyspace.primarySite = primarySiteFrom(operation.text);
    } else if (operation.type === 'blocking') {
      const deadline = reader.uint53();
      const waiter = {
        id: operation.waiter,
        command: operation.command.kept(),
        deadlineMs: deadline === 0 ? null : deadline - 1,
      };
      keyspace.waiters.add(waiter);
    }
  }
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const kind = SCRIPT_KINDS[reader.uint8()];
    if (!kind) throw new MalformedBytesError('a state has a script of an unknown kind');
    keyspace.scripts.restore(kind, reader.bytes());
  }
  if (reader.remaining > 0) {
    keyspace.shard = ShardState.fromText(reader.bytes().toString());
    keyspace.slotWrites = SlotWrites.read(reader);
  }
  reader.end();
}
