/**
 * The rollout brings one member at a time to the template and the volume of the spec (S8): it resizes its pod (resizing.ts), restarts it
 * (rolling.ts), or replaces it on a new volume (moving.ts). The first pod with a new template is a canary (canary.ts), whatever created it.
 */
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { statefulSetName } from '../../render/names.ts';
import { isUntested, judgeTrial } from './canary.ts';
import { membersLosingVolumes } from '../volumes/claim-deletion.ts';
import type { Facts } from '../facts.ts';
import { isHandsOff, maintenanceGate } from '../members/maintenance.ts';
import { planLeaveForRestart, planMove, planUnfitLearner } from '../volumes/moving.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation, RolledBack } from '../observation.ts';
import { hasFailedTemplate, isVoter, outdatedMembers } from './outdated.ts';
import { gate, joined, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { planResize } from './resizing.ts';
import { planRestart } from './rolling.ts';
import { askForTurn } from '../shards/turns.ts';
import { isVolumeChangeBeginning } from '../volumes/volume-change.ts';
import { windowGate } from './windows.ts';

export function planRollout(facts: Facts, nowMs: number): Proposal {
  const rolledBack = facts.statefulSet?.rolledBack ?? null;
  const outdated = outdatedMembers(facts);
  const leftAlone = outdated?.filter(({ name }) => isHandsOff(facts, name)) ?? [];
  const free = outdated?.filter((member) => !leftAlone.includes(member));
  const next = free === undefined ? NOTHING : planNextMember(facts, free, nowMs);
  const blockedBy = [
    ...next.blockedBy,
    ...leftAlone.map(({ name }) => maintenanceGate(name, 'it would be updated')),
    ...(rolledBack === null ? [] : [rolledBackGate(facts, rolledBack)]),
  ];
  return { ...next, blockedBy };
}

function planNextMember(facts: Facts, outdated: readonly MemberObservation[], nowMs: number): Proposal {
  const trial = judgeTrial(facts, nowMs);
  if (trial.kind === 'failed') return { ...trial.rollback, activity: updating(outdated) };
  const repair = planRepair(facts, outdated, nowMs) ?? planUnfitLearner(facts);
  if (trial.kind === 'under-way') {
    // The other gates say what the canary lacks.
    const next = repair ?? { ...planRestartOf(facts, outdated, outdated), steps: [], events: [] };
    return { ...next, blockedBy: [...next.blockedBy, trial.gate], canary: trial.canary };
  }
  if (repair !== null) return repair;
  if (isVolumeChangeBeginning(facts)) return NOTHING;
  const update = planUpdate(facts, outdated, nowMs);
  const move = planMove(facts);
  if (move === null) return update;
  const diverged = divergenceGate(facts);
  if (diverged !== null) return proposal({ blockedBy: [diverged] });
  // A member that moves gets the template anyway. But a restart is the cheaper trial.
  if (update.steps.length > 0 && (isUntested(facts, nowMs) || move.steps.length === 0)) return update;
  return { ...joined([move, { ...update, steps: [], events: [] }]), wantsTurn: update.wantsTurn };
}

function namesOf(members: readonly MemberObservation[]): string {
  return members.map(({ name }) => name).join(', ');
}

function updating(outdated: readonly MemberObservation[]): Proposal['activity'] {
  return outdated.length === 0 ? null : { reason: 'Updating', message: `still to be updated: ${namesOf(outdated)}` };
}

/** This waits for no strategy and no window. */
function planRepair(facts: Facts, outdated: readonly MemberObservation[], nowMs: number): Proposal | null {
  const failed = outdated.filter((member) => hasFailedTemplate(facts, member, nowMs));
  return failed.length === 0 ? null : (planLeaveForRestart(facts, failed) ?? planRestartOf(facts, outdated, failed));
}

function planUpdate(facts: Facts, outdated: readonly MemberObservation[], nowMs: number): Proposal {
  if (outdated.length === 0) return NOTHING;
  const { spec } = facts.cluster;
  const message = `${namesOf(outdated)} still run the previous version or template.`;
  if (spec.update.strategy === 'Paused')
    return proposal({ blockedBy: [gate('UpdatePaused', null, message, 'Set spec.update.strategy to Rolling.')] });
  if (spec.update.strategy === 'OnDelete')
    return proposal({ blockedBy: [gate('PodDeletion', null, message, 'Delete their pods one at a time, the leader last.')] });
  const isHeld = facts.statefulSet?.heldRevision !== undefined;
  const resize = isHeld ? null : planResize(facts, outdated, nowMs);
  if (resize !== null) return resize;
  // Going back to the previous template is a repair.
  const closed = facts.statefulSet?.rolledBack === null ? windowGate(spec, namesOf(outdated), nowMs) : null;
  if (closed !== null) return proposal({ blockedBy: [closed] });
  if (isHeld) return { ...askForTurn(facts), activity: updating(outdated) };
  // A restart would make a new member copy the data again.
  const voters = outdated.filter((member) => isVoter(facts, member));
  return planRestartOf(facts, outdated, voters);
}

function planRestartOf(facts: Facts, outdated: readonly MemberObservation[], candidates: readonly MemberObservation[]): Proposal {
  if (outdated.length === 0) return NOTHING;
  const activity = updating(outdated);
  if (facts.leader === null) {
    const message = `${namesOf(outdated)} must be updated, but no leader has a quorum.`;
    return proposal({ blockedBy: [gate('ConfirmedLeader', null, message, 'Waiting for a quorum of members.')], activity });
  }
  const diverged = divergenceGate(facts);
  if (diverged !== null) return proposal({ blockedBy: [diverged], activity });
  // A member on a deleted claim can't restart, and is replaced instead (S9).
  if (!facts.configurationRecorded || membersLosingVolumes(facts).length > 0) return proposal({ activity });
  return { ...planRestart(facts, facts.leader, outdated, candidates), activity };
}

/** S15: no majority agrees on the correct state, so stopping a pod would destroy evidence. */
function divergenceGate({ observation }: Facts): Gate | null {
  const unblock = 'Keep the volumes as evidence, find out which state is correct, and replace the other members.';
  for (const member of observation.members) {
    const said = answerOf(member)?.divergence ?? null;
    if (said !== null)
      return gate('StateHash', member.name, `${member.name} reports that the states of the members differ: ${said}`, unblock);
  }
  return null;
}

function rolledBackGate({ cluster, shard }: Facts, { generation, member, reason }: RolledBack): Gate {
  const { namespace } = cluster.metadata;
  const message = `The update of generation ${generation} was rolled back: ${member} did not become healthy (${reason}).`;
  const again = `kubectl -n ${namespace} annotate sts ${statefulSetName(shard)} ${ANNOTATIONS.rolledBack}-`;
  return gate('RolledBack', null, message, `Correct the version, image or podTemplate. To retry the same version, run: ${again}`);
}
