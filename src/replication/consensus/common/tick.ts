/** One tick of a member, which is the same for all protocols except for elections and heartbeats. */
import type { MemberId } from '../../../base/ids.ts';
import { tickGrants } from './lease-grants.ts';
import { hasActiveQuorum, tickPeers } from './membership.ts';
import type { MemberState } from './state.ts';
import { tickStall, tickTransfer } from './transfer.ts';
import { tickReads } from './reads.ts';

type LeadershipOf<State extends MemberState> = NonNullable<State['leadership']>;

/**
 * @param follow runs on members that don't lead, and may start an election
 * @param lead runs on a leader that stays in office, and sends heartbeats
 */
export function tickMember<State extends MemberState>(
  state: State,
  follow: (state: State) => void,
  lead: (state: State, leadership: LeadershipOf<State>) => void,
): void {
  state.now += 1;
  state.trimLog();
  const gaveUp = tickTransfer(state);
  const leadership = state.leadership as LeadershipOf<State> | null;
  if (!leadership) {
    if (state.isPromised) state.electionElapsed += 1;
    else follow(state);
    return;
  }
  tickPeers(state, leadership);
  tickReads(state, leadership);
  tickGrants(state, leadership);
  if (gaveUp || !hasActiveQuorum(state, leadership) || tickStall(state, leadership)) state.becomeFollower(state.term, null);
  else lead(state, leadership);
}

/** A busy leader keeps its followers, and a busy follower counts as active. It confirms neither reads nor a lease. */
export function excuseSilence(state: MemberState, id: MemberId): void {
  const peer = state.leadership?.peers.get(id);
  if (peer && peer.answeredAt !== null) peer.answeredAt = peer.movedAt = state.now;
  else if (state.role === 'follower' && state.leader?.id === id) state.excuseLeader();
}
