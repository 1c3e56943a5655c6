/** Short commands can name a stream many times, or make it do much work. All of that counts for the limits (rules S15, S17). */
import { expect, test } from '@jest/globals';
import { ELEMENTS_EXCEEDED } from '../../../../src/storage/keyspace/budgets/old-limits.ts';
import { CALL_REPLY_TOO_LONG, GENERATED_BYTES_EXCEEDED } from '../../../../src/old-data/format-2/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { commandOf } from '../../../support/commands.ts';
import { cut, OldDriver, show } from '../../storage/keyspace/driver.ts';

/** Each stream has the group `g`, which hasn't read anything. */
function withStreams(count: number, entries: number): { readonly driver: OldDriver; readonly keys: readonly string[] } {
  const driver = new OldDriver();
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
  expect(driver.exec({}, 'SRANDMEMBER set -524000', line)[1]).toBe(show(CALL_REPLY_TOO_LONG));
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

test('an approximate trim removes as many entries as its limit allows', () => {
  const { driver } = withStreams(1, 50_000);
  driver.dataBytesMax = 1e9;
  const trims = Array.from({ length: 22 }, () => ['COPY s0 t REPLACE', 'XTRIM t MAXLEN ~ 0 LIMIT 0']).flat();
  expect(driver.exec({}, ...trims).slice(-5)).toEqual([':50000', ':1', ':48500', ':1', ':0']);
});

test('an approximate trim counts the words of a wide entry, even if it removes nothing', () => {
  const { driver } = withStreams(1, 2);
  driver.run('XADD', 's0', '3', ...Array<string>(60_000).fill('a'));
  const trims = Array<string>(2000).fill('XTRIM s0 MAXLEN ~ 2');
  expect(driver.exec({}, ...trims, 'XTRIM s0 MAXLEN 2').at(-1)).toBe(show(ELEMENTS_EXCEEDED));
});

test('a long transaction can keep a stream short', () => {
  const adds = Array<string>(30_000).fill('XADD s MAXLEN ~ 10 * a b');
  expect(new OldDriver().exec({}, ...adds, 'XLEN s').slice(-2)).toEqual([expect.stringMatching(/-29999$/), ':100']);
});

test('XREADGROUP without room builds no reply, which would use up the limits of other clients', () => {
  const { driver, keys } = withStreams(1, 60_000);
  driver.dataBytesMax = driver.state.dataBytes + 1_000_000;
  expect(driver.apply(commandOf(...readGroup('c', keys)), commandOf('EVAL', 'return 1', '0'))).toEqual([
    show(GENERATED_BYTES_EXCEEDED),
    ':1',
  ]);
});

test('XREADGROUP counts deliveries in the order of its arguments, as in Redis', () => {
  const { driver, keys } = withStreams(1, 1);
  driver.run(...readGroup('c', keys));
  driver.line('XGROUP SETID s0 g 0');
  driver.line('XREADGROUP GROUP g c STREAMS s0 s0 0 >');
  expect(driver.line('XPENDING s0 g - + 9')).toEqual([['1-0', 'c', ':0', ':1']]);
});

// Retries count for the limit of elements, so a hundred of them would end the wait with an error.
test.each(['XGROUP SETID s0 g $', 'XGROUP CREATE s0 # 0', 'XACK s0 g #', 'XDEL s0 #'])(
  'a command that waits for many streams is only retried if that can help: %s',
  (line) => {
    const { driver, keys } = withStreams(5000, 0);
    const repeat = (text: string): unknown =>
      driver.apply(...Array.from({ length: 100 }, (_, at) => commandOf(...cut(text.replace('#', String(at + 1))))));
    repeat('XADD s0 # a b');
    driver.run(...readGroup('c', ['s0']));
    const waiter = { member: present(parseMemberId('1'.repeat(16)), 'a member id'), process: 1, request: 1 };
    expect(driver.apply({ type: 'blocking', waiter, command: commandOf(...readGroup('c BLOCK 0', keys)) })).toEqual(['+BLOCKED']);
    repeat(line);
    expect(driver.apply({ type: 'stop-waiting', waiter, reply: 'none' })).toEqual([':1']);
  },
);
