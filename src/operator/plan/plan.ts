/**
 * The planner turns the observation of a shard into an ordered list of steps, each with its reason, and at most one of them disruptive. It
 * has no side effects. It keeps no state: every reconcile plans from scratch. The concerns have a fixed order, so that no two of
 * them can wait for each other.
 */
import { planAwaited } from './members/awaited.ts';
import { planBrokenPods } from './rollout/broken-pods.ts';
import { planChildren } from './shared/children.ts';
import { mayHibernate, planClaimDeletion } from './volumes/claim-deletion.ts';
import { planClaims, planClaimsOfAnotherClass, planOlderClaims, planRetainedClaims } from './volumes/claims.ts';
import { planDeadMembers } from './members/dead-members.ts';
import { factsOf } from './facts.ts';
import type { Facts } from './facts.ts';
import { planDiscardedWrites } from './members/discarded-writes.ts';
import { planFeatureLevel } from './rollout/feature-level.ts';
import { fullStopGate, upgradeRoomGate } from './rollout/full-stop.ts';
import { planLateInitialMembers } from './members/initial-members.ts';
import { planBootstrap } from './members/bootstrap.ts';
import { planAnnouncement, planGeneration } from './members/generation.ts';
import { planClaimGrowth } from './volumes/growth.ts';
import { planHibernation } from './members/hibernation.ts';
import { planJoining } from './members/joining.ts';
import type { Observation } from './observation.ts';
import { planMaintenance } from './members/maintenance.ts';
import { planProtection, planUnprotection } from './volumes/protection.ts';
import { isSwitchedBeforeUpdates, planProtocol } from './members/protocol.ts';
import type { Activity, Gate, PlannedEvent, Proposal } from './proposal.ts';
import { distinctGates, gate, proposal } from './proposal.ts';
import { planReplacements, planRequests, planReleases } from './members/replacing.ts';
import { planRoles } from './members/roles.ts';
import { planRestoring } from './volumes/restoring.ts';
import { planFreeze } from './backups/restore-in-place.ts';
import { planRollout } from './rollout/rollout.ts';
import { planScaleIn } from './members/scaling.ts';
import { isExclusive, writesStatefulSet } from './step.ts';
import type { Step } from './step.ts';
import { inTurn, unlessFailedElsewhere } from './shards/turns.ts';
import { planVolumeChange } from './volumes/volume-change.ts';
import { withTemplateOfNewPods } from './rollout/new-pods.ts';
import { planVolumeAttributes } from './volumes/volume-attributes.ts';
import { planVotersWait } from './backups/voters-wait.ts';
import { planDiskDamage } from './members/disk-damage.ts';
import { planZones } from './members/zones.ts';

export interface Plan extends Pick<Proposal, 'canary' | 'wantsTurn'> {
  readonly steps: readonly Step[];
  readonly blockedBy: readonly Gate[];
  /** The activity of the first concern that has one; null if nothing is in progress. */
  readonly activity: Activity | null;
  readonly events: readonly PlannedEvent[];
}

/** @param nowMs wall time, used only for durations */
export function plan(observation: Observation, nowMs: number): Plan {
  const { cluster } = observation.shard;
  const facts = factsOf(observation);
  const concerns = concernsOf(facts, nowMs);
  const isRunning = cluster.metadata.deletionTimestamp === undefined && !cluster.spec.paused && !mayHibernate(facts);
  const named = concerns.flatMap(({ blockedBy }) => blockedBy);
  return combine(isRunning ? [...concerns, planAwaited(facts, named, nowMs)] : concerns);
}

/** In order of precedence. */
function concernsOf(facts: Facts, nowMs: number): readonly Proposal[] {
  const { cluster } = facts;
  // Nothing to do: Kubernetes deletes the children by their owner references, which claims got while the resource existed (S4).
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return [proposal({ activity: { reason: 'Deleting', message: 'Kubernetes deletes the child objects' } })];
  }
  // The user manages the cluster; only the role labels, which a Service selects by, are still updated (S21), and volumes stay safe.
  if (cluster.spec.paused)
    return [
      planPause(),
      planClaimDeletion(facts),
      planRoles(facts),
      planVotersWait(facts),
      planZones(facts.observation),
      planRetainedClaims(facts),
    ];
  const restoring = planRestoring(facts, nowMs);
  const fullStop = fullStopGate(facts.observation);
  const growth = [
    planClaimDeletion(facts),
    planAnnouncement(facts),
    // Before a new member joins, so that its first clients get its zone.
    planZones(facts.observation),
    planClaimGrowth(facts),
    planVolumeAttributes(facts, nowMs),
    ...(restoring === null
      ? [planChildren(facts), ...(fullStop === null ? [planVolumeChange(facts, nowMs)] : [])]
      : [restoring, withoutStatefulSet(planChildren(facts))]),
  ];
  if (mayHibernate(facts)) return [...growth, planHibernation(facts), planClaims(facts), planUnprotection(facts)];
  if (fullStop !== null) {
    const waiting = proposal({ blockedBy: [upgradeRoomGate(facts.observation) ?? [], fullStop].flat() });
    return [
      ...growth,
      waiting,
      planGeneration(facts),
      planFreeze(facts),
      planRoles(facts),
      planClaims(facts),
      planProtection(facts),
    ];
  }
  const isFormed = facts.leader !== null || (facts.identity !== null && facts.configuration !== null);
  if (!isFormed)
    return [
      ...growth,
      planGeneration(facts),
      planClaimsOfAnotherClass(facts),
      planOlderClaims(facts),
      ...withTemplateOfNewPods(facts, [planBrokenPods(facts, nowMs)], nowMs),
      planBootstrap(facts, nowMs),
      planClaims(facts),
    ];
  const members = [
    planBrokenPods(facts, nowMs),
    planRequests(facts),
    planDeadMembers(facts, nowMs),
    planReplacements(facts),
    planReleases(facts),
    planUnprotection(facts),
    planMaintenance(facts),
    planLateInitialMembers(facts),
    planJoining(facts, nowMs),
    inTurn(facts, planScaleIn(facts)),
    ...(isSwitchedBeforeUpdates(facts) ? [] : [inTurn(facts, unlessFailedElsewhere(facts, planRollout(facts, nowMs)))]),
  ];
  return [
    ...growth,
    planGeneration(facts),
    planFreeze(facts),
    planVotersWait(facts),
    ...withTemplateOfNewPods(facts, members, nowMs),
    inTurn(facts, planProtocol(facts)),
    planDiscardedWrites(facts),
    planDiskDamage(facts),
    planFeatureLevel(facts, nowMs),
    planRoles(facts),
    planClaims(facts),
    planProtection(facts),
  ];
}

function withoutStatefulSet(children: Proposal): Proposal {
  return { ...children, steps: children.steps.filter((step) => !writesStatefulSet(step)) };
}

function planPause(): Proposal {
  const message = 'spec.paused is set: the operator only reports what it sees.';
  return proposal({ blockedBy: [gate('Paused', null, message, 'Set spec.paused to false.')] });
}

/** Keeps only the first exclusive step; the others are planned again in the next reconcile. */
function combine(concerns: readonly Proposal[]): Plan {
  const steps: Step[] = [];
  const events: PlannedEvent[] = [];
  let hasExclusiveStep = false;
  let isStatefulSetWritten = false;
  for (const concern of concerns) {
    let isComplete = true;
    for (const step of concern.steps) {
      const isPostponed = (hasExclusiveStep && isExclusive(step)) || (isStatefulSetWritten && writesStatefulSet(step));
      if (isPostponed) {
        isComplete = false;
        continue;
      }
      steps.push(step);
      hasExclusiveStep ||= isExclusive(step);
      isStatefulSetWritten ||= writesStatefulSet(step);
    }
    if (isComplete) events.push(...concern.events);
  }
  return {
    steps,
    blockedBy: distinctGates(concerns.flatMap((concern) => concern.blockedBy)),
    activity: concerns.find((concern) => concern.activity !== null)?.activity ?? null,
    events,
    canary: concerns.find(({ canary }) => canary !== undefined)?.canary,
    wantsTurn: concerns.find(({ wantsTurn }) => wantsTurn)?.wantsTurn,
  };
}
