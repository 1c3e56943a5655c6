import { expect, jest, test } from '@jest/globals';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { keysIn, ShardedArchive } from './sharded-archive.ts';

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
    await archive.prune(archive.timelines[0]!.folder, cluster.nowMs);
    await verifier.ledger.prune(cluster.nowMs);
    await passTime();
    expect(archive.timelines[0]?.backups.map(({ requests }) => requests[0]?.name)).toEqual(['kept', 'newer']);
    const restored = await cluster.restore({ target: { backup: 'kept' } });
    expect([keysIn([restored.state]), restored.blobs]).toEqual([keys, blobs]);
    expect(verifier.ledger.cuts?.periods[0]?.fromMs).toBe(archive.timelines[0]?.backups[0]?.timeMs);
  },
);

test('a release that fails on a full volume does not stop the deletion of expired backups', async () => {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  for (const name of ['kept', 'expired', 'newest']) {
    cluster.write();
    await cluster.archive(name);
  }
  const { parts, archive } = cluster.shard(0).archiver;
  await archive.setKept('kept', true);
  jest.spyOn(archive, 'writeManifest').mockRejectedValue(new Error('ENOSPC'));
  cluster.nowMs += 1000;
  const archiver = new Archiver({ ...parts, recoveryWindowMs: 1 });
  archiver.report({ wanted: [], retention: [{ uid: 'kept', keep: false }] });
  // The first round finds the leader.
  for (let round = 0; round < 2; round += 1) await archiver.run(AbortSignal.abort());
  expect(archiver.report().backups?.map(({ uid }) => uid)).toEqual(['kept', 'newest']);
});
