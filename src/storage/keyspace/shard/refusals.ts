/** What a shard of a sharded cluster doesn't run (rule S25). The texts are those of Redis Cluster where it has the same rule. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Command } from '../commands/command.ts';
import { slotAt } from '../keys/key.ts';
import type { Key } from '../keys/key.ts';
import type { Operation } from '../commands/operation.ts';
import type { ShardState } from './shard-state.ts';

/**
 * The shard doesn't serve the slot, and did nothing. Clients never get this reply: their member sends the command to the owner. It is of
 * the one type that a script can't return, because the script would otherwise run twice.
 */
export const NOT_SERVED: Reply = { type: 'push', items: [] };

export function isNotServed(reply: Reply): boolean {
  return reply.type === 'push';
}

export const CROSS_SLOT = errorReply("CROSSSLOT Keys in request don't hash to the same slot");
const NO_SWAP = errorReply('ERR SWAPDB is not allowed in cluster mode');
const OTHER_SLOT_IN_SCRIPT = errorReply(
  'ERR Script attempted to access keys that do not hash to the same slot; with several shards, pass one key of the slot in KEYS',
);
const ALL_SHARDS_IN_SCRIPT = errorReply('ERR Script attempted to run a command that covers all shards');

export const NO_SLOT = -1;
export const SEVERAL_SLOTS = -2;

/** @param before the result for further keys of the same operation */
export function slotOfKeys(keys: readonly Key[], before = NO_SLOT): number {
  let slot = before;
  for (const { position } of keys) {
    const own = slotAt(position);
    slot = slot === NO_SLOT || slot === own ? own : SEVERAL_SLOTS;
  }
  return slot;
}

/** The slot of all keys of an operation, NO_SLOT or SEVERAL_SLOTS. */
export function slotOfOperation(operation: Operation): number {
  if (operation.type === 'command') return slotOfKeys(operation.keys);
  if (operation.type === 'blocking') return slotOfKeys(operation.command.keys);
  if (operation.type !== 'transaction') return NO_SLOT;
  const watched = slotOfKeys(operation.watches.map(({ key }) => key));
  return operation.commands.reduce((slot, { keys }) => slotOfKeys(keys, slot), watched);
}

/** Null if an operation with this slot may run. */
export function slotRefusal(shard: ShardState, slot: number): Reply | null {
  if (slot === SEVERAL_SLOTS) return CROSS_SLOT;
  return slot === NO_SLOT || shard.serves(slot) ? null : NOT_SERVED;
}

/** Null unless the command uses keys of other slots without naming them. */
export function commandRefusal({ definition: { name, patternOptionOf }, arguments: words }: Command): Reply | null {
  if (name === 'swapdb') return NO_SWAP;
  const option = patternOptionOf?.(words) ?? null;
  return option === null ? null : errorReply(`ERR ${option} option of SORT denied in Cluster mode.`);
}

/** Unlike in Redis, a script can't use other slots of the same shard, so that it doesn't begin to fail when they move. */
export function scriptRefusal(called: Command, slot: number): Reply | null {
  if (coversAllKeys(called)) return ALL_SHARDS_IN_SCRIPT;
  return slotOfKeys(called.keys, slot) === slot ? commandRefusal(called) : OTHER_SLOT_IN_SCRIPT;
}

/** Whether the command reads or deletes all keys of a database. */
export function coversAllKeys({ action, definition: { name } }: Command): boolean {
  return (action.type === 'read' && action.wholeKeyspace) || name === 'flushall' || name === 'flushdb';
}
