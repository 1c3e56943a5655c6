/**
 * Reconciles a cluster with several shards. One worker handles all of them, so every decision about the whole is based on answers that
 * the members gave after the previous one took effect. Only the shards that have something to do are read from the API server.
 */
import { CLUSTER_WIDE_STATUS } from '../../api/storage-shard.ts';
import { LABELS, parseStorageCluster } from '../../api/storage-cluster.ts';
import type { StorageCluster, StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { StorageShard } from '../../kubernetes/objects.ts';
import { CLAIMS, PODS, STATEFUL_SETS, STORAGE_CLUSTERS, STORAGE_SHARDS } from '../../kubernetes/resources.ts';
import { present } from '../../base/assert.ts';
import { countSlots } from '../../base/slots.ts';
import { autoscale } from '../execute/autoscale.ts';
import type { Executed } from '../execute/execute.ts';
import { statusHolderOf } from '../execute/status.ts';
import type { ClusterKey, ClusterObjects } from '../observe/objects.ts';
import { planLeaderSpread } from '../plan/leader-spread.ts';
import { reportOf } from '../plan/facts.ts';
import { numberOf } from '../plan/sharding.ts';
import { BUSY_REQUEUE_MS, executePlan, IDLE_REQUEUE_MS, requeueAfterMs, statusAfter, writeStatus } from '../reconcile-plan.ts';
import { shardNumber } from '../render/names.ts';
import { withObservedAt } from '../status/derive.ts';
import { statusPatch } from '../status/difference.ts';
import { shardedStatus } from '../status/sharding.ts';
import type { ReconcileContext } from '../world.ts';
import { mapShards, SHARDS_AT_ONCE } from './concurrently.ts';
import { executeSharding } from './execute-sharding.ts';
import { objectsByShard, survey } from './survey.ts';
import type { ShardedObjects, Survey, SurveyedShard } from './survey.ts';
import { shardViews } from './views.ts';
import type { WorkOutcome } from '../../kubernetes/work-queue.ts';

/** Maximum number of shards that execute steps in one reconcile, besides shard 0 and those that have a turn. */
const ACTING_SHARDS_MAX = 32;
/** Maximum number of other shards whose status is updated in one reconcile. */
const STATUS_WRITES_MAX = 128;
/** Between two transfers that spread the leaders, and after one that failed: each pauses the writes of a shard for a moment. */
const LEADER_SPREAD_PAUSE_MS = { done: 10_000, failed: 600_000 } as const;
const LEADER_SPREAD_CLUSTERS_MAX = 10_000;

interface Acted {
  readonly surveyed: Survey;
  /** By shard. */
  readonly executed: ReadonlyMap<number, Executed>;
  readonly failure: string | null;
}

export async function reconcileShards(
  world: ReconcileContext,
  cached: ClusterObjects,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<WorkOutcome> {
  const { namespace, name } = cluster.metadata;
  const cache = world.shards();
  const shards = cache.synced ? cache.ofCluster(namespace, name) : await shardsLive(world, cluster.metadata, signal);
  const statefulSet = async (set: string) => world.caches.statefulSets.get(namespace, set);
  const views = shardViews(cluster, shards, cached.claims);
  const first = withLeaderSpread(
    world,
    await survey(world, cluster, views, { ...cached, shards, statefulSet }, new Map(), signal),
  );
  const observations = first.shards.map(({ observation }) => observation);
  if (await autoscale(world, cluster, observations, signal)) return { requeueAfterMs: BUSY_REQUEUE_MS };
  // A turn only ends on live objects, because the cache may not show the last eviction yet.
  const isIdle = [
    first.plan.steps,
    cluster.status?.sharding?.disrupted ?? [],
    ...first.shards.map(({ plan }) => plan.steps),
  ].every((list) => list.length === 0);
  const acted = isIdle ? { surveyed: first, executed: new Map(), failure: null } : await act(world, first, signal);
  return { requeueAfterMs: acted === null ? BUSY_REQUEUE_MS : await report(world, acted, signal) };
}

export async function shardsLive(
  { api }: Pick<ReconcileContext, 'api'>,
  { namespace, name }: ClusterKey,
  signal: AbortSignal,
): Promise<readonly StorageShard[]> {
  return (await api.list(STORAGE_SHARDS, namespace, { labelSelector: `${LABELS.cluster}=${name}`, signal })).items;
}

/** Plans again with live objects, and executes that. Null if the StorageCluster is gone or has become invalid. */
async function act(world: ReconcileContext, cached: Survey, signal: AbortSignal): Promise<Acted | null> {
  const { api } = world;
  const { namespace, name, uid, generation } = cached.cluster.metadata;
  const ofCluster = `${LABELS.cluster}=${name}`;
  const [stored, shards, claims] = await Promise.all([
    api.find(STORAGE_CLUSTERS, { namespace, name }, { signal }),
    shardsLive(world, { namespace, name }, signal),
    api.list(CLAIMS, namespace, { labelSelector: ofCluster, signal }),
  ]);
  const parsed = stored === null ? null : parseStorageCluster(stored);
  if (stored === null || parsed?.ok !== true) return null;
  const cluster = parsed.value;
  const views = shardViews(cluster, shards, claims.items);
  const busy = cached.shards.filter(({ plan }) => plan.steps.length > 0).map(numberOf);
  const acting = new Set([0, ...(cluster.status?.sharding?.disrupted ?? []), ...someOf(world, busy, ACTING_SHARDS_MAX)]);
  // S24: a change of the certificate depends on the pods of all shards.
  const changesTls = cached.shards[0]?.plan.steps.some(({ type }) => type === 'update-tls') === true;
  const isSameSpec = cluster.metadata.uid === uid && cluster.metadata.generation === generation;
  const versions = new Map(views.others.map((view) => [shardNumber(view), view.shard?.resourceVersion]));
  const isCurrent = (shard: SurveyedShard): boolean =>
    !acting.has(numberOf(shard)) && versions.get(numberOf(shard)) === shard.observation.cluster.shard?.resourceVersion;
  const reused = new Map(
    cached.shards.filter((shard) => isSameSpec && !changesTls && isCurrent(shard)).map((shard) => [numberOf(shard), shard]),
  );
  const live = [views.first, ...views.others, ...views.removing].map(shardNumber).filter((number) => !reused.has(number));
  const labelSelector = live.length > SHARDS_AT_ONCE ? ofCluster : `${ofCluster},${LABELS.shard} in (${live.join(',')})`;
  const listed: ShardedObjects = {
    cluster: stored,
    shards,
    claims: claims.items,
    pods: (await api.list(PODS, namespace, { labelSelector, signal })).items,
    statefulSet: (set) => api.find(STATEFUL_SETS, { namespace, name: set }, { signal }),
  };
  const planned = await survey(world, cluster, views, listed, reused, signal);
  const surveyed = withLeaderSpread(world, planned);
  const executed = await mapShards(
    surveyed.shards.filter((shard) => acting.has(numberOf(shard))),
    async (shard) => [numberOf(shard), await executePlan(world, shard, signal)] as const,
  );
  if (surveyed !== planned)
    pauseLeaderSpread(
      world,
      cluster,
      executed.map(([, each]) => each),
    );
  const failure = await executeSharding(world, surveyed, objectsByShard(listed), signal);
  return { surveyed, executed: new Map(executed), failure };
}

/** Starts at a random place, so that shards whose steps keep failing never crowd out the others. */
function someOf<Item>({ random }: ReconcileContext, items: readonly Item[], countMax: number): readonly Item[] {
  if (items.length <= countMax) return items;
  const start = Number.parseInt(random.hex(8), 16) % items.length;
  return [...items.slice(start), ...items.slice(0, start)].slice(0, countMax);
}

/** Adds a transfer of leadership to the plan of one shard, if nothing else is going on. Otherwise returns its argument. */
function withLeaderSpread({ leaderSpreadAtMs, clock }: ReconcileContext, surveyed: Survey): Survey {
  const { cluster, plan, shards } = surveyed;
  const isDue = clock.monotonicMs() >= (leaderSpreadAtMs.get(cluster.metadata.uid) ?? -Infinity);
  const transfer = isDue && plan.isDone && plan.disrupted.length === 0 ? planLeaderSpread(shards, clock.wallMs()) : null;
  if (transfer === null) return surveyed;
  const extended = (shard: SurveyedShard) => ({ ...shard, plan: { ...shard.plan, steps: [...shard.plan.steps, transfer.step] } });
  return { ...surveyed, shards: shards.map((shard) => (numberOf(shard) === transfer.shard ? extended(shard) : shard)) };
}

function pauseLeaderSpread(
  { leaderSpreadAtMs, clock }: ReconcileContext,
  cluster: StorageCluster,
  executed: readonly Executed[],
): void {
  const hasFailed = executed.some(({ failed }) => failed.some(({ step }) => step.type === 'transfer-leadership'));
  if (leaderSpreadAtMs.size >= LEADER_SPREAD_CLUSTERS_MAX) leaderSpreadAtMs.clear();
  leaderSpreadAtMs.set(cluster.metadata.uid, clock.monotonicMs() + LEADER_SPREAD_PAUSE_MS[hasFailed ? 'failed' : 'done']);
}

/** Writes the status of the shards and of the cluster, and returns when to reconcile again. */
async function report(world: ReconcileContext, { surveyed, executed, failure }: Acted, signal: AbortSignal): Promise<number> {
  const { cluster, views, plan } = surveyed;
  const nowMs = world.clock.wallMs();
  const shards = surveyed.shards.map((shard) => {
    const { resourceVersion } = statusHolderOf(shard.observation.cluster);
    const result = executed.get(numberOf(shard)) ?? { done: [], failed: [], recorded: null, written: {}, resourceVersion };
    return { ...shard, number: numberOf(shard), result, status: statusOfShard(world, shard, result, nowMs) };
  });
  const further = shards.slice(1);
  const changed = further.filter(
    ({ number, observation, status }) => !executed.has(number) && statusPatch(observation.cluster.status ?? {}, status) !== null,
  );
  const written = [...further.filter(({ number }) => executed.has(number)), ...someOf(world, changed, STATUS_WRITES_MAX)];
  await mapShards(written, ({ observation, result, status }) => writeStatus(world, observation.cluster, result, status, signal));
  const next = shardedStatus({ cluster, shards, removing: views.removing.length, plan, failure }, nowMs);
  await writeStatus(world, cluster, present(shards[0], 'shard 0 always exists').result, next, signal);
  const isBusy = (plan.activity !== null && failure === null) || changed.length > STATUS_WRITES_MAX;
  const delays = shards.map((shard) => requeueAfterMs(shard, shard.result, shard.status));
  return Math.min(isBusy ? BUSY_REQUEUE_MS : IDLE_REQUEUE_MS, ...delays);
}

function statusOfShard(world: ReconcileContext, shard: SurveyedShard, executed: Executed, nowMs: number): StorageClusterStatus {
  const { shard: reference, status: previous = {} } = shard.observation.cluster;
  const owned = reportOf(shard.facts)?.owned;
  const status = { ...statusAfter(world, shard, executed), slots: owned && countSlots(owned) };
  if (reference === undefined) return status;
  const own = Object.fromEntries(Object.entries(status).filter(([field]) => !(field in CLUSTER_WIDE_STATUS)));
  return withObservedAt(previous, own, nowMs);
}
