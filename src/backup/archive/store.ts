/** Where an archive keeps its objects. Names are paths with `/`. An object appears completely or not at all. */
import { readdir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { isTemporary, TEMPORARY_SUFFIX, writeDurably } from '../../disk/durable-file.ts';
import { errnoOf } from '../../disk/errno.ts';
import { openNodeDisk } from '../../disk/node-disk.ts';

export interface ObjectStore {
  /** For messages. */
  readonly location: string;
  /** Identifies the key that encrypts new objects; undefined without encryption. */
  keyId?(): string | undefined;
  /** The store keeps no view of the bytes. @param isCompressible if false, the bytes are not compressed */
  put(name: string, bytes: Buffer, isCompressible?: boolean): Promise<void>;
  /** Null if the object doesn't exist. The caller may free the result. */
  get(name: string): Promise<Buffer | null>;
  /** All names in a folder such as `a/b/`, in no order; with `after`, those that sort after it. A store may return others, too. */
  list(folder?: string, after?: string): Promise<readonly string[]>;
  /** Succeeds if the object doesn't exist. */
  remove(name: string): Promise<void>;
}

/** An object is missing or has the wrong content. Unlike after other errors, a retry cannot help. */
export class ArchiveDamagedError extends Error {
  override readonly name = 'ArchiveDamagedError';
  readonly code = 'ARCHIVE_DAMAGED';

  constructor(object: string, reason: string, options?: ErrorOptions) {
    super(`${object} in the archive is damaged: ${reason}`, options);
  }
}

export class KeyMissingError extends Error {
  override readonly name = 'KeyMissingError';
  readonly code = 'ARCHIVE_KEY_MISSING';

  constructor(object: string, keyId: string) {
    super(
      `${object} is encrypted with a key that is missing (ID ${keyId}); add it to the Secret in storage.encryptionSecret, or to the folder in --keys`,
    );
  }
}

export function folderStore(folder: string): ObjectStore {
  const disk = openNodeDisk(folder);
  return {
    location: folder,
    async put(name, bytes) {
      await disk.makeFolder(dirname(name));
      try {
        await writeDurably(disk, dirname(name), basename(name), bytes);
      } catch (error) {
        // On a full volume, each attempt would leave another file.
        await rm(join(folder, name + TEMPORARY_SUFFIX), { force: true });
        throw error;
      }
    },
    get: (name) => readFile(join(folder, name)).catch(nullIfMissing),
    async list(below = '') {
      const entries = await readdir(join(folder, below), { recursive: true, withFileTypes: true }).catch(nullIfMissing);
      const files = (entries ?? []).filter((entry) => entry.isFile() && !isTemporary(entry.name));
      return files.map(({ parentPath, name }) => relative(folder, join(parentPath, name)));
    },
    remove: (name) => rm(join(folder, name), { force: true }),
  };
}

/** The objects in a folder such as `a/b/`, by the rest of their names. */
export function substore(store: ObjectStore, folder: string): ObjectStore {
  return {
    location: `${store.location}/${folder.slice(0, -1)}`,
    keyId: () => store.keyId?.(),
    put: (name, bytes, isCompressible) => store.put(folder + name, bytes, isCompressible),
    get: (name) => store.get(folder + name),
    list: async (below = '', after) =>
      (await store.list(folder + below, after && folder + after))
        .filter((name) => name.startsWith(folder + below))
        .map((name) => name.slice(folder.length)),
    remove: (name) => store.remove(folder + name),
  };
}

function nullIfMissing(error: unknown): null {
  if (errnoOf(error) === 'ENOENT') return null;
  throw error;
}
