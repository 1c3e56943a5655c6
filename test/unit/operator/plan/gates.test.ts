/**
 * Each gate is closed at least once. For a new gate, add a case here, and document in docs/reference/gates.md when it closes and what opens
 * it.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { BLOCKING_GATES, parseStatus } from '../../../../src/api/storage-cluster.ts';
import type { BlockingGate, StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import type { MemberObservation, Observation } from '../../../../src/operator/plan/observation.ts';
import type { Step } from '../../../../src/operator/plan/step.ts';
import { failureOf, NodeCallError } from '../../../../src/operator/execute/step-failure.ts';
import { deriveStatus } from '../../../../src/operator/status/derive.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import { unseenStatus } from '../../../../src/operator/status/unreadable.ts';
import { filesUnder } from '../../../tidy/source-files.ts';
import {
  answered,
  claimOf,
  clusterOf,
  CLUSTER_ID,
  bootstrappedStatus,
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
  voters,
  shardOf,
} from '../../../support/operator-observation.ts';
import { failure } from '../../../support/model-objects.ts';
import type { ShardReport } from '../../../../src/api/shards.ts';
import { Registry } from 'prom-client';
import { ReconcileCounters } from '../../../../src/operator/reconcile-counters.ts';
import { factsOf } from '../../../../src/operator/plan/facts.ts';
import { rejectionGates } from '../../../../src/operator/plan/shared/rejections.ts';
import { INTENT_MS } from '../../../../src/interfaces/s3/objects/blobs.ts';
import { planSharding } from '../../../../src/operator/plan/shards/sharding.ts';
import { shardedStatus } from '../../../../src/operator/status/sharding.ts';
import { lostShard, runningShard, shardedCluster } from './shard-facts.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import type { Scene } from '../../../support/operator-observation.ts';

const outdated = (spec: object = {}) => healthy(3, spec, (ordinal) => ({ pod: podOf(ordinal, { revision: 'old' }) }));
const only = (ordinal: number, changes: Partial<MemberObservation>, spec: object = {}) =>
  healthy(3, spec, (other) => (other === ordinal ? changes : {}));
const annotated = (observation: Observation, annotations: Record<string, string>): Observation => ({
  ...observation,
  shard: firstShard({ ...observation.shard.cluster, metadata: { ...observation.shard.cluster.metadata, annotations } }),
});
const halted = (reason: 'UnknownFormat' | 'StateDiverged') =>
  answered(nodeStatus(2, { state: 'halted', halt: { reason, message: 'as it says', needsReplacement: false } }));
const rollWith = (node: MemberObservation['node']) =>
  healthy(3, {}, (ordinal) =>
    ordinal === 2 ? { node, pod: podOf(2, { ready: false }) } : { pod: podOf(ordinal, { revision: 'old' }) },
  );
const bootstrap = { epoch: 1, members: [0, 1, 2].map((ordinal) => ({ id: idOf(ordinal), name: nameOf(ordinal) })) };
const unformed = (status: StorageClusterStatus, member: (ordinal: number) => Partial<MemberObservation>): Observation => ({
  ...healthy(3, {}, member),
  shard: firstShard(clusterOf({}, status)),
  leader: null,
});
const identity = { clusterId: CLUSTER_ID, generation: { number: 1, id: '0000000000000000' } };

/** A cluster whose two shards have healthy members, and report these slots. */
function twoShards(wanted: number, ...reports: readonly Partial<ShardReport>[]): StorageClusterStatus {
  const shards = reports.map((changes, number) => {
    const whole = healthy(3, { shards: wanted });
    const { leader } = whole;
    const shard = { number, directory: null, owned: [], load: [], outgoing: null, ...changes };
    const observation = { ...whole, leader: leader && { ...leader, status: { ...leader.status, shard } } };
    const facts = { ...factsOf(observation), shard: shardOf(whole.shard.cluster, number, CLUSTER_ID) };
    return { number, facts, plan: planOf(observation), status: statusOf(observation) };
  });
  const { cluster } = healthy(3, { shards: wanted }).shard;
  const plan = planSharding({
    cluster,
    shards,
    removing: [],
    lost: new Map(),
    unowned: [],
    taken: new Map(),
  });
  return shardedStatus({ cluster, shards, removing: 0, plan, failure: null }, NOW_MS);
}

function withLostShard(): StorageClusterStatus {
  const cluster = shardedCluster({ shards: 2 });
  const shards = [runningShard(0, {}), lostShard(1)].map((facts, number) => ({
    number,
    facts,
    plan: planOf(healthy(3)),
    status: statusOf(healthy(3)),
  }));
  const plan = planSharding({ cluster, shards, removing: [], lost: new Map(), unowned: [], taken: new Map() });
  return shardedStatus({ cluster, shards, removing: 0, plan, failure: null }, NOW_MS);
}

const half = (first: number, bytes = 0): Partial<ShardReport> => ({
  owned: [{ first, last: first + 8191, epoch: 1 }],
  load: [{ first, last: first + 8191, bytes, writesPerSecond: 0 }],
});

/** The leader reports that 7 chunks need the member with the highest ordinal. */
function withNeededChunks(observation: Observation): Observation {
  const { leader, members } = observation;
  const counts = { buckets: 1, objects: 7, uploads: 0, chunks: 7, chunkBytes: 7, missingChunks: 0, garbageBlobs: 0 };
  const needed = [{ id: idOf(members.length - 1), chunks: 7 }];
  const objects = { ...counts, chunksLackingCopies: 3, chunksWithoutCopies: 1, needed, isFull: false };
  return { ...observation, leader: leader && { ...leader, status: { ...leader.status, objects } } };
}

const damage = { reason: 'LogCorrupt', message: 'damage', needsReplacement: true } as const;
const removalIn = (observation: Observation) => planOf(observation).steps.find(({ type }) => type === 'remove-member');

test.each([
  ['scaling in', healthy(5, { replicas: 3 }), idOf(4)],
  ['a replacement', only(2, { node: answered(nodeStatus(2, { state: 'halted', halt: damage })) }), idOf(2)],
])('%s waits while chunks would lack copies, unless the loss is accepted (S26)', (_, observation, id) => {
  const accepting = (ids: string) => withNeededChunks(annotated(observation, { 'quorate.io/accept-object-loss': ids }));
  expect(removalIn(observation)).toMatchObject({ id });
  expect(removalIn(observation)).not.toHaveProperty('ignoresChunkCopies');
  expect(removalIn(accepting(idOf(0)))).toBeUndefined();
  expect(removalIn(accepting(`${idOf(0)},${id}`))).toMatchObject({ id, ignoresChunkCopies: true });
});

test('a loss that was accepted for a cancelled scale-in opens no later gate (S26)', () => {
  const accepting = (replicas: 3 | 5, status?: StorageClusterStatus): Observation => {
    const observation = withNeededChunks(annotated(healthy(5, { replicas }), { 'quorate.io/accept-object-loss': idOf(4) }));
    return {
      ...observation,
      shard: firstShard({ ...observation.shard.cluster, status: status ?? observation.shard.cluster.status }),
    };
  };
  const statusOf = (observation: Observation, afterMs: number) =>
    deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS + afterMs);
  const armed = statusOf(accepting(5), 0);
  expect(removalIn(accepting(3, armed))).toMatchObject({ ignoresChunkCopies: true });
  const later = accepting(3, statusOf(accepting(5, armed), 3_600_000));
  expect(removalIn(later)).toBeUndefined();
  expect(planOf(later).blockedBy[0]?.unblock).toContain(`accept-object-loss=${idOf(4)}@2`);
});

test.each([
  ['gone', only(2, { pod: null, node: { kind: 'absent' }, claim: claimOf(2, { volume: { kind: 'gone' } }) })],
  ['wiped', only(2, { node: answered(nodeStatus(2, { memberId: idOf(9) })) })],
])('a member whose volume is %s is replaced even if chunks lack copies (S26)', (_, observation) => {
  expect(removalIn(withNeededChunks(observation))).toMatchObject({ id: idOf(2), ignoresChunkCopies: true });
});

const closed: Readonly<Record<BlockingGate, Scene | StorageClusterStatus | readonly [Step, Error]>> = {
  QuorumMargin: {
    ...only(2, { pod: null, node: { kind: 'absent' }, claim: claimOf(2, { volume: { kind: 'gone' } }) }),
    leader: leaderOf({ members: voters(3), behind: [1, 2] }),
  },
  ValidUsers: {
    ...healthy(3),
    shard: firstShard(clusterOf({ users: [{ name: 'app', rules: '+gte' }] }, healthy(3).shard.cluster.status)),
    shared: { users: { secrets: new Map(), adminToken: null, authorities: '' } },
  },
  ConfirmedLeader: { ...outdated(), leader: null },
  InitialMembers: unformed({ ...identity, bootstrap }, (ordinal) => ({
    node: answered(ordinal === 0 ? bootstrappedStatus(0) : freshStatus(ordinal, 2)),
  })),
  ExpectedVolumes: unformed({}, () => ({ node: SILENT })),
  ForeignVolumes: unformed({}, (ordinal) => ({ node: SILENT, claim: claimOf(ordinal, { clusterId: 'another' }) })),
  DeadMemberEvidence: {
    ...only(2, { node: SILENT, pod: podOf(2, { ready: false, notReadySinceMs: NOW_MS - 90_000 }) }),
    leader: leaderOf({ members: voters(3), behind: [2] }),
  },
  ReplaceRequest: annotated(healthy(3), { 'quorate.io/replace': 'orders-shard-0-x' }),
  Maintenance: annotated(only(2, { pod: podOf(2, { revision: 'old' }) }), { 'quorate.io/maintenance': nameOf(2) }),
  IntactCopy: healthy(3, { replicas: 1 }, (ordinal) =>
    ordinal === 0 ? { node: answered(nodeStatus(0, { damage: { message: 'page 7', step: 'waiting', isStopped: false } })) } : {},
  ),
  ChunkCopies: withNeededChunks(healthy(5, { replicas: 3 })),
  Paused: healthy(3, { paused: true }),
  CaughtUp: rollWith(answered(nodeStatus(2))),
  LeadershipTransfer: [
    { type: 'transfer-leadership', leader: nameOf(0), member: nameOf(1), id: idOf(1), because: '' },
    new NodeCallError(nameOf(0), { kind: 'refused', status: 409, code: 'transfer-failed', message: 'no answer', leader: null }),
  ],
  Eviction: [{ type: 'evict-pod', member: nameOf(1), uid: 'pod-1', because: '' }, failure('throttled', 'disruption budget')],
  MaintenanceWindow: outdated({ maintenanceWindows: [{ schedule: '0 0 29 2 *', durationMinutes: 30 }] }),
  ValidWindows: outdated({ maintenanceWindows: [{ schedule: '0 0 30 2 *', durationMinutes: 30 }] }),
  VolumeSize: healthy(3, { storage: { size: '2Gi' } }, (ordinal) => ({
    node: answered(nodeStatus(ordinal, { dataBytes: 2 ** 31 })),
  })),
  VolumeAttributes: healthy(3, { storage: { volumeAttributesClassName: 'gold' } }),
  ExtraMember: withoutRoom(),
  UpdatePaused: outdated({ update: { strategy: 'Paused' } }),
  PodDeletion: outdated({ update: { strategy: 'OnDelete' } }),
  Canary: healthy(3, {}, (ordinal) => ({
    pod: podOf(ordinal, ordinal === 2 ? { readySinceMs: NOW_MS } : { revision: 'old' }),
  })),
  RolledBack: {
    ...healthy(3),
    statefulSet: statefulSetOf(3, { rolledBack: { generation: 2, member: nameOf(2), reason: 'it is not ready' } }),
  },
  FeatureLevel: rollWith(halted('UnknownFormat')),
  FeatureLevelSoak: healthy(3, {}, (ordinal) => ({ node: answered(nodeStatus(ordinal, { featureLevelMax: 6 })) })),
  FullStop: only(2, { node: answered(nodeStatus(2, { featureLevelMax: 4 })) }),
  StateHash: rollWith(halted('StateDiverged')),
  ClaimDeletion: only(2, { claim: claimOf(2, { terminating: true }) }),
  VolumeExpansion: healthy(3, { storage: { size: '20Gi' } }, (ordinal) => ({ claim: claimOf(ordinal, { growable: false }) })),
  VolumeResize: healthy(3, { storage: { size: '20Gi' } }, (ordinal) => ({ claim: claimOf(ordinal, { requested: '20Gi' }) })),
  PodStart: only(2, { node: SILENT, pod: podOf(2, { ready: false, problem: { kind: 'waiting', message: 'ImagePullBackOff' } }) }),
  Reachable: only(2, { node: SILENT }),
  ValidSpec: unseenStatus({}, { reason: 'InvalidSpec', message: 'spec.replicas: 4' }, 2, NOW_MS),
  Certificate: {
    ...healthy(3),
    shared: { tls: { conflict: null, source: { state: 'invalid', problem: 'Secret own has no ca.crt.' }, deployed: null } },
  },
  TlsRollout: {
    ...healthy(3),
    shared: {
      tls: { conflict: null, source: { state: 'pending', problem: 'The certificate is not issued yet.' }, deployed: null },
    },
  },
  Rejected: deriveStatus(healthy(3), planOf(healthy(3)), { ...NOTHING_DONE, blockedBy: rejectionGates(['no quota']) }, NOW_MS),
  ShardTurn: { ...outdated(), otherShards: { hasTurn: false, rolledBack: null, featureLevelMax: 1 } },
  SlotOwner: twoShards(2, half(0), {}),
  SlotMove: twoShards(2, half(0), { ...half(8192), outgoing: { target: 0, slots: [], phase: 'copying', problem: 'no answer' } }),
  ShardRoom: twoShards(1, half(0, 2 ** 40), half(8192, 2 ** 40)),
  ShardObjects: twoShards(1, { ...half(0), objectShards: [{ number: 1, blobs: 7 }] }, half(8192)),
  ShardRestore: withLostShard(),
  NameTaken: { ...healthy(3), shared: { children: [{ kind: 'Service', name: 'orders', state: 'taken', uid: 'theirs' }] } },
};

function withoutRoom(): Observation {
  const { shard, members, ...rest } = healthy(3, { storage: { storageClassName: 'faster' } });
  const pod = podOf(3, {
    ready: false,
    createdAtMs: NOW_MS,
    problem: { kind: 'pending', message: 'Insufficient cpu', lacks: 'node' },
  });
  return {
    ...rest,
    shard: { ...shard, status: { ...shard.status, volumeChange: { formerClasses: [] } } },
    statefulSet: statefulSetOf(4, { claimClass: 'faster' }),
    members: [...members, { name: nameOf(3), ordinal: 3, pod, claim: claimOf(3, { storageClassName: 'faster' }), node: SILENT }],
  };
}

function statusOf(scene: (typeof closed)[BlockingGate]): StorageClusterStatus {
  if ('conditions' in scene) return scene;
  if (!('members' in scene)) {
    const [step, error] = scene as readonly [Step, Error];
    const { gate } = failureOf(step, error, 'shop');
    return deriveStatus(healthy(3), planOf(healthy(3)), { ...NOTHING_DONE, blockedBy: gate === null ? [] : [gate] }, NOW_MS);
  }
  const observation = scene as Observation;
  return deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
}

describe('status.blockedBy contains every gate and how to unblock it', () => {
  test.each(BLOCKING_GATES.map((gate) => [gate] as const))('%s', (gate) => {
    const status = statusOf(closed[gate]);
    const found = status.blockedBy?.find((candidate) => candidate.gate === gate);
    expect(found).toMatchObject({ gate, message: expect.stringMatching(/\S.{15}/), unblock: expect.stringMatching(/\S.{10}/) });
    // While a gate holds back a step, the status must not report the cluster as stable.
    const progressing = status.conditions?.find(({ type }) => type === 'Progressing');
    expect(progressing).not.toMatchObject({ reason: 'Stable' });
    expect(parseStatus(status)).toMatchObject({ ok: true });
  });
});

test('the gate ShardObjects says how long an interrupted upload keeps it closed', () => {
  const found = statusOf(closed.ShardObjects).blockedBy?.find(({ gate }) => gate === 'ShardObjects');
  expect(found?.unblock).toContain(`${INTENT_MS / 60_000} minutes`);
});

test('the gate PodStart shows how to move a member whose volume holds it on a drained node', () => {
  const problem = { kind: 'pending', message: '1 node(s) were unschedulable' } as const;
  const pod = podOf(2, { ready: false, notReadySinceMs: NOW_MS - 90_000, nodeName: null, problem });
  const drained = { ...only(2, { node: SILENT, pod }), leader: leaderOf({ members: voters(3), behind: [2] }) };
  const unblock = planOf(drained).blockedBy.find(({ gate }) => gate === 'PodStart')?.unblock ?? '';
  const [, request = ''] = /quorate\.io\/replace=(\S+)/.exec(unblock) ?? [];
  const { steps } = planOf(annotated(drained, { 'quorate.io/replace': request }));
  expect(steps).toContainEqual(expect.objectContaining({ type: 'remove-member', member: nameOf(2) }));
});

test('a lost shard is in the status and in the metrics', async () => {
  const registry = new Registry();
  new ReconcileCounters(registry).clusterSeen({ namespace: 'shop', name: 'orders' }, withLostShard());
  expect(await registry.metrics()).toContain('quorate_operator_shards_lost{namespace="shop",cluster="orders"} 1');
});

test('S16: the gate SlotMove names a shard whose feature level is too low for the slots that it should get', () => {
  const all = { first: 0, last: 16_383 };
  const first = runningShard(0, { owned: [{ ...all, epoch: 0 }], load: [{ ...all, bytes: 0, writesPerSecond: 0 }] });
  const raised = { ...first, leader: { ...first.leader!, status: { ...first.leader!.status, featureLevel: 6 } } };
  const shards = [raised, runningShard(1, {})].map((facts) => ({ facts, plan: planOf(healthy(3)) }));
  const cluster = shardedCluster({ shards: 2 });
  const { blockedBy } = planSharding({ cluster, shards, removing: [], lost: new Map(), unowned: [], taken: new Map() });
  expect(blockedBy).toMatchObject([{ gate: 'SlotMove', message: expect.stringMatching(/shard 1.*feature level/) }]);
});

test('docs/reference/gates.md lists each gate once, with its cause and how to unblock it', () => {
  const page = readFileSync(new URL('../../../../docs/reference/gates.md', import.meta.url), 'utf8');
  const rows = page
    .split('\n')
    .flatMap((line) => [...line.matchAll(/^\| `(\w+)` \| (.{20,}) \| (.{10,}) \|$/g)].map((row) => row[1]));
  expect(rows).toEqual([...new Set(rows)]);
  expect([...rows].sort()).toEqual([...BLOCKING_GATES].sort());
});

test('BLOCKING_GATES contains every gate in the code', () => {
  const named = filesUnder('src/operator', ['.ts']).flatMap(({ text }) =>
    [...text.matchAll(/\bgate\(\s*'(\w+)'/g), ...text.matchAll(/\bgate: '(\w+)'/g)].map((match) => match[1]),
  );
  expect(new Set(named)).toEqual(new Set(BLOCKING_GATES));
});
