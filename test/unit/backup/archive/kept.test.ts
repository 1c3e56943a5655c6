import { expect, jest, test } from '@jest/globals';
import { Archiver, PRUNE_INTERVAL_MS } from '../../../../src/backup/archive/archiver.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { folderOf } from '../../../../src/backup/archive/timeline.ts';
import type { ClusterId } from '../../../../src/base/ids.ts';
import { CLUSTER_ID, keysIn, ShardedArchive } from './sharded-archive.ts';

test.each(['before it had shards', 'after its shards were removed'])(
  'a kept backup from %s can be restored once it has left the window of several shards',
  async (when) => {
    const cluster = new ShardedArchive();
    const slots = [{ first: 0, last: 8000 }];
    const passTime = async (...backups: readonly string[]): Promise<void> => {
      cluster.write();
      for (let round = 0; round < 3; round += 1) {
        cluster.nowMs += 2 * CONTENT_MARGIN_MS;
        await cluster.archive(...backups);
      }
    };
    await cluster.add(0);
    if (when.startsWith('after')) {
      await cluster.add(1);
      Array.from(cluster.move(0, 1, slots));
      Array.from(cluster.move(1, 0, slots));
      await cluster.remove(1);
    }
    cluster.upload(0);
    await passTime('kept');
    const [keys, blobs] = [cluster.keysAt(cluster.nowMs), cluster.objectsAt(cluster.nowMs)];
    const { archive, verifier } = cluster.shard(0).archiver;
    await archive.setKept('kept', true);
    await passTime();
    await cluster.add(2);
    Array.from(cluster.move(0, 2, slots));
    await passTime('newer');
    await archive.prune(archive.timelines[0]!, cluster.nowMs);
    await verifier.ledger.prune(cluster.nowMs);
    await passTime();
    expect(archive.timelines[0]?.backups.map(({ requests }) => requests[0]?.name)).toEqual(['kept', 'newer']);
    const restored = await cluster.restore({ target: { backup: 'kept' } });
    expect([keysIn([restored.state]), restored.blobs]).toEqual([keys, blobs]);
    expect(verifier.ledger.cuts?.periods[0]?.fromMs).toBe(archive.timelines[0]?.backups[0]?.timeMs);
  },
);

test.each([false, true])('if keep: %s cannot be written to a full volume, only other backups are deleted', async (keep) => {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  for (const name of ['kept', 'expired', 'newest']) {
    cluster.write();
    await cluster.archive(name);
  }
  const { parts, archive } = cluster.shard(0).archiver;
  await archive.setKept('kept', !keep);
  const full = jest.spyOn(archive, 'writeManifest').mockRejectedValue(new Error('ENOSPC'));
  cluster.nowMs += 1000;
  const archiver = new Archiver({ ...parts, recoveryWindowMs: 1 });
  archiver.report({ wanted: [], retention: [{ uid: 'kept', keep }] });
  // The first round finds the leader.
  for (let round = 0; round < 2; round += 1) await archiver.run(AbortSignal.abort());
  expect(archiver.report().backups?.map(({ uid }) => uid)).toEqual(['kept', 'newest']);
  full.mockRestore();
  await archiver.run(AbortSignal.abort());
  // Only a release waits for the operator to ask again.
  expect(archiver.report().backups?.[0]?.kept).toBe(true);
});

test('a name that two Backups have had restores nothing, and the error lists IDs that do', async () => {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  const { shipper, verifier, archive } = cluster.shard(0).archiver;
  for (const uid of ['first', 'created again']) {
    cluster.write();
    cluster.nowMs += 10;
    await verifier.run(folderOf(await shipper.ship(true)), [{ uid, name: 'before-migration' }]);
  }
  const [, older, newer] = archive.timelines[0]!.backups;
  await expect(cluster.restore({ target: { backup: 'before-migration' } })).rejects.toThrow(
    new RegExp(`${older!.id}.*${newer!.id}`),
  );
  const { state } = await cluster.restore({ target: { backup: older!.id } });
  expect(keysIn([state])).toEqual(cluster.keysAt(older!.timeMs));
});

test('the folder of a replaced cluster expires with its last time, except for kept backups', async () => {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  cluster.write();
  await cluster.archive('kept');
  const keys = cluster.keysAt(Infinity);
  await cluster.add(1);
  Array.from(cluster.move(0, 1, [{ first: 0, last: 8000 }]));
  for (let round = 0; round < 3; round += 1) await cluster.archive('expires');
  const filesOf = (id: string): readonly string[] => [...cluster.files.keys()].filter((name) => name.startsWith(`${id}/`));
  for (const id of ['stranger', 'successor']) {
    [cluster.id, cluster.shards] = [id, []];
    await cluster.add(0);
  }
  const [before, strangers] = [filesOf(CLUSTER_ID), filesOf('stranger')];
  const archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, recoveryWindowMs: 3.5 * PRUNE_INTERVAL_MS });
  const runRounds = async (retention: readonly { uid: string; keep: boolean }[]): Promise<void> => {
    archiver.report({ wanted: [], retention, replacedClusters: [cluster.shard(0).clusterId, CLUSTER_ID as ClusterId] });
    for (let round = 0; round < 3; round += 1) {
      cluster.nowMs += PRUNE_INTERVAL_MS;
      await archiver.run(AbortSignal.abort());
    }
  };
  await runRounds([]);
  expect(filesOf(CLUSTER_ID)).toEqual(before);
  expect(archiver.report().backups?.map(({ uid }) => uid)).toEqual(['kept', 'expires']);
  await runRounds([{ uid: 'kept', keep: true }]);
  expect(archiver.report()).toMatchObject({ backups: [{ uid: 'kept', kept: true }], replacedClusters: [CLUSTER_ID] });
  expect(filesOf(CLUSTER_ID).map((name) => name.split('/')[2])).toEqual(['snapshots', 'backups']);
  expect(keysIn([(await cluster.restore({ target: { backup: 'kept' } })).state])).toEqual(keys);
  await runRounds([{ uid: 'kept', keep: false }]);
  expect([filesOf(CLUSTER_ID), filesOf('stranger')]).toEqual([[], strangers]);
});
