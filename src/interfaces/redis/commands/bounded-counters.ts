/** INCREX: changes a counter within bounds, and sets its expiry in the same step. */
import { arrayReply, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import {
  argumentAt,
  INT64_MAX,
  INT64_MIN,
  narrow,
  optionAt,
  parseInteger,
  textOf,
} from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, NOT_FINITE, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { dataCommands, FAST_GROW, ONE_KEY } from '../command-row.ts';
import { parseExpiryOption, TIME_SYNTAX } from './deadline.ts';
import type { Expiry } from './deadline.ts';
import { addLongDoubles, formatLongDouble, NUMBER_CHARACTERS_MAX, parseLongDouble } from './long-double.ts';
import type { LongDouble } from './long-double.ts';

/** What differs between BYINT and BYFLOAT. */
interface Arithmetic<Value> {
  readonly event: string;
  readonly zero: Value;
  /** The bounds unless others are given. */
  readonly range: readonly [Value | null, Value | null];
  readonly notAValue: Reply;
  /** The end of the error for an invalid argument. */
  readonly problem: string;
  parse(bytes: Buffer): Value | null;
  /** Null if the sum is not finite. */
  add(left: Value, right: Value): Value | null;
  negate(value: Value): Value;
  isBelow(left: Value, right: Value): boolean;
  text(value: Value): string;
  reply(value: Value): Reply;
}

const INTEGERS: Arithmetic<bigint> = {
  event: 'incrby',
  zero: 0n,
  range: [INT64_MIN, INT64_MAX],
  notAValue: NOT_AN_INTEGER,
  problem: 'is not an integer or out of range',
  parse(bytes) {
    const value = parseInteger(bytes);
    return value === null ? null : BigInt(value);
  },
  add: (left, right) => left + right,
  negate: (value) => -value,
  isBelow: (left, right) => left < right,
  text: String,
  reply: (value) => integerReply(narrow(value)),
};

const FLOATS: Arithmetic<LongDouble> = {
  event: 'incrbyfloat',
  zero: { significand: 0n, exponent: 0 },
  range: [null, null],
  notAValue: NOT_A_FLOAT,
  problem: 'is not a valid float',
  parse(bytes) {
    const value = bytes.length > NUMBER_CHARACTERS_MAX ? null : parseLongDouble(textOf(bytes));
    return value === 'infinite' ? null : value;
  },
  add: addLongDoubles,
  negate: ({ significand, exponent }) => ({ significand: -significand, exponent }),
  isBelow(left, right) {
    const exponent = Math.min(left.exponent, right.exponent);
    return left.significand << BigInt(left.exponent - exponent) < right.significand << BigInt(right.exponent - exponent);
  },
  text: formatLongDouble,
  reply(value) {
    const text = formatLongDouble(value);
    return { type: 'by-protocol', resp2: bulkReply(text), resp3: { type: 'double', value: Number(text) } };
  },
};

const FLAGS = ['SATURATE', 'PERSIST', 'ENX'];
const WITH_VALUES = ['BYINT', 'BYFLOAT', 'LBOUND', 'UBOUND'];
const ONE = Buffer.from('1');

function parseIncrex(command: CommandArguments, keys: readonly Key[]): Action {
  const options = new Map<string, Buffer>();
  let expiry: Expiry | null = null;
  for (let at = 2; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (options.has(option)) return invalid(SYNTAX_ERROR);
    if (WITH_VALUES.includes(option) && at + 1 < command.length) at += 1;
    else if (!FLAGS.includes(option)) {
      expiry = expiry ? null : parseExpiryOption(command, at++);
      if (!expiry) return invalid(SYNTAX_ERROR);
    }
    options.set(option, argumentAt(command, at));
  }
  if ((options.has('BYINT') && options.has('BYFLOAT')) || (options.has('PERSIST') && (expiry || options.has('ENX'))))
    return invalid(SYNTAX_ERROR);
  if (options.has('ENX') && !expiry) return invalid(errorReply('ERR ENX flag requires an expiration'));
  if (expiry?.reason) return invalid(expiry.reason('increx'));
  const key = keyAt(keys, 0);
  return options.has('BYFLOAT') ? increment(FLOATS, key, options, expiry) : increment(INTEGERS, key, options, expiry);
}

function increment<Value>(
  numbers: Arithmetic<Value>,
  key: Key,
  options: ReadonlyMap<string, Buffer>,
  expiry: Expiry | null,
): Action {
  const amount = numbers.parse(options.get('BYINT') ?? options.get('BYFLOAT') ?? ONE);
  if (amount === null) return invalid(errorReply(`ERR Increment ${numbers.problem}`));
  const bounds = [...numbers.range];
  for (const [at, name] of ['LBOUND', 'UBOUND'].entries()) {
    const given = options.get(name);
    if (!given) continue;
    bounds[at] = numbers.parse(given);
    if (bounds[at] === null) return invalid(errorReply(`ERR ${name} ${numbers.problem}`));
  }
  const [low = null, high = null] = bounds;
  if (low !== null && high !== null && numbers.isBelow(high, low))
    return invalid(errorReply("ERR LBOUND can't be greater than UBOUND"));
  return growingWrite((writer) => {
    const deadline = expiry?.at(writer.nowMs, 'increx');
    if (deadline && !deadline.ok) return deadline.reason;
    const current = writer.find(key);
    if (current && current.length > NUMBER_CHARACTERS_MAX) return numbers.notAValue;
    const before = current ? numbers.parse(writer.bytesOf(current.string)) : numbers.zero;
    if (before === null) return numbers.notAValue;
    const sum = numbers.add(before, amount);
    if (sum === null) return NOT_FINITE;
    const bound = low !== null && numbers.isBelow(sum, low) ? low : high !== null && numbers.isBelow(high, sum) ? high : null;
    if (bound !== null && !options.has('SATURATE')) return arrayReply([numbers.reply(before), numbers.reply(numbers.zero)]);
    const added = bound === null ? amount : numbers.add(bound, numbers.negate(before));
    if (added === null || numbers.parse(Buffer.from(numbers.text(added))) === null) return numbers.notAValue;
    const beforeMs = current?.deadlineMs ?? null;
    const isRenewed = deadline !== undefined && (beforeMs === null || !options.has('ENX'));
    const deadlineMs = isRenewed ? deadline.value : options.has('PERSIST') ? null : beforeMs;
    writer.put(key, Buffer.from(numbers.text(bound ?? sum), 'latin1'), deadlineMs);
    writer.notify('$', numbers.event, key);
    if (isRenewed || deadlineMs !== beforeMs) writer.notify('g', isRenewed ? 'expire' : 'persist', key);
    return arrayReply([numbers.reply(bound ?? sum), numbers.reply(added)]);
  });
}

// prettier-ignore
export const boundedCounterCommands = dataCommands('string', [
  { name: 'increx',
    syntax: `key [BYFLOAT:float:float | BYINT:integer:int] [SATURATE] [LBOUND:lowerbound] [UBOUND:upperbound] [${TIME_SYNTAX} | PERSIST] [ENX]`,
    since: '8.8.0', summary: 'Adds to a counter within bounds, and can set its expiry',
    opcode: 376, arity: -2, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', sinceFeatureLevel: 2, parse: parseIncrex },
]);
