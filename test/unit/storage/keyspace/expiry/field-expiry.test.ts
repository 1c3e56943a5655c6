import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { EXPIRIES_PER_TICK_MAX } from '../../../../../src/storage/keyspace/limits.ts';
import { commandOf } from '../../../../support/commands.ts';
import { cut, Driver, keyOf, restore, snapshotOf } from '../driver.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `f${at}`);

/** A hash with fields that expire after 100 ms. */
function withExpiring(driver: Driver, key: string, count: number): Driver {
  driver.run('HSETEX', key, 'PX', '100', 'FIELDS', String(count), ...names(count).flatMap((name) => [name, '7']));
  return driver;
}

describe('the deadlines of hash fields', () => {
  test.each([3, 400])('a hash with values of %i bytes behaves like a model, and a snapshot keeps it', (valueBytes) => {
    const [random, model] = [new SeededRandom(valueBytes), new Map<string, number>()];
    let driver = new Driver();
    for (let step = 0; step < 1500; step += 1) {
      driver.timeMs += random.below(10);
      for (const [field, deadlineMs] of model) if (deadlineMs <= driver.timeMs) model.delete(field);
      const [field, ttlMs, kind] = [`f${random.below(60)}`, 1 + random.below(900), random.below(6)];
      if (kind < 2) {
        expect(driver.run('HSET', 'h', field, 'v'.repeat(valueBytes))).toBe(model.has(field) ? ':0' : ':1');
        model.set(field, Infinity);
      } else if (kind < 5) {
        expect(driver.line(`HPEXPIRE h ${ttlMs} FIELDS 1 ${field}`)).toEqual([model.has(field) ? ':1' : ':-2']);
        if (model.has(field)) model.set(field, driver.timeMs + ttlMs);
      } else expect(driver.line(`HDEL h ${field}`)).toBe(model.delete(field) ? ':1' : ':0');
      if (step % 50 !== 0) continue;
      const { dataBytes } = driver.state;
      driver = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
      expect(driver.state.dataBytes).toBe(dataBytes);
      expect(new Set(driver.read('HKEYS h'))).toEqual(new Set(model.keys()));
      const expected = names(60).map((name) => `:${model.get(name) ?? -2}`.replace('Infinity', '-1'));
      expect(driver.read(`HPEXPIRETIME h FIELDS 60 ${names(60).join(' ')}`)).toEqual(expected);
    }
    driver.line('DEL h');
    expect([driver.state.dataBytes, driver.state.nextDeadlineMs()]).toEqual([0, null]);
  });

  test('fields that wait for their removal are invisible, and ticks remove them in portions', () => {
    const driver = withExpiring(new Driver(), 'h', 2.5 * EXPIRIES_PER_TICK_MAX);
    driver.line('HSET h kept 1');
    driver.line('HPEXPIRE h 101 FIELDS 2 f1 f2');
    driver.timeMs += 1;
    withExpiring(driver, 'gone', 2).line('RPUSH l h');
    driver.timeMs += 100;
    driver.tick();
    expect(driver.state.keys).toBe(3);
    const reads = [
      'HLEN h',
      'HGETALL h',
      'HGET h f1',
      'HRANDFIELD h -2',
      `HSCAN h 0 COUNT ${3 * EXPIRIES_PER_TICK_MAX}`,
      'HTTL h FIELDS 1 f1',
      'SORT_RO l BY x GET *->f1',
    ];
    expect(reads.map((line) => driver.read(line))).toEqual([
      ...[':1', ['kept', '1'], '(nil)', ['kept', 'kept']],
      ...[['0', ['kept', '1']], [':-2'], ['(nil)']],
    ]);
    expect(['EXISTS gone', 'TYPE gone', 'DBSIZE'].map((line) => driver.read(line))).toEqual([':0', '+none', ':2']);
    expect(['HINCRBY h f1 1', 'HDEL h f2', 'HTTL h FIELDS 1 f1'].map((line) => driver.line(line))).toEqual([':1', ':0', [':-1']]);
    driver.tick();
    expect(driver.state.nextDeadlineMs()).not.toBeNull();
    driver.tick();
    expect([driver.state.nextDeadlineMs(), driver.state.keys, driver.read('HLEN h')]).toEqual([null, 2, ':2']);
  });

  test('S13: a read waits for log time if a field that it may see has expired', () => {
    const { state, timeMs } = withExpiring(new Driver(), 'h', 1);
    const waits = (line: string, afterMs: number): boolean => state.mustTickFirst(commandOf(...cut(line)), timeMs + afterMs);
    expect([waits('HLEN h', 99), waits('HLEN h', 100), waits('HLEN other', 100)]).toEqual([false, true, false]);
    expect([waits('SORT_RO l BY *->f0', 100), state.mustTickBeforeWatch([keyOf('h')], timeMs + 100)]).toEqual([true, true]);
  });

  test('S14: the expiry of a field aborts a transaction that watches its hash', () => {
    const driver = withExpiring(new Driver(), 'h', 1);
    driver.line('HSET h kept 1');
    const watches = { h: driver.touch('h') };
    driver.timeMs += 100;
    expect(driver.exec(watches, 'SET a 1')).toBe('(nil array)');
  });

  test('the deadlines move with a key, and the last field takes the key with it', () => {
    const driver = withExpiring(new Driver(), 'h', 2);
    driver.apply({ type: 'notify-events', flags: 'EA' });
    for (const line of ['RENAME h moved', 'COPY moved copy DB 1', 'SWAPDB 1 2']) driver.line(line);
    driver.timeMs += 100;
    driver.tick();
    const events = driver.state.announcements.map((each) => each.type === 'event' && `${each.database} ${each.event}`);
    expect([events, driver.state.dataBytes]).toEqual([['0 hexpired', '0 del', '2 hexpired', '2 del'], 0]);
  });

  test('the first deadline in a large hash logs only its field', () => {
    const driver = new Driver();
    driver.run('HSET', 'h', ...names(5000).flatMap((name) => [name, 'v']));
    const { drafts } = driver.state;
    drafts.begin({ term: 1, timeMs: driver.timeMs, dataBytesMax: Infinity, hasTick: false });
    drafts.run(commandOf(...cut('HEXPIRE h 9 FIELDS 1 f7')));
    expect(Buffer.concat(drafts.seal(Infinity).payloads).length).toBeLessThan(100);
  });

  test('S17: a full memory rejects new deadlines, but not changes of existing ones', () => {
    const driver = withExpiring(new Driver(), 'h', 1);
    driver.line('HSET h other 1');
    driver.dataBytesMax = driver.state.dataBytes;
    expect(driver.line('HEXPIRE h 9 FIELDS 1 other')).toMatch(/^-OOM/);
    expect(driver.line('HEXPIRE h 9 FIELDS 1 f0')).toEqual([':1']);
  });
});
