/** What the operator reports and decides for a cluster with the S3 API and the etcd API. */
import { describe, expect, test } from '@jest/globals';
import type { NodeObjects, NodeStatus } from '../../../../src/api/node-status.ts';
import { conditionOf, dataBytesMaxOf, defaultSpec, parseStatus } from '../../../../src/api/storage-cluster.ts';
import type { StorageClusterSpecInput, StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import { clusterView, STALE_AFTER_MS } from '../../../../src/tools/inspect/view/cluster-view.ts';
import { plain } from '../../../../src/tools/inspect/view/paint.ts';
import { statusTree } from '../../../../src/tools/inspect/view/status-tree.ts';
import { planAutoscale } from '../../../../src/operator/plan/volumes/autoscale.ts';
import { factsOf } from '../../../../src/operator/plan/facts.ts';
import type { Observation } from '../../../../src/operator/plan/observation.ts';
import { planSharding } from '../../../../src/operator/plan/shards/sharding.ts';
import { deriveStatus } from '../../../../src/operator/status/derive.ts';
import { statusPatch } from '../../../../src/operator/status/difference.ts';
import { chunkWarnings, INTERFACES_REFRESH_MS } from '../../../../src/operator/status/interfaces.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import { shardedStatus } from '../../../../src/operator/status/sharding.ts';
import { unseenStatus } from '../../../../src/operator/status/unreadable.ts';
import {
  answered,
  healthy,
  leaderOf,
  nodeStatus,
  NOW_MS,
  planOf,
  voters,
  shardOf,
} from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const [MIB, GIB] = [1024 ** 2, 1024 ** 3];
const OBJECTS: NodeObjects = {
  ...{ buckets: 2, objects: 1204, uploads: 1, chunks: 1300, chunkBytes: 1.5 * GIB, memoryBytes: MIB, missingChunks: 0 },
  ...{ chunksLackingCopies: 0, chunksWithoutCopies: 0, needed: [], garbageBlobs: 0, isFull: false },
};
const ETCD = { keys: 310, revision: 5120, compactedRevision: 4096, leases: 1, memoryBytes: 2 * MIB, watches: 4 };
const LIMIT = dataBytesMaxOf(defaultSpec({ version: '0.1.0' }));

/** Member 2 has the fullest volume. */
function observed(changes: Partial<NodeStatus> = {}, spec: StorageClusterSpecInput = {}): Observation {
  const reportOf = (ordinal: number) => ({
    ...{ interfaces: ['s3', 'etcd'], objects: OBJECTS, etcd: ETCD, dataBytesMax: 256 * MIB },
    ...{ diskTotalBytes: 10 * GIB, diskFreeBytes: (8 - ordinal) * GIB, ...changes },
  });
  const interfaces = { s3: { enabled: true }, etcd: { enabled: true } };
  return {
    ...healthy(3, { interfaces, ...spec }, (ordinal) => ({ node: answered(nodeStatus(ordinal, reportOf(ordinal))) })),
    leader: leaderOf({ members: voters(3), status: reportOf(0) }),
  };
}

function statusOf(observation: Observation, previous = observation.shard.cluster.status, afterMs = 0): StorageClusterStatus {
  const later = { ...observation, shard: firstShard({ ...observation.shard.cluster, status: previous }) };
  return deriveStatus(later, planOf(later), NOTHING_DONE, NOW_MS + afterMs);
}

function treeOf(status: StorageClusterStatus, nowMs = NOW_MS): string {
  const tree = statusTree(clusterView({ ...observed().shard.cluster, status }, nowMs), plain, nowMs);
  return tree.slice(tree.indexOf('├─ S3 API'));
}

const first = statusOf(observed());
const lacking = { objects: { ...OBJECTS, chunksLackingCopies: 3 } };
const lost = { objects: { ...OBJECTS, chunksLackingCopies: 3, chunksWithoutCopies: 1 } };

describe('status', () => {
  test("has the leader's numbers, the watches of all members and the fullest volume", () => {
    expect(treeOf(statusOf(observed(lost))).split('\n')).toEqual([
      '├─ S3 API  http://orders.shop.svc:9000',
      '│  ├─ 2 buckets, 1,204 objects, 1 multipart upload; 1.5Gi on disk, 1Mi in memory',
      '│  ├─ fullest volume: 4Gi of 10Gi used, 5Gi left for objects',
      '│  ├─ 3 chunks with too few copies',
      '│  └─ 1 chunk lost',
      '└─ etcd API  http://orders.shop.svc:2379',
      '   ├─ 310 keys, 1 lease, 12 watches; 2Mi in memory',
      '   └─ revision 5120, compacted at 4096',
      '',
    ]);
  });

  test('has no numbers for an API that is not enabled', () => {
    expect(statusOf(observed({ etcd: { ...ETCD, keys: 0 } }, { interfaces: {} }))).not.toHaveProperty('interfaces');
  });

  test('shows etcd keys that clients cannot read, because the API is not enabled', () => {
    const status = statusOf(observed({}, { interfaces: {} }));
    const tree = statusTree(clusterView({ ...observed().shard.cluster, status }, NOW_MS), plain, NOW_MS);
    expect(tree).toMatch(/etcd API {2}not served; clients need spec.interfaces.etcd.enabled .*\n.*310 keys/);
  });

  test('says to which time a cluster was restored', () => {
    expect(treeOf({ ...first, restore: { state: 'Completed', time: '2026-03-01T14:30:00Z' } })).toContain(
      'Restored  to 2026-03-01T14:30:00Z',
    );
  });

  test('has addresses but no numbers without a leader, after a failed reconcile, or if stale (S20)', () => {
    const unseen = unseenStatus(first, { reason: 'ReconcileFailed', message: 'forbidden' }, 2, NOW_MS);
    const leaderless = statusOf({ ...observed(), leader: null }, first, 1000);
    for (const tree of [treeOf(leaderless), treeOf({ ...first, ...unseen }), treeOf(first, NOW_MS + STALE_AFTER_MS + 1)])
      expect(tree).toMatch(/:9000\n.* not observed\n.*:2379\n.* not observed\n/);
  });

  test('is written once a minute while clients write, and not at all while they are idle (S20)', () => {
    const busy = observed({ objects: { ...OBJECTS, objects: 1205 }, etcd: { ...ETCD, revision: 5121 }, diskFreeBytes: GIB });
    expect(statusPatch(first, statusOf(busy, first, INTERFACES_REFRESH_MS - 1))).toBeNull();
    expect(statusOf(busy, first, INTERFACES_REFRESH_MS).interfaces).toMatchObject({
      s3: { objects: 1205 },
      etcd: { revision: 5121 },
    });
    expect(statusPatch(first, statusOf(observed(), first, 2 * INTERFACES_REFRESH_MS))).toBeNull();
  });

  test('stays valid if a member reports impossible numbers', () => {
    const status = statusOf(observed({ objects: { ...OBJECTS, objects: 0.5, chunkBytes: 1e300 }, diskFreeBytes: 1e12 }));
    expect(parseStatus(status).ok).toBe(true);
  });

  test.each([
    ['ChunksLackCopies', lacking, '3 chunks of objects are not on a majority of the voters.'],
    ['ChunksLost', lost, 'No member has an intact copy of 1 chunk, so some objects cannot be read.'],
  ])('reports %s immediately, with a condition and one event (S26)', (reason, report, message) => {
    const { conditions = [], interfaces } = statusOf(observed(report), first, 1000);
    expect(conditionOf(conditions, 'Degraded')).toMatchObject({ status: 'True', reason, message });
    expect(chunkWarnings(first.interfaces, interfaces)).toMatchObject([{ reason, note: message }]);
    expect(chunkWarnings(interfaces, interfaces)).toEqual([]);
  });

  test('reports missing copies immediately, even if Degraded has a more serious reason', () => {
    const full = statusOf(observed({ full: 'memory' }));
    expect(statusOf(observed({ ...lacking, full: 'memory' }), full, 1000).interfaces?.s3?.chunksLackingCopies).toBe(3);
  });
});

describe('status with two shards', () => {
  /** Shard 0 keeps content in shard 1, and its clock is wrong. */
  function statusWith(second: Observation): StorageClusterStatus {
    const shard = { number: 0, directory: null, owned: [], load: [], outgoing: null, objectShards: [{ number: 1, blobs: 9 }] };
    const own = observed({ shard, clockOffsetMs: 60_000 }, { shards: 2 });
    const shards = [own, second].map((observation, number) => {
      const facts = { ...factsOf(observation), shard: shardOf(own.shard.cluster, number) };
      return { number, facts, plan: planOf(observation), status: statusOf(observation) };
    });
    const { cluster } = own.shard;
    const others = { removing: [], lost: new Map(), unowned: [], taken: new Map() };
    const plan = planSharding({ cluster, shards, ...others });
    return shardedStatus({ cluster, shards, removing: 0, plan, failure: null }, NOW_MS);
  }

  test('counts the content of both, and reports lost chunks of the second (S26)', () => {
    const { interfaces, conditions = [] } = statusWith(observed({ ...lost, diskFreeBytes: 3 * GIB }));
    const counts = { objects: 1204, contentBytes: 3 * GIB, chunksLackingCopies: 3, chunksLost: 1, volumeUsedBytes: 7 * GIB };
    expect(interfaces?.s3).toMatchObject(counts);
    expect(conditionOf(conditions, 'Degraded')).toMatchObject({
      reason: 'ChunksLost',
      message: expect.stringMatching(/^Shard 1/),
    });
  });

  test('has no numbers for objects while a shard with content has no leader (S20)', () => {
    expect(Object.keys(statusWith({ ...observed(), leader: null }).interfaces ?? {})).toEqual(['etcd']);
  });
});

describe('autoscaling', () => {
  const planFor = (report: Partial<NodeStatus>, autoscale: NonNullable<StorageClusterSpecInput['autoscale']>) => {
    const observation = observed(report, { autoscale, storage: { size: '2Gi' } });
    return planAutoscale(observation.shard.cluster, [observation], NOW_MS);
  };

  test('grows a volume before uploads fail, although more than half of it is free', () => {
    const report = { diskTotalBytes: 2 * GIB, diskFreeBytes: 1.25 * GIB };
    expect(planFor(report, { storageSizeMax: '8Gi' })).toMatchObject({ decisions: { storageSize: '3Gi' } });
    expect(planFor({ ...report, objects: undefined }, { storageSizeMax: '8Gi' })).toBeNull();
  });

  test('adds memory only with volumes that hold the objects and the larger log', () => {
    const report = { dataBytes: 0.85 * LIMIT };
    expect(planFor(report, { memoryMax: '768Mi', storageSizeMax: '8Gi' })).toMatchObject({
      decisions: { memory: '768Mi', storageSize: '2714Mi' },
    });
    expect(planFor(report, { memoryMax: '768Mi' })).toMatchObject({ type: 'limited' });
  });

  test('adds no shard for data that stays in shard 0', () => {
    const dataBytes = 0.9 * LIMIT;
    expect(planFor({ dataBytes }, { shardsMax: 4 })).toMatchObject({ decisions: { shards: 2 } });
    expect(planFor({ dataBytes, etcd: { ...ETCD, memoryBytes: dataBytes } }, { shardsMax: 4 })).toMatchObject({
      type: 'limited',
    });
  });
});
