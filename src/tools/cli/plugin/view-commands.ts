/** The commands that show a cluster, once or with `--watch`. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { StoredStorageCluster } from '../../../system/kubernetes/objects.ts';
import { CommandError, EXIT_NOT_FOUND, UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import { currentViews } from '../../inspect/current-view.ts';
import { statusTrees } from '../../inspect/view/status-tree.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';
import { explainText } from '../../inspect/view/explain-text.ts';
import { explain } from '../../inspect/explain.ts';
import { membersTable } from '../../inspect/view/members-table.ts';
import { membersOf, shardsOf } from '../../inspect/look.ts';
import { shardsTable } from '../../inspect/view/shards-table.ts';
import { EVENTS } from '../../../system/kubernetes/resources.ts';
import { eventRows, eventsTable } from '../../inspect/view/events-table.ts';
import type { Paint } from '../../inspect/view/paint.ts';
import type { Shown } from './plugin-options.ts';

interface View {
  readonly name: string;
  readonly description: string;
  readonly help: string;
  readonly look: (access: Access, stored: StoredStorageCluster, paint: Paint, nowMs: number) => Promise<Shown>;
}

const VIEWS: readonly View[] = [
  {
    name: 'explain',
    description: 'show what the operator will do next and why, and what blocks it',
    help: `
It reads what the operator reads, with your permissions, and runs the operator's planner on it. It
changes nothing. The operator makes a new plan after every step.

Permissions: \`get\` on \`storageclusters.quorate.io\` and \`statefulsets.apps\`, \`list\` on \`pods\`, and
\`get\` on \`pods/proxy\`. Without them, it shows what the operator last recorded. A complete plan also
needs \`list\` on \`persistentvolumeclaims\`, and \`get\` on \`services\`, \`secrets\`,
\`networkpolicies.networking.k8s.io\`, \`poddisruptionbudgets.policy\` and \`persistentvolumes\`.`,
    look: async (access, stored, paint, nowMs) => {
      const view = await explain(access, stored, nowMs);
      return { value: view, text: explainText(view, paint, nowMs) };
    },
  },
  {
    name: 'members',
    description: 'ask every member for its current role, term, log positions and data',
    help: `
Unlike \`status\`, it asks the members themselves, through the API server. A member is shown as
leader if a quorum has just confirmed it. LAG counts the entries that a follower has not
acknowledged yet; \`?\` means unknown.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`.`,
    look: async (access, stored, paint, nowMs) => {
      const rows = (await membersOf(access, stored, nowMs)).map(({ row }) => row);
      return { value: rows, text: membersTable(rows, paint) };
    },
  },
  {
    name: 'shards',
    description: 'show the slots, data and writes of each shard, and the progress of moves',
    help: `
It asks the leader of each shard, through the API server; \`?\` means unknown. It also warns if
clients send commands that fail with more than one shard.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`.`,
    look: async (access, stored, paint, nowMs) => {
      const view = await shardsOf(access, stored, nowMs);
      return { value: view, text: shardsTable(view, paint) };
    },
  },
  {
    name: 'events',
    description: 'list the events of a cluster and its child objects, newest last',
    help: `
docs/reference/events.md explains the events of the operator.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`events.events.k8s.io\`.`,
    look: async (access, stored, paint, nowMs) => {
      const rows = eventRows(await access.all(EVENTS, access.namespace), stored.metadata.name);
      return { value: rows, text: eventsTable(rows, paint, nowMs) };
    },
  },
];

export function addViewCommands(program: CommandUnknownOpts, context: CommandContext): void {
  addStatusCommand(program, context);
  for (const { name, description, help, look } of VIEWS) {
    program
      .command(name)
      .description(description)
      .argument('[CLUSTER]', 'name of the StorageCluster; optional if the namespace has only one')
      .addOption(WATCH)
      .addOption(OUTPUT)
      .addOption(NAMESPACE)
      .addOption(CONTEXT)
      .addOption(KUBECONFIG)
      .addHelpText('after', help)
      .action((cluster, options) =>
        withAccess(options, context, (access) =>
          show(options, context, async () =>
            look(access, await access.resolveCluster(cluster), painterOf(context), nowMsOf(context)),
          ),
        ),
      );
  }
}

function addStatusCommand(program: CommandUnknownOpts, context: CommandContext): void {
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
It shows what the operator recorded in the status of the StorageCluster. A status is shown as
Unknown if no operator is running, if the members contradict it, or if it is older than 10 minutes.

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
          const views = await currentViews(access, await clustersOf(access, name, everywhere), nowMsOf(context));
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
