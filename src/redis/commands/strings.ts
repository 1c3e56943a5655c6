/** Commands that read and write strings. */
import { arrayReply, bulkReply, integerReply, NULL, OK } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, optionAt } from '../../store/arguments.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../store/command.ts';
import { ALL_KEYS, FAST_GROW, FAST_READ, FAST_WRITE, GROW, ONE_KEY, PAIRS, READ } from '../command-row.ts';
import type { Row } from '../command-row.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceView } from '../../store/command.ts';
import type { Entry } from '../../store/entry.ts';
import {
  NOT_AN_INTEGER,
  OFFSET_OUT_OF_RANGE,
  REPLY_TOO_LONG,
  STRING_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
  wrongNumberOfArguments,
} from '../../store/errors.ts';
import type { Key } from '../../store/key.ts';
import { VALUE_BYTES_MAX } from '../../store/limits.ts';
import { ReplyMemory } from '../../store/reply-memory.ts';
import { EMPTY_VALUE, valueOf, writeIntoValue } from '../../store/value.ts';
import { deadlineOf, parseExpiryOption } from './deadline.ts';
import type { Expiry } from './deadline.ts';

/** Returns REPLY_TOO_LONG if the value doesn't fit into the reply. A write must then change nothing. */
export function valueReply(view: KeyspaceView, entry: Entry | undefined, memory: ReplyMemory | null = null): Reply {
  if (!entry) return NULL;
  return view.budget.spendReplyBytes(entry.length) ? bulkReply(view.bytesOf(entry.stringIn(memory))) : REPLY_TOO_LONG;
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
  readonly condition: 'NX' | 'XX' | null;
  readonly expiry: Expiry | null;
  readonly keepDeadline: boolean;
  readonly get: boolean;
}

/** Null if an option is unknown or contradicts another. */
function parseSetOptions(command: CommandArguments): SetOptions | null {
  let condition: 'NX' | 'XX' | null = null;
  let expiry: Expiry | null = null;
  let keepDeadline = false;
  let get = false;
  for (let at = 3; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'NX' || option === 'XX') {
      if (condition !== null && condition !== option) return null;
      condition = option;
    } else if (option === 'GET') get = true;
    else if (option === 'KEEPTTL') keepDeadline = true;
    else {
      const next = parseExpiryOption(command, at);
      if (!next || (expiry && expiry.unit !== next.unit)) return null;
      expiry = next;
      at += 1;
    }
  }
  if (keepDeadline && expiry) return null;
  return { condition, expiry, keepDeadline, get };
}

function parseSet(command: CommandArguments, keys: readonly Key[]): Action {
  const options = parseSetOptions(command);
  if (!options) return invalid(SYNTAX_ERROR);
  if (options.expiry?.reason) return invalid(options.expiry.reason('set'));
  return setWrite(keyAt(keys, 0), argumentAt(command, 2), options, 'set');
}

function parseSetnx(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const bytes = argumentAt(command, 2);
  return growingWrite((writer) => {
    if (writer.find(key)) return integerReply(0);
    writer.put(key, valueOf(bytes, writer.owner), null);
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
    if (condition !== null && (condition === 'NX') === (current !== undefined)) return before ?? NULL;
    const kept = keepDeadline ? (current?.deadlineMs ?? null) : null;
    writer.put(key, valueOf(bytes, writer.owner), deadline ? deadline.value : kept);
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
        writer.put(key, valueOf(argumentAt(command, 2 * at + 2), writer.owner), null);
        writer.notify('$', 'set', key);
      });
      return name === 'mset' ? OK : integerReply(1);
    });
  };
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
    writer.put(key, writeIntoValue(value, value.length, bytes, writer.owner), current?.deadlineMs ?? null);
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
    const value = writeIntoValue(before, offset, bytes, writer.owner);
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
    if (!view.budget.spendReplyBytes(to + 1 - from)) return REPLY_TOO_LONG;
    return bulkReply(view.partOf(value, from, to + 1));
  });
}

function positionIn(length: number, position: number): number {
  return Math.max(0, position < 0 ? length + position : position);
}

const STRING = ['string'];

export const stringCommands: readonly Row[] = [
  [16, 'append', 3, FAST_GROW, STRING, ONE_KEY, 'string', parseAppend],
  [28, 'get', 2, FAST_READ, STRING, ONE_KEY, 'string', parseGet],
  [30, 'getdel', 2, FAST_WRITE, STRING, ONE_KEY, 'string', parseGetdel],
  [32, 'getrange', 4, READ, STRING, ONE_KEY, 'string', parseGetrange],
  [33, 'getset', 3, FAST_GROW, STRING, ONE_KEY, 'string', parseGetset],
  [38, 'mget', -2, FAST_READ, STRING, ALL_KEYS, null, parseMget],
  [39, 'mset', -3, GROW, STRING, PAIRS, null, parseMset('mset')],
  [40, 'msetnx', -3, GROW, STRING, PAIRS, null, parseMset('msetnx')],
  [45, 'psetex', 4, GROW, STRING, ONE_KEY, null, parseSetWithTime('psetex')],
  [51, 'set', -3, GROW, STRING, ONE_KEY, null, parseSet],
  [53, 'setex', 4, GROW, STRING, ONE_KEY, null, parseSetWithTime('setex')],
  [54, 'setnx', 3, FAST_GROW, STRING, ONE_KEY, null, parseSetnx],
  [55, 'setrange', 4, GROW, STRING, ONE_KEY, 'string', parseSetrange],
  [56, 'strlen', 2, FAST_READ, STRING, ONE_KEY, 'string', parseStrlen],
  [57, 'substr', 4, READ, STRING, ONE_KEY, 'string', parseGetrange],
];
