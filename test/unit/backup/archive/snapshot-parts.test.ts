import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Archive, partName } from '../../../../src/backup/archive/archive.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import type { ClusterId } from '../../../../src/base/ids.ts';

const NAME = { id: '1-a', clusterId: 'orders' as ClusterId, generation: FIRST_GENERATION };
/** Five parts, whose ends fall inside the pieces. */
const PIECES = Array.from({ length: 18 }, (_, at) => Buffer.alloc(1_000_003, at));

async function* file(): AsyncGenerator<Buffer, void, undefined> {
  yield* PIECES;
}

/** Each write but the failing one takes a few turns. */
function slowArchive(failingName?: string): { readonly archive: Archive; readonly objects: ReadonlyMap<string, Buffer> } {
  const objects = new Map<string, Buffer>();
  const archive = new Archive({
    location: 'memory',
    async put(name, bytes) {
      await nextTurn();
      if (name === failingName) throw new Error('the storage is down');
      await nextTurn();
      objects.set(name, Buffer.from(bytes));
    },
    get: async () => null,
    list: async () => [...objects.keys()],
    remove: async (name) => void objects.delete(name),
  });
  return { archive, objects };
}

test('the parts of a snapshot together are its file', async () => {
  const [{ archive, objects }, whole] = [slowArchive(), Buffer.concat(PIECES)];
  expect(await archive.writeSnapshot(NAME, file())).toEqual({ parts: 5, bytes: whole.length });
  expect(Buffer.concat([0, 1, 2, 3, 4].flatMap((part) => objects.get(partName(NAME, part)) ?? [])).equals(whole)).toBe(true);
});

test.each([0, 3, 4])('if part %i fails, those that were written beside it are discarded, too', async (part) => {
  const { archive, objects } = slowArchive(partName(NAME, part));
  await expect(archive.writeSnapshot(NAME, file())).rejects.toThrow('the storage is down');
  expect(objects.size).toBeGreaterThan(0);
  await archive.discardSnapshot(NAME);
  await nextTurn();
  expect([...objects.keys()]).toEqual([]);
});
