/** Does for the pages what no command waits for: it writes them before they are evicted, frees garbage, and sizes the cache. */
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { PageDamagedError } from '../../storage/pages/page-file.ts';
import type { PageStore } from '../../storage/pages/page-store.ts';
import type { Pages } from '../../storage/pages/pages.ts';
import { CacheUsage } from './cache-usage.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import { readPatiently } from '../../storage/pages/attempts.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';

/** One turn frees this many pages, which takes about a millisecond. */
const FREED_PAGES_PER_TURN = 4096;
/** This many pages of garbage are read at once. */
const GARBAGE_READS_MAX = 64;
/** A small free end of the file isn't worth a call to the file system, unless it is this share of a small file. */
const TRIMMED_BYTES_MIN = 1024 * 1024;
const TRIMMED_SHARE = 1 / 16;

/** The watchdog looks at the clock once in this many searches of the layers. They take a few milliseconds. */
const SEARCHES_PER_LOOK = 64;

export interface PageKeeperParts {
  readonly replica: Replica;
  readonly store: PageStore;
  readonly clock: Clock;
  readonly memory: MemoryBudget;
  readonly limits: { readonly cacheBytesMax: number };
  readonly watchdog: Watchdog;
  readonly log: Log;
  readonly damaged: (error: PageDamagedError) => void;
}

/** The counts begin when the member opens its data. `waitedMs` is the time that the thread has been blocked by the disk. */
export type CacheReport = Readonly<
  Record<'bytes' | 'bytesMax' | 'hits' | 'misses' | 'waitedMs' | 'usedBytes' | 'fileBytes', number>
>;

export class PageKeeper {
  readonly usage = new CacheUsage();
  readonly #parts: PageKeeperParts;
  #hits = 0;
  #searches = 0;
  #waitedMs = 0;
  #waitingSinceMs = 0;
  #willClean = false;
  #isCollecting = false;
  #isScanning = false;
  #isTrimming = false;
  #reportedWriteError: string | null = null;

  constructor(parts: PageKeeperParts) {
    this.#parts = parts;
    parts.store.cache.events = {
      damaged: parts.damaged,
      blocking: (isWaiting) => this.#onBlocking(isWaiting),
      missing: (isWaiting) => this.usage.onWait(isWaiting, parts.clock.monotonicMs()),
      crowded: () => this.#cleanSoon(),
      searching: () => this.#onSearch(),
    };
  }

  get report(): CacheReport {
    const { cache, usedBytes, fileBytes } = this.#parts.store;
    const { misses, readAhead } = cache.awaited;
    // The first use of a page that was read ahead is no hit. That use comes later, but a counter must never fall.
    this.#hits = Math.max(this.#hits, cache.counts.hits - readAhead);
    return {
      bytes: cache.bytes,
      bytesMax: cache.bytesMax,
      hits: this.#hits,
      misses: misses + readAhead,
      waitedMs: Math.floor(this.#waitedMs),
      usedBytes,
      fileBytes,
    };
  }

  /** A command that meets many cold pages tells the others that this member is busy (rule S18). */
  #onBlocking(isWaiting: boolean): void {
    const { clock, watchdog } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (isWaiting) {
      this.#waitingSinceMs = nowMs;
      watchdog.onWork(0);
    } else {
      this.#waitedMs += nowMs - this.#waitingSinceMs;
      watchdog.onDiskAnswer(nowMs);
    }
  }

  /** So does one that names many cold keys, although it may never wait for the disk. */
  #onSearch(): void {
    if ((this.#searches += 1) % SEARCHES_PER_LOOK === 0) this.#parts.watchdog.onWork(0);
  }

  #cleanSoon(): void {
    if (this.#willClean || !this.#parts.store.background.isCleaningDue) return;
    this.#willClean = true;
    this.#parts.clock.schedule(0, () => {
      void this.#parts.store.background.clean().then(() => (this.#willClean = false));
    });
  }

  /** Call this between operations. */
  resizeCache(): void {
    const { store, memory, limits } = this.#parts;
    // It may have shrunk since the last tick, and must not grow back into that memory.
    memory.cacheBytes = Math.min(memory.cacheBytes, store.cache.bytes);
    store.cache.resize(Math.min(limits.cacheBytesMax, memory.cacheBytesMax));
    memory.cacheBytes = store.cache.bytes;
  }

  onTick(): void {
    const { store, replica } = this.#parts;
    this.resizeCache();
    store.freeEnded();
    if (this.#isTrimming) this.#trimFile();
    if (!this.#isScanning && replica.state.isScanningEvictable) void this.#scanEvictable(replica.state);
    if (!this.#isCollecting && replica.state.pages.garbage.count > 0) void this.#collect(replica.state.pages);
  }

  onSecond(): void {
    const { store, log, clock } = this.#parts;
    this.usage.onSecond(this.report, store.cache.bytesMax / PAGE_BYTES, clock.monotonicMs());
    store.leases.expire();
    const error = store.cache.writeError?.message ?? null;
    if (error !== null && error !== this.#reportedWriteError)
      log.warn({ event: 'pages-not-written', error }, 'failed to write pages; keeping them in memory');
    this.#reportedWriteError = error;
    if (error !== null) this.#cleanSoon();
    if (!this.#isTrimming) this.#trimFile();
  }

  #trimFile(): void {
    const { store, log } = this.#parts;
    try {
      this.#isTrimming = store.trimFile(Math.max(PAGE_BYTES, Math.min(TRIMMED_BYTES_MIN, TRIMMED_SHARE * store.fileBytes)));
    } catch (failure) {
      this.#isTrimming = false;
      log.warn({ event: 'pages-not-trimmed', error: errorMessage(failure) }, 'failed to shorten the file of pages');
    }
  }

  async #scanEvictable(state: StateMachine): Promise<void> {
    const { store, clock, replica } = this.#parts;
    const isDue = (): boolean => !replica.isStopped && replica.state === state && state.isScanningEvictable;
    const scan = (): void => {
      if (isDue()) store.cache.uncounted(() => state.scanEvictable(Math.ceil(store.cache.expectedCountMax / 2)));
    };
    this.#isScanning = true;
    while (isDue()) {
      await readPatiently(store, scan, true, 'upkeep');
      await new Promise<void>((resolve) => clock.schedule(0, resolve));
    }
    this.#isScanning = false;
  }

  async #collect({ garbage }: Pages): Promise<void> {
    const { store, clock, replica } = this.#parts;
    this.#isCollecting = true;
    while (garbage.count > 0 && !replica.isStopped) {
      if (store.cache.uncounted(() => garbage.free(FREED_PAGES_PER_TURN, false)) === 0) {
        await store.background.load(garbage.unread(GARBAGE_READS_MAX), true);
        // The page may be damaged, or evicted again.
        if (!store.cache.isClosed) store.cache.uncounted(() => garbage.free(1, true));
      }
      await new Promise<void>((resolve) => clock.schedule(0, resolve));
    }
    this.#isCollecting = false;
  }
}
