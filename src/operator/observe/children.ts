/**
 * Checks whether the child objects match their desired state. They are read by name if their desired state changed, if a watch
 * reports a change, while one of them differs, and at intervals, since the operator may not list or watch Secrets.
 */
import { API_VERSION, KIND, LABELS, LABEL_VALUES, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesApi, Resource } from '../../kubernetes/api.ts';
import type { KubernetesObject, PodTemplateSpec, Secret, StatefulSet } from '../../kubernetes/objects.ts';
import {
  CERTIFICATES,
  DEPLOYMENTS,
  DISRUPTION_BUDGETS,
  NETWORK_POLICIES,
  SECRETS,
  SERVICES,
} from '../../kubernetes/resources.ts';
import type { ChildObservation, ChildState, SecretObservation, StatefulSetObservation, UserSecret } from '../plan/observation.ts';
import { hashOf } from '../render/applied.ts';
import type { RenderedObject } from '../render/applied.ts';
import { renderedChildren, disruptionBudgetName, DISRUPTION_BUDGET_TYPE, needsDisruptionBudget } from '../render/children.ts';
import { containsFields } from '../render/holds.ts';
import { INHERITED_ANNOTATION, recordOf } from '../render/inheritance.ts';
import { NETWORK_POLICY_TYPE, networkPolicyName, wantsNetworkPolicy } from '../render/network-policy.ts';
import { APPLIED_ANNOTATION, CLAIM_TEMPLATE, SECRET_KEYS, secretName } from '../render/names.ts';
import type { SecretPurpose } from '../render/names.ts';
import { CONTAINER, podTemplate, secretPurposes } from '../render/pod-template.ts';
import { ownersOfSecret } from '../render/secrets.ts';
import { isSentinelUndecided } from '../render/services.ts';
import type { RenderSettings } from '../render/settings.ts';
import { statefulSet as renderStatefulSet } from '../render/stateful-set.ts';
import type { StoredClaimTemplate } from '../render/stateful-set.ts';
import { stringAt } from '../../base/json.ts';
import { present } from '../../base/assert.ts';
import { millisecondsOf, updateRevisionOf } from './objects.ts';
import { keptTemplateOf, rolledBackOf } from '../execute/rolled-back.ts';
import { CERTIFICATE_TYPE, tlsSecretName } from '../render/tls.ts';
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

export interface ObservedChildren {
  readonly children: readonly ChildObservation[];
  readonly secrets: readonly SecretObservation[];
  readonly keepsSentinel: boolean;
}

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

  /** Call after the children were or may have been changed, so that they are read again. */
  invalidate(shard: Shard): void {
    this.#checks.delete(shard.holder.uid);
  }

  /** Remembers the version that resulted from our apply: values that the API server normalized do not count as differences. */
  applied({ metadata }: KubernetesObject): void {
    if (this.#appliedVersions.size >= CHILDREN_MEMORY_MAX) this.#appliedVersions.clear();
    this.#appliedVersions.set(metadata.uid ?? '', versionOf(metadata));
  }

  isAsApplied({ metadata }: KubernetesObject): boolean {
    return this.#appliedVersions.get(metadata.uid ?? '') === versionOf(metadata);
  }

  last(clusterUid: string, wanted: string, nowMs: number): ObservedChildren | null {
    const check = this.#checks.get(clusterUid);
    if (check === undefined || check.wanted !== wanted) return null;
    // Further shards have no Secrets, so all their children are watched.
    return nowMs - check.atMs < (check.secrets.length === 0 ? CHILDREN_CHECK_INTERVAL_MS : this.intervalMs) ? check : null;
  }

  keep(clusterUid: string, wanted: string, nowMs: number, found: ObservedChildren): void {
    if (this.#checks.size >= CHILDREN_MEMORY_MAX) this.#checks.clear();
    const isAsWanted = [...found.children, ...found.secrets].every(({ state }) => state === 'current');
    if (isAsWanted) this.#checks.set(clusterUid, { ...found, wanted, atMs: nowMs });
    else this.#checks.delete(clusterUid);
  }
}

/** Services have no generation. Applying an unchanged one keeps its resourceVersion, so this cannot cause an endless loop. */
function versionOf({ generation, resourceVersion }: KubernetesObject['metadata']): string {
  return generation === undefined ? `version ${resourceVersion ?? ''}` : `generation ${generation}`;
}

export async function observeChildren(
  world: { readonly api: LookupApi } & Pick<ReconcileContext, 'clock' | 'memory' | 'watchedChildren'>,
  shard: Shard,
  signal: AbortSignal,
): Promise<ObservedChildren> {
  const { cluster } = shard;
  const { api, clock, memory } = world;
  const desired = renderedChildren(shard);
  const purposes = shard.number === 0 ? secretPurposes(cluster) : [];
  const versions = desired.map(
    ({ kind, metadata }) => world.watchedChildren?.get(kind)?.get(metadata.namespace, metadata.name)?.metadata.resourceVersion,
  );
  const hash = hashOf([desired, versions, purposes, isSentinelUndecided(cluster), cluster.spec.storage.retention.whenDeleted]);
  const last = memory.last(shard.holder.uid, hash, clock.monotonicMs());
  if (last !== null) return last;
  const keepsSentinel = await keepsSentinelPort(api, shard, signal);
  const [children, unwanted, secrets] = await Promise.all([
    Promise.all(renderedChildren(shard, keepsSentinel).map((object) => observeChild(world, cluster, object, signal))),
    Promise.all(unwantedChildren(shard).map((child) => observeUnwanted(api, cluster, child, signal))),
    Promise.all(purposes.map((purpose) => observeSecret(api, cluster, purpose, signal))),
  ]);
  const found = { children: [...children, ...unwanted.flat()], secrets, keepsSentinel };
  memory.keep(shard.holder.uid, hash, clock.monotonicMs(), found);
  return found;
}

/** Release 0.3.0 published Sentinel's port without being asked. Such a Service keeps it until the user decides, or changes its type. */
export async function keepsSentinelPort(api: LookupApi, shard: Shard, signal: AbortSignal): Promise<boolean> {
  const { cluster } = shard;
  if (shard.number > 0 || !isSentinelUndecided(cluster)) return false;
  const { namespace, name } = cluster.metadata;
  const { spec } = (await api.find(SERVICES, { namespace, name }, { signal })) ?? {};
  return spec?.type === cluster.spec.service?.type && spec?.ports?.some(({ port }) => port === PORTS.sentinel) === true;
}

async function observeChild(
  { api, memory }: { readonly api: LookupApi; readonly memory: ChildrenCache },
  cluster: StorageCluster,
  wanted: RenderedObject,
  signal: AbortSignal,
): Promise<ChildObservation> {
  const { kind, metadata } = wanted;
  const stored = await api.find(resourceOfChild(kind), { namespace: metadata.namespace, name: metadata.name }, { signal });
  const state = stored === null ? 'missing' : stateOf(cluster, stored, wanted, memory);
  return { kind, name: metadata.name, state, uid: stored?.metadata.uid ?? null };
}

interface UnwantedChild {
  readonly kind: string;
  readonly name: string;
}

/** Children that only other settings need. If they exist, they are deleted. */
function unwantedChildren(shard: Shard): readonly UnwantedChild[] {
  const { cluster } = shard;
  const { name } = cluster.metadata;
  const budgets = needsDisruptionBudget(shard) ? [] : [{ kind: DISRUPTION_BUDGET_TYPE.kind, name: disruptionBudgetName(shard) }];
  if (shard.number > 0) return budgets;
  // Most clusters have no cert-manager, so a Certificate is only looked for if it was used.
  const hadIssuer = shard.status.tls?.source === 'Issuer' && cluster.spec.tls.issuerRef === undefined;
  return [
    ...(hadIssuer ? [{ kind: CERTIFICATE_TYPE.kind, name: tlsSecretName(name, 'issued') }] : []),
    ...budgets,
    ...(wantsNetworkPolicy(cluster) ? [] : [{ kind: NETWORK_POLICY_TYPE.kind, name: networkPolicyName(name) }]),
  ];
}

async function observeUnwanted(
  api: LookupApi,
  cluster: StorageCluster,
  { kind, name }: UnwantedChild,
  signal: AbortSignal,
): Promise<readonly ChildObservation[]> {
  const stored = await api.find(resourceOfChild(kind), { namespace: cluster.metadata.namespace, name }, { signal });
  if (stored === null || ownershipOf(cluster, stored) !== 'ours') return [];
  return [{ kind, name, state: 'unwanted', uid: stored.metadata.uid ?? null }];
}

/** A Secret created by the user is used unchanged; it only needs the right key. */
async function observeSecret(
  api: LookupApi,
  cluster: StorageCluster,
  purpose: SecretPurpose,
  signal: AbortSignal,
): Promise<SecretObservation> {
  const { namespace } = cluster.metadata;
  const name = secretName(cluster.metadata.name, purpose);
  const stored = await api.find(SECRETS, { namespace, name }, { signal });
  return { purpose, name, state: stateOfSecret(cluster, stored, purpose), uid: stored?.metadata.uid ?? null };
}

function stateOfSecret(cluster: StorageCluster, stored: Secret | null, purpose: SecretPurpose): SecretObservation['state'] {
  if (stored === null) return 'missing';
  if (stored.metadata.deletionTimestamp !== undefined || ownershipOf(cluster, stored) === 'earlier-life') return 'leaving';
  if ((stored.data?.[SECRET_KEYS[purpose]] ?? '') === '') return 'unusable';
  const isOwned = stored.metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;
  const isWrong = ownershipOf(cluster, stored) === 'ours' && isOwned !== ownersOfSecret(cluster, purpose).length > 0;
  return isWrong ? 'misowned' : 'current';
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
  const { resources, storageClassName } = template.spec ?? {};
  const asked = statefulSet?.metadata.annotations?.[ASKED_STORAGE_ANNOTATION];
  return { size: resources?.requests?.storage ?? null, storageClassName, asked, labels, annotations };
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
  return {
    uid: stored.metadata.uid,
    resourceVersion: stored.metadata.resourceVersion,
    createdAtMs: millisecondsOf(stored.metadata.creationTimestamp),
    replicas,
    updateRevision: state === 'current' ? updateRevisionOf(stored) : null,
    state,
    image: stored.spec.template.spec?.containers.find(({ name }) => name === CONTAINER)?.image ?? null,
    rolledBack: rolledBackOf(stored, wanted),
    keptTemplate,
    claimSize: claimTemplateOf(stored)?.size ?? null,
    askedSize: asked.size,
    claimClass: asked.storageClassName,
  };
}
