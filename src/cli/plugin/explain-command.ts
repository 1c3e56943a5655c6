import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { explainText } from '../../inspect/view/explain-text.ts';
import { CLUSTER_SUMMARY, CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';
import { explain } from '../../inspect/explain.ts';

export function addExplainCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('explain')
    .description('show what the operator will do next and why, and what blocks it')
    .argument('[CLUSTER]', CLUSTER_SUMMARY)
    .addOption(WATCH)
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
It reads what the operator reads, with your permissions, and runs the operator's planner on it. It
changes nothing. The operator makes a new plan after every step.

Permissions: \`get\` on \`storageclusters.quorate.io\` and \`statefulsets.apps\`, \`list\` on \`pods\`, and
\`get\` on \`pods/proxy\`. Without them, it shows what the operator last recorded. A complete plan also
needs \`list\` on \`persistentvolumeclaims\`, and \`get\` on \`services\`, \`secrets\`,
\`networkpolicies.networking.k8s.io\`, \`poddisruptionbudgets.policy\` and \`persistentvolumes\`.`,
    )
    .action((name, options) =>
      withAccess(options, context, (access) =>
        show(options, context, async () => {
          const stored = await access.resolveCluster(name);
          const view = await explain(access, stored, nowMsOf(context));
          return { value: view, text: explainText(view, painterOf(context), nowMsOf(context)) };
        }),
      ),
    );
}
