/** Commands on the deadlines of hash fields. They accept the options of both Redis and Valkey; where those differ, they reply as Redis. */
import { arrayReply, errorReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { succeed } from '../../../base/result.ts';
import { argumentAt, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { entryBytes } from '../../../storage/keyspace/keys/entry.ts';
import { invalidExpireTime, NOT_AN_INTEGER, OUT_OF_MEMORY, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import type { HashValue } from '../../../storage/keyspace/values/hash.ts';
import { dataCommands, FAST_GROW, FAST_READ, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { countAt, valueReplies } from './collections.ts';
import { deadlineOf, isUnit, TIME_SYNTAX } from './deadline.ts';
import type { Expiry, ExpiryUnit } from './deadline.ts';
import { allows, isCondition, parseConditions } from './expiry.ts';
import { editableHash, hashAt } from './hashes.ts';

const NO_FIELDS = errorReply('ERR Mandatory argument FIELDS is missing or not at the right position');
const INVALID_COUNT = errorReply('ERR Parameter `numFields` should be greater than 0');
const WRONG_COUNT = errorReply('ERR The `numfields` parameter must match the number of arguments');
const NEGATIVE_TIME = errorReply('ERR invalid expire time, must be >= 0');

const MISSING = integerReply(-2);
const NO_DEADLINE = integerReply(-1);
const [REFUSED, DONE, DELETED] = [integerReply(0), integerReply(1), integerReply(2)];

interface FieldList {
  /** The words after `FIELDS count`. */
  readonly items: readonly Buffer[];
  /** The other words from the first option on. They may come before or after the list. */
  readonly options: CommandArguments;
}

function parseFields(command: CommandArguments, optionsAt: number, wordsPerField = 1): FieldList | Reply {
  const at = command.findIndex((_, index) => index >= optionsAt && optionAt(command, index) === 'FIELDS');
  if (at < 0) return NO_FIELDS;
  const count = countAt(command, at + 1, 1);
  if (count === null) return INVALID_COUNT;
  const end = at + 2 + count * wordsPerField;
  if (end > command.length) return WRONG_COUNT;
  return { items: command.slice(at + 2, end), options: [...command.slice(optionsAt, at), ...command.slice(end)] };
}

/** For commands without options. */
function onlyFields(command: CommandArguments): readonly Buffer[] | Reply {
  const list = parseFields(command, 2);
  if ('type' in list) return list;
  return list.options.length > 0 ? WRONG_COUNT : list.items;
}

function unknownArgument(word: Buffer): Reply {
  return errorReply(`ERR unknown argument: ${word.toString('latin1', 0, 128).replaceAll(/[\r\n]/g, ' ')}`);
}

/** Unlike for keys, 0 is a valid time. */
function parseTime(words: CommandArguments, at: number, unit: ExpiryUnit, name: string): Expiry | Reply {
  const time = integerAt(words, at);
  if (time === null) return NOT_AN_INTEGER;
  if (time < 0) return NEGATIVE_TIME;
  if (time === 0) return { unit, reason: null, at: (nowMs) => succeed(unit === 'EX' || unit === 'PX' ? nowMs : 0) };
  const expiry = deadlineOf(words, at, unit);
  return expiry.reason ? invalidExpireTime(name) : expiry;
}

/** A new deadline stores the name of its field twice more, and the first one the key. */
function hasRoomForDeadlines(writer: KeyspaceWriter, key: Key, hash: HashValue, fields: readonly Buffer[]): boolean {
  const added = fields.filter((field) => hash.deadlineOf(field) === null && hash.has(field));
  const bytes = added.reduce((sum, { length }) => sum + entryBytes(length, 0, true), entryBytes(key.bytes.length, 0, false));
  return added.length === 0 || writer.budget.hasRoom(bytes);
}

/** Changes the fields of one hash, and then stores it and announces each kind of change once. */
class HashEdit {
  readonly hash: HashValue;
  readonly exists: boolean;
  readonly #writer: KeyspaceWriter;
  readonly #key: Key;
  readonly #keyDeadlineMs: number | null;
  readonly #events = new Set<string>();

  constructor(writer: KeyspaceWriter, key: Key) {
    const { value, entry, deadlineMs } = editableHash(writer, key);
    [this.hash, this.exists, this.#keyDeadlineMs] = [value, entry !== undefined, deadlineMs];
    [this.#writer, this.#key] = [writer, key];
  }

  set(field: Buffer, value: Buffer, keepsDeadline: boolean): void {
    this.hash.set(field, value, keepsDeadline);
    this.#events.add('hset');
  }

  delete(field: Buffer): Reply {
    this.hash.delete(field);
    this.#events.add('hdel');
    return DELETED;
  }

  /** A deadline in the past deletes the field. */
  expire(field: Buffer, deadlineMs: number): Reply {
    if (deadlineMs <= this.#writer.nowMs) return this.delete(field);
    this.hash.setDeadline(field, deadlineMs);
    this.#events.add('hexpire');
    return DONE;
  }

  persist(field: Buffer): Reply {
    if (this.hash.deadlineOf(field) === null) return NO_DEADLINE;
    this.hash.setDeadline(field, null);
    this.#events.add('hpersist');
    return DONE;
  }

  end(reply: Reply): Reply {
    for (const event of this.#events) this.#writer.notify('h', event, this.#key);
    if (this.#events.size > 0) this.#writer.putOrRemove(this.#key, this.hash, this.#keyDeadlineMs);
    return reply;
  }
}

function parseHexpire(name: string, unit: ExpiryUnit): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const expiry = parseTime(command, 2, unit, name);
    if ('type' in expiry) return invalid(expiry);
    const list = parseFields(command, 3);
    if ('type' in list) return invalid(list);
    const unknown = list.options.find((_, at) => !isCondition(optionAt(list.options, at)));
    const conditions = unknown ? unknownArgument(unknown) : parseConditions(list.options, 0);
    if ('type' in conditions) return invalid(conditions);
    return write((writer) => {
      const deadline = expiry.at(writer.nowMs, name);
      if (!deadline.ok) return deadline.reason;
      const edit = new HashEdit(writer, key);
      const { hash } = edit;
      hash.expect(list.items);
      if (deadline.value > writer.nowMs && !hasRoomForDeadlines(writer, key, hash, list.items)) return OUT_OF_MEMORY;
      const replies = list.items.map((field) => {
        if (!hash.has(field)) return MISSING;
        return allows(conditions, hash.deadlineOf(field), deadline.value) ? edit.expire(field, deadline.value) : REFUSED;
      });
      return edit.end(arrayReply(replies));
    });
  };
}

/** HTTL and its family. Seconds are rounded up. */
function parseHttl(unit: ExpiryUnit): CommandDefinition['parse'] {
  return (command, keys) => {
    const fields = onlyFields(command);
    if ('type' in fields) return invalid(fields);
    return read((view) => {
      const hash = hashAt(view, keyAt(keys, 0));
      hash.expect(fields);
      const replies = fields.map((field) => {
        if (!hash.has(field)) return MISSING;
        const deadlineMs = hash.deadlineOf(field);
        if (deadlineMs === null) return NO_DEADLINE;
        const milliseconds = unit === 'EX' || unit === 'PX' ? deadlineMs - view.nowMs : deadlineMs;
        return integerReply(unit === 'EX' || unit === 'EXAT' ? Math.ceil(milliseconds / 1000) : milliseconds);
      });
      return arrayReply(replies);
    });
  };
}

function parseHpersist(command: CommandArguments, keys: readonly Key[]): Action {
  const fields = onlyFields(command);
  if ('type' in fields) return invalid(fields);
  return write((writer) => {
    const edit = new HashEdit(writer, keyAt(keys, 0));
    edit.hash.expect(fields);
    return edit.end(arrayReply(fields.map((field) => (edit.hash.has(field) ? edit.persist(field) : MISSING))));
  });
}

/** Replies with the values of fields, and changes each one that exists. */
function getAndChange(writer: KeyspaceWriter, edit: HashEdit, fields: readonly Buffer[], change: (field: Buffer) => void): Reply {
  edit.hash.expect(fields);
  const values = valueReplies(writer, fields, (field) => edit.hash.getStored(field));
  if (!values) return REPLY_TOO_LONG;
  for (const [at, field] of fields.entries()) {
    if (edit.hash.has(field)) change(field);
    else values[at] = NULL;
  }
  return edit.end(arrayReply(values));
}

function parseHgetdel(command: CommandArguments, keys: readonly Key[]): Action {
  const fields = onlyFields(command);
  if ('type' in fields) return invalid(fields);
  return write((writer) => {
    const edit = new HashEdit(writer, keyAt(keys, 0));
    return getAndChange(writer, edit, fields, (field) => edit.delete(field));
  });
}

interface Options {
  readonly expiry: Expiry | null;
  readonly flags: ReadonlySet<string>;
}

/** @param choices the options, in groups of which only one may be given */
function parseOptions(words: CommandArguments, name: string, choices: readonly (readonly string[])[]): Options | Reply {
  const flags = new Set<string>();
  let expiry: Expiry | null = null;
  for (let at = 0; at < words.length; at += 1) {
    const option = optionAt(words, at);
    const group = choices.find((each) => each.includes(option));
    if (!group) return unknownArgument(argumentAt(words, at));
    if (group.some((each) => flags.has(each)))
      return errorReply(`ERR Only one of ${group.slice(0, -1).join(', ')} or ${group.at(-1)} arguments can be specified`);
    flags.add(option);
    if (!isUnit(option)) continue;
    const time = parseTime(words, (at += 1), option, name);
    if ('type' in time) return time;
    expiry = time;
  }
  return { expiry, flags };
}

const UNITS = ['EX', 'PX', 'EXAT', 'PXAT'];

function parseHgetex(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const list = parseFields(command, 2);
  if ('type' in list) return invalid(list);
  const options = parseOptions(list.options, 'hgetex', [[...UNITS, 'PERSIST']]);
  if ('type' in options) return invalid(options);
  return write((writer) => {
    const deadline = options.expiry?.at(writer.nowMs, 'hgetex');
    if (deadline && !deadline.ok) return deadline.reason;
    const edit = new HashEdit(writer, key);
    if (deadline && deadline.value > writer.nowMs && !hasRoomForDeadlines(writer, key, edit.hash, list.items))
      return OUT_OF_MEMORY;
    return getAndChange(writer, edit, list.items, (field) => {
      if (deadline) edit.expire(field, deadline.value);
      else if (options.flags.has('PERSIST')) edit.persist(field);
    });
  });
}

function parseHsetex(command: CommandArguments, keys: readonly Key[]): Action {
  const list = parseFields(command, 2, 2);
  if ('type' in list) return invalid(list);
  const options = parseOptions(list.options, 'hsetex', [
    [...UNITS, 'KEEPTTL'],
    ['FXX', 'FNX'],
    ['XX', 'NX'],
  ]);
  if ('type' in options) return invalid(options);
  const { expiry, flags } = options;
  const fields = list.items.filter((_, at) => at % 2 === 0);
  return growingWrite((writer) => {
    const deadline = expiry?.at(writer.nowMs, 'hsetex');
    if (deadline && !deadline.ok) return deadline.reason;
    const edit = new HashEdit(writer, keyAt(keys, 0));
    if (flags.has(edit.exists ? 'NX' : 'XX')) return REFUSED;
    edit.hash.expect(fields);
    if (fields.some((field) => flags.has(edit.hash.has(field) ? 'FNX' : 'FXX'))) return REFUSED;
    for (const [at, field] of fields.entries()) {
      edit.set(field, argumentAt(list.items, 2 * at + 1), flags.has('KEEPTTL') || deadline !== undefined);
      if (deadline) edit.expire(field, deadline.value);
    }
    return edit.end(DONE);
  });
}

const FIELDS = 'FIELDS:(numfields:int field...)';
const CONDITION = `[NX | XX | GT | LT] ${FIELDS}`;
const ON_HASH = { keys: ONE_KEY, valueType: 'hash', sinceFeatureLevel: 2 } as const;
const EXPIRES = { ...ON_HASH, since: '7.4.0', arity: -6, flags: FAST_WRITE, access: 'W' } as const;
const TELLS = { ...ON_HASH, syntax: `key ${FIELDS}`, since: '7.4.0', arity: -5, flags: FAST_READ } as const;

// prettier-ignore
export const hashExpiryCommands = dataCommands('hash', [
  { name: 'hexpire', syntax: `key seconds:int ${CONDITION}`, summary: 'Makes fields expire after some seconds',
    opcode: 360, ...EXPIRES, parse: parseHexpire('hexpire', 'EX') },
  { name: 'hpexpire', syntax: `key milliseconds:int ${CONDITION}`, summary: 'Makes fields expire after some milliseconds',
    opcode: 361, ...EXPIRES, parse: parseHexpire('hpexpire', 'PX') },
  { name: 'hexpireat', syntax: `key unix-time-seconds:time ${CONDITION}`, summary: 'Makes fields expire at a Unix time in seconds',
    opcode: 362, ...EXPIRES, parse: parseHexpire('hexpireat', 'EXAT') },
  { name: 'hpexpireat', syntax: `key unix-time-milliseconds:time ${CONDITION}`,
    summary: 'Makes fields expire at a Unix time in milliseconds',
    opcode: 363, ...EXPIRES, parse: parseHexpire('hpexpireat', 'PXAT') },
  { name: 'httl', summary: 'Tells in how many seconds fields expire', opcode: 364, ...TELLS, parse: parseHttl('EX') },
  { name: 'hpttl', summary: 'Tells in how many milliseconds fields expire', opcode: 365, ...TELLS, parse: parseHttl('PX') },
  { name: 'hexpiretime', summary: 'Tells when fields expire, as a Unix time in seconds',
    opcode: 366, ...TELLS, parse: parseHttl('EXAT') },
  { name: 'hpexpiretime', summary: 'Tells when fields expire, as a Unix time in milliseconds',
    opcode: 367, ...TELLS, parse: parseHttl('PXAT') },
  { name: 'hpersist', syntax: `key ${FIELDS}`, since: '7.4.0', summary: 'Removes the expiry of fields',
    opcode: 368, arity: -5, flags: FAST_WRITE, access: 'W', ...ON_HASH, parse: parseHpersist },
  { name: 'hgetdel', syntax: `key ${FIELDS}`, since: '8.0.0', summary: 'Reads fields and removes them in one step',
    opcode: 369, arity: -5, flags: FAST_WRITE, ...ON_HASH, parse: parseHgetdel },
  { name: 'hgetex', syntax: `key [${TIME_SYNTAX} | PERSIST] ${FIELDS}`, since: '8.0.0',
    summary: 'Reads fields, and sets or removes their expiry',
    opcode: 370, arity: -5, flags: FAST_WRITE, ...ON_HASH, parse: parseHgetex },
  { name: 'hsetex', syntax: `key [NX | XX] [FNX | FXX] [${TIME_SYNTAX} | KEEPTTL] FIELDS:(numfields:int (field value)...)`,
    since: '8.0.0', summary: 'Stores fields, optionally on a condition or with an expiry',
    opcode: 371, arity: -6, flags: FAST_GROW, access: 'W', ...ON_HASH, parse: parseHsetex },
]);
