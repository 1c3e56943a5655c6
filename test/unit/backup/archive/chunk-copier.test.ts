import { expect, test } from '@jest/globals';
import { ChunkCopier, ChunkLostError } from '../../../../src/backup/archive/chunk-copier.ts';
import type { CopierParts } from '../../../../src/backup/archive/chunk-copier.ts';
import { ArchiveDamagedError } from '../../../../src/backup/archive/store.ts';
import { systemClock } from '../../../../src/system/clock.ts';

type Copy = Parameters<ChunkCopier['copy']>;

const lacks = { chunk: () => Promise.resolve(null) };
const isDown = { chunk: () => Promise.reject(new Error('connection refused')) };

const emptyArchive = { read: () => Promise.reject(new ArchiveDamagedError('a chunk', 'it is missing')) };

function copyFrom(members: readonly object[], chunks: object = emptyArchive): Promise<void> {
  const copier = new ChunkCopier(
    { clock: systemClock, archive: { chunks } } as unknown as CopierParts,
    { members } as unknown as ConstructorParameters<typeof ChunkCopier>[1],
  );
  const cluster = { clusterId: 'c', generation: { number: 1, id: '0'.repeat(16) } };
  return copier.copy(cluster as Copy[0], { blob: 'a'.repeat(32), index: 0 } as unknown as Copy[1], 'key');
}

test('a chunk is lost only if every member reports that it lacks it', async () => {
  await expect(copyFrom([lacks, lacks, lacks])).rejects.toThrow(ChunkLostError);
  await expect(copyFrom([lacks, isDown, lacks])).rejects.toThrow(/^failed to read the chunk .*connection refused$/);
});

test('a chunk that only the archive has is encrypted again with the new key', async () => {
  const written: unknown[] = [];
  await copyFrom([lacks], { read: () => Promise.resolve('content'), write: (...call: unknown[]) => written.push(call.slice(2)) });
  expect(written).toEqual([['key', 'content']]);
});
