import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { NodeStatus } from '../../api/node-status.ts';
import type { StoredStorageCluster } from '../../kubernetes/objects.ts';
import type { CommandContext } from '../command.ts';
import { withAccess } from '../../inspect/with-access.ts';
import type { Access } from '../../inspect/access.ts';
import { queryShards } from '../../inspect/look.ts';
import { clusterView } from '../../inspect/view/cluster-view.ts';
import { memberRow, membersTable } from '../../inspect/view/members-table.ts';
import type { MemberRow } from '../../inspect/view/members-table.ts';
import { CLUSTER_SUMMARY, CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';
import { shardOfMember } from '../../operator/render/names.ts';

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

/** All members that have a pod or are listed in the status. */
export async function membersOf(
  access: Access,
  stored: StoredStorageCluster,
  nowMs: number,
): Promise<readonly { readonly row: MemberRow; readonly status: NodeStatus | null }[]> {
  const view = clusterView(stored, nowMs);
  const shards = await queryShards(access, view.name);
  const asked = [...shards.values()].flatMap(({ nodes }) => [...nodes.keys()]);
  const names = new Set([...view.members.map((member) => member.name), ...asked]);
  return [...names]
    .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))
    .map((member) => {
      const place = { namespace: view.namespace, cluster: view.name, name: member };
      const answers = shards.get(shardOfMember(view.name, member) ?? 0);
      const node = answers?.nodes.get(member) ?? { kind: 'absent' };
      return { row: memberRow(place, node, answers?.leader ?? null), status: node.kind === 'answered' ? node.status : null };
    });
}
