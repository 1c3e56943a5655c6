import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';
import { Background } from '../../../../src/storage/pages/background.ts';
import { Cache } from '../../../../src/storage/pages/cache.ts';
import { Page } from '../../../../src/storage/pages/frames.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';

test('S17: a cache shrinks as soon as the writes that were in its way have ended, and loses no page', async () => {
  const file = new MemoryPageFile();
  const running: (() => void)[] = [];
  file.writeLater = (first, pages) => {
    file.write(first, pages);
    return new Promise((resolve) => running.push(resolve));
  };
  const endWrites = async () => {
    for (const end of running.splice(0)) {
      end();
      await nextTurn();
    }
  };
  const cache = new Cache(file, { bytesMax: 128 * PAGE_BYTES, poisonsFrames: true });
  const page = new Page();
  // The last frames get the first pages of the file, so they are written first.
  const numbers = Array.from({ length: 128 }, (_, at) => 128 - at);
  for (const number of numbers) {
    cache.create(number, number, page);
    page.whole.fill(number);
  }
  const flushed = new Background(cache, () => true).flush(Infinity, () => true);
  await nextTurn();
  cache.resize(32 * PAGE_BYTES);
  expect(cache.bytes).toBe(128 * PAGE_BYTES);

  await endWrites();
  expect(cache.bytes).toBe(32 * PAGE_BYTES);

  while (running.length > 0) await endWrites();
  expect(await flushed).toBeNull();
  expect(numbers.map((number) => file.pages.get(number)?.[PAGE_BYTES / 2])).toEqual(numbers);
});
