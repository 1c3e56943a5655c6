/** Rule S13: what the entry that sets log time back does to the data. */
import { expect, test } from '@jest/globals';
import { CATALOG } from '../../../../../src/catalog.ts';
import { encode } from '../../../../../src/interfaces/etcd/messages/protobuf.ts';
import { findLease, firstDeadlineMs } from '../../../../../src/interfaces/etcd/store/leases.ts';
import { Operation } from '../../../../../src/interfaces/etcd/store/machine.ts';
import { StoreView } from '../../../../../src/interfaces/etcd/store/store.ts';
import { CommandOutput } from '../../../../../src/interfaces/redis/replication/command-output.ts';
import { Translator } from '../../../../../src/interfaces/redis/replication/translator.ts';
import { rowsOf, setRow } from '../../../../../src/interfaces/s3/objects/records.ts';
import { timeBackEntry } from '../../../../../src/storage/keyspace/changes/time-back-entry.ts';
import { Keyspace } from '../../../../../src/storage/keyspace/keyspace.ts';
import { EXPIRIES_PER_TICK_MAX } from '../../../../../src/storage/keyspace/limits.ts';
import { Pace } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { setTimeBack } from '../../../../../src/storage/keyspace/expiry/set-time-back.ts';
import { commandOf } from '../../../../support/commands.ts';
import { Driver, restore, snapshotOf, stateAt } from '../driver.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';
import { copyOf } from '../../../../support/state-contents.ts';

const YEAR_MS = 365 * 86_400_000;
const CLOCK_MS = 1_700_000_000_000;

function ahead(): Driver {
  return new Driver(stateAt(5), CLOCK_MS + YEAR_MS);
}

/** Also checks that a member that has started from a snapshot gets the same state, and that no earlier clone changes. */
function setBack(driver: Driver, translator?: Translator): void {
  const { state } = driver;
  const [before, clone] = [snapshotOf(state), copyOf(state)];
  const other = restore(before);
  const times = { fromMs: driver.timeMs, toMs: CLOCK_MS, caughtUpMs: CLOCK_MS + 4 * YEAR_MS };
  driver.index += 1;
  for (const payload of timeBackEntry(state, { term: 1, link: state.drafts.committed.link, ...times })) {
    for (const each of [state, other]) each.apply(driver.index, payload);
    translator?.translate(driver.index, payload);
  }
  driver.timeMs = CLOCK_MS;
  expect(state.timeMs).toBe(CLOCK_MS);
  expect(snapshotOf(other).equals(snapshotOf(state))).toBe(true);
  expect(snapshotOf(clone).equals(before)).toBe(true);
}

test('S13: no expired key or field returns, even if no entry has removed it yet', () => {
  const driver = ahead();
  driver.run('EVAL', `for i = 0, ${EXPIRIES_PER_TICK_MAX} do redis.call('SET', 'lock' .. i, 'owner', 'PX', 100) end`, '0');
  driver.line('HSET hash lock owner other value');
  driver.line('HPEXPIRE hash 100 FIELDS 1 lock');
  driver.timeMs += 100;
  setBack(driver);
  expect(driver.state.keys).toBe(1);
  expect(driver.line('HKEYS hash')).toEqual(['other']);
});

test('S13: keys keep their values and remaining time, and a distant deadline keeps its date', () => {
  const driver = ahead();
  const values = ['short', 'm'.repeat(2000), 'l'.repeat(300_000)];
  for (const [at, value] of values.entries()) driver.run('SET', `string${at}`, value, 'PX', '5000');
  driver.run('EVAL', "for i = 1, 1000 do redis.call('SET', 'key' .. i, i, 'PX', 5000) redis.call('SADD', 'set', i) end", '0');
  driver.run('EVAL', "redis.call('SELECT', 3) redis.call('SET', 'other', 'v', 'PX', 5000)", '0');
  for (const line of ['PEXPIRE set 5000', 'SET forever v', `SET distant v PXAT ${CLOCK_MS + 5 * YEAR_MS}`]) driver.line(line);
  driver.timeMs += 1000;
  setBack(driver);
  expect(values.map((_, at) => driver.line(`GET string${at}`))).toEqual(values);
  expect(driver.line('MGET key1 key1000')).toEqual(['1', '1000']);
  expect(driver.line('SCARD set')).toBe(':1000');
  expect(driver.line('PEXPIRETIME distant')).toBe(`:${CLOCK_MS + 5 * YEAR_MS}`);
  const { keys } = driver.state;
  driver.timeMs += 3999;
  driver.tick();
  expect(driver.state.keys).toBe(keys);
  driver.timeMs += 1;
  driver.tick();
  expect(driver.state.keys).toBe(2);
});

test.each([3, 2000])('S13: the %i fields of a hash keep their remaining time', (count) => {
  const driver = ahead();
  const fields = Array.from({ length: count }, (_, at) => `field${at}`);
  driver.run('HSET', 'hash', 'forever', 'v', ...fields.flatMap((field) => [field, 'v']));
  driver.run('HPEXPIRE', 'hash', '5000', 'FIELDS', String(count), ...fields);
  setBack(driver);
  expect(driver.run('HPTTL', 'hash', 'FIELDS', String(count), ...fields)).toEqual(fields.map(() => ':5000'));
  driver.timeMs += 5000;
  expect(driver.line('HKEYS hash')).toEqual(['forever']);
});

test('S13: pending entries become idle, and new stream IDs continue from the last one', () => {
  const driver = ahead();
  driver.run('EVAL', "for i = 1, 600 do redis.call('XADD', 'jobs', '*', 'job', i) end", '0');
  driver.line('XGROUP CREATE jobs workers 0');
  driver.line('XREADGROUP GROUP workers crashed STREAMS jobs >');
  setBack(driver);
  driver.timeMs += 1000;
  expect(driver.line('XPENDING jobs workers IDLE 1000 - + 1000')).toHaveLength(600);
  expect(driver.line('XINFO CONSUMERS jobs workers')).toEqual([expect.arrayContaining(['idle', ':1000'])]);
  expect(driver.line('XADD jobs * job next')).toBe(`${CLOCK_MS + YEAR_MS}-600`);
});

test('S13: blocked commands keep their order and their remaining time', () => {
  const driver = ahead();
  const waiter = (request: number) => ({ member: '00000000000000aa', process: 1, request });
  for (const [request, seconds] of ['9', '0', '3'].entries())
    driver.apply({ type: 'blocking', waiter: waiter(request), command: commandOf('BLPOP', 'list', seconds) });
  setBack(driver);
  expect(driver.state.nextDeadlineMs()).toBe(CLOCK_MS + 3000);
  driver.line('RPUSH list job');
  expect([0, 1, 2].map((request) => driver.state.isWaiting(waiter(request)))).toEqual([false, true, true]);
});

test('S13: a Redis replica gets the new deadlines', () => {
  const driver = ahead();
  for (const line of ['SET lock owner PX 5000', 'HSET hash field v', 'HPEXPIRE hash 7000 FIELDS 1 field']) driver.line(line);
  const output = new CommandOutput('marker', Infinity, new Pace());
  setBack(driver, new Translator(driver.state.fork(), output));
  const commands = String(output.take()).replaceAll(/\r\n(\$\d+\r\n)?/g, ' ');
  expect(commands).toContain(`SET lock owner PXAT ${CLOCK_MS + 5000}`);
  expect(commands).toContain(`hash ${CLOCK_MS + 7000} field`);
});

test('S13: a lease keeps its remaining time', () => {
  const driver = ahead();
  driver.apply({ type: 'space', space: 'etcd', payload: encode(Operation, { grant: { id: 7n, ttl: 60 } }) });
  driver.timeMs += 10_000;
  setBack(driver);
  const store = new StoreView(driver.state.spaces.view('etcd'));
  expect(findLease(store, 7n)).toEqual({ id: 7n, ttlSeconds: 60, deadlineMs: CLOCK_MS + 50_000 });
  expect(firstDeadlineMs(store)).toBe(CLOCK_MS + 50_000);
});

test('S13: deleted objects and abandoned uploads do not wait for the old time', () => {
  const keyspace = new Keyspace(CATALOG, memoryPages());
  const space = { table: (name: string) => keyspace.spaces.table('objects', name) };
  keyspace.advanceTime(CLOCK_MS + YEAR_MS);
  setRow(space, 'garbage', '1', { id: 'before', size: 1, sinceMs: CLOCK_MS - 5 });
  setRow(space, 'garbage', '2', { id: 'after', size: 1, sinceMs: CLOCK_MS + YEAR_MS });
  setRow(space, 'intents', 'blob', { size: 1, expiresMs: CLOCK_MS + YEAR_MS + 500 });
  setTimeBack(keyspace, CLOCK_MS, CLOCK_MS + 4 * YEAR_MS);
  expect(Array.from(rowsOf(space, 'garbage'), ([, { sinceMs }]) => sinceMs)).toEqual([CLOCK_MS - 5, CLOCK_MS]);
  expect([...rowsOf(space, 'intents')]).toEqual([['blob', { size: 1, expiresMs: CLOCK_MS + 500 }]]);
});
