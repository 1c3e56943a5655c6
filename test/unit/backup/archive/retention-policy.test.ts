/** A bucket that refuses to overwrite or remove a file for an hour. */
import { expect, test } from '@jest/globals';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { sealedStore } from '../../../../src/backup/archive/sealed-store.ts';
import { StorageRefusedError } from '../../../../src/backup/archive/store.ts';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { keysIn, ShardedArchive } from './sharded-archive.ts';

const HOUR_MS = 3_600_000;
const SLOTS = [{ first: 0, last: 8000 }];

function withPolicy(featureLevel = FEATURE_LEVEL_MAX): ShardedArchive {
  const cluster = new ShardedArchive(featureLevel);
  const [{ store }, writtenAtMs] = [cluster, new Map<string, number>()];
  const check = async (name: string): Promise<void> => {
    if (cluster.nowMs < (writtenAtMs.get(name) ?? 0) + HOUR_MS) throw new StorageRefusedError(`${name} is retained`);
  };
  const put = async (name: string, bytes: Buffer): Promise<void> => {
    await check(name);
    writtenAtMs.set(name, cluster.nowMs);
    await store.put(name, bytes);
  };
  cluster.store = sealedStore({ ...store, put, remove: (name) => check(name).then(() => store.remove(name)) }, () => [
    Buffer.from('key'),
  ]);
  return cluster;
}

async function withTwoShards(cluster: ShardedArchive): Promise<ShardedArchive> {
  for (const number of [0, 1]) await cluster.add(number);
  Array.from(cluster.move(0, 1, SLOTS));
  for (let round = 0; round < 24; round += 1) {
    cluster.write();
    cluster.upload(round % 2);
    if (round === 10) for (const shard of cluster.shards) shard.archiver = shard.startArchiver();
    await cluster.archive();
  }
  cluster.nowMs += 2 * CONTENT_MARGIN_MS;
  await cluster.archive();
  return cluster;
}

const filesWith = ({ files }: ShardedArchive, text: string): readonly string[] =>
  [...files.keys()].filter((name) => name.includes(text));

test('several shards with objects are archived without a gap, and old revisions are removed when they may be', async () => {
  const cluster = await withTwoShards(withPolicy());
  const { verifier } = cluster.shard(0).archiver;
  await verifier.ledger.prune(0);
  const { length } = filesWith(cluster, '/revisions/');
  cluster.nowMs += HOUR_MS;
  await verifier.ledger.prune(0);
  expect(filesWith(cluster, '/revisions/').length).toBeLessThan(length);
  const { state, blobs } = await cluster.restore({});
  expect([keysIn([state]), blobs.toSorted(), verifier.recoverable?.gaps]).toEqual([
    cluster.keysAt(Infinity),
    cluster.objectsAt(Infinity),
    [],
  ]);
});

test('nothing is left of a removed shard in the end', async () => {
  const cluster = await withTwoShards(withPolicy());
  cluster.deleteObjects();
  Array.from(cluster.move(1, 0, SLOTS));
  await cluster.remove(1);
  for (let round = 0; round < 2; round += 1) {
    cluster.nowMs += 2 * HOUR_MS;
    await cluster.archive();
    await cluster.shard(0).archiver.verifier.ledger.prune(cluster.nowMs - HOUR_MS);
  }
  expect(filesWith(cluster, 'shard-1')).toEqual([]);
});

test('S16: there are no revisions in another bucket, or while an older release may have to read the archive', async () => {
  const [plain, old] = [await withTwoShards(new ShardedArchive(FEATURE_LEVEL_MAX)), withPolicy(4)];
  await expect(withTwoShards(old)).rejects.toMatchObject({ code: 'STORAGE_REFUSED' });
  expect([filesWith(plain, 'revis'), filesWith(old, 'revis')]).toEqual([[], []]);
});

test('an upload whose answer was lost can be repeated, but only with the same content', async () => {
  const { store } = withPolicy();
  for (let attempt = 0; attempt < 2; attempt += 1) await store.put('part', Buffer.from('same'));
  await expect(store.put('part', Buffer.from('other'))).rejects.toMatchObject({ code: 'STORAGE_REFUSED' });
});
