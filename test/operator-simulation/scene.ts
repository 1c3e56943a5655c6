/** The true state at one moment, for the checkers: the log, the volumes and Kubernetes, regardless of what the operator knows. */
import type { ClusterId, Generation, MemberId } from '../../src/base/ids.ts';

export interface MemberScene {
  readonly id: MemberId;
  readonly name: string;
  readonly role: 'voter' | 'learner';
  /** Its process runs, reports that it is a member, and is not halted. */
  readonly runs: boolean;
  /** It runs, knows the leader, and has all but the last few committed entries on disk. */
  readonly isCaughtUp: boolean;
  /** Since when it has been the leader. Null if it is not. */
  readonly leadsSinceMs: number | null;
  /** Its pod is being deleted. */
  readonly isGoing: boolean;
  /** Its container can't start, or keeps crashing. */
  readonly isBroken: boolean;
  /** Why this member may be replaced: proof that it can't return (S9), or a user's request. Null if there is neither. */
  readonly evidence: string | null;
}

export interface Scene {
  readonly nowMs: number;
  /** The committed configuration of the newest generation. Null if none was formed yet. */
  readonly members: readonly MemberScene[] | null;
  /** Ids that were removed by a committed configuration. */
  readonly removed: ReadonlySet<MemberId>;
  /** The resource as stored in the API server. Null if it doesn't exist. */
  readonly resource: ResourceScene | null;
  /** The StatefulSet's replicas. Null if it doesn't exist. */
  readonly replicas: number | null;
  /** The initial members that nodes received first, by cluster id. */
  readonly bootstraps: ReadonlyMap<string, string>;
  /** Volumes that are not lost, and the member id on each. */
  readonly volumes: readonly VolumeScene[];
}

export interface ResourceScene {
  readonly uid: string;
  readonly replicas: number;
  readonly hibernates: boolean;
  /** Then there may be one more voter than `replicas`. */
  readonly changesVolumes?: boolean;
  /** Or the one that a restore in place has chosen. */
  readonly adoptClusterId: string | null;
  readonly retryBootstrap: string | null;
  readonly clusterId: string | null;
  readonly generation: Generation | null;
  readonly bootstrap: {
    readonly epoch: number;
    readonly members: readonly { readonly id: string; readonly name: string }[];
  } | null;
}

export interface VolumeScene {
  readonly volumeName: string;
  readonly memberId: MemberId | null;
  readonly clusterId: ClusterId | null;
  readonly generation: Generation | null;
}

export function votersOf({ members }: Scene): readonly MemberScene[] {
  return (members ?? []).filter(({ role }) => role === 'voter');
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * S7: the members that need pods. These are all members of the committed configuration, or the initial members before there is one.
 * None are needed during hibernation.
 */
export function needPods({ resource, members, volumes }: Scene): readonly { readonly id: string; readonly name: string }[] {
  if (resource?.hibernates === true || !isOwnCluster({ resource, members, volumes })) return [];
  return members ?? resource?.bootstrap?.members ?? [];
}

/** Whether the running members belong to this resource, not to a deleted one that left its volumes behind. */
function isOwnCluster({ resource, volumes, members }: Pick<Scene, 'resource' | 'volumes' | 'members'>): boolean {
  const ids = new Set((members ?? []).map(({ id }) => id));
  const clusterId = volumes.find(({ memberId }) => memberId !== null && ids.has(memberId))?.clusterId;
  if (resource === null || clusterId === undefined || clusterId === null) return true;
  return resource.clusterId === clusterId || resource.adoptClusterId === clusterId || resource.uid === clusterId;
}

/** `orders-shard-0-4` → 4. */
export function ordinalOf(name: string): number {
  return Number(name.slice(name.lastIndexOf('-') + 1));
}

/** `data-orders-shard-2-4` → 2. Names without a shard belong to shard 0. */
export function shardOf(name: string): number {
  return Number(/-shard-(\d+)/.exec(name)?.[1] ?? 0);
}

/** `data-spare-shard-2-4` → `spare`. */
export function clusterOf(name: string): string {
  return /^(?:data-)?([a-z]*)/.exec(name)?.[1] ?? '';
}

/** Returns the value if it is a string, and an empty string otherwise. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
