/** The pages of a restore that an empty member is receiving. All its keyspaces share them, so that keys move between those without a copy. */
import type { Disk, OpenPageFile } from '../disk/disk.ts';
import { PageStore } from '../pages/page-store.ts';
import { Pages } from '../pages/pages.ts';

export class RestoreScratch {
  readonly #disk: Disk;
  readonly #cacheBytes: number;
  #open: { readonly file: OpenPageFile; readonly pages: Pages } | null = null;

  constructor(disk: Disk, cacheBytes: number) {
    this.#disk = disk;
    this.#cacheBytes = cacheBytes;
  }

  get pages(): Pages {
    if (this.#open) return this.#open.pages;
    const file = this.#disk.scratchPages();
    this.#open = { file, pages: new Pages(new PageStore(file, { bytesMax: this.#cacheBytes })) };
    return this.#open.pages;
  }

  /** Frees the memory and the disk space. Whatever still uses the pages gets a PagesClosedError. */
  discard(): void {
    this.takeOver()();
  }

  /** Returns a function that discards the current pages. Later requests get new ones. */
  takeOver(): () => void {
    const open = this.#open;
    this.#open = null;
    return () => {
      open?.pages.end();
      open?.pages.cache.resize(0);
      // The file has no name, so nothing depends on how closing it ends.
      open?.pages.store
        .close()
        .then(() => open.file.close())
        .catch(() => undefined);
    };
  }
}
