/** The kernel's files are written by the test, so that it covers both versions of cgroups on any machine. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { sharesOf } from '../../../src/api/sizing.ts';
import { willAllocate } from '../../../src/base/memory/allocations.ts';
import { MemoryBudget } from '../../../src/base/memory/budget.ts';
import { ChargedMemory } from '../../../src/system/charged-memory.ts';
import { processHeap } from '../../../src/system/garbage.ts';
import { MemoryMeter } from '../../../src/system/memory-meter.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const MIB = 1024 * 1024;
const LIMIT = 512 * MIB;

let cleanUp = (): void => undefined;
afterEach(() => cleanUp());

function pod(groups = '0::/', limitFile = 'memory.max', limit: number | string = LIMIT) {
  const [root, time] = [mkdtempSync(join(tmpdir(), 'quorate-meter-')), new VirtualTime()];
  const write = (path: string, text: string | number): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  };
  const mib = { live: 50, garbage: 0, spare: 0 };
  const collections: string[] = [];
  const pauses = { ms: 0, totalMs: 0 };
  const use = (change: Partial<typeof mib>): void => {
    Object.assign(mib, change);
    write('proc/self/status', `VmRSS:\t 1 kB\nRssAnon:\t  ${(mib.live + mib.garbage + mib.spare) * 1024} kB`);
  };
  use({});
  write('proc/self/cgroup', groups);
  write(`sys/fs/cgroup/${limitFile}`, limit);
  const collect = (type: string): void => {
    collections.push(type);
    if (type === 'major') use({ garbage: 0 });
  };
  const shrink = (): void => {
    collections.push('shrink');
    pauses.totalMs += pauses.ms;
    use({ garbage: 0, spare: 0 });
  };
  const heap = { usedBytes: () => (mib.live + mib.garbage) * MIB, spareBytes: () => mib.spare * MIB, collect, shrink };
  const charged = new ChargedMemory(LIMIT, root);
  const clock = Object.create(time, {
    monotonicMs: { value: () => time.monotonicMs() + pauses.totalMs },
    schedule: { value: time.schedule.bind(time) },
  }) as VirtualTime;
  const meter = new MemoryMeter(charged, heap, clock);
  const budget = new MemoryBudget(sharesOf(LIMIT), time);
  meter.reportTo(budget, sharesOf);
  cleanUp = () => {
    meter.stop();
    rmSync(root, { recursive: true, force: true });
  };
  return { time, write, use, collections, pauses, budget, charged };
}

test('S17: garbage is only collected close to the limit, and then before the cache shrinks', async () => {
  const { time, use, collections, budget } = pod();
  budget.cacheBytes = 200 * MIB;
  use({ live: 260, garbage: 120 });
  await time.advance(5000);
  expect(collections).toEqual([]);
  use({ garbage: 140 });
  await time.advance(5000);
  expect(collections).toEqual(['minor', 'major']);
  expect(budget.cacheBytesMax).toBeGreaterThan(200 * MIB);
});

test('S17: a long allocation that would not fit is preceded by a collection', () => {
  const { use, collections } = pod();
  use({ live: 260, garbage: 120 });
  willAllocate(2 * MIB);
  expect(collections).toEqual([]);
  willAllocate(20 * MIB);
  expect(collections).toContain('major');
});

test('S17: the budget learns within a turn that the process is near its limit, unless that was garbage', () => {
  const { use, budget } = pod();
  const answers = [{ live: 400 }, { garbage: 40 }, { live: 420 }, { live: 380 }].map((change) => {
    use(change);
    willAllocate(MIB);
    return budget.isNearLimit;
  });
  expect(answers).toEqual([false, false, true, false]);
});

test('S17: what clients have held is collected, although nothing grows', async () => {
  const { time, use, budget } = pod();
  use({ live: 400 });
  await time.advance(100);
  expect(budget.state).toBe('short');
  use({ live: 300, garbage: 100 });
  await time.advance(1100);
  expect(budget.state).toBe('normal');
});

test('S17: the spare pages of the heap are returned before a client is ended or a writer is slowed', async () => {
  const { time, use, budget } = pod();
  const ended: string[] = [];
  budget.holders.addClients(() => [{ bytes: 40 * MIB, socketBytes: () => 0, end: () => void ended.push('reader') }]);
  budget.add('replies', 40 * MIB);
  use({ live: 370, spare: 30 });
  await time.advance(50);
  expect(budget.overrunBytes).toBe(0);
  expect(ended).toEqual([]);
});

test.each([
  ['never while the cache can shrink', 200, 30, 0, 0],
  ['never for a few pages', 0, 5, 0, 0],
  ['at most once a second', 0, 30, 0, 3],
  ['less often if that takes long', 0, 30, 200, 2],
])('S17: above the target, the heap is shrunk %s', async (_, cacheMib, spare, pauseMs, count) => {
  const { time, use, collections, pauses, budget } = pod();
  pauses.ms = pauseMs;
  budget.cacheBytes = cacheMib * MIB;
  for (let ms = 0; ms < 3000; ms += 10) {
    use({ live: 400, spare });
    await time.advance(10);
  }
  expect(collections.filter((type) => type === 'shrink')).toHaveLength(count);
});

test('S17: socket buffers shrink the cache, and then end the client that has the most of them', async () => {
  const { time, write, use, budget } = pod();
  const ended: number[] = [];
  budget.holders.addClients(() =>
    [5, 110, 0].map((mib) => ({ bytes: 1, socketBytes: () => mib * MIB, end: () => void ended.push(mib) })),
  );
  budget.cacheBytes = 200 * MIB;
  use({ live: 300 });
  write('sys/fs/cgroup/memory.stat', `anon 1\nfile ${LIMIT}\nsock ${115 * MIB}`);
  await time.advance(50);
  expect(budget.cacheBytesMax).toBeLessThan(180 * MIB);
  expect(ended).toEqual([]);
  budget.cacheBytes = 50 * MIB;
  await time.advance(10);
  expect(ended).toEqual([110]);
});

test.each([
  'kernel 900\nkernel_stack 100\npagetables 200\nsock 50\nslab_reclaimable 400\nslab 600',
  'kernel_stack 100\npagetables 200\nsock 50\nslab_reclaimable 400\nslab 600',
])('the memory of the kernel counts unless it can be reclaimed: %#', (statistics) => {
  const { write, charged } = pod();
  write('sys/fs/cgroup/memory.stat', statistics);
  expect(charged.cgroup()).toEqual({ limitBytes: LIMIT, socketBytes: 50, kernelBytes: 550 });
});

test.each([
  ['0::/', 'memory.max'],
  ['0::/kubepods/pod1/member', 'kubepods/pod1/member/memory.max'],
  ['4:memory:/kubepods/pod1/member', 'memory/memory.limit_in_bytes'],
])('S17: the budget follows the limit of the cgroup %s', async (groups, file) => {
  const { time, write, use, budget } = pod(groups, file);
  budget.cacheBytes = 200 * MIB;
  use({ live: 300 });
  write(`sys/fs/cgroup/${file}`, 2 * LIMIT);
  await time.advance(50);
  expect(budget.poolBytes).toBe(sharesOf(2 * LIMIT).poolBytes);
  write(`sys/fs/cgroup/${file}`, 384 * MIB);
  await time.advance(50);
  expect(budget.cacheBytesMax).toBeLessThan(180 * MIB);
});

test.each(['max', 3 * LIMIT])('a cgroup with the limit %s is shared with others, and ignored', (limit) => {
  const { write, charged } = pod('0::/', 'memory.max', limit);
  write('sys/fs/cgroup/memory.stat', `sock ${LIMIT}`);
  expect(charged.cgroup()).toEqual({ limitBytes: LIMIT, socketBytes: 0, kernelBytes: 0 });
});

test('the memory of this process follows what it writes to', () => {
  const charged = new ChargedMemory(LIMIT);
  const before = charged.processBytes();
  // A plain buffer could get memory that earlier tests have used.
  const bytes = new Uint8Array(new ArrayBuffer(256 * MIB, { maxByteLength: 256 * MIB })).fill(1);
  expect(charged.processBytes() - before).toBeGreaterThan(bytes.length / 2);
});

test('S17: a collection needs no option on the command line', async () => {
  const garbage = new WeakRef({});
  await new Promise((resolve) => setImmediate(resolve));
  processHeap().collect('major');
  expect(garbage.deref()).toBeUndefined();
});

test('S17: a full collection returns the memory of many freed objects to the kernel', () => {
  const [heap, charged] = [processHeap(), new ChargedMemory(LIMIT)];
  const objects = Array.from({ length: 25_000 }, () => new Array<number>(1000).fill(1));
  expect(heap.usedBytes()).toBeGreaterThan(180 * MIB);
  const before = charged.processBytes();
  objects.length = 0;
  heap.collect('major');
  expect(before - charged.processBytes()).toBeGreaterThan(90 * MIB);
});

test('S17: shrinking returns the pages that a full collection keeps', () => {
  const [heap, charged] = [processHeap(), new ChargedMemory(LIMIT)];
  const objects = Array.from({ length: 12_500 }, () => new Array<number>(1000).fill(1));
  heap.usedBytes();
  objects.length = 0;
  // This one hasn't seen the peak, so it leaves the pages in V8's pool.
  processHeap().collect('major');
  const before = charged.processBytes();
  expect(heap.spareBytes()).toBeGreaterThan(80 * MIB);
  heap.shrink();
  expect(before - charged.processBytes()).toBeGreaterThan(40 * MIB);
  expect(heap.spareBytes()).toBeLessThan(40 * MIB);
});

test('S18: the other members learn of the pause before the heap is shrunk', () => {
  const expected: number[] = [];
  processHeap((ms) => expected.push(ms)).shrink();
  expect(expected).toHaveLength(1);
  expect(expected[0]).toBeGreaterThan(0);
});
