import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { parseSpec } from '../../api/storage-cluster.ts';
import type { StoredStorageCluster } from '../../kubernetes/objects.ts';
import type { CommandContext } from '../../system/command.ts';
import type { Access } from '../../inspect/access.ts';
import { queryShards } from '../../inspect/look.ts';
import { withAccess } from '../../inspect/access.ts';
import { clusterView } from '../../inspect/view/cluster-view.ts';
import { shardRow, shardsTable, shardsView } from '../../inspect/view/shards-table.ts';
import type { ShardsView } from '../../inspect/view/shards-table.ts';
import { CLUSTER_SUMMARY, CONTEXT, KUBECONFIG, NAMESPACE, nowMsOf, OUTPUT, painterOf, show, WATCH } from './plugin-options.ts';

export function addShardsCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('shards')
    .description('show the slots, data and writes of each shard, and the progress of moves')
    .argument('[CLUSTER]', CLUSTER_SUMMARY)
    .addOption(WATCH)
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
It asks the leader of each shard, through the API server; \`?\` means unknown. It also warns if
clients send commands that fail with more than one shard.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`.`,
    )
    .action((name, options) =>
      withAccess(options, context, (access) =>
        show(options, context, async () => {
          const view = await shardsOf(access, await access.resolveCluster(name), nowMsOf(context));
          return { value: view, text: shardsTable(view, painterOf(context)) };
        }),
      ),
    );
}

/** All shards that have a pod or that the spec asks for. */
async function shardsOf(access: Access, stored: StoredStorageCluster, nowMs: number): Promise<ShardsView> {
  const answers = await queryShards(access, stored.metadata.name);
  const spec = parseSpec(stored.spec);
  const wanted = Array.from({ length: spec.ok ? spec.value.shards : 1 }, (_, shard) => shard);
  const numbers = [...new Set([...wanted, ...answers.keys()])].sort((left, right) => left - right);
  const rows = numbers.map((shard) => shardRow(shard, answers.get(shard)?.leader ?? null));
  return shardsView(clusterView(stored, nowMs), rows);
}
