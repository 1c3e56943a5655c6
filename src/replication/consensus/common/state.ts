/**
 * The state that every member keeps, regardless of protocol, and the effects of the current step. The other files in this folder
 * operate on it for all protocols. Each protocol extends it with its own log and leader election.
 */
import { assert } from '../../../base/assert.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { Random } from '../../../base/random.ts';
import { findMember } from '../configuration.ts';
import type {
  Answer,
  Configuration,
  DurableState,
  Effects,
  EntriesToRead,
  Entry,
  EntryKind,
  Envelope,
  Event,
  HardState,
  LogBase,
  LogPosition,
  Member,
  Persist,
  Progress,
  RefusalReason,
  Role,
  SnapshotToSend,
} from '../core.ts';
import type { LeaseMessage } from '../lease-message.ts';
import { assertOptions } from '../options.ts';
import type { CoreOptions } from '../options.ts';
import { voterIds } from '../quorum.ts';
import { DiskLedger } from './disk-ledger.ts';
import { LeaderSilence } from './leader-silence.ts';
import { promiseTicks } from './lease.ts';
import { Grants } from './lease-grants.ts';
import type { Holding } from './lease-holder.ts';
import { ENTRIES_PER_APPEND_MAX, entryBytes, totalBytes } from './log.ts';
import type { Log } from './log.ts';
import type { LeadershipTransfer, Leadership, Peer } from './peer.ts';
import { settleTransfer } from './transfer.ts';
import { PastLog } from './past-log.ts';

const NO_PAYLOAD = new Uint8Array(0);
/** Entries from the disk take memory of their own until they have arrived, so their window is smaller. */
const PAST_MESSAGES_IN_FLIGHT_MAX = 8;

/** Most lists of most steps are empty. They share this one, and the state keeps its own. */
const NONE: readonly never[] = [];

function orNone<Item>(list: readonly Item[]): readonly Item[] {
  return list.length === 0 ? NONE : list;
}

export abstract class MemberState<Message = unknown, PeerType extends Peer = Peer> {
  readonly options: CoreOptions;
  readonly random: Random;
  readonly disk: DiskLedger;
  readonly past: PastLog;
  /** A damaged disk lost entries of terms up to this one; null if nothing was lost (rule S11). */
  protected readonly lostThroughTerm: number | null;
  /** The newest known term, and the member that got our vote. */
  hardState: HardState;
  role: Role = 'follower';
  leader: Member | null = null;
  leadership: Leadership<PeerType> | null = null;
  transfer: LeadershipTransfer | null = null;
  /** Everything up to this index is known to be committed. */
  commitIndex: number;
  /** Ticks since the start. */
  now = 0;
  electionElapsed = 0;
  electionTimeout = 0;
  readonly #silence: LeaderSilence;
  /** The shortest timeout when `electionTimeout` was drawn for the current leader; null if it was drawn without a leader. */
  #drawnFor: number | null = null;
  /** The former leader, whose process has reportedly exited. Until `until`, elections use short timeouts. */
  exitedLeader: { readonly id: MemberId; readonly until: number } | null = null;
  /** Until this tick, a leader may rely on this member not to vote or campaign (lease.ts). */
  promisedUntil: number;
  /** What the host has last reported with `clock`. */
  leaseClock = 0;
  /** The lease that this follower has, or has asked for. */
  holding: Holding | null = null;
  /** The leader has reportedly exited, but our promise to it still holds. */
  deferredExit: MemberId | null = null;
  /** The newest round of reads. It only increases, so that no number is reused. */
  readRound = 0;
  discardedCommands = 0;
  /** Entries up to this one were returned in `committed`. */
  #emittedIndex: number;
  #messages: Envelope<Message>[] = [];
  #messagesAfterPersist: Envelope<Message>[] = [];
  #leaseMessages: Envelope<LeaseMessage>[] = [];
  #answers: Answer[] = [];
  #snapshotsToSend: SnapshotToSend[] = [];
  #entriesToRead: EntriesToRead[] = [];
  #install: LogBase | null = null;
  #mustRestart = false;
  #truncateFrom: number | null = null;
  #written: Entry[] = [];
  #committed: Entry[] = [];

  constructor(options: CoreOptions, durable: DurableState, random: Random) {
    assertOptions(options);
    this.options = options;
    this.random = random;
    this.disk = new DiskLedger(durable.hardState);
    this.past = new PastLog(durable.base);
    this.lostThroughTerm = durable.lostThroughTerm ?? null;
    this.hardState = durable.hardState;
    this.commitIndex = durable.base.index;
    this.#emittedIndex = durable.base.index;
    this.#silence = new LeaderSilence(options);
    this.leader = options.formerLeader ?? null;
    this.promisedUntil = options.mayHavePromised === true && durable.hardState.term > 0 ? promiseTicks(options) : 0;
    this.randomizeElectionTimeout();
  }

  abstract readonly log: Log;
  abstract readonly lastIndex: number;
  /** Up to here, the log is known to equal that of the current term's leader. It may not be on disk yet. */
  abstract readonly receivedIndex: number;
  /** As `CoreStatus` defines it. */
  abstract readonly position: LogPosition;
  /** Entries that this member acknowledged may be missing, so it doesn't take part in elections (rule S11). */
  abstract readonly isHealing: boolean;
  /** Whether the commit index is written to disk with the log. */
  protected abstract readonly savesCommitIndex: boolean;

  /** Adds entries to the log. The next persist writes them. */
  abstract store(entries: readonly Entry[]): void;
  /** A member that the latest configuration added. */
  abstract newPeer(member: Member): PeerType;
  abstract progressOf(peer: PeerType): Pick<Progress, 'position' | 'state'>;
  /** Also confirms leadership for the newest round of reads. */
  abstract sendHeartbeat(peer: PeerType): void;
  /** Whether the member has enough of the log to become leader quickly. */
  abstract canTakeOver(peer: PeerType): boolean;
  /** Tells the member to start an election immediately. */
  abstract sendTakeOver(to: Member): void;

  get term(): number {
    return this.hardState.term;
  }

  /** Entries up to this one may be applied. Asynchronous protocols don't wait until they are committed. */
  get applyThrough(): number {
    return this.commitIndex;
  }

  /** The latest configuration in the log, committed or not. Votes are counted by it (rule S1). */
  get configuration(): Configuration {
    return this.log.configurationAt(this.lastIndex);
  }

  /** The log contains the entry that ends this protocol. Nothing that follows it would have an effect. */
  get isSwitchingProtocol(): boolean {
    return (this.configuration.protocol?.since ?? 0) > (this.options.protocolSince ?? 0);
  }

  get self(): Member {
    const { id, name } = this.options;
    return findMember(this.configuration, id) ?? { id, name, role: 'learner' };
  }

  get othersInConfiguration(): Member[] {
    return this.configuration.members.filter((member) => member.id !== this.options.id);
  }

  get otherVoters(): Member[] {
    return this.othersInConfiguration.filter((member) => member.role === 'voter');
  }

  get isSoleVoter(): boolean {
    const voters = voterIds(this.configuration);
    return voters.length === 1 && voters[0] === this.options.id;
  }

  /**
   * Voters may lead. So may a member whose removal is in its log but not known to be committed: without its vote for the
   * remaining members, the removal might never be committed (Raft thesis §4.2.2). It doesn't count its own vote.
   */
  get mayLead(): boolean {
    if (this.isHealing) return false;
    if (this.self.role === 'voter') return true;
    const { index } = this.configuration;
    return index > this.commitIndex && findMember(this.log.configurationAt(index - 1), this.options.id)?.role === 'voter';
  }

  /** Only the leader can release this member from a promise, by transferring its leadership. A sole voter has no other leader. */
  get isPromised(): boolean {
    return this.now < this.promisedUntil && this.role === 'follower' && !this.isSoleVoter;
  }

  /** False for protocols whose leader relies on its followers to wait for electionTicks. */
  protected get hasAdaptiveTimeouts(): boolean {
    return false;
  }

  /** The shortest time without a message from the leader after which this member starts an election. */
  get #patienceTicks(): number {
    return this.hasAdaptiveTimeouts ? this.#silence.timeoutTicks : this.options.electionTicks;
  }

  /**
   * True if the leader was active within the shortest election timeout. This member then rejects other candidates (Raft thesis
   * §4.2.3).
   */
  get hasActiveLeader(): boolean {
    if (this.leadership !== null || this.isPromised) return true;
    return this.leader !== null && this.electionElapsed < Math.min(this.#patienceTicks, this.options.electionTicks);
  }

  /**
   * After the process of leader `gone` exits, the other voters start elections one after another. Returns this member's position
   * in that order, starting at 0.
   */
  turnAfter(gone: MemberId): number {
    const turns = voterIds(this.configuration).filter((voter) => voter !== gone);
    return Math.max(0, turns.indexOf(this.options.id));
  }

  /** The leader whose process has exited, as long as elections use short timeouts. */
  get recentlyExited(): MemberId | null {
    return this.exitedLeader !== null && this.now < this.exitedLeader.until ? this.exitedLeader.id : null;
  }

  /**
   * If the leader has just exited, shortens the election timer: the remaining voters start one heartbeat apart, the first after
   * `heartbeats`.
   */
  retryInTurn(heartbeats: number): void {
    const gone = this.recentlyExited;
    if (gone === null) return;
    const ticks = this.options.heartbeatTicks * (heartbeats + this.turnAfter(gone));
    this.electionTimeout = Math.min(this.electionTimeout, this.electionElapsed + ticks);
  }

  randomizeElectionTimeout(): void {
    this.electionElapsed = 0;
    const { electionTicks, adaptiveTicks } = this.options;
    // Polls write nothing to disk, so they can be repeated sooner than campaigns. The other members may notice the failure of the leader
    // later.
    const isPoll = this.hasAdaptiveTimeouts && (this.role === 'pre-candidate' || this.now === 0);
    const ticks = isPoll ? (adaptiveTicks?.min ?? electionTicks) : electionTicks;
    this.electionTimeout = ticks + this.random.below(ticks);
    this.#drawnFor = null;
  }

  /**
   * Draws a timeout that fits the current leader. Each voter has its own part of the range, so that they don't start at the same time and
   * split the votes.
   */
  #followLeader(leader: Member): void {
    if (!this.hasAdaptiveTimeouts || !this.options.adaptiveTicks) return;
    this.#silence.heard(leader.id, this.now);
    const patienceTicks = this.#patienceTicks;
    if (this.#drawnFor === patienceTicks) return;
    const part = Math.max(1, Math.floor(patienceTicks / Math.max(1, voterIds(this.configuration).length - 1)));
    this.electionTimeout = patienceTicks + part * this.turnAfter(leader.id) + this.random.below(Math.max(1, part - 1));
    this.#drawnFor = patienceTicks;
  }

  /** The leader is busy. Its silence neither starts an election nor makes later timeouts longer. */
  excuseLeader(): void {
    this.electionElapsed = 0;
    this.#silence.excuse(this.now);
  }

  /** Restarts the election timer, after a message from the leader or a vote for a candidate. */
  restartElectionTimer(): void {
    // The short timeout used after a leader exits could expire between two heartbeats. The timeout for a silent leader could expire
    // before the candidate that we voted for has written to its disk.
    const isShort = this.leader === null && this.hasAdaptiveTimeouts && this.options.adaptiveTicks !== undefined;
    if (this.exitedLeader || isShort) this.randomizeElectionTimeout();
    this.exitedLeader = null;
    this.electionElapsed = 0;
  }

  enterTerm(hardState: HardState): void {
    assert(hardState.term >= this.term, 'a term never decreases');
    this.hardState = hardState;
  }

  /** Follows `leader`, or nobody if it is null, in `term`, which is never below the current one. */
  becomeFollower(term: number, leader: Member | null): void {
    if (term > this.term) this.enterTerm({ term, vote: null });
    const { leadership } = this;
    if (leader && leader.id !== this.leader?.id) this.#drawnFor = null;
    // Keep the election timer of a follower, so that rejected candidates can't delay its own election.
    if (this.role !== 'follower') this.randomizeElectionTimeout();
    this.role = 'follower';
    this.leader = leader;
    this.leadership = null;
    if (leadership) {
      // Leadership was never confirmed for these reads: another member may already have been the leader when they arrived.
      for (const request of [...(leadership.readRound?.requests ?? []), ...leadership.waitingReads])
        this.refuse(request, 'not-leader');
      if (leadership.grants.heldChange) this.refuse(leadership.grants.heldChange.request, 'not-leader');
    }
    if (!leader) return;
    this.deferredExit = null;
    this.restartElectionTimer();
    this.#followLeader(leader);
    settleTransfer(this, leader);
  }

  /** The first entry of a leader is a no-op. Once that is committed, so is everything before it (Raft paper §8). */
  becomeLeader(peers: Map<MemberId, PeerType>): void {
    assert(this.role === 'candidate', 'only a candidate becomes leader');
    const { commitIndex, lastIndex, now } = this;
    this.role = 'leader';
    this.leader = this.self;
    this.exitedLeader = null;
    this.leadership = {
      peers,
      noopIndex: lastIndex + 1,
      since: now,
      stalledTicks: 0,
      awaited: { index: commitIndex, since: now },
      uncommittedBytes: totalBytes(this.log.slice(commitIndex + 1, lastIndex)),
      waitingReads: [],
      readRound: null,
      quickest: null,
      lease: this.options.readsUnderLease === true ? [] : null,
      grants: new Grants(),
    };
    settleTransfer(this, this.self);
    this.appendAsLeader(this.leadership, 'noop', NO_PAYLOAD);
  }

  /** For messages that can be sent immediately. */
  send(to: Member, message: Message): void {
    this.#messages.push({ to, message });
  }

  /** For messages that make a promise. They are sent only after everything they promise is on disk (rule S10). */
  sendAfterPersist(to: Member, message: Message): void {
    this.#messagesAfterPersist.push({ to, message });
  }

  sendAboutLease(to: Member, message: LeaseMessage): void {
    this.#leaseMessages.push({ to, message });
  }

  answer(answer: Answer): void {
    this.#answers.push(answer);
  }

  refuse(request: number, reason: RefusalReason): void {
    this.answer({ type: 'refused', request, reason, leader: this.leader });
  }

  /** The snapshot must be recent enough that the entries after it are kept until it arrives. */
  requestSnapshot(to: Member): void {
    const { log, past, commitIndex, options } = this;
    const indexMin = past.floor < log.base.index ? past.floor : Math.min(commitIndex, log.excessThrough(options.logBytesMax / 8));
    this.#snapshotsToSend.push({ to, term: this.term, indexMin });
  }

  /** The entries of the next message to a member, at most up to `through`. There are none while the host reads them from its disk. */
  entriesFor(peer: PeerType, from: number, through = this.lastIndex): readonly Entry[] {
    const last = Math.min(through, from + ENTRIES_PER_APPEND_MAX - 1);
    const entries = from > this.log.base.index ? this.log.slice(from, last) : this.#pastEntries(peer, from, last);
    let bytes = 0;
    const excess = entries.findIndex((entry) => (bytes += entryBytes(entry)) > this.options.appendBytesMax);
    return excess === -1 ? entries : entries.slice(0, Math.max(1, excess));
  }

  #pastEntries(peer: PeerType, from: number, through: number): readonly Entry[] {
    const start = from - (peer.pastEntries[0]?.index ?? 0);
    if (peer.pastEntries[start]) return peer.pastEntries.slice(start, start + through - from + 1);
    if (peer.isReading || peer.inflightCount >= PAST_MESSAGES_IN_FLIGHT_MAX) return NONE;
    peer.isReading = true;
    this.#entriesToRead.push({ to: peer.member.id, from });
    return NONE;
  }

  onEntriesRead({ to, from, entries }: Extract<Event, { type: 'entries-read' }>): void {
    const peer = this.leadership?.peers.get(to);
    if (!peer?.isReading) return;
    peer.isReading = false;
    peer.pastEntries = this.past.verified(from, entries);
  }

  /** Appends an entry of the current term, as leader. */
  appendAsLeader(leadership: Leadership, kind: EntryKind, payload: Uint8Array): Entry {
    const entry: Entry = { index: this.lastIndex + 1, term: this.term, kind, payload };
    this.store([entry]);
    leadership.uncommittedBytes += entryBytes(entry);
    return entry;
  }

  protected write(entry: Entry): void {
    this.#written.push(entry);
    this.disk.expect(entry.index);
  }

  /** The next persist discards the entries from `index` on before it writes new ones. */
  protected discardFrom(index: number): void {
    assert(this.#written.length === 0, 'a step must not discard entries that it wrote');
    this.#truncateFrom = index;
  }

  commitThrough(index: number): void {
    assert(index >= this.commitIndex, 'the commit index never decreases');
    this.commitIndex = index;
  }

  /** Commits entries that a majority has, as far as all holders of leases have received them (rule S38). */
  commitAsLeader(leadership: Leadership, chosenIndex: number): void {
    const index = leadership.grants.committable(chosenIndex, this.leaseClock);
    if (index <= this.commitIndex) return;
    leadership.uncommittedBytes -= totalBytes(this.log.slice(this.commitIndex + 1, index));
    leadership.stalledTicks = 0;
    this.commitThrough(index);
  }

  /** Replaces everything up to the snapshot's index. */
  install(base: LogBase): void {
    assert(base.index > this.commitIndex, 'a snapshot never reverts applied state');
    this.disk.expect(this.commitIndex + 1);
    this.log.restore(base);
    this.past.reset(base);
    this.commitIndex = base.index;
    this.#emittedIndex = base.index;
    this.#install = base;
    this.#written = [];
  }

  /** Drops entries from memory, but only those that are committed and on disk. */
  compact(through: number): void {
    const until = Math.min(through, this.commitIndex, this.disk.durableThrough(this.lastIndex));
    if (until <= this.log.base.index) return;
    // After a restart, some of them may still have to be returned in `committed`.
    this.#emit();
    this.past.extend(this.log, until);
    this.log.compact(until);
  }

  /** Trims the log to seven eighths of its limit, so that not every new entry needs another trim. */
  trimLog(): void {
    const { logBytesMax } = this.options;
    if (this.log.memoryBytes > logBytesMax) this.compact(this.log.excessThrough((logBytesMax * 7) / 8));
  }

  #emit(): void {
    const { applyThrough } = this;
    if (applyThrough === this.#emittedIndex) return;
    // One at a time: after a restart, there can be more entries than the arguments of a call can hold.
    for (const entry of this.log.slice(this.#emittedIndex + 1, applyThrough)) this.#committed.push(entry);
    this.#emittedIndex = applyThrough;
  }

  /** Applied entries were discarded. */
  protected requestRestart(): void {
    this.#mustRestart = true;
  }

  /** Ends the step and returns its effects. */
  takeEffects(): Effects<Message> {
    const persist = this.#takePersist();
    this.#emit();
    const immediate = this.#messages;
    const afterPersist = this.#messagesAfterPersist;
    // Send nothing before the term is on disk. Otherwise, after a crash, peers would remember a newer term than our disk has (S10, S12).
    const termIsDurable = this.disk.durableHardState.term === this.term;
    const effects: Effects<Message> = {
      persist,
      messages: termIsDurable ? orNone(immediate) : NONE,
      messagesAfterPersist: termIsDurable ? orNone(afterPersist) : [...immediate, ...afterPersist],
      leaseMessages: orNone(this.#leaseMessages),
      committed: orNone(this.#committed),
      answers: orNone(this.#answers),
      snapshotsToSend: orNone(this.#snapshotsToSend),
      entriesToRead: orNone(this.#entriesToRead),
      install: this.#install,
      mustRestart: this.#mustRestart,
    };
    if (this.#committed.length > 0) this.#committed = [];
    if (immediate.length > 0) this.#messages = [];
    if (afterPersist.length > 0) this.#messagesAfterPersist = [];
    if (this.#leaseMessages.length > 0) this.#leaseMessages = [];
    if (this.#answers.length > 0) this.#answers = [];
    if (this.#entriesToRead.length > 0) this.#entriesToRead = [];
    if (this.#snapshotsToSend.length > 0) this.#snapshotsToSend = [];
    this.#install = null;
    return effects;
  }

  #takePersist(): Persist | null {
    const { hardState } = this;
    const entries = this.#written;
    const base = this.#install;
    const truncateFrom = this.#truncateFrom;
    const { term, vote } = this.disk.newestHardState;
    const isNew = term !== hardState.term || vote !== hardState.vote;
    if (!isNew && entries.length === 0 && truncateFrom === null && base === null) return null;
    this.#written = [];
    this.#truncateFrom = null;
    const sequence = this.disk.issue(hardState, entries);
    const persist = { sequence, hardState, base, truncateFrom, entries };
    return this.savesCommitIndex ? { ...persist, commitIndex: this.commitIndex } : persist;
  }
}
