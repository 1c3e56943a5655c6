/**
 * No step gives up the last intact copy of the data (S32). Scaling, volume changes and replacements ask here before they remove a member,
 * and before they let go of its volume.
 */
import type { NodeMember } from '../../../api/node-status.ts';
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { awaitChunkCopies } from './chunk-copies.ts';
import { damageOf } from './disk-damage.ts';
import { lossOf } from './evidence.ts';
import { takesPart, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { gate, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

type Stays = (member: MemberObservation) => boolean;

/** Whether a voter that stays has all data, and reports no damage. Silence proves nothing. */
export function keepsIntactCopy(facts: Facts, leader: ConfirmedLeader, stays: Stays): boolean {
  return votersOf(leader.replication.committedConfiguration).some(({ id, name }) => {
    const member = memberNamed(facts.observation, name);
    if (member === null || !stays(member) || answerOf(member)?.memberId !== id) return false;
    return facts.caughtUp.has(id) && damageOf(member) === null;
  });
}

/**
 * Null if the member may be removed.
 * @param stays false for the members that leave afterwards. Two voters can't repair each other, so the first removal already waits
 */
export function awaitCopies(
  facts: Facts,
  leader: ConfirmedLeader,
  listed: NodeMember,
  stays: Stays = () => true,
): Proposal | null {
  const remains: Stays = (member) => member.name !== listed.name && stays(member);
  if (!mayHaveCopy(facts, listed) || keepsIntactCopy(facts, leader, remains)) return awaitChunkCopies(facts, leader, listed);
  const damaged = facts.observation.members
    .filter((member) => remains(member) && damageOf(member) !== null)
    .map(({ name }) => name);
  const cause = damaged.length === 0 ? 'none of them answers and is caught up' : `the disk of ${damaged.join(', ')} is damaged`;
  const message = `${listed.name} is kept, because no member that stays is known to have an intact copy: ${cause}.`;
  const unblock =
    damaged.length === 0
      ? 'Waiting for one of them.'
      : `Waiting for the repair, which needs a majority of the other members. Start those that are down, or replace the damaged member (annotation ${ANNOTATIONS.replace}). If all are damaged, follow the runbook QuorateDiskDamaged.`;
  return proposal({ blockedBy: [gate('IntactCopy', listed.name, message, unblock)] });
}

/** A damaged member counts, because its damage may be in other keys. */
function mayHaveCopy(facts: Facts, { id, name, role }: NodeMember): boolean {
  const member = memberNamed(facts.observation, name);
  if (member === null || role !== 'voter') return false;
  const status = answerOf(member);
  if (status === null) return lossOf(member) === null;
  return status.memberId === id && (takesPart(member) || status.halt?.needsReplacement !== true);
}
