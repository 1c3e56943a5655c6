/** How much room a command reserves for its reply (base/memory/reply-room.ts). */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { COMPACT_VALUE_BYTES_MAX, REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from '../../../storage/keyspace/limits.ts';

export function readKeyCount({ action, keys }: Command): number {
  return action.type === 'read' ? keys.length : 0;
}

/** The most that reads of this many keys can copy into their replies: a short value for each key. Single reads outside of transactions are too short to count. */
export function copiedBytesMax(keys: number): number {
  return keys <= 1 ? 0 : Math.min(keys * (COMPACT_VALUE_BYTES_MAX + REPLY_BYTES_OVERHEAD), REPLY_BYTES_MAX);
}
