/** Observes all shards of a cluster, and plans for each of them and for the whole. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { StatefulSet, StorageShard } from '../../kubernetes/objects.ts';
import type { ClusterObjects } from '../observe/objects.ts';
import { observe, observeShard } from '../observe/observe.ts';
import type { Observed } from '../observe/observe.ts';
import { factsOf } from '../plan/facts.ts';
import type { Observation, OtherShards } from '../plan/observation.ts';
import { plan } from '../plan/plan.ts';
import { awaitsRestore } from '../plan/shard-restores.ts';
import { planSharding } from '../plan/sharding.ts';
import type { PlannedShard, ShardingPlan } from '../plan/sharding.ts';
import { memberOfClaim, shardNumber, statefulSetName } from '../render/names.ts';
import type { ReconcileContext } from '../world.ts';
import { combinedReport, withArchiver } from './archivers.ts';
import { mapShards } from './concurrently.ts';
import { byShard } from './views.ts';
import type { ShardViews } from './views.ts';

/** The objects of all shards, from the caches or from the API server. */
export interface ShardedObjects extends Omit<ClusterObjects, 'statefulSet'> {
  readonly shards: readonly StorageShard[];
  readonly statefulSet: (name: string) => Promise<StatefulSet | null>;
}

interface ObservedShard extends Observed {
  readonly objects: ClusterObjects;
}

export type SurveyedShard = ObservedShard & PlannedShard;

export interface Survey {
  readonly cluster: StorageCluster;
  /** In order, starting with shard 0. */
  readonly shards: readonly SurveyedShard[];
  readonly views: ShardViews;
  readonly plan: ShardingPlan;
}

/** @param reused shards that are not observed again, by number */
export async function survey(
  world: ReconcileContext,
  cluster: StorageCluster,
  views: ShardViews,
  listed: ShardedObjects,
  reused: ReadonlyMap<number, ObservedShard>,
  signal: AbortSignal,
): Promise<Survey> {
  const objectsOf = objectsByShard(listed);
  const firstObjects = await objectsOf(views.first);
  const first = await withArchiver(world, cluster, {
    ...(await observe(world, firstObjects, views.first, signal)),
    objects: firstObjects,
  });
  const others = await mapShards(views.others, async (view) => {
    const known = reused.get(shardNumber(view));
    if (known !== undefined) return known;
    const objects = await objectsOf(view);
    return withArchiver(world, cluster, { ...(await observeShard(world, objects, view, first, signal)), objects });
  });
  world.apiOutage.recordSuccess(cluster.metadata.uid);
  const archiver = combinedReport([first, ...others].map(({ observation }) => observation));
  const observed = [{ ...first, observation: { ...first.observation, archiver } }, ...others];
  const contextOf = otherShardsOf(
    cluster,
    observed.map(({ observation }) => observation),
  );
  const shards = observed.map((shard) => {
    const observation = { ...shard.observation, otherShards: contextOf(shardNumber(shard.observation.cluster)) };
    return { ...shard, observation, facts: factsOf(observation), plan: plan(observation, world.clock.wallMs()) };
  });
  const removing = views.removing.map(shardNumber);
  return { cluster, shards, views, plan: planSharding({ ...views, cluster, shards, removing }) };
}

export function objectsByShard(listed: ShardedObjects): (view: StorageCluster) => Promise<ClusterObjects> {
  const { cluster } = listed;
  const [pods, claims] = [
    byShard(cluster.metadata.name, listed.pods),
    byShard(cluster.metadata.name, listed.claims, memberOfClaim),
  ];
  return async (view) => ({
    cluster,
    statefulSet: await listed.statefulSet(statefulSetName(view)),
    pods: pods.get(shardNumber(view)) ?? [],
    claims: claims.get(shardNumber(view)) ?? [],
  });
}

/** @param observations starting with shard 0 */
function otherShardsOf({ status }: StorageCluster, observations: readonly Observation[]): (shard: number) => OtherShards {
  const failed = observations.find(({ statefulSet }) => (statefulSet?.rolledBack ?? null) !== null);
  const rolledBack = failed === undefined ? null : shardNumber(failed.cluster);
  // Once any shard has raised its level, the cluster cannot go back to the previous version. So all of them must run the new one.
  const isUpdated = observations.every(({ statefulSet, members }) =>
    members.every(({ pod }) => pod === null || pod.revision === statefulSet?.updateRevision),
  );
  const members = observations.slice(1).flatMap((observation) => observation.members);
  const firstLevelMax = isUpdated && rolledBack === null ? Infinity : 0;
  const first = observations[0] && factsOf(observations[0]);
  return (shard) => ({
    awaitsRestore: first !== undefined && awaitsRestore(first, shard),
    hasTurn: status?.sharding?.disrupted?.includes(shard) === true,
    rolledBack,
    featureLevelMax: shard === 0 ? firstLevelMax : (status?.featureLevel ?? 0),
    members: shard === 0 ? members : [],
  });
}
