/**
 * Restarts outdated pods (S8): one at a time, followers before the leader, which transfers leadership first, and only while the other
 * caught-up voters form a quorum. Each pod waits until the previous one is ready and caught up. Broken pods get a fix regardless of the
 * quorum margin (broken-pods.ts).
 */
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { answerOf } from '../observation.ts';
import { awaitedGate, isRejected } from '../members/awaited.ts';
import { marginWithout, quorumOf, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { isFullyScaled, isSteady, isVoter } from './outdated.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { successorOf } from '../members/succession.ts';

/** @param candidates those of the outdated members that may restart */
export function planRestart(
  facts: Facts,
  leader: ConfirmedLeader,
  outdated: readonly MemberObservation[],
  candidates: readonly MemberObservation[],
): Proposal {
  const voters = facts.observation.members.filter((member) => isVoter(facts, member));
  const waitFor = voters.find((member) => !isSteady(facts, member) && !canBeNext(member, outdated));
  if (waitFor !== undefined) return proposal({ blockedBy: [gateOf(facts, waitFor)] });
  // A member that joins or leaves uses up the disruption budget, which only protects ready pods.
  const isSettled = isFullyScaled(facts) && !isSpreadPending(facts);
  const next = candidates.filter(({ pod, ordinal }) => ordinal < facts.target && (isSettled || pod?.ready === false));
  const followers = next.filter(({ name }) => name !== leader.member.name);
  const victim = followers.find((member) => !isSteady(facts, member)) ?? followers[0];
  if (victim !== undefined) return planEviction(facts, victim);
  return planLeader(facts, leader, next);
}

/** A required spread would keep a crowded member from starting again. */
function isSpreadPending({ volumeChange }: Facts): boolean {
  return volumeChange !== null && volumeChange.isCrowded && volumeChange.mayReplace && !volumeChange.needsExtraMember;
}

/** An outdated pod that runs but lags behind may be updated next; one that is already terminating is waited for. */
function canBeNext(member: MemberObservation, outdated: readonly MemberObservation[]): boolean {
  return outdated.includes(member) && member.pod?.terminating === false;
}

export function gateOf(facts: Facts, member: MemberObservation): Gate {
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
  if (pod === null) return NOTHING;
  if (id === undefined)
    return proposal({
      steps: [{ type: 'evict-pod', member: name, uid: pod.uid, because: `${name} is outdated, and does not vote` }],
    });
  const margin = marginWithout(facts, id);
  // With its extra member, a cluster of one has no margin either.
  const isOnly = voters.length === 1 || (voters.length === 2 && facts.target === 2 && !pod.ready);
  if (!isOnly && margin < quorumOf(voters.length)) {
    const message = `Without ${name}, only ${margin} of ${voters.length} voters are caught up, which is less than a quorum.`;
    return proposal({ blockedBy: [gate('QuorumMargin', name, message, 'Waiting for more members to run and catch up.')] });
  }
  const because = isOnly
    ? `${name} is outdated, and there is no quorum without it: the cluster is unavailable while it restarts`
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
