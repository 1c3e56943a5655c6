/** Where an archive keeps its objects. Names are paths with `/`. An object appears completely or not at all. */
import { opendir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isTemporary, TEMPORARY_SUFFIX, writeDurably } from '../../replication/log/durable-file.ts';
import { errnoOf } from '../../replication/log/errno.ts';
import { openNodeDisk } from '../../replication/log/node-disk.ts';

export const PAGE_NAMES = 1000;

export interface Page {
  readonly names: readonly string[];
  /** More pages follow, and their names sort after these. */
  readonly isContinued: boolean;
}

export interface ObjectStore {
  /** For messages. */
  readonly location: string;
  /** Identifies the key that encrypts new objects; undefined without encryption. */
  keyId?(): string | undefined;
  /** The same for all keys that decrypt. */
  keyIds?(): readonly string[];
  /** The store keeps no view of the bytes. @param isCompressible if false, the bytes are not compressed */
  put(name: string, bytes: Buffer, isCompressible?: boolean): Promise<void>;
  /** Null if the object doesn't exist. The caller may free the result. */
  get(name: string): Promise<Buffer | null>;
  /** All names in a folder such as `a/b/`, in no order; with `after`, those that sort after it. A store may return others, too. */
  list(folder?: string, after?: string): Promise<readonly string[]>;
  /** The same in little memory, and for any start of a name. Use `pagesOf`. */
  pages?(prefix: string, after?: string): AsyncIterable<Page>;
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

/** A bucket can't be reached, or is busy. */
export class StorageUnavailableError extends Error {
  override readonly name = 'StorageUnavailableError';
  readonly code = 'STORAGE_UNAVAILABLE';
}

/** A bucket has rejected a call, as for a missing permission or a retention policy. */
export class StorageRefusedError extends Error {
  override readonly name = 'StorageRefusedError';
  readonly code = 'STORAGE_REFUSED';
}

/** For a removal that can wait until a retention policy allows it. Returns false if it has to. */
export async function unlessRefused(removal: Promise<unknown>): Promise<boolean> {
  try {
    await removal;
    return true;
  } catch (error) {
    if (error instanceof StorageRefusedError) return false;
    throw error;
  }
}

/** Returns false if the name is taken by other content, and the bucket refuses to overwrite that. */
export async function putUnlessTaken(
  store: ObjectStore,
  name: string,
  bytes: Buffer,
  isCompressible?: boolean,
): Promise<boolean> {
  try {
    await store.put(name, bytes, isCompressible);
    return true;
  } catch (error) {
    if (error instanceof StorageRefusedError && (await namesIn(pagesOf(store, name))).includes(name)) return false;
    throw error;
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

const folderOfPrefix = (prefix: string): string => prefix.slice(0, prefix.lastIndexOf('/') + 1);

/** Only names with this prefix. Some servers ignore `after`. */
export async function* pagesOf(store: ObjectStore, prefix: string, after?: string): AsyncGenerator<Page, void, undefined> {
  const pages = store.pages?.(prefix, after) ?? [{ names: await store.list(folderOfPrefix(prefix), after), isContinued: false }];
  for await (const page of pages) yield { ...page, names: page.names.filter((name) => name.startsWith(prefix)) };
}

export async function namesIn(pages: AsyncIterable<Page>): Promise<readonly string[]> {
  const all: (readonly string[])[] = [];
  for await (const { names } of pages) all.push(names);
  return all.flat();
}

/** Files come in no order. @param below a folder in `root`, such as `a/b/` */
async function* filePages(root: string, below: string): AsyncGenerator<Page, void, undefined> {
  const names: string[] = [];
  for await (const entry of (await opendir(join(root, below), { bufferSize: PAGE_NAMES }).catch(nullIfMissing)) ?? []) {
    if (entry.isDirectory()) yield* filePages(root, `${below}${entry.name}/`);
    else if (entry.isFile() && !isTemporary(entry.name)) names.push(below + entry.name);
    if (names.length === PAGE_NAMES) yield { names: names.splice(0), isContinued: false };
  }
  yield { names, isContinued: false };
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
    list: (below = '') => namesIn(filePages(folder, below)),
    pages: (prefix) => filePages(folder, folderOfPrefix(prefix)),
    remove: (name) => rm(join(folder, name), { force: true }),
  };
}

/** The objects in a folder such as `a/b/`, by the rest of their names. */
export function substore(store: ObjectStore, folder: string): ObjectStore {
  return {
    location: `${store.location}/${folder.slice(0, -1)}`,
    keyId: () => store.keyId?.(),
    keyIds: () => store.keyIds?.() ?? [],
    put: (name, bytes, isCompressible) => store.put(folder + name, bytes, isCompressible),
    get: (name) => store.get(folder + name),
    list: async (below = '', after) =>
      (await store.list(folder + below, after && folder + after))
        .filter((name) => name.startsWith(folder + below))
        .map((name) => name.slice(folder.length)),
    async *pages(prefix, after) {
      for await (const page of pagesOf(store, folder + prefix, after && folder + after))
        yield { ...page, names: page.names.map((name) => name.slice(folder.length)) };
    },
    remove: (name) => store.remove(folder + name),
  };
}

function nullIfMissing(error: unknown): null {
  if (errnoOf(error) === 'ENOENT') return null;
  throw error;
}
