/**
 * Gives every generated object `spec.inheritedMetadata`. Objects get it when they are created or applied, because an admission policy
 * may reject them without. Existing objects, including pods, are patched, so a change restarts nothing.
 */
import { inheritedMetadataField } from '../api/inherited-metadata.ts';
import type { InheritedMetadata } from '../api/inherited-metadata.ts';
import { LABEL_VALUES, LABELS, parseStorageCluster } from '../api/storage-cluster.ts';
import type { StorageCluster } from '../api/storage-cluster.ts';
import { errorMessage } from '../base/error-message.ts';
import { stringAt, valueAt } from '../base/json.ts';
import type { AppliedObject, CallOptions, KubernetesApi, KubernetesObject, Resource } from '../system/kubernetes/api.ts';
import { KubernetesClient } from '../system/kubernetes/client.ts';
import type { KubernetesClientOptions } from '../system/kubernetes/client.ts';
import { isKubernetesApiError } from '../system/kubernetes/errors.ts';
import type { ObjectCache, StoredObject } from '../system/kubernetes/object-store.ts';
import { CERTIFICATES, CLAIMS, SECRETS } from '../system/kubernetes/resources.ts';
import type { WorkOutcome } from '../system/kubernetes/work-queue.ts';
import { DEFAULT_USER } from '../api/users/users-file.ts';
import { eventSubject } from './execute/execute.ts';
import { CHILDREN_CHECK_INTERVAL_MS, CHILDREN_MEMORY_MAX } from './observe/children.ts';
import { revisionOf } from './observe/objects.ts';
import type { ClusterKey } from './observe/objects.ts';
import { IDLE_REQUEUE_MS } from './requeue.ts';
import { hashOf } from './render/applied.ts';
import { inheriting, recordOf, REVISION_LABEL } from './render/inheritance.ts';
import type { Metadata } from './render/inheritance.ts';
import { memberOfClaim, secretName, shardOfMember } from './render/names.ts';
import { secretPurposes } from './render/pod-template.ts';
import { tlsSecretName } from './render/tls.ts';
import { aclSecretName, bindingName, generatedPasswordName } from './render/users.ts';
import type { ReconcilerParts } from './world.ts';

/** The operator's client. An object belongs to the cluster that its label names. */
export class InheritingClient extends KubernetesClient {
  readonly #specOf: (namespace: string, cluster: string) => unknown;

  constructor(options: KubernetesClientOptions, specOf: (namespace: string, cluster: string) => unknown) {
    super(options);
    this.#specOf = specOf;
  }

  override create<Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    object: KubernetesObject,
    options?: CallOptions,
  ): Promise<Kind> {
    return super.create(resource, { ...object, metadata: inheriting(object.metadata, this.#inheritedBy(object)) }, options);
  }

  override async apply<Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    object: AppliedObject,
    options?: CallOptions,
  ): Promise<Kind> {
    const inherited = this.#inheritedBy(object);
    if (inherited === undefined) return super.apply(resource, object, options);
    const metadata: AppliedObject['metadata'] & Metadata = object.metadata;
    const stored = await this.find(resource, { namespace: metadata.namespace ?? null, name: metadata.name }, options);
    return super.apply(resource, { ...object, metadata: inheriting(metadata, inherited, stored?.metadata) }, options);
  }

  #inheritedBy({ metadata }: Pick<AppliedObject, 'metadata'>): InheritedMetadata {
    const spec = this.#specOf(metadata.namespace ?? '', stringAt(metadata, 'labels', LABELS.cluster) ?? '');
    return inheritedMetadataField.safeParse(valueAt(spec, 'inheritedMetadata')).data;
  }
}

type Found = readonly [Resource<KubernetesObject>, KubernetesObject];

export interface InheritanceWorld extends Pick<ReconcilerParts, 'caches' | 'clock' | 'events' | 'operatorName'> {
  readonly api: Pick<KubernetesApi, 'find' | 'mergePatch'>;
  /** The caches of the children, by kind. */
  readonly watched: ReadonlyMap<Resource<KubernetesObject>, ObjectCache<StoredObject>>;
}

export class InheritanceReconciler {
  readonly #world: InheritanceWorld;
  /** By the UID of the cluster: what the objects that can't be watched have inherited, and when they were checked. */
  readonly #checks = new Map<string, { readonly hash: string; readonly atMs: number }>();

  constructor(world: InheritanceWorld) {
    this.#world = world;
  }

  async reconcile({ namespace, name }: ClusterKey, signal: AbortSignal): Promise<WorkOutcome> {
    const { caches, watched, operatorName, events } = this.#world;
    const stored = caches.clusters.get(namespace, name);
    const objects = [...watched].flatMap(([resource, cache]) =>
      cache.ofCluster(namespace, name).map((object): Found => [resource, object]),
    );
    const inherits = valueAt(stored?.spec, 'inheritedMetadata') !== undefined;
    const hasInherited = objects.some(([, object]) => recordOf(object.metadata) ?? this.#newerRevision(object));
    const parsed = inherits || hasInherited ? parseStorageCluster(stored) : null;
    if (parsed?.ok !== true) return { requeueAfterMs: null };
    const cluster = parsed.value;
    if (cluster.spec.paused || cluster.metadata.deletionTimestamp !== undefined || cluster.status?.operator !== operatorName)
      return { requeueAfterMs: null };
    try {
      // These come first: after a restart, only the watched objects show that something is left to remove.
      await this.#updateUnwatched(cluster, signal);
      await this.#updateAll(cluster, objects, signal);
      return { requeueAfterMs: CHILDREN_CHECK_INTERVAL_MS };
    } catch (error) {
      const note = `Failed to apply spec.inheritedMetadata: ${errorMessage(error)}`;
      if (!signal.aborted && !isKubernetesApiError(error, 'conflict'))
        events.event(eventSubject(cluster), { type: 'Warning', reason: 'ReconcileFailed', action: 'Reconcile', note });
      return { requeueAfterMs: IDLE_REQUEUE_MS };
    }
  }

  async #updateUnwatched(cluster: StorageCluster, signal: AbortSignal): Promise<void> {
    const { api, clock } = this.#world;
    const { uid, namespace } = cluster.metadata;
    const [last, hash, atMs] = [this.#checks.get(uid), hashOf([cluster.spec.inheritedMetadata]), clock.monotonicMs()];
    if (last?.hash === hash && atMs - last.atMs < CHILDREN_CHECK_INTERVAL_MS) return;
    const found: Found[] = [];
    for (const [resource, name] of unwatchedChildren(cluster)) {
      const object = await api.find(resource, { namespace, name }, { signal });
      if (object !== null) found.push([resource, object]);
    }
    await this.#updateAll(cluster, found, signal);
    if (this.#checks.size >= CHILDREN_MEMORY_MAX) this.#checks.clear();
    this.#checks.set(uid, { hash, atMs });
  }

  /** An object that is rejected doesn't hold up the others. */
  async #updateAll(cluster: StorageCluster, objects: readonly Found[], signal: AbortSignal): Promise<void> {
    const errors: unknown[] = [];
    for (const [resource, object] of objects.filter((each) => isGenerated(cluster, each))) {
      const { namespace = '', name, resourceVersion } = object.metadata;
      const wanted = inheriting(object.metadata, cluster.spec.inheritedMetadata);
      const labels = difference(object.metadata.labels, {
        ...wanted.labels,
        ...this.#newerRevision(object),
      });
      const annotations = difference(object.metadata.annotations, wanted.annotations);
      if (labels === undefined && annotations === undefined) continue;
      await this.#world.api
        .mergePatch(resource, { namespace, name }, { metadata: { resourceVersion, labels, annotations } }, { signal })
        .catch((error: unknown) => isKubernetesApiError(error, 'not-found') || errors.push(error));
    }
    if (errors.length > 0) throw errors[0];
  }

  /** Once patched, a pod equals those of the newer template, and Kubernetes should count it as updated. */
  #newerRevision({ metadata }: KubernetesObject): Metadata['labels'] {
    const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'StatefulSet');
    const revision = revisionOf(metadata, this.#world.caches.statefulSets.get(metadata.namespace ?? '', owner?.name ?? ''));
    return revision === null || revision === metadata.labels?.[REVISION_LABEL] ? undefined : { [REVISION_LABEL]: revision };
  }
}

function isGenerated({ metadata: { name } }: StorageCluster, [resource, { metadata }]: Found): boolean {
  if (metadata.deletionTimestamp !== undefined || metadata.labels?.[LABELS.cluster] !== name) return false;
  if (resource === CLAIMS) return shardOfMember(name, memberOfClaim(metadata.name)) !== null;
  return metadata.labels[LABELS.managedBy] === LABEL_VALUES.managedBy;
}

function unwatchedChildren(cluster: StorageCluster): readonly (readonly [Resource<KubernetesObject>, string])[] {
  const { name } = cluster.metadata;
  const users = [DEFAULT_USER, ...(cluster.spec.users ?? []).map((user) => user.name)];
  const secrets = new Set([
    ...secretPurposes(cluster).map((purpose) => secretName(name, purpose)),
    ...(['members-tls', 'ca', 'ca-key'] as const).map((purpose) => tlsSecretName(name, purpose)),
    aclSecretName(name),
    ...users.flatMap((user) => [bindingName(name, user), generatedPasswordName(name, user)]),
  ]);
  const certificates = cluster.spec.tls.issuerRef ? [[CERTIFICATES, tlsSecretName(name, 'issued')] as const] : [];
  return [...[...secrets].map((secret) => [SECRETS, secret] as const), ...certificates];
}

/** As a merge patch; undefined if there is none. */
function difference(before: Metadata['labels'] = {}, after: Metadata['labels'] = {}): object | undefined {
  const [old, wanted] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const keys = [...old.keys(), ...wanted.keys()].filter((key) => old.get(key) !== wanted.get(key));
  return keys.length === 0 ? undefined : Object.fromEntries(keys.map((key) => [key, wanted.get(key) ?? null]));
}
