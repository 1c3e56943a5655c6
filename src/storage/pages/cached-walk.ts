/** Runs a walk (walk.ts) for its result rather than to check the disk: through the cache, and with many reads at once. */
import { Page } from './frames.ts';
import { NO_PAGE } from './layout.ts';
import { unlessDamaged } from './page-file.ts';
import type { Pages } from './pages.ts';
import type { PageRequest, Reading } from './walk.ts';

const AHEAD_PAGES = 32;
const view = new Page();

export class CachedWalk<Value> {
  readonly #pages: Pages;
  readonly #reading: Reading<Value>;
  #next: IteratorResult<PageRequest, Value>;

  /** The pages must not change until it ends. */
  constructor(pages: Pages, reading: Reading<Value>) {
    [this.#pages, this.#reading] = [pages, reading];
    this.#next = reading.next(null);
  }

  /** @throws PagesClosedError */
  async advance(pagesMax: number): Promise<void> {
    const { cache, store } = this.#pages;
    for (let left = pagesMax; left > 0 && !this.#next.done; left -= 1) {
      const { page, siblings, target } = this.#next.value;
      if (!cache.has(page.number, page.stamp)) {
        const after = siblings.findIndex(({ number }) => number === page.number) + 1;
        await store.background.load(
          [page, ...siblings.slice(after, after + AHEAD_PAGES).filter(({ number }) => number !== NO_PAGE)],
          true,
        );
      }
      this.#pages.begin();
      const damage = unlessDamaged<string | null>('it cannot be read', () => {
        cache.read(page.number, page.stamp, view, true);
        target.copyFrom(view);
        return null;
      });
      this.#next = this.#reading.next(damage);
    }
  }

  /** @param pause is awaited after a few pages */
  async finish(pause: () => Promise<unknown>): Promise<Value> {
    while (!this.#next.done) {
      await this.advance(AHEAD_PAGES);
      await pause();
    }
    return this.#next.value;
  }
}
