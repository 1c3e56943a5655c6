/** Weeks of nightly backups on virtual time (rule S42). */
import { expect, test } from '@jest/globals';
import { offeredTimes } from '../../../operator-simulation/archive-promises.ts';
import { contentOf, DAY_MS, HOUR_MS, LargeCluster } from './large-cluster.ts';

/** Restores each backup in the status, and the edges and the middle of each period. Returns their number. */
async function restoreAllOffered(cluster: LargeCluster): Promise<number> {
  const { backups = [], recoverable, problem } = cluster.report;
  // Before the first backup, the cluster was being filled.
  const times = offeredTimes(recoverable).filter((timeMs) => cluster.contentAt(timeMs) !== undefined);
  expect([problem, times.length > 1]).toEqual([null, true]);
  for (const { uid, time = '' } of backups)
    expect([uid, await cluster.restoredContent({ backup: uid })]).toEqual([uid, cluster.contentAt(Date.parse(time))]);
  for (const timeMs of times)
    expect([timeMs, await cluster.restoredContent({ timeMs })]).toEqual([timeMs, cluster.contentAt(timeMs)]);
  return backups.length + times.length;
}

const timeOfFile = (name: string): number => Number.parseInt(name.slice(name.lastIndexOf('/') + 1));

test('in a month with a lost piece of the log and a new key, every point that the status offers is restored', async () => {
  const cluster = await LargeCluster.create();
  const full: number[] = [];
  let restores = 0;
  for (let day = 1; day <= 31; day += 1) {
    if ((await cluster.night(`day-${day}`)).full === true) full.push(day);
    if (day === 5) cluster.ask({ retention: [{ uid: 'day-3', keep: true }] });
    if (day === 11) cluster.files.delete(cluster.filesWith('/log/').findLast((name) => cluster.files.get(name)!.length > 1000)!);
    if (day === 15) cluster.keys = ['second key', ...cluster.keys];
    if (day === 20) await cluster.restart();
    await cluster.pass(HOUR_MS / 4);
    restores += await restoreAllOffered(cluster);
    const lastWeek = Array.from({ length: Math.min(day, 7) }, (_, at) => day - at);
    expect(lastWeek.filter((each) => !cluster.resultOf(`day-${each}`))).toEqual(lastWeek.filter((each) => each === 11));
    const expiring = cluster.filesWith('').filter((name) => !name.includes(cluster.resultOf('day-3')?.id ?? 'none'));
    expect(expiring.filter((name) => timeOfFile(name) < cluster.nowMs - 16 * DAY_MS)).toEqual([]);
  }
  expect([full, cluster.resultOf('day-3')?.kept, cluster.shard(0).snapshotsSent]).toEqual([[7, 22, 29], true, 1]);
  expect(restores).toBeGreaterThan(300);
  cluster.ask({ retention: [{ uid: 'day-3', keep: false }] });
  await cluster.pass(HOUR_MS);
  cluster.keys = ['second key'];
  await cluster.restart();
  await restoreAllOffered(cluster);
});

test('any week of nightly backups uploads less than 1.5 snapshots, if 1% changes each day', async () => {
  const cluster = await LargeCluster.create();
  const snapshotBytes = cluster
    .filesWith(`/snapshots/${cluster.resultOf('first')?.id}`)
    .reduce((sum, name) => sum + cluster.files.get(name)!.length, 0);
  const totals = [cluster.uploadedBytes];
  for (let day = 1; day <= 21; day += 1) {
    await cluster.night(`day-${day}`);
    totals.push(cluster.uploadedBytes);
  }
  const weeks = totals.slice(7).map((bytes, at) => (bytes - totals[at]!) / snapshotBytes);
  expect(Math.max(...weeks)).toBeLessThan(1.5);
});

test('two shards with objects take points, and one that is kept later outlasts the window', async () => {
  const cluster = await LargeCluster.create({ shards: 2, windowMs: 2 * DAY_MS });
  cluster.upload(1);
  const [point, content, blobs] = [await cluster.night('kept'), cluster.contentAt(), cluster.objectsAt(Infinity)];
  expect([point.full, Math.round((100 * point.uploadedBytes!) / point.bytes!)]).toEqual([false, 1]);
  await restoreAllOffered(cluster);
  cluster.deleteObjects();
  expect((await cluster.backUp('full', true)).full).toBe(true);
  cluster.ask({ retention: [{ uid: 'kept', keep: true }] });
  for (let day = 0; day < 6; day += 1) await cluster.night(`day-${day}`);
  expect([cluster.resultOf('first'), cluster.resultOf('kept')]).toMatchObject([undefined, { id: point.id, kept: true }]);
  const restored = await cluster.restore({ target: { backup: 'kept' } });
  expect([contentOf(restored.state), restored.blobs]).toEqual([content, blobs]);
  expect(cluster.shards.map(({ snapshotsSent }) => snapshotsSent)).toEqual([1, 1]);
  await restoreAllOffered(cluster);
});

test('a point that waits to be kept does not expire while its snapshot is refused', async () => {
  const cluster = await LargeCluster.create({ windowMs: DAY_MS });
  const [{ id = '', full }, content] = [await cluster.night('kept'), cluster.contentAt()];
  cluster.refuses = (name) => name.includes(`/snapshots/${id}`);
  cluster.ask({ retention: [{ uid: 'kept', keep: true }] });
  for (let day = 0; day < 4; day += 1) await cluster.night(`day-${day}`);
  expect([full, cluster.resultOf('kept')?.kept, cluster.report.problem]).toEqual([
    false,
    false,
    expect.stringContaining('refused'),
  ]);
  cluster.refuses = () => false;
  await cluster.pass(HOUR_MS);
  expect([cluster.resultOf('kept')?.kept, await cluster.restoredContent({ backup: 'kept' })]).toEqual([true, content]);
});
