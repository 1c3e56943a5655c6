/** The operator removes no member while chunks of objects would lack copies without it (S26). The leader enforces this too. */
import type { NodeMember } from '../../api/node-status.ts';
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import { confirmationFor, unusedName } from './confirmations.ts';
import { foreignClusterOf } from './evidence.ts';
import type { Facts } from './facts.ts';
import { answerOf, memberNamed } from './observation.ts';
import type { ConfirmedLeader } from './observation.ts';
import { gate, proposal } from './proposal.ts';
import type { Proposal } from './proposal.ts';

/** Null if the member may be removed. */
export function awaitChunkCopies(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): Proposal | null {
  const chunks = chunksNeeding(leader, listed);
  if (chunks === 0 || mayIgnoreCopies(facts, listed)) return null;
  const { name, namespace } = facts.cluster.metadata;
  const message = `Without ${listed.name}, ${chunks} chunks of objects would not be on a majority of the voters.`;
  const unblock = `Waiting for the other members to copy them. If the number does not fall, check their logs and free disk space. To remove the member anyway, which can lose objects: kubectl -n ${namespace} annotate --overwrite stc ${name} ${ANNOTATIONS.acceptObjectLoss}=${unusedName(facts.shard, ANNOTATIONS.acceptObjectLoss, listed.id)}`;
  return proposal({ blockedBy: [gate('ChunkCopies', listed.name, message, unblock)] });
}

/** The field of the step `remove-member` that makes the leader skip its own check. */
export function chunkCopiesOverride(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): { ignoresChunkCopies?: true } {
  return chunksNeeding(leader, listed) > 0 && mayIgnoreCopies(facts, listed) ? { ignoresChunkCopies: true } : {};
}

function chunksNeeding({ status }: ConfirmedLeader, { id }: NodeMember): number {
  return status.objects?.needed.find((member) => member.id === id)?.chunks ?? 0;
}

/** Keeping a member whose volume is gone or wiped protects no copies, and only delays its replacement. */
function mayIgnoreCopies(facts: Facts, { id, name }: NodeMember): boolean {
  if (confirmationFor(facts.shard, ANNOTATIONS.acceptObjectLoss, id) !== undefined) return true;
  const member = memberNamed(facts.observation, name);
  if (member === null) return false;
  const status = answerOf(member);
  return status === null
    ? member.claim?.volume.kind === 'gone'
    : status.memberId !== id && foreignClusterOf(facts, member) === null;
}
