/** BITFIELD and BITFIELD_RO: integers of any width at any bit of a string. */
import { arrayReply, errorReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, narrow, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { FAST_READ, GROW, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type {
  Action,
  CommandArguments,
  CommandDefinition,
  KeyspaceView,
  KeyspaceWriter,
} from '../../../storage/keyspace/commands/command.ts';
import {
  BIT_OFFSET_OUT_OF_RANGE,
  NOT_AN_INTEGER,
  STRING_TOO_LONG,
  SYNTAX_ERROR,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { byteAt, EMPTY_VALUE, writeIntoValue } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';
import { choiceAt } from './collections.ts';

type Overflow = 'WRAP' | 'SAT' | 'FAIL';

interface Field {
  readonly operation: 'GET' | 'SET' | 'INCRBY';
  readonly isSigned: boolean;
  readonly bits: number;
  /** Bit offset in the string. */
  readonly offset: number;
  /** The new value, or the amount to add. */
  readonly operand: bigint;
  readonly overflow: Overflow;
}

const NOT_A_TYPE = errorReply('ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.');
const NOT_AN_OVERFLOW = errorReply('ERR Invalid OVERFLOW type specified');
const READ_ONLY = errorReply('ERR BITFIELD_RO only supports the GET subcommand');

function parseFields(command: CommandArguments): readonly Field[] | Reply {
  const fields: Field[] = [];
  let overflow: Overflow = 'WRAP';
  for (let at = 2; at < command.length;) {
    const operation = choiceAt(command, at, ['GET', 'SET', 'INCRBY', 'OVERFLOW']);
    if (operation === 'OVERFLOW' && at + 1 < command.length) {
      const chosen = choiceAt(command, at + 1, ['WRAP', 'SAT', 'FAIL']);
      if (!chosen) return NOT_AN_OVERFLOW;
      overflow = chosen;
      at += 2;
      continue;
    }
    const length = operation === 'GET' ? 3 : 4;
    if (!operation || operation === 'OVERFLOW' || at + length > command.length) return SYNTAX_ERROR;
    const [, sign, digits = ''] = /^([iu])([1-9][0-9]?)$/.exec(textOf(argumentAt(command, at + 1).subarray(0, 4))) ?? [];
    const [isSigned, bits] = [sign === 'i', Number(digits)];
    if (bits === 0 || bits > (isSigned ? 64 : 63)) return NOT_A_TYPE;
    const offset = offsetAt(command, at + 2, bits);
    if (offset === null) return BIT_OFFSET_OUT_OF_RANGE;
    const operand = operation === 'GET' ? 0 : integerAt(command, at + 3);
    if (operand === null) return NOT_AN_INTEGER;
    fields.push({ operation, isSigned, bits, offset, operand: BigInt(operand), overflow });
    at += length;
  }
  return fields;
}

/** `#3` means three times the width of the field. */
function offsetAt(command: CommandArguments, at: number, bits: number): number | null {
  const word = argumentAt(command, at);
  const isCounted = word[0] === 0x23;
  const given = integerAt([isCounted ? word.subarray(1) : word], 0);
  const offset = typeof given === 'number' ? given * (isCounted ? bits : 1) : -1;
  return offset < 0 || offset + bits > 2 ** 32 ? null : offset;
}

function readField(value: StringValue, { offset, bits, isSigned }: Field): bigint {
  let number = 0n;
  const first = Math.floor(offset / 8);
  const end = Math.ceil((offset + bits) / 8);
  for (let at = first; at < end; at += 1) number = (number << 8n) | BigInt(byteAt(value, at));
  number >>= BigInt(end * 8 - offset - bits);
  return isSigned ? BigInt.asIntN(bits, number) : BigInt.asUintN(bits, number);
}

/** The bytes that contain the field, with its new value. */
function writtenBytes(
  value: StringValue,
  { offset, bits }: Field,
  number: bigint,
): { readonly at: number; readonly bytes: Buffer } {
  const first = Math.floor(offset / 8);
  const end = Math.ceil((offset + bits) / 8);
  const shift = BigInt(end * 8 - offset - bits);
  const mask = ((1n << BigInt(bits)) - 1n) << shift;
  let whole = 0n;
  for (let at = first; at < end; at += 1) whole = (whole << 8n) | BigInt(byteAt(value, at));
  whole = (whole & ~mask) | (BigInt.asUintN(bits, number) << shift);
  const bytes = Buffer.alloc(end - first);
  for (let at = bytes.length - 1; at >= 0; at -= 1, whole >>= 8n) bytes[at] = Number(whole & 0xffn);
  return { at: first, bytes };
}

/** The number that is stored; null if it doesn't fit and OVERFLOW FAIL was given. */
function fitted({ bits, isSigned, overflow }: Field, number: bigint): bigint | null {
  const max = (1n << BigInt(isSigned ? bits - 1 : bits)) - 1n;
  const min = isSigned ? -max - 1n : 0n;
  if (number >= min && number <= max) return number;
  if (overflow === 'FAIL') return null;
  if (overflow === 'SAT') return number > max ? max : min;
  return isSigned ? BigInt.asIntN(bits, number) : BigInt.asUintN(bits, number);
}

function parseBitfield(isReadOnly: boolean): CommandDefinition['parse'] {
  return (command, keys): Action => {
    const fields = parseFields(command);
    if ('type' in fields) return invalid(fields);
    const key = keyAt(keys, 0);
    const isRead = fields.every(({ operation }) => operation === 'GET');
    if (isReadOnly && !isRead) return invalid(READ_ONLY);
    if (isRead) return read((view) => readFields(view, key, fields));
    return growingWrite((writer) => changeFields(writer, key, fields));
  };
}

function readFields(view: KeyspaceView, key: Key, fields: readonly Field[]): Reply {
  const value = view.find(key)?.string ?? EMPTY_VALUE;
  return arrayReply(fields.map((field) => integerReply(narrow(readField(value, field)))));
}

function changeFields(writer: KeyspaceWriter, key: Key, fields: readonly Field[]): Reply {
  const current = writer.find(key);
  let value = current?.string ?? EMPTY_VALUE;
  const changes = fields.filter(({ operation }) => operation !== 'GET');
  const length = changes.reduce((longest, { offset, bits }) => Math.max(longest, Math.ceil((offset + bits) / 8)), 0);
  if (length > writer.budget.valueBytesMax) return STRING_TOO_LONG;
  if (!writer.budget.spendGeneratedBytes(Math.max(0, length - value.length) + writer.bytesCopiedByChange(value)))
    return writer.budget.noRoomForResult;
  // The string grows even if OVERFLOW FAIL prevents the change, except in entries of format 2 (rule S16).
  if (value.length < length && !writer.budget.isFormat2) value = writeIntoValue(value, length - 1, Buffer.of(0), writer.pages);
  const replies = fields.map((field) => {
    const before = readField(value, field);
    if (field.operation === 'GET') return integerReply(narrow(before));
    // Redis reads the value for an unsigned field as unsigned, so a negative one saturates upwards. Format 2 doesn't (rule S16).
    const given = field.isSigned || writer.budget.isFormat2 ? field.operand : BigInt.asUintN(64, field.operand);
    const number = fitted(field, field.operation === 'SET' ? given : before + field.operand);
    if (number === null) return NULL;
    const { at, bytes } = writtenBytes(value, field, number);
    value = writeIntoValue(value, at, bytes, writer.pages);
    return integerReply(narrow(field.operation === 'SET' ? before : number));
  });
  writer.put(key, value, current?.deadlineMs ?? null);
  writer.notify('$', 'setbit', key);
  return arrayReply(replies);
}

// prettier-ignore
export const bitFieldCommands = dataCommands('bitmap', [
  { name: 'bitfield',
    syntax: 'key [GET:(encoding offset:int) | ([OVERFLOW:(WRAP | SAT | FAIL)] (SET:(encoding offset:int value:int) | INCRBY:(encoding offset:int increment:int)))]...',
    since: '3.2.0', summary: 'Reads, writes and increments integers of any width inside a string',
    opcode: 283, arity: -2, flags: GROW, keys: ONE_KEY,
    access: { keys: 'R', fullWith: { options: ['SET', 'INCRBY'], from: 2 } }, valueType: 'string',
    parse: parseBitfield(false) },
  { name: 'bitfield_ro', syntax: 'key [GET:(encoding offset:int)]+', since: '6.0.0',
    summary: 'Reads integers of any width inside a string',
    opcode: 284, arity: -2, flags: FAST_READ, keys: ONE_KEY, valueType: 'string', parse: parseBitfield(true) },
]);
