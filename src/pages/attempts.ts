/**
 * Work that doesn't wait for the disk: an attempt is abandoned at the first page that isn't cached, and repeated once that has arrived.
 * It can stop anywhere, so it may only change a fork that ends with it (rule S30).
 */
import { ABANDONED } from './cache.ts';
import type { Cache } from './cache.ts';
import { PAGE_BYTES } from './layout.ts';
import type { Reference } from './layout.ts';
import type { PageStore } from './page-store.ts';
import { path } from './path.ts';

const ATTEMPTS_MAX = 256;
/** The pages of the first attempt must stay until the last one. */
const CACHE_SHARE = 1 / 4;
const PAGES_MAX = 8192;
/** Each attempt repeats the work of the earlier ones. This many operations on trees take about a second. */
const STEPS_MAX = 1_000_000;

export type Attempted<Value> = { readonly value: Value } | { readonly missing: readonly Reference[] };

/** The last of the missing pages has ended the attempt. The others were expected to follow. */
export function attempt<Value>(cache: Cache, work: () => Value): Attempted<Value> {
  const missing: Reference[] = (cache.wanted = []);
  const { hits } = cache.counts;
  try {
    return { value: work() };
  } catch (error) {
    path.forget();
    cache.counts.hits = hits;
    if (error === ABANDONED) return { missing };
    throw error;
  } finally {
    cache.wanted = null;
  }
}

/** The attempts at one piece of work, or at several that run together. */
export class Attempts {
  readonly #store: PageStore;
  #missing: Reference[] = [];
  #roundsLeft = ATTEMPTS_MAX;
  #stepsLeft = STEPS_MAX;
  #pagesLeft: number;

  constructor(store: PageStore) {
    this.#store = store;
    this.#pagesLeft = Math.min(PAGES_MAX, Math.floor((store.cache.bytesMax * CACHE_SHARE) / PAGE_BYTES));
  }

  /** If true, the work has to run with blocking reads. Only those report a damaged page. */
  get areSpent(): boolean {
    return this.#roundsLeft <= 0 || this.#stepsLeft <= 0 || this.#pagesLeft <= 0 || this.#store.cache.isClosed;
  }

  /** Null if it was abandoned. */
  run<Value>(work: () => Value): { readonly value: Value } | null {
    const { cache } = this.#store;
    const { step } = cache;
    const result = attempt(cache, work);
    this.#stepsLeft -= cache.step - step;
    if ('value' in result) return result;
    const distinct = new Map(
      result.missing
        .slice(-1)
        .concat(result.missing)
        .map((page) => [page.stamp, page]),
    );
    const pages = [...distinct.values()].slice(0, Math.max(1, this.#pagesLeft));
    this.#pagesLeft -= pages.length;
    this.#missing.push(...pages);
    return null;
  }

  /** Loads what the abandoned ones have missed. It never rejects. */
  load(isPassing = false): Promise<void> {
    const missing = this.#missing.sort((one, other) => one.number - other.number);
    this.#missing = [];
    this.#roundsLeft -= 1;
    return this.#store.background.load(missing, isPassing, true);
  }
}

/**
 * Repeats a read until its pages are cached, or the attempts are spent. The first attempt is made at once.
 *
 * @param read must have no effect before its last use of the pages, and keep nothing from one call to the next
 */
export async function readPatiently<Value>(store: PageStore, read: () => Value, isPassing = false): Promise<Value> {
  const attempts = new Attempts(store);
  while (!attempts.areSpent) {
    const result = attempts.run(read);
    if (result) return result.value;
    await attempts.load(isPassing);
  }
  return read();
}
