/** What the store needs to know about the interfaces. It holds their data and runs their operations, but imports none of them. */
import type { CommandDefinition, CommandArguments, Command } from './commands/command.ts';
import type { Reply } from '../../base/reply.ts';
import type { SpaceName, SpaceMachine } from '../../base/space.ts';
import type { Words } from '../../base/words.ts';
import type { DirectDefinition } from './commands/direct.ts';
import type { Keyspace } from './keyspace.ts';
import type { ForwardedOutcome } from './commands/operation.ts';
import type { RunSyntax } from './commands/run.ts';

export interface AppliedCommands {
  /** One for each operation. */
  readonly replies: Reply[];
  readonly outcomes: readonly ForwardedOutcome[];
}

export interface Catalog {
  /** Logs and other members name a command by its opcode. */
  commandByOpcode(opcode: number): CommandDefinition | undefined;
  /** Returns the command that a script calls, or the error for the script. */
  prepareForScript(words: CommandArguments, database: number, isReadOnly: boolean, featureLevel: number): Command | Reply;
  /** Null unless the words name a command with a direct version, and fit its arity. */
  directDefinitionOf(words: Words): DirectDefinition | null;
  /** False unless the script certainly writes nothing. */
  onlyReads(script: Buffer): boolean;
  /** Applies an entry that holds commands instead of changes. Only earlier releases log those. @throws MalformedBytesError */
  applyOldEntry(keyspace: Keyspace, index: number, payload: Uint8Array, isAnswered: boolean): AppliedCommands;
  readonly runs: RunSyntax;
  readonly spaces: Readonly<Record<SpaceName, SpaceMachine>>;
}
