/** The entry point of `quorate node`. It has its own bundle, so that a member doesn't keep the other commands in memory. */
import { addNodeCommand } from './node-command.ts';
import { createProgram } from './run.ts';
import { start } from './start.ts';

void start(process.argv.slice(2), (context) => {
  const program = createProgram('quorate', context);
  addNodeCommand(program, context);
  return program;
});
