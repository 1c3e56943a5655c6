/** Adds the user's containers, variables and volumes to our pods. Without them, a pod stays exactly as it is. */
import { LOG_LEVEL_VARIABLE, OWN_VARIABLE, OWN_VOLUMES } from '../../api/pod-extensions.ts';
import type { ExtraContainer } from '../../api/pod-extensions.ts';
import type { PodTemplate } from '../../api/storage-cluster.ts';
import { listAt, objectAt, stringAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';

export const RESTRICTED_CONTAINER = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
} as const;

type Extensions = Partial<
  Record<'env' | 'volumes' | 'volumeMounts' | 'initContainers' | 'sidecars', readonly unknown[] | undefined>
>;

const nameOf = (item: unknown): string => stringAt(item, 'name') ?? '';

/** The API server copies the name into the deprecated alias, and back. So only an owner of both fields can remove it again. */
export function serviceAccountFields(name: string | undefined): JsonObject {
  return name === undefined ? {} : { serviceAccountName: name, serviceAccount: name };
}

export function extendedMemberPod(pod: JsonObject, spec: PodTemplate['spec']): JsonObject {
  const { env, volumes, volumeMounts, initContainers, sidecars } = spec;
  const restricted = (container: ExtraContainer): JsonObject => ({
    ...container,
    securityContext: { ...RESTRICTED_CONTAINER, ...container.securityContext },
  });
  return extended(pod, {
    env,
    volumes,
    volumeMounts,
    initContainers: initContainers?.map(restricted),
    sidecars: sidecars?.map(restricted),
  });
}

/**
 * Gives another pod what the user has added to the members, except for sidecars, which usually expect a member next to them.
 * @param members the spec of a pod template with which the members work
 */
export function extendedLikeMembers(pod: JsonObject, members: unknown): JsonObject {
  const [member] = listAt(members, 'containers');
  const env = listAt(member, 'env').filter((each) => nameOf(each) === LOG_LEVEL_VARIABLE || !OWN_VARIABLE.test(nameOf(each)));
  const volumeMounts = listAt(member, 'volumeMounts').filter((mount) => !OWN_VOLUMES.includes(nameOf(mount)));
  const initContainers = listAt(members, 'initContainers');
  const mounted = [...volumeMounts, ...initContainers.flatMap((each) => listAt(each, 'volumeMounts'))].map(nameOf);
  const volumes = listAt(members, 'volumes').filter((volume) => mounted.includes(nameOf(volume)));
  return extended(pod, { env, volumeMounts, initContainers, volumes });
}

/** The pod's own variables take precedence. */
function extended(pod: JsonObject, { env = [], volumes, volumeMounts, initContainers, sidecars = [] }: Extensions): JsonObject {
  const own = objectAt(listAt(pod, 'containers')[0]);
  const taken = listAt(own, 'env').map(nameOf);
  const container = appended(own, { env: env.filter((variable) => !taken.includes(nameOf(variable))), volumeMounts });
  return appended({ ...pod, containers: [container, ...sidecars] }, { volumes, initContainers });
}

function appended(object: JsonObject, lists: Extensions): JsonObject {
  const longer = Object.entries(lists).flatMap(([name, items = []]) =>
    items.length === 0 ? [] : [[name, [...listAt(object, name), ...items]] as const],
  );
  return { ...object, ...Object.fromEntries(longer) };
}
