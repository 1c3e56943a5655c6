import { expect, test } from '@jest/globals';
import { commandOf } from '../../../support/commands.ts';
import { Driver, OldDriver, restore, snapshotOf } from '../../storage/keyspace/driver.ts';

test('in format 2, every member gets the same result from a script, whether or not it answers the client', () => {
  const script = `
    redis.call('SADD', 'set', 'a', 'b', 'c', 'd')
    redis.call('SET', 'popped', redis.call('SPOP', 'set'))
    redis.call('SET', 'random', tostring(math.random()) .. redis.call('RANDOMKEY') .. redis.call('TIME')[1])
    redis.call('SET', 'all', #redis.call('KEYS', '*'))
    return redis.call('GET', 'popped')`;
  const [leader, follower] = [new OldDriver(), new OldDriver()];
  leader.run('EVAL', 'return {string.rep("x", 1000), tostring({})}', '0');
  leader.index = 0;
  const fresh = new OldDriver();
  for (const [driver, isAnswered] of [
    [fresh, true],
    [follower, false],
  ] as const) {
    driver.isAnswered = isAnswered;
    driver.run('SET', 'before', 'v'.repeat(100));
    driver.run('EVAL', script, '0');
  }
  expect(snapshotOf(fresh.state).equals(snapshotOf(follower.state))).toBe(true);
  expect(fresh.line('GET all')).toBe('4');
});

test('scripts and functions survive a snapshot', () => {
  const driver = new Driver();
  const sha = String(driver.run('SCRIPT', 'LOAD', 'return ARGV[1]'));
  driver.run('EVAL', 'return 5', '0');
  driver.run('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function(keys, args) return args[1] end)");
  const restored = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
  expect(restored.run('EVALSHA', sha, '0', 'x')).toBe('x');
  expect(restored.run('FCALL', 'f', '0', 'y')).toBe('y');
  expect(restored.run('EVALSHA', '4ca238f611c9d0ae4e9a75a5dbac22aedc1e44d9', '0')).toBe(
    driver.run('EVALSHA', '4ca238f611c9d0ae4e9a75a5dbac22aedc1e44d9', '0'),
  );
});

test('in format 2, a script that never ends is stopped, and what it wrote before stays', () => {
  const driver = new OldDriver();
  expect(driver.run('EVAL', "redis.call('SET', 'k', 'v') while true do end", '0')).toMatch(
    /^-ERR the script exceeded its limit of 20000000 steps/,
  );
  expect(driver.line('GET k')).toBe('v');
  expect(driver.run('EVAL', 'local t = {} while true do t[#t + 1] = {} end', '0')).toMatch(/limit of .* bytes of memory/);
  expect(driver.run('EVAL', 'return 1', '0')).toBe(':1');
});

test('S17: while memory is full, a script can delete but not add', () => {
  const driver = new Driver();
  driver.line('SET k v');
  driver.dataBytesMax = driver.state.dataBytes + 10;
  expect(driver.run('EVAL', "return redis.call('SET', 'l', 'v')", '0')).toMatch(/^-OOM command not allowed/);
  expect(driver.run('EVAL', "return redis.call('DEL', 'k')", '0')).toBe(':1');
});

test('S17: a script or transaction is undone if its changes need too much memory, although its data does not', () => {
  const driver = new Driver();
  driver.dataBytesMax = 16 * 1024 * 1024;
  driver.line('SETBIT source 8388607 1');
  const repeat = (...lines: string[]): string[] => new Array<string[]>(100).fill(lines).flat();
  const tooMuch = /ERR the changes of this command, script or transaction exceed/;
  expect(driver.exec({}, ...repeat('BITOP NOT target source'))).toMatch(tooMuch);
  expect(driver.exec({}, ...repeat('GET source', 'SETRANGE source 0 x'))).toMatch(/^-EXECABORT/);
  expect(driver.run('EVAL', "for i = 1, 100 do redis.call('BITOP', 'NOT', 'k', 'source') end", '0')).toMatch(tooMuch);
  expect([driver.line('DBSIZE'), driver.line('BITCOUNT source')]).toEqual([':1', ':1']);
  // Only the first version of a collection has to be kept.
  const counting =
    "redis.call('HSET', 'h', 'long', string.rep('x', 7000)) for i = 1, 12000 do redis.call('HINCRBY', 'h', 'n', 1) end";
  expect([driver.run('EVAL', counting, '0'), driver.line('HGET h n')]).toEqual(['(nil)', '12000']);
});

test('a long key that needs more memory than is free gets an error that says so', () => {
  const driver = new Driver();
  driver.dataBytesMax = 64 * 1024 * 1024;
  const long = Buffer.alloc(9 * 1024 * 1024);
  expect(driver.run('SET', long, 'v')).toMatch(/^-OOM a key, field or member .* up to eight times/);
  expect(driver.run('SET', 'k', long)).toBe('+OK');
});

test('only the latest 500 scripts of EVAL are kept', () => {
  const driver = new Driver();
  const first = String(driver.run('EVAL', "return redis.sha1hex('return ' .. 0)", '0'));
  for (let at = 0; at < 600; at += 1) driver.run('EVAL', `return ${at}`, '0');
  expect(driver.run('EVALSHA', first, '0')).toMatch(/^-NOSCRIPT/);
  expect(driver.run('SCRIPT', 'EXISTS', first)).toEqual([':0']);
});

test.each([
  [
    "local e = redis.call('HGET', KEYS[1], KEYS[2])\nif not e then error('ENOENT') end\nreturn redis.call(\"get\", 'i' .. e)",
    true,
  ],
  ['return 1', true],
  ["#!lua flags=no-writes\nlocal call = redis.call\nreturn call('GET', 'k')", true],
  ["redis.call('SET', 'k', 'v')", false],
  ["return redis.call('GET' .. 'DEL', 'k')", false],
  ["return redis.call(ARGV[1], 'k')", false],
  ["local call = redis.call\ncall('DEL', 'k')", false],
  ["_G['re' .. 'dis'].call('DEL', 'k')", false],
  ['loadstring(\'re\' .. \'dis.call("DEL", "k")\')()', false],
])('%j is known to only read: %s', (source, isReading) => {
  const driver = new Driver();
  const sha = String(driver.run('SCRIPT', 'LOAD', source));
  expect(driver.state.onlyReads(sha)).toBe(isReading);
  expect(driver.state.onlyReads(sha.replace(/./, 'x'))).toBe(false);
});

test('in format 2, a script may scan as many keys as if no other script were in its entry', () => {
  const driver = new OldDriver();
  driver.run('EVAL', "for i = 1, 20000 do redis.call('SET', 'key:' .. i, '') end", '0');
  const scan = commandOf('EVAL', "redis.call('SET', 'other', '') return #redis.call('KEYS', 'key:*')", '0');
  expect(driver.apply(...new Array<typeof scan>(12).fill(scan))).toEqual(new Array(12).fill(':20000'));
  expect(driver.run('EVAL', "for i = 1, 12 do redis.call('KEYS', '*none') end", '0')).toMatch(
    /^-ERR too many keys to scan in a script/,
  );
});
