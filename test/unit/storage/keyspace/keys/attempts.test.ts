import { expect, test } from '@jest/globals';
import { cut, Driver, stateAt } from '../driver.ts';
import { CATALOG } from '../../../../../src/catalog.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { Attempts } from '../../../../../src/storage/pages/attempts.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { openCheckpoint } from '../../../../../src/storage/keyspace/checkpoint.ts';
import { PageStore } from '../../../../../src/storage/pages/page-store.ts';
import type { Operation } from '../../../../../src/storage/keyspace/commands/operation.ts';
import { commandOf } from '../../../../support/commands.ts';

/** Each key has a page of its own, and none is cached. */
function withColdKeys(): Driver {
  const driver = new Driver(stateAt(5, memoryPages(2 ** 22)));
  for (let key = 0; key < 200; key += 1) driver.line(`SET k${key} ${'v'.repeat(2500)}`);
  for (const bytes of [0, 2 ** 22]) driver.state.pages.cache.resize(bytes);
  driver.state.workInBackground();
  return driver;
}

async function patiently<Value>({ state: { readAhead } }: Driver, request: () => Value) {
  for (let [result, runs] = [readAhead.patiently(undefined, request), 1]; ; runs += 1) {
    if (!(result instanceof Attempts)) return { result, runs };
    await result.load();
    result = readAhead.patiently(result, request);
  }
}

/** As the leader does: the operation only runs once all its keys are cached. */
function afterLookups(driver: Driver, operation: Operation) {
  return patiently(driver, () => (driver.state.readAhead.hasKeys(operation) ? driver.apply(operation)[0] : null));
}

const namesOf = (prefix: string, count: number) => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

test.each(['DEL', 'UNLINK'])('%s of many keys loads the pages of their tombstones together with the keys', async (name) => {
  const driver = withColdKeys();
  for (const key of namesOf('gone', 20_000)) driver.exec({}, `SET ${key} v`, `DEL ${key}`);
  for (const bytes of [0, 2 ** 23]) driver.state.pages.cache.resize(bytes);
  const { counts } = driver.state.pages.cache;
  const { misses } = counts;
  const { result, runs } = await afterLookups(driver, commandOf(name, ...namesOf('k', 200)));
  expect({ result, runs, blockingReads: counts.misses - misses }).toEqual({ result: ':200', runs: 2, blockingReads: 0 });
});

test('a request that misses one page after the other does not look up its many keys again for each', async () => {
  const driver = withColdKeys();
  const fields = namesOf('f', 400);
  for (const field of fields) driver.line(`HSET h ${field} ${'v'.repeat(2500)}`);
  for (const bytes of [0, 2 ** 24]) driver.state.pages.cache.resize(bytes);
  const lines = [...fields.map((field) => `HDEL h ${field}`), `EXISTS ${'k1 '.repeat(50_000)}`];
  const commands = lines.map((line) => commandOf(...cut(line)));
  const { result, runs } = await afterLookups(driver, { type: 'transaction', watches: [], commands });
  expect(result).toEqual([...fields.map(() => ':1'), ':50000']);
  expect(runs).toBeLessThan(25);
});

test('a script finds all its cold keys in one attempt, and runs once when they are cached', async () => {
  const driver = withColdKeys();
  const { counts } = driver.state.pages.cache;
  const { misses } = counts;
  const script = `EVAL "local n = 0 for i = 1, 100 do n = n + redis.call('APPEND', 'k' .. i, 'x') end return n" 0`;
  expect(await patiently(driver, () => driver.line(script))).toEqual({ result: ':250100', runs: 2 });
  expect(await patiently(driver, () => driver.line(script))).toEqual({ result: ':250200', runs: 1 });
  expect(counts.misses).toBe(misses);
});

test('a transaction that reaches a limit is undone once, even if its undo needs a cold page', async () => {
  const driver = withColdKeys();
  driver.dataBytesMax = 2 ** 24;
  const { result } = await patiently(driver, () => driver.exec({}, 'DEL k7', 'SWAPDB 0 1', 'SETRANGE k7 50000000 x'));
  expect([result, driver.read('DBSIZE')]).toEqual([expect.stringContaining('EXECABORT'), ':200']);
});

test('after a start, the pages that were cached at the checkpoint are cached again, and no others', async () => {
  const driver = withColdKeys();
  const read = `EXISTS ${Array.from({ length: 50 }, (_, key) => `k${key}`).join(' ')}`;
  driver.read(read);
  const [checkpoint, { background, cache }] = [driver.state.checkpoint(), driver.state.pages.store];
  await background.flush(Infinity, () => true);
  const store = new PageStore(cache.file, { bytesMax: 2 ** 22 });
  const { keyspace, warmUp } = openCheckpoint(CATALOG, store, Buffer.concat([...checkpoint.chunks()]));
  await warmUp();
  expect(new Driver(new StateMachine(keyspace)).read(read)).toBe(':50');
  expect([store.cache.counts.misses, store.cache.frames.used]).toEqual([0, cache.frames.used]);
});

test('a script that catches errors never sees a missing page', async () => {
  const driver = withColdKeys();
  for (let field = 0; field < 100; field += 1) driver.line(`HSET h f${field} ${'v'.repeat(2500)}`);
  for (const bytes of [0, 2 ** 22]) driver.state.pages.cache.resize(bytes);
  const script = `EVAL "local n = 0 for i = 1, 50 do n = n + select(2, pcall(redis.pcall, 'HDEL', 'h', 'f' .. i)) end return n" 0`;
  const { result, runs } = await patiently(driver, () => driver.line(script));
  expect([result, driver.read('HLEN h'), runs > 2]).toEqual([':50', ':50', true]);
});
