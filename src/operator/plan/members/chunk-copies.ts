/** The operator removes no member while chunks of objects would lack copies without it (S26). The leader enforces this too. */
import type { NodeMember } from '../../../api/node-status.ts';
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { confirmationFor, unusedName } from '../confirmations.ts';
import { foreignClusterOf } from './evidence.ts';
import { quorumOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader } from '../observation.ts';
import { gate, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

/** Null if the member may be removed. */
export function awaitChunkCopies(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): Proposal | null {
  const chunks = chunksNeeding(facts, leader, listed);
  if (chunks === 0 || mayIgnoreCopies(facts, listed)) return null;
  const { name, namespace } = facts.cluster.metadata;
  const message = `Without ${listed.name}, ${chunks} chunks of objects would not be on a majority of the voters.`;
  const unblock = `Waiting for the other members to copy them. If the number does not fall, check their logs and free disk space. To remove the member anyway, which can lose objects: kubectl -n ${namespace} annotate --overwrite stc ${name} ${ANNOTATIONS.acceptObjectLoss}=${unusedName(facts.shard, ANNOTATIONS.acceptObjectLoss, listed.id)}`;
  return proposal({ blockedBy: [gate('ChunkCopies', listed.name, message, unblock)] });
}

/** The field of the step `remove-member` that makes the leader skip its own check. */
export function chunkCopiesOverride(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): { ignoresChunkCopies?: true } {
  return chunksNeeding(facts, leader, listed) > 0 && mayIgnoreCopies(facts, listed) ? { ignoresChunkCopies: true } : {};
}

function chunksNeeding({ observation }: Facts, { status, replication }: ConfirmedLeader, { id }: NodeMember): number {
  const { objects, isStandby } = status;
  if (!objects || isStandby !== true) return objects?.needed.find((member) => member.id === id)?.chunks ?? 0;
  // The state of a standby doesn't count its copies, so a majority of the other voters must report that they lack nothing.
  const others = replication.committedConfiguration.members.filter((member) => member.role === 'voter' && member.id !== id);
  const missing = others.map((voter) => {
    const member = memberNamed(observation, voter.name);
    const answer = member && answerOf(member);
    // A member that hasn't seen the last change of the members still reports the files that it had before.
    const isCurrent = answer?.replication?.committedConfiguration.index === replication.committedConfiguration.index;
    return (isCurrent && answer.memberId === voter.id ? answer.objects?.missingChunks : undefined) ?? objects.chunks;
  });
  return missing.sort((left, right) => left - right)[quorumOf(others.length) - 1] ?? 0;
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
