/** A connection prepares each piece of a long reply, so that data beyond the cache never blocks the thread. */
import { expect, test } from '@jest/globals';
import { assert } from '../../../../../src/base/assert.ts';
import { bytesIn, itemsOf } from '../../../../../src/base/reply.ts';
import { LAZY_PIECE_BYTES } from '../../../../../src/base/reply-size.ts';
import { MemoryPageFile } from '../../../../../src/replication/log/memory-page-file.ts';
import { PageStore } from '../../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../../src/storage/pages/pages.ts';
import { prepareCommand } from '../../../../../src/interfaces/redis/command-table.ts';
import { STREAMED } from '../../../../../src/storage/keyspace/limits.ts';
import { Driver, stateAt } from '../driver.ts';
import { Attempts } from '../../../../../src/storage/pages/attempts.ts';

const textOf = (at: number, length: number): string => String(at).padEnd(length, '-');

test.each([
  ['KEYS *', 6000, (at: number) => `SET ${textOf(at, 60)} ${textOf(at, 700)}`],
  ['KEYS *777*', 6000, (at: number) => `SET ${textOf(at, 60)} ${textOf(at, 700)}`],
  ['LRANGE l 0 -1', 6000, (at: number) => `RPUSH l ${textOf(at, 700)}`],
  ['HVALS h', 500, (at: number) => `HSET h ${at} ${textOf(at, 9000)}`],
  ['GET s', 50, (at: number) => `APPEND s ${textOf(at, 100_000)}`],
])('%s is streamed without a blocking read, as it was when it began', async (line, count, load) => {
  const store = new PageStore(new MemoryPageFile(), { bytesMax: 4 * 1024 * 1024 });
  const driver = new Driver(stateAt(5, new Pages(store)));
  for (let at = 0; at < count; at += 1) driver.line(load(at));
  const { state } = driver;
  const expected = [driver.read(line)].flat().join('');
  const command = prepareCommand(
    line.split(' ').map((word) => Buffer.from(word)),
    4,
  );
  assert(command.type === 'command', 'it is valid');
  for (const bytes of [0, store.cache.bytesMax]) store.cache.resize(bytes);
  state.workInBackground();
  const before = { ...store.cache.counts };
  const read = (attempts?: Attempts) => state.readAhead.patiently(attempts, () => state.read(command, driver.timeMs, STREAMED));
  let reply = read();
  for (; reply instanceof Attempts; reply = read(reply)) await reply.load();
  assert(reply.type === 'lazy', 'it is streamed');
  expect(store.cache.counts.misses).toBe(before.misses);
  driver.line('FLUSHALL');
  const { misses } = store.cache.counts;
  const prepare = async (): Promise<void> => {
    for (let isReady = false; !isReady;) isReady = (await reply.hold?.prepare?.()) ?? true;
  };
  let [text, preparedAt] = ['', 0];
  await prepare();
  for (const item of itemsOf(reply)) {
    text += Buffer.from(bytesIn(item)).toString();
    if (text.length - preparedAt < LAZY_PIECE_BYTES / 2) continue;
    preparedAt = text.length;
    await prepare();
  }
  expect(text === expected).toBe(true);
  expect(store.cache.counts.readAhead - before.readAhead).toBeGreaterThan(500);
  expect(store.cache.counts.misses).toBe(misses);
});
