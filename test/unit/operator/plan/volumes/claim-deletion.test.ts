/** Claims deleted while their members run: the volume is lost with the pod, so the pod must stay until the member has another volume. */
import { describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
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
  nodeStatus,
  answered,
  NOW_MS,
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voter,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const kept = { kind: 'present', uid: 'volume-uid', reclaimPolicy: 'Retain', unreachable: null } as const;

/** A healthy cluster in which the claims of these members were deleted. */
function deleted(ordinals: readonly number[], spec: StorageClusterSpecInput = {}, isKept = true): Observation {
  const observation = healthy(spec.replicas ?? 3, spec, (ordinal) =>
    ordinals.includes(ordinal)
      ? { claim: claimOf(ordinal, { terminating: true, volume: isKept ? kept : { ...kept, reclaimPolicy: 'Delete' } }) }
      : {},
  );
  return isKept ? observation : unrecorded(observation);
}

/** The same observation, but status doesn't list the volumes of the deleted claims. */
function unrecorded(observation: Observation): Observation {
  const { members } = observation;
  const { cluster } = observation.shard;
  const isDeleted = (name: string) => members.some((member) => member.name === name && member.claim?.terminating === true);
  const retainedVolumes = (cluster.status?.retainedVolumes ?? []).filter(({ member }) => !isDeleted(member));
  return { ...observation, shard: firstShard({ ...cluster, status: { ...cluster.status, retainedVolumes } }) };
}

const conditionsOf = (observation: Observation) =>
  Object.fromEntries(
    (deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS).conditions ?? []).map(({ type, status, reason }) => [
      type,
      `${status} ${reason}`,
    ]),
  );

describe('S9: the claim of a running member was deleted', () => {
  test('first, its volume is recorded and set to Retain', () => {
    expect(stepsOf(deleted([2], {}, false)).slice(0, 2)).toEqual(['record-retained-volume volume-2', 'retain-volume volume-2']);
  });

  test('a volume that already has the policy Retain is recorded, so that it can get a new claim', () => {
    const retained = unrecorded(deleted([2]));
    expect(stepsOf(retained).slice(0, 2)).toEqual(['record-retained-volume volume-2', `remove-member ${nameOf(2)} 12 @50`]);
  });

  test('a gate names each such member, and the cluster is Degraded although all are ready', () => {
    expect(gatesOf(deleted([0, 1, 2]))).toEqual(expect.arrayContaining([0, 1, 2].map((one) => `ClaimDeletion ${nameOf(one)}`)));
    expect(conditionsOf(deleted([0, 1, 2]))).toMatchObject({
      Ready: 'True AllMembersReady',
      Degraded: 'True VolumesTerminating',
    });
  });

  test('a claim that is already gone, because its finalizers were removed, counts as deleted', () => {
    const gone = healthy(3, {}, (ordinal) => (ordinal === 2 ? { claim: null } : {}));
    expect(conditionsOf(gone)).toMatchObject({ Degraded: 'True VolumesTerminating' });
    expect(stepsOf(gone)).toEqual([`remove-member ${nameOf(2)} 12 @50`]);
    const removed = [{ id: idOf(2), index: 60 }];
    const leader = leaderOf({ members: [voter(0), voter(1)], index: 60, removed });
    const cluster = clusterOf({}, formedStatus([voter(0), voter(1)], 60));
    expect(stepsOf({ ...gone, shard: firstShard(cluster), leader })).toContain(`delete-broken-pod ${nameOf(2)} pod-2`);
  });

  test('these members are replaced one at a time, followers first', () => {
    const removals = stepsOf(deleted([0, 1, 2])).filter((step) => step.startsWith('remove-member'));
    expect(removals).toEqual([`remove-member ${nameOf(1)} 11 @50`]);
  });

  test('a member that participates is replaced only while all other voters are caught up', () => {
    const beside = (node: MemberObservation['node']): Observation =>
      healthy(5, {}, (ordinal) =>
        ordinal === 3 ? { claim: claimOf(3, { terminating: true, volume: kept }) } : ordinal === 4 ? { node } : {},
      );
    expect(stepsOf(beside(answered(nodeStatus(4))))).toEqual([`remove-member ${nameOf(3)} 13 @50`]);
    expect(stepsOf(beside(SILENT))).toEqual([]);
    expect(gatesOf(beside(SILENT))).toContain(`QuorumMargin ${nameOf(3)}`);
  });

  test('its pod is not deleted for hibernation, for an update, or because it is broken', () => {
    expect(stepsOf(deleted([2], { hibernate: true }))).not.toContain('apply-stateful-set 3->0');
    expect(conditionsOf(deleted([2], { hibernate: true })).Ready).not.toContain('Hibernated');
    const broken = healthy(3, {}, (ordinal) => ({
      node: ordinal === 0 ? answered(nodeStatus(0)) : SILENT,
      pod: podOf(ordinal, { revision: 'old', ready: false, problem: { kind: 'crashing', message: 'exit 1' } }),
      claim: claimOf(ordinal, { terminating: true, volume: kept }),
    }));
    expect(stepsOf({ ...broken, leader: null }).filter((step) => /pod/.test(step))).toEqual([]);
    const gates = gatesOf({ ...broken, leader: null }).filter((gate) => gate.startsWith('ClaimDeletion'));
    expect(gates).toEqual([0, 1, 2].map((ordinal) => `ClaimDeletion ${nameOf(ordinal)}`));
  });

  test('a StatefulSet that is recreated during hibernation keeps all running pods', () => {
    const leftInPlace = (claims: Partial<ClaimObservation>): Observation => ({
      ...healthy(3, { hibernate: true }, (ordinal) => ({
        pod: podOf(ordinal, { orphaned: true }),
        claim: claimOf(ordinal, { ...claims, volume: kept }),
      })),
      statefulSet: null,
    });
    expect(stepsOf(leftInPlace({ terminating: true }))).toContain('apply-stateful-set none->3');
    expect(stepsOf(leftInPlace({}))).toContain('apply-stateful-set none->3');
  });

  test('pods that were stopped by hibernation do not start again when their claims are deleted', () => {
    const ending = healthy(3, { hibernate: true }, (ordinal) => ({
      pod: podOf(ordinal, { terminating: true }),
      claim: claimOf(ordinal, { terminating: true, volume: kept }),
    }));
    expect(stepsOf({ ...ending, statefulSet: statefulSetOf(0) })).toEqual([]);
  });

  test('a single member is not replaced, and the gate says how to move its data to another volume', () => {
    const alone = deleted([0], { replicas: 1 });
    expect(stepsOf(alone)).toEqual([]);
    expect(planOf(alone).blockedBy).toMatchObject([{ gate: 'ClaimDeletion', unblock: expect.stringContaining('spec.replicas') }]);
  });

  test('while spec.paused is set, the plan contains only the gate', () => {
    expect(stepsOf(deleted([1], { paused: true }, false))).toEqual([]);
    expect(gatesOf(deleted([1], { paused: true }))).toContain(`ClaimDeletion ${nameOf(1)}`);
  });
});

describe('the volumes of members, before anybody deletes a claim', () => {
  const unprotected = (whenDeleted: 'Retain' | 'Delete', reclaimPolicy: 'Retain' | 'Delete'): Observation => {
    const observation = healthy(3, { storage: { retention: { whenDeleted } } }, (ordinal) => ({
      claim: claimOf(ordinal, {
        owned: whenDeleted === 'Delete',
        ...(ordinal === 1 ? { volume: { ...kept, reclaimPolicy } } : {}),
      }),
    }));
    const { cluster } = observation.shard;
    const retainedVolumes =
      whenDeleted === 'Delete' ? [] : cluster.status?.retainedVolumes?.filter(({ volume }) => volume !== 'volume-1');
    return { ...observation, shard: firstShard({ ...cluster, status: { ...cluster.status, retainedVolumes } }) };
  };

  test('are recorded and set to Retain, if they are kept when the cluster is deleted', () => {
    expect(stepsOf(unprotected('Retain', 'Delete'))).toEqual(['record-retained-volume volume-1', 'protect-volume volume-1']);
  });

  test('are recorded even if their class has the policy Retain, so that members get them back', () => {
    expect(stepsOf(unprotected('Retain', 'Retain'))).toEqual(['record-retained-volume volume-1']);
  });

  test('keep their policy if they are deleted with the cluster', () => {
    expect(stepsOf(unprotected('Delete', 'Delete'))).toEqual([]);
  });
});
