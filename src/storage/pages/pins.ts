/** Keeps replaced pages for as long as a pin can reach them (rule S31). */
import { assert } from '../../base/assert.ts';
import { PageSet } from './bitmap.ts';

/** The pins that were taken at one stamp. */
interface Mark {
  readonly stamp: number;
  holders: number;
  /** The holders other than checkpoints. */
  readers: number;
  /** The pages that were replaced while this was the newest mark, by the stamp of the oldest mark that reaches them. */
  readonly held: Map<number, PageSet>;
}

export class Pins {
  /** Pages up to this stamp must not change; 0 without a pin. */
  stamp = 0;
  /** The pages that only pins need. */
  heldCount = 0;
  /** Oldest first. */
  readonly #marks: Mark[] = [];
  readonly #free: (number: number) => void;

  constructor(free: (number: number) => void) {
    this.#free = free;
  }

  get count(): number {
    return this.#marks.reduce((sum, { holders }) => sum + holders, 0);
  }

  /** The part of `heldCount` that the end of all checkpoints wouldn't free. */
  get heldForReadersCount(): number {
    let [count, readerStamp] = [0, 0];
    for (const { stamp, readers, held } of this.#marks) {
      if (readers > 0) readerStamp = stamp;
      if (readerStamp > 0) for (const [oldestStamp, pages] of held) count += oldestStamp <= readerStamp ? pages.count : 0;
    }
    return count;
  }

  /** Whether pages were replaced since the newest pin. A further pin with its stamp would keep them, although it can't reach them. */
  get isNewestHolding(): boolean {
    return (this.#marks.at(-1)?.held.size ?? 0) > 0;
  }

  /** @param stamp the newest one */
  add(stamp: number, isReader: boolean): void {
    let newest = this.#marks.at(-1);
    if (newest?.stamp !== stamp) this.#marks.push((newest = { stamp, holders: 0, readers: 0, held: new Map() }));
    newest.holders += 1;
    newest.readers += Number(isReader);
    this.stamp = stamp;
  }

  /** For a replaced page whose stamp is at most `stamp`. */
  hold(number: number, stamp: number): void {
    const [oldest, newest] = [this.#marks[this.#firstFrom(stamp)], this.#marks.at(-1)];
    assert(oldest !== undefined && newest !== undefined, 'a pin reaches the page');
    setFor(newest, oldest.stamp).add(number);
    this.heldCount += 1;
  }

  remove(stamp: number, isReader: boolean): void {
    const at = this.#firstFrom(stamp);
    const [earlier, mark] = [this.#marks[at - 1], this.#marks[at]];
    assert(mark?.stamp === stamp, 'a pin is released once');
    mark.readers -= Number(isReader);
    if ((mark.holders -= 1) > 0) return;
    this.#marks.splice(at, 1);
    this.stamp = this.#marks.at(-1)?.stamp ?? 0;
    for (const [oldestStamp, pages] of mark.held) {
      if (earlier && earlier.stamp >= oldestStamp) this.#pass(pages, earlier, oldestStamp);
      else {
        this.heldCount -= pages.count;
        pages.forEach(this.#free);
      }
    }
  }

  #pass(pages: PageSet, mark: Mark, oldestStamp: number): void {
    const others = mark.held.get(oldestStamp);
    const [larger, smaller] = others && others.count > pages.count ? [others, pages] : [pages, others];
    smaller?.forEach((number) => larger.add(number));
    mark.held.set(oldestStamp, larger);
  }

  #firstFrom(stamp: number): number {
    let [low, high] = [0, this.#marks.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#marks[middle]?.stamp ?? 0) < stamp) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function setFor({ held }: Mark, oldestStamp: number): PageSet {
  let pages = held.get(oldestStamp);
  if (!pages) held.set(oldestStamp, (pages = new PageSet()));
  return pages;
}
