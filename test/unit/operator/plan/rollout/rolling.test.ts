import { describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import { initialFeatureLevel } from '../../../../../src/operator/plan/rollout/feature-level.ts';
import type { MemberObservation, Observation, PodObservation } from '../../../../../src/operator/plan/observation.ts';
import {
  answered,
  clusterOf,
  formedStatus,
  gatesOf,
  healthy,
  leaderOf,
  memberOf,
  membersUpTo,
  nameOf,
  nodeStatus,
  NOW_MS,
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voters,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';
import type { Scene } from '../../../../support/operator-observation.ts';

interface Rolling {
  readonly outdated: readonly number[];
  readonly pods?: Readonly<Partial<Record<number, Partial<PodObservation>>>>;
  readonly nodes?: Readonly<Partial<Record<number, MemberObservation['node']>>>;
  readonly spec?: StorageClusterSpecInput;
  readonly count?: number;
}

function rolling({ outdated, pods = {}, nodes = {}, spec = {}, count = 3 }: Rolling): Observation {
  return healthy(count, spec, (ordinal) => ({
    pod: podOf(ordinal, { revision: outdated.includes(ordinal) ? 'old' : 'new', ...pods[ordinal] }),
    node: nodes[ordinal] ?? answered(nodeStatus(ordinal)),
  }));
}

describe('S8: rolling updates', () => {
  test("followers are updated before the leader, highest ordinal first, one at a time, by the pod's UID", () => {
    expect(stepsOf(rolling({ outdated: [0, 1, 2] }))).toEqual([`evict-pod ${nameOf(2)} pod-2`]);
    expect(stepsOf(rolling({ outdated: [0, 1] }))).toEqual([`evict-pod ${nameOf(1)} pod-1`]);
  });

  test('the leader transfers leadership to an updated member before its pod is evicted', () => {
    expect(stepsOf(rolling({ outdated: [0] }))).toEqual([`transfer-leadership ${nameOf(0)} to ${nameOf(1)}`]);
    const handedOver = {
      ...rolling({ outdated: [0], pods: { 0: { role: 'follower' }, 1: { role: 'leader' } } }),
      leader: leaderOf({ ordinal: 1, members: voters(3) }),
    };
    expect(stepsOf(handedOver)).toEqual([`evict-pod ${nameOf(0)} pod-0`]);
  });

  test('a single member is updated, and the outage is announced', () => {
    const only = rolling({ outdated: [0], count: 1 });
    expect(stepsOf(only)).toEqual([`evict-pod ${nameOf(0)} pod-0`]);
    expect(planOf(only).events).toMatchObject([{ type: 'Warning', reason: 'OutageAnnounced' }]);
  });

  test.each<[string, Partial<Rolling>, string]>([
    ['is not ready', { pods: { 2: { ready: false } } }, `CaughtUp ${nameOf(2)}`],
    ['is terminating', { pods: { 2: { terminating: true } } }, `CaughtUp ${nameOf(2)}`],
    ['is silent', { nodes: { 2: SILENT } }, `CaughtUp ${nameOf(2)}`],
    [
      'does not start',
      { pods: { 2: { ready: false, problem: { kind: 'crashing', message: 'exit 1' } } }, nodes: { 2: SILENT } },
      `PodStart ${nameOf(2)}`,
    ],
    [
      'cannot read the format (S16)',
      {
        nodes: {
          2: answered(
            nodeStatus(2, { state: 'halted', halt: { reason: 'UnknownFormat', message: 'level 2', needsReplacement: false } }),
          ),
        },
      },
      `FeatureLevel ${nameOf(2)}`,
    ],
    [
      'diverged (S15)',
      {
        nodes: {
          2: answered(
            nodeStatus(2, { state: 'halted', halt: { reason: 'StateDiverged', message: 'hash', needsReplacement: false } }),
          ),
        },
      },
      `StateHash ${nameOf(2)}`,
    ],
    [
      'reports that no majority agrees on the state (S15)',
      { nodes: { 2: answered(nodeStatus(2, { divergence: 'at entry 256' })) } },
      `StateHash ${nameOf(2)}`,
    ],
    [
      'is healing a damaged log (S11)',
      { nodes: { 2: answered(nodeStatus(2, { healing: 'the log was damaged' })) } },
      `CaughtUp ${nameOf(2)}`,
    ],
  ])('the update waits while the previous member %s', (_name, changes, gate) => {
    const observation = rolling({ outdated: [0, 1], ...changes });
    expect(stepsOf(observation).filter((step) => /evict|delete|transfer/.test(step))).toEqual([]);
    expect(gatesOf(observation)).toContain(gate);
  });

  test('the update waits until the previous member has caught up', () => {
    const observation = { ...rolling({ outdated: [0, 1] }), leader: leaderOf({ members: voters(3), behind: [2] }) };
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`CaughtUp ${nameOf(2)}`, `Canary ${nameOf(2)}`]);
  });

  test('the margin does not include the member to update: of five, three others must be caught up', () => {
    const outdated = [0, 1, 2, 3, 4];
    const silent = { 3: SILENT, 4: SILENT };
    expect(stepsOf(rolling({ outdated, count: 5, nodes: silent }))).toEqual([`evict-pod ${nameOf(4)} pod-4`]);
    const three = rolling({ outdated, count: 5, nodes: { 2: SILENT, ...silent } });
    expect(stepsOf(three)).toEqual([]);
    expect(gatesOf(three)).toEqual([`QuorumMargin ${nameOf(4)}`, `Reachable ${nameOf(2)}`, `Reachable ${nameOf(3)}`]);
  });

  test('without a confirmed leader, nothing is disrupted', () => {
    const observation = { ...rolling({ outdated: [0, 1, 2] }), leader: null };
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual(['ConfirmedLeader']);
  });

  test('nothing is disrupted before Kubernetes has processed the spec', () => {
    const observation = rolling({ outdated: [0, 1, 2] });
    expect(stepsOf({ ...observation, statefulSet: statefulSetOf(3, { updateRevision: null }) })).toEqual([]);
    expect(stepsOf({ ...observation, statefulSet: statefulSetOf(3, { updateRevision: null, state: 'differs' }) })).toEqual([
      'apply-stateful-set 3->3',
    ]);
  });

  test('a leader of a higher generation has priority, and one of another generation confirms nothing (S5)', () => {
    const status = { generation: { number: 2, id: 'aaaaaaaaaaaaaaaa' } };
    const observation = { ...rolling({ outdated: [0, 1, 2] }), leader: leaderOf({ members: voters(3), status }) };
    expect(stepsOf(observation).filter((step) => !step.startsWith('release-volume'))).toEqual(['record-identity uid-of-orders']);
    const rival = { generation: { number: 1, id: 'bbbbbbbbbbbbbbbb' } };
    expect(stepsOf({ ...observation, leader: leaderOf({ members: voters(3), status: rival }) })).toEqual([]);
  });

  test('scaling out or in finishes before the update continues', () => {
    const outdated = rolling({ outdated: [0, 1, 2] });
    const growing = { ...outdated, shard: firstShard(clusterOf({ replicas: 5 }, formedStatus(voters(3)))) };
    expect(stepsOf(growing)).toEqual(['apply-stateful-set 3->4']);
    const all = rolling({ outdated: [0, 1, 2, 3, 4], count: 5 });
    const shrinking = { ...all, shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(5)))) };
    expect(stepsOf(shrinking)).toEqual([`remove-member ${nameOf(4)} 14 @50`]);
  });

  test.each([
    ['Paused', 'UpdatePaused'],
    ['OnDelete', 'PodDeletion'],
  ] as const)('with the strategy %s, no healthy pod is evicted, and the plan says so', (strategy, gate) => {
    const observation = rolling({ outdated: [0, 1, 2], spec: { update: { strategy } } });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([gate]);
  });
});

describe('S8: broken pods', () => {
  const waiting = { ready: false, problem: { kind: 'waiting' as const, message: 'ImagePullBackOff' } };

  test('an outdated broken pod is deleted by UID, regardless of quorum, leader and strategy', () => {
    const broken = { pods: { 1: waiting, 2: waiting }, nodes: { 1: SILENT, 2: SILENT } };
    for (const strategy of ['Rolling', 'Paused', 'OnDelete'] as const) {
      const observation = { ...rolling({ outdated: [0, 1, 2], ...broken, spec: { update: { strategy } } }), leader: null };
      expect(stepsOf(observation)).toEqual([`delete-broken-pod ${nameOf(1)} pod-1`]);
    }
  });

  test('a broken pod is deleted even before the cluster exists, so a typo in the first image can be fixed', () => {
    const observation: Observation = {
      ...rolling({ outdated: [0], pods: { 0: waiting }, nodes: { 0: SILENT } }),
      shard: firstShard(clusterOf()),
      leader: null,
      members: [memberOf(0, { pod: podOf(0, { revision: 'old', ...waiting }), node: SILENT, claim: null })],
    };
    expect(stepsOf(observation)[0]).toBe(`delete-broken-pod ${nameOf(0)} pod-0`);
  });

  test('an outdated pod whose member has halted counts as broken', () => {
    const halt = { reason: 'PoisonEntry' as const, message: 'entry 7', needsReplacement: false };
    const observation = rolling({ outdated: [2], nodes: { 2: answered(nodeStatus(2, { state: 'halted', halt })) } });
    expect(stepsOf({ ...observation, leader: leaderOf({ members: voters(3), behind: [2] }) })).toContain(
      `delete-broken-pod ${nameOf(2)} pod-2`,
    );
  });

  test('a pod is not deleted while a peer still receives messages from its member', () => {
    const replication = leaderOf({ members: voters(3) }).replication;
    const nodes = { 0: answered(nodeStatus(0, { replication })), 1: SILENT };
    const observation = rolling({ outdated: [1], pods: { 1: { problem: { kind: 'crashing', message: 'exit 1' } } }, nodes });
    expect(stepsOf(observation).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test('two voters that the operator cannot reach are never deleted in a row', () => {
    const crashing = { ready: false, problem: { kind: 'crashing' as const, message: 'exit 1' } };
    const nodes = { 1: SILENT, 2: SILENT };
    const first = rolling({ outdated: [0, 1, 2], pods: { 1: crashing, 2: crashing }, nodes });
    expect(stepsOf({ ...first, leader: null })).toEqual([`delete-broken-pod ${nameOf(1)} pod-1`]);
    const second = rolling({ outdated: [0, 1, 2], pods: { 1: { ...crashing, terminating: true }, 2: crashing }, nodes });
    expect(stepsOf({ ...second, leader: null })).toEqual([]);
    expect(gatesOf({ ...second, leader: null })).toContain(`CaughtUp ${nameOf(2)}`);
  });

  test('a broken pod with the desired template is reported and left to Kubernetes, unless it is new', () => {
    const broken = rolling({ outdated: [], pods: { 2: waiting }, nodes: { 2: SILENT } });
    expect(stepsOf(broken)).toEqual([]);
    expect(gatesOf(broken)).toEqual([`PodStart ${nameOf(2)}`]);
    const pending = (sinceMs: number) => ({
      2: { ready: false, notReadySinceMs: sinceMs, problem: { kind: 'pending' as const, message: 'no node' } },
    });
    expect(gatesOf(rolling({ outdated: [], pods: pending(NOW_MS - 5_000), nodes: { 2: SILENT } }))).toEqual([]);
    expect(gatesOf(rolling({ outdated: [], pods: pending(NOW_MS - 90_000), nodes: { 2: SILENT } }))).toEqual([
      `PodStart ${nameOf(2)}`,
    ]);
  });
});

describe('S16: the feature level', () => {
  const spec = { update: { featureLevel: { soakSeconds: 0 } } };
  const able = (ordinal: number, level: number) => answered(nodeStatus(ordinal, { featureLevelMax: level }));

  test('rises by one when every member supports it and no pod is outdated', () => {
    const nodes = { 0: able(0, 7), 1: able(1, 6), 2: able(2, 7) };
    expect(stepsOf(rolling({ outdated: [], nodes, spec }))).toEqual(['raise-feature-level 6']);
  });

  test('does not rise while a member does not support it, does not answer, or is outdated', () => {
    const all = { 0: able(0, 6), 1: able(1, 6), 2: able(2, 6) };
    expect(stepsOf(rolling({ outdated: [], nodes: { ...all, 1: able(1, 5) }, spec }))).toEqual([]);
    expect(stepsOf(rolling({ outdated: [], nodes: { ...all, 1: SILENT }, spec }))).toEqual([]);
    expect(stepsOf(rolling({ outdated: [2], nodes: all }))).toEqual([`evict-pod ${nameOf(2)} pod-2`]);
  });

  test('S28: does not rise on a standby, which gets its level from the primary', () => {
    const nodes = { 0: able(0, 6), 1: able(1, 6), 2: able(2, 6) };
    const primary = leaderOf({ ordinal: 0, members: voters(3) });
    const leader = { ...primary, status: { ...primary.status, isStandby: true } };
    expect(stepsOf({ ...rolling({ outdated: [], nodes, spec }), leader })).toEqual([]);
    expect(gatesOf({ ...rolling({ outdated: [], nodes }), leader })).toEqual([]);
  });

  const sites = { self: 'east', primary: 'east', peer: { address: 'west:7948' }, keySecret: 'key' };

  test.each([
    [5, undefined, []],
    [5, 5, []],
    [5, 6, ['raise-feature-level 6']],
  ])('S28: a primary at level %i whose standby supports %s plans %j', (featureLevel, peerFeatureLevelMax, steps) => {
    const nodes = { 0: able(0, 7), 1: able(1, 7), 2: able(2, 7) };
    const leader = leaderOf({ ordinal: 0, members: voters(3) });
    const observation: Observation = {
      ...rolling({ outdated: [], nodes, spec: { ...spec, sites } }),
      leader: { ...leader, status: { ...leader.status, featureLevel } },
      link: { ok: true, value: { role: 'Primary', state: 'Connected', peerFeatureLevelMax } },
    };
    expect(stepsOf(observation).filter((step) => step.startsWith('raise'))).toEqual(steps);
    expect(gatesOf(observation)).toEqual(steps.length === 0 ? ['FeatureLevelSoak'] : []);
  });

  test('S28: a new standby starts at level 5, so that it can be rolled back together with its primary', () => {
    const levelOf = (self: string) =>
      initialFeatureLevel(factsOf(rolling({ outdated: [], spec: { sites: { ...sites, self } } })));
    expect(['east', 'west'].map(levelOf)).toEqual([undefined, 5]);
  });

  test.each([
    [4, 4],
    [5, 5],
    [6, 6],
    [0, 5],
  ])('S16: beside a shard 0 that reports level %i, a new shard starts at level %i', (featureLevelMax, level) => {
    const observation = rolling({ outdated: [] });
    const otherShards = { featureLevelMax, hasReadyPod: true, awaitsRestore: false, hasTurn: false, rolledBack: null };
    const added = { ...observation, shard: { ...observation.shard, number: 1 }, otherShards };
    expect(initialFeatureLevel(factsOf(added))).toBe(level);
  });

  test('waits for the soak time of the update, and for as long as the spec says', () => {
    const nodes = { 0: able(0, 6), 1: able(1, 6), 2: able(2, 6) };
    const after = (seconds: number, hold: boolean) => {
      const observation = rolling({ outdated: [], nodes, spec: { update: { featureLevel: { soakSeconds: 600, hold } } } });
      const lastTransitionTime = new Date(NOW_MS - seconds * 1000).toISOString();
      const updated = { type: 'Updated', status: 'True', reason: 'AllMembersUpdated', message: '', lastTransitionTime } as const;
      const { cluster } = observation.shard;
      return { ...observation, shard: firstShard({ ...cluster, status: { ...cluster.status, conditions: [updated] } }) };
    };
    expect(stepsOf(after(599, false))).toEqual([]);
    expect(gatesOf(after(599, false))).toEqual(['FeatureLevelSoak']);
    expect(stepsOf(after(600, false))).toEqual(['raise-feature-level 6']);
    expect(stepsOf(after(6000, true))).toEqual([]);
  });
});

describe('S21, S4, S5: labels and owners', () => {
  test('role labels follow a confirmed leader, and the old leader loses its label first', () => {
    const observation = { ...healthy(3), leader: leaderOf({ ordinal: 1, members: voters(3) }) };
    expect(stepsOf(observation)).toEqual([`label-pod ${nameOf(0)} follower`, `label-pod ${nameOf(1)} leader`]);
    expect(stepsOf({ ...observation, leader: null })).toEqual([]);
  });

  test('a claim is labelled with the cluster and the member that wrote to it', () => {
    const observation = healthy(3, {}, (ordinal) =>
      ordinal === 1 ? { claim: { ...memberOf(1).claim!, clusterId: null, memberId: null } } : {},
    );
    expect(stepsOf(observation)).toEqual([`apply-claim data-${nameOf(1)} uid-of-orders 11`]);
  });

  test('whenDeleted Delete sets an owner on each claim, and Retain removes it', () => {
    const storage = { retention: { whenDeleted: 'Delete' as const } };
    const claimSteps = (observation: Observation) => stepsOf(observation).filter((step) => step.startsWith('apply-claim'));
    expect(claimSteps(healthy(1, { storage }))).toEqual([`apply-claim data-${nameOf(0)} uid-of-orders 10 owned`]);
    const owned = () => ({ claim: { ...memberOf(0).claim!, owned: true } });
    expect(claimSteps(healthy(1, { storage }, owned))).toEqual([]);
    expect(stepsOf(healthy(1, {}, owned))).toEqual([`apply-claim data-${nameOf(0)} uid-of-orders 10`]);
  });
});

describe('children', () => {
  test('missing ones are created, different ones applied, unwanted ones deleted, and foreign ones left alone', () => {
    const child = (name: string, state: Observation['children'][number]['state']) => ({
      kind: 'Service',
      name,
      state,
      uid: 'child',
    });
    const observation: Scene = {
      ...healthy(3),
      shared: {
        children: [
          child('a', 'missing'),
          child('b', 'differs'),
          child('c', 'unwanted'),
          child('d', 'taken'),
          child('e', 'current'),
        ],
        secrets: [{ purpose: 'peer', name: 'orders-peer', state: 'missing', uid: null }],
      },
    };
    expect(stepsOf(observation)).toEqual([
      'create-secret peer',
      'apply-child Service a',
      'apply-child Service b',
      'delete-child Service c',
    ]);
    expect(gatesOf(observation)).toEqual(['NameTaken']);
  });

  test('children of a deleted resource with the same name must be gone before ours are created', () => {
    const observation: Scene = {
      ...healthy(3),
      shared: { children: [{ kind: 'Service', name: 'orders', state: 'leaving', uid: 'child' }] },
      statefulSet: statefulSetOf(3, { state: 'leaving' }),
      members: membersUpTo(3),
    };
    expect(stepsOf(observation)).toEqual([]);
    expect(planOf(observation).activity).toMatchObject({ reason: 'Starting' });
  });
});
