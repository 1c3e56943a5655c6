/** The program is one file with several names: in the PATH as `kubectl-quorate` it is a plugin of kubectl. */
import { basename } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { ProgramName } from './commands.ts';
import type { CommandContext } from '../../system/command.ts';
import { createProgram } from './run.ts';

export interface Invocation {
  readonly program: ProgramName;
  readonly words: readonly string[];
}

/** @param file the name by which the program was called, such as `process.argv[1]` */
export function invocationOf(file: string, words: readonly string[]): Invocation {
  switch (basename(file).replace(/\.(c|m)?js$/, '')) {
    case 'kubectl-quorate':
      return { program: 'kubectl quorate', words };
    case 'kubectl_complete-quorate':
      // kubectl runs this name to complete the arguments of the plugin.
      return { program: 'kubectl quorate', words: ['__complete', ...words] };
    default:
      return { program: 'quorate', words };
  }
}

/**
 * Loads the commands that an invocation needs.
 * `serve` loads no other command. That saves the memory of their code, their schemas and their libraries.
 */
export async function programFor({ program: name, words }: Invocation, context: CommandContext): Promise<CommandUnknownOpts> {
  const [command] = words;
  if (command !== 'serve') return (await import('./commands.ts')).quorateProgram(name, context);
  const program = createProgram(name, context);
  (await import('./serve-command.ts')).addServeCommand(program, context);
  return program;
}
