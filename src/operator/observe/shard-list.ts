/** Which shards a cluster has, according to its StorageShards and its volumes. */
import { LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { countSlots, SLOTS } from '../../base/slots.ts';
import type { PersistentVolumeClaim, StorageShard } from '../../system/kubernetes/objects.ts';
import type { ShardList } from '../plan/cluster-observation.ts';
import type { Observation } from '../plan/observation.ts';
import { memberOfClaim, shardNamed, shardOfMember, statefulSetName } from '../render/names.ts';
import { hasShards, shardIdPrefix } from '../render/shards.ts';
import { firstShard, furtherShard, parentIdOf } from '../shard.ts';
import { ownershipOf } from './children.ts';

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

export function listShards(
  cluster: StorageCluster,
  stored: readonly StorageShard[],
  claims: readonly PersistentVolumeClaim[],
): ShardList {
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
  const others = ours.filter(({ spec }) => spec.removing !== true).map((shard) => furtherShard(cluster, shard));
  return {
    shards: [firstShard(cluster, [...numbers]), ...others],
    removing: ours.filter(({ spec }) => spec.removing === true).map((shard) => furtherShard(cluster, shard)),
    lost: new Map([...shardsOnVolumes(cluster, claims)].filter(([shard]) => !numbers.has(shard))),
    unowned: ours.filter((shard) => !isOwned(shard)).map(({ spec }) => spec.shard),
    taken: new Map(named.filter((shard) => !isOurs(shard)).map((shard) => [shard.spec.shard, { isLeaving: isLeaving(shard) }])),
  };
}
