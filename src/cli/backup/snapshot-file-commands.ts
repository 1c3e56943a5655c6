import { existsSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../system/clock.ts';
import { systemRandom } from '../../system/random.ts';
import { generationText } from '../../backup/recovery/report-text.ts';
import { readSaved, restoreInto, checkEmpty } from '../../backup/recovery/saved-file.ts';
import type { ReadSnapshot, Restored } from '../../backup/recovery/saved-file.ts';
import { parseClusterId } from '../../base/ids.ts';
import type { ClusterId } from '../../base/ids.ts';
import { lockFolder } from '../../disk/folder-lock.ts';
import { openNodeDisk, openReadOnlyDisk } from '../../disk/node-disk.ts';
import type { CommandContext } from '../../system/command.ts';
import { savedText } from './saved-text.ts';
import { requireNoObjects, WITHOUT_OBJECTS } from './without-objects.ts';

const FILE_SUMMARY = 'file that `quorate snapshot save` created';
const MEMBER_NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

export function addSnapshotInspectCommand(snapshot: CommandUnknownOpts, { stdout }: CommandContext): void {
  snapshot
    .command('inspect')
    .description('verify a saved snapshot and describe its contents')
    .argument('<FILE>', FILE_SUMMARY)
    .option('--json', 'print JSON')
    .action(async (file, { json = false }) => {
      const path = resolve(file);
      stdout.write(savedText(path, await readSnapshotFile(path), json));
    });
}

export function addSnapshotRestoreCommand(snapshot: CommandUnknownOpts, { stdout }: CommandContext): void {
  snapshot
    .command('restore')
    .description('create a cluster from a saved snapshot, in an empty data folder')
    .argument('<FILE>', FILE_SUMMARY)
    .requiredOption('--data <FOLDER>', 'data folder of the first member: empty or missing')
    .requiredOption('--name <NAME>', 'name of the first member; on Kubernetes the name of its pod', memberName)
    .option('--cluster-id <ID>', 'ID of the new cluster (default: a random one)', clusterIdOf)
    .addOption(WITHOUT_OBJECTS)
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Start the first member on the folder afterwards. The other members start with empty folders and join
as learners.

Reuse the ID of the saved cluster only if none of its members will return: old members halt
permanently when they connect to the new ones. docs/guides/recover.md describes every step, by hand
and on Kubernetes.`,
    )
    .action(async (file, { data, name, clusterId = null, withoutObjects, json }) => {
      const snapshot = await readSnapshotFile(resolve(file));
      if (!withoutObjects) requireNoObjects(snapshot.state);
      const folder = resolve(data);
      const restored = await restore(snapshot, folder, name, clusterId);
      stdout.write(json === true ? `${JSON.stringify(restored, null, 2)}\n` : restoredText(folder, name, snapshot, restored));
    });
}

function memberName(text: string): string {
  if (MEMBER_NAME.test(text)) return text;
  throw new InvalidArgumentError('Expected a DNS label: lower-case letters, digits and "-".');
}

function clusterIdOf(text: string): ClusterId {
  const id = parseClusterId(text);
  if (id) return id;
  throw new InvalidArgumentError('Expected 1 to 63 letters, digits, ".", "_" or "-".');
}

/** @throws if the file is missing or damaged */
export async function readSnapshotFile(path: string): Promise<ReadSnapshot> {
  if (!existsSync(path)) throw new Error(`file not found: ${path}`);
  const file = await openReadOnlyDisk(dirname(path)).open(basename(path));
  try {
    const saved = await readSaved(file);
    if (!saved.ok) throw new Error(`${path}: ${saved.reason}`);
    return saved.value;
  } finally {
    await file.close();
  }
}

async function restore(snapshot: ReadSnapshot, folder: string, name: string, clusterId: ClusterId | null): Promise<Restored> {
  const { shard } = snapshot.state;
  if (shard?.isSharded) {
    throw new Error(
      `the snapshot is of shard ${shard.number} of several, and can't become a cluster; load its keys with \`kubectl quorate restore\``,
    );
  }
  const disk = openNodeDisk(folder);
  const refusal = await checkEmpty(disk);
  if (refusal !== null) throw new Error(`${folder}: ${refusal}`);
  await disk.makeFolder('');
  const lock = await lockFolder(folder);
  if (!lock.ok) throw new Error(`${folder}: ${lock.reason.message}`);
  try {
    // Check again: another process may have created a member here before we had the lock.
    const late = await checkEmpty(disk);
    if (late !== null) throw new Error(`${folder}: ${late}`);
    return await restoreInto({ disk, clock: systemClock, random: systemRandom, snapshot, name, clusterId });
  } finally {
    await lock.value.release();
  }
}

function restoredText(folder: string, name: string, { header, state, origin }: ReadSnapshot, restored: Restored): string {
  const lines = [
    `${folder} is now the data folder of ${name} (member ${restored.memberId}), the only member of cluster ${restored.clusterId}, generation ${generationText(restored.generation)}.`,
    `It contains ${state.keys} keys, up to index ${header.base.index}.`,
    'Start this member now. The other members start with empty folders and join as learners.',
  ];
  if (restored.clusterId === origin.clusterId) {
    lines.push('It reuses the ID of the saved cluster: if old members of that cluster connect to it, they halt permanently.');
  }
  return `${lines.join('\n')}\n`;
}
