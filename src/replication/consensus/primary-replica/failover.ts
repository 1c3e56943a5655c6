/**
 * How a replica becomes primary. It first asks the other voters for the end of their logs. Once a majority has answered, the most
 * advanced member claims the next epoch, so that as few writes as possible are lost. Members support a claim only if the claimant's log
 * is at least as up to date as their own. So a new primary has everything that a majority had, and an empty member can't replace existing
 * data.
 */
import type { MemberId } from '../../../base/ids.ts';
import { comparePositions } from '../core.ts';
import type { Member } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import type { FailoverClaim, FailoverInquiry, FailoverOrder, FailoverReport, FailoverSupport } from './messages.ts';
import type { ReplicationState } from './state.ts';

/** Runs once per tick on a member that is not the primary. */
export function tickFailover(state: ReplicationState): void {
  const { options } = state;
  state.electionElapsed += 1;
  // The claimed epoch is not on disk yet, so no claim was sent. Another epoch would only add more disk writes.
  if (state.role === 'candidate' && state.disk.durableHardState.term !== state.term) return;
  const canLeadImmediately = state.role === 'follower' && state.isSoleVoter && !state.isHealing;
  if (state.electionElapsed >= state.electionTimeout || canLeadImmediately) {
    if (state.mayLead) inquire(state);
    else {
      // This member can't take over, but must notice that the primary is gone.
      state.becomeFollower(state.term, null);
      state.randomizeElectionTimeout();
    }
  } else if (state.role === 'pre-candidate') {
    // An inquiry or a report may be lost.
    if (state.electionElapsed % options.heartbeatTicks === 0) sendInquiries(state);
    chooseSuccessor(state);
  }
}

/**
 * The host reports that the process of the primary has exited, so there is no need to wait for a timeout. Voters start one heartbeat
 * interval apart, and retry soon, because others may not have noticed yet.
 */
export function forgetPrimary(state: ReplicationState, id: MemberId): void {
  if (state.role !== 'follower' || state.leader?.id !== id) return;
  state.becomeFollower(state.term, null);
  state.exitedLeader = { id, until: state.now + state.options.electionTicks };
  state.electionElapsed = 0;
  state.electionTimeout = state.options.heartbeatTicks * state.turnAfter(id);
  if (state.electionTimeout === 0 && state.mayLead) inquire(state);
}

function inquire(state: ReplicationState): void {
  state.becomeFollower(state.term, null);
  state.role = 'pre-candidate';
  state.randomizeElectionTimeout();
  state.retryInTurn(2);
  state.reports.set(state.options.id, state.log.position);
  sendInquiries(state);
  chooseSuccessor(state);
}

function sendInquiries(state: ReplicationState): void {
  for (const voter of state.otherVoters)
    if (!state.reports.has(voter.id)) state.send(voter, { type: 'failover-inquiry', term: state.term + 1 });
}

export function onInquiry(state: ReplicationState, from: Member, { term }: FailoverInquiry): void {
  const isWilling = term > state.term && !state.hasActiveLeader && !state.isHealing;
  const { position } = state.log;
  state.send(from, { type: 'failover-report', term: isWilling ? term : state.term, isWilling, position });
}

export function onReport(state: ReplicationState, from: Member, { term, isWilling, position }: FailoverReport): void {
  if (!isWilling && term > state.term) {
    state.becomeFollower(term, null);
    return;
  }
  if (state.role !== 'pre-candidate' || !isWilling || term !== state.term + 1) return;
  state.reports.set(from.id, position);
  chooseSuccessor(state);
}

/** A majority is enough, but wait a moment for the others: one of them may have writes that nobody else has. */
function chooseSuccessor(state: ReplicationState): void {
  const { reports, options, otherVoters, exitedLeader, electionElapsed } = state;
  if (!isQuorum(state.configuration, (id) => reports.has(id))) return;
  const isComplete = otherVoters.every(({ id }) => reports.has(id) || id === exitedLeader?.id);
  if (!isComplete && electionElapsed < options.heartbeatTicks) return;
  let [best, furthest]: [Member | null, typeof state.log.position] = [null, state.log.position];
  for (const voter of otherVoters) {
    const position = reports.get(voter.id);
    if (position && comparePositions(position, furthest) > 0) [best, furthest] = [voter, position];
  }
  if (!best) {
    claim(state, false);
    return;
  }
  state.send(best, { type: 'failover-order', term: state.term, isPlanned: false });
  state.becomeFollower(state.term, null);
}

/** Precondition: the message is from the current epoch. */
export function onOrder(state: ReplicationState, from: Member, { isPlanned }: FailoverOrder): void {
  const isValid = isPlanned ? state.leader?.id === from.id : !state.hasActiveLeader;
  if (isValid && state.role !== 'candidate' && state.self.role === 'voter' && !state.isHealing) claim(state, isPlanned);
}

function claim(state: ReplicationState, isPlanned: boolean): void {
  state.becomeFollower(state.term, null);
  state.enterTerm({ term: state.term + 1, vote: state.options.id });
  state.role = 'candidate';
  state.randomizeElectionTimeout();
  const { term } = state;
  const { position } = state.log;
  // The position must survive a crash. Otherwise, this member could restart with a shorter log and still use the support.
  for (const voter of state.otherVoters) state.sendAfterPersist(voter, { type: 'failover-claim', term, position, isPlanned });
}

/** Precondition: the message is from the current epoch. */
export function onClaim(state: ReplicationState, from: Member, { position }: FailoverClaim): void {
  const { term, vote } = state.hardState;
  const canVote = vote === null ? state.leader === null : vote === from.id;
  // A member that lost entries can't tell which logs lack them (rule S11).
  const isGranted = canVote && comparePositions(position, state.log.position) >= 0 && !state.isHealing;
  if (!isGranted) {
    state.send(from, { type: 'failover-support', term, isGranted });
    return;
  }
  state.enterTerm({ term, vote: from.id });
  state.restartElectionTimer();
  state.sendAfterPersist(from, { type: 'failover-support', term, isGranted });
}

/** Precondition: the message is from the current epoch. */
export function onSupport(state: ReplicationState, from: Member, { isGranted }: FailoverSupport): void {
  if (state.role !== 'candidate') return;
  state.supports.set(from.id, isGranted);
  leadIfSupported(state);
}

/** Our own support counts once it is on disk. Before that, a crash could let us support another member in this epoch (rule S10). */
export function countOwnSupportIfDurable(state: ReplicationState): void {
  const { term, vote } = state.disk.durableHardState;
  if (state.role !== 'candidate' || term !== state.term || vote !== state.options.id) return;
  state.supports.set(state.options.id, true);
  leadIfSupported(state);
}

function leadIfSupported(state: ReplicationState): void {
  const { supports, configuration } = state;
  if (isQuorum(configuration, (id) => supports.get(id) === true)) {
    supports.clear();
    const peers = new Map(state.othersInConfiguration.map((member) => [member.id, state.newPeer(member)]));
    state.becomeLeader(peers);
    for (const peer of peers.values()) state.sendHeartbeat(peer);
  } else if (!isQuorum(configuration, (id) => id !== state.recentlyExited && supports.get(id) !== false)) {
    state.becomeFollower(state.term, null);
    state.retryInTurn(1);
  }
}
