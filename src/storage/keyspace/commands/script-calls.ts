/** Decides which slot an operation uses, and which commands its scripts may call. */
import type { Reply } from '../../../base/reply.ts';
import type { Command, CommandArguments, ScriptAccess } from './command.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Operation } from './operation.ts';
import { scriptRefusal, SEVERAL_SLOTS, slotOfOperation, slotRefusal } from '../shard/refusals.ts';
import type { Words } from '../../../base/words.ts';
import { DirectCall } from './direct.ts';

export class ScriptCalls {
  /** Calls that would have failed with several shards. A statistic, not part of the state. */
  crossSlot = 0;
  readonly #keyspace: Keyspace;
  #operation: Operation = { type: 'tick' };
  /** Null until it is needed. */
  #slot: number | null = null;
  #direct: DirectCall | null = null;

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
    const prepared = this.#keyspace.catalog.prepareForScript(words, database, isReadOnly, featureLevel);
    if (prepared.type !== 'command') return prepared;
    const refusal = scriptRefusal(prepared, (this.#slot ??= slotOfOperation(this.#operation)));
    if (refusal && this.#keyspace.shard?.isSharded) return refusal;
    if (refusal) this.crossSlot += 1;
    return prepared;
  }

  /** Like `prepare`, for the direct path; null if the command has to take the general one. Call `ranDirectly` if it runs. */
  prepareDirect(words: Words, script: ScriptAccess): DirectCall | null {
    const { catalog, shard } = this.#keyspace;
    const definition = catalog.directDefinitionOf(words);
    if (!definition || (definition.direct.isWrite && script.isReadOnly)) return null;
    const call = this.#direct?.words === words ? this.#direct : (this.#direct = new DirectCall(words));
    if (!call.prepare(definition.direct, script.database) || !script.allowsKey(definition.name, words)) return null;
    this.#slot ??= slotOfOperation(this.#operation);
    return shard?.isSharded && call.slot !== this.#slot ? null : call;
  }

  ranDirectly({ slot }: DirectCall): void {
    // A script whose own keys have several slots is counted by its session.
    if (slot !== this.#slot && this.#slot !== SEVERAL_SLOTS) this.crossSlot += 1;
  }
}
