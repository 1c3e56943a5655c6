/**
 * A StorageCluster as shown to users. Everything comes from its status, so `get` on the resource is the only permission needed. A
 * status that has not been refreshed for ten minutes doesn't describe the current state, so all of it is shown as Unknown.
 */
import { CONDITION_TYPES, parseStatus } from '../../../api/storage-cluster.ts';
import type { ConditionStatus, MemberRole, StorageClusterPhase, StorageClusterStatus } from '../../../api/storage-cluster.ts';
import type { StoredStorageCluster } from '../../../system/kubernetes/objects.ts';
import { since } from './time.ts';

/** The operator refreshes `observedAt` at least every five minutes. After twice that time, the status counts as stale (S20). */
export const STALE_AFTER_MS = 600_000;

export interface MemberView {
  readonly name: string;
  readonly role: MemberRole;
  /** Null: unknown. */
  readonly ready: boolean | null;
  /** Log entries behind the leader, in coarse steps; null: unknown. */
  readonly lag: number | null;
  readonly version: string | null;
  readonly memberId: string | null;
  readonly node: string | null;
  readonly message: string | null;
}

export interface ConditionView {
  readonly type: string;
  readonly status: ConditionStatus;
  readonly reason: string;
  readonly message: string;
  /** RFC 3339; null when it was never seen. */
  readonly since: string | null;
}

export interface BlockView {
  readonly gate: string;
  readonly member: string | null;
  readonly since: string;
  readonly message: string;
  readonly unblock: string;
}

/** What `-o json` and `-o yaml` print: fields are added, never renamed. */
export interface ClusterView {
  readonly namespace: string;
  readonly name: string;
  readonly phase: StorageClusterPhase;
  readonly ready: string | null;
  readonly leader: string | null;
  readonly term: number | null;
  readonly quorum: string | null;
  readonly version: string | null;
  /** How members replicate; null until a leader has reported it. */
  readonly protocol: string | null;
  readonly reads?: string | undefined;
  readonly backup?: StorageClusterStatus['backup'];
  readonly sites?: StorageClusterStatus['sites'];
  readonly restore?: StorageClusterStatus['restore'];
  readonly restoreInPlace?: StorageClusterStatus['restoreInPlace'];
  readonly restoreDrill?: StorageClusterStatus['restoreDrill'];
  readonly tls?: StorageClusterStatus['tls'];
  readonly users?: StorageClusterStatus['users'];
  readonly endpoints?: StorageClusterStatus['endpoints'];
  readonly interfaces?: StorageClusterStatus['interfaces'];
  readonly storage?: StorageClusterStatus['storage'];
  /** Present with several shards. Then `leader`, `term` and `members` are those of shard 0. */
  readonly sharding?: StorageClusterStatus['sharding'];
  readonly crossSlotWarning?: string | undefined;
  readonly featureLevel: number | null;
  readonly clusterId: string | null;
  readonly observedAt: string | null;
  /** The status is known to be outdated, or the operator never wrote one. */
  readonly stale: boolean;
  /** Neither the operator nor a member could be asked whether the status still holds. */
  readonly unconfirmed?: boolean;
  /** The operator has not processed the latest change of the spec yet. */
  readonly changePending: boolean;
  readonly notes: readonly string[];
  readonly members: readonly MemberView[];
  readonly conditions: readonly ConditionView[];
  readonly blockedBy: readonly BlockView[];
}

/** @param doubt why even a recent status is outdated */
export function clusterView(stored: StoredStorageCluster, nowMs: number, doubt?: string): ClusterView {
  const parsed = parseStatus(stored.status);
  const status = parsed.ok ? parsed.value : {};
  const notes = parsed.ok ? [] : [`the status is invalid: ${parsed.reason}`];
  const observedMs = Date.parse(status.observedAt ?? '');
  const isStale = doubt !== undefined || Number.isNaN(observedMs) || nowMs - observedMs > STALE_AFTER_MS;
  const { namespace = 'default', name, generation = 0 } = stored.metadata;
  const changePending = !isStale && (status.observedGeneration ?? 0) < generation;
  const known = {
    namespace,
    name,
    protocol: status.protocol ?? null,
    reads: status.reads,
    ...(!isStale && {
      backup: status.backup,
      sites: status.sites,
      tls: status.tls,
      users: status.users,
      interfaces: status.interfaces,
      storage: status.storage,
    }),
    endpoints: status.endpoints,
    restore: status.restore,
    restoreInPlace: status.restoreInPlace,
    restoreDrill: status.restoreDrill,
    ...(status.sharding && { sharding: isStale ? { shards: status.sharding.shards } : status.sharding }),
    ...(!isStale && { crossSlotWarning: status.crossSlotWarning }),
    clusterId: status.clusterId ?? null,
    observedAt: status.observedAt ?? null,
  };
  return {
    ...known,
    ...(isStale ? unknownParts(status, nowMs) : seenParts(status)),
    changePending,
    stale: isStale,
    notes: [...notes, ...notesOn(status, isStale, changePending, stored, nowMs, doubt)],
  };
}

type Parts = Omit<
  ClusterView,
  'namespace' | 'name' | 'protocol' | 'clusterId' | 'observedAt' | 'stale' | 'changePending' | 'notes'
>;

function seenParts(status: StorageClusterStatus): Parts {
  return {
    phase: status.phase ?? 'Unknown',
    ready: status.ready ?? null,
    leader: status.leader ?? null,
    term: status.term ?? null,
    quorum: status.quorum ?? null,
    version: status.version ?? null,
    featureLevel: status.featureLevel ?? null,
    members: (status.members ?? []).map((member) => ({
      name: member.name,
      role: member.role,
      ready: member.ready,
      lag: member.lag ?? null,
      version: member.version ?? null,
      memberId: member.memberId ?? null,
      node: member.node ?? null,
      message: member.message ?? null,
    })),
    conditions: shownConditions(status).map((type) => {
      const seen = status.conditions?.find((condition) => condition.type === type);
      if (seen === undefined) return unobservedCondition(type);
      const { reason, message, lastTransitionTime } = seen;
      return { type, status: seen.status, reason, message, since: lastTransitionTime };
    }),
    blockedBy: (status.blockedBy ?? []).map(({ gate, member, ...rest }) => ({ gate, member: member ?? null, ...rest })),
  };
}

/** Reconciling and Stalled sum up the other conditions for programs. People only need to see when a cluster is stalled. */
function shownConditions({ conditions = [], phase }: StorageClusterStatus): readonly string[] {
  return CONDITION_TYPES.filter((type) => {
    const seen = conditions.find((condition) => condition.type === type);
    if (type === 'Stalled') return seen?.status === 'True';
    return type !== 'Reconciling' && (seen !== undefined || phase !== 'Hibernated');
  });
}

function unobservedCondition(type: string): ConditionView {
  return { type, status: 'Unknown', reason: 'NotObserved', message: 'Not observed yet.', since: null };
}

/** Keeps the old values visible as history, but never as the current state. */
function unknownParts(status: StorageClusterStatus, nowMs: number): Parts {
  const ago = since(status.observedAt, nowMs);
  return {
    phase: 'Unknown',
    ready: null,
    leader: null,
    term: null,
    quorum: null,
    version: null,
    featureLevel: null,
    members: (status.members ?? []).map(({ name, memberId, role }) => ({
      name,
      role: 'Unknown',
      ready: null,
      lag: null,
      version: null,
      memberId: memberId ?? null,
      node: null,
      message: role === 'Unknown' ? null : `was ${role} ${ago} ago`,
    })),
    conditions: shownConditions(status).map((type) => {
      const seen = status.conditions?.find((condition) => condition.type === type);
      if (seen === undefined) return unobservedCondition(type);
      const message = `Was ${seen.status} (${seen.reason}) ${ago} ago.`;
      return { type, status: 'Unknown', reason: 'NotObserved', message, since: null };
    }),
    blockedBy: [],
  };
}

function notesOn(
  status: StorageClusterStatus,
  isStale: boolean,
  changePending: boolean,
  { metadata }: StoredStorageCluster,
  nowMs: number,
  doubt: string | undefined,
): readonly string[] {
  const notes: string[] = [];
  if (metadata.deletionTimestamp !== undefined) notes.push('the cluster is being deleted');
  if (status.observedAt === undefined)
    notes.push(
      'no operator has processed this StorageCluster yet; check that the operator is running and watches this namespace',
    );
  else if (isStale) {
    const ago = since(status.observedAt, nowMs);
    notes.push(
      doubt === undefined
        ? `the operator has not updated the status for ${ago}, so the state is unknown; the cluster stays available without the operator`
        : `${doubt}, and the status is ${ago} old, so the state is unknown; \`kubectl quorate members\` asks the members`,
    );
  }
  if (changePending) notes.push('the operator has not processed the latest change of the spec yet');
  const warnings = [status.sentinelWarning, status.networkPolicyWarning, status.leaderZoneWarning];
  if (!isStale) notes.push(...warnings.filter((note) => note !== undefined));
  return notes;
}
