/**
 * Chooses the next leader for a transfer: a voter that is caught up, ready and not in maintenance, with the lowest ordinal among
 * the eligible ones. One with a damaged disk comes last.
 */
import type { MemberId } from '../../../base/ids.ts';
import { damageOf } from './disk-damage.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';

export function successorOf(
  facts: Facts,
  leader: ConfirmedLeader,
  isEligible: (member: MemberObservation) => boolean,
): { readonly name: string; readonly id: MemberId } | null {
  const rankOf = (member: MemberObservation): number => Number(damageOf(member) !== null);
  for (const member of facts.observation.members.toSorted((left, right) => rankOf(left) - rankOf(right))) {
    const id = answerOf(member)?.memberId;
    if (id === undefined || id === leader.member.id || !facts.caughtUp.has(id) || facts.maintenance.has(member.name)) continue;
    if (member.pod?.ready === true && isEligible(member)) return { name: member.name, id };
  }
  return null;
}
