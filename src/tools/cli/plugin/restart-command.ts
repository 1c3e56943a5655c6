import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../../system/clock.ts';
import { pause } from '../../../base/timing.ts';
import { CommandError, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { wholeNumber } from '../option-values.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import { clusterView } from '../../inspect/view/cluster-view.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, WATCH_INTERVAL_MS } from './plugin-options.ts';
import { RESTARTED_ANNOTATION, requestRestart } from '../../inspect/actions.ts';
import { numberAt } from '../../../base/json.ts';

const TIMEOUT_SECONDS_DEFAULT = 900;

export function addRestartCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('restart')
    .description('restart the members one by one, the leader last')
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .option('--wait', 'wait until every member has restarted and is ready')
    .option('--timeout <SECONDS>', 'how long --wait waits', wholeNumber(1, 999_999), TIMEOUT_SECONDS_DEFAULT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The command sets the annotation ${RESTARTED_ANNOTATION} in spec.podTemplate. The
operator then replaces one pod at a time and transfers leadership before it replaces the leader.

Permissions: \`get\` and \`patch\` on \`storageclusters.quorate.io\`.`,
    )
    .action((cluster, { wait, timeout, ...options }) =>
      withAccess(options, context, async (access) => {
        const { name, generation } = await requestRestart(access, cluster, nowMsOf(context));
        context.stdout.write(`restart of ${name} requested; the operator restarts the members one by one, the leader last\n`);
        if (wait === true) await waitFor(access, name, generation, timeout * 1_000, context);
      }),
    );
}

/** Prints the progress that the operator reports, whenever it changes. */
async function waitFor(
  access: Access,
  name: string,
  generation: number,
  timeoutMs: number,
  { stdout, clock = systemClock, signal = new AbortController().signal }: CommandContext,
): Promise<void> {
  const endMs = clock.monotonicMs() + timeoutMs;
  let printed = '';
  do {
    const stored = await access.cluster(name);
    const view = clusterView(stored, clock.wallMs());
    const observed = numberAt(stored.status, 'observedGeneration') ?? 0;
    const isTrue = (type: string): boolean => view.conditions.some((seen) => seen.type === type && seen.status === 'True');
    if (observed >= generation && isTrue('Updated') && isTrue('Ready')) {
      stdout.write(`every member of ${name} has restarted and is ready\n`);
      return;
    }
    const updated = view.conditions.find(({ type }) => type === 'Updated');
    const gates = view.blockedBy.map(({ message, unblock }) => `${message} ${unblock}`).join(' ');
    const progress = updated?.message ?? '';
    const says = gates.includes(progress) ? gates : `${progress} ${gates}`.trim();
    if (observed >= generation && says !== printed) stdout.write(`${says}\n`);
    printed = observed >= generation ? says : printed;
    if (clock.monotonicMs() >= endMs) {
      throw new CommandError(
        EXIT_FAILED,
        `${name} did not restart within ${timeoutMs / 1000} s; see \`kubectl quorate explain ${name}\``,
      );
    }
  } while (await pause(clock, WATCH_INTERVAL_MS, signal));
  throw new CommandError(EXIT_FAILED);
}
