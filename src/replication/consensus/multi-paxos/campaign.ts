/**
 * How a member becomes leader. It first polls the others, which doesn't affect the current leader. Then it starts a ballot, and phase 1
 * covers all open slots at once. Any voter can lead, even one that missed many values: the promises tell it which values may have been
 * chosen, and it proposes them again.
 *
 * It needs promises from a majority of the latest configuration among the reported values. That configuration can change while promises
 * arrive. Each change adds or removes one member, and only after the previous change was chosen. So a majority of one configuration
 * always overlaps with a majority of the next, and sees every value that the other one chose. It also sees all earlier values, because
 * the majority that chooses a configuration has them (docs/how-it-works/safety.md, S1).
 */
import { assert } from '../../../base/assert.ts';
import type { MemberId } from '../../../base/ids.ts';
import { entryBytes } from '../common/log.ts';
import { findMember } from '../configuration.ts';
import type { Configuration, Entry, Member } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import { adopt, latestConfiguration, newerOf } from './adoption.ts';
import type { Poll, PollAnswer, Prepare, PromiseMessage, TakeOver } from './messages.ts';
import { PaxosPeer } from './peer.ts';
import { SlotSet } from './slot-set.ts';
import { UNANSWERED_POLLS_MAX } from './snapshot-source.ts';
import type { PaxosState } from './state.ts';

/** What one member has reported in its promise so far. */
interface PromiseProgress {
  /** The member knows that everything up to this slot is chosen. */
  commit: number;
  readonly slots: SlotSet;
  /** The last slot in which it accepted a value; null until the last part of the promise arrives. */
  lastSlot: number | null;
}

/** Phase 1 of our own ballot, or the poll before it. */
export interface Campaign {
  /** Members that agreed to the poll. */
  readonly pollGrants: Set<MemberId>;
  /** Promises for the ballot. */
  readonly promises: Map<MemberId, PromiseProgress>;
  /** The ballot covers the slots after this one. */
  readonly after: number;
  /** The newest reported value of each slot. */
  readonly found: Map<number, Entry>;
  readonly transfer: boolean;
  /** The latest configuration among the reported values. */
  configuration: Configuration;
}

function newCampaign({ configuration, commitIndex: after }: PaxosState, transfer: boolean): Campaign {
  return { pollGrants: new Set(), promises: new Map(), after, found: new Map(), transfer, configuration };
}

/** A promise counts only if all its parts arrived. */
function isComplete(promise: PromiseProgress | undefined): boolean {
  return promise !== undefined && promise.lastSlot !== null && promise.slots.through >= promise.lastSlot;
}

/** One tick of a member that isn't the leader. */
export function tickElection(state: PaxosState): void {
  state.electionElapsed += 1;
  // The ballot isn't on disk yet, so no request was sent. Another ballot would only add more disk writes.
  if (state.role === 'candidate' && state.disk.durableHardState.term !== state.term) return;
  const canLeadImmediately = state.role === 'follower' && state.isSoleVoter && !state.isHealing;
  if (state.electionElapsed < state.electionTimeout && !canLeadImmediately) {
    // A request or its answer may be lost.
    if (state.campaign && state.role === 'candidate' && state.electionElapsed % state.options.heartbeatTicks === 0)
      askForPromises(state, state.campaign);
    return;
  }
  if (state.mayLead) {
    poll(state);
    return;
  }
  // A member that can't lead must still notice that its leader is gone.
  state.becomeFollower(state.term, null);
  state.randomizeElectionTimeout();
}

/**
 * The host reports that the leader's process has ended, so there is no need to wait for a timeout. Voters start one heartbeat
 * interval apart to avoid a split vote, and retry soon, because others may not have noticed yet.
 */
export function forgetLeader(state: PaxosState, id: MemberId): void {
  if (state.role !== 'follower' || state.leader?.id !== id) return;
  state.becomeFollower(state.term, null);
  state.exitedLeader = { id, until: state.now + state.options.electionTicks };
  state.electionElapsed = 0;
  state.electionTimeout = state.options.heartbeatTicks * state.turnAfter(id);
  if (state.electionTimeout === 0 && state.mayLead) poll(state);
}

function poll(state: PaxosState): void {
  state.role = 'pre-candidate';
  state.leader = null;
  state.randomizeElectionTimeout();
  state.retryInTurn(1);
  const campaign = newCampaign(state, false);
  state.campaign = campaign;
  campaign.pollGrants.add(state.options.id);
  if (isQuorum(campaign.configuration, (id) => campaign.pollGrants.has(id))) {
    beginBallot(state, false);
    return;
  }
  const source = state.snapshotSource.nextPoll(state.now);
  const further = state.foundMembers.filter(
    ({ id, role }) => role === 'voter' && id !== state.options.id && findMember(state.configuration, id)?.role !== 'voter',
  );
  for (const voter of [...state.otherVoters, ...further])
    state.send(voter, { type: 'poll', term: state.term + 1, commit: state.commitIndex, wantsSnapshot: voter.id === source });
}

/** Rejects a candidate that needs values that are no longer in our memory: our promise would be incomplete. It can get a snapshot. */
export function onPoll(state: PaxosState, from: Member, { term, commit, wantsSnapshot }: Poll): void {
  const isWilling = term > state.term && !state.hasActiveLeader && !state.isHealing;
  const granted = isWilling && commit >= state.log.base.index;
  const offersSnapshot = isWilling && !granted && (state.now >= state.nextOfferAt || state.snapshotReceivers.has(from.id));
  state.send(from, { type: 'poll-answer', term: granted ? term : state.term, granted, offersSnapshot });
  if (!offersSnapshot || !wantsSnapshot || state.snapshotReceivers.has(from.id)) return;
  state.snapshotReceivers.add(from.id);
  state.requestSnapshot(from);
}

/** If the transfer has failed, our disk may be the cause. So we pause our offers until the candidate has chosen another source. */
export function onCandidateSnapshotEnded(state: PaxosState, candidate: MemberId, delivered: boolean): void {
  if (!state.snapshotReceivers.delete(candidate) || delivered) return;
  // Polls are less than two election timeouts apart.
  state.nextOfferAt = state.now + 2 * state.options.electionTicks * (UNANSWERED_POLLS_MAX + 1);
}

export function onPollAnswer(state: PaxosState, from: Member, { term, granted, offersSnapshot }: PollAnswer): void {
  if (offersSnapshot && state.leader === null) state.snapshotSource.offered(from.id, state.now + state.options.electionTicks);
  if (!granted && term > state.term) {
    state.becomeFollower(term, null);
    return;
  }
  const { campaign } = state;
  if (state.role !== 'pre-candidate' || !campaign || !granted || term !== state.term + 1) return;
  campaign.pollGrants.add(from.id);
  if (isQuorum(campaign.configuration, (id) => campaign.pollGrants.has(id))) beginBallot(state, false);
}

/** The leader hands over. This skips the poll, which would fail because the leader is active. */
export function onTakeOver(state: PaxosState, from: Member, { term }: TakeOver): void {
  if (term === state.term && state.role === 'follower' && state.leader?.id === from.id && state.mayLead) beginBallot(state, true);
}

function beginBallot(state: PaxosState, transfer: boolean): void {
  state.enterTerm({ term: state.term + 1, vote: state.options.id });
  state.role = 'candidate';
  state.leader = null;
  state.randomizeElectionTimeout();
  const campaign = newCampaign(state, transfer);
  state.campaign = campaign;
  for (const entry of state.log.after(state.commitIndex + 1)) campaign.found.set(entry.index, entry);
  campaign.configuration = configurationFound(state, campaign);
  askForPromises(state, campaign);
}

/** Requests are sent only after the ballot is on disk. Otherwise, a crash could make us start the same ballot twice. */
function askForPromises(state: PaxosState, campaign: Campaign): void {
  state.foundMembers = campaign.configuration.members;
  for (const voter of campaign.configuration.members) {
    const promise = campaign.promises.get(voter.id);
    if (voter.role !== 'voter' || voter.id === state.options.id || isComplete(promise)) continue;
    const from = (promise?.slots.through ?? campaign.after) + 1;
    state.sendAfterPersist(voter, { type: 'prepare', term: state.term, from, transfer: campaign.transfer });
  }
}

/** Handles a prepare request of the current round. */
export function onPrepare(state: PaxosState, from: Member, { term, from: first }: Prepare): void {
  // Two members started the same ballot, so neither may get a majority.
  if (state.role === 'candidate') state.retryInTurn(1);
  const { vote } = state.hardState;
  const canVote = vote === null ? state.leader === null : vote === from.id;
  // A member that lost values can't tell which ones (rule S11), and one that dropped values from memory can't report them.
  if (!canVote || state.isHealing || first <= state.log.base.index) return;
  state.enterTerm({ term, vote: from.id });
  state.restartElectionTimer();
  // The request was repeated while the answer waits for our disk. A promise can be as long as the log.
  const durable = state.disk.durableHardState;
  if (vote !== null && (durable.term !== term || durable.vote !== vote)) return;
  const { commitIndex: commit, log, options } = state;
  let part: Entry[] = [];
  let partFrom = first;
  let bytes = 0;
  for (const value of log.after(first)) {
    bytes += entryBytes(value);
    if (bytes > options.appendBytesMax && part.length > 0) {
      const through = value.index - 1;
      state.sendAfterPersist(from, { type: 'promise', term, commit, from: partFrom, through, isLast: false, values: part });
      [part, partFrom, bytes] = [[], value.index, entryBytes(value)];
    }
    part.push(value);
  }
  const through = Math.max(partFrom - 1, log.topIndex);
  state.sendAfterPersist(from, { type: 'promise', term, commit, from: partFrom, through, isLast: true, values: part });
}

export function onPromise(state: PaxosState, from: Member, message: PromiseMessage): void {
  const { campaign } = state;
  if (state.role !== 'candidate' || !campaign) return;
  const promise = campaign.promises.get(from.id) ?? { commit: 0, slots: new SlotSet(campaign.after), lastSlot: null };
  if (isComplete(promise)) return;
  campaign.promises.set(from.id, promise);
  promise.commit = Math.max(promise.commit, message.commit);
  promise.slots.add(message.from, message.through);
  if (message.isLast) promise.lastSlot = message.through;
  // A long promise needs time to arrive.
  state.electionElapsed = 0;
  for (const value of message.values) campaign.found.set(value.index, newerOf(campaign.found.get(value.index), value));
  // This takes time for all values found so far, so it isn't done for each part.
  if (isComplete(promise)) leadIfPromised(state, campaign);
}

/** Our own promise counts once it is on disk. Before that, a crash could let us promise the same round to another member (rule S10). */
export function countOwnPromiseIfDurable(state: PaxosState): void {
  const { campaign, disk, options } = state;
  const { term, vote } = disk.durableHardState;
  if (state.role !== 'candidate' || !campaign || term !== state.term || vote !== options.id) return;
  campaign.promises.set(options.id, { commit: state.commitIndex, slots: new SlotSet(campaign.after), lastSlot: campaign.after });
  leadIfPromised(state, campaign);
}

function valuesToPropose(state: PaxosState, { found }: Campaign): Entry[] {
  return adopt(found, state.commitIndex, state.log.termAt(state.commitIndex) ?? 0, state.term);
}

function configurationFound(state: PaxosState, campaign: Campaign): Configuration {
  return latestConfiguration(valuesToPropose(state, campaign), state.log.configurationAt(state.commitIndex));
}

function leadIfPromised(state: PaxosState, campaign: Campaign): void {
  const { configuration } = campaign;
  campaign.configuration = configurationFound(state, campaign);
  if (configuration.index !== campaign.configuration.index) askForPromises(state, campaign);
  if (!isQuorum(campaign.configuration, (id) => isComplete(campaign.promises.get(id)))) return;
  // Its promotion was never chosen, and another value has replaced it.
  if (findMember(campaign.configuration, state.options.id)?.role === 'learner') return;
  const values = valuesToPropose(state, campaign);
  state.store(values);
  assert(state.lastIndex === state.commitIndex + values.length, 'what a new ballot proposes has no gaps');
  const chosenIndex = Math.max(...[...campaign.promises.values()].filter(isComplete).map(({ commit }) => commit));
  if (chosenIndex > state.commitIndex) state.commitThrough(chosenIndex);
  becomeLeader(state, campaign);
}

function becomeLeader(state: PaxosState, { promises }: Campaign): void {
  const peers = new Map<MemberId, PaxosPeer>();
  for (const member of state.othersInConfiguration) {
    const promise = promises.get(member.id);
    const peer = new PaxosPeer(member, promise?.commit ?? 0, (promise?.commit ?? state.commitIndex) + 1);
    if (promise) peer.answeredAt = state.now;
    peers.set(member.id, peer);
  }
  state.campaign = null;
  state.becomeLeader(peers);
}
