/** Commands that work on keys of any type: DEL, EXISTS, RENAME, COPY, FLUSHALL … */
import { integerReply, OK } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { integerAt, optionAt } from '../../store/arguments.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../store/command.ts';
import { ALL_KEYS, FAST_READ, FAST_WRITE, GROW, NO_KEYS, ONE_KEY, TWO_KEYS, WRITE } from '../command-row.ts';
import type { Row } from '../command-row.ts';
import type { Action, CommandArguments, KeyspaceWriter } from '../../store/command.ts';
import {
  DATABASE_OUT_OF_RANGE,
  INTEGER_OUT_OF_RANGE,
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  SAME_OBJECT,
  SYNTAX_ERROR,
} from '../../store/errors.ts';
import { DATABASES } from '../../store/database.ts';
import { Key } from '../../store/key.ts';
import { ELEMENTS_EXCEEDED } from '../../store/format-2/limits.ts';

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
  return growingWrite((writer) => rename(writer, keyAt(keys, 0), keyAt(keys, 1), true));
}

function parseRenamenx(_command: CommandArguments, keys: readonly Key[]): Action {
  return growingWrite((writer) => rename(writer, keyAt(keys, 0), keyAt(keys, 1), false));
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

function parseCopy(command: CommandArguments, keys: readonly Key[], selected: number): Action {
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
      if (database < 0 || database >= DATABASES) return invalid(DATABASE_OUT_OF_RANGE);
      target = Number(database);
    } else return invalid(SYNTAX_ERROR);
  }
  const from = keyAt(keys, 0);
  const { bytes, position } = keyAt(keys, 1);
  const to = new Key(bytes, target, position);
  if (from.bytes.equals(bytes) && target === selected) return invalid(SAME_OBJECT);
  return growingWrite((writer) => copy(writer, from, to, replaces));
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
  return flush(command, [database]);
}

function parseFlushall(command: CommandArguments): Action {
  return flush(
    command,
    Array.from({ length: DATABASES }, (_, number) => number),
  );
}

function flush(command: CommandArguments, databases: readonly number[]): Action {
  const option = optionAt(command, 1);
  if (command.length > 2 || (command.length === 2 && option !== 'ASYNC' && option !== 'SYNC')) return invalid(SYNTAX_ERROR);
  return write((writer) => {
    if (!writer.budget.hasElementsLeft()) return ELEMENTS_EXCEEDED;
    for (const database of databases) writer.removeAll(database);
    return OK;
  });
}

const DANGEROUS = ['keyspace', 'dangerous'];
const KEYSPACE = ['keyspace'];

export const keyCommands: readonly Row[] = [
  [17, 'copy', -3, GROW, KEYSPACE, TWO_KEYS, null, parseCopy],
  [21, 'del', -2, WRITE, KEYSPACE, ALL_KEYS, null, parseDelete],
  [22, 'exists', -2, FAST_READ, KEYSPACE, ALL_KEYS, null, parseExists],
  [26, 'flushall', -1, WRITE, DANGEROUS, NO_KEYS, null, parseFlushall],
  [27, 'flushdb', -1, WRITE, DANGEROUS, NO_KEYS, null, parseFlushdb],
  [48, 'rename', 3, WRITE, KEYSPACE, TWO_KEYS, null, parseRename],
  [49, 'renamenx', 3, FAST_WRITE, KEYSPACE, TWO_KEYS, null, parseRenamenx],
  [58, 'touch', -2, FAST_READ, KEYSPACE, ALL_KEYS, null, parseExists],
  [60, 'type', 2, FAST_READ, KEYSPACE, ONE_KEY, null, parseType],
  [61, 'unlink', -2, FAST_WRITE, KEYSPACE, ALL_KEYS, null, parseDelete],
];
