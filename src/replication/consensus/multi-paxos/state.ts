/**
 * The state of a Multi-Paxos member, in addition to what all protocols share. Each of the other files in this folder implements a
 * part of the protocol on it. `multi-paxos.ts` decides in which order they run. A term is a round: the number of a ballot.
 */
import { assert } from '../../../base/assert.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { Random } from '../../../base/random.ts';
import { askedRound } from '../common/lease.ts';
import type { Leadership } from '../common/peer.ts';
import { MemberState } from '../common/state.ts';
import { isFilledGap } from '../core.ts';
import type { DurableState, Entry, HardState, LogBase, LogPosition, Member, Progress } from '../core.ts';
import type { CoreOptions } from '../options.ts';
import type { Campaign } from './campaign.ts';
import type { PaxosMessage } from './messages.ts';
import { PaxosPeer } from './peer.ts';
import { ballotOf, Slots } from './slots.ts';
import { SnapshotSourceChooser } from './snapshot-source.ts';

export type PaxosLeadership = Leadership<PaxosPeer>;

export class PaxosState extends MemberState<PaxosMessage, PaxosPeer> {
  readonly log: Slots;
  /**
   * Only the leader of a round can tell which values are chosen. So a restarted member must read the commit index from its disk.
   */
  protected readonly savesCommitIndex = true;
  campaign: Campaign | null = null;
  /** The members that our last ballot found in the promises. The next poll includes their voters, who may offer a snapshot. */
  foundMembers: readonly Member[] = [];
  readonly snapshotSource = new SnapshotSourceChooser();
  /** The candidates to which this member is sending a snapshot. */
  readonly snapshotReceivers = new Set<MemberId>();
  /** Candidates get no offer of a snapshot before this tick. */
  nextOfferAt = 0;
  /** Every slot up to this one is chosen, or accepted in the current leader's ballot. So the leader's commit index applies to them. */
  confirmedIndex: number;
  /** The last index of the contiguous log; see `#findLogEnd`. */
  lastIndex: number;
  #lastTerm: number;

  constructor(options: CoreOptions, durable: DurableState, random: Random) {
    super(options, durable, random);
    this.log = new Slots(durable.base, durable.entries);
    // A damaged log may lack entries up to its commit index.
    this.commitIndex = this.committableThrough(Math.min(durable.commitIndex ?? 0, this.log.contiguousIndex));
    this.confirmedIndex = this.commitIndex;
    this.lastIndex = this.commitIndex;
    this.#lastTerm = this.log.termAt(this.commitIndex) ?? 0;
    this.#findLogEnd(this.commitIndex + 1);
  }

  /** Values after a gap don't count. */
  get receivedIndex(): number {
    return this.confirmedIndex;
  }

  /** Slots don't depend on each other, so the index alone decides. */
  get position(): LogPosition {
    return { term: 0, index: this.log.contiguousIndex };
  }

  /**
   * Values that this member accepted may be missing (rule S11), so its promises could omit a chosen one. This ends when a new value from a
   * later leader is chosen, because everything that older ballots chose comes before it.
   */
  get isHealing(): boolean {
    return this.lostThroughTerm !== null && (this.log.termAt(this.commitIndex) ?? 0) <= this.lostThroughTerm;
  }

  /** Enters a new round. Its leader re-proposes the open values of older ballots. */
  override enterTerm(hardState: HardState): void {
    if (hardState.term > this.term) this.confirmedIndex = this.commitIndex;
    super.enterTerm(hardState);
  }

  override becomeFollower(term: number, leader: Member | null): void {
    this.campaign = null;
    if (leader) {
      this.snapshotSource.forget();
      this.foundMembers = [];
    }
    super.becomeFollower(term, leader);
  }

  /** Accepts values in the current ballot. */
  store(entries: readonly Entry[]): void {
    const [first] = entries;
    if (!first) return;
    for (const entry of entries) {
      assert(entry.index > this.commitIndex, 'a chosen value is never replaced');
      this.log.set(entry);
      this.write(entry);
    }
    this.#findLogEnd(first.index);
  }

  /**
   * Finds the last index of the contiguous log. Values from older ballots that follow a newer leader's value are ignored: that
   * leader had promises from a majority, so none of them can have been chosen.
   */
  #findLogEnd(changedFrom: number): void {
    if (changedFrom <= this.lastIndex) {
      this.lastIndex = this.commitIndex;
      this.#lastTerm = this.log.termAt(this.commitIndex) ?? 0;
    }
    for (let next = this.log.get(this.lastIndex + 1); next; next = this.log.get(this.lastIndex + 1)) {
      if (ballotOf(next) < this.#lastTerm) break;
      this.lastIndex = next.index;
      this.#lastTerm = Math.max(this.#lastTerm, next.term);
    }
    this.#advanceConfirmedIndex();
  }

  #advanceConfirmedIndex(): void {
    for (let next = this.log.get(this.confirmedIndex + 1); next; next = this.log.get(this.confirmedIndex + 1)) {
      if (ballotOf(next) !== this.term) return;
      this.confirmedIndex = next.index;
    }
  }

  /**
   * The highest commit index for values that are chosen up to `index`. It never ends at a filled gap: the term at the commit index tells a
   * new ballot which older values to leave out (adoption.ts), and a gap has none. A value always follows, so this only delays no-ops.
   */
  committableThrough(index: number): number {
    let last = Math.max(index, this.commitIndex);
    while (last > this.commitIndex && isFilledGap(this.log.termAt(last))) last -= 1;
    return last;
  }

  override commitThrough(index: number): void {
    assert(index <= this.log.contiguousIndex, 'only values in memory can be committed');
    super.commitThrough(index);
    this.confirmedIndex = Math.max(this.confirmedIndex, index);
    this.#advanceConfirmedIndex();
    if (index <= this.lastIndex) return;
    this.lastIndex = index;
    this.#lastTerm = this.log.termAt(index) ?? 0;
    this.#findLogEnd(index + 1);
  }

  override install(base: LogBase): void {
    super.install(base);
    this.snapshotSource.forget();
    this.confirmedIndex = Math.max(this.confirmedIndex, base.index);
    this.lastIndex = Math.max(this.lastIndex, base.index);
    this.#findLogEnd(base.index);
    // Installing a snapshot starts a new log on disk, so rewrite the values after it.
    for (const entry of this.log.after(base.index + 1)) this.write(entry);
  }

  /** A lease relies only on the shortest timeout. */
  protected override get hasAdaptiveTimeouts(): boolean {
    return true;
  }

  newPeer(member: Member): PaxosPeer {
    return new PaxosPeer(member, 0, this.commitIndex + 1);
  }

  progressOf({ answeredAt, matchIndex, snapshotInFlight, isPaused }: PaxosPeer): Pick<Progress, 'position' | 'state'> {
    return {
      // A member that hasn't answered in this ballot may not know about it.
      position: answeredAt === null ? null : { term: 0, index: matchIndex },
      state: snapshotInFlight ? 'snapshot' : isPaused || answeredAt === null ? 'probe' : 'replicate',
    };
  }

  sendHeartbeat(peer: PaxosPeer): void {
    peer.heartbeatAt = this.now;
    peer.sentAt = this.now;
    peer.sentCommitIndex = this.commitIndex;
    this.send(peer.member, { type: 'heartbeat', term: this.term, commit: this.commitIndex, round: askedRound(this) });
  }

  /** The target doesn't need every value, because its ballot finds the open ones. */
  canTakeOver({ matchIndex }: PaxosPeer): boolean {
    return matchIndex >= this.commitIndex - this.options.caughtUpEntries && matchIndex >= this.log.base.index;
  }

  sendTakeOver(to: Member): void {
    this.send(to, { type: 'take-over', term: this.term });
  }
}
