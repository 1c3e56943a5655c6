/** Restores in which the member replays the archive. */
import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { REPLAY_BYTES_MAX } from '../../../../src/api/replay-calls.ts';
import { partName, segmentName } from '../../../../src/backup/archive/archive.ts';
import { Restorer } from '../../../../src/backup/archive/restorer.ts';
import { parseClusterId } from '../../../../src/base/ids.ts';
import type { MemberId } from '../../../../src/base/ids.ts';
import { commandOf } from '../../../support/commands.ts';
import { snapshotOf } from '../../storage/keyspace/driver.ts';
import { newUpload, EmptyMember } from './empty-member.ts';
import { keysIn, ShardedArchive } from './sharded-archive.ts';

const LONG = 'x'.repeat(REPLAY_BYTES_MAX / 3);

/** The backup and the log each need several requests. */
async function archived(): Promise<ShardedArchive> {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  for (const backups of [['second'], [], []]) {
    cluster.write();
    cluster.upload(0);
    for (const name of 'abcd') cluster.shard(0).apply(commandOf('APPEND', name, LONG));
    cluster.shard(0).apply(commandOf('SET', 'expires', 'soon', 'EX', '100'));
    await cluster.archive(...backups);
  }
  return cluster;
}

const timelineOf = (cluster: ShardedArchive) => cluster.shard(0).archiver.archive.timelines[0]!;

function restorerOf(cluster: ShardedArchive, member: EmptyMember, archive = cluster.open()): Restorer {
  const ids = { memberId: '0'.repeat(16) as MemberId, clusterId: parseClusterId('copy')! };
  const [{ clock }, log] = [cluster, pino({ enabled: false })];
  return new Restorer({ archive, target: {}, member: member.client, cluster: ids, skipsDamaged: false, clock, log });
}

test('the archiver sends no keys of its own, and the member ends with exactly the archived state', async () => {
  const [cluster, member] = [await archived(), new EmptyMember()];
  const { state, blobs } = await cluster.restore({}, member);
  expect(member.uploadedBytes).toBeLessThan(4096);
  expect(snapshotOf(state).equals(snapshotOf(cluster.shard(0).state))).toBe(true);
  expect([state.dataBytes, blobs.toSorted()]).toEqual([cluster.shard(0).state.dataBytes, cluster.objectsAt(Infinity)]);
});

test.each([
  ['has no room for the backup', LONG.length],
  ['has no room for the log', 6 * LONG.length],
])('if the member %s, the archiver replays the archive', async (_, replayBytesMax) => {
  const [cluster, member] = [await archived(), new EmptyMember(replayBytesMax)];
  const { state } = await cluster.restore({}, member);
  expect(member.uploadedBytes).toBeGreaterThan(12 * LONG.length);
  expect(snapshotOf(state).equals(snapshotOf(cluster.shard(0).state))).toBe(true);
});

test.each([1, 2, 3])('two shards give the same %i new ones, whoever replays them', async (count) => {
  const cluster = await archived();
  await cluster.add(1);
  Array.from(cluster.move(0, 1, [{ first: 0, last: 8000 }]));
  cluster.upload(1);
  const timeMs = cluster.nowMs;
  cluster.nowMs += 10_000;
  await cluster.archive();
  for (let number = 0; number < count; number += 1) {
    const [parts, member] = [{ target: { timeMs }, shard: { number, count } }, new EmptyMember()];
    const [there, here] = [await cluster.restore(parts, member), await cluster.restore(parts, new EmptyMember(0))];
    expect(member.uploadedBytes).toBeLessThan(LONG.length);
    expect([there.state.dataBytes, there.blobs]).toEqual([here.state.dataBytes, here.blobs]);
    expect(snapshotOf(there.state).equals(snapshotOf(here.state))).toBe(true);
  }
});

test('an earlier backup replaces one whose damage only shows after a part was sent, or only in the member', async () => {
  const cluster = await archived();
  const backup = timelineOf(cluster).backups.at(-1)!;
  const expected = keysIn([cluster.shard(0).state]);
  await cluster.open().writeManifest({ ...backup, stateHash: '0'.repeat(16) });
  expect(keysIn([(await cluster.restore({})).state])).toEqual(expected);
  await expect(cluster.restore({ target: { backup: 'second' } })).rejects.toThrow(/backups.* is damaged: the state hash/);
  await cluster.open().writeManifest(backup);
  cluster.files.get(partName(backup, 0))!.fill(0, backup.bytes - 1000, backup.bytes - 900);
  expect(keysIn([(await cluster.restore({})).state])).toEqual(expected);
});

test('a log that leads to another state is not restored', async () => {
  const cluster = await archived();
  const { folder, segments } = timelineOf(cluster);
  const segment = cluster.files.get(segmentName(folder, segments.at(-1)!))!;
  segment.write('late', segment.lastIndexOf('soon'));
  await expect(cluster.restore({})).rejects.toThrow(/log in the archive is damaged/);
});

test('after the storage has failed, the member continues with the segment that could not be read', async () => {
  const [cluster, member] = [await archived(), new EmptyMember()];
  const { folder, segments, backups } = timelineOf(cluster);
  const archive = cluster.open();
  const [read, failing] = [archive.read.bind(archive), new Set([segmentName(folder, segments.at(-1)!)])];
  archive.read = async (name) => (failing.delete(name) ? Promise.reject(new Error('SlowDown')) : read(name));
  const restorer = restorerOf(cluster, member, archive);
  await restorer.run(AbortSignal.abort());
  expect(restorer.report().problem).toBe('SlowDown');
  for (const backup of backups) failing.add(partName(backup, 0));
  await restorer.run(AbortSignal.abort());
  expect(snapshotOf(member.state!).equals(snapshotOf(cluster.shard(0).state))).toBe(true);
});

test('a member that restarts after the replay never becomes a cluster without the keys', async () => {
  const [cluster, member] = [await archived(), new EmptyMember()];
  const restoreChunk = member.client.restoreChunk.bind(member.client);
  member.client.restoreChunk = async (...call) => {
    if (member.blobs.length === 0) member.upload = newUpload();
    return restoreChunk(...call);
  };
  const restorer = restorerOf(cluster, member);
  await restorer.run(AbortSignal.abort());
  expect(member.state).toBeNull();
  await restorer.run(AbortSignal.abort());
  expect(member.state?.keys).toBe(cluster.shard(0).state.keys);
});

test('a member that is not reachable yet is reported after a minute, and until its replay has begun', async () => {
  const [cluster, member] = [await archived(), new EmptyMember()];
  const post = member.client.post.bind(member.client);
  member.client.post = () => Promise.reject(new Error('ENOTFOUND'));
  const restorer = restorerOf(cluster, member);
  await restorer.run(AbortSignal.abort());
  expect(restorer.report().problem).toBeNull();
  cluster.nowMs += 60_000;
  expect(restorer.report().problem).toBe('ENOTFOUND');
  const problems: unknown[] = [];
  member.client.post = (...call) => (problems.push(restorer.report().problem), post(...call));
  await restorer.run(AbortSignal.abort());
  expect(problems.slice(0, 2)).toEqual(['ENOTFOUND', null]);
});

/** The sizes that the member names when it has no room for a replay. */
function refusedSizesOf({ client }: EmptyMember): readonly number[] {
  const sizes: number[] = [];
  const note = (error: unknown): never => {
    sizes.push(Number(/needs (\d+) bytes/.exec(String(error))?.[1]));
    throw error;
  };
  const [post, replayBytes] = [client.post.bind(client), client.replayBytes.bind(client)];
  client.post = (...call) => post(...call).catch(note);
  client.replayBytes = (...call) => replayBytes(...call).catch(note);
  return sizes;
}

test('a member stops at the first entry that exceeds its limit, also if a short log adds much data', async () => {
  const [cluster, member] = [new ShardedArchive(), new EmptyMember(3 * LONG.length)];
  await cluster.add(0);
  for (const name of 'abcdefghijkl') cluster.shard(0).apply(commandOf('SETRANGE', name, String(LONG.length), 'x'));
  await cluster.archive();
  const sizes = refusedSizesOf(member);
  await cluster.restore({}, member);
  expect(sizes.map((bytes) => Math.floor(bytes / LONG.length))).toEqual([3]);
});

test('the S3 objects of shard 0 count towards the limit while the member replays further shards', async () => {
  const cluster = new ShardedArchive();
  for (const number of [0, 1]) await cluster.add(number);
  Array.from(cluster.move(0, 1, [{ first: 8000, last: 16_383 }]));
  for (let count = 0; count < 50; count += 1) cluster.upload(0);
  cluster.shard(1).apply(commandOf('SET', 'a', 'x'.repeat(cluster.shard(0).state.dataBytes)));
  cluster.nowMs += 10_000;
  await cluster.archive();
  const member = new EmptyMember(Math.floor(0.9 * (await cluster.restore({})).state.dataBytes));
  const sizes = refusedSizesOf(member);
  await cluster.restore({}, member);
  expect(sizes).toHaveLength(1);
});
