/** S25: the steps of a move on two state machines, without members or a network. */
import { describe, expect, test } from '@jest/globals';
import { positionOfSlot, slotOf } from '../../../../../src/storage/keyspace/keys/key.ts';
import { Keyspace } from '../../../../../src/storage/keyspace/keyspace.ts';
import { changeChunks } from '../../../../../src/storage/keyspace/shard/changes.ts';
import { isNotServed } from '../../../../../src/storage/keyspace/shard/refusals.ts';
import type { ShardStep } from '../../../../../src/storage/keyspace/shard/steps.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import type { SlotClaim } from '../../../../../src/base/slots.ts';
import { commandOf } from '../../../../support/commands.ts';
import { cut, Driver, restore, snapshotOf } from '../driver.ts';
import type { Shown } from '../driver.ts';
import { CATALOG } from '../../../../../src/catalog.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';

const SLOT = slotOf(Buffer.from('moving'));
const OWN_SLOT = slotOf(Buffer.from('own'));
const slots = [{ first: SLOT, last: SLOT }];
const directory = { id: 'id', shards: [0, 1].map((number) => ({ number, members: [`member-${number}`] })) };

function step(driver: Driver, shardStep: ShardStep, payload: Buffer = Buffer.alloc(0)): Shown {
  return driver.apply({ type: 'shard', step: shardStep, payload })[0] ?? [];
}

function serves({ state, timeMs }: Driver): boolean {
  return !isNotServed(state.read(commandOf('EXISTS', 'moving'), timeMs));
}

class Move {
  readonly source = new Driver();
  target = new Driver();
  #token = '';
  #chunks = 0;
  #sent = new Keyspace(CATALOG, memoryPages());

  constructor() {
    for (const [number, driver] of [this.source, this.target].entries())
      step(driver, { type: 'directory', number, directory, claims: [] });
    step(this.source, { type: 'start', target: 1, slots });
  }

  begin(token = 'first'): Shown {
    [this.#token, this.#chunks, this.#sent] = [token, 0, new Keyspace(CATALOG, memoryPages())];
    return step(this.target, { type: 'begin', source: 0, slots, epoch: 1, token });
  }

  /** Returns the replies to the chunks. The target restarts from a snapshot after every fifth. */
  copy(): Shown[] {
    const now = this.source.state.fork();
    const replies = [...changeChunks(this.#sent, now, slots)].map((chunk) => {
      const reply = step(this.target, { type: 'chunk', token: this.#token, chunks: this.#chunks++ }, chunk);
      if (this.#chunks % 5 !== 1) return reply;
      const { state, timeMs, index, dataBytesMax } = this.target;
      this.target = Object.assign(new Driver(restore(snapshotOf(state)), timeMs, index), { dataBytesMax });
      return reply;
    });
    this.#sent = now;
    return replies;
  }

  seal(): void {
    step(this.source, { type: 'phase', epoch: 1, phase: 'sealed' });
  }

  takeOver(): Shown {
    return step(this.target, { type: 'take-over', token: this.#token, chunks: this.#chunks, timeMs: this.source.timeMs });
  }

  refuse(): Shown {
    return step(this.target, { type: 'refuse', source: 0, slots, epoch: 1 });
  }

  learn(decision: Shown): void {
    step(this.source, { type: 'learn', claims: JSON.parse(String(decision)) as readonly SlotClaim[] });
  }
}

/** Commands for all types. `#` becomes a small number, `*` a large one, and `@` the moving hash tag. */
const WRITES = [
  ...[
    'SET @string# value*',
    'DEL @string#',
    'EXPIRE @string# 100*',
    'SETRANGE @string# * x',
    'RENAME @string# @string#',
    'MOVE @string# 1',
  ],
  ...[
    'RPUSH @list# *',
    'LPOP @list#',
    'LSET @list# # changed',
    'HSET @hash# * *',
    'HDEL @hash# #',
    'SADD @set# *',
    'SREM @set# #',
  ],
  ...[
    'ZADD @scores# * *',
    'ZPOPMIN @scores#',
    'XADD @stream# 9* field *',
    'XGROUP CREATE @stream# group# 0',
    'XTRIM @stream# MAXLEN 900',
  ],
  ...['XREADGROUP GROUP group# reader# COUNT 2 STREAMS @stream# >', 'XACK @stream# group# #-1', 'XGROUP SETID @stream# group# #'],
  ...['XGROUP CREATECONSUMER @stream# group# idle#', 'XAUTOCLAIM @stream# group# reader# 0 0', 'SET {staying}# *', 'DEL @list#'],
];
const READS = [
  'GET @string#',
  'PEXPIRETIME @string#',
  'LRANGE @list# 0 -1',
  'HGETALL @hash#',
  'SMEMBERS @set#',
  'ZRANGE @scores# 0 -1 WITHSCORES',
  'XINFO STREAM @stream# FULL COUNT 0',
];

describe('a move', () => {
  test.each([1, 2])('copies all types, large and small, while they keep changing: seed %d', (seed) => {
    const [move, random] = [new Move(), new SeededRandom(seed)];
    const elements = Array.from({ length: 4000 }, (_, number) => String(number).padEnd(number % 50 === 1 ? 2000 : 1, '0'));
    move.source.run('RPUSH', '{moving}list0', ...elements);
    move.source.run('SADD', '{moving}set0', ...elements);
    move.source.run('HSET', '{moving}hash0', ...elements);
    move.source.run('ZADD', '{moving}scores0', ...elements.flatMap((member, score) => [String(score), member]));
    for (let id = 1; id < 1000; id += 1) move.source.run('XADD', '{moving}stream0', `${id}-1`, 'field', 'value');
    move.begin();
    // Rounds with a single command show that every kind of change is noticed.
    for (const count of [200, ...new Array<number>(40).fill(1), 100]) {
      for (let left = count; left > 0; left -= 1) {
        const line = WRITES[random.below(WRITES.length)] ?? '';
        move.source.timeMs += 1;
        move.source.line(
          line.replaceAll('@', '{moving}').replaceAll(/[#*]/g, (sign) => String(random.below(sign === '#' ? 3 : 3000))),
        );
      }
      for (const reply of move.copy()) expect(reply).toBe('+OK');
    }
    const reads = READS.flatMap((line) => [0, 1, 2].map((number) => line.replace('@', '{moving}').replace('#', String(number))));
    const expected = reads.map((line) => move.source.read(line));
    const bytes = move.source.state.loadOf(slots, 0)[0]?.bytes;
    move.seal();
    move.learn(move.takeOver());
    expect(reads.map((line) => move.target.read(line, move.source.timeMs))).toEqual(expected);
    expect(move.target.state.dataBytes).toBe(bytes);
    while (move.source.state.needsSweep) step(move.source, { type: 'sweep' });
    expect(move.source.state.keys).toBe(Number(String(move.source.read('DBSIZE')).slice(1)));
    expect(move.source.state.loadOf(slots, 0)[0]?.bytes).toBe(0);
  });

  test('deletes the moved keys in steps of few bytes, each of which continues after the previous one', () => {
    const move = new Move();
    const { source } = move;
    for (let at = 0; at < 1500; at += 1) source.run('SET', `{moving}${at}`, 'v'.repeat(1000));
    source.line('SET own value');
    move.begin();
    move.copy();
    move.seal();
    move.learn(move.takeOver());
    const positionAfter = (from: number) => Number(String(step(source, { type: 'sweep', from })).slice(1));
    const first = positionAfter(0);
    expect(1501 - source.state.keys).toBeGreaterThan(400);
    expect(1501 - source.state.keys).toBeLessThan(530);
    const left = source.state.keys;
    expect(step(source, { type: 'sweep', from: positionOfSlot(SLOT + 1) })).toBe('+OK');
    expect([source.state.keys, source.state.needsSweep]).toEqual([left, true]);
    const second = positionAfter(first);
    expect(second).toBeGreaterThan(first);
    expect(step(source, { type: 'sweep', from: second })).toBe('+OK');
    expect([source.state.keys, source.state.needsSweep, source.read('GET own')]).toEqual([1, false, 'value']);
  });

  test('hides the copied keys until the target takes over, and nobody serves them after the seal', () => {
    const move = new Move();
    move.source.line('SET moving value');
    move.begin();
    move.copy();
    expect([serves(move.source), serves(move.target), move.target.read('DBSIZE'), move.target.read('KEYS *')]).toEqual([
      true,
      false,
      ':0',
      [],
    ]);
    move.seal();
    expect([serves(move.source), serves(move.target)]).toEqual([false, false]);
    move.learn(move.takeOver());
    expect([serves(move.source), move.target.read('GET moving'), move.source.state.shard?.outgoing]).toEqual([
      false,
      'value',
      null,
    ]);
  });

  test('is decided by whichever the target logs first: taking over, or refusing', () => {
    for (const isRefused of [true, false]) {
      const move = new Move();
      move.begin();
      move.seal();
      if (!isRefused) move.takeOver();
      move.learn(move.refuse());
      move.begin('late');
      move.takeOver();
      expect([serves(move.source), serves(move.target)]).toEqual([isRefused, !isRefused]);
    }
  });

  test('starts over without the keys of an earlier attempt', () => {
    const move = new Move();
    move.source.line('MSET {moving}kept 1 {moving}deleted 1');
    move.begin();
    move.copy();
    move.source.line('DEL {moving}deleted');
    expect(move.begin('second')).toMatch(/still deleting/);
    step(move.target, { type: 'sweep' });
    move.begin('third');
    expect(step(move.target, { type: 'take-over', token: 'first', chunks: 1, timeMs: 0 })).toMatch(/discarded/);
    move.copy();
    move.seal();
    move.takeOver();
    expect(move.target.read('KEYS *')).toEqual(['{moving}kept']);
  });

  test('makes room for a long value in a full cache', () => {
    const move = new Move();
    move.target.apply({ type: 'eviction', text: '{"policy":"allkeys-lru","bytesMax":200000}' });
    // Only keys of its own slots can be evicted.
    const own = { source: 0, slots: [{ first: OWN_SLOT, last: OWN_SLOT }], epoch: 1, token: 'own' };
    step(move.target, { type: 'begin', ...own });
    step(move.target, { type: 'take-over', token: 'own', chunks: 0, timeMs: 0 });
    for (let at = 0; at < 300; at += 1) expect(move.target.run('SET', `{own}${at}`, 'v'.repeat(900))).toBe('+OK');
    move.source.run('SET', 'moving', 'v'.repeat(50_000));
    move.begin();
    expect(move.copy()).toEqual(['+OK']);
    expect(move.target.state.dataBytes).toBeLessThanOrEqual(200_000);
  });

  test('copies JSON, and a large hash whose fields expire on their way', () => {
    const move = new Move();
    const document = JSON.stringify(Array.from({ length: 9000 }, (_, id) => ({ id })));
    move.source.run('JSON.SET', '{moving}json', '$', document);
    for (const [prefix, ttlMs] of Object.entries({ early: '100', late: '9000' })) {
      const fields = Array.from({ length: 1500 }, (_, at) => [`${prefix}${at}`.padEnd(100, '.'), 'v']);
      move.source.run('HSETEX', 'moving', 'PX', ttlMs, 'FIELDS', '1500', ...fields.flat());
    }
    move.target.timeMs += 100;
    move.begin();
    expect(new Set(move.copy())).toEqual(new Set(['+OK']));
    move.seal();
    move.takeOver();
    expect([move.target.read('HLEN moving'), move.target.read('JSON.GET {moving}json')]).toEqual([':1500', document]);
    move.target.timeMs += 9000;
    move.target.tick();
    expect(move.target.state.keys).toBe(1);
  });

  test.each(['FLUSHALL', 'full memory'])('cannot complete after %s on the target', (cause) => {
    const move = new Move();
    move.source.line('SET moving value');
    move.begin();
    if (cause === 'full memory') move.target.dataBytesMax = 1;
    move.copy();
    if (cause === 'FLUSHALL') move.target.line('FLUSHALL');
    move.seal();
    expect([move.takeOver(), serves(move.target)]).toEqual([expect.stringMatching(/discarded/), false]);
  });

  test('does not let time run backwards for the keys', () => {
    const move = new Move();
    move.source.timeMs += 60_000;
    move.source.line('SET moving value PX 1000');
    move.begin();
    move.copy();
    move.seal();
    move.takeOver();
    expect(move.target.line('PTTL moving')).toBe(':1000');
  });

  test('is not completed by a directory that names the target as the owner', () => {
    const move = new Move();
    step(move.target, { type: 'directory', number: 1, directory, claims: [{ first: SLOT, last: SLOT, shard: 1, epoch: 5 }] });
    expect(serves(move.target)).toBe(false);
  });
});

test('a script cannot return the reply that makes members send it again', () => {
  const { source } = new Move();
  for (const value of ['{}', "{err='MOVED'}", '{push={}}', '{map={}}', '{set={}}'])
    expect(isNotServed(source.state.read(commandOf(...cut(`EVAL_RO "return ${value}" 0`)), 0))).toBe(false);
});

test('scripts in one entry do not share the limit for elements', () => {
  const driver = new Driver();
  driver.run('RPUSH', 'list', ...new Array<string>(10_000).fill('element'));
  const script = commandOf('EVAL', "return redis.call('LREM', KEYS[1], 0, 'absent')", '1', 'list');
  expect(new Set(driver.apply(...new Array<typeof script>(110).fill(script)))).toEqual(new Set([':0']));
});
