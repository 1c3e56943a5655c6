/** PFADD, PFCOUNT and PFMERGE. */
import { errorReply, integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { ALL_KEYS, FAST_GROW, GROW, ONE_KEY, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import {
  addElement,
  DENSE_BYTES,
  estimate,
  isDense,
  isHyperLogLog,
  mergeRegisters,
  noRegisters,
  readRegisters,
  writeRegisters,
  denseWith,
  estimateStored,
} from './hyperloglog-registers.ts';
import type { Registers } from './hyperloglog-registers.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { writeIntoValue } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';

const NOT_A_HYPERLOGLOG = errorReply('WRONGTYPE Key is not a valid HyperLogLog string value.');
const CORRUPTED = errorReply('INVALIDOBJ Corrupted HLL object detected');

/** The bytes of a sketch, null if the key doesn't exist, or the error to reply. */
function sketchAt(view: KeyspaceView, key: Key): Buffer | null | Reply {
  const entry = view.find(key);
  if (!entry) return null;
  const bytes = entry.length <= DENSE_BYTES ? view.partOf(entry.string, 0, entry.length) : Buffer.alloc(0);
  return isHyperLogLog(bytes) ? bytes : NOT_A_HYPERLOGLOG;
}

/** Returns the same buffer if nothing changes, and null if the sketch is corrupted. */
function withElements(bytes: Buffer | null, elements: readonly Buffer[]): Buffer | null {
  if (bytes && isDense(bytes)) return denseWith(bytes, elements);
  const registers = bytes ? readRegisters(bytes) : noRegisters();
  if (!registers) return null;
  const changes = elements.filter((element) => addElement(registers, element)).length;
  return bytes && changes === 0 ? bytes : writeRegisters(registers, bytes);
}

/** Writes only the bytes that differ, so that the log doesn't get the whole sketch. */
function patched(writer: KeyspaceWriter, value: StringValue, before: Buffer, after: Buffer): StringValue {
  let [first, end] = [0, after.length];
  while (first < end && before[first] === after[first]) first += 1;
  while (end > first && before[end - 1] === after[end - 1]) end -= 1;
  return writeIntoValue(value, first, after.subarray(first, end), writer.pages);
}

function parsePfadd(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return growingWrite((writer) => {
    const bytes = sketchAt(writer, key);
    if (bytes && 'type' in bytes) return bytes;
    const changed = withElements(bytes, command.slice(2));
    if (!changed) return CORRUPTED;
    if (changed === bytes) return integerReply(0);
    if (!writer.budget.spendGeneratedBytes(DENSE_BYTES)) return writer.budget.noRoomForResult;
    const current = writer.find(key);
    const value =
      current && bytes?.length === DENSE_BYTES && changed.length === DENSE_BYTES
        ? patched(writer, current.string, bytes, changed)
        : null;
    writer.put(key, value ?? changed, current?.deadlineMs ?? null);
    writer.notify('$', 'pfadd', key);
    return integerReply(1);
  });
}

/** Merging a sketch takes about as long as copying this many elements. */
const ELEMENTS_PER_SKETCH = 128;
const ELEMENTS_PER_COUNT = 16;

/** The registers of all keys together, or the error to reply. */
function merged(view: KeyspaceView, keys: readonly Key[]): { readonly registers: Registers; readonly isDense: boolean } | Reply {
  if (!view.budget.spendElements(keys.length * ELEMENTS_PER_SKETCH)) return ELEMENTS_EXCEEDED;
  const registers = noRegisters();
  let hasDense = false;
  for (const key of keys) {
    const bytes = sketchAt(view, key);
    if (!bytes) continue;
    if ('type' in bytes) return bytes;
    const own = readRegisters(bytes);
    if (!own) return CORRUPTED;
    hasDense ||= isDense(bytes);
    mergeRegisters(registers, own);
  }
  return { registers, isDense: hasDense };
}

function countOne(view: KeyspaceView, key: Key): Reply {
  if (!view.budget.spendElements(view.budget.isFormat2 ? ELEMENTS_PER_SKETCH : ELEMENTS_PER_COUNT)) return ELEMENTS_EXCEEDED;
  const bytes = sketchAt(view, key);
  if (bytes && 'type' in bytes) return bytes;
  const count = bytes ? estimateStored(bytes) : 0;
  return count === null ? CORRUPTED : integerReply(count);
}

function parsePfcount(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    if (keys.length === 1) return countOne(view, keyAt(keys, 0));
    const all = merged(view, keys);
    return 'type' in all ? all : integerReply(estimate(all.registers));
  });
}

function parsePfmerge(_command: CommandArguments, keys: readonly Key[]): Action {
  const target = keyAt(keys, 0);
  return growingWrite((writer) => {
    const all = merged(writer, keys);
    if ('type' in all) return all;
    if (!writer.budget.spendGeneratedBytes(DENSE_BYTES)) return writer.budget.noRoomForResult;
    const current = writer.find(target);
    const before = current ? writer.partOf(current.string, 0, current.length) : null;
    const value = writeRegisters(all.registers, before, all.isDense);
    writer.put(target, value, current?.deadlineMs ?? null);
    // As in Redis, the event is that of PFADD.
    writer.notify('$', 'pfadd', target);
    return OK;
  });
}

// prettier-ignore
export const hyperLogLogCommands = dataCommands('hyperloglog', [
  { name: 'pfadd', syntax: 'key [element]...', since: '2.8.9', summary: 'Records values in a HyperLogLog',
    opcode: 330, arity: -2, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'string', parse: parsePfadd },
  { name: 'pfcount', syntax: 'key...', since: '2.8.9',
    summary: 'Estimates how many different values HyperLogLogs have recorded together',
    opcode: 331, arity: -2, flags: READ, keys: ALL_KEYS, valueType: 'string', parse: parsePfcount },
  { name: 'pfmerge', syntax: 'destkey:key sourcekey:key...', since: '2.8.9', summary: 'Combines HyperLogLogs into one',
    opcode: 332, arity: -2, flags: GROW, keys: ALL_KEYS, access: 'RW R', valueType: 'string', parse: parsePfmerge },
]);
