/**
 * A script can read keys that it doesn't declare, and may run on another member. So the scripts of a client that tracks keys have opcodes of
 * their own, and return the names of the keys that they have read together with their reply. Clients can't send these variants.
 */
import { arrayReply, bulkReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { RunResult } from '../../../storage/lua/engine.ts';
import type { Program } from '../../../storage/keyspace/budgets/budget.ts';
import type { KeyNames } from '../../../storage/keyspace/listeners/changed-keys.ts';
import { Command, fitsArity } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments, CommandDefinition } from '../../../storage/keyspace/commands/command.ts';
import type { Parse } from '../command-row.ts';
import { RESTRICTED_OPCODES } from '../restricted-scripts.ts';
import { PendingNames } from './pending-names.ts';

/** From this feature level on, every member knows the variants. */
export const SCRIPT_READS_LEVEL = 6;
/** The variant of a plain script is this far behind the opcode of the restricted one, and its own variant twice as far. */
const OPCODE_DISTANCE = RESTRICTED_OPCODES.size;

/** The keys that a script's call reads. */
export type KeysReadBy = (words: CommandArguments) => readonly string[];

/** Null unless the command runs a script or function. */
export function reportingOpcodeOf({ name, opcode }: CommandDefinition): number | null {
  const restricted = RESTRICTED_OPCODES.get(name);
  return restricted === undefined ? null : restricted + (opcode === restricted ? 2 : 1) * OPCODE_DISTANCE;
}

export function reportingDefinitions(
  definitions: readonly (CommandDefinition & { readonly parse: Parse })[],
  find: (words: CommandArguments) => CommandDefinition | undefined,
): readonly CommandDefinition[] {
  const keysReadBy: KeysReadBy = (words) => {
    const called = find(words);
    const isRead = called?.flags.includes('readonly') === true && fitsArity(called.arity, words.length);
    return isRead ? Command.arrived(called, words).keys.map(({ bytes }) => bytes.toString('latin1')) : [];
  };
  return definitions.flatMap((definition) => {
    const opcode = reportingOpcodeOf(definition);
    const parse: CommandDefinition['parse'] = (words, keys, database) =>
      definition.parse(words, keys, database, undefined, keysReadBy);
    return opcode === null ? [] : [{ ...definition, opcode, parse }];
  });
}

/** What one run of a script has read. */
export class ScriptReads {
  readonly #keysReadBy: KeysReadBy;
  readonly #names = new PendingNames();

  constructor(keysReadBy: KeysReadBy) {
    this.#keysReadBy = keysReadBy;
  }

  onCall(words: CommandArguments): void {
    this.#names.add(this.#keysReadBy(words));
  }

  /** The same program, with the names in its reply. An error stays as it is: no client caches it, and it may have to undo the script. */
  reporting(program: Program): Program {
    return {
      run: (host, options) => this.#report(program.run(host, options)),
      start: (host, options) => {
        const run = program.start(host, options);
        return {
          resume: () => {
            const result = run.resume();
            return result && this.#report(result);
          },
        };
      },
    };
  }

  #report(result: RunResult): RunResult {
    if (result.reply.type === 'error') return result;
    const names = this.#names.take()?.map((name) => bulkReply(Buffer.from(name, 'latin1')));
    return { ...result, reply: arrayReply([result.reply, names ? arrayReply(names) : NULL]) };
  }
}

/** Splits the reply of a variant. The names are null if there were too many. */
export function splitReport(report: Reply): { readonly reply: Reply; readonly names: KeyNames } {
  const [reply, names] = report.type === 'array' ? report.items : [];
  if (!reply) return { reply: report, names: [] };
  if (names?.type !== 'array') return { reply, names: null };
  return {
    reply,
    names: names.items.flatMap((name) => (name.type === 'bulk' ? Buffer.from(name.bytes).toString('latin1') : [])),
  };
}
