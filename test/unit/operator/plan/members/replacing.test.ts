import { describe, expect, test } from '@jest/globals';
import { REPLACE_REQUESTS_MAX } from '../../../../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import type { ClusterId, MemberId } from '../../../../../src/base/ids.ts';
import type { ClaimObservation, MemberObservation, Observation } from '../../../../../src/operator/plan/observation.ts';
import { deriveStatus } from '../../../../../src/operator/status/derive.ts';
import { NOTHING_DONE } from '../../../../../src/operator/status/outcome.ts';
import {
  answered,
  claimOf,
  clusterOf,
  formedStatus,
  freshStatus,
  gatesOf,
  healthy,
  idOf,
  leaderOf,
  learner,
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
  voter,
  voters,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const gone: ClaimObservation['volume'] = { kind: 'gone' };
const unreachable = (ordinal: number): ClaimObservation['volume'] => ({
  kind: 'present',
  uid: `volume-uid-${ordinal}`,
  reclaimPolicy: 'Retain',
  unreachable: 'its volume can be mounted on no other node: node worker-2 is gone',
});
const pending = podOf(2, { ready: false, notReadySinceMs: NOW_MS, problem: { kind: 'pending', message: 'no node' } });

/** A cluster of three voters in which this member is down. */
function down(ordinal: number, changes: Partial<MemberObservation>, annotations: Record<string, string> = {}): Observation {
  const observation = healthy(3, {}, (other) => (other === ordinal ? { pod: null, node: { kind: 'absent' }, ...changes } : {}));
  return {
    ...observation,
    shard: firstShard(clusterOf({}, formedStatus(voters(3)), { annotations })),
    leader: leaderOf({ members: voters(3), behind: [ordinal] }),
  };
}

/** The same cluster after the member's removal was committed. */
function removed(ordinal: number, changes: Partial<MemberObservation>, annotations: Record<string, string> = {}): Observation {
  const left = voters(3).filter((_, other) => other !== ordinal);
  const observation = down(ordinal, changes, annotations);
  return {
    ...observation,
    shard: firstShard(clusterOf({}, formedStatus(left), { annotations })),
    leader: leaderOf({ members: left, removed: [{ id: idOf(ordinal), index: 50 }] }),
  };
}

const steps = (observation: Observation) => stepsOf(observation).filter((step) => !step.startsWith('label-pod'));

describe('S9: evidence', () => {
  test.each<[string, Partial<MemberObservation>]>([
    ['its volume is gone, and no pod is there', { claim: claimOf(2, { volume: gone }) }],
    ['its volume is gone, and its pod is pending', { claim: claimOf(2, { volume: gone }), pod: pending, node: SILENT }],
    ['its volume is bound to a Node that is gone', { claim: claimOf(2, { volume: unreachable(2) }), pod: pending, node: SILENT }],
    [
      'its volume is bound to a deleted Node, and its pod is still terminating',
      { claim: claimOf(2, { volume: unreachable(2) }), pod: podOf(2, { terminating: true, ready: false }), node: SILENT },
    ],
  ])('%s: the member is removed', (_name, changes) => {
    expect(steps(down(2, changes))).toEqual([`remove-member ${nameOf(2)} 12 @50`]);
    expect(planOf(down(2, changes))).toMatchObject({
      activity: { reason: 'Replacing' },
      events: [{ reason: 'ReplacingMember' }],
    });
  });

  test('an answer from another cluster proves nothing: a namesake may have the address now', () => {
    const namesake = nodeStatus(2, { memberId: idOf(2, 7), clusterId: 'uid-of-staging' as ClusterId });
    const observation = down(2, { pod: podOf(2), node: answered(namesake) });
    expect(steps(observation)).toEqual([]);
    expect(gatesOf(observation)).toContain(`ForeignVolumes ${nameOf(2)}`);
  });

  test('a member that participates is never removed because of the state of its volume', () => {
    const claim = claimOf(2, { volume: unreachable(2) });
    expect(steps(healthy(3, {}, (ordinal) => (ordinal === 2 ? { claim } : {})))).toEqual([]);
    const heardByItsLeader = {
      ...down(2, { claim, node: SILENT, pod: podOf(2, { ready: false }) }),
      leader: leaderOf({ members: voters(3) }),
      members: membersUpTo(3, (ordinal) =>
        ordinal === 0
          ? { node: answered(leaderOf({ members: voters(3) }).status) }
          : ordinal === 2
            ? { claim, node: SILENT, pod: podOf(2, { ready: false }) }
            : {},
      ),
    };
    expect(steps(heardByItsLeader)).toEqual([]);
  });

  test('a member is removed only if the other caught-up voters form a quorum of the new configuration', () => {
    const observation = {
      ...down(2, { claim: claimOf(2, { volume: gone }) }),
      leader: leaderOf({ members: voters(3), behind: [1, 2] }),
    };
    expect(steps(observation)).toEqual([]);
    expect(gatesOf(observation)).toContain(`QuorumMargin ${nameOf(2)}`);
    const two = [voter(0), voter(1)];
    const ofTwo = {
      ...down(1, { claim: claimOf(1, { volume: gone }) }),
      shard: firstShard(clusterOf({}, formedStatus(two))),
      leader: leaderOf({ members: two, behind: [1] }),
    };
    expect(steps(ofTwo)).toContain(`remove-member ${nameOf(1)} 11 @50`);
    const only = healthy(1, {}, () => ({ claim: claimOf(0, { volume: gone }) }));
    expect(
      steps({
        ...only,
        shard: firstShard(
          clusterOf({ replicas: 1 }, formedStatus(voters(1)), { annotations: { 'quorate.io/replace': idOf(0) } }),
        ),
      }),
    ).toEqual([]);
  });

  test('without a confirmed leader, no member is removed, and no volume is changed', () => {
    for (const observation of [
      down(2, { claim: claimOf(2, { volume: gone }) }),
      removed(2, { claim: claimOf(2, { volume: gone }) }),
    ]) {
      expect(steps({ ...observation, leader: null })).toEqual([]);
    }
  });

  test('a lost quorum is reported, with the machines that do not respond', () => {
    const silent = { node: SILENT, pod: podOf(2, { ready: false, notReadySinceMs: NOW_MS - 90_000 }) };
    const observation = { ...healthy(3, {}, (ordinal) => (ordinal === 0 ? {} : silent)), leader: null };
    expect(steps(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([
      'ConfirmedLeader',
      `DeadMemberEvidence ${nameOf(1)}`,
      `DeadMemberEvidence ${nameOf(2)}`,
    ]);
    expect(planOf(observation).blockedBy[0]?.message).toContain(`${nameOf(1)}, ${nameOf(2)}`);
    const { conditions } = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
    expect(conditions?.find(({ type }) => type === 'Progressing')).toMatchObject({ status: 'False', reason: 'Blocked' });
  });

  test('if the quorum is lost because volumes are new and empty, a gate says so and how to recover', () => {
    const fresh = (ordinal: number) => ({
      node: answered(nodeStatus(ordinal, { state: 'awaiting-membership', clusterId: null })),
    });
    const observation = { ...healthy(3, {}, (ordinal) => (ordinal === 0 ? {} : fresh(ordinal))), leader: null };
    expect(planOf(observation).blockedBy[0]).toMatchObject({
      gate: 'ConfirmedLeader',
      message: expect.stringContaining(`2 of 3 volumes are new and empty (${nameOf(1)}, ${nameOf(2)})`),
      unblock: expect.stringContaining('kubectl quorate recover orders'),
    });
  });

  test('S1: no member is removed before the configuration is recorded, or during another change', () => {
    const claim = claimOf(2, { volume: gone });
    for (const leader of [leaderOf({ members: voters(3), index: 60 }), leaderOf({ members: voters(3), uncommittedIndex: 60 })]) {
      expect(steps({ ...down(2, { claim }), leader })).toEqual([]);
    }
    const unrecorded = leaderOf({ members: [voter(0), voter(1)], index: 60 });
    expect(steps({ ...removed(2, { claim }), leader: unrecorded })).toEqual([]);
  });

  test('a pod that stays terminating is reported, with what would prove that its member is lost', () => {
    const pod = podOf(2, { ready: false, terminating: true, notReadySinceMs: NOW_MS - 90_000 });
    const observation = down(2, { pod, node: SILENT, claim: claimOf(2) });
    expect(steps(observation)).toEqual([]);
    expect(planOf(observation).blockedBy).toMatchObject([
      {
        gate: 'DeadMemberEvidence',
        member: nameOf(2),
        message: expect.stringContaining('worker-2'),
        unblock: expect.stringContaining('out-of-service'),
      },
    ]);
  });
});

describe('S9: requested replacements', () => {
  const request = (value: string) => ({ 'quorate.io/replace': value });
  const requested = (value: string): Observation => ({
    ...healthy(3),
    shard: firstShard(clusterOf({}, formedStatus(voters(3)), { annotations: request(value) })),
  });

  test("a request by name is recorded with the member's id, and runs once, however often it is applied", () => {
    expect(steps(requested(nameOf(1)))).toEqual([`accept-replacement ${nameOf(1)}=${idOf(1)}`]);
    const accepted = (annotation: string, id: MemberId): Observation => ({
      ...healthy(3),
      shard: firstShard(
        clusterOf(
          {},
          { ...formedStatus(voters(3)), replaceRequests: [{ request: nameOf(1), memberId: id }] },
          { annotations: request(annotation) },
        ),
      ),
    });
    expect(steps(accepted(nameOf(1), idOf(1)))).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
    expect(steps(accepted('', idOf(1)))).toEqual([]);
    expect(steps(accepted(nameOf(1), idOf(1, 7)))).toEqual([]);
    expect(gatesOf(accepted(nameOf(1), idOf(1, 7)))).toEqual([]);
    const again = `${nameOf(1)}@2`;
    expect(steps(accepted(again, idOf(1, 7)))).toEqual([`accept-replacement ${nameOf(1)}=${idOf(1, 7)},${again}=${idOf(1)}`]);
  });

  test('the oldest requests are dropped, but never one that the annotation still contains', () => {
    const past = Array.from({ length: REPLACE_REQUESTS_MAX }, (_, position) => ({
      request: `${nameOf(1)}@${position}`,
      memberId: idOf(1, 7),
    }));
    const observed = (annotation: string): Observation => ({
      ...healthy(3),
      shard: firstShard(
        clusterOf({}, { ...formedStatus(voters(3)), replaceRequests: past }, { annotations: request(annotation) }),
      ),
    });
    const [step] = planOf(observed(`${nameOf(1)}@0,${nameOf(2)}`)).steps;
    const requests = step?.type === 'accept-replacement' ? step.requests.map((known) => known.request) : [];
    expect(requests).toHaveLength(REPLACE_REQUESTS_MAX);
    expect(requests).toEqual(expect.arrayContaining([`${nameOf(1)}@0`, nameOf(2)]));
    expect(requests).not.toContain(`${nameOf(1)}@1`);
    const full = observed([...past.map((known) => known.request), nameOf(2)].join(','));
    expect(steps(full)).toEqual([]);
    expect(gatesOf(full)).toEqual(['ReplaceRequest']);
  });

  test('a request by id runs only once', () => {
    expect(steps(requested(idOf(1)))).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
    const done: Observation = {
      ...requested(idOf(1)),
      shard: firstShard(clusterOf({}, formedStatus([voter(0), voter(1, 2), voter(2)]), { annotations: request(idOf(1)) })),
      members: membersUpTo(3, (ordinal) =>
        ordinal === 1
          ? {
              node: answered(nodeStatus(1, { memberId: idOf(1, 2) })),
              claim: claimOf(1, { memberId: idOf(1, 2) }),
              pod: podOf(1, { memberId: idOf(1, 2) }),
            }
          : {},
      ),
      leader: leaderOf({ members: [voter(0), voter(1, 2), voter(2)], removed: [{ id: idOf(1), index: 40 }] }),
    };
    expect(steps(done)).toEqual([]);
  });

  test('an annotation on a pod replaces its member, and removing the annotation withdraws the request', () => {
    const marked = (replace: boolean) => healthy(3, {}, (ordinal) => (ordinal === 2 ? { pod: podOf(2, { replace }) } : {}));
    expect(steps(marked(true))).toEqual([`remove-member ${nameOf(2)} 12 @50`]);
    expect(steps(marked(false))).toEqual([]);
  });

  test('a request that is withdrawn before it was executed can be made again', () => {
    const replaceRequests = [{ request: nameOf(1), memberId: idOf(1) }];
    const withdrawn = { ...healthy(3), shard: firstShard(clusterOf({}, { ...formedStatus(voters(3)), replaceRequests })) };
    expect(deriveStatus(withdrawn, planOf(withdrawn), NOTHING_DONE, NOW_MS).replaceRequests).toBeUndefined();
  });

  test('a leader transfers leadership before it is removed', () => {
    expect(steps(requested(idOf(0)))).toEqual([`transfer-leadership ${nameOf(0)} to ${nameOf(1)}`]);
    const alone = { ...requested(idOf(0)), leader: leaderOf({ members: voters(3), behind: [1, 2] }) };
    expect(steps(alone)).toEqual([]);
  });

  test('members are replaced one at a time: the second waits until the first has a successor', () => {
    expect(steps(requested(`${idOf(1)},${idOf(2)}`))).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
    const second = removed(
      1,
      { claim: claimOf(1, { memberId: idOf(1) }), pod: podOf(1), node: answered(freshStatus(1)) },
      request(`${idOf(1)},${idOf(2)}`),
    );
    expect(steps(second).filter((step) => step.startsWith('remove'))).toEqual([]);
    expect(gatesOf(second)).toContain(`CaughtUp ${nameOf(2)}`);
  });

  test('a request by name that arrives during the replacement does not affect the successor', () => {
    const cluster = (status: object) =>
      clusterOf({}, { ...formedStatus([voter(0), voter(1)]), ...status }, { annotations: request(nameOf(2)) });
    const members = [voter(0), voter(1)];
    const removal = [{ id: idOf(2), index: 40 }];
    const recorded = `accept-replacement ${nameOf(2)}=${idOf(2)}`;
    const unlisted = { ...healthy(3), shard: firstShard(cluster({})), leader: leaderOf({ members, removed: removal }) };
    expect(steps(unlisted)).toContain(recorded);
    const retainedVolumes = [{ volume: 'volume-2', member: nameOf(2), memberId: idOf(2) }];
    const joining = leaderOf({ members: [...members, learner(2, 2)], removed: removal });
    expect(steps({ ...healthy(3), shard: firstShard(cluster({ retainedVolumes })), leader: joining })).toContain(recorded);
  });

  test('a request that is removed and added again does nothing, and a gate says how to repeat it', () => {
    const observed = (annotation: string, status: StorageClusterStatus): Observation => ({
      ...healthy(3),
      shard: firstShard(clusterOf({}, { ...formedStatus(voters(3)), ...status }, { annotations: request(annotation) })),
    });
    const replaceRequests = [{ request: nameOf(1), memberId: idOf(1, 7) }];
    const off = observed('', { replaceRequests });
    const status = deriveStatus(off, planOf(off), NOTHING_DONE, NOW_MS);
    expect(status.replaceRequests).toEqual([{ ...replaceRequests[0], withdrawn: true }]);
    const again = observed(nameOf(1), { replaceRequests: status.replaceRequests });
    expect(steps(again)).toEqual([]);
    expect(planOf(again).blockedBy).toMatchObject([
      { gate: 'ReplaceRequest', unblock: expect.stringContaining(`${nameOf(1)}@2`) },
    ]);
  });

  test('a request that matches no member is reported', () => {
    expect(steps(requested('orders-shard-0-9'))).toEqual([]);
    expect(gatesOf(requested('orders-shard-0-9'))).toEqual(['ReplaceRequest']);
  });
});

describe('S9: after the committed removal', () => {
  const request = { 'quorate.io/replace': idOf(2) };

  test.each<[string, Partial<MemberObservation>, Record<string, string>, readonly string[]]>([
    [
      'requested: the volume is recorded and kept, then claim and pod are deleted',
      { pod: podOf(2, { ready: false }), node: answered(freshStatus(2, 2)), claim: claimOf(2) },
      request,
      ['record-retained-volume volume-2', `delete-claim data-${nameOf(2)} claim-2 kept`, `delete-broken-pod ${nameOf(2)} pod-2`],
    ],
    [
      'its Node was deleted: the volume is kept, too',
      { pod: pending, node: SILENT, claim: claimOf(2, { volume: unreachable(2) }) },
      {},
      ['record-retained-volume volume-2', `delete-claim data-${nameOf(2)} claim-2 kept`, `delete-broken-pod ${nameOf(2)} pod-2`],
    ],
    [
      'the volume is gone: there is nothing to keep',
      { pod: pending, node: SILENT, claim: claimOf(2, { volume: gone }) },
      {},
      [`delete-claim data-${nameOf(2)} claim-2`, `delete-broken-pod ${nameOf(2)} pod-2`],
    ],
    [
      'a crash after deleting the claim: the pod is still deleted',
      { pod: pending, node: SILENT, claim: claimOf(2, { terminating: true, volume: gone }) },
      {},
      [`delete-broken-pod ${nameOf(2)} pod-2`],
    ],
    [
      'a node that asked for its replacement keeps its claim',
      { pod: podOf(2), node: answered(freshStatus(2, 2)), claim: claimOf(2) },
      {},
      [],
    ],
    [
      'a claim of another cluster is never changed (S5)',
      { pod: pending, node: SILENT, claim: claimOf(2, { volume: gone, clusterId: 'other' }) },
      {},
      [],
    ],
  ])('%s', (_name, changes, annotations, expected) => {
    const taken = steps(removed(2, changes, annotations)).filter((step) => !/^(join|add-learner|apply-claim)/.test(step));
    expect(taken).toEqual(expected);
  });

  test('a node on the old claim does not join, because its claim and pod will be deleted', () => {
    const observation = removed(2, { pod: podOf(2), node: answered(freshStatus(2, 2)), claim: claimOf(2) }, request);
    expect(steps(observation).filter((step) => /^(join|add-learner|apply-claim)/.test(step))).toEqual([]);
  });

  test('a claim that a scale-in left behind is kept, whatever happened to its machine', () => {
    const observation = {
      ...removed(2, { claim: claimOf(2, { volume: unreachable(2) }) }),
      shard: firstShard(clusterOf({ replicas: 1 }, formedStatus([voter(0)]))),
      leader: leaderOf({ members: [voter(0)] }),
      statefulSet: statefulSetOf(1),
      members: [memberOf(0), memberOf(2, { pod: null, node: { kind: 'absent' }, claim: claimOf(2, { volume: unreachable(2) }) })],
    };
    expect(steps(observation)).toEqual([]);
  });

  const kept = { volume: 'volume-old', member: nameOf(2), memberId: idOf(2) };
  const inUse = formedStatus([voter(0), voter(1), voter(2, 2)]).retainedVolumes ?? [];
  const replaced = (status: Partial<StorageClusterStatus>, changes: Partial<Observation> = {}): Observation => {
    const members = [voter(0), voter(1), voter(2, 2)];
    return {
      ...healthy(3),
      members: membersUpTo(3, (ordinal) =>
        ordinal === 2
          ? {
              node: answered(nodeStatus(2, { memberId: idOf(2, 2) })),
              claim: claimOf(2, { memberId: idOf(2, 2) }),
              pod: podOf(2, { memberId: idOf(2, 2) }),
            }
          : {},
      ),
      shard: firstShard(clusterOf({}, { ...formedStatus(members), ...status })),
      leader: leaderOf({ members }),
      ...changes,
    };
  };

  test('the old volume is released only once the new member is a caught-up voter', () => {
    expect(steps(replaced({ retainedVolumes: [...inUse, kept] }))).toEqual(['release-volume volume-old']);
    const members = [voter(0), voter(1), voter(2, 2)];
    expect(steps(replaced({ retainedVolumes: [...inUse, kept] }, { leader: leaderOf({ members, behind: [2] }) }))).toEqual([]);
    expect(steps(replaced({ retainedVolumes: [...inUse, kept] }, { leader: null }))).toEqual([]);
    const asLearner = [voter(0), voter(1), { ...voter(2, 2), role: 'learner' as const }];
    const learning = { ...replaced({ retainedVolumes: [...inUse, kept] }), leader: leaderOf({ members: asLearner }) };
    expect(steps(learning).filter((step) => step.startsWith('release'))).toEqual([]);
  });

  test('if no new member is wanted, the retention policy for scaling decides', () => {
    const left = formedStatus(voters(1));
    const retainedVolumes = [...(left.retainedVolumes ?? []), kept];
    const observation = (whenScaled: 'Retain' | 'Delete'): Observation => ({
      ...healthy(1),
      shard: firstShard(clusterOf({ replicas: 1, storage: { retention: { whenScaled } } }, { ...left, retainedVolumes })),
    });
    expect(steps(observation('Retain'))).toEqual(['release-volume volume-old for good']);
    expect(steps(observation('Delete'))).toEqual(['release-volume volume-old']);
  });

  test('status keeps the record until it is explicitly removed', () => {
    const observation = { ...replaced({ retainedVolumes: [...inUse, kept] }), leader: null };
    const derive = (written: Pick<StorageClusterStatus, 'retainedVolumes'>) =>
      deriveStatus(observation, planOf(observation), { ...NOTHING_DONE, written }, NOW_MS).retainedVolumes;
    expect(derive({})).toContainEqual(kept);
    expect(derive({ retainedVolumes: [] })).toBeUndefined();
  });
});

describe('S12: an old copy of a disk is recognized by its volume', () => {
  const remembering = (uids: readonly string[]): StorageClusterStatus => ({
    ...formedStatus(voters(3)),
    members: uids.map((volumeUid, ordinal) => ({
      name: nameOf(ordinal),
      memberId: idOf(ordinal),
      role: 'Follower',
      ready: true,
      volumeUid,
    })),
  });
  const seen = (uids: readonly string[]): Observation => ({ ...healthy(3), shard: firstShard(clusterOf({}, remembering(uids))) });
  const same = ['volume-uid-0', 'volume-uid-1', 'volume-uid-2'];

  test('if the member runs on another volume than status recorded', () => {
    expect(steps(seen(same))).toEqual([]);
    expect(steps(seen([...same.slice(0, 2), 'before']))).toEqual([`remove-member ${nameOf(2)} 12 @50`]);
  });

  test('only members on their recorded volumes count for the margin', () => {
    const observation = seen(['volume-uid-0', 'before', 'before']);
    expect(steps(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`QuorumMargin ${nameOf(1)}`, `QuorumMargin ${nameOf(2)}`]);
  });

  test('if all members are on other volumes at once, these volumes are recorded instead', () => {
    const observation = seen(['before', 'before', 'before']);
    expect(planOf(observation)).toMatchObject({ steps: [], blockedBy: [] });
    const { members } = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
    expect(members?.map(({ volumeUid }) => volumeUid)).toEqual(same);
  });

  test('the record stays until the member is replaced', () => {
    const observation = seen([...same.slice(0, 2), 'before']);
    const remembered = (changed: Observation) =>
      deriveStatus(changed, planOf(changed), NOTHING_DONE, NOW_MS).members?.[2]?.volumeUid;
    expect(remembered(observation)).toBe('before');
    expect(remembered({ ...observation, members: membersUpTo(3, () => ({ node: SILENT })) })).toBe('before');
    const reborn = (claim: Partial<ClaimObservation>): Observation => ({
      ...observation,
      members: membersUpTo(3, (ordinal) =>
        ordinal === 2 ? { node: answered(freshStatus(2, 2)), claim: claimOf(2, claim) } : {},
      ),
    });
    for (const memberId of [null, idOf(2, 2)]) expect(remembered(reborn({ memberId }))).toBe('volume-uid-2');
    // The cache may still have the claim of the previous member. Its volume would later count as evidence against the new one.
    for (const outdated of [{ memberId: idOf(2) }, { memberId: null, terminating: true }])
      expect(remembered(reborn(outdated))).toBeUndefined();
  });
});

test('a shard asks for its turn before it replaces a healthy member', () => {
  const shard = firstShard(clusterOf({}, formedStatus(voters(3)), { annotations: { 'quorate.io/replace': idOf(2) } }));
  const planWith = (hasTurn: boolean) =>
    planOf({ ...healthy(3), shard, otherShards: { hasTurn, rolledBack: null, featureLevelMax: 1 } });
  expect(planWith(false)).toMatchObject({ wantsTurn: true, steps: [] });
  expect(planWith(true)).toMatchObject({ wantsTurn: undefined, steps: [{ type: 'remove-member' }] });
});
