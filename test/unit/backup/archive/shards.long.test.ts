/** S25: archives of several shards, whose logs and clocks are separate. */
import { describe, expect, test } from '@jest/globals';
import { restorePointIn } from '../../../../src/api/shards.ts';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import { restore } from '../../../../src/backup/archive/restore.ts';
import { CONTENT_MARGIN_MS } from '../../../../src/backup/archive/cut.ts';
import type { RestoreTarget } from '../../../../src/backup/archive/choose-backup.ts';
import { countSlots, joinRanges, SLOTS, slotsWithout } from '../../../../src/base/slots.ts';
import { locatedBlobs } from '../../../../src/interfaces/s3/objects/relocation.ts';
import { rowsOf } from '../../../../src/interfaces/s3/objects/records.ts';
import { usedShards } from '../../../../src/interfaces/s3/objects/locations.ts';
import { CLUSTER_ID, KEYS, keysIn, Shard, ShardedArchive } from './sharded-archive.ts';

const LOW = [{ first: 0, last: 5000 }];
const HIGH = [{ first: 9000, last: 16_383 }];
const PART_OF_BOTH = [{ first: 12_000, last: 14_000 }];

const wholeKeys = async (cluster: ShardedArchive, target: RestoreTarget) =>
  keysIn([(await restore(cluster.open(), target)).state]);

function windowOf(cluster: ShardedArchive) {
  const {
    earliestRecoverableTime = '',
    latestRecoverableTime = '',
    gaps = [],
  } = cluster.shard(0).archiver.verifier.recoverable ?? {};
  const [fromMs, toMs] = [Date.parse(earliestRecoverableTime), Date.parse(latestRecoverableTime)];
  const isInGap = (timeMs: number): boolean =>
    gaps.some(({ from = '', to = '' }) => Date.parse(from) < timeMs && timeMs < Date.parse(to));
  return { fromMs, toMs, gaps, has: (timeMs: number) => fromMs <= timeMs && timeMs <= toMs && !isInGap(timeMs) };
}

/** Exactly the reported times can be restored, and each has exactly the writes up to it. */
async function expectTrueWindow(cluster: ShardedArchive, times: readonly number[]): Promise<void> {
  const window = windowOf(cluster);
  for (const timeMs of times) {
    const keys = await wholeKeys(cluster, { timeMs }).catch((error: unknown) => (window.has(timeMs) ? String(error) : null));
    expect({ timeMs, keys }).toEqual({ timeMs, keys: window.has(timeMs) ? cluster.keysAt(timeMs) : null });
  }
}

async function threeShards(skews: readonly number[] = [], featureLevel = 5): Promise<ShardedArchive> {
  const cluster = new ShardedArchive(featureLevel);
  await cluster.add(0, skews[0]);
  cluster.write();
  for (const number of [1, 2]) await cluster.add(number, skews[number]);
  Array.from(cluster.move(0, 1, HIGH));
  Array.from(cluster.move(0, 2, LOW));
  await cluster.archive();
  return cluster;
}

async function restoreInto(cluster: ShardedArchive, count: number, target: RestoreTarget = {}) {
  const first = await cluster.restore({ target, shard: { number: 0, count } });
  const { timeMs } = restorePointIn(first.state.shard?.directory.id) ?? {};
  const shards = [first];
  for (let number = 1; number < count; number += 1)
    shards.push(await cluster.restore({ target: { timeMs }, shard: { number, count } }));
  return shards;
}

test.each([
  [[0, 0, 0], 5],
  [[0, 45, -45], 6],
  [[40, -25, 10], 5],
])('every time can be restored while shards come and go, with clocks that are off by %j ms', async (skews, featureLevel) => {
  const cluster = await threeShards(skews, featureLevel);
  Array.from(cluster.move(1, 2, PART_OF_BOTH, 'refuse'));
  Array.from(cluster.move(1, 0, PART_OF_BOTH, 'cancel'));
  await cluster.archive();
  cluster.shard(2).archiver = cluster.shard(2).startArchiver();
  Array.from(cluster.move(2, 1, LOW));
  await cluster.remove(2);
  await cluster.add(2, -(skews[2] ?? 0));
  Array.from(cluster.move(1, 2, [...LOW, ...PART_OF_BOTH]));
  cluster.nowMs += 100;
  await cluster.archive();
  const [times, window] = [cluster.entryTimes, windowOf(cluster)];
  expect(times.filter((timeMs) => timeMs >= window.fromMs && !window.has(timeMs))).toEqual([]);
  await expectTrueWindow(cluster, times);
});

test.each([0, 1])('the window is true at every step of a move, if the archiver of shard %i is behind', async (late) => {
  for (const skewMs of [-30, 30]) {
    const cluster = await threeShards([0, skewMs, 0]);
    for (const step of cluster.move(1, 0, PART_OF_BOTH)) {
      for (const shard of cluster.shards) if (shard.number !== late || step === 'copied') await shard.archive();
      await cluster.shard(0).archiver.verifier.run(`${CLUSTER_ID}/1-0000000000000000`, []);
      const { toMs } = windowOf(cluster);
      await expectTrueWindow(cluster, [toMs, toMs + 1]);
      expect(await wholeKeys(cluster, {})).toEqual(cluster.keysAt(toMs));
    }
  }
});

test('a gap in the log of one shard is a gap for the cluster, also if slots moved in it', async () => {
  const cluster = await threeShards([0, 20, 0]);
  const startMs = cluster.nowMs;
  Array.from(cluster.move(0, 1, [{ first: 6000, last: 8000 }]));
  cluster.shard(1).forgotten = cluster.shard(1).entries.length;
  await cluster.archive();
  cluster.nowMs += 50;
  cluster.write();
  cluster.nowMs += 50;
  await cluster.archive();
  expect(windowOf(cluster).gaps).toHaveLength(1);
  await expectTrueWindow(
    cluster,
    cluster.entryTimes.filter((timeMs) => timeMs >= startMs),
  );
});

describe('a restore into', () => {
  test.each([1, 2, 3, 5])('%i shards has each slot and the content of each object once', async (count) => {
    const cluster = await threeShards([0, 30, -30]);
    for (const number of [0, 1, 2, 0, 1, 2, 1, 2]) cluster.upload(number);
    const moving = cluster.move(1, 2, PART_OF_BOTH);
    for (let step = 0; step < 3; step += 1) moving.next();
    const timeMs = cluster.nowMs;
    Array.from(moving);
    cluster.upload(2);
    cluster.nowMs += 2 * CONTENT_MARGIN_MS;
    await cluster.archive();
    const shards = await restoreInto(cluster, count, { timeMs });
    expect(keysIn(shards.map(({ state }) => state))).toEqual(cluster.keysAt(timeMs));
    const owned = shards.flatMap(({ state }) => state.shard?.owned ?? [{ first: 0, last: SLOTS - 1 }]);
    expect([countSlots(owned), countSlots(joinRanges(owned))]).toEqual([SLOTS, SLOTS]);
    const names = shards[0]!.state.spaces.view('objects');
    const located = locatedBlobs(names);
    expect(located.map(({ id }) => id).sort()).toEqual(cluster.objectsAt(timeMs));
    expect(new Set(located.map(({ shard }) => shard)).size).toBeGreaterThanOrEqual(Math.min(count, 3));
    for (const [number, { state, blobs }] of shards.entries()) {
      const expected = located.flatMap(({ shard, copy }) => (shard === number ? [copy] : [])).sort();
      expect([blobs.toSorted(), [...rowsOf(state.spaces.view('objects'), 'blobs')].map(([id]) => id)]).toEqual([
        expected,
        expected,
      ]);
      expect(usedShards(names).get(number) ?? 0).toBe(number === 0 ? 0 : expected.length);
    }
  });

  test('several shards works with the archive of a cluster that always had one, which has no summary', async () => {
    const cluster = new ShardedArchive();
    await cluster.add(0);
    cluster.write();
    for (let count = 0; count < 8; count += 1) cluster.upload(0);
    await cluster.archive();
    const shards = await restoreInto(cluster, 2);
    expect(keysIn(shards.map(({ state }) => state))).toEqual(cluster.keysAt(Infinity));
    expect(shards.flatMap(({ blobs }) => blobs).sort()).toEqual(cluster.objectsAt(Infinity));
    expect([...cluster.files.keys()].join()).not.toContain('summaries');
  });
});

test('a time is not recoverable before the archive of another shard has the content of its objects', async () => {
  const cluster = await threeShards([0, 1000, 0]);
  cluster.upload(0);
  cluster.nowMs += 2 * CONTENT_MARGIN_MS;
  await cluster.archive();
  cluster.upload(1);
  for (const number of [2, 0]) await cluster.shard(number).archive();
  expect((await cluster.restore({})).blobs).toEqual(cluster.objectsAt(windowOf(cluster).toMs));
  expect(cluster.objectsAt(windowOf(cluster).toMs)).toHaveLength(1);
});

test('a named backup has every write before its request, also on a shard whose clock is ahead', async () => {
  const cluster = await threeShards([0, 500, 0]);
  const before = cluster.keysAt(Infinity);
  for (let round = 0; round < 2; round += 1) await cluster.archive('nightly');
  await expect(wholeKeys(cluster, { backup: 'nightly' })).rejects.toThrow('does not cover');
  cluster.nowMs += 600;
  cluster.write();
  await cluster.archive();
  expect(await wholeKeys(cluster, { backup: 'nightly' })).toEqual(before);
  expect(cluster.shard(0).archiver.archive.timelines[0]?.backups.at(-1)?.whole?.keys).toBe(24);
});

describe('a restore fails and names the cause', () => {
  test.each(['summaries', 'shards'])('if a shard is missing in the folder %s', async (folder) => {
    const cluster = await threeShards();
    const timeMs = windowOf(cluster).toMs;
    for (const name of cluster.files.keys()) if (name.includes(`/${folder}/orders.shard-2.`)) cluster.files.delete(name);
    for (const target of [{}, { timeMs }]) await expect(wholeKeys(cluster, target)).rejects.toThrow(/shard 2.* missing/);
  });

  test('if all summaries are missing', async () => {
    const cluster = await threeShards();
    for (const name of cluster.files.keys()) if (name.includes('/summaries/')) cluster.files.delete(name);
    for (const count of [1, 2]) await expect(restoreInto(cluster, count)).rejects.toThrow('had several shards');
  });

  test('if the archive of one shard ends long before the others', async () => {
    const cluster = await threeShards();
    const { toMs } = windowOf(cluster);
    cluster.nowMs += 3_600_000;
    cluster.write();
    for (const number of [2, 0]) await cluster.shard(number).archive();
    await expect(wholeKeys(cluster, {})).rejects.toThrow(/shard 1 .*restoreFrom.time/);
    for (const timeMs of [1, toMs + 1000])
      await expect(wholeKeys(cluster, { timeMs })).rejects.toThrow(
        new RegExp(`restoreFrom.time.* to ${new Date(toMs).toISOString()}$`),
      );
  });
});

test('the archive of a removed shard is deleted once it is outside the window, which stays true', async () => {
  const cluster = await threeShards();
  Array.from(cluster.move(2, 1, LOW));
  await cluster.remove(2);
  const hasFiles = (): boolean => [...cluster.files.keys()].some((name) => name.includes('shard-2'));
  const { ledger } = cluster.shard(0).archiver.verifier;
  await ledger.prune(cluster.nowMs - 20);
  expect(hasFiles()).toBe(true);
  cluster.nowMs += 1000;
  cluster.write();
  await cluster.archive();
  await ledger.prune(cluster.nowMs - 20);
  expect(hasFiles()).toBe(false);
  await expectTrueWindow(
    cluster,
    cluster.entryTimes.filter((_, at) => at % 4 === 0),
  );
});

describe.each([
  [1, 0, 1],
  [1, 1, 2],
  [0, 0, 2],
])('lost shard %i takes exactly the slots that no other shard serves, after a move from %i to %i', (number, from, to) => {
  const STEPS = ['copied', 'sealed', 'decided', 'learned'];
  test.each(STEPS.flatMap((step) => [[step, true] as const, [step, false] as const]))(
    'was %s; its archive is complete: %s',
    async (last, isComplete) => {
      const cluster = await threeShards();
      const slots = from === 0 ? [{ first: 6000, last: 8000 }] : PART_OF_BOTH;
      const archived = cluster.keysAt(Infinity);
      for (const step of cluster.move(from, to, slots)) if (step === last) break;
      const running = cluster.shards.filter((shard) => shard.number !== number);
      for (const shard of isComplete ? cluster.shards : running) await shard.archive();
      const [owners, lostEpochs] = [
        cluster.claimsOf(running),
        cluster.claimsOf([cluster.shard(number)]).map(({ epoch }) => epoch),
      ];
      const { state } = await cluster.restore({ lost: { clusterId: CLUSTER_ID, number, owners, alsoLost: [] } });
      const { owned, map } = state.shard!;
      const served = running.flatMap((shard) => shard.state.shard!.served);
      expect(slotsWithout(owned, served)).toEqual(owned);
      expect(countSlots(joinRanges([...owned, ...owners]))).toBe(SLOTS);
      expect(map.claimOf(owned[0]!.first).epoch).toBeGreaterThan(Math.max(...lostEpochs));
      // The others learn the claims, and keep the keys of sealed slots that the lost shard has not taken.
      for (const shard of running) shard.step({ type: 'learn', claims: map.claims });
      const others = running.flatMap((shard) => [...shard.state.contents()].map(({ key }) => key.toString()));
      const own = keysIn([state]);
      expect([...Object.keys(own), ...others].sort()).toEqual(Object.keys(archived).sort());
      for (const [key, value] of Object.entries(own))
        expect(isComplete ? value : value.slice(0, archived[key]?.length)).toBe(
          (isComplete ? cluster.keysAt(Infinity) : archived)[key],
        );
    },
  );
});

test.each([1, 2])(
  'the claims of %i restored shards follow all in the archive, which a restore in place continues',
  async (count) => {
    const cluster = await threeShards();
    const epochs = (await restoreInto(cluster, count)).map(
      ({ state: { shard } }) => shard?.map.claimOf(shard.owned[0]!.first).epoch ?? 0,
    );
    expect(Math.min(...epochs)).toBeGreaterThan(Math.max(...cluster.claimsOf(cluster.shards).map(({ epoch }) => epoch)));
  },
);

test('a Backup that is requested before the first one of a sharded cluster covers all shards', async () => {
  const cluster = await threeShards();
  cluster.write();
  cluster.files.clear();
  for (const shard of cluster.shards) shard.archiver = shard.startArchiver();
  for (let round = 0; round < 3; round += 1) await cluster.archive('early');
  const backups = cluster.shard(0).archiver.archive.timelines.flatMap((timeline) => timeline.backups);
  expect(backups.filter(({ requests }) => requests.length > 0).map(({ whole }) => whole?.keys)).toEqual([KEYS.length]);
});

test('sealed slots are not recoverable from their source while a new shard may already serve them', async () => {
  const cluster = await threeShards();
  await cluster.add(3);
  await cluster.archive();
  for (const step of cluster.move(1, 3, PART_OF_BOTH)) if (step === 'decided') break;
  const timeMs = cluster.nowMs;
  cluster.nowMs += 10;
  for (const number of [2, 1, 0]) await cluster.shard(number).archive();
  await expect(wholeKeys(cluster, { timeMs })).rejects.toThrow('shard 3 does not cover');
  await cluster.archive();
  expect(await wholeKeys(cluster, { timeMs })).toEqual(cluster.keysAt(timeMs));
});

test('the last time with all shards stays while the archiver of one fails for longer than the window', async () => {
  const cluster = await threeShards();
  const { toMs } = windowOf(cluster);
  const days = async (numbers: readonly number[]): Promise<void> => {
    for (let day = 0; day < 3; day += 1) {
      cluster.nowMs += 26 * 3_600_000;
      cluster.write();
      for (const number of numbers) await cluster.shard(number).archive();
    }
    for (const number of numbers) {
      const archiver = new Archiver({ ...cluster.shard(number).startArchiver().parts, recoveryWindowMs: 3_600_000 });
      // The first round only finds the leader.
      for (let round = 0; round < 2; round += 1) await archiver.run(AbortSignal.abort());
    }
  };
  await days([2, 0]);
  expect(await wholeKeys(cluster, { timeMs: toMs })).toEqual(cluster.keysAt(toMs));
  await days([2, 1, 0]);
  await expect(wholeKeys(cluster, { timeMs: toMs })).rejects.toThrow('cannot restore to');
});

test('a source stops counting at the take-over, also once that has expired in the archive of the target', async () => {
  const cluster = await threeShards();
  await cluster.add(3);
  Array.from(cluster.move(1, 3, PART_OF_BOTH));
  const timeMs = cluster.nowMs;
  for (const step of cluster.move(3, 0, PART_OF_BOTH)) if (step === 'sealed') break;
  for (let round = 0; round < 3; round += 1) await cluster.archive('sealed');
  const { archive } = cluster.shard(3).archiver;
  await archive.prune(archive.timelines[0]!, cluster.nowMs);
  await cluster.archive();
  await expectTrueWindow(cluster, [timeMs]);
});

test('a lost shard is restored if a take-over is later than the end of its archive, because its clock was behind', async () => {
  const cluster = await threeShards([0, -500, 0]);
  const keys = Object.keys(cluster.keysAt(Infinity));
  Array.from(cluster.move(2, 1, LOW));
  await cluster.archive();
  const owners = cluster.claimsOf([cluster.shard(0), cluster.shard(2)]);
  const { state } = await cluster.restore({ lost: { clusterId: CLUSTER_ID, number: 1, owners, alsoLost: [] } });
  expect(Object.keys(keysIn([state, cluster.shard(0).state])).sort()).toEqual(keys.sort());
});

test('a new shard that is archived, but never joins, does not keep the cluster from being restored', async () => {
  const cluster = new ShardedArchive();
  await cluster.add(0);
  await new Shard(cluster, 1, 0).archive();
  cluster.write();
  await cluster.archive();
  expect(await wholeKeys(cluster, {})).toEqual(cluster.keysAt(Infinity));
});
