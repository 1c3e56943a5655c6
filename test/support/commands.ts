/** Commands in the form in which client sessions pass them on: validated, and with their keys. */
import { Command } from '../../src/storage/keyspace/commands/command.ts';
import type { CommandDefinition } from '../../src/storage/keyspace/commands/command.ts';
import { prepareCommand } from '../../src/interfaces/redis/command-table.ts';

/** Each character of a string becomes one byte, so that tests can write any byte. */
export function wordsOf(words: readonly (string | Uint8Array)[]): Buffer[] {
  return words.map((word) => (typeof word === 'string' ? Buffer.from(word, 'latin1') : Buffer.from(word)));
}

/** @throws if a session would reject the command */
export function commandOf(...words: readonly (string | Uint8Array)[]): Command {
  const prepared = prepareCommand(wordsOf(words), Infinity);
  if (prepared.type !== 'command') throw new Error(`${String(words[0])} is rejected: ${JSON.stringify(prepared.reply)}`);
  return prepared;
}

/** Builds a command as it could appear in a log: any arguments, but the right number of them. */
export function anyCommand(definition: CommandDefinition, parts: readonly Buffer[]): Command {
  const { arity, nameBytes } = definition;
  const count = arity < 0 ? Math.max(-arity - 1, parts.length) : arity - 1;
  const fitting = Array.from({ length: count }, (_, at) => parts[at] ?? Buffer.alloc(at));
  return Command.arrived(definition, [nameBytes, ...fitting]);
}
