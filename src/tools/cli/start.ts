/** What the entry points share. Only they and this file read the process's arguments and environment. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../../system/command.ts';
import { runCommandLine } from './run.ts';

export async function start(
  words: readonly string[],
  programFor: (context: CommandContext) => CommandUnknownOpts | Promise<CommandUnknownOpts>,
): Promise<never> {
  // An unhandled rejection or exception is a bug. Exit rather than continue in an unknown state.
  process.on('unhandledRejection', (error) => {
    throw error;
  });
  const { env, stdin, stdout, stderr } = process;
  const context = { env, stdin, stdout, stderr };
  // Exit explicitly: a stopped server may still have an open socket that keeps the process alive.
  return process.exit(await runCommandLine(await programFor(context), words, context));
}
