import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { membersTable } from '../../inspect/view/members-table.ts';
import { CLUSTER_SUMMARY, CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';
import { membersOf } from '../../inspect/look.ts';

export function addMembersCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('members')
    .description('ask every member for its current role, term, log positions and data')
    .argument('[CLUSTER]', CLUSTER_SUMMARY)
    .addOption(WATCH)
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
Unlike \`status\`, it asks the members themselves, through the API server. A member is shown as
leader if a quorum has just confirmed it. LAG counts the entries that a follower has not
acknowledged yet; \`?\` means unknown.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`.`,
    )
    .action((name, options) =>
      withAccess(options, context, (access) =>
        show(options, context, async () => {
          const members = await membersOf(access, await access.resolveCluster(name), nowMsOf(context));
          const rows = members.map(({ row }) => row);
          return { value: rows, text: membersTable(rows, painterOf(context)) };
        }),
      ),
    );
}
