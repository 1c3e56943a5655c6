/**
 * Phase 1, discovery. The elected member asks for promises to accept nothing from older epochs. It needs them from a quorum, and
 * only from members whose history isn't newer than its own. So its history contains everything that was ever committed.
 */
import { assert } from '../../../base/assert.ts';
import type { MemberId } from '../../../base/ids.ts';
import { comparePositions } from '../core.ts';
import type { Member } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import { endOf, historyOf } from './history.ts';
import type { EpochAccepted, History, NewEpoch } from './messages.ts';
import { ZabPeer } from './peer.ts';
import type { ZabState } from './state.ts';

export interface Discovery {
  readonly transfer: boolean;
  /** The histories of the members that accepted the epoch; null for members that can't follow us. */
  readonly answers: Map<MemberId, History | null>;
}

export function discover(state: ZabState, term: number, transfer: boolean): void {
  state.enterTerm({ term, vote: state.options.id });
  state.role = 'candidate';
  state.leader = null;
  state.election = null;
  state.randomizeElectionTimeout();
  state.discovery = { transfer, answers: new Map() };
  askForPromises(state, state.discovery);
}

/** Requests are sent only after the epoch is on disk. Otherwise, a crash could make us start the same epoch twice. */
export function askForPromises(state: ZabState, { transfer, answers }: Discovery): void {
  for (const voter of state.otherVoters)
    if (!answers.has(voter.id)) state.sendAfterPersist(voter, { type: 'new-epoch', term: state.term, transfer });
}

export function onNewEpoch(state: ZabState, from: Member, { term, transfer }: NewEpoch): void {
  const isRepeated = term === state.term && state.hardState.vote === from.id;
  // A removed or isolated member must not replace an active leader, unless that leader asked for it. A member that lost entries
  // can't tell which histories lack them (rule S11).
  if ((state.hasActiveLeader && !transfer) || state.isHealing) return;
  if (term <= state.term && !isRepeated) {
    state.send(from, { type: 'newer-epoch', term: state.term });
    return;
  }
  if (!isRepeated || state.leader === null) state.becomeFollower(term, null);
  state.enterTerm({ term, vote: from.id });
  state.restartElectionTimer();
  state.sendAfterPersist(from, { type: 'epoch-accepted', term, history: historyOf(state.log, state.commitIndex) });
}

/** Count our own promise only once it is on disk: after a crash, we could otherwise accept the epoch of another member. */
export function countOwnPromiseIfDurable(state: ZabState): void {
  const { term, vote } = state.disk.durableHardState;
  if (!state.discovery || term !== state.term || vote !== state.options.id) return;
  state.discovery.answers.set(state.options.id, []);
  conclude(state, state.discovery);
}

export function onEpochAccepted(state: ZabState, discovery: Discovery, from: Member, { history }: EpochAccepted): void {
  const isNewer = comparePositions(endOf(history), state.log.position) > 0;
  discovery.answers.set(from.id, isNewer ? null : history);
  conclude(state, discovery);
}

/** The member has accepted this epoch from someone else. */
export function onRefusal(state: ZabState, discovery: Discovery, from: Member): void {
  discovery.answers.set(from.id, null);
  conclude(state, discovery);
}

function conclude(state: ZabState, { answers }: Discovery): void {
  if (isQuorum(state.configuration, (id) => (answers.get(id) ?? null) !== null)) {
    lead(state, answers);
  } else if (!isQuorum(state.configuration, (id) => answers.get(id) !== null)) {
    state.becomeFollower(state.term, null);
    state.expireElectionTimer();
  }
}

/** The first entry of the epoch marks the end of the history. No proposal is accepted until a quorum has it. */
function lead(state: ZabState, answers: Discovery['answers']): void {
  assert(state.role === 'candidate', 'a member discovers an epoch before it leads');
  const peers = state.othersInConfiguration.map((member) => {
    const peer = new ZabPeer(member);
    peer.history = answers.get(member.id) ?? null;
    if (peer.history) peer.answeredAt = state.now;
    return [member.id, peer] as const;
  });
  state.discovery = null;
  state.becomeLeader(new Map(peers));
}
