/** Rule S17: what a change of cold values needs, in memory and on disk. */
import { expect, test } from '@jest/globals';
import { Warmth } from '../../../../../src/storage/layers/warmth.ts';
import { ANY_ROOM, NoMemoryForEntry } from '../../../../../src/storage/keyspace/budgets/entry-space.ts';
import { DISK_FULL } from '../../../../../src/storage/keyspace/commands/errors.ts';
import { UNSUPERVISED } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { commandOf } from '../../../../support/commands.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { coolAll } from '../../layers/model.ts';
import { cut, Driver, show, snapshotOf, stateAt } from '../driver.ts';

const KEYS = Array.from({ length: 1500 }, (_, at) => `k${at}`);
const WORKING_BYTES = 1024 * 1024;

async function withKeys(lines: (key: string) => readonly string[], isCold = true): Promise<Driver> {
  const driver = new Driver(stateAt(5, memoryPages(2 ** 26)));
  for (const line of KEYS.flatMap(lines)) driver.line(line);
  if (isCold) await coolAll(driver.state);
  Warmth.of(driver.state.pages).mayCopy = false;
  driver.state.superviseBy({ ...UNSUPERVISED, commandBytes: () => WORKING_BYTES }, Infinity);
  return driver;
}

function runUncommitted({ state, timeMs }: Driver, line: string, isExhausted = false) {
  const room = { ...ANY_ROOM, isFull: isExhausted, isExhausted };
  state.drafts.begin({ term: 1, timeMs, dataBytesMax: Number.MAX_SAFE_INTEGER, hasTick: false, room });
  return show(state.drafts.run(commandOf(...cut(line))));
}

const strings = (length: number) => (key: string) => [`SET ${key} ${'v'.repeat(length)} EX 1000`];

test.each([
  ['short strings', strings(1000)],
  ['strings that fit into a record', strings(2900)],
  ['strings that need pages', strings(16_000)],
  ['hashes with deadlines of fields', (key: string) => [`HSET ${key} f ${'v'.repeat(900)}`, `HEXPIRE ${key} 1000 FIELDS 1 f`]],
])('deleting or replacing cold %s keeps no copy of them, and can be undone', async (_, lines) => {
  const driver = await withKeys(lines);
  const { state } = driver;
  const [before, { dataBytes }] = [snapshotOf(state), state];
  for (const line of [`DEL ${KEYS.join(' ')}`, `MSET ${KEYS.join(' x ')} x`]) {
    expect([`:${KEYS.length}`, '+OK']).toContain(runUncommitted(driver, line));
    state.drafts.seal(Infinity);
    expect(state.drafts.undoMemoryBytes).toBeLessThan(50 * KEYS.length);
    expect(snapshotOf(state).equals(before)).toBe(true);
    state.drafts.undo();
    expect([snapshotOf(state).equals(before), state.dataBytes]).toEqual([true, dataBytes]);
  }
  driver.timeMs += 2_000_000;
  driver.tick();
  expect([state.keys, state.dataBytes]).toEqual([0, 0]);
});

test('a command is stopped before its copies of hot records exceed the working memory', async () => {
  const driver = await withKeys(strings(2900), false);
  const before = snapshotOf(driver.state);
  expect(() => runUncommitted(driver, `DEL ${KEYS.join(' ')}`)).toThrow(NoMemoryForEntry);
  driver.state.drafts.undo();
  expect(snapshotOf(driver.state).equals(before)).toBe(true);
});

test.each(['SUNION', 'SINTERSTORE all', 'SINTERCARD 1500', 'ZUNIONSTORE all 1500', 'ZDIFF 1500'])(
  '%s opens no more sources than the memory holds',
  async (start) => {
    const driver = await withKeys((key) => [`SADD ${key} ${'v'.repeat(500)} ${'w'.repeat(500)}`]);
    driver.state.pages.cache.resize(0);
    expect(driver.line(`${start} ${KEYS.join(' ')}`)).toMatch(/no memory to work on/);
  },
);

test('an entry reports the cold values that it brings into the top, however short it is in the log', async () => {
  const driver = await withKeys(strings(16_000));
  runUncommitted(driver, 'EXPIRE k1 2000');
  expect(driver.state.drafts.seal(Infinity).changedBytes).toBeGreaterThan(16_000);
  runUncommitted(driver, 'DEL k2');
  expect(driver.state.drafts.seal(Infinity).changedBytes).toBeLessThan(100);
});

test('the last of the reserve is only for changes that take no space', async () => {
  const driver = await withKeys(strings(2000));
  for (const line of ['SET hot v', 'RPUSH list a b']) driver.line(line);
  for (const line of ['PERSIST k1', 'EXPIRE hot 100']) {
    expect(() => runUncommitted(driver, line, true)).toThrow(expect.objectContaining({ reply: DISK_FULL }));
    driver.state.drafts.undo();
  }
  for (const line of ['DEL k1', 'EXPIRE k2 -1', 'LREM list 1 a']) {
    expect(runUncommitted(driver, line, true)).toBe(':1');
    driver.state.drafts.undo();
  }
});
