/**
 * Carries out a restore in place (S29; plan/restore-in-place.ts). Once the old members are gone, it erases the identity from status.
 * From then on, the cluster is created like a new one with `spec.restoreFrom` (`parseStorageCluster`).
 */
import type { RestoreInPlaceStatus } from '../../api/restore-fields.ts';
import { LABEL_VALUES, LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster, StorageClusterStatus } from '../../api/storage-cluster.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { KubernetesObject, Pod, Resource } from '../../kubernetes/api.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { CLAIMS, DISRUPTION_BUDGETS, PODS, STATEFUL_SETS, STORAGE_CLUSTERS, STORAGE_SHARDS } from '../../kubernetes/resources.ts';
import { eventSubject } from '../execute/execute.ts';
import { patchStatus, statusHolderOf } from '../execute/status.ts';
import { retainVolume } from '../execute/volumes.ts';
import { adminToken } from '../observe/admin-token.ts';
import { ownershipOf } from '../observe/children.ts';
import { queryNodes } from '../observe/nodes.ts';
import { unlessForbidden } from '../observe/volumes.ts';
import { followEvidence, followRequest, withState } from '../plan/restore-in-place.ts';
import { disruptionBudgetName } from '../render/children.ts';
import { memberOfClaim, shardNamed, shardOfMember } from '../render/names.ts';
import { shardIdPrefix } from '../render/shards.ts';
import { mapShards } from '../shards/concurrently.ts';
import { byShard, parentIdOf } from '../shards/views.ts';
import { statusPatch } from '../status/difference.ts';
import { statusWithoutMembers } from '../status/restore-in-place.ts';
import { listOf } from '../status/text.ts';
import type { ReconcileContext } from '../world.ts';
import { dataBytesMaxOf } from '../../api/sizing.ts';

/** These describe the old members. */
const ERASED: StorageClusterStatus = {
  clusterId: undefined,
  generation: undefined,
  bootstrap: undefined,
  configuration: undefined,
  members: undefined,
  retainedVolumes: undefined,
  featureLevel: undefined,
  protocol: undefined,
  reads: undefined,
  sharding: undefined,
  restore: undefined,
};

/** Returns true if nothing else may be done in this reconcile. */
export async function reconcileRestore(
  world: ReconcileContext,
  cluster: StorageCluster,
  pods: readonly Pod[],
  signal: AbortSignal,
): Promise<boolean> {
  const { metadata, spec, status = {} } = cluster;
  if (spec.paused || metadata.deletionTimestamp !== undefined) return false;
  const [before, nowMs] = [status.restoreInPlace, world.clock.wallMs()];
  let restore = followRequest(cluster, nowMs);
  if (restore?.state === 'Deleting') {
    const awaited = await deleteMembers(world, cluster, signal);
    restore = withState(restore, awaited === null ? 'Restoring' : 'Deleting', awaited ?? 'creating new members', nowMs);
    await record(world, cluster, { ...statusWithoutMembers(cluster, restore, nowMs), ...(awaited === null && ERASED) }, signal);
    return true;
  }
  if (restore === before && (restore?.state === 'Checking' || restore?.state === 'Frozen')) {
    const token = await adminToken(world.api, metadata, signal);
    const report = (await world.archivers?.report(cluster, pods, token, null)) ?? refuse('this operator manages no archives');
    const needsMore = report.ok && (report.value.check?.dataBytes ?? 0) > dataBytesMaxOf(spec);
    const shards = restore.state === 'Frozen' || needsMore ? await queryShards(world, cluster, pods, token, signal) : [];
    const frozenTerms = restore.state === 'Frozen' ? frozenTermsOf(shards) : refuse('freezing the members');
    restore = followEvidence(cluster, restore, { report, frozenTerms, dataLimits: dataLimitsOf(shards) }, nowMs);
  }
  // Without an archive, the planner would create an empty cluster.
  if (restore?.state === 'Restoring' && spec.backup === undefined && status.clusterId === undefined) {
    await record(world, cluster, statusWithoutMembers(cluster, restore, nowMs), signal);
    return true;
  }
  return record(world, cluster, { restoreInPlace: restore }, signal);
}

/** Returns false if there is nothing to write. */
async function record(
  world: ReconcileContext,
  cluster: StorageCluster,
  fields: StorageClusterStatus,
  signal: AbortSignal,
): Promise<boolean> {
  const { status = {} } = cluster;
  const next = { ...status, ...fields };
  const patch = statusPatch(status, next);
  if (patch === null) return false;
  if (!(await patchStatus(world, statusHolderOf(cluster), patch, signal))) return true;
  world.metrics.clusterSeen(cluster.metadata, next);
  const [before, restore] = [status.restoreInPlace, next.restoreInPlace];
  if (restore && (restore.state !== before?.state || restore.request !== before.request)) announce(world, cluster, restore);
  return true;
}

function announce({ events }: ReconcileContext, cluster: StorageCluster, { state, message }: RestoreInPlaceStatus): void {
  const [subject, note] = [eventSubject(cluster), `${state}: ${message ?? 'the cluster has the restored data'}`];
  if (state === 'Refused') events.event(subject, { type: 'Warning', reason: 'RestoreRefused', action: 'Restore', note });
  else events.event(subject, { type: 'Normal', reason: 'RestoringInPlace', action: 'Restore', note });
}

type ShardAnswers = { readonly shard: number } & Awaited<ReturnType<typeof queryNodes>>;

async function queryShards(
  world: ReconcileContext,
  cluster: StorageCluster,
  pods: readonly Pod[],
  token: string | null,
  signal: AbortSignal,
): Promise<readonly ShardAnswers[]> {
  const { ca } = await world.tls.observe(world, cluster, signal);
  const groups = new Map([[0, []], ...byShard(cluster.metadata.name, pods)]);
  return mapShards([...groups], async ([shard, own]) => ({
    shard,
    ...(await queryNodes(world.nodes, own, token, signal, ca)),
  }));
}

function dataLimitsOf(shards: readonly ShardAnswers[]): readonly number[] {
  const nodes = shards.flatMap((shard) => [...shard.nodes.values()]);
  return nodes.flatMap((node) => (node.kind === 'answered' ? [node.status.dataBytesMax] : []));
}

function frozenTermsOf(shards: readonly ShardAnswers[]): Result<string, string> {
  const leaderless = shards.find(({ leader }) => leader === null);
  if (leaderless) return refuse(`waiting for a leader of shard ${leaderless.shard}`);
  const open = shards
    .flatMap(({ nodes }) => [...nodes])
    .filter(([, node]) => node.kind === 'answered' && node.status.state === 'member' && node.status.isFrozen !== true);
  if (open.length > 0 || shards.some(({ leader }) => leader?.status.isFrozen !== true)) return refuse('freezing the members');
  return succeed(JSON.stringify(shards.map(({ shard, leader }) => `${shard}:${leader?.replication.term}`).sort()));
}

/** Deletes the StatefulSets, the pods, the claims and the StorageShards, in this order (S5). Returns what it waits for; null if all are gone. */
async function deleteMembers({ api }: ReconcileContext, cluster: StorageCluster, signal: AbortSignal): Promise<string | null> {
  const { namespace, name, resourceVersion } = cluster.metadata;
  const list = async <Kind extends KubernetesObject>(resource: Resource<Kind>): Promise<readonly Kind[]> =>
    (await api.list(resource, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal })).items;
  const isOurs = (object: KubernetesObject): boolean => ownershipOf(cluster, object) === 'ours';
  const sets = (await list(STATEFUL_SETS)).filter(isOurs);
  const allPods = await list(PODS);
  const pods = allPods.filter(({ metadata }) => shardOfMember(name, metadata.name) !== null);
  const archivers = allPods.filter(
    ({ metadata }) =>
      metadata.labels?.[LABELS.component] === LABEL_VALUES.componentArchiver && metadata.deletionTimestamp === undefined,
  );
  const claims = (await list(CLAIMS)).filter((claim) => isClaimOf(cluster, claim));
  const shards = (await list(STORAGE_SHARDS)).filter(isOurs);
  // Read last: if another operator has continued meanwhile, the lists may have the new members.
  const stored = await api.find(STORAGE_CLUSTERS, { namespace, name }, { signal });
  if (stored?.metadata.resourceVersion !== resourceVersion) return cluster.status?.restoreInPlace?.message ?? '';

  const remove = async <Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    objects: readonly Kind[],
    prepare?: (object: Kind) => Promise<unknown>,
  ): Promise<string> => {
    await mapShards(
      objects.filter(({ metadata }) => metadata.deletionTimestamp === undefined),
      async (object) => {
        await prepare?.(object);
        const options = { preconditions: { uid: object.metadata.uid }, propagation: 'Background', signal } as const;
        await api.delete(resource, { namespace, name: object.metadata.name }, options).catch(ignoreGone);
      },
    );
    return `waiting for the deletion of ${resource.kind} ${listOf(objects.map(({ metadata }) => metadata.name))}`;
  };
  if (sets.length > 0) return remove(STATEFUL_SETS, sets);
  if (pods.length > 0) return remove(PODS, pods);
  // An archiver that outlived its members would later report their absence as a failure of the new cluster.
  if (archivers.length > 0) return remove(PODS, archivers);
  if (claims.length > 0)
    return remove(CLAIMS, claims, async ({ spec }) => {
      const volume = spec?.volumeName;
      if (volume !== undefined) await unlessForbidden(false, () => retainVolume(api, volume, signal, true));
    });
  if (shards.length === 0) return null;
  return remove(STORAGE_SHARDS, shards, async ({ spec }) => {
    const budget = await api.find(
      DISRUPTION_BUDGETS,
      { namespace, name: disruptionBudgetName(shardNamed(name, spec.shard)) },
      { signal },
    );
    if (budget !== null && isOurs(budget)) await remove(DISRUPTION_BUDGETS, [budget]);
  });
}

function isClaimOf(cluster: StorageCluster, { metadata }: KubernetesObject): boolean {
  const shard = shardOfMember(cluster.metadata.name, memberOfClaim(metadata.name));
  const [id, parentId] = [metadata.labels?.[LABELS.clusterId], parentIdOf(cluster)];
  return shard !== null && (id === undefined || id === parentId || id.startsWith(shardIdPrefix(parentId, shard)));
}

function ignoreGone(error: unknown): void {
  if (!isKubernetesApiError(error, 'not-found') && !isKubernetesApiError(error, 'conflict')) throw error;
}
