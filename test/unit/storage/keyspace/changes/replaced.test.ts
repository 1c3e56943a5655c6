/** Rule S41: an entry says what its plain writes replace, so applying it reads no cold key, and the counts stay exact. */
import { expect, test } from '@jest/globals';
import { CATALOG } from '../../../../../src/catalog.ts';
import { MemoryPageFile } from '../../../../../src/replication/log/memory-page-file.ts';
import { openCheckpoint } from '../../../../../src/storage/keyspace/checkpoint.ts';
import type { Miscount } from '../../../../../src/storage/keyspace/content/recount.ts';
import { CONTENT_START, walkContent, walkRange } from '../../../../../src/storage/keyspace/content/walk.ts';
import type { ContentMark } from '../../../../../src/storage/keyspace/content/walk.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { Attempts } from '../../../../../src/storage/pages/attempts.ts';
import { PageStore } from '../../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../../src/storage/pages/pages.ts';
import { readAtOnce } from '../../../../../src/storage/pages/walk-reads.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { noiseOf } from '../../../../support/noise.ts';
import { coolAll } from '../../layers/model.ts';
import { Driver, keyOf, snapshotOf, stateAt } from '../driver.ts';

const CACHE = { bytesMax: 2 ** 24 };

/** The leader's keys are hot. The follower has them in layers, and has just restarted. */
async function withColdFollower(level: number, lines: readonly string[]) {
  const file = new MemoryPageFile();
  const [leader, before] = [
    new Driver(stateAt(level, memoryPages(CACHE.bytesMax))),
    stateAt(level, new Pages(new PageStore(file, CACHE))),
  ];
  for (const line of lines) {
    leader.line(line);
    for (const payload of leader.lastPayloads) before.apply(leader.index, payload);
  }
  await coolAll(before);
  const checkpoint = before.checkpoint();
  await before.pages.store.background.flush(Infinity, () => true);
  const follower = new StateMachine(
    openCheckpoint(CATALOG, new PageStore(file, CACHE), Buffer.concat([...checkpoint.chunks()])).keyspace,
  );
  const replicate = async (line: string): Promise<void> => {
    leader.line(line);
    for (const payload of leader.lastPayloads) {
      const searched = follower.readAhead.patiently(undefined, () => follower.searchEntry(payload));
      if (searched instanceof Attempts) await searched.load();
      follower.apply(leader.index, payload);
    }
  };
  return { leader, follower, replicate };
}

const sessions = (count: number): string[] => Array.from({ length: count }, (_, key) => `SET k${key} ${noiseOf(key, 900)}`);

function factsOf(state: StateMachine) {
  const { keys, keysWithDeadline, dataBytes, evictableBytes, stateHash, pages, offlineKeyspace } = state;
  const digest = readAtOnce(pages, walkContent(offlineKeyspace));
  return { keys, keysWithDeadline, dataBytes, evictableBytes, stateHash, digest, snapshot: snapshotOf(state).toString('base64') };
}

test.each(['SET k% new', 'DEL k%', 'EXPIRE k% 100'])(
  'a follower reads less than 0.1 pages for a cold %s, and about one below level 6',
  async (line) => {
    const pagesPerWrite = async (level: number): Promise<number> => {
      const { follower, replicate } = await withColdFollower(level, sessions(1000));
      for (let key = 0; key < 200; key += 1) await replicate(line.replace('%', String(key)));
      const { misses, readAhead } = follower.pages.cache.counts;
      return (misses + readAhead) / 200;
    };
    expect(await pagesPerWrite(5)).toBeGreaterThan(0.5);
    expect(await pagesPerWrite(6)).toBeLessThan(0.1);
  },
);

test('any plain write over any cold value leaves the content and the counts of the leader', async () => {
  const values = [
    ['SET % short'],
    ['SET % short EX 100'],
    ['SET % brief PX 500'],
    [`SET % ${'v'.repeat(9000)} EX 100`],
    ['RPUSH % a b'],
    ['HSET % a 1 b 2', 'HEXPIRE % 100 FIELDS 1 a'],
    [`HSET % a ${'v'.repeat(60)}`, 'EXPIRE % 100'],
    ['SET % gone', 'DEL %'],
  ];
  const writes = [
    'SET % new',
    'SET % new KEEPTTL',
    `SET % ${'w'.repeat(5000)} EX 7`,
    'DEL %',
    'PERSIST %',
    'SUNIONSTORE % set',
    'TYPE %',
  ];
  const { leader, follower, replicate } = await withColdFollower(6, [
    'SADD set a b',
    ...values.flatMap((lines, at) => writes.flatMap((_, write) => lines.map((line) => line.replace('%', `k${at}.${write}`)))),
  ]);
  for (const at of values.keys())
    for (const [write, line] of writes.entries()) await replicate(line.replace('%', `k${at}.${write}`));
  expect(factsOf(follower)).toEqual(factsOf(leader.state));
  leader.timeMs += 200_000;
  await replicate('SET later 1');
  expect([follower.keysWithDeadline, factsOf(follower)]).toEqual([0, factsOf(leader.state)]);
});

test('the records that unread writes outdate count as if they had been read', async () => {
  const deadBytesAt = async (level: number): Promise<number | undefined> => {
    const { follower, replicate } = await withColdFollower(level, sessions(50));
    for (const line of ['SET k1 new', 'SET k1 newer', 'DEL k2', 'SET k2 again', 'SET added 1']) await replicate(line);
    return follower.tables[0]?.directory.totals.deadBytes;
  };
  const expected = await deadBytesAt(5);
  expect(expected).toBeGreaterThan(1800);
  expect(await deadBytesAt(6)).toBe(expected);
});

test('salvaged data does not take the word of an entry for a key that it may lack', async () => {
  const { follower, replicate } = await withColdFollower(6, sessions(50));
  const keyspace = follower.offlineKeyspace;
  keyspace.discard(keyOf('k1'));
  await coolAll(follower);
  keyspace.mayLack = () => true;
  await replicate('SET k1 new');
  expect(follower.keys).toBe(50);
});

test.each([
  ['k7', 4000],
  ['{tag}7', 4000],
  ['k7', Infinity],
])('the check notices that an entry was wrong about %s, in ranges of %d bytes', async (key, bytesMax) => {
  const tagged = Array.from({ length: 60 }, (_, at) => `SET {tag}${at} ${noiseOf(at, 900)}`);
  const { leader, follower, replicate } = await withColdFollower(6, [...sessions(60), ...tagged]);
  const miscounts = (): Miscount[] => {
    const found: Miscount[] = [];
    for (let from: ContentMark | null = CONTENT_START; from;)
      from = readAtOnce(
        follower.pages,
        walkRange(follower.offlineKeyspace, from, { miscount: (each) => found.push(each) }, bytesMax),
      ).next;
    return found;
  };
  expect(miscounts()).toEqual([]);
  leader.state.offlineKeyspace.discard(keyOf(key));
  await replicate(`SET ${key} new`);
  expect(miscounts()).toMatchObject([{ database: 0, keys: 1 }]);
});
