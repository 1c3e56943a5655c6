/** Rule S17: what a command keeps of cold keys, such as their names, must not keep the blocks that it has read in memory. */
import { expect, test } from '@jest/globals';
import { EvictionSettings } from '../../../../../src/storage/keyspace/eviction/settings.ts';
import { Warmth } from '../../../../../src/storage/layers/warmth.ts';
import { processHeap } from '../../../../../src/system/garbage.ts';
import { commandOf } from '../../../../support/commands.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { coolAll } from '../../layers/model.ts';
import { Driver, stateAt } from '../driver.ts';

const MIB = 1024 * 1024;
const KEYS = Array.from({ length: 12_000 }, (_, at) => `k${at}`);
const SOME = KEYS.slice(0, 2000);

async function withColdKeys(create: (key: string) => readonly string[]): Promise<Driver> {
  const driver = new Driver(stateAt(5, memoryPages(4 * MIB)));
  driver.apply(...KEYS.map((key) => commandOf(...create(key))));
  await coolAll(driver.state);
  Warmth.of(driver.state.pages).mayCopy = false;
  return driver;
}

function bufferBytes(): number {
  processHeap().collect('major');
  return process.memoryUsage().arrayBuffers;
}

/** Until its entry is committed. */
function keptBy({ state, timeMs, dataBytesMax }: Driver, lines: readonly (readonly string[])[]): number {
  const commands = lines.map((words) => commandOf(...words));
  const before = bufferBytes();
  state.drafts.begin({ term: 1, timeMs, dataBytesMax, hasTick: false });
  const replies = commands.map((command) => state.drafts.run(command));
  const bytes = bufferBytes() - before;
  expect(replies.filter(({ type }) => type === 'error')).toEqual([]);
  return bytes;
}

const string = (key: string) => ['SET', key, key.padEnd(20, 'v')];
const long = (key: string) => ['SET', key, key.padEnd(1000, 'v')];
const hash = (key: string) => ['HSET', key, 'short', key, 'long', 'v'.repeat(500)];

test.each([
  ['short', '', ''],
  ['long', 'k'.repeat(300), ''],
  ['announced', '', 'Ee'],
])('a long write keeps little of the %s keys that it evicts', async (_, prefix, flags) => {
  const driver = await withColdKeys((key) => long(prefix + key));
  driver.apply({ type: 'notify-events', flags });
  driver.apply({ type: 'eviction', text: new EvictionSettings({ policy: 'allkeys-lru' }).text });
  driver.dataBytesMax = driver.state.dataBytes;
  const bytes = keptBy(driver, [['SET', 'long', 'v'.repeat(4 * MIB)]]);
  expect(driver.state.counts.evictedKeys).toBeGreaterThan(1000);
  expect(bytes).toBeLessThan(6 * MIB);
});

test.each([
  ['MGET', string, [['MGET', ...SOME]]],
  ['GET', string, SOME.map((key) => ['GET', key])],
  ['GETDEL', string, SOME.map((key) => ['GETDEL', key])],
  ['GETRANGE', long, SOME.map((key) => ['GETRANGE', key, '0', '9'])],
  ['HGET', hash, SOME.map((key) => ['HGET', key, 'short'])],
  ['HKEYS', hash, SOME.map((key) => ['HKEYS', key])],
  ['KEYS', long, [['KEYS', '*']]],
  ['SCAN', long, [['SCAN', '0', 'COUNT', '12000']]],
])('the replies of %s keep little more than their own bytes', async (_, create, lines) => {
  expect(keptBy(await withColdKeys(create), lines)).toBeLessThan(6 * MIB);
});
