/**
 * Checks whether the child objects match their desired state. They are read by name if their desired state changed, if a watch
 * reports a change, while one of them differs, and at intervals, since the operator may not list or watch Secrets.
 */
import { API_VERSION, KIND, LABELS, LABEL_VALUES } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesApi, Resource } from '../../system/kubernetes/api.ts';
import type { KubernetesObject, PodTemplateSpec, StatefulSet } from '../../system/kubernetes/objects.ts';
import { CERTIFICATES, DEPLOYMENTS, DISRUPTION_BUDGETS, NETWORK_POLICIES, SERVICES } from '../../system/kubernetes/resources.ts';
import type { ChildObservation, ChildState, StatefulSetObservation } from '../plan/observation.ts';
import { NO_SHARED_OBJECTS } from '../plan/shared/shared-observation.ts';
import type { SharedObjects, UserSecret } from '../plan/shared/shared-observation.ts';
import { hashOf } from '../render/applied.ts';
import type { RenderedObject } from '../render/applied.ts';
import {
  disruptionBudget,
  disruptionBudgetName,
  DISRUPTION_BUDGET_TYPE,
  needsDisruptionBudget,
} from '../render/disruption-budget.ts';
import { containsFields } from '../render/holds.ts';
import { INHERITED_ANNOTATION, recordOf } from '../render/inheritance.ts';
import { APPLIED_ANNOTATION, CLAIM_TEMPLATE } from '../render/names.ts';
import { CONTAINER, podTemplate } from '../render/pod-template.ts';
import type { RenderSettings } from '../render/settings.ts';
import { statefulSet as renderStatefulSet } from '../render/stateful-set.ts';
import type { StoredClaimTemplate } from '../render/stateful-set.ts';
import { stringAt } from '../../base/json.ts';
import { present } from '../../base/assert.ts';
import { millisecondsOf, updateRevisionOf } from './objects.ts';
import { keptTemplateOf, rolledBackOf, withheldRevisionOf } from '../execute/rolled-back.ts';
import type { ReconcileContext } from '../world.ts';
import type { Shard } from '../shard.ts';
import { ASKED_STORAGE_ANNOTATION, askedStorageOf } from '../render/asked-storage.ts';

/** The longest time for which a check is reused. */
export const CHILDREN_CHECK_INTERVAL_MS = 300_000;
/** Spreads the checks of all clusters, so that they cause about 25 calls per second at most. */
const CHECK_INTERVAL_MS_PER_CLUSTER = 600;
const CHECK_INTERVAL_MS_MIN = 5000;
/** Number of cached objects; when it is reached, the cache is cleared. */
export const CHILDREN_MEMORY_MAX = 100_000;
const USER_SECRETS_CLUSTERS_MAX = 10_000;

export type ObservedChildren = Pick<SharedObjects, 'children' | 'secrets' | 'keepsSentinel' | 'otherPolicies'>;

/** The API calls that observing children needs. */
export type LookupApi = Pick<KubernetesApi, 'find'>;

interface Check extends ObservedChildren {
  readonly wanted: string;
  readonly atMs: number;
}

interface SecretCheck {
  readonly secret: UserSecret | null;
  /** Of the StorageCluster. */
  readonly generation: number;
  readonly atMs: number;
}

const resourcesByKind: ReadonlyMap<string, Resource<KubernetesObject>> = new Map<string, Resource<KubernetesObject>>([
  ['Certificate', CERTIFICATES],
  ['Deployment', DEPLOYMENTS],
  ['Service', SERVICES],
  ['NetworkPolicy', NETWORK_POLICIES],
  ['PodDisruptionBudget', DISRUPTION_BUDGETS],
]);

export function resourceOfChild(kind: string): Resource<KubernetesObject> {
  return present(resourcesByKind.get(kind), 'every kind of child has a resource');
}

/**
 * The last observed state of the children by the UID of the cluster or shard, and the version at which each object was last applied. Only a cache: it
 * is empty after a restart, and everything is read again.
 */
export class ChildrenCache {
  readonly #checks = new Map<string, Check>();
  readonly #appliedVersions = new Map<string, string>();
  readonly #userSecrets = new Map<string, Map<string, SecretCheck>>();
  readonly #clusterCount: () => number;

  /** @param clusterCount how many clusters the operator manages; without it, checks are reused for as long as possible */
  constructor(clusterCount: () => number = () => Infinity) {
    this.#clusterCount = clusterCount;
  }

  /** How long to reuse what was read of objects that cannot be watched. */
  get intervalMs(): number {
    const spreadMs = this.#clusterCount() * CHECK_INTERVAL_MS_PER_CLUSTER;
    return Math.min(CHILDREN_CHECK_INTERVAL_MS, Math.max(CHECK_INTERVAL_MS_MIN, spreadMs));
  }

  /** The Secrets of a cluster's users as last read, by name. Delete one to have it read again. */
  userSecrets(clusterUid: string): Map<string, SecretCheck> {
    if (this.#userSecrets.size >= USER_SECRETS_CLUSTERS_MAX) this.#userSecrets.clear();
    const checks = this.#userSecrets.get(clusterUid) ?? new Map<string, SecretCheck>();
    this.#userSecrets.set(clusterUid, checks);
    return checks;
  }

  /** Remembers the version that resulted from our apply: values that the API server normalized do not count as differences. */
  applied({ metadata }: KubernetesObject): void {
    if (this.#appliedVersions.size >= CHILDREN_MEMORY_MAX) this.#appliedVersions.clear();
    this.#appliedVersions.set(metadata.uid ?? '', versionOf(metadata));
  }

  isAsApplied({ metadata }: KubernetesObject): boolean {
    return this.#appliedVersions.get(metadata.uid ?? '') === versionOf(metadata);
  }

  last(key: string, wanted: string, nowMs: number): ObservedChildren | null {
    const check = this.#checks.get(key);
    if (check === undefined || check.wanted !== wanted) return null;
    // Shards have no Secrets, so all their children are watched.
    return nowMs - check.atMs < (check.secrets.length === 0 ? CHILDREN_CHECK_INTERVAL_MS : this.intervalMs) ? check : null;
  }

  /** A check that has found something to change is not kept, so the next reconcile sees the result of the step. */
  keep(key: string, wanted: string, nowMs: number, found: ObservedChildren): void {
    if (this.#checks.size >= CHILDREN_MEMORY_MAX) this.#checks.clear();
    const isAsWanted = [...found.children, ...found.secrets].every(({ state }) => state === 'current');
    if (isAsWanted) this.#checks.set(key, { ...found, wanted, atMs: nowMs });
    else this.#checks.delete(key);
  }
}

/** Services have no generation. Applying an unchanged one keeps its resourceVersion, so this cannot cause an endless loop. */
function versionOf({ generation, resourceVersion }: KubernetesObject['metadata']): string {
  return generation === undefined ? `version ${resourceVersion ?? ''}` : `generation ${generation}`;
}

export type ChildrenWorld = { readonly api: LookupApi } & Pick<ReconcileContext, 'clock' | 'memory' | 'watchedChildren'>;

/** Changes if one of these objects should change, or if a watch has reported that it did. */
export function versionsOf({ watchedChildren }: ChildrenWorld, desired: readonly RenderedObject[]): unknown {
  const stored = desired.map(({ kind, metadata }) => watchedChildren?.get(kind)?.get(metadata.namespace, metadata.name));
  return [desired, stored.map((object) => object?.metadata.resourceVersion)];
}

/** A shard has one such child, its PodDisruptionBudget, unless it has only one member. */
export async function observeChildren(
  world: ChildrenWorld,
  shard: Shard,
  signal: AbortSignal,
): Promise<readonly ChildObservation[]> {
  const { api, clock, memory } = world;
  const budget = needsDisruptionBudget(shard) ? disruptionBudget(shard) : null;
  const [key, hash] = [`members of ${shard.holder.uid}`, hashOf(versionsOf(world, budget ? [budget] : []))];
  const last = memory.last(key, hash, clock.monotonicMs());
  if (last !== null) return last.children;
  const children = budget
    ? [await observeChild(world, shard.cluster, budget, signal)]
    : await observeUnwanted(api, shard.cluster, { ...DISRUPTION_BUDGET_TYPE, name: disruptionBudgetName(shard) }, signal);
  memory.keep(key, hash, clock.monotonicMs(), { ...NO_SHARED_OBJECTS, children });
  return children;
}

export async function observeChild(
  { api, memory }: { readonly api: LookupApi; readonly memory: ChildrenCache },
  cluster: StorageCluster,
  wanted: RenderedObject,
  signal: AbortSignal,
): Promise<ChildObservation> {
  const { kind, metadata } = wanted;
  const stored = await api.find(resourceOfChild(kind), { namespace: metadata.namespace, name: metadata.name }, { signal });
  return childObservation(cluster, stored, wanted, memory);
}

export function childObservation(
  cluster: StorageCluster,
  stored: KubernetesObject | null,
  wanted: RenderedObject,
  memory: ChildrenCache,
): ChildObservation {
  const state = stored === null ? 'missing' : stateOf(cluster, stored, wanted, memory);
  return { kind: wanted.kind, name: wanted.metadata.name, state, uid: stored?.metadata.uid ?? null };
}

/** A child that only other settings need. If it exists, it is deleted. */
export interface UnwantedChild {
  readonly kind: string;
  readonly name: string;
}

export async function observeUnwanted(
  api: LookupApi,
  cluster: StorageCluster,
  { kind, name }: UnwantedChild,
  signal: AbortSignal,
): Promise<readonly ChildObservation[]> {
  const stored = await api.find(resourceOfChild(kind), { namespace: cluster.metadata.namespace, name }, { signal });
  if (stored === null || ownershipOf(cluster, stored) !== 'ours') return [];
  return [{ kind, name, state: 'unwanted', uid: stored.metadata.uid ?? null }];
}

/** `earlier-life`: owned by a deleted resource with the same name, so the garbage collector will delete it. */
export function ownershipOf(cluster: StorageCluster, stored: KubernetesObject): 'ours' | 'earlier-life' | 'nobody' | 'other' {
  const owner = stored.metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner?.uid === cluster.metadata.uid) return 'ours';
  if (owner !== undefined) {
    const isNamesake = owner.kind === KIND && owner.apiVersion === API_VERSION && owner.name === cluster.metadata.name;
    return isNamesake ? 'earlier-life' : 'other';
  }
  const { labels = {} } = stored.metadata;
  const wasOurs = labels[LABELS.cluster] === cluster.metadata.name && labels[LABELS.managedBy] === LABEL_VALUES.managedBy;
  return wasOurs ? 'ours' : 'nobody';
}

export function stateOf(
  cluster: StorageCluster,
  stored: KubernetesObject,
  wanted: RenderedObject,
  memory: Pick<ChildrenCache, 'isAsApplied'>,
): Exclude<ChildState, 'missing' | 'unwanted'> {
  if (stored.metadata.deletionTimestamp !== undefined) return 'leaving';
  const ownership = ownershipOf(cluster, stored);
  if (ownership === 'earlier-life') return 'leaving';
  if (ownership !== 'ours') return 'taken';
  const { labels, annotations, ownerReferences } = wanted.metadata;
  if (!containsFields(stored.metadata, { labels, annotations })) return 'differs';
  if (!ownerReferences.every(({ uid }) => stored.metadata.ownerReferences?.some((owner) => owner.uid === uid))) return 'differs';
  if (stored.metadata.annotations?.[APPLIED_ANNOTATION] !== annotations[APPLIED_ANNOTATION]) return 'differs';
  const spec = 'spec' in stored ? stored.spec : undefined;
  return memory.isAsApplied(stored) || containsFields(spec, wanted.spec) ? 'current' : 'differs';
}

/** The claim template is immutable, so its size and class are used unchanged until the StatefulSet is recreated. */
export function claimTemplateOf(statefulSet: StatefulSet | null): StoredClaimTemplate | null {
  const template = statefulSet?.spec.volumeClaimTemplates?.find(({ metadata }) => metadata?.name === CLAIM_TEMPLATE);
  if (template === undefined) return null;
  const { labels = {}, annotations } = template.metadata ?? {};
  const { resources, storageClassName, volumeAttributesClassName: attributesClass } = template.spec ?? {};
  const asked = statefulSet?.metadata.annotations?.[ASKED_STORAGE_ANNOTATION];
  return { size: resources?.requests?.storage ?? null, storageClassName, attributesClass, asked, labels, annotations };
}

/** Whether the template lacks changes of `spec.inheritedMetadata`. */
export function inheritsOtherMetadata(template: PodTemplateSpec, wanted: RenderedObject): boolean {
  const record = stringAt(wanted.spec, 'template', 'metadata', 'annotations', INHERITED_ANNOTATION);
  return recordOf(template.metadata) !== record;
}

export function observeStatefulSet(
  stored: StatefulSet | null,
  shard: Shard,
  settings: RenderSettings,
  memory: ChildrenCache,
): StatefulSetObservation | null {
  if (stored === null) return null;
  const replicas = stored.spec.replicas ?? 1;
  const wanted = podTemplate(shard, settings);
  const keptTemplate = keptTemplateOf(stored, wanted);
  const rendered = renderStatefulSet(shard, settings, { replicas, claims: claimTemplateOf(stored), kept: keptTemplate });
  const own = stateOf(shard.cluster, stored, rendered, memory);
  const state = own === 'current' && inheritsOtherMetadata(stored.spec.template, rendered) ? 'differs' : own;
  const asked = askedStorageOf(shard.cluster.spec, claimTemplateOf(stored));
  const ofNewPods = state === 'current' ? updateRevisionOf(stored) : null;
  const withheld = withheldRevisionOf(stored, wanted);
  return {
    uid: stored.metadata.uid,
    resourceVersion: stored.metadata.resourceVersion,
    createdAtMs: millisecondsOf(stored.metadata.creationTimestamp),
    replicas,
    updateRevision: ofNewPods && (withheld ?? ofNewPods),
    ...(ofNewPods !== null && withheld !== null && { heldRevision: ofNewPods }),
    state,
    image: stored.spec.template.spec?.containers.find(({ name }) => name === CONTAINER)?.image ?? null,
    rolledBack: rolledBackOf(stored, wanted),
    keptTemplate: keptTemplate?.isHeld ? null : keptTemplate,
    claimSize: claimTemplateOf(stored)?.size ?? null,
    askedSize: asked.size,
    claimClass: asked.storageClassName,
    claimAttributesClass: claimTemplateOf(stored)?.attributesClass,
  };
}
