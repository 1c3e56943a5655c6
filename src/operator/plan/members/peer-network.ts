/** Members that answer the operator, but cannot elect a leader: for example, a NetworkPolicy blocks their connections to each other. */
import { PORTS } from '../../../api/storage-cluster.ts';
import { quorumOf, takesPart } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { memberNamed } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { gate } from '../proposal.ts';
import type { Gate } from '../proposal.ts';

/** An election takes a few seconds; a gate names the problem if there is no leader for this long. */
export const ELECTION_MS = 60_000;

/** @param voters names of all voters */
export function peerNetworkGates({ observation }: Facts, voters: readonly string[], nowMs: number): readonly Gate[] {
  const isWaiting = (member: MemberObservation | null): boolean => {
    const sinceMs = member?.pod?.notReadySinceMs ?? null;
    return member !== null && takesPart(member) && sinceMs !== null && nowMs - sinceMs >= ELECTION_MS;
  };
  const waiting = voters.filter((name) => isWaiting(memberNamed(observation, name)));
  if (voters.length === 1 || waiting.length < quorumOf(voters.length)) return [];
  const message = `${waiting.join(', ')} are running, but have not elected a leader. They probably cannot connect to each other on port ${PORTS.peer}.`;
  const unblock = `Allow connections between the members on port ${PORTS.peer}: check NetworkPolicies, the service mesh and the cluster's DNS.`;
  return [gate('Reachable', null, message, unblock)];
}
