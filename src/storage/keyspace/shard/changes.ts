/**
 * Copies slots to another shard: what has changed in them between two forks of the source, in chunks for the log of the target. Forks
 * share the pages that haven't changed, so the source needn't track its writes.
 */
import { ByteReader, ByteWriter, MalformedBytesError } from '../../../base/bytes.ts';
import { rangeAround } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { Collection } from '../values/collection.ts';
import { collectionOf, storedValue, TYPES } from '../values/collections.ts';
import { DATABASES_MAX } from '../../../base/databases.ts';
import { ElementTree } from '../values/element-tree.ts';
import { Key, positionOfSlot, slotAt } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { VALUE_BYTES_MAX } from '../limits.ts';
import { NotifiedEvents } from '../listeners/notifications.ts';
import { SCRIPT_KINDS } from '../commands/scripts.ts';
import { valueBytes } from '../values/value.ts';
import type { Value } from '../values/value.ts';
import type { Element } from '../values/element-tree.ts';
import { KEY_BYTES_MAX } from '../budgets/old-limits.ts';
import { Entry, recordAt } from '../keys/entry.ts';
import { possiblyChanged, removedKeys } from '../../layers/walks.ts';

/** Applying a chunk of this size takes a few milliseconds. A single value may be longer. */
export const CHUNK_BYTES = 128 * 1024;
const UNCHANGED_BETWEEN_PAUSES = 512;

const REMOVED = 0;
/** A string or a packed collection. */
const VALUE = 1;
/** A large collection with empty trees. */
const COLLECTION = 2;
/** Further elements for one of its trees. */
const ELEMENTS = 3;
const SCRIPT = 4;
const EVENTS = 5;
const EVICTION = 6;

/** @param before what the target has already; an empty keyspace at first. Neither may change. An empty chunk is only a chance to pause. */
export function* changeChunks(before: Keyspace, now: Keyspace, slots: readonly SlotRange[]): Generator<Buffer, void, undefined> {
  let chunk: Buffer[] = [];
  let bytes = 0;
  let unchanged = 0;
  for (const change of changes(before, now, slots)) {
    if (!change && (unchanged += 1) % UNCHANGED_BETWEEN_PAUSES === 0) yield Buffer.alloc(0);
    if (!change) continue;
    chunk.push(change.view());
    bytes += change.length;
    if (bytes < CHUNK_BYTES) continue;
    yield Buffer.concat(chunk);
    [chunk, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(chunk);
}

/** Null stands for a key that has not changed. */
function* changes(before: Keyspace, now: Keyspace, slots: readonly SlotRange[]): Generator<ByteWriter | null, void, undefined> {
  if (before.notifiedEvents !== now.notifiedEvents) yield new ByteWriter().uint8(EVENTS).text(now.notifiedEvents.text);
  if (before.eviction !== now.eviction && now.eviction.isOverridden)
    yield new ByteWriter().uint8(EVICTION).text(now.eviction.text);
  const sent = new Set(before.scripts.stored().map(({ source }) => source));
  for (const { kind, source } of now.scripts.stored())
    if (!sent.has(source)) yield new ByteWriter().uint8(SCRIPT).uint8(SCRIPT_KINDS.indexOf(kind)).bytes(source);
  for (const database of new Set([...before.databases, ...now.databases].map(({ number }) => number))) {
    const [old, current] = [before.databaseAt(database), now.databaseAt(database)];
    for (const { first, last } of slots) {
      const interval = { first: positionOfSlot(first), last: positionOfSlot(last + 1) - 1 };
      for (const key of removedKeys(old.records, current.records, interval)) yield key && changeOf(REMOVED, database, key);
      for (const place of possiblyChanged(old.records, current.records, interval))
        if (recordAt(place).revision > before.revision) yield* keyChanges(database, new Entry(place, now.pages));
        else yield null;
    }
  }
}

function changeOf(kind: number, database: number, key: Buffer): ByteWriter {
  return new ByteWriter().uint8(kind).uint8(database).bytes(key);
}

function* keyChanges(database: number, { key, type, value, deadlineMs }: Entry): Generator<ByteWriter, void, undefined> {
  const begin = (kind: number): ByteWriter =>
    changeOf(kind, database, key)
      .uint8(TYPES.indexOf(type))
      .boolean(deadlineMs !== null)
      .uint53(deadlineMs ?? 0);
  if (!(value instanceof Collection)) yield begin(VALUE).bytes(valueBytes(value));
  else if (value.packed) yield begin(VALUE).bytes(value.packed.bytes);
  else {
    yield begin(COLLECTION).bytes(value.header).uint32(value.trees.length);
    for (const [index, tree] of value.trees.entries()) {
      let change: ByteWriter | null = null;
      for (const element of tree.from()) {
        change ??= changeOf(ELEMENTS, database, key).uint32(index);
        change.boolean(true).uint53(element.order).bytes(element.key).bytes(element.value);
        if (change.length < CHUNK_BYTES) continue;
        yield change.boolean(false);
        change = null;
      }
      if (change) yield change.boolean(false);
    }
  }
}

/**
 * @param isNew the shard has no slots yet, so it may have missed settings and functions
 * @throws MalformedBytesError; the changes before the malformed one stay
 */
export function applyChanges(keyspace: Keyspace, chunk: Buffer, slots: readonly SlotRange[], isNew: boolean): void {
  const reader = new ByteReader(chunk);
  const keyBytesMax = keyspace.budget.isFormat2 ? KEY_BYTES_MAX : VALUE_BYTES_MAX;
  while (reader.remaining > 0) {
    const kind = reader.uint8();
    if (kind === EVENTS) {
      const events = NotifiedEvents.parse(reader.text());
      if (isNew && events) keyspace.notifiedEvents = events;
    } else if (kind === EVICTION) {
      const settings = keyspace.eviction.with(reader.text());
      if (isNew && settings && !keyspace.budget.isFormat2) keyspace.eviction = settings;
    } else if (kind === SCRIPT) {
      const [scriptKind, source] = [SCRIPT_KINDS[reader.uint8()], reader.bytes()];
      if (scriptKind && (isNew || scriptKind !== 'library')) keyspace.scripts.restore(scriptKind, source);
    } else {
      const database = reader.uint8();
      const key = new Key(reader.bytes(), database);
      if (database >= DATABASES_MAX || key.bytes.length > keyBytesMax || !rangeAround(slots, slotAt(key.position)))
        throw new MalformedBytesError('a key is not part of the move');
      if (kind === REMOVED) keyspace.remove(key);
      else if (kind === ELEMENTS) addElements(keyspace, key, reader);
      else putKey(keyspace, key, kind, reader);
    }
  }
}

function putKey(keyspace: Keyspace, key: Key, kind: number, reader: ByteReader): void {
  const [type, hasDeadline, deadlineMs, bytes] = [TYPES[reader.uint8()], reader.boolean(), reader.uint53(), reader.bytes()];
  let value: Value | undefined;
  if (kind === VALUE)
    value = type && bytes.length <= keyspace.budget.valueBytesMax ? storedValue(type, bytes, keyspace.pages) : undefined;
  else if (kind === COLLECTION && type && type !== 'string') {
    const trees = Array.from({ length: reader.uint32() }, () => ElementTree.temporary(keyspace.pages));
    value = collectionOf(type, keyspace.pages, { packed: null, trees, header: Buffer.from(bytes) });
  }
  if (!value) throw new MalformedBytesError('a key has an unsupported value');
  keyspace.put(key, value, hasDeadline ? deadlineMs : null);
}

/** The key may have expired since its first part arrived. If the source extends its deadline, it sends the whole key again. */
function addElements(keyspace: Keyspace, key: Key, reader: ByteReader): void {
  const entry = keyspace.find(key);
  const collection = entry?.value instanceof Collection ? keyspace.changeable(entry.value) : null;
  const index = reader.uint32();
  const tree = collection?.trees[index];
  // The collection must not change unless all of them can be read.
  const elements: Element[] = [];
  while (reader.boolean()) elements.push({ order: reader.uint53(), key: reader.bytes(), value: reader.bytes() });
  for (const { order, key: name, value } of elements) {
    if (collection?.type === 'list') tree?.insertAt(tree.size, value);
    else tree?.set(order, name, value);
  }
  if (entry && collection) keyspace.put(key, collection, entry.deadlineMs);
}
