/** Lists, sets and sorted sets behave like simple models, whatever their size, and snapshots keep them. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Driver, restore, snapshotOf } from '../driver.ts';

const element = fc.oneof(
  fc.nat(60).map((number) => `element ${number}`),
  fc.nat(5).map((number) => String(number).repeat(2000)),
  fc.constant(''),
);
const index = fc.integer({ min: -40, max: 40 });

type ScriptStep = readonly [words: readonly string[], expected: () => string];

/** Runs the steps on a state that is restored from a snapshot now and then. */
function run(steps: readonly ScriptStep[], restoreEvery = 25): Driver {
  let driver = new Driver();
  for (const [at, [words, expected]] of steps.entries()) {
    if (at % restoreEvery === 0) driver = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
    const reply = driver.run(...words);
    expect([words, reply]).toEqual([words, expected()]);
  }
  return driver;
}

describe('a list', () => {
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.tuple(fc.constantFrom('LPUSH', 'RPUSH'), element, fc.constant('')) },
    { weight: 3, arbitrary: fc.tuple(fc.constantFrom('LPOP', 'RPOP'), fc.constant(''), fc.constant('')) },
    { weight: 3, arbitrary: fc.tuple(fc.constantFrom('BEFORE', 'AFTER'), element, element) },
    { weight: 2, arbitrary: fc.tuple(fc.constant('LSET'), index.map(String), element) },
    { weight: 1, arbitrary: fc.tuple(fc.constant('LREM'), fc.integer({ min: -2, max: 2 }).map(String), element) },
    { weight: 1, arbitrary: fc.tuple(fc.constant('LTRIM'), fc.nat(3).map(String), fc.integer({ min: -4, max: -1 }).map(String)) },
  );

  test('behaves like an array', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (script) => {
        let model: string[] = [];
        const steps = script.map(([name, first, second]): ScriptStep => {
          if (name === 'LPUSH' || name === 'RPUSH') {
            const push = (): string => `:${name === 'LPUSH' ? model.unshift(first) : model.push(first)}`;
            return [[name, 'l', first], push] as const;
          }
          if (name === 'LPOP' || name === 'RPOP')
            return [[name, 'l'], (): string => (name === 'LPOP' ? model.shift() : model.pop()) ?? '(nil)'] as const;
          if (name === 'LSET')
            return [
              ['LSET', 'l', first, second],
              () => {
                if (model.length === 0) return '-ERR no such key';
                const at = Number(first) < 0 ? model.length + Number(first) : Number(first);
                if (at < 0 || at >= model.length) return '-ERR index out of range';
                model[at] = second;
                return '+OK';
              },
            ] as const;
          if (name === 'LREM')
            return [
              ['LREM', 'l', first, second],
              (): string => {
                const count = Number(first);
                const found = model.flatMap((each, at) => (each === second ? [at] : []));
                const removed = new Set(count === 0 ? found : count > 0 ? found.slice(0, count) : found.slice(count));
                model = model.filter((_each, at) => !removed.has(at));
                return `:${removed.size}`;
              },
            ] as const;
          if (name === 'LTRIM')
            return [
              ['LTRIM', 'l', first, second],
              (): string => {
                model = model.slice(Number(first), Math.max(0, model.length + Number(second) + 1));
                return '+OK';
              },
            ] as const;
          return [
            ['LINSERT', 'l', name, first, second],
            () => {
              const at = model.indexOf(first);
              if (model.length === 0) return ':0';
              if (at < 0) return ':-1';
              model.splice(name === 'BEFORE' ? at : at + 1, 0, second);
              return `:${model.length}`;
            },
          ] as const;
        });
        const driver = run(steps);
        expect(driver.line('LRANGE l 0 -1')).toEqual(model);
        expect(driver.line('LRANGE l -5 -2')).toEqual(model.slice(-5).slice(0, Math.min(4, Math.max(0, model.length - 1))));
        for (let at = -3; at < 3; at += 1) expect(driver.line(`LINDEX l ${at}`)).toBe(model.at(at) ?? '(nil)');
        driver.line('LTRIM l 1 0');
        expect(driver.state.dataBytes).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  test('takes any number of elements at the same place', () => {
    const driver = new Driver();
    driver.line('RPUSH l first last');
    for (let at = 0; at < 3000; at += 1)
      driver.run('LINSERT', 'l', at % 2 === 0 ? 'BEFORE' : 'AFTER', at % 2 === 0 ? 'last' : 'first', `${at}`);
    const expected = Array.from({ length: 1500 }, (_, at) => [2 * at, 2 * at + 1] as const);
    const after = expected.map(([, odd]) => String(odd)).toReversed();
    expect(driver.line('LRANGE l 0 -1')).toEqual(['first', ...after, ...expected.map(([even]) => String(even)), 'last']);
  });

  test('needs the same memory whether its elements were pushed or inserted at one place', () => {
    const [inserted, pushed] = [new Driver(), new Driver()];
    for (const driver of [inserted, pushed]) driver.line('RPUSH l first');
    for (let at = 0; at < 10_000; at += 1) {
      inserted.run('LINSERT', 'l', 'AFTER', 'first', `element ${at}`);
      pushed.run('RPUSH', 'l', `element ${at}`);
    }
    expect(inserted.state.dataBytes).toBe(pushed.state.dataBytes);
  });
});

describe('a set', () => {
  test('of integers is listed in ascending order, as in Redis', () => {
    const driver = new Driver();
    driver.line('SADD s 5 9007199254740993 -3 10 9007199254740992');
    expect(driver.line('SMEMBERS s')).toEqual(['-3', '5', '10', '9007199254740992', '9007199254740993']);
    driver.line('SADD other 5 3 07');
    expect(driver.line('SMEMBERS other')).toEqual(['5', '3', '07']);
  });

  test('behaves like a set', async () => {
    const step = fc.tuple(fc.constantFrom('SADD', 'SADD', 'SREM', 'SPOP'), element);
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (script) => {
        const model = new Set<string>();
        let driver = new Driver();
        for (const [at, [name, member]] of script.entries()) {
          if (at % 25 === 0) driver = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
          if (name === 'SPOP') {
            const popped = driver.line('SPOP s');
            expect(popped === '(nil)' ? model.size === 0 : model.delete(String(popped))).toBe(true);
          } else {
            const isChanged = name === 'SADD' ? !model.has(member) : model.has(member);
            if (name === 'SADD') model.add(member);
            else model.delete(member);
            expect(driver.run(name, 's', member)).toBe(isChanged ? ':1' : ':0');
          }
        }
        expect(new Set(driver.line('SMEMBERS s') as string[])).toEqual(model);
        expect(driver.line('SCARD s')).toBe(`:${model.size}`);
        driver.line(`SPOP s ${model.size}`);
        expect(driver.state.dataBytes).toBe(0);
      }),
      { numRuns: 60 },
    );
  });
});

describe('a sorted set', () => {
  const score = fc.oneof(fc.integer({ min: -5, max: 5 }), fc.constantFrom(Infinity, -Infinity, 0.1, 1e300, -1e-300, 2 ** 53));

  test('has its members in the order of their scores', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom('ZADD', 'ZADD', 'ZREM'), element, score), { maxLength: 300, size: 'max' }),
        (script) => {
          const model = new Map<string, number>();
          const steps = script.map(([name, member, score]) =>
            name === 'ZADD'
              ? ([
                  ['ZADD', 'z', String(score), member],
                  () => {
                    const isNew = !model.has(member);
                    model.set(member, score);
                    return isNew ? ':1' : ':0';
                  },
                ] as const)
              : ([['ZREM', 'z', member], () => (model.delete(member) ? ':1' : ':0')] as const),
          );
          const driver = run(steps);
          const sorted = [...model].sort(([left, one], [right, other]) => one - other || (left < right ? -1 : 1) || 0);
          // Infinities of the same sign have no difference.
          sorted.sort(([left, one], [right, other]) => (one === other ? (left < right ? -1 : 1) : one < other ? -1 : 1));
          const members = sorted.map(([member]) => member);
          expect(driver.line('ZRANGE z 0 -1')).toEqual(members);
          expect(driver.line('ZRANGE z 0 3 REV')).toEqual(members.toReversed().slice(0, 4));
          expect(driver.line('ZREVRANGE z 1 3')).toEqual(members.toReversed().slice(1, 4));
          const inRange = (min: number, max: number): string[] =>
            sorted.filter(([, each]) => each >= min && each <= max).map(([member]) => member);
          expect(driver.line('ZRANGEBYSCORE z -2 3')).toEqual(inRange(-2, 3));
          expect(driver.line('ZRANGE z (3 -2 BYSCORE REV LIMIT 1 5')).toEqual(inRange(-2, 2.9).toReversed().slice(1, 6));
          expect(driver.line('ZCOUNT z -inf (0')).toBe(`:${inRange(-Infinity, -Number.MIN_VALUE).length}`);
          for (const [rank, member] of members.entries()) expect(driver.run('ZRANK', 'z', member)).toBe(`:${rank}`);
          driver.line('ZREMRANGEBYRANK z 0 -1');
          expect(driver.state.dataBytes).toBe(0);
        },
      ),
      { numRuns: 60 },
    );
  });
});
