/** A disk that tells its ballast of every lack of space, and takes the free space from there. The errors still reach the callers. */
import type { Ballast } from './ballast.ts';
import type { Disk, DiskFile, NamedPageFile } from './disk.ts';
import { isNoSpace } from './errno.ts';

type Rethrow = (error: unknown) => never;

export function withBallast(disk: Disk, ballast: Ballast): Disk {
  const rethrow: Rethrow = (error) => {
    if (isNoSpace(error)) ballast.onRefused();
    throw error;
  };
  return {
    list: (folder) => disk.list(folder),
    exists: (path) => disk.exists(path),
    open: (path, options) => disk.open(path, options).then((file) => watchedFile(file, rethrow), rethrow),
    openPages: (path) => disk.openPages(path).then((file) => watchedPages(file, rethrow), rethrow),
    scratchPages: () => disk.scratchPages(),
    willOverwrite: async (folder) => disk.willOverwrite?.(folder),
    makeFolder: (path) => disk.makeFolder(path).catch(rethrow),
    rename: (from, to) => disk.rename(from, to).catch(rethrow),
    remove: (path) => disk.remove(path).catch(rethrow),
    syncFolder: (path) => disk.syncFolder(path).catch(rethrow),
    space: () => ballast.space(),
  };
}

function watchedFile(file: DiskFile, rethrow: Rethrow): DiskFile {
  return {
    size: () => file.size(),
    read: (offset, length) => file.read(offset, length),
    write: (offset, chunks) => file.write(offset, chunks).catch(rethrow),
    writeDurably: (offset, chunks) => file.writeDurably(offset, chunks).catch(rethrow),
    datasync: () => file.datasync().catch(rethrow),
    close: () => file.close(),
  };
}

function watchedPages(file: NamedPageFile, rethrow: Rethrow): NamedPageFile {
  return {
    bytes: file.bytes,
    keepsOverwritten: file.keepsOverwritten === true,
    read: (first, target) => file.read(first, target),
    readInParallel: (runs, use) => file.readInParallel?.(runs, use) ?? runs,
    readLater: (first, count, use) => file.readLater(first, count, use),
    write: (first, pages) => {
      try {
        file.write(first, pages);
      } catch (error) {
        rethrow(error);
      }
    },
    writeLater: (first, pages) => file.writeLater(first, pages).catch(rethrow),
    sync: () => file.sync().catch(rethrow),
    truncate: (count) => file.truncate(count),
    occupiedBytes: () => file.occupiedBytes(),
    close: () => file.close(),
  };
}
