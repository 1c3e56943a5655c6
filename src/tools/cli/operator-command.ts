import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { operatorSettingsFrom } from '../../operator/settings.ts';
import { systemClock } from '../../system/clock.ts';
import { systemRandom } from '../../system/random.ts';
import { addressesFrom } from './address-book-file.ts';
import { UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { openLog, stopOnSignal } from './process.ts';

export function addOperatorCommand(program: CommandUnknownOpts, { env }: CommandContext): void {
  program
    .command('operator')
    .description('run the operator, in a pod or with KUBECONFIG')
    .addHelpText('after', '\nIt reads its settings from the environment. docs/reference/configuration.md lists them all.')
    .action(async () => {
      const settings = operatorSettingsFrom(env);
      if (!settings.ok) throw new UsageError(settings.reason);
      const log = openLog(settings.value.logLevel).child({ role: 'operator' });
      const aborter = new AbortController();
      const { Registry } = await import('prom-client');
      const { runOperator } = await import('../../operator/main.ts');
      const done = runOperator({
        settings: settings.value,
        log,
        clock: systemClock,
        random: systemRandom,
        registry: new Registry(),
        signal: aborter.signal,
        addresses: addressesFrom(env),
        env,
      });
      const { stopped } = stopOnSignal(async () => {
        aborter.abort();
        await done;
      }, log);
      return Promise.race([stopped, done]);
    });
}
