import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Driver, OldDriver, restore, snapshotOf } from '../driver.ts';

const field = fc.nat(400).map((number) => `field ${number}`);
const steps = fc.array(
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc.tuple(fc.constant('set' as const), field, fc.constantFrom('', 'v', 'w'.repeat(90), 'x'.repeat(3000))),
    },
    { weight: 2, arbitrary: fc.tuple(fc.constant('delete' as const), field, fc.constant('')) },
    { weight: 1, arbitrary: fc.tuple(fc.constant('restore' as const), field, fc.constant('')) },
  ),
  { maxLength: 400, size: 'max' },
);

test('a hash behaves like a map, whatever its size, and a snapshot keeps it', async () => {
  await fc.assert(
    fc.property(steps, (script) => {
      let driver = new Driver();
      const model = new Map<string, string>();
      for (const [type, name, value] of script) {
        if (type === 'restore') driver = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
        else if (type === 'set') {
          expect(driver.run('HSET', 'h', name, value)).toBe(model.has(name) ? ':0' : ':1');
          model.set(name, value);
        } else expect(driver.run('HDEL', 'h', name)).toBe(model.delete(name) ? ':1' : ':0');
        expect(driver.run('HGET', 'h', name)).toBe(model.get(name) ?? '(nil)');
      }
      const found = driver.run('HGETALL', 'h') as string[];
      const pairs = Array.from({ length: found.length / 2 }, (_, at) => [found[2 * at]!, found[2 * at + 1]!] as const);
      expect(new Map(pairs)).toEqual(model);
      expect(driver.line('HLEN h')).toBe(`:${model.size}`);
      expect(driver.line('EXISTS h')).toBe(model.size > 0 ? ':1' : ':0');
      for (const name of model.keys()) driver.run('HDEL', 'h', name);
      expect(driver.state.dataBytes).toBe(0);
    }),
    { numRuns: 60 },
  );
});

test("a snapshot doesn't contain later changes of a large hash, and a copy is independent", () => {
  const driver = new Driver();
  for (let at = 0; at < 2000; at += 1) driver.run('HSET', 'h', `field ${at}`, `value ${at}`);
  const chunks = driver.state.chunks();
  const first = chunks.next().value;
  driver.line('COPY h copy');
  for (let at = 0; at < 2000; at += 2) driver.run('HDEL', 'h', `field ${at}`);
  const restored = new Driver(restore(Buffer.concat([first!, ...chunks])), driver.timeMs, driver.index);
  expect([restored.line('HLEN h'), driver.line('HLEN h'), driver.line('HLEN copy')]).toEqual([':2000', ':1000', ':2000']);
});

test('a small hash keeps the order in which its fields were added', () => {
  const driver = new Driver();
  expect(driver.line('HSET user name Ada born 1815 city London')).toBe(':3');
  expect(driver.line('HSET user born 1816')).toBe(':0');
  expect(driver.line('HGETALL user')).toEqual(['name', 'Ada', 'born', '1816', 'city', 'London']);
});

test('a command for another type of value fails', () => {
  const driver = new Driver();
  const wrongType = '-WRONGTYPE Operation against a key holding the wrong kind of value';
  driver.line('HSET h f v');
  driver.line('SET s v');
  for (const line of ['GET h', 'INCR h', 'APPEND h v', 'HGET s f', 'HSET s f v', 'SET h v GET'])
    expect([line, driver.line(line)]).toEqual([line, wrongType]);
  expect(driver.line('MGET h s')).toEqual(['(nil)', 'v']);
  expect(driver.line('SET h v')).toBe('+OK');
});

test('a value of several MiB stays whole in a hash that was small before', () => {
  const driver = new Driver();
  const value = 'x'.repeat(5 * 1024 * 1024);
  driver.run('HSET', 'h', 'field', value);
  expect(driver.line('HSTRLEN h field')).toBe(`:${value.length}`);
  expect(driver.run('HGET', 'h', 'field') === value).toBe(true);
});

test('in format 2, names of fields and members can be as long as keys, and values longer', () => {
  const driver = new OldDriver();
  const [longest, tooLong] = ['x'.repeat(64 * 1024), 'x'.repeat(64 * 1024 + 1)];
  const error = '-ERR name of a field, member, group or consumer exceeds the limit of 65536 bytes';
  driver.line('XGROUP CREATE stream group 0 MKSTREAM');
  for (const name of [longest, tooLong]) {
    const expected = name === longest ? ':1' : error;
    expect(driver.run('HSET', 'hash', name, tooLong)).toBe(expected);
    expect(driver.run('SADD', 'set', name)).toBe(expected);
    expect(driver.run('ZADD', 'sorted', '1', name)).toBe(expected);
    expect(driver.run('XGROUP', 'CREATECONSUMER', 'stream', 'group', name)).toBe(expected);
  }
  expect(driver.run('HGET', 'hash', longest)).toBe(tooLong);
  expect(driver.run('SISMEMBER', 'set', tooLong)).toBe(':0');
});

test('HSCAN of a small hash with long fields returns as many as COUNT asks for, as Redis does', () => {
  const driver = new Driver();
  const names = Array.from({ length: 72 }, (_, at) => `${at}`.padEnd(65, '.'));
  for (const name of names) driver.run('HSET', 'h', name, 'v');
  const [next, first] = driver.run('HSCAN', 'h', '0', 'COUNT', '50') as [string, string[]];
  expect(first.length).toBe(2 * 50);
  const [end, rest] = driver.run('HSCAN', 'h', next, 'COUNT', '50') as [string, string[]];
  expect(end).toBe('0');
  expect([...first, ...rest].filter((word) => word !== 'v').sort()).toEqual([...names].sort());
});
