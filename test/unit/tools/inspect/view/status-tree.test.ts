import { describe, expect, test } from '@jest/globals';
import type { StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import { clusterView, STALE_AFTER_MS } from '../../../../../src/tools/inspect/view/cluster-view.ts';
import { coloured, plain } from '../../../../../src/tools/inspect/view/paint.ts';
import { statusTree } from '../../../../../src/tools/inspect/view/status-tree.ts';
import type { StoredStorageCluster } from '../../../../../src/system/kubernetes/objects.ts';

const nowMs = Date.parse('2026-03-01T12:00:00Z');
const ago = (seconds: number): string => new Date(nowMs - seconds * 1000).toISOString();

const status: StorageClusterStatus = {
  observedGeneration: 4,
  observedAt: ago(12),
  ready: '2/3',
  leader: 'orders-shard-0-0',
  term: 7,
  quorum: '2/3',
  version: '0.1.0',
  protocol: 'MultiPaxos',
  phase: 'Updating',
  members: [
    { name: 'orders-shard-0-0', role: 'Leader', ready: true, lag: 0, version: '0.1.0', node: 'worker-1' },
    { name: 'orders-shard-0-1', role: 'Follower', ready: true, lag: 100, version: '0.1.0', node: 'worker-2' },
    { name: 'orders-shard-0-2', role: 'Unknown', ready: false, message: 'pending: 0/3 nodes are available' },
  ],
  conditions: [
    {
      type: 'Ready',
      status: 'False',
      reason: 'MembersNotReady',
      message: 'orders-shard-0-2 not ready.',
      lastTransitionTime: ago(190),
    },
    {
      type: 'QuorumAvailable',
      status: 'True',
      reason: 'QuorumConfirmed',
      message: 'A leader confirmed.',
      lastTransitionTime: ago(7200),
    },
  ],
  blockedBy: [
    {
      gate: 'PodStart',
      member: 'orders-shard-0-2',
      since: ago(190),
      message: 'orders-shard-0-2 does not start: 0/3 nodes are available.',
      unblock: 'See kubectl describe pod orders-shard-0-2.',
    },
  ],
};

function stored(changes: Partial<StoredStorageCluster> = {}): StoredStorageCluster {
  const metadata = { name: 'orders', namespace: 'shop', uid: 'u', resourceVersion: '1', generation: 4 };
  return { metadata, spec: {}, status, ...changes };
}

const treeOf = (object: StoredStorageCluster): string => statusTree(clusterView(object, nowMs), plain, nowMs);

test('the tree shows roles, lag, conditions, and what blocks the cluster', () => {
  expect(treeOf(stored())).toBe(
    [
      'shop/orders  Updating  2/3 members ready, quorum 2/3, leader orders-shard-0-0 in term 7, version 0.1.0, protocol MultiPaxos, observed 12s ago',
      '├─ Members',
      '│  ├─ orders-shard-0-0  Leader    ready      lag 0    0.1.0  on worker-1',
      '│  ├─ orders-shard-0-1  Follower  ready      lag 100  0.1.0  on worker-2',
      '│  └─ orders-shard-0-2  Unknown   not ready  lag ?    -      -            pending: 0/3 nodes are available',
      '├─ Conditions',
      '│  ├─ Ready            False    MembersNotReady  3m10s  orders-shard-0-2 not ready.',
      '│  ├─ QuorumAvailable  True     QuorumConfirmed  120m   A leader confirmed.',
      '│  ├─ Progressing      Unknown  NotObserved      -      Not observed yet.',
      '│  ├─ Degraded         Unknown  NotObserved      -      Not observed yet.',
      '│  └─ Updated          Unknown  NotObserved      -      Not observed yet.',
      '└─ Blocked',
      '   └─ PodStart has blocked orders-shard-0-2 for 3m10s',
      '      ├─ why      orders-shard-0-2 does not start: 0/3 nodes are available.',
      '      └─ unblock  See kubectl describe pod orders-shard-0-2.',
      '',
    ].join('\n'),
  );
});

test('colours are the only difference on a terminal', () => {
  const view = clusterView(stored(), nowMs);
  const codes = new RegExp(`${String.fromCharCode(27)}\\[\\d+m`, 'g');
  const text = statusTree(view, coloured, nowMs);
  expect(text).toMatch(codes);
  expect(text.replaceAll(codes, '')).toBe(statusTree(view, plain, nowMs));
});

describe('S20: a status older than ten minutes is not the current state', () => {
  const old = { ...status, observedAt: new Date(nowMs - STALE_AFTER_MS - 1).toISOString() };

  test('everything is Unknown, and old values are shown as history', () => {
    expect(treeOf(stored({ status: old }))).toBe(
      [
        'shop/orders  Unknown  no confirmed leader, protocol MultiPaxos, observed 10m ago',
        '├─ note: the operator has not updated the status for 10m, so the state is unknown; the cluster stays available without the operator',
        '├─ Members',
        '│  ├─ orders-shard-0-0  Unknown  unknown  lag ?  -  -  was Leader 10m ago',
        '│  ├─ orders-shard-0-1  Unknown  unknown  lag ?  -  -  was Follower 10m ago',
        '│  └─ orders-shard-0-2  Unknown  unknown  lag ?  -  -',
        '└─ Conditions',
        '   ├─ Ready            Unknown  NotObserved  -  Was False (MembersNotReady) 10m ago.',
        '   ├─ QuorumAvailable  Unknown  NotObserved  -  Was True (QuorumConfirmed) 10m ago.',
        '   ├─ Progressing      Unknown  NotObserved  -  Not observed yet.',
        '   ├─ Degraded         Unknown  NotObserved  -  Not observed yet.',
        '   └─ Updated          Unknown  NotObserved  -  Not observed yet.',
        '',
      ].join('\n'),
    );
  });

  test('a status of exactly ten minutes is still current', () => {
    const edge = { ...status, observedAt: new Date(nowMs - STALE_AFTER_MS).toISOString() };
    expect(clusterView(stored({ status: edge }), nowMs)).toMatchObject({ stale: false, phase: 'Updating' });
  });

  test('a resource without a status is Unknown, too', () => {
    const view = clusterView({ ...stored(), status: undefined }, nowMs);
    expect(view).toMatchObject({ stale: true, phase: 'Unknown', observedAt: null, members: [] });
    expect(view.notes.join()).toContain('no operator has processed this StorageCluster yet');
  });
});

test('an invalid status is reported, and none of its values are used', () => {
  const view = clusterView(stored({ status: { ...status, term: 'seven' } }), nowMs);
  expect(view).toMatchObject({ phase: 'Unknown', stale: true, members: [] });
  expect(view.notes.join()).toContain('the status is invalid: status.term');
});

test('notes mention a deletion and a spec change that the operator has not processed', () => {
  const metadata = { ...stored().metadata, generation: 5, deletionTimestamp: ago(1) };
  expect(clusterView(stored({ metadata }), nowMs).notes).toEqual([
    'the cluster is being deleted',
    'the operator has not processed the latest change of the spec yet',
  ]);
});

test('TLS modes and users are shown, and users that members lack stand out', () => {
  const tls = { clients: 'AcceptBoth', members: 'Require', http: 'Require', source: 'Operator', expiresAt: ago(-60) } as const;
  const users = [
    { name: 'default', state: 'Applied' },
    { name: 'shop', state: 'Failed' },
  ] as const;
  const metadata = { name: 'orders', namespace: 'shop', uid: 'uid', resourceVersion: '1', generation: 4 };
  const text = statusTree(
    clusterView({ metadata, spec: { version: '0.1.0' }, status: { ...status, tls, users } }, nowMs),
    plain,
    nowMs,
  );
  expect(text).toMatch(/TLS .*clients AcceptBoth.*2026-03-01T12:01/);
  expect(text).toContain('default, shop (Failed)');
});
