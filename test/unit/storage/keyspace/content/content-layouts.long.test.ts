/** Rule S33: the digest of a range and its end are the same for any layout, wherever the range begins. */
import { expect, test } from '@jest/globals';
import { FEATURE_LEVEL_MAX } from '../../../../../src/base/build.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { BLOB_PAGE_BYTES } from '../../../../../src/storage/pages/blob.ts';
import { readAtOnce } from '../../../../../src/storage/pages/walk-reads.ts';
import { CONTENT_START, walkRange } from '../../../../../src/storage/keyspace/content/walk.ts';
import type { ContentMark } from '../../../../../src/storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { coolAll } from '../../layers/model.ts';
import { Driver, restore, snapshotOf, stateAt } from '../driver.ts';
import type { Words } from '../driver.ts';

/** Both sides of each length at which a value gains a page, or stops cooling. */
const LENGTHS = [0, 1, 2, 3, 4]
  .flatMap((pages) => [0, 1, 2944, 2945].map((rest) => pages * BLOB_PAGE_BYTES + rest))
  .concat(16_384, 16_385);
const elements = (count: number, length: number) => Array.from({ length: count }, (_, at) => `${at}`.padEnd(length, '.'));

/** Each way to store a key. */
const VALUES: readonly ((key: string) => readonly Words[])[] = [
  ...LENGTHS.map((length) => (key: string) => [['SET', key, 'abcdefg'.repeat(length).slice(0, length)]]),
  (key) => [['SETRANGE', key, '12000', 'after a hole']],
  (key) => elements(9, 700).map((part) => ['APPEND', key, part]),
  (key) => [['SET', key, 'x'.repeat(5000), 'PXAT', '4000000000000']],
  ...[3, 200].flatMap((count) => [
    (key: string) => [['RPUSH', key, ...elements(count, 40), 'y'.repeat(count * 25), 'z'.repeat(count * 70)]],
    (key: string) => [['HSET', key, ...elements(2 * count, 40)]],
    (key: string) => [['SADD', key, ...elements(count, 40)]],
    (key: string) => [['ZADD', key, ...elements(count, 40).flatMap((member, at) => [`${at}`, member])]],
    (key: string) => elements(count / 4 + 1, 200).map((text, at) => ['XADD', key, `1-${at}`, 'field', text]),
    (key: string) => [['JSON.SET', key, '$', JSON.stringify(elements(count, 40))]],
  ]),
  () => [],
];
/** The long keys have the same start, and one or two pages for the rest. */
const KEYS = ['a', 'b', '{a}1', 'k'.repeat(3000), 'k'.repeat(9000)];

function stateWith(choose: () => number, featureLevel = FEATURE_LEVEL_MAX): StateMachine {
  const driver = new Driver(stateAt(featureLevel));
  for (const key of KEYS) for (const words of VALUES[choose()]!(key)) expect(String(driver.run(...words))).not.toMatch(/^-/);
  return driver.state;
}

const rangeOf = (state: StateMachine, from: ContentMark, bytesMax: number) =>
  readAtOnce(state.pages, walkRange(state.offlineKeyspace, from, {}, bytesMax));

function marksOf(state: StateMachine): ContentMark[] {
  const marks = [];
  for (let from: ContentMark | null = CONTENT_START; from; from = rangeOf(state, from, 3500).next) marks.push(from);
  return marks;
}

/** The ends of the ranges of an earlier state, in which the same keys had other values. */
const MARKS = [
  ...new Map(VALUES.flatMap((_, at) => marksOf(stateWith(() => at))).map((mark) => [JSON.stringify(mark), mark])).values(),
];

/** The same content in a copy, in layers, and in layers with some keys read again. */
async function otherLayouts(state: StateMachine): Promise<StateMachine[]> {
  const [copy, cold, mixed] = [0, 1, 2].map(() => restore(snapshotOf(state), 50_000));
  await Promise.all([coolAll(cold!), coolAll(mixed!)]);
  new Driver(mixed).run('EXISTS', 'a', '{a}1');
  mixed!.pages.store.afterLookup();
  return [copy!, cold!, mixed!];
}

test('ranges end within long keys, values and collections', () => {
  const within = MARKS.flatMap(({ mark }) => mark?.within ?? []);
  expect(new Set(within.map(({ piece }) => piece)).size).toBeGreaterThan(2);
  expect(within.filter(({ mark }) => mark?.left === 0 && mark.skip > 0).length).toBeGreaterThan(10);
  expect(within.filter(({ mark }) => mark?.within).length).toBeGreaterThan(3);
});

test.each(VALUES.map((_, at) => at))('with value %i, any layout gives the same range from any mark', async (at) => {
  const random = new SeededRandom(at);
  let count = 0;
  const state = stateWith(() => (count++ % 2 === 0 ? at : random.below(VALUES.length)));
  const layouts = await otherLayouts(state);
  for (const from of MARKS) {
    const bytesMax = 1 + random.below(9000);
    const range = rangeOf(state, from, bytesMax);
    expect(range).toMatchObject({ digest: expect.any(String), isComparable: true });
    for (const layout of layouts) expect({ from, ...rangeOf(layout, from, bytesMax) }).toEqual({ from, ...range });
  }
});

test('at feature level 5, a range is not compared if the digest of release 0.6.0 depends on the layout', () => {
  const state = stateWith(() => LENGTHS.indexOf(BLOB_PAGE_BYTES), 5);
  const startsInLaterPage = ({ mark }: ContentMark) => mark?.key === btoa('a') && (mark.within?.mark?.skip ?? 0) > 0;
  const results = MARKS.filter(startsInLaterPage).flatMap((from) =>
    from.mark?.within?.piece === 0 ? [rangeOf(state, from, 100).isComparable] : [],
  );
  expect(new Set(results)).toEqual(new Set([false]));
  expect(rangeOf(state, CONTENT_START, Infinity).isComparable).toBe(true);
});
