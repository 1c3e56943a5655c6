import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { promote } from '../../inspect/actions.ts';

export function addPromoteCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('promote')
    .description('transfer leadership to a member')
    .argument('<MEMBER>', 'name of the member, which is the name of its pod')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The leader pauses writes until the member has every entry, and then the member starts an election.
No write is lost. The member must be a voter. If it lags too far behind to catch up in time, the
leader stays.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`,
\`get\` and \`create\` on \`pods/portforward\`, and \`get\` on the
Secrets \`<cluster>-admin\` and \`<cluster>-ca\`.

Example:
  kubectl quorate promote orders-shard-0-1`,
    )
    .action((member, options) =>
      withAccess(options, context, async (access) => {
        context.stdout.write(`${await promote(access, member.replace(/^pods?\//, ''))}\n`);
      }),
    );
}
