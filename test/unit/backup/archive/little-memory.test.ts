import { expect, test } from '@jest/globals';
import { garbageLimiter } from '../../../../src/backup/archive/little-memory.ts';

test('garbage stays bounded without a collection for each part, also after the live data has shrunk', () => {
  const heap = { liveMib: 100, garbageMib: 0, collections: 0 };
  const limit = garbageLimiter({
    usedBytes: () => (heap.liveMib + heap.garbageMib) * 2 ** 20,
    collect: () => void Object.assign(heap, { garbageMib: 0, collections: heap.collections + 1 }),
  });
  for (let part = 0; part < 100; part += 1) {
    if (part === 50) heap.liveMib = 30;
    heap.garbageMib += 4;
    limit();
    expect(heap.garbageMib).toBeLessThan(32);
  }
  expect(heap.collections).toBeLessThanOrEqual(25);
});
