/**
 * Work that doesn't wait for the disk: an attempt is abandoned at the first page that isn't cached, and repeated once that has arrived. It can
 * stop at any read, so its caller must be able to undo its changes (rule S30).
 */
import { path } from './path.ts';
import { ABANDONED } from './cache.ts';
import type { PageStore } from './page-store.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { isPageError } from './page-file.ts';
import { PAGE_BYTES } from './layout.ts';
import type { WantedPage } from './cache.ts';
import type { Purpose } from './background.ts';

const ATTEMPTS_MAX = 256;
/** The pages of the first attempt must stay until the last one. */
const CACHE_SHARE = 1 / 2;
/** Each attempt repeats the work of the earlier ones. This many operations on trees take about a second. */
const STEPS_MAX = 1_000_000;
/** Reading one page with the thread blocked takes about as long as this many of them. */
const STEPS_PER_READ = 100;
/** A page that is still missing after this many loads is damaged, or doesn't stay in the cache. */
const REPEATS_MAX = 2;
const LOOKUPS_AT_ONCE = 12;

export type Attempted<Value> = { readonly value: Value } | { readonly missing: readonly WantedPage[] };

/** Reads what one key or element needs, without changing the data. It may name a missing page instead of reading it. */
export type Lookup = () => unknown;

/** The last of the missing pages has ended the attempt. The others were expected to follow. Attempts may be nested. */
export function attempt<Value>({ cache, lastStamp }: PageStore, work: () => Value): Attempted<Value> {
  const { wanted: outer, isAbandoned: wasAbandoned, counts } = cache;
  const { hits } = counts;
  const missing: WantedPage[] = (cache.wanted = []);
  if (!outer) cache.wantedStampMax = lastStamp;
  try {
    const value = work();
    if (cache.isAbandoned && missing.length > 0) throw ABANDONED;
    return { value };
  } catch (error) {
    path.forget();
    counts.hits = hits;
    if (error === ABANDONED || (cache.isAbandoned && !isPageError(error))) return { missing };
    throw error;
  } finally {
    cache.wanted = outer;
    cache.isAbandoned = wasAbandoned;
  }
}

/** The pages that a lookup needs next; none if it is complete. The work that follows the lookup reports any damage. */
export function missingFor(store: PageStore, lookup: Lookup): readonly WantedPage[] {
  const { counts } = store.cache;
  const { hits } = counts;
  try {
    const result = attempt(store, () => {
      lookup();
      return store.cache.wanted ?? NONE;
    });
    if (!store.cache.wanted) store.afterLookup();
    return 'missing' in result ? result.missing : result.value;
  } catch (error) {
    if (isPageError(error)) return NONE;
    throw error;
  } finally {
    counts.hits = hits;
  }
}

/** Like `items.map(read)`. Within an attempt, it continues after a miss, so that the pages of all items are loaded together. */
export function readEach<Item, Value>(store: PageStore, items: readonly Item[], read: (item: Item) => Value): Value[] {
  const { cache } = store;
  if (!cache.wanted) return items.map(read);
  const values: Value[] = [];
  for (const item of items) {
    const result = attempt(store, () => read(item));
    if ('value' in result) values.push(result.value);
    else cache.wanted.push(...result.missing);
  }
  if (values.length === items.length) return values;
  cache.isAbandoned = true;
  throw ABANDONED;
}

const NONE: readonly WantedPage[] = [];

/** Notices when loading a page doesn't help. */
class Progress {
  #stamp = 0;
  #repeats = 0;

  continuesWith(missing: readonly WantedPage[]): boolean {
    const stamp = missing.at(-1)?.stamp ?? 0;
    this.#repeats = stamp === this.#stamp ? this.#repeats + 1 : 0;
    this.#stamp = stamp;
    return this.#repeats < REPEATS_MAX;
  }
}

/** The attempts at one piece of work. */
export class Attempts {
  /** For its random choices, which must be the same in each attempt. */
  readonly seed: number;
  readonly #store: PageStore;
  readonly #progress = new Progress();
  #missing: readonly WantedPage[] = [];
  #lookups: Lookup[] = [];
  #roundsLeft = ATTEMPTS_MAX;
  #stepsLeft = STEPS_MAX;
  #pagesLeft: number;

  constructor(store: PageStore, seed = 0) {
    this.seed = seed;
    this.#store = store;
    this.#pagesLeft = Math.floor((store.cache.bytesMax * CACHE_SHARE) / PAGE_BYTES);
  }

  /** If true, the work has to run with blocking reads. Only those report a damaged page. */
  get areSpent(): boolean {
    return this.#roundsLeft <= 0 || this.#stepsLeft <= 0 || this.#pagesLeft <= 0 || this.#store.cache.isClosed;
  }

  get lookupCount(): number {
    return this.#lookups.length;
  }

  /** Null if it was abandoned. */
  run<Value>(work: () => Value): { readonly value: Value } | null {
    const { step } = this.#store.cache;
    const result = attempt(this.#store, work);
    if ('value' in result) return result;
    this.addAbandoned(result.missing, this.#store.cache.step - step);
    return null;
  }

  addAbandoned(missing: readonly WantedPage[], steps: number): void {
    this.#stepsLeft -= steps;
    this.#missing = missing;
    if (missing.length > 0 && !this.#progress.continuesWith(missing)) this.#roundsLeft = 0;
  }

  /** The lookups before an attempt are repeated, too. They are free as far as they have found pages to load. */
  addLookupSteps(steps: number): void {
    this.#stepsLeft -= Math.max(0, steps - STEPS_PER_READ * this.#lookups.length);
  }

  /** The next `load` repeats it until it is complete. */
  addLookup(lookup: Lookup): void {
    this.#lookups.push(lookup);
  }

  /** Loads what the last attempt has missed. It never rejects. */
  async load(isPassing = false, purpose: Purpose = 'command'): Promise<void> {
    const [missing, lookups] = [this.#missing, this.#lookups];
    [this.#missing, this.#lookups] = [[], []];
    this.#roundsLeft -= 1;
    if (lookups.length === 1 && lookups[0]) await this.#complete(lookups[0], purpose);
    else if (lookups.length > 0) await mapConcurrently(lookups, LOOKUPS_AT_ONCE, (lookup) => this.#complete(lookup, purpose));
    if (missing.length > 0) await this.#store.background.load(this.#charge(missing), isPassing, purpose);
  }

  async #complete(lookup: Lookup, purpose: Purpose): Promise<void> {
    for (const progress = new Progress(); this.#pagesLeft > 0;) {
      const missing = missingFor(this.#store, lookup);
      if (missing.length === 0) return;
      if (!progress.continuesWith(missing)) {
        this.#roundsLeft = 0;
        return;
      }
      await this.#store.background.load(this.#charge(missing), missing[0]?.keptShare !== undefined, purpose);
    }
  }

  /** Returns as many of the pages as may still be loaded, but at least the one that has ended the attempt. */
  #charge(missing: readonly WantedPage[]): readonly WantedPage[] {
    const distinct = new Map(
      missing
        .slice(-1)
        .concat(missing)
        .map((page) => [page.stamp, page]),
    );
    const pages = [...distinct.values()].slice(0, Math.max(1, this.#pagesLeft));
    for (const page of pages) if (!this.#store.background.isReading(page)) this.#pagesLeft -= page.keptShare ?? 1;
    return pages;
  }
}

/**
 * Repeats a read until its pages are cached, or the attempts are spent. The first attempt is made at once.
 * @param read must have no effect before its last use of the pages, and keep nothing from one call to the next
 */
export async function readPatiently<Value>(
  store: PageStore,
  read: () => Value,
  isPassing = false,
  purpose: Purpose = 'command',
): Promise<Value> {
  const attempts = new Attempts(store);
  while (!attempts.areSpent) {
    const result = attempts.run(read);
    if (result) return result.value;
    await attempts.load(isPassing, purpose);
  }
  return read();
}
