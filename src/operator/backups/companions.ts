/** What the objects of archivers and links have in common. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { NO_VERSION } from '../../kubernetes/api.ts';
import type { KubernetesApi, KubernetesObject, PodTemplateSpec, Resource, StatefulSet } from '../../kubernetes/api.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { templateOfRevision } from '../execute/rolled-back.ts';
import { updateRevisionOf } from '../observe/objects.ts';
import type { ClusterKey } from '../observe/objects.ts';
import type { RenderedObject } from '../render/applied.ts';
import { containsFields } from '../render/holds.ts';

type Converge = (
  resource: Resource<KubernetesObject>,
  stored: KubernetesObject | null,
  desired: RenderedObject | null,
) => Promise<void>;

/** The result creates, updates or deletes an object with this name. Objects of other owners stay unchanged. */
export function converging(api: KubernetesApi, cluster: StorageCluster, key: ClusterKey, signal: AbortSignal): Converge {
  return async (resource, stored, desired) => {
    if (stored !== null && !owns(cluster, stored)) {
      if (desired !== null) throw new Error(`${resource.kind} ${key.name} belongs to another owner`);
    } else if (desired === null) {
      if (stored !== null) await api.delete(resource, key, { preconditions: { uid: stored.metadata.uid }, signal });
    } else if (stored === null || !containsFields({ ...desired, ...stored }, desired)) {
      const precondition = stored === null ? { resourceVersion: NO_VERSION } : { uid: stored.metadata.uid };
      await api.apply(resource, { ...desired, metadata: { ...desired.metadata, ...precondition } }, { signal });
    }
  };
}

/** A new template may have a mistake, such as a version that doesn't exist. So these pods get it after the members. */
export async function provenTemplate(
  { api }: { readonly api: KubernetesApi },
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

export function owns(cluster: StorageCluster, { metadata }: KubernetesObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;
}
