/**
 * The scheduler. It chooses a node for each pod, or reports why no node fits. It filters nodes by taints, selectors, volumes,
 * resources, anti-affinity and spread constraints. From the remaining nodes, it chooses the one with the highest score. Ties
 * are broken by the number of pods and then by name.
 */
import { listAt, numberAt, objectAt, stringAt } from '../../../base/json.ts';
import type { Claim, Node, Pod } from '../kinds.ts';
import { conditionOf, withCondition } from '../kinds.ts';
import { controllerOf, isTerminating, keyOf, keyOfText, keyText } from '../objects.ts';
import type { StoreChange } from '../store.ts';
import type { ModelClient } from './client.ts';
import type { Controller } from './controller.ts';
import { CLAIMS, CLASSES, collectionAt, NODES, PODS, VOLUMES } from './kind-places.ts';
import {
  domainOf,
  matchesPodSelectors,
  matchesTerm,
  missingResources,
  repellingTaint,
  selectorOfTerm,
  topologyKeyOf,
} from './node-fit.ts';
import { isTerminalPod } from './pod-template.ts';
import { claimNamesOf, isNodeAllowed, SELECTED_NODE } from './volumes.ts';

const SCHEDULER = 'default-scheduler';
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';

interface Candidate {
  readonly node: Node;
  /** The pods that run on the node or are assigned to it. */
  readonly pods: readonly Pod[];
}

export class Scheduler implements Controller {
  readonly name = 'scheduler';
  readonly #client: ModelClient;

  constructor(client: ModelClient) {
    this.#client = client.as(SCHEDULER);
  }

  readonly keysOf = ({ collection, object, type }: StoreChange): readonly string[] => {
    if (collection === collectionAt(PODS)) {
      const own = isWaiting(object as Pod) && type !== 'DELETED' ? [keyText(object)] : [];
      // A deleted pod may free enough resources for a waiting one.
      return type === 'DELETED' ? [...own, ...this.#waiting()] : own;
    }
    const matters = [NODES, CLAIMS, VOLUMES, CLASSES].some((kind) => collection === collectionAt(kind));
    return matters ? this.#waiting() : [];
  };

  readonly reconcile = (key: string): number | null => {
    const pod = this.#client.find(PODS, keyOfText(key));
    if (pod === null || !isWaiting(pod)) return null;
    const claims = claimNamesOf(pod).map((name) => ({
      name,
      claim: this.#client.find(CLAIMS, { namespace: pod.metadata.namespace ?? null, name }),
    }));
    const missing = claims.find(({ claim }) => claim === null || isTerminating(claim));
    if (missing !== undefined) {
      const why = missing.claim === null ? 'not found' : 'is being deleted';
      this.#unschedulable(pod, `persistentvolumeclaim "${missing.name}" ${why}`);
      return null;
    }
    this.#place(
      pod,
      claims.flatMap(({ claim }) => claim ?? []),
    );
    return null;
  };

  #waiting(): readonly string[] {
    return this.#client.list(PODS, null).filter(isWaiting).map(keyText);
  }

  #place(pod: Pod, claims: readonly Claim[]): void {
    const others = new Map<string, Pod[]>();
    for (const other of this.#client.list(PODS, null)) {
      const place = other === pod || isTerminalPod(other) ? null : this.#placeOf(other);
      if (place !== null) others.set(place, (others.get(place) ?? []).concat(other));
    }
    const candidates = this.#client.list(NODES, null).map((node): Candidate => {
      return { node, pods: others.get(node.metadata.name) ?? [] };
    });
    if (claims.some((claim) => claim.status.phase !== 'Bound' && !this.#waitsForPod(claim))) {
      this.#unschedulable(pod, `0/${candidates.length} nodes are available: pod has unbound immediate PersistentVolumeClaims.`);
      return;
    }
    const rejections = new Map<string, number>();
    const neighbours = new Neighbours(pod, candidates);
    const fitting = candidates.filter((candidate) => {
      const why = this.#rejectionReason(pod, claims, candidate, neighbours);
      if (why !== null) rejections.set(why, (rejections.get(why) ?? 0) + 1);
      return why === null;
    });
    const [best] = fitting.map((candidate) => ({ ...candidate, score: score(pod, candidate, neighbours) })).sort(inPreference);
    if (best === undefined) this.#unschedulable(pod, rejectionText(candidates.length, rejections));
    else this.#assign(pod, claims, best.node);
  }

  /**
   * Returns the node where the pod runs, or where it will run once its volumes are provisioned. Returns null if no node is
   * selected yet.
   */
  #placeOf(pod: Pod): string | null {
    if (pod.spec.nodeName !== undefined) return pod.spec.nodeName;
    if (!isWaiting(pod)) return null;
    const namespace = pod.metadata.namespace ?? null;
    const selected = claimNamesOf(pod).flatMap(
      (name) => this.#client.find(CLAIMS, { namespace, name })?.metadata.annotations?.[SELECTED_NODE] ?? [],
    );
    return selected[0] ?? null;
  }

  /** Returns why the pod cannot run on the node, or null if it can. */
  #rejectionReason(pod: Pod, claims: readonly Claim[], { node, pods }: Candidate, neighbours: Neighbours): string | null {
    if (node.spec.unschedulable === true && repellingTaint(pod, { ...node, spec: { taints: [UNSCHEDULABLE] } }) !== null)
      return 'node(s) were unschedulable';
    const taint = repellingTaint(pod, node);
    if (taint !== null) return `node(s) had untolerated taint {${taint.key}: ${taint.value ?? ''}}`;
    if (!matchesPodSelectors(pod, node)) return "node(s) didn't match Pod's node affinity/selector";
    if (!claims.every((claim) => this.#reaches(claim, node))) return 'node(s) had volume node affinity conflict';
    const missing = missingResources(pod, node, pods);
    if (missing.length > 0) return missing[0] === 'pods' ? 'Too many pods' : `Insufficient ${missing[0] ?? ''}`;
    if (neighbours.repel(node)) return "node(s) didn't match pod anti-affinity rules";
    if (violatesSpread(pod, node, neighbours)) return "node(s) didn't match pod topology spread constraints";
    return null;
  }

  #reaches(claim: Claim, node: Node): boolean {
    const volume =
      claim.spec.volumeName === undefined ? null : this.#client.find(VOLUMES, { namespace: null, name: claim.spec.volumeName });
    return volume === null || isNodeAllowed(volume, node);
  }

  #waitsForPod({ spec }: Claim): boolean {
    const storageClass = this.#client.find(CLASSES, { namespace: null, name: spec.storageClassName ?? '' });
    return storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
  }

  /**
   * Sets the node on unbound claims, so that their volumes are provisioned there. Binds the pod to the node once all claims are
   * bound.
   */
  #assign(pod: Pod, claims: readonly Claim[], node: Node): void {
    const { name } = node.metadata;
    const unbound = claims.filter((claim) => claim.status.phase !== 'Bound');
    for (const claim of unbound) {
      if (claim.metadata.annotations?.[SELECTED_NODE] === name) continue;
      this.#client.merge(CLAIMS, keyOf(claim), { metadata: { uid: claim.metadata.uid, annotations: { [SELECTED_NODE]: name } } });
    }
    if (unbound.length > 0) return;
    this.#client.createSubresource(PODS, keyOf(pod), 'binding', { target: { kind: 'Node', name } });
    this.#client.event(
      pod,
      'Normal',
      'Scheduled',
      `Successfully assigned ${pod.metadata.namespace ?? ''}/${pod.metadata.name} to ${name}`,
    );
  }

  #unschedulable(pod: Pod, message: string): void {
    const before = conditionOf(pod.status.conditions, 'PodScheduled');
    if (before?.status === 'False' && before.message === message) return;
    const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message } as const;
    this.#client.mergeStatus(PODS, keyOf(pod), {
      conditions: withCondition(pod.status.conditions, condition, this.#client.nowText),
    });
    this.#client.event(pod, 'Warning', 'FailedScheduling', message);
  }
}

const UNSCHEDULABLE = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' } as const;

function isWaiting(pod: Pod): boolean {
  const isOurs =
    pod.spec.nodeName === undefined && pod.spec.schedulerName === SCHEDULER && (pod.spec.schedulingGates ?? []).length === 0;
  return isOurs && !isTerminating(pod) && !isTerminalPod(pod);
}

/** Formats a message such as `0/3 nodes are available: 1 node(s) were unschedulable, 2 Insufficient memory.` */
function rejectionText(count: number, rejections: ReadonlyMap<string, number>): string {
  if (count === 0) return 'no nodes available to schedule pods';
  const text = [...rejections].map(([why, times]) => `${times} ${why}`).sort();
  return `0/${count} nodes are available: ${text.join(', ')}.`;
}

type Scored = Candidate & { readonly score: number };

function inPreference(left: Scored, right: Scored): number {
  return (
    right.score - left.score ||
    left.pods.length - right.pods.length ||
    (left.node.metadata.name < right.node.metadata.name ? -1 : 1)
  );
}

/** The other pods that matter for placing a pod. They are counted once for each of its rules, not again for each node. */
class Neighbours {
  readonly #pod: Pod;
  readonly #all: readonly Candidate[];
  readonly #counts = new Map<unknown, ReadonlyMap<string, number>>();
  /** Where the required anti-affinity of other pods excludes this one. */
  readonly #excluded: { readonly topologyKey: string; readonly domain: string }[] = [];

  constructor(pod: Pod, all: readonly Candidate[]) {
    this.#pod = pod;
    this.#all = all;
    for (const { node, pods } of all) {
      for (const other of pods) {
        for (const term of listAt(other.spec.affinity, 'podAntiAffinity', REQUIRED)) {
          const topologyKey = topologyKeyOf(term);
          const domain = domainOf(node, topologyKey);
          if (domain !== undefined && selectorOfTerm(term, other)(pod)) this.#excluded.push({ topologyKey, domain });
        }
      }
    }
  }

  /** Checks the anti-affinity rules of this pod and of all running pods. */
  repel(node: Node): boolean {
    return (
      listAt(this.#pod.spec.affinity, 'podAntiAffinity', REQUIRED).some((term) => this.near(node, term) > 0) ||
      this.#excluded.some(({ topologyKey, domain }) => domainOf(node, topologyKey) === domain)
    );
  }

  /** The number of pods that an affinity term selects in the topology domain of the node. */
  near(node: Node, term: unknown): number {
    const domain = domainOf(node, topologyKeyOf(term));
    const counts = this.#counts.get(term) ?? this.#count(term, this.#all, selectorOfTerm(term, this.#pod));
    return domain === undefined ? 0 : (counts.get(domain) ?? 0);
  }

  /** Counts the pods that a spread constraint selects in each topology domain. */
  spread(constraint: unknown): ReadonlyMap<string, number> {
    const known = this.#counts.get(constraint);
    if (known) return known;
    const isSelected = selectorOfTerm(constraint, this.#pod);
    const eligible = this.#all.filter(({ node }) => matchesPodSelectors(this.#pod, node));
    return this.#count(constraint, eligible, (other) => !isTerminating(other) && isSelected(other));
  }

  #count(rule: unknown, candidates: readonly Candidate[], isCounted: (other: Pod) => boolean): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const { node, pods } of candidates) {
      const domain = domainOf(node, topologyKeyOf(rule));
      if (domain !== undefined) counts.set(domain, (counts.get(domain) ?? 0) + pods.filter(isCounted).length);
    }
    this.#counts.set(rule, counts);
    return counts;
  }
}

function violatesSpread(pod: Pod, node: Node, neighbours: Neighbours): boolean {
  return (pod.spec.topologySpreadConstraints ?? []).some((constraint) => {
    if (stringAt(constraint, 'whenUnsatisfiable') !== 'DoNotSchedule') return false;
    const domain = domainOf(node, topologyKeyOf(constraint));
    if (domain === undefined) return true;
    const counted = neighbours.spread(constraint);
    const least = Math.min(...counted.values());
    return (counted.get(domain) ?? 0) + 1 - least > (numberAt(constraint, 'maxSkew') ?? 1);
  });
}

function score(pod: Pod, { node, pods }: Candidate, neighbours: Neighbours): number {
  // By default, spread the pods of the same controller.
  const owner = controllerOf(pod)?.uid;
  let total = owner === undefined ? 0 : -pods.filter((other) => controllerOf(other)?.uid === owner).length;
  for (const preferred of listAt(pod.spec.affinity, 'nodeAffinity', PREFERRED)) {
    if (matchesTerm(objectAt(preferred)['preference'], node)) total += numberAt(preferred, 'weight') ?? 0;
  }
  for (const [kind, sign] of [
    ['podAntiAffinity', -1],
    ['podAffinity', 1],
  ] as const) {
    for (const preferred of listAt(pod.spec.affinity, kind, PREFERRED)) {
      const met = neighbours.near(node, objectAt(preferred)['podAffinityTerm']);
      total += sign * met * (numberAt(preferred, 'weight') ?? 0);
    }
  }
  for (const constraint of pod.spec.topologySpreadConstraints ?? []) {
    if (stringAt(constraint, 'whenUnsatisfiable') !== 'ScheduleAnyway') continue;
    const domain = domainOf(node, topologyKeyOf(constraint));
    total -= SPREAD_WEIGHT * (domain === undefined ? 1 : (neighbours.spread(constraint).get(domain) ?? 0));
  }
  return total;
}

/** Equal to the highest possible weight of a preferred affinity term. */
const SPREAD_WEIGHT = 100;
