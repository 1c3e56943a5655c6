/** Commands that set, read and remove deadlines. */
import { integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { hasRoomForDeadline, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import { FAST_READ, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  EXPIRE_OPTIONS_CLASH,
  GREATER_AND_LESS_CLASH,
  invalidExpireTime,
  NOT_AN_INTEGER,
  OUT_OF_MEMORY,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  unsupportedOption,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { deadlineAt, inMilliseconds, parseExpiryOption } from './deadline.ts';
import type { Entry } from '../../../storage/keyspace/keys/entry.ts';
import { valueReply } from './strings.ts';

type Condition = 'NX' | 'XX' | 'GT' | 'LT';

export function isCondition(option: string): option is Condition {
  return option === 'NX' || option === 'XX' || option === 'GT' || option === 'LT';
}

export function parseConditions(command: CommandArguments, first: number): ReadonlySet<Condition> | Reply {
  const conditions = new Set<Condition>();
  for (let at = first; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (!isCondition(option)) return unsupportedOption(textOf(argumentAt(command, at)));
    conditions.add(option);
  }
  if (conditions.has('NX') && conditions.size > 1) return EXPIRE_OPTIONS_CLASH;
  if (conditions.has('GT') && conditions.has('LT')) return GREATER_AND_LESS_CLASH;
  return conditions;
}

export function allows(conditions: ReadonlySet<Condition>, currentMs: number | null, deadlineMs: number): boolean {
  if (conditions.has('NX') && currentMs !== null) return false;
  if (conditions.has('XX') && currentMs === null) return false;
  // A key without a deadline counts as one that expires last.
  if (conditions.has('GT') && deadlineMs <= (currentMs ?? Infinity)) return false;
  return !(conditions.has('LT') && deadlineMs >= (currentMs ?? Infinity));
}

export type ExpireName = 'expire' | 'pexpire' | 'expireat' | 'pexpireat';

/** EXPIRE and its family. A time in the past deletes the key. */
function parseExpire(commandName: ExpireName): CommandDefinition['parse'] {
  const inSeconds = commandName === 'expire' || commandName === 'expireat';
  const isRelative = commandName === 'expire' || commandName === 'pexpire';
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const conditions = parseConditions(command, 3);
    if ('type' in conditions) return invalid(conditions);
    const time = integerAt(command, 2);
    if (time === null) return invalid(NOT_AN_INTEGER);
    const milliseconds = inMilliseconds(time, inSeconds);
    if (milliseconds === null) return invalid(invalidExpireTime(commandName));
    return write((writer) => {
      const deadline = deadlineAt(milliseconds, isRelative ? writer.nowMs : 0, commandName);
      return deadline.ok ? expire(writer, key, deadline.value, conditions) : deadline.reason;
    });
  };
}

function expire(writer: KeyspaceWriter, key: Key, deadlineMs: number, conditions: ReadonlySet<Condition>): Reply {
  const current = writer.find(key);
  if (!current || !allows(conditions, current.deadlineMs, deadlineMs)) return integerReply(0);
  if (deadlineMs > writer.nowMs && !hasRoomForDeadline(writer, key, current)) return OUT_OF_MEMORY;
  setDeadline(writer, key, current, deadlineMs);
  return integerReply(1);
}

/** A deadline in the past deletes the key. */
function setDeadline(writer: KeyspaceWriter, key: Key, { value }: Entry, deadlineMs: number): void {
  if (deadlineMs > writer.nowMs) {
    writer.put(key, value, deadlineMs);
    writer.notify('g', 'expire', key);
  } else {
    writer.remove(key);
    writer.notify('g', 'del', key);
  }
}

const NO_KEY = integerReply(-2);
const NO_DEADLINE = integerReply(-1);

export type TimeToLiveName = 'ttl' | 'pttl' | 'expiretime' | 'pexpiretime';

/** TTL and its family: the remaining time or the deadline itself. Seconds are rounded as in Redis. */
function parseTimeToLive(commandName: TimeToLiveName): CommandDefinition['parse'] {
  const inSeconds = commandName === 'ttl' || commandName === 'expiretime';
  const isRelative = commandName === 'ttl' || commandName === 'pttl';
  return (_command, keys) => {
    const key = keyAt(keys, 0);
    return read((view) => {
      const current = view.find(key);
      if (!current) return NO_KEY;
      if (current.deadlineMs === null) return NO_DEADLINE;
      const milliseconds = isRelative ? Math.max(0, current.deadlineMs - view.nowMs) : current.deadlineMs;
      return integerReply(inSeconds ? Math.floor((milliseconds + 500) / 1000) : milliseconds);
    });
  };
}

function parsePersist(_command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const current = writer.find(key);
    if (!current || current.deadlineMs === null) return integerReply(0);
    writer.put(key, current.value, null);
    writer.notify('g', 'persist', key);
    return integerReply(1);
  });
}

/** GETEX. As in Redis, the time is only checked if the key exists. */
function parseGetex(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const persist = command.length === 3 && optionAt(command, 2) === 'PERSIST';
  const expiry = command.length === 4 ? parseExpiryOption(command, 2) : null;
  if (command.length > 2 && !persist && !expiry) return invalid(SYNTAX_ERROR);
  return write((writer) => {
    const current = writer.find(key);
    if (!current) return valueReply(writer, current);
    const deadline = expiry?.at(writer.nowMs, 'getex');
    if (deadline && !deadline.ok) return deadline.reason;
    if (deadline && !hasRoomForDeadline(writer, key, current)) return OUT_OF_MEMORY;
    const reply = valueReply(writer, current);
    if (reply === REPLY_TOO_LONG) return reply;
    if (deadline) setDeadline(writer, key, current, deadline.value);
    else if (persist && current.deadlineMs !== null) {
      writer.put(key, current.value, null);
      writer.notify('g', 'persist', key);
    }
    return reply;
  });
}

// prettier-ignore
export const expiryCommands = dataCommands('generic', [
  { name: 'expire', syntax: 'key seconds:int [NX | XX | GT | LT]', since: '1.0.0',
    summary: 'Makes a key expire after some seconds',
    opcode: 23, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', parse: parseExpire('expire') },
  { name: 'expireat', syntax: 'key unix-time-seconds:time [NX | XX | GT | LT]', since: '1.2.0',
    summary: 'Makes a key expire at a Unix time in seconds',
    opcode: 24, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', parse: parseExpire('expireat') },
  { name: 'expiretime', syntax: 'key', since: '7.0.0', summary: 'Tells when a key expires, as a Unix time in seconds',
    opcode: 25, arity: 2, flags: FAST_READ, keys: ONE_KEY, parse: parseTimeToLive('expiretime') },
  { name: 'getex',
    syntax: 'key [EX:seconds:int | PX:milliseconds:int | EXAT:unix-time-seconds:time | PXAT:unix-time-milliseconds:time | PERSIST]',
    since: '6.2.0', group: 'string', summary: 'Reads a string, and sets or removes its expiry',
    opcode: 31, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'string', parse: parseGetex },
  { name: 'persist', syntax: 'key', since: '2.2.0', summary: 'Removes the expiry of a key',
    opcode: 41, arity: 2, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', parse: parsePersist },
  { name: 'pexpire', syntax: 'key milliseconds:int [NX | XX | GT | LT]', since: '2.6.0',
    summary: 'Makes a key expire after some milliseconds',
    opcode: 42, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', parse: parseExpire('pexpire') },
  { name: 'pexpireat', syntax: 'key unix-time-milliseconds:time [NX | XX | GT | LT]', since: '2.6.0',
    summary: 'Makes a key expire at a Unix time in milliseconds',
    opcode: 43, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', parse: parseExpire('pexpireat') },
  { name: 'pexpiretime', syntax: 'key', since: '7.0.0', summary: 'Tells when a key expires, as a Unix time in milliseconds',
    opcode: 44, arity: 2, flags: FAST_READ, keys: ONE_KEY, parse: parseTimeToLive('pexpiretime') },
  { name: 'pttl', syntax: 'key', since: '2.6.0', summary: 'Tells in how many milliseconds a key expires',
    opcode: 46, arity: 2, flags: FAST_READ, keys: ONE_KEY, parse: parseTimeToLive('pttl') },
  { name: 'ttl', syntax: 'key', since: '1.0.0', summary: 'Tells in how many seconds a key expires',
    opcode: 59, arity: 2, flags: FAST_READ, keys: ONE_KEY, parse: parseTimeToLive('ttl') },
]);
