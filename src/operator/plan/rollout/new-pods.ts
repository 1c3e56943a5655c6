/**
 * Decides which template a new pod gets, whether an update, a volume change, scaling, a repair or Kubernetes itself creates it (S8). An
 * untested template goes to one pod. The StatefulSet holds the previous one while that pod is on trial, while the rollout is paused or
 * waits, and while several pods start together.
 */
import { isRejected } from '../members/awaited.ts';
import { staysBroken } from './broken-pods.ts';
import { isUntested, judgeTrial, mostCommonRevision } from './canary.ts';
import { ROOM_SECONDS_MAX } from '../volumes/extra-member.ts';
import type { Facts } from '../facts.ts';
import { isSteady, outdatedMembers } from './outdated.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';
import { windowGate } from './windows.ts';

/** Puts the right template into the StatefulSet first, and postpones the concerns whose pods would get the wrong one. */
export function withTemplateOfNewPods(facts: Facts, concerns: readonly Proposal[], nowMs: number): readonly Proposal[] {
  const template = planTemplate(facts, concerns, nowMs);
  let allowed = newPodsMax(facts, template, nowMs);
  const admitted = concerns.map((concern) => {
    if (!concern.steps.some(createsPod)) return concern;
    allowed -= 1;
    return allowed >= 0 ? concern : { ...concern, steps: concern.steps.filter(isJoining), events: [] };
  });
  return [template, ...admitted];
}

/** After a hibernation, all pods start at once. Returns the steps that replace `scaleUp`, so that they get the last healthy template. */
export function stepsToWake(facts: Facts, scaleUp: Extract<Step, { type: 'apply-stateful-set' }>): readonly Step[] {
  const { statefulSet, shard } = facts.observation;
  const revision = shard.status.lastHealthyTemplate?.revision;
  if (statefulSet?.replicas !== 0 || revision === undefined || !startsWithPrevious(facts)) return [scaleUp];
  const { state, updateRevision: withheld, heldRevision, rolledBack, resourceVersion } = statefulSet;
  // Only its revision shows whether the template has changed.
  if (state !== 'current') return [{ ...scaleUp, replicas: 0, because: 'the StatefulSet is updated before its pods start' }];
  if (withheld === null) return [];
  if (withheld === revision || heldRevision !== undefined || rolledBack !== null) return [scaleUp];
  const because = `${scaleUp.because}; they start with the previous template, because the new one is untested`;
  return [{ type: 'hold-template', revision, withheld, replicas: scaleUp.replicas, resourceVersion, isWaking: true, because }];
}

/** With `OnDelete`, or with a single member, no canary would follow. */
function startsWithPrevious({ cluster, target }: Facts): boolean {
  const { strategy } = cluster.spec.update;
  return strategy === 'Paused' || (strategy === 'Rolling' && target > 1);
}

function createsPod(step: Step): boolean {
  if (step.type === 'apply-stateful-set') return step.replicas > (step.replicasBefore ?? 0);
  return step.type === 'evict-pod' || step.type === 'delete-broken-pod';
}

function isJoining({ type }: Step): boolean {
  return type === 'join-node' || type === 'add-learner' || type === 'promote';
}

/** Without a leader, no canary can pass, and the new template may be the fix. */
function newPodsMax(facts: Facts, template: Proposal, nowMs: number): number {
  const { leader, statefulSet } = facts;
  if (leader === null || statefulSet === null) return Infinity;
  if (template.steps.length > 0 || statefulSet.updateRevision === null) return 0;
  if (statefulSet.heldRevision !== undefined || !isUntested(facts, nowMs)) return Infinity;
  return isPodComing(facts, nowMs) ? 0 : 1;
}

/** A pod that outlasts its grace period may be on a lost machine, and never come back. */
function isPodComing({ observation, statefulSet }: Facts, nowMs: number): boolean {
  return observation.members.some(
    ({ ordinal, pod }) =>
      ordinal < (statefulSet?.replicas ?? 0) && (pod === null || (pod.terminating && nowMs <= (pod.deletionMs ?? nowMs))),
  );
}

function planTemplate(facts: Facts, concerns: readonly Proposal[], nowMs: number): Proposal {
  const { statefulSet, cluster } = facts;
  if (!statefulSet?.updateRevision || statefulSet.rolledBack !== null) return NOTHING;
  const trial = judgeTrial(facts, nowMs);
  if (trial.kind === 'failed') return NOTHING;
  const { replicas, resourceVersion, heldRevision, updateRevision: withheld } = statefulSet;
  const reason =
    holdWhileStarting(facts, nowMs) ??
    holdWhileMoving(facts, nowMs) ??
    (cluster.spec.update.strategy === 'Paused'
      ? holdWhilePaused(facts, nowMs)
      : (holdForCanary(facts, trial.kind === 'under-way' ? trial.canary : null, nowMs) ??
        holdWhileWaiting(facts, concerns, nowMs)));
  if (reason === null) {
    const because = 'new pods may get the new template';
    return proposal({
      steps: heldRevision === undefined ? [] : [{ type: 'release-template', replicas, resourceVersion, because }],
    });
  }
  const revision = heldRevision === undefined ? workingRevision(facts) : null;
  if (revision === null) return NOTHING;
  const because = `${reason}, so new pods get the previous template`;
  return proposal({ steps: [{ type: 'hold-template', revision, withheld, replicas, resourceVersion, because }] });
}

/** Pods that wait for a node get time for it. Once the template is released, they count as broken, and are restarted with the new one. */
function holdWhileStarting(facts: Facts, nowMs: number): string | null {
  const { statefulSet, observation, leader } = facts;
  if (statefulSet?.heldRevision === undefined || !startsWithPrevious(facts) || !isUntested(facts, nowMs)) return null;
  const starting = observation.members.filter((member) => {
    const { ordinal, pod } = member;
    if (pod === null) return ordinal < statefulSet.replicas && !isRejected(facts, member);
    const isYoung = nowMs - (pod.createdAtMs ?? nowMs) < ROOM_SECONDS_MAX * 1000;
    return pod.revision === statefulSet.heldRevision && pod.problem?.kind === 'pending' && isYoung;
  });
  return starting.length > (leader === null ? 0 : 1) ? 'pods are starting' : null;
}

/** With `OnDelete`, the user decides when a member is updated, but a volume change recreates all pods. */
function holdWhileMoving(facts: Facts, nowMs: number): string | null {
  if (facts.cluster.spec.update.strategy !== 'OnDelete' || facts.volumeChange?.isComplete !== false) return null;
  return outdatedMembers(facts)?.length === 0 || needsFix(facts, nowMs) ? null : 'the members are moving to new volumes';
}

function holdForCanary(facts: Facts, canary: string | null, nowMs: number): string | null {
  const hasPod = facts.observation.members.some(({ name, pod }) => name === canary && pod !== null);
  return hasPod && (facts.leader !== null || !needsFix(facts, nowMs)) ? `${canary ?? ''} is on trial` : null;
}

/** This may last for days, in which several pods could be lost at once. A resize needs no window, so the rollout has to say that it waits. */
function holdWhileWaiting(facts: Facts, concerns: readonly Proposal[], nowMs: number): string | null {
  if (!isUntested(facts, nowMs) || needsFix(facts, nowMs)) return null;
  const awaitsTurn =
    facts.statefulSet?.heldRevision === undefined
      ? concerns.some(({ wantsTurn }) => wantsTurn)
      : facts.observation.otherShards?.hasTurn === false;
  if (awaitsTurn && facts.cluster.spec.update.strategy === 'Rolling') return 'the shard waits for its turn';
  const isWaiting =
    facts.statefulSet?.heldRevision === undefined
      ? concerns.some(({ blockedBy }) => blockedBy.some(({ gate }) => gate === 'MaintenanceWindow'))
      : facts.cluster.spec.update.strategy === 'Rolling' && windowGate(facts.cluster.spec, '', nowMs) !== null;
  return isWaiting ? 'no maintenance window is open' : null;
}

function holdWhilePaused(facts: Facts, nowMs: number): string | null {
  const { statefulSet, observation, leader } = facts;
  const updated = observation.members.filter(({ pod }) => pod?.revision === statefulSet?.updateRevision);
  if (needsFix(facts, nowMs) && (leader === null || updated.every((member) => isSteady(facts, member)))) return null;
  // A broken pod that was deleted for the new template must get it.
  const holds = isPodComing(facts, nowMs) ? statefulSet?.heldRevision !== undefined : outdatedMembers(facts)?.length !== 0;
  return holds ? 'the rollout is paused' : null;
}

/** A member doesn't start with a previous template either. */
function needsFix(facts: Facts, nowMs: number): boolean {
  const isBroken = outdatedMembers(facts)?.some((member) => staysBroken(member, nowMs)) === true;
  return isBroken || facts.observation.members.some((member) => member.ordinal < facts.target && isRejected(facts, member));
}

/** A template with which a member runs, so it can read the data (S16), and Kubernetes still has its revision. */
function workingRevision(facts: Facts): string | null {
  const proven = facts.shard.status.lastHealthyTemplate?.revision;
  if (proven === undefined || proven === facts.statefulSet?.updateRevision) return null;
  const ready = (outdatedMembers(facts) ?? []).filter(({ pod }) => pod?.ready === true);
  return ready.some(({ pod }) => pod?.revision === proven) ? proven : mostCommonRevision(ready);
}
