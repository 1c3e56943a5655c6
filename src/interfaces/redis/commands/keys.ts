/** Commands that work on keys of any type: DEL, EXISTS, RENAME, COPY, FLUSHALL … */
import { integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, rearrangingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import { ALL_KEYS, FAST_READ, FAST_WRITE, GROW, ONE_KEY, TWO_KEYS, WRITE } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  DATABASE_OUT_OF_RANGE,
  INTEGER_OUT_OF_RANGE,
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  SAME_OBJECT,
  SYNTAX_ERROR,
} from '../../../storage/keyspace/commands/errors.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../../base/databases.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import { withNewOptions } from './new-options.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';

/** DEL and UNLINK. */
function parseDelete(_command: CommandArguments, keys: readonly Key[]): Action {
  return write((writer) => {
    let removed = 0;
    for (const key of keys) {
      if (!writer.remove(key)) continue;
      removed += 1;
      writer.notify('g', 'del', key);
    }
    return integerReply(removed);
  });
}

/** EXISTS and TOUCH. A key that is given twice counts twice. TOUCH changes nothing, because we have no LRU eviction. */
function parseExists(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(keys.filter((key) => view.find(key)).length));
}

function parseType(_command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return read((view) => ({ type: 'simple', text: view.find(key)?.type ?? 'none' }));
}

/** RENAME. Its value already counts towards the memory limit, but the new name may be longer. */
function parseRename(_command: CommandArguments, keys: readonly Key[]): Action {
  return rearrangingWrite((writer) => rename(writer, keyAt(keys, 0), keyAt(keys, 1), true));
}

function parseRenamenx(_command: CommandArguments, keys: readonly Key[]): Action {
  return rearrangingWrite((writer) => rename(writer, keyAt(keys, 0), keyAt(keys, 1), false));
}

function rename(writer: KeyspaceWriter, from: Key, to: Key, replaces: boolean): Reply {
  if (!writer.find(from)) return NO_SUCH_KEY;
  if (from.bytes.equals(to.bytes)) return replaces ? OK : integerReply(0);

  if (!replaces && writer.find(to)) return integerReply(0);
  writer.transfer('move', from, to);
  writer.notify('g', 'rename_from', from);
  writer.notify('g', 'rename_to', to);
  return replaces ? OK : integerReply(1);
}

const INT32_MIN = -(2 ** 31);
const INT32_MAX = 2 ** 31 - 1;

function parseCopy(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean, selected: number): Action {
  let replaces = false;
  let target = selected;
  for (let at = 3; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'REPLACE') replaces = true;
    else if (option === 'DB' && at + 1 < command.length) {
      at += 1;
      const database = integerAt(command, at);
      if (database === null) return invalid(NOT_AN_INTEGER);
      if (database < INT32_MIN || database > INT32_MAX) return invalid(INTEGER_OUT_OF_RANGE);
      if (database < 0 || database >= (hasNewOptions ? DATABASES_MAX : DATABASES_MIN)) return invalid(DATABASE_OUT_OF_RANGE);
      target = Number(database);
    } else return invalid(SYNTAX_ERROR);
  }
  const from = keyAt(keys, 0);
  const { bytes, position } = keyAt(keys, 1);
  const to = new Key(bytes, target, position);
  if (from.bytes.equals(bytes) && target === selected) return invalid(SAME_OBJECT);
  return growingWrite((writer) =>
    target === selected || target < writer.databaseCount ? copy(writer, from, to, replaces) : DATABASE_OUT_OF_RANGE,
  );
}

function copy(writer: KeyspaceWriter, from: Key, to: Key, replaces: boolean): Reply {
  const current = writer.find(from);
  if (!current || (!replaces && writer.find(to))) return integerReply(0);
  if (!writer.budget.spendGeneratedBytes(current.length)) return writer.budget.noRoomForResult;
  writer.transfer('copy', from, to);
  writer.notify('g', 'copy_to', to);
  return integerReply(1);
}

function parseFlushdb(command: CommandArguments, _keys: readonly Key[], database: number): Action {
  return flush(command, () => [database]);
}

function parseFlushall(command: CommandArguments): Action {
  return flush(command, ({ databaseCount }) => Array.from({ length: databaseCount }, (_, number) => number));
}

function flush(command: CommandArguments, databasesOf: (writer: KeyspaceWriter) => readonly number[]): Action {
  const option = optionAt(command, 1);
  if (command.length > 2 || (command.length === 2 && option !== 'ASYNC' && option !== 'SYNC')) return invalid(SYNTAX_ERROR);
  return write((writer) => {
    if (!writer.budget.hasElementsLeft()) return ELEMENTS_EXCEEDED;
    for (const database of databasesOf(writer)) writer.removeAll(database);
    return OK;
  });
}

// prettier-ignore
export const keyCommands = dataCommands('generic', [
  { name: 'copy', syntax: 'source:key destination:key [DB:destination-db:int] [REPLACE]', since: '6.2.0',
    summary: 'Duplicates a value under another key, optionally in another database',
    opcode: 17, arity: -3, flags: GROW, keys: TWO_KEYS, access: 'R W', ...withNewOptions(parseCopy) },
  { name: 'del', syntax: 'key...', since: '1.0.0', summary: 'Removes keys',
    opcode: 21, arity: -2, flags: WRITE, keys: ALL_KEYS, access: 'W', parse: parseDelete },
  { name: 'exists', syntax: 'key...', since: '1.0.0', summary: 'Counts how many of the named keys exist',
    opcode: 22, arity: -2, flags: FAST_READ, keys: ALL_KEYS, access: '-', parse: parseExists },
  { name: 'flushall', syntax: '[ASYNC | SYNC]', since: '1.0.0', group: 'server', summary: 'Empties every database',
    opcode: 26, arity: -1, flags: WRITE, categories: ['keyspace', 'dangerous'], parse: parseFlushall },
  { name: 'flushdb', syntax: '[ASYNC | SYNC]', since: '1.0.0', group: 'server', summary: 'Empties the selected database',
    opcode: 27, arity: -1, flags: WRITE, categories: ['keyspace', 'dangerous'], parse: parseFlushdb },
  { name: 'rename', syntax: 'key newkey:key', since: '1.0.0',
    summary: 'Gives a value another key, replacing what that key held',
    opcode: 48, arity: 3, flags: WRITE, keys: TWO_KEYS, access: 'RW W', parse: parseRename },
  { name: 'renamenx', syntax: 'key newkey:key', since: '1.0.0', summary: 'Gives a value another key, unless that key exists',
    opcode: 49, arity: 3, flags: FAST_WRITE, keys: TWO_KEYS, access: 'RW W', parse: parseRenamenx },
  { name: 'touch', syntax: 'key...', since: '3.2.1', summary: 'Counts how many of the named keys exist, without reading them',
    opcode: 58, arity: -2, flags: FAST_READ, keys: ALL_KEYS, access: '-', parse: parseExists },
  { name: 'type', syntax: 'key', since: '1.0.0', summary: 'Tells which data type a key holds',
    opcode: 60, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', parse: parseType },
  { name: 'unlink', syntax: 'key...', since: '4.0.0', summary: 'Removes keys, like DEL',
    opcode: 61, arity: -2, flags: FAST_WRITE, keys: ALL_KEYS, access: 'W', parse: parseDelete },
]);
