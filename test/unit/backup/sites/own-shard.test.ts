import { expect, test } from '@jest/globals';
import type { SiteAnswer } from '../../../../src/api/site-calls.ts';
import { OwnShard } from '../../../../src/backup/sites/own-shard.ts';
import { systemClock } from '../../../../src/system/clock.ts';

const EAST = { id: 'east', generation: '1-0' };

/** The leader sends one entry for each call, and always has more. */
function answerAfter(after: number): SiteAnswer {
  const lastIndex = after + 5;
  const state = {
    ...{ cluster: EAST, record: { history: 'h', epoch: 0, site: 'east', cluster: EAST }, stateHash: `hash-${lastIndex}` },
    ...{ link: { term: 1, count: lastIndex }, timeMs: 1, isEmpty: false, dataBytes: 100, featureLevel: 2, obstacle: null },
  };
  const entries = [{ timeMs: 1000 + after, stateHash: `hash-${after + 1}`, payload: 'BQ==' }];
  const log = { after, stateHash: `hash-${after}`, entries, lastIndex };
  return { state, dataBytesMax: 1_000_000, featureLevelMax: 2, confirmed: { index: lastIndex, timeMs: 9000 }, log };
}

test('a link that is behind its own leader serves what it has, and sends no standby into a copy', async () => {
  const lost = (): Promise<never> => Promise.reject(new Error('no more answers'));
  let calls = 0;
  const post = async (): Promise<SiteAnswer> => (calls < 3 ? answerAfter(calls++) : lost());
  const own = new OwnShard([{ post, snapshot: lost, chunk: lost }], systemClock);
  await expect(own.update(true)).rejects.toThrow('no more answers');
  expect(own.pageAfter({ stateHash: 'hash-1' })).toMatchObject({ end: { index: 3 }, throughMs: 1001 });
  expect(() => own.pageAfter({ stateHash: 'hash-6' })).toThrow('still reading');
});

test('a link that is behind its own leader reports an obstacle or a new level before their entries', async () => {
  const lost = (): Promise<never> => Promise.reject(new Error('no more answers'));
  const [first, second] = [answerAfter(0), answerAfter(1)];
  const answers = [
    { ...first, log: { ...first.log!, lastIndex: 1 } },
    { ...second, state: { ...second.state, obstacle: 'it has S3 buckets', featureLevel: 3 } },
  ];
  const own = new OwnShard([{ post: async () => answers.shift() ?? lost(), snapshot: lost, chunk: lost }], systemClock);
  await own.update(true);
  await expect(own.update(true)).rejects.toThrow('no more answers');
  expect([own.pageAfter({ stateHash: 'hash-1' })?.end.index, own.state?.obstacle]).toEqual([2, 'it has S3 buckets']);
  expect(own.state?.featureLevel).toBe(3);
});
