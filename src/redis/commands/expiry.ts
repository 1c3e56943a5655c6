/** Commands that set, read and remove deadlines. */
import { integerReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, integerAt, optionAt, textOf } from '../../store/arguments.ts';
import { hasRoomForDeadline, invalid, keyAt, read, write } from '../../store/command.ts';
import { FAST_READ, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import type { Row } from '../command-row.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../store/command.ts';
import {
  EXPIRE_OPTIONS_CLASH,
  GREATER_AND_LESS_CLASH,
  invalidExpireTime,
  NOT_AN_INTEGER,
  OUT_OF_MEMORY,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  unsupportedOption,
} from '../../store/errors.ts';
import type { Key } from '../../store/key.ts';
import { deadlineAt, inMilliseconds, parseExpiryOption } from './deadline.ts';
import type { Entry } from '../../store/entry.ts';
import { valueReply } from './strings.ts';

type Condition = 'NX' | 'XX' | 'GT' | 'LT';

function isCondition(option: string): option is Condition {
  return option === 'NX' || option === 'XX' || option === 'GT' || option === 'LT';
}

function parseConditions(command: CommandArguments): ReadonlySet<Condition> | Reply {
  const conditions = new Set<Condition>();
  for (let at = 3; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (!isCondition(option)) return unsupportedOption(textOf(argumentAt(command, at)));
    conditions.add(option);
  }
  if (conditions.has('NX') && conditions.size > 1) return EXPIRE_OPTIONS_CLASH;
  if (conditions.has('GT') && conditions.has('LT')) return GREATER_AND_LESS_CLASH;
  return conditions;
}

function allows(conditions: ReadonlySet<Condition>, currentMs: number | null, deadlineMs: number): boolean {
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
    const conditions = parseConditions(command);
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

const KEYSPACE = ['keyspace'];
const STRING = ['string'];

export const expiryCommands: readonly Row[] = [
  [23, 'expire', -3, FAST_WRITE, KEYSPACE, ONE_KEY, null, parseExpire('expire')],
  [24, 'expireat', -3, FAST_WRITE, KEYSPACE, ONE_KEY, null, parseExpire('expireat')],
  [25, 'expiretime', 2, FAST_READ, KEYSPACE, ONE_KEY, null, parseTimeToLive('expiretime')],
  [31, 'getex', -2, FAST_WRITE, STRING, ONE_KEY, 'string', parseGetex],
  [41, 'persist', 2, FAST_WRITE, KEYSPACE, ONE_KEY, null, parsePersist],
  [42, 'pexpire', -3, FAST_WRITE, KEYSPACE, ONE_KEY, null, parseExpire('pexpire')],
  [43, 'pexpireat', -3, FAST_WRITE, KEYSPACE, ONE_KEY, null, parseExpire('pexpireat')],
  [44, 'pexpiretime', 2, FAST_READ, KEYSPACE, ONE_KEY, null, parseTimeToLive('pexpiretime')],
  [46, 'pttl', 2, FAST_READ, KEYSPACE, ONE_KEY, null, parseTimeToLive('pttl')],
  [59, 'ttl', 2, FAST_READ, KEYSPACE, ONE_KEY, null, parseTimeToLive('ttl')],
];
