/** Creates, updates and deletes the Deployment of a cluster's archiver, and its NetworkPolicy. Objects of other owners stay unchanged. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { NO_VERSION } from '../../kubernetes/api.ts';
import type { KubernetesObject, PodTemplateSpec, Resource, StatefulSet } from '../../kubernetes/api.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { DEPLOYMENTS, NETWORK_POLICIES } from '../../kubernetes/resources.ts';
import { errorMessage } from '../../base/error-message.ts';
import { eventSubject } from '../execute/execute.ts';
import { templateOfRevision } from '../execute/rolled-back.ts';
import { updateRevisionOf } from '../observe/objects.ts';
import type { RenderedObject } from '../render/applied.ts';
import { archiverDeployment, archiverName, archiverPolicy } from '../render/archiver.ts';
import { containsFields } from '../render/holds.ts';
import { statefulSetName } from '../render/names.ts';
import { wantsNetworkPolicy } from '../render/network-policy.ts';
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

  const converge = async (
    resource: Resource<KubernetesObject>,
    stored: KubernetesObject | null,
    desired: RenderedObject | null,
  ): Promise<void> => {
    if (stored !== null && !owns(cluster, stored)) {
      if (desired !== null) throw new Error(`${resource.kind} ${key.name} belongs to another owner`);
    } else if (desired === null) {
      if (stored !== null) await api.delete(resource, key, { preconditions: { uid: stored.metadata.uid }, signal });
    } else if (stored === null || !containsFields({ ...desired, ...stored }, desired)) {
      const precondition = stored === null ? { resourceVersion: NO_VERSION } : { uid: stored.metadata.uid };
      await api.apply(resource, { ...desired, metadata: { ...desired.metadata, ...precondition } }, { signal });
    }
  };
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

/** A new template may have a mistake, such as a version that doesn't exist. So the archiver gets it after the members. */
async function provenTemplate(
  { api }: BackupsWorld,
  { metadata: { namespace }, status }: StorageCluster,
  members: StatefulSet,
  signal: AbortSignal,
): Promise<PodTemplateSpec> {
  const name = status?.lastHealthyTemplate?.revision;
  if (name === undefined || name === updateRevisionOf(members)) return members.spec.template;
  try {
    return await templateOfRevision(api, { namespace, name }, signal);
  } catch (error) {
    // Kubernetes deletes revisions together with their StatefulSet.
    if (isKubernetesApiError(error, 'not-found')) return members.spec.template;
    throw error;
  }
}

function owns(cluster: StorageCluster, { metadata }: KubernetesObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;
}
