/** Creates, updates and deletes the Deployment of a cluster's archiver, and its NetworkPolicy. Objects of other owners stay unchanged. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { DEPLOYMENTS, NETWORK_POLICIES } from '../../kubernetes/resources.ts';
import { errorMessage } from '../../base/error-message.ts';
import { eventSubject } from '../execute/execute.ts';
import { archiverDeployment, archiverName, archiverPolicy } from '../render/archiver.ts';
import { statefulSetName } from '../render/names.ts';
import { wantsNetworkPolicy } from '../render/network-policy.ts';
import { converging, owns, provenTemplate } from './companions.ts';
import type { BackupsWorld } from './reconcile-backups.ts';

/** Returns false if it has to be repeated. */
export async function reconcileArchiver(world: BackupsWorld, cluster: StorageCluster, signal: AbortSignal): Promise<boolean> {
  const { api, caches, deployments, events } = world;
  const { namespace, name, deletionTimestamp } = cluster.metadata;
  const members = caches.statefulSets.get(namespace, statefulSetName(cluster));
  if (cluster.spec.paused || deletionTimestamp !== undefined || members === null || !owns(cluster, members)) return true;
  const key = { namespace, name: archiverName(name) };
  const cached = deployments.get(namespace, key.name);
  if (cached === null && archiverDeployment(cluster, members.spec.template, null) === null) return true;

  const converge = converging(api, cluster, key, signal);
  try {
    const wanted = archiverDeployment(cluster, await provenTemplate(world, cluster, members, signal), cached);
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
