/**
 * Frees the space of a large deleted file in parts. The kernel would free all of it when the last descriptor is closed, and syncs
 * of the log would wait until the device has discarded hundreds of megabytes.
 */
import type { FileHandle } from 'node:fs/promises';

/** Larger files are shortened by this much at a time. */
export const FREED_BYTES_MAX = 8 * 1024 * 1024;

export interface OpenFile {
  readonly handle: FileHandle;
  /** Device and inode, which stay the same if the file is renamed or deleted. */
  readonly id: string;
}

/** Knows which files are open, because a deleted file must stay complete for as long as it is being read. */
export class OpenFiles {
  readonly #files = new Set<OpenFile>();
  /** The ids of open files whose deletion is durable. */
  readonly #deleted = new Set<string>();
  /** Number of files that may be open already, but whose id isn't known yet. */
  #opening = 0;

  async open(openHandle: () => Promise<FileHandle>): Promise<OpenFile> {
    this.#opening += 1;
    let handle: FileHandle | null = null;
    try {
      handle = await openHandle();
      const { dev, ino } = await handle.stat({ bigint: true });
      const file = { handle, id: `${dev} ${ino}` };
      this.#files.add(file);
      return file;
    } catch (error) {
      await handle?.close();
      throw error;
    } finally {
      this.#opening -= 1;
    }
  }

  /** Call this only once the deletion is durable. Otherwise, a crash could bring back a part of the file. */
  markDeleted({ id }: OpenFile): void {
    this.#deleted.add(id);
  }

  async close(file: OpenFile): Promise<void> {
    const isLast = this.#files.delete(file) && ![...this.#files].some(({ id }) => id === file.id);
    // If the file can't be shortened, closing it frees the space all the same.
    if (isLast && this.#deleted.delete(file.id) && this.#opening === 0) await shorten(file.handle).catch(() => undefined);
    await file.handle.close();
  }
}

async function shorten(handle: FileHandle): Promise<void> {
  const { nlink, size } = await handle.stat();
  // Someone keeps the file under another name.
  if (nlink > 0) return;
  for (let left = size - FREED_BYTES_MAX; left > 0; left -= FREED_BYTES_MAX) await handle.truncate(left);
}
