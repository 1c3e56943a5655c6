/** Commands on the entries of a stream. */
import { arrayReply, errorReply, integerReply, NULL, NULL_ARRAY, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { FAST_GROW, FAST_READ, FAST_WRITE, ONE_KEY, READ, WRITE } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  ARGUMENT_TOO_LONG,
  wrongNumberOfArguments,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { VALUE_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { FIRST_ID, idOf, isAfter, LAST_ID, millisecondsOf, nextId, parseId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import { encodeFields, StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { NODE_ENTRIES_MAX, place, wholeNodes } from '../../../storage/keyspace/values/stream-nodes.ts';
import type { Placement, TrimmedNodes } from '../../../storage/keyspace/values/stream-nodes.ts';
import { choiceAt, collectionAt, editable } from './collections.ts';
import { endAt, idReply, idsFrom, INVALID_ID, rangeReply, startAt } from './stream-ids.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';
import { POLICIES, POLICY_SYNTAX, trimByPolicy } from './stream-references.ts';
import type { Policy } from './stream-references.ts';
import { directAddition } from './direct-collections.ts';

const TWO_STRATEGIES = errorReply('ERR syntax error, MAXLEN and MINID options at the same time are not compatible');
const NEGATIVE_LENGTH = errorReply('ERR The MAXLEN argument must be >= 0.');
const NEGATIVE_LIMIT = errorReply('ERR The LIMIT argument must be >= 0.');
const LIMIT_ALONE = errorReply('ERR syntax error, LIMIT cannot be used without specifying a trimming strategy');
const NO_STRATEGY = errorReply('ERR syntax error, XTRIM must be called with a trimming strategy');
const LIMIT_OF_EXACT = errorReply('ERR syntax error, LIMIT cannot be used without the special ~ option');
const ID_IS_ZERO = errorReply('ERR The ID specified in XADD must be greater than 0-0');
const ID_TOO_LOW = errorReply('ERR The ID specified in XADD is equal or smaller than the target stream top item');
const NO_IDS_LEFT = errorReply('ERR The stream has exhausted the last possible ID, unable to add more items');
const NOT_IDEMPOTENT = errorReply(
  'ERR IDMP and IDMPAUTO are not supported; use an explicit ID, which the stream accepts only once',
);

const APPROXIMATE_LIMIT = 100 * NODE_ENTRIES_MAX;

/** The options MAXLEN and MINID. */
interface Trimming {
  /** The number of entries to keep, or the first id to keep. */
  readonly keep: number | StreamId;
  readonly isApproximate: boolean;
}

interface TrimOptions {
  readonly trimming: Trimming | null;
  /** The number of entries that may be removed; 0 if there is no limit. */
  readonly limit: number;
  readonly createsKey: boolean;
  /** Null for KEEPREF. */
  readonly policy: Policy | null;
  /** The position of the id in XADD. */
  readonly idAt: number;
}

/** @param isAdd for XADD, whose options end with the id */
function parseTrimOptions(command: CommandArguments, isAdd: boolean, hasNewOptions: boolean): TrimOptions | Reply {
  let trimming: Trimming | null = null;
  let limit: number | null = null;
  let createsKey = true;
  let policy: Policy | null = null;
  let at = 2;
  for (; at < command.length && !(isAdd && isAsterisk(argumentAt(command, at))); at += 1) {
    const option = optionAt(command, at);
    const hasMore = at + 1 < command.length;
    if ((option === 'MAXLEN' || option === 'MINID') && hasMore) {
      if (trimming) return TWO_STRATEGIES;
      const sign = at + 2 < command.length ? textOf(argumentAt(command, at + 1).subarray(0, 2)) : '';
      at += sign === '~' || sign === '=' ? 2 : 1;
      const keep = option === 'MAXLEN' ? integerAt(command, at) : parseId(argumentAt(command, at));
      if (keep === null) return option === 'MAXLEN' ? NOT_AN_INTEGER : INVALID_ID;
      if (!Buffer.isBuffer(keep) && keep < 0) return NEGATIVE_LENGTH;
      trimming = { keep: Buffer.isBuffer(keep) ? keep : clampToSafe(keep), isApproximate: sign === '~' };
    } else if (option === 'LIMIT' && hasMore) {
      at += 1;
      const given = integerAt(command, at);
      if (given === null) return NOT_AN_INTEGER;
      if (given < 0) return NEGATIVE_LIMIT;
      limit = clampToSafe(given);
    } else if (option === 'NOMKSTREAM' && isAdd) createsKey = false;
    else if (hasNewOptions && !policy && choiceAt(command, at, POLICIES)) policy = choiceAt(command, at, POLICIES);
    else if (hasNewOptions && isAdd && (option === 'IDMP' || option === 'IDMPAUTO')) return NOT_IDEMPOTENT;
    else if (isAdd) break;
    else return SYNTAX_ERROR;
  }
  if (limit && !trimming) return LIMIT_ALONE;
  if (!isAdd && !trimming) return NO_STRATEGY;
  if (limit !== null && !trimming?.isApproximate) return LIMIT_OF_EXACT;
  if (policy === 'KEEPREF') policy = null;
  return { trimming, policy, limit: limit ?? (trimming?.isApproximate ? APPROXIMATE_LIMIT : 0), createsKey, idAt: at };
}

/**
 * What trimming removes; null if that is too much work.
 *
 * @param added an entry that is added before trimming; null if there is none
 */
function planTrim(
  writer: KeyspaceWriter,
  stream: StreamValue,
  { trimming, policy, limit }: TrimOptions,
  added: Placement | null,
  { firstNodeEntries } = stream.summary,
): TrimmedNodes | null {
  if (!trimming || policy) return { count: 0, firstNodeEntries };
  const { keep, isApproximate } = trimming;
  const size = stream.size + (added ? 1 : 0);
  const isAddedBefore = added && Buffer.isBuffer(keep) && isAfter(keep, added.id);
  const excess = Buffer.isBuffer(keep) ? stream.countBefore(keep) + (isAddedBefore ? 1 : 0) : Math.max(0, size - keep);
  if (excess === 0 || (isApproximate && excess < firstNodeEntries)) return { count: 0, firstNodeEntries };
  if (isApproximate)
    return wholeNodes(
      stream,
      limit === 0 ? excess : Math.min(excess, limit),
      added,
      (count) => writer.budget.spendElements(count),
      writer.budget.isFormat2,
    );
  if (!writer.budget.spendElements(Math.min(excess, stream.count - excess))) return null;
  return { count: excess, firstNodeEntries: Math.max(0, firstNodeEntries - excess) };
}

/** With a policy, `planTrim` removes nothing, and this does. Returns the number of removed entries. */
function trimReferenced(writer: KeyspaceWriter, stream: StreamValue, { trimming, policy, limit }: TrimOptions): number {
  return trimming && policy ? trimByPolicy(writer, stream, policy, trimming.keep, limit || Infinity) : 0;
}

/** Returns the id of a new entry; null if it would not be greater than the last one. */
type NewId = (lastId: StreamId, nowMs: number) => StreamId | null;

const automaticId: NewId = (lastId, nowMs) => (BigInt(nowMs) > millisecondsOf(lastId) ? idOf(BigInt(nowMs), 0n) : nextId(lastId));

function isAsterisk(bytes: Buffer): boolean {
  return bytes.length === 1 && bytes[0] === 0x2a;
}

/** `*`, `<milliseconds>-*` or an id. */
function parseNewId(bytes: Buffer): NewId | Reply {
  if (isAsterisk(bytes)) return automaticId;
  const text = textOf(bytes.subarray(0, 64));
  const isPartial = text.indexOf('-') === text.length - 2 && text.endsWith('-*');
  const given = parseId(isPartial ? bytes.subarray(0, -2) : bytes);
  if (!given) return INVALID_ID;
  if (!isPartial) return given.equals(FIRST_ID) ? ID_IS_ZERO : (lastId) => (isAfter(given, lastId) ? given : null);
  const milliseconds = millisecondsOf(given);
  return (lastId) => {
    if (milliseconds !== millisecondsOf(lastId)) return isAfter(given, lastId) ? given : null;
    const next = nextId(lastId);
    return next && millisecondsOf(next) === milliseconds ? next : null;
  };
}

function parseXadd(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  const key = keyAt(keys, 0);
  const options = parseTrimOptions(command, true, hasNewOptions);
  if ('type' in options) return invalid(options);
  const { idAt, createsKey } = options;
  const newId = idAt < command.length ? parseNewId(argumentAt(command, idAt)) : INVALID_ID;
  if (typeof newId !== 'function' && newId !== ID_IS_ZERO && idAt < command.length) return invalid(newId);
  const fields = command.slice(idAt + 1);
  if (fields.length === 0 || fields.length % 2 !== 0) return invalid(wrongNumberOfArguments('xadd'));
  if (typeof newId !== 'function') return invalid(newId);
  const encoded = encodeFields(fields);
  // The entry that starts a node is one byte longer.
  if (encoded.length >= VALUE_BYTES_MAX) return invalid(ARGUMENT_TOO_LONG);
  const action = growingWrite((writer) => {
    const { value: stream, entry, deadlineMs } = editable(writer, key, StreamValue);
    if (!entry && !createsKey) return NULL;
    const { summary } = stream;
    const { lastId, lastNode } = summary;
    if (lastId.equals(LAST_ID)) return NO_IDS_LEFT;
    const id = newId(lastId, writer.nowMs);
    if (!id) return ID_TOO_LOW;
    const placement = place({ id, fields }, lastNode);
    const trimmed = planTrim(writer, stream, options, placement, summary);
    if (!trimmed) return ELEMENTS_EXCEEDED;
    stream.add(placement, encoded, summary);
    if (trimmed.count > 0 || trimmed.firstNodeEntries !== summary.firstNodeEntries) stream.trim(trimmed);
    const count = trimmed.count + trimReferenced(writer, stream, options);
    writer.put(key, stream, deadlineMs);
    writer.notify('t', 'xadd', key);
    if (count > 0) writer.notify('t', 'xtrim', key);
    return idReply(id);
  });
  return { ...action, addedBytes: encoded.length };
}

function parseXtrim(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  const key = keyAt(keys, 0);
  const options = parseTrimOptions(command, false, hasNewOptions);
  if ('type' in options) return invalid(options);
  return write((writer) => {
    const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
    const trimmed = planTrim(writer, stream, options, null);
    if (!trimmed) return ELEMENTS_EXCEEDED;
    if (trimmed.count > 0) stream.trim(trimmed);
    const count = trimmed.count + trimReferenced(writer, stream, options);
    if (count > 0) {
      writer.putQuietly(key, stream, deadlineMs);
      writer.notify('t', 'xtrim', key);
    }
    return integerReply(count);
  });
}

function parseXlen(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(collectionAt(view, keyAt(keys, 0), StreamValue).size));
}

function parseXdel(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const { value: stream, entry, deadlineMs } = editable(writer, key, StreamValue);
    if (!entry) return integerReply(0);
    const ids = idsFrom(command, 2);
    if (!ids) return INVALID_ID;
    stream.expect(ids);
    const removed = ids.filter((id) => stream.remove(id)).length;
    if (removed > 0) {
      writer.putQuietly(key, stream, deadlineMs);
      writer.notify('t', 'xdel', key);
    }
    return integerReply(removed);
  });
}

/** XRANGE and XREVRANGE. */
function parseXrange(isBackwards: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const start = startAt(command, isBackwards ? 3 : 2);
    if (!Buffer.isBuffer(start)) return invalid(start);
    const end = endAt(command, isBackwards ? 2 : 3);
    if (!Buffer.isBuffer(end)) return invalid(end);
    let count = Infinity;
    for (let at = 4; at < command.length; at += 2) {
      if (optionAt(command, at) !== 'COUNT' || at + 1 === command.length) return invalid(SYNTAX_ERROR);
      const given = integerAt(command, at + 1);
      if (given === null) return invalid(NOT_AN_INTEGER);
      count = Math.max(0, clampToSafe(given));
    }
    return read((view) => {
      const entry = view.find(keyAt(keys, 0));
      if (!entry) return arrayReply([]);
      if (count === 0) return NULL_ARRAY;
      const stream = collectionAt(view, keyAt(keys, 0), StreamValue);
      const first = stream.countBefore(start);
      const after = nextId(end);
      const last = (after ? stream.countBefore(after) : stream.size) - 1;
      const length = Math.min(count, last - first + 1);
      return rangeReply(view, stream, isBackwards ? last : first, length, isBackwards);
    });
  };
}

const ADDED_NOT_POSITIVE = errorReply('ERR entries_added must be positive');
const BELOW_GIVEN_DELETED = errorReply('ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id');
const BELOW_DELETED = errorReply('ERR The ID specified in XSETID is smaller than current max_deleted_entry_id');
const BELOW_LAST = errorReply('ERR The ID specified in XSETID is smaller than the target stream top item');
const ADDED_TOO_FEW = errorReply('ERR The entries_added specified in XSETID is smaller than the target stream length');

function parseXsetid(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const id = parseId(argumentAt(command, 2));
  if (!id) return invalid(INVALID_ID);
  let entriesAdded: bigint | null = null;
  let maxDeletedId = FIRST_ID;
  for (let at = 3; at < command.length; at += 2) {
    const option = at + 1 < command.length ? optionAt(command, at) : '';
    if (option === 'ENTRIESADDED') {
      const given = integerAt(command, at + 1);
      if (given === null) return invalid(NOT_AN_INTEGER);
      if (given < 0) return invalid(ADDED_NOT_POSITIVE);
      entriesAdded = BigInt(given);
    } else if (option === 'MAXDELETEDID') {
      const given = parseId(argumentAt(command, at + 1));
      if (!given) return invalid(INVALID_ID);
      if (isAfter(given, id)) return invalid(BELOW_GIVEN_DELETED);
      maxDeletedId = given;
    } else return invalid(SYNTAX_ERROR);
  }
  return growingWrite((writer) => {
    const { value: stream, entry, deadlineMs } = editable(writer, key, StreamValue);
    if (!entry) return NO_SUCH_KEY;
    const { summary, last, size } = stream;
    if (isAfter(summary.maxDeletedId, id)) return BELOW_DELETED;
    if (last && isAfter(last.id, id)) return BELOW_LAST;
    if (entriesAdded !== null && entriesAdded < size) return ADDED_TOO_FEW;
    stream.summary = {
      ...summary,
      lastId: id,
      maxDeletedId: maxDeletedId.equals(FIRST_ID) ? summary.maxDeletedId : maxDeletedId,
      entriesAdded: entriesAdded ?? summary.entriesAdded,
    };
    writer.put(key, stream, deadlineMs);
    writer.notify('t', 'xsetid', key);
    return OK;
  });
}

// prettier-ignore
export const streamCommands = dataCommands('stream', [
  { name: 'xadd',
    syntax: `key [NOMKSTREAM] ${POLICY_SYNTAX} [(MAXLEN | MINID) [= | ~] threshold [LIMIT:count:int]] (* | id) (field value)...`,
    since: '5.0.0', summary: 'Adds an entry at the end of a stream, and can trim it',
    opcode: 208, arity: -5, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'stream', ...withNewOptions(parseXadd),
    direct: directAddition('stream', (words, keys) => parseXadd(words, keys, true)) },
  { name: 'xlen', syntax: 'key', since: '5.0.0', summary: 'Counts the entries of a stream',
    opcode: 209, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'stream', parse: parseXlen },
  { name: 'xdel', syntax: 'key id...', since: '5.0.0', summary: 'Removes entries from a stream by ID',
    opcode: 210, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', parse: parseXdel },
  { name: 'xtrim', syntax: `key ((MAXLEN | MINID) [= | ~] threshold [LIMIT:count:int]) ${POLICY_SYNTAX}`, since: '5.0.0',
    summary: 'Removes the oldest entries of a stream',
    opcode: 211, arity: -4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', ...withNewOptions(parseXtrim) },
  { name: 'xrange', syntax: 'key start end [COUNT:count:int]', since: '5.0.0',
    summary: 'Reads the entries between two IDs, oldest first',
    opcode: 212, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'stream', parse: parseXrange(false) },
  { name: 'xrevrange', syntax: 'key end start [COUNT:count:int]', since: '5.0.0',
    summary: 'Reads the entries between two IDs, newest first',
    opcode: 213, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'stream', parse: parseXrange(true) },
  { name: 'xsetid', syntax: 'key last-id [ENTRIESADDED:count:int] [MAXDELETEDID:id]', since: '5.0.0',
    summary: 'Sets the last ID and the counters of a stream',
    opcode: 214, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'stream', parse: parseXsetid },
]);
