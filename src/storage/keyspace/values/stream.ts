/** Streams: entries ordered by id, and consumer groups. A stream may be empty, and then still has its last id and its groups. */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { lengthBytes, readLength, writeLength } from '../../pages/record.ts';
import { differenceAt, FIRST_ID, idText, isAfter, STREAM_ID_BYTES } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { ConsumerGroups, KIND_ORDERS, recreateGroup } from './consumer-groups.ts';
import { SortedRecords } from './sorted-records.ts';
import { NO_NODE } from './stream-nodes.ts';
import type { LastNode, Placement, SpendElements, TrimmedNodes } from './stream-nodes.ts';
import { byteAt, LargeValue } from './value.ts';
import type { StringValue } from './value.ts';
import { storedValueOf } from './element-tree.ts';
import type { Element } from './element-tree.ts';
import { VALUE_BYTES_MAX } from '../limits.ts';

/** The first order of the entries, which come after all other records. Their order also contains the milliseconds of the id. */
export const ENTRIES = SORT_KEYS - KIND_ORDERS;
const NO_KEY = Buffer.alloc(0);
/** An empty word after the fields of an entry that starts a node (stream-nodes.ts). */
const NODE_MARK = encodeFields([NO_KEY]);
/** Skipping this many words of an entry is as much work as scanning an element. */
const WORDS_PER_ELEMENT = 64;
const LENGTH_BYTES_MAX = lengthBytes(VALUE_BYTES_MAX);

export interface StreamEntry {
  readonly id: StreamId;
  /** Fields, each followed by its value. */
  readonly fields: Iterable<Buffer>;
}

/** The metadata of a stream. */
export interface StreamSummary {
  /** No later entry may have a lower id. */
  readonly lastId: StreamId;
  /** The highest id that XDEL has deleted; 0-0 if there is none. */
  readonly maxDeletedId: StreamId;
  /** The number of entries that were ever added. */
  readonly entriesAdded: bigint;
  /** The length of the first node (stream-nodes.ts); 0 if it isn't known. */
  readonly firstNodeEntries: number;
  readonly lastNode: LastNode;
}

const NEW: StreamSummary = { lastId: FIRST_ID, maxDeletedId: FIRST_ID, entriesAdded: 0n, firstNodeEntries: 0, lastNode: NO_NODE };

export class StreamValue extends SortedRecords {
  readonly type = 'stream';
  readonly groups: ConsumerGroups;

  constructor(pages: Pages, stored?: StoredCollection) {
    super(pages, stored);
    this.groups = new ConsumerGroups(this);
  }

  protected with(pages: Pages, stored: StoredCollection): StreamValue {
    return new StreamValue(pages, stored);
  }

  /** The number of entries. */
  get size(): number {
    return this.count - this.rankOf(ENTRIES);
  }

  get summary(): StreamSummary {
    const bytes = this.get(0);
    if (!bytes) return NEW;
    const maxDeletedAt = STREAM_ID_BYTES;
    const entriesAddedAt = 2 * STREAM_ID_BYTES;
    return {
      lastId: bytes.subarray(0, maxDeletedAt),
      maxDeletedId: bytes.subarray(maxDeletedAt, entriesAddedAt),
      entriesAdded: bytes.readBigInt64BE(entriesAddedAt),
      firstNodeEntries: bytes.readUInt8(entriesAddedAt + 8),
      lastNode: bytes.subarray(entriesAddedAt + 8 + 1),
    };
  }

  set summary({ lastId, maxDeletedId, entriesAdded, firstNodeEntries, lastNode }: StreamSummary) {
    const count = Buffer.allocUnsafe(8 + 1);
    count.writeBigInt64BE(BigInt.asIntN(64, entriesAdded));
    count.writeUInt8(firstNodeEntries, 8);
    this.set(0, NO_KEY, Buffer.concat([lastId, maxDeletedId, count, lastNode]));
  }

  /** Adds an entry, whose id must be greater than the last one. */
  add({ id, startsNode, lastNode }: Placement, fields: Buffer, summary = this.summary): void {
    this.summary = { ...summary, lastId: id, entriesAdded: countAfter(summary.entriesAdded), lastNode };
    this.set(orderOf(id), id, startsNode ? Buffer.concat([fields, NODE_MARK]) : fields);
  }

  /** See `ElementTree.expect`. */
  expect(ids: readonly StreamId[]): void {
    this.trees[0]?.expect(ids, orderOf);
  }

  has(id: StreamId): boolean {
    return this.hasRecord(orderOf(id), id);
  }

  entry(id: StreamId): StreamEntry | undefined {
    const fields = this.get(orderOf(id), id);
    return fields && new StoredEntry({ order: orderOf(id), key: id, value: fields });
  }

  remove(id: StreamId): boolean {
    const fields = this.getStored(orderOf(id), id);
    if (!fields) return false;
    const { summary } = this;
    const rank = this.countBefore(id);
    let { lastNode } = summary;
    if (rank === 0 || hasNodeMark(fields)) {
      const next = this.at(this.rankOf(ENTRIES) + rank + 1);
      if (!next) lastNode = NO_NODE;
      else if (rank > 0 && !hasNodeMark(storedValueOf(next)))
        this.set(next.order, Buffer.from(next.key), Buffer.concat([next.value, NODE_MARK]));
    }
    this.delete(orderOf(id), id);
    const maxDeletedId = isAfter(id, summary.maxDeletedId) ? id : summary.maxDeletedId;
    const firstNodeEntries = summary.firstNodeEntries - (rank < summary.firstNodeEntries ? 1 : 0);
    this.summary = { ...summary, maxDeletedId, firstNodeEntries, lastNode };
    return true;
  }

  /** The number of entries from this rank to the end of its node; null if `spend` refuses the work. */
  nodeLength(rank: number, spend: SpendElements): number | null {
    let length = 0;
    for (const element of this.from(this.rankOf(ENTRIES) + rank)) {
      const isNextNode = length > 0 && hasNodeMark(storedValueOf(element), spend);
      if (isNextNode === null) return null;
      if (isNextNode) break;
      length += 1;
    }
    return length;
  }

  /** The rank of the first entry in the node that contains this rank. */
  nodeStart(rank: number): number {
    let start = rank;
    for (const element of this.from(this.rankOf(ENTRIES) + rank, true)) {
      if (start === 0 || hasNodeMark(storedValueOf(element))) break;
      start -= 1;
    }
    return start;
  }

  /** The number of entries before this id. */
  countBefore(id: StreamId): number {
    return this.rankOf(orderOf(id), id) - this.rankOf(ENTRIES);
  }

  /** Removes the first entries. */
  trim({ count, firstNodeEntries }: TrimmedNodes): void {
    if (count > 0) this.deleteFrom(this.rankOf(ENTRIES), count);
    const { summary } = this;
    if (count > 0 && this.size === 0) this.summary = { ...summary, firstNodeEntries, lastNode: NO_NODE };
    else if (firstNodeEntries !== summary.firstNodeEntries) this.summary = { ...summary, firstNodeEntries };
  }

  get first(): StreamEntry | undefined {
    for (const entry of this.entriesFrom(0)) return entry;
    return undefined;
  }

  get last(): StreamEntry | undefined {
    for (const entry of this.entriesFrom(this.size - 1, true)) return entry;
    return undefined;
  }

  /** Entries from a rank on, forwards or backwards. Don't change the stream during the iteration. */
  *entriesFrom(rank: number, isBackwards = false): Generator<StreamEntry, void, undefined> {
    if (rank < 0) return;
    for (const element of this.from(this.rankOf(ENTRIES) + rank, isBackwards)) {
      if (element.order < ENTRIES) return;
      yield new StoredEntry(element);
    }
  }

  /** Pending entries that were deleted from the stream are not recreated, as when Redis rewrites its log. */
  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    const { lastId, maxDeletedId, entriesAdded } = this.summary;
    for (const { id, fields } of this.entriesFrom(0)) yield ['XADD', key, idText(id), ...fields];
    if (this.size === 0) yield ['XADD', key, 'MAXLEN', '0', isAfter(lastId, FIRST_ID) ? idText(lastId) : '0-1', '', ''];
    const deleted = isAfter(maxDeletedId, FIRST_ID) ? ['MAXDELETEDID', idText(maxDeletedId)] : [];
    yield ['XSETID', key, idText(lastId), 'ENTRIESADDED', String(entriesAdded), ...deleted];
    for (const group of this.groups.all()) yield* recreateGroup(this.groups, group, key, (id) => this.has(id));
  }
}

/** Reads its fields only as far as they are used. There can be 100,000, and a command may need none, or have no room for them. */
class StoredEntry implements StreamEntry {
  readonly id: StreamId;
  readonly #element: Element;

  constructor(element: Element) {
    this.id = element.key;
    this.#element = element;
  }

  get fields(): StreamEntry['fields'] {
    return decodeFields(this.#element.value);
  }
}

/** Increments a count, but not beyond the largest 64-bit integer, to which XSETID and XGROUP can set it. */
export function countAfter(count: bigint): bigint {
  return count < 2n ** 63n - 1n ? count + 1n : count;
}

/** Ids with timestamps centuries in the future all get the last order. */
function orderOf(id: StreamId): number {
  return ENTRIES + Math.min(differenceAt(id, FIRST_ID, 0), KIND_ORDERS - 1);
}

/** Fields and values in one buffer, each with its length in front. */
export function encodeFields(fields: readonly Buffer[]): Buffer {
  let length = 0;
  for (const field of fields) length += lengthBytes(field.length) + field.length;
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  for (const field of fields) {
    at = writeLength(bytes, at, field.length);
    copyBytes(field, 0, bytes, at, field.length);
    at += field.length;
  }
  return bytes;
}

function* decodeFields(bytes: Buffer): Generator<Buffer, void, undefined> {
  for (let at = 0, isValue = false; at < bytes.length; isValue = !isValue) {
    const length = readLength(bytes, at);
    const start = at + lengthBytes(length);
    at = start + length;
    const isNodeMark = !isValue && at === bytes.length;
    if (!isNodeMark) yield bytes.subarray(start, at);
  }
}

/** Fields and values come in pairs, so the mark makes the number of words odd. Null if `spend` refuses to count them. */
function hasNodeMark(bytes: StringValue, spend: SpendElements = () => true): boolean | null {
  if (byteAt(bytes, bytes.length - 1) !== NODE_MARK[0]) return false;
  let words = 0;
  for (let at = 0; at < bytes.length;) {
    const length =
      bytes instanceof LargeValue
        ? readLength(bytes.peek(at, Math.min(at + LENGTH_BYTES_MAX, bytes.length)), 0)
        : readLength(bytes, at);
    at += lengthBytes(length) + length;
    words += 1;
    if (words % WORDS_PER_ELEMENT === 0 && !spend(1)) return null;
  }
  return words % 2 !== 0;
}
