/**
 * Checks whether a pod can run on a node, by selectors, affinity, taints and resources. Volumes that are bound to nodes use the
 * same checks.
 */
import { parseQuantity } from '../../../api/quantity.ts';
import { listAt, objectAt, stringAt } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { Node, Pod, Taint, Toleration } from '../kinds.ts';
import { labelSelectorOf, requirementsOf, selects } from '../../../api/label-selector.ts';

/** Terms are alternatives: one is enough, but all of its requirements must match. */
export function matchesNodeSelector(selector: JsonObject, node: Node): boolean {
  return listAt(selector, 'nodeSelectorTerms').some((term) => matchesTerm(term, node));
}

export function matchesTerm(term: unknown, node: Node): boolean {
  const expressions = listAt(term, 'matchExpressions');
  const fields = listAt(term, 'matchFields');
  if (expressions.length === 0 && fields.length === 0) return false;
  return (
    selects(requirementsOf(expressions), node.metadata.labels) &&
    selects(requirementsOf(fields), { 'metadata.name': node.metadata.name })
  );
}

/** Checks `spec.nodeSelector` and the required node affinity. */
export function matchesPodSelectors(pod: Pod, node: Node): boolean {
  const labels = node.metadata.labels ?? {};
  const isSelected = Object.entries(pod.spec.nodeSelector ?? {}).every(([name, value]) => labels[name] === value);
  const required = objectAt(pod.spec.affinity, 'nodeAffinity')['requiredDuringSchedulingIgnoredDuringExecution'];
  return isSelected && (required === undefined || matchesNodeSelector(objectAt(required), node));
}

export function tolerates(tolerations: readonly Toleration[] | undefined, taint: Taint): Toleration | null {
  return (
    tolerations?.find(
      ({ key, operator = 'Equal', value = '', effect }) =>
        (effect === undefined || effect === taint.effect) &&
        (key === undefined || key === taint.key) &&
        (operator === 'Exists' || (key !== undefined && value === (taint.value ?? ''))),
    ) ?? null
  );
}

/** Returns a taint that keeps the pod off the node, or null if there is none. */
export function repellingTaint(pod: Pod, node: Node): Taint | null {
  return (
    (node.spec.taints ?? []).find(
      (taint) =>
        (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') && tolerates(pod.spec.tolerations, taint) === null,
    ) ?? null
  );
}

const PODS_MAX = '110';

/** Lists the resources that the node does not have enough of. The list is empty if the pod fits. */
export function missingResources(pod: Pod, node: Node, others: readonly Pod[]): readonly string[] {
  const allocatable = node.status?.allocatable ?? {};
  const missing = ['cpu', 'memory'].filter((resource) => {
    const capacity = parseQuantity(allocatable[resource] ?? '');
    if (capacity === null) return false;
    const used = others.reduce((sum, other) => sum + requestOf(other, resource), 0n);
    return requestOf(pod, resource) > 0n && used + requestOf(pod, resource) > capacity;
  });
  return others.length >= Number(allocatable['pods'] ?? PODS_MAX) ? [...missing, 'pods'] : missing;
}

function requestOf(pod: Pod, resource: string): bigint {
  return pod.spec.containers.reduce((sum, container) => {
    return sum + (parseQuantity(String(container.resources?.requests?.[resource] ?? '0')) ?? 0n);
  }, 0n);
}

/** Returns the topology domain of a node, or undefined if the node does not have the label. */
export function domainOf(node: Node, topologyKey: string): string | undefined {
  return node.metadata.labels?.[topologyKey];
}

/** Returns the function that tells whether a pod affinity term or a spread constraint of `owner` selects a pod. */
export function selectorOfTerm(term: unknown, owner: Pod): (pod: Pod) => boolean {
  const listed = listAt(term, 'namespaces');
  const namespaces = listed.length === 0 ? [owner.metadata.namespace] : listed;
  const selector = labelSelectorOf(objectAt(term)['labelSelector']) ?? [];
  return ({ metadata }) => namespaces.includes(metadata.namespace) && selects(selector, metadata.labels);
}

export function topologyKeyOf(term: unknown): string {
  return stringAt(term, 'topologyKey') ?? '';
}
