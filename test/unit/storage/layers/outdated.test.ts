import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../src/base/random.ts';
import { nextWork } from '../../../../src/storage/layers/policy.ts';
import { storedBytesOf } from '../../../../src/member/volume/compressed-limit.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { Driver, stateAt } from '../keyspace/driver.ts';
import { coolAll, handFor, LIMITS } from './model.ts';

const MIB = 2 ** 20;

/** Does what a member would, and returns what the pages take then. */
async function settle({ state }: Driver): Promise<number> {
  const [hand, room] = [handFor(state), { cacheBytes: 16 * MIB, volumeBytes: 1000 * MIB, pageBytes: 0, freeBytes: 100 * MIB }];
  await coolAll(state, { ...LIMITS, rangeBytesMax: 2 * MIB });
  for (let work = nextWork(hand.totals, room); work !== null && work !== 'count'; work = nextWork(hand.totals, room)) {
    await hand.round(work);
    expect(hand.laps).toBeLessThan(5);
  }
  return state.pages.counts.own * PAGE_BYTES;
}

test.each([
  ['long', 8000],
  ['short', 400],
])('the space of deleted %s values returns, although the others compress far better', async (_, length) => {
  const [driver, random] = [new Driver(stateAt(5, memoryPages(64 * MIB))), new SeededRandom(1)];
  for (let key = 0; key < 2000; key += 1) driver.run('SET', `text:${key}`, random.hex(600).padEnd(12_000, ' and so on'));
  const freshBytes = await settle(driver);
  const images = Array.from({ length: (2 * MIB) / length }, (__, key) => `image:${key}`);
  for (const key of images) driver.run('SET', key, Buffer.from(random.hex(2 * length), 'hex'));
  expect(await settle(driver)).toBeGreaterThan(2.5 * freshBytes);
  driver.run('DEL', ...images);
  expect(await settle(driver)).toBeLessThan(1.6 * freshBytes);
  expect(storedBytesOf(driver.state)).toBeLessThan(1.3 * freshBytes);
});
