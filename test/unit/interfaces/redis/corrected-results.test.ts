/** Results that were wrong in release 0.2.0. Entries of format 2 hold commands, so they must keep them (rule S16). */
import { expect, test } from '@jest/globals';
import { Driver, OldDriver } from '../../storage/keyspace/driver.ts';
import type { Shown } from '../../storage/keyspace/driver.ts';

interface Case {
  readonly name: string;
  /** Commands that run first. */
  readonly given?: readonly string[];
  /** It runs as a write, so it is in the log. */
  readonly script: string;
  readonly right: Shown;
  readonly old: unknown;
}

const error = (text: string): unknown => expect.stringContaining(text);
const GROUP = ['XGROUP CREATE s g $ MKSTREAM'];
const TRIMMED = [
  ...GROUP,
  'XADD s 1 f v',
  'XADD s 2 f v',
  'XADD s 3 f v',
  'XREADGROUP GROUP g c COUNT 1 STREAMS s >',
  'XTRIM s MAXLEN 1',
];
const SCORES = ['ZADD z 639341000000000000 a 0.00001234 b 1798600000123456789 c'];

const CASES: readonly Case[] = [
  {
    name: 'scores',
    given: SCORES,
    script: "return redis.call('ZMSCORE', 'z', 'a', 'b', 'c')",
    right: ['639341000000000000', '1.234e-5', '1798600000123456768'],
    old: ['6.39341e+17', '0.00001234', '1.7986000001234568e+18'],
  },
  {
    name: 'scores of ZSCAN',
    given: SCORES,
    script: "return redis.call('ZSCAN', 'z', 0, 'MATCH', 'c')[2]",
    right: ['c', '1798600000123456768'],
    old: ['c', '1798600000123456800'],
  },
  { name: 'a number as an argument', script: "return redis.call('ECHO', 9e18)", right: '9e+18', old: '9000000000000000000' },
  {
    name: 'integers of string.format',
    script: "return string.format('%x %x %d', -1, 2^64, 2^63)",
    right: 'ffffffffffffffff 0 -9223372036854775808',
    old: '0 ffffffffffffffff 9223372036854775807',
  },
  { name: 'os.clock', script: 'return type(os.clock())', right: 'number', old: error("nonexistent global variable 'os'") },
  {
    name: 'the header of string.dump, which lua-MessagePack reads',
    script: "return table.concat({string.dump(loadstring 'a = 1'):byte(1, 12)}, ' ')",
    right: '27 76 117 97 81 0 1 4 8 4 8 0',
    old: error('unable to dump'),
  },
  {
    name: 'the lag of a group after unread entries were trimmed',
    given: TRIMMED,
    script: "return redis.call('XINFO', 'GROUPS', 's')[1][12]",
    right: ':1',
    old: ':2',
  },
  {
    name: 'the entries that a group has read after it skipped trimmed ones',
    given: [...TRIMMED, 'XREADGROUP GROUP g c STREAMS s >'],
    script: "return redis.call('XINFO', 'GROUPS', 's')[1][10]",
    right: ':3',
    old: ':2',
  },
  {
    name: 'the sum of three scores',
    given: [
      'ZADD a 0.1 m 0 x 0 y',
      'ZADD b 0.1 m 0 x',
      'ZADD c 0.3 m',
      'ZUNIONSTORE u 3 a b c WEIGHTS 1 2 1',
      'ZINTERSTORE i 3 a b c WEIGHTS 1 2 1',
    ],
    script: "return {redis.call('ZSCORE', 'u', 'm'), redis.call('ZSCORE', 'i', 'm')}",
    right: ['0.6', '0.6'],
    old: ['0.6000000000000001', '0.6000000000000001'],
  },
  {
    name: 'a negative value that saturates an unsigned field',
    given: ['BITFIELD b OVERFLOW SAT SET u8 0 -1'],
    script: "return redis.call('BITFIELD', 'b', 'GET', 'u8', 0)",
    right: [':255'],
    old: [':0'],
  },
  {
    name: 'the consumers of XCLAIM and XAUTOCLAIM that claim nothing',
    given: [...GROUP, 'XCLAIM s g first 0 1-1', 'XAUTOCLAIM s g second 0 0'],
    script: "return #redis.call('XINFO', 'CONSUMERS', 's', 'g')",
    right: ':2',
    old: ':0',
  },
  {
    name: 'the length after BITFIELD has failed',
    given: ['BITFIELD b OVERFLOW FAIL INCRBY u8 800 -3'],
    script: "return redis.call('STRLEN', 'b')",
    right: ':101',
    old: ':0',
  },
];

test.each(CASES)('S16: right today, and unchanged in entries of format 2: $name', ({ given = [], script, right, old }) => {
  const results = [new Driver(), new OldDriver()].map((driver) => {
    for (const line of given) driver.line(line);
    return driver.run('EVAL', script, '0');
  });
  expect(results).toEqual([right, old]);
});

test('INCREX with BYFLOAT replies with doubles in RESP3', () => {
  const script = "redis.setresp(3) return tostring(redis.call('INCREX', 'n', 'BYFLOAT', 0.5)[1].double)";
  expect(new Driver().run('EVAL', script, '0')).toBe('0.5');
});
