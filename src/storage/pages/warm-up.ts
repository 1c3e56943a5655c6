/** Fills the cache at a start with the pages that it had at the last checkpoint, in long reads and in the order of the file. */
import type { Pages } from './pages.ts';
import { PAGE_BYTES, stampOf } from './layout.ts';
import type { Cache } from './cache.ts';
import { NO_FRAME, PASSING } from './frames.ts';
import { Bitmap } from './bitmap.ts';
import { RUN_PAGES_MAX } from './read-runs.ts';

const READS_AT_ONCE = 4;

/** The pages that the next start should read. */
export function cachedPages({ frames, isFull }: Cache, used: Bitmap): Bitmap {
  const cached = new Bitmap();
  for (let frame = 0; frame < frames.count; frame += 1)
    if ((!isFull || (frames.flagsOf(frame) & PASSING) === 0) && used.has(frames.numberOf(frame)))
      cached.add(frames.numberOf(frame));
  return cached;
}

/** It ends early once the cache is full, and never rejects. @param stampMax that of the checkpoint */
export async function warmUp(pages: Pages, wanted: Bitmap, stampMax: number): Promise<void> {
  const { cache, store } = pages;
  const runs = runsIn(wanted, pages);
  const work = async (): Promise<void> => {
    const buffer = Buffer.allocUnsafeSlow(RUN_PAGES_MAX * PAGE_BYTES);
    for (const numbers of runs) {
      const [first = 0, last = 0] = [numbers[0], numbers.at(-1)];
      // After a failed read, the buffer has other pages, which the cache rejects.
      await store.background.readInto(first, buffer.subarray(0, (last - first + 1) * PAGE_BYTES)).catch(() => undefined);
      for (const number of numbers) {
        if (!pages.isOpen || cache.isFull) return;
        const bytes = buffer.subarray((number - first) * PAGE_BYTES, (number - first + 1) * PAGE_BYTES);
        const stamp = stampOf(bytes);
        if (stamp <= stampMax && pages.owns(number)) cache.offer({ number, stamp }, bytes, false);
      }
    }
  };
  await Promise.all(Array.from({ length: READS_AT_ONCE }, work));
}

/** The wanted pages of each extent that are still in use, and not cached yet. */
function* runsIn(wanted: Bitmap, pages: Pages): Generator<number[], void, undefined> {
  const isNeeded = (number: number): boolean =>
    wanted.has(number) && pages.owns(number) && pages.cache.frames.find(number) === NO_FRAME;
  for (let first = 0, { end } = wanted; first < end; first += RUN_PAGES_MAX) {
    if (wanted.wordAt(first / 32) === 0 && wanted.wordAt(first / 32 + 1) === 0) continue;
    const numbers = Array.from({ length: RUN_PAGES_MAX }, (_, at) => first + at).filter(isNeeded);
    if (numbers.length > 0) yield numbers;
  }
}
