/**
 * The messages between members of a Raft group (Raft paper figure 2; thesis §3 to §6, §9.6 for pre-vote).
 *
 * `term` is the sender's current term. In a pre-vote request and the grant for it, it is the term in which the sender of the
 * request would campaign.
 */
import type { Entry, LogPosition } from '../core.ts';

export interface PreVoteRequest {
  readonly type: 'pre-vote-request';
  /** The term of the possible election: one above the sender's current term. */
  readonly term: number;
  /** The end of the sender's log. */
  readonly position: LogPosition;
}

export interface PreVoteResponse {
  readonly type: 'pre-vote-response';
  /** If granted, the requested term. If refused, the current term of the sender, so that an outdated candidate learns it. */
  readonly term: number;
  readonly granted: boolean;
}

export interface VoteRequest {
  readonly type: 'vote-request';
  readonly term: number;
  readonly position: LogPosition;
  /** True if the leader asked for this election (thesis §3.10). Members then vote even though the leader is still active. */
  readonly transfer: boolean;
}

export interface VoteResponse {
  readonly type: 'vote-response';
  readonly term: number;
  readonly granted: boolean;
}

export interface AppendRequest {
  readonly type: 'append-request';
  readonly term: number;
  /** Position of the entry before `entries`. */
  readonly previous: LogPosition;
  readonly commit: number;
  /** Contiguous, starting at previous.index + 1. */
  readonly entries: readonly Entry[];
}

/** Everything up to `matchIndex` equals the leader's log and is durable on the sender. */
export interface AppendAccepted {
  readonly type: 'append-response';
  readonly term: number;
  readonly accepted: true;
  readonly matchIndex: number;
}

/**
 * The logs differ at `rejectedIndex`. The hint allows the leader to skip whole terms: no entry at or before it has a higher term.
 */
export interface AppendRejected {
  readonly type: 'append-response';
  readonly term: number;
  readonly accepted: false;
  readonly rejectedIndex: number;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

export type AppendResponse = AppendAccepted | AppendRejected;

export interface HeartbeatRequest {
  readonly type: 'heartbeat-request';
  readonly term: number;
  /** Never above what the receiver is known to have. */
  readonly commit: number;
  /** Number of the newest round of reads (thesis §6.4). A process never reuses one, and a restarted leader has a new term. */
  readonly context: number;
}

export interface HeartbeatResponse {
  readonly type: 'heartbeat-response';
  readonly term: number;
  readonly context: number;
}

/** The leader asks the receiver to start an election immediately (thesis §3.10). */
export interface TimeoutNow {
  readonly type: 'timeout-now';
  readonly term: number;
}

export type RaftMessage =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | TimeoutNow;
