/**
 * The state of a member with primary-replica replication, in addition to what all protocols share. Each of the other files in this folder
 * implements a part of the protocol on it. `primary-replica.ts` decides in which order they run.
 *
 * Two indexes divide the log. A majority has everything up to `commitIndex`, so no failover can discard it. Everything up to
 * `applyThrough` is acknowledged and applied. Entries in between are lost if a member without them becomes primary.
 */
import { assert } from '../../../base/assert.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { Random } from '../../../base/random.ts';
import { GaplessState } from '../common/gapless-state.ts';
import type { Leadership } from '../common/peer.ts';
import type { DurableState, Entry, HardState, LogBase, LogPosition, Member } from '../core.ts';
import type { CoreOptions } from '../options.ts';
import { Epochs } from './epochs.ts';
import { hasFreshData } from './freshness.ts';
import type { ReplicationMessage } from './messages.ts';
import { ReplicaPeer } from './peer.ts';

export type PrimaryRole = Leadership<ReplicaPeer>;

export class ReplicationState extends GaplessState<ReplicationMessage, ReplicaPeer> {
  protected readonly savesCommitIndex = false;
  readonly epochs: Epochs;
  /**
   * Ticks, including the time in which the process was suspended. Starts at a random number, so that a value from before a restart is never
   * mistaken for a recent one.
   */
  clock: number;
  readonly #clockAtStart: number;
  /** This member may have confirmed a lease just before it restarted. The disk doesn't record that. */
  readonly #mayHaveConfirmedLease: boolean;
  /** The positions of the voters that are willing to support a failover. */
  readonly reports = new Map<MemberId, LogPosition>();
  /** The answers to our claim. */
  readonly supports = new Map<MemberId, boolean>();
  /** Our log equals that of the current primary up to this index. */
  syncedIndex: number;
  #acknowledgedIndex = 0;
  /** When this member last asked the primary where to continue. */
  resyncAt = Number.NEGATIVE_INFINITY;
  /** From the last ping of the primary: everything that was acknowledged before `asOf` (on our clock) is at or below `index`. */
  news: { readonly asOf: number; readonly index: number } | null = null;
  /** Reads that wait for a newer ping from the primary. */
  waitingReads: number[] = [];

  constructor(options: CoreOptions, durable: DurableState, random: Random) {
    super(options, durable, random);
    this.epochs = new Epochs([durable.base, ...durable.entries]);
    this.syncedIndex = this.commitIndex;
    this.clock = random.uint32() + 1;
    this.#clockAtStart = this.clock;
    this.#mayHaveConfirmedLease = durable.hardState.term > 0 && !options.formerLeader;
  }

  /** After a restart, a primary counts as active until its lease must have ended, or until its process has exited. */
  override get hasActiveLeader(): boolean {
    const mayBeLeased = this.#mayHaveConfirmedLease && this.now < this.options.electionTicks && this.exitedLeader === null;
    return mayBeLeased || super.hasActiveLeader;
  }

  override get applyThrough(): number {
    return Math.max(this.commitIndex, this.#acknowledgedIndex);
  }

  acknowledgeThrough(index: number): void {
    assert(index <= this.lastIndex, 'only entries in the log are acknowledged');
    this.#acknowledgedIndex = Math.max(this.#acknowledgedIndex, index);
  }

  /** The host's clock is ahead if the process was suspended. */
  setClock(ticks: number): void {
    this.clock = Math.max(this.clock, this.#clockAtStart + ticks);
  }

  override enterTerm(hardState: HardState): void {
    if (hardState.term > this.term) {
      this.syncedIndex = this.commitIndex;
      this.news = null;
    }
    super.enterTerm(hardState);
  }

  override becomeFollower(term: number, leader: Member | null): void {
    this.reports.clear();
    this.supports.clear();
    super.becomeFollower(term, leader);
    if (leader) return;
    this.news = null;
    for (const request of this.waitingReads) this.refuse(request, 'not-leader');
    this.waitingReads = [];
  }

  override store(entries: readonly Entry[]): void {
    super.store(entries);
    for (const entry of entries) this.epochs.extend(entry);
  }

  /**
   * Discards the entries after `index`, which the primary doesn't have. Returns false if some of them are applied. Then the host must apply the
   * log again from its disk, and the entries are discarded after that.
   */
  discardAfter(index: number): boolean {
    if (index >= this.lastIndex) return true;
    if (index < this.applyThrough) {
      this.requestRestart();
      return false;
    }
    this.discardedCommands += this.log.slice(index + 1, this.lastIndex).filter(({ kind }) => kind === 'command').length;
    this.truncateFrom(index + 1);
    this.epochs.cutAfter(this.log.position);
    return true;
  }

  override install(base: LogBase): void {
    super.install(base);
    this.epochs.reset(base);
  }

  newPeer(member: Member): ReplicaPeer {
    return new ReplicaPeer(member);
  }

  /** Also confirms the lease, and tells a member that isn't receiving the stream yet where the stream can begin. */
  sendHeartbeat(peer: ReplicaPeer): void {
    const { term, commitIndex: commit, applyThrough: acknowledged, readRound: round, clock: sentAt } = this;
    peer.sentCommitIndex = acknowledged;
    const echo = hasFreshData(this) ? peer.clock : 0;
    const epochs = peer.state === 'probe' ? this.epochs.ends : [];
    this.send(peer.member, { type: 'primary-ping', term, commit, acknowledged, round, sentAt, echo, epochs });
  }

  sendTakeOver(to: Member): void {
    this.send(to, { type: 'failover-order', term: this.term, isPlanned: true });
  }
}
