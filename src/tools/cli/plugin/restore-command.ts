import { basename, resolve } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../../system/clock.ts';
import { CommandError, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { openMemberPort } from '../../inspect/tunnel.ts';
import type { RespConnection } from '../../../interfaces/redis/client/connection.ts';
import { loadKeys, loadScripts } from '../../import/load-keys.ts';
import type { LoadParts } from '../../import/load-keys.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../../base/databases.ts';
import { librariesOfDump } from '../../../interfaces/redis/rdb/functions.ts';
import type { Library } from '../../../storage/lua/engine.ts';
import { connectAndAuthenticate } from '../../../interfaces/redis/client/server.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { passwordOf, podFor } from '../../inspect/connection-target.ts';
import { readSnapshotFile } from '../../../backup/snapshot-file.ts';

export function addRestoreCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('restore')
    .description('restore a backup into an empty cluster')
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .argument('<FILE>', 'file that `backup` created')
    .option('--overwrite', 'accept a cluster with data; keys and function libraries that are also in the backup are replaced')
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
          `${basename(file)} also has data of the etcd or S3 API, but this command restores only Redis data; ` +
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
        const { scripts } = state.offlineKeyspace;
        if (!overwrite) {
          const connection = await open();
          const found = await dataIn(connection, scripts.libraries).finally(() => connection.close());
          if (found !== null)
            throw new CommandError(EXIT_FAILED, `${name} ${found}; restore into a new cluster, or add --overwrite`);
        }
        const parts: LoadParts = {
          open,
          clock: context.clock ?? systemClock,
          signal: context.signal ?? new AbortController().signal,
          progress: (keys) => void context.stderr.write(`restored ${keys} of ${state.keys} keys\n`),
        };
        await loadScripts(scripts, parts);
        const count = await loadKeys(state.contents(), parts);
        context.stdout.write(`restored ${count} keys from ${basename(file)} into ${name}\n`);
      });
    });
}

/** The first thing in the cluster that shows that it is in use; null if there is none. */
export async function dataIn(
  connection: Pick<RespConnection, 'ask' | 'askAll'>,
  libraries: readonly Library[],
): Promise<string | null> {
  // Unlike INFO, DBSIZE covers all shards, and is up to date on every member.
  for (let database = 0; database < DATABASES_MAX; database += 1) {
    const [selected, size] = await connection.askAll([['SELECT', String(database)], ['DBSIZE']]);
    const refusal = selected?.type === 'error' ? selected.message : '';
    // A file of release 0.1.0 has only database 0.
    if (database > 0 && refusal.startsWith('ERR DB index is out of range')) break;
    if (database >= DATABASES_MIN && refusal.startsWith('ERR ')) break;
    if (selected?.type === 'error' || size?.type !== 'integer')
      return `did not return its number of keys in database ${database}`;
    if (size.value > 0n) return `has ${size.value} keys in database ${database}`;
  }
  if (libraries.length === 0) return null;
  const dump = await connection.ask(['FUNCTION', 'DUMP']);
  const sources = dump.type === 'bulk' ? librariesOfDump(dump.bytes, Infinity, Infinity) : null;
  if (sources === null) return 'did not return its functions';
  for (const { name } of libraries.filter(({ source }) => !sources.some((each) => each.equals(source)))) {
    const found = await connection.ask(['FUNCTION', 'LIST', 'LIBRARYNAME', name]);
    if (found.type !== 'array' || found.items.length > 0) return `has another function library named ${name}`;
  }
  return null;
}
