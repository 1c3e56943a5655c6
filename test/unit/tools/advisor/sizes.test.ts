/** Compares the model of pages and misses with the real engine behind a small cache. */
import { expect, test } from '@jest/globals';
import { HOT_REQUEST_SHARE, KEY_BYTES, layoutOf, missesPerRequest } from '../../../../src/tools/advisor/pages.ts';
import { sizesFor } from '../../../../src/tools/advisor/sizes.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import { Driver, stateAt } from '../../storage/keyspace/driver.ts';
import { layeredFootprint } from '../../../../src/tools/advisor/layers.ts';
import { LoadCooler } from '../../../../src/storage/keyspace/keys/load-cooler.ts';
import { StateMachineRestorer } from '../../../../src/storage/keyspace/state-machine.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const READS = 4000;

test.each([
  [100, 12_000, 0.1],
  [256, 8000, 0.1],
  [256, 8000, 1],
  [1500, 2000, 0.3],
  [10_000, 600, 0.25],
])('pages and misses are as predicted: values of %d bytes, %d keys, %d of them hot', (valueBytes, keys, hotShare) => {
  const store = new PageStore(new MemoryPageFile(), { bytesMax: MIB });
  const driver = new Driver(stateAt(5, new Pages(store)));
  const nameOf = (key: number): string => `user:${key}`.padEnd(KEY_BYTES, '-');
  for (let first = 0; first < keys; first += 100)
    driver.run('MSET', ...Array.from({ length: 100 }, (_, at) => [nameOf(first + at), 'v'.repeat(valueBytes)]).flat());
  let seed = 1;
  const fraction = (): number => (seed = (seed * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
  const missesOf = (reads: number): number => {
    const { misses } = store.cache.counts;
    for (let read = 0; read < reads; read += 1) {
      const isHot = fraction() < Math.max(HOT_REQUEST_SHARE, hotShare);
      driver.read(`GET ${nameOf(Math.floor(keys * (isHot ? fraction() * hotShare : hotShare + fraction() * (1 - hotShare))))}`);
    }
    return store.cache.counts.misses - misses;
  };
  missesOf(READS / 4);
  const layout = layoutOf(keys, valueBytes);
  const errorOf = (predicted: number, measured: number): number => Math.abs(predicted / measured - 1);
  expect(errorOf(layout.dataBytes, driver.state.dataBytes)).toBeLessThan(0.05);
  expect(errorOf(layout.pages, store.allocator.count)).toBeLessThan(0.15);
  expect(errorOf(missesPerRequest(layout, hotShare, MIB), missesOf(READS) / READS)).toBeLessThan(0.15);
});

test.each([
  [256, 20_000],
  [5000, 1200],
])('layers take the predicted space: values of %d bytes, %d keys', async (valueBytes, keys) => {
  const driver = new Driver(stateAt(5, new Pages(new PageStore(new MemoryPageFile(), { bytesMax: 32 * MIB }))));
  const pairOf = (key: number): string[] => [`user:${key}`.padEnd(KEY_BYTES, '-'), 'v'.repeat(valueBytes)];
  for (let first = 0; first < keys; first += 100)
    driver.run('MSET', ...Array.from({ length: 100 }, (_, at) => pairOf(first + at)).flat());
  const store = new PageStore(new MemoryPageFile(), { bytesMax: MIB });
  const restorer = new StateMachineRestorer(driver.state.catalog, new Pages(store));
  // Blocks that don't shrink are stored as they are.
  const cooler = new LoadCooler({ deflate: async (bytes) => bytes, roomBytes: () => Infinity });
  for (const chunk of driver.state.chunks()) {
    restorer.push(chunk);
    await cooler.cool(restorer.keyspace);
  }
  const { pageBytes } = layeredFootprint(layoutOf(keys, valueBytes), valueBytes, 0.1, MIB);
  expect(Math.abs(pageBytes / store.usedBytes - 1)).toBeLessThan(0.15);
});

test('a faster disk or fewer hot keys need less memory', () => {
  const workload = { readsPerSecond: 9000, writesPerSecond: 500, valueBytes: 256 };
  const sizesOf = (hotShare: number, diskIops: number, bytes = 20 * GIB) => sizesFor({ bytes, hotShare, diskIops }, workload, 3);
  const usual = sizesOf(0.1, 3000);
  expect(usual.iops).toBeLessThanOrEqual(750);
  expect(sizesOf(0.01, 3000).memoryBytes).toBeLessThanOrEqual(usual.memoryBytes / 3);
  expect(sizesOf(0.1, 100_000).memoryBytes).toBe(512 * MIB);
  const durable = sizesFor({ bytes: 20 * GIB, hotShare: 0.01, diskIops: 3000 }, workload, 3, false);
  expect(durable.volumeBytes).toBeLessThan(usual.volumeBytes / 2);
  expect([usual.isDiskTooSlow, sizesOf(1, 3000, 500 * GIB).isDiskTooSlow]).toEqual([false, true]);
});

test('a copy takes as long as the disk needs for the pages, however many keys they hold', () => {
  const pageBytesPerSecond = (valueBytes: number, diskIops: number) => {
    const workload = { readsPerSecond: 100, writesPerSecond: 100, valueBytes };
    const { pageBytes, copyMs } = sizesFor({ bytes: 20 * GIB, hotShare: 0.01, diskIops }, workload, 3);
    return Math.round(pageBytes / copyMs / 1000) * 1e6;
  };
  expect([16, 256, 10_000].map((valueBytes) => pageBytesPerSecond(valueBytes, 3000))).toEqual([100e6, 100e6, 100e6]);
  expect(pageBytesPerSecond(256, 100)).toBe(13e6);
});
