/**
 * The state of a Raft member, in addition to what all protocols share. Each of the other files in this folder implements a part
 * of the protocol on it. `raft.ts` decides in which order they run.
 */
import type { MemberId } from '../../../base/ids.ts';
import { GaplessState } from '../common/gapless-state.ts';
import { askedRound } from '../common/lease.ts';
import type { Leadership } from '../common/peer.ts';
import type { Member } from '../core.ts';
import type { PreVoteRequest, RaftMessage } from './messages.ts';
import { RaftPeer } from './peer.ts';

export type RaftLeadership = Leadership<RaftPeer>;

export class RaftState extends GaplessState<RaftMessage, RaftPeer> {
  /** A new leader finds the commit index by committing its own first entry, so it isn't stored on disk. */
  protected readonly savesCommitIndex = false;
  /**
   * A pre-vote request left unanswered because the leader seemed active. It is answered if the leader turns out to have exited,
   * and dropped with the leader's next message.
   */
  unansweredPreVote: { readonly from: Member; readonly message: PreVoteRequest } | null = null;
  /** The votes received in this campaign. */
  readonly votes = new Map<MemberId, boolean>();

  override becomeFollower(term: number, leader: Member | null): void {
    this.votes.clear();
    if (leader) this.unansweredPreVote = null;
    super.becomeFollower(term, leader);
  }

  /** A lease relies only on the shortest timeout. */
  protected override get hasAdaptiveTimeouts(): boolean {
    return true;
  }

  newPeer(member: Member): RaftPeer {
    return new RaftPeer(member, this.lastIndex);
  }

  sendHeartbeat(peer: RaftPeer): void {
    const commit = Math.min(peer.matchIndex, this.commitIndex);
    peer.sentCommitIndex = Math.max(peer.sentCommitIndex, commit);
    this.send(peer.member, { type: 'heartbeat-request', term: this.term, commit, context: askedRound(this) });
  }

  sendTakeOver(to: Member): void {
    this.send(to, { type: 'timeout-now', term: this.term });
  }
}
