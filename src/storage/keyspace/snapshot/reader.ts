/** Loads a snapshot (writer.ts) into pages. */
import { present } from '../../../base/assert.ts';
import { BufferView, ByteReader, copyBytes, MalformedBytesError } from '../../../base/bytes.ts';
import { DATABASES_MAX } from '../../../base/databases.ts';
import { runAtOnce } from '../../../base/steps.ts';
import { listingDeadlines } from '../keys/load-cooler.ts';
import type { Pages } from '../../pages/pages.ts';
import { partsOf, RECORD_HEADER_BYTES_MAX } from '../../pages/record.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import type { Catalog } from '../catalog.ts';
import { collectionOf, storedValue, TREES_MAX } from '../values/collections.ts';
import { ElementTree } from '../values/element-tree.ts';
import { isEntry, KeyRecord } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import { Keyspace } from '../keyspace.ts';
import { COMPACT_VALUE_BYTES_MAX, TOMBSTONES_PER_GENERATION_MAX, VALUE_BYTES_MAX } from '../limits.ts';
import { SPACES_MARK, TableReader } from '../spaces/table-snapshot.ts';
import type { Tombstone } from '../keys/tombstones.ts';
import type { Value } from '../values/value.ts';
import { LENGTH_BYTES } from './chunks.ts';
import { decodeHeader, decodeLink, FORMAT_WITHOUT_LINK, HEADER_BYTES, LINK_BYTES, STATE_FORMAT_VERSION } from './head.ts';
import { DATABASE_BYTES, END_BYTES } from './writer.ts';

const TOMBSTONE_BYTES = 8 + 8;
/** The order of an element, in front of its record. */
const ORDER_BYTES = 8;
/** Keys, members and fields may have 512 MiB. The rest of a record is short. */
const RECORD_BYTES_MAX = VALUE_BYTES_MAX + 4096;
/** Longer items are decoded in a buffer of their own. */
const REUSED_BYTES_MAX = 4 * 1024 * 1024;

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
  readonly key: Key;
  readonly record: KeyRecord;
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
  readonly #catalog: Catalog;
  readonly #pages: Pages;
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
  constructor(catalog: Catalog, pages: Pages, isMerging = false) {
    this.#pages = pages;
    this.#isMerging = isMerging;
    this.#catalog = catalog;
  }

  /** A reader for further snapshots, whose keys it adds to this keyspace. */
  static addingTo(keyspace: Keyspace): KeyspaceReader {
    const reader = new KeyspaceReader(keyspace.catalog, keyspace.pages, true);
    reader.#keyspace = keyspace;
    reader.#isComplete = true;
    return reader;
  }

  /** What has been loaded so far; null before the header. Its keys may cool between two chunks. */
  get keyspace(): Keyspace | null {
    return this.#keyspace;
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
    runAtOnce(listingDeadlines(keyspace));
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
    return this.#readEntry(reader, bytes, keyspace, database);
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
    if (version !== STATE_FORMAT_VERSION && version !== FORMAT_WITHOUT_LINK)
      throw new MalformedBytesError(`unsupported data format ${version}`);
    if (!this.#hasWithLength(reader, bytes, HEADER_BYTES, Infinity)) return false;
    const keyspace = new Keyspace(this.#catalog, this.#pages);
    this.#databasesLeft = decodeHeader(reader, keyspace);
    [this.#isFurther, this.#isComplete] = [this.#keyspace !== null, false];
    this.#keyspace?.catchUpWith(keyspace);
    this.#keyspace ??= keyspace;
    if (version === STATE_FORMAT_VERSION) this.#partsLeft = null;
    return true;
  }

  #readLinkOrPart(reader: ByteReader, bytes: Buffer, keyspace: Keyspace): boolean {
    if (this.#partsLeft === null) {
      if (!this.#has(reader, LINK_BYTES)) return false;
      this.#partsLeft = decodeLink(reader, keyspace);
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
    if (database.keysRead > 0 && database.keysRead < database.keys) return;
    const { tombstones, deadlines, fieldDeadlines } = keyspace.databaseAt(number);
    if (database.keysRead === 0) {
      tombstones.restore(floor, young, old);
      for (const list of [deadlines, fieldDeadlines]) list.beginLoad();
    }
    if (database.keysRead < database.keys) return;
    for (const list of [deadlines, fieldDeadlines]) list.endLoad();
    this.#database = null;
  }

  #readEntry(reader: ByteReader, bytes: Buffer, keyspace: Keyspace, database: OpenDatabase): boolean {
    const length = this.#recordLength(reader, bytes, 0);
    if (length === null) return false;
    const start = reader.offset;
    if (!isEntry(bytes, start)) throw new MalformedBytesError('the data contains an unsupported record');
    const { keyStart, payloadStart, end } = partsOf(bytes, start);
    const record = new KeyRecord(bytes[start] ?? 0, bytes, payloadStart, end);
    if (!record.isShort && !this.#hasWithLength(reader, bytes, length, record.hasTrees ? Infinity : VALUE_BYTES_MAX))
      return false;
    const key = new Key(
      new BufferView(this.#memory.buffer, this.#memory.at + keyStart, payloadStart - keyStart),
      database.number,
    );
    if (record.hasTrees) return this.#beginCollection(reader, bytes, length, key, record);
    reader.skip(length);
    if (record.isShort) {
      this.#countKey(key, database);
      keyspace.restoreRecord(key, record);
      this.#continue(keyspace, database);
      return true;
    }
    const large = reader.bytes();
    if (large.length <= COMPACT_VALUE_BYTES_MAX)
      throw new MalformedBytesError('the data contains a short value outside its record');
    this.#restore(key, record, storedValue(record.type, large, this.#pages), keyspace, database);
    return true;
  }

  /** The length of the record at `offset`, relative to the reader; null if it isn't complete. */
  #recordLength(reader: ByteReader, bytes: Buffer, offset: number): number | null {
    if (!this.#has(reader, offset + RECORD_HEADER_BYTES_MAX)) return null;
    const start = reader.offset + offset;
    const length = partsOf(bytes, start).end - start;
    if (length > RECORD_BYTES_MAX) throw new MalformedBytesError('a record in the data is too long');
    return this.#has(reader, offset + length) ? length : null;
  }

  /** @param length that of the record. It and the key are copied, because the elements may take many chunks */
  #beginCollection(reader: ByteReader, bytes: Buffer, length: number, key: Key, { tag, payloadStart, end }: KeyRecord): boolean {
    const headerLength = bytes.readUInt32LE(reader.offset + length);
    if (!this.#has(reader, length + LENGTH_BYTES + headerLength + LENGTH_BYTES)) return false;
    const record = new KeyRecord(tag, Buffer.from(bytes.subarray(payloadStart, end)), 0, end - payloadStart);
    reader.skip(length);
    const [header, treeCount] = [Buffer.from(reader.bytes()), reader.uint32()];
    if (treeCount > TREES_MAX) throw new MalformedBytesError(`the data contains an unsupported ${record.type}`);
    this.#collection = {
      key: new Key(Buffer.from(key.bytes), key.database, key.position),
      record,
      header,
      treeCount,
      trees: [],
      left: 0,
    };
    return true;
  }

  #readElement(
    reader: ByteReader,
    bytes: Buffer,
    collection: OpenCollection,
    keyspace: Keyspace,
    database: OpenDatabase,
  ): boolean {
    const { key, record, header, trees, treeCount } = collection;
    if (collection.left === 0) {
      if (!this.#has(reader, LENGTH_BYTES)) return false;
      trees.push(ElementTree.temporary(this.#pages));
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
      if (record.type === 'list') tree.insertAt(tree.size, value);
      else tree.set(order, bytes.subarray(keyStart, payloadStart), value);
      collection.left -= 1;
    }
    if (collection.left > 0 || trees.length < treeCount) return true;
    this.#collection = null;
    const { type } = record;
    const value = type === 'string' ? undefined : collectionOf(type, this.#pages, { packed: null, trees, header });
    this.#restore(key, record, value, keyspace, database);
    return true;
  }

  #restore(key: Key, record: KeyRecord, value: Value | undefined, keyspace: Keyspace, database: OpenDatabase): void {
    if (!value) throw new MalformedBytesError(`the data contains an unsupported ${record.type}`);
    this.#countKey(key, database);
    keyspace.restoreEntry(key, value, record.deadlineMs, record.revision);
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
