/** One file of pages with its cache. It hands out numbers and stamps to the versions of the data (pages.ts) that share it. */
import { Allocator } from './allocator.ts';
import { Background } from './background.ts';
import { Cache } from './cache.ts';
import type { CacheOptions } from './cache.ts';
import { PAGE_BYTES } from './layout.ts';
import { Leases } from './leases.ts';
import type { PageFile } from './page-file.ts';
import type { Bitmap } from './bitmap.ts';

/** They stand for 32 GiB, and take about 10 ms. */
const FREED_CHUNKS_MAX = 64;
/** Shortening the file blocks the thread, for about 5 ms with this size if the file system discards the space at once. */
const TRIMMED_PAGES_MAX = (8 * 1024 * 1024) / PAGE_BYTES;

export interface PageStoreOptions extends CacheOptions {
  /** 32 random bits, unless the file is never opened again. A start can't know which stamps an earlier process has written (rule S32). */
  readonly skippedStamps?: number;
  /** The size of the file when it was opened. */
  readonly fileBytes?: number;
}

export class PageStore {
  readonly cache: Cache;
  readonly background: Background;
  readonly allocator = new Allocator();
  readonly leases = new Leases();
  /** All stamps so far are at most this odd number. */
  lastStamp = 1;
  /** How many replaced pages have had to wait for a pin so far. */
  retiredCount = 0;
  /** Called between commands, after the read-ahead has looked something up. It may use the pages. */
  afterLookup: () => void = () => undefined;
  readonly #skippedStamps: number;
  /** The chunks of ended versions whose pages are not free yet. */
  readonly #unfreed: { readonly pages: Bitmap; readonly start: number }[] = [];

  constructor(file: PageFile, options: PageStoreOptions) {
    this.cache = new Cache(file, options);
    this.cache.fileEnd = Math.ceil((options.fileBytes ?? 0) / PAGE_BYTES);
    this.background = new Background(this.cache, (number) => this.allocator.has(number));
    this.#skippedStamps = options.skippedStamps ?? 0;
    this.continueAfter(1);
  }

  /** The pages in use, including garbage and those that only pins need. */
  get usedBytes(): number {
    return this.allocator.count * PAGE_BYTES;
  }

  get fileBytes(): number {
    return this.cache.fileEnd * PAGE_BYTES;
  }

  /** For the pages of a checkpoint, whose stamps go up to this one. */
  continueAfter(stamp: number): void {
    this.lastStamp = Math.max(this.lastStamp, stamp + 2 * this.#skippedStamps);
  }

  nextStamp(isBare: boolean): number {
    this.lastStamp += 2;
    return isBare ? this.lastStamp : this.lastStamp - 1;
  }

  readonly free = (number: number): void => {
    this.allocator.free(number);
    this.cache.drop(number);
    if (this.cache.damaged.size > 0) this.cache.damaged.delete(number);
  };

  freeAll(pages: Bitmap): void {
    const { cache } = this;
    if (pages.count < cache.frames.count) {
      pages.forEach(this.free);
      return;
    }
    for (const start of pages.chunkStarts) this.#unfreed.push({ pages, start });
    this.freeEnded();
    for (let frame = 0; frame < cache.frames.count; frame += 1)
      if (pages.has(cache.frames.numberOf(frame))) cache.drop(cache.frames.numberOf(frame));
    for (const number of cache.damaged.keys()) if (pages.has(number)) cache.damaged.delete(number);
  }

  /** Continues `freeAll` for a very large version. Call it regularly. */
  freeEnded(): void {
    for (const { pages, start } of this.#unfreed.splice(0, FREED_CHUNKS_MAX)) this.allocator.changeChunk('free', pages, start);
  }

  /**
   * Gives a part of the free end of the file back to the volume, if that end has this size.
   *
   * @returns whether more of it is left
   * @throws if the disk fails
   */
  trimFile(bytesMin = PAGE_BYTES): boolean {
    const { cache } = this;
    const usedEnd = Math.max(this.allocator.end, ...[...cache.writing].map((number) => number + 1));
    if (cache.isClosed || (cache.fileEnd - usedEnd) * PAGE_BYTES < bytesMin) return false;
    const end = Math.max(usedEnd, cache.fileEnd - TRIMMED_PAGES_MAX);
    cache.file.truncate(end);
    cache.fileEnd = end;
    return end > usedEnd;
  }

  /** Afterwards, the file may be closed. Only pages that are cached can still be read. */
  async close(): Promise<void> {
    this.cache.isClosed = true;
    await this.background.drain();
  }
}
