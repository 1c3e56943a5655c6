/** The console's code is loaded only when one of these commands runs, because members don't need it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { CONSOLE_PORT } from '../../api/constants.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { systemClock } from '../../system/clock.ts';
import { UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { userKubeConfig } from '../inspect/user-config.ts';
import { withAccess } from '../inspect/access.ts';
import { portNumber } from './option-values.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin/plugin-options.ts';
import { openLog, stopOnSignal } from './process.ts';
import { readTextFile } from '../../system/text-file.ts';

const CERTIFICATE_RELOAD_MS = 10_000;

export function addConsoleCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('console')
    .description('open the web console in your browser')
    .argument('[CLUSTER]', 'name of the StorageCluster to show (default: a list of all)')
    .option('--port <PORT>', `port of 127.0.0.1 (default: ${CONSOLE_PORT}, or a free one)`, portNumber)
    .option('--no-open', 'only print the link')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
It runs until Ctrl-C, changes nothing, and also works while the operator is down.

Permissions: those of \`status\`, \`members\` and \`explain\`, and those of \`connect\` for keys and slow
commands. Each page names the permission that it lacks.`,
    )
    .action((name, options) =>
      withAccess(options, context, async (access) => {
        const cluster = name === undefined ? '' : `/${(await access.resolveCluster(name)).metadata.name}`;
        const route = cluster === '' && options.namespace === undefined ? '' : `/clusters/${access.namespace}${cluster}`;
        const { startLocalConsole } = await import('../console/local-console.ts');
        const local = await startLocalConsole(access, options.port);
        const { stdout, signal = new AbortController().signal } = context;
        stdout.write(`${local.link(route)}\nThis link uses your permissions, so keep it private. Press Ctrl-C to stop.\n`);
        if (options.open) openBrowser(local.singleUseLink(route), context);
        if (!signal.aborted) await once(signal, 'abort');
        await local.close();
      }),
    );
}

function openBrowser(link: string, { env, stderr }: CommandContext): void {
  const openers: Partial<Record<string, string[]>> = { darwin: ['open'], win32: ['rundll32', 'url.dll,FileProtocolHandler'] };
  const [program = 'xdg-open', ...words] = env['BROWSER'] ? [env['BROWSER']] : (openers[process.platform] ?? []);
  spawn(program, [...words, link], { env, stdio: 'ignore', detached: true })
    .on('error', () => stderr.write(`failed to run ${program}; open the link yourself\n`))
    .unref();
}

export function addConsoleServerCommand(program: CommandUnknownOpts, { env, clock = systemClock }: CommandContext): void {
  program
    .command('console-server')
    .description('serve the web console to users who sign in with a Kubernetes token')
    .option('--port <PORT>', 'port to listen on', portNumber, CONSOLE_PORT)
    .option('--tls-folder <FOLDER>', 'serve HTTPS on all addresses with tls.crt and tls.key (default: HTTP on 127.0.0.1)')
    .option('--host <NAME...>', 'names under which browsers reach it, besides localhost')
    .addHelpText('after', "\nThe chart runs it in the operator's pod. See docs/guides/console.md.")
    .action(async ({ port, tlsFolder, host: hosts = [] }) => {
      const log = openLog('info').child({ role: 'console' });
      const { ConsoleServer } = await import('../console/server.ts');
      const { TokenSignIn } = await import('../console/sign-in.ts');
      const signIn = new TokenSignIn(await userKubeConfig({}, env), clock);
      const server = new ConsoleServer({ signIn, hosts, tls: tlsFolder === undefined ? undefined : certificateIn(tlsFolder) });
      log.info({ event: 'started', port: await server.listen(port), hosts }, 'console started');
      const running = new AbortController();
      const { stopped } = stopOnSignal(async () => {
        running.abort();
        await server.close();
      }, log);
      while (tlsFolder !== undefined && (await pause(clock, CERTIFICATE_RELOAD_MS, running.signal))) {
        try {
          server.renewCertificate(certificateIn(tlsFolder));
        } catch (error) {
          log.warn({ event: 'certificate-invalid', error: errorMessage(error) }, 'failed to reload the certificate');
        }
      }
      await stopped;
    });
}

function certificateIn(folder: string): { readonly cert: Buffer; readonly key: Buffer } {
  const read = (name: string): Buffer => Buffer.from(readTextFile(join(folder, name)));
  try {
    return { cert: read('tls.crt'), key: read('tls.key') };
  } catch (error) {
    throw new UsageError(`--tls-folder ${folder}: ${errorMessage(error)}`, { cause: error });
  }
}
