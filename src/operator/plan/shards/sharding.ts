/**
 * Plans what concerns several shards: which exist, which may be disrupted, and which slots move. Like the plan for one shard, it
 * keeps no state. Only the turns are recorded, in `status.sharding.disrupted`.
 */
import { DISRUPTIONS_MAX } from '../../../api/sharding-fields.ts';
import type { MoveStatus, ShardRestoreStatus } from '../../../api/sharding-fields.ts';
import type { RestorePoint } from '../../../api/shards.ts';
import { dataBytesMaxOf } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { planShards } from './slot-moves.ts';
import type { ShardCall, ShardObservation, ShardPlan } from './slot-moves.ts';
import { countSlots, slotsText } from '../../../base/slots.ts';
import { shardNamed, statefulSetName } from '../../render/names.ts';
import { nameTaken } from '../shared/children.ts';
import { reportOf, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { oldMembersOf } from '../rollout/full-stop.ts';
import { isFullyScaled, isSteady } from '../rollout/outdated.ts';
import type { Plan } from '../plan.ts';
import { gate } from '../proposal.ts';
import type { Activity, Gate } from '../proposal.ts';
import { planOwnerlessSlots } from './ownerless-slots.ts';
import type { OwnerlessPlan } from './ownerless-slots.ts';
import { planShardRestores } from '../backups/shard-restores.ts';
import type { EmptyShardCall } from '../backups/shard-restores.ts';
import { asStandby, awaitingStandby, followsOtherSite, siteGates } from './site-shards.ts';
import { isExclusive } from '../step.ts';

/** Maximum number of shards that one reconcile adds, or deletes. */
export const SHARD_CHANGES_MAX = 32;
const NAMED_MAX = 8;

export interface PlannedShard {
  readonly facts: Facts;
  readonly plan: Plan;
}

export interface ShardingObservation {
  readonly cluster: StorageCluster;
  /** In order, starting with shard 0, and without those that are being deleted. */
  readonly shards: readonly PlannedShard[];
  /** Shards that are being deleted. */
  readonly removing: readonly number[];
  /** Shards that have volumes of this cluster but no StorageShard, with the cluster ID on these volumes. */
  readonly lost: ReadonlyMap<number, string>;
  /** StorageShards of this cluster that lack their owner, for example after `kubectl delete --cascade=orphan`. */
  readonly unowned: readonly number[];
  /** Shards whose name another StorageShard has, with whether Kubernetes is about to delete it. */
  readonly taken: ReadonlyMap<number, { readonly isLeaving: boolean }>;
}

export type ShardingStep =
  | ShardCall
  | EmptyShardCall
  /** `clusterId` null: the executor chooses a new one. */
  | { readonly type: 'add-shard'; readonly shard: number; readonly clusterId: string | null; readonly because: string }
  /** `remove-shard` records the decision, and `delete-shard` stands for the next steps of its teardown (teardown.ts). */
  | { readonly type: 'own-shard' | 'remove-shard' | 'delete-shard'; readonly shard: number; readonly because: string };

export interface ShardingPlan {
  /** Independent of each other. */
  readonly steps: readonly ShardingStep[];
  /** The shards that have a turn once this is in status. */
  readonly disrupted: readonly number[];
  readonly moves: readonly MoveStatus[];
  readonly restores: readonly ShardRestoreStatus[];
  /** The shards that have lost all their volumes. */
  readonly lost: readonly number[];
  /** Set until all shards of a restored cluster have their data. */
  readonly restorePoint: RestorePoint | null;
  readonly restoreProblem: string | null;
  readonly slotsLeft: number | null;
  /** Every slot belongs to a shard with a leader. */
  readonly isCovered: boolean;
  /** Every shard has a leader, but some slots belong to none of them. */
  readonly lacksOwner: boolean;
  /** `quorate.io/assign-slots` names these slots. */
  readonly isAssignmentArmed: boolean;
  /** The shards are those of the spec, and no slot has to move. */
  readonly isDone: boolean;
  readonly blockedBy: readonly Gate[];
  readonly activity: Activity | null;
}

export function planSharding(seen: ShardingObservation): ShardingPlan {
  const { cluster, shards, removing } = seen;
  const { spec, status, metadata } = cluster;
  const isActive = !spec.paused && !spec.hibernate && metadata.deletionTimestamp === undefined && status?.clusterId !== undefined;
  const running = shards.flatMap(runningMove);
  const all = shards.map(({ facts }) => facts);
  const isStandby = followsOtherSite(all);
  // The moves of the primary don't depend on the members of its standby.
  const disrupted = turnsOf(seen, isStandby ? [] : running);
  // A turn that ends still counts, because its end is not recorded yet.
  const busy = new Set([...disrupted, ...(status?.sharding?.disrupted ?? [])]);
  const unarchived = isStandby ? [] : shards.filter((shard) => awaitsFirstBackup(seen, shard)).map(numberOf);
  const waiting = [...unarchived, ...awaitingStandby(all)];
  const observations = shards
    .map((shard) => shardObservationOf(shard, busy))
    .map((shard) => (waiting.includes(shard.number) ? { ...shard, members: [], report: null } : shard));
  // Until the full stop, the shards stay as they are. Moves that have begun still finish.
  const awaitsFullStop = all.some(({ observation }) => oldMembersOf(observation).length > 0);
  const movesMax = awaitsFullStop ? 0 : Math.max(0, (spec.disruptionsMax ?? 1) - busy.size);
  const restoring = planShardRestores(cluster, all, seen.lost.size === 0);
  const forPrimary = planShards(observations, { shards: spec.shards, movesMax });
  const planned = isStandby ? asStandby(forPrimary, all, spec.shards) : forPrimary;
  const lingering = shards
    .filter((shard) => planned.removable.includes(numberOf(shard)) && awaitsLastEntries(seen, shard))
    .map(numberOf);
  const removable = planned.removable.filter((number) => !awaitsFullStop && !lingering.includes(number));
  const slots = restoring.point === null ? { ...planned, removable } : { ...planned, calls: [], removable: [] };
  const missing = missingShards(seen, restoring.point?.shards ?? 0);
  const moves = [...running, ...(isActive ? slots.calls.flatMap(startedMove) : [])].slice(0, DISRUPTIONS_MAX);
  const isCovered = slots.unclaimed.length === 0;
  // The shards are asked at different times, so slots that are just changing hands can seem to have no owner.
  // Those of a standby don't fit together during a copy.
  const mayBeMoving = isStandby || moves.length + (status?.sharding?.moves?.length ?? 0) > 0;
  const lacksOwner = !isCovered && !mayBeMoving && missing.length === 0 && observations.every(({ report }) => report !== null);
  const ownerless = lacksOwner ? planOwnerlessSlots(cluster, all, slots.unclaimed) : null;
  const added = awaitsFullStop ? missing.filter((number) => seen.lost.has(number)) : missing;
  const steps = isActive
    ? [...slots.calls, ...restoring.calls, ...(ownerless?.calls ?? []), ...shardChanges(seen, added, slots)]
    : [];
  const isDone = slots.isDone && missing.length + removing.length === 0;
  const message = isActive && !isDone && !awaitsFullStop ? progressText(seen, missing, slots, moves) : null;
  return {
    steps,
    disrupted,
    moves,
    restores: restoring.restores,
    lost: restoring.lost,
    restorePoint: restoring.point,
    restoreProblem: restoring.problem,
    slotsLeft: slots.slotsLeft,
    isCovered,
    lacksOwner,
    isAssignmentArmed: (ownerless?.calls.length ?? 0) > 0,
    isDone,
    blockedBy: isActive
      ? [
          ...restoring.blockedBy,
          ...archiverGates([...unarchived, ...lingering]),
          ...siteGates(all, planned),
          ...takenGates(seen, missing),
          ...slotGates(seen, observations, slots, moves, ownerless),
        ]
      : [],
    activity: message === null ? null : { reason: 'Resharding', message },
  };
}

export function numberOf({ facts }: PlannedShard): number {
  return facts.shard.number;
}

/** All members are healthy, and none is about to be disrupted. */
export function isSettled({ facts, plan }: PlannedShard): boolean {
  if (!facts.configurationRecorded || !isFullyScaled(facts) || plan.steps.some(isExclusive) || plan.wantsTurn === true)
    return false;
  return facts.observation.members.every((member) => isSteady(facts, member) && member.pod?.terminating !== true);
}

/**
 * A shard keeps its turn until its change is complete and its members are healthy again. So a change that breaks one shard never
 * reaches the next. A move that keeps failing doesn't count, because the change may be its fix.
 */
function turnsOf({ cluster, shards }: ShardingObservation, moves: readonly MoveStatus[]): readonly number[] {
  const before = cluster.status?.sharding?.disrupted ?? [];
  // Until Kubernetes has processed a template, it is unknown whether pods are outdated.
  const isFinished = (shard: PlannedShard): boolean =>
    shard.plan.activity === null && shard.facts.statefulSet?.updateRevision !== null && isSettled(shard);
  const kept = shards.filter((shard) => before.includes(numberOf(shard)) && !isFinished(shard)).map(numberOf);
  const progressing = moves.filter(({ problem }) => problem === undefined);
  const free = Math.max(0, (cluster.spec.disruptionsMax ?? 1) - kept.length - progressing.length);
  const isMoving = (number: number): boolean => progressing.some(({ source, target }) => number === source || number === target);
  const waiting = shards.filter(({ plan }) => plan.wantsTurn === true).map(numberOf);
  return [...kept, ...waiting.filter((number) => !isMoving(number)).slice(0, free)].sort((left, right) => left - right);
}

function shardObservationOf(shard: PlannedShard, busy: ReadonlySet<number>): ShardObservation {
  const { facts } = shard;
  return {
    number: numberOf(shard),
    members: facts.configuration === null ? [] : votersOf(facts.configuration).map(({ name }) => name),
    report: reportOf(facts),
    hasVolumes: facts.observation.members.some(({ claim }) => claim?.clusterId === facts.expectedClusterId),
    dataBytesMax: facts.leader?.status.dataBytesMax ?? dataBytesMaxOf(facts.cluster.spec),
    featureLevel: facts.leader?.status.featureLevel ?? 0,
    isSettled: isSettled(shard) && !busy.has(numberOf(shard)),
  };
}

/** Archiving that fails must not keep a cluster from growing or shrinking. */
function isArchiving({ spec, status }: StorageCluster): boolean {
  return spec.backup !== undefined && status?.backup?.state !== 'Failing';
}

/** A new shard gets no data before its archive begins, or the recoverable window would have a gap. */
function awaitsFirstBackup(seen: ShardingObservation, shard: PlannedShard): boolean {
  const [number, { archiver }] = [numberOf(shard), shard.facts.observation];
  if (number === 0 || number >= seen.cluster.spec.shards || reportOf(shard.facts)?.directory !== null) return false;
  return isArchiving(seen.cluster) && (archiver?.ok !== true || archiver.value.recoverable === undefined);
}

/** The last directory follows the last slot and the last blob. */
function awaitsLastEntries({ cluster }: ShardingObservation, { facts }: PlannedShard): boolean {
  const [report, { archiver }] = [reportOf(facts), facts.observation];
  return isArchiving(cluster) && report !== null && (archiver?.ok !== true || archiver.value.directory !== report.directory);
}

function archiverGates(numbers: readonly number[]): readonly Gate[] {
  if (numbers.length === 0) return [];
  const unblock = 'Waiting for the archiver. See status.backup.';
  return [gate('SlotMove', null, `The archive does not cover ${shardsText(numbers)} yet.`, unblock)];
}

function runningMove(shard: PlannedShard): readonly MoveStatus[] {
  const outgoing = reportOf(shard.facts)?.outgoing ?? null;
  if (outgoing === null) return [];
  const { target, slots, phase, problem } = outgoing;
  const move = { source: numberOf(shard), target, slots: countSlots(slots), phase };
  return [problem === null ? move : { ...move, problem: problem.slice(0, 512) }];
}

function startedMove(step: ShardingStep): readonly MoveStatus[] {
  if (step.type !== 'move-slots') return [];
  return [{ source: step.shard, target: step.request.target, slots: countSlots(step.request.slots), phase: 'starting' }];
}

/** Shards that need a StorageShard. Those with volumes come first, even if the spec doesn't want them: they may own slots. */
function missingShards({ cluster, shards, removing, lost }: ShardingObservation, restored: number): readonly number[] {
  const existing = new Set([...shards.map(numberOf), ...removing]);
  const wanted = Array.from({ length: Math.max(cluster.spec.shards, restored) }, (_, number) => number);
  return [...new Set([...lost.keys(), ...wanted])].filter((number) => !existing.has(number));
}

/** All members of a new shard would get the template at once, without one to go back to. The gates of shard 0 say what it lacks. */
function isTemplateInDoubt({ cluster, shards: [first] }: ShardingObservation): boolean {
  const proven = first?.facts.shard.status.lastHealthyTemplate?.revision;
  if (first === undefined || proven === undefined) return false;
  const { statefulSet, observation } = first.facts;
  if (!statefulSet?.updateRevision || statefulSet.heldRevision !== undefined || first.plan.canary !== undefined) return true;
  // Autoscaling adds shards because the present nodes had no room for more memory.
  if (statefulSet.rolledBack !== null) return cluster.status?.autoscale?.shards !== cluster.spec.shards;
  const isTried = observation.members.some(({ pod }) => pod?.ready === true && pod.revision === statefulSet.updateRevision);
  return proven !== statefulSet.updateRevision && !isTried && (first.plan.activity !== null || first.plan.steps.length > 0);
}

function shardChanges(seen: ShardingObservation, missing: readonly number[], slots: ShardPlan): readonly ShardingStep[] {
  const { cluster, removing, lost, unowned, taken } = seen;
  const added = missing
    .filter((shard) => !taken.has(shard) && (lost.has(shard) || !isTemplateInDoubt(seen)))
    .map((shard): ShardingStep => {
      const clusterId = lost.get(shard) ?? null;
      const why = clusterId === null ? `spec.shards is ${cluster.spec.shards}` : 'its volumes exist';
      return { type: 'add-shard', shard, clusterId, because: `shard ${shard} is added, because ${why}` };
    });
  const each = (type: 'own-shard' | 'remove-shard' | 'delete-shard', numbers: readonly number[], why: string) =>
    numbers.slice(0, SHARD_CHANGES_MAX).map((shard): ShardingStep => ({ type, shard, because: `shard ${shard} ${why}` }));
  return [
    ...added.slice(0, SHARD_CHANGES_MAX),
    ...each('own-shard', unowned, 'must be deleted together with its cluster'),
    ...each('remove-shard', slots.removable, `owns no slots, and spec.shards is ${cluster.spec.shards}`),
    ...each('delete-shard', removing, 'was removed'),
  ];
}

/** Null if the shards are only waiting for a leader, which their own conditions report. */
function progressText(
  { cluster, shards, removing }: ShardingObservation,
  missing: readonly number[],
  { slotsLeft, calls }: ShardPlan,
  moves: readonly MoveStatus[],
): string | null {
  const unformed = shards.filter(({ facts }) => facts.shard.number > 0 && facts.configuration === null).map(numberOf);
  const leaving = [...shards.map(numberOf).filter((number) => number >= cluster.spec.shards), ...removing];
  const parts = [
    ...(missing.length + unformed.length > 0 ? [`adding ${shardsText([...unformed, ...missing])}`] : []),
    ...(leaving.length > 0 ? [`removing ${shardsText(leaving)}`] : []),
    ...moves
      .slice(0, NAMED_MAX)
      .map(({ slots, source, target }) => `moving ${slots} slots from shard ${source} to shard ${target}`),
    ...((slotsLeft ?? 0) > 0 ? [`about ${slotsLeft} slots still have to move`] : []),
  ];
  if (parts.length > 0) return parts.join('; ');
  return calls.length > 0 ? 'telling the shards where the others are' : null;
}

function shardsText(numbers: readonly number[]): string {
  const more = numbers.length > NAMED_MAX ? ` and ${numbers.length - NAMED_MAX} more` : '';
  return `${numbers.length === 1 ? 'shard' : 'shards'} ${numbers.slice(0, NAMED_MAX).join(', ')}${more}`;
}

function takenGates({ cluster, taken }: ShardingObservation, missing: readonly number[]): readonly Gate[] {
  const number = missing.find((shard) => taken.get(shard)?.isLeaving === false);
  if (number === undefined) return [];
  return [nameTaken('StorageShard', statefulSetName(shardNamed(cluster.metadata.name, number)), 'belongs to another cluster')];
}

function slotGates(
  seen: ShardingObservation,
  observations: readonly ShardObservation[],
  { unclaimed, withoutRoom, belowLevel, withObjects, slotsLeft }: ShardPlan,
  moves: readonly MoveStatus[],
  ownerless: OwnerlessPlan | null,
): readonly Gate[] {
  const outdated = seen.shards.filter(({ facts }) => facts.leader !== null && facts.leader.status.shard === undefined);
  if (outdated.length > 0) {
    const message = `The members of ${shardsText(outdated.map(numberOf))} run a version that does not support shards.`;
    return [gate('SlotMove', null, message, 'Update spec.version or spec.image.')];
  }
  const gates: Gate[] = [];
  const silent = observations.filter(({ report }) => report === null).map(({ number }) => number);
  const wasFormed = seen.cluster.status?.configuration !== undefined;
  if (ownerless !== null || (unclaimed.length > 0 && silent.length > 0 && wasFormed)) {
    const message = `No shard with a leader owns ${countSlots(unclaimed)} slots (${slotsText(unclaimed.slice(0, NAMED_MAX))}${unclaimed.length > NAMED_MAX ? ',…' : ''}), so their keys are unavailable, and no slots are moved.`;
    const unblock = ownerless?.unblock ?? `Waiting for a leader in ${shardsText(silent)}.`;
    gates.push(gate('SlotOwner', null, message, unblock));
  }
  if (withoutRoom.length > 0) {
    const message = `The keys of ${shardsText(withoutRoom)} do not fit into the ${seen.cluster.spec.shards} remaining shards.`;
    gates.push(
      gate(
        'ShardRoom',
        null,
        message,
        'Delete keys, raise their limit (usually with spec.storage.size), or raise spec.shards again.',
      ),
    );
  }
  if (withObjects.length > 0) gates.push(objectsGate(withObjects));
  const failing = moves.find(({ problem }) => problem !== undefined);
  if (failing !== undefined) {
    const message = `The move from shard ${failing.source} to shard ${failing.target} keeps failing: ${failing.problem ?? ''}`;
    gates.push(gate('SlotMove', null, message, 'The members retry. Check the members of both shards and their logs.'));
  } else if (moves.length === 0 && (slotsLeft ?? 0) > 0) gates.push(...idleGates(seen, observations, belowLevel));
  return gates;
}

function objectsGate(shards: ShardPlan['withObjects']): Gate {
  const gone = shards.filter(({ isGone }) => isGone).map(({ number }) => number);
  if (gone.length > 0) {
    const message = `Some objects cannot be read: their content was in ${shardsText(gone)}, which no longer exists.`;
    const unblock = `Set spec.shards to ${Math.max(...gone) + 1}. Listings then show these objects with the storage class LOST. Delete them, and lower spec.shards again.`;
    return gate('ShardObjects', null, message, unblock);
  }
  const blobs = shards.reduce((sum, shard) => sum + shard.blobs, 0);
  const message = `The content of objects must leave ${shardsText(shards.map(({ number }) => number))} first: ${blobs === 1 ? '1 blob is' : `${blobs} blobs are`} left (one for each upload or part).`;
  const unblock =
    'Waiting for the leader of shard 0 to move them. An interrupted upload counts until it expires, after 5 minutes. If the number does not fall by then, check its log and the free disk space of the remaining shards, delete objects with the storage class LOST, and abort old multipart uploads.';
  return gate('ShardObjects', null, message, unblock);
}

/** Why no move starts although slots have to move. */
function idleGates(
  { cluster }: ShardingObservation,
  observations: readonly ShardObservation[],
  belowLevel: readonly number[],
): readonly Gate[] {
  if (belowLevel.length > 0) {
    const message = `Slots have to move to ${shardsText(belowLevel)}, whose feature level is lower than that of their owner.`;
    const unblock = 'Waiting until its members are updated and its level is raised. Check spec.update.featureLevel.hold.';
    return [gate('SlotMove', null, message, unblock)];
  }
  if (cluster.status?.sharding?.disrupted !== undefined) {
    const unblock = 'Waiting for the shards in status.sharding.disrupted. To change more at once, raise spec.disruptionsMax.';
    return [gate('ShardTurn', null, 'Slots have to move, but members are being restarted or removed.', unblock)];
  }
  const unsettled = observations.filter((shard) => !shard.isSettled).map(({ number }) => number);
  if (unsettled.length === 0) return [];
  const unblock = `Waiting until all members of ${shardsText(unsettled)} are ready and no change is in progress there.`;
  return [gate('SlotMove', null, 'Slots have to move, but a shard is not ready for it.', unblock)];
}
