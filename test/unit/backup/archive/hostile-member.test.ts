/** A member chooses the index, the time and the name of each new backup. That must not cost earlier backups (docs/security.md). */
import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { Archive } from '../../../../src/backup/archive/archive.ts';
import { chooseBackup } from '../../../../src/backup/archive/choose-backup.ts';
import { folderOf } from '../../../../src/backup/archive/timeline.ts';
import type { Manifest } from '../../../../src/backup/archive/timeline.ts';
import { sealBlocks } from '../../../../src/interfaces/s3/chunks/blocks.ts';
import { joinBlocks } from '../../../../src/interfaces/s3/chunks/whole-chunk.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import type { ClusterId } from '../../../../src/base/ids.ts';
import { ByteSource } from '../../../../src/system/byte-source.ts';
import { storeOfMap } from '../../../support/buckets/archive-place.ts';

const cluster = { clusterId: 'orders' as ClusterId, generation: FIRST_GENERATION };

/** Has honest backups from the times 10, 20 and 30, and a forged one from the time 40. */
async function archiveWith(forged: Partial<Manifest>): Promise<Archive> {
  const archive = new Archive(storeOfMap(new Map()));
  const empty = { ...cluster, requests: [], stateHash: '', keys: 0, parts: 0, bytes: 0 };
  for (const at of [10, 20, 30, 40])
    await archive.writeManifest({ ...empty, id: `${at}-a`, index: at, timeMs: at, verifiedAtMs: at, ...(at === 40 && forged) });
  return archive;
}

test('a backdated backup does not make the backups in the recovery window expire', async () => {
  const archive = await archiveWith({ timeMs: 1 });
  await archive.prune(archive.timeline(folderOf(cluster)), 25);
  expect(archive.timeline(folderOf(cluster)).backups.map(({ id }) => id)).toEqual(['20-a', '30-a', '40-a']);
});

test('a forged oldest backup that needs no chunks does not delete the chunks of other backups', async () => {
  const archive = await archiveWith({ index: 1 });
  const chunk = { blob: 'a'.repeat(32), index: 0, size: 1 };
  const bytes = await joinBlocks(sealBlocks(chunk, new ByteSource(Readable.from([Buffer.of(1)]))));
  await archive.chunks.write(folderOf(cluster), chunk, 'plain', bytes);
  await archive.writeUnused({ ...cluster, id: '40-a' }, [...archive.chunks.names()]);
  await archive.prune(archive.timeline(folderOf(cluster)), 0);
  expect(archive.chunks.has(folderOf(cluster), chunk)).toBe(true);
});

test('the ID of a blob cannot make the archiver overwrite a snapshot', async () => {
  const { chunks } = await archiveWith({});
  const chunk = { blob: '../../snapshots/20-a', index: 0, size: 1 };
  await expect(chunks.write(folderOf(cluster), chunk, 'plain', Buffer.alloc(5))).rejects.toThrow('invalid ID');
});

test.each([1, 2])(
  'a backup of generation %d that is named like the ID of another is not restored in its place',
  async (number) => {
    const archive = await archiveWith({
      requests: [{ uid: 'forged', name: '20-a' }],
      generation: { ...FIRST_GENERATION, number },
    });
    expect(chooseBackup(archive, { backup: '20-a' }).id).toBe('20-a');
  },
);
