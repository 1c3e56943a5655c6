/** The entry point of `quorate`, except for `quorate node` (tools/cli/member-main.ts). */
import { invocationOf, programFor } from './tools/cli/invocation.ts';
import { hidePasswords } from './tools/cli/process-title.ts';
import { start } from './tools/cli/start.ts';

hidePasswords();
const [, file = 'quorate', ...given] = process.argv;
const invocation = invocationOf(file, given);
void start(invocation.words, (context) => programFor(invocation, context));
