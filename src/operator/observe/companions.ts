/** Checks whether the objects of the archivers and the link match their desired state. */
import { LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type {
  Deployment,
  KubernetesObject,
  PersistentVolumeClaim,
  PodTemplateSpec,
  StatefulSet,
} from '../../system/kubernetes/objects.ts';
import { DEPLOYMENTS } from '../../system/kubernetes/resources.ts';
import { mapShards } from '../concurrently.ts';
import { templateOfRevision } from '../execute/rolled-back.ts';
import { NO_COMPANIONS } from '../plan/cluster-observation.ts';
import type { CompanionObject, CompanionsObservation, ShardList } from '../plan/cluster-observation.ts';
import { shardOfArchiver } from '../render/archiver.ts';
import { renderedCompanions } from '../render/companions.ts';
import type { RenderedCompanion } from '../render/companions.ts';
import { memberOfClaim, shardOfMember } from '../render/names.ts';
import type { OtherPolicies } from '../render/network-policy.ts';
import type { ReconcileContext } from '../world.ts';
import { ownershipOf, resourceOfChild, stateOf } from './children.ts';
import type { ChildrenCache } from './children.ts';
import { updateRevisionOf } from './objects.ts';

interface CompanionsWorld extends Pick<ReconcileContext, 'watchedChildren'> {
  readonly api: Pick<KubernetesApi, 'find' | 'get'>;
  readonly memory: Pick<ChildrenCache, 'isAsApplied'>;
}

interface Surroundings {
  readonly list: ShardList;
  /** The StatefulSet of shard 0. */
  readonly members: StatefulSet | null;
  readonly claims: readonly PersistentVolumeClaim[];
  /** Those with the cluster's label. */
  readonly deployments: readonly Deployment[];
  readonly otherPolicies?: OtherPolicies | undefined;
  /** That of the operator's release. */
  readonly ownImage?: string;
}

/** A failure to read or render them is part of the result, so that it never delays a repair of the members. */
export async function observeCompanions(
  world: CompanionsWorld,
  cluster: StorageCluster,
  surroundings: Surroundings,
  signal: AbortSignal,
): Promise<CompanionsObservation> {
  const { members } = surroundings;
  const { spec, metadata } = cluster;
  if (spec.paused || metadata.deletionTimestamp !== undefined) return NO_COMPANIONS;
  if (members?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) !== true) return NO_COMPANIONS;
  const deployments = new Map(surroundings.deployments.map((deployment) => [deployment.metadata.name, deployment]));
  try {
    const template = await provenTemplate(world.api, cluster, members, signal);
    const rendered = render(cluster, template, {
      ...archivedShards(cluster, surroundings),
      ownImage: surroundings.ownImage,
      deployments,
      otherPolicies: surroundings.otherPolicies,
    });
    if (!rendered.ok) return { ...NO_COMPANIONS, failure: rendered.reason };
    const companions = await mapShards(rendered.value, async (companion) => ({
      noun: companion.noun,
      objects: await observeObjects(world, cluster, companion, deployments.get(companion.name) ?? null, signal),
    }));
    const rejections = rendered.value.flatMap(({ name }) => rejectionOf(deployments.get(name)) ?? []);
    return { companions, rejections, provenTemplate: template, failure: null };
  } catch (error) {
    if (!isKubernetesApiError(error) || signal.aborted) throw error;
    return { ...NO_COMPANIONS, failure: error.message };
  }
}

/** Kubernetes creates the ReplicaSets and pods of a Deployment, and reports a rejection in its conditions. */
function rejectionOf(deployment: Deployment | undefined): string | undefined {
  const found = deployment?.status?.conditions?.find(
    ({ type, status, reason }) => (type === 'ReplicaFailure' && status === 'True') || reason === 'ReplicaSetCreateError',
  );
  return found && `Deployment ${deployment?.metadata.name} gets no pod: ${found.message ?? found.reason}`;
}

/** Somebody may have broken the template of the members. The same reconcile has to repair that. */
function render(...parameters: Parameters<typeof renderedCompanions>): Result<readonly RenderedCompanion[], string> {
  try {
    return succeed(renderedCompanions(...parameters));
  } catch (error) {
    return refuse(errorMessage(error));
  }
}

/**
 * A further shard gets an archiver once its volumes belong to members, or to be restored. That of a removed shard is deleted with the
 * shard (plan/teardown.ts).
 */
function archivedShards(
  { metadata: { name }, status }: StorageCluster,
  { list, claims, deployments }: Surroundings,
): { readonly archived: readonly number[]; readonly gone: readonly number[] } {
  const existing = deployments.flatMap(({ metadata }) => shardOfArchiver(name, metadata.name) ?? []);
  const written = claims.filter(({ metadata }) => metadata.labels?.[LABELS.clusterId] !== undefined);
  const needed = new Set([
    0,
    ...existing,
    ...written.map(({ metadata }) => shardOfMember(name, memberOfClaim(metadata.name))),
    ...(status?.sharding?.restores ?? []).map(({ shard }) => shard),
  ]);
  const numbers = list.shards.map(({ number }) => number);
  const known = new Set([...numbers, ...list.removing.map(({ number }) => number), ...list.lost.keys(), ...list.taken.keys()]);
  return { archived: numbers.filter((number) => needed.has(number)), gone: existing.filter((number) => !known.has(number)) };
}

/** A new template may have a mistake, such as a version that doesn't exist. So these pods get it after the members. */
async function provenTemplate(
  api: Pick<KubernetesApi, 'get'>,
  { metadata: { namespace }, spec, status }: StorageCluster,
  members: StatefulSet,
  signal: AbortSignal,
): Promise<PodTemplateSpec> {
  const name = status?.lastHealthyTemplate?.revision;
  const isUsed = (spec.backup ?? spec.sites ?? status?.restore ?? status?.sharding?.restores) !== undefined;
  if (!isUsed || name === undefined || name === updateRevisionOf(members)) return members.spec.template;
  try {
    return await templateOfRevision(api, { namespace, name }, signal);
  } catch (error) {
    // Kubernetes deletes revisions together with their StatefulSet.
    if (isKubernetesApiError(error, 'not-found')) return members.spec.template;
    throw error;
  }
}

/** The objects that are not in their desired state. The caches lack new objects, and those without our label, so they only give a hint. */
async function observeObjects(
  { api, memory, watchedChildren }: CompanionsWorld,
  cluster: StorageCluster,
  { name, objects }: RenderedCompanion,
  deployment: Deployment | null,
  signal: AbortSignal,
): Promise<readonly CompanionObject[]> {
  const { namespace } = cluster.metadata;
  const compare = (stored: readonly (KubernetesObject | null)[]): readonly CompanionObject[] =>
    objects.flatMap(({ kind, wanted }, at): readonly CompanionObject[] => {
      const found = stored[at] ?? null;
      const object = { kind, name, wanted, uid: found?.metadata.uid ?? null };
      if (found === null) return wanted === null ? [] : [{ ...object, state: 'missing' }];
      const isOurs = ownershipOf(cluster, found) === 'ours' && found.metadata.deletionTimestamp === undefined;
      if (wanted === null) return isOurs ? [{ ...object, state: 'unwanted' }] : [];
      const state = stateOf(cluster, found, wanted, memory);
      return state === 'current' ? [] : [{ ...object, state }];
    });
  const cached = objects.map(({ kind }) =>
    kind === DEPLOYMENTS.kind ? deployment : (watchedChildren?.get(kind)?.get(namespace, name) ?? null),
  );
  if (compare(cached).length === 0) return [];
  return compare(await Promise.all(objects.map(({ kind }) => api.find(resourceOfChild(kind), { namespace, name }, { signal }))));
}
