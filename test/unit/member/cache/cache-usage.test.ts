import { expect, test } from '@jest/globals';
import { CacheUsage } from '../../../../src/member/cache/cache-usage.ts';

/** In each second, two commands wait together for this long, and miss a quarter of their pages. */
function cacheOf(pages: number): (seconds: number, waitMs: number) => CacheUsage['recent'] {
  const usage = new CacheUsage();
  let [nowMs, misses] = [0, 0];
  return (seconds, waitMs) => {
    for (let left = seconds; left > 0; left -= 1) {
      for (const isWaiting of [true, true, false, false]) usage.onWait(isWaiting, nowMs + (isWaiting ? 0 : waitMs));
      if (waitMs > 0) misses += 100;
      usage.onSecond({ hits: 3 * misses, misses }, pages, (nowMs += 1000));
    }
    return usage.recent;
  };
}

test('the numbers are those of the last minute, and waits that overlap count once', () => {
  const run = cacheOf(1000);
  expect(run(1000, 400)).toEqual({ hitRatio: 0.75, waitShare: 0.4, isTooSmall: false });
  expect(run(60, 0)).toEqual({ hitRatio: 1, waitShare: 0, isTooSmall: false });
});

test('a cache is too small after ten minutes of waiting without a break', () => {
  const run = cacheOf(1000);
  const verdicts = [run(590, 800), run(60, 0), run(590, 800), run(60, 800)].map(({ isTooSmall }) => isTooSmall);
  expect(verdicts).toEqual([false, false, false, true]);
});

test('a cache that takes an hour to warm up is not too small', () => {
  expect(cacheOf(360_000)(3600, 1000).isTooSmall).toBe(false);
});
