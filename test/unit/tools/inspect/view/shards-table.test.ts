import { expect, test } from '@jest/globals';
import type { ShardReport } from '../../../../../src/api/shards.ts';
import type { StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import { clusterView } from '../../../../../src/tools/inspect/view/cluster-view.ts';
import { plain } from '../../../../../src/tools/inspect/view/paint.ts';
import { shardRow, shardsTable, shardsView } from '../../../../../src/tools/inspect/view/shards-table.ts';
import { statusTree } from '../../../../../src/tools/inspect/view/status-tree.ts';
import { leaderOf, NOW_MS, voters } from '../../../../support/operator-observation.ts';

const now = new Date(NOW_MS).toISOString();
const status: StorageClusterStatus = {
  observedAt: now,
  phase: 'Scaling',
  ready: '3/6',
  leader: 'orders-shard-0-0',
  sharding: { shards: 2, moves: [{ source: 0, target: 1, slots: 100, phase: 'copying' }] },
  crossSlotWarning: 'Clients have sent commands with keys in different slots.',
  conditions: [{ type: 'Progressing', status: 'True', reason: 'Resharding', message: 'adding shard 1', lastTransitionTime: now }],
};
const view = clusterView({ metadata: { name: 'orders', namespace: 'shop', uid: 'u', resourceVersion: '1' }, status }, NOW_MS);

test('the table shows the load and the move of each shard, and never a number for a shard without a leader', () => {
  const shard: ShardReport = {
    number: 0,
    directory: null,
    owned: [{ first: 0, last: 16_383, epoch: 0 }],
    load: [{ first: 0, last: 16_383, bytes: 2048, writesPerSecond: 41.6 }],
    outgoing: { target: 1, slots: [{ first: 0, last: 99 }], phase: 'copying', problem: 'no answer' },
  };
  const leader = leaderOf({ members: voters(3) });
  const rows = [shardRow(0, { ...leader, status: { ...leader.status, shard, keys: 7, dataBytes: 2048 } }), shardRow(1, null)];
  expect(shardsTable(shardsView(view, rows), plain).replaceAll(/ +/g, ' ').split('\n')).toEqual([
    'SHARD LEADER SLOTS KEYS DATA WRITES/S',
    '0 orders-shard-0-0 16384 7 2Ki 42 moving 100 slots to shard 1 (copying: no answer)',
    '1 none ? ? ? ?',
    'in progress: adding shard 1',
    'warning: Clients have sent commands with keys in different slots.',
    '',
  ]);
});

test('the status tree does not present the leader and the members of shard 0 as those of the cluster', () => {
  const text = statusTree(view, plain, NOW_MS);
  expect(text).toContain('3/6 members ready, 2 shards');
  expect(text).not.toContain('leader orders-shard-0-0');
  expect(text).toContain('Members of shard 0');
  expect(text).toContain('100 slots from shard 0 to shard 1: copying');
});
