import { expect, test } from '@jest/globals';
import { Ballast, BALLAST_REST_MS } from '../../../../src/replication/log/ballast.ts';
import { withBallast } from '../../../../src/replication/log/ballasted-disk.ts';
import { CURRENT_FOLDER } from '../../../../src/replication/log/data-folder.ts';
import { removeTemporaries, writeDurably } from '../../../../src/replication/log/durable-file.ts';
import { diskErrorOf, isNoSpace } from '../../../../src/replication/log/errno.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const [FILE_BYTES, TOTAL_BYTES] = [1000, 100_000];

/** A volume whose free space doesn't show its quota. */
async function volume(copiesOnWrite: boolean) {
  const [time, quota] = [new VirtualTime(), { capacityBytes: TOTAL_BYTES }];
  const plain = new SimulatedDisk(quota);
  plain.space = async () => ({ freeBytes: TOTAL_BYTES - plain.usedBytes, totalBytes: TOTAL_BYTES, copiesOnWrite });
  await plain.makeFolder(CURRENT_FOLDER);
  const ballast = new Ballast(plain, time, FILE_BYTES);
  const disk = withBallast(plain, ballast);
  ballast.start(() => ({ bytes: 2 * FILE_BYTES, isShort: true }));
  const wait = async (ms: number): Promise<number> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 20) await time.advance(20);
    return (await disk.space()).freeBytes;
  };
  const write = (name: string, bytes: number) => writeDurably(disk, '', name, Buffer.alloc(bytes));
  await wait(2000);
  return { plain, quota, wait, write };
}

test('a full quota counts as a lack of space, although Node.js has no name for it', () => {
  const error = Object.assign(new Error('write'), { errno: -122, code: 'Unknown system error -122' });
  expect(diskErrorOf('write', error).code).toBe('EDQUOT');
  expect(isNoSpace(new Error('failed to write pages', { cause: error }))).toBe(true);
  expect(isNoSpace(diskErrorOf('write', Object.assign(new Error('write'), { errno: -5, code: 'EIO' })))).toBe(false);
});

test('only a file system that copies on write gets ballast, which counts as free', async () => {
  expect((await volume(false)).plain.usedBytes).toBe(0);
  const { plain, wait } = await volume(true);
  expect(plain.usedBytes).toBe(2 * FILE_BYTES);
  expect(await wait(0)).toBe(TOTAL_BYTES);
});

test('S17: a refused write fits once it has taken the place of ballast', async () => {
  const { plain, quota, wait, write } = await volume(true);
  quota.capacityBytes = plain.usedBytes;
  await expect(write('log', 600)).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(await wait(200)).toBe(2 * FILE_BYTES);
  await write('log', 600);
  expect(await wait(200)).toBe(2 * FILE_BYTES - 600);
});

test.each([true, false])('S17: the free space follows a hidden quota down and up (ballast: %s)', async (copiesOnWrite) => {
  const { plain, quota, wait, write } = await volume(copiesOnWrite);
  await write('data', 5000);
  quota.capacityBytes = plain.usedBytes;
  const heldBytes = plain.usedBytes - 5000;
  await expect(write('more', 1)).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(await wait(3 * BALLAST_REST_MS)).toBe(heldBytes);
  quota.capacityBytes = TOTAL_BYTES;
  expect(await wait(2 * BALLAST_REST_MS)).toBe(TOTAL_BYTES - 5000);
  expect(plain.usedBytes).toBe(5000 + heldBytes);
});

test('a start deletes the ballast, and it comes back', async () => {
  const { plain, wait } = await volume(true);
  await removeTemporaries(plain, CURRENT_FOLDER);
  expect(plain.usedBytes).toBe(0);
  expect(await wait(3000)).toBe(TOTAL_BYTES);
  expect(plain.usedBytes).toBe(2 * FILE_BYTES);
});
