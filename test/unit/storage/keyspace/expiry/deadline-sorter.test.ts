/** A snapshot whose deadlines take many times the cache. */
import { expect, test } from '@jest/globals';
import { CATALOG } from '../../../../../src/catalog.ts';
import { LoadCooler } from '../../../../../src/storage/keyspace/keys/load-cooler.ts';
import { StateMachineRestorer } from '../../../../../src/storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { Cursor } from '../../../../../src/storage/pages/cursor.ts';
import { PAGE_BYTES } from '../../../../../src/storage/pages/layout.ts';
import { reachableFrom } from '../../../../../src/storage/pages/references.ts';
import { commandOf } from '../../../../support/commands.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { Driver, restore, snapshotOf, stateAt } from '../driver.ts';

const KEYS = 8000;
/** That makes more runs than one merge takes. */
const CACHE_BYTES = 16 * PAGE_BYTES;

const driver = new Driver(stateAt(6, memoryPages(8 * 1024 * 1024)));
for (let first = 0; first < KEYS; first += 100) {
  const keys = Array.from({ length: 100 }, (_, at) => `${first + at}`.padStart(200, '0'));
  driver.apply(...keys.map((key) => commandOf('SET', key, '1', 'PX', `${1e6 + first}`)));
}
driver.apply(...[2000, 70_000].map((length) => commandOf('SET', 'k'.repeat(length), '1', 'PX', '1')));
driver.apply(commandOf('HSET', 'hash', 'field', '1'), commandOf('HEXPIRE', 'hash', '100', 'FIELDS', '1', 'field'));
const original = driver.state;

function listed({ offlineKeyspace, pages }: StateMachine): string[] {
  const { deadlines, fieldDeadlines } = offlineKeyspace.databaseAt(0);
  const found: string[] = [];
  for (const { tree } of [deadlines, fieldDeadlines])
    for (const cursor = new Cursor(tree, 0); cursor.next();) found.push(`${cursor.order} ${cursor.key(pages).toString()}`);
  return found;
}

test('its deadlines are loaded in their own order: with few reads, into full pages, and in a file that is no longer', () => {
  const state = restore(snapshotOf(original), 64 * 1024, memoryPages(CACHE_BYTES));
  const { pages } = state;
  expect(pages.cache.counts.misses).toBeLessThan(KEYS / 2);
  expect(listed(state)).toEqual(listed(original));
  const countOf = ({ offlineKeyspace, pages: own }: StateMachine): number =>
    [...reachableFrom(own, [offlineKeyspace.databaseAt(0).deadlines.tree])].length;
  expect(countOf(state)).toBeLessThan(1.02 * countOf(original));
  expect([...reachableFrom(pages, state.trees)]).toHaveLength(pages.counts.own);
  expect(pages.store.allocator.end).toBeLessThan(1.1 * pages.counts.own);
});

test('a loader pauses while it lists them, and leaves nothing for the end', async () => {
  const restorer = new StateMachineRestorer(CATALOG, memoryPages());
  let pauses = 0;
  const cooler = new LoadCooler({
    deflate: async (bytes) => bytes,
    roomBytes: () => Infinity,
    pause: async () => void (pauses += 1),
  });
  restorer.push(snapshotOf(original));
  await cooler.cool(restorer.keyspace);
  expect([pauses > 1, restorer.keyspace?.keysWithDeadline]).toEqual([true, original.keysWithDeadline]);
});
