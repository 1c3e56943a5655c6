/** Counters: 64-bit integers, and the floating-point numbers of INCRBYFLOAT. */
import { bulkReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import {
  argumentAt,
  INT64_MAX,
  INT64_MIN,
  integerAt,
  narrow,
  parseInteger,
  textOf,
} from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt } from '../../../storage/keyspace/commands/command.ts';
import { FAST_GROW, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  DECREMENT_OVERFLOW,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  NOT_FINITE,
  OVERFLOW,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { addLongDoubles, formatLongDouble, NUMBER_CHARACTERS_MAX, parseLongDouble } from './long-double.ts';
import type { ParsedLongDouble } from './long-double.ts';
import { LargeValue } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';
import { FLOAT_DIGITS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { directIncrement } from './direct-strings.ts';

/** INCR and DECR. */
function parseStep(step: 1 | -1): CommandDefinition['parse'] {
  return (_command, keys) => increment(keys, step);
}

function parseIncrby(command: CommandArguments, keys: readonly Key[]): Action {
  const amount = integerAt(command, 2);
  return amount === null ? invalid(NOT_AN_INTEGER) : increment(keys, amount);
}

function parseDecrby(command: CommandArguments, keys: readonly Key[]): Action {
  const amount = integerAt(command, 2);
  if (amount === null) return invalid(NOT_AN_INTEGER);
  if (amount === INT64_MIN) return invalid(DECREMENT_OVERFLOW);
  return increment(keys, -amount);
}

function increment(keys: readonly Key[], amount: number | bigint): Action {
  return growingWrite((writer) => incrementKey(writer, keyAt(keys, 0), amount));
}

function incrementKey(writer: KeyspaceWriter, key: Key, amount: number | bigint): Reply {
  const current = writer.find(key);
  const before = current ? integerIn(current.string) : 0;
  if (before === null) return NOT_AN_INTEGER;
  const sum = addIntegers(before, amount);
  if (sum === null) return OVERFLOW;
  writer.put(key, Buffer.from(String(sum), 'latin1'), current?.deadlineMs ?? null);
  writer.notify('$', 'incrby', key);
  return integerReply(sum);
}

function integerIn(value: StringValue): number | bigint | null {
  return value instanceof LargeValue ? null : parseInteger(value);
}

/** Null if the sum overflows 64 bits. */
export function addIntegers(left: number | bigint, right: number | bigint): number | bigint | null {
  if (typeof left === 'number' && typeof right === 'number') {
    const sum = left + right;
    if (Number.isSafeInteger(sum)) return sum === 0 ? 0 : sum;
  }
  const sum = BigInt(left) + BigInt(right);
  return sum > INT64_MAX || sum < INT64_MIN ? null : narrow(sum);
}

function parseIncrbyfloat(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const bytes = argumentAt(command, 2);
  const amount = bytes.length > NUMBER_CHARACTERS_MAX ? null : parseLongDouble(textOf(bytes));
  if (amount === null) return invalid(NOT_A_FLOAT);
  return growingWrite((writer) => {
    const current = writer.find(key);
    const sum = addFloat(writer, current?.string, amount);
    if (!sum.ok) return sum.reason;
    writer.put(key, sum.value, current?.deadlineMs ?? null);
    writer.notify('$', 'incrbyfloat', key);
    return bulkReply(sum.value);
  });
}

/** Returns the sum as text, or the error to reply. */
export function addFloat(
  writer: KeyspaceWriter,
  current: StringValue | undefined,
  amount: ParsedLongDouble,
): Result<Buffer, Reply> {
  const text = current ? floatText(current) : '0';
  if (!writer.budget.spendFloatDigits(text.length)) return refuse(FLOAT_DIGITS_EXCEEDED);
  const before = parseLongDouble(text);
  if (before === null) return refuse(NOT_A_FLOAT);
  const sum = addLongDoubles(before, amount);
  if (sum === null) return refuse(NOT_FINITE);
  // A positive exponent adds that many binary digits, and the decimal text spells them all out.
  if (!writer.budget.spendFloatDigits(Math.max(0, sum.exponent))) return refuse(FLOAT_DIGITS_EXCEEDED);
  return succeed(Buffer.from(formatLongDouble(sum), 'latin1'));
}

/** Empty if the value is too long to be a number. */
function floatText(value: StringValue): string {
  return value instanceof LargeValue || value.length > NUMBER_CHARACTERS_MAX ? '' : textOf(value);
}

// prettier-ignore
export const numberCommands = dataCommands('string', [
  { name: 'decr', syntax: 'key', since: '1.0.0', summary: 'Subtracts 1 from a counter',
    opcode: 19, arity: 2, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseStep(-1),
    direct: directIncrement(-1) },
  { name: 'decrby', syntax: 'key decrement:int', since: '1.0.0', summary: 'Subtracts a whole number from a counter',
    opcode: 20, arity: 3, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseDecrby,
    direct: directIncrement(-1) },
  { name: 'incr', syntax: 'key', since: '1.0.0', summary: 'Adds 1 to a counter',
    opcode: 34, arity: 2, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseStep(1),
    direct: directIncrement(1) },
  { name: 'incrby', syntax: 'key increment:int', since: '1.0.0', summary: 'Adds a whole number to a counter',
    opcode: 35, arity: 3, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseIncrby,
    direct: directIncrement(1) },
  { name: 'incrbyfloat', syntax: 'key increment:float', since: '2.6.0', summary: 'Adds a decimal number to a counter',
    opcode: 36, arity: 3, flags: FAST_GROW, keys: ONE_KEY, valueType: 'string', parse: parseIncrbyfloat },
]);
