/** Finds what is left of members that are deleted with their data: those of a removed shard, or all before a restore in place. */
import { LABEL_VALUES, LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesApi, Resource } from '../../system/kubernetes/api.ts';
import type { StoredObject } from '../../system/kubernetes/object-store.ts';
import type { PersistentVolumeClaim, Pod } from '../../system/kubernetes/objects.ts';
import {
  CLAIMS,
  DEPLOYMENTS,
  DISRUPTION_BUDGETS,
  NETWORK_POLICIES,
  PODS,
  STATEFUL_SETS,
  STORAGE_CLUSTERS,
  STORAGE_SHARDS,
} from '../../system/kubernetes/resources.ts';
import type { Remains, Remnant } from '../plan/shards/teardown.ts';
import { archiverName, shardOfArchiver } from '../render/archiver.ts';
import { disruptionBudgetName } from '../render/disruption-budget.ts';
import { memberOfClaim, shardNamed, shardOfMember } from '../render/names.ts';
import { shardIdPrefix } from '../render/shards.ts';
import { parentIdOf } from '../shard.ts';
import type { Shard } from '../shard.ts';
import { ownershipOf } from './children.ts';
import type { ShardObjects } from './objects.ts';
import { unlessForbidden } from './volumes.ts';

export async function remainsOfShard(
  api: Pick<KubernetesApi, 'find'>,
  shard: Shard,
  { statefulSet, pods, claims }: ShardObjects,
  signal: AbortSignal,
): Promise<Remains> {
  const { cluster, number, clusterId, holder, status } = shard;
  const find = async (resource: Resource<StoredObject>, name: string): Promise<readonly Remnant[]> =>
    ownRemnants(cluster, resource, [await api.find(resource, { namespace: cluster.metadata.namespace, name }, { signal })]);
  const archiver = archiverName(cluster.metadata.name, number);
  const [archivers, policies, budgets] = await Promise.all([
    // An operator without this permission has created no archiver, and still has to manage the members.
    unlessForbidden([], () => find(DEPLOYMENTS, archiver)),
    find(NETWORK_POLICIES, archiver),
    find(DISRUPTION_BUDGETS, disruptionBudgetName(shard)),
  ]);
  return {
    statefulSets: ownRemnants(cluster, STATEFUL_SETS, [statefulSet]),
    pods: pods.map(memberRemnant),
    archivers,
    archiverPods: [],
    claims: claims.filter(({ metadata }) => (metadata.labels?.[LABELS.clusterId] ?? clusterId) === clusterId).map(claimRemnant),
    children: [...policies, ...budgets],
    shards: [
      { kind: holder.resource.kind, name: holder.name, uid: holder.uid, isLeaving: false, volumes: status.retainedVolumes ?? [] },
    ],
  };
}

/** Null if the resource has changed meanwhile: another operator may have continued, and the lists may have the new members. */
export async function remainsOfCluster(
  api: Pick<KubernetesApi, 'find' | 'list'>,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<Remains | null> {
  const { namespace, name, resourceVersion } = cluster.metadata;
  const remains = await listRemains(api, cluster, signal);
  const stored = await api.find(STORAGE_CLUSTERS, { namespace, name }, { signal });
  return stored?.metadata.resourceVersion === resourceVersion ? remains : null;
}

/** All that a restore in place would delete now. */
export async function listRemains(
  api: Pick<KubernetesApi, 'list'>,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<Remains> {
  const { namespace, name } = cluster.metadata;
  const list = async <Kind extends StoredObject>(resource: Resource<Kind>): Promise<readonly Kind[]> =>
    (await api.list(resource, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal })).items;
  // In the order of their deletion, so that nothing is missed that an earlier kind creates meanwhile.
  const statefulSets = ownRemnants(cluster, STATEFUL_SETS, await list(STATEFUL_SETS));
  const deployments = ownRemnants(cluster, DEPLOYMENTS, await list(DEPLOYMENTS));
  const pods = await list(PODS);
  const [claims, policies, budgets, shards] = await Promise.all([
    list(CLAIMS),
    list(NETWORK_POLICIES),
    list(DISRUPTION_BUDGETS),
    list(STORAGE_SHARDS),
  ]);
  const ofFurtherShards = new Set(
    shards.flatMap(({ spec }) => [archiverName(name, spec.shard), disruptionBudgetName(shardNamed(name, spec.shard))]),
  );
  const children = [...ownRemnants(cluster, NETWORK_POLICIES, policies), ...ownRemnants(cluster, DISRUPTION_BUDGETS, budgets)];
  return {
    statefulSets,
    pods: pods.filter(({ metadata }) => shardOfMember(name, metadata.name) !== null).map(memberRemnant),
    archivers: deployments.filter((deployment) => shardOfArchiver(name, deployment.name) !== null),
    archiverPods: pods.filter(isRunningArchiver).map((pod) => remnant(PODS, pod)),
    claims: claims.filter((claim) => isClaimOf(cluster, claim)).map(claimRemnant),
    children: children.filter((child) => ofFurtherShards.has(child.name)),
    shards: ownRemnants(cluster, STORAGE_SHARDS, shards),
  };
}

function remnant({ kind }: Pick<Resource<StoredObject>, 'kind'>, { metadata }: StoredObject): Remnant {
  return { kind, name: metadata.name, uid: metadata.uid, isLeaving: metadata.deletionTimestamp !== undefined, volumes: [] };
}

function ownRemnants(
  cluster: StorageCluster,
  resource: Pick<Resource<StoredObject>, 'kind'>,
  objects: readonly (StoredObject | null)[],
): readonly Remnant[] {
  return objects.flatMap((object) =>
    object !== null && ownershipOf(cluster, object) === 'ours' ? remnant(resource, object) : [],
  );
}

/** Kubernetes deletes it with its StatefulSet. It has none if that was just being recreated. */
function memberRemnant(pod: Pod): Remnant {
  const isOwned = pod.metadata.ownerReferences?.some(({ controller }) => controller === true) === true;
  return { ...remnant(PODS, pod), ...(isOwned && { isLeaving: true }) };
}

function claimRemnant(claim: PersistentVolumeClaim): Remnant {
  const volume = claim.spec?.volumeName;
  return {
    ...remnant(CLAIMS, claim),
    volumes: volume === undefined ? [] : [{ volume, member: memberOfClaim(claim.metadata.name) }],
  };
}

function isRunningArchiver({ metadata }: Pod): boolean {
  const isArchiver = metadata.labels?.[LABELS.component]?.startsWith(LABEL_VALUES.componentArchiver) === true;
  return isArchiver && metadata.deletionTimestamp === undefined;
}

function isClaimOf(cluster: StorageCluster, { metadata }: PersistentVolumeClaim): boolean {
  const shard = shardOfMember(cluster.metadata.name, memberOfClaim(metadata.name));
  const id = metadata.labels?.[LABELS.clusterId];
  const parentId = parentIdOf(cluster);
  return shard !== null && (id === undefined || id === parentId || id.startsWith(shardIdPrefix(parentId, shard)));
}
