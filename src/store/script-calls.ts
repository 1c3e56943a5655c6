/** Decides which slot an operation uses, and which commands its scripts may call. */
import { errorReply } from '../base/reply.ts';
import type { Reply } from '../base/reply.ts';
import { mayWait } from './command.ts';
import type { Command, CommandArguments } from './command.ts';
import { prepareCommand } from '../redis/command-table.ts';
import { NOT_IN_SCRIPT, UNKNOWN_IN_SCRIPT } from '../redis/commands/scripts.ts';
import type { Keyspace } from './keyspace.ts';
import type { Operation } from './operation.ts';
import { scriptRefusal, slotOfOperation, slotRefusal } from './shard/refusals.ts';

const WRONG_ARITY = errorReply('ERR Wrong number of args calling Redis command from script');
const WRITE_IN_READ_ONLY_SCRIPT = errorReply('ERR Write commands are not allowed from read-only scripts.');

export class ScriptCalls {
  /** Calls that would have failed with several shards. A statistic, not part of the state. */
  crossSlot = 0;
  readonly #keyspace: Keyspace;
  #operation: Operation = { type: 'tick' };
  /** Null until it is needed. */
  #slot: number | null = null;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Call this before each operation or read. Returns the reply if this shard must not run it (rule S25). */
  enter(operation: Operation): Reply | null {
    const { shard } = this.#keyspace;
    // Only scripts need it, and a long command must not stay in memory.
    if (operation.type !== 'command' || operation.definition.isScript) this.#operation = operation;
    this.#slot = null;
    return shard?.isSharded ? slotRefusal(shard, (this.#slot = slotOfOperation(operation))) : null;
  }

  /** Returns the command, or the error for the script. */
  prepare(words: CommandArguments, database: number, isReadOnly: boolean, featureLevel: number): Command | Reply {
    const prepared = prepareCommand(words, featureLevel, database);
    if (prepared.type === 'unknown') return UNKNOWN_IN_SCRIPT;
    if (prepared.type === 'wrong-arity') return WRONG_ARITY;
    if (prepared.type === 'invalid') return prepared.reply;
    if (prepared.definition.flags.includes('noscript')) return NOT_IN_SCRIPT;
    if (isReadOnly && prepared.action.type === 'write') return WRITE_IN_READ_ONLY_SCRIPT;
    // Other blocking commands reply as if they had timed out.
    if (mayWait(prepared) && prepared.definition.name.startsWith('xread'))
      return errorReply(`ERR ${words[0]?.toString('latin1')} command is not allowed with BLOCK option from scripts`);
    const refusal = scriptRefusal(prepared, (this.#slot ??= slotOfOperation(this.#operation)));
    if (refusal && this.#keyspace.shard?.isSharded) return refusal;
    if (refusal) this.crossSlot += 1;
    return prepared;
  }
}
