/**
 * btrfs writes every change elsewhere, and keeps an extent while any part of it is used. A file that is overwritten in pieces would so fill
 * the volume. The attribute `C` turns that off, along with btrfs' checksums; our files have their own. Node.js has no call for it.
 */
import { execFile } from 'node:child_process';
import { statfs } from 'node:fs/promises';
import { promisify } from 'node:util';

/** The numbers of file systems in statfs(2). */
export const [BTRFS, ZFS] = [0x9123_683e, 0x2fc1_2fc1];
const PROGRAM_OPTIONS = { timeout: 10_000 };
const run = promisify(execFile);

/**
 * Sets the attribute on an empty file, or on a folder for its new files. False if overwriting may still leave the old space taken:
 * a file with content keeps its attribute, and the system may lack the programs.
 */
export async function overwriteInPlace(path: string): Promise<boolean> {
  if ((await statfs(path)).type !== BTRFS) return true;
  try {
    await run('chattr', ['+C', '--', path], PROGRAM_OPTIONS).catch(() => null);
    return /^\S*C/.test((await run('lsattr', ['-d', '--', path], PROGRAM_OPTIONS)).stdout);
  } catch {
    return false;
  }
}
