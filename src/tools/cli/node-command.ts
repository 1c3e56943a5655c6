import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { nodeConfigFromEnvironment } from '../../member/settings/node-config.ts';
import type { NodeConfig } from '../../member/settings/node-config.ts';
import { runNode } from '../../server/run-node.ts';
import { systemClock } from '../../system/clock.ts';
import { addressesFrom } from './address-book-file.ts';
import { EXIT_DONE, EXIT_FAILED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { configFromFile } from './config-file.ts';
import { openLog, stopOnSignal } from './process.ts';
import { PageDamagedError } from '../../storage/pages/page-file.ts';

export function addNodeCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('node')
    .description('run a member')
    .option('--config <FILE>', 'YAML configuration file')
    .addHelpText(
      'after',
      `
Without --config, the member reads its settings from environment variables, as in a pod.
docs/reference/configuration.md lists them all; \`quorate serve\` needs no configuration.`,
    )
    .action(async (options) => {
      const config = readConfig(options.config, context);
      const log = openLog(config.logLevel).child({ member: config.name });
      // During the start there is nothing to shut down.
      let requestStop = (): void => process.exit(EXIT_DONE);
      // `quorate serve` closes this channel to stop its members.
      if (process.send && !process.connected) requestStop();
      process.once('disconnect', () => requestStop());
      process.on('uncaughtException', (error) => {
        // Changes handle damage themselves, so this was a read in the background. The cache has reported it (rule S32).
        if (error instanceof PageDamagedError) return;
        process.stderr.write(`${error.stack ?? String(error)}\n`);
        process.exit(EXIT_FAILED);
      });
      const running = await runNode({
        config,
        log,
        fatal: (reason) => {
          log.fatal({ event: 'fatal', reason }, 'fatal error; exiting');
          process.exit(EXIT_FAILED);
        },
        stopRequested: () => requestStop(),
        addresses: addressesFrom(context.env),
      });
      if (!running.ok) throw new Error(running.reason);
      const { request, stopped } = stopOnSignal(() => running.value.stop(), log);
      requestStop = request;
      return stopped;
    });
}

function readConfig(file: string | undefined, { env }: CommandContext): NodeConfig {
  if (file !== undefined) return configFromFile(file, systemClock);
  const config = nodeConfigFromEnvironment(env);
  if (!config.ok) throw new UsageError(`invalid environment configuration:\n${config.reason}`);
  return config.value;
}
