/**
 * The state of a ZAB member, in addition to what all protocols share. Each of the other files in this folder implements a phase
 * of the protocol on it. `three-phase-commit.ts` decides in which order they run.
 *
 * A term is an epoch. ZAB stores three things: the accepted epoch is the term in the hard state, the history is the log, and the
 * current epoch is the term of the last entry, because the first entry of an epoch is appended when the member has synchronized.
 * So the current epoch and the history can't differ after a crash.
 */
import type { Random } from '../../../base/random.ts';
import { GaplessState } from '../common/gapless-state.ts';
import { askedRound } from '../common/lease.ts';
import type { Leadership } from '../common/peer.ts';
import type { DurableState, HardState, Member } from '../core.ts';
import type { CoreOptions } from '../options.ts';
import type { Discovery } from './discovery.ts';
import type { Election } from './election.ts';
import type { ZabMessage } from './messages.ts';
import { ZabPeer } from './peer.ts';

export type ZabLeadership = Leadership<ZabPeer>;

export class ZabState extends GaplessState<ZabMessage, ZabPeer> {
  /** After a restart, a member applies what it knew to be committed, so the history that it reports is short. */
  protected readonly savesCommitIndex = true;
  /** Set while this member looks for a leader. */
  election: Election | null = null;
  /** Set while this member starts an epoch. */
  discovery: Discovery | null = null;
  /** Our log is a prefix of the leader's. So its proposals can be appended, and its commit index applies. */
  isSynchronized = false;
  /** The highest commit index that the leader of this epoch has sent. The entries may still be on their way. */
  #leaderCommit = 0;

  constructor(options: CoreOptions, durable: DurableState, random: Random) {
    super(options, durable, random);
    // A damaged log may lack entries up to its commit index.
    this.commitIndex = Math.max(durable.base.index, Math.min(durable.commitIndex ?? 0, this.log.lastIndex));
  }

  /** Votes can't be split, because all members converge on the same candidate. So the timeout need not be random. */
  override randomizeElectionTimeout(): void {
    this.electionElapsed = 0;
    this.electionTimeout = this.options.electionTicks;
  }

  /** Starts an election on the next tick, instead of after a timeout. */
  expireElectionTimer(): void {
    this.electionElapsed = this.electionTimeout;
  }

  override enterTerm(hardState: HardState): void {
    if (hardState.term > this.term) {
      this.isSynchronized = false;
      this.#leaderCommit = 0;
    }
    super.enterTerm(hardState);
  }

  override becomeFollower(term: number, leader: Member | null): void {
    this.election = null;
    this.discovery = null;
    super.becomeFollower(term, leader);
  }

  /** The leader has committed everything up to `index`. */
  learnCommit(index: number): void {
    this.#leaderCommit = Math.max(this.#leaderCommit, index);
    const known = Math.min(this.#leaderCommit, this.lastIndex);
    if (this.isSynchronized && known > this.commitIndex) this.commitThrough(known);
  }

  /** A lease relies only on the shortest timeout. */
  protected override get hasAdaptiveTimeouts(): boolean {
    return true;
  }

  newPeer(member: Member): ZabPeer {
    return new ZabPeer(member);
  }

  sendHeartbeat(peer: ZabPeer): void {
    peer.isGreeted = true;
    this.send(peer.member, { type: 'ping', term: this.term, commit: this.commitIndex, round: askedRound(this) });
  }

  sendTakeOver(to: Member): void {
    this.send(to, { type: 'hand-over', term: this.term });
  }
}
