/**
 * Bytes for a replica that wait on the disk until it takes them. A slow link then keeps no commands in memory (rule S17).
 * The files have no names, so a crash leaves nothing behind.
 */
import type { Disk, DiskFile } from '../../../replication/log/disk.ts';

/** Each file is closed once it is read, which frees its space. */
const FILE_BYTES = 16 * 1024 * 1024;
const READ_BYTES = 256 * 1024;
/** This much may wait in memory. */
const KEPT_BYTES_MAX = 512 * 1024;

export interface SpoolDisk {
  readonly disk: Pick<Disk, 'open' | 'remove'>;
  /** Returns a name that no other file has. */
  readonly newName: () => string;
  /** Takes space for a file, if the log and the snapshots can spare it. */
  readonly takeSpace: (bytes: number) => boolean;
  readonly giveSpace: (bytes: number) => void;
}

interface SpoolFile {
  readonly file: DiskFile;
  writtenBytes: number;
  readBytes: number;
}

/** One task adds, and one takes. */
export class Spool {
  readonly #place: SpoolDisk;
  /** The older bytes, oldest first. */
  readonly #files: SpoolFile[] = [];
  /** The newer bytes. */
  #kept: Buffer[] = [];
  #keptBytes = 0;
  #isWriting = false;
  #hasEnded = false;
  #isClosed = false;
  #waiting: (() => void)[] = [];

  constructor(place: SpoolDisk) {
    this.#place = place;
  }

  /** Resolves when more may be added. Without space on the disk, that is when earlier bytes were taken. @throws DiskError */
  async add(bytes: Buffer): Promise<void> {
    this.#kept.push(bytes);
    this.#keptBytes += bytes.length;
    this.#notify();
    while (this.#keptBytes > KEPT_BYTES_MAX && !this.#isClosed) {
      const newest = this.#files.at(-1);
      if (newest && newest.writtenBytes < FILE_BYTES) await this.#writeKept(newest);
      else if (this.#place.takeSpace(FILE_BYTES)) await this.#writeKept(null);
      else await this.#changed();
    }
  }

  /** Nothing more will be added. */
  end(): void {
    this.#hasEnded = true;
    this.#notify();
  }

  /** Null after the last bytes. @throws DiskError */
  async take(): Promise<Buffer | null> {
    while (!this.#isClosed) {
      const [oldest] = this.#files;
      if (oldest && oldest.readBytes < oldest.writtenBytes) return this.#read(oldest);
      if (this.#isWriting && this.#files.length <= 1) await this.#changed();
      else if (oldest) this.#drop(this.#files.splice(0, 1));
      else if (this.#kept.length > 0) return this.#takeKept();
      else if (this.#hasEnded) break;
      else await this.#changed();
    }
    return null;
  }

  close(): void {
    this.#isClosed = true;
    this.#kept = [];
    this.#drop(this.#files.splice(0));
    this.#notify();
  }

  #takeKept(): Buffer | null {
    const bytes = this.#kept.shift() ?? null;
    this.#keptBytes -= bytes?.length ?? 0;
    this.#notify();
    return bytes;
  }

  async #read(from: SpoolFile): Promise<Buffer> {
    const bytes = await from.file.read(from.readBytes, Math.min(READ_BYTES, from.writtenBytes - from.readBytes));
    from.readBytes += bytes.length;
    return bytes;
  }

  /** @param file null for a new one */
  async #writeKept(file: SpoolFile | null): Promise<void> {
    const [pieces, bytes] = [this.#kept, this.#keptBytes];
    this.#kept = [];
    this.#keptBytes = 0;
    this.#isWriting = true;
    const target = file ?? (await this.#addFile());
    if (this.#isClosed) this.close();
    else await target.file.write(target.writtenBytes, pieces);
    target.writtenBytes += bytes;
    this.#isWriting = false;
    this.#notify();
  }

  async #addFile(): Promise<SpoolFile> {
    const { disk, newName, giveSpace } = this.#place;
    const name = newName();
    const file = await disk.open(name, { create: true }).catch((error: unknown) => {
      giveSpace(FILE_BYTES);
      throw error;
    });
    const added = { file, writtenBytes: 0, readBytes: 0 };
    this.#files.push(added);
    await disk.remove(name);
    return added;
  }

  #drop(files: readonly SpoolFile[]): void {
    for (const { file } of files) {
      this.#place.giveSpace(FILE_BYTES);
      // Nothing in it is needed any more.
      file.close().catch(() => undefined);
    }
    this.#notify();
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #notify(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
