import { expect, test } from '@jest/globals';
import { matchesGlob } from '../../../../src/base/glob.ts';
import { commandOf } from '../../../support/commands.ts';
import { Driver, OldDriver, restore, snapshotOf } from '../../storage/keyspace/driver.ts';

function withKeys(count: number, prefix: string, driver: Driver = new OldDriver()): Driver {
  driver.run('MSET', ...Array.from({ length: count }, (_, at) => [`${prefix}${at}`, '']).flat());
  return driver;
}

test('KEYS finds every match, wherever the literal prefix of its pattern ends', () => {
  const driver = withKeys(2000, 'a', new Driver());
  driver.line('MSET "" 1 a 1 a* 1 a\\ 1 b 1');
  const all = [driver.read('SCAN 0 COUNT 9999')[1] ?? []].flat().map(String);
  expect(all).toHaveLength(2005);
  for (const pattern of ['', '*', 'a', 'a*', 'a1*', 'a1?', 'a[12]', 'a\\*', 'a\\', 'a1*9', 'a19999*'])
    expect(driver.run('KEYS', pattern)).toEqual(all.filter((key) => matchesGlob(pattern, key)));
});

test('S15: in format 2, a script can skip 4 million keys, and reaches the limit at the same call after a restore', () => {
  const driver = withKeys(20_000, 'session:');
  const restored = new OldDriver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
  restored.isAnswered = false;
  const script = "for i = 1, 300 do if redis.pcall('KEYS', 'queue:*').err then return i end end";
  for (const member of [driver, restored]) expect(member.run('EVAL', script, '0')).toBe(':208');
});

test("in format 2, scripts don't start after those before them in the entry have scanned too much", () => {
  const driver = withKeys(1000, 'k'.repeat(4000));
  const scan = commandOf('EVAL', "redis.call('INCR', 'runs') return #redis.call('KEYS', '?x')", '0');
  const replies = driver.apply(...new Array<typeof scan>(10).fill(scan));
  expect(replies).toEqual([...new Array<string>(9).fill(':0'), expect.stringMatching(/^-TRYAGAIN/)]);
  expect(driver.read('GET runs')).toBe('9');
  expect(driver.apply(scan)).toEqual([':0']);
});
