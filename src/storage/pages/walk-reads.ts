/** Gets the pages for a walk (walk.ts). They come from the disk even if they are cached, because a restart would need those. */
import { errorMessage } from '../../base/error-message.ts';
import { DIRTY } from './frames.ts';
import { damageOf, PAGE_BYTES } from './layout.ts';
import { PagesClosedError } from './page-file.ts';
import type { Pages } from './pages.ts';
import type { PageRequest, Reading } from './walk.ts';
import { RUN_PAGES_MAX } from './read-runs.ts';

/**
 * Blocks the thread.
 *
 * @param onPage may name a further reason why the page is bad
 */
export function readAtOnce<Value>(pages: Pages, reading: Reading<Value>, onPage?: (number: number) => string | null): Value {
  const reads = new WalkReads(pages);
  for (let next = reading.next(null); ;) {
    if (next.done) return next.value;
    next = reading.next(onPage?.(next.value.page.number) ?? reads.now(next.value));
  }
}

/**
 * Makes one call to the disk at a time. The pages must be a fork.
 *
 * @param pace is awaited after each page, with the bytes that were read for it
 * @throws PagesClosedError if the fork has ended meanwhile
 */
export async function readSlowly<Value>(
  pages: Pages,
  reading: Reading<Value>,
  pace: (bytes: number) => Promise<void>,
): Promise<Value> {
  const reads = new WalkReads(pages);
  for (let damage: string | null = null; pages.isOpen;) {
    const next = reading.next(damage);
    if (next.done) return next.value;
    const { readBytes } = reads;
    damage = await reads.later(next.value);
    await pace(reads.readBytes - readBytes);
  }
  throw new PagesClosedError();
}

class WalkReads {
  readBytes = 0;
  readonly #pages: Pages;
  /** The pages that were read last. They may be outdated, which their stamps show. */
  readonly #window = Buffer.allocUnsafeSlow(RUN_PAGES_MAX * PAGE_BYTES);
  #first = 0;
  #count = 0;

  constructor(pages: Pages) {
    this.#pages = pages;
  }

  now(request: PageRequest): string | null {
    let damage = this.#fromMemory(request);
    for (const count of damage === null ? [] : countsFor(request)) {
      try {
        this.#pages.cache.file.read(request.page.number, this.#window.subarray(0, count * PAGE_BYTES));
        if ((damage = this.#onRead(request, count)) === null) break;
      } catch (error) {
        damage = errorMessage(error);
      }
    }
    return this.#end(request, damage);
  }

  async later(request: PageRequest): Promise<string | null> {
    let damage = this.#fromMemory(request);
    for (const count of damage === null ? [] : countsFor(request)) {
      damage = await this.#pages.store.background
        .readInto(request.page.number, this.#window.subarray(0, count * PAGE_BYTES))
        .then(() => this.#onRead(request, count), errorMessage);
      if (damage === null) break;
    }
    return this.#end(request, damage);
  }

  /** Null if the disk needn't be read. */
  #fromMemory(request: PageRequest): string | null {
    const { cache } = this.#pages;
    const { number, stamp } = request.page;
    const frame = cache.frames.find(number);
    const isUnwritten = cache.has(number, stamp) && ((cache.frames.flagsOf(frame) & DIRTY) !== 0 || cache.writing.has(number));
    if (!isUnwritten) return this.#fromWindow(request);
    request.target.bytes.set(cache.frames.bytesOf(frame));
    return null;
  }

  #onRead(request: PageRequest, count: number): string | null {
    [this.#first, this.#count] = [request.page.number, count];
    this.readBytes += count * PAGE_BYTES;
    return this.#fromWindow(request);
  }

  #fromWindow({ page: { number, stamp }, target }: PageRequest): string | null {
    const at = number - this.#first;
    if (at < 0 || at >= this.#count) return 'it was not read';
    this.#window.copy(target.bytes, 0, at * PAGE_BYTES, (at + 1) * PAGE_BYTES);
    return damageOf(target.bytes, number, stamp);
  }

  #end(request: PageRequest, damage: string | null): string | null {
    const { cache, store, isOpen } = this.#pages;
    const { number, stamp } = request.page;
    if (!isOpen) throw new PagesClosedError();
    if (!store.allocator.has(number)) return 'it counts as free';
    if (damage === null) return null;
    cache.onDamage(number, stamp, damage);
    return cache.has(number, stamp) ? this.#fromMemory(request) : damage;
  }
}

/** How many pages to read, and then again if that fails. A read reaches as far as half of its pages are needed. */
function countsFor({ page, siblings }: PageRequest): readonly number[] {
  const distances = siblings.map(({ number }) => number - page.number).filter((each) => each > 0 && each < RUN_PAGES_MAX);
  return [1 + (distances.sort((left, right) => left - right).findLast((distance, at) => distance <= 2 * (at + 1)) ?? 0), 1];
}
