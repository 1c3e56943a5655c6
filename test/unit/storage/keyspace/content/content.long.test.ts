/** Rule S33: the digest depends on all content and on nothing else. Rule S32: a change that meets damage can be undone. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { PageDamagedError } from '../../../../../src/storage/pages/page-file.ts';
import { readAtOnce } from '../../../../../src/storage/pages/walk-reads.ts';
import { CONTENT_START, walkContent, walkRange } from '../../../../../src/storage/keyspace/content/walk.ts';
import type { ContentMark } from '../../../../../src/storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { stateProblems } from '../../../../support/state-problems.ts';
import { Driver, restore, snapshotOf, stateAt } from '../driver.ts';
import { DATA_BYTES_MAX, Operations, supervised } from '../random-operations.ts';

const words = (count: number, word: (at: number) => string) => Array.from({ length: count }, (_, at) => word(at)).join(' ');

function filled(...more: string[]): StateMachine {
  const driver = new Driver(stateAt(5));
  const lines = [
    `MSET ${words(300, (at) => `key${at} ${'v'.repeat(at)}v`)}`,
    `SET ${'k'.repeat(9000)} v`,
    'SET expiring v PXAT 4000000000000',
    'SETRANGE sparse 50000 v',
    `RPUSH list ${words(400, (at) => `${at}`.padEnd(at === 7 ? 20_000 : 60, '.'))}`,
    `HSET hash ${words(400, (at) => `f${at} ${'v'.repeat(40)}`)}`,
    `ZADD sorted ${words(300, (at) => `1 ${'m'.repeat(300)}${at}`)}`,
  ];
  for (const line of [...lines, ...more]) expect(String(driver.line(line))).not.toMatch(/^-/);
  return driver.state;
}

const digestOf = (state: StateMachine) => readAtOnce(state.pages, walkContent(state.offlineKeyspace));

function rangesOf(state: StateMachine) {
  const [digests, pages] = [new Array<string | null>(), new Set<number>()];
  for (let from: ContentMark | null = CONTENT_START; from;) {
    const reading = walkRange(state.offlineKeyspace, JSON.parse(JSON.stringify(from)) as ContentMark, {}, 9000);
    const { digest, next } = readAtOnce(state.pages, reading, (number) => (pages.add(number), null));
    digests.push(digest);
    from = next;
  }
  return { digests, pages };
}

test('a copy in other pages has the same ranges, which together reach every page', () => {
  const state = filled();
  const { digests, pages } = rangesOf(state);
  expect(digests.length).toBeGreaterThan(50);
  expect(digests).not.toContain(null);
  expect(rangesOf(restore(snapshotOf(state), 50_000)).digests).toEqual(digests);
  expect(pages.size).toBe(state.pages.counts.own);
});

test('revisions, deleted keys and the way in which zeros are stored do not count', () => {
  expect(digestOf(filled('SET key0 v', 'SET gone v', 'DEL gone', 'SETBIT sparse 9 0'))).toBe(digestOf(filled()));
});

test.each([
  'SET key0 w',
  'PEXPIREAT expiring 4000000000001',
  'SETRANGE sparse 20000 v',
  `LSET list 399 ${'x'.repeat(60)}`,
  `HSET hash f200 ${'w'.repeat(40)}`,
  'MOVE key1 1',
])('the digest and a range notice %s', (line) => {
  const [state, changed] = [filled(), filled(line)];
  expect(digestOf(changed)).not.toBe(digestOf(state));
  expect(rangesOf(changed).digests).not.toEqual(rangesOf(state).digests);
});

test('a count that differs from the records is found', () => {
  const state = filled();
  present(state.trees[0], 'the keys').size += 1;
  expect(stateProblems(state)).toContain('its totals differ from those in its parent');
});

test.each([1, 2])('an entry that meets a damaged page is undone without a trace (seed %i)', async (seed) => {
  const random = new SeededRandom(seed);
  const [operations, state] = [new Operations(random, 5), supervised(filled())];
  const { cache, store } = state.pages;
  let [index, undone] = [1000, 0];
  for (let step = 0; step < 120; step += 1) {
    const before = { digest: digestOf(state), dataBytes: state.dataBytes };
    const roots = state.trees.filter(({ size }) => size > 0);
    const { number, stamp } = present(roots[random.below(roots.length)], 'a tree');
    await store.background.flush(Infinity, () => true);
    cache.drop(number);
    cache.onDamage(number, stamp, 'for the test');
    try {
      state.drafts.begin({ term: 1, timeMs: state.timeMs + 10, dataBytesMax: DATA_BYTES_MAX, hasTick: false });
      for (let left = 4; left > 0; left -= 1) state.drafts.run(operations.next());
      for (const payload of state.drafts.seal(16_000).payloads) state.apply((index += 1), payload);
      cache.damaged.clear();
    } catch (error) {
      if (!(error instanceof PageDamagedError)) throw error;
      state.drafts.undo(0);
      cache.damaged.clear();
      undone += 1;
      expect({ digest: digestOf(state), dataBytes: state.dataBytes }).toEqual(before);
    }
  }
  expect(undone).toBeGreaterThan(20);
});
