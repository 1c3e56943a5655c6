/** Pages whose file is in memory. The cache is tiny and overwrites what it gives up, so that any view that is kept too long shows. */
import { PAGE_BYTES } from '../../src/storage/pages/layout.ts';
import { PageStore } from '../../src/storage/pages/page-store.ts';
import { Pages } from '../../src/storage/pages/pages.ts';
import { MemoryPageFile } from '../../src/replication/log/memory-page-file.ts';

export const SMALL_CACHE_BYTES = 48 * PAGE_BYTES;

export function memoryPages(cacheBytes = SMALL_CACHE_BYTES): Pages {
  return new Pages(new PageStore(new MemoryPageFile(), { bytesMax: cacheBytes, poisonsFrames: true }));
}
