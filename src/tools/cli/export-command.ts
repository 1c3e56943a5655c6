import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { isBucketAddress } from '../../backup/archive/buckets/open.ts';
import { restore } from '../../backup/archive/restore.ts';
import { timeText } from '../../backup/archive/timeline.ts';
import { readSnapshotFile } from '../../backup/snapshot-file.ts';
import { endpointOf } from '../import/endpoint.ts';
import { createRdbFile, exportCluster, exportState } from '../import/export.ts';
import type { Exported, LiveSource } from '../import/export.ts';
import { withAccess } from '../inspect/access.ts';
import { passwordOf, podFor } from '../inspect/connection-target.ts';
import { openMemberPort } from '../inspect/tunnel.ts';
import { tcpServer } from '../../interfaces/redis/client/server.ts';
import { DIALECTS } from '../../interfaces/redis/rdb/write-value.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { openArchive, restoringCommand } from './backup/archive-options.ts';
import { passwordFrom } from './import-command.ts';
import { certificateFile, outputFile } from './option-values.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin/plugin-options.ts';

const CLUSTER_NAME = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const LEFT_OUT = 'An RDB file has no S3 objects, etcd keys, users or settings, and no scripts of SCRIPT LOAD.';
const NEEDS_MODULE =
  'only Redis 8, or a server with RedisJSON or valkey-json, can load the file; for others, export with --skip-json-keys';

const READERS: Readonly<Record<string, string>> = {
  REDIS0009: 'Redis 5 and newer, and Valkey',
  REDIS0010: 'Redis 7.0 and newer, and Valkey',
  REDIS0012: 'Redis 7.4 and newer, because hash fields have TTLs; for Valkey, use --format valkey',
  VALKEY080: 'Valkey 9 and newer, because hash fields have TTLs',
};

const HELP = `
SOURCE is the address of any member, a snapshot file, an archive (a folder, s3://, gs:// or
azure://), or else the name of a StorageCluster. A running cluster stays available, and the file
has every write that it acknowledged before the command started. The password can also be in
REDISCLI_AUTH.

Redis and Valkey both load the file, unless hash fields have TTLs. Then --format decides: redis
(7.4 and newer), valkey (9 and newer), or common, which leaves these TTLs out.

Permissions for a StorageCluster: those of \`connect\`.

Examples:
  kubectl quorate export orders --out dump.rdb
  quorate export redis://orders:6379 --out dump.rdb
  quorate export s3://backups/shop/orders --time 2026-03-01T14:30:00Z --out dump.rdb`;

type SourceKind = 'address' | 'snapshot' | 'archive' | 'cluster';

function kindOf(source: string): SourceKind {
  if (source.includes('://')) return isBucketAddress(source) ? 'archive' : 'address';
  const found = statSync(source, { throwIfNoEntry: false });
  if (found) return found.isDirectory() ? 'archive' : 'snapshot';
  if (CLUSTER_NAME.test(source)) return 'cluster';
  // Don't repeat an address: it may contain a password.
  if (/:\d+$|:.*@/.test(source)) throw new UsageError('an address must start with redis://, such as redis://orders:6379');
  throw new Error(`file not found: ${resolve(source)}`);
}

export function addExportCommand(program: CommandUnknownOpts, context: CommandContext): void {
  restoringCommand(program, 'export', ['<SOURCE>', 'redis://HOST:PORT, a snapshot file, an archive, or a StorageCluster'])
    .description('save all Redis data as an RDB file for Redis or Valkey')
    .requiredOption('--out <FILE>', 'file to create')
    .addOption(new Option('--format <NAME>', 'how to write TTLs of hash fields').choices(DIALECTS).default('redis' as const))
    .option('--skip-json-keys', 'leave out JSON documents, for a server without a JSON module')
    .option('--password-file <FILE>', 'file with the password of the cluster')
    .option('--cacert <FILE>', 'certificate authorities of a rediss:// address', certificateFile)
    .option('--json', 'print JSON')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText('after', HELP)
    .action(async (source, options) => {
      const [out, kind] = [outputFile(options.out), kindOf(source)];
      if (kind !== 'archive' && (options.time ?? options.backup ?? options.clusterId) !== undefined)
        throw new UsageError('--time, --backup and --cluster-id only apply to an archive');
      const password = passwordFrom(options.passwordFile, context.env['REDISCLI_AUTH']);
      const format = { dialect: options.format, omitsJson: options.skipJsonKeys === true };
      const warn = (text: string): void => void context.stderr.write(`warning: ${text}\n`);
      const print = (exported: Exported, asOfMs?: number): void => {
        const asOf = asOfMs === undefined ? undefined : timeText(asOfMs);
        const json = `${JSON.stringify({ file: out, ...exported, asOf }, null, 2)}\n`;
        if (exported.jsonKeys > 0) warn(`${exported.jsonKeys} keys are JSON documents; ${NEEDS_MODULE}`);
        context.stdout.write(options.json === true ? json : textOf(out, exported, asOf));
      };
      const fromCluster = async (live: Omit<LiveSource, 'warn'>): Promise<void> =>
        print(await createRdbFile(out, (file) => exportCluster({ ...live, warn }, format, file)));
      const fromState = async (state: StateMachine, asOfMs: number): Promise<void> => {
        if (state.shard?.isSharded) warn(`the snapshot has only the keys of shard ${state.shard.number} of several`);
        print(await createRdbFile(out, (file) => exportState(state, format, file)), asOfMs);
      };
      if (kind === 'address') {
        const { host, port, trust, ...login } = endpointOf(source, password, options.cacert);
        await fromCluster({ server: tcpServer(host, port, trust), user: login.user ?? undefined, password: login.password });
      } else if (kind === 'snapshot') {
        const { state, origin } = await readSnapshotFile(resolve(source));
        await fromState(state, origin.takenAtMs);
      } else if (kind === 'archive') {
        const replay = await restore(await openArchive(source, options, context), { ...options, timeMs: options.time });
        await fromState(replay.state, replay.throughMs);
      } else {
        await withAccess(options, context, async (access) => {
          const stored = await access.resolveCluster(source);
          const open = async () =>
            openMemberPort(access.server, stored, await podFor(access, stored, undefined, context), 'client');
          await fromCluster({ server: { label: source, open }, password: password ?? (await passwordOf(access, stored)) });
        });
      }
    });
}

function textOf(out: string, { keys, jsonKeys, libraries, format }: Exported, asOf: string | undefined): string {
  const contents = `${keys} keys and ${libraries} function libraries${asOf === undefined ? '' : `, as of ${asOf}`}`;
  const module = jsonKeys > 0 ? ' The server needs a JSON module.' : '';
  return `${out} contains ${contents}.\nIt can be loaded by ${READERS[format] ?? format}.${module}\n${LEFT_OUT}\n`;
}
