/** Groups the writes of a turn into log entries, in order and within the size limit of an entry (rule S18). */
import type { Origin } from '../../keyspace/batch-codec.ts';
import type { Key } from '../../keyspace/key.ts';
import type { Operation } from '../../keyspace/operation.ts';
import { SPACE_MACHINES } from '../../keyspace/spaces/machines.ts';
import type { OutcomeCallback, ReadAfterWrite } from '../clients/command-service.ts';

/** Everything that the leader executes in order of arrival. */
export type OrderedOperation = Operation | ReadAfterWrite;

export interface WaitingOperation {
  readonly operation: OrderedOperation;
  readonly done: OutcomeCallback | null;
  /** The operation is rejected if it has not been proposed by then. */
  readonly deadlineMs?: number;
  /** Who forwarded it to this member. */
  readonly origin?: Omit<Origin, 'position'>;
}

/** Approximate size of an operation in the log. */
export function operationBytes(operation: OrderedOperation): number {
  switch (operation.type) {
    case 'read-after-write':
      return partsBytes(operation.command.arguments);
    case 'command':
      return partsBytes(operation.arguments);
    case 'transaction':
      return operation.commands.reduce(
        (sum, command) => sum + partsBytes(command.arguments),
        keysBytes(operation.watches.map(({ key }) => key)),
      );
    case 'blocking':
      return partsBytes(operation.command.arguments);
    case 'tick':
    case 'forget-history':
    case 'raise-feature-level':
    case 'stop-waiting':
    case 'forget-waiters':
    case 'notify-events':
      return 32;
    case 'shard':
      return 256 + operation.payload.length;
    case 'space':
      return 32 + operation.payload.length;
  }
}

/** Whether the operation may need more space for its data. */
export function addsData(operation: OrderedOperation): boolean {
  switch (operation.type) {
    case 'command':
      // What a script will write is unknown.
      return (
        operation.action.type === 'write' && (operation.action.grows || operation.definition.categories.includes('scripting'))
      );
    case 'shard':
      return operation.step.type === 'chunk';
    case 'space':
      return SPACE_MACHINES[operation.space].addsData(operation.payload);
    case 'blocking':
      return addsData(operation.command);
    case 'transaction':
      return operation.commands.some(addsData);
    default:
      return false;
  }
}

/** Size of a command. */
export function partsBytes(parts: readonly Uint8Array[]): number {
  let bytes = 8;
  for (const part of parts) bytes += part.length + 4;
  return bytes;
}

export function keysBytes(keys: readonly Key[]): number {
  return partsBytes(keys.map(({ bytes }) => bytes));
}

const RETURN_VALUES: ReadonlySet<string> = new Set(['get', 'getrange', 'mget', 'substr']);
const CHANGE_IN_PLACE: ReadonlySet<string> = new Set(['append', 'setbit', 'setrange']);

/**
 * How many in-place changes may follow reads in one entry. If a read still references the value, each of them copies it (up to 8
 * MiB), and the replies keep the copies in memory until the entry is applied (rule S17). How long the values will be is not known
 * at this point.
 */
const CHANGES_AFTER_READS_MAX = 8;

function changesInPlace(operation: OrderedOperation): number {
  if (operation.type === 'command') return CHANGE_IN_PLACE.has(operation.definition.name) ? 1 : 0;
  if (operation.type !== 'transaction') return 0;
  return operation.commands.filter(({ definition }) => CHANGE_IN_PLACE.has(definition.name)).length;
}

/** A member does nothing else while it applies an entry. With millions of keys, this many words of MSET take 2 to 4 ms. */
export const ENTRY_WORDS_MAX = 1024;

function wordsOf(operation: OrderedOperation): number {
  if (operation.type === 'command') return operation.arguments.length;
  if (operation.type !== 'transaction') return 1;
  return operation.commands.reduce((sum, command) => sum + command.arguments.length, 0);
}

/**
 * Splits operations into batches. A batch stays within `entryBytesMax`, ENTRY_WORDS_MAX and CHANGES_AFTER_READS_MAX, unless it has only
 * one operation.
 */
export function splitIntoBatches<Waiting extends WaitingOperation>(
  operations: readonly Waiting[],
  entryBytesMax: number,
): Waiting[][] {
  const batches: Waiting[][] = [];
  let batch: Waiting[] = [];
  let bytes = 0;
  let words = 0;
  let hasLent = false;
  let changes = 0;
  for (const waiting of operations) {
    const { operation } = waiting;
    const size = operationBytes(operation);
    const ownWords = wordsOf(operation);
    if (hasLent) changes += changesInPlace(operation);
    const isFull = bytes + size > entryBytesMax || words + ownWords > ENTRY_WORDS_MAX || changes > CHANGES_AFTER_READS_MAX;
    if (batch.length > 0 && isFull) {
      batches.push(batch);
      batch = [];
      bytes = 0;
      words = 0;
      hasLent = false;
      changes = 0;
    }
    batch.push(waiting);
    bytes += size;
    words += ownWords;
    hasLent ||= operation.type === 'read-after-write' && RETURN_VALUES.has(operation.command.definition.name);
  }
  if (batch.length > 0) batches.push(batch);
  return batches;
}
