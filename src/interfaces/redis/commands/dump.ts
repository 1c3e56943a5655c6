/** DUMP and RESTORE, with the payloads of Redis and Valkey. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { bulkReply, errorReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { argumentAt, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, REPLY_TOO_LONG, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { VALUE_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { BYTES_PER_ELEMENT } from '../../../storage/keyspace/budgets/pace.ts';
import type { Value } from '../../../storage/keyspace/values/value.ts';
import { dataCommands, GROW, ONE_KEY, READ } from '../command-row.ts';
import { buildValue, UnsupportedValueError } from '../rdb/build-value.ts';
import { hasChecksum, partsOfDump } from '../rdb/dump.ts';
import { dumpOf, visibleAt } from '../rdb/write-value.ts';
import { deadlineAt } from './deadline.ts';

const BUSY_KEY = errorReply('BUSYKEY Target key name already exists.');
const WRONG_CHECKSUM = errorReply('ERR DUMP payload version or checksum are wrong');
const BAD_FORMAT = errorReply('ERR Bad data format');
const INVALID_TTL = errorReply('ERR Invalid TTL value, must be >= 0');
const INVALID_IDLE_TIME = errorReply('ERR Invalid IDLETIME value, must be >= 0');
const INVALID_FREQUENCY = errorReply('ERR Invalid FREQ value, must be >= 0 and <= 255');

/** A checksum takes about as long for this many bytes as the work for an element. */
const CHECKED_BYTES_PER_ELEMENT = BYTES_PER_ELEMENT / 4;
/** Writing a collection takes about one element's work for this many bytes. */
const WRITTEN_BYTES_PER_ELEMENT = 32;

function parseDump(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    const entry = view.find(keyAt(keys, 0));
    if (!entry) return NULL;
    const { budget } = view;
    const spend = (bytes: number): boolean =>
      budget.spendElements(Math.ceil(bytes / WRITTEN_BYTES_PER_ELEMENT)) && budget.spendReplyBytes(bytes, 0);
    const payload = dumpOf(visibleAt(view.nowMs, entry.value), 'redis', spend);
    return payload ? bulkReply(payload) : REPLY_TOO_LONG;
  });
}

interface RestoreOptions {
  readonly replaces: boolean;
  readonly isAbsolute: boolean;
}

/** IDLETIME and FREQ are only checked: a restored key counts as just used. */
function parseRestoreOptions(command: CommandArguments): RestoreOptions | Reply {
  let [replaces, isAbsolute, usage] = [false, false, ''];
  for (let at = 4; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'REPLACE') replaces = true;
    else if (option === 'ABSTTL') isAbsolute = true;
    else if ((option === 'IDLETIME' || option === 'FREQ') && at + 1 < command.length && (usage === '' || usage === option)) {
      usage = option;
      at += 1;
      const number = integerAt(command, at);
      if (number === null) return NOT_AN_INTEGER;
      if (option === 'IDLETIME' && number < 0) return INVALID_IDLE_TIME;
      if (option === 'FREQ' && (number < 0 || number > 255)) return INVALID_FREQUENCY;
    } else return SYNTAX_ERROR;
  }
  return { replaces, isAbsolute };
}

function parseRestore(command: CommandArguments, keys: readonly Key[]): Action {
  const [key, time, options] = [keyAt(keys, 0), integerAt(command, 2), parseRestoreOptions(command)];
  if ('type' in options) return invalid(options);
  return growingWrite((writer) => {
    if (!options.replaces && writer.find(key)) return BUSY_KEY;
    if (time === null) return NOT_AN_INTEGER;
    if (time < 0) return INVALID_TTL;
    const deadline = time === 0 ? succeed(null) : deadlineAt(time, options.isAbsolute ? 0 : writer.nowMs, 'restore');
    if (!deadline.ok) return deadline.reason;
    const value = valueIn(argumentAt(command, 3), writer);
    if (!value.ok) return value.reason;
    const wasRemoved = writer.remove(key);
    if (deadline.value === null || deadline.value > writer.nowMs) {
      writer.put(key, value.value, deadline.value);
      writer.notify('g', 'restore', key);
    } else if (wasRemoved) writer.notify('g', 'del', key);
    return OK;
  });
}

class NoRoomError extends Error {}

/** A compressed payload can hold far more than its size, so the memory is checked while the value grows. */
function valueIn(payload: Buffer, { budget, pages }: KeyspaceWriter): Result<Value, Reply> {
  budget.spendElements(Math.floor(payload.length / CHECKED_BYTES_PER_ELEMENT));
  if (!hasChecksum(payload)) return refuse(WRONG_CHECKSUM);
  const reserve = (bytes: number): void => {
    if (!budget.spendElements(1) || !budget.hasRoom(bytes)) throw new NoRoomError();
  };
  const reserveString = (bytes: number): void => {
    if (!budget.spendGeneratedBytes(bytes)) throw new NoRoomError();
  };
  try {
    const value = buildValue(pages, partsOfDump(payload, { elementsMax: budget.collectedItemsMax, reserveString }), reserve);
    if (!Buffer.isBuffer(value)) return succeed(value);
    return value.length > VALUE_BYTES_MAX ? refuse(BAD_FORMAT) : succeed(value);
  } catch (error) {
    if (error instanceof NoRoomError) return refuse(budget.noRoomForResult);
    if (error instanceof UnsupportedValueError) return refuse(errorReply(`ERR Bad data format: ${error.message}`));
    if (error instanceof MalformedBytesError) return refuse(BAD_FORMAT);
    throw error;
  }
}

const RESTORE = {
  syntax: 'key ttl:int serialized-value [REPLACE] [ABSTTL] [IDLETIME:seconds:int] [FREQ:frequency:int]',
  ...{ arity: -4, categories: ['keyspace', 'dangerous'], keys: ONE_KEY, access: 'W', sinceFeatureLevel: 2, parse: parseRestore },
};

// prettier-ignore
export const dumpCommands = dataCommands('generic', [
  { name: 'dump', syntax: 'key', since: '2.6.0', summary: 'Serializes a value for RESTORE',
    opcode: 420, arity: 2, flags: READ, keys: ONE_KEY, sinceFeatureLevel: 2, parse: parseDump },
  { ...RESTORE, name: 'restore', since: '2.6.0', summary: 'Creates a key from the result of DUMP', opcode: 421, flags: GROW },
  { ...RESTORE, name: 'restore-asking', since: '3.0.0', group: 'server', summary: 'RESTORE, as MIGRATE sends it in Redis Cluster',
    opcode: 422, flags: [...GROW, 'asking'] },
]);
