import { expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../../../../src/replication/consensus/protocols.ts';
import {
  answered,
  formedStatus,
  gatesOf,
  healthy,
  leaderOf,
  nodeStatus,
  planOf,
  podOf,
  SILENT,
  stepsOf,
  voters,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const spec = { replication: { protocol: 'MultiPaxos' } } as const;

test('a changed protocol is switched once all members are updated and caught up (S23)', () => {
  expect(stepsOf(healthy(3))).toEqual([]);
  expect(stepsOf(healthy(3, spec))).toEqual(['switch-protocol MultiPaxos @50']);
  expect(planOf(healthy(3, spec))).toMatchObject({
    activity: { reason: 'SwitchingProtocol' },
    events: [{ reason: 'ProtocolSwitched' }],
  });
  const silent = healthy(3, spec, (ordinal) => (ordinal === 2 ? { node: SILENT } : {}));
  expect(stepsOf(silent)).toEqual([]);
  expect(gatesOf(silent)).toContain('CaughtUp');
  const outdated = healthy(3, spec, (ordinal) => ({ pod: podOf(ordinal, { revision: ordinal === 2 ? 'old' : 'new' }) }));
  expect(stepsOf(outdated).filter((step) => step.startsWith('switch-protocol'))).toEqual([]);
});

test('a new member starts with the protocol of the running cluster, not with that of the spec', () => {
  const isNew = { state: 'awaiting-membership', clusterId: null, generation: null, replication: null } as const;
  const growing = healthy(5, spec, (ordinal) => (ordinal > 2 ? { node: answered(nodeStatus(ordinal, isNew)) } : {}));
  for (const step of planOf(growing).steps) if (step.type === 'join-node') expect(step.protocol).toBe('Raft');
});

test('a cluster leaves PrimaryReplica before its members restart without the settings of that protocol', () => {
  const { guarantees } = PROTOCOLS.PrimaryReplica;
  const observation = healthy(3, { replication: { protocol: 'Raft' } }, (ordinal) => ({
    pod: podOf(ordinal, { revision: 'old' }),
    node: answered(nodeStatus(ordinal, { guarantees })),
  }));
  const leader = leaderOf({ members: voters(3), status: { guarantees } });
  expect(stepsOf({ ...observation, leader })).toEqual(['switch-protocol Raft @50']);
});

test('a cluster leaves PrimaryReplica before members join that would not wait for any replica', () => {
  const { guarantees } = PROTOCOLS.PrimaryReplica;
  const observation = healthy(3, { replicas: 5, replication: { protocol: 'Raft' } }, (ordinal) => ({
    node: answered(nodeStatus(ordinal, { guarantees })),
  }));
  const leader = leaderOf({ members: voters(3), status: { guarantees } });
  expect(stepsOf({ ...observation, leader })).toEqual(['switch-protocol Raft @50']);
});

test('after leaving PrimaryReplica, no member restarts until status, and so the pod template, has the new protocol', () => {
  const switched = healthy(3, {}, (ordinal) => ({ pod: podOf(ordinal, { revision: 'old' }) }));
  const status = { ...formedStatus(voters(3)), protocol: 'PrimaryReplica' };
  const observation = { ...switched, shard: firstShard({ ...switched.shard.cluster, status }) };
  expect(stepsOf(switched)).not.toEqual([]);
  expect(stepsOf(observation)).toEqual([]);
  expect(planOf(observation).activity).toMatchObject({ reason: 'SwitchingProtocol' });
});
