/** XCLAIM and XAUTOCLAIM: a consumer takes over pending entries of others. */
import { arrayReply, errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { invalid, keyAt, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { noSuchGroup, OUT_OF_MEMORY, REPLY_TOO_LONG, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { GROUP_NAME_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { FIRST_ID, isAfter, parseId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import type { Consumer, Group, PendingEntry } from '../../../storage/keyspace/values/consumer-groups.ts';
import { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { editable } from './collections.ts';
import { entryReply, idReply, INVALID_ID, startAt, endsEarly } from './stream-ids.ts';
import { deliveriesAfter, hasRoomForConsumer, PENDING_BYTES, seenConsumer } from './stream-reads.ts';
import { ELEMENTS_EXCEEDED, NAME_TOO_LONG } from '../../../storage/keyspace/budgets/old-limits.ts';

interface ClaimOptions {
  readonly ids: readonly StreamId[];
  readonly idleMsMin: number;
  readonly isForced: boolean;
  readonly onlyIds: boolean;
  /** Null: an entry counts one more delivery, unless only ids are returned. */
  readonly deliveries: bigint | null;
  readonly lastId: StreamId;
  /** When the entries were delivered, as IDLE or TIME say. */
  readonly deliveredMs: (nowMs: number) => number;
}

function parseClaimOptions(command: CommandArguments): ClaimOptions | Reply {
  const idleMsMin = integerAt(command, 4);
  if (idleMsMin === null) return errorReply('ERR Invalid min-idle-time argument for XCLAIM');
  const ids: StreamId[] = [];
  let at = 5;
  for (let id = parseId(argumentAt(command, at)); at < command.length && id; id = parseId(argumentAt(command, at))) {
    ids.push(id);
    at += 1;
  }
  let [isForced, onlyIds, lastId] = [false, false, FIRST_ID];
  let deliveries: bigint | null = null;
  let deliveredMs: ClaimOptions['deliveredMs'] = (nowMs) => nowMs;
  for (; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'FORCE') isForced = true;
    else if (option === 'JUSTID') onlyIds = true;
    else if (option === 'LASTID' && at + 1 < command.length) {
      at += 1;
      const id = parseId(argumentAt(command, at));
      if (!id) return INVALID_ID;
      lastId = id;
    } else if ((option === 'IDLE' || option === 'TIME' || option === 'RETRYCOUNT') && at + 1 < command.length) {
      at += 1;
      const given = integerAt(command, at);
      if (given === null) return errorReply(`ERR Invalid ${option} option argument for XCLAIM`);
      if (option === 'RETRYCOUNT') deliveries = given < 0 ? null : BigInt(given);
      else deliveredMs = (nowMs) => (option === 'IDLE' ? nowMs - clampToSafe(given) : clampToSafe(given));
    } else return errorReply(`ERR Unrecognized XCLAIM option '${textOf(argumentAt(command, at).subarray(0, 128))}'`);
  }
  return { ids, idleMsMin: Math.max(0, clampToSafe(idleMsMin)), isForced, onlyIds, deliveries, lastId, deliveredMs };
}

function parseXclaim(command: CommandArguments, keys: readonly Key[]): Action {
  const [key, groupName, consumerName] = [keyAt(keys, 0), argumentAt(command, 2), argumentAt(command, 3)];
  if (consumerName.length > GROUP_NAME_BYTES_MAX) return invalid(NAME_TOO_LONG);
  const options = parseClaimOptions(command);
  return write((writer) => {
    const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
    const { groups } = stream;
    const group = groups.find(groupName);
    if (!group) return noSuchGroup(key.bytes, groupName);
    if ('type' in options) return options;
    if (!hasRoomForConsumer(writer, stream, group, consumerName)) return OUT_OF_MEMORY;
    const { nowMs } = writer;
    const { ids, idleMsMin, isForced, onlyIds, deliveries } = options;
    stream.expect(ids);
    const replies: (Reply | undefined)[] = [];
    for (const id of ids) {
      const reply = claimedReply(writer, stream, id, onlyIds);
      if (reply === null) return REPLY_TOO_LONG;
      replies.push(reply);
    }
    const added = isForced ? ids.filter((id, at) => replies[at] && !groups.pendingEntry(group, id)).length : 0;
    if (added > 0 && !writer.budget.spendGeneratedBytes(added * PENDING_BYTES)) return writer.budget.noRoomForResult;
    const givenMs = options.deliveredMs(nowMs);
    const deliveredMs = givenMs >= 0 && givenMs <= nowMs ? givenMs : nowMs;
    const isBehind = isAfter(options.lastId, group.lastId);
    if (isBehind) groups.save({ ...group, lastId: options.lastId });
    const claimed: Reply[] = [];
    let consumer: Consumer | null = null;
    let hasChanged = meetConsumer(writer, key, stream, group, consumerName) || isBehind;
    for (const [at, id] of ids.entries()) {
      const pending = groups.pendingEntry(group, id);
      const reply = replies[at];
      if (!reply) hasChanged = groups.removePending(group, id) || hasChanged;
      if (!reply || !(pending || isForced) || (pending && nowMs - pending.deliveredMs < idleMsMin)) continue;
      consumer ??= activeConsumer(writer, key, stream, group, consumerName);
      const counted = onlyIds ? (pending?.deliveries ?? 1n) : deliveriesAfter(writer, pending?.deliveries ?? 1n);
      groups.setPending(group, { id, consumer: consumer.number, deliveredMs, deliveries: deliveries ?? counted });
      claimed.push(reply);
      hasChanged = true;
    }
    if (hasChanged) writer.putQuietly(key, stream, deadlineMs);
    return arrayReply(claimed);
  });
}

/** Undefined if the entry was deleted, null if it doesn't fit into the reply. */
function claimedReply(writer: KeyspaceWriter, stream: StreamValue, id: StreamId, onlyIds: boolean): Reply | null | undefined {
  if (!onlyIds) {
    const entry = stream.entry(id);
    return entry && entryReply(writer, entry);
  }
  if (!stream.has(id)) return undefined;
  return writer.budget.spendReplyBytes(id.length) ? idReply(id) : null;
}

/** A consumer exists and counts as seen even if it claims nothing, except in entries of format 2 (rule S16). False for those. */
function meetConsumer(writer: KeyspaceWriter, key: Key, stream: StreamValue, group: Group, name: Buffer): boolean {
  if (!writer.budget.isFormat2) seenConsumer(writer, key, stream, group, name);
  return !writer.budget.isFormat2;
}

/** The consumer that claims an entry now. */
function activeConsumer(writer: KeyspaceWriter, key: Key, stream: StreamValue, group: Group, name: Buffer): Consumer {
  const consumer = { ...seenConsumer(writer, key, stream, group, name), activeMs: writer.nowMs };
  stream.groups.saveConsumer(group, consumer);
  return consumer;
}

/** XAUTOCLAIM looks at this many entries for each one that it may return. */
const ATTEMPTS_PER_ENTRY = 10;
const COUNT_MAX = 2n ** 63n / 16n - 1n;
const DEFAULT_COUNT = 100;

function parseXautoclaim(command: CommandArguments, keys: readonly Key[]): Action {
  const [key, groupName, consumerName] = [keyAt(keys, 0), argumentAt(command, 2), argumentAt(command, 3)];
  if (consumerName.length > GROUP_NAME_BYTES_MAX) return invalid(NAME_TOO_LONG);
  const idleMsGiven = integerAt(command, 4);
  if (idleMsGiven === null) return invalid(errorReply('ERR Invalid min-idle-time argument for XAUTOCLAIM'));
  const idleMsMin = Math.max(0, clampToSafe(idleMsGiven));
  const start = startAt(command, 5);
  if (!Buffer.isBuffer(start)) return invalid(start);
  let [countMax, onlyIds] = [DEFAULT_COUNT, false];
  for (let at = 6; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'COUNT' && at + 1 < command.length) {
      at += 1;
      const given = integerAt(command, at);
      if (given === null || given < 1 || given > COUNT_MAX) return invalid(errorReply('ERR COUNT must be > 0'));
      countMax = clampToSafe(given);
    } else if (option === 'JUSTID') onlyIds = true;
    else return invalid(SYNTAX_ERROR);
  }
  return write((writer) => {
    const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
    const { groups } = stream;
    const group = groups.find(groupName);
    if (!group) return noSuchGroup(key.bytes, groupName);
    const { nowMs } = writer;
    const claimed: { readonly pending: PendingEntry; readonly reply: Reply }[] = [];
    const deleted: StreamId[] = [];
    let looked = 0;
    let next = FIRST_ID;
    for (const pending of groups.pendingFrom(group, start)) {
      if (looked >= countMax * ATTEMPTS_PER_ENTRY || claimed.length + deleted.length === countMax) {
        next = pending.id;
        break;
      }
      looked += 1;
      if (!writer.budget.spendElements(1)) return ELEMENTS_EXCEEDED;
      const isIdle = nowMs - pending.deliveredMs >= idleMsMin;
      if (!stream.has(pending.id)) {
        if (!writer.budget.spendReplyBytes(pending.id.length)) return REPLY_TOO_LONG;
        deleted.push(pending.id);
      } else if (isIdle) {
        const reply = claimedReply(writer, stream, pending.id, onlyIds);
        if (!reply && endsEarly(writer, claimed)) {
          next = pending.id;
          break;
        }
        if (!reply) return REPLY_TOO_LONG;
        claimed.push({ pending, reply });
      }
    }
    const needsConsumer = claimed.length > 0 || !writer.budget.isFormat2;
    if (needsConsumer && !hasRoomForConsumer(writer, stream, group, consumerName)) return OUT_OF_MEMORY;
    const isMet = meetConsumer(writer, key, stream, group, consumerName);
    for (const id of deleted) groups.removePending(group, id);
    if (claimed.length > 0) {
      const consumer = activeConsumer(writer, key, stream, group, consumerName);
      for (const { pending } of claimed) {
        const deliveries = onlyIds ? pending.deliveries : deliveriesAfter(writer, pending.deliveries);
        groups.setPending(group, { id: pending.id, consumer: consumer.number, deliveredMs: nowMs, deliveries });
      }
    }
    if (isMet || claimed.length + deleted.length > 0) writer.putQuietly(key, stream, deadlineMs);
    return arrayReply([idReply(next), arrayReply(claimed.map(({ reply }) => reply)), arrayReply(deleted.map(idReply))]);
  });
}

// prettier-ignore
export const streamClaimCommands = dataCommands('stream', [
  { name: 'xclaim',
    syntax: 'key group consumer min-idle-time id... [IDLE:ms:int] [TIME:unix-time-milliseconds:time] [RETRYCOUNT:count:int] [FORCE] [JUSTID] [LASTID:id]',
    since: '5.0.0', summary: 'Hands the named pending entries to another consumer',
    opcode: 220, arity: -6, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', parse: parseXclaim },
  { name: 'xautoclaim', syntax: 'key group consumer min-idle-time start [COUNT:count:int] [JUSTID]', since: '6.2.0',
    summary: 'Finds idle pending entries, and hands them to another consumer',
    opcode: 221, arity: -6, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', parse: parseXautoclaim },
]);
