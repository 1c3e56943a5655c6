/** Role labels of the pods, which the Service `<name>-leader` selects by: best effort, and only with a confirmed leader (S21). */
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { MemberLabelRole, Step } from '../step.ts';

export function planRoles(facts: Facts): Proposal {
  const { leader } = facts;
  if (leader === null) return NOTHING;
  // Remove the old leader's label before adding the new one: the Service must never select two leaders.
  const steps = facts.observation.members.flatMap((member) => labelStep(leader, member));
  return proposal({
    steps: [...steps.filter(({ role }) => role !== 'leader'), ...steps.filter(({ role }) => role === 'leader')],
  });
}

function labelStep(leader: ConfirmedLeader, member: MemberObservation): (Step & { readonly type: 'label-pod' })[] {
  const { pod, name } = member;
  if (pod === null || pod.terminating) return [];
  const listed = leader.replication.committedConfiguration.members.find((candidate) => candidate.name === name);
  const id = answerOf(member)?.memberId ?? listed?.id;
  if (id === undefined) return [];
  const role: MemberLabelRole | null =
    listed?.id !== id ? null : listed.role === 'learner' ? 'learner' : id === leader.member.id ? 'leader' : 'follower';
  if (pod.role === role && pod.memberId === id) return [];
  const because = role === null ? `${name} is not a member` : `${leader.member.name} reports that ${name} has the role ${role}`;
  return [{ type: 'label-pod', member: name, uid: pod.uid, memberId: id, role, because }];
}
