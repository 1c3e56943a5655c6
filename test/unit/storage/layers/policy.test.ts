import { expect, test } from '@jest/globals';
import { Driver, stateAt } from '../keyspace/driver.ts';
import { coolAll, LIMITS } from './model.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { layerAt, NO_TOTALS } from '../../../../src/storage/layers/directory.ts';
import { deflateOf } from '../../../../src/member/ports.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { readOwned } from '../../../../src/storage/pages/ownership.ts';
import { nextWork, warmBytesMaxOf } from '../../../../src/storage/layers/policy.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { readAtOnce } from '../../../../src/storage/pages/walk-reads.ts';
import { walkContent } from '../../../../src/storage/keyspace/content/walk.ts';
import { placesFrom } from '../../../../src/storage/pages/cursor.ts';
import { openCheckpoint } from '../../../../src/storage/keyspace/checkpoint.ts';
import { LoadCooler } from '../../../../src/storage/keyspace/keys/load-cooler.ts';

const MIB = 2 ** 20;
const ROOM = { cacheBytes: 256 * MIB, volumeBytes: 20_000 * MIB, pageBytes: 2000 * MIB, freeBytes: 1000 * MIB };
const TOTALS = {
  ...NO_TOTALS,
  rawBytes: 5000 * MIB,
  warmBytes: 200 * MIB,
  isCounted: true,
  outdatedBytes: 0,
  needsSample: false,
};

test('data that fits the cache gets no layers, unless it crowds the volume', () => {
  const [totals, room] = [
    { ...TOTALS, rawBytes: 0 },
    { ...ROOM, pageBytes: 200 * MIB },
  ];
  expect(nextWork(totals, room)).toBeNull();
  expect(nextWork(totals, { ...room, volumeBytes: 500 * MIB })).toMatchObject({ cools: 'all' });
});

test('the top leaves room in the cache for the filters', () => {
  expect(warmBytesMaxOf(TOTALS, ROOM) - warmBytesMaxOf({ ...TOTALS, headBytes: 50 * MIB }, ROOM)).toBeCloseTo(50 * MIB);
});

test('large merges wait while a copy keeps the merged layers', () => {
  expect(nextWork(TOTALS, ROOM)).toMatchObject({ mergedBytesMax: ROOM.freeBytes });
  expect(nextWork(TOTALS, { ...ROOM, isHeld: true })).toMatchObject({ mergedBytesMax: MIB / 4, splitBytesMax: ROOM.freeBytes });
});

test.each([
  ['all keys have one hash tag', LIMITS, 1],
  ['a copy holds other merges back', { ...LIMITS, mergedBytesMax: 0, splitBytesMax: Infinity }, 2],
])('ranges split even if %s', async (_, limits, factor) => {
  const driver = new Driver(stateAt(5, memoryPages(2 ** 24)));
  for (let key = 0; key < 1000; key += 1) {
    driver.line(`SET {tag}${key} ${'v'.repeat(900)}`);
    if (key % 25 === 0) await coolAll(driver.state, limits);
  }
  const sizes = new Map<number, number>();
  for (const place of placesFrom(driver.state.offlineKeyspace.databaseAt(0).records.directory.tree, 0))
    sizes.set(place.order, (sizes.get(place.order) ?? 0) + layerAt(place, false).rawBytes);
  expect(sizes.size).toBeGreaterThan(9 / factor);
  expect(Math.max(...sizes.values())).toBeLessThan(factor * LIMITS.rangeBytesMax);
});

test('the marks of short-lived keys count as outdated until a merge has dropped them', async () => {
  const driver = new Driver(stateAt(5, memoryPages(2 ** 24)));
  const limits = { ...LIMITS, rangeBytesMax: 8 * MIB, deadShareMax: Infinity };
  const { totals } = driver.state.offlineKeyspace.databaseAt(0).records.directory;
  for (let key = 0; key < 1000; key += 1) driver.line(`SET k${key} ${'v'.repeat(900)}`);
  await coolAll(driver.state, limits);
  const { rawBytes } = totals;
  for (let round = 0; round < 10; round += 1) {
    const keys = Array.from({ length: 200 }, (_, key) => `seen:${round}:${key}`);
    for (const command of [`MSET ${keys.join(' 1 ')} 1`, `DEL ${keys.join(' ')}`]) {
      driver.line(command);
      await coolAll(driver.state, limits);
    }
  }
  expect(totals.rawBytes).toBeGreaterThan(rawBytes + 2000 * 'seen:0:0'.length);
  expect(totals.deadBytes).toBe(totals.rawBytes - rawBytes);
});

test('the tree of a checkpoint without layers cools in place, with the same content', async () => {
  const old = new Driver(stateAt(5, memoryPages(MIB)));
  for (let key = 0; key < 2000; key += 1) old.line(`SET k${key} ${String(key).repeat(key % 10 === 0 ? 1500 : 200)}`);
  const checkpoint = old.state.checkpoint();
  await old.state.pages.store.background.flush(Infinity, () => true);
  const digest = readAtOnce(old.state.pages, walkContent(old.state.offlineKeyspace));
  const store = new PageStore(old.state.pages.cache.file, { bytesMax: MIB });
  const { keyspace } = openCheckpoint(CATALOG, store, Buffer.concat([...checkpoint.chunks()]));
  await new LoadCooler({ deflate: deflateOf({}), roomBytes: () => Infinity }).cool(keyspace);
  expect(keyspace.pages.counts.own).toBeLessThan(old.state.pages.counts.own / 3);
  expect(readOwned(keyspace.pages, walkContent(keyspace))).toMatchObject({ value: digest, unreached: 0 });
});
