/** Commands that read and write strings. */
import { arrayReply, bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import { ALL_KEYS, FAST_GROW, FAST_READ, FAST_WRITE, GROW, NO_KEYS, ONE_KEY, PAIRS, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import type { Entry } from '../../../storage/keyspace/keys/entry.ts';
import {
  NOT_AN_INTEGER,
  OFFSET_OUT_OF_RANGE,
  REPLY_TOO_LONG,
  STRING_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
  wrongNumberOfArguments,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { UNSTREAMED_STRING_BYTES_MAX, VALUE_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { ReplyMemory } from '../../../storage/keyspace/budgets/reply-memory.ts';
import { EMPTY_VALUE, LargeValue, writeIntoValue } from '../../../storage/keyspace/values/value.ts';
import { deadlineOf, parseExpiryOption, TIME_SYNTAX } from './deadline.ts';
import type { Expiry } from './deadline.ts';
import { bulkReplies, countAt } from './collections.ts';
import { COMPARISON_SYNTAX, comparisonAt, holds } from './comparisons.ts';
import type { Comparison } from './comparisons.ts';
import { withNewOptions } from './new-options.ts';
import type { MovableKeys } from '../command-row.ts';
import { directGet, directSet, directSetWithTime } from './direct-strings.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';

/** Returns REPLY_TOO_LONG if the value doesn't fit into the reply. A write must then change nothing. */
export function valueReply(view: KeyspaceView, entry: Entry | undefined, memory: ReplyMemory | null = null): Reply {
  if (!entry) return NULL;
  if (view.mayStream && entry.length > UNSTREAMED_STRING_BYTES_MAX) return streamedString(view, entry.string, 0, entry.length);
  return view.budget.spendReplyBytes(entry.length) ? bulkReply(view.bytesOf(entry.stringIn(memory))) : REPLY_TOO_LONG;
}

function streamedString(view: KeyspaceView, value: StringValue, start: number, end: number): Reply {
  const length = end - start;
  if (view.budget.spendLazyBytes?.(length) === false) return REPLY_TOO_LONG;
  if (!(value instanceof LargeValue)) return bulkReply(value.subarray(start, end));
  const fork = value.pages.fork();
  const frozen = value.openIn(fork);
  const iterate = (): Iterator<Reply> => bulkReplies(frozen.pieces(start, end));
  return { type: 'lazy', shape: 'bulk', length, encodedBytes: length, iterate, hold: fork.store.leases.add(fork) };
}

function parseGet(_command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return read((view) => valueReply(view, view.find(key)));
}

function parseStrlen(_command: CommandArguments, keys: readonly Key[]): Action {
  return lengthOf(keyAt(keys, 0));
}

function lengthOf(key: Key): Action {
  return read((view) => integerReply(view.find(key)?.length ?? 0));
}

function parseMget(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    const values: Reply[] = [];
    const memory = new ReplyMemory();
    for (const key of keys) {
      const entry = view.find(key);
      const value = valueReply(view, entry?.type === 'string' ? entry : undefined, memory);
      if (value === REPLY_TOO_LONG) return value;
      values.push(value);
    }
    return arrayReply(values, memory.chunks);
  });
}

interface SetOptions {
  readonly condition: 'NX' | 'XX' | Comparison | null;
  readonly expiry: Expiry | null;
  readonly keepDeadline: boolean;
  readonly get: boolean;
}

/** Null if an option is unknown or contradicts another. */
function parseSetOptions(command: CommandArguments, first: number, hasComparisons: boolean): SetOptions | null {
  let condition: SetOptions['condition'] = null;
  let expiry: Expiry | null = null;
  let keepDeadline = false;
  let get = false;
  for (let at = first; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'NX' || option === 'XX') {
      if (condition !== null && condition !== option) return null;
      condition = option;
    } else if (option === 'GET') get = true;
    else if (option === 'KEEPTTL') keepDeadline = true;
    else {
      const next = parseExpiryOption(command, at);
      if (next && (!expiry || expiry.unit === next.unit)) expiry = next;
      else {
        condition = hasComparisons && condition === null ? comparisonAt(command, at) : null;
        if (!condition) return null;
      }
      at += 1;
    }
  }
  if (keepDeadline && expiry) return null;
  return { condition, expiry, keepDeadline, get };
}

function parseSet(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  const options = parseSetOptions(command, 3, hasNewOptions);
  if (!options) return invalid(SYNTAX_ERROR);
  if (options.expiry?.reason) return invalid(options.expiry.reason('set'));
  return setWrite(keyAt(keys, 0), argumentAt(command, 2), options, 'set');
}

function parseSetnx(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const bytes = argumentAt(command, 2);
  return growingWrite((writer) => {
    if (writer.find(key)) return integerReply(0);
    writer.put(key, bytes, null);
    writer.notify('$', 'set', key);
    return integerReply(1);
  });
}

/** SETEX and PSETEX: the time comes before the value. */
function parseSetWithTime(name: 'setex' | 'psetex'): CommandDefinition['parse'] {
  return (command, keys) => {
    const expiry = deadlineOf(command, 2, name === 'setex' ? 'EX' : 'PX');
    if (expiry.reason) return invalid(expiry.reason(name));
    const options = { condition: null, expiry, keepDeadline: false, get: false };
    return setWrite(keyAt(keys, 0), argumentAt(command, 3), options, name);
  };
}

function setWrite(key: Key, bytes: Buffer, options: SetOptions, commandName: string): Action {
  const { condition, expiry, keepDeadline, get } = options;
  return growingWrite((writer) => {
    const deadline = expiry?.at(writer.nowMs, commandName);
    if (deadline && !deadline.ok) return deadline.reason;
    const needsCurrent = get || keepDeadline || condition !== null;
    const current = needsCurrent ? writer.find(key) : undefined;
    if (get && current && current.type !== 'string') return WRONG_TYPE;
    const before = get ? valueReply(writer, current) : null;
    if (before === REPLY_TOO_LONG) return before;
    if (condition !== null) {
      const isAllowed = typeof condition === 'string' ? (condition === 'NX') === !current : holds(writer, condition, current);
      if (isAllowed !== true) return isAllowed === false ? (before ?? NULL) : isAllowed;
    }
    const kept = keepDeadline ? (current?.deadlineMs ?? null) : null;
    writer.put(key, bytes, deadline ? deadline.value : kept);
    writer.notify('$', 'set', key);
    if (deadline) writer.notify('g', 'expire', key);
    return before ?? OK;
  });
}

function parseGetset(command: CommandArguments, keys: readonly Key[]): Action {
  const options = { condition: null, expiry: null, keepDeadline: false, get: true };
  return setWrite(keyAt(keys, 0), argumentAt(command, 2), options, 'getset');
}

function parseGetdel(_command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const reply = valueReply(writer, writer.find(key));
    if (reply !== REPLY_TOO_LONG && writer.remove(key)) writer.notify('g', 'del', key);
    return reply;
  });
}

/** MSET and MSETNX. */
function parseMset(name: 'mset' | 'msetnx'): CommandDefinition['parse'] {
  return (command, keys) => {
    if (command.length % 2 === 0) return invalid(wrongNumberOfArguments(name));
    return growingWrite((writer) => {
      if (name === 'msetnx' && keys.some((key) => writer.find(key))) return integerReply(0);
      // Saves the pair that `entries()` would allocate for each key.
      keys.forEach((key, at) => {
        writer.put(key, argumentAt(command, 2 * at + 2), null);
        writer.notify('$', 'set', key);
      });
      return name === 'mset' ? OK : integerReply(1);
    });
  };
}

/** The keys of MSETEX: the first words of as many pairs as its first argument says. */
const COUNTED_PAIRS: MovableKeys = {
  find: (words, at) => at >= 2 && at % 2 === 0 && at <= 2 * (countAt(words, 1) ?? 0),
  fixed: NO_KEYS,
};

function parseMsetex(command: CommandArguments, keys: readonly Key[]): Action {
  const count = countAt(command, 1, 1);
  if (count === null) return invalid(errorReply('ERR invalid numkeys value'));
  if (2 + 2 * count > command.length) return invalid(errorReply('ERR wrong number of key-value pairs'));
  const options = parseSetOptions(command, 2 + 2 * count, false);
  if (!options || options.get) return invalid(SYNTAX_ERROR);
  const { condition, expiry, keepDeadline } = options;
  if (expiry?.reason) return invalid(expiry.reason('msetex'));
  return growingWrite((writer) => {
    const deadline = expiry?.at(writer.nowMs, 'msetex');
    if (deadline && !deadline.ok) return deadline.reason;
    if (condition !== null && keys.some((key) => (condition === 'XX') === !writer.find(key))) return integerReply(0);
    for (const [at, key] of keys.entries()) {
      const kept = keepDeadline ? (writer.find(key)?.deadlineMs ?? null) : null;
      writer.put(key, argumentAt(command, 2 * at + 3), deadline ? deadline.value : kept);
      writer.notify('$', 'set', key);
      if (deadline) writer.notify('g', 'expire', key);
    }
    return integerReply(1);
  });
}

function parseAppend(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const bytes = argumentAt(command, 2);
  return growingWrite((writer) => {
    const current = writer.find(key);
    const length = (current?.length ?? 0) + bytes.length;
    if (length > writer.budget.valueBytesMax) return STRING_TOO_LONG;
    const value = current?.string ?? EMPTY_VALUE;
    if (!writer.budget.spendGeneratedBytes(writer.bytesCopiedByChange(value))) return writer.budget.noRoomForResult;
    writer.put(key, writeIntoValue(value, value.length, bytes, writer.pages), current?.deadlineMs ?? null);
    writer.notify('$', 'append', key);
    return integerReply(length);
  });
}

function parseSetrange(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const bytes = argumentAt(command, 3);
  const asked = integerAt(command, 2);
  if (asked === null) return invalid(NOT_AN_INTEGER);
  if (asked < 0) return invalid(OFFSET_OUT_OF_RANGE);
  const offset = clampToSafe(asked);
  if (bytes.length > 0 && offset + bytes.length > VALUE_BYTES_MAX) return invalid(STRING_TOO_LONG);
  if (bytes.length === 0) return lengthOf(key);
  return growingWrite((writer) => {
    const current = writer.find(key);
    const before = current?.string ?? EMPTY_VALUE;
    const zeros = Math.max(0, offset - before.length);
    if (!writer.budget.spendGeneratedBytes(zeros + writer.bytesCopiedByChange(before))) return writer.budget.noRoomForResult;
    const value = writeIntoValue(before, offset, bytes, writer.pages);
    writer.put(key, value, current?.deadlineMs ?? null);
    writer.notify('$', 'setrange', key);
    return integerReply(value.length);
  });
}

/** GETRANGE, and SUBSTR, its older name. */
function parseGetrange(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const start = integerAt(command, 2);
  const end = integerAt(command, 3);
  if (start === null || end === null) return invalid(NOT_AN_INTEGER);
  return read((view) => {
    const value = view.find(key)?.string ?? EMPTY_VALUE;
    const from = positionIn(value.length, clampToSafe(start));
    const to = Math.min(positionIn(value.length, clampToSafe(end)), value.length - 1);
    // Two negative offsets in the wrong order may both become 0. As in Redis, the result is still empty.
    if (from > to || (start < 0 && end < 0 && start > end)) return bulkReply(new Uint8Array());
    if (view.mayStream && to - from >= UNSTREAMED_STRING_BYTES_MAX) return streamedString(view, value, from, to + 1);
    if (!view.budget.spendReplyBytes(to + 1 - from)) return REPLY_TOO_LONG;
    return bulkReply(view.partOf(value, from, to + 1));
  });
}

function positionIn(length: number, position: number): number {
  return Math.max(0, position < 0 ? length + position : position);
}

// prettier-ignore
export const stringCommands = dataCommands('string', [
  { name: 'append', syntax: 'key value', since: '2.0.0',
    summary: 'Adds bytes to the end of a string, which starts empty if the key is missing',
    opcode: 16, arity: 3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'string', parse: parseAppend },
  { name: 'get', syntax: 'key', since: '1.0.0', summary: 'Reads a string',
    opcode: 28, arity: 2, flags: FAST_READ, keys: ONE_KEY, valueType: 'string', parse: parseGet, direct: directGet },
  { name: 'getdel', syntax: 'key', since: '6.2.0', summary: 'Reads a string and removes its key in one step',
    opcode: 30, arity: 2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'string', parse: parseGetdel },
  { name: 'getrange', syntax: 'key start:int end:int', since: '2.4.0',
    summary: 'Reads the bytes between two offsets of a string',
    opcode: 32, arity: 4, flags: READ, keys: ONE_KEY, valueType: 'string', parse: parseGetrange },
  { name: 'getset', syntax: 'key value', since: '1.0.0', summary: 'Stores a string and replies with the one that it replaces',
    opcode: 33, arity: 3, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseGetset },
  { name: 'mget', syntax: 'key...', since: '1.0.0', summary: 'Reads several strings at once',
    opcode: 38, arity: -2, flags: FAST_READ, keys: ALL_KEYS, parse: parseMget },
  { name: 'mset', syntax: '(key value)...', since: '1.0.1', summary: 'Stores several strings in one step',
    opcode: 39, arity: -3, flags: GROW, keys: PAIRS, access: 'W', parse: parseMset('mset') },
  { name: 'msetex', syntax: `numkeys:int (key value)... [NX | XX] [${TIME_SYNTAX} | KEEPTTL]`, since: '8.4.0',
    summary: 'Stores several strings, optionally on a condition or with an expiry',
    opcode: 375, arity: -4, flags: GROW, keys: COUNTED_PAIRS, access: 'W', sinceFeatureLevel: 2, parse: parseMsetex },
  { name: 'msetnx', syntax: '(key value)...', since: '1.0.1',
    summary: 'Stores several strings, unless any of their keys exists',
    opcode: 40, arity: -3, flags: GROW, keys: PAIRS, access: 'W', parse: parseMset('msetnx') },
  { name: 'psetex', syntax: 'key milliseconds:int value', since: '2.6.0',
    summary: 'Stores a string that expires after some milliseconds',
    opcode: 45, arity: 4, flags: GROW, keys: ONE_KEY, access: 'W', parse: parseSetWithTime('psetex'),
    direct: directSetWithTime(1) },
  { name: 'set',
    syntax: `key value [NX | XX | ${COMPARISON_SYNTAX}] [GET] [${TIME_SYNTAX} | KEEPTTL]`,
    since: '1.0.0', summary: 'Stores a string, optionally on a condition or with an expiry',
    opcode: 51, arity: -3, flags: GROW, keys: ONE_KEY, access: { keys: 'W', fullWith: { options: ['GET'], from: 3 } },
    isFast: true, ...withNewOptions(parseSet), direct: directSet },
  { name: 'setex', syntax: 'key seconds:int value', since: '2.0.0', summary: 'Stores a string that expires after some seconds',
    opcode: 53, arity: 4, flags: GROW, keys: ONE_KEY, access: 'W', parse: parseSetWithTime('setex'),
    direct: directSetWithTime(1000) },
  { name: 'setnx', syntax: 'key value', since: '1.0.0', summary: 'Stores a string unless the key exists',
    opcode: 54, arity: 3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', parse: parseSetnx },
  { name: 'setrange', syntax: 'key offset:int value', since: '2.2.0', summary: 'Writes bytes into a string from an offset on',
    opcode: 55, arity: 4, flags: GROW, keys: ONE_KEY, access: 'W', valueType: 'string', parse: parseSetrange },
  { name: 'strlen', syntax: 'key', since: '2.2.0', summary: 'Counts the bytes of a string',
    opcode: 56, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'string', parse: parseStrlen },
  { name: 'substr', syntax: 'key start:int end:int', since: '1.0.0', summary: 'Older name of GETRANGE',
    opcode: 57, arity: 4, flags: READ, keys: ONE_KEY, valueType: 'string', parse: parseGetrange },
]);
