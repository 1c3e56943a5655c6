import { describe, expect, test } from '@jest/globals';
import { MemoryBudget } from '../../../../src/base/memory/budget.ts';
import { Claim, CLAIM_WAIT_MS_MAX } from '../../../../src/base/memory/claims.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const MIB = 1024 * 1024;

function fullMember() {
  const time = new VirtualTime();
  const budget = new MemoryBudget({ dataBytesMax: 200 * MIB, poolBytes: 120 * MIB }, time);
  budget.dataBytes = 200 * MIB;
  const decided: string[] = [];
  const ask = (name: string, mib: number) => {
    const claim: Claim = new Claim(3, () => decided.push(`${name} ${budget.claims.grow(claim, mib * MIB)}`));
    return { claim, verdict: budget.claims.grow(claim, mib * MIB) };
  };
  return { time, budget, decided, ask };
}

describe('S17: the pool', () => {
  test('borrows what the data does not use, but only memory that the process has not touched', () => {
    const { budget } = fullMember();
    expect(budget.freeBytes).toBe(120 * MIB);
    budget.dataBytes = 0;
    expect(budget.freeBytes).toBe(320 * MIB);
    budget.untouchedBytes = 150 * MIB;
    expect(budget.freeBytes).toBe(150 * MIB);
    budget.untouchedBytes = 0;
    expect(budget.freeBytes).toBe(120 * MIB);
  });

  test('shrinks when the process is near its limit: to half, and at the very end to an eighth', () => {
    const { budget } = fullMember();
    budget.untouchedBytes = -10 * MIB;
    expect(budget.freeBytes).toBe(100 * MIB);
    budget.untouchedBytes = -50 * MIB;
    expect(budget.freeBytes).toBe(60 * MIB);
    budget.untouchedBytes = -100 * MIB;
    expect(budget.freeBytes).toBe(15 * MIB);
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

  test('of a usual size proceed whatever holds the memory', () => {
    const { budget, ask } = fullMember();
    budget.add('log', 500 * MIB);
    expect(ask('usual', 1).verdict).toBe(true);
  });

  test('keep to the pace of slowed writes, however long that takes', async () => {
    const { time, budget, decided, ask } = fullMember();
    budget.writeBytesPerSecondMax = MIB;
    budget.claims.release(ask('first', 20).claim);
    expect(ask('second', 1).verdict).toBe('wait');
    await time.advance(19_000);
    expect(decided).toEqual([]);
    await time.advance(1100);
    expect(decided).toEqual(['second true']);
  });
});

describe('S17: an overdrawn budget', () => {
  function withClients(...mibs: number[]) {
    const { time, budget } = fullMember();
    const clients = new Set(mibs.map((mib) => ({ bytes: mib * MIB, end: (): void => undefined })));
    for (const client of clients) {
      budget.add('replies', client.bytes);
      client.end = () => {
        clients.delete(client);
        budget.add('replies', -client.bytes);
      };
    }
    budget.holders.addClients(() => clients);
    const leftAfter = async (ms: number): Promise<number[]> => {
      await time.advance(ms);
      budget.holders.relieve();
      return [...clients].map(({ bytes }) => bytes / MIB);
    };
    return { budget, leftAfter };
  }

  test('ends the largest clients, after a second if the excess is small', async () => {
    const { leftAfter } = withClients(10, 50, 25);
    expect(await leftAfter(0)).toEqual([10, 50, 25]);
    expect(await leftAfter(1000)).toEqual([10, 25]);
    expect(await withClients(30, 35, 40, 20).leftAfter(0)).toEqual([30, 20]);
  });

  test('ends no client for the log or for running requests', async () => {
    const { budget, leftAfter } = withClients(10, 15);
    budget.add('log', 180 * MIB);
    budget.addRequest(90 * MIB);
    await leftAfter(0);
    expect(await leftAfter(2000)).toEqual([10, 15]);
  });

  test('ends a crowd of small clients as the pool shrinks, however large the log is', async () => {
    const { budget, leftAfter } = withClients(...Array.from({ length: 2048 }, () => 1 / 32));
    budget.add('log', 100 * MIB);
    budget.untouchedBytes = -budget.poolBytes / 2;
    expect((await leftAfter(0)).length / 32).toBe(40);
    budget.untouchedBytes = -budget.poolBytes;
    expect((await leftAfter(0)).length / 32).toBe(10);
  });

  test('does not look at all clients again for each piece of input if it could end none', async () => {
    const { budget, leftAfter } = withClients(...Array.from({ length: 2048 }, () => 1 / 32));
    budget.add('log', 50 * MIB);
    expect(budget.holders.isUrgent).toBe(true);
    expect(await leftAfter(0)).toHaveLength(2048);
    expect(budget.holders.isUrgent).toBe(false);
    budget.add('requests', budget.marginBytes + 1);
    expect(budget.holders.isUrgent).toBe(true);
  });

  test('slows writes while the log is too long for a start, and more when that has not helped', () => {
    const { budget } = withClients();
    expect(budget.holders.writeBytesPerSecondMax(MIB)).toBe(7.5 * MIB);
    expect(budget.holders.writeBytesPerSecondMax(budget.marginBytes + 1)).toBeLessThan(MIB);
  });

  test('slows writes only if the process is near its limit', () => {
    const { budget } = withClients();
    budget.set('log', 90 * MIB);
    expect(budget.holders.writeBytesPerSecondMax()).toBe(Infinity);
    budget.isNearLimit = true;
    expect(budget.holders.writeBytesPerSecondMax()).toBe(7.5 * MIB);
    budget.set('log', 10 * MIB);
    expect(budget.holders.writeBytesPerSecondMax()).toBe(Infinity);
  });
});
