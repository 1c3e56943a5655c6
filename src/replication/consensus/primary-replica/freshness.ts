/**
 * Leases and stale reads. Neither needs synchronized clocks: a member compares its clock only with its own earlier timestamps, which the
 * other side returns.
 *
 * - **The lease of the primary.** A replica that answered a ping supports no other primary for an election timeout. So once a majority has answered its pings, the primary knows that it is the only one for a little less than an election timeout, counted from when it sent them.
 * - **Stale reads.** Replicas answer reads themselves. A ping contains the last clock value that the primary received from the replica, so the information in the ping is at least as recent as that value.
 */
import { hasCommittedInTerm } from '../common/reads.ts';
import { isQuorum } from '../quorum.ts';
import type { ReplicationState } from './state.ts';

/** The lease ends before an election timeout, because clocks don't run at the same speed. */
const LEASE_SHARE = 3 / 4;

/** Maximum number of waiting reads. Further ones are rejected as busy. */
const WAITING_READS_MAX = 65_536;

export function hasLease({ leadership, options, clock, configuration }: ReplicationState): boolean {
  if (!leadership) return false;
  const oldest = clock - options.electionTicks * LEASE_SHARE;
  return isQuorum(configuration, (id) => id === options.id || (leadership.peers.get(id)?.confirmedAt ?? -Infinity) > oldest);
}

/** True if this member may answer reads: as the only primary, or as a replica that is recent enough. */
export function hasFreshData(state: ReplicationState): boolean {
  const { leadership, news, clock, options } = state;
  if (leadership) return hasCommittedInTerm(state, leadership) && hasLease(state);
  return news !== null && clock - news.asOf <= options.electionTicks;
}

export function readLocally(state: ReplicationState, request: number): void {
  if (!state.leader) state.refuse(request, 'not-leader');
  else if (state.waitingReads.length >= WAITING_READS_MAX) state.refuse(request, 'busy');
  else state.waitingReads.push(request);
}

export function answerReads(state: ReplicationState): void {
  if (state.waitingReads.length === 0 || !hasFreshData(state)) return;
  const index = state.leadership ? state.applyThrough : (state.news?.index ?? 0);
  for (const request of state.waitingReads) state.answer({ type: 'read-ready', request, index });
  state.waitingReads = [];
}
