/**
 * Writes files so that they appear either complete or not at all (rules S2, S10): write under a temporary name, sync, rename,
 * sync the folder. The order matters: if the rename became durable before the content, a crash could leave an empty file under
 * the final name.
 */
import type { Disk } from './disk.ts';

export const TEMPORARY_SUFFIX = '.new';

/** Temporary files are left over from a crash. They are removed when a folder is opened. */
export function isTemporary(name: string): boolean {
  return name.endsWith(TEMPORARY_SUFFIX);
}

export function pathIn(folder: string, name: string): string {
  return folder === '' ? name : `${folder}/${name}`;
}

/** Gives the file its final name, durably. Its content must already be synced. */
export async function publish(disk: Disk, folder: string, temporaryName: string, name: string): Promise<void> {
  await disk.rename(pathIn(folder, temporaryName), pathIn(folder, name));
  await disk.syncFolder(folder);
}

/** @throws DiskError */
export async function writeDurably(disk: Disk, folder: string, name: string, bytes: Uint8Array): Promise<void> {
  const temporaryName = name + TEMPORARY_SUFFIX;
  await disk.remove(pathIn(folder, temporaryName));
  const file = await disk.open(pathIn(folder, temporaryName), { create: true });
  try {
    await file.write(0, [bytes]);
    await file.datasync();
  } finally {
    await file.close();
  }
  await publish(disk, folder, temporaryName, name);
}

/** Reads a whole file. Only for small files. */
export async function readWholeFile(disk: Disk, path: string): Promise<Buffer> {
  const file = await disk.open(path);
  try {
    return await file.read(0, await file.size());
  } finally {
    await file.close();
  }
}

export async function removeTemporaries(disk: Disk, folder: string, keptPath?: string): Promise<void> {
  for (const name of await disk.list(folder)) {
    if (isTemporary(name) && pathIn(folder, name) !== keptPath) await disk.remove(pathIn(folder, name));
  }
}
