/**
 * Rolling updates (S8): one pod at a time, followers before the leader, which transfers leadership first, and only while the
 * other caught-up voters form a quorum. Each pod waits until the previous one is ready and caught up. Scaling finishes first, and
 * the first updated follower is a canary (canary.ts). Broken pods get a fix regardless of the quorum margin (broken-pods.ts).
 */
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import { statefulSetName } from '../render/names.ts';
import type { ConfirmedLeader, MemberObservation, RolledBack } from './observation.ts';
import { answerOf } from './observation.ts';
import { awaitedGate, isRejected } from './awaited.ts';
import { judgeTrial } from './canary.ts';
import { membersLosingVolumes } from './claim-deletion.ts';
import { marginWithout, quorumOf, votersOf } from './facts.ts';
import type { Facts } from './facts.ts';
import { isHandsOff, maintenanceGate } from './maintenance.ts';
import { isFullyScaled, isSteady, outdatedMembers } from './outdated.ts';
import { gate, NOTHING, proposal } from './proposal.ts';
import type { Gate, Proposal } from './proposal.ts';
import { successorOf } from './succession.ts';
import { windowGate } from './windows.ts';
import { planResize } from './resizing.ts';

export function planRolling(facts: Facts, nowMs: number): Proposal {
  const rolledBack = facts.statefulSet?.rolledBack ?? null;
  const roll = planRoll(facts, nowMs);
  return rolledBack === null ? roll : { ...roll, blockedBy: [...roll.blockedBy, rolledBackGate(facts, rolledBack)] };
}

const UNBLOCK_DIVERGENCE = 'Keep the volumes as evidence, find out which state is correct, and replace the other members.';

function planRoll(facts: Facts, nowMs: number): Proposal {
  const outdated = outdatedMembers(facts);
  if (outdated === null) return NOTHING;
  if (outdated.length === 0) return planAllUpdated(facts, nowMs);
  const leftAlone = outdated.filter(({ name }) => isHandsOff(facts, name));
  const blockedBy = leftAlone.map(({ name }) => maintenanceGate(name, 'it would be updated'));
  if (leftAlone.length === outdated.length) return proposal({ blockedBy });
  const next = planUpdate(
    facts,
    outdated.filter((member) => !leftAlone.includes(member)),
    nowMs,
  );
  return { ...next, blockedBy: [...next.blockedBy, ...blockedBy] };
}

/** If all members restarted with an untested template, for example after hibernation, a canary must test it, too. */
function planAllUpdated(facts: Facts, nowMs: number): Proposal {
  const trial = facts.cluster.spec.update.strategy === 'Rolling' ? judgeTrial(facts, nowMs) : null;
  if (trial?.kind === 'failed') return trial.rollback;
  return trial?.kind === 'under-way' ? proposal({ blockedBy: [trial.gate], canary: trial.canary }) : NOTHING;
}

function planUpdate(facts: Facts, outdated: readonly MemberObservation[], nowMs: number): Proposal {
  const names = outdated.map(({ name }) => name).join(', ');
  const { strategy } = facts.cluster.spec.update;
  if (strategy === 'Paused') {
    return proposal({
      blockedBy: [
        gate(
          'UpdatePaused',
          null,
          `${names} still run the previous version or template.`,
          'Set spec.update.strategy to Rolling.',
        ),
      ],
    });
  }
  if (strategy === 'OnDelete') {
    return proposal({
      blockedBy: [
        gate(
          'PodDeletion',
          null,
          `${names} still run the previous version or template.`,
          'Delete their pods one at a time, the leader last.',
        ),
      ],
    });
  }
  const activity = { reason: 'Updating' as const, message: `still to be updated: ${names}` };
  const trial = judgeTrial(facts, nowMs);
  if (trial.kind === 'failed') return { ...trial.rollback, activity };
  const resize = trial.kind === 'none' ? planResize(facts, outdated, nowMs) : null;
  if (resize !== null) return resize;
  // Going back to the previous template is a repair.
  const closed =
    trial.kind === 'none' && facts.statefulSet?.rolledBack === null ? windowGate(facts.cluster.spec, names, nowMs) : null;
  if (closed !== null) return proposal({ blockedBy: [closed] });
  if (facts.leader === null) {
    const message = `${names} must be updated, but no leader has a quorum.`;
    // The canary trial continues, and keeps its start time.
    const trials = trial.kind === 'under-way' ? [trial.gate] : [];
    return proposal({
      blockedBy: [gate('ConfirmedLeader', null, message, 'Waiting for a quorum of members.'), ...trials],
      activity,
      canary: trial.kind === 'under-way' ? trial.canary : undefined,
    });
  }
  const diverged = facts.observation.members.find((member) => (answerOf(member)?.divergence ?? null) !== null);
  if (diverged !== undefined) return proposal({ blockedBy: [divergenceGate(diverged)], activity });
  if (!isFullyScaled(facts) || !facts.configurationRecorded || facts.volumeChange !== null) return proposal({ activity });
  // Members on deleted claims are replaced first; their new pods have the new template.
  if (membersLosingVolumes(facts).length > 0) return proposal({ activity });
  const next = planNext(facts, facts.leader, outdated);
  // Update no other member before the canary's trial has succeeded. The other gates say what the canary lacks.
  if (trial.kind === 'under-way') return proposal({ blockedBy: [...next.blockedBy, trial.gate], activity, canary: trial.canary });
  return { ...next, activity };
}

/** S15: no majority agrees on the correct state, so stopping a pod would destroy evidence. */
function divergenceGate({ name, node }: MemberObservation): Gate {
  const said = node.kind === 'answered' ? (node.status.divergence ?? '') : '';
  return gate('StateHash', name, `${name} reports that the states of the members differ: ${said}`, UNBLOCK_DIVERGENCE);
}

function planNext(facts: Facts, leader: ConfirmedLeader, outdated: readonly MemberObservation[]): Proposal {
  const waitFor = facts.observation.members.find((member) => !isSteady(facts, member) && !canBeNext(member, outdated));
  if (waitFor !== undefined && waitFor.ordinal < facts.target) return proposal({ blockedBy: [gateOf(facts, waitFor)] });
  const followers = outdated.filter(({ name }) => name !== leader.member.name);
  const victim = followers.find((member) => !isSteady(facts, member)) ?? followers[0];
  if (victim !== undefined) return planEviction(facts, victim);
  return planLeader(facts, leader, outdated);
}

/** An outdated pod that runs but lags behind may be updated next; one that is already terminating is waited for. */
function canBeNext(member: MemberObservation, outdated: readonly MemberObservation[]): boolean {
  return outdated.includes(member) && member.pod?.terminating === false;
}

function gateOf(facts: Facts, member: MemberObservation): Gate {
  if (isRejected(facts, member)) return awaitedGate(facts, member);
  const [{ name, pod }, { namespace }] = [member, facts.cluster.metadata];
  const halt = answerOf(member)?.halt ?? null;
  if (halt?.reason === 'UnknownFormat') {
    return gate(
      'FeatureLevel',
      name,
      `${name} cannot read the data formats of the cluster: ${halt.message}`,
      'Set spec.version to a version that supports the active feature level.',
    );
  }
  if (halt?.reason === 'StateDiverged') {
    return gate(
      'StateHash',
      name,
      `${name} has halted, because its data differs from that of the majority: ${halt.message}`,
      'The update is on hold. Save the volume for analysis, then replace the member.',
    );
  }
  const problem = pod?.problem?.message ?? pod?.sidecarProblem;
  if (problem !== undefined) {
    return gate(
      'PodStart',
      name,
      `${name} does not start: ${problem}`,
      `See kubectl -n ${namespace} describe pod ${name}; a corrected spec is applied to it immediately.`,
    );
  }
  return gate('CaughtUp', name, `${name} is not ready and caught up yet.`, 'Waiting for it; the next pod is updated afterwards.');
}

function planEviction(facts: Facts, victim: MemberObservation): Proposal {
  const { pod, name } = victim;
  const voters = votersOf(facts.configuration ?? { index: 0, members: [] });
  const id = voters.find((voter) => voter.name === name)?.id;
  if (pod === null || id === undefined) return NOTHING;
  const margin = marginWithout(facts, id);
  const isOnly = voters.length === 1;
  if (!isOnly && margin < quorumOf(voters.length)) {
    const message = `Without ${name}, only ${margin} of ${voters.length} voters are caught up, which is less than a quorum.`;
    return proposal({ blockedBy: [gate('QuorumMargin', name, message, 'Waiting for more members to run and catch up.')] });
  }
  const because = isOnly
    ? `${name} is outdated and the only member: the cluster is unavailable while it restarts`
    : `${name} is outdated; without it ${margin} of ${voters.length} voters are caught up`;
  const events = isOnly ? [{ type: 'Warning', reason: 'OutageAnnounced', action: 'EvictPod', note: because } as const] : [];
  return proposal({ steps: [{ type: 'evict-pod', member: name, uid: pod.uid, because }], events });
}

/** Only the leader's pod is left: transfer leadership before restarting it. */
function planLeader(facts: Facts, leader: ConfirmedLeader, outdated: readonly MemberObservation[]): Proposal {
  const own = outdated.find(({ name }) => name === leader.member.name);
  if (own === undefined) return NOTHING;
  if (facts.target === 1) return planEviction(facts, own);
  const successor = successorOf(facts, leader, (member) => !outdated.includes(member));
  if (successor === null) {
    const message = `The leader ${leader.member.name} is outdated, but no updated member is caught up and ready.`;
    return proposal({
      blockedBy: [gate('LeadershipTransfer', leader.member.name, message, 'Waiting until an updated member has caught up.')],
    });
  }
  const because = `${leader.member.name} is the last outdated pod and leads: ${successor.name} takes over before it restarts`;
  return proposal({
    steps: [{ type: 'transfer-leadership', leader: leader.member.name, member: successor.name, id: successor.id, because }],
  });
}

function rolledBackGate({ cluster, shard }: Facts, { generation, member, reason }: RolledBack): Gate {
  const { namespace } = cluster.metadata;
  const message = `The update of generation ${generation} was rolled back: ${member} did not become healthy (${reason}).`;
  const again = `kubectl -n ${namespace} annotate sts ${statefulSetName(shard)} ${ANNOTATIONS.rolledBack}-`;
  return gate('RolledBack', null, message, `Correct the version, image or podTemplate. To retry the same version, run: ${again}`);
}
