/** The unit in which a file system counts its space. It is `frsize`. `bsize` is the best size for a transfer, and 256 times larger on virtiofs. */
import { execFile } from 'node:child_process';

/** Up to this `bsize`, file systems use it as their unit, too. */
const PLAIN_BLOCK_BYTES_MAX = 4096;
const STAT_TIMEOUT_MS = 5000;

/** Older releases of Node.js have no `frsize`. Then the program `stat` tells it, as in GNU coreutils and BusyBox. Without that, `bsize` counts. */
export async function blockBytesOf(path: string, stats: { readonly bsize: number; readonly frsize?: number }): Promise<number> {
  if (stats.frsize) return stats.frsize;
  if (stats.bsize <= PLAIN_BLOCK_BYTES_MAX) return stats.bsize;
  return new Promise((resolve) =>
    execFile('stat', ['-f', '-c', '%S', '--', path], { timeout: STAT_TIMEOUT_MS }, (error, text) =>
      resolve((error === null && Number(text)) || stats.bsize),
    ),
  );
}
