/**
 * Decides which pages are in memory. A miss reads the page at once, and takes the frame that was unused the longest among a few. Frames
 * of the current step are never taken, so an operation on a tree can keep views of its whole path (rule S30).
 */
import { assert } from '../../base/assert.ts';
import { errorMessage } from '../../base/error-message.ts';
import { DIRTY, Frames, NO_FRAME, PASSING, RETIRED, SEALED } from './frames.ts';
import type { Page } from './frames.ts';
import { damageOf, NO_PAGE, PAGE_BYTES, seal } from './layout.ts';
import type { Reference } from './layout.ts';
import { PageDamagedError, PagesClosedError, PagesUnwritableError } from './page-file.ts';
import type { PageFile } from './page-file.ts';
import type { ReadRun } from './read-runs.ts';
import { pageIn, readTogether, RUN_PAGES_MAX, runsOf } from './read-runs.ts';

export const CACHE_BYTES_MIN = 16 * PAGE_BYTES;

/** A victim is the best of this many frames. */
const SAMPLE_FRAMES = 8;
/** While at most this share of the frames has changed, those stay until they are much older than other victims. */
const SPARED_DIRTY_SHARE = 1 / 2;
/** From this multiple of the victims' age on, such a page is written in the background. From the second one on, it may be a victim. */
const RESTED_AGE_FACTOR = 2;
const SPARED_AGE_FACTOR = 3;
/** A page that was used within this many steps will probably change again. */
const RECENT_STEPS = 256;
/** The age of victims is an average of about this many. */
const AVERAGED_VICTIMS = 64;
/** A page is stale if it wasn't used for this many steps times the number of frames. */
const STALE_STEPS_PER_FRAME = 16;
/** The pages of scans, long values and blocks are evicted first, except for this many of the newest, or an eighth of a small cache. */
const PASSING_FRAMES_MAX = 1024;
/** If the disk takes no writes, the cache may exceed its size by this share and this many frames, so that an entry can be finished. */
const OVERDRAFT_SHARE = 1 / 8;
const OVERDRAFT_FRAMES = 1024;
/** A miss counts as recent for this many steps, which is about a second of work. */
const RECENT_MISS_STEPS = 1_000_000;
const DAMAGED_PAGES_MAX = 4096;
/** What a frame holds once it is free, if `poisonsFrames` is set. */
const POISON = 0xdb;

export interface CacheOptions {
  readonly bytesMax: number;
  /** Overwrites each frame that is given up, so that tests find a view that was kept. */
  readonly poisonsFrames?: boolean;
}

/** What the owner of a cache can react to. None of these may use the pages. */
export interface CacheEvents {
  /** Called before the error is thrown. */
  damaged(error: PageDamagedError): void;
  /** Called before and after the thread waits for the disk. */
  blocking(isWaiting: boolean): void;
  /** Called before and after a command or an entry waits for pages, whether or not that blocks the thread. */
  missing(isWaiting: boolean): void;
  /** Frames are being reused, so changed pages should be written before their turn comes. */
  crowded(): void;
  /** A key is searched in the layers. Even with cached pages, that takes many times as long as in a tree. */
  searching(): void;
}

export const NO_EVENTS: CacheEvents = {
  damaged: () => undefined,
  blocking: () => undefined,
  missing: () => undefined,
  crowded: () => undefined,
  searching: () => undefined,
};

/** Ends an attempt (attempts.ts). There is only one, because a stack trace takes longer than most attempts. */
export const ABANDONED = new Error('a page is not cached');

export interface WantedPage extends Reference {
  /** Set if only a copy of one of its records will stay in the cache: the share of a page that this takes. */
  readonly keptShare?: number;
}

export class Cache {
  readonly frames: Frames;
  readonly file: PageFile;
  events = NO_EVENTS;
  /** Counts the operations. */
  step = 1;
  dirtyFrames = 0;
  /** Since the start. */
  readonly counts = { hits: 0, misses: 0, readAhead: 0, written: 0 };
  /** Those of the `misses` and of the pages read ahead that commands and entries have waited for. */
  readonly awaited = { misses: 0, readAhead: 0 };
  /** The pages that are being written in the background. Their numbers aren't written again meanwhile (rule S31). */
  readonly writing = new Set<number>();
  /** By number. They aren't read again until they are removed from here, because a failing disk can take seconds for each. */
  readonly damaged = new Map<number, PageDamagedError>();
  /** Counts the reads that have met any of them. */
  damageCount = 0;
  /** Why the last write failed; null if it succeeded. */
  writeError: Error | null = null;
  /** One more than the highest page that the file has. */
  fileEnd = 0;
  /** Where the search for a victim continues. */
  hand = 0;
  isClosed = false;
  /** While this is set, every page that is read counts as passing (long-scan.ts). */
  isScanning = false;
  /** Set during an attempt: the pages to load if it is abandoned. */
  wanted: WantedPage[] | null = null;
  /** Later pages were created by the attempt itself, so loading them would not help the next one. */
  wantedStampMax = 0;
  /** Whether the running attempt has missed a page. Its work may have caught that error. */
  isAbandoned = false;
  #missedAtStep = -Infinity;
  #victimAgeSteps = 0;
  #isCounting = true;
  #framesMax: number;
  readonly #poisonsFrames: boolean;
  /** Oldest first, from `#passingStart` on. */
  #passing: number[] = [];
  #passingStart = 0;

  constructor(file: PageFile, { bytesMax, poisonsFrames = false }: CacheOptions) {
    this.file = file;
    this.#framesMax = framesOf(bytesMax);
    this.frames = new Frames(this.#framesMax);
    this.#poisonsFrames = poisonsFrames;
  }

  /** The memory that it has taken so far. */
  get bytes(): number {
    return this.frames.count * PAGE_BYTES;
  }

  get bytesMax(): number {
    return this.#framesMax * PAGE_BYTES;
  }

  get isFull(): boolean {
    return this.frames.count + this.frames.arenaFrames > this.#framesMax && this.frames.used + SAMPLE_FRAMES > this.frames.count;
  }

  get hasMissedRecently(): boolean {
    return this.step - this.#missedAtStep < RECENT_MISS_STEPS;
  }

  /** Changed pages that were last used before this step should be written, because eviction will want their frames. */
  get restedStep(): number {
    return this.step - Math.max(RECENT_STEPS, this.#sparesDirty ? RESTED_AGE_FACTOR * this.#victimAgeSteps : 0);
  }

  get #sparesDirty(): boolean {
    return this.dirtyFrames <= SPARED_DIRTY_SHARE * this.frames.count;
  }

  /** Whether it still has to shrink. */
  get isOversized(): boolean {
    return this.frames.count > this.#framesMax;
  }

  /** Whether changes pile up because the disk doesn't take them. */
  get isStuck(): boolean {
    return this.writeError !== null && 2 * this.dirtyFrames > this.#framesMax;
  }

  /** Call this between operations. A smaller size frees memory at once, as far as changed pages can be written. */
  resize(bytesMax: number): void {
    const { frames } = this;
    this.#framesMax = Math.max(framesOf(bytesMax), frames.arenaFrames);
    this.step += 1;
    while (this.isOversized) {
      for (let frame = frames.count - frames.arenaFrames; frame < frames.count; frame += 1)
        if (frames.numberOf(frame) !== NO_PAGE && !this.#evict(frame)) return;
      frames.removeArena();
    }
  }

  /** Runs work that says nothing about how well the cache serves commands. */
  uncounted<Value>(work: () => Value): Value {
    const { hits } = this.counts;
    const wasCounting = this.#isCounting;
    this.#isCounting = false;
    try {
      return work();
    } finally {
      this.counts.hits = hits;
      this.#isCounting = wasCounting;
    }
  }

  has(number: number, stamp: number): boolean {
    const frame = this.frames.find(number);
    return frame !== NO_FRAME && this.frames.stampOf(frame) === stamp;
  }

  /** @param isPassing it isn't likely to be needed again. @throws PageDamagedError */
  read(number: number, stamp: number, page: Page, isPassing = false): void {
    const { frames } = this;
    let frame = frames.find(number);
    if (frame !== NO_FRAME && frames.stampOf(frame) === stamp) this.counts.hits += 1;
    else frame = this.#load(number, stamp, isPassing || this.isScanning);
    const flags = frames.flagsOf(frame);
    if ((flags & PASSING) !== 0 && !isPassing && !this.isScanning) frames.setFlags(frame, flags & ~PASSING);
    frames.setUsedAt(frame, this.step);
    frames.show(frame, page);
    page.number = number;
    page.stamp = stamp;
  }

  /** Like `read`, but a miss goes into `spare`, a view with its own memory. So any number of pages can be read within a step. */
  peek(number: number, stamp: number, page: Page, spare: Page): void {
    const frame = this.frames.find(number);
    if (frame !== NO_FRAME && this.frames.stampOf(frame) === stamp) this.frames.show(frame, page);
    else {
      this.#abandonAttempt(number, stamp);
      this.#readFile(number, stamp, spare.whole);
      page.moveTo(spare);
    }
  }

  /** Whether the view still shows its page. If so, that stays in place during this step. */
  keep(page: Page): boolean {
    if (page.frame === NO_FRAME || this.frames.stampOf(page.frame) !== page.stamp) return false;
    this.frames.setUsedAt(page.frame, this.step);
    // The arena may have been freed and added again.
    this.frames.show(page.frame, page);
    return true;
  }

  /** Gives a new page a frame, with any content. */
  create(number: number, stamp: number, page: Page, isPassing = false): void {
    this.drop(number);
    const frame = this.#assign(number, stamp, DIRTY, isPassing);
    this.dirtyFrames += 1;
    this.frames.show(frame, page);
    page.number = number;
    page.stamp = stamp;
  }

  /** Whether the disk has the page's content, so that its frame can become that of another page. */
  isOnDisk({ frame, number }: Page): boolean {
    return (this.frames.flagsOf(frame) & DIRTY) === 0 && !this.writing.has(number);
  }

  /** Turns the frame into that of a page that is about to change. */
  rename(page: Page, number: number, stamp: number): void {
    const { frames } = this;
    if (number !== page.number) {
      this.drop(number);
      frames.renumber(page.frame, number);
    }
    if ((frames.flagsOf(page.frame) & DIRTY) === 0) this.dirtyFrames += 1;
    frames.setFlags(page.frame, DIRTY);
    frames.setStamp(page.frame, stamp);
    page.number = number;
    page.stamp = stamp;
  }

  /** Only pins still need the page, so it leaves the cache as soon as the disk has it. */
  retire(number: number): void {
    const frame = this.frames.find(number);
    if (frame === NO_FRAME) return;
    const flags = this.frames.flagsOf(frame);
    if ((flags & DIRTY) === 0 && !this.writing.has(number)) this.release(frame);
    else this.frames.setFlags(frame, flags | RETIRED);
  }

  /** Forgets the page, even if it has changed. */
  drop(number: number): void {
    const frame = this.frames.find(number);
    if (frame !== NO_FRAME) this.release(frame);
  }

  release(frame: number): void {
    if ((this.frames.flagsOf(frame) & DIRTY) !== 0) this.dirtyFrames -= 1;
    if (this.#poisonsFrames) this.frames.bytesOf(frame).fill(POISON);
    this.frames.release(frame);
  }

  /** Takes a page that was read ahead, unless the cache has this version or a later one. Call it between operations. */
  offer({ number, stamp }: Reference, bytes: Buffer, isPassing: boolean): void {
    const frame = this.frames.find(number);
    if (this.isClosed || (frame !== NO_FRAME && this.frames.stampOf(frame) >= stamp) || damageOf(bytes, number, stamp) !== null)
      return;
    if (frame !== NO_FRAME) this.release(frame);
    this.step += 1;
    this.frames.bytesOf(this.#assign(number, stamp, SEALED, isPassing)).set(bytes);
    this.counts.readAhead += 1;
  }

  #load(number: number, stamp: number, isPassing: boolean): number {
    if (this.isClosed) throw new PagesClosedError();
    const outdated = this.frames.find(number);
    if (outdated !== NO_FRAME) {
      assert(this.frames.stampOf(outdated) < stamp, 'nothing refers to a page that was replaced (rule S30)');
      this.release(outdated);
    }
    this.#abandonAttempt(number, stamp);
    const frame = this.#assign(number, stamp, SEALED, isPassing);
    try {
      this.#readFile(number, stamp, this.frames.bytesOf(frame));
    } catch (error) {
      this.release(frame);
      throw error;
    }
    return frame;
  }

  #abandonAttempt(number: number, stamp: number): void {
    const known = this.damaged.get(number);
    if (known?.stamp === stamp) {
      this.damageCount += 1;
      throw known;
    }
    if (!this.wanted || stamp > this.wantedStampMax) return;
    this.wanted.push({ number, stamp });
    this.isAbandoned = true;
    throw ABANDONED;
  }

  /** How many pages `expect` takes at most. Blocking reads go into the frames that scans take turns in. */
  get expectedCountMax(): number {
    return Math.ceil(Math.min(this.wanted ? PASSING_FRAMES_MAX : PASSING_FRAMES_MAX / 4, this.#framesMax / 16));
  }

  /**
   * Names uncached pages that are about to be needed. An attempt loads them if it is abandoned. Any other work reads them now, in parallel.
   * Call it between operations.
   */
  expect(pages: readonly Reference[], isPassing: boolean): void {
    if (this.wanted) this.wanted.push(...pages);
    if (this.wanted || pages.length < 2 || this.isClosed) return;
    const { counts, file } = this;
    const { readAhead } = counts;
    const offerAll = (run: ReadRun, bytes: Buffer): void => {
      for (const page of run.pages) this.offer(page, pageIn(run, bytes, page), isPassing || this.isScanning);
    };
    this.#onBlocking(true, pages.length);
    try {
      readTogether(file, runsOf(pages.filter(({ number }) => !this.damaged.has(number))), offerAll);
    } finally {
      counts.readAhead = readAhead;
      this.#onBlocking(false, 0);
    }
  }

  #onBlocking(isWaiting: boolean, pageCount: number): void {
    this.counts.misses += pageCount;
    if (this.#isCounting) {
      this.awaited.misses += pageCount;
      this.#missedAtStep = this.step;
      this.events.missing(isWaiting);
    }
    this.events.blocking(isWaiting);
  }

  #readFile(number: number, stamp: number, target: Buffer): void {
    if (this.isClosed) throw new PagesClosedError();
    let damage: string | null;
    this.#onBlocking(true, 1);
    try {
      this.file.read(number, target);
      damage = damageOf(target, number, stamp);
    } catch (error) {
      damage = errorMessage(error);
    }
    this.#onBlocking(false, 0);
    if (damage === null) return;
    const error = new PageDamagedError(number, stamp, damage);
    this.damageCount += 1;
    this.#note(error);
    throw error;
  }

  /** For a page that someone else has read from the disk. If the cache has it, that is written again instead. */
  onDamage(number: number, stamp: number, reason: string): void {
    const error = new PageDamagedError(number, stamp, reason);
    if (!this.has(number, stamp)) {
      this.#note(error);
      return;
    }
    const frame = this.frames.find(number);
    const flags = this.frames.flagsOf(frame);
    if ((flags & DIRTY) === 0) this.dirtyFrames += 1;
    this.frames.setFlags(frame, flags | DIRTY);
    this.events.damaged(error);
  }

  #note(error: PageDamagedError): void {
    if (this.damaged.size < DAMAGED_PAGES_MAX) this.damaged.set(error.page, error);
    this.events.damaged(error);
  }

  #assign(number: number, stamp: number, flags: number, isPassing: boolean): number {
    const { frames } = this;
    if (!frames.hasFree) this.#makeRoom();
    const frame = frames.assign(number, stamp);
    frames.setUsedAt(frame, this.step);
    frames.setFlags(frame, isPassing ? flags | PASSING : flags);
    if (isPassing) this.#addPassing(frame);
    return frame;
  }

  #addPassing(frame: number): void {
    // Frames that were freed or used again stay in the list until their turn, so it is cleaned now and then.
    if (this.#passing.length >= 2 * this.#framesMax) {
      const waiting = this.#passing
        .slice(this.#passingStart)
        .filter((each, at) => this.#isPassingAt(each, this.#passingStart + at));
      [this.#passing, this.#passingStart] = [waiting, 0];
      for (const [at, each] of waiting.entries()) this.frames.setPassingAt(each, at);
    }
    this.frames.setPassingAt(frame, this.#passing.push(frame) - 1);
  }

  #isPassingAt(frame: number, at: number): boolean {
    return (this.frames.flagsOf(frame) & PASSING) !== 0 && this.frames.passingAt(frame) === at;
  }

  /** The frames that passing pages have taken last. */
  get newestPassing(): readonly number[] {
    return this.#passing.slice(-4 * PASSING_FRAMES_MAX);
  }

  #makeRoom(): void {
    const { frames } = this;
    if (frames.count + frames.arenaFrames <= this.#framesMax) {
      frames.addArena();
      return;
    }
    this.events.crowded();
    if (this.#evictPassing()) return;
    for (let looked = 0; looked < 2 * frames.count + SAMPLE_FRAMES; looked += SAMPLE_FRAMES) {
      const sparedSteps = this.#sparesDirty && looked < frames.count ? SPARED_AGE_FACTOR * this.#victimAgeSteps : 0;
      const victim = this.#nextVictim(this.writeError ? Infinity : sparedSteps);
      const ageSteps = this.step - frames.usedAt(victim);
      if (victim === NO_FRAME || !this.#evict(victim)) continue;
      this.#victimAgeSteps += (ageSteps - this.#victimAgeSteps) / AVERAGED_VICTIMS;
      return;
    }
    if (frames.count < this.#framesMax * (1 + OVERDRAFT_SHARE) + OVERDRAFT_FRAMES) {
      frames.addArena();
      return;
    }
    // The fault may have passed since the last write.
    const victim = this.#nextVictim(0);
    if (victim === NO_FRAME || !this.#evict(victim))
      throw new PagesUnwritableError(`failed to write pages: ${errorMessage(this.writeError)}`, { cause: this.writeError });
  }

  #evictPassing(): boolean {
    const keptCount = Math.min(PASSING_FRAMES_MAX, this.#framesMax >>> 3);
    while (this.#passing.length - this.#passingStart > keptCount) {
      const frame = this.#passing[this.#passingStart] ?? NO_FRAME;
      if (this.#isPassingAt(frame, this.#passingStart++) && this.#evict(frame)) return true;
    }
    return false;
  }

  /** Prefers a page that needs no write. @param sparedSteps changed pages that are younger stay */
  #nextVictim(sparedSteps: number): number {
    const { frames } = this;
    let victim = NO_FRAME;
    let least = Infinity;
    const staleStep = this.step - STALE_STEPS_PER_FRAME * frames.count;
    for (let left = SAMPLE_FRAMES; left > 0; left -= 1) {
      const frame = (this.hand = this.hand + 1 < frames.count ? this.hand + 1 : 0);
      const usedAt = frames.usedAt(frame);
      const isDirty = (frames.flagsOf(frame) & DIRTY) !== 0;
      if (usedAt === this.step || (isDirty && this.step - usedAt < sparedSteps)) continue;
      // A changed page counts as half as old. Retired pages have to be written soon anyway, so only stale pages go before them.
      const worth = (frames.flagsOf(frame) & RETIRED) !== 0 ? staleStep : isDirty ? (usedAt + this.step) / 2 : usedAt;
      if (worth >= least || this.writing.has(frames.numberOf(frame))) continue;
      victim = frame;
      least = worth;
    }
    return victim;
  }

  /** False if the frame has to stay. */
  #evict(frame: number): boolean {
    const { frames } = this;
    if (frames.usedAt(frame) === this.step || this.writing.has(frames.numberOf(frame))) return false;
    if ((frames.flagsOf(frame) & DIRTY) !== 0 && !this.#writeNow(frame)) return false;
    this.release(frame);
    return true;
  }

  #writeNow(frame: number): boolean {
    if (this.isClosed) throw new PagesClosedError();
    const run = this.runFrom(frame, (other) => this.frames.usedAt(other) !== this.step);
    const first = this.frames.numberOf(frame);
    this.events.blocking(true);
    try {
      this.file.write(first, this.sealAll(run));
      this.onWritten(first, run.length);
      for (const other of run.slice(1)) if ((this.frames.flagsOf(other) & RETIRED) !== 0) this.release(other);
    } catch (error) {
      this.onUnwritten(run, error);
    }
    this.events.blocking(false);
    return this.writeError === null;
  }

  /** A changed frame, and those of the pages that follow it in the file, as long as they have changed too. */
  runFrom(frame: number, isWanted: (frame: number) => boolean): number[] {
    const { frames } = this;
    const run = [frame];
    for (let number = frames.numberOf(frame) + 1; run.length < RUN_PAGES_MAX; number += 1) {
      const next = frames.find(number);
      if (next === NO_FRAME || (frames.flagsOf(next) & DIRTY) === 0 || this.writing.has(number) || !isWanted(next)) break;
      run.push(next);
    }
    return run;
  }

  /** Prepares changed frames for a write. From now on, they count as unchanged. */
  sealAll(run: readonly number[]): Buffer[] {
    const { frames } = this;
    this.dirtyFrames -= run.length;
    return run.map((frame) => {
      const bytes = frames.bytesOf(frame);
      seal(bytes, frames.numberOf(frame), frames.stampOf(frame));
      frames.setFlags(frame, (frames.flagsOf(frame) & ~DIRTY) | SEALED);
      return bytes;
    });
  }

  onWritten(first: number, count: number): void {
    this.writeError = null;
    this.counts.written += count;
    this.fileEnd = Math.max(this.fileEnd, first + count);
  }

  /** @param run the frames that still have the content that was to be written */
  onUnwritten(run: readonly number[], error: unknown): void {
    this.writeError = error instanceof Error ? error : new Error(String(error));
    this.dirtyFrames += run.length;
    for (const frame of run) this.frames.setFlags(frame, this.frames.flagsOf(frame) | DIRTY);
  }
}

function framesOf(bytes: number): number {
  return Math.floor(Math.max(bytes, CACHE_BYTES_MIN) / PAGE_BYTES);
}
