/**
 * The chunk files of one member, next to its log:
 *
 *     chunks/<cluster id>/<member id>/<first two digits>/<blob>.<index>
 *     chunks/<cluster id>/<member id>/incoming/…    files that are not complete yet
 *
 * A member that gets a new ID (rules S3, S5) inherits the folders of its former IDs: it moves what it needs into its own folder.
 */
import { THREAD_SHARES } from '../../../base/thread-shares.ts';
import type { Blob } from '../objects/records.ts';
import { Semaphore } from '../../../base/semaphore.ts';
import { countStreamed } from '../../../system/garbage.ts';
import { DiskError } from '../../../replication/log/disk.ts';
import { isNoSpace } from '../../../replication/log/errno.ts';
import type { Disk, DiskFile } from '../../../replication/log/disk.ts';
import {
  allBlocks,
  BLOCK_BYTES,
  CHECKSUM_BYTES,
  ChunkError,
  chunksOf,
  contentBytes,
  nameOf,
  storedBytes,
  verified,
} from './blocks.ts';
import type { Block, BlockRange, Chunk } from './blocks.ts';

const DISK_CALLS_MAX = THREAD_SHARES.chunkCalls;
/** These don't indicate a damaged file. */
const TRANSIENT_ERRORS: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);

/** A recovery puts the chunks of other survivors here, because the member may still be writing to its own folder. */
export const COLLECTED_FOLDER = 'collected';

export interface ChunkStoreOptions {
  readonly disk: Disk;
  readonly clusterId: string;
  readonly memberId: string;
  /** Free space that is reserved for the log and the snapshots (rule S17). */
  readonly reserveBytes: () => number;
  readonly willWrite?: (bytes: number) => void;
}

export type ReadOnlyChunkStore = Pick<ChunkStore, 'read' | 'hasFile' | 'damageOf'>;

export class ChunkStore {
  readonly memberId: string;
  readonly #options: ChunkStoreOptions;
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #calls = new Semaphore(DISK_CALLS_MAX);
  /** Subfolders that are known to be durable. */
  readonly #subfolders = new Set<string>();
  #inherited: readonly string[];
  #writingBytes = 0;
  #writes = 0;
  #prepared: Promise<void> | null = null;
  #nextSpace: ReturnType<Disk['space']> | null = null;

  private constructor(options: ChunkStoreOptions, folder: string, inherited: readonly string[]) {
    this.memberId = options.memberId;
    this.#options = options;
    this.#disk = options.disk;
    this.#folder = folder;
    this.#inherited = inherited;
  }

  /** @throws DiskError */
  static async open(options: ChunkStoreOptions): Promise<ChunkStore> {
    const { disk, clusterId, memberId } = options;
    const parent = `chunks/${clusterId}`;
    const folder = `${parent}/${memberId}`;
    const inherited = (await foldersIn(disk, parent)).filter((each) => each !== folder);
    const store = new ChunkStore(options, folder, inherited);
    // Reading and deleting chunks needs no space.
    await store.#prepare().catch((error: unknown) => {
      if (!isNoSpace(error)) throw error;
    });
    return store;
  }

  /** Makes the folders that writes need. After a failure, the next call tries again. */
  #prepare(): Promise<void> {
    const [disk, folder] = [this.#disk, this.#folder];
    const prepare = async (): Promise<void> => {
      await disk.remove(`${folder}/incoming`);
      await disk.makeFolder(`${folder}/incoming`);
      for (const each of [folder, `chunks/${this.#options.clusterId}`, 'chunks', '']) await disk.syncFolder(each);
    };
    return (this.#prepared ??= prepare().catch((error: unknown) => {
      this.#prepared = null;
      throw error;
    }));
  }

  /** Reads the files of all member IDs in a data folder, and changes nothing. @throws DiskError */
  static async inspect(disk: Disk, clusterId: string): Promise<ReadOnlyChunkStore> {
    const parent = `chunks/${clusterId}`;
    const [first = parent, ...others] = await foldersIn(disk, parent);
    return new ChunkStore({ disk, clusterId, memberId: '', reserveBytes: () => 0 }, first, others);
  }

  get hasInherited(): boolean {
    return this.#inherited.length > 0;
  }

  /** Call it once this member holds every blob. */
  async dropInherited(): Promise<void> {
    for (const folder of this.#inherited) await this.#disk.remove(folder);
    this.#inherited = [];
  }

  async hasRoom(bytes: number): Promise<boolean> {
    // Uploads that wait for the disk at the same time share one measurement.
    const { freeBytes } = await (this.#nextSpace ??= this.#measureSpace());
    return freeBytes - this.#writingBytes - bytes >= this.#options.reserveBytes();
  }

  async #measureSpace(): ReturnType<Disk['space']> {
    await Promise.resolve();
    return this.#calls.run(() => {
      this.#nextSpace = null;
      return this.#disk.space();
    });
  }

  /** The chunk is durable when this resolves. After a failure, an existing file is unchanged. @throws ChunkError, DiskError */
  async write(chunk: Chunk, blocks: AsyncIterable<Block>): Promise<void> {
    const bytes = storedBytes(chunk, allBlocks(chunk));
    const incoming = `${this.#folder}/incoming/${(this.#writes += 1)}`;
    this.#writingBytes += bytes;
    try {
      // A repair replaces a file, so it needs the space only for a moment.
      const isRepair = (): Promise<boolean> => this.#calls.run(() => this.#disk.exists(pathOf(this.#folder, chunk)));
      if (!(await this.hasRoom(0)) && !(await isRepair()))
        throw new ChunkError('disk-full', 'the free disk space is reserved for the log');
      this.#options.willWrite?.(bytes);
      await this.#prepare();
      await this.#writeFile(incoming, blocks);
      await this.#install(incoming, chunk);
    } catch (error) {
      // The subfolder may have been deleted, so the next write creates it again.
      this.#subfolders.delete(subfolderOf(this.#folder, chunk));
      await this.#calls.run(() => this.#disk.remove(incoming));
      throw isNoSpace(error) ? new ChunkError('disk-full', 'the disk is full', { cause: error }) : error;
    } finally {
      this.#writingBytes -= bytes;
    }
  }

  async #writeFile(path: string, blocks: AsyncIterable<Block>): Promise<void> {
    const file = await this.#calls.run(() => this.#disk.open(path, { create: true }));
    try {
      let offset = 0;
      for await (const { checksum, content } of blocks) {
        await this.#calls.run(() => file.write(offset, [checksum, ...content]));
        offset += CHECKSUM_BYTES + BLOCK_BYTES;
      }
      await this.#calls.run(() => file.datasync());
    } finally {
      await this.#calls.run(() => file.close());
    }
  }

  /** Moves a synced file into place if necessary, and makes its name durable. */
  async #install(from: string, chunk: Chunk): Promise<void> {
    const [subfolder, path] = [subfolderOf(this.#folder, chunk), pathOf(this.#folder, chunk)];
    await this.#prepare();
    await this.#calls.run(async () => {
      if (!this.#subfolders.has(subfolder)) {
        await this.#disk.makeFolder(subfolder);
        await this.#disk.syncFolder(this.#folder);
        this.#subfolders.add(subfolder);
      }
      if (from !== path) await this.#disk.rename(from, path);
      await this.#disk.syncFolder(subfolder);
    });
  }

  /** Yields only blocks whose checksums match. @throws ChunkError, DiskError */
  async *read(chunk: Chunk, range: BlockRange): AsyncGenerator<Block, void, undefined> {
    yield* this.#readFile(await this.#locate(chunk), chunk, range);
  }

  async *#readFile(path: string, chunk: Chunk, { from, to }: BlockRange): AsyncGenerator<Block, void, undefined> {
    let file: DiskFile | undefined;
    try {
      const opened = (file = await this.#calls.run(() => this.#disk.open(path)));
      for (let number = from; number < to; number += 1) {
        const length = CHECKSUM_BYTES + contentBytes(chunk, number);
        const bytes = await this.#calls.run(() => opened.read(number * (CHECKSUM_BYTES + BLOCK_BYTES), length));
        if (bytes.length < length) throw new ChunkError('damaged', `${nameOf(chunk)} is too short`);
        yield verified(chunk, number, bytes.subarray(0, CHECKSUM_BYTES), [bytes.subarray(CHECKSUM_BYTES)]);
      }
    } catch (error) {
      if (!(error instanceof DiskError) || TRANSIENT_ERRORS.has(error.code)) throw error;
      throw new ChunkError('damaged', `failed to read ${nameOf(chunk)}: ${error.code}`, { cause: error });
    } finally {
      await file?.close();
    }
  }

  /** The file may be damaged. @throws DiskError */
  async hasFile(chunk: Chunk): Promise<boolean> {
    const path = await this.#locate(chunk);
    return this.#calls.run(() => this.#disk.exists(path));
  }

  /** Reads the whole chunk. Returns what is wrong with it, or null. @throws DiskError */
  async damageOf(chunk: Chunk): Promise<string | null> {
    const blocks = this.read(chunk, allBlocks(chunk));
    try {
      while ((await blocks.next()).done !== true) countStreamed(BLOCK_BYTES);
      return null;
    } catch (error) {
      if (error instanceof ChunkError) return error.message;
      throw error;
    }
  }

  /** True if this member already has an intact file. The file is then durable in the folder of its current ID. @throws DiskError */
  async adopt(chunk: Chunk): Promise<boolean> {
    if (!(await this.hasFile(chunk)) || (await this.damageOf(chunk)) !== null) return false;
    await this.#install(await this.#locate(chunk), chunk);
    return true;
  }

  /** The chunks in this member's own folder whose blobs begin with these two digits. @throws DiskError */
  async list(prefix: string): Promise<readonly Pick<Chunk, 'blob' | 'index'>[]> {
    const names = await this.#calls.run(() => this.#disk.list(subfolderOf(this.#folder, { blob: prefix })));
    return names.flatMap((name) => {
      const [, blob, index] = /^([0-9a-f]{32})\.(\d+)$/.exec(name) ?? [];
      return blob === undefined ? [] : { blob, index: Number(index) };
    });
  }

  /** Call `syncRemovals` before reporting that the blob is deleted. */
  async remove(blob: Blob): Promise<void> {
    for (const chunk of chunksOf(blob))
      for (const folder of [this.#folder, ...this.#inherited])
        await this.#calls.run(() => this.#disk.remove(pathOf(folder, chunk)));
  }

  async syncRemovals(blobs: readonly Blob[]): Promise<void> {
    for (const subfolder of new Set(blobs.map(({ id }) => subfolderOf(this.#folder, { blob: id }))))
      await this.#calls.run(async () => (await this.#disk.exists(subfolder)) && this.#disk.syncFolder(subfolder));
  }

  async #locate(chunk: Chunk): Promise<string> {
    const own = pathOf(this.#folder, chunk);
    if (!this.hasInherited) return own;
    for (const path of [own, ...this.#inherited.map((folder) => pathOf(folder, chunk))])
      if (await this.#calls.run(() => this.#disk.exists(path))) return path;
    return own;
  }
}

/** Collected chunks come first, because they may replace damaged files. */
async function foldersIn(disk: Disk, parent: string): Promise<string[]> {
  const names = await disk.list(parent);
  return [...names.filter((name) => name === COLLECTED_FOLDER), ...names.filter((name) => name !== COLLECTED_FOLDER)].map(
    (name) => `${parent}/${name}`,
  );
}

function subfolderOf(folder: string, { blob }: Pick<Chunk, 'blob'>): string {
  return `${folder}/${blob.slice(0, 2)}`;
}

function pathOf(folder: string, chunk: Chunk): string {
  return `${subfolderOf(folder, chunk)}/${nameOf(chunk)}`;
}
