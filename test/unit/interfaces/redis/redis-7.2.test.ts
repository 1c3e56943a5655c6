/** Behaviour of Redis 7.2 that the comparison with Redis 7.0 (test/integration/redis) can't check. */
import { describe, expect, test } from '@jest/globals';
import { commandOf } from '../../../support/commands.ts';
import { cut, Driver } from '../../storage/keyspace/driver.ts';

test.each([
  ["'blpop', 'none', 0", '(nil)'],
  ["'brpop', 'list', 0", ['list', 'b']],
  ["'brpoplpush', 'none', 'list', 0", '(nil)'],
  ["'blmove', 'list', 'other', 'left', 'left', 0", 'a'],
  ["'bzpopmin', 'none', 0", '(nil)'],
  ["'bzpopmax', 'none', 0", '(nil)'],
  ["'wait', 1, 0", ':0'],
])('redis.call(%s) in a script returns at once', (words, expected) => {
  const driver = new Driver();
  driver.line('RPUSH list a b');
  expect(driver.run('EVAL', `return redis.call(${words})`, '0')).toEqual(expected);
});

test('LPOS accepts every rank that can be negated in 64 bits', () => {
  const driver = new Driver();
  driver.line('RPUSH list a');
  expect(driver.line('LPOS list a RANK -9223372036854775807')).toBe('(nil)');
  expect(driver.line('LPOS list a RANK -9223372036854775808')).toMatch(/^-ERR value is out of range/);
});

describe('XREADGROUP without new entries', () => {
  const consumer = (name: string, idleMs: number): unknown => [
    'name',
    name,
    'pending',
    ':0',
    'idle',
    `:${idleMs}`,
    'inactive',
    ':-1',
  ];
  const block = (driver: Driver, name: string, request: number): void => {
    const command = commandOf(...cut(`XREADGROUP GROUP g ${name} BLOCK 0 STREAMS s >`));
    driver.apply({ type: 'blocking', waiter: { member: '0'.repeat(16), process: 1, request }, command });
  };

  test('creates the consumer, and resets its idle time', () => {
    const driver = new Driver();
    driver.line('XGROUP CREATE s g $ MKSTREAM');
    expect(driver.line('XREADGROUP GROUP g alice STREAMS s >')).toBe('(nil array)');
    driver.timeMs += 100;
    expect(driver.line('XINFO CONSUMERS s g')).toEqual([consumer('alice', 100)]);
    driver.line('XREADGROUP GROUP g alice STREAMS s >');
    expect(driver.line('XINFO CONSUMERS s g')).toEqual([consumer('alice', 0)]);
  });

  test('does so when it begins to wait, but not when other commands change the stream', () => {
    const driver = new Driver();
    driver.line('XGROUP CREATE s g $ MKSTREAM');
    block(driver, 'alice', 1);
    driver.timeMs += 100;
    block(driver, 'bob', 2);
    expect(driver.line('XINFO CONSUMERS s g')).toEqual([consumer('alice', 100), consumer('bob', 0)]);
    driver.line('XGROUP DELCONSUMER s g bob');
    expect(driver.line('XINFO CONSUMERS s g')).toEqual([consumer('alice', 100)]);
  });
});

test('S17: while the memory is full, XREADGROUP creates a consumer only to deliver entries', () => {
  const driver = new Driver();
  driver.line('XADD s 1 field value');
  driver.line('XGROUP CREATE s g 0');
  driver.dataBytesMax = driver.state.dataBytes;
  expect(driver.line('XREADGROUP GROUP g worker NOACK STREAMS s >')).toEqual(['s', [['1-0', ['field', 'value']]]]);
  const { dataBytes } = driver.state;
  driver.line('XREADGROUP GROUP g first STREAMS s >');
  expect(driver.line('XREADGROUP GROUP g second STREAMS s 0')).toEqual(['s', []]);
  expect(driver.state.dataBytes).toBe(dataBytes);
});
