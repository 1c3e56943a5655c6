/** What the read-ahead reads for a key without running its command. Each of these runs in an attempt. */
import { touchBlob } from '../../pages/blob.ts';
import type { Keyspace } from '../keyspace.ts';
import { hashOf } from './key.ts';
import type { Command } from '../commands/command.ts';
import { SortedSetValue } from '../values/sorted-set.ts';
import { LargeValue } from '../values/value.ts';
import { orderOf } from '../expiry/deadlines.ts';
import type { Key } from './key.ts';
import { Collection } from '../values/collection.ts';
import type { Replaced } from '../changes/replaced.ts';
import type { KeyCursor } from './key-cursor.ts';

/** How much of a long value is read with its key. */
const VALUE_BYTES_MAX = 64 * 1024;
/** Likewise for the elements of a collection. */
const NAMES_MAX = 4;

/** The record of a key. For a change, also the place where its deadline is listed. Null if it has stopped early. */
export function readKey(
  keyspace: Keyspace,
  { database, position, bytes }: Key,
  isWrite: boolean,
): Pick<KeyCursor, 'exists' | 'isInRecord'> | null {
  if (!keyspace.databaseAt(database).records.hasBlockFor(position, bytes)) return null;
  const cursor = keyspace.cursorAt(database, position, bytes, 0, bytes.length);
  const { deadlineMs } = cursor;
  if (isWrite && deadlineMs !== null) keyspace.databaseAt(database).deadlines.tree.locate(orderOf(deadlineMs), bytes);
  return cursor;
}

/** What storing or removing a key reads. False if it has stopped early. @param replaced null unless an entry says that */
export function readWritten(keyspace: Keyspace, key: Key, replaced: Replaced | null): boolean {
  const { database, position, bytes } = key;
  if (!replaced || !keyspace.mayLeaveUnread(database, position, bytes)) return readKey(keyspace, key, true) !== null;
  if (replaced === 'missing') return true;
  const { records, deadlines } = keyspace.databaseAt(database);
  records.readRangeAt(position);
  if (replaced.deadlineMs !== null) deadlines.tree.locate(orderOf(replaced.deadlineMs), bytes);
  return true;
}

/** The start of a long value. Returns the key's collection, if that has trees. */
export function readValue(keyspace: Keyspace, { database, position, bytes }: Key, needsString: boolean): Collection | null {
  const cursor = keyspace.cursorAt(database, position, bytes, 0, bytes.length);
  if (!cursor.exists || cursor.isInRecord || (cursor.type === 'string' && !needsString)) return null;
  const entry = cursor.entry();
  const value = entry.hasTrees ? entry.value : entry.storedBytes(keyspace.pages);
  if (value instanceof LargeValue) touchBlob(keyspace.pages, value.blob, 0, VALUE_BYTES_MAX);
  return value instanceof Collection ? value : null;
}

export const REMOVES_KEYS: ReadonlySet<string> = new Set(['del', 'unlink', 'getdel']);

/** What removing a key reads. */
export function readRemoved(keyspace: Keyspace, key: Key, replaced: Replaced | null = null): void {
  if (readWritten(keyspace, key, replaced)) keyspace.databaseAt(key.database).tombstones.trees[0]?.locate(key.position);
}

/** What a command probably needs of one of its keys. Its attempts find the rest. @param tryRead runs the command without a reply */
export function readLikely(
  keyspace: Keyspace,
  { action, definition, arguments: words }: Command,
  key: Key,
  tryRead: () => void,
): void {
  if (!readKey(keyspace, key, action.type === 'write')) return;
  if (definition.isScript || definition.categories.includes('keyspace')) return;
  const collection = readValue(keyspace, key, READS_STRING.has(definition.name));
  if (collection && action.type === 'read') tryRead();
  if (!collection || action.type !== 'write') return;
  const { type, trees } = collection;
  const byName = type === 'zset' ? trees[1] : type === 'hash' || type === 'set' ? trees[0] : undefined;
  const step = definition.name === 'zadd' || definition.name === 'hset' ? 2 : 1;
  const names = words
    .filter((_, at) => at >= 2 && (words.length - at) % step === (step === 2 && type === 'zset' ? 1 : 0))
    .slice(0, NAMES_MAX);
  for (const name of names) byName?.records.expect(hashOf(name), name);
  for (const name of names) byName?.records.locate(hashOf(name), name);
}

const READS_STRING: ReadonlySet<string> = new Set(['get', 'mget', 'getdel', 'getex', 'getset', 'pfadd', 'pfcount', 'pfmerge']);

/** What the next sweep of a sorted set reads. */
export function readSwept(keyspace: Keyspace, key: Key, count: number): void {
  const set = readValue(keyspace, key, false);
  if (set instanceof SortedSetValue) set.nextLeftovers(count);
}
