/** Arranges commands for a target with several shards, where all keys of a command or a transaction must be in one slot. */
import { commandTable } from '../../interfaces/redis/command-table.ts';
import type { Word } from '../../interfaces/redis/rdb/restore.ts';
import { Command } from '../../storage/keyspace/commands/command.ts';
import { slotOf } from '../../storage/keyspace/keys/key.ts';
import { commandRefusal, NO_SLOT, SEVERAL_SLOTS, slotOfKeys } from '../../storage/keyspace/shard/refusals.ts';
import { shortKey } from './problems.ts';
import type { TargetCommand } from './target.ts';

/** The same as one command for each key: its name, and its number of words. The source only sends an MSETNX that has succeeded. */
const FOR_EACH_KEY = new Map<string, readonly [name: string, words: number]>([
  ['del', ['DEL', 1]],
  ['unlink', ['UNLINK', 1]],
  ['mset', ['SET', 2]],
  ['msetnx', ['SET', 2]],
  ['json.mset', ['JSON.SET', 3]],
]);
/** The target runs these on all shards. */
const FOR_ALL_SHARDS = new Set(['flushall', 'flushdb', 'function', 'script']);

/** Steps must run in order. The slots of one step are independent of each other. */
export type SlotStep =
  | { readonly type: 'slots'; readonly commands: Map<number, readonly TargetCommand[]> }
  | { readonly type: 'all-shards'; readonly name: string; readonly command: TargetCommand };

export class NeedsOneShardError extends Error {
  override readonly name = 'NeedsOneShardError';
}

const bytesOf = (word: Word): Buffer => (typeof word === 'string' ? Buffer.from(word) : word);

/**
 * @param onSplit called with the name of a command that was split
 * @throws NeedsOneShardError
 */
export function slotStepsOf(
  commands: readonly TargetCommand[],
  database: number,
  onSplit: (name: string) => void,
): readonly SlotStep[] {
  const steps: SlotStep[] = [];
  let open: Map<number, TargetCommand[]> | null = null;
  const add = (slot: number, command: TargetCommand): void => {
    if (open === null) steps.push({ type: 'slots', commands: (open = new Map<number, TargetCommand[]>()) });
    if (open.get(slot)?.push(command) === undefined) open.set(slot, [command]);
  };
  for (const command of commands) {
    const name = String(command.words[0]).toLowerCase();
    const definition = commandTable.get(name);
    if (FOR_ALL_SHARDS.has(name)) {
      steps.push({ type: 'all-shards', name, command });
      open = null;
      continue;
    }
    // The target rejects it, which is reported.
    if (!definition) {
      add(slotOf(command.key ?? Buffer.alloc(0)), command);
      continue;
    }
    const parsed = Command.arrived(definition, command.words.map(bytesOf));
    const slot = slotOfKeys(parsed.keys);
    const single = slot === SEVERAL_SLOTS ? FOR_EACH_KEY.get(name) : undefined;
    if (single) {
      onSplit(name.toUpperCase());
      for (const [at, { bytes: key }] of parsed.keys.entries())
        add(slotOf(key), { words: [single[0], ...command.words.slice(1 + at * single[1], 1 + (at + 1) * single[1])], key });
    } else if (slot === SEVERAL_SLOTS || slot === NO_SLOT || commandRefusal(parsed) !== null)
      throw needsOneShard(parsed, database);
    else add(slot, command);
  }
  return steps;
}

function needsOneShard({ definition, keys }: Command, database: number): NeedsOneShardError {
  const [first] = keys;
  const other = first && keys.find((key) => slotOf(key.bytes) !== slotOf(first.bytes));
  const reason =
    first && other
      ? `on ${shortKey(first.bytes, database)} and ${shortKey(other.bytes, database)}, which are in different slots`
      : 'in a way that needs all keys in one shard';
  return new NeedsOneShardError(
    `the source ran ${definition.name.toUpperCase()} ${reason}; your application needs hash tags or a target with one shard. The copy is incomplete`,
  );
}
