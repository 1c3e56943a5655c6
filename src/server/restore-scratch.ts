/**
 * The pages of a restore that an empty member is receiving. All its keyspaces share them, so that keys move between those without a copy.
 * In the end, their file becomes that of the member.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CURRENT_FOLDER } from '../replication/log/data-folder.ts';
import type { Disk, OpenPageFile } from '../replication/log/disk.ts';
import { pathIn, TEMPORARY_SUFFIX } from '../replication/log/durable-file.ts';
import type { NodePorts } from '../member/ports.ts';
import { Bitmap } from '../storage/pages/bitmap.ts';
import { PageStore } from '../storage/pages/page-store.ts';
import { Pages } from '../storage/pages/pages.ts';
import { reachableFrom } from '../storage/pages/references.ts';
import { rootsOf } from '../storage/keyspace/checkpoint.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';
import { STORED_SHARE } from '../api/sizing.ts';
import { deflateOf } from '../member/ports.ts';
import type { Keyspace } from '../storage/keyspace/keyspace.ts';
import { LoadCooler } from '../storage/keyspace/keys/load-cooler.ts';

/** Probes are answered in between. */
const PAGES_PER_TURN = 4096;
/** The pages leave this much of the available space to the log of the new member. */
const RESERVE_SHARE = 1 / 16;
const RESERVE_BYTES_MAX = 1024 ** 3;

interface ScratchOptions extends Pick<NodePorts, 'deflate'> {
  readonly followsVolume?: boolean;
}

export class RestoreScratch {
  pages: Pages;
  /** Whether compressed data may exceed the limit for data, as long as it fits on the disk. */
  readonly followsVolume: boolean;
  readonly #disk: Disk;
  readonly #path: string;
  readonly #file: OpenPageFile;
  readonly #cooler: LoadCooler;
  #pageBytesMax = Infinity;
  #cooling: Promise<void> | null = null;
  #closing: Promise<void> | null = null;

  constructor(disk: Disk, path: string, file: OpenPageFile, cacheBytes: number, options: ScratchOptions = {}) {
    this.followsVolume = options.followsVolume ?? false;
    this.#cooler = new LoadCooler({ deflate: deflateOf(options), roomBytes: () => this.#roomBytes, pause: nextTurn });
    [this.#disk, this.#path, this.#file] = [disk, path, file];
    this.pages = new Pages(new PageStore(file, { bytesMax: cacheBytes }));
  }

  /** The next start deletes the file, unless it has been moved. @throws DiskError */
  static async open(
    { disk, random, deflate }: Pick<NodePorts, 'disk' | 'random' | 'deflate'>,
    cacheBytes: number,
    followsVolume = false,
  ): Promise<RestoreScratch> {
    const path = pathIn(CURRENT_FOLDER, `restore-${random.hex(8)}${TEMPORARY_SUFFIX}`);
    return new RestoreScratch(disk, path, await disk.openPages(path), cacheBytes, { deflate, followsVolume });
  }

  get #roomBytes(): number {
    return this.#pageBytesMax - this.pages.store.usedBytes;
  }

  /** Call this for each request, because objects arrive on the same volume, and it may grow. @throws DiskError */
  async measure(): Promise<void> {
    const { freeBytes, totalBytes } = await this.#disk.space();
    const bytes = freeBytes + this.pages.store.fileBytes;
    this.#pageBytesMax = Math.min(STORED_SHARE.incoming * totalBytes, bytes - Math.min(RESERVE_BYTES_MAX, RESERVE_SHARE * bytes));
  }

  /** Whether the data may grow beyond its limit. */
  get hasRoom(): boolean {
    return this.followsVolume && this.#roomBytes >= 0;
  }

  /** While this is true, no other request may use the pages. */
  get isCooling(): boolean {
    return this.#cooling !== null;
  }

  /** Compresses what exceeds the cache. @throws the errors of pages */
  cool(keyspace: Keyspace | null): Promise<void> {
    return (this.#cooling = this.#cooler.cool(keyspace).finally(() => (this.#cooling = null)));
  }

  /** Starts over. Whatever still uses the earlier pages gets a PagesClosedError. */
  discard(): void {
    this.pages.end();
    this.pages = new Pages(this.pages.store);
  }

  /** Frees the pages of all other keyspaces, such as the rest of a damaged backup. A checkpoint would keep them forever. */
  async keepOnly({ offlineKeyspace: keyspace, pages }: StateMachine): Promise<void> {
    keyspace.settle();
    const reached = new Bitmap();
    for (const { number } of reachableFrom(pages, rootsOf(keyspace))) {
      reached.add(number);
      if (reached.count % PAGES_PER_TURN === 0) await nextTurn();
    }
    pages.garbage.clear();
    for (let number = pages.store.allocator.end; number > 0; number -= 1)
      if (pages.owns(number) && !reached.has(number)) pages.retire(number, pages.store.lastStamp);
  }

  /** @throws DiskError */
  moveTo(path: string): Promise<void> {
    return this.#disk.rename(this.#path, path);
  }

  /** Frees the memory, and the disk space unless the file was moved. May be called more than once. @throws DiskError */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    if (this.#cooling) await Promise.allSettled([this.#cooling]);
    this.pages.end();
    this.pages.cache.resize(0);
    await this.pages.store.close();
    await this.#file.close();
    await this.#disk.remove(this.#path);
  }
}
