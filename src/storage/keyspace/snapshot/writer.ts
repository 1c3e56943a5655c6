/**
 * Encodes the keyspace for snapshots: its head (head.ts), then each database: its tombstones, and the record of every key ordered by
 * position, then the spaces if they have rows. Equal states have equal bytes. A snapshot contains everything that affects later replies.
 * Checksums are part of the file or frame around it.
 */
import { ByteWriter } from '../../../base/bytes.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { Cursor } from '../../pages/cursor.ts';
import { RECORD_HEADER_BYTES_MAX, writeLength } from '../../pages/record.ts';
import { Collection } from '../values/collection.ts';
import type { Database } from '../keys/database.ts';
import { longValueAt, OUTSIDE } from '../values/element-tree.ts';
import type { ElementTree } from '../values/element-tree.ts';
import { Entry, HAS_TREES, IS_LARGE } from '../keys/entry.ts';
import type { Keyspace } from '../keyspace.ts';
import { tableChunks } from '../spaces/table-snapshot.ts';
import { LargeValue } from '../values/value.ts';
import { Chunks } from './chunks.ts';
import { encodeHead } from './head.ts';

export const DATABASE_BYTES = 1 + 8 + 4 + 4 + 8;
/** Zero padding at the end, so that a reader can always look ahead by the longest record header. */
export const END_BYTES = RECORD_HEADER_BYTES_MAX;

const NO_BYTES = Buffer.alloc(0);
const recordHeader = Buffer.alloc(2 * RECORD_HEADER_BYTES_MAX);

type Output = Generator<Buffer, void, undefined>;

/**
 * @param keyspace it must not change meanwhile
 * @param isReusing if true, a chunk is only valid until the next one is requested
 * @param slots leaves out the keys of all other slots
 */
export function* keyspaceChunks(keyspace: Keyspace, isReusing: boolean, slots?: readonly SlotRange[]): Output {
  const { databases } = keyspace;
  const tables = keyspace.spaces.stored();
  const chunks = new Chunks(isReusing);
  chunks.add(encodeHead(keyspace, databases.length + (tables.length > 0 ? 1 : 0)));
  for (const part of keyspace.parts) chunks.addWithLength(part);
  for (const database of databases) yield* databaseChunks(database, chunks, slots);
  if (tables.length > 0) yield* tableChunks(tables, chunks);
  chunks.add(Buffer.alloc(END_BYTES));
  yield* chunks.takeAll();
}

function* databaseChunks(database: Database, chunks: Chunks, slots?: readonly SlotRange[]): Output {
  const { number, tombstones, records } = database;
  const writer = new ByteWriter(DATABASE_BYTES).uint8(number).uint53(tombstones.floor);
  chunks.add(
    writer
      .uint32(tombstones.youngCount)
      .uint32(tombstones.oldCount)
      .uint53(slots ? database.keysIn(slots) : records.size)
      .view(),
  );
  for (const generation of [tombstones.young(), tombstones.old()]) {
    for (const { position, revision } of generation) {
      chunks.addUint53(position);
      chunks.addUint53(revision);
      if (chunks.hasFull) yield* chunks.takeFull();
    }
  }
  for (const place of database.recordsFrom(
    0,
    slots?.toSorted((one, other) => one.first - other.first),
  )) {
    if (!place.hasLongKey && (place.tag & (IS_LARGE | HAS_TREES)) === 0)
      chunks.add(place.bytes, place.start, place.end - place.start);
    else yield* entryChunks(new Entry(place, records.pages), database, chunks);
    // Checked first, because `yield*` would create an iterator for each record.
    if (chunks.hasFull) yield* chunks.takeFull();
  }
}

function* entryChunks(entry: Entry, { records: { pages } }: Database, chunks: Chunks): Output {
  addRecord(chunks, entry.tag, entry.key, entry.bytes.subarray(entry.payloadStart, entry.isShort ? entry.end : entry.valueStart));
  const value = entry.hasTrees ? entry.value : entry.storedBytes(pages);
  if (value instanceof LargeValue) yield* valueChunks(value, chunks);
  if (!(value instanceof Collection)) return;
  chunks.addWithLength(value.header);
  chunks.addUint32(value.trees.length);
  for (const tree of value.trees) yield* treeChunks(tree, chunks);
}

/** Its size, then the order and the record of each element. A long value follows its record. */
function* treeChunks({ records }: ElementTree, chunks: Chunks): Output {
  const { pages } = records;
  chunks.addUint32(records.size);
  for (const cursor = new Cursor(records, 0); cursor.next();) {
    const { tag, bytes, start, payloadStart, end } = cursor;
    chunks.addUint53(cursor.order);
    if (tag !== OUTSIDE && !cursor.hasLongKey) chunks.add(bytes, start, end - start);
    else {
      const value = tag === OUTSIDE ? longValueAt(pages, cursor) : Buffer.from(bytes.subarray(payloadStart, end));
      addRecord(chunks, tag, cursor.key(pages), value instanceof LargeValue ? NO_BYTES : value);
      if (value instanceof LargeValue) yield* valueChunks(value, chunks);
    }
    if (chunks.hasFull) yield* chunks.takeFull();
  }
}

function addRecord(chunks: Chunks, tag: number, key: Buffer, payload: Buffer): void {
  recordHeader[0] = tag;
  chunks.add(recordHeader, 0, writeLength(recordHeader, writeLength(recordHeader, 1, key.length), payload.length));
  chunks.add(key);
  chunks.add(payload);
}

function* valueChunks(value: LargeValue, chunks: Chunks): Output {
  chunks.addUint32(value.length);
  for (const piece of value.peekedPieces()) {
    chunks.add(piece);
    if (chunks.hasFull) yield* chunks.takeFull();
  }
}
