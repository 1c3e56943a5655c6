/**
 * Takes over a cluster of version 0.1.0. Its members can't start with today's pod template, nor work with today's members. So the
 * operator only stops and starts them, until they are all stopped and the spec names another image.
 */
import { ANNOTATIONS } from '../api/storage-cluster.ts';
import type { StorageCluster } from '../api/storage-cluster.ts';
import type { KubernetesApi, PodTemplateSpec } from '../kubernetes/api.ts';
import { STATEFUL_SETS, VOLUMES } from '../kubernetes/resources.ts';
import { BUILD_VERSION } from '../base/build.ts';
import { patchStatus } from './execute/status.ts';
import type { ShardObjects } from './observe/objects.ts';
import { podsOf } from './observe/observe.ts';
import { unlessForbidden } from './observe/volumes.ts';
import { ordinalOf } from './render/names.ts';
import { CONTAINER } from './render/pod-template.ts';
import type { ReconcileContext } from './world.ts';
import { firstShard, holderOf } from './shard.ts';

/** Only the operator of version 0.1.0 sets this variable. Its version number proves nothing, because later builds had it, too. */
const MARKER = 'QUORATE_PEER_HOST_TEMPLATE';

function firstReleaseImageOf(template: Pick<PodTemplateSpec, 'spec'> | undefined): string | null {
  const container = template?.spec?.containers.find(({ name }) => name === CONTAINER);
  return container?.env?.some(({ name }) => name === MARKER) === true ? (container.image ?? '') : null;
}

/** Whether the cluster may run members of version 0.1.0. Then it must not be reconciled as usual. */
export function awaitsUpgrade(cluster: StorageCluster, objects: Pick<ShardObjects, 'statefulSet' | 'pods'>): boolean {
  if (podsOf(objects, firstShard(cluster)).some((pod) => firstReleaseImageOf(pod) !== null)) return true;
  const { template, replicas = 1 } = objects.statefulSet?.spec ?? {};
  const image = firstReleaseImageOf(template);
  if (image === null) return false;
  const { image: wanted, version = '' } = cluster.spec;
  const isUnchanged = wanted === undefined ? image.endsWith(`:${version}`) : image === wanted;
  // The old operator may already have put the new image into its template.
  return replicas > 0 || (isUnchanged && !image.endsWith(`:${BUILD_VERSION}`));
}

/** Follows `spec.hibernate`, and changes nothing else. Returns what the user has to do. */
export async function holdForUpgrade(
  api: KubernetesApi,
  cluster: StorageCluster,
  statefulSet: ShardObjects['statefulSet'],
  signal: AbortSignal,
): Promise<string> {
  const { metadata, spec, status } = cluster;
  const isOurs = statefulSet?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) === true;
  if (statefulSet !== null && isOurs && !spec.paused && spec.hibernate !== (statefulSet.spec.replicas === 0)) {
    const { members = [] } = status?.configuration ?? status?.bootstrap ?? {};
    const pods =
      members.length === 0 ? [spec.replicas] : members.map(({ name }) => (ordinalOf(firstShard(cluster), name) ?? 0) + 1);
    const { name, resourceVersion } = statefulSet.metadata;
    const patch = { metadata: { resourceVersion }, spec: { replicas: spec.hibernate ? 0 : Math.max(...pods) } };
    await api.mergePatch(STATEFUL_SETS, { namespace: metadata.namespace, name }, patch, { signal });
  }
  return 'The members have version 0.1.0, which this operator can only stop and start. To upgrade them, set spec.hibernate to true, wait until the pods are gone, set spec.version or spec.image to the new release, and set spec.hibernate to false.';
}

/** Moves the records in the status to their present places. Returns false if there are none. */
export async function migrateStatus(
  world: Pick<ReconcileContext, 'api' | 'metrics' | 'log'>,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<boolean> {
  const { founding, keptVolumes, bootstrap = founding, retainedVolumes = [] } = cluster.status ?? {};
  if (founding === undefined && keptVolumes === undefined) return false;
  const moved = [];
  for (const { reclaimPolicy, ...kept } of keptVolumes ?? []) {
    const key = { namespace: null, name: kept.volume };
    const volume = await unlessForbidden(null, () => world.api.find(VOLUMES, key, { signal }));
    const metadata = { uid: volume?.metadata.uid, annotations: { [ANNOTATIONS.reclaimPolicy]: reclaimPolicy } };
    if (volume !== null) await world.api.mergePatch(VOLUMES, key, { metadata }, { signal });
    if (!retainedVolumes.some(({ volume: name }) => name === kept.volume)) moved.push(kept);
  }
  const status = { bootstrap, retainedVolumes: [...retainedVolumes, ...moved], founding: null, keptVolumes: null };
  await patchStatus(world, holderOf(cluster), status, signal);
  return true;
}
