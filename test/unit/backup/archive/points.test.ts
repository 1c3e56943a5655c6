/** Backups without a snapshot of their own (rule S42). */
import { expect, test } from '@jest/globals';
import { isSnapshotDue, isSnapshotUrgent } from '../../../../src/backup/archive/snapshot-policy.ts';
import type { SnapshotFacts } from '../../../../src/backup/archive/snapshot-policy.ts';
import { commandOf } from '../../../support/commands.ts';
import { contentOf, DAY_MS, HOUR_MS, LargeCluster } from './large-cluster.ts';

const GIB = 2 ** 30;
const LARGE: SnapshotFacts = {
  base: { bytes: 100 * GIB, keys: 3e8, keyId: 'a' },
  log: { bytes: 7 * GIB, steps: 4e7, files: 60_000 },
  ageMs: 7 * DAY_MS,
  dataBytes: 100 * GIB,
  keyId: 'a',
  recoveryWindowMs: 30 * DAY_MS,
};

test.each<[string, Partial<SnapshotFacts>, string]>([
  ['a week in which 1% changes each day', {}, 'not due'],
  ['a long log', { log: { ...LARGE.log, bytes: 60 * GIB } }, 'due'],
  ['an eighth day', { ageMs: 8 * DAY_MS }, 'due'],
  ['more than the recovery window', { recoveryWindowMs: 6 * DAY_MS }, 'due'],
  ['a snapshot of 0.6.0', { base: { ...LARGE.base, keyId: undefined } }, 'due'],
  ['a log of five times the data', { log: { ...LARGE.log, bytes: 500 * GIB } }, 'urgent'],
  ['too many files', { log: { ...LARGE.log, files: 100_001 } }, 'urgent'],
])('the need for a snapshot after %s', (_, change, need) => {
  const facts = { ...LARGE, ...change };
  expect([isSnapshotDue(facts), isSnapshotUrgent(facts)]).toEqual([need !== 'not due', need === 'urgent']);
});

/** The file of the log with the last change. */
const lastWritten = (cluster: LargeCluster): string =>
  cluster.filesWith('/log/').findLast((name) => (cluster.files.get(name)?.length ?? 0) > 1000) ?? '';

test('a backup uploads only the log, unless a full one is wanted, and no member sends a second snapshot', async () => {
  const cluster = await LargeCluster.create();
  const [first, snapshots] = [cluster.resultOf('first'), cluster.filesWith('/snapshots/')];
  const contents = [];
  for (const name of ['monday', 'tuesday']) {
    cluster.change();
    const { full, uploadedBytes = 0, bytes, keys } = await cluster.backUp(name);
    expect([full, bytes, keys, Math.round((100 * uploadedBytes) / (bytes ?? 0))]).toEqual([false, first?.bytes, first?.keys, 1]);
    contents.push(cluster.contentAt());
  }
  expect(cluster.filesWith('/snapshots/')).toEqual(snapshots);
  expect(cluster.report.recoverable?.lastBackupTime).toBe(cluster.resultOf('tuesday')?.time);
  cluster.change();
  const { full, uploadedBytes = 0, bytes = 0 } = await cluster.backUp('full', true);
  expect([full, uploadedBytes > bytes, cluster.shard(0).snapshotsSent]).toEqual([true, true, 1]);
  const { state } = await cluster.restore({ target: { backup: 'monday' } });
  expect([
    contentOf(state),
    await cluster.restoredContent({ backup: cluster.resultOf('tuesday')?.id }),
    await cluster.restoredContent({ backup: 'full' }),
  ]).toEqual([...contents, cluster.contentAt()]);
});

test('many short changes cause a snapshot, although their log is small', async () => {
  const cluster = await LargeCluster.create();
  cluster.shard(0).driver.apply(...Array.from({ length: 4000 }, (_, at) => commandOf('SET', String(at), '')));
  const { full, uploadedBytes = 0, bytes = 0 } = await cluster.backUp('counters');
  expect([full, uploadedBytes < 1.1 * bytes]).toEqual([true, true]);
});

test('a backup waits for every write that was acknowledged before it, but not for later ones', async () => {
  const cluster = await LargeCluster.create();
  const shard = cluster.shard(0);
  shard.handedOut = shard.entries.length;
  cluster.change();
  const content = cluster.contentAt();
  cluster.ask({ wanted: [{ uid: 'awaited', name: 'awaited' }] });
  await cluster.pass(1000);
  expect(cluster.resultOf('awaited')).toBeUndefined();
  shard.handedOut = shard.entries.length;
  cluster.change();
  await cluster.pass(1000);
  expect([await cluster.restoredContent({ backup: 'awaited' }), shard.snapshotsSent]).toEqual([content, 1]);
});

test('a lost piece of the log ends the points after it, and causes a snapshot', async () => {
  const cluster = await LargeCluster.create();
  for (const name of ['before', 'after']) {
    cluster.change();
    await cluster.backUp(name);
  }
  cluster.files.delete(lastWritten(cluster));
  await cluster.pass(HOUR_MS);
  expect(cluster.report.backups?.map(({ uid }) => uid)).toEqual(['first', 'before']);
  expect([cluster.report.recoverable?.gaps?.length, cluster.shard(0).snapshotsSent]).toEqual([1, 1]);
  expect(await cluster.restoredContent({})).toBe(cluster.contentAt());
  await expect(cluster.restoredContent({ backup: 'after' })).rejects.toThrow('not found');
});

test.each(['log', 'snapshot'])('a backup gets a snapshot if the %s before it is damaged', async (kind) => {
  const cluster = await LargeCluster.create();
  cluster.change();
  await cluster.pass(1000);
  cluster.files.set(kind === 'log' ? lastWritten(cluster) : (cluster.filesWith('/snapshots/').at(-1) ?? ''), Buffer.from('bad'));
  expect([(await cluster.backUp('next')).full, cluster.shard(0).snapshotsSent]).toEqual([true, 1]);
  expect(await cluster.restoredContent({ backup: 'next' })).toBe(cluster.contentAt());
});

test('after a new key, no later time needs the old one', async () => {
  const cluster = await LargeCluster.create();
  cluster.keys = ['second key', ...cluster.keys];
  await cluster.pass(1000);
  cluster.change();
  await cluster.pass(1000);
  cluster.keys = ['second key'];
  expect(await cluster.restoredContent({})).toBe(cluster.contentAt());
});

test('a point in the window keeps a snapshot and a log from before the window, also if 0.6.0 deletes files', async () => {
  const cluster = await LargeCluster.create({ windowMs: 3 * DAY_MS });
  for (const name of ['monday', 'tuesday', 'wednesday']) await cluster.night(name);
  const content = cluster.contentAt();
  // That release takes each of these for a snapshot, and doesn't know the other folder.
  expect(cluster.filesWith('/backups/').length).toBe(
    new Set(cluster.filesWith('/snapshots/').map((name) => name.split('.')[0])).size,
  );
  const points = cluster.filesWith('/points/').map((name) => [name, cluster.files.get(name) ?? Buffer.alloc(0)] as const);
  for (const [name] of points) cluster.files.delete(name);
  await cluster.pass(2 * DAY_MS);
  for (const [name, bytes] of points) cluster.files.set(name, bytes);
  await cluster.pass(HOUR_MS);
  expect([points.length, await cluster.restoredContent({ backup: 'wednesday' })]).toEqual([3, content]);
});

test('a point that is kept gets its own snapshot, and outlasts all files before it', async () => {
  const cluster = await LargeCluster.create({ windowMs: DAY_MS });
  cluster.upload(0);
  cluster.change();
  const [{ id, full }, content, blobs] = [await cluster.backUp('kept'), cluster.contentAt(), cluster.objectsAt(Infinity)];
  cluster.deleteObjects();
  await cluster.night('next');
  cluster.ask({ retention: [{ uid: 'kept', keep: true }] });
  await cluster.pass(1000);
  expect([full, cluster.resultOf('kept')]).toMatchObject([false, { id, kept: true }]);
  for (let round = 0; round < 3; round += 1) await cluster.pass(2 * DAY_MS);
  expect(cluster.report.backups?.map(({ uid }) => uid)).toEqual(['kept']);
  const restored = await cluster.restore({ target: { backup: 'kept' } });
  expect([contentOf(restored.state), restored.blobs, cluster.filesWith('/points/')]).toEqual([content, blobs, []]);
});
