/** The archiver finds damage to a kept backup long before someone needs it. */
import { expect, jest, test } from '@jest/globals';
import type { ArchiverReport } from '../../../../src/api/archiver-calls.ts';
import { Archiver, PRUNE_INTERVAL_MS } from '../../../../src/backup/archive/archiver.ts';
import { SCRUB_PERIOD_MS } from '../../../../src/backup/archive/chunk-scrubber.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { CLUSTER_ID, ShardedArchive } from './sharded-archive.ts';

const DAY_MS = 24 * 3_600_000;

/** Runs new archivers after this time, and returns what that of shard 0 reports about the backup. */
async function reportAfter(cluster: ShardedArchive, passedMs: number, keep = true) {
  cluster.nowMs += passedMs;
  let report: ArchiverReport | undefined;
  for (const shard of cluster.shards.toReversed()) {
    const archiver = new Archiver({ ...shard.startArchiver().parts, recoveryWindowMs: 3_600_000 });
    archiver.report({ wanted: [], retention: [{ uid: 'yearly', keep }] });
    for (let round = 0; round < 4; round += 1) {
      cluster.nowMs += PRUNE_INTERVAL_MS;
      await archiver.run(AbortSignal.abort());
      // The content of objects is read in the background.
      for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate);
    }
    report = archiver.report();
  }
  return report?.backups?.find(({ uid }) => uid === 'yearly');
}

/** The backup has left the window, and its objects were deleted. Returns the files that it had from the start. */
async function withKeptBackup(shards: number): Promise<{ readonly cluster: ShardedArchive; readonly files: readonly string[] }> {
  const cluster = new ShardedArchive();
  for (let number = 0; number < shards; number += 1) await cluster.add(number);
  if (shards > 1) Array.from(cluster.move(0, 1, [{ first: 0, last: 8000 }]));
  cluster.write();
  cluster.upload(shards - 1);
  for (let round = 0; round < 4; round += 1) {
    await cluster.archive('yearly');
    cluster.write();
    cluster.nowMs += 2 * CONTENT_MARGIN_MS;
  }
  await reportAfter(cluster, 0);
  const first = [...cluster.files.keys()];
  cluster.deleteObjects();
  for (let day = 0; day < 3; day += 1) await reportAfter(cluster, 1.1 * DAY_MS);
  return { cluster, files: first.filter((name) => cluster.files.has(name)) };
}

function flipByte(cluster: ShardedArchive, name: string): void {
  const bytes = Buffer.from(cluster.files.get(name)!);
  bytes[bytes.length >> 1]! ^= 1;
  cluster.files.set(name, bytes);
}

const remove = (cluster: ShardedArchive, name: string): void => void cluster.files.delete(name);
const truncate = (cluster: ShardedArchive, name: string): void => void cluster.files.set(name, Buffer.alloc(1));

test.each([
  ['a changed snapshot', 1, /\/snapshots\//, flipByte],
  ['changed content of a deleted object', 1, /\/chunks\//, flipByte],
  ['missing content of a deleted object', 1, /\/chunks\//, remove],
  ['a changed snapshot of another shard', 2, /shard-1.*\/snapshots\//, flipByte],
  ['a truncated log of another shard', 2, /shard-1.*\/log\//, truncate],
  ['missing content in another shard', 2, /shard-1.*\/chunks\//, remove],
])('a kept backup with %s is reported within a week, until it is repaired', async (_, shards, pattern, damage) => {
  const { cluster, files } = await withKeptBackup(shards);
  const name = files.find((each) => pattern.test(each))!;
  const bytes = cluster.files.get(name)!;
  expect(await reportAfter(cluster, SCRUB_PERIOD_MS)).toMatchObject({ kept: true, damage: undefined });
  damage(cluster, name);
  await expect(cluster.restore({ target: { backup: 'yearly' } })).rejects.toThrow('damaged');
  expect(await reportAfter(cluster, SCRUB_PERIOD_MS)).toMatchObject({ kept: true, damage: expect.stringContaining('damaged') });
  // A new process doesn't read the backup again so soon, but knows the result.
  cluster.files.set(name, bytes);
  expect((await reportAfter(cluster, 0))?.damage).toContain('damaged');
  expect(await reportAfter(cluster, DAY_MS)).toMatchObject({ kept: true, damage: undefined });
  await cluster.restore({ target: { backup: 'yearly' } });
});

test('a storage that fails is no damage, and the backup is checked once it works', async () => {
  const { cluster, files } = await withKeptBackup(1);
  const name = files.find((each) => each.includes('/chunks/'))!;
  flipByte(cluster, name);
  const get = cluster.files.get.bind(cluster.files);
  const failing = jest.spyOn(cluster.files, 'get').mockImplementation((each) => {
    if (each === name) throw new Error('ETIMEDOUT');
    return get(each);
  });
  expect(await reportAfter(cluster, SCRUB_PERIOD_MS)).toMatchObject({ kept: true, damage: undefined });
  failing.mockRestore();
  expect((await reportAfter(cluster, DAY_MS))?.damage).toContain(name);
});

test('the result of a check expires with its backup', async () => {
  const { cluster } = await withKeptBackup(1);
  const id = (await reportAfter(cluster, SCRUB_PERIOD_MS))?.id ?? '';
  const filesOfBackup = (): readonly string[] => [...cluster.files.keys()].filter((name) => name.includes(id));
  expect(filesOfBackup()).toContainEqual(expect.stringMatching(`^${CLUSTER_ID}/.*/checked/`));
  await reportAfter(cluster, 0, false);
  expect(filesOfBackup()).toEqual([]);
});
