/** Below `ACTIVE_LEVEL_MIN`, a member of this release would convert its data while the others serve. So no single pod gets a new image (S16). */
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { CONTAINER } from '../render/pod-template.ts';
import { firstShard, furtherShard } from '../shard.ts';
import type { Shard } from '../shard.ts';
import type { ClusterObjects } from './cluster-objects.ts';
import { revisionOf } from './objects.ts';
import type { ShardObjects } from './objects.ts';
import { podsOf } from './observe.ts';
import { isSharded } from './shard-list.ts';

export async function withKeptImage(cluster: StorageCluster, objects: ClusterObjects): Promise<StorageCluster> {
  const stored = isSharded(cluster, objects.claims) ? await objects.storageShards() : [];
  const shards = [firstShard(cluster), ...stored.map((shard) => furtherShard(cluster, shard))];
  if (!shards.some(hasLowLevel)) return cluster;
  return keepingImage(cluster, { statefulSet: await objects.statefulSet(0), pods: await objects.pods([0]) });
}

export function hasLowLevel({ status }: Shard): boolean {
  return (status.featureLevel ?? ACTIVE_LEVEL_MIN) < ACTIVE_LEVEL_MIN;
}

/** @param objects those of shard 0 */
export function keepingImage(cluster: StorageCluster, objects: Pick<ShardObjects, 'statefulSet' | 'pods'>): StorageCluster {
  const { spec, status } = cluster;
  const proven = status?.lastHealthyTemplate?.revision;
  if (proven === undefined) return cluster;
  const [{ statefulSet }, pods] = [objects, podsOf(objects, firstShard(cluster))];
  // An earlier operator may have put the new image into the StatefulSet already.
  const template =
    pods.find(({ metadata }) => revisionOf(metadata, statefulSet) === proven) ?? statefulSet?.spec.template ?? pods[0];
  const image = template?.spec?.containers.find(({ name }) => name === CONTAINER)?.image;
  const isWanted = spec.image === undefined ? image?.endsWith(`:${spec.version ?? ''}`) : image === spec.image;
  return image === undefined || isWanted === true ? cluster : { ...cluster, keptImage: image };
}
