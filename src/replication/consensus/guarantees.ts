import { LEASE_ASSUMPTION } from '../../base/lease-assumption.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';

/**
 * What a protocol guarantees, as data. The docs, the status and the tests use the same record, so that they can't contradict each
 * other (rule S22).
 */
export interface Guarantees {
  readonly protocol: ProtocolName;
  /** When clients get the reply to a write. */
  readonly acknowledgedWhen: 'committed' | 'on-primary';
  /** What an acknowledged write guarantees. */
  readonly acknowledgement: string;
  /** The consistency model of what clients see. */
  readonly consistency: 'linearizable' | 'bounded staleness';
  /** What clients on the minority side of a network partition see. */
  readonly duringPartition: string;
  /** Acknowledged writes that can be lost, and when; empty if none can. */
  readonly canLose: readonly string[];
  /** What the consistency of reads depends on. Absent if it depends on no clock. */
  readonly assumes?: string;
}

/** The guarantees of a member that reads under a lease when it leads. The setting has no effect on an asynchronous protocol. */
export function underLease(guarantees: Guarantees): Guarantees {
  return guarantees.consistency === 'linearizable' ? { ...guarantees, assumes: LEASE_ASSUMPTION } : guarantees;
}
