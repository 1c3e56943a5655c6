import { describe, expect, test } from '@jest/globals';
import { FIRST_GENERATION } from '../../../../../src/base/ids.ts';
import type { ClusterId } from '../../../../../src/base/ids.ts';
import type { StorageClusterSpecInput, StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import type { MemberObservation, Observation } from '../../../../../src/operator/plan/observation.ts';
import {
  answered,
  claimOf,
  clusterOf,
  CLUSTER_ID,
  bootstrappedStatus,
  freshStatus,
  gatesOf,
  idOf,
  leaderOf,
  memberOf,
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
  shardOf,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const unlabelled = { clusterId: null, memberId: null };
const OTHER = 'previous-cluster' as ClusterId;

interface Situation {
  readonly spec?: StorageClusterSpecInput;
  readonly status?: StorageClusterStatus;
  readonly annotations?: Record<string, string>;
  readonly pods?: number | null;
  readonly members: readonly MemberObservation[];
  readonly leader?: Observation['leader'];
}

function seen({ spec = {}, status, annotations, pods = 3, members, leader = null }: Situation): Observation {
  return {
    shard: firstShard(clusterOf(spec, status, annotations === undefined ? {} : { annotations })),
    statefulSet: pods === null ? null : statefulSetOf(pods),
    children: [],
    podCreationFailure: null,
    members,
    leader,
  };
}

function fresh(ordinal: number, changes: Partial<MemberObservation> = {}): MemberObservation {
  return memberOf(ordinal, { node: answered(freshStatus(ordinal)), claim: claimOf(ordinal, unlabelled), ...changes });
}

const { replication: written } = leaderOf({ members: voters(3), index: 0 });

const bootstrap = { epoch: 1, members: voters(3).map(({ id, name }) => ({ id, name })) };
const bootstrapped: StorageClusterStatus = { clusterId: CLUSTER_ID, generation: FIRST_GENERATION, bootstrap };

describe('S6: creating a cluster', () => {
  test('all pods are started at once', () => {
    expect(stepsOf(seen({ pods: null, members: [] }))).toEqual(['apply-stateful-set none->3']);
  });

  test('nothing is written before all initial members have answered', () => {
    const observation = seen({ members: [fresh(0), fresh(1), fresh(2, { node: SILENT })] });
    expect(stepsOf(observation)).toEqual([]);
    expect(planOf(observation).activity?.message).toContain(nameOf(2));
  });

  test('ids are recorded in status first, and then sent to each node', () => {
    expect(stepsOf(seen({ members: [fresh(0), fresh(1), fresh(2)] }))).toEqual([
      'record-bootstrap 1 10,11,12',
      `bootstrap-node ${nameOf(0)}`,
      `bootstrap-node ${nameOf(1)}`,
      `bootstrap-node ${nameOf(2)}`,
    ]);
  });

  test('a cluster with one member is created in the same way', () => {
    expect(stepsOf(seen({ spec: { replicas: 1 }, pods: 1, members: [fresh(0)] }))).toEqual([
      'record-bootstrap 1 10',
      `bootstrap-node ${nameOf(0)}`,
    ]);
  });

  test('after a crash in between, the remaining nodes receive the recorded list, not a new one', () => {
    const told = memberOf(0, { node: answered(nodeStatus(0, { state: 'joining' })) });
    const steps = planOf(seen({ status: bootstrapped, members: [told, fresh(1), fresh(2)] })).steps;
    expect(steps.filter(({ type }) => type === 'bootstrap-node')).toMatchObject([
      { member: nameOf(1), epoch: 1, members: bootstrap.members },
      { member: nameOf(2), epoch: 1, members: bootstrap.members },
    ]);
    expect(steps.some(({ type }) => type === 'record-bootstrap')).toBe(false);
  });

  test.each([
    [0, 5],
    [5, 5],
    [6, 6],
  ])('S16: if shard 0 is known to have feature level %i, a further shard starts with %i', (featureLevelMax, expected) => {
    const levelsOf = (observation: Observation) =>
      planOf(observation).steps.flatMap((step) => (step.type === 'bootstrap-node' ? [step.featureLevel] : []));
    const otherShards = { hasTurn: false, rolledBack: null, featureLevelMax };
    const first = { ...seen({ spec: { replicas: 1 }, pods: 1, members: [fresh(0)] }), otherShards };
    expect(levelsOf(first)).toEqual([undefined]);
    const name = 'orders-shard-1-0';
    const further = { ...first, shard: shardOf(first.shard.cluster, 1, CLUSTER_ID), members: [fresh(0, { name })] };
    expect(levelsOf(further)).toEqual([expected]);
    const recorded = { ...bootstrapped, bootstrap: { epoch: 1, members: [{ id: idOf(0), name }] } };
    expect(levelsOf({ ...further, shard: { ...further.shard, status: recorded } })).toEqual([expected]);
  });

  test('a majority is enough: one first member with another id does not stop the other two', () => {
    const observation = seen({
      status: bootstrapped,
      members: [fresh(0), fresh(1), memberOf(2, { node: answered(freshStatus(2, 2)), claim: claimOf(2, unlabelled) })],
    });
    expect(stepsOf(observation)).toEqual([`bootstrap-node ${nameOf(0)}`, `bootstrap-node ${nameOf(1)}`]);
  });

  test('without a majority, no cluster is created, and the gate names the missing members and the epoch', () => {
    const lost = (ordinal: number) =>
      memberOf(ordinal, { node: answered(freshStatus(ordinal, 2)), claim: claimOf(ordinal, unlabelled) });
    const observation = seen({ status: bootstrapped, members: [fresh(0), lost(1), lost(2)] });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual(['InitialMembers']);
    const [gate] = planOf(observation).blockedBy;
    expect(gate?.message).toContain(idOf(1));
    expect(gate?.unblock).toContain('quorate.io/retry-bootstrap=1');
  });

  test('initial members that do not answer do not count as lost: the operator waits', () => {
    const observation = seen({
      status: bootstrapped,
      members: [fresh(0), fresh(1, { node: SILENT }), fresh(2, { node: SILENT })],
    });
    expect(gatesOf(observation)).toEqual([`Reachable ${nameOf(1)}`, `Reachable ${nameOf(2)}`]);
    expect(stepsOf(observation)).toEqual([`bootstrap-node ${nameOf(0)}`]);
  });

  test('only retry-bootstrap with the epoch creates the cluster again, and keeps volumes', () => {
    const lost = (ordinal: number) =>
      memberOf(ordinal, { node: answered(freshStatus(ordinal, 2)), claim: claimOf(ordinal, unlabelled) });
    const told = memberOf(0, { node: answered(bootstrappedStatus(0)) });
    const wrong = seen({
      status: bootstrapped,
      annotations: { 'quorate.io/retry-bootstrap': '2' },
      members: [told, lost(1), lost(2)],
    });
    expect(gatesOf(wrong)).toEqual(['InitialMembers']);
    const annotations = { 'quorate.io/retry-bootstrap': '1' };
    const first = planOf(seen({ status: bootstrapped, annotations, members: [told, lost(1), lost(2)] }));
    expect(first.steps).toMatchObject([
      { type: 'delete-claim', uid: 'claim-0', retainVolume: true },
      { type: 'delete-broken-pod', uid: 'pod-0' },
    ]);
    const second = planOf(seen({ status: bootstrapped, annotations, members: [lost(0), lost(1), lost(2)] }));
    expect(second.steps).toMatchObject([{ type: 'record-new-bootstrap', epoch: 2, generationNumber: 2 }]);
  });

  test.each([
    ['has entries', written],
    ['has not opened its log', null],
  ])('the annotation discards no volume whose member %s; the gate suggests recovering it', (_name, replication) => {
    const lost = (ordinal: number) =>
      memberOf(ordinal, { node: answered(freshStatus(ordinal, 2)), claim: claimOf(ordinal, unlabelled) });
    const survivor = memberOf(0, { node: answered(nodeStatus(0, { replication })) });
    const annotations = { 'quorate.io/retry-bootstrap': '1' };
    const observation = seen({ status: bootstrapped, annotations, members: [survivor, lost(1), lost(2)] });
    expect(stepsOf(observation)).toEqual([]);
    expect(planOf(observation).blockedBy).toMatchObject([
      { gate: 'ConfirmedLeader', unblock: expect.stringContaining('kubectl quorate recover orders -n shop') },
    ]);
  });
});

describe('S6: initial members that were unreachable while the cluster was created', () => {
  const configuration = { index: 0, members: [voter(0), voter(1), voter(2)] };
  const reported = { bootstrap: { epoch: 1, members: voters(3) } };
  const formed = (status: StorageClusterStatus, leader = leaderOf({ members: voters(3), status: reported })): Observation =>
    seen({ status: { ...status, configuration }, members: [memberOf(0), memberOf(1), fresh(2)], leader });
  const tellings = (observation: Observation): readonly string[] =>
    stepsOf(observation).filter((step) => /bootstrap-node|record-bootstrap|join/.test(step));

  test('receive the list from status, which contains their initial state', () => {
    const observation = formed(bootstrapped);
    expect(tellings(observation)).toEqual([`bootstrap-node ${nameOf(2)}`]);
    expect(planOf(observation).steps.find(({ type }) => type === 'bootstrap-node')).toMatchObject({
      epoch: 1,
      members: bootstrap.members,
    });
    expect(planOf(observation).activity?.message).toContain(nameOf(2));
  });

  test("receive the leader's list if status was erased; it is recorded first", () => {
    const { clusterId, generation } = bootstrapped;
    expect(tellings(formed({ clusterId, generation }))).toEqual(['record-bootstrap 1 10,11,12', `bootstrap-node ${nameOf(2)}`]);
  });

  test('receive no list if none is known, because the generation may have started differently', () => {
    const { clusterId, generation } = bootstrapped;
    const recovered = leaderOf({ members: voters(3), status: { bootstrap: null } });
    expect(tellings(formed({ clusterId, generation }, recovered))).toEqual([]);
  });

  test('receive nothing if they were removed, have another id, or do not answer', () => {
    const two = leaderOf({ members: [voter(0), voter(1)], status: reported });
    expect(stepsOf(formed(bootstrapped, two)).filter((step) => step.includes('bootstrap'))).toEqual([]);
    for (const node of [answered(freshStatus(2, 2)), SILENT]) {
      const members = [memberOf(0), memberOf(1), fresh(2, { node })];
      const leader = leaderOf({ members: voters(3), status: reported });
      expect(tellings(seen({ status: { ...bootstrapped, configuration }, members, leader }))).toEqual([]);
    }
  });
});

describe('S6: status is empty, but there is old data', () => {
  test('no cluster is created while there is an unexplained claim with our labels', () => {
    const observation = seen({ members: [fresh(0), fresh(1), fresh(2), memberOf(4, { pod: null, node: { kind: 'absent' } })] });
    expect(stepsOf(observation)).toEqual(['apply-stateful-set 3->5']);
    expect(gatesOf(observation)).toEqual(['ExpectedVolumes']);
  });

  test('a confirmed leader names the shard: firstShard(its identity is recorded), and no cluster is created', () => {
    const observation = seen({ members: [memberOf(0), memberOf(1), memberOf(2)], leader: leaderOf({ members: voters(3) }) });
    expect(stepsOf(observation)).toEqual([`record-identity ${CLUSTER_ID}`]);
  });

  test('if nodes have the list but no leader yet, their list is recorded', () => {
    const told = { bootstrap: { epoch: 1, members: voters(3) } };
    const observation = seen({ members: [memberOf(0, { node: answered(bootstrappedStatus(0, told)) }), fresh(1), fresh(2)] });
    expect(stepsOf(observation)).toEqual(['record-bootstrap 1 10,11,12']);
  });

  test('a member with data does not count as a first member, even if the configuration never changed', () => {
    const served = { replication: written, bootstrap: { epoch: 1, members: voters(3) } };
    const observation = seen({ members: [memberOf(0, { node: answered(nodeStatus(0, served)) }), fresh(1), fresh(2)] });
    expect(stepsOf(observation)).toEqual([]);
    expect(planOf(observation).blockedBy).toMatchObject([
      { gate: 'ExpectedVolumes', unblock: expect.stringContaining('kubectl quorate recover orders -n shop') },
    ]);
  });

  test('nothing happens if nodes have different lists of initial members', () => {
    const told = (ordinal: number, epoch: number) =>
      memberOf(ordinal, { node: answered(bootstrappedStatus(ordinal, { bootstrap: { epoch, members: voters(3) } })) });
    const observation = seen({ members: [told(0, 1), told(1, 2), fresh(2)] });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual(['ExpectedVolumes']);
  });
});

describe('S5: volumes of another cluster', () => {
  const kept = (ordinal: number) =>
    memberOf(ordinal, { pod: null, node: { kind: 'absent' }, claim: claimOf(ordinal, { clusterId: OTHER }) });

  test('no pod starts on them, and the gate names the cluster id and the field', () => {
    const observation = seen({ pods: null, members: [kept(0), kept(1), kept(2)] });
    expect(stepsOf(observation)).toEqual(['apply-stateful-set none->0']);
    const [gate] = planOf(observation).blockedBy;
    expect(gate).toMatchObject({ gate: 'ForeignVolumes' });
    expect(`${gate?.message ?? ''} ${gate?.unblock ?? ''}`).toMatch(/previous-cluster.*spec\.adoptClusterId/s);
  });

  test('if the label with the cluster id is empty, the gate names the label and the members', () => {
    const unnamed = memberOf(1, { pod: null, node: { kind: 'absent' }, claim: claimOf(1, { clusterId: '' }) });
    const observation = seen({ pods: null, members: [fresh(0), unnamed, fresh(2)] });
    expect(stepsOf(observation)).toEqual(['apply-stateful-set none->0']);
    expect(planOf(observation).blockedBy).toMatchObject([
      { gate: 'ForeignVolumes', message: expect.stringMatching(`quorate.io/cluster-id .*${nameOf(1)}`) },
    ]);
  });

  test('if only the node knows its cluster, the claim is labelled and the pods are stopped', () => {
    const foreign = memberOf(0, { node: answered(nodeStatus(0, { clusterId: OTHER })), claim: claimOf(0, unlabelled) });
    expect(stepsOf(seen({ members: [foreign, fresh(1), fresh(2)] }))).toEqual([
      `apply-claim data-${nameOf(0)} ${OTHER} 10`,
      'apply-stateful-set 3->0',
    ]);
  });

  describe('pods that are older than the resource keep running unmanaged', () => {
    const creationTimestamp = new Date(NOW_MS - 600_000).toISOString();
    const served = (spec: StorageClusterSpecInput, changes: Partial<Observation> = {}): Observation => ({
      ...seen({ members: [0, 1, 2].map((ordinal) => restarted(ordinal)) }),
      shard: firstShard(clusterOf(spec, undefined, { creationTimestamp })),
      ...changes,
    });
    const restarted = (ordinal: number) =>
      memberOf(ordinal, {
        pod: podOf(ordinal, { createdAtMs: NOW_MS - 60_000 }),
        node: answered(nodeStatus(ordinal, { clusterId: OTHER })),
        claim: claimOf(ordinal, { clusterId: OTHER }),
      });
    const absent = [0, 1, 2].map((ordinal) =>
      memberOf(ordinal, { pod: null, node: { kind: 'absent' }, claim: claimOf(ordinal, { clusterId: OTHER }) }),
    );
    const orphans = [0, 1, 2].map((ordinal) => ({ ...restarted(ordinal), pod: podOf(ordinal, { orphaned: true }) }));

    test.each<[string, Observation]>([
      ['another template', served({}, { statefulSet: statefulSetOf(3, { state: 'differs' }) })],
      ['a larger storage.size', served({ storage: { size: '20Gi' } })],
      ['a moment without pods', served({}, { members: absent })],
      ['hibernation', served({ hibernate: true })],
      ['a deleted StatefulSet', served({}, { members: orphans, statefulSet: null })],
    ])('%s changes neither these pods nor their StatefulSet', (_name, observation) => {
      expect(stepsOf(observation)).toEqual([]);
      expect(planOf(observation).blockedBy).toContainEqual(expect.objectContaining({ gate: 'ForeignVolumes' }));
    });
  });

  test('adoptClusterId starts all of them together, and the leader provides the identity', () => {
    const spec = { adoptClusterId: OTHER };
    expect(stepsOf(seen({ spec, pods: null, members: [kept(0), kept(1), kept(2), kept(3), kept(4)] }))).toEqual([
      'apply-stateful-set none->5',
    ]);
    const status = { clusterId: OTHER };
    const woken = (ordinal: number) =>
      memberOf(ordinal, { node: answered(nodeStatus(ordinal, status)), claim: claimOf(ordinal, status) });
    const leader = leaderOf({ members: voters(3), status });
    expect(stepsOf(seen({ spec, members: [woken(0), woken(1), woken(2)], leader }))).toEqual([`record-identity ${OTHER}`]);
  });

  test('adoptClusterId without a matching volume creates no cluster', () => {
    const observation = seen({ spec: { adoptClusterId: OTHER }, pods: 0, members: [] });
    expect(stepsOf(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual(['ExpectedVolumes']);
  });

  test('a volume of another cluster that appears later is reported and not opened', () => {
    const members = [
      memberOf(0),
      memberOf(1),
      memberOf(2),
      memberOf(3, { node: answered(nodeStatus(3, { clusterId: OTHER, state: 'joining' })) }),
    ];
    const status = { ...bootstrapped, configuration: { index: 50, members: [voter(0), voter(1), voter(2)] } };
    const observation = seen({ spec: { replicas: 5 }, status, pods: 5, members, leader: leaderOf({ members: voters(3) }) });
    expect(gatesOf(observation)).toContain(`ForeignVolumes ${nameOf(3)}`);
    expect(stepsOf(observation).filter((step) => /join|learner/.test(step))).toEqual([]);
  });
});

describe('S5: a cluster that is created again after a recovery', () => {
  const asleep = (ordinal: number, generation: number): MemberObservation =>
    memberOf(ordinal, { pod: null, node: { kind: 'absent' }, claim: claimOf(ordinal, { generation }) });
  const spec = { adoptClusterId: CLUSTER_ID };

  test('no pod starts while there are claims of the old generation; these are replaced, and their volumes are kept', () => {
    const observation = seen({ spec, pods: null, members: [asleep(0, 2), asleep(1, 1), asleep(2, 1)] });
    expect(planOf(observation).steps).toMatchObject([
      { type: 'apply-stateful-set', replicas: 0 },
      { type: 'delete-claim', uid: 'claim-1', volumeName: 'volume-1', retainVolume: true },
      { type: 'delete-claim', uid: 'claim-2', volumeName: 'volume-2', retainVolume: true },
    ]);
  });

  test('the recovered member then starts', () => {
    expect(stepsOf(seen({ spec, pods: 0, members: [asleep(0, 2)] }))).toEqual(['apply-stateful-set 0->1']);
  });

  test('the claim of a recovered member is labelled with its generation', () => {
    const generation = { number: 2, id: 'a'.repeat(16) };
    const members = [0, 1, 2].map((ordinal) => memberOf(ordinal, { node: answered(nodeStatus(ordinal, { generation })) }));
    const steps = planOf(seen({ status: { ...bootstrapped, generation }, members })).steps;
    expect(steps.filter(({ type }) => type === 'apply-claim')).toMatchObject([0, 1, 2].map(() => ({ generation: 2 })));
  });
});
