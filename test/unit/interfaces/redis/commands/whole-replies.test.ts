/** A reply is whole or an error, and a scan does bounded work. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { REPLY_TOO_LONG } from '../../../../../src/storage/keyspace/commands/errors.ts';
import { STREAMED } from '../../../../../src/storage/keyspace/limits.ts';
import { UNSUPERVISED } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { commandOf } from '../../../../support/commands.ts';
import { MemberClient } from '../../../../support/member-client.ts';
import { NodeGroup } from '../../../../support/node-group.ts';
import { cut, Driver, show, stateAt } from '../../../storage/keyspace/driver.ts';

const numbers = (length: number) => Array.from({ length }, (_, at) => String(at + 1));

/** `long` exceeds a reply, and `short` has one entry. */
function withStreams(): Driver {
  const driver = new Driver(stateAt(5));
  for (const id of numbers(300)) driver.run('XADD', 'long', id, 'body', 'x'.repeat(4000));
  driver.line('XADD short 1 body x');
  driver.state.superviseBy({ ...UNSUPERVISED, commandBytes: () => 100_000 }, driver.dataBytesMax);
  return driver;
}

test.each([
  'XREAD STREAMS long short 0 0',
  'XREAD STREAMS short long 0 0',
  'XREAD COUNT 1000 STREAMS long 0',
  `EVAL "return #redis.call('XREAD', 'STREAMS', 'long', 0)[1][2]" 0`,
])('%s fails where it cannot be streamed', (line) => {
  expect(withStreams().line(line)).toContain(show(REPLY_TOO_LONG).slice(1));
});

test("a consumer's history is whole or an error, also beside new entries, and the error changes nothing", () => {
  const driver = withStreams();
  for (const key of ['long', 'short']) driver.line(`XGROUP CREATE ${key} g 0`);
  for (let calls = 0; calls < 30; calls += 1) driver.line('XREADGROUP GROUP g c STREAMS long >');
  for (const streams of ['long 0', 'short long > 0'])
    expect(driver.line(`XREADGROUP GROUP g c STREAMS ${streams}`)).toBe(show(REPLY_TOO_LONG));
  expect(driver.line('XPENDING short g')[0]).toBe(':0');
});

test('an XREAD that fails at a later stream releases the fork of an earlier one', () => {
  const driver = withStreams();
  for (const id of numbers(100)) driver.run('XADD', 'medium', id, 'body', 'x'.repeat(4000));
  const read = (line: string) => driver.state.read(commandOf(...cut(line)), driver.timeMs, STREAMED);
  expect(read('XREAD STREAMS long medium 0 0')).toBe(REPLY_TOO_LONG);
  expect(driver.state.pages.counts.pins).toBe(0);
  expect(read('XREAD STREAMS long short 0 0').type).toBe('keyed');
  expect(driver.state.pages.counts.pins).toBe(1);
});

test.each([
  { kind: 'a read', workingBytes: 1_000_000, before: [], after: ['XREAD STREAMS long short 0 0'] },
  { kind: 'a blocked read', workingBytes: 1_000_000, before: ['XREAD BLOCK 0 STREAMS long short $ $'], after: [] },
  { kind: 'a transaction', workingBytes: 50_000_000, before: [], after: ['MULTI', 'XREAD STREAMS long short 0 0', 'EXEC'] },
])(
  '$kind gets all entries of all streams, with $workingBytes bytes of working memory',
  async ({ workingBytes, before, after }) => {
    const group = await NodeGroup.create(3, { segmentBytes: 4 * 1024 * 1024, cacheBytesMax: 8 * 1024 * 1024 });
    const follower = present(group.followers()[0], 'a follower');
    group.servingOf(follower).watchdog.commandBytes = () => workingBytes;
    const client = await new MemberClient(group, follower).send(...before);
    await group.time.advance(100);
    const fill =
      "for n = 1, 5000 do redis.call('XADD', 'long', n, 'f', 'entry') end redis.call('XADD', 'short', 1, 'f', 'entry')";
    await group.run(present(group.leader(), 'elected'), 'EVAL', fill, '0');
    await client.send(...after);
    await group.time.advance(500);
    const lines = client.take();
    expect({ entries: lines.filter((line) => line === 'entry').length, end: lines.slice(-4) }).toEqual({
      entries: 5001,
      end: ['short', '1-0', 'f', 'entry'],
    });
  },
);

function withExpired(fill: (driver: Driver, names: string[]) => void): Driver {
  const driver = new Driver(stateAt(5));
  fill(driver, numbers(3000));
  driver.timeMs += 1000;
  // It removes only a part of them.
  driver.line('SET other 1');
  return driver;
}

function scanAll(driver: Driver, command: string) {
  const [found, work] = [new Array<unknown>(), new Array<number>()];
  for (let cursor = ''; cursor !== '0';) {
    const before = driver.state.work;
    const [next, names] = driver.read(`${command} ${cursor || 0} COUNT 10`);
    work.push(driver.state.work - before);
    found.push(...(names as string[]));
    cursor = next as string;
  }
  return { found, calls: work.length, workMax: Math.max(...work) };
}

test('expired keys count towards the COUNT of SCAN', () => {
  const driver = withExpired((each, names) => each.exec({}, ...names.map((name) => `SET ${name} v PX 10`)));
  const { found, calls, workMax } = scanAll(driver, 'SCAN');
  expect(found).toEqual(['other']);
  expect(calls).toBeGreaterThan(100);
  expect(workMax).toBeLessThan(50);
});

test('expired fields count towards the COUNT of HSCAN', () => {
  const driver = withExpired((each, names) => {
    each.run('HSET', 'hash', 'kept', 'v', ...names.flatMap((name) => [name, 'v']));
    each.run('HPEXPIRE', 'hash', '10', 'FIELDS', '3000', ...names);
  });
  const { found, calls } = scanAll(driver, 'HSCAN hash');
  expect(found).toEqual(['kept', 'v']);
  expect(calls).toBeGreaterThan(100);
});
