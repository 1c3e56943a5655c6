/** Detached trees and blobs. Their pages are freed a few at a time, because finding them may need the disk. */
import { Page } from './frames.ts';
import { isBare } from './layout.ts';
import type { Reference } from './layout.ts';
import { PageDamagedError } from './page-file.ts';
import type { Pages } from './pages.ts';
import { forEachReference } from './references.ts';

/** After a command, this many pages are freed for each reference that it has added. That covers a value of 1 MiB. */
const PAGES_PER_ADDED = 256;
/** With more references, commands wait for the disk, so that the list can't grow without a limit. */
const REFERENCES_MAX = 65_536;

const page = new Page();

export class Garbage {
  /** Whether something frees the pages that aren't cached. If not, commands wait for them. */
  isCollectedInBackground = false;
  readonly #pages: Pages;
  /** Number and stamp of each reference. The last one is next, so a tree adds only its depth times its width. */
  #stack: number[] = [];
  #duePages = 0;

  constructor(pages: Pages) {
    this.#pages = pages;
  }

  get count(): number {
    return this.#stack.length / 2;
  }

  get isDue(): boolean {
    return this.#duePages > 0;
  }

  add(number: number, stamp: number): void {
    this.#push(number, stamp);
    this.#duePages += PAGES_PER_ADDED;
  }

  /** Everything below a page of the version that a fork began with belongs to that version, too. */
  readonly #push = (number: number, stamp: number): void => {
    if (stamp > this.#pages.baseStamp) this.#stack.push(number, stamp);
  };

  /** The references that come next, the last one first. */
  list(countMax = Infinity): Reference[] {
    const stack = this.#stack;
    const start = Math.max(0, stack.length - 2 * countMax);
    const at = (position: number): Reference => ({ number: stack[position] ?? 0, stamp: stack[position + 1] ?? 0 });
    return Array.from({ length: (stack.length - start) / 2 }, (_, position) => at(start + 2 * position));
  }

  /** Those among the next ones that have to be read. */
  unread(countMax: number): Reference[] {
    return this.list(countMax)
      .filter(({ stamp }) => !isBare(stamp))
      .reverse();
  }

  clear(): void {
    this.#stack = [];
    this.#duePages = 0;
  }

  /** Frees the share of the last command. */
  collect(): void {
    const [pagesMax, isBackground] = [this.#duePages, this.isCollectedInBackground];
    this.#duePages = 0;
    if (isBackground) this.free(pagesMax, this.count > REFERENCES_MAX);
    else this.free(Infinity, true);
  }

  /** Call this between commands. Returns how many pages it has freed. @param mayWait if false, it stops at a page that isn't cached */
  free(pagesMax: number, mayWait: boolean): number {
    const pages = this.#pages;
    const stack = this.#stack;
    let count = 0;
    for (; count < pagesMax && stack.length > 0; count += 1) {
      const [number = 0, stamp = 0] = [stack.at(-2), stack.at(-1)];
      if (!isBare(stamp) && !mayWait && !pages.cache.has(number, stamp)) break;
      const isReadable = !isBare(stamp) && this.#read(number, stamp);
      stack.length -= 2;
      if (isReadable) forEachReference(page, this.#push);
      pages.retire(number, stamp);
    }
    return count;
  }

  /** The pages below a damaged one stay in use until the member gets a new copy. */
  #read(number: number, stamp: number): boolean {
    try {
      this.#pages.begin();
      this.#pages.cache.read(number, stamp, page, true);
      return true;
    } catch (error) {
      if (error instanceof PageDamagedError) return false;
      throw error;
    }
  }
}
