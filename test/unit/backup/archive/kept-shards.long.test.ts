/** Kept backups of several shards, each of which has its own archiver. */
import { expect, jest, test } from '@jest/globals';
import { restorePointIn } from '../../../../src/api/shards.ts';
import { Archiver, PRUNE_INTERVAL_MS } from '../../../../src/backup/archive/archiver.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { keepBackup } from '../../../../src/backup/archive/keep.ts';
import type { ClusterId } from '../../../../src/base/ids.ts';
import { CLUSTER_ID, keysIn, ShardedArchive } from './sharded-archive.ts';

const LOW = [{ first: 0, last: 5000 }];
const HIGH = [{ first: 9000, last: 16_383 }];
const DAY_MS = 26 * 3_600_000;

async function backUp(cluster: ShardedArchive, name: string): Promise<void> {
  for (let round = 0; round < 4; round += 1) {
    await cluster.archive(name);
    cluster.nowMs += 2 * CONTENT_MARGIN_MS;
  }
}

/** Three shards with objects. Their backup `yearly` is taken at this step of a move. */
async function withBackup(step = 'learned') {
  const cluster = new ShardedArchive();
  for (const number of [0, 1, 2]) await cluster.add(number);
  Array.from(cluster.move(0, 1, HIGH));
  for (const number of [0, 1, 2]) cluster.upload(number);
  let expected = { keys: {}, blobs: [] as readonly string[] };
  for (const done of cluster.move(0, 2, LOW)) {
    if (done !== step) continue;
    // The shards take their snapshots at different times, so the backup needs their logs.
    for (let round = 0; round < 2; round += 1) await cluster.shard(round).archive(...(round === 0 ? ['yearly'] : []));
    cluster.write();
    for (const number of [1, 2]) cluster.upload(number);
    await backUp(cluster, 'yearly');
    expected = { keys: cluster.keysAt(Infinity), blobs: cluster.objectsAt(Infinity) };
  }
  await cluster.archive();
  return { cluster, expected };
}

/** Runs a new archiver of a shard until it has pruned. */
async function prune(cluster: ShardedArchive, number: number, request: Parameters<Archiver['report']>[0] = { wanted: [] }) {
  const archiver = new Archiver({ ...cluster.shard(number).startArchiver().parts, recoveryWindowMs: 3_600_000 });
  archiver.report(request);
  for (let round = 0; round < 3; round += 1) {
    cluster.nowMs += PRUNE_INTERVAL_MS;
    await archiver.run(AbortSignal.abort());
  }
  cluster.shard(number).archiver = cluster.shard(number).startArchiver();
  return archiver.report();
}

const setKept = (cluster: ShardedArchive, keep: boolean) =>
  prune(cluster, 0, { wanted: [], retention: [{ uid: 'yearly', keep }] });

/** Returns the last report of shard 0. */
async function passDays(cluster: ShardedArchive) {
  for (let day = 0; day < 3; day += 1) {
    cluster.nowMs += DAY_MS;
    cluster.write();
    await cluster.archive();
  }
  cluster.nowMs += 2 * 3_600_000;
  await cluster.archive();
  for (const { number } of cluster.shards.toReversed()) await prune(cluster, number);
  return prune(cluster, 0);
}

/** As the operator does it: further shards get the time of shard 0. */
async function restoreInto(cluster: ShardedArchive, count: number) {
  const shards = [await cluster.restore({ target: { backup: 'yearly' }, shard: { number: 0, count } })];
  const target = restorePointIn(shards[0]!.state.shard?.directory.id)!;
  for (let number = 1; number < count; number += 1) shards.push(await cluster.restore({ target, shard: { number, count } }));
  return { keys: keysIn(shards.map(({ state }) => state)), blobs: shards.flatMap(({ blobs }) => blobs).sort() };
}

const filesWith = (cluster: ShardedArchive, part: string) => [...cluster.files.keys()].filter((name) => name.includes(part));

test.each(['copied', 'sealed', 'decided', 'learned'])(
  'a backup that is kept at the step "%s" of a move outlasts the window, its objects and a shard',
  async (step) => {
    const { cluster, expected } = await withBackup(step);
    expect((await setKept(cluster, true)).backups).toMatchObject([{ uid: 'yearly', kept: true }]);
    const keptMs = cluster.nowMs;
    cluster.deleteObjects();
    cluster.upload(1);
    await cluster.archive();
    cluster.deleteObjects();
    Array.from(cluster.move(2, 0, LOW));
    await cluster.remove(2);
    const { backups, recoverable } = await passDays(cluster);
    expect([backups, recoverable?.gaps]).toMatchObject([[{ uid: 'yearly', kept: true }], []]);
    expect(Date.parse(recoverable?.earliestRecoverableTime ?? '')).toBeGreaterThan(keptMs);
    for (const count of [1, 3]) expect(await restoreInto(cluster, count)).toEqual(expected);
    const snapshots = cluster.shards.length + (['copied', 'sealed'].includes(step) ? 2 : 3);
    expect([filesWith(cluster, '/chunks/').length, filesWith(cluster, '/snapshots/').length]).toEqual([5, snapshots]);

    await setKept(cluster, false);
    expect((await passDays(cluster)).backups).toEqual([]);
    for (const part of ['/chunks/', '/holds/', 'shard-2']) expect(filesWith(cluster, part)).toEqual([]);
    expect(filesWith(cluster, '/snapshots/')).toHaveLength(2);
  },
);

test('a kept backup of several shards outlasts a restore in place, until it is released', async () => {
  const { cluster, expected } = await withBackup();
  [cluster.id, cluster.shards] = ['successor', []];
  await cluster.add(0);
  const request = (keep: boolean) => ({
    wanted: [],
    replacedClusters: [CLUSTER_ID as ClusterId],
    retention: [{ uid: 'yearly', keep }],
  });
  const archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, recoveryWindowMs: DAY_MS });
  const runRounds = async (keep: boolean, passedMs: number): Promise<void> => {
    for (let round = 0; round < 4; round += 1) {
      archiver.report(request(keep));
      cluster.nowMs += passedMs;
      await archiver.run(AbortSignal.abort());
    }
  };
  await runRounds(true, 1000);
  await runRounds(true, DAY_MS);
  expect(archiver.report().backups).toMatchObject([{ uid: 'yearly', kept: true }]);
  expect(filesWith(cluster, '/summaries/')).toEqual([]);
  for (const count of [1, 2]) expect(await restoreInto(cluster, count)).toEqual(expected);
  await runRounds(false, DAY_MS);
  expect(filesWith(cluster, `${CLUSTER_ID}/`)).toEqual([]);
});

test('a backup is not reported as kept if a shard has pruned it while its hold was written', async () => {
  const { cluster } = await withBackup();
  const { archive } = cluster.shard(0).archiver;
  const write = archive.holds.write.bind(archive.holds);
  jest.spyOn(archive.holds, 'write').mockImplementation(async (...call) => {
    for (const name of filesWith(cluster, 'shard-1')) if (name.includes('/backups/')) cluster.files.delete(name);
    return write(...call);
  });
  await expect(keepBackup(archive, 'yearly')).rejects.toThrow('it is missing');
  expect([filesWith(cluster, '/holds/'), archive.timelines[0]?.backups.some((each) => archive.keeps(each))]).toEqual([[], false]);
});

test('no shard deletes the files of a kept backup while its hold is unreadable', async () => {
  const { cluster, expected } = await withBackup();
  await setKept(cluster, true);
  const [name] = filesWith(cluster, '/holds/').sort();
  const hold = cluster.files.get(name!)!;
  cluster.files.set(name!, Buffer.from('damaged'));
  expect((await passDays(cluster)).problem).toContain('nothing expires until you release');
  cluster.files.set(name!, hold);
  expect(await restoreInto(cluster, 1)).toEqual(expected);
});

test('a kept backup is not reported while the snapshot of another shard is missing', async () => {
  const { cluster } = await withBackup();
  await setKept(cluster, true);
  const names = filesWith(cluster, 'shard-1').filter((name) => name.includes('/snapshots/'));
  await passDays(cluster);
  const name = names.find((each) => cluster.files.has(each))!;
  const bytes = cluster.files.get(name)!;
  cluster.files.delete(name);
  expect((await prune(cluster, 0)).backups).toEqual([]);
  cluster.files.set(name, bytes);
  expect((await prune(cluster, 0)).backups).toMatchObject([{ uid: 'yearly', kept: true }]);
});
