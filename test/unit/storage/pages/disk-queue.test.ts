import { expect, test } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { DiskQueue } from '../../../../src/storage/pages/disk-queue.ts';
import type { Urgency } from '../../../../src/storage/pages/disk-queue.ts';

class SlowDisk {
  readonly running: { readonly urgency: Urgency; readonly end: () => void }[] = [];
  readonly #queue = new DiskQueue();

  add(urgency: Urgency, count: number): void {
    for (let call = 0; call < count; call += 1)
      void this.#queue.run(urgency, () => new Promise<void>((end) => this.running.push({ urgency, end })));
  }

  async endOldest(count: number): Promise<void> {
    for (const { end } of this.running.splice(0, count)) end();
    await nextTurn();
  }

  countOf(urgency: Urgency): number {
    return this.running.filter((call) => call.urgency === urgency).length;
  }
}

test('copies and checks keep few calls in flight, so that a command starts at once', () => {
  const disk = new SlowDisk();
  disk.add('upkeep', 100);
  disk.add('command', 1);
  expect([disk.countOf('upkeep'), disk.countOf('command')]).toEqual([4, 1]);
});

test('while commands fill the disk, a copy keeps one call in flight', async () => {
  const disk = new SlowDisk();
  disk.add('upkeep', 100);
  disk.add('command', 100);
  for (let round = 0; round < 5; round += 1) {
    await disk.endOldest(disk.running.length);
    expect(disk.countOf('upkeep')).toBe(1);
    expect(disk.countOf('command')).toBeGreaterThan(10);
  }
});

test('a command with few pages overtakes one with many', async () => {
  const disk = new SlowDisk();
  disk.add('long-command', 100);
  disk.add('command', 20);
  await disk.endOldest(6);
  expect([disk.countOf('long-command'), disk.countOf('command')]).toEqual([2, 10]);
});
