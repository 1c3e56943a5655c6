import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { EVENTS } from '../../kubernetes/resources.ts';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { eventRows, eventsTable } from '../../inspect/view/events-table.ts';
import { CLUSTER_SUMMARY, CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';

export function addEventsCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('events')
    .description('list the events of a cluster and its child objects, newest last')
    .argument('[CLUSTER]', CLUSTER_SUMMARY)
    .addOption(WATCH)
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
docs/reference/events.md explains the events of the operator.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`events.events.k8s.io\`.`,
    )
    .action((name, options) =>
      withAccess(options, context, (access) =>
        show(options, context, async () => {
          const { metadata } = await access.resolveCluster(name);
          const rows = eventRows(await access.all(EVENTS, access.namespace), metadata.name);
          return { value: rows, text: eventsTable(rows, painterOf(context), nowMsOf(context)) };
        }),
      ),
    );
}
