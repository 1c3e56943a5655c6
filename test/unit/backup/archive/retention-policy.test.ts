/** A bucket that refuses to remove a file for an hour. Like Azure, it never allows an overwrite. */
import { expect, test } from '@jest/globals';
import { Archiver, PRUNE_INTERVAL_MS } from '../../../../src/backup/archive/archiver.ts';
import { SCRUB_PERIOD_MS } from '../../../../src/backup/archive/chunk-scrubber.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { keepBackup } from '../../../../src/backup/archive/keep.ts';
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
    if (cluster.files.has(name)) throw new StorageRefusedError(`${name} is immutable`);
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

test('there are no revisions in another bucket', async () => {
  expect(filesWith(await withTwoShards(new ShardedArchive(FEATURE_LEVEL_MAX)), 'revis')).toEqual([]);
});

test('an upload whose answer was lost can be repeated, but only with the same content', async () => {
  const { store } = withPolicy();
  for (let attempt = 0; attempt < 2; attempt += 1) await store.put('part', Buffer.from('same'));
  await expect(store.put('part', Buffer.from('other'))).rejects.toMatchObject({ code: 'STORAGE_REFUSED' });
});

/** Runs new archivers after this time, and returns the report of shard 0. */
async function reportAfter(cluster: ShardedArchive, passedMs: number, keep?: boolean) {
  cluster.nowMs += passedMs;
  const archivers = cluster.shards.map(
    (shard) => new Archiver({ ...shard.startArchiver().parts, recoveryWindowMs: 3 * HOUR_MS }),
  );
  for (const archiver of archivers)
    archiver.report({ wanted: [], retention: keep === undefined ? [] : [{ uid: 'yearly', keep }] });
  for (let round = 0; round < 4; round += 1) {
    cluster.nowMs += PRUNE_INTERVAL_MS / 2;
    for (const archiver of archivers.toReversed()) await archiver.run(AbortSignal.abort());
    // A check of a kept backup ends in the background.
    for (let turn = 0; turn < 50; turn += 1) await new Promise((resolve) => setTimeout(resolve, 0));
  }
  const report = archivers[0]?.report();
  return { problem: report?.problem, backup: report?.backups?.find(({ uid }) => uid === 'yearly') };
}

async function withBackup(shards: number): Promise<ShardedArchive> {
  const cluster = withPolicy();
  for (let number = 0; number < shards; number += 1) await cluster.add(number);
  if (shards > 1) Array.from(cluster.move(0, 1, SLOTS));
  cluster.write();
  cluster.upload(shards - 1);
  for (let round = 0; round < 4; round += 1) {
    await cluster.archive('yearly');
    cluster.nowMs += 2 * CONTENT_MARGIN_MS;
  }
  return cluster;
}

test.each([1, 2])('a backup of %i shards is kept, released and kept again, also for a new archiver', async (shards) => {
  const cluster = await withBackup(shards);
  for (const keep of [true, false, true]) {
    expect(await reportAfter(cluster, 0, keep)).toMatchObject({ problem: null, backup: { kept: keep } });
    const archive = cluster.open();
    await archive.refresh();
    expect(archive.timelines.some(({ backups }) => backups.some((backup) => archive.keeps(backup)))).toBe(keep);
  }
});

test('each weekly test of a kept backup runs, a restart remembers damage, and nothing is left after a release', async () => {
  const cluster = await withBackup(1);
  const { id = '' } = (await reportAfter(cluster, 0, true)).backup ?? {};
  expect((await reportAfter(cluster, SCRUB_PERIOD_MS)).backup).toMatchObject({ kept: true, damage: undefined });
  for (const name of filesWith(cluster, `/snapshots/${id}`)) cluster.files.set(name, Buffer.from('damaged'));
  for (const passedMs of [SCRUB_PERIOD_MS, 0]) expect((await reportAfter(cluster, passedMs)).backup?.damage).toContain('damaged');
  await reportAfter(cluster, 0, false);
  expect((await reportAfter(cluster, HOUR_MS)).problem).toBeNull();
  expect(filesWith(cluster, id)).toEqual([]);
});

test('a backup whose revision is damaged does not expire', async () => {
  const cluster = await withBackup(1);
  await reportAfter(cluster, 0, true);
  for (const name of filesWith(cluster, '/revised/')) cluster.files.set(name, Buffer.from('damaged'));
  for (let day = 0; day < 2; day += 1) expect((await reportAfter(cluster, 26 * HOUR_MS)).backup?.kept).toBe(true);
});

test('a damaged chunk is repaired beside the damaged one, and stays after the next backups', async () => {
  const cluster = await withBackup(1);
  for (const name of filesWith(cluster, '/chunks/')) cluster.files.set(name, Buffer.from('damaged'));
  await expect(cluster.restore({})).rejects.toThrow('damaged');
  const { verifier } = cluster.shard(0).archiver;
  const [blob = ''] = cluster.objectsAt(Infinity);
  await verifier.copier.copy(cluster.shard(0), { blob, index: 0, size: 2000 });
  for (let day = 0; day < 3; day += 1) {
    expect((await cluster.restore({})).blobs).toEqual([blob]);
    await reportAfter(cluster, 26 * HOUR_MS);
  }
});

test('a backup of several shards is kept although an earlier attempt has left other lists', async () => {
  const cluster = await withBackup(2);
  const { archive } = cluster.shard(0).archiver;
  const { clusterId, id } = archive.timelines[0]?.backups.at(-1) ?? {};
  await cluster.store.put(`${clusterId}/holds/${id}.0`, Buffer.from('other'));
  await keepBackup(archive, 'yearly');
  const blobs = cluster.objectsAt(Infinity);
  cluster.deleteObjects();
  for (let day = 0; day < 3; day += 1) await reportAfter(cluster, 26 * HOUR_MS);
  expect((await cluster.restore({ target: { backup: 'yearly' } })).blobs).toEqual(blobs);
});
