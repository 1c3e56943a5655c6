/**
 * Elections (Raft paper §5.2, §5.4.1), with pre-vote (thesis §9.6) and leader stickiness: votes are rejected while a leader is
 * active (thesis §4.2.3). Pre-vote alone is not enough: a member that can send to the others but not receive from the leader
 * could still replace the leader.
 */
import type { MemberId } from '../../../base/ids.ts';
import { comparePositions } from '../core.ts';
import type { LogPosition, Member } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import type { PreVoteRequest, PreVoteResponse, TimeoutNow, VoteRequest, VoteResponse } from './messages.ts';
import { RaftPeer } from './peer.ts';
import type { RaftState } from './state.ts';

/** Runs once per tick on a member that is not the leader. */
export function tickElection(state: RaftState): void {
  state.electionElapsed += 1;
  // The previous campaign is not on disk yet, so no vote was requested. A new term would only add more disk writes.
  if (state.role === 'candidate' && state.disk.durableHardState.term !== state.term) return;
  const canLeadImmediately = state.role === 'follower' && state.isSoleVoter && !state.isHealing;
  if (state.electionElapsed < state.electionTimeout && !canLeadImmediately) return;
  if (state.mayLead) {
    preCampaign(state);
    return;
  }
  // A member that can't campaign must still notice that its leader is gone.
  state.becomeFollower(state.term, null);
  state.randomizeElectionTimeout();
}

/**
 * The host reports that the leader's process has exited, so the election needn't wait for a timeout. To avoid a split vote,
 * voters take turns: one starts immediately, the next a heartbeat later, and so on. Everything else is a normal election. If the
 * leader is alive after all, its next message cancels the election.
 */
export function forgetLeader(state: RaftState, id: MemberId): void {
  if (state.role !== 'follower' || state.leader?.id !== id) return;
  const { unansweredPreVote } = state;
  state.becomeFollower(state.term, null);
  if (!state.mayLead) return;
  state.exitedLeader = { id, until: state.now + state.options.electionTicks };
  state.electionElapsed = 0;
  state.electionTimeout = state.options.heartbeatTicks * state.turnAfter(id);
  // Another voter learned earlier that the leader had exited, and asked while we still followed it.
  if (unansweredPreVote) onPreVoteRequest(state, unansweredPreVote.from, unansweredPreVote.message);
  else if (state.electionTimeout === 0) preCampaign(state);
}

/** Sets the election timer to expire after every other voter has had its turn. */
function waitForOthers(state: RaftState): void {
  state.electionElapsed = 0;
  state.electionTimeout = state.options.heartbeatTicks * (1 + state.otherVoters.length);
}

/** Asks whether this member could win an election. This doesn't change any member's term. */
function preCampaign(state: RaftState): void {
  state.role = 'pre-candidate';
  state.leader = null;
  state.randomizeElectionTimeout();
  state.votes.clear();
  state.votes.set(state.options.id, true);
  if (hasWon(state)) {
    campaign(state, false);
    return;
  }
  if (state.recentlyExited !== null) waitForOthers(state);
  const request: PreVoteRequest = { type: 'pre-vote-request', term: state.term + 1, position: state.log.position };
  for (const voter of state.otherVoters) state.send(voter, request);
}

function campaign(state: RaftState, transfer: boolean): void {
  state.hardState = { term: state.term + 1, vote: state.options.id };
  state.role = 'candidate';
  state.leader = null;
  state.randomizeElectionTimeout();
  state.votes.clear();
  // The position in the request must survive a crash. Otherwise, this member could restart with a shorter log and still use the
  // votes.
  const request: VoteRequest = { type: 'vote-request', term: state.term, position: state.log.position, transfer };
  for (const voter of state.otherVoters) state.sendAfterPersist(voter, request);
}

/** Count our own vote only once it is on disk: after a crash we could otherwise vote twice in this term (rule S10). */
export function countOwnVoteIfDurable(state: RaftState): void {
  const { term, vote } = state.disk.durableHardState;
  if (state.role !== 'candidate' || term !== state.term || vote !== state.options.id) return;
  state.votes.set(state.options.id, true);
  if (hasWon(state)) becomeLeader(state);
}

function becomeLeader(state: RaftState): void {
  const nextIndex = state.lastIndex + 1;
  state.votes.clear();
  state.becomeLeader(new Map(state.othersInConfiguration.map((member) => [member.id, new RaftPeer(member, nextIndex)])));
}

function hasWon(state: RaftState): boolean {
  return isQuorum(state.configuration, (id) => state.votes.get(id) === true);
}

function hasLost(state: RaftState): boolean {
  const gone = state.recentlyExited;
  return !isQuorum(state.configuration, (id) => id !== gone && state.votes.get(id) !== false);
}

function giveUp(state: RaftState): void {
  state.becomeFollower(state.term, null);
  state.retryInTurn(1);
}

function isUpToDate(state: RaftState, position: LogPosition): boolean {
  return comparePositions(position, state.log.position) >= 0;
}

/** The candidate needn't be in our configuration, which may be outdated (thesis §4.1). */
export function onPreVoteRequest(state: RaftState, from: Member, message: PreVoteRequest): void {
  if (message.term > state.term && state.hasActiveLeader) {
    state.unansweredPreVote = { from, message };
    return;
  }
  const granted = message.term > state.term && isUpToDate(state, message.position) && !state.isHealing;
  state.send(from, { type: 'pre-vote-response', term: granted ? message.term : state.term, granted });
  const gone = state.recentlyExited;
  if (gone === null) return;
  if (granted) waitForOthers(state);
  else if (state.role === 'follower' && message.term > state.term && state.mayLead && isNeeded(state, gone)) preCampaign(state);
}

/** True if no other voter can win without our vote. If we reject the others, we must campaign ourselves. */
function isNeeded(state: RaftState, gone: MemberId): boolean {
  return !isQuorum(state.configuration, (id) => id !== gone && id !== state.options.id);
}

export function onPreVoteResponse(state: RaftState, from: Member, message: PreVoteResponse): void {
  if (!message.granted && message.term > state.term) {
    state.becomeFollower(message.term, null);
    return;
  }
  if (state.role !== 'pre-candidate') return;
  if (message.term !== (message.granted ? state.term + 1 : state.term)) return;
  state.votes.set(from.id, message.granted);
  if (hasWon(state)) {
    campaign(state, false);
    return;
  }
  if (hasLost(state)) giveUp(state);
}

/** Precondition: the message is from the current term. */
export function onVoteRequest(state: RaftState, from: Member, message: VoteRequest): void {
  const { vote } = state.hardState;
  const canVote = vote === null ? state.leader === null : vote === from.id;
  // A member that lost entries can't tell which logs lack them, so its vote could elect one that does (rule S11).
  const granted = canVote && isUpToDate(state, message.position) && !state.isHealing;
  const response: VoteResponse = { type: 'vote-response', term: state.term, granted };
  if (!granted) {
    state.send(from, response);
    return;
  }
  state.hardState = { term: state.term, vote: from.id };
  state.restartElectionTimer();
  state.sendAfterPersist(from, response);
}

/** Precondition: the message is from the current term. */
export function onVoteResponse(state: RaftState, from: Member, message: VoteResponse): void {
  if (state.role !== 'candidate') return;
  state.votes.set(from.id, message.granted);
  if (hasWon(state)) {
    becomeLeader(state);
    return;
  }
  if (hasLost(state)) giveUp(state);
}

/** The leader transfers its leadership. This skips the pre-vote, which would fail because the leader is active (thesis §3.10). */
export function onTimeoutNow(state: RaftState, from: Member, message: TimeoutNow): void {
  if (message.term !== state.term || state.role !== 'follower' || state.leader?.id !== from.id) return;
  if (state.self.role === 'voter' && !state.isHealing) campaign(state, true);
}
