/** If there is no quorum to replace members whose claims were deleted, they get their volumes back under new claims. */
import { describe, expect, test } from '@jest/globals';
import type { RetainedVolume, StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import type { MemberObservation, Observation } from '../../../../../src/operator/plan/observation.ts';
import { POD_TERMINATION_MS, POD_START_MS } from '../../../../../src/operator/plan/volumes/restoring.ts';
import {
  answered,
  claimOf,
  clusterOf,
  formedStatus,
  freshStatus,
  healthy,
  idOf,
  leaderOf,
  nameOf,
  nodeStatus,
  NOW_MS,
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voter,
  voters,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const retained = { kind: 'present', uid: 'volume-uid', reclaimPolicy: 'Retain', unreachable: null } as const;
const broken = {
  ready: false,
  containerRuns: false,
  problem: { kind: 'waiting', message: 'its claim is being deleted' },
} as const;
const onDeletedClaim = (ordinal: number): Partial<MemberObservation> => ({
  pod: podOf(ordinal, broken),
  node: SILENT,
  claim: claimOf(ordinal, { terminating: true, volume: retained }),
});
const noPod = { pod: null, node: { kind: 'absent' } } as const;
const keptOf = (ordinal: number): RetainedVolume => ({
  volume: `volume-${ordinal}`,
  member: nameOf(ordinal),
  memberId: idOf(ordinal),
});

interface Lost {
  readonly members: (ordinal: number) => Partial<MemberObservation>;
  readonly kept?: readonly RetainedVolume[];
  readonly spec?: StorageClusterSpecInput;
  /** Number of pods in the StatefulSet, or null if it was deleted without its pods. */
  readonly pods?: number | null;
}

/** A cluster of 3 without a leader, in which `members` changes members 0 and 1. */
function lost({ members, kept = [0, 1].map(keptOf), spec = {}, pods = null }: Lost): Observation {
  const seen = healthy(3, {}, (ordinal) => (ordinal < 2 ? members(ordinal) : {}));
  const cluster = clusterOf({ replicas: 3, ...spec }, { ...formedStatus(voters(3)), retainedVolumes: [...kept, keptOf(2)] });
  return { ...seen, shard: firstShard(cluster), leader: null, statefulSet: pods === null ? null : statefulSetOf(pods) };
}

describe('S9: claims were deleted, and there is no quorum', () => {
  test('the StatefulSet is deleted first, without its pods: it would create empty claims', () => {
    expect(stepsOf(lost({ members: onDeletedClaim, pods: 3 }))).toEqual(['recreate-stateful-set set']);
  });

  test('then pods that cannot start are deleted, one at a time, after their volumes are recorded', () => {
    expect(stepsOf(lost({ members: onDeletedClaim }))).toEqual([`delete-broken-pod ${nameOf(0)} pod-0`]);
    expect(stepsOf(lost({ members: onDeletedClaim, kept: [] }))).toEqual([
      'record-retained-volume volume-0',
      'record-retained-volume volume-1',
      `delete-broken-pod ${nameOf(0)} pod-0`,
    ]);
  });

  test('their volumes get new claims, and only then is the StatefulSet created again', () => {
    const restored = [0, 1].map((ordinal) => `restore-claim ${nameOf(ordinal)} on volume-${ordinal}`);
    expect(stepsOf(lost({ members: () => ({ ...noPod, claim: null }) }))).toEqual(restored);
    expect(stepsOf(lost({ members: () => noPod }))).toContain('apply-stateful-set none->3');
  });

  test('an empty volume that replaced the old one is deleted', () => {
    const recreated = (ordinal: number): Partial<MemberObservation> => ({
      node: answered(freshStatus(ordinal, 2)),
      claim: claimOf(ordinal, { uid: 'new', clusterId: null, memberId: null, volumeName: `new-${ordinal}` }),
    });
    expect(stepsOf(lost({ members: recreated })).slice(0, 2)).toEqual([
      `delete-claim data-${nameOf(0)} new`,
      `delete-broken-pod ${nameOf(0)} pod-0`,
    ]);
  });

  test('a new volume is deleted only if its member reports that it is empty', () => {
    const unheard = (ordinal: number): Partial<MemberObservation> => ({
      node: SILENT,
      claim: claimOf(ordinal, { uid: 'new', clusterId: null, memberId: null, volumeName: `new-${ordinal}` }),
    });
    const filled = (ordinal: number): Partial<MemberObservation> => ({
      node: answered(freshStatus(ordinal, 2)),
      claim: claimOf(ordinal, { uid: 'new', clusterId: null, memberId: null, volumeName: `new-${ordinal}`, restored: true }),
    });
    for (const members of [unheard, filled])
      expect(stepsOf(lost({ members })).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test('once there is a quorum, only volumes with whenDeleted: Delete get their old reclaim policy back', () => {
    const { leader, ...others } = healthy(3);
    const status = formedStatus(voters(3));
    const steps = (whenDeleted: 'Retain' | 'Delete'): readonly string[] =>
      stepsOf({
        ...others,
        leader,
        shard: firstShard(clusterOf({ replicas: 3, storage: { retention: { whenDeleted } } }, status)),
      });
    expect(steps('Delete')).toContain('release-volume volume-1');
    expect(steps('Retain')).toEqual([]);
  });
});

describe('no pod or claim is deleted', () => {
  const untouched: readonly (readonly [string, Observation])[] = [
    ['while a quorum runs, although there is no leader yet', lost({ members: (one) => (one === 0 ? onDeletedClaim(0) : {}) })],
    ['while their containers run', lost({ members: (one) => ({ ...onDeletedClaim(one), pod: podOf(one, { ready: false }) }) })],
    ['while their nodes answer', lost({ members: (one) => ({ ...onDeletedClaim(one), node: answered(nodeStatus(one)) }) })],
    [
      'before their volumes are set to Retain',
      lost({
        members: (one) => ({
          ...onDeletedClaim(one),
          claim: claimOf(one, { terminating: true, volume: { ...retained, reclaimPolicy: 'Delete' } }),
        }),
      }),
    ],
    ['while the cluster is paused', lost({ members: onDeletedClaim, spec: { paused: true } })],
    [
      'in maintenance',
      lost({ members: (one) => ({ ...onDeletedClaim(one), pod: podOf(one, { ...broken, maintenance: 'hands-off' }) }) }),
    ],
  ];
  test.each(untouched)('%s', (_when, observation) => {
    expect(stepsOf(observation).filter((step) => /pod |claim /.test(step))).toEqual([]);
  });

  test('the StatefulSet does not wait longer than a minute for a pod on a lost machine', () => {
    const ending = (deletionMs: number): Observation =>
      lost({ members: (one) => ({ ...onDeletedClaim(one), pod: podOf(one, { ...broken, terminating: true, deletionMs }) }) });
    expect(stepsOf(ending(NOW_MS))).toEqual([]);
    expect(stepsOf(ending(NOW_MS - POD_TERMINATION_MS))).toEqual(['apply-stateful-set none->3']);
  });
});

describe('one claim was deleted, and another member with an intact volume is down for a short time', () => {
  /** `first` changes member 0, which lost its claim; `second` changes member 1. Member 2 runs. */
  const away = (first: Partial<MemberObservation>, second: Partial<MemberObservation>, pods: number | null = 3): Observation =>
    lost({ members: (one) => (one === 0 ? first : second), kept: [keptOf(0)], pods });
  const isRecreated = (observation: Observation): boolean => stepsOf(observation).includes('recreate-stateful-set set');

  test('the StatefulSet stays while the pod ends, is missing, or starts: it brings the member back', () => {
    const ending = (deletionMs: number) => ({ pod: podOf(1, { ready: false, terminating: true, deletionMs }), node: SILENT });
    const starting = (notReadySinceMs: number) => ({ pod: podOf(1, { ready: false, notReadySinceMs }), node: SILENT });
    expect(isRecreated(away(onDeletedClaim(0), ending(NOW_MS)))).toBe(false);
    expect(isRecreated(away(onDeletedClaim(0), noPod))).toBe(false);
    expect(isRecreated(away(onDeletedClaim(0), starting(NOW_MS)))).toBe(false);
    // After the time limit, the member is not expected back soon.
    expect(isRecreated(away(onDeletedClaim(0), ending(NOW_MS - POD_TERMINATION_MS)))).toBe(true);
    expect(isRecreated(away(onDeletedClaim(0), starting(NOW_MS - POD_START_MS)))).toBe(true);
  });

  test.each([
    ['something else holds the deleted claim, such as a snapshot', { ...onDeletedClaim(0), ...noPod }],
    ['the new claim is rejected, for example by a quota', { ...noPod, claim: null }],
  ])('the StatefulSet is created again although %s', (_why, first) => {
    expect(stepsOf(away(first, noPod, null))).toContain('apply-stateful-set none->3');
  });
});

test('status names the deletion that the next step waits for', () => {
  const messageOf = (observation: Observation) => planOf(observation).activity?.message;
  const ending = { ...broken, terminating: true, deletionMs: NOW_MS };
  const isEnding = (ordinal: number) => ({ ...onDeletedClaim(ordinal), pod: podOf(ordinal, ending) });
  expect(messageOf(lost({ members: isEnding }))).toContain(`pod ${nameOf(0)}`);
  expect(messageOf(lost({ members: (ordinal) => ({ ...onDeletedClaim(ordinal), ...noPod }) }))).toContain(
    `claim data-${nameOf(0)}`,
  );
});

test('volumes kept from an older generation are never deleted: they may hold writes that the recovery lost', () => {
  const generation = { number: 2, id: 'f'.repeat(16) };
  const leader = leaderOf({ members: [voter(2)], ordinal: 2, status: { generation } });
  const released = [0, 1].map((ordinal) => `release-volume volume-${ordinal} for good`);
  expect(stepsOf({ ...lost({ members: () => noPod }), leader })).toEqual(expect.arrayContaining(released));
});
