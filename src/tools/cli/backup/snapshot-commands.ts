import { resolve } from 'node:path';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { generationText } from '../../../backup/recovery/report-text.ts';
import type { ReadSnapshot, Restored } from '../../../backup/recovery/saved-file.ts';
import { parseClusterId } from '../../../base/ids.ts';
import type { ClusterId } from '../../../base/ids.ts';
import type { CommandContext } from '../../../system/command.ts';
import { addressesFrom } from '../address-book-file.ts';
import { expectingHost } from '../../../system/tls/connect.ts';
import { derivedTrust } from './member-options.ts';
import { certificateFile, parseAddress, readToken, outputFile } from '../option-values.ts';
import { objectsWithChunks } from '../../../backup/offline-spaces.ts';
import type { MemberAddress } from '../../../backup/snapshot-file.ts';
import { readSnapshotFile, requireNoObjects, restoreSnapshot, downloadSnapshot } from '../../../backup/snapshot-file.ts';

export const WITHOUT_OBJECTS = new Option('--without-objects', 'leave out S3 objects, whose content a file cannot hold').default(
  false,
);
const FILE_SUMMARY = 'file that `quorate snapshot save` created';
const MEMBER_NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

export function addSnapshotCommands(program: CommandUnknownOpts, context: CommandContext): void {
  const snapshot = program.command('snapshot').description('save, inspect and restore snapshot files').helpCommand(false);
  addSnapshotSaveCommand(snapshot, context);
  addSnapshotInspectCommand(snapshot, context);
  addSnapshotRestoreCommand(snapshot, context);
}

function addSnapshotSaveCommand(snapshot: CommandUnknownOpts, context: CommandContext): void {
  snapshot
    .command('save')
    .description('save a consistent copy of a running cluster to a file')
    .requiredOption('--address <HOST:PORT...>', 'HTTP addresses of members (port 8080 in a pod)')
    .requiredOption('--token-file <FILE>', 'file with the admin token of the cluster')
    .requiredOption('--out <FILE>', 'file to create')
    .option('--cacert <FILE>', 'connect with TLS, and trust these certificate authorities', certificateFile)
    .addOption(WITHOUT_OBJECTS)
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
The copy contains every write that was acknowledged before the command started. The cluster stays
available. With several addresses, the command finds the leader among them. FILE is created once all
data has been received, verified and synced to disk. Until then, the data is in FILE.part.`,
    )
    .action((options) => {
      const { cacert: ca } = options;
      const addresses = options.address.map(parseAddress).map((address) => {
        const tls = ca === undefined ? derivedTrust(address.host, options.tokenFile) : { ca, ...expectingHost(address.host) };
        return { ...addressesFrom(context.env)(address), ...(tls && { tls }) };
      });
      const token = readToken(options.tokenFile);
      return saveSnapshot(addresses, token, outputFile(options.out), options, context);
    });
}

function addSnapshotInspectCommand(snapshot: CommandUnknownOpts, { stdout }: CommandContext): void {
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

function addSnapshotRestoreCommand(snapshot: CommandUnknownOpts, { stdout }: CommandContext): void {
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
permanently when they connect to the new ones. docs/guides/without-kubernetes.md describes the steps
by hand, and docs/guides/recover.md those on Kubernetes.`,
    )
    .action(async (file, { data, name, clusterId = null, withoutObjects, json }) => {
      const snapshot = await readSnapshotFile(resolve(file));
      if (!withoutObjects) requireNoObjects(snapshot.state);
      const folder = resolve(data);
      const restored = await restoreSnapshot(snapshot, folder, name, clusterId);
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

interface SaveOptions {
  readonly json?: boolean;
  readonly withoutObjects: boolean;
}

/** @param out from `outputFile` */
export async function saveSnapshot(
  addresses: readonly MemberAddress[],
  token: string,
  out: string,
  { json = false, withoutObjects }: SaveOptions,
  context: CommandContext,
): Promise<void> {
  const progress = (bytes: number): void => void context.stderr.write(`received ${Math.round(bytes / 1024 / 1024)} MiB\n`);
  const saved = await downloadSnapshot(addresses, token, out, withoutObjects, progress);
  context.stdout.write(savedText(out, saved, json));
}

/** Describes a saved snapshot, as text or JSON. */
export function savedText(path: string, { origin, header, fileBytes, state }: ReadSnapshot, asJson: boolean): string {
  const { clusterId, generation, takenFrom, version, takenAtMs } = origin;
  const { index, term, configuration } = header.base;
  const takenAt = new Date(takenAtMs).toISOString();
  const { keys, dataBytes, stateHash } = state;
  const { featureLevel } = header;
  const omittedObjects = objectsWithChunks(state).length;
  if (asJson) {
    const members = configuration.members;
    const summary = { file: path, fileBytes, clusterId, generation, takenFrom, takenAt, version, index, term, featureLevel };
    return `${JSON.stringify({ ...summary, keys, dataBytes, stateHash, members, ...(omittedObjects > 0 && { omittedObjects }) }, null, 2)}\n`;
  }
  const members = configuration.members.map(({ name, id }) => `${name}=${id}`).join(', ');
  const rows = [
    ['file', `${path}, ${fileBytes} bytes, verified`],
    ['cluster', `${clusterId}, generation ${generationText(generation)}`],
    ['taken', `at ${takenAt} from ${takenFrom} (version ${version})`],
    ['log', `everything through index ${index} of term ${term}, feature level ${featureLevel}`],
    ['data', `${keys} Redis keys, ${dataBytes} bytes, state hash ${stateHash}`],
    ...(omittedObjects > 0 ? [['omitted', `the content of ${omittedObjects} S3 objects`]] : []),
    ...(state.spaces.view('etcd').bytes > 0 ? [['etcd', 'included, but `kubectl quorate restore` loads only Redis keys']] : []),
    ['members', members],
  ];
  return rows.map(([name = '', value = '']) => `${name.padEnd(8)} ${value}\n`).join('');
}
