/**
 * Configuration changes (rule S1, Raft thesis §4). A configuration applies as soon as it is in the log. Two rules make this safe:
 *
 * - It differs from the previous one by one member, so any two majorities of them overlap.
 * - It is proposed only after the previous one and an entry of this leader are committed, so at most two configurations are in
 *   use.
 *
 * The leader notifies removed members before it stops tracking them.
 */
import type { MemberId } from '../../../base/ids.ts';
import { refuse } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { changeConfiguration, encodeConfiguration, findMember } from '../configuration.ts';
import type { Configuration, ConfigurationChange, RefusalReason } from '../core.ts';
import { isQuorum } from '../quorum.ts';
import type { Leadership, Peer } from './peer.ts';
import { hasCommittedInTerm } from './reads.ts';
import type { MemberState } from './state.ts';
import { mostUpToDateVoter } from './transfer.ts';

export function changeMembers(
  state: MemberState,
  leadership: Leadership,
  request: number,
  change: ConfigurationChange,
  expectedIndex: number,
): void {
  const next = validateChange(state, leadership, change, expectedIndex);
  if (!next.ok) {
    state.refuse(request, next.reason);
    return;
  }
  const { index, term } = state.appendAsLeader(leadership, 'configuration', encodeConfiguration(next.value));
  updatePeers(state, leadership);
  state.answer({ type: 'configuration-appended', request, index, term });
}

function validateChange(
  state: MemberState,
  leadership: Leadership,
  change: ConfigurationChange,
  expectedIndex: number,
): Result<Configuration, RefusalReason> {
  const { configuration, commitIndex } = state;
  if (state.transfer) return refuse('transferring');
  if (state.isSwitchingProtocol) return refuse('switching-protocol');
  if (!hasCommittedInTerm(state, leadership)) return refuse('no-commit-in-term');
  if (configuration.index > commitIndex) return refuse('change-in-flight');
  if (configuration.index !== expectedIndex) return refuse('configuration-index-mismatch');
  const next = changeConfiguration(configuration, change, state.lastIndex + 1);
  if (!next.ok) return next;
  if (change.type === 'promote') {
    const peer = leadership.peers.get(change.id);
    if (!peer || !isCaughtUp(state, peer)) return refuse('not-caught-up');
  }
  const wouldHaveQuorum = isQuorum(next.value, (id) => isResponsive(state, leadership, id));
  if (change.type !== 'add-learner' && !wouldHaveQuorum) return refuse('would-lose-quorum');
  return next;
}

/** True if the member answers and is only a few entries behind the leader. */
export function isCaughtUp({ options, lastIndex, now }: MemberState, peer: Peer): boolean {
  return peer.answeredWithin(options.electionTicks, now) && peer.matchIndex >= lastIndex - options.caughtUpEntries;
}

function isResponsive(state: MemberState, leadership: Leadership, id: MemberId): boolean {
  if (id === state.options.id) return true;
  return leadership.peers.get(id)?.answeredWithin(state.options.electionTicks, state.now) ?? false;
}

/** False if the leader no longer gets answers from a majority. It must then step down, because there may be a new leader. */
export function hasActiveQuorum(state: MemberState, leadership: Leadership): boolean {
  if (state.now - leadership.since < state.options.electionTicks) return true;
  return isQuorum(state.configuration, (id) => isResponsive(state, leadership, id));
}

/** Tracks the other members of the latest configuration, and removed members until they have been notified. */
function updatePeers(state: MemberState, { peers }: Leadership): void {
  const { configuration } = state;
  for (const member of state.othersInConfiguration) {
    const peer = peers.get(member.id);
    if (peer) peer.member = member;
    else peers.set(member.id, state.newPeer(member));
  }
  for (const peer of peers.values()) {
    if (!findMember(configuration, peer.member.id)) peer.removalIndex ??= configuration.index;
  }
}

/**
 * Advances by one tick. Stops tracking a removed member one election timeout after its removal was committed. By then, the leader
 * has notified it many times.
 */
export function tickPeers(state: MemberState, { peers }: Leadership): void {
  const { now, options, commitIndex } = state;
  for (const [id, peer] of peers) {
    if (peer.matchIndex >= state.log.base.index || !peer.answeredWithin(options.electionTicks, now)) peer.pastEntries = [];
    if (peer.removalIndex === null || peer.removalIndex > commitIndex) continue;
    peer.ticksSinceRemoval += 1;
    if (peer.ticksSinceRemoval >= options.electionTicks) peers.delete(id);
  }
}

/** A removed leader steps down once its removal is committed, and names a successor so that no timeout is needed. */
export function stepDownIfRemoved(state: MemberState, leadership: Leadership): boolean {
  const { configuration } = state;
  if (configuration.index > state.commitIndex || findMember(configuration, state.options.id)) return false;
  for (const peer of leadership.peers.values()) state.sendHeartbeat(peer);
  const heir = mostUpToDateVoter(state, leadership);
  const peer = heir && leadership.peers.get(heir.id);
  if (peer && state.canTakeOver(peer)) state.sendTakeOver(peer.member);
  state.becomeFollower(state.term, null);
  return true;
}
