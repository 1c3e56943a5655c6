import { describe, expect, test } from '@jest/globals';
import type { ClaimObservation, MemberObservation, Observation } from '../../../../../src/operator/plan/observation.ts';
import { deriveStatus } from '../../../../../src/operator/status/derive.ts';
import { NOTHING_DONE } from '../../../../../src/operator/status/outcome.ts';
import {
  claimOf,
  clusterOf,
  formedStatus,
  gatesOf,
  healthy,
  idOf,
  leaderOf,
  nameOf,
  NOW_MS,
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voter,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const { clusterId, generation } = formedStatus([voter(0)]);
const identity = { clusterId, generation };
const absent = { pod: null, node: { kind: 'absent' } } as const;
const only = (changes: Partial<MemberObservation>): Observation => healthy(3, {}, (ordinal) => (ordinal === 2 ? changes : {}));
const unformed = (member: Partial<MemberObservation>, changes: Partial<Observation> = {}): Observation => ({
  ...healthy(3, {}, (ordinal) => ({ claim: claimOf(ordinal, { clusterId: null, memberId: null, volumeName: null }), ...member })),
  shard: firstShard(clusterOf({}, {})),
  leader: null,
  ...changes,
});

describe('a member that does not participate is reported with the reason', () => {
  test.each<[string, Observation, string, string]>([
    [
      'a quota rejects its pod',
      { ...only(absent), podCreationFailure: 'create Pod orders-shard-0-2 failed error: exceeded quota: pods' },
      'PodStart',
      'exceeded quota',
    ],
    [
      'the operator cannot connect to it',
      only({ node: { kind: 'silent', reason: 'connect ECONNREFUSED' } }),
      'Reachable',
      'ECONNREFUSED',
    ],
    [
      'its StorageClass does not exist',
      only({
        claim: claimOf(2, { volumeName: null, storageClassName: 'fast-ssd', classMissing: true }),
        pod: podOf(2, { ready: false, notReadySinceMs: NOW_MS, problem: { kind: 'pending', message: 'unbound claims' } }),
        node: SILENT,
      }),
      'PodStart',
      'StorageClass fast-ssd does not exist',
    ],
  ])('%s', (_name, observation, gate, reason) => {
    expect(gatesOf(observation)).toEqual([`${gate} ${nameOf(2)}`]);
    expect(planOf(observation).blockedBy[0]?.message).toContain(reason);
  });

  test('a removed member whose node is dead needs a decision about the node, and the cluster is Degraded until then', () => {
    const deleted = podOf(2, { ready: false, terminating: true, notReadySinceMs: NOW_MS - 120_000, nodeName: 'worker-2' });
    const members = [voter(0), voter(1)];
    const observation = {
      ...only({ pod: deleted, node: SILENT, claim: claimOf(2, { terminating: true }) }),
      shard: firstShard(clusterOf({}, formedStatus(members))),
      leader: leaderOf({ members }),
    };
    const status = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
    expect(status.blockedBy).toMatchObject([
      { gate: 'DeadMemberEvidence', member: nameOf(2), unblock: expect.stringContaining('kubectl taint nodes worker-2') },
    ]);
    expect(status.conditions).toContainEqual(expect.objectContaining({ type: 'Degraded', status: 'True' }));
  });

  test.each([
    [
      'a new cluster',
      { ...identity, bootstrap: { epoch: 1, members: [0, 1, 2].map((n) => ({ id: idOf(n), name: nameOf(n) })) } },
    ],
    ['an existing one', formedStatus([voter(0), voter(1), voter(2)])],
  ])('if the members of %s cannot reach each other, a gate and the condition Progressing say so', (_which, status) => {
    const pod = (ordinal: number) => podOf(ordinal, { ready: false, readySinceMs: null, notReadySinceMs: NOW_MS - 120_000 });
    const observation = {
      ...healthy(3, {}, (ordinal) => ({ pod: pod(ordinal) })),
      shard: firstShard(clusterOf({}, status)),
      leader: null,
    };
    const { blockedBy, conditions } = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
    expect(blockedBy).toContainEqual(expect.objectContaining({ gate: 'Reachable', message: expect.stringContaining('7946') }));
    const progressing = { type: 'Progressing', message: expect.stringContaining('7946') };
    expect(conditions).toContainEqual(expect.objectContaining(progressing));
  });

  test('a member that is starting counts as progress', () => {
    const pending = podOf(2, {
      ready: false,
      notReadySinceMs: NOW_MS - 5_000,
      problem: { kind: 'pending', message: 'insufficient cpu' },
    });
    for (const observation of [only({ pod: pending, node: SILENT }), only(absent)]) {
      expect(gatesOf(observation)).toEqual([]);
      expect(planOf(observation).activity).toMatchObject({ reason: 'Starting', message: expect.stringContaining(nameOf(2)) });
    }
    expect(planOf(only({ pod: pending, node: SILENT })).activity?.message).toContain('insufficient cpu');
  });

  test('if initial members run but are unreachable, a gate says why the cluster is not created', () => {
    const observation = unformed({ node: { kind: 'silent', reason: 'connect ETIMEDOUT' } });
    expect(gatesOf(observation)).toEqual([0, 1, 2].map((ordinal) => `Reachable ${nameOf(ordinal)}`));
    expect(planOf(observation).activity?.message).toContain('ETIMEDOUT');
  });

  test('a claim without a volume is replaced with its pod if the spec now names another class', () => {
    const waiting = { clusterId: null, memberId: null, volumeName: null, storageClassName: 'fast-ssd', classMissing: true };
    const pending = (ordinal: number) => podOf(ordinal, { ready: false, problem: { kind: 'pending', message: 'unbound' } });
    const seen = (spec: object, changes: Partial<ClaimObservation> = {}): Observation => ({
      ...healthy(1, {}, () => ({ claim: claimOf(0, { ...waiting, ...changes }), pod: pending(0), node: SILENT })),
      shard: firstShard(clusterOf({ replicas: 1, ...spec }, {})),
      statefulSet: statefulSetOf(1, { claimClass: clusterOf(spec).spec.storage.storageClassName ?? null }),
      leader: null,
    });
    const recreated = [`delete-claim data-${nameOf(0)} claim-0`, `delete-broken-pod ${nameOf(0)} pod-0`];
    expect(stepsOf(seen({ storage: { storageClassName: 'fast' } }))).toEqual(recreated);
    expect(stepsOf(seen({}))).toEqual(recreated);
    expect(stepsOf(seen({ storage: { storageClassName: 'fast-ssd' } }))).toEqual([]);
    expect(stepsOf(seen({ storage: { storageClassName: 'fast' } }, { volumeName: 'volume-0' }))).toEqual([]);
    const formed = { ...seen({ storage: { storageClassName: 'fast' } }), shard: firstShard(healthy(1).shard.cluster) };
    expect(stepsOf(formed).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test.each<[string, Partial<ClaimObservation>, object]>([
    ['that is restored from a snapshot', { restored: true }, {}],
    ['of the cluster to adopt', { clusterId: 'old-cluster' }, { adoptClusterId: 'old-cluster' }],
    ['of another cluster', { clusterId: 'old-cluster' }, {}],
    ['without a label, while adoptClusterId is set', {}, { adoptClusterId: 'old-cluster' }],
  ])('S5: a claim of another class %s is never deleted', (_name, changes, spec) => {
    const waiting = { clusterId: null, memberId: null, volumeName: null, storageClassName: 'fast-wffc', ...changes };
    const observation = {
      ...healthy(3, {}, (ordinal) => ({ claim: claimOf(ordinal, waiting), pod: null, node: { kind: 'absent' } as const })),
      shard: firstShard(clusterOf({ storage: { storageClassName: 'fast' }, ...spec }, {})),
      leader: null,
    };
    expect(stepsOf(observation).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test('hibernated and paused members are not reported', () => {
    for (const spec of [{ hibernate: true }, { paused: true }]) {
      const gates = gatesOf(healthy(3, spec, () => absent));
      expect(gates.filter((gate) => gate.startsWith('PodStart'))).toEqual([]);
    }
  });
});
