/**
 * Each shard is reconciled like a cluster with one shard, on a view: the spec of the StorageCluster, the shard's own status, and the
 * objects with its names.
 */
import { ANNOTATIONS, LABELS, parseStatus } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesObject, PersistentVolumeClaim, StorageShard } from '../../kubernetes/objects.ts';
import { isMemberId } from '../../base/ids.ts';
import { countSlots, SLOTS } from '../../base/slots.ts';
import { ownershipOf } from '../observe/children.ts';
import { memberInRequest, replaceRequestsOf } from '../plan/annotations.ts';
import { ownClusterId } from '../plan/facts.ts';
import type { Observation } from '../plan/observation.ts';
import type { ShardingObservation } from '../plan/sharding.ts';
import { memberOfClaim, shardNamed, shardOfMember, statefulSetName } from '../render/names.ts';
import { hasShards, shardIdPrefix } from '../render/shards.ts';

export interface ShardViews extends Pick<ShardingObservation, 'lost' | 'unowned' | 'taken'> {
  readonly first: StorageCluster;
  /** In order. */
  readonly others: readonly StorageCluster[];
  readonly removing: readonly StorageCluster[];
}

export function parentIdOf(cluster: StorageCluster): string {
  return cluster.status?.clusterId ?? ownClusterId(cluster);
}

/** Also true if the resource doesn't say so, because its status was erased or it adopts volumes. */
export function isSharded(cluster: StorageCluster, claims: readonly PersistentVolumeClaim[]): boolean {
  return hasShards(cluster) || shardsOnVolumes(cluster, claims).size > 0;
}

/** Whether the leader of shard 0 reports that other shards have some of the slots. */
export function sharesSlots({ leader }: Pick<Observation, 'leader'>): boolean {
  const owned = leader?.status.shard?.owned;
  return owned !== undefined && countSlots(owned) < SLOTS;
}

/** The further shards whose members have written to one of these claims, with their cluster IDs. */
function shardsOnVolumes(cluster: StorageCluster, claims: readonly PersistentVolumeClaim[]): ReadonlyMap<number, string> {
  const found = new Map<number, string>();
  for (const { metadata } of claims) {
    const shard = shardOfMember(cluster.metadata.name, memberOfClaim(metadata.name)) ?? 0;
    const clusterId = metadata.labels?.[LABELS.clusterId] ?? '';
    if (shard > 0 && clusterId.startsWith(shardIdPrefix(parentIdOf(cluster), shard))) found.set(shard, clusterId);
  }
  return found;
}

export function shardViews(
  cluster: StorageCluster,
  stored: readonly StorageShard[],
  claims: readonly PersistentVolumeClaim[],
): ShardViews {
  const named = stored
    .filter(({ metadata, spec }) => metadata.name === statefulSetName(shardNamed(cluster.metadata.name, spec.shard)))
    .sort((left, right) => left.spec.shard - right.spec.shard);
  const isOurs = ({ metadata, spec }: StorageShard): boolean =>
    metadata.deletionTimestamp === undefined && spec.clusterId.startsWith(shardIdPrefix(parentIdOf(cluster), spec.shard));
  const isLeaving = (shard: StorageShard): boolean =>
    shard.metadata.deletionTimestamp !== undefined || ownershipOf(cluster, shard) === 'earlier-life';
  const isOwned = ({ metadata }: StorageShard): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;
  const ours = named.filter(isOurs);
  const numbers = new Set(ours.map(({ spec }) => spec.shard));
  // Shard 0 reports requests for members that no shard has.
  const first = withAnnotations(
    cluster,
    requestsFor(cluster, (shard) => !numbers.has(shard ?? 0)),
  );
  return {
    first,
    others: ours.filter(({ spec }) => spec.removing !== true).map((shard) => viewOf(cluster, shard)),
    removing: ours.filter(({ spec }) => spec.removing === true).map((shard) => viewOf(cluster, shard)),
    lost: new Map([...shardsOnVolumes(cluster, claims)].filter(([shard]) => !numbers.has(shard))),
    unowned: ours.filter((shard) => !isOwned(shard)).map(({ spec }) => spec.shard),
    taken: new Map(named.filter((shard) => !isOurs(shard)).map((shard) => [shard.spec.shard, { isLeaving: isLeaving(shard) }])),
  };
}

/** An invalid status counts as erased, and is rebuilt from the members (S6). */
function viewOf(cluster: StorageCluster, { metadata, spec, status }: StorageShard): StorageCluster {
  const parsed = parseStatus(status);

  const annotations = {
    ...requestsFor(cluster, (shard, request) => shard === spec.shard || isMemberId(memberInRequest(request))),
    // Each shard has its own epochs.
    [ANNOTATIONS.retryBootstrap]: metadata.annotations?.[ANNOTATIONS.retryBootstrap] ?? '',
    [ANNOTATIONS.foundAnew]: '',
  };
  return {
    ...withAnnotations(cluster, annotations),
    spec: { ...cluster.spec, adoptClusterId: undefined, backup: undefined, restoreFrom: undefined },
    status: parsed.ok ? parsed.value : {},
    shard: { number: spec.shard, clusterId: spec.clusterId, uid: metadata.uid, resourceVersion: metadata.resourceVersion },
  };
}

/** The annotation `quorate.io/replace` with only some of its requests. */
function requestsFor(
  cluster: StorageCluster,
  isMeant: (shard: number | null, request: string) => boolean,
): Readonly<Record<string, string>> {
  const requests = replaceRequestsOf(cluster).filter((request) =>
    isMeant(shardOfMember(cluster.metadata.name, memberInRequest(request)), request),
  );
  return { [ANNOTATIONS.replace]: requests.join(',') };
}

function withAnnotations(cluster: StorageCluster, annotations: Readonly<Record<string, string>>): StorageCluster {
  return { ...cluster, metadata: { ...cluster.metadata, annotations: { ...cluster.metadata.annotations, ...annotations } } };
}

/** Pods or claims by the number of their shard. Those of no member, such as the archiver's, are left out. */
export function byShard<Kind extends KubernetesObject>(
  cluster: string,
  objects: readonly Kind[],
  memberOf: (name: string) => string = (name) => name,
): ReadonlyMap<number, readonly Kind[]> {
  const groups = new Map<number, Kind[]>();
  for (const object of objects) {
    const shard = shardOfMember(cluster, memberOf(object.metadata.name));
    if (shard !== null) groups.set(shard, [...(groups.get(shard) ?? []), object]);
  }
  return groups;
}
