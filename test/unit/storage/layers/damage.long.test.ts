/** A damaged page of a table with layers causes errors, never old values, and giving it up loses only what can't be read. */
import { expect, test } from '@jest/globals';
import { createHash } from 'node:crypto';
import { Driver, restore, snapshotOf, stateAt } from '../keyspace/driver.ts';
import { coolAll, LIMITS } from './model.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { reachableFrom } from '../../../../src/storage/pages/references.ts';
import { readAtOnce } from '../../../../src/storage/pages/walk-reads.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { walkContent } from '../../../../src/storage/keyspace/content/walk.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';
import { surveyDamage } from '../../../../src/storage/keyspace/content/find-loss.ts';
import { isBare } from '../../../../src/storage/pages/layout.ts';
import { assert, present } from '../../../../src/base/assert.ts';
import { applyLoss } from '../../../../src/storage/keyspace/content/loss.ts';
import { openCheckpoint } from '../../../../src/storage/keyspace/checkpoint.ts';
import { positionOf } from '../../../../src/storage/keyspace/keys/key.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';

const KEYS = 2400;
/** These two have the same position. The first is in the oldest layer, and the second in the top. */
const TWINS = new Map([
  [1, '{t}6918'],
  [11, '{t}175939'],
]);
const nameOf = (key: number): string => TWINS.get(key) ?? `${key % 4 === 0 ? '{tag}' : ''}k${key}`;
const readAll = (state: StateMachine): string[] =>
  Array.from({ length: KEYS }, (_, key) => String(new Driver(state).read(`GET ${nameOf(key)}`)));

const lossOf = ({ pages, offlineKeyspace }: StateMachine) =>
  present(readAtOnce(pages, surveyDamage(offlineKeyspace, Infinity)).losses[0], 'the walk finds the page');

/** Three layers and a top, each with new values and deletions. */
async function layered(rangeBytesMax: number) {
  const file = new MemoryPageFile();
  const driver = new Driver(stateAt(5, new Pages(new PageStore(file, { bytesMax: 2 ** 24 }))));
  for (const step of [1, 3, 7, 11]) {
    await coolAll(driver.state, { ...LIMITS, rangeBytesMax, mergedBytesMax: 0 });
    for (let key = 0; key < KEYS; key += step) {
      const value = createHash('sha1').update(`${key} ${step}`).digest('hex');
      driver.line(
        step > 1 && key % 5 === 0 ? `DEL ${nameOf(key)}` : `SET ${nameOf(key)} ${value}${key % 9 === 0 ? ' EX 1000' : ''}`,
      );
    }
  }
  const checkpoint = driver.state.checkpoint();
  await driver.state.pages.store.background.flush(Infinity, () => true);
  const bytes = Buffer.concat([...checkpoint.chunks()]);
  const openWithout = (damaged: number): StateMachine => {
    const copy = new MemoryPageFile();
    for (const [number, page] of file.pages) if (number !== damaged) copy.write(number, [page]);
    return new StateMachine(openCheckpoint(CATALOG, new PageStore(copy, { bytesMax: 2 ** 24 }), bytes).keyspace);
  };
  const pages = [
    ...reachableFrom(
      driver.state.pages,
      driver.state.tables.flatMap(({ trees }) => trees),
    ),
  ];
  return {
    intact: driver.state,
    openWithout,
    pages: pages.filter(({ stamp }, at) => at % 12 === 0 || (!isBare(stamp) && at % 2 === 0) || at < 3),
  };
}

test.each([
  ['many small ranges', 2 ** 14],
  ['one range with a long head', 2 ** 20],
])(
  'with %s, a damaged page loses only its keys',
  async (_, rangeBytesMax) => {
    const { intact, openWithout, pages } = await layered(rangeBytesMax);
    const [expected, snapshot] = [readAll(intact), snapshotOf(intact)];
    expect(pages.length).toBeGreaterThan(5);
    for (const { number } of pages) {
      const [state, other] = [openWithout(number), restore(snapshot, 2 ** 20, memoryPages(2 ** 24))];
      const before = readAll(state);
      expect(before.filter((reply, key) => reply !== expected[key] && !reply.includes('damaged'))).toEqual([]);
      const loss = lossOf(state);
      for (const { offlineKeyspace } of [state, other]) applyLoss(offlineKeyspace, loss);
      const after = readAll(state);
      expect(
        after.filter((reply, key) => reply !== expected[key] && !(reply === '(nil)' && before[key]?.includes('damaged'))),
      ).toEqual([]);
      const factsOf = ({ keys, dataBytes, pages: own, offlineKeyspace }: StateMachine) => [
        keys,
        dataBytes,
        readAtOnce(own, walkContent(offlineKeyspace)),
      ];
      expect(factsOf(state)).toEqual(factsOf(other));
      expect(state.keys).toBe(after.filter((reply) => reply !== '(nil)').length);
    }
  },
  120_000,
);

test('a member with other damage fails to give up the keys, and gets no old values back', async () => {
  const { intact, openWithout } = await layered(2 ** 20);
  const [top, directory] = (intact.tables[0]?.trees ?? []).map((tree) =>
    [...reachableFrom(intact.pages, [tree])].filter(({ stamp }) => isBare(stamp)),
  );
  const leader = openWithout(directory?.[0]?.number ?? 0);
  const loss = lossOf(leader);
  applyLoss(leader.offlineKeyspace, loss);
  const [expected, follower] = [readAll(leader), openWithout(top?.[0]?.number ?? 0)];
  expect(() => applyLoss(follower.offlineKeyspace, { ...loss, dataBytes: leader.dataBytes })).toThrow('damaged');
  expect(readAll(follower).filter((reply, key) => reply !== expected[key] && reply !== '(nil)')).toEqual([]);
});

test('a lost key is given up on all members, although another one at its position is kept', async () => {
  const { intact, openWithout } = await layered(2 ** 20);
  const [lost = '', kept = ''] = TWINS.values();
  expect(positionOf(Buffer.from(lost))).toBe(positionOf(Buffer.from(kept)));
  const read = (state: StateMachine): unknown[] => [lost, kept].map((key) => new Driver(state).read(`GET ${key}`));
  const [, value] = read(intact);
  const leader = [...reachableFrom(intact.pages, intact.tables[0]?.trees ?? [])]
    .filter(({ stamp }) => isBare(stamp))
    .map(({ number }) => openWithout(number))
    .find((state) => String(read(state)[0]).includes('damaged') && read(state)[1] === value);
  assert(leader !== undefined, 'a page has only the first key');
  const loss = lossOf(leader);
  for (const state of [leader, restore(snapshotOf(intact), 2 ** 20, memoryPages(2 ** 24))]) {
    applyLoss(state.offlineKeyspace, loss);
    expect(read(state)).toEqual(['(nil)', value]);
  }
});
