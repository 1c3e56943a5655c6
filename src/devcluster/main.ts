/** The entry point of `quorate-dev`. It is a separate program, so that the product does not contain the development cluster. */
import { runCommandLine } from '../tools/cli/run.ts';
import { devProgram } from './commands.ts';

process.on('unhandledRejection', (error) => {
  throw error;
});

const { env, stdin, stdout, stderr } = process;
const context = { env, stdin, stdout, stderr };
void runCommandLine(devProgram(context), process.argv.slice(2), context).then((code) => process.exit(code));
