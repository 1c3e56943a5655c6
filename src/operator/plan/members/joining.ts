/**
 * Scaling out (decision 2): pod, learner, caught up according to the leader, voter. Pods are added one by one. Each member
 * without a cluster receives the cluster that it may join, becomes a learner, and a voter once the leader reports that it has
 * caught up. Only one configuration change runs at a time, and each contains the index of the configuration that it is based on
 * (S1).
 */
import { memberName } from '../../render/names.ts';
import { hasLostLeader, belongsTo, quorumOf, votersOf } from '../facts.ts';
import type { Facts, Identity } from '../facts.ts';
import { isHandsOff, maintenanceGate } from './maintenance.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import { protocolInUse } from './protocol.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { replacementReason } from './replacing.ts';
import type { Step } from '../step.ts';
import { isEveryMemberTold } from '../backups/voters-wait.ts';
import { hasFailedTemplate } from '../rollout/outdated.ts';

export function planJoining(facts: Facts, nowMs: number): Proposal {
  const { leader, identity, target } = facts;
  if (leader === null || identity === null) return NOTHING;
  const steps: Step[] = [];
  const blockedBy: Gate[] = [];
  const joining: string[] = [];
  for (let ordinal = 0; ordinal < target; ordinal += 1) {
    const member = memberNamed(facts.observation, memberName(facts.shard, ordinal));
    if (member === null || isVoter(leader, member.name)) continue;
    joining.push(member.name);
    // The rollout restarts it first.
    if (hasFailedTemplate(facts, member, nowMs)) continue;
    const next = planMember(facts, identity, leader, member);
    steps.push(...next.steps);
    blockedBy.push(...next.blockedBy);
  }
  steps.push(...planNextPod(facts));
  if (joining.length === 0 && steps.length === 0) return NOTHING;
  const message = joining.length === 0 ? `adding pods up to ${target}` : `adding ${joining.join(', ')} as voters`;
  return proposal({ steps, blockedBy, activity: { reason: 'ScalingOut', message } });
}

function isVoter(leader: ConfirmedLeader, name: string): boolean {
  return leader.replication.committedConfiguration.members.some((member) => member.name === name && member.role === 'voter');
}

function planMember(facts: Facts, identity: Identity, leader: ConfirmedLeader, member: MemberObservation): Proposal {
  const status = answerOf(member);
  if (status === null || status.halt !== null || member.pod === null || member.pod.terminating) return NOTHING;
  // Its claim and pod will be replaced, so the current member will not stay.
  if (replacementReason(facts, leader, member) !== null) return NOTHING;
  const { committedConfiguration } = leader.replication;
  const listed = committedConfiguration.members.find(({ name }) => name === member.name);
  if (listed !== undefined) return listed.id === status.memberId ? planPromotion(facts, leader, member) : NOTHING;
  const { id, name } = leader.member;
  const protocol = protocolInUse(facts);
  const join = { type: 'join-node', member: member.name, ...identity, leader: { id, name }, protocol } as const;
  if (committedConfiguration.removed.some((removal) => removal.id === status.memberId)) {
    if (!belongsTo(identity, status)) return NOTHING;
    // S3: the member sets its data folder aside once a leader confirms the removal. It may not know any of the current members.
    return proposal({
      steps: [
        { ...join, because: `${member.name} was removed: it confirms this with the leader, then starts with an empty folder` },
      ],
    });
  }
  if (status.clusterId !== null && !belongsTo(identity, status)) return foreign(member, status.clusterId);
  const steps: Step[] = [];
  if (status.clusterId === null) steps.push({ ...join, because: `${member.name} does not belong to a cluster yet` });
  if (facts.configurationRecorded) {
    steps.push({
      type: 'add-learner',
      member: member.name,
      id: status.memberId,
      leader: leader.member.name,
      expectedIndex: committedConfiguration.index,
      because: `${member.name} is running but not a member yet; it joins as a learner and copies the data before it votes`,
    });
  }
  return proposal({ steps });
}

function planPromotion(facts: Facts, leader: ConfirmedLeader, member: MemberObservation): Proposal {
  const { committedConfiguration, progress } = leader.replication;
  const id = answerOf(member)?.memberId;
  const learnerProgress = progress.find((candidate) => candidate.id === id);
  if (id === undefined || learnerProgress?.caughtUp !== true || hasLostLeader(member)) {
    const message = `${member.name} is a learner and has not caught up yet.`;
    return proposal({ blockedBy: [gate('CaughtUp', member.name, message, 'Waiting for it to catch up with the log.')] });
  }
  // In the new configuration, the learner counts as a voter. That configuration must have a quorum of caught-up voters.
  const voters = votersOf(committedConfiguration).length;
  if (facts.caughtUp.size + 1 < quorumOf(voters + 1)) {
    const message = `With ${member.name} there would be ${voters + 1} voters, and only ${facts.caughtUp.size + 1} of them are caught up.`;
    return proposal({ blockedBy: [gate('QuorumMargin', member.name, message, 'Waiting for more members to catch up.')] });
  }
  if (isHandsOff(facts, member.name)) return proposal({ blockedBy: [maintenanceGate(member.name, 'it would become a voter')] });
  if (!facts.configurationRecorded || !isEveryMemberTold(facts)) return NOTHING;
  return proposal({
    steps: [
      {
        type: 'promote',
        member: member.name,
        id,
        leader: leader.member.name,
        expectedIndex: committedConfiguration.index,
        because: `${member.name} has caught up, as reported by the leader`,
      },
    ],
  });
}

function foreign(member: MemberObservation, clusterId: string): Proposal {
  const message = `The volume of ${member.name} belongs to cluster ${clusterId}, or to an older generation, so it was not used.`;
  const unblock = `If nobody needs the data on it, delete the claim of ${member.name} and then its pod.`;
  return proposal({ blockedBy: [gate('ForeignVolumes', member.name, message, unblock)] });
}

/**
 * Adds the next pod once all earlier ones exist. During a membership change, there may be one pod more than the configuration has
 * members (S7).
 */
function planNextPod(facts: Facts): readonly Step[] {
  const { statefulSet, target, configurationRecorded, observation, shard } = facts;
  if (statefulSet === null || !configurationRecorded || statefulSet.replicas >= target) return [];
  const { replicas, resourceVersion } = statefulSet;
  const last = memberNamed(observation, memberName(shard, replicas - 1));
  if (last?.pod === null || last === null) return [];
  return [
    {
      type: 'apply-stateful-set',
      replicas: replicas + 1,
      replicasBefore: replicas,
      resourceVersion,
      because:
        replicas < shard.cluster.spec.replicas
          ? `spec.replicas is ${shard.cluster.spec.replicas}, so the next pod is created`
          : 'an extra member keeps the number of copies while the others move to new volumes',
    },
  ];
}
