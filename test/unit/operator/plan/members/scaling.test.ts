import { describe, expect, test } from '@jest/globals';
import type { MemberObservation, Observation } from '../../../../../src/operator/plan/observation.ts';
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
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voter,
  voters,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const absent: Partial<MemberObservation> = { pod: null, claim: null, node: { kind: 'absent' } };
const newPod = {
  pod: podOf(3, { ready: false, role: null, memberId: null }),
  claim: claimOf(3, { clusterId: null, memberId: null }),
};

describe('scale out', () => {
  test('S7: pods are added one at a time, after the existing ones', () => {
    const observation = {
      ...healthy(3, { replicas: 5 }),
      members: [...membersUpTo(3), memberOf(3, absent), memberOf(4, absent)],
    };
    expect(stepsOf(observation)).toEqual(['apply-stateful-set 3->4']);
  });

  test('a higher minReplicasToAck reaches the current members before others join', () => {
    const members = [memberOf(3, absent), memberOf(4, absent)];
    const stepsWith = (minReplicasToAck: number, revision: string): readonly string[] => {
      const spec = { replicas: 5, replication: { protocol: 'PrimaryReplica', minReplicasToAck } } as const;
      const observation = healthy(3, spec);
      const current = membersUpTo(3, (ordinal) => ({ pod: podOf(ordinal, { revision }) }));
      return stepsOf({ ...observation, members: [...current, ...members] });
    };
    expect(stepsWith(2, 'old')).not.toContain('apply-stateful-set 3->4');
    expect(stepsWith(2, 'old').some((step) => step.startsWith('evict-pod'))).toBe(true);
    expect(stepsWith(2, 'new')).toContain('apply-stateful-set 3->4');
    expect(stepsWith(1, 'old')).toContain('apply-stateful-set 3->4');
  });

  test('a node without a cluster receives the id of the one that it may join, and becomes a learner', () => {
    const joining = memberOf(3, { ...newPod, node: answered(freshStatus(3)) });
    const observation = {
      ...healthy(3, { replicas: 5 }),
      statefulSet: statefulSetOf(4),
      members: [...membersUpTo(3), joining, memberOf(4, absent)],
    };
    expect(stepsOf(observation)).toContain(`join-node ${nameOf(3)}`);
    expect(stepsOf(observation)).toContain(`add-learner ${nameOf(3)} 13 @50`);
  });

  test('two learners catch up at the same time, and are promoted one after the other', () => {
    const members = [...voters(3), learner(3), learner(4)];
    const observation: Observation = {
      ...healthy(5),
      shard: firstShard(clusterOf({ replicas: 5 }, formedStatus(members))),
      members: membersUpTo(5, (ordinal) => (ordinal < 3 ? {} : { pod: podOf(ordinal, { ready: false, role: 'learner' }) })),
      leader: leaderOf({ members }),
    };
    expect(stepsOf(observation)).toEqual([`promote ${nameOf(3)} 13 @50`]);
    const behind = { ...observation, leader: leaderOf({ members, behind: [3] }) };
    expect(stepsOf(behind)).toEqual([`promote ${nameOf(4)} 14 @50`]);
    expect(gatesOf(behind)).toEqual([`CaughtUp ${nameOf(3)}`]);
    const node = answered(
      nodeStatus(3, { replication: { ...leaderOf({ members }).replication, role: 'follower', leader: null } }),
    );
    const cutOff = {
      ...observation,
      members: observation.members.map((each) => (each.ordinal === 3 ? { ...each, node } : each)),
    };
    expect(stepsOf(cutOff)).toEqual([`promote ${nameOf(4)} 14 @50`]);
  });

  test('S1: no membership change starts during another one, or before the last one is recorded', () => {
    const members = [...voters(3), learner(3)];
    const observation: Observation = {
      ...healthy(5),
      shard: firstShard(clusterOf({ replicas: 5 }, formedStatus(members))),
      members: [...membersUpTo(4), memberOf(4, absent)],
      statefulSet: statefulSetOf(4),
    };
    const inFlight = { ...observation, leader: leaderOf({ members, uncommittedIndex: 60 }) };
    const unrecorded = { ...observation, leader: leaderOf({ members, index: 60 }) };
    for (const unsettled of [inFlight, unrecorded]) {
      expect(stepsOf(unsettled).filter((step) => !step.startsWith('label-pod'))).toEqual([]);
    }
  });

  test('S3: a removed member on a retained volume is left alone: it asks the leader and joins again', () => {
    const returning = memberOf(3, { node: answered(nodeStatus(3, { state: 'joining' })) });
    const observation = {
      ...healthy(3, { replicas: 5 }),
      statefulSet: statefulSetOf(4),
      members: [...membersUpTo(3), returning],
      leader: leaderOf({ members: voters(3), removed: [{ id: idOf(3), index: 40 }] }),
    };
    expect(stepsOf(observation).filter((step) => /join|learner|remove|delete/.test(step))).toEqual([`join-node ${nameOf(3)}`]);
    const step = planOf(observation).steps.find(({ type }) => type === 'join-node');
    expect(step).toMatchObject({ leader: { id: idOf(0), name: nameOf(0) } });
    const renamed = { ...observation, members: [...membersUpTo(3), memberOf(3, { node: answered(freshStatus(3, 2)) })] };
    expect(stepsOf(renamed)).toContain(`add-learner ${nameOf(3)} 23 @50`);
  });
});

describe('scale in', () => {
  const shrinking = (changes: Partial<Observation> = {}): Observation => ({
    ...healthy(5, {}),
    shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(5)))),
    ...changes,
  });

  test('the member with the highest ordinal is removed first, and its pod stays', () => {
    expect(stepsOf(shrinking())).toEqual([`remove-member ${nameOf(4)} 14 @50`]);
  });

  test('a leader that will be removed transfers leadership to a member that stays', () => {
    const observation = shrinking({
      leader: leaderOf({ ordinal: 4, members: voters(5) }),
      members: membersUpTo(5, (ordinal) => ({ pod: podOf(ordinal, { role: ordinal === 4 ? 'leader' : 'follower' }) })),
    });
    expect(stepsOf(observation)).toEqual([`transfer-leadership ${nameOf(4)} to ${nameOf(0)}`]);
    const behind = { ...observation, leader: leaderOf({ ordinal: 4, members: voters(5), behind: [0, 1, 2] }) };
    expect(gatesOf(behind)).toEqual([`LeadershipTransfer ${nameOf(4)}`]);
  });

  test('S1: the pod is removed only when the committed configuration no longer contains the member', () => {
    const gone = shrinking({
      shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(4)))),
      leader: leaderOf({ members: voters(4) }),
    });
    expect(stepsOf(gone)[0]).toBe('apply-stateful-set 5->4');
    expect(stepsOf({ ...gone, leader: null }).filter((step) => step.startsWith('apply-stateful-set'))).toEqual([]);
    expect(gatesOf({ ...gone, leader: null })).toContain(`ConfirmedLeader ${nameOf(4)}`);
    const appendedOnly = shrinking({ leader: leaderOf({ members: voters(5), uncommittedIndex: 60 }) });
    expect(stepsOf(appendedOnly)).toEqual([]);
  });

  test('S1, S4: no volume is deleted before the removal is committed, or without a confirmed leader', () => {
    const spec = { replicas: 3 as const, storage: { retention: { whenScaled: 'Delete' as const } } };
    const leftBehind = memberOf(3, { pod: null, node: { kind: 'absent' } });
    const observation: Observation = { ...healthy(3, spec), members: [...membersUpTo(3), leftBehind] };
    expect(stepsOf(observation)).toEqual([`delete-claim data-${nameOf(3)} claim-3`]);
    expect(stepsOf({ ...observation, leader: null })).toEqual([]);
    const stillListed = {
      ...observation,
      shard: firstShard(clusterOf(spec, formedStatus(voters(4)))),
      leader: leaderOf({ members: voters(4) }),
    };
    expect(stepsOf(stillListed).filter((step) => step.startsWith('delete-claim'))).toEqual([]);
    const otherName = leaderOf({ members: [voter(0), voter(1), { ...voter(2), id: idOf(3) }] });
    expect(stepsOf({ ...observation, leader: otherName }).filter((step) => step.startsWith('delete-claim'))).toEqual([]);
    const inFlight = leaderOf({ members: voters(3), uncommittedIndex: 60 });
    expect(stepsOf({ ...observation, leader: inFlight })).toEqual([]);
    const reborn = leaderOf({ members: [...voters(3), voter(3, 2)] });
    expect(stepsOf({ ...observation, leader: reborn }).filter((step) => step.startsWith('delete-claim'))).toEqual([]);
    const kept = { ...observation, shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(3)))) };
    expect(stepsOf(kept)).toEqual([]);
  });

  test('S4: a claim that no member has used, such as one restored for the next scale-out, is not deleted', () => {
    const prepared = memberOf(3, { pod: null, node: { kind: 'absent' }, claim: claimOf(3, { memberId: null }) });
    const observation = healthy(3, { storage: { retention: { whenScaled: 'Delete' } } });
    expect(stepsOf({ ...observation, members: [...membersUpTo(3), prepared] })).toEqual([]);
  });

  test('S8: the other members must form a quorum of the new configuration', () => {
    const observation = shrinking({ leader: leaderOf({ members: voters(5), behind: [1, 2] }) });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`QuorumMargin ${nameOf(4)}`]);
  });

  test('S8: members that have no leader do not count, even if the leader has just heard from them', () => {
    const replication = { ...leaderOf({ members: voters(5) }).replication, role: 'pre-candidate' as const, leader: null };
    const observation = shrinking({
      members: membersUpTo(5, (ordinal) =>
        [1, 2].includes(ordinal) ? { node: answered(nodeStatus(ordinal, { replication })) } : {},
      ),
    });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`QuorumMargin ${nameOf(4)}`]);
  });

  test('S8: a member that restarts during an update must return first', () => {
    const observation = shrinking({
      members: membersUpTo(5, (ordinal) => (ordinal === 2 ? { pod: podOf(2, { terminating: true }), node: SILENT } : {})),
    });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`CaughtUp ${nameOf(2)}`]);
  });

  test('an unwanted learner is removed, too', () => {
    const members = [...voters(3), learner(3)];
    const observation: Observation = {
      ...healthy(3),
      shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(members))),
      statefulSet: statefulSetOf(4),
      members: membersUpTo(4, (ordinal) => (ordinal === 3 ? { pod: podOf(3, { role: 'learner' }) } : {})),
      leader: leaderOf({ members, behind: [3] }),
    };
    expect(stepsOf(observation)).toEqual([`remove-member ${nameOf(3)} 13 @50`]);
  });
});

describe('S7: pods that must run', () => {
  test.each([
    ['scaled by hand to 0', 0, 'apply-stateful-set 0->3'],
    ['scaled by hand to 1', 1, 'apply-stateful-set 1->3'],
  ])('%s: the missing pods are started at once, even without a leader', (_name, replicas, step) => {
    const observation = { ...healthy(3), statefulSet: statefulSetOf(replicas), leader: null };
    expect(stepsOf(observation)[0]).toBe(step);
  });

  test('after hibernation with 5 members, all 5 start although 3 are desired; then the cluster scales in', () => {
    const observation: Observation = {
      ...healthy(5),
      shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(5)))),
      statefulSet: statefulSetOf(0),
      members: membersUpTo(5, () => ({ pod: null, node: { kind: 'absent' } })),
      leader: null,
    };
    expect(stepsOf(observation)).toEqual(['apply-stateful-set 0->5']);
  });

  test('a recreated StatefulSet has all its pods', () => {
    expect(stepsOf({ ...healthy(3), statefulSet: null, leader: null })[0]).toBe('apply-stateful-set none->3');
  });

  test('after scaling up by hand, pods are removed one at a time and only with a confirmed leader', () => {
    const observation = {
      ...healthy(3),
      statefulSet: statefulSetOf(5),
      members: membersUpTo(5, (ordinal) =>
        ordinal < 3
          ? {}
          : {
              node: answered(freshStatus(ordinal)),
              pod: podOf(ordinal, { role: null, memberId: idOf(ordinal) }),
              claim: claimOf(ordinal, { clusterId: null, memberId: null }),
            },
      ),
    };
    expect(stepsOf(observation)).toEqual(['apply-stateful-set 5->4']);
    expect(stepsOf({ ...observation, leader: null })).toEqual([]);
  });

  test('hibernation stops all pods once the configuration is recorded', () => {
    const observation = healthy(3, { hibernate: true });
    expect(stepsOf(observation)).toEqual(['apply-stateful-set 3->0']);
    expect(stepsOf({ ...observation, leader: leaderOf({ members: voters(3), index: 60 }) })).toEqual([]);
    expect(stepsOf({ ...observation, leader: null })).toEqual(['apply-stateful-set 3->0']);
  });
});

describe('S9: dead members', () => {
  const reborn = (ordinal: number) => ({ node: answered(freshStatus(ordinal, 2)) });

  test('if a node reports a new id, the old id is removed before the node joins', () => {
    const observation = healthy(3, {}, (ordinal) => (ordinal === 1 ? reborn(1) : {}));
    expect(stepsOf(observation).filter((step) => !step.startsWith('label-pod'))).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
    const removed: Observation = {
      ...observation,
      shard: firstShard(clusterOf({ replicas: 3 }, formedStatus([voter(0), voter(2)]))),
      leader: leaderOf({ members: [voter(0), voter(2)], removed: [{ id: idOf(1), index: 50 }] }),
    };
    expect(stepsOf(removed)).toContain(`add-learner ${nameOf(1)} 21 @50`);
  });

  test('the old id is not removed if the others would not form a quorum of the new configuration', () => {
    const observation = {
      ...healthy(3, {}, (ordinal) => (ordinal === 1 ? reborn(1) : {})),
      leader: leaderOf({ members: voters(3), behind: [1, 2] }),
    };
    expect(stepsOf(observation).filter((step) => step.startsWith('remove'))).toEqual([]);
    expect(gatesOf(observation)).toContain(`QuorumMargin ${nameOf(1)}`);
  });

  test('a member that requests its replacement (S11, S12) is removed, and its claim is kept', () => {
    const halt = { reason: 'LogCorrupt' as const, message: 'damage', needsReplacement: true };
    const observation = healthy(3, {}, (ordinal) =>
      ordinal === 1 ? { node: answered(nodeStatus(1, { state: 'halted', halt })) } : {},
    );
    expect(stepsOf(observation)).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
  });

  test('a member with an unready pod that does not answer only closes a gate', () => {
    const pod = podOf(2, { ready: false, notReadySinceMs: 0 });
    const observation = {
      ...healthy(3, {}, (ordinal) => (ordinal === 2 ? { pod, node: SILENT } : {})),
      leader: leaderOf({ members: voters(3), behind: [2] }),
    };
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual([`DeadMemberEvidence ${nameOf(2)}`]);
  });
});

test('a resource that is being deleted is left to its owner references', () => {
  const observation = {
    ...healthy(3),
    shard: firstShard(clusterOf({ replicas: 5 }, formedStatus(voters(3)), { deletionTimestamp: '2026-01-01T00:00:00Z' })),
  };
  expect(planOf(observation)).toMatchObject({ steps: [], activity: { reason: 'Deleting' } });
});
