/** What a message promises, for any protocol. This is all that the checkers need to know about messages. */
import type { PaxosMessage } from '../../src/replication/consensus/multi-paxos/messages.ts';
import type { ReplicationMessage } from '../../src/replication/consensus/primary-replica/messages.ts';
import type { RaftMessage } from '../../src/replication/consensus/raft/messages.ts';
import type { ZabMessage } from '../../src/replication/consensus/three-phase-commit/messages.ts';

export type AnyMessage = RaftMessage | PaxosMessage | ZabMessage | ReplicationMessage;

export interface Promised {
  /** The sender knows this term and must not forget it. */
  readonly term: number;
  /** The sender votes for the receiver in this term. */
  readonly isVote: boolean;
  /** Whether it requests or grants a vote. The sender must then have all entries that it acknowledged and that were committed. */
  readonly isElection: boolean;
  /** The sender has all entries up to this index, and those in `range`, on disk. 0 and null mean none. */
  readonly heldThrough: number;
  readonly range: { readonly from: number; readonly through: number } | null;
}

const NOTHING_HELD = { heldThrough: 0, range: null };

/** Null for a message that promises nothing, because it is about a future term. */
export function promisedBy(message: AnyMessage): Promised | null {
  const { term } = message;
  switch (message.type) {
    case 'pre-vote-request':
    case 'poll':
    case 'failover-inquiry':
      return null;
    case 'pre-vote-response':
    case 'poll-answer':
      return message.granted ? null : { term, isVote: false, isElection: false, ...NOTHING_HELD };
    case 'failover-report':
      return message.isWilling ? null : { term, isVote: false, isElection: false, ...NOTHING_HELD };
    case 'vote-request':
    case 'prepare':
    case 'new-epoch':
    case 'failover-claim':
      return { term, isVote: false, isElection: true, ...NOTHING_HELD };
    case 'vote-response':
      return { term, isVote: message.granted, isElection: message.granted, ...NOTHING_HELD };
    case 'failover-support':
      return { term, isVote: message.isGranted, isElection: message.isGranted, ...NOTHING_HELD };
    case 'received':
      return { term, isVote: false, isElection: false, heldThrough: message.through, range: null };
    case 'promise':
    case 'epoch-accepted':
      return { term, isVote: true, isElection: true, ...NOTHING_HELD };
    case 'append-response':
      return { term, isVote: false, isElection: false, heldThrough: message.accepted ? message.matchIndex : 0, range: null };
    case 'acknowledgement':
    case 'pong':
      return { term, isVote: false, isElection: false, heldThrough: message.index, range: null };
    case 'accepted': {
      const range = message.through < message.from ? null : { from: message.from, through: message.through };
      return { term, isVote: false, isElection: false, heldThrough: message.confirmed, range };
    }
    default:
      return { term, isVote: false, isElection: false, ...NOTHING_HELD };
  }
}
