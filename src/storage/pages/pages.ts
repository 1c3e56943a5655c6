/**
 * The pages of one version of the data. It decides whether a change may happen in place, and when a page is free (rule S31). Trees and
 * blobs do all their reading and writing through it.
 */
import { assert } from '../../base/assert.ts';
import { Bitmap } from './bitmap.ts';
import type { Cache } from './cache.ts';
import { Page, SEALED } from './frames.ts';
import { Garbage } from './garbage.ts';
import { CREATED, DETACHED, REPLACED } from './journal.ts';
import type { Journal } from './journal.ts';
import { isBare, NO_PAGE } from './layout.ts';
import type { Reference } from './layout.ts';
import { PagesClosedError } from './page-file.ts';
import type { PageStore } from './page-store.ts';
import { path } from './path.ts';
import { Pins } from './pins.ts';
import type { Steps } from '../../base/steps.ts';

/** While it lasts, all pages that could be reached when it was taken stay as they are. */
export interface Pin {
  readonly stamp: number;
  readonly hasEnded: boolean;
  /** May be called more than once. */
  release(): void;
}

/** The next checkpoint frees what the previous one holds, but not what readers hold. */
export type PinHolder = 'checkpoint' | 'reader';

/** What a checkpoint must store besides the roots. */
export interface PagesImage {
  readonly stamp: number;
  readonly used: Bitmap;
  readonly garbage: readonly Reference[];
}

/** What a pass of the tidier might gain. These are estimates, because detached trees aren't read. */
export interface Looseness {
  /** The unused room in the leaves. */
  slackBytes: number;
  /** What deleted and shortened records have given up since the last pass. */
  releasedBytes: number;
}

/** Something that only one command needs, unless the command keeps it. */
export interface Temporary {
  end(): void;
}

const original = new Page();

export class Pages {
  readonly store: PageStore;
  readonly cache: Cache;
  readonly garbage = new Garbage(this);
  /** Set while changes may have to be undone. */
  journal: Journal | null = null;
  /** May throw to stop an entry. It is only called where the journal can undo half a change. */
  checkSpace: (() => void) | null = null;
  /** The pages that were changed or created since `countTouched`. */
  touchedCount = 0;
  readonly looseness: Looseness = { slackBytes: 0, releasedBytes: 0 };
  /** Only for the fork of a long reply (leases.ts). A walk calls it with a function that reads the next bytes, without advancing. */
  onWalk: ((readNext: (bytes: number) => void) => void) | null = null;
  /** Pages up to this stamp belong to the version that this one is a fork of. */
  readonly baseStamp: number;
  readonly #base: Pin | null;
  /** Its own pages that aren't replaced yet. */
  #own = new Bitmap();
  readonly #pins: Pins;
  #savepointStamp = 0;
  /** Later pages are part of `touchedCount`. */
  #countedAfterStamp = 0;
  #temporaries: Temporary[] = [];
  #isClosed = false;
  #hasEnded = false;

  /** @param base for `fork` */
  constructor(store: PageStore, base: Pin | null = null) {
    this.store = store;
    this.cache = store.cache;
    this.#pins = new Pins(store.free);
    this.#base = base;
    this.baseStamp = base?.stamp ?? 0;
  }

  /** The version in a checkpoint. The pin keeps it intact on disk. The store must have no other pages yet. */
  static *open(store: PageStore, { stamp, used, garbage }: PagesImage): Steps<{ readonly pages: Pages; readonly pin: Pin }> {
    const pages = new Pages(store);
    pages.#own = used;
    for (const start of used.chunkStarts) {
      store.allocator.changeChunk('take', used, start);
      yield;
    }
    for (const { number, stamp: own } of garbage) pages.garbage.add(number, own);
    store.continueAfter(stamp);
    return { pages, pin: pages.pin('checkpoint') };
  }

  /** The numbers of its own pages, including garbage, and of the replaced ones that pins still need. */
  get counts(): Readonly<Record<'own' | 'held' | 'pins', number>> {
    return { own: this.#own.count, held: this.#pins.heldCount, pins: this.#pins.count };
  }

  get heldCount(): number {
    return this.#pins.heldCount;
  }

  get heldForReadersCount(): number {
    return this.#pins.heldForReadersCount;
  }

  /** One more than the highest of its own pages. */
  get ownEnd(): number {
    return this.#own.end;
  }

  countTouched(): void {
    this.touchedCount = 0;
    this.#countedAfterStamp = this.store.nextStamp(true);
  }

  /** @param bytes negative if leaves have less unused room now */
  addSlack(bytes: number): void {
    this.looseness.slackBytes = Math.max(0, this.looseness.slackBytes + bytes);
  }

  /** Like `addSlack`, for records that have been deleted, or have another length. */
  release(bytes: number): void {
    this.addSlack(bytes);
    if (bytes > 0) this.looseness.releasedBytes += bytes;
  }

  /** Whether reads are unlikely to wait for the disk, because the cache has as many pages as this version. */
  get isCached(): boolean {
    const { cache } = this;
    // A fork may need any page in use. After a recent miss, assume that replaced pages have displaced some of this version's.
    return cache.frames.used >= (this.#base || cache.hasMissedRecently ? this.store.allocator.count : this.#own.count);
  }

  get isOpen(): boolean {
    return !this.#isClosed && !this.cache.isClosed;
  }

  owns(number: number): boolean {
    return this.#own.has(number);
  }

  /** Begins an operation on a tree or blob. The views of earlier ones are no longer valid. @throws PagesClosedError */
  begin(): void {
    if (this.#hasEnded) throw new PagesClosedError();
    this.cache.step += 1;
  }

  /** Shows a new page with any content. */
  create(page: Page, isShadowed: boolean, hasNoReferences: boolean, isPassing = false): void {
    const stamp = this.store.nextStamp(hasNoReferences);
    this.touchedCount += 1;
    this.cache.create(this.#allocate(stamp, isShadowed), stamp, page, isPassing);
  }

  #allocate(stamp: number, isShadowed: boolean): number {
    assert(!this.#isClosed, 'closed pages are not changed');
    if (isShadowed) this.checkSpace?.();
    const number = this.store.allocator.allocate();
    this.#own.add(number);
    if (isShadowed) this.journal?.add(CREATED, number, stamp);
    return number;
  }

  /**
   * Call this before a page changes. If it returns true, the view has another reference, which the caller must store in place of the old one.
   *
   * @param getsReferences the change adds a reference to another page
   */
  change(page: Page, isShadowed: boolean, getsReferences = false): boolean {
    const { cache } = this;
    const { number, stamp } = page;
    const keptStamp = isShadowed && this.journal ? this.#savepointStamp : 0;
    const isShared = stamp <= this.#pins.stamp || stamp <= this.baseStamp || stamp <= keptStamp;
    const isWritable = !isShared && (cache.frames.flagsOf(page.frame) & SEALED) === 0 && !(getsReferences && isBare(stamp));
    if (stamp <= this.#countedAfterStamp && (!isWritable || cache.frames.mark(page.frame, this.#countedAfterStamp)))
      this.touchedCount += 1;
    if (isWritable) return false;
    const newStamp = this.store.nextStamp(isBare(stamp) && !getsReferences);
    if (!isShared) {
      cache.rename(page, number, newStamp);
      return true;
    }
    const newNumber = this.#allocate(newStamp, isShadowed);
    // The version that a fork began with still uses the old page.
    if (stamp > this.baseStamp && cache.isOnDisk(page)) cache.rename(page, newNumber, newStamp);
    else {
      original.moveTo(page);
      cache.create(newNumber, newStamp, page);
      page.copyFrom(original);
    }
    this.remove(number, stamp, isShadowed);
    return true;
  }

  /** One page is no longer needed. Views of it are invalid. */
  remove(number: number, stamp: number, isShadowed: boolean): void {
    if (isShadowed && this.journal) this.journal.add(REPLACED, number, stamp);
    else this.retire(number, stamp);
  }

  /** A page is no longer needed, nor is any that it refers to. They stay readable until `settle`. */
  detach(number: number, stamp: number, isUndoable = true): void {
    if (number === NO_PAGE) return;
    if (isUndoable && this.journal) this.journal.add(DETACHED, number, stamp);
    else this.garbage.add(number, stamp);
  }

  /** Frees a page, or leaves it to the pins that reach it. */
  retire(number: number, stamp: number): void {
    if (stamp <= this.baseStamp) return;
    assert(this.#own.delete(number), 'a page is replaced once');
    if (stamp > this.#pins.stamp) this.store.free(number);
    else {
      this.#pins.hold(number, stamp);
      this.store.retiredCount += 1;
      this.cache.retire(number);
    }
  }

  /** From now on, shadowed pages are copied before they change. Returns the position in the journal, which must be set. */
  savepoint(): number {
    this.#savepointStamp = this.store.lastStamp;
    return this.journal?.length ?? 0;
  }

  /** Frees what was created since a savepoint. The caller goes back to the references that it had then. */
  rollBack(journal: Journal, position = 0): void {
    journal.forEach(position, (kind, number, stamp) => {
      if (kind === CREATED) this.retire(number, stamp);
    });
    journal.truncate(position);
  }

  /** Frees what was replaced, and empties the journal. Journals are committed in their order. */
  commit(journal: Journal): void {
    if (journal.length === 0) return;
    journal.forEach(0, (kind, number, stamp) => {
      if (kind === REPLACED) this.retire(number, stamp);
      else if (kind === DETACHED) this.garbage.add(number, stamp);
    });
    journal.truncate(0);
  }

  /** Ends at the next `settle`. */
  addTemporary(temporary: Temporary): void {
    this.#temporaries.push(temporary);
  }

  /** Call this between commands. Only references that are stored or pinned stay valid (rule S30). */
  settle(): void {
    if (this.#temporaries.length > 0) for (const temporary of this.#temporaries.splice(0)) temporary.end();
    if (this.garbage.isDue) this.garbage.collect();
    path.forget();
  }

  pin(holder: PinHolder = 'reader'): Pin {
    if (this.#hasEnded) throw new PagesClosedError();
    const stamp = this.#pins.isNewestHolding ? this.store.nextStamp(true) : this.store.lastStamp;
    this.#pins.add(stamp, holder === 'reader');
    const pin = {
      stamp,
      hasEnded: false,
      release: (): void => {
        if (pin.hasEnded) return;
        pin.hasEnded = true;
        this.#pins.remove(stamp, holder === 'reader');
        this.#endIfUnused();
      },
    };
    return pin;
  }

  /** A version that begins with the pages of this one. Changes of either don't affect the other. It must be ended. */
  fork(): Pages {
    return new Pages(this.store, this.pin());
  }

  /** A fork that ends with the current command. */
  temporaryFork(): Pages {
    const fork = this.fork();
    this.addTemporary(fork);
    return fork;
  }

  /** The state that these uncommitted journals lead to. Take a pin at the same time. */
  image(journals: readonly Journal[]): PagesImage {
    assert(this.#base === null && this.#temporaries.length === 0, 'a checkpoint is taken of the data itself, between commands');
    const [used, garbage] = [this.#own.clone(), this.garbage.list()];
    for (const journal of journals) {
      journal.forEach(0, (kind, number, stamp) => {
        if (kind === REPLACED) used.delete(number);
        else if (kind === DETACHED) garbage.push({ number, stamp });
      });
    }
    return { stamp: this.store.lastStamp, used, garbage };
  }

  /** Frees all its pages without reading them, as soon as it has no pins and forks. May be called more than once. */
  end(): void {
    for (const temporary of this.#temporaries.splice(0)) temporary.end();
    this.#isClosed = true;
    this.#endIfUnused();
  }

  #endIfUnused(): void {
    if (!this.#isClosed || this.#hasEnded || this.#pins.stamp > 0) return;
    this.#hasEnded = true;
    this.garbage.clear();
    this.store.freeAll(this.#own);
    this.#own = new Bitmap();
    this.#base?.release();
  }
}
