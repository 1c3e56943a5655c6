/** The simulated disk counts space as a file system does. */
import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../src/base/random.ts';
import { PAGE_BYTES } from '../../../src/storage/pages/layout.ts';
import { SimulatedDisk } from '../../support/simulated-disk.ts';

const PAGE = Buffer.alloc(PAGE_BYTES, 1);

test('a hole takes no space until it is written, an overwrite needs none, and truncating frees it', async () => {
  const disk = new SimulatedDisk({ capacityBytes: 2 * PAGE_BYTES });
  const file = await disk.openPages('pages');
  for (const number of [100, 5, 100]) file.write(number, [PAGE]);
  expect([disk.lengthOf('pages'), (await disk.space()).freeBytes]).toEqual([101 * PAGE_BYTES, 0]);
  await expect(file.writeLater(6, [PAGE])).rejects.toMatchObject({ code: 'ENOSPC' });
  file.truncate(50);
  expect(disk.usedBytes).toBe(PAGE_BYTES);
  file.write(6, [PAGE]);
  expect(disk.usedBytes).toBe(2 * PAGE_BYTES);
});

test('holes survive a kill, and a write that a power failure loses leaves its hole', async () => {
  const disk = new SimulatedDisk();
  const file = await disk.openPages('pages');
  file.write(100, [PAGE]);
  await Promise.all([file.sync(), disk.syncFolder('')]);
  file.write(5, [PAGE]);
  const random = new SeededRandom(1);
  const disks = [disk.fork(), disk.afterCrash(random, 'tear'), disk.afterCrash(random, 'lose-all')];
  expect(disks.map(({ usedBytes }) => usedBytes / PAGE_BYTES)).toEqual([2, 2, 1]);
});

test('a removed file takes space until it is closed, or its process ends', async () => {
  const disk = new SimulatedDisk();
  const file = await disk.open('snapshot', { create: true });
  await file.write(0, [PAGE]);
  await disk.remove('snapshot');
  expect([disk.usedBytes, disk.fork().usedBytes]).toEqual([PAGE_BYTES, 0]);
  await file.close();
  expect(disk.usedBytes).toBe(0);
});
