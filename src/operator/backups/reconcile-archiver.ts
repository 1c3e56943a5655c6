/** Creates, updates and deletes the Deployment of each shard's archiver, and its NetworkPolicy. Objects of other owners stay unchanged. */
import { LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { DEPLOYMENTS, NETWORK_POLICIES } from '../../kubernetes/resources.ts';
import { errorMessage } from '../../base/error-message.ts';
import { eventSubject } from '../execute/execute.ts';
import { podsOf } from '../observe/observe.ts';
import { archiverDeployment, archiverName, archiverPolicy } from '../render/archiver.ts';
import { memberOfClaim, shardNumber, shardOfMember, statefulSetName } from '../render/names.ts';
import { wantsNetworkPolicy } from '../render/network-policy.ts';
import { converging, owns, provenTemplate } from './companions.ts';
import { mapShards } from '../shards/concurrently.ts';
import type { BackupsWorld } from './reconcile-backups.ts';

/** Returns false if it has to be repeated. */
export async function reconcileArchiver(world: BackupsWorld, cluster: StorageCluster, signal: AbortSignal): Promise<boolean> {
  const shards = furtherShards(world, cluster).map((number) => ({
    ...cluster,
    shard: { number, clusterId: '', uid: '', resourceVersion: '' },
  }));
  return (await mapShards([cluster, ...shards], (shard) => reconcileOne(world, shard, signal))).every((isDone) => isDone);
}

/** The shards that have an archiver or need one: their volumes belong to members, or they are being restored. */
function furtherShards(
  { caches, deployments }: BackupsWorld,
  { metadata: { namespace, name }, status }: StorageCluster,
): readonly number[] {
  const claims = caches.claims
    .ofCluster(namespace, name)
    .filter(({ metadata }) => metadata.labels?.[LABELS.clusterId] !== undefined);
  const numbers = [
    ...claims.map(({ metadata }) => shardOfMember(name, memberOfClaim(metadata.name)) ?? 0),
    ...deployments.ofCluster(namespace, name).map(({ metadata }) => Number(/-archiver-(\d+)$/.exec(metadata.name)?.[1] ?? 0)),
    ...(status?.sharding?.restores ?? []).map(({ shard }) => shard),
  ];
  return [...new Set(numbers)].filter((number) => number > 0);
}

async function reconcileOne(world: BackupsWorld, cluster: StorageCluster, signal: AbortSignal): Promise<boolean> {
  const { api, caches, deployments, events } = world;
  const { namespace, name, deletionTimestamp } = cluster.metadata;
  const members = caches.statefulSets.get(namespace, statefulSetName({ metadata: cluster.metadata }));
  if (cluster.spec.paused || deletionTimestamp !== undefined) return true;
  // A restore in place deletes the archivers after their members (reconcile-restore.ts).
  if (members === null ? cluster.status?.restoreInPlace?.state !== 'Deleting' : !owns(cluster, members)) return true;
  const key = { namespace, name: archiverName(name, shardNumber(cluster)) };
  const cached = deployments.get(namespace, key.name);
  // A StatefulSet is also missing while it is recreated, but then its pods remain.
  const isRemoved =
    caches.statefulSets.get(namespace, statefulSetName(cluster)) === null &&
    podsOf({ pods: caches.pods.ofCluster(namespace, name) }, cluster).length === 0;
  if (members === null && !isRemoved) return true;
  if (cached === null && (isRemoved || members === null || archiverDeployment(cluster, members.spec.template, null) === null))
    return true;
  if (cached === null && awaitsRole(cluster)) return true;

  const converge = converging(api, cluster, key, signal);
  try {
    const wanted =
      isRemoved || members === null
        ? null
        : archiverDeployment(cluster, await provenTemplate(world, cluster, members, signal), cached);
    const policy = wanted !== null && wantsNetworkPolicy(cluster) ? archiverPolicy(cluster) : null;
    await converge(NETWORK_POLICIES, await api.find(NETWORK_POLICIES, key, { signal }), policy);
    // The cache lacks a Deployment that was just created, and those without our label.
    await converge(DEPLOYMENTS, cached ?? (await api.find(DEPLOYMENTS, key, { signal })), wanted);
    return true;
  } catch (error) {
    if (signal.aborted || isKubernetesApiError(error, 'not-found')) return false;
    const note = `Failed to update the archiver: ${errorMessage(error)}`;
    events.event(eventSubject(cluster), { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note });
    return false;
  }
}

/** Until its link has made it a standby, a new cluster is an empty primary, and a backup of that would hide the other site's data. */
function awaitsRole({ spec: { sites }, status }: StorageCluster): boolean {
  if (sites === undefined || sites.primary === sites.self) return false;
  const { role, state } = status?.sites ?? {};
  return role === undefined || (role === 'Primary' && state === 'Starting');
}
