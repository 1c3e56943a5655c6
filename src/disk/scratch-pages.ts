/**
 * Pages for a state that no member runs, as in a verification, a restore or a recovery. What doesn't fit into their cache goes into a file
 * without a name, so nothing is left of it when the process ends.
 */
import { randomUUID } from 'node:crypto';
import { constants, openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Bitmap } from '../pages/bitmap.ts';
import { PAGE_BYTES } from '../pages/layout.ts';
import type { PageFile } from '../pages/page-file.ts';
import { PageStore } from '../pages/page-store.ts';
import { Pages } from '../pages/pages.ts';
import type { OpenPageFile } from './disk.ts';
import { diskErrorOf, errnoOf } from './errno.ts';
import { NodePageFile } from './node-page-file.ts';
import { MemoryPageFile } from './memory-page-file.ts';

const MIB = 1024 * 1024;
/** A process may hold two or three states at once. The kernel caches more of the file if it has memory to spare. */
const CACHE_SHARE_OF_MEMORY = 1 / 8;
const CACHE_BYTES_MAX = 32 * MIB;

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
  readonly #folder: string;
  #file: OpenPageFile | null = null;

  constructor(folder: string) {
    this.#folder = folder;
  }

  #open(): OpenPageFile {
    if (this.#file) return this.#file;
    const path = join(this.#folder, `quorate-scratch-${randomUUID()}`);
    try {
      this.#file = new NodePageFile(openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL, 0o600), path);
      unlinkSync(path);
    } catch (error) {
      if (!['EROFS', 'EACCES', 'ENOENT'].includes(errnoOf(error) ?? '')) throw diskErrorOf(`create ${path}`, error);
      this.#file = new MemoryPageFile();
    }
    return this.#file;
  }

  read(first: number, target: Buffer): void {
    this.#open().read(first, target);
  }

  write(first: number, pages: readonly Buffer[]): void {
    this.#open().write(first, pages);
  }

  async readLater(first: number, count: number, use: (pages: Buffer) => void): Promise<void> {
    await this.#open().readLater(first, count, use);
  }

  async writeLater(first: number, pages: readonly Buffer[]): Promise<void> {
    await this.#open().writeLater(first, pages);
  }

  async sync(): Promise<void> {}

  truncate(count: number): void {
    this.#file?.truncate(count);
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = null;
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
