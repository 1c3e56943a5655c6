import { describe, expect, test } from '@jest/globals';
import { MemoryBudget } from '../../../../src/base/memory/budget.ts';
import { Claim, CLAIM_WAIT_MS_MAX } from '../../../../src/base/memory/claims.ts';
import { writePaceOf } from '../../../../src/member/memory/memory-keeper.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';
import { heapBoundBytesOf, sharesOf } from '../../../../src/api/sizing.ts';

const MIB = 1024 * 1024;

function fullMember() {
  const time = new VirtualTime();
  const budget = new MemoryBudget({ cacheShareBytes: 200 * MIB, poolBytes: 120 * MIB }, time);
  budget.cacheableBytes = 200 * MIB;
  const decided: string[] = [];
  const ask = (name: string, mib: number) => {
    const claim: Claim = new Claim(3, () => decided.push(`${name} ${budget.claims.grow(claim, mib * MIB)}`));
    return { claim, verdict: budget.claims.grow(claim, mib * MIB) };
  };
  return { time, budget, decided, ask };
}

describe('S17: the pool', () => {
  test('borrows what the data does not use', () => {
    const { budget } = fullMember();
    expect(budget.freeBytes).toBe(120 * MIB);
    budget.cacheableBytes = 0;
    expect(budget.freeBytes).toBe(320 * MIB);
  });

  test('gives a command what every member can spare, and never less than a third', () => {
    const { budget } = fullMember();
    budget.othersSpareBytes = 70 * MIB;
    expect(budget.commandBytes).toBe(70 * MIB);
    budget.add('replies', 119 * MIB);
    expect(budget.commandBytes).toBe(40 * MIB);
  });
});

describe('S17: long requests', () => {
  test('wait in order, and proceed when memory is released', async () => {
    const { time, budget, decided, ask } = fullMember();
    const [first, second, third] = [ask('first', 30), ask('second', 30), ask('third', 1)];
    expect([first.verdict, second.verdict, third.verdict]).toEqual([true, 'wait', 'wait']);
    const short = ask('short', 0.25);
    expect(short.verdict).toBe(true);
    budget.claims.release(short.claim);
    budget.claims.release(first.claim);
    await time.advance(10);
    expect(decided).toEqual(['second true', 'third true']);
    for (const { claim } of [second, third]) budget.claims.release(claim);
    expect(budget.report()).toMatchObject({ requests: 0, reserved: 0, free: 120 * MIB });
  });

  test('fail at once if they can never fit here or on another member, and after a while if nothing is released', async () => {
    const { time, budget, decided, ask } = fullMember();
    expect(ask('huge', 41).verdict).toBe(false);
    budget.othersSpareBytes = 60 * MIB;
    expect(ask('large', 21).verdict).toBe(false);
    expect([ask('stuck', 20).verdict, ask('late', 20).verdict]).toEqual([true, 'wait']);
    await time.advance(CLAIM_WAIT_MS_MAX + 10);
    expect([decided, budget.claims.refused, budget.claims.waiting]).toEqual([['late false'], 3, 0]);
  });

  test('do not wait for one that arrives slowly, if there is room for both', () => {
    const { ask } = fullMember();
    expect([ask('slow', 25).verdict, ask('next', 5).verdict]).toEqual([true, true]);
  });

  test('that never fit all fail after a while, although short ones keep passing them', async () => {
    const { time, budget, decided, ask } = fullMember();
    budget.add('reserved', 110 * MIB);
    for (const name of ['first', 'second', 'third']) ask(name, 20);
    for (let ms = 0; ms <= CLAIM_WAIT_MS_MAX; ms += 500) {
      const short = ask('short', 0.25);
      expect(short.verdict).toBe(true);
      budget.claims.release(short.claim);
      await time.advance(500);
    }
    expect(decided).toEqual(['first false', 'second false', 'third false']);
  });

  test('wait while earlier ones pile up', () => {
    const { budget, ask } = fullMember();
    budget.addRequest(40 * MIB);
    expect([ask('first', 0.25).verdict, ask('second', 0.25).verdict]).toEqual(['wait', 'wait']);
  });

  test('begin one at a time while others are running, so that short writes do not wait behind them all', async () => {
    const { time, budget, decided, ask } = fullMember();
    budget.addRequest(5 * MIB);
    expect(['first', 'second', 'third'].map((name) => ask(name, 1).verdict)).toEqual([true, 'wait', 'wait']);
    await time.advance(600);
    expect(decided).toEqual(['second true']);
    budget.addRequest(-5 * MIB);
    await time.advance(10);
    expect(decided).toEqual(['second true', 'third true']);
  });

  test('of a usual size proceed whatever holds the memory', () => {
    const { budget, ask } = fullMember();
    budget.add('log', 500 * MIB);
    expect(ask('usual', 1).verdict).toBe(true);
  });

  test('keep to the pace of slowed writes, however long that takes', async () => {
    const { time, budget, decided, ask } = fullMember();
    budget.claims.bytesPerSecondMax = MIB;
    budget.claims.release(ask('first', 20).claim);
    expect(ask('second', 1).verdict).toBe('wait');
    await time.advance(19_000);
    expect(decided).toEqual([]);
    await time.advance(1100);
    expect(decided).toEqual(['second true']);
  });
});

describe('S17: the three states', () => {
  function withClients(...mibs: number[]) {
    const { budget } = fullMember();
    const clients = new Set(mibs.map((mib) => ({ bytes: mib * MIB, end: (): void => undefined })));
    for (const client of clients) {
      budget.add('requests', client.bytes);
      client.end = () => {
        clients.delete(client);
        budget.add('requests', -client.bytes);
      };
    }
    budget.holders.addClients(() => clients);
    const left = (): number[] => {
      budget.relieve();
      return [...clients].map(({ bytes }) => bytes / MIB);
    };
    return { budget, left };
  }

  test.each([
    ['normal', [10, 50, 25], [10, 50, 25]],
    ['short', [30, 50, 25], [30, 50, 25]],
    ['critical', [30, 45, 50, 20, 30], [30, 20, 30]],
  ])('memory is %s with clients of %j MiB, and %j stay', (state, before, after) => {
    const { budget, left } = withClients(...before);
    expect(budget.state).toBe(state);
    expect(left()).toEqual(after);
    expect(budget.state).not.toBe('critical');
  });

  test('no client is ended for the log, for running requests, or for replies that wait for a commit', () => {
    const { budget, left } = withClients(5, 8);
    budget.add('log', 180 * MIB);
    budget.addRequest(190 * MIB);
    expect(budget.state).toBe('short');
    budget.add('replies', 130 * MIB);
    expect(left()).toEqual([5, 8]);
  });

  test('if the process needs more than was planned, the cache shrinks before anybody is ended or slowed', () => {
    const { budget, left } = withClients(10, 40, 25);
    budget.cacheBytes = 200 * MIB;
    budget.measured = { headroomBytes: -20 * MIB, socketBytes: 0 };
    expect(budget.cacheBytesMax).toBe(180 * MIB);
    expect(left()).toEqual([10, 40, 25]);
    expect(writePaceOf(budget, 0)).toBe(Infinity);
    budget.cacheBytes = 50 * MIB;
    expect(budget.cacheBytesMax).toBe(50 * MIB);
    expect(writePaceOf(budget, 0)).toBe(7.5 * MIB);
    expect(left()).toEqual([10, 25]);
    // The same measurement ends nobody else.
    expect(left()).toEqual([10, 25]);
  });

  test('a crowd of small clients is ended too, even if the cache fails to shrink', () => {
    const { budget, left } = withClients(...Array.from({ length: 2048 }, () => 1 / 32));
    budget.cacheBytes = 200 * MIB;
    budget.measured = { headroomBytes: -100 * MIB, socketBytes: 0 };
    expect(left().length / 32).toBe(22.5);
  });

  test('writes are slowed while the log is too long for a start, and more when that has not helped', () => {
    const { budget } = withClients();
    expect(writePaceOf(budget, MIB)).toBe(7.5 * MIB);
    expect(writePaceOf(budget, 21 * MIB)).toBeLessThan(MIB);
  });
});

test('S17: memory that is added to a running member goes to the cache, because its heap cannot grow', () => {
  const heapLimitBytes = 382 * MIB;
  const budget = new MemoryBudget(sharesOf(512 * MIB), new VirtualTime());
  const { capacityBytes } = budget;
  budget.heapBoundBytes = heapBoundBytesOf(heapLimitBytes);
  expect(budget.capacityBytes).toBe(capacityBytes);
  budget.shares = sharesOf(8192 * MIB);
  expect(Math.max(budget.commandBytes, budget.capacityBytes)).toBeLessThan(heapLimitBytes);
  expect(budget.cacheBytesMax).toBeGreaterThan(6144 * MIB);
});
