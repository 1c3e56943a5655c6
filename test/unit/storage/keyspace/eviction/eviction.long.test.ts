import { describe, expect, test } from '@jest/globals';
import { EVICTION_POLICIES } from '../../../../../src/base/eviction-policy.ts';
import type { EvictionChoice } from '../../../../../src/base/eviction-policy.ts';
import { EvictionSettings } from '../../../../../src/storage/keyspace/eviction/settings.ts';
import { Command } from '../../../../../src/storage/keyspace/commands/command.ts';
import { commandOf } from '../../../../support/commands.ts';
import { Driver, restore, snapshotOf } from '../driver.ts';

const LIMIT = 200_000;
const VALUE = 'v'.repeat(200);
const OOM = expect.stringMatching(/^-OOM/);

function cache(choice: EvictionChoice, limit = LIMIT): Driver {
  const driver = new Driver();
  driver.dataBytesMax = limit;
  driver.apply({ type: 'eviction', text: new EvictionSettings(choice).text });
  return driver;
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${at}`);
}

/** One key every 10 ms. Returns the different replies. */
function setAll(driver: Driver, keys: readonly string[], ...options: string[]): unknown[] {
  const replies = keys.map((key) => {
    driver.timeMs += 10;
    return driver.run('SET', key, VALUE, ...options);
  });
  return [...new Set(replies)];
}

function existing(driver: Driver, keys: readonly string[]): number {
  return Number(driver.read(`EXISTS ${keys.join(' ')}`).slice(1));
}

function inDatabase(database: number, ...words: string[]): Command {
  const { definition, arguments: parts } = commandOf(...words);
  return Command.arrived(definition, parts, database);
}

test.each(EVICTION_POLICIES.slice(1))('%s accepts three times the limit, and keeps the cache full', (policy) => {
  const driver = cache({ policy });
  expect(setAll(driver, names('k', 2500), 'EX', '1000')).toEqual(['+OK']);
  expect(driver.state.dataBytes).toBeLessThanOrEqual(LIMIT);
  expect(driver.state.dataBytes).toBeGreaterThan(LIMIT - 1000);
  expect(driver.state.counts.evictedKeys).toBe(2500 - driver.state.keys);
});

describe('the order', () => {
  test.each(['allkeys-lru', 'allkeys-lfu'] as const)(
    '%s keeps keys that are read through a scan of twice the cache',
    (policy) => {
      const driver = cache({ policy });
      const hot = names('hot', 100);
      setAll(driver, hot);
      for (const round of [1, 2, 3]) {
        driver.read(`MGET ${hot.join(' ')}`);
        setAll(driver, names(`scan${round}-`, 1200));
      }
      expect(existing(driver, hot)).toBe(100);
      expect(existing(driver, names('scan3-', 1200).slice(-100))).toBe(100);
    },
  );

  test('allkeys-lrm ignores reads', () => {
    const driver = cache({ policy: 'allkeys-lrm' });
    const [read, written] = [names('read', 100), names('written', 100)];
    setAll(driver, read);
    for (const round of [1, 2, 3, 4]) {
      driver.read(`MGET ${read.join(' ')}`);
      setAll(driver, [...written, ...names(`other${round}-`, 300)]);
    }
    expect([existing(driver, read), existing(driver, written)]).toEqual([0, 100]);
  });

  test('volatile-ttl evicts the keys that expire first', () => {
    const driver = cache({ policy: 'volatile-ttl' });
    setAll(driver, names('late', 300), 'EX', '9000');
    setAll(driver, names('soon', 2000), 'EX', '900');
    expect(existing(driver, names('late', 300))).toBe(300);
  });

  test('EXISTS, TTL and OBJECT do not count as use, and TOUCH does', () => {
    const driver = cache({ policy: 'allkeys-lru' });
    driver.line('SET k v');
    driver.timeMs += 7000;
    for (const line of ['EXISTS k', 'TTL k', 'TYPE k', 'OBJECT IDLETIME k']) driver.read(line);
    expect(driver.read('OBJECT IDLETIME k')).toBe(':7');
    driver.read('TOUCH k');
    expect(driver.read('OBJECT IDLETIME k')).toBe(':0');
    expect(driver.read('OBJECT FREQ k')).toMatch(/LFU maxmemory policy is not selected/);
  });

  test('OBJECT FREQ starts at 5, grows slowly, decays, and starts again after a delete', () => {
    const driver = cache({ policy: 'allkeys-lfu' });
    const frequency = (): number => Number(driver.read('OBJECT FREQ k').slice(1));
    driver.line('SET k v');
    expect(frequency()).toBe(5);
    for (let left = 1000; left > 0; left -= 1) driver.read('GET k');
    const grown = frequency();
    expect(Math.abs(grown - 19)).toBeLessThan(7);
    driver.timeMs += 3 * 60_000;
    expect(frequency()).toBe(grown - 3);
    driver.line('DEL k');
    driver.line('SET k v');
    expect(frequency()).toBe(5);
  });
});

describe('keys that may not be evicted', () => {
  test('a volatile policy never evicts a key without a deadline, and then fails with OOM', () => {
    const driver = cache({ policy: 'volatile-lru' });
    setAll(driver, names('temporary', 300), 'EX', '1000');
    driver.line('PERSIST temporary0');
    const replies = names('kept', 1500).map((key) => driver.run('SET', key, VALUE));
    const accepted = replies.filter((reply) => reply === '+OK').length;
    expect(replies.at(-1)).toEqual(OOM);
    expect(existing(driver, [...names('kept', 1500), 'temporary0'])).toBe(accepted + 1);
    expect(existing(driver, names('temporary', 300))).toBeLessThan(5);
  });

  test('a full cache never costs a job, and gives way to jobs', () => {
    const driver = cache({ policy: 'allkeys-random', prefixes: ['cache:', 'página:'] });
    let jobs = 0;
    for (const key of names('cache:', 1500)) {
      expect(driver.run('SET', key, VALUE)).toBe('+OK');
      if (key.endsWith('0')) expect(driver.run('RPUSH', 'cache', VALUE)).toBe(`:${++jobs}`);
    }
    while (driver.run('RPUSH', 'cache', VALUE) === `:${jobs + 1}`) jobs += 1;
    expect(driver.read('LLEN cache')).toBe(`:${jobs}`);
    expect(driver.state.evictableBytes).toBeLessThan(1000);
    expect(driver.state.dataBytes).toBeGreaterThan(LIMIT - 1000);
  });

  test('only the named databases lose keys, also after SWAPDB', () => {
    const driver = cache({ policy: 'allkeys-lru', databases: [1] });
    const fill = (prefix: string): void => {
      for (const key of names(prefix, 1000)) expect(driver.apply(inDatabase(1, 'SET', key, VALUE))).toEqual(['+OK']);
    };
    setAll(driver, names('job', 400));
    fill('first');
    expect(existing(driver, names('job', 400))).toBe(400);
    driver.line('SWAPDB 0 1');
    const swapped = existing(driver, names('first', 1000));
    fill('second');
    expect(existing(driver, names('first', 1000))).toBe(swapped);
    expect(driver.apply(inDatabase(1, 'EXISTS', ...names('job', 400)))).toEqual([':0']);
  });

  test('a few evictable keys among many are found without looking at all keys each time', () => {
    const driver = cache({ policy: 'allkeys-lru', prefixes: ['cache:'] }, Infinity);
    driver.run('MSET', ...names('job', 50_000).flatMap((key) => [key, 'x']));
    driver.dataBytesMax = driver.state.dataBytes + 3000;
    setAll(driver, names('cache:', 50));
    const { work } = driver.state;
    expect(setAll(driver, names('cache:more', 200))).toEqual(['+OK']);
    expect(driver.state.work - work).toBeLessThan(5000);
    expect(driver.state.keys).toBeGreaterThan(50_000);
  });

  test.each([3, 100])('a member searches for %i evictable keys between commands, and then repays its loan', (count) => {
    const driver = cache({ policy: 'allkeys-lru', prefixes: ['cache:'] }, Infinity);
    const { state } = driver;
    for (let part = 0; part < 4; part += 1) driver.run('MSET', ...names(`job${part}-`, 50_000).flatMap((key) => [key, 'x']));
    setAll(driver, names('cache:', count));
    const scan = (): void => {
      while (state.isScanningEvictable) state.scanEvictable(1000);
    };
    scan();
    state.workInBackground();
    driver.dataBytesMax = state.dataBytes;
    const { work } = state;
    expect(setAll(driver, ['cache:x', 'durable'])).toEqual(['+OK']);
    expect(state.work - work).toBeLessThan(2000);
    scan();
    driver.apply({ type: 'tick' });
    expect(state.dataBytes).toBeLessThanOrEqual(driver.dataBytesMax);
    expect([existing(driver, names('cache:', count)), existing(driver, ['cache:x', 'durable'])]).toEqual([count - 2, 2]);
  });
});

describe('a full cache', () => {
  function full(): Driver {
    const driver = cache({ policy: 'allkeys-lru' });
    setAll(driver, names('k', 1000));
    return driver;
  }

  test('makes room for a value of half its size, also one that the command generates', () => {
    const driver = full();
    expect(driver.run('SET', 'sent', 'x'.repeat(LIMIT / 2))).toBe('+OK');
    expect(driver.line(`SETRANGE made 60000 x`)).toMatch(/^:/);
    expect(driver.exec({}, `SET queued ${'x'.repeat(LIMIT / 2)}`)).toEqual(['+OK']);
    expect(driver.run('EVAL', "return redis.call('SET', 'scripted', ARGV[1])", '0', 'x'.repeat(LIMIT / 2))).toBe('+OK');
    expect(driver.state.dataBytes).toBeLessThanOrEqual(LIMIT);
  });

  test('evicts nothing for a value that can never fit', () => {
    const driver = full();
    const { keys } = driver.state;
    expect(driver.run('SET', 'huge', 'x'.repeat(LIMIT + 1))).toEqual(OOM);
    expect(driver.state.keys).toBe(keys);
  });

  test('evicts no key while a script runs', () => {
    const driver = full();
    const script = `local before = redis.call('DBSIZE')
      for n = 1, 30 do redis.call('SET', 'new' .. n, ARGV[1]) end
      return redis.call('DBSIZE') - before`;
    expect(driver.run('EVAL', script, '0', VALUE)).toBe(':30');
    expect(driver.state.dataBytes).toBeLessThanOrEqual(LIMIT);
  });

  test('announces evicted keys, and aborts transactions that watch them', () => {
    const driver = cache({ policy: 'allkeys-lru', prefixes: ['watched'] }, 5000);
    driver.apply({ type: 'notify-events', flags: 'Ee' });
    driver.run('SET', 'watched', 'x'.repeat(3000));
    const watched = driver.touch('watched');
    expect(driver.run('SET', 'other', 'x'.repeat(3000))).toBe('+OK');
    expect(driver.state.announcements).toEqual([{ type: 'event', database: 0, event: 'evicted', key: Buffer.from('watched') }]);
    expect(driver.exec({ watched }, 'GET watched')).toBe('(nil array)');
  });

  test('shrinks in steps when maxmemory is lowered, and accepts writes meanwhile', () => {
    const driver = cache({ policy: 'allkeys-lru' }, Infinity);
    driver.run('MSET', ...names('k', 12_000).flatMap((key) => [key, 'x']));
    driver.apply({ type: 'eviction', text: '{"bytesMax":10000}' });
    expect(driver.line('SET new x')).toBe('+OK');
    expect(driver.state.keys).toBeGreaterThan(11_990);
    driver.tick();
    expect(driver.state.keys).toBeGreaterThan(6000);
    driver.tick();
    driver.tick();
    expect(driver.state.dataBytes).toBeLessThanOrEqual(10_000);
  });

  test('is still a cache after a snapshot', () => {
    const { state, timeMs, index } = full();
    const restored = new Driver(restore(snapshotOf(state)), timeMs, index);
    restored.dataBytesMax = LIMIT;
    expect(setAll(restored, names('more', 300))).toEqual(['+OK']);
    expect(existing(restored, names('more', 300).slice(-50))).toBe(50);
  });
});
