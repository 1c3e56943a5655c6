/**
 * Checks the pages in the order of the file. That needs no pin, so a slow pass holds no space. It can't see a write that the disk has lost:
 * only a reference knows which version a page should have.
 */
import { RUN_PAGES_MAX } from './cache.ts';
import { DIRTY, NO_FRAME } from './frames.ts';
import { NO_PAGE, ownDamageOf, PAGE_BYTES } from './layout.ts';
import { PageDamagedError } from './page-file.ts';
import type { PageStore } from './page-store.ts';

/**
 * Returns the first damaged page; null if there is none.
 *
 * @param pace called before each read. The pass ends if it returns false
 */
export async function scrubPages(store: PageStore, pace: (bytes: number) => Promise<boolean>): Promise<PageDamagedError | null> {
  const { cache } = store;
  for (let first = 0; first < cache.fileEnd; first += RUN_PAGES_MAX) {
    if (!(await pace(RUN_PAGES_MAX * PAGE_BYTES)) || cache.isClosed) return null;
    let suspects = Array.from({ length: RUN_PAGES_MAX }, (_, at) => first + at).filter((number) => isOnDisk(store, number));
    if (suspects.length === 0) continue;
    const check = (bytes: Buffer): void => {
      suspects = suspects.filter((number) => ownDamageOf(pageIn(bytes, number - first), number) !== null);
    };
    // If the read fails, all stay suspects.
    await cache.file.readLater(first, RUN_PAGES_MAX, check).catch(() => undefined);
    for (const number of suspects) {
      const damage = confirm(store, number);
      if (damage) return damage;
    }
  }
  return null;
}

function pageIn(bytes: Buffer, at: number): Buffer {
  return bytes.subarray(at * PAGE_BYTES, (at + 1) * PAGE_BYTES);
}

function isOnDisk({ allocator, cache }: PageStore, number: number): boolean {
  if (cache.isClosed || number === NO_PAGE || !allocator.has(number) || cache.writing.has(number)) return false;
  const frame = cache.frames.find(number);
  return frame === NO_FRAME || (cache.frames.flagsOf(frame) & DIRTY) === 0;
}

/** The page may have been written while it was read, so this reads it again without a pause. */
function confirm(store: PageStore, number: number): PageDamagedError | null {
  if (!isOnDisk(store, number)) return null;
  const bytes = Buffer.alloc(PAGE_BYTES);
  let reason: string | null;
  try {
    store.cache.file.read(number, bytes);
    reason = ownDamageOf(bytes, number);
  } catch {
    reason = 'it cannot be read';
  }
  return reason === null ? null : new PageDamagedError(number, reason);
}
