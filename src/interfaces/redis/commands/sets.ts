/** Commands on sets. */
import { arrayReply, integerReply, NULL, bytesIn } from '../../../base/reply.ts';
import { argumentAt, optionAt, parseInteger } from '../../../storage/keyspace/commands/arguments.ts';
import { ALL_KEYS, countedKeys, FAST_GROW, FAST_READ, FAST_WRITE, GROW, ONE_KEY, READ, TWO_KEYS } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, rearrangingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type {
  Action,
  CommandArguments,
  CommandDefinition,
  KeyspaceView,
  KeyspaceWriter,
} from '../../../storage/keyspace/commands/command.ts';
import {
  INTEGER_OUT_OF_RANGE,
  NOT_POSITIVE,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
} from '../../../storage/keyspace/commands/errors.ts';
import { hashOf } from '../../../storage/keyspace/keys/key.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SetValue } from '../../../storage/keyspace/values/set.ts';
import {
  bulkReplies,
  collectionAt,
  countAt,
  editable,
  elementReply,
  elementsReply,
  streamedReply,
  indexAt,
  intersectionSize,
  parseCollectionScan,
  elementsOf,
  store,
  mapped,
} from './collections.ts';
import type { Combination } from './collections.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { directAddition } from './direct-collections.ts';
import { combinedBytesMin, isSmallEdit, openSources, repliedLimit, storedLimit } from './result-limits.ts';
import { KeptBytes } from './selection.ts';
import type { Reply } from '../../../base/reply.ts';
import { asBuffer } from '../../../base/bytes.ts';
import { portions } from '../../../storage/keyspace/values/collection.ts';

function parseSadd(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return growingWrite((writer) => {
    const { value: set, deadlineMs } = editable(writer, key, SetValue);
    const members = command.slice(2);
    set.expect(members);
    const added = members.filter((member) => set.add(member)).length;
    if (added > 0) {
      writer.put(key, set, deadlineMs);
      writer.notify('s', 'sadd', key);
    }
    return integerReply(added);
  });
}

function parseSrem(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const { value: set, deadlineMs } = editable(writer, key, SetValue);
    const members = command.slice(2);
    set.expect(members);
    const removed = members.filter((member) => set.delete(member)).length;
    if (removed > 0) {
      writer.notify('s', 'srem', key);
      writer.putOrRemove(key, set, deadlineMs);
    }
    return integerReply(removed);
  });
}

function parseScard(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(collectionAt(view, keyAt(keys, 0), SetValue).size));
}

/** SISMEMBER and SMISMEMBER. */
function parseSismember(isMany: boolean): CommandDefinition['parse'] {
  return (command, keys) =>
    read((view) => {
      const set = collectionAt(view, keyAt(keys, 0), SetValue);
      const members = command.slice(2);
      set.expect(members);
      const replies = members.map((member) => integerReply(set.has(member) ? 1 : 0));
      return isMany ? arrayReply(replies) : (replies[0] ?? NULL);
    });
}

function parseSmembers(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    const set = collectionAt(view, keyAt(keys, 0), SetValue);
    const streamed = streamedReply(view, set, 'set', set.size, (clone) => bulkReplies(listedMembers(clone)));
    return streamed ?? elementsReply(view, listedMembers(set), 'set');
  });
}

/** The default of `set-max-intset-entries` in Redis. */
const SORTED_INTEGERS_MAX = 512;

/** Redis lists a small set of integers in ascending order. It doesn't promise that, but applications rely on it. */
function listedMembers(set: SetValue): Iterable<Buffer> {
  if (set.size > SORTED_INTEGERS_MAX) return set.from();
  const integers: { readonly member: Buffer; readonly value: number | bigint }[] = [];
  for (const member of set.from()) {
    const value = parseInteger(member);
    if (value === null) return set.from();
    integers.push({ member, value });
  }
  return integers.sort((one, other) => (one.value < other.value ? -1 : 1)).map(({ member }) => member);
}

/** Returns `count` distinct random ranks below `size` (Floyd 1987). */
export function drawRanks(view: KeyspaceView, size: number, count: number): readonly number[] {
  const drawn = new Set<number>();
  for (let limit = size - count; limit < size; limit += 1) {
    const rank = view.draw(limit + 1);
    drawn.add(drawn.has(rank) ? limit : rank);
  }
  return [...drawn];
}

function parseSpop(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const count = command.length > 2 ? countAt(command, 2) : 1;
  if (count === null) return invalid(NOT_POSITIVE);
  if (command.length > 3) return invalid(SYNTAX_ERROR);
  return write((writer) => {
    const { value: set, deadlineMs } = editable(writer, key, SetValue);
    const popped = Math.min(count, set.size);
    if (!writer.budget.spendElements(popped)) return ELEMENTS_EXCEEDED;
    if (!writer.budget.isFormat2 && popped > writer.budget.collectedItemsMax) return REPLY_TOO_LONG;
    const isAll = popped === set.size;
    const members = isAll ? set.from() : mapped(drawRanks(writer, set.size, popped), (rank) => set.at(rank));
    const reply = elementsReply(writer, members, 'set');
    if (reply.type !== 'set') return reply;
    if (popped > 0) {
      writer.notify('s', 'spop', key);
      if (isAll) {
        writer.remove(key);
        writer.notify('g', 'del', key);
      } else {
        for (const item of reply.items) set.delete(asBuffer(bytesIn(item)));
        writer.put(key, set, deadlineMs);
      }
    }
    return command.length > 2 ? reply : (reply.items[0] ?? NULL);
  });
}

function parseSrandmember(command: CommandArguments, keys: readonly Key[]): Action {
  const count = command.length > 2 ? indexAt(command, 2) : 1;
  if (typeof count !== 'number') return invalid(count);
  if (command.length > 3) return invalid(SYNTAX_ERROR);
  if (Math.abs(count) > Number.MAX_SAFE_INTEGER / 2) return invalid(INTEGER_OUT_OF_RANGE);
  return read((view) => {
    const set = collectionAt(view, keyAt(keys, 0), SetValue);
    if (command.length === 2) return elementReply(view, set.size === 0 ? undefined : set.at(view.draw(set.size)));
    if (set.size === 0) return arrayReply([]);
    if (count >= set.size) return elementsReply(view, set.from());
    if (!view.budget.spendElements(Math.max(0, count))) return ELEMENTS_EXCEEDED;
    if (count > view.budget.collectedItemsMax) return REPLY_TOO_LONG;
    if (count >= 0)
      return elementsReply(
        view,
        mapped(drawRanks(view, set.size, count), (rank) => set.at(rank)),
      );
    return elementsReply(
      view,
      repeatedly(-count, () => set.at(view.draw(set.size))),
    );
  });
}

/** With a negative count, a member may be returned more than once. */
export function* repeatedly<Element>(count: number, draw: () => Element): Generator<Element, void, undefined> {
  for (let left = count; left > 0; left -= 1) yield draw();
}

function parseSmove(command: CommandArguments, keys: readonly Key[]): Action {
  const [from, to] = [keyAt(keys, 0), keyAt(keys, 1)];
  const member = argumentAt(command, 3);
  return rearrangingWrite((writer) => {
    const source = editable(writer, from, SetValue);
    if (!source.entry) return integerReply(0);
    const current = writer.find(to);
    if (source.entry.type !== 'set' || (current && current.type !== 'set')) return WRONG_TYPE;
    if (from.bytes.equals(to.bytes)) return integerReply(source.value.has(member) ? 1 : 0);
    if (!source.value.delete(member)) return integerReply(0);
    writer.notify('s', 'srem', from);
    writer.putOrRemove(from, source.value, source.deadlineMs);
    const target = editable(writer, to, SetValue);
    if (target.value.add(member)) {
      writer.put(to, target.value, target.deadlineMs);
      writer.notify('s', 'sadd', to);
    }
    return integerReply(1);
  });
}

function setsAt(view: KeyspaceView, keys: readonly Key[]): readonly SetValue[] | Reply {
  return openSources(view, keys, (key) => collectionAt(view, key, SetValue));
}

function* membersOfAll(sets: readonly SetValue[]): Generator<Buffer, void, undefined> {
  for (const set of sets) yield* set.from();
}

/** The members of a combination, each once, in the order in which they were found. */
function* combine(kind: Combination, sets: readonly SetValue[]): Generator<Buffer, void, undefined> {
  const [first, ...others] = sets;
  if (!first) return;
  if (kind === 'union') {
    const seen = new SetValue(first.pages);
    for (const member of membersOfAll(sets)) if (seen.add(member)) yield member;
  } else if (kind === 'difference') {
    for (const member of first.from()) if (!others.some((other) => other.has(member))) yield member;
  } else {
    const [smallest, ...larger] = sets.toSorted((left, right) => left.size - right.size);
    for (const member of smallest?.from() ?? []) if (larger.every((other) => other.has(member))) yield member;
  }
}

/** SUNION, SINTER and SDIFF. */
function parseCombination(kind: Combination): CommandDefinition['parse'] {
  return (_command, keys) =>
    read((view) => {
      const sets = setsAt(view, keys);
      if ('type' in sets) return sets;
      if (!repliedLimit(view, 1)(combinedBytesMin(kind, sets))) return REPLY_TOO_LONG;
      if (!view.budget.spendElements(elementsOf(kind, sets))) return ELEMENTS_EXCEEDED;
      const kept = new KeptBytes();
      return elementsReply(
        view,
        mapped(combine(kind, sets), (member) => kept.keep(member)),
        'set',
      );
    });
}

/** SUNIONSTORE, SINTERSTORE and SDIFFSTORE. */
function parseStoredCombination(kind: Combination): CommandDefinition['parse'] {
  return (command, keys) => {
    const [target, sources] = [keyAt(keys, 0), keys.slice(1)];
    const name = argumentAt(command, 0).toString('latin1').toLowerCase();
    return growingWrite((writer) => {
      if (sources.some((key) => (writer.find(key)?.type ?? 'set') !== 'set')) return WRONG_TYPE;
      const sets = setsAt(writer, sources);
      if ('type' in sets) return sets;
      const targetAt = sources.findIndex(({ bytes }) => bytes.equals(target.bytes));
      if (isSmallEdit(writer, kind, sets, targetAt))
        return combineInPlace(writer, kind, target, sets.toSpliced(targetAt, 1), name);
      const fits = storedLimit(writer);
      if (!fits(combinedBytesMin(kind, sets))) return writer.budget.noRoomForResult;
      if (!writer.budget.spendElements(elementsOf(kind, sets))) return ELEMENTS_EXCEEDED;
      const result = new SetValue(writer.pages);
      for (const member of kind === 'union' ? membersOfAll(sets) : combine(kind, sets))
        if (result.add(member) && !fits(result.length)) return writer.budget.noRoomForResult;
      return store(writer, target, result, 's', name);
    });
  };
}

/** See `isSmallEdit`. Nothing changes until all edits are known to fit. */
function combineInPlace(writer: KeyspaceWriter, kind: Combination, key: Key, others: readonly SetValue[], event: string): Reply {
  const { value: set } = editable(writer, key, SetValue);
  const [changed, fits, isUnion] = [new SetValue(writer.pages), storedLimit(writer), kind === 'union'];
  writer.budget.spendElements(2 * elementsOf('union', others));
  for (const members of portions(membersOfAll(others), ({ length }) => length)) {
    set.expect(members);
    for (const member of members) if (set.has(member) !== isUnion) changed.add(member);
    if (!fits(changed.length)) return writer.budget.noRoomForResult;
  }
  if (isUnion && !writer.budget.spendGeneratedBytes(changed.length)) return writer.budget.noRoomForResult;
  for (const member of changed.from()) {
    if (isUnion) set.add(member);
    else set.delete(member);
  }
  writer.put(key, set, null);
  writer.notify('s', event, key);
  return integerReply(set.size);
}

function parseSintercard(command: CommandArguments, keys: readonly Key[]): Action {
  const keyCount = countAt(command, 1, 1);
  if (keyCount === null) return invalid({ type: 'error', message: 'ERR numkeys should be greater than 0' });
  if (keyCount > command.length - 2)
    return invalid({ type: 'error', message: "ERR Number of keys can't be greater than number of args" });
  let limit = 0;
  for (let at = 2 + keyCount; at < command.length; at += 2) {
    if (optionAt(command, at) !== 'LIMIT' || at + 1 >= command.length) return invalid(SYNTAX_ERROR);
    const given = countAt(command, at + 1);
    if (given === null) return invalid({ type: 'error', message: "ERR LIMIT can't be negative" });
    limit = given;
  }
  return read((view) => {
    const sets = setsAt(view, keys);
    return 'type' in sets ? sets : intersectionSize(view, sets, limit);
  });
}

function parseSscan(command: CommandArguments, keys: readonly Key[]): Action {
  return parseCollectionScan(command, (view, position) => {
    const set = collectionAt(view, keyAt(keys, 0), SetValue);
    return { isPacked: set.packed !== null, elements: scannable(set.from(set.rankOf(position))) };
  });
}

function* scannable(
  members: Iterable<Buffer>,
): Generator<{ readonly position: number; readonly name: Buffer; readonly rest: null }, void, undefined> {
  for (const member of members) yield { position: hashOf(member), name: member, rest: null };
}

// prettier-ignore
export const setCommands = dataCommands('set', [
  { name: 'sadd', syntax: 'key member...', since: '1.0.0', summary: 'Adds members to a set',
    opcode: 128, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'set', parse: parseSadd,
    direct: directAddition('set', parseSadd) },
  { name: 'srem', syntax: 'key member...', since: '1.0.0', summary: 'Removes members from a set',
    opcode: 129, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'set', parse: parseSrem },
  { name: 'scard', syntax: 'key', since: '1.0.0', summary: 'Counts the members of a set',
    opcode: 130, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'set', parse: parseScard },
  { name: 'sismember', syntax: 'key member', since: '1.0.0', summary: 'Tells whether a set contains a value',
    opcode: 131, arity: 3, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'set', parse: parseSismember(false) },
  { name: 'smismember', syntax: 'key member...', since: '6.2.0', summary: 'Tells for each value whether a set contains it',
    opcode: 132, arity: -3, flags: FAST_READ, keys: ONE_KEY, valueType: 'set', parse: parseSismember(true) },
  { name: 'smembers', syntax: 'key', since: '1.0.0', summary: 'Reads a whole set',
    opcode: 133, arity: 2, flags: READ, keys: ONE_KEY, valueType: 'set', parse: parseSmembers },
  { name: 'spop', syntax: 'key [count:int]', since: '1.0.0', summary: 'Takes members from a set at random',
    opcode: 134, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'set', parse: parseSpop },
  { name: 'srandmember', syntax: 'key [count:int]', since: '1.0.0',
    summary: 'Picks members of a set at random, and leaves them there',
    opcode: 135, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'set', parse: parseSrandmember },
  { name: 'smove', syntax: 'source:key destination:key member', since: '1.0.0', summary: 'Transfers a member to another set',
    opcode: 136, arity: 4, flags: FAST_WRITE, keys: TWO_KEYS, access: 'RW W', parse: parseSmove },
  { name: 'sunion', syntax: 'key...', since: '1.0.0', summary: 'Lists the members that are in any of the sets',
    opcode: 137, arity: -2, flags: READ, keys: ALL_KEYS, valueType: 'set', parse: parseCombination('union') },
  { name: 'sinter', syntax: 'key...', since: '1.0.0', summary: 'Lists the members that are in all of the sets',
    opcode: 138, arity: -2, flags: READ, keys: ALL_KEYS, valueType: 'set', parse: parseCombination('intersection') },
  { name: 'sdiff', syntax: 'key...', since: '1.0.0', summary: 'Lists the members that only the first set has',
    opcode: 139, arity: -2, flags: READ, keys: ALL_KEYS, valueType: 'set', parse: parseCombination('difference') },
  { name: 'sunionstore', syntax: 'destination:key key...', since: '1.0.0', summary: 'Stores the result of SUNION',
    opcode: 140, arity: -3, flags: GROW, keys: ALL_KEYS, access: 'W R', parse: parseStoredCombination('union') },
  { name: 'sinterstore', syntax: 'destination:key key...', since: '1.0.0', summary: 'Stores the result of SINTER',
    opcode: 141, arity: -3, flags: GROW, keys: ALL_KEYS, access: 'W R', parse: parseStoredCombination('intersection') },
  { name: 'sdiffstore', syntax: 'destination:key key...', since: '1.0.0', summary: 'Stores the result of SDIFF',
    opcode: 142, arity: -3, flags: GROW, keys: ALL_KEYS, access: 'W R', parse: parseStoredCombination('difference') },
  { name: 'sintercard', syntax: 'numkeys:int key... [LIMIT:limit:int]', since: '7.0.0',
    summary: 'Counts the members that are in all of the sets',
    opcode: 143, arity: -3, flags: READ, keys: countedKeys(1), valueType: 'set', parse: parseSintercard },
  { name: 'sscan', syntax: 'key cursor:int [MATCH:pattern:pattern] [COUNT:count:int]', since: '2.8.0',
    summary: 'Reads a set a page at a time',
    opcode: 144, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'set', parse: parseSscan },
]);
