/**
 * The messages between members of a Multi-Paxos group (Lamport, "The Part-Time Parliament" and "Paxos Made Simple").
 *
 * A ballot is a round and the member that owns it. Each member promises a round to at most one owner, so at most one ballot per
 * round gets a majority, and the round identifies it. `term` is the round of the ballot. In a poll and in an answer that grants
 * it, `term` is the round of the ballot that may follow.
 */
import type { Entry } from '../core.ts';

/** Asks whether the member would promise a ballot of this round. This doesn't affect the current leader. */
export interface Poll {
  readonly type: 'poll';
  readonly term: number;
  /** The sender knows that everything up to this slot is chosen. */
  readonly commit: number;
  /** Asks for a snapshot if the member no longer has the values after `commit`. */
  readonly wantsSnapshot: boolean;
}

/** If granted, the requested round; otherwise the current round of the sender. */
export interface PollAnswer {
  readonly type: 'poll-answer';
  readonly term: number;
  readonly granted: boolean;
  /** Refused only because the sender has dropped values that its promise would have to report. */
  readonly offersSnapshot: boolean;
}

/** Phase 1 for all open slots: asks for a promise to reject older ballots, and for the values accepted from slot `from` on. */
export interface Prepare {
  readonly type: 'prepare';
  readonly term: number;
  readonly from: number;
  /** True if the leader asked for this ballot. Members then accept it even though the leader is still active. */
  readonly transfer: boolean;
}

/** One part of a promise. It covers the slots `from` to `through`; if `isLast`, no later slot has a value. */
export interface PromiseMessage {
  readonly type: 'promise';
  readonly term: number;
  /** Values up to here are chosen. */
  readonly commit: number;
  readonly from: number;
  readonly through: number;
  readonly isLast: boolean;
  /** In the order of their slots, each with the ballot under which it was accepted. */
  readonly values: readonly Entry[];
}

/** Phase 2: asks the member to accept these values in consecutive slots. */
export interface Accept {
  readonly type: 'accept';
  readonly term: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
}

/** The values of slots `from` to `through` are on the sender's disk. If `through` is below `from`, only `confirmed` is reported. */
export interface Accepted {
  readonly type: 'accepted';
  readonly term: number;
  readonly from: number;
  readonly through: number;
  /** The sender has every value up to this slot on disk. */
  readonly confirmed: number;
}

/** Shows that the leader is active. Sent to members that got no other message for a while, and to confirm a round of reads. */
export interface Heartbeat {
  readonly type: 'heartbeat';
  readonly term: number;
  readonly commit: number;
  readonly round: number;
}

export interface HeartbeatAnswer {
  readonly type: 'heartbeat-answer';
  readonly term: number;
  readonly round: number;
  /** The sender has every value up to this slot, but possibly not on disk yet. */
  readonly confirmed: number;
}

/** Everything up to `commit` is chosen. Needs no answer. */
export interface Chosen {
  readonly type: 'chosen';
  readonly term: number;
  readonly commit: number;
}

/** The leader hands over: asks the member to start a ballot immediately. */
export interface TakeOver {
  readonly type: 'take-over';
  readonly term: number;
}

/** The sender knows a newer round than the receiver. */
export interface Outdated {
  readonly type: 'outdated';
  readonly term: number;
}

export type PaxosMessage =
  | Poll
  | PollAnswer
  | Prepare
  | PromiseMessage
  | Accept
  | Accepted
  | Heartbeat
  | HeartbeatAnswer
  | Chosen
  | TakeOver
  | Outdated;
