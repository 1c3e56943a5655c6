/** Short commands can name a stream many times, or make it do much work. All of that counts for the limits (rules S15, S17). */
import { expect, test } from '@jest/globals';
import { ELEMENTS_EXCEEDED, GENERATED_BYTES_EXCEEDED, REPLY_TOO_LONG } from '../../../src/keyspace/errors.ts';
import { present } from '../../../src/shared/assert.ts';
import { parseMemberId } from '../../../src/shared/ids.ts';
import { commandOf } from '../../support/commands.ts';
import { cut, Driver, show } from './driver.ts';

/** Each stream has the group `g`, which hasn't read anything. */
function withStreams(count: number, entries: number): { readonly driver: Driver; readonly keys: readonly string[] } {
  const driver = new Driver();
  driver.dataBytesMax = 20_000_000;
  const keys = Array.from({ length: count }, (_, number) => `s${number}`);
  const add = `for id = 1, ${entries} do redis.call('xadd', key, id, 'a', 'b') end`;
  driver.run(
    'EVAL',
    `for _, key in ipairs(KEYS) do redis.call('xgroup', 'create', key, 'g', 0, 'mkstream') ${add} end`,
    String(count),
    ...keys,
  );
  return { driver, keys };
}

function readGroup(options: string, keys: readonly string[], id = '>'): string[] {
  return [...cut(`XREADGROUP GROUP g ${options} STREAMS`), ...keys, ...keys.map(() => id)];
}

test.each([
  ['XREADGROUP GROUP g c STREAMS s0 0', 0],
  ['XAUTOCLAIM s0 g c 0 0 COUNT 1000', 0],
  ['XAUTOCLAIM s0 g c 0 0 COUNT 1000 JUSTID', 1000],
])('ids without fields count for the length of a reply: %s', (line, keptEntries) => {
  const { driver, keys } = withStreams(1, 1000);
  driver.run(...readGroup('c', keys));
  driver.line(`XTRIM s0 MAXLEN ${keptEntries}`);
  driver.line('SADD set a');
  expect(driver.exec({}, 'SRANDMEMBER set -524000', line)[1]).toBe(show(REPLY_TOO_LONG));
  expect(driver.line('XPENDING s0 g')[0]).toBe(':1000');
});

test.each([
  ['consumers', 'c'.repeat(60_000), 1],
  ['consumers with NOACK', `${'c'.repeat(60_000)} NOACK`, 1],
  ['pending entries', 'c', 100],
])('what XREADGROUP adds to all its streams must fit into memory: %s', (_, options, entries) => {
  const { driver, keys } = withStreams(200, entries);
  const { dataBytes } = driver.state;
  driver.dataBytesMax = dataBytes + 500_000;
  expect(String(driver.run(...readGroup(options, keys))).slice(0, 500)).toBe(show(GENERATED_BYTES_EXCEEDED));
  expect(driver.state.dataBytes).toBe(dataBytes);
});

test('an approximate trim counts the entries that it scans, even if it keeps none', () => {
  const { driver } = withStreams(1, 50_000);
  const script =
    "for i = 1, 30 do redis.call('copy', 's0', 't', 'replace') redis.call('xtrim', 't', 'maxlen', '~', 0, 'limit', 0) end";
  driver.dataBytesMax = 1e9;
  expect(driver.run('EVAL', script, '0')).toContain(show(ELEMENTS_EXCEEDED));
});

test('an approximate trim counts the words of a wide entry, even if it removes nothing', () => {
  const { driver } = withStreams(1, 2);
  driver.run('XADD', 's0', '3', ...Array<string>(60_000).fill('a'));
  const script = "for i = 1, 2000 do redis.call('xtrim', 's0', 'maxlen', '~', 2) end";
  expect(driver.run('EVAL', script, '0')).toContain(show(ELEMENTS_EXCEEDED));
});

test.each([
  ['XGROUP SETID s0 g $', 0],
  ['XACK s0 g #', 1],
  ['XCLAIM s0 g other 0 #', 1],
  ['XAUTOCLAIM s0 g other 0 # COUNT 1', 1],
  ['XDEL s0 #', 1],
  ['XTRIM s0 MINID #', 1],
  ['XGROUP CREATECONSUMER s0 g #', 1],
])('a command that waits for many streams is only retried if that can help, and not without limit: %s', (line, waiting) => {
  const { driver, keys } = withStreams(5000, 0);
  const repeat = (text: string): unknown =>
    driver.apply(...Array.from({ length: 100 }, (_, at) => commandOf(...cut(text.replace('#', String(at + 1))))));
  repeat('XADD s0 # a b');
  driver.run(...readGroup('c', ['s0']));
  const waiter = { member: present(parseMemberId('1'.repeat(16)), 'a member id'), process: 1, request: 1 };
  expect(driver.apply({ type: 'blocking', waiter, command: commandOf(...readGroup('c BLOCK 0', keys)) })).toEqual(['+BLOCKED']);
  repeat(line);
  expect(driver.apply({ type: 'stop-waiting', waiter, reply: 'none' })).toEqual([`:${waiting}`]);
});
