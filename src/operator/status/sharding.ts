/** The status of a cluster with several shards (S20): each condition is that of the shard for which it is worst. */
import { CONFIRMATIONS_MAX } from '../../api/confirmation-fields.ts';
import type { ShardingStatus } from '../../api/sharding-fields.ts';
import type { ConfirmationStatus } from '../../api/confirmation-fields.ts';
import { ANNOTATIONS, BLOCKED_BY_MAX, CONDITION_TYPES, conditionOf, phaseOf } from '../../api/storage-cluster.ts';
import type { BlockedBy, ConditionType, StorageCluster, StorageClusterStatus } from '../../api/storage-cluster.ts';
import { inState, recordedConfirmations } from '../plan/confirmations.ts';
import { quorumOf, reportOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import type { ShardingPlan } from '../plan/shards/sharding.ts';
import { stateOf } from './archive.ts';
import { condition, wasTrue } from './conditions.ts';
import type { Finding } from './conditions.ts';
import { PROGRESS_DEADLINE_MS, stallingGates } from './convergence.ts';
import { blockedByOf, withObservedAt } from './derive.ts';
import { truncate } from './text.ts';
import { sharesNode } from './warnings.ts';
import { localReadsOf } from '../../api/local-reads.ts';
import { storageUsageOf } from '../../api/storage-usage.ts';
import { answerOf } from '../plan/observation.ts';
import { interfacesStatusOf } from './interfaces.ts';
import { firstShard } from '../shard.ts';

export interface ShardStatus {
  readonly number: number;
  readonly facts: Facts;
  readonly status: StorageClusterStatus;
}

export interface ShardingSnapshot {
  readonly cluster: StorageCluster;
  /** In order, starting with shard 0, and without those that are being deleted. */
  readonly shards: readonly ShardStatus[];
  /** How many shards are being deleted. */
  readonly removing: number;
  readonly plan: ShardingPlan;
  /** The failed steps of the plan, unless the next reconcile will resolve them. */
  readonly failure: string | null;
}

type AnyFinding = Finding<ConditionType>;

/** `shard` null: it concerns the whole cluster. */
type Candidate = AnyFinding & { readonly shard: number | null };

const HEALTHY = 9;

/** A minor problem of one shard must not hide lost data in another. */
const DEGRADED_RANKS: Partial<Record<AnyFinding['reason'], number>> = {
  NoQuorum: 0,
  StateDiverged: 1,
  VolumesTerminating: 1,
  MembersHalted: 1,
  SlotsUnclaimed: 1,
  ChunksLost: 1,
  DiskDamaged: 1,
  WritesStopped: 1,
  Full: 2,
  ChunksLackCopies: 2,
};

/** The lowest rank is reported. */
const RANKS: Readonly<Record<ConditionType, (finding: AnyFinding) => number>> = {
  Ready: ({ status, reason }) => (status === 'True' ? HEALTHY : reason === 'Updating' ? 2 : Number(status === 'Unknown')),
  QuorumAvailable: ({ status, reason }) =>
    status === 'True' ? HEALTHY : reason === 'QuorumLost' ? 0 : status === 'Unknown' ? 1 : 2,
  Progressing: ({ status, reason }) => (reason === 'Stable' ? HEALTHY : Number(status !== 'True')),
  Degraded: ({ status, reason }) => (status === 'False' ? HEALTHY : status === 'True' ? (DEGRADED_RANKS[reason] ?? 3) : 4),
  Updated: ({ status, reason }) => (status === 'True' ? HEALTHY : reason === 'RolledBack' ? 0 : status === 'False' ? 1 : 2),
  Reconciling: ({ status, reason }) => (reason === 'Stalled' ? 0 : status === 'True' ? 1 : HEALTHY),
  Stalled: ({ status }) => (status === 'True' ? 0 : HEALTHY),
};

/** A hibernated shard has no condition Ready. */
const HIBERNATED: Finding<'Ready'> = { status: 'False', reason: 'Hibernated', message: 'spec.hibernate is set.' };

export function shardedStatus(snapshot: ShardingSnapshot, nowMs: number): StorageClusterStatus {
  const { cluster, shards, plan } = snapshot;
  const previous = cluster.status ?? {};
  const ownGates = plan.blockedBy.map((gate) => blockedByOf(gate, previous, nowMs));
  const own = ownFindings(snapshot, ownGates, nowMs);
  const ready = readyOf(snapshot);
  const omitsReady = shards.every(({ status }) => conditionOf(status.conditions ?? [], 'Ready') === null);
  const conditions = CONDITION_TYPES.filter((type) => type !== 'Ready' || !omitsReady).map((type) =>
    condition(type, worstOf(type, snapshot, own[type]), previous.conditions ?? [], cluster.metadata.generation, nowMs),
  );
  const versions = shards.flatMap(({ status }) => status.version ?? []);
  const sharding = shardingOf(snapshot);
  const confirmations = [
    ...shards.flatMap(({ status }) => status.confirmations ?? []),
    ...armedAssignment(snapshot, nowMs),
  ].slice(-CONFIRMATIONS_MAX);
  const answers = shards.flatMap(({ facts }) => facts.observation.members.flatMap((member) => answerOf(member) ?? []));
  const next = {
    ...shards[0]?.status,
    ready,
    interfaces: shardedInterfaces(shards.map(({ facts }) => facts)),
    storage: storageUsageOf(answers),
    localReads: localReadsOf(answers),
    quorum: weakestQuorum(shards.filter(hasDataIn(snapshot))),
    version: versions.sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))[0],
    sharding,
    ...(confirmations.length === 0 ? {} : { confirmations }),
    restore: restoreOf(snapshot, nowMs),
    ...(sharding === undefined && { slots: undefined }),
    placementWarning: firstPlacementWarning(shards),
    leaderZoneWarning: firstLeaderZoneWarning(shards),
    blockedBy: gatesOf(shards, ownGates),
    conditions,
    phase: phaseOf(conditions),
  };
  return withObservedAt(previous, next, nowMs);
}

function firstPlacementWarning(shards: readonly ShardStatus[]): string | undefined {
  const warned = shards.filter(({ status }) => status.placementWarning !== undefined);
  const crowded = warned.find(({ status }) => sharesNode(status)) ?? warned[0];
  const warning = crowded?.status.placementWarning;
  return crowded === undefined || crowded.number === 0 ? warning : `Shard ${crowded.number}: ${warning}`;
}

/** A shard that is blocked may be the one that the others wait for. */
function firstLeaderZoneWarning(shards: readonly ShardStatus[]): string | undefined {
  const warned = shards.filter(({ status }) => status.leaderZoneWarning !== undefined);
  const first = warned.find(({ status }) => status.leaderZone?.state === 'Blocked') ?? warned[0];
  return first && `Shard ${first.number}: ${first.status.leaderZoneWarning}`;
}

/** Its value names the epoch of the slots, so it can't apply to a later incident, and needs no record once it is used. */
function armedAssignment({ cluster, plan }: ShardingSnapshot, nowMs: number): readonly ConfirmationStatus[] {
  const [annotation, value] = [ANNOTATIONS.assignSlots, cluster.metadata.annotations?.[ANNOTATIONS.assignSlots]];
  if (!plan.isAssignmentArmed || value === undefined) return [];
  return [inState({ annotation, value, shard: 0 }, 'Armed', recordedConfirmations(firstShard(cluster), annotation)[0], nowMs)];
}

/** A restore is only completed once all shards have their data. Without a report, shard 0 can't tell. */
function restoreOf({ cluster, shards: [first], plan }: ShardingSnapshot, nowMs: number): StorageClusterStatus['restore'] {
  const [before, own] = [cluster.status?.restore, first?.status.restore];
  if (plan.restorePoint !== null) {
    const state = stateOf(
      before,
      plan.restoreProblem === null ? 'Restoring' : 'Failing',
      plan.restoreProblem ?? 'restoring the further shards',
      nowMs,
    );
    return { ...state, time: new Date(plan.restorePoint.timeMs).toISOString(), origin: before?.origin };
  }
  if (before === undefined || before.state === 'Completed' || !first?.facts.identity) return own;
  if (own === undefined && before.memberId !== undefined) return undefined;
  const time = own?.time ?? before.time;
  return reportOf(first.facts) === null
    ? { ...before, memberId: undefined, time }
    : { ...stateOf(before, 'Completed', null, nowMs), time, origin: before.origin };
}

/** A shard that is being added or removed doesn't make the cluster unavailable, unless it may have keys or content. */
function hasDataIn({ shards, plan }: ShardingSnapshot): (shard: ShardStatus) => boolean {
  const withContent = shardsWithContent(shards[0]?.facts);
  return ({ number, status }) => number === 0 || !plan.isCovered || (status.slots ?? 0) > 0 || withContent.has(number);
}

function worstOf(type: ConditionType, snapshot: ShardingSnapshot, own: AnyFinding | undefined): AnyFinding {
  const { shards, plan } = snapshot;
  const hasData = hasDataIn(snapshot);
  const ofShards = shards.flatMap((shard): readonly Candidate[] => {
    const found = findingOf(type, shard, hasData(shard));
    return found === null ? [] : [{ ...found, shard: shard.number }];
  });
  // Among equals, a shard that is being disrupted says more than those that wait for it.
  const isFirst = ({ shard, reason }: Candidate): boolean =>
    plan.disrupted.includes(shard ?? -1) || (shard === 0 && reason === 'Bootstrapping');
  const candidates = [...ofShards.filter(isFirst), ...(own ? [{ ...own, shard: null }] : []), ...ofShards];
  const rank = RANKS[type];
  const worst = candidates.reduce((left, right) => (rank(right) < rank(left) ? right : left));
  if (rank(worst) === HEALTHY) return { ...worst, message: healthyText(type, shards.length) ?? worst.message };
  const isShared = worst.reason === 'Stalled' || ofShards.every(({ message }) => message === worst.message);
  if (worst.shard === null || isShared) return worst;
  const others = ofShards.filter(({ reason }) => reason === worst.reason).length - 1;
  return { ...worst, message: `Shard ${worst.shard}${others > 0 ? ` (and ${others} more)` : ''}: ${worst.message}` };
}

function healthyText(type: ConditionType, shards: number): string | null {
  if (shards === 1) return null;
  if (type === 'Ready') return `All members of all ${shards} shards are ready.`;
  return type === 'QuorumAvailable' ? 'Every slot belongs to a shard whose leader has a quorum.' : null;
}

/** Null if this shard's condition says nothing about the cluster. */
function findingOf(type: ConditionType, { number, status }: ShardStatus, hasData: boolean): AnyFinding | null {
  const found = conditionOf(status.conditions ?? [], type) ?? HIBERNATED;
  if (number === 0) return found;
  if (found.reason === 'Bootstrapping') return { ...found, reason: type === 'Ready' ? 'Updating' : 'Resharding' };
  if (hasData) return found;
  const isStarting = conditionOf(status.conditions ?? [], 'Progressing')?.status === 'True';
  const isExpected = isStarting && ['NotObserved', 'MembersNotReady'].includes(found.reason);
  return type === 'QuorumAvailable' || (type === 'Degraded' && isExpected) ? null : found;
}

function ownFindings(
  { cluster, shards, removing, plan, failure }: ShardingSnapshot,
  gates: readonly BlockedBy[],
  nowMs: number,
): Partial<Record<ConditionType, AnyFinding>> {
  const { activity, lacksOwner, isDone } = plan;
  const findings: Partial<Record<ConditionType, AnyFinding>> = {};
  const [closed] = gates;
  if (closed) findings.Progressing = { status: 'False', reason: 'Blocked', message: closed.message };
  if (activity) findings.Progressing = { status: 'True', reason: activity.reason, message: activity.message };
  // Slots also move when the load changes. That doesn't make a cluster unready that has reached its spec.
  const hasOtherShards = shards.length !== cluster.spec.shards || removing > 0;
  const isPending = !isDone && (hasOtherShards || !wasTrue({ shard: firstShard(cluster) }, 'Ready'));
  if (isPending && !cluster.spec.paused && !cluster.spec.hibernate) {
    const message = activity?.message ?? closed?.message ?? 'waiting for a leader in every shard';
    findings.Ready = { status: 'False', reason: 'Updating', message: `The shards do not match the spec yet: ${message}` };
    findings.Reconciling = { status: 'True', reason: 'InProgress', message };
  }
  const stalling = gates.find(({ gate, since }) => {
    const isOverdue = nowMs - Date.parse(since) >= PROGRESS_DEADLINE_MS;
    return stallingGates[gate] === 'Blocked' || (stallingGates[gate] !== undefined && isOverdue);
  });
  if (stalling) {
    const reason = stallingGates[stalling.gate] ?? 'Blocked';
    findings.Stalled = { status: 'True', reason, message: `${stalling.message} ${stalling.unblock}` };
  }
  if (failure !== null) {
    findings.Degraded = { status: 'True', reason: 'ReconcileFailed', message: failure };
    findings.Stalled = findings.Degraded;
  }
  if (plan.restoreProblem !== null) {
    const message = `The restore is failing: ${plan.restoreProblem}`;
    findings.Ready = { status: 'False', reason: 'RestoreFailed', message };
    findings.Degraded = { status: 'True', reason: 'RestoreFailed', message };
    findings.Stalled = { status: 'True', reason: 'Degraded', message };
  }
  if (lacksOwner) {
    const message = gates.find(({ gate }) => gate === 'SlotOwner')?.message ?? 'No shard owns some of the slots.';
    findings.Ready = { status: 'False', reason: 'SlotsUnclaimed', message };
    findings.QuorumAvailable = { status: 'False', reason: 'QuorumLost', message };
    findings.Degraded = { status: 'True', reason: 'SlotsUnclaimed', message };
    findings.Stalled = { status: 'True', reason: 'Degraded', message };
  }
  if (findings.Stalled) findings.Reconciling = { status: 'False', reason: 'Stalled', message: 'See the condition Stalled.' };
  return findings;
}

/** Those of shard 0 come first and unchanged, because this list is also its own. */
function gatesOf(shards: readonly ShardStatus[], own: readonly BlockedBy[]): readonly BlockedBy[] {
  const others = shards
    .slice(1)
    .flatMap(({ number, status }) =>
      (status.blockedBy ?? [])
        .filter(({ gate }) => gate !== 'Paused')
        .map((closed) => ({ ...closed, message: truncate(`Shard ${number}: ${closed.message}`, 1024) })),
    );
  const waiting = others.filter(({ gate }) => gate === 'ShardTurn');
  const rest = others.filter(({ gate }) => gate !== 'ShardTurn');
  return [...(shards[0]?.status.blockedBy ?? []), ...own, ...rest, ...waiting.slice(0, 1)].slice(0, BLOCKED_BY_MAX);
}

/** `3/5` is [3, 5]. */
function fractionOf(text = '0/0'): readonly [number, number] {
  const [part = 0, whole = 0] = text.split('/').map(Number);
  return [part, whole];
}

function readyOf({ cluster: { spec }, shards }: ShardingSnapshot): string {
  const missing = spec.shards - shards.filter(({ number }) => number < spec.shards).length;
  let [ready, wanted] = [0, missing * spec.replicas];
  for (const { status } of shards) {
    const [part, whole] = fractionOf(status.ready);
    ready += part;
    wanted += whole;
  }
  return `${ready}/${wanted}`;
}

/** Undefined if a shard has no leader. */
function weakestQuorum(shards: readonly ShardStatus[]): string | undefined {
  const marginOf = (quorum: string | undefined): number => {
    const [caughtUp, voters] = fractionOf(quorum);
    return caughtUp - quorumOf(voters);
  };
  return shards.map(({ status }) => status.quorum).reduce((left, right) => (marginOf(right) < marginOf(left) ? right : left));
}

/** Undefined once shard 0 is alone again and owns all slots. */
function shardingOf({ cluster, shards, removing, plan }: ShardingSnapshot): ShardingStatus | undefined {
  const { slotsLeft, moves, restores, lost, disrupted, isDone } = plan;
  if (cluster.spec.shards === 1 && isDone) return undefined;
  const slots = shards.flatMap(({ status }) => status.slots ?? []);
  return {
    shards: shards.length + removing,
    ...(slots.length === shards.length && { slotsMin: Math.min(...slots), slotsMax: Math.max(...slots) }),
    ...(slotsLeft !== null && { slotsLeft }),
    ...(moves.length > 0 && { moves }),
    ...(restores.length > 0 && { restores }),
    ...(lost.length > 0 && { lost }),
    ...(disrupted.length > 0 && { disrupted }),
  };
}

/**
 * `status.interfaces` of a cluster with several shards. Shard 0 has the names of objects, and all shards have their content (S26).
 * @param shards starting with shard 0
 */
function shardedInterfaces(shards: readonly Facts[]): StorageClusterStatus['interfaces'] {
  const [first, ...others] = shards.map((facts) => ({
    number: facts.shard.number,
    interfaces: interfacesStatusOf(facts.observation).interfaces,
  }));
  const { s3, ...rest } = first?.interfaces ?? {};
  if (s3 === undefined) return first?.interfaces;
  // Sums without a shard that has content would claim that none of its chunks is lost.
  const used = shardsWithContent(shards[0]);
  if (others.some(({ number, interfaces }) => used.has(number) && interfaces?.s3 === undefined))
    return Object.keys(rest).length === 0 ? undefined : rest;
  const all = [s3, ...others.flatMap(({ interfaces }) => interfaces?.s3 ?? [])];
  const sumOf = (name: 'contentBytes' | 'chunksLackingCopies' | 'chunksLost'): number =>
    Math.min(
      Number.MAX_SAFE_INTEGER,
      all.reduce((sum, each) => sum + each[name], 0),
    );
  // The volume is the fullest one of all shards.
  const fullest = all.reduce((left, right) => ((right.freeBytes ?? Infinity) < (left.freeBytes ?? Infinity) ? right : left));
  const { freeBytes, volumeUsedBytes, volumeBytes } = fullest;
  return {
    ...rest,
    s3: {
      ...s3,
      ...(freeBytes !== undefined && { freeBytes, volumeUsedBytes, volumeBytes }),
      contentBytes: sumOf('contentBytes'),
      chunksLackingCopies: sumOf('chunksLackingCopies'),
      chunksLost: sumOf('chunksLost'),
    },
  };
}

/** The other shards in which shard 0 keeps content. Empty if it has no leader. */
function shardsWithContent(first: Facts | undefined): ReadonlySet<number> {
  const listed = (first && reportOf(first)?.objectShards) ?? [];
  return new Set(listed.filter(({ blobs }) => blobs > 0).map(({ number }) => number));
}
