/** Plans a whole cluster: its own objects (shared.ts), each of its shards (plan.ts), what concerns several (sharding.ts), its archivers and its link. */
import type { HibernationStatus } from '../../api/archive-fields.ts';
import type { RestoreInPlaceStatus } from '../../api/restore-fields.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { assertNever, present } from '../../base/assert.ts';
import { hashOf } from '../render/applied.ts';
import { combinedReport } from './backups/archivers.ts';
import { planAutoscale } from './volumes/autoscale.ts';
import { NO_COMPANIONS } from './cluster-observation.ts';
import type { ClusterObservation, SeveralShards } from './cluster-observation.ts';
import { planCompanions } from './backups/companions.ts';
import { factsOf } from './facts.ts';
import { conversionSteps, oldMembersOf } from './rollout/full-stop.ts';
import { nextHibernationState } from './backups/last-writes.ts';
import { planLeaderMove } from './leaders/placement.ts';
import type { LeaderMove } from './leaders/placement.ts';
import { isEndpoint } from './observation.ts';
import type { Observation, OtherShards } from './observation.ts';
import { plan } from './plan.ts';
import type { PlannedEvent } from './proposal.ts';
import { nextRestoreState, withState } from './backups/restore-in-place.ts';
import { awaitsRestore } from './backups/shard-restores.ts';
import { numberOf, planSharding } from './shards/sharding.ts';
import type { PlannedShard, ShardingPlan, ShardingStep } from './shards/sharding.ts';
import { planShared } from './shared/shared.ts';
import type { PlannedShared } from './shared/shared.ts';
import type { Step } from './step.ts';
import { planTeardown, teardownOfRestore } from './shards/teardown.ts';
import type { Remains, Teardown } from './shards/teardown.ts';

export interface ClusterPlan {
  /** Pods are only started or disrupted after its steps. Null if `shards` is empty. */
  readonly shared: PlannedShared | null;
  /** In order, starting with shard 0. Empty if there are no members, or if a decision has to be recorded before anything else. */
  readonly shards: readonly PlannedShard[];
  /** Null if there is only shard 0. */
  readonly sharding: ShardingPlan | null;
  /** They follow the steps of the shards. The lists are independent of each other. */
  readonly sequences: readonly (readonly Step[])[];
  readonly events: readonly PlannedEvent[];
  /** Its step is among those of its shard. */
  readonly leaderMove: LeaderMove | null;
  /** The progress of a restore in place while the cluster has no members. */
  readonly withoutMembers: RestoreInPlaceStatus | null;
}

const NO_PLAN: ClusterPlan = {
  shared: null,
  shards: [],
  sharding: null,
  sequences: [],
  events: [],
  leaderMove: null,
  withoutMembers: null,
};

/** @param nowMs wall time */
export function planCluster(seen: ClusterObservation, nowMs: number): ClusterPlan {
  const { cluster, sharding, remains } = seen;
  const restore = nextRestoreState(seen, nowMs);
  if (hashOf([restore]) !== hashOf([cluster.status?.restoreInPlace])) return recording(restore, false);
  if (restore !== undefined && remains !== undefined) return planDeletion(restore, remains, nowMs);
  if (seen.shards.length === 0) return { ...NO_PLAN, withoutMembers: restore ?? null };
  const hibernation = nextHibernationState(seen, nowMs);
  if (hashOf([hibernation]) !== hashOf([cluster.status?.hibernation])) return recordingHibernation(hibernation);
  const conversion = conversionSteps(seen);
  if (conversion.length > 0) return { ...NO_PLAN, sequences: [conversion] };
  const hasOldMembers = seen.shards.some((shard) => oldMembersOf(shard).length > 0);
  const autoscale = hasOldMembers ? null : planAutoscale(cluster, seen.shards, nowMs);
  if (autoscale?.type === 'grow') {
    const decisions = { ...cluster.status?.autoscale, ...autoscale.decisions };
    return { ...NO_PLAN, sequences: [[{ type: 'record-autoscale', decisions, because: autoscale.because }]] };
  }
  const shared = planShared(cluster, seen.shared, seen.shards, nowMs);
  const members =
    sharding === null
      ? { ...NO_PLAN, shards: seen.shards.map((observation) => planShard(observation, nowMs)) }
      : planSeveral(seen, sharding, nowMs);
  const companions = planCompanions(hasOldMembers ? NO_COMPANIONS : seen.companions);
  const limited: readonly PlannedEvent[] =
    autoscale === null ? [] : [{ type: 'Warning', reason: 'AutoscaleLimited', action: 'Autoscale', note: autoscale.because }];
  return {
    ...(seen.mayMoveLeaders === true && shared.plan.activity === null ? withLeaderMove(members, nowMs) : members),
    shared,
    sequences: [...members.sequences, ...companions.sequences],
    events: [...limited, ...companions.events],
  };
}

/** All steps that are executed now, in their order. */
export function stepsOf({ shared, shards, sequences }: ClusterPlan): readonly Step[] {
  return [...(shared?.plan.steps ?? []), ...shards.flatMap((shard) => shard.plan.steps), ...sequences.flat()];
}

function recording(restore: RestoreInPlaceStatus | undefined, erasesIdentity: boolean): ClusterPlan {
  const because =
    restore === undefined ? 'spec.restoreInPlace was removed' : (restore.message ?? 'the cluster has the restored data');
  return { ...NO_PLAN, sequences: [[{ type: 'record-restore', restore, erasesIdentity, because }]] };
}

function recordingHibernation(hibernation: HibernationStatus | undefined): ClusterPlan {
  const because =
    hibernation === undefined
      ? 'spec.hibernate or spec.backup was removed'
      : (hibernation.message ?? 'the archive has all writes');
  return { ...NO_PLAN, sequences: [[{ type: 'record-hibernation', hibernation, because }]] };
}

function planDeletion(restore: RestoreInPlaceStatus, remains: Remains, nowMs: number): ClusterPlan {
  const { steps, awaited } = teardownOfRestore(remains);
  if (awaited === null) return recording(withState(restore, 'Restoring', 'creating new members', nowMs), true);
  const withoutMembers = withState(restore, 'Deleting', awaited, nowMs);
  return { ...NO_PLAN, sequences: steps.map((step) => [step]), withoutMembers };
}

function planShard(observation: Observation, nowMs: number): PlannedShard {
  return { facts: factsOf(observation), plan: plan(observation, nowMs) };
}

function planSeveral({ cluster, shards: observed }: ClusterObservation, several: SeveralShards, nowMs: number): ClusterPlan {
  const { list } = several;
  const contextOf = otherShardsOf(cluster, observed);
  const shards = observed.map((observation) => {
    const { number } = observation.shard;
    const archiver = number === 0 ? combinedReport(observed) : observation.archiver;
    return planShard({ ...observation, archiver, otherShards: contextOf(number) }, nowMs);
  });
  const sharding = planSharding({ ...list, cluster, shards, removing: list.removing.map(({ number }) => number) });
  const steps = sharding.steps.flatMap((step) => withTargets(step, cluster, shards, several));
  return { ...NO_PLAN, shards, sharding, sequences: steps.map((step) => [step]) };
}

function withLeaderMove(planned: ClusterPlan, nowMs: number): ClusterPlan {
  const { shards, sharding } = planned;
  const isQuiet = sharding === null || (sharding.isDone && sharding.disrupted.length === 0);
  const leaderMove = isQuiet ? planLeaderMove(shards, nowMs) : null;
  const withStep = (shard: PlannedShard): PlannedShard =>
    numberOf(shard) === leaderMove?.shard
      ? { ...shard, plan: { ...shard.plan, steps: [...shard.plan.steps, leaderMove.step] } }
      : shard;
  return { ...planned, shards: shards.map(withStep), leaderMove };
}

export function teardownOfShard({ spec }: StorageCluster, number: number, remains: Remains): Teardown {
  return planTeardown(remains, spec.storage.retention.whenScaled !== 'Delete', `shard ${number} is no longer needed`);
}

/** Turns a decision about a shard into steps that name their member or object. */
function withTargets(
  step: ShardingStep,
  cluster: StorageCluster,
  shards: readonly PlannedShard[],
  { list, remains }: SeveralShards,
): readonly Step[] {
  const leader = (): string =>
    present(shards.find((shard) => numberOf(shard) === step.shard)?.facts.leader, 'a call goes to a shard that has reported')
      .status.name;
  switch (step.type) {
    case 'add-shard':
      return [step];
    case 'move-slots':
    case 'cancel-move':
      return [{ ...step, member: leader() }];
    case 'directory':
      return [{ ...step, member: leader(), because: 'its directory is outdated' }];
    case 'assign-slots':
      return [{ ...step, member: leader(), because: 'no shard owns them, and their loss was confirmed' }];
    case 'empty-shard':
      return [{ ...step, because: 'its volumes are lost, and the loss was confirmed' }];
    case 'own-shard':
    case 'remove-shard': {
      const shard = [...list.shards, ...list.removing].find(({ number }) => number === step.shard);
      const { name, uid } = present(shard, 'a step is planned for a listed shard').holder;
      return [{ ...step, type: step.type, name, uid }];
    }
    case 'delete-shard':
      return teardownOfShard(cluster, step.shard, present(remains.get(step.shard), 'the first removed shards are observed'))
        .steps;
    default:
      return assertNever(step);
  }
}

/** @param observations starting with shard 0 */
function otherShardsOf({ status }: StorageCluster, observations: readonly Observation[]): (shard: number) => OtherShards {
  const failed = observations.find(({ statefulSet }) => (statefulSet?.rolledBack ?? null) !== null);
  const rolledBack = failed === undefined ? null : failed.shard.number;
  // Once any shard has raised its level, the cluster cannot go back to the previous version. So all of them must run the new one.
  const isUpdated = observations.every(({ statefulSet, members }) =>
    members.every(({ pod }) => pod === null || pod.revision === statefulSet?.updateRevision),
  );
  const firstLevelMax = isUpdated && rolledBack === null ? Infinity : 0;
  const first = observations[0] && factsOf(observations[0]);
  const hasReadyPod = observations.some(({ members }) => members.some(isEndpoint));
  return (shard) => ({
    hasReadyPod,
    awaitsRestore: first !== undefined && awaitsRestore(first, shard),
    hasTurn: status?.sharding?.disrupted?.includes(shard) === true,
    rolledBack,
    featureLevelMax: shard === 0 ? firstLevelMax : (status?.featureLevel ?? 0),
  });
}
