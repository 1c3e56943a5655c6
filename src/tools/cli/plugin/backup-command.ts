import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { CommandError, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { queryMembers } from '../../inspect/look.ts';
import { MemberAdmin } from '../../inspect/member-admin.ts';
import { forwardPort } from '../../inspect/port-forwarder.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { parseStorageCluster } from '../../../api/storage-cluster.ts';
import { hasShards } from '../../../operator/render/shards.ts';
import { sharesSlots } from '../../../operator/observe/shard-list.ts';
import { outputFile } from '../option-values.ts';
import { saveSnapshot, WITHOUT_OBJECTS } from '../backup/snapshot-commands.ts';

export function addBackupCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('backup')
    .description('save a consistent copy of a cluster to a file')
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .argument('<FILE>', 'file to create')
    .addOption(WITHOUT_OBJECTS)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The copy contains every write that was acknowledged before the command started. The cluster stays
available. \`restore\` loads the backup into a new cluster.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`,
\`get\` and \`create\` on \`pods/portforward\`, and \`get\` on the
Secrets \`<cluster>-admin\` and \`<cluster>-ca\`.

Example:
  kubectl quorate backup orders orders.snapshot`,
    )
    .action((cluster, file, options) => {
      const out = outputFile(file);
      return withAccess(options, context, async (access) => {
        const stored = await access.resolveCluster(cluster);
        const { name } = stored.metadata;
        const pods = await access.pods(name, 0);
        const { leader } = await queryMembers(access.proxy, pods, new AbortController().signal);
        const parsed = parseStorageCluster(stored);
        if ((parsed.ok && hasShards(parsed.value)) || sharesSlots({ leader }))
          throw new CommandError(
            EXIT_FAILED,
            `${name} has several shards, and this command saves only one; set spec.backup, and create a Backup`,
          );
        const pod = pods.find(({ metadata }) => metadata.name === leader?.member.name);
        if (pod === undefined)
          throw new CommandError(EXIT_FAILED, `${name} has no leader with a quorum; see \`kubectl quorate status ${name}\``);
        const admin = await MemberAdmin.of(access, name);
        const note = (message: string): void => void context.stderr.write(`${message}\n`);
        const forwarder = await forwardPort(0, () => admin.open(pod.metadata.name), note);
        try {
          await saveSnapshot([{ host: '127.0.0.1', port: forwarder.port }], admin.token, out, options, context);
        } finally {
          await forwarder.close();
        }
      });
    });
}
