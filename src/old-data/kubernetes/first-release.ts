/**
 * Takes over a cluster of version 0.1.0. Its members can't start with today's pod template, and their status can't be read. So the
 * operator only stops and starts them, until they are all stopped and the spec names another image.
 */
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import type { KubernetesApi, PodTemplateSpec } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { Pod, StatefulSet } from '../../system/kubernetes/objects.ts';
import { STATEFUL_SETS, VOLUMES } from '../../system/kubernetes/resources.ts';

/** Only the operator of version 0.1.0 sets this variable. Its version number proves nothing, because later builds had it, too. */
const MARKER = 'QUORATE_PEER_HOST_TEMPLATE';

function firstReleaseImageOf(template: Pick<PodTemplateSpec, 'spec'> | undefined): string | null {
  // That release had no sidecars.
  const container = template?.spec?.containers[0];
  return container?.env?.some(({ name }) => name === MARKER) === true ? (container.image ?? '') : null;
}

/** Whether the cluster may run members of version 0.1.0. Then it must not be reconciled as usual. */
export function awaitsUpgrade(cluster: StorageCluster, statefulSet: StatefulSet | null, pods: readonly Pod[]): boolean {
  if (pods.some((pod) => firstReleaseImageOf(pod) !== null)) return true;
  const { template, replicas = 1 } = statefulSet?.spec ?? {};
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
  { metadata, spec, status }: StorageCluster,
  statefulSet: StatefulSet | null,
  signal: AbortSignal,
): Promise<string> {
  const isOurs = statefulSet?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) === true;
  if (statefulSet !== null && isOurs && !spec.paused && spec.hibernate !== (statefulSet.spec.replicas === 0)) {
    const { members = [] } = status?.configuration ?? status?.bootstrap ?? {};
    const pods = members.length === 0 ? [spec.replicas] : members.map(({ name }) => Number(/\d+$/.exec(name)?.[0] ?? 0) + 1);
    const { name, resourceVersion } = statefulSet.metadata;
    const patch = { metadata: { resourceVersion }, spec: { replicas: spec.hibernate ? 0 : Math.max(...pods) } };
    await api.mergePatch(STATEFUL_SETS, { namespace: metadata.namespace, name }, patch, { signal });
  }
  return 'The members have version 0.1.0, which this operator can only stop and start. To upgrade them, set spec.hibernate to true, wait until the pods are gone, set spec.version or spec.image to the new release, and set spec.hibernate to false.';
}

/** Moves the reclaim policies of kept volumes to those. Returns the patch that moves the other records of the status, or null if it has none. */
export async function migrateRecords(
  api: KubernetesApi,
  { status }: StorageCluster,
  signal: AbortSignal,
): Promise<object | null> {
  const { founding, keptVolumes, bootstrap = founding, retainedVolumes = [] } = status ?? {};
  if (founding === undefined && keptVolumes === undefined) return null;
  const moved = [];
  for (const { reclaimPolicy, ...kept } of keptVolumes ?? []) {
    const metadata = { annotations: { [ANNOTATIONS.reclaimPolicy]: reclaimPolicy } };
    await api.mergePatch(VOLUMES, { namespace: null, name: kept.volume }, { metadata }, { signal }).catch((error: unknown) => {
      if (!isKubernetesApiError(error, 'not-found') && !isKubernetesApiError(error, 'forbidden')) throw error;
    });
    if (!retainedVolumes.some(({ volume }) => volume === kept.volume)) moved.push(kept);
  }
  return { bootstrap, retainedVolumes: [...retainedVolumes, ...moved], founding: null, keptVolumes: null };
}
