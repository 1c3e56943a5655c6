/** A time counts as recoverable only if the archive has the content of all objects that shard 0 names. */
import { expect, test } from '@jest/globals';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import { AUDIT_AGAIN_MS } from '../../../../src/backup/archive/content-audit.ts';
import { CONTENT_MARGIN_MS, Cuts } from '../../../../src/backup/archive/cut.ts';
import { covers } from '../../../../src/backup/archive/periods.ts';
import { CLUSTER_ID, ShardedArchive } from './sharded-archive.ts';

/** Returns a time in the middle. */
async function passTime(cluster: ShardedArchive, afterRound?: () => Promise<void>): Promise<number> {
  const startMs = cluster.nowMs;
  for (let round = 0; round < 5; round += 1) {
    cluster.nowMs += CONTENT_MARGIN_MS;
    await cluster.archive();
    await afterRound?.();
  }
  return startMs + 3 * CONTENT_MARGIN_MS;
}

async function withObject(): Promise<ShardedArchive> {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  await cluster.add(1);
  Array.from(cluster.move(0, 1, [{ first: 0, last: 8000 }]));
  cluster.upload(1);
  return cluster;
}

function isOffered(cluster: ShardedArchive, timeMs: number): boolean {
  const {
    earliestRecoverableTime = '',
    latestRecoverableTime = '',
    gaps = [],
  } = cluster.shard(0).archiver.verifier.recoverable ?? {};
  const isInGap = gaps.some(({ from = '', to = '' }) => Date.parse(from) < timeMs && timeMs < Date.parse(to));
  return Date.parse(earliestRecoverableTime) <= timeMs && timeMs <= Date.parse(latestRecoverableTime) && !isInGap;
}

async function restoreAll(cluster: ShardedArchive, timeMs: number, skipsDamaged = false): Promise<void> {
  await cluster.restore({ target: { timeMs }, skipsDamaged });
}

test('times with an object whose content a shard has lost are never offered, until the object is deleted', async () => {
  const cluster = await withObject();
  const beforeMs = await passTime(cluster);
  const archived = cluster.objectsAt(Infinity);
  cluster.upload(1);
  const key = cluster.objectsAt(Infinity).find((each) => !archived.includes(each))!;
  cluster.giveUp(1);
  const lostMs = await passTime(cluster, async () => {
    const { recoverable } = cluster.shard(0).archiver.verifier;
    await restoreAll(cluster, Date.parse(recoverable?.latestRecoverableTime ?? ''));
  });
  await expect(restoreAll(cluster, lostMs)).rejects.toThrow(key);
  await restoreAll(cluster, lostMs, true);

  const first = cluster.shard(0);
  const restarted = new Archiver({ ...first.startArchiver().parts, recoveryWindowMs: 3_600_000 });
  for (let round = 0; round < 4; round += 1) {
    await restarted.run(AbortSignal.abort());
    await passTime(cluster);
  }
  expect(restarted.report().problem).toContain(key);

  first.object({ type: 'delete', bucket: 'files', key, conditions: {} });
  const afterMs = await passTime(cluster);
  await restoreAll(cluster, afterMs);
  expect(first.archiver.verifier.audit.problem).toBeNull();
  first.archiver = first.startArchiver();
  await passTime(cluster);
  const times = [beforeMs, lostMs, afterMs];
  expect(times.map((timeMs) => isOffered(cluster, timeMs))).toEqual([true, false, true]);
  const { intactPeriods } = new Cuts(await cluster.open().readSummaries(CLUSTER_ID));
  expect(times.map((timeMs) => covers(intactPeriods, timeMs))).toEqual([true, false, true]);
});

test('content that only an earlier generation has archived counts until that generation expires', async () => {
  const cluster = await withObject();
  await passTime(cluster);
  cluster.giveUp(1);
  const timeMs = await passTime(cluster);
  await restoreAll(cluster, timeMs);
  expect(isOffered(cluster, timeMs)).toBe(true);
  const { archive } = cluster.shard(1).archiver;
  await archive.prune(archive.timelines.at(-1)!, timeMs);
  await passTime(cluster);
  await expect(restoreAll(cluster, timeMs)).rejects.toThrow('missing');
  expect(isOffered(cluster, timeMs)).toBe(false);
});

test('content that is still on its way to the archive, or that is copied again, leaves no gap', async () => {
  const cluster = await withObject();
  const timeMs = await passTime(cluster);
  const first = cluster.shard(0);
  cluster.upload(1);
  first.archiver = first.startArchiver();
  for (let round = 0; round < 3; round += 1) await first.archive();
  expect(first.archiver.verifier.audit.problem).toBeNull();
  await passTime(cluster);
  const [name, bytes] = [...cluster.files].find(([each]) => each.includes('/chunks/'))!;
  cluster.files.delete(name);
  first.archiver = first.startArchiver();
  await passTime(cluster);
  expect(isOffered(cluster, timeMs)).toBe(false);
  cluster.files.set(name, bytes);
  cluster.nowMs += AUDIT_AGAIN_MS;
  await passTime(cluster);
  expect([isOffered(cluster, timeMs), first.archiver.verifier.recoverable?.gaps]).toEqual([true, []]);
});

/** Like `passTime`, while the archiver of shard 0 is stalled. */
async function passTimeUnaudited(cluster: ShardedArchive): Promise<number> {
  const startMs = cluster.nowMs;
  for (let round = 0; round < 5; round += 1) {
    cluster.nowMs += CONTENT_MARGIN_MS;
    await cluster.shard(1).archive();
  }
  return startMs + 3 * CONTENT_MARGIN_MS;
}

function deleteObject(cluster: ShardedArchive, key: string): void {
  cluster.shard(0).object({ type: 'delete', bucket: 'files', key, conditions: {} });
}

test.each(['keeps running', 'restarts'])(
  'a lost object that is deleted before the audit leaves a gap, if the archiver %s',
  async (how) => {
    const cluster = await withObject();
    const beforeMs = await passTime(cluster);
    const archived = cluster.objectsAt(Infinity);
    cluster.upload(1);
    const key = cluster.objectsAt(Infinity).find((each) => !archived.includes(each))!;
    cluster.giveUp(1);
    const lostMs = await passTimeUnaudited(cluster);
    deleteObject(cluster, key);
    const afterMs = await passTimeUnaudited(cluster);
    const first = cluster.shard(0);
    if (how !== 'keeps running') first.archiver = first.startArchiver();
    await passTime(cluster);
    await expect(restoreAll(cluster, lostMs)).rejects.toThrow(key);
    await restoreAll(cluster, afterMs);
    expect([beforeMs, lostMs, afterMs].map((timeMs) => isOffered(cluster, timeMs))).toEqual([true, false, true]);
    expect(first.archiver.verifier.audit.problem).toBeNull();
  },
);

test('a deleted object whose content only an earlier generation has archived leaves a gap when that expires', async () => {
  const cluster = await withObject();
  await passTime(cluster);
  cluster.giveUp(1);
  const namedMs = await passTime(cluster);
  deleteObject(cluster, cluster.objectsAt(Infinity)[0]!);
  const afterMs = await passTime(cluster);
  expect(isOffered(cluster, namedMs)).toBe(true);
  const { archive } = cluster.shard(1).archiver;
  await archive.prune(archive.timelines.at(-1)!, namedMs);
  await passTime(cluster);
  await expect(restoreAll(cluster, namedMs)).rejects.toThrow('missing');
  expect([namedMs, afterMs].map((timeMs) => isOffered(cluster, timeMs))).toEqual([false, true]);
});

test('a shard that loses content twice before an audit leaves a gap from the first loss on', async () => {
  const cluster = await withObject();
  await passTime(cluster);
  cluster.upload(1);
  cluster.giveUp(1);
  const lostMs = await passTimeUnaudited(cluster);
  cluster.giveUp(1);
  await passTimeUnaudited(cluster);
  await passTime(cluster);
  await expect(restoreAll(cluster, lostMs)).rejects.toThrow('missing');
  expect(isOffered(cluster, lostMs)).toBe(false);
});
