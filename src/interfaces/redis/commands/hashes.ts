/** Commands on hashes. */
import { arrayReply, bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt, parseInteger, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { FAST_GROW, FAST_READ, FAST_WRITE, ONE_KEY, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type {
  Action,
  CommandArguments,
  CommandDefinition,
  KeyspaceView,
  KeyspaceWriter,
} from '../../../storage/keyspace/commands/command.ts';
import {
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  OVERFLOW,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  wrongNumberOfArguments,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { NUMBER_CHARACTERS_MAX, parseLongDouble } from './long-double.ts';
import { HashValue } from '../../../storage/keyspace/values/hash.ts';
import type { HashField } from '../../../storage/keyspace/values/hash.ts';
import {
  collectionAt,
  editable,
  elementReply,
  indexAt,
  parseCollectionScan,
  streamedReply,
  mapped,
  valueReplies,
} from './collections.ts';
import type { Scannable } from './collections.ts';
import { addFloat, addIntegers } from './numbers.ts';
import { drawRanks, repeatedly } from './sets.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';
import { directAddition, directHget } from './direct-collections.ts';
import type { Element } from '../../../storage/keyspace/values/element-tree.ts';

/** The hash at a key, without its expired fields. */
export function hashAt(view: KeyspaceView, key: Key): HashValue {
  return collectionAt(view, key, HashValue).asOf(view.nowMs);
}

/** Like `editable`. Expired fields count as missing. */
export function editableHash(writer: KeyspaceWriter, key: Key): ReturnType<typeof editable<HashValue>> {
  const found = editable(writer, key, HashValue);
  found.value.expireAt(writer.nowMs);
  return found;
}

/** HSET and HMSET. */
function parseHset(name: 'hset' | 'hmset', reply: (added: number) => Reply): CommandDefinition['parse'] {
  return (command, keys) => {
    if (command.length % 2 !== 0) return invalid(wrongNumberOfArguments(name));
    const key = keyAt(keys, 0);
    return growingWrite((writer) => {
      const { value: hash, deadlineMs } = editableHash(writer, key);
      if (command.length > 4) hash.expect(command.filter((_, at) => at >= 2 && at % 2 === 0));
      let added = 0;
      for (let at = 2; at < command.length; at += 2) {
        if (hash.set(argumentAt(command, at), argumentAt(command, at + 1))) added += 1;
      }
      writer.put(key, hash, deadlineMs);
      writer.notify('h', 'hset', key);
      return reply(added);
    });
  };
}

function parseHsetnx(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const field = argumentAt(command, 2);
  return growingWrite((writer) => {
    const { value: hash, deadlineMs } = editableHash(writer, key);
    if (hash.has(field)) return integerReply(0);
    hash.set(field, argumentAt(command, 3));
    writer.put(key, hash, deadlineMs);
    writer.notify('h', 'hset', key);
    return integerReply(1);
  });
}

function parseHget(command: CommandArguments, keys: readonly Key[]): Action {
  const field = argumentAt(command, 2);
  return read((view) => elementReply(view, hashAt(view, keyAt(keys, 0)).get(field)));
}

function parseHmget(command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    const hash = hashAt(view, keyAt(keys, 0));
    const fields = command.slice(2);
    hash.expect(fields);
    const values = valueReplies(view, fields, (field) => hash.getStored(field));
    return values ? arrayReply(values) : REPLY_TOO_LONG;
  });
}

function parseHdel(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const { value: hash, deadlineMs } = editableHash(writer, key);
    const fields = command.slice(2);
    hash.expect(fields);
    const removed = fields.filter((field) => hash.delete(field)).length;
    if (removed > 0) {
      writer.notify('h', 'hdel', key);
      writer.putOrRemove(key, hash, deadlineMs);
    }
    return integerReply(removed);
  });
}

function parseHlen(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(hashAt(view, keyAt(keys, 0)).size));
}

function parseHexists(command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(hashAt(view, keyAt(keys, 0)).has(argumentAt(command, 2)) ? 1 : 0));
}

function parseHstrlen(command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(hashAt(view, keyAt(keys, 0)).getStored(argumentAt(command, 2))?.length ?? 0));
}

/** HGETALL, HKEYS and HVALS. */
function parseHgetall(part: 'all' | 'fields' | 'values'): CommandDefinition['parse'] {
  return (_command, keys) =>
    read((view) => {
      const hash = hashAt(view, keyAt(keys, 0));
      const streamed = streamedReply(view, hash, part === 'all' ? 'map' : 'array', hash.size, function* (clone) {
        for (const [field, value] of clone.from(0, part !== 'fields')) {
          if (part !== 'values') yield bulkReply(field);
          if (part !== 'fields') yield bulkReply(value);
        }
      });
      if (streamed) return streamed;
      const fields = fieldReplies(view, hash.from(0, part !== 'fields'), part);
      if (!fields) return REPLY_TOO_LONG;
      if (part === 'all') return { type: 'map', entries: fields };
      return arrayReply(fields.map(([field, value]) => (part === 'fields' ? field : value)));
    });
}

/** Null if the fields don't fit into the reply. */
function fieldReplies(
  view: KeyspaceView,
  fields: Iterable<HashField>,
  part: 'all' | 'fields' | 'values',
): readonly (readonly [Reply, Reply])[] | null {
  const replies: (readonly [Reply, Reply])[] = [];
  for (const [field, value] of fields) {
    const bytes = (part === 'values' ? 0 : field.length) + (part === 'fields' ? 0 : value.length);
    if (!view.budget.spendReplyBytes(bytes, part === 'all' ? 2 : 1)) return null;
    replies.push([part === 'values' ? NULL : bulkReply(field), part === 'fields' ? NULL : bulkReply(value)]);
  }
  return replies;
}

const NOT_AN_INTEGER_FIELD = errorReply('ERR hash value is not an integer');
const NOT_A_FLOAT_FIELD = errorReply('ERR hash value is not a float');

function parseHincrby(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const field = argumentAt(command, 2);
  const amount = integerAt(command, 3);
  if (amount === null) return invalid(NOT_AN_INTEGER);
  return growingWrite((writer) => {
    const { value: hash, deadlineMs } = editableHash(writer, key);
    const current = hash.get(field);
    const before = current ? parseInteger(current) : 0;
    if (before === null) return NOT_AN_INTEGER_FIELD;
    const sum = addIntegers(before, amount);
    if (sum === null) return OVERFLOW;
    hash.set(field, Buffer.from(String(sum), 'latin1'), true);
    writer.put(key, hash, deadlineMs);
    writer.notify('h', 'hincrby', key);
    return integerReply(sum);
  });
}

function parseHincrbyfloat(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const field = argumentAt(command, 2);
  const bytes = argumentAt(command, 3);
  const amount = bytes.length > NUMBER_CHARACTERS_MAX ? null : parseLongDouble(textOf(bytes));
  if (amount === null) return invalid(NOT_A_FLOAT);
  if (amount === 'infinite') return invalid(errorReply('ERR value is NaN or Infinity'));
  return growingWrite((writer) => {
    const { value: hash, deadlineMs } = editableHash(writer, key);
    const sum = addFloat(writer, hash.get(field), amount);
    if (!sum.ok) return sum.reason === NOT_A_FLOAT ? NOT_A_FLOAT_FIELD : sum.reason;
    hash.set(field, sum.value, true);
    writer.put(key, hash, deadlineMs);
    writer.notify('h', 'hincrbyfloat', key);
    return bulkReply(sum.value);
  });
}

function parseHrandfield(command: CommandArguments, keys: readonly Key[]): Action {
  const count = command.length > 2 ? indexAt(command, 2) : 1;
  if (typeof count !== 'number') return invalid(count);
  const withValues = command.length > 3;
  if (command.length > 4 || (withValues && optionAt(command, 3) !== 'WITHVALUES')) return invalid(SYNTAX_ERROR);
  if (Math.abs(count) > Number.MAX_SAFE_INTEGER / 2) return invalid(errorReply('ERR value is out of range'));
  return read((view) => {
    const hash = hashAt(view, keyAt(keys, 0)).ranked();
    if (hash.size === 0) return command.length === 2 ? NULL : arrayReply([]);
    if (command.length === 2) return elementReply(view, hash.at(view.draw(hash.size), withValues)[0]);
    if (count > 0 && count < hash.size && !view.budget.spendElements(count)) return ELEMENTS_EXCEEDED;
    if (count < hash.size && count > view.budget.collectedItemsMax) return REPLY_TOO_LONG;
    const drawn =
      count < 0
        ? repeatedly(-count, () => hash.at(view.draw(hash.size), withValues))
        : count >= hash.size
          ? hash.from(0, withValues)
          : mapped(drawRanks(view, hash.size, count), (rank) => hash.at(rank, withValues));
    const fields = fieldReplies(view, drawn, withValues ? 'all' : 'fields');
    if (!fields) return REPLY_TOO_LONG;
    return withValues ? { type: 'pairs', entries: fields } : arrayReply(fields.map(([field]) => field));
  });
}

function parseHscan(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  return parseCollectionScan(
    command,
    (view, position, onlyNames) => {
      const hash = hashAt(view, keyAt(keys, 0));
      return { isPacked: hash.packed !== null, elements: scannable(hash, hash.elementsFrom(hash.rankOf(position), !onlyNames)) };
    },
    hasNewOptions ? 'NOVALUES' : null,
  );
}

function* scannable(hash: HashValue, fields: Iterable<Element>): Generator<Scannable, void, undefined> {
  for (const field of fields) yield { position: field.order, name: field.key, rest: field, isDeleted: hash.hasExpired(field) };
}

// prettier-ignore
export const hashCommands = dataCommands('hash', [
  { name: 'hset', syntax: 'key (field value)...', since: '2.0.0', summary: 'Stores fields in a hash',
    opcode: 64, arity: -4, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'hash',
    parse: parseHset('hset', integerReply),
    direct: directAddition('hash', parseHset('hset', integerReply)) },
  { name: 'hmset', syntax: 'key (field value)...', since: '2.0.0', summary: 'Stores fields in a hash, and replies with OK',
    opcode: 65, arity: -4, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'hash',
    parse: parseHset('hmset', () => OK),
    direct: directAddition('hash', parseHset('hmset', () => OK)) },
  { name: 'hget', syntax: 'key field', since: '2.0.0', summary: 'Reads one field of a hash',
    opcode: 66, arity: 3, flags: FAST_READ, keys: ONE_KEY, valueType: 'hash', parse: parseHget,
    direct: directHget },
  { name: 'hdel', syntax: 'key field...', since: '2.0.0', summary: 'Removes fields from a hash',
    opcode: 67, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'hash', parse: parseHdel },
  { name: 'hlen', syntax: 'key', since: '2.0.0', summary: 'Counts the fields of a hash',
    opcode: 68, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'hash', parse: parseHlen },
  { name: 'hgetall', syntax: 'key', since: '2.0.0', summary: 'Reads a whole hash',
    opcode: 69, arity: 2, flags: READ, keys: ONE_KEY, valueType: 'hash', parse: parseHgetall('all') },
  { name: 'hkeys', syntax: 'key', since: '2.0.0', summary: 'Lists the field names of a hash',
    opcode: 70, arity: 2, flags: READ, keys: ONE_KEY, valueType: 'hash', parse: parseHgetall('fields') },
  { name: 'hvals', syntax: 'key', since: '2.0.0', summary: 'Lists the values of a hash',
    opcode: 71, arity: 2, flags: READ, keys: ONE_KEY, valueType: 'hash', parse: parseHgetall('values') },
  { name: 'hsetnx', syntax: 'key field value', since: '2.0.0', summary: 'Stores a field unless the hash has it',
    opcode: 72, arity: 4, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'hash', parse: parseHsetnx },
  { name: 'hmget', syntax: 'key field...', since: '2.0.0', summary: 'Reads several fields of a hash',
    opcode: 73, arity: -3, flags: FAST_READ, keys: ONE_KEY, valueType: 'hash', parse: parseHmget },
  { name: 'hexists', syntax: 'key field', since: '2.0.0', summary: 'Tells whether a hash has a field',
    opcode: 74, arity: 3, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'hash', parse: parseHexists },
  { name: 'hstrlen', syntax: 'key field', since: '3.2.0', summary: "Counts the bytes of a field's value",
    opcode: 75, arity: 3, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'hash', parse: parseHstrlen },
  { name: 'hincrby', syntax: 'key field increment:int', since: '2.0.0', summary: 'Adds a whole number to a field',
    opcode: 76, arity: 4, flags: FAST_GROW, keys: ONE_KEY, valueType: 'hash', parse: parseHincrby },
  { name: 'hincrbyfloat', syntax: 'key field increment:float', since: '2.6.0', summary: 'Adds a decimal number to a field',
    opcode: 77, arity: 4, flags: FAST_GROW, keys: ONE_KEY, valueType: 'hash', parse: parseHincrbyfloat },
  { name: 'hrandfield', syntax: 'key [count:int [WITHVALUES]]', since: '6.2.0', summary: 'Picks fields of a hash at random',
    opcode: 78, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'hash', parse: parseHrandfield },
  { name: 'hscan', syntax: 'key cursor:int [MATCH:pattern:pattern] [COUNT:count:int] [NOVALUES]', since: '2.8.0',
    summary: 'Reads a hash a page at a time',
    opcode: 79, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'hash', ...withNewOptions(parseHscan) },
]);
