/** How well the cache of pages has served commands lately. */
import type { NodeCache } from '../../api/node-status.ts';

const WINDOW_SECONDS = 60;
/** The cache is too small if commands wait for this share of the time, for this long. */
const WAIT_SHARE_MAX = 0.5;
const SUSTAINED_MS = 10 * 60_000;

/** Since the member has opened its data. */
interface Counts {
  readonly hits: number;
  readonly misses: number;
}

interface Sample extends Counts {
  readonly atMs: number;
  readonly waitedMs: number;
}

export class CacheUsage {
  recent: Pick<NodeCache, 'hitRatio' | 'waitShare' | 'isTooSmall'> = { hitRatio: 1, waitShare: 0, isTooSmall: false };
  /** The time in which at least one command or entry waited for a page. */
  waitedMs = 0;
  #waits = 0;
  #countedUntilMs = 0;
  readonly #samples: Sample[] = [];
  #slowSince: Sample | null = null;

  /** Call this before and after each wait. They may overlap. */
  onWait(isWaiting: boolean, nowMs: number): void {
    this.#countUntil(nowMs);
    this.#waits += isWaiting ? 1 : -1;
  }

  #countUntil(nowMs: number): void {
    if (this.#waits > 0) this.waitedMs += nowMs - this.#countedUntilMs;
    this.#countedUntilMs = nowMs;
  }

  /** @param cachePages how many pages the cache can hold */
  onSecond({ hits, misses }: Counts, cachePages: number, nowMs: number): void {
    this.#countUntil(nowMs);
    const now = { hits, misses, atMs: nowMs, waitedMs: this.waitedMs };
    const first = this.#samples[0] ?? now;
    if (this.#samples.push(now) > WINDOW_SECONDS) this.#samples.shift();
    const [found, missed] = [Math.max(0, hits - first.hits), misses - first.misses];
    const waitShare = Math.min(1, (now.waitedMs - first.waitedMs) / Math.max(1, nowMs - first.atMs));
    const since = (this.#slowSince = waitShare > WAIT_SHARE_MAX ? (this.#slowSince ?? now) : null);
    this.recent = {
      hitRatio: missed === 0 ? 1 : found / (found + missed),
      waitShare,
      // A cache that only warms up, however slowly, never reads more pages than it holds.
      isTooSmall: since !== null && nowMs - since.atMs >= SUSTAINED_MS && misses - since.misses > cachePages,
    };
  }
}
