/**
 * The snapshots in a folder. A file gets its final name only once it is complete and durable. Everything is verified when it is
 * read, each chunk and the whole file. Damaged files are reported and skipped, but never deleted because of the damage.
 * Long-running work is split up, so that the event loop can run in between.
 */
import { assert } from '../../base/assert.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import { DiskError } from './disk.ts';
import type { Disk, DiskFile } from './disk.ts';
import { pathIn, publish, removeTemporaries, TEMPORARY_SUFFIX } from './durable-file.ts';
import {
  CHUNK_PREFIX_BYTES,
  ChecksummedReader,
  encodeSnapshot,
  readChunks,
  readHeader,
  UnknownSnapshotFormatError,
} from './snapshot-codec.ts';
import type { Throttle } from './scrub.ts';
import type { SnapshotHeader } from './types.ts';
import { whileNeeded } from './scrub.ts';

const SUFFIX = '.snapshot';
/** A spare has the same content as the file without this in its name, and sorts just before it. */
const SPARE_MARK = '.again';
/** Small chunks are combined into writes of this size. */
const WRITE_BYTES = 256 * 1024;
/** Long files are synced in parts of this size. Otherwise, a sync of the log would have to wait for the whole file. */
const SYNC_BYTES = 1024 * 1024;

export interface StoredSnapshot {
  readonly header: SnapshotHeader;
  /** Size of the whole file, as it is sent to a peer. */
  readonly fileBytes: number;
  /** Name in the folder. */
  readonly file: string;
}

export class SnapshotDamagedError extends Error {
  override readonly name = 'SnapshotDamagedError';
  readonly code = 'SNAPSHOT_DAMAGED';
}

export interface SnapshotFilesOptions {
  readonly disk: Disk;
  readonly folder: string;
  /** For another kind of file with the same framing. */
  readonly suffix?: string;
  /** Called once for each damaged file that was skipped. */
  readonly damaged?: (file: string, message: string) => void;
}

/** Deletes temporary files left over from a crash. The folder must exist, as it does after `openDataFolder`. */
export async function openSnapshotFiles(options: SnapshotFilesOptions): Promise<SnapshotFiles> {
  const { disk, folder } = options;
  // If the process was killed between renaming a file and syncing the folder, the name may exist in memory only. It must be
  // durable before the log is compacted up to this snapshot.
  await disk.syncFolder(folder);
  await removeTemporaries(disk, folder);
  return new SnapshotFiles(options);
}

export class SnapshotFiles {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #suffix: string;
  readonly #damaged: (file: string, message: string) => void;
  /** The newest file that was valid. The log depends on it, so it counts as damage if it is gone. */
  #needed: string | null = null;
  /** That file, if a scrub has found it damaged. It isn't read again, because that may fail each time. */
  #lost: { readonly name: string; readonly message: string } | null = null;
  /** Snapshots that this process has verified, by name. `retainNewest` and `newest` remove those that no longer exist. */
  readonly #verified = new Map<string, StoredSnapshot>();
  readonly #reported = new Set<string>();
  #temporaries = 0;

  /** Use `openSnapshotFiles`. */
  constructor(options: SnapshotFilesOptions) {
    this.#disk = options.disk;
    this.#folder = options.folder;
    this.#suffix = options.suffix ?? SUFFIX;
    this.#damaged = options.damaged ?? ((): void => undefined);
  }

  /**
   * Empty chunks are omitted. A chunk may be overwritten once the next one is requested.
   * @throws DiskError
   */
  async write(header: SnapshotHeader, chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredSnapshot> {
    return this.#write(header, (file) => writeAll(file, header, chunks));
  }

  /** Like `write`, and then again as a spare, which `newest` returns if the first file is damaged. The spare may fail unnoticed. */
  async writeTwice(header: SnapshotHeader, chunks: Iterable<Uint8Array>): Promise<StoredSnapshot> {
    await this.#disk.remove(pathIn(this.#folder, this.#nameOf(header, SPARE_MARK)));
    const stored = await this.write(header, chunks);
    try {
      await this.#write(header, (file) => writeAll(file, header, this.chunks(stored)), SPARE_MARK);
    } catch (error) {
      if (!(error instanceof DiskError || error instanceof SnapshotDamagedError)) throw error;
    }
    return stored;
  }

  /** @param fill returns the size of the file */
  async #write(header: SnapshotHeader, fill: (file: DiskFile) => Promise<number>, mark = ''): Promise<StoredSnapshot> {
    const temporaryName = this.#temporaryName();
    const file = await this.#create(temporaryName);
    try {
      const fileBytes = await fill(file);
      await file.datasync();
      return await this.#publish(temporaryName, header, fileBytes, mark);
    } catch (error) {
      await this.#disk.remove(pathIn(this.#folder, temporaryName));
      throw error;
    } finally {
      await file.close();
    }
  }

  /** Returns the newest valid snapshot. Each process verifies a file completely, but only once. @throws DiskError */
  async newest(): Promise<StoredSnapshot | null> {
    return this.#newestOf(await this.#names());
  }

  /** The newest header that is valid. The rest of its file isn't read. @throws DiskError */
  async newestHeader(): Promise<SnapshotHeader | null> {
    for (const name of (await this.#names()).reverse()) {
      const file = await this.#disk.open(pathIn(this.#folder, name));
      try {
        return await readHeader(await openChecksummedReader(file));
      } catch (error) {
        if (!(error instanceof MalformedBytesError || error instanceof UnknownSnapshotFormatError)) throw error;
      } finally {
        await file.close();
      }
    }
    return null;
  }

  /** Damaged ones count, too. @throws DiskError */
  async hasAny(): Promise<boolean> {
    return (await this.#names()).length > 0;
  }

  /** Whether a damaged file is newer than this one. @throws DiskError */
  async hasLater({ header }: StoredSnapshot): Promise<boolean> {
    return (await this.#names()).some((name) => Number.parseInt(name, 10) > header.base.index);
  }

  /** Sorted by index, then by term, because the numbers in the names are padded. */
  async #names(): Promise<string[]> {
    return (await this.#disk.list(this.#folder)).filter((name) => name.endsWith(this.#suffix));
  }

  async #newestOf(names: readonly string[]): Promise<StoredSnapshot | null> {
    for (const name of [...this.#verified.keys()]) if (!names.includes(name)) this.#verified.delete(name);
    for (const name of [...names].reverse()) {
      if (name === this.#lost?.name) continue;
      const hasSpare = names.includes(name.replace(this.#suffix, SPARE_MARK + this.#suffix));
      const snapshot = this.#verified.get(name) ?? (await this.#verifyOrReport(name, hasSpare));
      if (snapshot) return snapshot;
    }
    return null;
  }

  /** Returns the chunks as they were written, each after verifying it. @throws SnapshotDamagedError, DiskError */
  async *chunks(snapshot: StoredSnapshot): AsyncGenerator<Buffer, void, undefined> {
    const file = await this.#disk.open(pathIn(this.#folder, snapshot.file));
    try {
      const reader = await openChecksummedReader(file);
      await readHeader(reader);
      yield* readChunks(reader);
    } catch (error) {
      if (error instanceof MalformedBytesError) throw new SnapshotDamagedError(error.message, { cause: error });
      throw error;
    } finally {
      await file.close();
    }
  }

  /** All chunks in one buffer. @throws SnapshotDamagedError, DiskError */
  async whole(snapshot: StoredSnapshot): Promise<Buffer> {
    const chunks: Buffer[] = [];
    for await (const chunk of this.chunks(snapshot)) chunks.push(chunk);
    return Buffer.concat(chunks);
  }

  /**
   * Reads the newest snapshot again at the given pace. Returns null if it is intact or there is none; otherwise what is wrong.
   * @throws DiskError
   */
  async scrubNewest(throttle: Throttle): Promise<{ readonly file: string; readonly message: string } | null> {
    if (this.#needed === null) await this.newest();
    const name = this.#needed;
    if (name === null) return null;
    const before = this.#verified.get(name);
    const message =
      this.#lost?.name === name
        ? this.#lost.message
        : await this.#damageOf(
            name,
            whileNeeded(throttle, () => name === this.#needed),
          );
    // The file may have been replaced meanwhile, even by one with the same name.
    const wasReplaced = name !== this.#needed || (this.#verified.get(name) ?? before) !== before;
    if (message === null || wasReplaced) return null;
    this.#lost = { name, message };
    return { file: pathIn(this.#folder, name), message };
  }

  async #damageOf(name: string, throttle: Throttle): Promise<string | null> {
    let file: DiskFile | null = null;
    try {
      file = await this.#disk.open(pathIn(this.#folder, name));
      await verifyFile(file, throttle);
      return null;
    } catch (error) {
      const isUnreadable = error instanceof DiskError && (error.code === 'EIO' || error.code === 'ENOENT');
      if (isUnreadable || error instanceof MalformedBytesError || error instanceof UnknownSnapshotFormatError)
        return error.message;
      throw error;
    } finally {
      await file?.close();
    }
  }

  /**
   * Deletes all snapshots except the newest valid one and its spare, including damaged ones. The log may depend on the newest one, even if
   * another member wrote it: this member may finish its own snapshot after a newer one has arrived from the leader. @throws
   * DiskError
   */
  async retainNewest(): Promise<void> {
    const names = await this.#names();
    const newest = await this.#newestOf(names);
    for (const name of newest ? names : []) {
      if (name === newest?.file || name.replace(SPARE_MARK, '') === newest?.file) continue;
      this.#verified.delete(name);
      this.#reported.delete(name);
      await this.#disk.remove(pathIn(this.#folder, name));
    }
  }

  /** Durably deletes all files up to this index, including damaged ones. Something else must have replaced them. @throws DiskError */
  async removeThrough(index: number): Promise<void> {
    const names = (await this.#names()).filter((name) => !(Number.parseInt(name, 10) > index));
    for (const name of names) {
      this.#verified.delete(name);
      this.#reported.delete(name);
      if (name === this.#needed) this.#needed = this.#lost = null;
      await this.#disk.remove(pathIn(this.#folder, name));
    }
    if (names.length > 0) await this.#disk.syncFolder(this.#folder);
  }

  #temporaryName(): string {
    this.#temporaries += 1;
    return `${this.#temporaries}${this.#suffix}${TEMPORARY_SUFFIX}`;
  }

  #create(name: string): Promise<DiskFile> {
    return this.#disk.open(pathIn(this.#folder, name), { create: true });
  }

  #nameOf({ base: { index, term } }: SnapshotHeader, mark: string): string {
    return `${String(index).padStart(16, '0')}-${String(term).padStart(16, '0')}${mark}${this.#suffix}`;
  }

  async #publish(temporaryName: string, header: SnapshotHeader, fileBytes: number, mark = ''): Promise<StoredSnapshot> {
    const file = this.#nameOf(header, mark);
    await publish(this.#disk, this.#folder, temporaryName, file);
    const stored: StoredSnapshot = { header, fileBytes, file };
    this.#trust(stored);
    this.#reported.delete(file);
    return stored;
  }

  #trust(stored: StoredSnapshot): void {
    const { file } = stored;
    this.#verified.set(file, stored);
    if (file === this.#lost?.name) this.#lost = null;
    if (this.#needed === null || file > this.#needed) this.#needed = file;
  }

  async #verifyOrReport(name: string, hasSpare: boolean): Promise<StoredSnapshot | null> {
    const file = await this.#disk.open(pathIn(this.#folder, name));
    try {
      const header = await verifyFile(file);
      const stored: StoredSnapshot = { header, fileBytes: await file.size(), file: name };
      this.#trust(stored);
      return stored;
    } catch (error) {
      const isUnreadable = hasSpare && error instanceof DiskError && error.code === 'EIO';
      if (!(isUnreadable || error instanceof MalformedBytesError || error instanceof UnknownSnapshotFormatError)) throw error;
      if (!this.#reported.has(name)) this.#damaged(name, error.message);
      this.#reported.add(name);
      return null;
    } finally {
      await file.close();
    }
  }
}

const unthrottled: Throttle = async () => undefined;

async function openChecksummedReader(file: DiskFile, throttle: Throttle = unthrottled): Promise<ChecksummedReader> {
  let offset = 0;
  let ahead: Buffer = Buffer.alloc(0);
  const read = async (length: number): Promise<Buffer> => {
    await throttle(length);
    // The prefix of the next chunk is read with this one, which saves two of three calls to the disk.
    if (ahead.length < length) ahead = await file.read(offset, length + CHUNK_PREFIX_BYTES);
    const bytes = ahead.subarray(0, length);
    ahead = ahead.subarray(length);
    offset += bytes.length;
    return bytes;
  };
  return new ChecksummedReader(read, await file.size());
}

/** @throws MalformedBytesError, UnknownSnapshotFormatError */
async function verifyFile(file: DiskFile, throttle: Throttle = unthrottled): Promise<SnapshotHeader> {
  const reader = await openChecksummedReader(file, throttle);
  const header = await readHeader(reader);
  for await (const chunk of readChunks(reader)) assert(chunk.length > 0, 'a chunk is not empty');
  return header;
}

/** Combines small chunks, to avoid many small writes and turns of the event loop. */
async function writeAll(
  file: DiskFile,
  header: SnapshotHeader,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<number> {
  const gathered = Buffer.allocUnsafeSlow(WRITE_BYTES);
  let gatheredBytes = 0;
  let offset = 0;
  const flush = async (): Promise<void> => {
    await writePart(file, offset, gathered.subarray(0, gatheredBytes));
    offset += gatheredBytes;
    gatheredBytes = 0;
  };
  for await (const piece of encodeSnapshot(header, chunks)) {
    for (let at = 0; at < piece.length;) {
      if (gatheredBytes === gathered.length) await flush();
      const part = piece.subarray(at, at + gathered.length - gatheredBytes);
      gathered.set(part, gatheredBytes);
      gatheredBytes += part.length;
      at += part.length;
    }
  }
  await flush();
  return offset;
}

async function writePart(file: DiskFile, offset: number, bytes: Uint8Array): Promise<void> {
  await file.write(offset, [bytes]);
  if (Math.floor((offset + bytes.length) / SYNC_BYTES) > Math.floor(offset / SYNC_BYTES)) await file.datasync();
}
