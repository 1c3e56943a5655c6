/** The archives of the clusters that rebuilds have replaced. */
import { expect, test } from '@jest/globals';
import { Archiver, PRUNE_INTERVAL_MS } from '../../../../src/backup/archive/archiver.ts';
import type { ClusterId } from '../../../../src/base/ids.ts';
import { ShardedArchive } from './sharded-archive.ts';

const WINDOW_MS = 10 * PRUNE_INTERVAL_MS;

/** A new cluster writes to the same folder. Returns a function that runs its archiver after some time. */
async function rebuild(cluster: ShardedArchive, id: string, predecessor?: string): Promise<(passedMs: number) => Promise<void>> {
  [cluster.id, cluster.shards] = [id, []];
  cluster.nowMs += 1000;
  await cluster.add(0);
  const archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, recoveryWindowMs: WINDOW_MS });
  archiver.report({ wanted: [], replacedClusters: predecessor === undefined ? [] : [predecessor as ClusterId] });
  const runAfter = async (passedMs: number): Promise<void> => {
    // A pruning goes by the time that the leader has reported before.
    for (const stepMs of [passedMs / 2, passedMs / 2, Math.min(passedMs, PRUNE_INTERVAL_MS)]) {
      cluster.nowMs += stepMs;
      await archiver.run(AbortSignal.abort());
    }
  };
  await runAfter(0);
  return runAfter;
}

const clustersIn = ({ files }: ShardedArchive): readonly string[] =>
  [...new Set([...files.keys()].map((name) => name.split('/')[0] ?? ''))].filter((name) => name !== 'successors').sort();

test('all predecessors expire with the window, although the operator only names the last one', async () => {
  const cluster = new ShardedArchive();
  await rebuild(cluster, 'stranger');
  await rebuild(cluster, 'first');
  await rebuild(cluster, 'second', 'first');
  // This one goes back to a time of the first.
  await rebuild(cluster, 'third', 'first');
  const runAfter = await rebuild(cluster, 'fourth', 'third');
  await runAfter(WINDOW_MS - 2 * PRUNE_INTERVAL_MS);
  expect(clustersIn(cluster)).toEqual(['first', 'fourth', 'second', 'stranger', 'third']);
  await runAfter(2 * PRUNE_INTERVAL_MS);
  expect(clustersIn(cluster)).toEqual(['fourth', 'stranger']);
});

test('a predecessor stays while its successor has no verified backup, and goes right after the first', async () => {
  const cluster = new ShardedArchive();
  await rebuild(cluster, 'first');
  cluster.nowMs += 2 * WINDOW_MS;
  [cluster.id, cluster.shards] = ['second', []];
  const { store } = cluster;
  let takesSnapshots = false;
  const put: typeof store.put = (name, bytes) =>
    takesSnapshots || !name.includes('/snapshots/') ? store.put(name, bytes) : Promise.reject(new Error('slow'));
  cluster.store = { ...store, put };
  await expect(cluster.add(0)).rejects.toThrow('slow');
  const archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, recoveryWindowMs: WINDOW_MS });
  archiver.report({ wanted: [], replacedClusters: ['first' as ClusterId] });
  for (const expected of [['first', 'second'], ['second']]) {
    for (let round = 0; round < 3; round += 1) await archiver.run(AbortSignal.abort());
    expect(clustersIn(cluster)).toEqual(expected);
    takesSnapshots = true;
  }
});

test('a cluster that has kept running after it was copied is never deleted, and deletes no copy', async () => {
  const cluster = new ShardedArchive();
  const runOriginal = await rebuild(cluster, 'original');
  const runCopy = await rebuild(cluster, 'copy', 'original');
  await runOriginal(PRUNE_INTERVAL_MS);
  await runCopy(3 * WINDOW_MS);
  await runOriginal(3 * WINDOW_MS);
  expect(clustersIn(cluster)).toEqual(['copy', 'original']);
});
