/** Bit commands. Bit 0 is the highest bit of the first byte. */
import { integerReply } from '../../../base/reply.ts';
import { integerAt } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import { FAST_READ, GROW, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { BIT_OFFSET_OUT_OF_RANGE, NOT_A_BIT } from '../../../storage/keyspace/commands/errors.ts';
import { byteAt, EMPTY_VALUE, writeIntoValue } from '../../../storage/keyspace/values/value.ts';

/** The number of bits in the longest string. */
const BIT_OFFSETS = 2 ** 32;

interface BitPlace {
  readonly byte: number;
  /** A byte in which only this bit is set. */
  readonly mask: number;
}

/** Null if the offset is invalid. */
function parsePlace(command: CommandArguments): BitPlace | null {
  const offset = integerAt(command, 2);
  if (typeof offset !== 'number' || offset < 0 || offset >= BIT_OFFSETS) return null;
  return { byte: Math.floor(offset / 8), mask: 0x80 >>> (offset % 8) };
}

function parseGetbit(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const place = parsePlace(command);
  if (!place) return invalid(BIT_OFFSET_OUT_OF_RANGE);
  return read((view) => {
    const current = view.find(key);
    return integerReply(current && (byteAt(current.string, place.byte) & place.mask) !== 0 ? 1 : 0);
  });
}

function parseSetbit(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const place = parsePlace(command);
  if (!place) return invalid(BIT_OFFSET_OUT_OF_RANGE);
  const wanted = integerAt(command, 3);
  if (wanted !== 0 && wanted !== 1) return invalid(NOT_A_BIT);

  return growingWrite((writer) => {
    const current = writer.find(key);
    const value = current?.string ?? EMPTY_VALUE;
    const before = byteAt(value, place.byte);
    const changed = wanted === 1 ? before | place.mask : before & ~place.mask;
    if (changed !== before || place.byte >= value.length) {
      const zeros = Math.max(0, place.byte - value.length);
      if (!writer.budget.spendGeneratedBytes(zeros + writer.bytesCopiedByChange(value))) return writer.budget.noRoomForResult;
      writer.put(key, writeIntoValue(value, place.byte, Uint8Array.of(changed), writer.pages), current?.deadlineMs ?? null);
    }
    writer.notify('$', 'setbit', key);
    return integerReply((before & place.mask) === 0 ? 0 : 1);
  });
}

// prettier-ignore
export const bitCommands = dataCommands('bitmap', [
  { name: 'getbit', syntax: 'key offset:int', since: '2.2.0', summary: 'Reads one bit of a string',
    opcode: 29, arity: 3, flags: FAST_READ, keys: ONE_KEY, valueType: 'string', parse: parseGetbit },
  { name: 'setbit', syntax: 'key offset:int value:int', since: '2.2.0',
    summary: 'Writes one bit of a string, and replies with its old value',
    opcode: 52, arity: 4, flags: GROW, keys: ONE_KEY, valueType: 'string', parse: parseSetbit },
]);
