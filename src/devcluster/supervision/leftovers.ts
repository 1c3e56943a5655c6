/**
 * Cleans up after devclusters that were killed together with their supervisor. It removes their temporary folders and kills the
 * processes that are recorded there.
 */
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findLockHolder, LOCK_FILE } from '../../disk/folder-lock.ts';
import { ClusterFolders } from '../runtime/folders.ts';
import { killRecorded } from './supervisor.ts';

export interface Leftovers {
  readonly folders: number;
  readonly processes: number;
}

/**
 * Kills the processes and removes the folders. Skips folders of other users and of running devclusters.
 * @param parent the folder that contains the temporary folders
 */
export async function removeLeftovers(parent: string, prefix: string): Promise<Leftovers> {
  let [folders, processes] = [0, 0];
  for (const name of readdirSync(parent).filter((one) => one.startsWith(prefix))) {
    const root = join(parent, name);
    if (!isOurs(root) || !existsSync(join(root, LOCK_FILE)) || (await findLockHolder(root)) !== null) continue;
    processes += await killRecorded(new ClusterFolders(root).processes);
    rmSync(root, { recursive: true, force: true, maxRetries: 3 });
    folders += 1;
  }
  return { folders, processes };
}

function isOurs(folder: string): boolean {
  const stat = statSync(folder, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && stat.uid === process.getuid?.();
}
