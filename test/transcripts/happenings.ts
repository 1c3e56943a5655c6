/**
 * The events in a group, as data. `words.ts` prints them as lines, and `diagram.ts` draws them. Members are identified by their
 * ordinal.
 */
import type { Answer, Entry, LogBase, Persist, Role } from '../../src/replication/consensus/core.ts';
import type { AnyMessage } from '../support/promises.ts';

/** A message between members, or a snapshot that the hosts stream. */
export type Parcel =
  | { readonly type: 'message'; readonly message: AnyMessage }
  | { readonly type: 'snapshot'; readonly term: number; readonly base: LogBase };

export type Happening =
  /** A client or the host sends a request to a member. */
  | { readonly type: 'ask'; readonly member: number; readonly label: string }
  | { readonly type: 'arrival'; readonly from: number; readonly to: number; readonly parcel: Parcel }
  | { readonly type: 'loss'; readonly from: number; readonly to: number; readonly parcel: Parcel; readonly reason: string }
  | { readonly type: 'role'; readonly member: number; readonly role: Role; readonly term: number; readonly leader: number | null }
  /** The member starts a disk write, which is not durable yet. */
  | { readonly type: 'write'; readonly member: number; readonly persist: Persist }
  | { readonly type: 'durable'; readonly member: number; readonly persist: Persist }
  /** If `after` is set, the message is only sent once this write is durable (rule S10). */
  | { readonly type: 'send'; readonly from: number; readonly to: number; readonly parcel: Parcel; readonly after: number | null }
  | { readonly type: 'commit'; readonly member: number; readonly entries: readonly Entry[] }
  /** An asynchronous protocol applies these before a majority has them. */
  | { readonly type: 'apply-early'; readonly member: number; readonly entries: readonly Entry[] }
  | { readonly type: 'install'; readonly member: number; readonly base: LogBase }
  | { readonly type: 'answer'; readonly member: number; readonly label: string; readonly answer: Answer }
  /** A failover discarded entries that the member had applied, so it applies its log again. */
  | { readonly type: 'rollback'; readonly member: number }
  | { readonly type: 'crash'; readonly member: number; readonly lost: number }
  | { readonly type: 'restart'; readonly member: number };

export interface Recorded {
  /** 1 if the event was caused by the arrival above it. */
  readonly depth: 0 | 1;
  readonly happening: Happening;
}
