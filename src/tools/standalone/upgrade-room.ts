/** Up to release 0.4.0, members kept their data in memory. Their folders need room for pages before a later release opens them. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { freeBytesForPages } from '../../api/sizing.ts';
import { PAGES_FILE, SNAPSHOTS_FOLDER, WAL_FOLDER } from '../../replication/log/data-folder.ts';
import type { StoreFolder } from './store-folder.ts';

const MIB = 1024 * 1024;

/** The first line of a member's configuration. Releases up to 0.5.0 write another one, so it tells whether one of them ran last. */
export const CONFIG_HEADING = '# quorate serve writes this file at every start.\n';

/** Why the disk is too small for the upgrade; null if it isn't. It changes nothing. */
export function upgradeShortage(folder: StoreFolder, space: Readonly<Record<'freeBytes' | 'totalBytes', number>>): string | null {
  const neededBytes = folder.members().reduce((sum, name) => sum + neededBytesOf(join(folder.path, name)), 0);
  if (neededBytes <= space.freeBytes) return null;
  const mib = (bytes: number): string => `${Math.ceil(bytes / MIB)} MiB`;
  const missingBytes = neededBytes - space.freeBytes;
  return (
    `upgrading ${folder.path} needs up to ${mib(neededBytes)} of free disk space. Free another ${mib(missingBytes)}, or grow the volume to ` +
    `${mib(space.totalBytes + missingBytes)}. Nothing was changed, so the previous release can still use the folder`
  );
}

function neededBytesOf(member: string): number {
  const config = `${member}.yaml`;
  if (existsSync(config) && readFileSync(config, 'utf8').startsWith(CONFIG_HEADING)) return 0;
  const saved = filesIn(join(member, SNAPSHOTS_FOLDER));
  const segments = filesIn(join(member, WAL_FOLDER)).filter((path) => path.endsWith('.wal'));
  // Without either kind of file, the log is still short.
  if (saved.length === 0 || saved.some((path) => path.endsWith('.checkpoint'))) return 0;
  // All of the log may be new data.
  const dataBytes = segments.reduce((sum, path) => sum + sizeOf(path), Math.max(0, ...saved.map(sizeOf)));
  return freeBytesForPages(dataBytes) - sizeOf(join(member, PAGES_FILE));
}

function filesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
