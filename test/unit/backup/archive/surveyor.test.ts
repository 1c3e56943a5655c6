import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import { findRepetition, Surveyor } from '../../../../src/backup/archive/surveyor.ts';
import { ShardedArchive } from './sharded-archive.ts';

/** Adds a cluster to the archive, with a backup of its name. Returns a time that it covers. */
async function live(cluster: ShardedArchive, id: string, origin?: string): Promise<number> {
  [cluster.id, cluster.shards] = [id, []];
  cluster.nowMs += 60_000;
  await cluster.add(0);
  await cluster.archive(id);
  const timeMs = cluster.nowMs;
  cluster.write();
  await cluster.archive();
  const archiver = new Archiver({ ...cluster.shard(0).archiver.parts, recoveryWindowMs: 3_600_000 });
  archiver.report({ wanted: [], origin });
  // The first round finds the leader.
  for (let round = 0; round < 2; round += 1) await archiver.run(AbortSignal.abort());
  return timeMs;
}

test('a request repeats a restore once a cluster has come from it, however many clusters have followed', async () => {
  const cluster = new ShardedArchive();
  const find = (request: string) => findRepetition(cluster.open(), request, { backup: 'first' });
  expect(await find('old')).toBeNull();
  await live(cluster, 'first', 'install');
  expect(await find('old')).toBeNull();
  await live(cluster, 'second', 'old');
  const lastTime = cluster.shard(0).archiver.verifier.recoverable?.latestRecoverableTime;
  expect(await find('old')).toEqual({ lastClusterId: 'second', lastTime, isCertain: true });
  await live(cluster, 'third', 'other');
  expect([await find('old'), await find('new')]).toMatchObject([{ lastClusterId: 'third', isCertain: true }, null]);
});

test('without records, every cluster that wrote after the requested point may have come from it', async () => {
  const cluster = new ShardedArchive();
  const find = (target: object) => findRepetition(cluster.open(), 'old', target);
  const timeMs = await live(cluster, 'first');
  const [points, anotherArchive] = [[{ backup: 'first' }, { timeMs }, { clusterId: 'first' }], {}];
  for (const point of points) expect(await find(point)).toBeNull();
  expect(await find(anotherArchive)).toMatchObject({ lastClusterId: 'first', isCertain: false });
  await live(cluster, 'second');
  for (const point of points) expect(await find(point)).toMatchObject({ lastClusterId: 'second', isCertain: false });
  expect(await find({ backup: 'second' })).toBeNull();
});

test('storage that cannot be listed gives a problem, and no result', async () => {
  const cluster = new ShardedArchive();
  cluster.store = { ...cluster.store, list: () => Promise.reject(new Error('access denied')) };
  const parts = { archive: cluster.open(), request: 'old', target: {}, clock: cluster.clock, log: pino({ enabled: false }) };
  const surveyor = new Surveyor(parts);
  await surveyor.run(AbortSignal.abort());
  expect(surveyor.report()).toEqual({ task: 'survey', problem: 'access denied' });
});
