import { expect, test } from '@jest/globals';
import type { StorageCluster, StorageClusterSpecInput } from '../../../../src/api/storage-cluster.ts';
import { originOf, requestOf } from '../../../../src/operator/render/restore-source.ts';
import { healthy } from '../../../support/operator-observation.ts';

const storage = { s3: { bucket: 'backups' } };
const restoreFrom = { storage, cluster: 'orders', time: '2026-03-01T14:30:00Z' };

const clusterOf = (spec: StorageClusterSpecInput): StorageCluster => healthy(3, { backup: { storage }, ...spec }).shard.cluster;

test.each([
  {},
  { time: '2026-03-01T15:30:00+01:00' },
  { namespace: 'shop', damagedObjects: 'Skip', replaces: 'last' } as const,
  { storage: { s3: { bucket: 'backups', credentialsSecret: 'new', endpoint: 'https://new' }, encryptionSecret: 'new' } },
])('a request for the same data keeps the ID that archives have stored: %j', (change) => {
  expect(requestOf(clusterOf({ restoreFrom: { ...restoreFrom, ...change } }))).toBe('561ec92333cd0eb9');
});

test.each([
  { time: '2026-03-01T14:30:01Z' },
  { cluster: 'other' },
  { clusterId: 'first' },
  { storage: { ...storage, prefix: 'old' } },
])('a request for other data has another ID: %j', (change) => {
  expect(requestOf(clusterOf({ restoreFrom: { ...restoreFrom, ...change } }))).not.toBe(requestOf(clusterOf({ restoreFrom })));
});

test('after spec.restoreFrom is removed, only the status knows the origin', () => {
  const restored = (origin?: string): StorageCluster => ({
    ...clusterOf({}),
    status: { restore: { state: 'Completed', origin } },
  });
  expect([originOf(restored('old')), originOf(restored())]).toEqual(['old', undefined]);
});
