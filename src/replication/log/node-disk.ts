/**
 * The disk of a real machine, using node:fs. All calls run in libuv's thread pool: in measurements, a sync took slightly longer
 * there than as a blocking call, but it doesn't block the event loop. System errors are converted to DiskErrors with the errno
 * name.
 */
import { access, constants, writev } from 'node:fs';
import { lstat, mkdir, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { DiskError } from './disk.ts';
import type { Disk, DiskFile, NamedPageFile, OpenPageFile, Space } from './disk.ts';
import { diskErrorOf, errnoOf } from './errno.ts';
import { BTRFS, overwriteInPlace, ZFS } from './in-place.ts';
import { OpenFiles } from './open-files.ts';
import type { OpenFile } from './open-files.ts';
import { blockBytesOf } from './block-size.ts';
import { tmpdir } from 'node:os';
import { openPageFile } from './node-page-file.ts';
import type { NodePageFile } from './node-page-file.ts';
import { ScratchFile } from './scratch-pages.ts';

/** writev accepts at most IOV_MAX buffers (1024 on Linux). */
const BUFFERS_PER_WRITE_MAX = 1024;

/** The space of a larger file is freed in parts. A segment of the default size is small enough. */
export const REMOVED_AT_ONCE_BYTES_MAX = 32 * 1024 * 1024;

/** Shared by the whole process, because several disks may refer to one folder. */
const openFiles = new OpenFiles();

const OPEN_EXISTING = constants.O_RDWR;
const OPEN_READ_ONLY = constants.O_RDONLY;
const OPEN_NEW = constants.O_RDWR | constants.O_CREAT | constants.O_EXCL;

/** Creates the folder and its parents if necessary. */
export function openNodeDisk(folder: string): Disk {
  return new NodeDisk(folder);
}

/** For reading a folder that another process may be using, or a volume that is mounted read-only. All changes fail with EROFS. */
export function openReadOnlyDisk(folder: string): Disk {
  return new ReadOnlyDisk(folder);
}

class NodeDisk implements Disk {
  readonly #root: string;
  #blockBytes: Promise<number> | null = null;

  constructor(root: string) {
    this.#root = root;
  }

  #at(path: string): string {
    return path === '' ? this.#root : join(this.#root, path);
  }

  async list(folder: string): Promise<string[]> {
    return diskCall(`list ${folder}`, async () => (await defaultIfMissing([], () => readdir(this.#at(folder)))).sort());
  }

  async exists(path: string): Promise<boolean> {
    // Without promises, a missing file costs no stack trace.
    return new Promise((resolve, reject) => {
      access(this.#at(path), (error) => {
        if (error && error.code !== 'ENOENT') reject(diskErrorOf(`stat ${path}`, error));
        else resolve(!error);
      });
    });
  }

  async open(path: string, options: { readonly create?: boolean } = {}): Promise<DiskFile> {
    return this.openWith(path, options.create === true ? OPEN_NEW : OPEN_EXISTING);
  }

  async openPages(path: string): Promise<NamedPageFile> {
    const file = this.openPagesWith(path, constants.O_RDWR | constants.O_CREAT);
    file.keepsOverwritten = !(await diskCall(`open ${path}`, () => overwriteInPlace(this.#at(path))));
    return file;
  }

  protected openPagesWith(path: string, flags: number): NodePageFile {
    return openPageFile(this.#at(path), path, flags);
  }

  async willOverwrite(folder: string): Promise<void> {
    await diskCall(`open folder ${folder}`, () => overwriteInPlace(this.#at(folder)));
  }

  scratchPages(): OpenPageFile {
    return new ScratchFile(this.#root);
  }

  protected async openWith(path: string, flags: number): Promise<DiskFile> {
    return diskCall(`open ${path}`, async () => new NodeDiskFile(path, await this.#open(path, flags)));
  }

  #open(path: string, flags: number): Promise<OpenFile> {
    return openFiles.open(() => open(this.#at(path), flags, 0o600));
  }

  async makeFolder(path: string): Promise<void> {
    await diskCall(`create folder ${path}`, () => mkdir(this.#at(path), { recursive: true, mode: 0o700 }));
  }

  async rename(from: string, to: string): Promise<void> {
    await diskCall(`rename ${from} to ${to}`, () => rename(this.#at(from), this.#at(to)));
  }

  async remove(path: string): Promise<void> {
    await diskCall(`remove ${path}`, async () => {
      // If this fails, the file is removed at once.
      const large = await this.#openIfLarge(path).catch(() => null);
      try {
        await rm(this.#at(path), { recursive: true, force: true });
        if (!large) return;
        await this.syncFolder(dirname(path));
        openFiles.markDeleted(large);
      } finally {
        if (large) await openFiles.close(large);
      }
    });
  }

  async #openIfLarge(path: string): Promise<OpenFile | null> {
    const found = await lstat(this.#at(path));
    return found.isFile() && found.size > REMOVED_AT_ONCE_BYTES_MAX ? this.#open(path, OPEN_EXISTING) : null;
  }

  async syncFolder(path: string): Promise<void> {
    await diskCall(`sync folder ${path}`, async () => {
      const handle = await open(this.#at(path), constants.O_RDONLY | constants.O_DIRECTORY);
      try {
        await handle.sync();
      } finally {
        await handle.close();
      }
    });
  }

  async space(): Promise<Space> {
    return diskCall('get free space', async () => {
      // bavail, not bfree: we can't use the blocks reserved for root.
      const stats = await statfs(this.#root);
      const blockBytes = await (this.#blockBytes ??= blockBytesOf(this.#root, stats));
      const copiesOnWrite = stats.type === BTRFS || stats.type === ZFS;
      return { freeBytes: stats.bavail * blockBytes, totalBytes: stats.blocks * blockBytes, copiesOnWrite };
    });
  }
}

class ReadOnlyDisk extends NodeDisk {
  override async open(path: string, options: { readonly create?: boolean } = {}): Promise<DiskFile> {
    // The kernel rejects writes to a file that was opened read-only.
    return options.create === true ? refuseChange(`create ${path}`) : this.openWith(path, OPEN_READ_ONLY);
  }

  override async openPages(path: string): Promise<NamedPageFile> {
    return this.openPagesWith(path, OPEN_READ_ONLY);
  }

  override scratchPages(): OpenPageFile {
    return new ScratchFile(tmpdir());
  }

  override async willOverwrite(folder: string): Promise<void> {
    refuseChange(`change folder ${folder}`);
  }

  override async makeFolder(path: string): Promise<void> {
    refuseChange(`create folder ${path}`);
  }

  override async rename(from: string, to: string): Promise<void> {
    refuseChange(`rename ${from} to ${to}`);
  }

  override async remove(path: string): Promise<void> {
    refuseChange(`remove ${path}`);
  }

  override async syncFolder(path: string): Promise<void> {
    refuseChange(`sync folder ${path}`);
  }
}

function refuseChange(what: string): never {
  throw new DiskError('EROFS', `${what}: the folder is open for reading only`);
}

class NodeDiskFile implements DiskFile {
  readonly #path: string;
  readonly #file: OpenFile;
  readonly #handle: FileHandle;
  /** The same file, opened so that each write is durable; null if this is not possible. */
  #durable: Promise<FileHandle | null> | null = null;
  /** The same, once it is open. */
  #openDurable: FileHandle | null = null;
  /** The last write. Unlike the handle's own methods, it doesn't keep the handle from being closed. */
  #writing: Promise<void> | null = null;
  #isClosing = false;

  constructor(path: string, file: OpenFile) {
    this.#path = path;
    this.#file = file;
    this.#handle = file.handle;
  }

  async size(): Promise<number> {
    return diskCall(`get the size of ${this.#path}`, async () => (await this.#handle.stat()).size);
  }

  async read(offset: number, length: number): Promise<Buffer> {
    return diskCall(`read ${this.#path}`, async () => {
      const buffer = Buffer.allocUnsafe(length);
      let filled = 0;
      while (filled < length) {
        const { bytesRead } = await this.#handle.read(buffer, filled, length - filled, offset + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return buffer.subarray(0, filled);
    });
  }

  write(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    return this.#write(this.#handle, offset, chunks);
  }

  /** Each round waits for this, so the usual case needs only one promise, and one call in the thread pool. */
  writeDurably(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    const handle = this.#openDurable;
    if (!handle || chunks.length > BUFFERS_PER_WRITE_MAX) return this.#openAndWrite(offset, chunks);
    return (this.#writing = new Promise((resolve, reject) => {
      writev(handle.fd, chunks, offset, (error, bytesWritten) => {
        let bytes = 0;
        for (const { length } of chunks) bytes += length;
        if (error) reject(diskErrorOf(`write ${this.#path}`, error));
        else if (bytesWritten === bytes) resolve();
        else resolve(this.#write(handle, offset + bytesWritten, withoutFirst(chunks, bytesWritten)));
      });
    }));
  }

  async #openAndWrite(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    const durable = await (this.#durable ??= openSynced(this.#handle));
    await this.#write(durable ?? this.#handle, offset, chunks);
    if (!durable) await this.datasync();
    else if (!this.#isClosing) this.#openDurable = durable;
  }

  /** The kernel may write less than requested, so continue until everything is written. */
  async #write(handle: FileHandle, offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    try {
      let rest = chunks.filter((chunk) => chunk.length > 0);
      for (let at = offset; rest.length > 0;) {
        const { bytesWritten } = await handle.writev(rest.slice(0, BUFFERS_PER_WRITE_MAX), at);
        if (bytesWritten === 0) throw new DiskError('EIO', `write ${this.#path}: the kernel wrote 0 bytes`);
        at += bytesWritten;
        rest = withoutFirst(rest, bytesWritten);
      }
    } catch (error) {
      throw diskErrorOf(`write ${this.#path}`, error);
    }
  }

  async datasync(): Promise<void> {
    await diskCall(`sync ${this.#path}`, () => this.#handle.datasync());
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    this.#openDurable = null;
    await Promise.allSettled([this.#writing]);
    await diskCall(`close ${this.#path}`, async () => {
      await (await this.#durable)?.close();
      await openFiles.close(this.#file);
    });
  }
}

/** Opens the file by its descriptor, because it may have been renamed. Linux only. O_DSYNC syncs the same as fdatasync. */
async function openSynced({ fd }: FileHandle): Promise<FileHandle | null> {
  if (process.platform !== 'linux') return null;
  return open(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_DSYNC).catch(() => null);
}

function withoutFirst(chunks: readonly Uint8Array[], count: number): Uint8Array[] {
  const rest: Uint8Array[] = [];
  let skip = count;
  for (const chunk of chunks) {
    if (skip >= chunk.length) skip -= chunk.length;
    else {
      rest.push(chunk.subarray(skip));
      skip = 0;
    }
  }
  return rest;
}

async function defaultIfMissing<Value>(value: Value, call: () => Promise<Value>): Promise<Value> {
  try {
    return await call();
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return value;
    throw error;
  }
}

async function diskCall<Value>(what: string, call: () => Promise<Value>): Promise<Value> {
  try {
    return await call();
  } catch (error) {
    throw diskErrorOf(what, error);
  }
}
