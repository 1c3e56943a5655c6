/** XGROUP, and the commands that acknowledge entries or list those that are pending. */
import { helpReply, GROW, WRITE, helpSubcommand } from '../command-row.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL, NULL_ARRAY, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, narrow, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { AFTER_SUBCOMMAND, FAST_WRITE, ONE_KEY, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { rearrangingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  NOT_AN_INTEGER,
  noSuchGroup,
  noSuchGroupOfKey,
  REPLY_TOO_LONG,
  subcommandSyntaxError,
  SYNTAX_ERROR,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { GROUP_NAME_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { isAfter, parseAnyId, parseId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import { NO_CONSUMER, UNKNOWN_COUNT } from '../../../storage/keyspace/values/consumer-groups.ts';
import type { Group } from '../../../storage/keyspace/values/consumer-groups.ts';
import { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { collectionAt, editable } from './collections.ts';
import { endAt, idReply, idsFrom, INVALID_ID, startAt } from './stream-ids.ts';
import { subcommandOf } from './subcommands.ts';
import { ELEMENTS_EXCEEDED, NAME_TOO_LONG } from '../../../storage/keyspace/budgets/old-limits.ts';
import type { CommandRow } from '../command-row.ts';
import { TOO_MANY_TO_DELETE } from '../../../storage/keyspace/commands/errors.ts';

const NO_STREAM = errorReply(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);
const NOT_A_COUNT = errorReply('ERR value for ENTRIESREAD must be positive or -1');
const BUSY_GROUP = errorReply('BUSYGROUP Consumer Group name already exists');

function parseXgroup(command: CommandArguments, keys: readonly Key[]): Action {
  const subcommand = subcommandOf(command, 'XGROUP', XGROUP_SUBCOMMANDS);
  if (typeof subcommand !== 'string') return invalid(subcommand);
  if (subcommand === 'HELP') return read(() => helpReply('XGROUP', XGROUP_SUBCOMMANDS));
  const [key, name, last] = [keyAt(keys, 0), argumentAt(command, 3), argumentAt(command, 4)];
  if (Math.max(name.length, last.length) > GROUP_NAME_BYTES_MAX) return invalid(NAME_TOO_LONG);
  if (subcommand === 'CREATE' || subcommand === 'SETID') return parsePosition(command, key, name, subcommand);
  const run = (writer: KeyspaceWriter): Reply => {
    const { value: stream, entry, deadlineMs } = editable(writer, key, StreamValue);
    if (!entry) return NO_STREAM;
    const { groups } = stream;
    const group = groups.find(name);
    if (!group) return subcommand === 'DESTROY' ? integerReply(0) : noSuchGroupOfKey(key.bytes, name);
    const consumer = groups.consumer(group, last);
    let reply = integerReply(1);
    if (subcommand === 'DESTROY') {
      if (!writer.budget.spendElements(groups.sizeOf(group))) return ELEMENTS_EXCEEDED;
      groups.destroy(group);
    } else if (subcommand === 'CREATECONSUMER') {
      if (consumer) return integerReply(0);
      groups.createConsumer(group, last, writer.nowMs);
    } else {
      if (!consumer) return integerReply(0);
      reply = integerReply(groups.pendingCountOf(consumer));
      if (!writer.budget.spendElements(groups.pendingCountOf(consumer))) return ELEMENTS_EXCEEDED;
      // Unless it has all pending entries of its group, the log names each one.
      const loggedCount = groups.pendingCountOf(consumer) < groups.pendingCount(group) ? groups.pendingCountOf(consumer) : 0;
      if (loggedCount * LOGGED_PENDING_BYTES > (writer.budget.workingBytes ?? Infinity)) return TOO_MANY_TO_DELETE;
      groups.deleteConsumer(group, consumer);
    }
    if (subcommand === 'DESTROY') writer.put(key, stream, deadlineMs);
    else writer.putQuietly(key, stream, deadlineMs);
    writer.notify('t', `xgroup-${subcommand.toLowerCase()}`, key);
    return reply;
  };
  return subcommand === 'CREATECONSUMER' ? rearrangingWrite(run) : write(run);
}

/** XGROUP CREATE and XGROUP SETID. */
function parsePosition(command: CommandArguments, key: Key, name: Buffer, subcommand: 'CREATE' | 'SETID'): Action {
  let entriesRead = UNKNOWN_COUNT;
  let createsKey = false;
  for (let at = 5; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'MKSTREAM' && subcommand === 'CREATE') createsKey = true;
    else if (option === 'ENTRIESREAD' && at + 1 < command.length) {
      at += 1;
      const given = integerAt(command, at);
      if (given === null) return invalid(NOT_AN_INTEGER);
      if (given < -1) return invalid(NOT_A_COUNT);
      entriesRead = BigInt(given);
    } else return invalid(subcommandSyntaxError('XGROUP', argumentAt(command, 1)));
  }
  const position = argumentAt(command, 4);
  const isLast = position.length === 1 && textOf(position) === '$';
  const given = subcommand === 'CREATE' ? parseId(position) : parseAnyId(position);
  const run = (writer: KeyspaceWriter): Reply => {
    const { value: stream, entry, deadlineMs } = editable(writer, key, StreamValue);
    if (!entry && !createsKey) return NO_STREAM;
    const group = stream.groups.find(name);
    if (!group && subcommand === 'SETID') return noSuchGroupOfKey(key.bytes, name);
    const lastId = isLast ? stream.summary.lastId : given;
    if (!lastId) return INVALID_ID;
    if (!group) stream.groups.create(name, lastId, entriesRead);
    else if (subcommand === 'SETID') stream.groups.save({ ...group, lastId, entriesRead });
    else return BUSY_GROUP;
    writer.put(key, stream, deadlineMs);
    writer.notify('t', `xgroup-${subcommand.toLowerCase()}`, key);
    return OK;
  };
  return subcommand === 'CREATE' ? rearrangingWrite(run) : write(run);
}

function parseXack(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
    const group = stream.groups.find(argumentAt(command, 2));
    if (!group) return integerReply(0);
    const ids = idsFrom(command, 3);
    if (!ids) return INVALID_ID;
    const acknowledged = ids.filter((id) => stream.groups.removePending(group, id)).length;
    if (acknowledged > 0) writer.putQuietly(key, stream, deadlineMs);
    return integerReply(acknowledged);
  });
}

function parseXpending(command: CommandArguments, keys: readonly Key[]): Action {
  const { length } = command;
  if (length !== 3 && (length < 6 || length > 9)) return invalid(SYNTAX_ERROR);
  const key = keyAt(keys, 0);
  const groupName = argumentAt(command, 2);
  const list = length === 3 ? null : parsePendingRange(command);
  if (list && 'type' in list) return invalid(list);
  return read((view) => {
    const stream = collectionAt(view, key, StreamValue);
    const group = stream.groups.find(groupName);
    if (!group) return noSuchGroup(key.bytes, groupName);
    return list ? pendingReply(view, stream, group, list) : pendingSummary(view, stream, group);
  });
}

interface PendingRange {
  readonly start: StreamId;
  readonly end: StreamId;
  readonly count: number;
  readonly idleMs: number;
  readonly consumer: Buffer | null;
}

function parsePendingRange(command: CommandArguments): PendingRange | Reply {
  let at = 3;
  let idleMs = 0;
  if (optionAt(command, 3) === 'IDLE') {
    const given = integerAt(command, 4);
    if (given === null) return NOT_AN_INTEGER;
    if (command.length < 8) return SYNTAX_ERROR;
    idleMs = clampToSafe(given);
    at = 5;
  }
  const count = integerAt(command, at + 2);
  if (count === null) return NOT_AN_INTEGER;
  const start = startAt(command, at);
  if (!Buffer.isBuffer(start)) return start;
  const end = endAt(command, at + 1);
  if (!Buffer.isBuffer(end)) return end;
  return { start, end, count: clampToSafe(count), idleMs, consumer: command[at + 3] ?? null };
}

/** The number of pending entries, the first and last id, and the number of each consumer. */
function pendingSummary(view: KeyspaceView, { groups }: StreamValue, group: Group): Reply {
  const count = groups.pendingCount(group);
  if (count === 0) return arrayReply([integerReply(0), NULL, NULL, NULL_ARRAY]);
  const consumers: Reply[] = [];
  for (const consumer of groups.consumers(group)) {
    if (!view.budget.spendElements(1)) return ELEMENTS_EXCEEDED;
    const owned = groups.pendingCountOf(consumer);
    if (owned === 0) continue;
    if (!view.budget.spendReplyBytes(consumer.name.length, 3)) return REPLY_TOO_LONG;
    consumers.push(arrayReply([bulkReply(consumer.name), bulkReply(String(owned))]));
  }
  const [first, last] = groups.pendingEnds(group);
  return arrayReply([integerReply(count), idReply(first), idReply(last), arrayReply(consumers)]);
}

function pendingReply(view: KeyspaceView, { groups }: StreamValue, group: Group, range: PendingRange): Reply {
  const consumer = range.consumer && groups.consumer(group, range.consumer);
  const items: Reply[] = [];
  if (consumer === undefined || range.count <= 0) return arrayReply(items);
  for (const { id, consumer: owner, deliveredMs, deliveries } of groups.pendingFrom(group, range.start, consumer)) {
    if (isAfter(id, range.end)) break;
    if (!view.budget.spendElements(1)) return ELEMENTS_EXCEEDED;
    const idleMs = view.nowMs - deliveredMs;
    if (range.idleMs > 0 && idleMs < range.idleMs) continue;
    const name = groups.consumerName(owner);
    if (!view.budget.spendReplyBytes(name.length, 5)) return REPLY_TOO_LONG;
    const idle = integerReply(owner === NO_CONSUMER ? -1 : Math.max(0, idleMs));
    items.push(arrayReply([idReply(id), bulkReply(name), idle, integerReply(narrow(deliveries))]));
    if (items.length === range.count) break;
  }
  return arrayReply(items);
}

// prettier-ignore
export const XGROUP_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'create', syntax: 'key groupname (id | $) [MKSTREAM] [ENTRIESREAD:entries_read:int]', since: '5.0.0',
    summary: 'Adds a consumer group to a stream',
    arity: -5, flags: GROW, keys: AFTER_SUBCOMMAND, access: 'W' },
  { name: 'createconsumer', syntax: 'key groupname consumername', since: '6.2.0', summary: 'Adds a consumer to a group',
    arity: 5, flags: GROW, keys: AFTER_SUBCOMMAND, access: 'W' },
  { name: 'delconsumer', syntax: 'key groupname consumername', since: '5.0.0',
    summary: 'Removes a consumer with its pending entries',
    arity: 5, flags: WRITE, keys: AFTER_SUBCOMMAND, access: 'W' },
  { name: 'destroy', syntax: 'key groupname', since: '5.0.0', summary: 'Removes a consumer group',
    arity: 4, flags: WRITE, keys: AFTER_SUBCOMMAND, access: 'W' },
  helpSubcommand('XGROUP', '5.0.0'),
  { name: 'setid', syntax: 'key groupname (id | $) [ENTRIESREAD:entries_read:int]', since: '5.0.0',
    summary: 'Sets the ID after which a group continues',
    arity: -5, flags: WRITE, keys: AFTER_SUBCOMMAND, access: 'W' },
];

// prettier-ignore
export const streamGroupCommands = dataCommands('stream', [
  { name: 'xgroup', since: '5.0.0', summary: 'Subcommands for consumer groups',
    opcode: 217, arity: -2, keys: AFTER_SUBCOMMAND, valueType: 'stream', subcommands: XGROUP_SUBCOMMANDS, parse: parseXgroup },
  { name: 'xack', syntax: 'key group id...', since: '5.0.0',
    summary: 'Confirms that entries are processed, so that they are no longer pending',
    opcode: 218, arity: -4, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', parse: parseXack },
  { name: 'xpending', syntax: 'key group [[IDLE:min-idle-time:int] start end count:int [consumer]]', since: '5.0.0',
    summary: 'Describes the entries that were delivered but not confirmed',
    opcode: 219, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'stream', parse: parseXpending },
]);

/** As a change, and again in the entry. */
const LOGGED_PENDING_BYTES = 50;
