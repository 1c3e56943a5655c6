/** The steps of plan/cluster-step.ts that change Kubernetes objects. */
import type { StorageCluster, StorageClusterStatus } from '../../api/storage-cluster.ts';
import { assertNever } from '../../base/assert.ts';
import { NO_VERSION } from '../../system/kubernetes/api.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { CLAIMS, PODS, STATEFUL_SETS, STORAGE_CLUSTERS, STORAGE_SHARDS } from '../../system/kubernetes/resources.ts';
import { resourceOfChild } from '../observe/children.ts';
import { unlessForbidden } from '../observe/volumes.ts';
import type { ClusterAction, MemberCall } from '../plan/cluster-step.ts';
import { ownerReference } from '../render/names.ts';
import { shardIdPrefix, storageShard } from '../render/shards.ts';
import { parentIdOf } from '../shard.ts';
import { statusPatch } from '../status/difference.ts';
import type { ReconcileContext } from '../world.ts';
import { restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';

type ClusterWorld = Pick<ReconcileContext, 'api' | 'memory' | 'random'>;

const SHARD_ID_DIGITS = 12;

/** These describe the old members. */
const ERASED: StorageClusterStatus = {
  clusterId: undefined,
  generation: undefined,
  bootstrap: undefined,
  configuration: undefined,
  members: undefined,
  retainedVolumes: undefined,
  volumeChange: undefined,
  featureLevel: undefined,
  protocol: undefined,
  reads: undefined,
  sharding: undefined,
  restore: undefined,
};

export async function carryOutOnCluster(
  world: ClusterWorld,
  cluster: StorageCluster,
  step: Exclude<ClusterAction, MemberCall>,
  signal: AbortSignal,
): Promise<void> {
  const { api, memory, random } = world;
  const { namespace } = cluster.metadata;
  switch (step.type) {
    case 'add-shard': {
      const clusterId = step.clusterId ?? shardIdPrefix(parentIdOf(cluster), step.shard) + random.hex(SHARD_ID_DIGITS);
      await api.create(STORAGE_SHARDS, storageShard(cluster, step.shard, clusterId), { signal });
      return;
    }
    case 'own-shard':
    case 'remove-shard': {
      const { name, uid } = step;
      const patch =
        step.type === 'own-shard'
          ? { metadata: { uid, ownerReferences: [ownerReference(cluster)] } }
          : { metadata: { uid }, spec: { removing: true } };
      await api.mergePatch(STORAGE_SHARDS, { namespace, name }, patch, { signal });
      return;
    }
    case 'tear-down':
    case 'delete-shard':
      return tearDown(api, cluster, step, signal);
    case 'apply-companion': {
      const { object, uid } = step;
      const metadata = { ...object.metadata, ...(uid === null ? { resourceVersion: NO_VERSION } : { uid }) };
      memory.applied(await api.apply(resourceOfChild(object.kind), { ...object, metadata }, { signal }));
      return;
    }
    case 'delete-companion':
      return api.delete(resourceOfChild(step.kind), { namespace, name: step.name }, { preconditions: { uid: step.uid }, signal });
    case 'forget-template': {
      const { resource, name, uid, resourceVersion } = step.holder;
      const patch = { metadata: { uid, resourceVersion }, status: { lastHealthyTemplate: null } };
      await api.patchStatus(resource, { namespace, name }, patch, { signal });
      return;
    }
    case 'record-autoscale':
      return record(api, cluster, { autoscale: step.decisions }, signal);
    case 'record-hibernation':
      return record(api, cluster, { hibernation: step.hibernation }, signal);
    case 'record-restore':
      return record(api, cluster, { restoreInPlace: step.restore, ...(step.erasesIdentity && ERASED) }, signal);
    default:
      return assertNever(step);
  }
}

async function tearDown(
  api: KubernetesApi,
  cluster: StorageCluster,
  { kind, name, uid, volumes, keepsVolumes }: Extract<ClusterAction, { type: 'tear-down' | 'delete-shard' }>,
  signal: AbortSignal,
): Promise<void> {
  for (const kept of volumes) {
    if (keepsVolumes) await unlessForbidden(false, () => retainVolume(api, kept.volume, null, signal));
    else await restoreReclaimPolicy(api, cluster, kept, signal);
  }
  const resource = [STATEFUL_SETS, PODS, CLAIMS, STORAGE_SHARDS].find((each) => each.kind === kind) ?? resourceOfChild(kind);
  // Its pods must not outlive a StatefulSet.
  const options = { preconditions: { uid }, signal, ...(resource === STATEFUL_SETS && { propagation: 'Background' as const }) };
  await api.delete(resource, { namespace: cluster.metadata.namespace, name }, options);
}

async function record(
  api: KubernetesApi,
  cluster: StorageCluster,
  fields: StorageClusterStatus,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name, uid, resourceVersion } = cluster.metadata;
  const status = statusPatch(cluster.status ?? {}, { ...cluster.status, ...fields }) ?? {};
  await api.patchStatus(STORAGE_CLUSTERS, { namespace, name }, { metadata: { uid, resourceVersion }, status }, { signal });
}
