/**
 * Puts the pages of another member in place of this member's (rule S40). They arrive in a file of their own, because they keep their numbers.
 *
 * 1. While they arrive, the file has a temporary name, and a start deletes it.
 * 2. `commitCopy` gives it a lasting name, and writes its checkpoint with the suffix `.copied`. The member's own data is still intact.
 * 3. `adoptCopy` deletes the own data, and renames both. Each start runs it, so it continues after a crash.
 */
import { COPIED_SUFFIX, CURRENT_FOLDER, PAGES_FILE, SNAPSHOTS_FOLDER } from './data-folder.ts';
import type { Disk } from './disk.ts';
import { pathIn, TEMPORARY_SUFFIX } from './durable-file.ts';
import { CHECKPOINT_SUFFIX, SavedStates } from './saved-states.ts';
import { SnapshotFiles } from './snapshot-files.ts';
import type { SnapshotHeader } from './types.ts';

const COPIED_PAGES_FILE = `${CURRENT_FOLDER}/copied-pages`;
export const ARRIVING_PAGES_FILE = COPIED_PAGES_FILE + TEMPORARY_SUFFIX;

function copiedCheckpoints(disk: Disk): SnapshotFiles {
  return new SnapshotFiles({ disk, folder: SNAPSHOTS_FOLDER, suffix: COPIED_SUFFIX });
}

/** The arriving pages must be verified and synced. The next start begins with them, or with a later state. @throws DiskError */
export async function commitCopy(disk: Disk, header: SnapshotHeader, chunks: Iterable<Uint8Array>): Promise<void> {
  await dropCopy(disk);
  await disk.rename(ARRIVING_PAGES_FILE, COPIED_PAGES_FILE);
  await disk.syncFolder(CURRENT_FOLDER);
  await copiedCheckpoints(disk).writeTwice(header, chunks);
}

/** The checkpoint goes first: without its file of pages, it would count as half adopted. @throws DiskError */
export async function dropCopy(disk: Disk): Promise<void> {
  await copiedCheckpoints(disk).removeThrough(Infinity);
  await disk.syncFolder(SNAPSHOTS_FOLDER);
  await disk.remove(COPIED_PAGES_FILE);
}

/**
 * Whether the member has other pages now. It must be closed.
 *
 * @param forgetOwnPages deletes what else the member knows about its earlier pages
 * @throws DiskError
 */
export async function adoptCopy(disk: Disk, forgetOwnPages: () => Promise<void>): Promise<boolean> {
  const names = (await disk.list(SNAPSHOTS_FOLDER)).filter((name) => name.endsWith(COPIED_SUFFIX));
  const isUnmoved = await disk.exists(COPIED_PAGES_FILE);
  if (names.length === 0 && !isUnmoved) return false;
  if (isUnmoved && !(await replacePages(disk))) return false;
  await forgetOwnPages();
  await disk.syncFolder(CURRENT_FOLDER);
  for (const name of names)
    await disk.rename(pathIn(SNAPSHOTS_FOLDER, name), pathIn(SNAPSHOTS_FOLDER, name.replace(COPIED_SUFFIX, CHECKPOINT_SUFFIX)));
  await disk.syncFolder(SNAPSHOTS_FOLDER);
  return true;
}

async function replacePages(disk: Disk): Promise<boolean> {
  const { checkpoints, snapshots } = await SavedStates.open(disk, () => undefined);
  const copy = await copiedCheckpoints(disk).newest();
  // The log may already begin after the copy.
  if (!copy || (await checkpoints.hasLater(copy)) || (await snapshots.hasLater(copy))) {
    await dropCopy(disk);
    return false;
  }
  await checkpoints.removeThrough(Infinity);
  await snapshots.removeThrough(Infinity);
  await disk.remove(PAGES_FILE);
  await disk.syncFolder(CURRENT_FOLDER);
  await disk.rename(COPIED_PAGES_FILE, PAGES_FILE);
  return true;
}
