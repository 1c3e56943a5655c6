/** No member is removed while chunks of objects would lack copies without it (S26). The leader enforces this too. */
import type { NodeMember } from '../../api/node-status.ts';
import type { ConfirmedLeader } from './observation.ts';
import { gate, proposal } from './proposal.ts';
import type { Proposal } from './proposal.ts';

/** Null if the member may be removed. */
export function awaitChunkCopies({ status }: ConfirmedLeader, { id, name }: NodeMember): Proposal | null {
  const chunks = status.objects?.needed.find((member) => member.id === id)?.chunks ?? 0;
  if (chunks === 0) return null;
  const message = `Without ${name}, ${chunks} chunks of objects would not be on a majority of the voters.`;
  const unblock =
    'Waiting for the other members to copy them. If the number does not fall, check their logs and their free disk space.';
  return proposal({ blockedBy: [gate('ChunkCopies', name, message, unblock)] });
}
