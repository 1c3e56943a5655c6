/** Finds the outdated pods that only lack the resources of the current template, and how far Kubernetes has resized them. */
import { ANNOTATIONS } from '../../api/constants.ts';
import { compareQuantities, quantityToInteger } from '../../api/quantity.ts';
import { listAt, objectAt, sameJson, stringAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { templateOfRevision } from '../execute/rolled-back.ts';
import type { PodResize } from '../plan/rollout/resizing.ts';
import { inheritingTemplate } from '../render/inheritance.ts';
import { CONTAINER } from '../render/pod-template.ts';
import { millisecondsOf, revisionOf, updateRevisionOf } from './objects.ts';
import type { ShardObjects } from './objects.ts';

const SECTIONS = ['requests', 'limits'] as const;

export async function observeResizes(
  api: Pick<KubernetesApi, 'get'>,
  { statefulSet, pods }: ShardObjects,
  signal: AbortSignal,
): Promise<readonly PodResize[]> {
  const revision = statefulSet && updateRevisionOf(statefulSet);
  if (revision === null) return [];
  const namespace = statefulSet?.metadata.namespace ?? '';
  const templates = new Map<string, Promise<JsonObject>>();
  const templateOf = async (name: string): Promise<JsonObject> => {
    const template = templates.get(name) ?? templateOfRevision(api, { namespace, name }, signal);
    templates.set(name, template);
    return template;
  };
  const resizes = pods.map(async (pod) => {
    const own = revisionOf(pod.metadata, statefulSet);
    if (own === null || own === revision || !mayResize(pod, revision)) return [];
    const [before, wanted] = await Promise.all([templateOf(own), templateOf(revision)]);
    return sameJson(withoutResources(before), withoutResources(wanted)) ? resizeOf(pod, revision, before, wanted) : [];
  });
  // Kubernetes deletes revisions together with their StatefulSet.
  return (await Promise.all(resizes.map(async (resize) => resize.catch(noneIfMissing)))).flat();
}

function noneIfMissing(error: unknown): readonly PodResize[] {
  if (isKubernetesApiError(error, 'not-found')) return [];
  throw error;
}

/** Only a kubelet that can resize pods reports the resources of their containers. */
function mayResize({ metadata, status }: Pod, revision: string): boolean {
  const isRefused = metadata.annotations?.[ANNOTATIONS.resizeRefused] === revision;
  return !isRefused && Object.keys(resourcesIn(status, 'containerStatuses')).length > 0;
}

function resizeOf(pod: Pod, revision: string, before: JsonObject, wanted: JsonObject): readonly PodResize[] {
  const [earlier, resources] = [resourcesIn(before['spec']), resourcesIn(wanted['spec'])];
  const [asked, given] = [resourcesIn(pod.spec), resourcesIn(pod.status, 'containerStatuses')];
  const keepsAll = SECTIONS.every((part) =>
    Object.keys(objectAt(earlier, part)).every((key) => key in objectAt(resources, part)),
  );
  // The kernel would kill a member that doesn't shrink in time.
  if (!keepsAll || memoryOf(resources) < Math.max(memoryOf(earlier), memoryOf(asked))) return [];
  const condition = (name: string): JsonObject | undefined =>
    pod.status?.conditions?.find(({ type, status }) => type === name && status === 'True');
  const isAsked = contains(asked, resources);
  const isPending = isAsked && condition('PodResizePending') !== undefined;
  const state = isAsked ? (contains(given, resources) ? 'given' : 'asked') : 'possible';
  const { name: member, uid, resourceVersion } = pod.metadata;
  return [
    {
      ...{ member, uid, resourceVersion, revision, resources: isPending ? given : resources },
      state: isPending ? 'pending' : state,
      inProgressSinceMs: millisecondsOf(stringAt(condition('PodResizeInProgress'), 'lastTransitionTime')),
      newMemoryBytes: memoryOf(resources) === memoryOf(earlier) ? null : memoryOf(resources),
    },
  ];
}

function resourcesIn(holder: unknown, list = 'containers'): JsonObject {
  return objectAt(listAt(holder, list).find(isMember), 'resources');
}

function isMember(container: unknown): boolean {
  return stringAt(container, 'name') === CONTAINER;
}

function memoryOf(resources: JsonObject): number {
  return quantityToInteger(stringAt(resources, 'limits', 'memory') ?? '') ?? 0;
}

/** A LimitRange may have added more. */
function contains(all: JsonObject, some: JsonObject): boolean {
  const isSame = (part: string, key: string): boolean =>
    compareQuantities(stringAt(all, part, key) ?? '', stringAt(some, part, key) ?? '') === 0;
  return SECTIONS.every((part) => Object.keys(objectAt(some, part)).every((key) => isSame(part, key)));
}

/** NODE_OPTIONS sizes the heap for the memory limit. A member with a smaller heap uses the rest for its cache. */
function withoutResources(template: JsonObject): JsonObject {
  const containers = listAt(template, 'spec', 'containers').map((container) => {
    if (!isMember(container)) return container;
    const env = listAt(container, 'env').filter((variable) => stringAt(variable, 'name') !== 'NODE_OPTIONS');
    return { ...objectAt(container), env, resources: {} };
  });
  return { ...inheritingTemplate(template, undefined), spec: { ...objectAt(template, 'spec'), containers } };
}
