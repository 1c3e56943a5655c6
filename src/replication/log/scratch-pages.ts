/**
 * Pages for a state that no member runs, as in a verification, a restore or a recovery. What doesn't fit into their cache goes into a file.
 * By default it has no name, so nothing is left of it when the process ends.
 */
import { randomUUID } from 'node:crypto';
import { constants, openSync, readdirSync, statSync, unlink, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Bitmap } from '../../storage/pages/bitmap.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { PageFile } from '../../storage/pages/page-file.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { DiskError } from './disk.ts';
import type { OpenPageFile } from './disk.ts';
import { diskErrorOf, errnoOf, isNoSpace } from './errno.ts';
import { NodePageFile } from './node-page-file.ts';
import { MemoryPageFile } from './memory-page-file.ts';

const MIB = 1024 * 1024;
/** A process may hold two or three states at once. The kernel caches more of the file if it has memory to spare. */
const CACHE_SHARE_OF_MEMORY = 1 / 16;
const CACHE_BYTES_MAX = 32 * MIB;

const FILE_PREFIX = 'quorate-scratch-';

/** The paths of the open files; null if they have no names. */
let shown: Set<string> | null = null;
/** The file may be closed already. Then removing its name frees its space, which takes too long for this thread. */
const forgotten = new FinalizationRegistry<string>((path) => unlink(path, () => shown?.delete(path)));

/**
 * From now on, files keep their names, because the kubelet measures an `emptyDir` by listing it. This also removes what a killed process
 * has left. A process that still runs loses nothing but the names.
 */
export function showScratchFiles(folder = tmpdir()): void {
  if (shown === null) process.once('exit', () => shown?.forEach(removeName));
  shown ??= new Set();
  const names = unlessUnusable(() => readdirSync(folder)) ?? [];
  for (const name of names) if (name.startsWith(FILE_PREFIX)) removeName(join(folder, name));
}

/** The size of the files that are shown. */
export function shownScratchBytes(): number {
  return [...(shown ?? [])].reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);
}

function removeName(path: string): void {
  shown?.delete(path);
  unlessUnusable(() => unlinkSync(path));
}

/** Null if the file or its folder is missing, or not ours to change. */
function unlessUnusable<Value>(call: () => Value): Value | null {
  try {
    return call();
  } catch (error) {
    if (['EROFS', 'EACCES', 'EPERM', 'ENOENT'].includes(errnoOf(error) ?? '')) return null;
    throw diskErrorOf('use the scratch space', error);
  }
}

export function scratchCacheBytes(): number {
  const limitBytes = process.constrainedMemory();
  return limitBytes > 0 ? Math.min(CACHE_BYTES_MAX, limitBytes * CACHE_SHARE_OF_MEMORY) : CACHE_BYTES_MAX;
}

/** In the folder for temporary files. They need not be closed. */
export function scratchPages(): Pages {
  return new Pages(new PageStore(new ScratchFile(tmpdir()), { bytesMax: scratchCacheBytes() }));
}

/** The file is only created by the first write. The kernel caches it, and it is never synced. Without a writable folder, it is in memory. */
export class ScratchFile implements OpenPageFile {
  readonly bytes = 0;
  readonly #path: string;
  #file: OpenPageFile | null = null;

  constructor(folder: string) {
    this.#path = join(folder, FILE_PREFIX + randomUUID());
  }

  #open(): OpenPageFile {
    if (this.#file) return this.#file;
    const path = this.#path;
    const descriptor = unlessUnusable(() => openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL, 0o600));
    if (descriptor === null) return (this.#file = new MemoryPageFile());
    if (shown?.add(path)) forgotten.register(this, path);
    else removeName(path);
    return (this.#file = new NodePageFile(descriptor, path));
  }

  read(first: number, target: Buffer): void {
    this.#open().read(first, target);
  }

  write(first: number, pages: readonly Buffer[]): void {
    try {
      this.#open().write(first, pages);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  async readLater(first: number, count: number, use: (pages: Buffer) => void): Promise<void> {
    await this.#open().readLater(first, count, use);
  }

  async writeLater(first: number, pages: readonly Buffer[]): Promise<void> {
    try {
      await this.#open().writeLater(first, pages);
    } catch (error) {
      throw this.#explained(error);
    }
  }

  /** Only the processes of an archiver and a link show their files. */
  #explained(cause: unknown): unknown {
    if (shown === null || !isNoSpace(cause)) return cause;
    const advice = 'raise scratch.size in spec.backup or spec.sites, or set it to use a volume';
    return new DiskError('ENOSPC', `the scratch space in ${dirname(this.#path)} is full (ENOSPC); ${advice}`, { cause });
  }

  async sync(): Promise<void> {}

  truncate(count: number): void {
    this.#file?.truncate(count);
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    if (shown?.has(this.#path) === true) removeName(this.#path);
    await file?.close();
  }
}

/** Reads a member's pages, and writes all changes to another file. */
export function overlay(source: PageFile, changes: PageFile): PageFile {
  const changed = new Bitmap();
  const read = (first: number, target: Buffer): void => {
    for (let at = 0; at * PAGE_BYTES < target.length; at += 1)
      (changed.has(first + at) ? changes : source).read(first + at, target.subarray(at * PAGE_BYTES, (at + 1) * PAGE_BYTES));
  };
  const write = (first: number, pages: readonly Buffer[]): void => {
    changes.write(first, pages);
    for (let at = 0; at < pages.length; at += 1) changed.add(first + at);
  };
  return {
    read,
    write,
    readLater: async (first, count, use) => {
      const pages = Buffer.allocUnsafe(count * PAGE_BYTES);
      read(first, pages);
      use(pages);
    },
    writeLater: async (first, pages) => write(first, pages),
    sync: async () => undefined,
    truncate: () => undefined,
  };
}
