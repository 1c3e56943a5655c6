/** The commands for the edits of a large hash, set, sorted set or list. Each function gets the collection after its edits. */
import { ChangeReader } from '../../../storage/keyspace/changes/bytes.ts';
import { EDIT } from '../../../storage/keyspace/changes/kinds.ts';
import type { ElementTree } from '../../../storage/keyspace/values/element-tree.ts';
import type { HashValue } from '../../../storage/keyspace/values/hash.ts';
import type { ListValue } from '../../../storage/keyspace/values/list.ts';
import type { SetValue } from '../../../storage/keyspace/values/set.ts';
import { memberIn } from '../../../storage/keyspace/values/sorted-set.ts';
import type { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import { scoreText } from '../rdb/restore.ts';
import type { Words } from '../rdb/restore.ts';

const NO_BYTES: Buffer = Buffer.alloc(0);

interface Edit {
  readonly kind: number;
  /** An order or a rank. */
  readonly place: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

export function* editsOf(tree: ElementTree | undefined): Generator<Edit, void, undefined> {
  const reader = new ChangeReader(Buffer.concat(tree?.edits?.pieces() ?? []));
  while (!reader.isAtEnd) {
    const [kind, place] = [reader.byte(), reader.number()];
    const key = kind === EDIT.set || kind === EDIT.delete ? reader.bytes() : NO_BYTES;
    yield { kind, place, key, value: kind === EDIT.delete || kind === EDIT.deleteAt ? NO_BYTES : reader.bytes() };
  }
}

/**
 * Removals come last: if the collection were empty in between, the replica would delete the key with its deadline.
 *
 * @param add returns no commands if the element is gone
 */
function* byName(
  tree: ElementTree | undefined,
  add: (name: Buffer) => readonly Words[],
  remove: Words,
  nameIn = (key: Buffer): Buffer => key,
): Iterable<Words> {
  const removed: Buffer[] = [];
  let previous: Buffer | null = null;
  for (const { key } of editsOf(tree)) {
    const name = nameIn(key);
    // A field with a deadline has several records.
    if (previous?.equals(name)) continue;
    previous = name;
    const commands = add(name);
    if (commands.length === 0) removed.push(name);
    yield* commands;
  }
  for (const name of removed) yield [...remove, name];
}

/** An older replica would discard the whole transaction because of an unknown command. It still gets HDEL when the field expires. */
const EXPIRE_FIELD = "redis.pcall('HPEXPIREAT',KEYS[1],ARGV[1],'FIELDS',1,ARGV[2])";

export function fieldDeadlineCommands(key: Buffer, hash: HashValue, field: Buffer): readonly Words[] {
  const deadlineMs = hash.deadlineOf(field);
  return deadlineMs === null ? [] : [['EVAL', EXPIRE_FIELD, '1', key, String(deadlineMs), field]];
}

export function hashCommands(key: Buffer, hash: HashValue): Iterable<Words> {
  const add = (field: Buffer): readonly Words[] => {
    const value = hash.get(field);
    return value ? [['HSET', key, field, value], ...fieldDeadlineCommands(key, hash, field)] : [];
  };
  return byName(hash.trees[0], add, ['HDEL', key]);
}

export function setCommands(key: Buffer, set: SetValue): Iterable<Words> {
  return byName(set.trees[0], (member) => (set.has(member) ? [['SADD', key, member]] : []), ['SREM', key]);
}

export function sortedSetCommands(key: Buffer, set: SortedSetValue): Iterable<Words> {
  const add = (member: Buffer): readonly Words[] => {
    const score = set.score(member);
    return score === undefined ? [] : [['ZADD', key, scoreText(score), member]];
  };
  // Only the tree of scores loses the members of a long range at once.
  return byName(set.trees[0], add, ['ZREM', key], memberIn);
}

/**
 * Redis inserts and removes by value, not by position. So the element at the position is first replaced with a marker.
 *
 * @returns null if the edits have no such translation
 */
export function listCommands(key: Buffer, list: ListValue, marker: string): readonly Words[] | null {
  const edits = [...editsOf(list.trees[0])];
  const countOf = (wanted: number): number => edits.reduce((sum, { kind }) => sum + Number(kind === wanted), 0);
  let size = list.size - countOf(EDIT.insertAt) + countOf(EDIT.deleteAt);
  const commands: Words[] = [];
  /** Elements that are replaced with the marker, and their lowest and highest index. One LREM removes them all. */
  let [marked, lowest, highest] = [0, 0, 0];
  const removeMarked = (): void => {
    if (marked > 0) commands.push(['LREM', key, String(marked), marker]);
    marked = 0;
  };
  for (const [at, { kind, place, value }] of edits.entries()) {
    if (kind !== EDIT.deleteAt || (place >= lowest && place + marked <= highest)) removeMarked();
    if (kind === EDIT.replaceAt) commands.push(['LSET', key, String(place), value]);
    else if (kind === EDIT.insertAt) {
      const next = at === edits.length - 1 ? list.at(place + 1) : undefined;
      if (place === 0 || place === size) commands.push([place === 0 ? 'LPUSH' : 'RPUSH', key, value]);
      else if (!next) return null;
      else {
        commands.push(['LSET', key, String(place), marker], ['LINSERT', key, 'BEFORE', marker, value]);
        commands.push(['LSET', key, String(place + 1), next]);
      }
      size += 1;
    } else {
      size -= 1;
      if (size === 0) return null;
      if (marked === 0 && (place === 0 || place === size)) commands.push([place === 0 ? 'LPOP' : 'RPOP', key]);
      else {
        const index = place < lowest ? place : place + marked;
        [lowest, highest] = marked === 0 ? [index, index] : [Math.min(lowest, index), Math.max(highest, index)];
        marked += 1;
        commands.push(['LSET', key, String(index), marker]);
      }
    }
  }
  removeMarked();
  return commands;
}
