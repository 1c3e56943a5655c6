/** Long values, and trees that were loaded in order, lie in consecutive pages. Blocking reads of those take one call for many. */
import { damageOf, PAGE_BYTES } from './layout.ts';
import type { PageFile } from './page-file.ts';

const WINDOW_PAGES = 32;
/** A miss this close after the last one counts as the next of a sequence. Indexes and branches lie between its pages. */
const GAP_PAGES_MAX = 2;

export class SequentialReads {
  readonly #file: PageFile;
  #window: Buffer | null = null;
  #first = -WINDOW_PAGES;
  #last = -WINDOW_PAGES;

  constructor(file: PageFile) {
    this.#file = file;
  }

  /** False if the page has to be read by itself. The window may be outdated, which the stamp shows (rule S32). */
  read(number: number, stamp: number, target: Buffer): boolean {
    const follows = number > this.#last && number <= this.#last + GAP_PAGES_MAX;
    this.#last = number;
    const isInWindow = number >= this.#first && number < this.#first + WINDOW_PAGES;
    if (!isInWindow && !(follows && this.#fill(number))) return false;
    const start = (number - this.#first) * PAGE_BYTES;
    this.#window?.copy(target, 0, start, start + PAGE_BYTES);
    return damageOf(target, number, stamp) === null;
  }

  #fill(first: number): boolean {
    this.#first = -WINDOW_PAGES;
    try {
      this.#file.read(first, (this.#window ??= Buffer.allocUnsafeSlow(WINDOW_PAGES * PAGE_BYTES)));
    } catch {
      // The unreadable page may be another one.
      return false;
    }
    this.#first = first;
    return true;
  }
}
