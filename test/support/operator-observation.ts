/** Observations for tests of the planner. Each test takes a healthy cluster and changes only what it is about. */
import { RAFT } from '../../src/replication/consensus/raft/raft.ts';
import { API_VERSION, defaultSpec, KIND } from '../../src/api/storage-cluster.ts';
import type { StorageCluster, StorageClusterSpecInput, StorageClusterStatus } from '../../src/api/storage-cluster.ts';
import type { NodeMember, NodeReplication, NodeStatus } from '../../src/api/node-status.ts';
import { FIRST_GENERATION } from '../../src/base/ids.ts';
import type { ClusterId, MemberId } from '../../src/base/ids.ts';
import type {
  ClaimObservation,
  ConfirmedLeader,
  MemberObservation,
  Observation,
  PodObservation,
  StatefulSetObservation,
} from '../../src/operator/plan/observation.ts';
import { plan } from '../../src/operator/plan/plan.ts';
import type { Plan } from '../../src/operator/plan/plan.ts';
import type { Step } from '../../src/operator/plan/step.ts';
import { firstShard, furtherShard } from '../../src/operator/shard.ts';
import { stepText } from '../../src/operator/plan/step-text.ts';
import type { Shard } from '../../src/operator/shard.ts';
import { NO_SHARED_OBJECTS } from '../../src/operator/plan/shared/shared-observation.ts';
import type { SharedObjects } from '../../src/operator/plan/shared/shared-observation.ts';
import { planShared, withShared } from '../../src/operator/plan/shared/shared.ts';
import type { PlannedShared } from '../../src/operator/plan/shared/shared.ts';

export const NOW_MS = Date.parse('2026-01-01T12:00:00Z');
export const CLUSTER_ID = 'uid-of-orders' as ClusterId;

export function idOf(ordinal: number, life = 1): MemberId {
  return `${life}${ordinal}`.padStart(16, '0') as MemberId;
}

export function nameOf(ordinal: number): string {
  return `orders-shard-0-${ordinal}`;
}

export function voter(ordinal: number, life = 1): NodeMember {
  return { id: idOf(ordinal, life), name: nameOf(ordinal), role: 'voter' };
}

export function learner(ordinal: number, life = 1): NodeMember {
  return { ...voter(ordinal, life), role: 'learner' };
}

export function clusterOf(
  spec: StorageClusterSpecInput = {},
  status?: StorageClusterStatus,
  metadata: Partial<StorageCluster['metadata']> = {},
): StorageCluster {
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name: 'orders', namespace: 'shop', uid: CLUSTER_ID, resourceVersion: '7', generation: 2, ...metadata },
    spec: defaultSpec({ version: '0.1.0', ...spec }),
    status,
  };
}

/** Any shard of the cluster. Its own status is the same as the cluster's. */
export function shardOf(cluster: StorageCluster, number = 0, clusterId = `${CLUSTER_ID}.${number}`): Shard {
  if (number === 0) return firstShard(cluster);
  const { name, namespace } = cluster.metadata;
  const metadata = { name: `${name}-shard-${number}`, namespace, uid: `shard-${number}`, resourceVersion: '1' };
  return furtherShard(cluster, {
    metadata,
    spec: { cluster: name, shard: number, clusterId: clusterId as ClusterId },
    status: cluster.status,
  });
}

export function podOf(ordinal: number, changes: Partial<PodObservation> = {}): PodObservation {
  return {
    uid: `pod-${ordinal}`,
    ready: true,
    terminating: false,
    revision: 'new',
    problem: null,
    containerRuns: true,
    deletionMs: null,
    createdAtMs: NOW_MS - 3_600_000,
    readySinceMs: NOW_MS - 3_600_000,
    notReadySinceMs: null,
    orphaned: false,
    replace: false,
    maintenance: null,
    nodeName: `worker-${ordinal}`,
    role: ordinal === 0 ? 'leader' : 'follower',
    memberId: idOf(ordinal),
    ...changes,
  };
}

export function claimOf(ordinal: number, changes: Partial<ClaimObservation> = {}): ClaimObservation {
  return {
    name: `data-${nameOf(ordinal)}`,
    uid: `claim-${ordinal}`,
    createdAtMs: NOW_MS - 3_600_000,
    terminating: false,
    labelled: true,
    clusterId: CLUSTER_ID,
    memberId: idOf(ordinal),
    generation: 1,
    owned: false,
    ownedByOther: false,
    requested: '10Gi',
    capacity: '10Gi',
    storageClassName: 'fast',
    growable: null,
    classMissing: false,
    restored: false,
    volumeName: `volume-${ordinal}`,
    volume: { kind: 'present', uid: `volume-uid-${ordinal}`, reclaimPolicy: 'Retain', unreachable: null },
    ...changes,
  };
}

export function nodeStatus(ordinal: number, changes: Partial<NodeStatus> = {}): NodeStatus {
  return {
    formatVersion: 1,
    name: nameOf(ordinal),
    memberId: idOf(ordinal),
    formerIds: [],
    state: 'member',
    halt: null,
    ready: true,
    readyReason: '',
    version: '0.1.0',
    featureLevelMax: 5,
    featureLevel: 5,
    clusterId: CLUSTER_ID,
    generation: FIRST_GENERATION,
    bootstrap: null,
    replication: null,
    guarantees: RAFT.guarantees,
    confirmed: false,
    keys: 0,
    dataBytes: 0,
    dataBytesMax: 1,
    diskFreeBytes: null,
    diskTotalBytes: null,
    full: 'no',
    clockOffsetMs: 0,
    asideFolder: null,
    clients: 0,
    startedAt: '2026-01-01T00:00:00Z',
    ...changes,
  };
}

/** The status of a node with a formatted, empty disk that belongs to no cluster. */
export function freshStatus(ordinal: number, life = 1): NodeStatus {
  return nodeStatus(ordinal, {
    memberId: idOf(ordinal, life),
    state: 'awaiting-membership',
    ready: false,
    clusterId: null,
    generation: null,
    featureLevel: 0,
  });
}

/** The status of a node that has received the bootstrap request, before any leader was elected. */
export function bootstrappedStatus(ordinal: number, changes: Partial<NodeStatus> = {}): NodeStatus {
  const { replication } = leaderOf({ members: voters(3), index: 0 });
  return nodeStatus(ordinal, { replication: { ...replication, role: 'follower', progress: [], lastIndex: 0 }, ...changes });
}

export function answered(status: NodeStatus): MemberObservation['node'] {
  return { kind: 'answered', status };
}

export const SILENT: MemberObservation['node'] = { kind: 'silent', reason: 'no answer' };

export function memberOf(ordinal: number, changes: Partial<MemberObservation> = {}): MemberObservation {
  return {
    name: nameOf(ordinal),
    ordinal,
    pod: podOf(ordinal),
    claim: claimOf(ordinal),
    node: answered(nodeStatus(ordinal)),
    ...changes,
  };
}

export interface LeaderOptions {
  readonly ordinal?: number;
  readonly members: readonly NodeMember[];
  readonly index?: number;
  readonly removed?: NodeReplication['configuration']['removed'];
  /** Ordinals of members that have not caught up, according to the leader. */
  readonly behind?: readonly number[];
  /** The index of a configuration that was appended but not committed. */
  readonly uncommittedIndex?: number;
  readonly status?: Partial<NodeStatus>;
}

export function leaderOf(options: LeaderOptions): ConfirmedLeader {
  const { ordinal = 0, members, index = 50, removed = [], behind = [], uncommittedIndex } = options;
  const committedConfiguration = { index, members, removed };
  const own = idOf(ordinal);
  const replication: NodeReplication = {
    role: 'leader',
    term: 4,
    leader: voter(ordinal),
    firstIndex: 1,
    lastIndex: 1000,
    durableIndex: 1000,
    commitIndex: 1000,
    appliedIndex: 1000,
    settled: true,
    configuration:
      uncommittedIndex === undefined ? committedConfiguration : { ...committedConfiguration, index: uncommittedIndex },
    committedConfiguration,
    progress: members
      .filter(({ id }) => id !== own)
      .map(({ id, name }) => {
        const caughtUp = !behind.some((other) => nameOf(other) === name);
        return { id, matchIndex: caughtUp ? 1000 : 400, active: caughtUp, caughtUp, state: 'replicate' as const };
      }),
    electionsStarted: 0,
    leadershipsWon: 1,
  };
  const status = nodeStatus(ordinal, { replication, confirmed: true, ...options.status });
  return { member: voter(ordinal), status, replication };
}

export function statefulSetOf(replicas: number, changes: Partial<StatefulSetObservation> = {}): StatefulSetObservation {
  return {
    uid: 'set',
    resourceVersion: '70',
    createdAtMs: NOW_MS - 3_600_000,
    image: 'registry.example/quorate:0.1.0',
    replicas,
    updateRevision: 'new',
    state: 'current',
    rolledBack: null,
    keptTemplate: null,
    claimSize: '10Gi',
    askedSize: '10Gi',
    claimClass: null,
    ...changes,
  };
}

export function voters(count: number): readonly NodeMember[] {
  return Array.from({ length: count }, (_, ordinal) => voter(ordinal));
}

export function membersUpTo(
  count: number,
  changes: (ordinal: number) => Partial<MemberObservation> = () => ({}),
): readonly MemberObservation[] {
  return Array.from({ length: count }, (_, ordinal) => memberOf(ordinal, changes(ordinal)));
}

export function formedStatus(members: readonly NodeMember[], index = 50): StorageClusterStatus {
  const retainedVolumes = members.map(({ id, name }) => {
    const volume = `volume-${name.split('-').at(-1) ?? ''}`;
    return { volume, member: name, memberId: id };
  });
  return {
    clusterId: CLUSTER_ID,
    generation: FIRST_GENERATION,
    configuration: { index, members: [...members] },
    retainedVolumes,
  };
}

/** A cluster of `count` voters, led by member 0. All are ready, caught up and updated, and there is nothing to do. */
export function healthy(
  count: number,
  spec: StorageClusterSpecInput = {},
  changes: (ordinal: number) => Partial<MemberObservation> = () => ({}),
): Observation {
  const members = voters(count);
  return {
    shard: firstShard(clusterOf({ replicas: count as 1 | 3 | 5 | 7, ...spec }, formedStatus(members))),
    statefulSet: statefulSetOf(count),
    children: [],
    members: membersUpTo(count, changes),
    podCreationFailure: null,
    leader: leaderOf({ members }),
  };
}

/** A cluster with one shard. Its own objects are as they should be, unless `shared` says otherwise. */
export type Scene = Observation & { readonly shared?: Partial<SharedObjects> };

export function sharedOf(scene: Scene): PlannedShared {
  return planShared(scene.shard.cluster, { ...NO_SHARED_OBJECTS, ...scene.shared }, [scene], NOW_MS);
}

export function planOf(scene: Scene): Plan {
  return withShared(plan(scene, NOW_MS), sharedOf(scene).plan);
}

/** Summarizes each step of the plan, without its reason. */
export function stepsOf(observation: Scene): readonly string[] {
  return planOf(observation).steps.map(shortOf);
}

export function gatesOf(observation: Scene): readonly string[] {
  return planOf(observation).blockedBy.map(({ gate, member }) => (member === null ? gate : `${gate} ${member}`));
}

function shortOf(step: Step): string {
  switch (step.type) {
    case 'apply-stateful-set':
      return `${step.type} ${step.replicasBefore ?? 'none'}->${step.replicas}`;
    case 'issue-authority':
    case 'update-tls':
    case 'publish-authorities':
      return step.type;
    case 'generate-password':
    case 'own-password':
    case 'write-user-secret':
    case 'delete-user-secret':
      return `${step.type} ${step.name}`;
    case 'create-secret':
    case 'own-secret':
      return `${step.type} ${step.purpose}`;
    case 'apply-child':
    case 'delete-child':
      return `${step.type} ${step.kind} ${step.name}`;
    case 'record-bootstrap':
    case 'record-new-bootstrap':
      return `${step.type} ${step.epoch} ${step.members.map(({ id }) => Number(id)).join(',')}`;
    case 'record-identity':
      return `${step.type} ${step.clusterId}`;
    case 'announce-generation':
      return `${step.type} ${step.number}`;
    case 'add-learner':
    case 'promote':
    case 'remove-member':
      return `${step.type} ${step.member} ${Number(step.id)} @${step.expectedIndex}`;
    case 'transfer-leadership':
      return `${step.type} ${step.leader} to ${step.member}`;
    case 'switch-protocol':
      return `${step.type} ${step.protocol} @${step.expectedIndex}`;
    case 'await-voters':
      return `${step.type} ${step.member} ${step.votersMin}`;
    case 'tell-zones':
      return `${step.type} ${step.member}`;
    case 'freeze-node':
      return `${step.type} ${step.member} ${step.isFrozen}`;
    case 'raise-feature-level':
      return `${step.type} ${step.level}`;
    case 'label-pod':
      return `${step.type} ${step.member} ${step.role ?? 'none'}`;
    case 'apply-claim':
      return `${step.type} ${step.claim} ${step.clusterId ?? '-'} ${step.memberId === null ? '-' : Number(step.memberId)}${step.owned ? ' owned' : ''}`;
    case 'grow-claim':
      return `${step.type} ${step.claim} ${step.size}`;
    case 'delete-claim':
      return `${step.type} ${step.claim} ${step.uid}${step.retainVolume ? ' kept' : ''}`;
    case 'recreate-stateful-set':
      return `${step.type} ${step.uid}`;
    case 'roll-back':
      return `${step.type} ${step.revision} @${step.rolledBack.generation}`;
    case 'accept-replacement':
      return `${step.type} ${step.requests.map(({ request, memberId }) => `${request}=${memberId}`).join(',')}`;
    case 'record-volume-change':
      return step.type;
    case 'record-retained-volume':
      return `${step.type} ${step.kept.volume}`;
    case 'retain-volume':
    case 'protect-volume':
      return `${step.type} ${step.volumeName}`;
    case 'restore-claim':
      return `${step.type} ${step.kept.member} on ${step.kept.volume}`;
    case 'release-volume':
      return `${step.type} ${step.kept.volume}${step.keepForever ? ' for good' : ''}`;
    case 'bootstrap-node':
    case 'join-node':
      return `${step.type} ${step.member}`;
    case 'evict-pod':
    case 'delete-broken-pod':
      return `${step.type} ${step.member} ${step.uid}`;
    default:
      return stepText(step);
  }
}
