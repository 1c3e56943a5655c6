/**
 * Keeps the leader's open entry within the disk space that it was given, and its undo within the memory (rule S17). An operation that needs
 * more is stopped while the entry can still be undone: before a key's record changes, or in a shadowed page.
 */
import type { Reply } from '../../../base/reply.ts';
import { PAGE_BYTES } from '../../pages/layout.ts';
import type { Pages } from '../../pages/pages.ts';
import { UNCHECKED_BYTES } from '../limits.ts';

export interface EntryRoom {
  /** What every member has room for whenever it applies an entry: for the pages that it touches, and again for its log. */
  readonly entryBytesMax: number;
  /** What this member has left now for all of it, including its undo. */
  readonly leftBytes: number;
  /** The same for the log, which can't use free pages. */
  readonly logBytes: number;
  /** Commands that add data are refused. */
  readonly isFull: boolean;
  /** So is every other operation that turns out to add data, or to bring a cold value into the top. The rest is for cooling and deletes. */
  readonly isExhausted?: boolean;
}

export const ANY_ROOM: EntryRoom = { entryBytesMax: Infinity, leftBytes: Infinity, logBytes: Infinity, isFull: false };

/** An entry with this share of its room gets no further operation, so that each operation has the rest. */
const LARGE_SHARE = 1 / 4;

/** The open entry has to be undone. */
export class NoSpaceForEntry extends Error {
  override readonly name = 'NoSpaceForEntry';
  /** If false, the operation may fit once replaced pages and old log are free. */
  readonly isTooLarge: boolean;
  /** Set if a smaller operation wouldn't fit either. */
  readonly reply: Reply | undefined;

  constructor(isTooLarge: boolean, reply?: Reply) {
    super('the disk has no room for the entry');
    this.isTooLarge = isTooLarge;
    this.reply = reply;
  }
}

/** The open entry has to be undone. The operation may fit with the memory of the cache. */
export class NoMemoryForEntry extends Error {
  override readonly name = 'NoMemoryForEntry';

  constructor() {
    super('the member has no memory for the entry');
  }
}

export interface EntrySizes {
  readonly loggedBytes: () => number;
  /** The earlier records that the undo log holds. */
  readonly undoBytes: () => number;
  readonly workingBytes: () => number;
}

export class EntrySpace {
  room = ANY_ROOM;
  /** How often a change has brought a cold value into the top. */
  warmedCount = 0;
  readonly #pages: Pages;
  readonly #sizes: EntrySizes;
  #usedBefore = 0;

  constructor(pages: Pages, sizes: EntrySizes) {
    this.#pages = pages;
    this.#sizes = sizes;
  }

  begin(room: EntryRoom): void {
    this.room = room;
    this.#usedBefore = this.#pages.store.usedBytes;
    this.#pages.countTouched();
  }

  /** What the entry would add right after a checkpoint. Its undo adds at most as much. */
  get touchedBytes(): number {
    return this.#pages.touchedCount * PAGE_BYTES;
  }

  /** How many keys or elements the leader's own upkeep may still change in this entry, if each has its own page. */
  get upkeepCountMax(): number {
    const { entryBytesMax, leftBytes } = this.room;
    return Math.max(0, Math.floor((LARGE_SHARE * Math.min(entryBytesMax, leftBytes / 2) - this.touchedBytes) / PAGE_BYTES));
  }

  get isLarge(): boolean {
    return this.#exceedsEntry(LARGE_SHARE) || this.#exceedsLeft(LARGE_SHARE);
  }

  /** @throws NoSpaceForEntry, NoMemoryForEntry */
  readonly check = (): void => {
    if (this.#exceedsEntry(1) || this.#exceedsLeft(1)) throw new NoSpaceForEntry(this.#exceedsEntry(1));
    const undoBytes = this.#sizes.undoBytes();
    if (undoBytes > UNCHECKED_BYTES && undoBytes > this.#sizes.workingBytes()) throw new NoMemoryForEntry();
  };

  #exceedsEntry(share: number): boolean {
    return Math.max(this.touchedBytes, this.#sizes.loggedBytes()) > share * this.room.entryBytesMax;
  }

  #exceedsLeft(share: number): boolean {
    const loggedBytes = this.#sizes.loggedBytes();
    const bytes = this.#pages.store.usedBytes - this.#usedBefore + this.touchedBytes + loggedBytes;
    return bytes > share * this.room.leftBytes || loggedBytes > share * this.room.logBytes;
  }
}
