/**
 * Phase 0, election. Members without a leader announce themselves. Each supports the candidate with the newest history, and switches if a
 * better one announces itself. So they converge on one candidate, and votes can't be split.
 *
 * This changes no epoch and promises nothing, so it needs no disk writes and doesn't disturb an active leader. Safety depends on
 * the next phase only.
 */
import type { MemberId } from '../../../base/ids.ts';
import { comparePositions } from '../core.ts';
import type { LogPosition, Member } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import { askForPromises, discover } from './discovery.ts';
import type { HandOver, Notification } from './messages.ts';
import type { ZabState } from './state.ts';

interface Candidate {
  readonly member: Member;
  /** The end of its history. */
  readonly position: LogPosition;
}

export interface Election {
  /** The best candidate so far; initially often this member. */
  choice: Candidate;
  /** The last notification of each other member. */
  readonly votes: Map<MemberId, Notification>;
  /**
   * The candidate of the previous election, if that election failed: this candidate may be able to send messages but not to receive them.
   */
  readonly ignored: MemberId | null;
}

/** One tick of a member that isn't the leader. */
export function tickElection(state: ZabState): void {
  state.electionElapsed += 1;
  // The epoch isn't on disk yet, so no requests were sent. Starting another epoch would only add more disk writes.
  if (state.role === 'candidate' && state.disk.durableHardState.term !== state.term) return;
  const canLeadImmediately = state.role === 'follower' && state.isSoleVoter && !state.isHealing;
  if (state.electionElapsed < state.electionTimeout && !canLeadImmediately) {
    // Messages may have been lost, and other members may have noticed the leader's failure later than this one.
    if (state.electionElapsed % state.options.heartbeatTicks === 0) repeat(state);
    return;
  }
  if (state.mayLead) {
    look(state);
    return;
  }
  // A member that can't lead must still notice that its leader is gone.
  state.becomeFollower(state.term, null);
  state.randomizeElectionTimeout();
}

function repeat(state: ZabState): void {
  if (state.election) notify(state, state.election);
  if (state.discovery) askForPromises(state, state.discovery);
}

/** The host reports that the leader's process has exited, so there is no need to wait for a timeout. */
export function forgetLeader(state: ZabState, id: MemberId): void {
  if (state.role !== 'follower' || state.leader?.id !== id) return;
  state.becomeFollower(state.term, null);
  if (state.mayLead) look(state);
}

function ownCandidacy({ self, log }: ZabState): Candidate {
  return { member: self, position: log.position };
}

function look(state: ZabState): void {
  const election = startElection(state, ownCandidacy(state));
  notify(state, election);
  discoverIfElected(state, election);
}

function startElection(state: ZabState, choice: Candidate): Election {
  const former = state.election?.choice.member.id ?? null;
  state.role = 'pre-candidate';
  state.leader = null;
  state.discovery = null;
  state.randomizeElectionTimeout();
  state.election = { choice, votes: new Map(), ignored: former === state.options.id ? null : former };
  return state.election;
}

/** Tells everyone that we are a candidate, or tells a candidate that we support it. */
function notify(state: ZabState, { choice }: Election): void {
  const receivers = choice.member.id === state.options.id ? state.otherVoters : [choice.member];
  for (const to of receivers) support(state, to, choice);
}

function support(state: ZabState, to: Member, { member, position }: Candidate): void {
  state.send(to, { type: 'notification', term: state.term, candidate: member.id, position });
}

/** Candidates with equal histories are ordered by id, so that everyone chooses the same one. */
function isBetter(one: Candidate, other: Candidate): boolean {
  const order = comparePositions(one.position, other.position);
  return order > 0 || (order === 0 && one.member.id > other.member.id);
}

export function onNotification(state: ZabState, from: Member, message: Notification): void {
  // A member that lost entries can't tell which histories lack them (rule S11). A candidate ignores notifications until its own attempt
  // is over.
  if (state.hasActiveLeader || state.isHealing || state.role === 'candidate') return;
  if (message.candidate === from.id) onCandidacy(state, { member: from, position: message.position });
  if (!state.election) return;
  state.election.votes.set(from.id, message);
  discoverIfElected(state, state.election);
}

function onCandidacy(state: ZabState, candidate: Candidate): void {
  const { election } = state;
  const own = ownCandidacy(state);
  const isNewEnough = comparePositions(candidate.position, own.position) >= 0;
  if (!state.mayLead) {
    // The candidate may need our vote, although our log doesn't list us as a voter yet.
    if (isNewEnough) support(state, candidate.member, candidate);
  } else if (!election) {
    notify(state, startElection(state, isNewEnough ? candidate : own));
  } else if (candidate.member.id !== election.ignored && isBetter(candidate, election.choice)) {
    const { choice: former } = election;
    election.choice = candidate;
    notify(state, election);
    if (former.member.id !== state.options.id) support(state, former.member, candidate);
  } else if (election.choice.member.id === state.options.id && isBetter(own, candidate)) {
    // It may have missed our announcement.
    support(state, candidate.member, own);
  }
}

function discoverIfElected(state: ZabState, { choice, votes }: Election): void {
  const { id: ownId } = state.options;
  if (choice.member.id !== ownId) return;
  if (!isQuorum(state.configuration, (id) => id === ownId || votes.get(id)?.candidate === ownId)) return;
  // The notifications contain the accepted epochs of a quorum. The new epoch is above all of them.
  discover(state, 1 + Math.max(state.term, ...[...votes.values()].map(({ term }) => term)), false);
}

/** The leader hands over. This skips the election, in which nobody would take part while the leader is active. */
export function onHandOver(state: ZabState, from: Member, { term }: HandOver): void {
  if (term !== state.term || state.role !== 'follower' || state.leader?.id !== from.id) return;
  if (state.self.role === 'voter' && !state.isHealing) discover(state, term + 1, true);
}
