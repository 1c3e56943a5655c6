/**
 * Tells users that a failover of an asynchronous protocol has discarded writes. Status keeps the number that was reported, so that there is one
 * event for each loss.
 */
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import type { Facts } from '../facts.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

/** Log entries with writes that only this member had; 0 if unknown. */
export function discardedWrites(member: MemberObservation): number {
  return answerOf(member)?.replication?.discardedCommands ?? 0;
}

export function planDiscardedWrites({ observation, shard }: Facts): Proposal {
  const known = new Map(shard.status.members?.map(({ name, discardedWrites: count = 0 }) => [name, count]));
  const events = observation.members.flatMap((member) => {
    const count = discardedWrites(member);
    if (count <= (known.get(member.name) ?? 0)) return [];
    const entries = count === 1 ? 'a log entry' : `${count} log entries`;
    const note = `A failover lost the last writes: ${member.name} had ${entries} that the new primary had not received.`;
    return [{ type: 'Warning', reason: 'WritesDiscarded', action: 'Failover', note } as const];
  });
  return proposal({ events });
}
