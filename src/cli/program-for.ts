/** Loads the commands that an invocation needs. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../system/command.ts';
import type { Invocation } from './invocation.ts';
import { addNodeCommand } from './node-command.ts';
import { createProgram } from './run.ts';

/** A server loads no other command. That saves the memory of their code, their schemas and their libraries. */
export async function programFor({ program: name, words }: Invocation, context: CommandContext): Promise<CommandUnknownOpts> {
  const [command] = words;
  if (command !== 'node' && command !== 'serve') return (await import('./commands.ts')).quorateProgram(name, context);
  const program = createProgram(name, context);
  if (command === 'node') addNodeCommand(program, context);
  else (await import('./serve-command.ts')).addServeCommand(program, context);
  return program;
}
