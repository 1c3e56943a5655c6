/** What an archiver reports as soon as times can't be restored, or soon won't be. */
import { expect, jest, test } from '@jest/globals';
import { KEY_MISSING_CODE } from '../../../../src/api/archiver-calls.ts';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import { sealedStore } from '../../../../src/backup/archive/sealed-store.ts';
import { timeText } from '../../../../src/backup/archive/timeline.ts';
import { present } from '../../../../src/base/assert.ts';
import { keysIn, ShardedArchive } from './sharded-archive.ts';

async function started(cluster: ShardedArchive, scratchBytes?: number): Promise<Archiver> {
  await cluster.add(0);
  cluster.write();
  const archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, recoveryWindowMs: 3_600_000, scratchBytes });
  await runRounds(cluster, archiver);
  return archiver;
}

async function runRounds(cluster: ShardedArchive, archiver: Archiver): Promise<void> {
  for (let round = 0; round < 3; round += 1) {
    cluster.nowMs += 10;
    await archiver.run(AbortSignal.abort());
  }
}

test('S20: an open gap is a problem at once, and a rebuild names the last time instead of going back to it', async () => {
  const cluster = new ShardedArchive();
  const archiver = await started(cluster);
  const keys = cluster.keysAt(Infinity);
  const put = cluster.store.put.bind(cluster.store);
  const withoutSnapshots = jest
    .spyOn(cluster.store, 'put')
    .mockImplementation((name, bytes) => (name.includes('/snapshots/') ? Promise.reject(new Error('slow')) : put(name, bytes)));
  cluster.write();
  cluster.shard(0).forgotten = cluster.shard(0).entries.length;
  await runRounds(cluster, archiver);
  const { problem, gapSince } = archiver.report();
  const timeMs = Date.parse(present(gapSince, 'the gap has a start'));
  expect(problem).toContain(`gap: nothing after ${timeText(timeMs)}`);
  await expect(cluster.restore({})).rejects.toThrow(new RegExp(`after ${timeText(timeMs)} .*restoreFrom.time`));
  expect(keysIn([(await cluster.restore({ target: { timeMs } })).state])).toEqual(keys);
  withoutSnapshots.mockRestore();
  await runRounds(cluster, archiver);
  expect(archiver.report()).toMatchObject({ problem: null, gapSince: undefined, recoverable: { gaps: [{ from: gapSince }] } });
});

test('S20: no time is offered once the key of the backups is gone, and all are again when it is back', async () => {
  const cluster = new ShardedArchive();
  let keys = ['first'];
  cluster.store = sealedStore(cluster.store, () => keys.map((key) => Buffer.from(key)));
  const archiver = await started(cluster);
  const earliestRecoverableTime = present(archiver.report().recoverable?.earliestRecoverableTime, 'there is a backup');
  keys = ['second'];
  await runRounds(cluster, archiver);
  expect(archiver.report()).toMatchObject({ problemCode: KEY_MISSING_CODE, recoverable: undefined });
  keys = ['second', 'first'];
  await runRounds(cluster, archiver);
  expect(archiver.report()).toMatchObject({ problem: null, recoverable: { earliestRecoverableTime } });
});

test('an archiver warns while its scratch space still has room, and names the field', async () => {
  const [tight, roomy] = [await started(new ShardedArchive(), 4096), await started(new ShardedArchive(), 2 ** 30)];
  expect(tight.report()).toMatchObject({ problem: null, warning: expect.stringContaining('spec.backup.scratch.size') });
  expect(roomy.report().warning).toBeUndefined();
});
