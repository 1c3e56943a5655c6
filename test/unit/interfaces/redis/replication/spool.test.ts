import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { Spool } from '../../../../../src/interfaces/redis/replication/spool.ts';
import { SimulatedDisk } from '../../../../support/simulated-disk.ts';
import { settle } from '../../../../support/virtual-time.ts';

const MIB = 1024 * 1024;

function spoolWith(roomBytes: number) {
  const [disk, space] = [new SimulatedDisk({ hop: () => Promise.resolve() }), { taken: 0, files: 0 }];
  const spool = new Spool({
    disk,
    newName: () => `spool-${(space.files += 1)}`,
    takeSpace: (bytes) => space.taken + bytes <= roomBytes && (space.taken += bytes) > 0,
    giveSpace: (bytes) => (space.taken -= bytes),
  });
  return { spool, disk, space };
}

test.each([0, 16, 64])('S17: a slow replica gets all bytes in order, with %d MiB of room on the disk', async (roomMib) => {
  const { spool, disk, space } = spoolWith(roomMib * MIB);
  const random = new SeededRandom(roomMib);
  const pieces = Array.from({ length: 60 }, (_, at) => Buffer.alloc(1 + random.below(700_000), at));
  let addedBytes = 0;
  const adding = (async () => {
    for (const piece of pieces) {
      await spool.add(piece);
      addedBytes += piece.length;
    }
    spool.end();
  })();
  await settle();
  expect(addedBytes).toBeLessThan((roomMib + 2) * MIB);
  expect(addedBytes).toBeGreaterThanOrEqual(Math.min(roomMib, 17) * MIB);
  expect(await disk.list('')).toEqual([]);
  const taken: Buffer[] = [];
  for (let bytes = await spool.take(); bytes; bytes = await spool.take()) taken.push(Buffer.from(bytes));
  await adding;
  expect(Buffer.concat(taken).equals(Buffer.concat(pieces))).toBe(true);
  expect(space.taken).toBe(0);
});

test('closing ends both tasks, and returns the space', async () => {
  const { spool, space } = spoolWith(16 * MIB);
  await spool.add(Buffer.alloc(17 * MIB));
  const adding = spool.add(Buffer.alloc(MIB));
  spool.close();
  await adding;
  expect([await spool.take(), space.taken]).toEqual([null, 0]);
});
