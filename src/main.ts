/** The entry point of `quorate`. Only this file reads the process's arguments and environment. */
import { invocationOf, programFor } from './cli/invocation.ts';
import { runCommandLine } from './cli/run.ts';
import { restartWithMemberFlags } from './system/v8-flags.ts';

// An unhandled rejection or exception is a bug. Exit rather than continue in an unknown state.
process.on('unhandledRejection', (error) => {
  throw error;
});

const [, file = 'quorate', ...given] = process.argv;
const invocation = invocationOf(file, given);
if (invocation.words[0] === 'node') {
  // With the default of four, a sync of the log would wait behind the pages that are read ahead.
  process.env['UV_THREADPOOL_SIZE'] ??= '24';
  restartWithMemberFlags(process.env);
}
const { env, stdin, stdout, stderr } = process;
const context = { env, stdin, stdout, stderr };
// Exit explicitly: a stopped server may still have an open socket that keeps the process alive.
void programFor(invocation, context)
  .then((program) => runCommandLine(program, invocation.words, context))
  .then((code) => process.exit(code));
