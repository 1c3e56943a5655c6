/** What the operator reports and decides about volumes and caches. */
import { expect, test } from '@jest/globals';
import type { NodeCache, NodeStatus } from '../../../../src/api/node-status.ts';
import type { SizedMember } from '../../../../src/api/sizing.ts';
import type { StorageClusterSpecInput, StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import { clusterView } from '../../../../src/tools/inspect/view/cluster-view.ts';
import { plain } from '../../../../src/tools/inspect/view/paint.ts';
import { statusTree } from '../../../../src/tools/inspect/view/status-tree.ts';
import { planAutoscale } from '../../../../src/operator/plan/volumes/autoscale.ts';
import type { Observation } from '../../../../src/operator/plan/observation.ts';
import { misfitOf, restorableBytesOf } from '../../../../src/operator/plan/backups/restore-fit.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import { deriveStatus } from '../../../../src/operator/status/derive.ts';
import { statusPatch } from '../../../../src/operator/status/difference.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import { answered, healthy, nodeStatus, NOW_MS, planOf } from '../../../support/operator-observation.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const WARM: NodeCache = { hitRatio: 1, waitShare: 0, isTooSmall: false, memoryLimitBytes: 512 * MIB };

/** Member 1 has this cache, and member 2 the fullest volume. */
function observed(cache: Partial<NodeCache>, spec: StorageClusterSpecInput = {}, dataBytesMax = 4 * GIB): Observation {
  const reportOf = (ordinal: number) => ({
    ...{ dataBytes: 100 * MIB, dataBytesMax, diskTotalBytes: 10 * GIB, diskFreeBytes: (9 - ordinal) * GIB },
    cache: ordinal === 1 ? { ...WARM, ...cache } : WARM,
  });
  return healthy(3, spec, (ordinal) => ({ node: answered(nodeStatus(ordinal, reportOf(ordinal))) }));
}

function statusOf(observation: Observation, previous = observation.shard.cluster.status, afterMs = 0): StorageClusterStatus {
  const later = { ...observation, shard: firstShard({ ...observation.shard.cluster, status: previous }) };
  return deriveStatus(later, planOf(later), NOTHING_DONE, NOW_MS + afterMs);
}

test('the status and its tree show the worst of each number', () => {
  const status = statusOf(observed({ hitRatio: 0.912, waitShare: 0.2 }));
  expect(statusTree(clusterView({ ...observed({}).shard.cluster, status }, NOW_MS), plain, NOW_MS)).toContain(
    'Storage  volume 30% full, data at 2% of its limit, 91% cache hits, waiting for pages 20% of the time\n',
  );
});

test('the numbers cause a write at most once a minute, and none if they hardly change (S20)', () => {
  const first = statusOf(observed({}));
  expect(statusPatch(first, statusOf(observed({ hitRatio: 0.8 }), first, 59_000))).toBeNull();
  expect(statusOf(observed({ hitRatio: 0.8 }), first, 60_000).storage?.cacheHitPercent).toBe(80);
  expect(statusPatch(first, statusOf(observed({ hitRatio: 0.999, waitShare: 0.001 }), first, 200_000))).toBeNull();
});

test('the memory grows for misses, within its bounds and once for each rollout', () => {
  const plan = (cache: Partial<NodeCache>, spec: StorageClusterSpecInput = {}, dataBytesMax?: number) => {
    const observation = observed(cache, { storage: { size: '10Gi' }, autoscale: { memoryMax: '4Gi' }, ...spec }, dataBytesMax);
    const planned = planAutoscale(observation.shard.cluster, [observation], NOW_MS);
    return planned?.type === 'grow' ? planned.decisions : (planned?.because ?? null);
  };
  const small = { isTooSmall: true };
  expect(plan({ hitRatio: 0.5, waitShare: 1 })).toBeNull();
  expect(plan(small)).toEqual({ memory: '768Mi' });
  expect(plan(small, { autoscale: { memoryMax: '600Mi' } })).toEqual({ memory: '600Mi' });
  expect(plan(small, { autoscale: { memoryMax: '512Mi' } })).toContain('Raise spec.autoscale.memoryMax');
  expect(plan(small, { autoscale: { shardsMax: 2 } })).toBeNull();
  expect(plan(small, { storage: { size: '1Gi' }, autoscale: { memoryMax: '4Gi', storageSizeMax: '2Gi' } })).toEqual({
    memory: '768Mi',
    storageSize: '1178Mi',
    storageGrowthTimes: [expect.any(String)],
  });
  const raised = { podTemplate: { spec: { resources: { limits: { memory: '768Mi' } } } } };
  expect(plan({ ...small, memoryLimitBytes: 768 * MIB }, raised)).toBeNull();
  // Its data would grow with the memory.
  expect(plan(small, {}, 204 * MIB)).toBeNull();
});

test.each([
  [1, null],
  [3.5, { shards: 2 }],
])('%d GiB of data are measured against a maxmemory above the memory', (data, expected) => {
  const report = { dataBytes: data * GIB, dataBytesMax: 4 * GIB, cache: WARM };
  const observation = healthy(3, { autoscale: { memoryMax: '4Gi', shardsMax: 20 } }, (ordinal) => ({
    node: answered(nodeStatus(ordinal, report)),
  }));
  const planned = planAutoscale(observation.shard.cluster, [observation], NOW_MS);
  expect(planned?.type === 'grow' ? planned.decisions : planned).toEqual(expected);
});

test('a restore in place may have as much data as a new member accepts, whatever the old ones report', () => {
  const restorableMib = (spec: StorageClusterSpecInput, featureLevel: number, ...members: readonly SizedMember[]): number => {
    const { cluster } = healthy(3, { storage: { size: '10Gi' }, ...spec }).shard;
    return Math.round(
      restorableBytesOf({
        cluster: { ...cluster, status: { ...cluster.status, featureLevel } },
        volumeSize: '10Gi',
        oldMembers: members,
      }) / MIB,
    );
  };
  expect([restorableMib({}, 4), restorableMib({}, 4, { dataBytesMax: GIB })]).toEqual([4096, 4096]);
  const compressing = { dataBytesMax: 40 * GIB, isLimitedByVolume: true, storedBytes: GIB, diskTotalBytes: 10 * GIB };
  expect(restorableMib({}, 5, compressing)).toBe(4403);
  expect(restorableMib({}, 5, { ...compressing, diskTotalBytes: 100 * GIB })).toBe(4403);
  expect(restorableMib({ limits: { dataBytesMax: '1Gi' } }, 4)).toBe(1024);
  expect(restorableMib({ eviction: { policy: 'allkeys-lru' } }, 4, { dataBytesMax: 4 * GIB, isLimitedByVolume: true })).toBe(205);
});

const withReport = (report: Partial<NodeStatus>) =>
  healthy(3, {}, (ordinal) => (ordinal === 1 ? { node: answered(nodeStatus(1, report)) } : {}));

test.each([
  ['WritesStopped', { writesStopped: 'its volume has no room for the log' }, 'cannot write: its volume has no room for the log'],
  [
    'DiskDamaged',
    { damage: { message: 'page 7 is damaged', step: 'no-intact-member', isStopped: false } },
    'page 7 is damaged; no intact member',
  ],
] as const)('%s is in the conditions and beside the member', (reason, report, text) => {
  const { conditions, members } = statusOf(withReport(report));
  expect(conditions?.find(({ type }) => type === 'Degraded')).toMatchObject({ reason, message: expect.stringContaining(text) });
  expect(members?.[1]?.message).toContain(text);
});

test('damage causes one event, even if it is already repaired', () => {
  const seen = withReport({ scrub: { passes: 0, damagesFound: 1, damaged: null } });
  expect(planOf(seen).events).toMatchObject([{ reason: 'DiskDamaged' }]);
  expect(planOf({ ...seen, shard: firstShard({ ...seen.shard.cluster, status: statusOf(seen) }) }).events).toEqual([]);
});

test.each([
  ['3Gi', 3, 9, /limits.dataBytesMax/],
  ['30Gi', 4, 7, /^fits/],
  ['30Gi', 4, 8, /raise spec.storage.size/],
  ['15Gi', 4, 7, /limits.dataBytesMax/],
])('on 10Gi, a limit of %s promises %i GiB; 20 GiB that take %i GiB on disk: %s', (dataBytesMax, promised, stored, expected) => {
  const { cluster } = observed({}, { limits: { dataBytesMax }, storage: { size: '10Gi' } }).shard;
  const members = { cluster: { ...cluster, status: { featureLevel: 6 } }, volumeSize: '10Gi', oldMembers: [] };
  expect(restorableBytesOf(members)).toBe(promised * GIB);
  expect(
    misfitOf(members, {
      id: 'drill',
      problem: null,
      startedTime: '',
      durationMs: 0,
      dataBytes: 20 * GIB,
      storedBytes: stored * GIB,
    }) ?? 'fits',
  ).toMatch(expected);
});
