/** The shortcuts that commands take on large collections give the same results as the long way. */
import { expect, test } from '@jest/globals';
import { xxhash3 } from 'hash-wasm';
import {
  NO_MEMORY_FOR_VALUE,
  NO_MEMORY_TO_SORT,
  OUT_OF_MEMORY,
  REPLY_TOO_LONG,
} from '../../../../../src/storage/keyspace/commands/errors.ts';
import { UNSUPERVISED } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { commandOf } from '../../../../support/commands.ts';
import { cut, Driver, OldDriver, show, stateAt } from '../../../storage/keyspace/driver.ts';
import type { Shown } from '../../../storage/keyspace/driver.ts';

const numbers = (length: number, first = 0): string[] => Array.from({ length }, (_, at) => String(first + at));
const idsIn = (reply: Shown): string[] => JSON.stringify(reply).match(/\b1-\d+/g) ?? [];

function withMemory(bytes: number): Driver {
  const driver = new Driver(stateAt(5));
  driver.state.superviseBy({ ...UNSUPERVISED, commandBytes: () => bytes }, driver.dataBytesMax);
  return driver;
}

test.each([
  'SUNIONSTORE @ few all',
  'SUNIONSTORE @ all missing',
  'SDIFFSTORE @ all few',
  'ZUNIONSTORE @ 2 all few',
  'ZUNIONSTORE @ 3 few all few WEIGHTS 0.1 1 0.7',
  'ZUNIONSTORE @ 2 all few WEIGHTS 1 -1 AGGREGATE MIN',
  'ZDIFFSTORE @ 2 all few',
])('%s into its own source logs only the change, which a follower can apply', (line) => {
  const [leader, follower] = [new Driver(stateAt(5)), new Driver(stateAt(5))];
  const run = (text: string): Shown => {
    const reply = leader.line(text);
    for (const payload of leader.lastPayloads) follower.state.apply(leader.index, payload);
    return reply;
  };
  const isSorted = line.startsWith('Z');
  for (const [key, members] of Object.entries({ all: numbers(2500), few: numbers(10, 2495) }))
    run(isSorted ? `ZADD ${key} ${members.map((each) => `0.${each} ${each}`).join(' ')}` : `SADD ${key} ${members.join(' ')}`);
  run('EXPIRE all 100');
  const size = run(line.replace('@', 'rebuilt'));
  expect(run(line.replace('@', 'all'))).toBe(size);
  expect(Buffer.concat(leader.lastPayloads).length).toBeLessThan(2000);
  const listing = (key: string): string => (isSorted ? `ZRANGE ${key} 0 -1 WITHSCORES` : `SMEMBERS ${key}`);
  for (const member of [leader, follower]) {
    expect(member.read(listing('all'))).toEqual(leader.read(listing('rebuilt')));
    expect(member.read('TTL all')).toBe(':-1');
  }
});

test('a result that is too large names the limit that it exceeds, and undoes its transaction', () => {
  const driver = withMemory(1_000_000);
  driver.run('SADD', 'all', ...numbers(100).map((each) => each.padEnd(10_000)));
  for (const line of ['COPY all new', 'SUNIONSTORE new all']) {
    driver.dataBytesMax = 100_000_000;
    expect(driver.line(line)).toBe(show(NO_MEMORY_FOR_VALUE));
    expect(driver.exec({}, 'SET new 1', 'DEL new', 'SET other 1', line)).toMatch(/^-EXECABORT/);
    expect(driver.line('EXISTS new other')).toBe(':0');
    driver.dataBytesMax = 2_000_000;
    expect(driver.line(line)).toBe(show(OUT_OF_MEMORY));
  }
});

test('SORT with LIMIT returns its part of the whole order, without the memory for all of it', () => {
  const [small, large] = [withMemory(100_000), withMemory(100_000_000)];
  const elements = numbers(1500).map((each) => String((Number(each) * 7919) % 1499));
  for (const driver of [small, large]) {
    driver.run('RPUSH', 'list', ...elements);
    driver.run('SADD', 'set', ...elements);
    driver.run('MSET', ...numbers(1400).flatMap((each) => [`w${each}`, each.slice(-1)]));
  }
  expect(small.line('SORT list')).toBe(show(NO_MEMORY_TO_SORT));
  expect(large.line('SORT list')).toEqual(elements.toSorted((left, right) => Number(left) - Number(right)));
  for (const how of ['list', 'list ALPHA DESC', 'list BY w*', 'list BY w* ALPHA DESC', 'list BY nosort DESC', 'set BY nosort'])
    expect(small.line(`SORT ${how} LIMIT 290 20`)).toEqual(large.line(`SORT ${how}`).slice(290, 310));
});

test('a consumer gets a backlog that exceeds a reply in parts, with each entry once', () => {
  const driver = withMemory(100_000);
  const ids = numbers(60, 1).map((each) => `1-${each}`);
  for (const [at, id] of ids.entries()) driver.run('XADD', at < 30 ? 'a' : 'b', id, 'body', 'x'.repeat(4000));
  for (const key of ['a', 'b']) for (const group of ['g', 'h']) driver.line(`XGROUP CREATE ${key} ${group} 0`);
  const drain = (lineAfter: (id: string) => string): string[] => {
    const received: string[] = [];
    for (let calls = 0; calls < 8; calls += 1) received.push(...idsIn(driver.line(lineAfter(received.at(-1) ?? '0'))));
    return received;
  };
  expect(drain(() => 'XREADGROUP GROUP g c STREAMS a b > >')).toEqual(ids);
  expect(drain(() => 'XREADGROUP GROUP h c CLAIM 500 STREAMS a b > >')).toEqual(ids);
  expect(drain((id) => `XREADGROUP GROUP g c COUNT 100 STREAMS a ${id}`)).toEqual(ids.slice(0, 30));
  driver.timeMs += 1000;
  expect(drain(() => 'XREADGROUP GROUP h d CLAIM 500 STREAMS a b > >')).toEqual(ids);
  const [cursor, ...claimed] = idsIn(driver.line('XAUTOCLAIM a g d 0 0'));
  expect([...claimed, cursor]).toEqual(ids.slice(0, 13));
  // With a provisional limit, the caller tries again with more room.
  expect(driver.state.read(commandOf(...cut('XREAD STREAMS a 0')), driver.timeMs, 10_000)).toBe(REPLY_TOO_LONG);
});

test('approximate trimming ends at the same entry as in format 2, which visits every node', () => {
  const [visiting, skipping] = [new OldDriver(), new Driver()].map((driver) => {
    return numbers(900, 1).map((each, at) => {
      const trimming = at % 97 === 96 ? ['MAXLEN', '~', String((at * 13) % 60)] : [];
      driver.run('XADD', 's', ...trimming, `1-${each}`, 'f', 'x'.repeat(at % 41 === 0 ? 9000 : (at * at) % 700));
      if (at % 7 === 6) driver.line(`XDEL s 1-${at - (at % 5)}`);
      if (at % 61 === 60) driver.line(`XTRIM s MAXLEN ${at % 3 === 0 ? '=' : '~'} ${at % 50}`);
      return driver.read('XLEN s');
    });
  });
  expect(skipping).toEqual(visiting);
});

test.each([0, 500, 5000])('PFADD and PFCOUNT on a sketch of %d elements agree with merging', (count) => {
  const driver = new Driver(stateAt(5));
  driver.run('PFADD', 'whole', ...numbers(count + 200));
  driver.run('PFADD', 'parts', ...numbers(count));
  for (const reply of [':1', ':0']) expect(driver.run('PFADD', 'parts', ...numbers(200, count))).toBe(reply);
  expect(driver.line('GET parts')).toBe(driver.line('GET whole'));
  expect(driver.line('PFCOUNT parts')).toBe(driver.line('PFCOUNT whole missing'));
});

test('KEYS without a wildcard finds only that key, until it expires', () => {
  const driver = new Driver(stateAt(5));
  driver.line('MSET {a} 1 {a}b 1 {a}bc 1');
  driver.line('PEXPIRE {a}b 10');
  expect([driver.line('KEYS {a}b'), driver.line('KEYS {a')]).toEqual([['{a}b'], []]);
  driver.timeMs += 20;
  expect(driver.line('KEYS {a}b')).toEqual([]);
});

test.each([65_536, 65_537, 200_001])('DIGEST reads a value of %d bytes in parts, and agrees with xxHash', async (length) => {
  const [driver, value] = [new Driver(stateAt(5)), Buffer.from(numbers(50_000).join('').slice(0, length))];
  driver.run('SET', 'long', value);
  expect(driver.line('DIGEST long')).toBe(await xxhash3(value));
});
