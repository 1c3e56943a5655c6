import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import { commandTable } from '../../../../src/interfaces/redis/command-table.ts';
import { entryBytes } from '../../../../src/storage/keyspace/keys/entry.ts';
import {
  EXPIRIES_PER_ENTRY_MAX,
  FLUSH_TOMBSTONES_MAX,
  KEY_STEPS,
  REPLY_BYTES_MAX,
  TOMBSTONES_PER_GENERATION_MAX,
} from '../../../../src/storage/keyspace/limits.ts';
import type { Batch, Operation } from '../../../../src/storage/keyspace/commands/operation.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { Tombstones } from '../../../../src/storage/keyspace/keys/tombstones.ts';
import { commands } from '../../../support/arbitrary.ts';
import { anyCommand, commandOf, wordsOf } from '../../../support/commands.ts';
import { cut, Driver, keyOf, OldDriver, restore, show, snapshotOf, stateAt } from './driver.ts';
import type { Shown } from './driver.ts';
import {
  GENERATED_BYTES_PER_ENTRY_MAX,
  VALUE_BYTES_MAX,
  WALK_STEPS_PER_ENTRY_MAX,
} from '../../../../src/old-data/format-2/limits.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { Pace } from '../../../../src/storage/keyspace/budgets/pace.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';

describe('S13: only log time decides which keys have expired', () => {
  test("S13: a key exists until an entry's time reaches its deadline, whatever the time of a read", () => {
    const driver = new Driver();
    driver.line('SET k v PX 100');
    expect(driver.read('GET k', driver.timeMs + 99)).toBe('v');
    expect(driver.state.mustTickFirst(commandOf('GET', 'k'), driver.timeMs + 99)).toBe(false);
    expect(driver.state.mustTickFirst(commandOf('GET', 'k'), driver.timeMs + 100)).toBe(true);
    driver.timeMs += 100;
    driver.tick();
    expect(driver.read('GET k')).toBe('(nil)');
    expect(driver.state.mustTickFirst(commandOf('GET', 'k'), driver.timeMs + 1000)).toBe(false);
  });

  test('S13: reads of other keys need no tick, scripts and reads of the whole keyspace do', () => {
    const driver = new Driver();
    driver.line('MSET other 1');
    driver.line('SET k v PX 100');
    const nowMs = driver.timeMs + 500;
    const needs = (line: string): boolean => driver.state.mustTickFirst(commandOf(...cut(line)), nowMs);
    expect(['GET other', 'GET none', 'SET k v'].map(needs)).toEqual([false, false, false]);
    const whole = ['KEYS *', 'SCAN 0', 'DBSIZE', 'RANDOMKEY', 'MGET other k', 'EXISTS k', 'TTL k', 'EVAL_RO return 0'];
    expect(whole.map(needs)).toEqual(whole.map(() => true));
  });

  test('S13: time never runs backwards, so a value that has expired never comes back', () => {
    const driver = new Driver();
    driver.line('SET k v PX 100');
    driver.timeMs += 200;
    driver.tick();
    driver.timeMs -= 200;
    driver.tick();
    expect(driver.state.timeMs).toBe(driver.timeMs + 200);
    expect(driver.read('GET k')).toBe('(nil)');
    driver.line('SET r v PX 50');
    expect(driver.read('PEXPIRETIME r')).toBe(`:${driver.timeMs + 250}`);
  });

  test('S13: TTL counts from the time of the read', () => {
    const driver = new Driver();
    driver.line('SET k v PX 10000');
    expect(driver.read('PTTL k', driver.timeMs + 2500)).toBe(':7500');
    expect(driver.read('TTL k', driver.timeMs + 2500)).toBe(':8');
  });

  test('expired keys are removed in limited numbers, and the others are already invisible', () => {
    const driver = new Driver();
    const count = EXPIRIES_PER_ENTRY_MAX * 2 + 10;
    driver.apply(...Array.from({ length: count }, (_, at) => commandOf('SET', `k${at}`, 'v', 'PX', '10')));
    expect(driver.state.nextDeadlineMs()).toBe(driver.timeMs + 10);
    driver.timeMs += 10;
    driver.line('SET stays v');
    expect(driver.state.keys).toBe(count - EXPIRIES_PER_ENTRY_MAX + 1);
    expect(driver.read('DBSIZE')).toBe(':1');
    expect(driver.read('KEYS *')).toEqual(['stays']);
    expect(driver.read('RANDOMKEY')).toBe('stays');
    expect(driver.line('SETNX k0 again')).toBe(':1');
    expect(driver.line(`INCR k${count - 1}`)).toBe(':1');
    driver.tick();
    expect(driver.state.keys).toBe(3);
    expect(driver.state.keysWithDeadline).toBe(0);
    expect(driver.state.nextDeadlineMs()).toBeNull();
  });
});

test('RANDOMKEY returns all keys about equally often, even within one transaction', () => {
  const driver = new Driver();
  driver.run('MSET', ...Array.from({ length: 100 }, (_, at) => [`k${at}`, 'v']).flat());
  const reads = Array.from({ length: 5000 }, () => driver.read('RANDOMKEY'));
  const transaction = driver.exec({}, ...Array.from({ length: 5000 }, () => 'RANDOMKEY'));
  for (const drawn of [reads, transaction]) {
    const counts = new Map<Shown, number>();
    for (const key of drawn) counts.set(key, (counts.get(key) ?? 0) + 1);
    expect(counts.size).toBe(100);
    expect(Math.max(...counts.values())).toBeLessThan(3 * 50);
  }
});

describe("S14: the revision of a key's last change", () => {
  const touching: readonly (readonly [before: string, line: string, touches: boolean])[] = [
    ['SET k v', 'SET k v', true],
    ['SET k v', 'DEL k', true],
    ['SET k v', 'GETDEL k', true],
    ['SET k v', 'APPEND k x', true],
    ['SET k v', 'EXPIRE k 10', true],
    ['SET k v', 'EXPIRE k -1', true],
    ['SET k v EX 9', 'PERSIST k', true],
    ['SET k v', 'RENAME k l', true],
    ['SET l v', 'RENAME l k', true],
    ['SET l v', 'COPY l k', true],
    ['SET k v', 'FLUSHALL', true],
    ['SET k v', 'FLUSHDB', true],
    ['SET k 1', 'INCR k', true],
    ['SET other v', 'SET k v', true],
    ['SET k v', 'GET k', false],
    ['SET k v', 'GETEX k', false],
    ['SET k v', 'SETNX k w', false],
    ['SET k v', 'SET k w NX', false],
    ['SET k v', 'PERSIST k', false],
    ['SET k v', 'INCR k', false],
    ['SET k v', 'EXPIRE k 10 XX', false],
    ['SET k v', 'TOUCH k', false],
    ['SET k v', 'SET other v', false],
    ['SET other v', 'DEL k', false],
    ['SET other v', 'GETDEL k', false],
    ['SET other v', 'FLUSHALL', false],
  ];

  test.each(touching)('S14: after %s, %s changes k: %s', (before, line, touches) => {
    const driver = new Driver();
    driver.line(before);
    const seen = driver.touch('k');
    driver.line(line);
    expect(driver.exec({ k: seen }, 'SET proof 1')).toEqual(touches ? '(nil array)' : ['+OK']);
    expect(driver.read('EXISTS proof')).toBe(touches ? ':0' : ':1');
  });

  test('S14: expiry counts as a change, whether or not a command named the key', () => {
    for (const met of ['GET other', 'GET k']) {
      const driver = new Driver();
      driver.line('SET k v PX 10');
      const seen = driver.touch('k');
      driver.timeMs += 20;
      driver.line(met);
      expect(driver.touch('k')).toBeGreaterThan(seen);
      expect(driver.exec({ k: seen }, 'SET proof 1')).toBe('(nil array)');
    }
  });

  test('S14: EXEC aborts if a watched key has expired by its own log time', () => {
    const driver = new Driver();
    driver.line('SET k v PX 10');
    const seen = driver.touch('k');
    driver.timeMs += 20;
    expect(driver.exec({ k: seen }, 'SET proof 1')).toBe('(nil array)');
  });

  test('S14: flushing more keys than are recorded individually changes missing keys, too', () => {
    const driver = new Driver();
    const words = Array.from({ length: FLUSH_TOMBSTONES_MAX + 1 }, (_, at) => [`k${at}`, 'v']).flat();
    driver.run('MSET', ...words);
    const seen = driver.touch('missing');
    driver.line('FLUSHALL');
    expect(driver.exec({ missing: seen }, 'SET proof 1')).toBe('(nil array)');
  });

  test('S14: an earlier command of the same entry counts as a change', () => {
    const driver = new Driver();
    driver.line('SET k v');
    const watches = [{ key: keyOf('k'), modRevision: driver.touch('k') }];
    const replies = driver.apply(commandOf('SET', 'k', 'w'), { type: 'transaction', watches, commands: [commandOf('GET', 'k')] });
    expect(replies).toEqual(['+OK', '(nil array)']);
  });

  test('S14: a key that was deleted and created again has changed', () => {
    const driver = new Driver();
    driver.line('SET k v');
    const seen = driver.touch('k');
    driver.line('DEL k');
    expect(driver.touch('k')).toBeGreaterThan(seen);
    driver.line('SET k v');
    expect(driver.exec({ k: seen }, 'SET proof 1')).toBe('(nil array)');
    expect(driver.exec({ k: driver.touch('k'), none: 0 }, 'SET proof 1')).toEqual(['+OK']);
  });

  test('S14: when there are too many deleted keys to remember, all missing keys count as changed', () => {
    const pages = memoryPages();
    const tombstones = new Tombstones(pages);
    const full = 2 * TOMBSTONES_PER_GENERATION_MAX;
    for (let touch = 1; touch < full; touch += 1) tombstones.add(touch, touch);
    const before = new Tombstones(pages.fork(), tombstones.roots);
    tombstones.add(full, full);
    expect([before.modRevision(7), before.modRevision(full + 1), before.floor]).toEqual([7, 0, 0]);
    // For a forgotten key, the reported touch may be too late but never too early: when in doubt, EXEC aborts.
    expect(tombstones.floor).toBe(full / 2);
    expect([tombstones.modRevision(7), tombstones.modRevision(full + 1)]).toEqual([full / 2, full / 2]);
    expect([tombstones.modRevision(full - 7), tombstones.modRevision(full)]).toEqual([full - 7, full]);
    expect(tombstones.youngCount + tombstones.oldCount).toBeLessThanOrEqual(2 * TOMBSTONES_PER_GENERATION_MAX);
  });
});

describe('transactions', () => {
  test('reads see earlier writes, and an error undoes nothing', () => {
    const driver = new Driver();
    expect(driver.exec({}, 'SET k abc', 'GET k', 'INCR k', 'APPEND k d', 'GET k', 'DEL k', 'GET k')).toEqual([
      '+OK',
      'abc',
      '-ERR value is not an integer or out of range',
      ':4',
      'abcd',
      ':1',
      '(nil)',
    ]);
    expect(driver.exec({})).toEqual([]);
  });

  test("later commands of the transaction don't affect an earlier reply", () => {
    const driver = new Driver();
    driver.run('SET', 'k', Buffer.alloc(5000, 'a'));
    const [before, , after] = driver.exec({}, 'GET k', 'SETRANGE k 1 b', 'GETRANGE k 0 2') as string[];
    expect(before).toBe('a'.repeat(5000));
    expect(after).toBe('aba');
  });

  test("S17: in format 2, the size of a transaction's replies is limited", () => {
    const driver = new OldDriver();
    driver.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX));
    const fitting = Math.floor(REPLY_BYTES_MAX / (VALUE_BYTES_MAX + 16));
    const replies = driver.exec({}, ...Array.from({ length: fitting + 2 }, () => 'GET k'), 'STRLEN k') as string[];
    expect(replies.slice(0, fitting).map(({ length }) => length)).toEqual(new Array(fitting).fill(VALUE_BYTES_MAX));
    const tooLong = `-ERR reply exceeds the limit of ${REPLY_BYTES_MAX} bytes, or another limit for replies; request less data at a time`;
    expect(replies.slice(fitting)).toEqual([tooLong, tooLong, `:${VALUE_BYTES_MAX}`]);
  });

  test('S14: in format 2, a write whose reply would be too long changes nothing', () => {
    const driver = new OldDriver();
    driver.run('SET', 'big', Buffer.alloc(VALUE_BYTES_MAX));
    driver.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX, 'v'));
    const before = driver.touch('k');
    const reads = Array.from({ length: REPLY_BYTES_MAX / VALUE_BYTES_MAX - 1 }, () => 'GET big');
    for (const write of ['GETDEL k', 'GETSET k x', 'SET k x GET', 'GETEX k EX 10']) {
      const replies = driver.exec({}, ...reads, write, 'STRLEN k') as string[];
      // There is not enough room for another full value, because each reply has some overhead.
      expect(replies.at(-2)?.slice(0, 17)).toBe('-ERR reply exceed');
      expect([replies.at(-1), driver.touch('k')]).toEqual([`:${VALUE_BYTES_MAX}`, before]);
    }
  });
});

describe('S15: no entry of format 2 exceeds its processing budget', () => {
  const keys = 200;
  const keyLength = 20_000;

  /** Long keys make every scan of the whole keyspace expensive. */
  function crowded(): Driver {
    const driver = new OldDriver();
    for (let at = 0; at < keys; at += 1) driver.run('SET', 'a'.repeat(keyLength) + String(at), 'v');
    return driver;
  }

  const steps = keys * (keyLength + KEY_STEPS);
  const walks = ['KEYS *b', 'SCAN 0 COUNT 1000 MATCH *b'];

  test('S15: beyond the budget, INCRBYFLOAT returns an error for numbers with hundreds of digits', () => {
    const driver = new OldDriver();
    const replies = driver.exec({}, 'SET f 1e300', ...Array<string>(5000).fill('INCRBYFLOAT f 1e300'), 'EXISTS f');
    const tooMany = expect.stringMatching(/^-ERR INCRBYFLOAT .* exceed the limit of 4194304 digits/);
    expect(replies).toEqual(expect.arrayContaining([tooMany, ':1']));
    expect(driver.exec({}, 'SET f 1', ...Array<string>(50_000).fill('INCRBYFLOAT f 0.1'))).not.toContainEqual(tooMany);
  });

  test('S15: beyond the budget, KEYS and similar commands return an error, but writes still run', () => {
    expect(steps * 2).toBeGreaterThan(WALK_STEPS_PER_ENTRY_MAX);
    const driver = crowded();
    const replies = driver.exec({}, 'SET a 1', ...walks, ...walks, 'DBSIZE', 'INCR a');
    const tooMany = '-ERR too many keys to scan in a transaction; run this command outside MULTI';
    expect(replies).toEqual(['+OK', [], tooMany, tooMany, tooMany, tooMany, ':2']);
    expect(driver.read('KEYS *b')).toEqual([]);
  });

  test("S15: if nobody waits for the replies, KEYS doesn't run, and the state is the same", () => {
    const [leader, follower] = [crowded(), crowded()];
    const lines = ['SET k v', ...walks, ...walks, 'RANDOMKEY', 'GET k', 'APPEND k x', 'GETDEL k', 'SET l v'];
    const commands = lines.map((line) => commandOf(...cut(line)));
    const payload = encodeBatch({ timeMs: 1, operations: [{ type: 'transaction', watches: [], commands }] });
    leader.state.apply(leader.index + 1, payload, true);
    const [reply] = follower.state.apply(follower.index + 1, payload, false);
    expect(reply?.type === 'array' && reply.items.slice(1, 6).map(({ type }) => type)).toEqual(new Array(5).fill('null'));
    expect(snapshotOf(follower.state).equals(snapshotOf(leader.state))).toBe(true);
  });
});

test.each([5, 6])(
  "S14: at level %i, a read between operations sees the state at that point, and doesn't affect the hash",
  (level) => {
    const steps: readonly (readonly [line: string, reply: Shown])[] = [
      ['GET k', '(nil)'],
      ['SET k 1', '+OK'],
      ['GET k', '1'],
      [`SETRANGE k ${VALUE_BYTES_MAX - 1} x`, `:${VALUE_BYTES_MAX}`],
      ['GETRANGE k 0 0', '1'],
      ['SETRANGE k 0 2', `:${VALUE_BYTES_MAX}`],
      ['GETRANGE k 0 0', '2'],
      ['SET l v PXAT 1', '+OK'],
      ['DBSIZE', ':1'],
      ['GET l', '(nil)'],
    ];
    const commands = steps.map(([line]) => ({ isRead: /^(GET|DBSIZE)/.test(line), command: commandOf(...cut(line)) }));
    const [leader, follower] = [stateAt(level), stateAt(level)];
    leader.drafts.begin({ term: 1, timeMs: 1, dataBytesMax: 2 ** 40, hasTick: false });
    const replies = commands.map(({ isRead, command }) => (isRead ? leader.read(command, 1) : leader.drafts.run(command)));
    expect(replies.map(show)).toEqual(steps.map(([, reply]) => reply));
    for (const payload of leader.drafts.seal(Infinity).payloads) for (const state of [leader, follower]) state.apply(1, payload);
    expect(snapshotOf(leader).equals(snapshotOf(follower))).toBe(true);
  },
);

describe('S17: how much one entry copies', () => {
  test('S17: reading a few bytes of a long value between changes copies only those bytes', () => {
    const driver = new Driver();
    driver.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX));
    driver.line('SETRANGE k 0 x');
    const before = process.memoryUsage().arrayBuffers;
    const replies = Array.from({ length: 30 }, () => [driver.read('GETRANGE k 0 0'), driver.line('SETRANGE k 0 x')]).flat();
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 * VALUE_BYTES_MAX);
    expect(replies).toHaveLength(60);
  });

  test.each(['SETRANGE k 0 x', 'APPEND k x'])(
    'S17: the number of copies is limited if an entry of format 2 returns a value and then changes it with %s',
    (change) => {
      const driver = new OldDriver();
      driver.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX - 100));
      const pair = {
        type: 'transaction' as const,
        watches: [],
        commands: [commandOf('GETRANGE', 'k', '0', '0'), commandOf(...cut(change))],
      };
      const replies = driver.apply(...Array.from({ length: 12 }, () => pair));
      expect(replies.map((reply) => String(reply).startsWith('-TRYAGAIN '))).toEqual(replies.map((_, at) => at >= 5));
      const commands = Array.from({ length: 12 }, () => pair.commands).flat();
      const alone = new OldDriver();
      alone.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX - 100));
      const [inOne = []] = alone.apply({ ...pair, commands });
      const errors = [inOne].flat().flatMap((reply) => /^-(OOM|ERR skipped)/.exec(String(reply))?.[1] ?? []);
      expect(errors).toEqual(['OOM', 'ERR skipped', 'ERR skipped', 'ERR skipped']);
      // A member's own reads, which are not in the log, must not affect the result of an entry.
      const reader = new OldDriver();
      reader.run('SET', 'k', Buffer.alloc(VALUE_BYTES_MAX - 100));
      reader.read('GET k');
      expect(reader.apply(...Array.from({ length: 12 }, () => pair))).toEqual(replies);
    },
  );
});

describe('S16 and S17', () => {
  test('S16: the feature level never decreases', () => {
    const driver = new Driver();
    const raises = [6, 5].map((level) => ({ type: 'raise-feature-level', level }) as const);
    expect(driver.apply(...raises)).toEqual([':6', ':6']);
    expect([driver.state.featureLevel, driver.state.fork().featureLevel]).toEqual([6, 6]);
  });

  test('S17: the accounted size depends only on the keys and values, not on how they were written', () => {
    const driver = new Driver();
    driver.run('SET', 'key', Buffer.alloc(3000));
    driver.line('SETRANGE key 3500 xyz');
    driver.line('APPEND key xyz');
    driver.line('EXPIRE key 100');
    expect(driver.state.dataBytes).toBe(entryBytes(3, 3506, true));
    driver.line('COPY key copy');
    driver.line('PERSIST copy');
    driver.line('RENAME key renamed');
    expect(driver.state.dataBytes).toBe(entryBytes(7, 3506, true) + entryBytes(4, 3506, false));
    driver.line('DEL copy');
    driver.timeMs += 100_000;
    driver.tick();
    expect(driver.state).toMatchObject({ dataBytes: 0, keys: 0, keysWithDeadline: 0 });
  });
});

/** Few different keys and times, so that commands often affect each other. */
const word = fc.constantFrom(
  'a',
  'b',
  'c',
  '1',
  '5',
  '10',
  '-1',
  'EX',
  'PX',
  'GET',
  'NX',
  'XX',
  '*',
  '0',
  'x'.repeat(1500),
  '3.5',
  '',
);
const words = fc
  .tuple(fc.constantFrom(...commandTable.values()), fc.array(word, { maxLength: 5 }))
  .map(([definition, rest]) => anyCommand(definition, wordsOf(rest)));
const useful = fc
  .tuple(
    fc.constantFrom('SET', 'APPEND', 'GETSET', 'SETRANGE', 'PEXPIRE', 'INCR', 'DEL', 'GET', 'RENAME'),
    fc.constantFrom('a', 'b', 'c'),
    fc.nat(2000),
  )
  .map(([name, key, number]) => {
    if (name === 'SETRANGE') return commandOf(name, key, String(number), 'v');
    return ['INCR', 'DEL', 'GET'].includes(name) ? commandOf(name, key) : commandOf(name, key, String(number));
  });
const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 6, arbitrary: fc.oneof(words, useful) },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('transaction' as const),
      watches: fc.array(fc.record({ key: fc.constantFrom('a', 'b').map(keyOf), modRevision: fc.nat(4) }), {
        maxLength: 1,
      }),
      commands: fc.array(fc.oneof(words, useful), { maxLength: 4 }),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ type: 'tick' as const }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('raise-feature-level' as const), level: fc.nat(4) }) },
);
const batches: fc.Arbitrary<Batch[]> = fc.array(
  fc.record({ timeMs: fc.integer({ min: 1_000_000, max: 1_003_000 }), operations: fc.array(operation, { maxLength: 5 }) }),
  { maxLength: 25 },
);

function applyAll(state: StateMachine, log: readonly Batch[], firstIndex: number): unknown[] {
  return log.map((batch, at) => state.apply(firstIndex + at, encodeBatch(batch), true).map(show));
}

describe('S15: applying never fails and has the same result on every member', () => {
  test('S15: every command with any arguments gets exactly one reply', async () => {
    const anyOperation = fc.oneof(operation, commands);
    await fc.assert(
      fc.property(fc.array(anyOperation, { maxLength: 12 }), (operations) => {
        const state = StateMachine.empty(CATALOG, memoryPages());
        expect(state.apply(1, encodeBatch({ timeMs: 5, operations }))).toHaveLength(operations.length);
      }),
    );
  });

  test('S15: equal batches give equal replies, hashes and snapshots, even after a restore in between', async () => {
    await fc.assert(
      fc.property(batches, fc.nat(25), (log, cutAt) => {
        const whole = StateMachine.empty(CATALOG, memoryPages());
        const replies = applyAll(whole, log, 1);
        const first = StateMachine.empty(CATALOG, memoryPages());
        const before = applyAll(first, log.slice(0, cutAt), 1);
        const second = restore(snapshotOf(first), 777);
        expect(second).toMatchObject({
          stateHash: first.stateHash,
          dataBytes: first.dataBytes,
          keys: first.keys,
          keysWithDeadline: first.keysWithDeadline,
          timeMs: first.timeMs,
          featureLevel: first.featureLevel,
        });
        const after = applyAll(second, log.slice(cutAt), before.length + 1);
        expect([...before, ...after]).toEqual(replies);
        expect(second.stateHash).toBe(whole.stateHash);
        expect(snapshotOf(second).equals(snapshotOf(whole))).toBe(true);
        const unanswered = StateMachine.empty(CATALOG, memoryPages());
        log.forEach((batch, at) => unanswered.apply(at + 1, encodeBatch(batch)));
        expect(snapshotOf(unanswered).equals(snapshotOf(whole))).toBe(true);
      }),
      { numRuns: 150 },
    );
  });

  test('S15: a member that restored a snapshot rejects the same writes because they copy too much', async () => {
    // The fillers use up most of the entry's limit, so that the bytes copied by the last commands decide which of them are rejected.
    const fillerBytes = 128 * 1024;
    // With a small cache, each copy would also be written and read again.
    const store = new PageStore(new MemoryPageFile(), { bytesMax: 256 * 1024 * 1024 });
    const fillers = new Array<string>(GENERATED_BYTES_PER_ENTRY_MAX / fillerBytes - 1).fill('COPY filler f REPLACE');
    const lines = ['GETRANGE a 0 0', 'GETRANGE b 0 0', 'GETEX a', 'APPEND a x', 'APPEND b x', 'SETRANGE c 1500 x'];
    const more = ['COPY a b REPLACE', 'COPY b c REPLACE', 'RENAME a b', 'RENAME c a', 'PEXPIRE b 9', 'SETRANGE a 1500 x'];
    const script = fc.array(fc.constantFrom(...lines, ...more), { maxLength: 12 });
    const compare = (before: readonly string[], after: readonly string[], leftBytes: number): void => {
      const driver = new Driver(stateAt(5, new Pages(store)));
      for (const key of ['a', 'b']) driver.run('SET', key, 'v'.repeat(2000));
      driver.run('SET', 'filler', Buffer.alloc(fillerBytes));
      driver.run('SET', 'last', Buffer.alloc(fillerBytes - leftBytes));
      for (const line of before) driver.line(line);
      const twin = new Driver(restore(snapshotOf(driver.state), fillerBytes, new Pages(store)), driver.timeMs, driver.index);
      const entry = [...fillers, 'COPY last f REPLACE', ...after];
      expect(twin.exec({}, ...entry)).toEqual(driver.exec({}, ...entry));
      expect(twin.state.stateHash).toBe(driver.state.stateHash);
      for (const { state } of [driver, twin]) state.end();
    };
    compare(['COPY a b REPLACE'], ['GETRANGE a 0 0', 'APPEND b x'], 1000);
    await fc.assert(fc.property(script, script, fc.nat(9000), compare));
  });

  test("S15: clones don't affect each other, even if large values change in place", async () => {
    await fc.assert(
      fc.property(batches, batches, batches, (shared, left, right) => {
        const original = StateMachine.empty(CATALOG, memoryPages());
        applyAll(original, shared, 1);
        const clone = new StateMachine(original.fork());
        const leftReplies = applyAll(original, left, shared.length + 1);
        const rightReplies = applyAll(clone, right, shared.length + 1);
        const [alone, other] = [StateMachine.empty(CATALOG, memoryPages()), StateMachine.empty(CATALOG, memoryPages())];
        applyAll(alone, shared, 1);
        applyAll(other, shared, 1);
        expect(applyAll(alone, left, shared.length + 1)).toEqual(leftReplies);
        expect(applyAll(other, right, shared.length + 1)).toEqual(rightReplies);
        expect(snapshotOf(original).equals(snapshotOf(alone))).toBe(true);
        expect(snapshotOf(clone).equals(snapshotOf(other))).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  test('S15: a different payload, index or result changes the hash', () => {
    const hashes = [
      [1, 'SET k v'],
      [1, 'SET k w'],
      [2, 'SET k v'],
      [1, 'SET l v'],
    ].map(([index, line]) => {
      const driver = new OldDriver(StateMachine.empty(CATALOG, memoryPages()), 5, Number(index) - 1);
      driver.line(String(line));
      return driver.state.stateHash;
    });
    expect(new Set(hashes).size).toBe(hashes.length);
    // The same entry applied to different states: the hash covers its effect, not only its replies.
    const counters = ['1', '2'].map((value) => new Driver(restore(snapshotOf(stateWith(value)))));
    expect(new Set(counters.map((driver) => driver.state.stateHash)).size).toBe(2);
    for (const hash of hashes) expect(hash).toMatch(/^[0-9a-f]{16}$/);
  });

  test('an invalid batch changes nothing', () => {
    const driver = new Driver();
    driver.line('SET k v');
    const before = snapshotOf(driver.state);
    expect(() => driver.state.apply(driver.index + 1, Buffer.of(9, 9, 9))).toThrow('batch format 9');
    expect(snapshotOf(driver.state).equals(before)).toBe(true);
  });

  test("the state doesn't keep the payload in memory", () => {
    const state = StateMachine.empty(CATALOG, memoryPages());
    const payload = encodeBatch({
      timeMs: 1,
      operations: [commandOf('MSET', 'k', 'v', 'l', 'v'.repeat(3000))],
    });
    state.apply(1, payload);
    payload.fill(0);
    expect(show(state.read(commandOf('MGET', 'k', 'l'), 1))).toEqual(['v', 'v'.repeat(3000)]);
  });
});

function stateWith(value: string): StateMachine {
  const driver = new Driver();
  driver.run('SET', 'n', value);
  return driver.state;
}

test('S18: the member can look at the clock at least once in a hundred commands of a transaction', () => {
  const driver = new Driver();
  const keysSeen: number[] = [0];
  driver.state.superviseBy({ ...new Pace().supervisor, onWork: () => keysSeen.push(driver.state.keys) }, driver.dataBytesMax);
  driver.exec({}, ...Array.from({ length: 2000 }, (_, at) => `XADD s${at} * item ${at}`));
  const gaps = [...keysSeen.slice(1), 2000].map((keys, at) => keys - keysSeen[at]!);
  expect(Math.max(...gaps)).toBeLessThanOrEqual(100);
});
