/**
 * Observes a cluster as the operator does, but with the user's permissions, so that the operator's planner can run on the result.
 * If a minor permission is missing, the plan is shown with a note. Without access to the pods, the StatefulSet or the members
 * there is no plan.
 */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { KubernetesObject, Pod, StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import type { ListOptions, ObjectKey, ObjectList, Resource } from '../../system/kubernetes/api.ts';
import { CLAIMS, PODS, SECRETS, STATEFUL_SETS } from '../../system/kubernetes/resources.ts';
import { addressOfPod } from '../../operator/observe/node-client.ts';
import { missingPodsReason } from '../../operator/observe/missing-pods.ts';
import { observationOf, podsOf, surroundingsOf } from '../../operator/observe/observe.ts';
import { VolumesCache } from '../../operator/observe/volumes.ts';
import type { ReadOnlyApi } from '../../operator/observe/volumes.ts';
import { ChildrenCache, observeChildren } from '../../operator/observe/children.ts';
import { observeSharedChildren } from '../../operator/observe/shared.ts';
import { queryNodes } from '../../operator/observe/nodes.ts';
import type { NodeAnswers, StatusClient } from '../../operator/observe/nodes.ts';
import type { ShardObjects } from '../../operator/observe/objects.ts';
import { answerOf } from '../../operator/plan/observation.ts';
import type { Observation } from '../../operator/plan/observation.ts';
import { plan } from '../../operator/plan/plan.ts';
import type { Plan } from '../../operator/plan/plan.ts';
import type { UsersObservation } from '../../operator/plan/shared/shared-observation.ts';
import { planShared, withShared } from '../../operator/plan/shared/shared.ts';
import { hasLowLevel, keepingImage } from '../../operator/observe/kept-image.ts';
import { selectorLabels, selectorText, secretName, statefulSetName, shardOfMember } from '../../operator/render/names.ts';
import { CONTAINER } from '../../operator/render/pod-template.ts';
import { OPENSHIFT_ANNOTATION } from '../../operator/render/settings.ts';
import { LABELS, parseSpec } from '../../api/storage-cluster.ts';
import { refuse } from '../../base/result.ts';
import type { Access } from './access.ts';
import type { PodProxy } from './pod-proxy.ts';
import { MissingPermissionError, permissionFor } from './rights.ts';
import type { Permission } from './rights.ts';
import { adminToken } from '../../operator/observe/admin-token.ts';
import { observeUserSecrets } from '../../operator/observe/users.ts';
import { observeTls } from '../../operator/observe/tls.ts';
import { mapShards } from '../../operator/concurrently.ts';
import { byShard } from '../../operator/observe/cluster-objects.ts';
import type { MemberRow } from './view/members-table.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { clusterView } from './view/cluster-view.ts';
import { memberRow } from './view/members-table.ts';
import type { ShardsView } from './view/shards-table.ts';
import { shardRow, shardsView } from './view/shards-table.ts';
import { firstShard } from '../../operator/shard.ts';

export interface ObservedShard {
  readonly observation: Observation;
  /** For the cluster's own objects and for this shard. */
  readonly planAt: (nowMs: number) => Plan;
  /** Missing rights that make the observation incomplete. */
  readonly missing: readonly Permission[];
}

/**
 * Reads the status of every member of one shard through the proxy. The leader must be confirmed by a quorum (S1).
 * @throws MissingPermissionError
 */
export async function queryMembers(proxy: PodProxy, pods: readonly Pod[], signal: AbortSignal): Promise<NodeAnswers> {
  // Reading the status needs no token, so an empty one is enough.
  return queryNodes(statusClientOf(proxy, pods), pods, '', signal);
}

/** The same for every shard that has pods, by its number. @throws MissingPermissionError */
export async function queryShards(access: Access, cluster: string): Promise<ReadonlyMap<number, NodeAnswers>> {
  const { signal } = new AbortController();
  const shards = [...byShard(cluster, await access.pods(cluster))];
  return new Map(
    await mapShards(shards, async ([shard, pods]) => [shard, await queryMembers(access.proxy, pods, signal)] as const),
  );
}

function statusClientOf(proxy: PodProxy, pods: readonly Pod[]): StatusClient {
  const keyOf = ({ host, port }: { readonly host: string; readonly port: number }): string => `${host} ${port}`;
  const names = new Map(
    pods.flatMap((pod) => {
      const address = addressOfPod(pod);
      return address === null ? [] : [[keyOf(address), pod.metadata.name] as const];
    }),
  );
  return {
    status: async (address, { confirm = false }) => {
      const pod = names.get(keyOf(address));
      if (pod === undefined) return refuse({ kind: 'unreachable', code: 'connection', message: 'no pod has this address' });
      return proxy.status(pod, confirm);
    },
  };
}

/** @throws MissingPermissionError if a right is missing that every plan needs */
export async function observeFirstShard(access: Access, cluster: StorageCluster, signal: AbortSignal): Promise<ObservedShard> {
  const { name, namespace } = cluster.metadata;
  const shard = firstShard(cluster);
  // The API server may normalize what the operator applied. Only the operator can detect this, so assume that the objects are
  // unchanged.
  const memory = new ChildrenCache();
  const reads = new TolerantReads(access, (object) => memory.applied(object));
  const [statefulSet, pods, claims] = await Promise.all([
    access.api.find(STATEFUL_SETS, { namespace, name: statefulSetName(shard) }, { signal }),
    access.all(PODS, namespace, selectorText(selectorLabels(shard))),
    reads.orElse(access.all(CLAIMS, namespace, `${LABELS.cluster}=${name}`), []),
  ]);
  const objects: ShardObjects = { statefulSet, pods, claims };
  if (statefulSet !== null) memory.applied(statefulSet);
  const reading = { api: reads, clock: access.clock, memory };
  const [shared, children] = await Promise.all([
    observeSharedChildren(reading, cluster, signal),
    observeChildren(reading, shard, signal),
  ]);
  const own = podsOf(objects, shard);
  const isTokenMissing = shared.secrets.some(({ purpose, state }) => purpose === 'admin' && state === 'missing');
  const isTokenKnown = !isTokenMissing || reads.isDenied(SECRETS, secretName(name, 'admin'));
  const answers = isTokenKnown
    ? await queryMembers(access.proxy, own, signal)
    : await queryNodes(statusClientOf(access.proxy, own), own, null, signal);
  const volumes = { api: reads.strict, clock: access.clock, volumes: new VolumesCache() };
  const surroundings = await surroundingsOf(volumes, objects, shard, answers, signal);
  const podCreationFailure = await missingPodsReason({ ...volumes, log: null }, objects, signal);
  const openshift = statefulSet?.metadata.annotations?.[OPENSHIFT_ANNOTATION] === 'true';
  const world = { settings: { imageRepository: imageRepositoryOf(statefulSet, cluster), openshift }, memory };
  const observation = observationOf(
    world,
    objects,
    hasLowLevel(shard) ? firstShard(keepingImage(cluster, objects)) : shard,
    { children: reads.seenOf(children), surroundings, podCreationFailure },
    answers,
  );
  const tls = await reads.orElse(observeTls(access.api, cluster, access.clock.wallMs(), signal), null);
  const readUsers = async (): Promise<UsersObservation> => ({
    secrets: await observeUserSecrets({ api: access.api, clock: access.clock, memory }, cluster, signal),
    adminToken: await adminToken(access.api, cluster.metadata, signal),
    authorities: tls?.published ?? '',
  });
  // Bindings contain the authorities. Without those, every binding would seem outdated.
  const users = tls === null ? undefined : await reads.orElse(readUsers(), undefined);
  const secrets = reads.seenOf(shared.secrets.map((secret) => ({ ...secret, kind: SECRETS.kind })));
  const seen = { ...shared, children: reads.seenOf(shared.children), secrets, tls: tls?.observation, users };
  const whole = { ...observation, generationFiles: tls?.generationFiles, zones: reportedZones(observation) };
  const planAt = (nowMs: number): Plan => withShared(plan(whole, nowMs), planShared(cluster, seen, [whole], nowMs).plan);
  return { observation: whole, planAt, missing: reads.missing };
}

/** By node. Few users may read nodes, so these are the zones that the operator has told the members. */
function reportedZones({ members }: Observation): ReadonlyMap<string, string | null> {
  const told = new Map(members.flatMap((member) => answerOf(member)?.zones ?? []).map(({ name, zone }) => [name, zone]));
  return new Map(members.flatMap(({ name, pod }) => (pod?.nodeName ? [[pod.nodeName, told.get(name) ?? null] as const] : [])));
}

/** The image repository is a setting of the operator, so it is read from the StatefulSet that the operator applied. */
function imageRepositoryOf(statefulSet: ShardObjects['statefulSet'], { spec }: StorageCluster): string {
  const containers = statefulSet?.spec.template.spec?.containers ?? [];
  const image = containers.find(({ name }) => name === CONTAINER)?.image ?? '';
  const tag = `:${spec.version ?? ''}`;
  return image.endsWith(tag) ? image.slice(0, -tag.length) : image.replace(/:[^:/]*$/, '');
}

/** Reads that record missing rights instead of failing. */
class TolerantReads {
  readonly #access: Access;
  readonly #onFound: (object: KubernetesObject) => void;
  readonly #missing = new Map<string, Permission>();
  readonly #denied = new Set<string>();

  constructor(access: Access, onFound: (object: KubernetesObject) => void) {
    this.#access = access;
    this.#onFound = onFound;
  }

  get missing(): readonly Permission[] {
    return [...this.#missing.values()];
  }

  isDenied(resource: Resource<KubernetesObject>, name: string): boolean {
    return this.#denied.has(`${resource.kind}/${name}`);
  }

  async orElse<Value>(reading: Promise<Value>, otherwise: Value): Promise<Value> {
    try {
      return await reading;
    } catch (error) {
      if (!(error instanceof MissingPermissionError)) throw error;
      this.#note(error.right);
      return otherwise;
    }
  }

  async find<Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    key: ObjectKey,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Kind | null> {
    try {
      const found = await this.#access.api.find(resource, key, options);
      if (found !== null) this.#onFound(found);
      return found;
    } catch (error) {
      if (!(error instanceof MissingPermissionError)) throw error;
      this.#denied.add(`${resource.kind}/${key.name}`);
      this.#note(permissionFor('get', { resource, namespace: key.namespace }));
      return null;
    }
  }

  /** Objects of this kind may depend on the list, so without it, they count as not read. */
  async list<Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    namespace: string | null,
    options?: ListOptions,
  ): Promise<ObjectList<Kind>> {
    const list = await this.orElse(this.#access.api.list(resource, namespace, options), null);
    if (list === null) this.#denied.add(resource.kind);
    return list ?? { items: [], resourceVersion: '', continueToken: null };
  }

  /** For callers that handle errors themselves: records the missing right and throws the original error. */
  get strict(): ReadOnlyApi {
    const { api } = this.#access;
    return {
      find: async (resource, key, options) => this.#refusable(api.find(resource, key, options)),
      list: async (resource, namespace, options) => this.#refusable(api.list(resource, namespace, options)),
    };
  }

  async #refusable<Value>(reading: Promise<Value>): Promise<Value> {
    try {
      return await reading;
    } catch (error) {
      if (!(error instanceof MissingPermissionError)) throw error;
      this.#note(error.right);
      throw error.cause;
    }
  }

  /** Omits objects that could not be read, so that they do not count as missing. */
  seenOf<Child extends { readonly kind: string; readonly name: string }>(children: readonly Child[]): readonly Child[] {
    return children.filter(({ kind, name }) => !this.#denied.has(kind) && !this.#denied.has(`${kind}/${name}`));
  }

  #note(right: Permission): void {
    this.#missing.set(`${right.verb} ${right.resource}`, right);
  }
}

/** All members that have a pod or are listed in the status. */
export async function membersOf(
  access: Access,
  stored: StoredStorageCluster,
  nowMs: number,
): Promise<readonly { readonly row: MemberRow; readonly status: NodeStatus | null }[]> {
  const view = clusterView(stored, nowMs);
  const shards = await queryShards(access, view.name);
  const asked = [...shards.values()].flatMap(({ nodes }) => [...nodes.keys()]);
  const names = new Set([...view.members.map((member) => member.name), ...asked]);
  return [...names]
    .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))
    .map((member) => {
      const place = { namespace: view.namespace, cluster: view.name, name: member };
      const answers = shards.get(shardOfMember(view.name, member) ?? 0);
      const node = answers?.nodes.get(member) ?? { kind: 'absent' };
      return { row: memberRow(place, node, answers?.leader ?? null), status: node.kind === 'answered' ? node.status : null };
    });
}

/** All shards that have a pod or that the spec asks for. */
export async function shardsOf(access: Access, stored: StoredStorageCluster, nowMs: number): Promise<ShardsView> {
  const answers = await queryShards(access, stored.metadata.name);
  const spec = parseSpec(stored.spec);
  const wanted = Array.from({ length: spec.ok ? spec.value.shards : 1 }, (_, shard) => shard);
  const numbers = [...new Set([...wanted, ...answers.keys()])].sort((left, right) => left - right);
  const rows = numbers.map((shard) => shardRow(shard, answers.get(shard)?.leader ?? null));
  return shardsView(clusterView(stored, nowMs), rows);
}
