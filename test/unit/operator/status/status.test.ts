import { describe, expect, test } from '@jest/globals';
import { CONDITION_TYPES } from '../../../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import { underLease } from '../../../../src/replication/consensus/guarantees.ts';
import { MULTI_PAXOS } from '../../../../src/replication/consensus/multi-paxos/multi-paxos.ts';
import { parseStatus } from '../../../../src/api/storage-cluster.ts';
import type { MemberObservation, Observation } from '../../../../src/operator/plan/observation.ts';
import { deriveStatus, OBSERVED_AT_REFRESH_MS } from '../../../../src/operator/status/derive.ts';
import { statusPatch } from '../../../../src/operator/status/difference.ts';
import { coarse } from '../../../../src/operator/status/members.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import type { Outcome } from '../../../../src/operator/status/outcome.ts';
import { unseenStatus } from '../../../../src/operator/status/unreadable.ts';
import {
  answered,
  claimOf,
  clusterOf,
  CLUSTER_ID,
  formedStatus,
  freshStatus,
  healthy,
  leaderOf,
  memberOf,
  membersUpTo,
  nameOf,
  nodeStatus,
  NOW_MS,
  planOf,
  podOf,
  sharedOf,
  SILENT,
  statefulSetOf,
  voters,
} from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import type { Scene } from '../../../support/operator-observation.ts';

function derive(observation: Scene, outcome: Outcome = NOTHING_DONE, nowMs = NOW_MS): StorageClusterStatus {
  return deriveStatus(observation, planOf(observation), outcome, nowMs, sharedOf(observation).observation);
}

function conditionsIn(status: StorageClusterStatus): Record<string, string> {
  return Object.fromEntries((status.conditions ?? []).map(({ type, status: value, reason }) => [type, `${value} ${reason}`]));
}

/** The same observation, with this status already on the resource. */
function carrying(observation: Observation, status: StorageClusterStatus): Observation {
  return { ...observation, shard: firstShard({ ...observation.shard.cluster, status }) };
}

const NEVER_SEEN: Observation = {
  shard: firstShard(clusterOf()),
  statefulSet: null,
  children: [],
  podCreationFailure: null,
  members: membersUpTo(3, () => ({ pod: null, claim: null, node: { kind: 'absent' } })),
  leader: null,
};

describe('S20: conditions', () => {
  test('the first status already has every type', () => {
    const status = derive(NEVER_SEEN);
    expect(status.conditions?.map(({ type }) => type)).toEqual([...CONDITION_TYPES]);
    expect(conditionsIn(status)).toEqual({
      Reconciling: 'True InProgress',
      Stalled: 'False NotStalled',
      Ready: 'False Bootstrapping',
      QuorumAvailable: 'False NotCreated',
      Progressing: 'True Starting',
      Degraded: 'Unknown NotObserved',
      Updated: 'Unknown NotObserved',
    });
  });

  test.each<[string, Scene, Record<string, string>, string]>([
    [
      'a healthy cluster',
      healthy(3),
      {
        Ready: 'True AllMembersReady',
        QuorumAvailable: 'True QuorumConfirmed',
        Progressing: 'False Stable',
        Degraded: 'False AsExpected',
        Updated: 'True AllMembersUpdated',
      },
      'Ready',
    ],
    [
      'if no member answers, the quorum is Unknown, never False or healthy',
      { ...healthy(3, {}, () => ({ node: SILENT })), leader: null },
      { Ready: 'Unknown MembersUnreachable', QuorumAvailable: 'Unknown MembersUnreachable', Degraded: 'Unknown NotObserved' },
      'Unknown',
    ],
    [
      'two of three pods are gone: the quorum is certainly lost',
      {
        ...healthy(3, {}, (ordinal) => (ordinal === 0 ? { node: SILENT } : { pod: null, node: { kind: 'absent' } })),
        leader: null,
      },
      { Ready: 'False NoQuorum', QuorumAvailable: 'False QuorumLost', Degraded: 'True NoQuorum' },
      'Unavailable',
    ],
    [
      'one member does not answer',
      {
        ...healthy(3, {}, (ordinal) => (ordinal === 2 ? { node: SILENT, pod: podOf(2, { ready: false }) } : {})),
        leader: leaderOf({ members: voters(3), behind: [2] }),
      },
      { Ready: 'False MembersNotReady', QuorumAvailable: 'True QuorumConfirmed', Degraded: 'True MembersUnreachable' },
      'Degraded',
    ],
    [
      'a terminating pod is not ready, although Kubernetes still says so',
      healthy(3, {}, (ordinal) => (ordinal === 2 ? { pod: podOf(2, { terminating: true }) } : {})),
      { Ready: 'False MembersNotReady', Degraded: 'True MembersNotReady' },
      'Degraded',
    ],
    [
      'a halted member',
      healthy(3, {}, (ordinal) =>
        ordinal === 2
          ? {
              node: answered(
                nodeStatus(2, { state: 'halted', halt: { reason: 'PoisonEntry', message: 'entry 9', needsReplacement: false } }),
              ),
            }
          : {},
      ),
      { Ready: 'False MembersNotReady', Degraded: 'True MembersHalted' },
      'Degraded',
    ],
    [
      'S17: a full member',
      healthy(3, {}, (ordinal) => (ordinal === 1 ? { node: answered(nodeStatus(1, { full: 'memory' })) } : {})),
      { Ready: 'True AllMembersReady', Degraded: 'True Full' },
      'Degraded',
    ],
    [
      'S13: a clock with a large error',
      healthy(3, {}, (ordinal) => (ordinal === 1 ? { node: answered(nodeStatus(1, { clockOffsetMs: 6000 })) } : {})),
      { Degraded: 'True ClockSkew' },
      'Degraded',
    ],
    [
      'a rolling update',
      healthy(3, {}, () => ({ pod: podOf(2, { revision: 'old' }) })),
      { Progressing: 'True Updating', Updated: 'False UpdateInProgress' },
      'Updating',
    ],
    [
      'a paused update',
      healthy(3, { update: { strategy: 'Paused' } }, () => ({ pod: podOf(1, { revision: 'old' }) })),
      { Progressing: 'False Blocked', Updated: 'False UpdatePaused' },
      'Ready',
    ],
    [
      'a scale-out',
      {
        ...healthy(3, { replicas: 5 }),
        members: membersUpTo(5, (ordinal) => (ordinal < 3 ? {} : { pod: null, claim: null, node: { kind: 'absent' } })),
      },
      { Ready: 'False MembersNotReady', Progressing: 'True ScalingOut', Degraded: 'False AsExpected' },
      'Scaling',
    ],
    [
      'a scale-in',
      { ...healthy(5), shard: firstShard(clusterOf({ replicas: 3 }, formedStatus(voters(5)))) },
      { Ready: 'False Updating', Progressing: 'True ScalingIn' },
      'Scaling',
    ],
    [
      'a missing Service',
      { ...healthy(3), shared: { children: [{ kind: 'Service', name: 'orders', state: 'missing', uid: null }] } },
      { Ready: 'False Updating', QuorumAvailable: 'False NoEndpoints' },
      'Unavailable',
    ],
    [
      'volumes that are still growing',
      healthy(3, { storage: { size: '20Gi' } }, (ordinal) => ({ claim: claimOf(ordinal, { requested: '20Gi' }) })),
      { Ready: 'False Updating' },
      'Updating',
    ],
    [
      'volumes that cannot grow',
      healthy(3, { storage: { size: '20Gi' } }, (ordinal) => ({ claim: claimOf(ordinal, { growable: false }) })),
      { Ready: 'False Updating', Progressing: 'False Blocked' },
      'Updating',
    ],
    [
      'hibernation: 0/0 is not Ready',
      {
        ...healthy(3, { hibernate: true }, () => ({ pod: null, node: { kind: 'absent' } })),
        statefulSet: statefulSetOf(0),
        leader: null,
      },
      {
        Reconciling: 'False Reconciled',
        QuorumAvailable: 'False Hibernated',
        Progressing: 'False Stable',
        Degraded: 'False AsExpected',
        Updated: 'Unknown Hibernated',
      },
      'Hibernated',
    ],
    [
      'hibernation after a volume claim was deleted',
      {
        ...healthy(3, { hibernate: true }, (ordinal) => ({
          pod: null,
          node: { kind: 'absent' },
          ...(ordinal === 1 ? { claim: null } : {}),
        })),
        statefulSet: statefulSetOf(0),
        leader: null,
      },
      { Ready: 'False Hibernated', Degraded: 'True MembersNotReady' },
      'Hibernated',
    ],
    [
      'deletion',
      { ...healthy(3), shard: firstShard(clusterOf({}, formedStatus(voters(3)), { deletionTimestamp: '2026-01-01T00:00:00Z' })) },
      { Ready: 'False Deleting', Progressing: 'True Deleting' },
      'Deleting',
    ],
  ])('%s', (_name, observation, conditions, phase) => {
    const status = derive(observation);
    expect(conditionsIn(status)).toMatchObject(conditions);
    expect(status.phase).toBe(phase);
    expect(parseStatus(status)).toMatchObject({ ok: true });
  });

  test('S5: volumes of another cluster are reported with its id and the field to set', () => {
    const foreign = memberOf(0, {
      pod: null,
      node: { kind: 'absent' },
      claim: { ...memberOf(0).claim!, clusterId: 'cluster-of-before' },
    });
    const status = derive({ ...NEVER_SEEN, members: [foreign] });
    const ready = status.conditions?.find(({ type }) => type === 'Ready');
    expect(ready).toMatchObject({ status: 'False', reason: 'ForeignVolumes' });
    expect(ready?.message).toMatch(/cluster-of-before.*spec\.adoptClusterId/s);
    expect(status.clusterId).toBeUndefined();
  });

  test('a cluster whose volumes are adopted exists already, although no member serves yet', () => {
    const halt = { reason: 'UnknownFormat', message: 'its data is newer', needsReplacement: false } as const;
    const members = membersUpTo(3, (ordinal) => ({ node: answered(nodeStatus(ordinal, { state: 'halted', halt })) }));
    const status = derive({ ...NEVER_SEEN, statefulSet: statefulSetOf(3), members });
    expect(conditionsIn(status)).toMatchObject({
      QuorumAvailable: 'Unknown MembersUnreachable',
      Ready: 'False UnexpectedVolumes',
    });
    expect(status.blockedBy).toMatchObject([
      { gate: 'ExpectedVolumes' },
      ...[0, 1, 2].map((ordinal) => ({ gate: 'PodStart', member: nameOf(ordinal) })),
    ]);
  });

  test('a restarting pod does not change Updated, so that the soak time of a feature level continues (S16)', () => {
    const before = { ...derive(healthy(3)), ...formedStatus(voters(3)) };
    const restarting = healthy(3, {}, (ordinal) => (ordinal === 1 ? { pod: null, node: { kind: 'absent' } } : {}));
    const later = derive(carrying(restarting, before), NOTHING_DONE, NOW_MS + 60_000);
    const updated = (status: StorageClusterStatus) => status.conditions?.find(({ type }) => type === 'Updated');
    expect(updated(later)).toEqual(updated(before));
    expect(conditionsIn(derive(restarting))).toMatchObject({ Updated: 'False UpdateInProgress' });
  });

  test('the template for rollbacks is that of all members that the operator may restart', () => {
    const kept = healthy(3, {}, (ordinal) =>
      ordinal === 0 ? { pod: podOf(0, { revision: 'old', maintenance: 'hands-off' }) } : {},
    );
    expect(derive(kept).lastHealthyTemplate?.revision).toBe('new');
  });

  test('a failed step sets Degraded and changes nothing else', () => {
    const before = derive(healthy(3));
    const status = derive(carrying(healthy(3), { ...before, ...formedStatus(voters(3)) }), {
      ...NOTHING_DONE,
      failure: 'apply-child: forbidden',
    });
    expect(conditionsIn(status)).toMatchObject({ Ready: 'True AllMembersReady', Degraded: 'True ReconcileFailed' });
  });

  test('lastTransitionTime changes only with the status', () => {
    const before = derive(healthy(3));
    const later = NOW_MS + 60_000;
    const lost = healthy(3, {}, (ordinal) => (ordinal === 2 ? { pod: podOf(2, { ready: false }) } : {}));
    const after = derive(carrying(lost, before), NOTHING_DONE, later);
    const times = Object.fromEntries((after.conditions ?? []).map(({ type, lastTransitionTime }) => [type, lastTransitionTime]));
    expect(times).toMatchObject({
      Ready: '2026-01-01T12:01:00Z',
      Degraded: '2026-01-01T12:01:00Z',
      QuorumAvailable: '2026-01-01T12:00:00Z',
    });
  });
});

describe('S20: writing the status', () => {
  test('an idle cluster causes no writes until observedAt is due', () => {
    const before = derive(healthy(3));
    const soon = derive(carrying(healthy(3), before), NOTHING_DONE, NOW_MS + OBSERVED_AT_REFRESH_MS - 1);
    expect(statusPatch(before, soon)).toBeNull();
    const due = derive(carrying(healthy(3), before), NOTHING_DONE, NOW_MS + OBSERVED_AT_REFRESH_MS);
    expect(statusPatch(before, due)).toEqual({ observedAt: '2026-01-01T12:04:45Z' });
    expect(OBSERVED_AT_REFRESH_MS + 10_000).toBeLessThan(300_000);
  });

  test('a change is written at once, and a removed field is null', () => {
    const before = derive(healthy(3));
    const after = derive({ ...carrying(healthy(3), before), leader: null });
    expect(statusPatch(before, after)).toMatchObject({ leader: null, term: null, quorum: null });
  });

  test('lag changes in coarse steps, and is 0 while the leader reports the member as caught up', () => {
    expect([1, 10, 11, 999, 1000, 1001].map(coarse)).toEqual([10, 10, 100, 1000, 1000, 10_000]);
    const observation = { ...healthy(3), leader: leaderOf({ members: voters(3), behind: [2] }) };
    expect(derive(observation).members?.map(({ lag }) => lag)).toEqual([0, 0, 1000]);
  });

  test('a gate keeps its start time while it blocks', () => {
    const paused = healthy(3, { update: { strategy: 'Paused' } }, () => ({ pod: podOf(1, { revision: 'old' }) }));
    const before = derive(paused);
    const after = derive(carrying(paused, before), NOTHING_DONE, NOW_MS + 99_000);
    expect(after.blockedBy).toMatchObject([{ gate: 'UpdatePaused', since: '2026-01-01T12:00:00Z' }]);
    expect(derive(carrying(healthy(3), before)).blockedBy).toEqual([]);
  });
});

describe('fields of the status', () => {
  test('include counts, leader, quorum, versions and members', () => {
    expect(derive(healthy(3))).toMatchObject({
      replicas: 3,
      readyReplicas: 3,
      updatedReplicas: 3,
      ready: '3/3',
      leader: nameOf(0),
      term: 4,
      quorum: '3/3',
      version: '0.1.0',
      protocol: 'Raft',
      featureLevel: 5,
      selector: 'app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0',
      observedGeneration: 2,
      members: [
        { name: nameOf(0), role: 'Leader' },
        { name: nameOf(1), role: 'Follower' },
        { name: nameOf(2), role: 'Follower' },
      ],
    });
  });

  test('the protocol is the one that the leader reports; without a leader, the last known one is kept', () => {
    const { leader, ...rest } = healthy(3);
    const status = leader && { ...leader.status, guarantees: MULTI_PAXOS.guarantees };
    const reported = derive({ ...rest, leader: leader && status && { ...leader, status } });
    expect(reported.protocol).toBe('MultiPaxos');
    expect(derive(carrying({ ...rest, leader: null }, reported)).protocol).toBe('MultiPaxos');
  });

  test('S22: reads shows whether the leader uses a lease, whatever the spec asks for', () => {
    const readsWith = (reads: 'Lease' | 'Quorum', hasLease: boolean): string | undefined => {
      const { leader, ...rest } = healthy(3, { replication: { reads } });
      const guarantees = hasLease ? underLease(MULTI_PAXOS.guarantees) : MULTI_PAXOS.guarantees;
      return derive({ ...rest, leader: leader && { ...leader, status: { ...leader.status, guarantees } } }).reads;
    };
    expect([readsWith('Lease', true), readsWith('Quorum', true)]).toEqual(['Lease', 'Lease']);
    expect([readsWith('Lease', false), readsWith('Quorum', false)]).toEqual(['Quorum', undefined]);
  });

  test('ready includes members that a scale-in has not removed yet, so that 3/3 means that it is finished', () => {
    const ready = (members: readonly MemberObservation[], listed: number): string | undefined =>
      derive({ ...healthy(listed, { replicas: 3 }), members }).ready;
    expect(ready(membersUpTo(5), 5)).toBe('5/5');
    const stopping = memberOf(3, { pod: podOf(3, { terminating: true }), node: SILENT });
    expect(ready([...membersUpTo(3), stopping], 3)).toBe('3/4');
    expect(ready([...membersUpTo(3), memberOf(3, { pod: null, node: { kind: 'absent' } })], 3)).toBe('3/3');
  });

  test('S1: the configuration is that of a confirmed leader; without one, the last known is kept', () => {
    const newer = { ...healthy(3), leader: leaderOf({ members: voters(3), index: 60, uncommittedIndex: 70 }) };
    expect(derive(newer).configuration?.index).toBe(60);
    expect(derive({ ...newer, leader: null }).configuration?.index).toBe(50);
  });

  test('version is the lowest one of all members, compared by number', () => {
    const observation = healthy(3, {}, (ordinal) => ({
      node: answered(nodeStatus(ordinal, { version: ordinal === 1 ? '0.9.0' : '0.10.0' })),
    }));
    expect(derive(observation).version).toBe('0.9.0');
  });

  test('S6: fields that this reconcile has already written are kept', () => {
    const bootstrap = { epoch: 1, members: [{ id: voters(1)[0]!.id, name: nameOf(0) }] };
    const recorded = { clusterId: CLUSTER_ID, generation: { number: 1, id: '0000000000000000' }, bootstrap };
    expect(derive(NEVER_SEEN, { ...NOTHING_DONE, recorded })).toMatchObject(recorded);
  });

  test('members that answer but are not listed, and members that do not answer, have their own roles', () => {
    const members = [...membersUpTo(3), memberOf(3, { node: answered(freshStatus(3)) }), memberOf(4, { node: SILENT })];
    expect(derive({ ...healthy(3, { replicas: 5 }), members }).members?.slice(3)).toMatchObject([
      { role: 'NonMember' },
      { role: 'Unknown', message: 'does not answer' },
    ]);
    const unled = derive({ ...healthy(3), leader: null });
    expect(unled.members?.some(({ role }) => role === 'Leader')).toBe(false);
  });

  test('an invalid resource is reported, its identity is kept, and old observations are not shown as current', () => {
    const stored = { ...derive(healthy(3)), clusterId: CLUSTER_ID };
    const status = unseenStatus(stored, { reason: 'InvalidSpec', message: 'spec.replicas: 4' }, 3, NOW_MS + 5000);
    expect(conditionsIn(status)).toMatchObject({
      Ready: 'Unknown InvalidSpec',
      Degraded: 'True InvalidSpec',
      Progressing: 'False Blocked',
    });
    expect(status.phase).toBe('Unknown');
    expect(status.blockedBy).toMatchObject([{ gate: 'ValidSpec', message: expect.stringContaining('spec.replicas: 4') }]);
    expect(Object.keys(status)).not.toContain('clusterId');
    expect(status.members).toMatchObject([0, 1, 2].map((ordinal) => ({ name: nameOf(ordinal), role: 'Unknown', ready: false })));
    expect(status.members?.map(({ volumeUid }) => volumeUid)).toEqual(['volume-uid-0', 'volume-uid-1', 'volume-uid-2']);
    expect(statusPatch(stored, { ...stored, ...status })).toMatchObject({ ready: null, leader: null, quorum: null });
    expect(status.conditions?.find(({ type }) => type === 'Progressing')?.lastTransitionTime).toBe('2026-01-01T12:00:00Z');
  });
});
