import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { checkFolder } from '../../backup/check/check-folder.ts';
import type { CheckProgress, FolderCheck } from '../../backup/check/check-folder.ts';
import { saveReadable } from '../../backup/check/save-readable.ts';
import { CURRENT_FOLDER } from '../../replication/log/data-folder.ts';
import { findLockHolder } from '../../replication/log/folder-lock.ts';
import { openNodeDisk, openReadOnlyDisk } from '../../replication/log/node-disk.ts';
import { withAccess } from '../inspect/access.ts';
import { bytesText } from '../inspect/view/bytes.ts';
import { systemClock } from '../../system/clock.ts';
import { CommandError, EXIT_DAMAGED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { outputFile } from './option-values.ts';
import { checkCluster, giveUpDamagedKeys } from './plugin/check-cluster.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin/plugin-options.ts';

const PROGRESS_MS = 2000;

export function addCheckCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('check')
    .description("compare the members' content, or check the folder of a stopped member")
    .argument('<CLUSTER>', 'name of the StorageCluster, or path of a data folder')
    .option('--save <FILE>', 'for a folder: save everything readable as a snapshot')
    .option('--give-up-damaged-keys', 'if no member is intact, delete the keys that no member can read')
    .option('--json', 'print JSON')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
For a cluster, the command starts a pass through all data, and waits for its end. The cluster stays
available. For a folder, it reports damage and where the space goes, and changes nothing there.

The exit code is 0 if all is well, 6 for damage or a difference, and 1 if the check is incomplete.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`,
\`get\` and \`create\` on \`pods/portforward\`, and \`get\` on the
Secrets \`<cluster>-admin\` and \`<cluster>-ca\`.

Examples:
  kubectl quorate check orders
  quorate check ./data/member-1 --save rest.snapshot`,
    )
    .action((target, { save, giveUpDamagedKeys: givesUp, json = false, ...options }) => {
      const isFolder = /^[./]/.test(target) || (program.name() === 'quorate' && (existsSync(target) || target.includes('/')));
      if (isFolder && givesUp) throw new UsageError('--give-up-damaged-keys needs a running cluster; for a folder, use --save');
      if (isFolder) return checkStopped(resolve(target), save === undefined ? null : outputFile(save), json, context);
      if (save !== undefined) throw new UsageError(`--save needs the path of a data folder (got ${target})`);
      return withAccess(options, context, (access) =>
        givesUp ? giveUpDamagedKeys(access, target, context) : checkCluster(access, target, json, context),
      );
    });
}

async function checkStopped(path: string, out: string | null, json: boolean, context: CommandContext): Promise<void> {
  if (!existsSync(path)) throw new Error(`folder not found: ${path}`);
  if (!existsSync(join(path, CURRENT_FOLDER))) {
    const inner = readdirSync(path).find((name) => existsSync(join(path, name, CURRENT_FOLDER)));
    throw new UsageError(
      `${path} is not the data folder of a member${inner === undefined ? '' : `, but ${join(path, inner)} is`}`,
    );
  }
  const held = await findLockHolder(path);
  if (held) throw new Error(`${path}: ${held.message}. Stop this member first`);
  const checked = await checkFolder(openReadOnlyDisk(path), path, progressOn(context));
  const { check } = checked;
  context.stdout.write(json ? `${JSON.stringify({ folder: path, ...check }, null, 2)}\n` : checkText(check));
  if (out !== null) {
    await saveReadable(checked, openNodeDisk(dirname(out)), basename(out));
    context.stderr.write(
      `Saved all that is not listed as missing to ${out}, without the content of large S3 objects. See \`quorate snapshot restore --help\`.\n`,
    );
  }
  if (check.damage.length > 0) throw new CommandError(EXIT_DAMAGED);
}

function progressOn({ stderr, clock = systemClock }: CommandContext): CheckProgress {
  let shownAtMs = clock.monotonicMs();
  return (step, done, total) => {
    if (clock.monotonicMs() - shownAtMs < PROGRESS_MS) return;
    shownAtMs = clock.monotonicMs();
    stderr.write(`read ${done} of ${total} ${step}\n`);
  };
}

function checkText({ content, space, damage }: FolderCheck): string {
  const unreached = space.unreachedPageBytes > 0 ? `, of which nothing reaches ${bytesText(space.unreachedPageBytes)}` : '';
  const rows = [
    ...(content
      ? [['data', `${content.keys} Redis keys; ${bytesText(content.dataBytes)} with S3 and etcd, through entry ${content.index}`]]
      : []),
    ...(content?.digest ? [['digest', content.digest]] : []),
    ['pages', `${bytesText(space.usedPageBytes)} in use${unreached}; ${bytesText(space.freePageBytes)} free`],
    ['log', `${bytesText(space.logBytes)}, and ${bytesText(space.checkpointBytes)} of checkpoints or snapshots`],
    ...(content?.largestKeys ?? []).map(({ key, type, bytes, database }, at) => [
      at === 0 ? 'largest' : '',
      `${bytesText(bytes)}: ${key}, a ${type} in database ${database}`,
    ]),
    ...damage.flatMap(({ problem, missing }) => [['damage', problem], ...(missing === null ? [] : [['missing', missing]])]),
    ['result', damage.length > 0 ? 'damaged' : 'intact'],
  ];
  return rows.map(([name = '', value = '']) => `${name.padEnd(8)} ${value}\n`).join('');
}
