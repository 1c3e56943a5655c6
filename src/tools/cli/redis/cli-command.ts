import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { PORTS } from '../../../api/constants.ts';
import { CommandError, EXIT_DONE, UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { certificateFile, keyFile, portNumber } from '../option-values.ts';
import { tcpServer } from '../../../interfaces/redis/client/server.ts';
import { interactive, oneShot } from './session.ts';
import type { SessionOptions } from './session.ts';

export const USER = new Option('--user <USER>', 'authenticate as this Redis user instead of the default user');
export const PASSWORD = new Option('-a, --password <PASSWORD>', 'password; safer in REDISCLI_AUTH, which other users cannot see');
export const RESP3 = new Option('-3, --resp3', 'use version 3 of the Redis protocol');
export const RAW = new Option('--raw', 'print plain values (default if the output is not a terminal)');
export const NO_RAW = new Option('--no-raw', 'print types and quotes (default on a terminal)');

export function addCliCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('cli')
    .description('run one Redis command, or open an interactive prompt')
    .helpOption('--help')
    .passThroughOptions()
    .argument('[COMMAND...]', 'Redis command with its arguments (default: an interactive prompt)')
    .option('-h, --host <HOST>', 'host of the server', '127.0.0.1')
    .option('-p, --port <PORT>', 'port of the server', portNumber, PORTS.client)
    .option('--tls', 'connect with TLS')
    .option('--cacert <FILE>', 'certificate authorities to trust; implies --tls', certificateFile)
    .option('--cert <FILE>', 'client certificate; implies --tls', certificateFile)
    .option('--key <FILE>', 'private key of that certificate', keyFile)
    .addOption(USER)
    .addOption(PASSWORD)
    .addOption(RESP3)
    .addOption(RAW)
    .addOption(NO_RAW)
    .addHelpText(
      'after',
      `
Options must precede the Redis command. At the prompt, Tab completes command names, and the arrow
keys browse the history, which omits passwords. Type \`exit\` or press Ctrl-D to quit.

The exit code is 1 after an error reply, and 5 if the server cannot be reached.

Examples:
  quorate cli -p 6379 -a secret SET greeting "hello world"
  quorate cli -h orders.shop.svc
  echo "INCR counter" | quorate cli -p 6379`,
    )
    .action((words, options) => {
      const { host, port, tls, cacert: ca, cert, key } = options;
      if ((cert === undefined) !== (key === undefined)) throw new UsageError('--cert and --key must be used together');
      const server = tcpServer(host, port, tls || ca || cert ? { ca, cert, key } : null);
      return runSession({ server, ...sessionOptionsOf(options, context) }, words, context);
    });
}

export async function runSession(options: SessionOptions, words: readonly string[], context: CommandContext): Promise<void> {
  if (options.user !== undefined && options.password === null)
    throw new UsageError('--user needs a password; pass it with -a or REDISCLI_AUTH');
  const code = await (words.length > 0 ? oneShot(options, words, context) : interactive(options, context));
  if (code !== EXIT_DONE) throw new CommandError(code);
}

interface ClientOptions {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly resp3?: boolean | undefined;
  readonly raw?: boolean | undefined;
}

export function sessionOptionsOf(
  { user, password, resp3, raw }: ClientOptions,
  { env }: CommandContext,
): Omit<SessionOptions, 'server'> {
  const fromEnvironment = env['REDISCLI_AUTH'] ?? '';
  return {
    user,
    password: password ?? (fromEnvironment === '' ? null : fromEnvironment),
    protocol: resp3 === true ? 3 : 2,
    format: raw === undefined ? null : raw ? 'raw' : 'formatted',
  };
}
