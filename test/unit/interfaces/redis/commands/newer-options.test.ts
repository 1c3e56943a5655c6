import { expect, test } from '@jest/globals';
import { xxhash3 } from 'hash-wasm';
import { xxh3 } from '../../../../../src/interfaces/redis/commands/xxh3.ts';
import { commandOf } from '../../../../support/commands.ts';
import { cut, Driver, OldDriver, show } from '../../../storage/keyspace/driver.ts';

test('digests are those of the library at every length where the algorithm changes', async () => {
  const bytes = Buffer.from(Array.from({ length: 5000 }, (_, at) => (at * at + 200) % 251));
  for (const length of [...Array.from({ length: 260 }, (_, at) => at), 1023, 1024, 1025, 1088, 2048, 2049, 4999]) {
    const input = bytes.subarray(1, 1 + length);
    expect([length, xxh3(input)]).toEqual([length, await xxhash3(input)]);
  }
});

test.each([
  ['SET k v IFEQ old', 'ERR syntax error'],
  ['HSCAN k 0 NOVALUES', 'ERR syntax error'],
  ['ZSCAN k 0 NOSCORES', 'ERR syntax error'],
  ['BITCOUNT k 1', 'ERR syntax error'],
  ['BITOP ONE k a b', 'ERR syntax error'],
  ['ZUNION 1 k AGGREGATE COUNT', 'ERR syntax error'],
  ['GEOSEARCH k BYPOLYGON 3 0 0 0 1 1 1', 'ERR syntax error'],
  ['XTRIM k MAXLEN 1 ACKED', 'ERR syntax error'],
  ['XREADGROUP GROUP g c CLAIM 1 STREAMS k >', 'ERR syntax error'],
  ['XADD k KEEPREF * f v', 'ERR Invalid stream ID specified as stream command argument'],
  ['XREAD STREAMS k +', 'ERR Invalid stream ID specified as stream command argument'],
])('S16: for %s, a script in an entry of format 2 gets the error of release 0.2.0', (line, error) => {
  const driver = new OldDriver();
  expect(driver.run('EVAL', 'return redis.pcall(unpack(ARGV)).err', '0', ...cut(line))).toBe(error);
});

test('XREADGROUP CLAIM returns the entries that were idle for longest, and then new ones', () => {
  const driver = new Driver();
  for (const line of ['XGROUP CREATE x g 0 MKSTREAM', ...[1, 2, 3, 4].map((id) => `XADD x ${id} f v`)]) driver.line(line);
  driver.line('XREADGROUP GROUP g ann COUNT 3 STREAMS x >');
  driver.timeMs += 500;
  for (const line of ['XCLAIM x g ann 0 1 IDLE 200 JUSTID', 'XCLAIM x g ann 0 3 JUSTID']) driver.line(line);
  const row = (id: number, idleMs: number, deliveries: number): unknown => [
    `${id}-0`,
    ['f', 'v'],
    `:${idleMs}`,
    `:${deliveries}`,
  ];
  expect(driver.line('XREADGROUP GROUP g bob CLAIM 100 STREAMS x >')).toEqual([
    'x',
    [row(2, 500, 1), row(1, 200, 1), row(4, 0, 0)],
  ]);
  expect(driver.line('XPENDING x g')).toEqual([
    ':4',
    '1-0',
    '4-0',
    [
      ['ann', '1'],
      ['bob', '3'],
    ],
  ]);
});

test('a blocked XREADGROUP CLAIM is served when an entry has been idle for long enough', () => {
  const driver = new Driver();
  for (const line of ['XGROUP CREATE x g 0 MKSTREAM', 'XADD x 1 f v', 'XREADGROUP GROUP g ann STREAMS x >']) driver.line(line);
  const dueMs = driver.timeMs + 5000;
  driver.timeMs += 1000;
  const waiter = { member: '0123456789abcdef', process: 1, request: 1 };
  driver.apply({ type: 'blocking', waiter, command: commandOf(...cut('XREADGROUP GROUP g bob CLAIM 5000 BLOCK 0 STREAMS x >')) });
  driver.tick();
  expect([driver.state.isWaiting(waiter), driver.state.nextDeadlineMs()]).toEqual([true, dueMs]);
  driver.timeMs = dueMs;
  driver.tick();
  const served = driver.state.announcements.flatMap((each) => (each.type === 'served' ? [show(each.reply)] : []));
  expect(served).toEqual([['x', [['1-0', ['f', 'v'], ':5000', ':1']]]]);
});
