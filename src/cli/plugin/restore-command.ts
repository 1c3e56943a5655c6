import { basename, resolve } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../system/clock.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { openMemberPort } from '../../inspect/tunnel.ts';
import type { RespConnection } from '../../redis/client/connection.ts';
import { loadKeys } from '../../import/load-keys.ts';
import { connectAndAuthenticate } from '../../redis/client/server.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { passwordOf, podFor } from '../../inspect/connection-target.ts';
import { readSnapshotFile } from '../../backup/snapshot-file.ts';

export function addRestoreCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('restore')
    .description('restore a backup into an empty cluster')
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .argument('<FILE>', 'file that `backup` created')
    .option('--overwrite', 'accept a cluster with data; keys that are also in the backup are replaced')
    .option('--keys-only', 'accept a backup with etcd keys or S3 buckets, which this command does not restore')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
Create a StorageCluster first, and connect applications after the command has finished. If it is
interrupted, run it again with --overwrite.

Permissions: the same as for \`connect\`.

Example:
  kubectl quorate restore orders orders.snapshot`,
    )
    .action(async (cluster, file, { overwrite = false, keysOnly = false, ...options }) => {
      const { state } = await readSnapshotFile(resolve(file));
      if (!keysOnly && state.spaces.bytes > 0) {
        throw new CommandError(
          EXIT_FAILED,
          `${basename(file)} also has data of the etcd or S3 API, but this command restores only Redis keys; ` +
            'restore an archive with spec.restoreFrom, or add --keys-only',
        );
      }
      await withAccess(options, context, async (access) => {
        const stored = await access.resolveCluster(cluster);
        const { name } = stored.metadata;
        const password = await passwordOf(access, stored);
        const open = async (): Promise<RespConnection> => {
          const pod = await podFor(access, stored, undefined, context);
          const server = { label: name, open: () => openMemberPort(access.server, stored, pod, 'client') };
          return connectAndAuthenticate(server, { password, protocol: 2 });
        };
        if (!overwrite) await assertEmpty(name, await open());
        const count = await loadKeys(state.contents(), {
          open,
          clock: context.clock ?? systemClock,
          signal: context.signal ?? new AbortController().signal,
          progress: (keys) => void context.stderr.write(`restored ${keys} of ${state.keys} keys\n`),
        });
        context.stdout.write(`restored ${count} keys from ${basename(file)} into ${name}\n`);
      });
    });
}

async function assertEmpty(name: string, connection: RespConnection): Promise<void> {
  try {
    const reply = await connection.ask(['DBSIZE']);
    if (reply.type === 'integer' && Number(reply.value) === 0) return;
    const found = reply.type === 'integer' ? `has ${reply.value} keys` : 'did not return its number of keys';
    throw new CommandError(EXIT_FAILED, `${name} ${found}; restore into a new cluster, or add --overwrite`);
  } finally {
    connection.close();
  }
}
