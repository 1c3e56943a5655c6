/** Streams and their consumer groups behave like simple models, whatever their size, and snapshots and restores keep them. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { recreate } from '../../../../../src/interfaces/redis/recreate.ts';
import { VALUE_BYTES_MAX } from '../../../../../src/old-data/format-2/limits.ts';
import { Driver, OldDriver, restore, snapshotOf } from '../driver.ts';
import type { Shown } from '../driver.ts';

interface Entry {
  readonly id: string;
  readonly value: string;
}

const shown = ({ id, value }: Entry): Shown => [id, ['field', value]];
const restored = (driver: Driver): Driver => new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);

/** A state that runs the commands of `kubectl quorate restore`. */
function recreated(driver: Driver): Driver {
  const copy = new Driver(undefined, driver.timeMs);
  for (const content of driver.state.contents())
    for (const words of recreate(content)) expect(String(copy.run(...words))).not.toMatch(/^-/);
  return copy;
}

const EVERYTHING = ['XRANGE s - +', 'XINFO GROUPS s', 'XPENDING s g - + 1000'];

describe('a stream', () => {
  const value = fc.oneof(
    fc.nat(9).map(String),
    fc.nat(9).map((digit) => String(digit).repeat(1500)),
  );
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.tuple(fc.constant('add'), fc.nat(3), value) },
    { weight: 3, arbitrary: fc.tuple(fc.constant('delete'), fc.nat(60), value) },
    { weight: 1, arbitrary: fc.tuple(fc.constant('shorten'), fc.nat(60), value) },
    { weight: 1, arbitrary: fc.tuple(fc.constant('forget'), fc.nat(60), value) },
  );

  test('behaves like an array of entries', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (script) => {
        let driver = new Driver();
        let model: Entry[] = [];
        let [milliseconds, sequence] = [1, 0];
        driver.line('XGROUP CREATE s g 0 MKSTREAM');
        for (const [at, [name, number, value]] of script.entries()) {
          if (at % 25 === 0) driver = restored(driver);
          if (name === 'add') {
            sequence = number === 0 ? sequence + 1 : 0;
            milliseconds += number;
            const entry = { id: `${milliseconds}-${sequence}`, value };
            model.push(entry);
            expect(driver.run('XADD', 's', entry.id, 'field', value)).toBe(entry.id);
          } else if (name === 'delete') {
            const entry = model[number];
            expect(driver.line(`XDEL s ${entry?.id ?? '999999'}`)).toBe(entry ? ':1' : ':0');
            model = model.filter((each) => each !== entry);
          } else {
            const kept = name === 'shorten' ? model.slice(-number || model.length) : model.slice(Math.min(number, model.length));
            const line = name === 'shorten' ? `MAXLEN ${number}` : `MINID ${kept[0]?.id ?? '999999'}`;
            expect(driver.line(`XTRIM s ${line}`)).toBe(`:${model.length - kept.length}`);
            model = kept;
          }
        }
        expect(driver.line('XLEN s')).toBe(`:${model.length}`);
        expect(driver.line('XRANGE s - +')).toEqual(model.map(shown));
        expect(driver.line('XREVRANGE s + - COUNT 5')).toEqual(model.toReversed().slice(0, 5).map(shown));
        const [from, to] = [model[3], model.at(-4)];
        if (from && to && model.length > 8) {
          expect(driver.line(`XRANGE s ${from.id} (${to.id}`)).toEqual(model.slice(3, -4).map(shown));
          expect(driver.line(`XREVRANGE s ${to.id} (${from.id}`)).toEqual(model.slice(4, -3).toReversed().map(shown));
        }
        const copy = recreated(driver);
        for (const line of EVERYTHING) expect(copy.line(line)).toEqual(driver.line(line));
        driver.line('DEL s');
        expect(driver.state.dataBytes).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  test('creates ids from log time, which never decrease', () => {
    const driver = new Driver(undefined, 5000);
    expect(driver.line('XADD s * a 1')).toBe('5000-0');
    expect(driver.line('XADD s * a 1')).toBe('5000-1');
    driver.line('XADD s 7000-3 a 1');
    driver.timeMs = 6000;
    expect(driver.line('XADD s * a 1')).toBe('7000-4');
    driver.timeMs = 8000;
    expect(driver.line('XADD s * a 1')).toBe('8000-0');
  });

  test.each([
    [10, 50],
    [100, 40],
    [500, 12],
    [2000, 10],
  ])('whose entries have %i bytes has %i of them after approximate trimming, as in Redis 7', (bytes, expected) => {
    const driver = new Driver();
    for (let at = 1; at <= 250; at += 1)
      driver.run('XADD', 's', 'MAXLEN', '~', '10', `${at}-0`, 'event', 'v'.repeat(bytes), 'jobId', `${at}`);
    expect(driver.line('XLEN s')).toBe(`:${expected}`);
  });

  test.each([
    ['XTRIM s MAXLEN 555', 'MAXLEN ~ 444', 500],
    ['XTRIM s MINID 446', 'MINID ~ 560', 500],
    ['XDEL s 1 101 102', 'MAXLEN ~ 750', 800],
    ['XDEL s 200 201', 'MAXLEN ~ 700', 700],
  ])('keeps the boundaries of its nodes after %s, as Redis does', (change, trim, expected) => {
    const driver = new Driver();
    for (let at = 1; at <= 1000; at += 1) driver.line(`XADD s ${at} item ${at}`);
    driver.line(change);
    for (const each of [restored(driver), driver]) {
      each.line(`XTRIM s ${trim}`);
      expect(each.line('XLEN s')).toBe(`:${expected}`);
    }
  });

  test('counts removed entries towards the node that it is filling, as Redis does', () => {
    const driver = new Driver();
    for (let at = 1; at <= 120; at += 1) driver.line(`XADD s MAXLEN 30 ${at} item ${at}`);
    expect(driver.line('XTRIM s MAXLEN ~ 15')).toBe(':10');
  });

  test('restores the largest entry of format 2 from a snapshot', () => {
    const driver = new OldDriver();
    // The name and the two lengths take six bytes.
    expect(driver.run('XADD', 's', '1', 'f', 'v'.repeat(VALUE_BYTES_MAX - 6))).toMatch(/^-ERR/);
    expect(driver.run('XADD', 's', '1', 'f', 'v'.repeat(VALUE_BYTES_MAX - 7))).toBe('1-0');
    expect(restored(driver).line('XLEN s')).toBe(':1');
  });

  test('keeps its last id and its groups when it has no entries', () => {
    const driver = new Driver();
    driver.line('XADD s 5-0 a 1');
    driver.line('XGROUP CREATE s g $');
    driver.line('XDEL s 5-0');
    for (const each of [driver, restored(driver), recreated(driver)]) {
      expect(each.line('EXISTS s')).toBe(':1');
      expect(each.line('XADD s 5-0 a 1')).toMatch(/^-ERR The ID specified in XADD is equal or smaller/);
      expect(each.line('XINFO GROUPS s')).toEqual(expect.arrayContaining([expect.arrayContaining(['g', '5-0'])]));
    }
  });

  test('reports the lag of a group after unread entries were deleted or trimmed, but scripts of format 2 get what version 0.2 gave them', () => {
    const driver = new OldDriver();
    const lag = (): unknown => /lag,([^,]*)$/.exec(String(driver.line('XINFO GROUPS s')))?.[1];
    for (let id = 1; id <= 6; id += 1) driver.line(`XADD s ${id}-1 a 1`);
    for (const line of ['XGROUP CREATE s g 0', 'XREADGROUP GROUP g c COUNT 2 STREAMS s >', 'XDEL s 3-1 4-1']) driver.line(line);
    driver.line('XREADGROUP GROUP g c STREAMS s >');
    expect(lag()).toBe(':0');
    expect(driver.run('EVAL', "return redis.call('XINFO', 'GROUPS', 's')[1][12]", '0')).toBe(':2');
    for (let id = 7; id <= 12; id += 1) driver.line(`XADD s MAXLEN 3 ${id}-1 a 1`);
    expect(lag()).toBe(':3');
  });

  test('takes entries and fields of any length up to the limit of format 2', () => {
    const driver = new OldDriver();
    const [long, longer] = ['x'.repeat(100_000), 'y'.repeat(5 * 1024 * 1024)];
    driver.run('XADD', 's', '1-0', long, longer);
    driver.run('XADD', 's', '2-0', 'a', '');
    expect(restored(driver).line('XRANGE s - +')).toEqual([
      ['1-0', [long, longer]],
      ['2-0', ['a', '']],
    ]);
    expect(driver.run('XADD', 's', '3-0', longer, longer)).toBe('-ERR value exceeds the limit of 8 MiB');
  });
});

describe('a consumer group', () => {
  const consumer = fc.constantFrom('alice', 'bob', 'carol');
  const step = fc.tuple(
    fc.constantFrom('add', 'add', 'read', 'read', 'again', 'acknowledge', 'claim', 'delete', 'leave'),
    consumer,
    fc.nat(20),
  );

  test('knows who has which entry, and how often it was delivered', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 250, size: 'max' }), (script) => {
        let driver = new Driver();
        driver.line('XGROUP CREATE s g 0 MKSTREAM');
        driver.line('XGROUP CREATE s other 0');
        const entries: number[] = [];
        let [added, delivered] = [0, 0];
        const pending = new Map<number, { owner: string; count: number }>();
        const has = (id: number): boolean => entries.includes(id);
        const answer = (ids: readonly number[]): Shown =>
          ids.map((id) => [`${id}-0`, has(id) ? ['field', 'value'] : '(nil array)']);
        const sorted = (): [number, { owner: string; count: number }][] => [...pending].sort(([left], [right]) => left - right);
        for (const [at, [name, owner, number]] of script.entries()) {
          if (at % 25 === 0) driver = restored(driver);
          if (name === 'add') {
            for (let count = 0; count < 5; count += 1) {
              added += 1;
              entries.push(added);
              driver.line(`XADD s ${added}-0 field value`);
            }
          } else if (name === 'read') {
            const ids = entries.filter((id) => id > delivered).slice(0, number + 1);
            const reply = driver.line(`XREADGROUP GROUP g ${owner} COUNT ${number + 1} STREAMS s >`);
            expect(reply).toEqual(ids.length === 0 ? '(nil array)' : ['s', answer(ids)]);
            for (const id of ids) pending.set(id, { owner, count: 1 });
            delivered = ids.at(-1) ?? delivered;
          } else if (name === 'again') {
            const own = sorted().filter(([id, each]) => each.owner === owner && id > number);
            expect(driver.line(`XREADGROUP GROUP g ${owner} STREAMS s ${number}`)).toEqual(['s', answer(own.map(([id]) => id))]);
            for (const [id, each] of own) if (has(id)) each.count += 1;
          } else if (name === 'acknowledge') {
            const id = [...pending.keys()][number] ?? 0;
            expect(driver.line(`XACK s g ${id}`)).toBe(pending.delete(id) ? ':1' : ':0');
          } else if (name === 'claim') {
            const id = [...pending.keys()][number] ?? 0;
            const before = pending.get(id);
            expect(driver.line(`XCLAIM s g ${owner} 0 ${id}`)).toEqual(before && has(id) ? answer([id]) : []);
            if (before && has(id)) pending.set(id, { owner, count: before.count + 1 });
            else pending.delete(id);
          } else if (name === 'delete') {
            const id = entries[number] ?? 0;
            driver.line(`XDEL s ${id}`);
            if (id > 0) entries.splice(number, 1);
          } else {
            const own = sorted().filter(([, each]) => each.owner === owner);
            expect(driver.line(`XGROUP DELCONSUMER s g ${owner}`)).toBe(`:${own.length}`);
            for (const [id] of own) pending.delete(id);
          }
        }
        const list = (): Shown => sorted().map(([id, { owner, count }]) => [`${id}-0`, owner, ':0', `:${count}`]);
        expect(driver.line('XPENDING s g - + 10000')).toEqual(list());
        expect(driver.line('XPENDING s other')).toEqual([':0', '(nil)', '(nil)', '(nil array)']);
        // As in Redis, a restore loses pending entries that were deleted from the stream.
        for (const id of [...pending.keys()]) if (!has(id)) pending.delete(id);
        expect(recreated(driver).line('XPENDING s g - + 10000')).toEqual(list());
        driver.line('XGROUP DESTROY s g');
        driver.line('XGROUP DESTROY s other');
        driver.line('XTRIM s MAXLEN 0');
        expect(driver.line('XINFO GROUPS s')).toEqual([]);
        driver.line('DEL s');
        expect(driver.state.dataBytes).toBe(0);
      }),
      { numRuns: 60 },
    );
  });
});
