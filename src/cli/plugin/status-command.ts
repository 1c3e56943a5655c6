import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { StoredStorageCluster } from '../../kubernetes/objects.ts';
import { CommandError, EXIT_NOT_FOUND, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import { clusterView } from '../../inspect/view/cluster-view.ts';
import { statusTrees } from '../../inspect/view/status-tree.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';

export function addStatusCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('status')
    .description('show clusters with their members, conditions and blockers')
    .argument('[CLUSTER]', 'name of the StorageCluster (default: all in the namespace)')
    .option('-A, --all-namespaces', 'show the clusters of all namespaces')
    .addOption(WATCH)
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
It shows what the operator recorded in the status of the StorageCluster. A status older than
10 minutes is shown as Unknown.

Permissions: \`get\` on \`storageclusters.quorate.io\`, and \`list\` without a name.

Examples:
  kubectl quorate status
  kubectl quorate status orders --watch
  kubectl quorate status orders -o json | jq -r .phase`,
    )
    .action((name, options) => {
      const everywhere = options.allNamespaces === true;
      if (name !== undefined && everywhere) throw new UsageError('--all-namespaces cannot be combined with a name');
      return withAccess(options, context, (access) =>
        show(options, context, async () => {
          const views = (await clustersOf(access, name, everywhere)).map((stored) => clusterView(stored, nowMsOf(context)));
          // Like `kubectl get -o json`: one object with a name, otherwise a list.
          return { value: name === undefined ? views : views[0], text: statusTrees(views, painterOf(context), nowMsOf(context)) };
        }),
      );
    });
}

async function clustersOf(
  access: Access,
  name: string | undefined,
  everywhere: boolean,
): Promise<readonly StoredStorageCluster[]> {
  if (name !== undefined) return [await access.resolveCluster(name)];
  const found = await access.clusters(everywhere ? null : access.namespace);
  if (found.length > 0) return found;
  const where = everywhere ? 'any namespace' : `namespace ${access.namespace}`;
  throw new CommandError(EXIT_NOT_FOUND, `no StorageCluster found in ${where}`);
}
