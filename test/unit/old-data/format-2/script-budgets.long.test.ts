/** A script runs on every member, and again after a restart. So nothing that it does may be unbounded (rule S15). */
import { expect, test } from '@jest/globals';
import { Scripts } from '../../../../src/storage/keyspace/commands/scripts.ts';
import { commandOf } from '../../../support/commands.ts';
import { OldDriver } from '../../storage/keyspace/driver.ts';

test.each([
  "local s = string.rep('1', 4e6) for i = 1, 200 do tonumber(s) end",
  "local s = string.rep('1', 4e6) for i = 1, 200 do tonumber(s, 2) end",
  "string.find(string.rep('a', 1000), '[' .. string.rep('b', 1e6) .. ']')",
  "local s = string.rep('1', 4e6) for i = 1, 200 do redis.log(0, s) end",
  "local s = string.rep('1', 4e6) for i = 1, 200 do redis.acl_check_cmd('get', s) end",
  "local s = string.rep(' ', 4e6) for i = 1, 200 do loadstring(s) end",
])('the work of library functions counts: %s', (script) => {
  const driver = new OldDriver();
  expect(driver.run('EVAL', `pcall(function() ${script} end)`, '0')).toMatch(/^-ERR the script exceeded its limit of \d+ steps/);
  expect(driver.run('EVAL', 'return 1', '0')).toBe(':1');
});

test('a source that takes too long to compile is rejected', () => {
  const source = `local a return a${' or a'.repeat(300_000)}`;
  expect(new OldDriver().run('SCRIPT', 'LOAD', source)).toMatch(/^-ERR Error compiling .* too large/);
});

test('a reply with too many elements is not built, even for a read', () => {
  const driver = new OldDriver();
  driver.dataBytesMax = 1024 * 1024;
  const script = 'local a, b, c = {}, {}, {} for i = 1, 800 do a[i] = 1 b[i] = a c[i] = b end return';
  expect(String(driver.run('EVAL', `redis.call('DEL', 'k') ${script} b`, '0')).slice(0, 100)).toMatch(
    /^-ERR the script has run, but its reply/,
  );
  expect(String(driver.read(`EVAL_RO "${script} c" 0`)).slice(0, 100)).toMatch(/^-ERR .*(memory|reply)/);
});

test('positions beyond 32 bits do not reach the memory around a string', () => {
  const run = (code: string): unknown => new OldDriver().run('EVAL', `local s = string.rep('b', 99) return ${code}`, '0');
  expect(run("select('#', s:byte(2^32 - 40, 2^32))")).toBe(':0');
  expect(run("s:find('b', 2^32 + 1)")).toBe('(nil)');
  expect(run("struct.unpack('b', s, 2^32 + 1)")).toMatch(/data string too short/);
});

test.each([
  ['of a command', `redis.call('mget'${", 'long'".repeat(7)})`],
  ['for compiling', `local a return a${' or a'.repeat(300_000)}`],
  ['for steps', 'while true do end'],
  ['for memory', "string.rep('x', 1e8)"],
])('a transaction skips its writes after a script has exceeded the limit %s', (_, script) => {
  const driver = new OldDriver();
  driver.line('SETRANGE long 8000000 x');
  expect(driver.exec({}, `EVAL "${script}" 0`, 'DEL long').at(-1)).toMatch(/^-ERR skipped/);
});

test('loading a library counts again only if the libraries of an entry do not fit into the cache', () => {
  const driver = new OldDriver();
  for (const name of ['a', 'b', 'c']) {
    const code = `local s = ('x'):rep(12e6) for i = 1, 1e7 do end redis.register_function('${name}', function() return #s end)`;
    expect(driver.run('FUNCTION', 'LOAD', `#!lua name=${name}\n${code}`)).toBe(name);
  }
  const calls = (names: string) => driver.exec({}, ...names.split('').map((name) => `FCALL ${name} 0`));
  expect(calls('ab'.repeat(9)).at(-1)).toBe(':12000000');
  expect(calls('abc'.repeat(6))).toContainEqual(expect.stringMatching(/^-ERR the scripts of this transaction exceed/));
});

test('the scripts of EVAL make room for SCRIPT LOAD and FUNCTION LOAD', () => {
  const driver = new OldDriver();
  const comment = (mib: number): string => `--${'x'.repeat(mib * 2 ** 20)}`;
  for (let script = 0; script < 16; script += 1) driver.run('EVAL', `return ${script} ${comment(1)}`, '0');
  expect(driver.run('SCRIPT', 'LOAD', comment(2))).toMatch(/^[0-9a-f]{40}$/);
  expect(driver.run('FUNCTION', 'LOAD', `#!lua name=l\nredis.register_function('f', function() end) ${comment(2)}`)).toBe('l');
});

test('a read cannot return more elements than fit into memory, with or without a script', () => {
  const driver = new OldDriver();
  driver.dataBytesMax = 200_000_000;
  driver.line('SADD s a');
  driver.line('HSET h a b');
  for (let part = 0; part < 8; part += 1) driver.run('RPUSH', 'l', ...Array<string>(90_000).fill('1'));
  driver.dataBytesMax = driver.state.dataBytes;
  for (const line of [
    'SRANDMEMBER s -1100000',
    'HRANDFIELD h -600000 WITHVALUES',
    'SORT_RO l BY nosort',
    `EVAL_RO "return #redis.call('srandmember', 's', -1100000)" 0`,
  ])
    expect(String(driver.read(line)).slice(0, 100)).toMatch(/^-ERR reply exceeds/);
  expect(driver.read('SORT_RO l')).toMatch(/^-ERR a member has no memory to sort/);
});

test('a script runs no further command after it has built several replies in vain, in any database', () => {
  const driver = new OldDriver();
  driver.line('SETRANGE long 8000000 x');
  driver.line('MOVE long 1');
  const script = `redis.call('select', 1) for i = 1, 9 do redis.pcall('mget'${", 'long'".repeat(7)}) end return redis.call('strlen', 'long')`;
  expect(driver.run('EVAL', script, '0')).toMatch(/^-ERR reply exceeds/);
});

test('a script cannot decode a wide entry of a stream again and again for nothing', () => {
  const driver = new OldDriver();
  driver.run('XADD', 's', '1-1', ...Array<string>(100_000).fill('a'));
  driver.line('XGROUP CREATE s g 0');
  expect(driver.run('EVAL', "for i = 1, 100 do redis.call('xclaim', 's', 'g', 'c', 0, '1-1') end", '0')).toMatch(
    /^-ERR reply exceeds/,
  );
  // Decoding the entry each time would take ten minutes.
  expect(driver.run('EVAL', "for i = 1, 50000 do redis.call('xinfo', 'groups', 's') end return 1", '0')).toBe(':1');
});

test('the steps of loading count for the room of libraries, because each restore repeats them', () => {
  const driver = new OldDriver();
  const load = (name: string): unknown =>
    driver.run(
      'FUNCTION',
      'LOAD',
      `#!lua name=${name}\nfor i = 1, 19e6 do end redis.register_function('${name}', function() end)`,
    );
  expect('abcdefgh'.split('').map(load).slice(-2)).toEqual(['g', expect.stringMatching(/^-ERR no room/)]);
});

test('a restore keeps all scripts and libraries, even if another version had more room for them', () => {
  const scripts = new Scripts();
  const comment = `--${'x'.repeat(6_000_000)}`;
  for (const name of ['a', 'b', 'c']) scripts.restore('loaded', Buffer.from(comment + name));
  scripts.restore('library', Buffer.from("#!lua name=l\nredis.register_function('f', function() end)"));
  expect(scripts.stored()).toHaveLength(4);
});

test('the replies that scripts get count for their entry', () => {
  const driver = new OldDriver();
  driver.run('XADD', 's', '1-1', ...Array<string>(100_000).fill('a'));
  driver.line('XGROUP CREATE s g 0');
  const slow = commandOf('EVAL', "for i = 1, 70 do redis.call('xclaim', 's', 'g', 'c', 0, '1-1') end", '0');
  expect(driver.apply(slow, commandOf('EVAL', 'return 1', '0')).at(-1)).toMatch(/^-TRYAGAIN/);
});

test('a script that only reads draws different members in another database too', () => {
  const driver = new OldDriver();
  driver.line('SADD s a b');
  driver.line('MOVE s 1');
  const script =
    "redis.call('select', 1) local all = '' for i = 1, 64 do all = all .. redis.call('srandmember', 's') end return all";
  expect(driver.read(`EVAL_RO "${script}" 0`)).toMatch(/ab|ba/);
});
