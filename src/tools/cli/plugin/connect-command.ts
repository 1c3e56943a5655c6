import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { UsageError, CommandError, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { openMemberPort } from '../../inspect/tunnel.ts';
import { portNumber } from '../option-values.ts';
import { runSession, NO_RAW, PASSWORD, RAW, RESP3, sessionOptionsOf, USER } from '../redis/cli-command.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { podFor, passwordOf } from '../../inspect/connection-target.ts';
import type { OpenTarget } from '../../inspect/port-forwarder.ts';
import { forwardPort } from '../../inspect/port-forwarder.ts';
import { errorMessage } from '../../../base/error-message.ts';

export function addConnectCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('connect')
    .description('run Redis commands on a cluster, with the password from its Secret')
    .helpOption('--help')
    .passThroughOptions()
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .argument('[COMMAND...]', 'Redis command with its arguments (default: an interactive prompt)')
    .option('--member <MEMBER>', 'connect to this member')
    .option('--listen <PORT>', 'forward this port of 127.0.0.1 until Ctrl-C, 0 for a free one', portNumber)
    .addOption(USER)
    .addOption(PASSWORD)
    .addOption(RESP3)
    .addOption(RAW)
    .addOption(NO_RAW)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
Options must precede the cluster; everything after it belongs to the Redis command. It connects to
the leader if one is known, otherwise to any ready member. With --listen, other clients can use the
port, with their own password. Every new connection goes to a member that is ready.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` and \`create\` on
\`pods/portforward\`, and \`get\` on the Secret \`<cluster>-client\` unless you pass the password.
With --user, it reads the Secret \`<cluster>-user-<user>\` instead.

Examples:
  kubectl quorate connect orders
  kubectl quorate connect -n shop orders SET greeting "hello world"
  kubectl quorate connect --listen 6380 orders`,
    )
    .action((cluster, words, options) =>
      withAccess(options, context, async (access) => {
        if (words[0]?.startsWith('-') === true) throw new UsageError(`${words[0]} must precede the name of the cluster`);
        const stored = await access.resolveCluster(cluster);
        const open = async (clientUsesTls = false) => {
          const pod = await podFor(access, stored, options.member, context);
          // The TLS mode may have changed since the command started.
          return openMemberPort(access.server, await access.cluster(stored.metadata.name), pod, 'client', clientUsesTls);
        };
        if (options.listen !== undefined) {
          if (words.length > 0) throw new UsageError('--listen cannot be combined with a Redis command');
          if (options.user !== undefined)
            throw new UsageError('--listen cannot be combined with --user; each client authenticates itself');
          return listen(options.listen, open, stored.metadata.name, context);
        }
        const session = sessionOptionsOf(options, context);
        const password = session.password ?? (await passwordOf(access, stored, session.user));
        return runSession({ ...session, password, server: { label: stored.metadata.name, open } }, words, context);
      }),
    );
}

/** Forwards connections until Ctrl-C. If one fails, the others continue. */
async function listen(
  port: number,
  open: OpenTarget,
  cluster: string,
  { stdout, stderr, signal }: CommandContext,
): Promise<void> {
  const note = (message: string): void => void stderr.write(`${message}\n`);
  const forwarder = await forwardPort(port, open, note).catch((error: unknown) => {
    throw new CommandError(EXIT_FAILED, `--listen ${port}: ${errorMessage(error)}`, { cause: error });
  });
  stdout.write(`forwarding 127.0.0.1:${forwarder.port} to ${cluster}; press Ctrl-C to stop\n`);
  await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve(), { once: true }));
  await forwarder.close();
}
