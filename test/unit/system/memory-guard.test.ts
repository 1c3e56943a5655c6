import { expect, test } from '@jest/globals';
import { guardMemory, processMemory } from '../../../src/system/memory-guard.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

test('S17: garbage is collected only near the limit, and only after buffers have grown', async () => {
  const time = new VirtualTime();
  let [live, garbage, collections] = [100, 0, 0];
  const stop = guardMemory(1000, time, {
    residentBytes: () => live + garbage + 100,
    bufferBytes: () => live + garbage,
    collect: () => ([garbage, collections] = [0, collections + 1]),
  });
  const collectionsWith = async (liveBytes: number, garbageBytes: number): Promise<number> => {
    [live, garbage] = [liveBytes, garbageBytes];
    await time.advance(1000);
    return collections;
  };
  expect(await collectionsWith(100, 500)).toBe(0);
  expect(await collectionsWith(700, 100)).toBe(1);
  expect(await collectionsWith(700, 10)).toBe(1);
  expect(await collectionsWith(700, 100)).toBe(2);
  // Closer to the limit, less is enough, and what was deleted is collected after a while.
  expect(await collectionsWith(700, 30)).toBe(3);
  expect(await collectionsWith(750, 0)).toBe(4);
  expect(await collectionsWith(100, 650)).toBe(4);
  await time.advance(20_000);
  expect(collections).toBe(5);
  stop();
  expect(await collectionsWith(700, 200)).toBe(5);
});

test('S17: a collection needs no option on the command line', async () => {
  const garbage = new WeakRef({});
  await new Promise((resolve) => setImmediate(resolve));
  processMemory.collect();
  expect(garbage.deref()).toBeUndefined();
});
