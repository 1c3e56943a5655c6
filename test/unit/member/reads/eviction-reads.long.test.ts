import { createHash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { nextWork } from '../../../../src/storage/layers/policy.ts';
import { EvictionSettings } from '../../../../src/storage/keyspace/eviction/settings.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { coolAll, handFor } from '../../storage/layers/model.ts';
import { Driver, stateAt } from '../../storage/keyspace/driver.ts';

const valueOf = (key: string): string => createHash('shake128', { outputLength: 300 }).update(key).digest('base64');

test('beside many durable keys on disk, an eviction reads only a few pages', async () => {
  const group = await NodeGroup.create(1, { cacheBytesMax: 1024 * 1024 });
  const member = present(group.leader(), 'a leader');
  const { state } = group.servingOf(member).replica;
  let count = 0;
  const add = async (prefix: string, batches: number, size: number, ...options: string[]): Promise<void> => {
    for (let batch = 0; batch < batches; batch += 1) {
      const keys = Array.from({ length: size }, () => `${prefix}${(count += 1)}`);
      const words = keys.flatMap((key) => [key, valueOf(key)]);
      expect(await group.run(member, size === 1 ? 'SET' : 'MSET', ...words, ...options)).toBe('OK');
    }
  };
  await add('order:', 80, 100);
  await add('cache:', 150, 1, 'EX', '9999');
  await new MemberClient(group, member).send(`CONFIG SET maxmemory-policy volatile-lru maxmemory ${state.dataBytes}`);
  await add('cache:', 200, 1, 'EX', '9999');
  const { counts } = state.pages.cache;
  const before = counts.misses + counts.readAhead;
  await add('cache:', 200, 1, 'EX', '9999');
  expect(state.keys).toBeLessThan(8000 + 160);
  expect((counts.misses + counts.readAhead - before) / 200).toBeLessThan(3);
});

test('while a top that exceeds the cache is cooled, evictions search the part that has cooled', async () => {
  const cacheBytes = 1024 * 1024;
  const driver = new Driver(stateAt(5, memoryPages(cacheBytes)));
  const { state } = driver;
  const set = (keys: readonly string[]): unknown => driver.run('MSET', ...keys.flatMap((key) => [key, key.padEnd(500, key)]));
  driver.apply({ type: 'eviction', text: new EvictionSettings({ policy: 'allkeys-lru', prefixes: ['cache:'] }).text });
  for (let first = 0; first < 30_000; first += 3000)
    set(Array.from({ length: 3000 }, (_, at) => `${at % 30 === 0 ? 'cache' : 'order'}:${first + at}`));
  while (state.isScanningEvictable) state.scanEvictable(1000);
  const hand = handFor(state);
  const room = { cacheBytes: 8 * cacheBytes, volumeBytes: Infinity, pageBytes: state.dataBytes, freeBytes: Infinity };
  for (const { warmBytes } = hand.totals; hand.totals.warmBytes > 0.6 * warmBytes;) {
    const work = present(nextWork(hand.totals, room), 'the top is too large');
    await (work === 'count' ? hand.countMore() : hand.round(work));
  }
  state.workInBackground();
  driver.dataBytesMax = state.dataBytes;
  const { counts } = state.pages.cache;
  const before = counts.misses + counts.readAhead;
  for (let number = 0; number < 200; number += 1) expect(set([`cache:${90_000 + number}`])).toBe('+OK');
  expect(state.counts.evictedKeys).toBeGreaterThanOrEqual(200);
  expect((counts.misses + counts.readAhead - before) / 200).toBeLessThan(4);
});

test('a write that evicts the last keys among many deleted ones reads the table only about twice', async () => {
  const driver = new Driver(stateAt(5, memoryPages(1024 * 1024)));
  const { state } = driver;
  const keys = Array.from({ length: 60_000 }, (_, at) => `k${at}`);
  for (let first = 0; first < keys.length; first += 3000)
    driver.run('MSET', ...keys.slice(first, first + 3000).flatMap((key) => [key, valueOf(key)]));
  await coolAll(state);
  for (let first = 3000; first < keys.length; first += 3000) driver.run('DEL', ...keys.slice(first, first + 3000));
  driver.apply({ type: 'eviction', text: new EvictionSettings({ policy: 'allkeys-lru' }).text });
  state.workInBackground();
  driver.dataBytesMax = state.dataBytes;
  const { counts } = state.pages.cache;
  const readsOf = (work: () => unknown): number => {
    const before = counts.misses + counts.readAhead;
    work();
    return counts.misses + counts.readAhead - before;
  };
  const walk = readsOf(() => driver.read('KEYS none*'));
  const eviction = readsOf(() => expect(driver.run('SET', 'long', 'v'.repeat(Math.floor(0.9 * state.dataBytes)))).toBe('+OK'));
  expect(state.keys).toBeLessThan(400);
  expect(eviction / walk).toBeLessThan(3);
});
