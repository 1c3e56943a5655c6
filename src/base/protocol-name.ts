/** The replication protocols, by the names that users write. */
export const PROTOCOL_NAMES = ['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica'] as const;
export type ProtocolName = (typeof PROTOCOL_NAMES)[number];

/** For sentences: `Raft, MultiPaxos, ThreePhaseCommit or PrimaryReplica`. */
export const PROTOCOL_CHOICE = `${PROTOCOL_NAMES.slice(0, -1).join(', ')} or ${PROTOCOL_NAMES.slice(-1).join('')}`;

/** Whether the protocol acknowledges writes before a majority has them. For callers that know only its name, such as the operator. */
export function isAsynchronous(name: string | undefined): boolean {
  return name === 'PrimaryReplica';
}
