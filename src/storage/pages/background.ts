/** Reads and writes pages while the thread does other work: ahead of commands, ahead of eviction, and for checkpoints. */
import type { Cache } from './cache.ts';
import { DIRTY, NO_FRAME, PASSING, RETIRED } from './frames.ts';
import { damageOf, holdsLaterVersion, PAGE_BYTES } from './layout.ts';
import type { Reference } from './layout.ts';
import { PagesClosedError } from './page-file.ts';
import { errorMessage } from '../../base/error-message.ts';
import { DiskQueue, WRITES_AT_ONCE } from './disk-queue.ts';
import type { ReadRun } from './read-runs.ts';
import { pageIn, runsOf } from './read-runs.ts';
import type { Urgency } from './disk-queue.ts';

/** Pages that are being written can't be evicted, so they take at most this share of the cache. */
const WRITING_SHARE = 1 / 8;
/** The log may wait behind them. A cloud's disk takes about 8 ms for this many. */
const WRITING_PAGES_MAX = 256;
/** Changed pages are written this far ahead of the search for victims. */
const CLEANED_SHARE = 1 / 8;
const CLEANED_FRAMES_MAX = 4096;
/** A command that needs more reads than this at once must not delay the others. */
const SHORT_LOAD_RUNS_MAX = 4;

/** Who needs the pages. `command` includes the entries of a follower, and `long-command` the later commands of a pipeline. */
export type Purpose = 'command' | 'long-command' | 'cooling' | 'upkeep';

export class Background {
  readonly #cache: Cache;
  readonly #queue = new DiskQueue();
  readonly #isInUse: (number: number) => boolean;
  /** By stamp. */
  readonly #reads = new Map<number, Promise<void>>();
  readonly #writes = new Set<Promise<void>>();
  readonly #uncachedReads = new Set<Promise<void>>();
  #isCleaning = false;
  #cleanedAtHand = 0;

  constructor(cache: Cache, isInUse: (number: number) => boolean) {
    this.#cache = cache;
    this.#isInUse = isInUse;
  }

  /**
   * Brings pages into the cache; neighbours in the file take one call. It never rejects, and promises nothing: a page may have been
   * evicted again, or be damaged, which only a blocking read reports.
   *
   */
  async load(pages: readonly Reference[], isPassing = false, purpose: Purpose = 'upkeep'): Promise<void> {
    const isAwaited = purpose === 'command' || purpose === 'long-command';
    const { awaited, events } = this.#cache;
    const waits: Promise<void>[] = [];
    const unread: Reference[] = [];
    for (const page of pages) {
      const open = this.#reads.get(page.stamp);
      if (open) waits.push(open);
      else if (this.#lacks(page)) unread.push(page);
    }
    const runs = runsOf(unread);
    const urgency = isAwaited && runs.length > SHORT_LOAD_RUNS_MAX ? 'long-command' : purpose;
    for (const run of runs) waits.push(this.#read(run, isPassing, urgency));
    if (isAwaited) awaited.readAhead += unread.length;
    if (isAwaited) events.missing(true);
    await (waits.length === 1 ? waits[0] : Promise.all(waits));
    if (isAwaited) events.missing(false);
  }

  isReading({ stamp }: Reference): boolean {
    return this.#reads.has(stamp);
  }

  #lacks({ number, stamp }: Reference): boolean {
    const cache = this.#cache;
    return !cache.isClosed && !cache.damaged.has(number) && !cache.has(number, stamp);
  }

  #read(run: ReadRun, isPassing: boolean, urgency: Urgency): Promise<void> {
    const cache = this.#cache;
    const end = (): void => run.pages.forEach(({ stamp }) => this.#reads.delete(stamp));
    const offerAll = (bytes: Buffer): void => {
      for (const page of run.pages) if (this.#isInUse(page.number)) cache.offer(page, pageIn(run, bytes, page), isPassing);
    };
    return this.#queue.run(urgency, async () => {
      if (!run.pages.some((page) => this.#lacks(page))) return;
      // Others share the read only once it has started, so that an urgent one never waits in a slower queue.
      const started = cache.file.readLater(run.first, run.count, offerAll).then(end, end);
      for (const { stamp } of run.pages) this.#reads.set(stamp, started);
      await started;
    });
  }

  /** Reads consecutive pages past the cache. @throws if the disk fails */
  async readInto(first: number, target: Buffer): Promise<void> {
    const read = this.#queue.run('upkeep', async () => {
      if (this.#cache.isClosed) throw new PagesClosedError();
      await this.#cache.file.readLater(first, target.length / PAGE_BYTES, (bytes) => target.set(bytes));
    });
    this.#uncachedReads.add(read);
    await read.finally(() => this.#uncachedReads.delete(read));
  }

  /** What is wrong with a page on disk; null if nothing. @param mayBeReplaced a later version in its place is no damage */
  async probe({ number, stamp }: Reference, mayBeReplaced = false): Promise<string | null> {
    const page = Buffer.alloc(PAGE_BYTES);
    const check = (): string | null =>
      mayBeReplaced && holdsLaterVersion(page, number, stamp) ? null : damageOf(page, number, stamp);
    return this.readInto(number, page).then(check, errorMessage);
  }

  get #cleanedFrames(): number {
    return Math.min(CLEANED_FRAMES_MAX, Math.ceil(this.#cache.frames.count * CLEANED_SHARE));
  }

  /** Whether eviction has used up a part of the frames that were cleaned for it, or a write has to be repeated. */
  get isCleaningDue(): boolean {
    const { dirtyFrames, writeError, hand, frames } = this.#cache;
    const passed = (hand - this.#cleanedAtHand + frames.count) % frames.count;
    return dirtyFrames > 0 && (writeError !== null || 4 * passed >= this.#cleanedFrames);
  }

  /** Writes the changed pages that eviction reaches next. It stops at the first failure, and never rejects. Call it between operations. */
  async clean(): Promise<void> {
    const cache = this.#cache;
    if (this.#isCleaning) return;
    this.#isCleaning = true;
    const { frames } = cache;
    const isOld = (frame: number): boolean => frames.usedAt(frame) < cache.restedStep || cache.writeError !== null;
    while (this.isCleaningDue && !cache.isClosed) {
      const count = cache.writeError ? frames.count : this.#cleanedFrames;
      const ahead: number[] = [];
      for (let at = 1; at <= count; at += 1) {
        const frame = (cache.hand + at) % frames.count;
        if ((frames.flagsOf(frame) & DIRTY) !== 0) ahead.push(frame);
      }
      this.#cleanedAtHand = cache.hand;
      await this.#writeAll(ahead, isOld);
      if (cache.writeError) break;
    }
    this.#isCleaning = false;
  }

  /** Writes the new pages that will be evicted first, so that their eviction doesn't block the thread. It never rejects. */
  async writePassing(): Promise<void> {
    const { frames, newestPassing } = this.#cache;
    await this.#writeAll(newestPassing, (frame) => (frames.flagsOf(frame) & PASSING) !== 0);
  }

  /**
   * Makes these pages durable. A pin must keep them from changing.
   *
   * @returns the error if a write has failed, which can be repeated
   * @throws if the sync fails. The content of the file is then unknown (rule S10)
   */
  async flush(stampMax: number, isWanted: (number: number) => boolean): Promise<Error | null> {
    const cache = this.#cache;
    const { frames } = cache;
    const belongs = (frame: number): boolean => frames.stampOf(frame) <= stampMax && isWanted(frames.numberOf(frame));
    for (;;) {
      await Promise.all([...this.#writes]);
      if (cache.isClosed) return new PagesClosedError();
      const changed: number[] = [];
      let isWriting = false;
      for (let frame = 0; frame < frames.count; frame += 1) {
        if ((frames.flagsOf(frame) & DIRTY) !== 0 && belongs(frame)) changed.push(frame);
        else if (cache.writing.has(frames.numberOf(frame)) && belongs(frame)) isWriting = true;
      }
      if (changed.length === 0 && !isWriting) break;
      const error = await this.#writeAll(changed, belongs);
      if (error) return error;
    }
    await cache.file.sync();
    return null;
  }

  /** Resolves once nothing uses the file any more. The cache must be closed. */
  async drain(): Promise<void> {
    await Promise.allSettled([...this.#writes, ...this.#reads.values(), ...this.#uncachedReads]);
  }

  /** In the order of the file. Frames may get other pages meanwhile, so each one is checked when its turn comes. */
  async #writeAll(candidates: readonly number[], isWanted: (frame: number) => boolean): Promise<Error | null> {
    const cache = this.#cache;
    const { frames } = cache;
    const isDue = (frame: number): boolean => frame !== NO_FRAME && (frames.flagsOf(frame) & DIRTY) !== 0 && isWanted(frame);
    const numbers = Uint32Array.from(candidates.filter(isDue), (frame) => frames.numberOf(frame)).sort();
    const outcome: { error: Error | null } = { error: null };
    const own = new Set<Promise<void>>();
    const writingMax = Math.min(WRITING_PAGES_MAX, (frames.count * WRITING_SHARE) / 2);
    for (const number of numbers) {
      // A frame that is being written can't be freed. If writes overlapped, one could always be in the way (rule S17).
      while (this.#writes.size >= (cache.isOversized ? 1 : WRITES_AT_ONCE) || cache.writing.size > writingMax)
        await Promise.race(this.#writes);
      if (outcome.error || cache.isClosed) break;
      const frame = frames.find(number);
      if (!isDue(frame) || cache.writing.has(number)) continue;
      const run = cache.runFrom(frame, isWanted).slice(0, Math.ceil(writingMax));
      const write: Promise<void> = this.#write(run).then((error) => {
        outcome.error ??= error;
        this.#writes.delete(write);
        own.delete(write);
        if (!error && cache.isOversized && !cache.isClosed) cache.resize(cache.bytesMax);
      });
      this.#writes.add(write);
      own.add(write);
    }
    await Promise.all(own);
    return outcome.error;
  }

  async #write(run: readonly number[]): Promise<Error | null> {
    const cache = this.#cache;
    const { frames } = cache;
    const first = frames.numberOf(run[0] ?? NO_FRAME);
    const stamps = run.map((frame) => frames.stampOf(frame));
    const unchanged = (): number[] => run.filter((frame, at) => frames.stampOf(frame) === stamps[at]);
    for (let at = 0; at < run.length; at += 1) cache.writing.add(first + at);
    try {
      await this.#queue.run('write', async () => cache.file.writeLater(first, cache.sealAll(run)));
      cache.onWritten(first, run.length);
      for (const frame of unchanged()) if ((frames.flagsOf(frame) & RETIRED) !== 0) cache.release(frame);
      return null;
    } catch (error) {
      cache.onUnwritten(unchanged(), error);
      return cache.writeError;
    } finally {
      for (let at = 0; at < run.length; at += 1) cache.writing.delete(first + at);
    }
  }
}
