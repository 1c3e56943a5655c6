import { afterEach, expect, test } from '@jest/globals';
import { sharesOf } from '../../../src/api/sizing.ts';
import { willAllocate } from '../../../src/base/memory/allocations.ts';
import { MemoryBudget } from '../../../src/base/memory/budget.ts';
import { MemoryGuard, processMemory } from '../../../src/system/memory-guard.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const MIB = 1024 * 1024;
const LIMIT = 512 * MIB;
const SHARES = sharesOf(LIMIT);
const GARBAGE = SHARES.garbageBytes;

let guard: MemoryGuard | undefined;
afterEach(() => guard?.stop());

function guarded() {
  const time = new VirtualTime();
  const memory = { live: 0, garbage: 0, gaps: 0, collections: -1 };
  guard = new MemoryGuard(SHARES, time, {
    residentBytes: () => 100 * MIB + memory.live + memory.garbage + memory.gaps,
    usedBytes: () => memory.live + memory.garbage,
    collect: (type) => {
      if (type === 'major') Object.assign(memory, { garbage: 0, collections: memory.collections + 1 });
    },
  });
  const budget = (guard.budget = new MemoryBudget(SHARES, time));
  const after = async (change: Partial<typeof memory>): Promise<number> => {
    Object.assign(memory, change);
    await time.advance(100);
    return memory.collections;
  };
  return { memory, budget, after };
}

test('S17: garbage may fill the memory for data, and beyond that only its own share', async () => {
  const { after } = guarded();
  expect(await after({ live: 10 * MIB, garbage: 150 * MIB })).toBe(0);
  expect(await after({ live: SHARES.dataBytesMax })).toBe(1);
  expect(await after({ garbage: GARBAGE - MIB })).toBe(1);
  expect(await after({ garbage: GARBAGE + MIB })).toBe(2);
  // Near the limit, less is enough.
  expect(await after({ garbage: GARBAGE - MIB, gaps: 180 * MIB })).toBe(3);
  guard?.stop();
  expect(await after({ garbage: 4 * GARBAGE })).toBe(3);
});

test('S17: a long allocation is preceded by a collection, without waiting for a timer', async () => {
  const { memory, after } = guarded();
  const before = await after({ live: SHARES.dataBytesMax + MIB });
  memory.garbage = GARBAGE - 3 * MIB;
  willAllocate(2 * MIB);
  expect(memory.collections).toBe(before);
  willAllocate(4 * MIB);
  expect(memory.collections).toBe(before + 1);
});

test('S17: near the limit, what ended clients have held is collected, although nothing grows', async () => {
  const { memory, budget, after } = guarded();
  budget.dataBytes = budget.cacheBytes = SHARES.dataBytesMax;
  budget.add('replies', 20 * MIB);
  await after({ live: SHARES.dataBytesMax + 32 * MIB, gaps: 150 * MIB });
  budget.add('replies', -20 * MIB);
  await after({ live: SHARES.dataBytesMax + 12 * MIB, garbage: 20 * MIB });
  expect(memory.garbage).toBe(0);
});

test('S17: a collection needs no option on the command line', async () => {
  const garbage = new WeakRef({});
  await new Promise((resolve) => setImmediate(resolve));
  processMemory().collect('major');
  expect(garbage.deref()).toBeUndefined();
});
