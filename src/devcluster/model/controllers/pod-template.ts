/** Creates pods from a template, and counts them for controllers. */
import { createHash } from 'node:crypto';
import type { JsonObject } from '../../../base/json.ts';
import type { Pod, PodTemplate } from '../kinds.ts';
import { conditionOf, isPodReady } from '../kinds.ts';
import { controllerOf, isTerminating, keyOf } from '../objects.ts';
import type { OwnerReference, StoredObject } from '../objects.ts';
import { labelSelectorOf, selects } from '../../../api/label-selector.ts';
import type { ModelClient } from './client.ts';
import { PODS } from './kind-places.ts';
import { canonicalJson } from '../../../base/json.ts';

export function controllerReference(owner: StoredObject): OwnerReference {
  const { name, uid } = owner.metadata;
  return { apiVersion: owner.apiVersion, kind: owner.kind, name, uid, controller: true, blockOwnerDeletion: true };
}

export function podFromTemplate(
  template: PodTemplate,
  owner: StoredObject,
  name: { readonly name?: string; readonly generateName?: string },
) {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  return {
    metadata: {
      ...name,
      namespace: owner.metadata.namespace,
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
      ...(finalizers === undefined ? {} : { finalizers }),
      ownerReferences: [controllerReference(owner)],
    },
    spec: template.spec as PodTemplate['spec'] & JsonObject,
  };
}

/**
 * Returns the pods that a controller owns and selects. The controller adopts matching pods that have no controller, and
 * releases pods that no longer match.
 */
export function claimPods(
  client: ModelClient,
  owner: StoredObject,
  selector: unknown,
  mayAdopt: (pod: Pod) => boolean,
): readonly Pod[] {
  const requirements = labelSelectorOf(selector) ?? [];
  return client.list(PODS, owner.metadata.namespace ?? '').flatMap((pod): readonly Pod[] => {
    const controller = controllerOf(pod);
    const isMatch = selects(requirements, pod.metadata.labels);
    if (controller !== null) {
      if (controller.uid !== owner.metadata.uid) return [];
      if (isMatch || isTerminating(owner)) return [pod];
      return releasePod(client, pod, owner);
    }
    if (!isMatch || !mayAdopt(pod) || isTerminating(owner) || isTerminating(pod)) return [];
    const ownerReferences = [...(pod.metadata.ownerReferences ?? []), controllerReference(owner)];
    return [client.merge(PODS, keyOf(pod), { metadata: { uid: pod.metadata.uid, ownerReferences } })];
  });
}

function releasePod(client: ModelClient, pod: Pod, owner: StoredObject): readonly Pod[] {
  const ownerReferences = (pod.metadata.ownerReferences ?? []).filter(({ uid }) => uid !== owner.metadata.uid);
  client.merge(PODS, keyOf(pod), { metadata: { uid: pod.metadata.uid, ownerReferences } });
  return [];
}

export function isRunningAndReady(pod: Pod): boolean {
  return pod.status.phase === 'Running' && isPodReady(pod);
}

/** Returns the milliseconds until the pod is available: null if it already is, and Infinity while it is not ready. */
export function msUntilAvailable(pod: Pod, minReadySeconds: number, nowMs: number): number | null {
  const ready = conditionOf(pod.status.conditions, 'Ready');
  if (ready?.status !== 'True') return Infinity;
  if (minReadySeconds === 0) return null;
  const availableMs = Date.parse(ready.lastTransitionTime ?? '') + minReadySeconds * 1_000;
  return availableMs <= nowMs ? null : availableMs - nowMs;
}

export function isTerminalPod(pod: Pod): boolean {
  return pod.status.phase === 'Failed' || pod.status.phase === 'Succeeded';
}

/** A number of pods, given as it is or as a percentage of `of`. */
export function resolvePercentage(value: string | number, of: number, round: (value: number) => number): number {
  return typeof value === 'number' ? value : round((Number.parseInt(value, 10) / 100) * of);
}

const LETTERS = 'bcdfghjklmnpqrstvwxz2456789';
const LENGTH = 10;

/** Hashes text for the names of revisions and ReplicaSets. Like Kubernetes, it uses an alphabet without vowels. */
export function safeHash(value: unknown): string {
  const digest = createHash('sha256').update(canonicalJson(value)).digest();
  return Array.from(digest.subarray(0, LENGTH), (byte) => LETTERS.charAt(byte % LETTERS.length)).join('');
}
