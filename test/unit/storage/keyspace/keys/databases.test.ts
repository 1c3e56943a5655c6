import { expect, test } from '@jest/globals';
import { CATALOG } from '../../../../../src/catalog.ts';
import { DATABASES_MAX } from '../../../../../src/base/databases.ts';
import { decodeBatch, encodeBatch } from '../../../../../src/storage/keyspace/commands/batch-codec.ts';
import { Command } from '../../../../../src/storage/keyspace/commands/command.ts';
import { Pace } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { commandOf } from '../../../../support/commands.ts';
import { Driver, OldDriver, restore, snapshotOf, stateAt } from '../driver.ts';

function configured(databases: number, state = stateAt(5)): Driver {
  state.superviseBy(new Pace().supervisor, Infinity, databases);
  return new Driver(state);
}

const selecting = (database: number, ...words: string[]): string[] => [
  ...['EVAL', `redis.call('SELECT', ${database}) return redis.call(unpack(ARGV))`, '0'],
  ...words,
];

test('the setting limits which databases commands can name', () => {
  const driver = configured(32);
  driver.line('SET k v');
  const lines = ['COPY k k DB 32', 'MOVE k 32', 'SWAPDB 0 32', 'COPY k k DB 31', 'SWAPDB 31 20', 'MOVE k 31'];
  const outOfRange = '-ERR DB index is out of range';
  expect(lines.map((line) => driver.line(line))).toEqual([outOfRange, outOfRange, outOfRange, ':1', '+OK', ':1']);
  expect(driver.state.databases.map(({ number }) => number)).toEqual([20, 31]);
  expect(driver.run(...selecting(32, 'GET', 'k'))).toContain('out of range');
});

test('a member with a lower setting keeps and serves every database that has keys, and FLUSHALL empties them', () => {
  const driver = configured(DATABASES_MAX);
  for (let database = 0; database < DATABASES_MAX; database += 1) driver.run(...selecting(database, 'SET', 'k', `${database}`));
  const other = configured(16, restore(snapshotOf(driver.state)));
  expect([other.state.databaseCount, other.run(...selecting(253, 'GET', 'k'))]).toEqual([DATABASES_MAX, '253']);
  other.line('FLUSHALL');
  expect([other.state.keys, other.state.databaseCount]).toEqual([0, 16]);
});

test('a command keeps a high database on its way to the leader', () => {
  const { definition, arguments: words } = commandOf('set', 'k', 'v');
  const commands = [15, 16, 253].map((database) => Command.arrived(definition, words, database));
  const operations = [...commands, { type: 'transaction', watches: [], commands } as const];
  expect(decodeBatch(encodeBatch({ timeMs: 0, operations }), CATALOG).operations).toEqual(operations);
});

test('S16: an entry of format 2 has 16 databases, whatever the setting', () => {
  const driver = new OldDriver(configured(32).state);
  expect([driver.line('MOVE k 16'), driver.state.databaseCount]).toEqual(['-ERR DB index is out of range', 32]);
  expect(driver.run(...selecting(16, 'SET', 'k', 'v'))).toContain('out of range');
});
