/** Creates, updates and deletes the objects of a cluster's link. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { errorMessage } from '../../base/error-message.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { DEPLOYMENTS, NETWORK_POLICIES, SERVICES } from '../../kubernetes/resources.ts';
import { eventSubject } from '../execute/execute.ts';
import { linkDeployment, linkName, linkPolicy, linkService } from '../render/link.ts';
import { statefulSetName } from '../render/names.ts';
import { converging, owns, provenTemplate } from './companions.ts';
import type { BackupsWorld } from './reconcile-backups.ts';

/** Returns false if it has to be repeated. */
export async function reconcileLink(world: BackupsWorld, cluster: StorageCluster, signal: AbortSignal): Promise<boolean> {
  const { api, caches, deployments, events } = world;
  const [{ namespace, name, deletionTimestamp }, { spec, status }] = [cluster.metadata, cluster];
  const members = caches.statefulSets.get(namespace, statefulSetName(cluster));
  if (spec.paused || deletionTimestamp !== undefined || members === null || !owns(cluster, members)) return true;
  const key = { namespace, name: linkName(name) };
  const cached = deployments.get(namespace, key.name);
  if (cached === null && spec.sites === undefined && status?.sites === undefined) return true;
  const converge = converging(api, cluster, key, signal);
  try {
    const wanted = linkDeployment(cluster, await provenTemplate(world, cluster, members, signal));
    await converge(NETWORK_POLICIES, await api.find(NETWORK_POLICIES, key, { signal }), linkPolicy(cluster));
    await converge(SERVICES, await api.find(SERVICES, key, { signal }), linkService(cluster));
    // Last, because it shows that the others may still have to be deleted.
    await converge(DEPLOYMENTS, cached ?? (await api.find(DEPLOYMENTS, key, { signal })), wanted);
    return true;
  } catch (error) {
    if (signal.aborted || isKubernetesApiError(error, 'not-found')) return false;
    const note = `Failed to update the link: ${errorMessage(error)}`;
    events.event(eventSubject(cluster), { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note });
    return false;
  }
}
