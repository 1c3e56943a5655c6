/** The file of pages on a real disk. Where the file system allows it, pages bypass the kernel's cache, so that none is in memory twice. */
import {
  close,
  closeSync,
  constants,
  fdatasync,
  fstatSync,
  ftruncateSync,
  openSync,
  read,
  readSync,
  write,
  writeSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { THREAD_SHARES } from '../../base/thread-shares.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { DiskError } from './disk.ts';
import type { NamedPageFile } from './disk.ts';
import { diskErrorOf, errnoOf } from './errno.ts';
import { readInParallel } from './parallel-reads.ts';
import type { ReadRun } from '../../storage/pages/read-runs.ts';
import { allocateAligned } from './aligned-buffers.ts';

/** Further reads wait here, because the log shares the threads for the disk and must not queue behind them. */
const READS_AT_ONCE = THREAD_SHARES.pageReads;

const STAT_BLOCK_BYTES = 512;
/** One for the blocking calls, and the others for those in the background. */
const BUFFERS = 1 + READS_AT_ONCE + 15;

/** All files of the process share them. */
let aligned: { readonly blocking: Buffer; readonly free: Buffer[] } | null = null;

function alignedBuffers(): NonNullable<typeof aligned> {
  if (aligned) return aligned;
  const [blocking, ...free] = allocateAligned(BUFFERS);
  return (aligned = { blocking: blocking as Buffer, free });
}

const reads = new Semaphore(READS_AT_ONCE);
const [readLater, writeLater, syncLater] = [promisify(read), promisify(write), promisify(fdatasync)];
/** Closing a file without a name frees its space, which can take a second for each GiB. */
const closeLater = promisify(close);

/** @param name for errors. @throws DiskError */
export function openPageFile(path: string, name: string, flags: number): NodePageFile {
  try {
    const direct = openDirect(path, flags);
    return new NodePageFile(direct ?? openSync(path, flags, 0o600), name);
  } catch (error) {
    throw diskErrorOf(`open ${name}`, error);
  }
}

/** Null if the system or the file system has no direct I/O. */
function openDirect(path: string, flags: number): number | null {
  const { O_DIRECT } = constants as { readonly O_DIRECT?: number };
  if (O_DIRECT === undefined) return null;
  let descriptor: number | null = null;
  try {
    descriptor = openSync(path, flags | O_DIRECT, 0o600);
    readSync(descriptor, alignedBuffers().blocking, 0, PAGE_BYTES, 0);
    return descriptor;
  } catch (error) {
    if (descriptor !== null) closeSync(descriptor);
    if (errnoOf(error) === 'EINVAL') return null;
    throw error;
  }
}

/** A state that no member runs is a plain value to its users, so its files are closed once it is garbage. */
const forgotten = new FinalizationRegistry<number>((descriptor) => close(descriptor, () => undefined));

export class NodePageFile implements NamedPageFile {
  readonly bytes: number;
  keepsOverwritten = false;
  readonly #descriptor: number;
  readonly #name: string;

  constructor(descriptor: number, name: string) {
    this.#descriptor = descriptor;
    this.#name = name;
    this.bytes = fstatSync(descriptor).size;
    forgotten.register(this, descriptor, this);
  }

  read(first: number, target: Buffer): void {
    const { blocking } = alignedBuffers();
    const count = this.#call('read', () => readSync(this.#descriptor, blocking, 0, target.length, first * PAGE_BYTES));
    target.fill(0, blocking.copy(target, 0, 0, count));
  }

  readInParallel(runs: readonly ReadRun[], use: (run: ReadRun, bytes: Buffer) => void): readonly ReadRun[] {
    return readInParallel(this.#descriptor, runs, use);
  }

  write(first: number, pages: readonly Buffer[]): void {
    const bytes = gather(pages, alignedBuffers().blocking);
    this.#checkWritten(
      bytes,
      this.#call('write', () => writeSync(this.#descriptor, bytes, 0, bytes.length, first * PAGE_BYTES)),
    );
  }

  async readLater(first: number, count: number, use: (pages: Buffer) => void): Promise<void> {
    await reads.run(() =>
      this.#withBuffer('read', async (buffer) => {
        const { bytesRead } = await readLater(this.#descriptor, buffer, 0, count * PAGE_BYTES, first * PAGE_BYTES);
        use(buffer.subarray(0, count * PAGE_BYTES).fill(0, bytesRead));
      }),
    );
  }

  writeLater(first: number, pages: readonly Buffer[]): Promise<void> {
    return this.#withBuffer('write', async (buffer) => {
      const bytes = gather(pages, buffer);
      this.#checkWritten(bytes, (await writeLater(this.#descriptor, bytes, 0, bytes.length, first * PAGE_BYTES)).bytesWritten);
    });
  }

  async sync(): Promise<void> {
    await syncLater(this.#descriptor).catch((error: unknown) => Promise.reject(diskErrorOf(`sync ${this.#name}`, error)));
  }

  truncate(count: number): void {
    this.#call('truncate', () => ftruncateSync(this.#descriptor, count * PAGE_BYTES));
  }

  occupiedBytes(): number {
    const { size, blocks } = this.#call('measure', () => fstatSync(this.#descriptor));
    return Math.min(size, blocks * STAT_BLOCK_BYTES);
  }

  async close(): Promise<void> {
    forgotten.unregister(this);
    await closeLater(this.#descriptor).catch((error: unknown) => Promise.reject(diskErrorOf(`close ${this.#name}`, error)));
  }

  /** `act` begins at once. */
  async #withBuffer(what: string, act: (buffer: Buffer) => Promise<void>): Promise<void> {
    const { free } = alignedBuffers();
    const buffer = free.pop();
    if (!buffer) throw new DiskError('EAGAIN', `${what} ${this.#name}: too many calls are in progress`);
    try {
      await act(buffer);
    } catch (error) {
      throw diskErrorOf(`${what} ${this.#name}`, error);
    } finally {
      free.push(buffer);
    }
  }

  /** The kernel only writes a part of a file's pages if the rest has no space. */
  #checkWritten(bytes: Buffer, count: number): void {
    if (count < bytes.length) throw new DiskError('ENOSPC', `write ${this.#name}: no space left on device`);
  }

  #call<Value>(what: string, call: () => Value): Value {
    try {
      return call();
    } catch (error) {
      throw diskErrorOf(`${what} ${this.#name}`, error);
    }
  }
}

function gather(pages: readonly Buffer[], buffer: Buffer): Buffer {
  for (const [at, page] of pages.entries()) buffer.set(page, at * PAGE_BYTES);
  return buffer.subarray(0, pages.length * PAGE_BYTES);
}
