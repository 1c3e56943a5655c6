import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Pod, StatefulSet } from '../../system/kubernetes/objects.ts';

/** Operator settings that affect the child objects. */
export interface RenderSettings {
  /** Image of a StorageCluster without `spec.image`: `<repository>:<spec.version>`. */
  readonly imageRepository: string;
  /** OpenShift assigns user and group IDs from the range of the namespace, and rejects pods that ask for others. */
  readonly openshift?: boolean | undefined;
}

/** Annotations in which a StatefulSet records the settings of its template. */
export const VERSION_IMAGE_ANNOTATION = 'quorate.io/version-image';
export const OPENSHIFT_ANNOTATION = 'quorate.io/openshift';

const pullFailures: ReadonlySet<string> = new Set(['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName']);

/**
 * A cluster keeps the settings that its pods run with, so that an upgrade of the operator restarts nothing. It gets the operator's
 * current settings if the old ones don't work: its image cannot be pulled, or it has no pods.
 */
export function settingsOfCluster(
  current: RenderSettings,
  { spec }: StorageCluster,
  statefulSet: StatefulSet | null,
  pods: readonly Pod[],
): RenderSettings {
  if (statefulSet === null || pods.length === 0) return current;
  const { annotations = {} } = statefulSet.metadata;
  const image = annotations[VERSION_IMAGE_ANNOTATION] ?? '';
  const tag = `:${spec.version ?? ''}`;
  const keepsImage = image.endsWith(tag) && !pods.some((pod) => cannotPull(pod, image));
  return {
    ...current,
    imageRepository: keepsImage ? image.slice(0, -tag.length) : current.imageRepository,
    openshift: annotations[OPENSHIFT_ANNOTATION] === 'true',
  };
}

function cannotPull({ spec, status }: Pod, image: string): boolean {
  const failing = status?.containerStatuses?.filter(({ state }) => pullFailures.has(state?.waiting?.reason ?? '')) ?? [];
  return spec?.containers.some((each) => each.image === image && failing.some(({ name }) => name === each.name)) === true;
}
