/** The entry point of `quorate`, except for `quorate node` (cli/member-main.ts). */
import { invocationOf, programFor } from './cli/invocation.ts';
import { hidePasswords } from './cli/process-title.ts';
import { start } from './cli/start.ts';

hidePasswords();
const [, file = 'quorate', ...given] = process.argv;
const invocation = invocationOf(file, given);
void start(invocation.words, (context) => programFor(invocation, context));
