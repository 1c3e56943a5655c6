import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import type { CheckRequest, CheckResult } from '../../../../src/api/archiver-calls.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import { RestoreChecker } from '../../../../src/backup/archive/restore-check.ts';
import { eventually } from '../../../support/system.ts';
import { CLUSTER_ID, KEYS, ShardedArchive } from './sharded-archive.ts';

async function withShards(count: number): Promise<ShardedArchive> {
  const cluster = new ShardedArchive();
  for (let number = 0; number < count; number += 1) await cluster.add(number);
  if (count > 1) Array.from(cluster.move(0, 1, [{ first: 0, last: 8000 }]));
  cluster.write();
  cluster.upload(count - 1);
  for (let round = 0; round < 2; round += 1) {
    cluster.nowMs += 2 * CONTENT_MARGIN_MS;
    await cluster.archive();
  }
  return cluster;
}

/** It gets the archive of a running archiver, which still lists files that are gone. */
async function check(cluster: ShardedArchive, request: Partial<CheckRequest> = {}): Promise<CheckResult | null> {
  const checker = new RestoreChecker({
    archive: cluster.shard(0).archiver.archive,
    clock: cluster.clock,
    log: pino({ enabled: false }),
  });
  checker.ask({ id: 'drill', shards: cluster.shards.length, ...request });
  await checker.start();
  await eventually('a result', () => checker.result !== null);
  return checker.result;
}

test.each([1, 2])('with %d shards, a check counts every key once, and fails without a chunk or a snapshot', async (count) => {
  const cluster = await withShards(count);
  const passed = { problem: null, clusterId: CLUSTER_ID, keys: KEYS.length + 1, objects: 1, contentBytes: 2000 };
  expect([await check(cluster), await check(cluster, { shards: 3 })]).toMatchObject([passed, passed]);
  expect((await check(cluster, { time: '2020-01-01T00:00:00Z' }))?.problem).toContain('restoreFrom.time');
  const damage = (part: string): void => {
    const name = [...cluster.files.keys()].findLast((each) => each.includes(part))!;
    cluster.files.set(name, Buffer.from('damaged'));
  };
  damage('/chunks/');
  expect((await check(cluster))?.problem).toContain('damagedObjects');
  expect((await check(cluster, { damagedObjects: 'Skip' }))?.problem).toBeNull();
  damage('/snapshots/');
  expect((await check(cluster, { damagedObjects: 'Skip' }))?.problem).toContain('is damaged');
});
