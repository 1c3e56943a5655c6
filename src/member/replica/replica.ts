/**
 * One member's replica: an event loop around the pure core (docs/how-it-works/architecture.md, "The path of a write").
 *
 * External events (frames, commands, ticks, completed syncs) are only queued when they happen. The next turn passes them all to
 * the core, in one place and in a fixed order. All writes of a turn become one entry, and all reads share one confirmation. The
 * replica accesses sockets, files and clocks only through ports, so the simulator runs exactly this code.
 */
import { decodeConfiguration } from '../../replication/consensus/configuration.ts';
import { isFilledGap } from '../../replication/consensus/core.ts';
import type {
  Effects,
  Entry,
  Event,
  Member,
  CoreStatus,
  DurableState,
  LogBase,
  Protocol,
} from '../../replication/consensus/core.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { findMember } from '../../replication/consensus/configuration.ts';
import { assert } from '../../base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { PeerRecord, WriteAheadLog } from '../../replication/log/types.ts';
import type { PeerFrame } from '../../replication/peers/frame.ts';
import { Backlog } from './backlog.ts';
import { LogTime } from '../writes/log-time.ts';
import type { TimeAhead } from '../../storage/keyspace/expiry/early-deadlines.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import { CoreHost } from './core-host.ts';
import type { CoreInForce, ProtocolEnd } from './core-host.ts';
import {
  APPLY_BYTES_PER_TURN,
  APPLY_MS_PER_TURN,
  FRAME_BYTES_WAITING_MAX,
  FRAMES_WAITING_MAX,
  SLOW_APPLY_MS,
} from '../settings/limits.ts';
import { PeerRecords } from '../membership/peer-memories.ts';
import type { PeerAddress, PeerNetwork } from '../ports.ts';
import { phasesOf } from './replica-component.ts';
import type { ReplicaComponent, ReplicaEvents } from './replica-component.ts';
import type { ReceivedSnapshot } from '../snapshots/receiver.ts';
import { ColdEntries } from '../cache/cold-entries.ts';
import { isPageError } from '../../storage/pages/page-file.ts';

/** A leader's entries take no time when they are applied, but they do after a restart. This is the rate for short values. */
const REPLAYED_BYTES_PER_MS = 40 * 1024;

export interface ReplicaParts {
  readonly inForce: CoreInForce;
  readonly state: StateMachine;
  readonly appliedIndex: number;
  readonly clock: Clock;
  readonly limits: NodeLimits;
  readonly peerMemory: readonly PeerRecord[];
  readonly events: ReplicaEvents;
}

export class Replica {
  readonly #host: CoreHost;
  readonly #clock: Clock;
  readonly #events: ReplicaEvents;
  readonly #time = new LogTime();
  readonly #memories: PeerRecords;
  readonly #parts: ReplicaComponent[] = [];
  #phases = phasesOf([]);
  #state: StateMachine;
  #termAtStart: number;
  #appliedIndex: number;
  /** As of that entry. After a restart, the log in memory can begin later, because it only waits for the commit of an entry. */
  #appliedTerm: number | null = null;
  #appliedConfiguration: LogBase['configuration'];
  #status: CoreStatus;
  #log: WriteAheadLog | null = null;
  /** The last entry that has set the time back. */
  #setBack = { index: 0, fromMs: Infinity };

  #frames: { readonly from: Member; readonly message: unknown }[] = [];
  #frameBytes = 0;
  #noted: Event[] = [];
  readonly #backlog: Backlog;
  readonly #backlogBytesMax: number;
  /** About how long it would take to apply all entries of this process again. */
  applyingMs = 0;
  /** The last entries took long to apply, and the next ones haven't waited for a turn yet. */
  #isApplyingSlow = false;
  /** Where the next protocol starts; null until the entry that ends the current one is applied (rule S23). */
  #protocolEnd: ProtocolEnd | null = null;
  readonly #cold = new ColdEntries(() => this.wake());
  /** Whether the pages allow the next entry of another leader (rules S17, S32). */
  mayApply: () => boolean = () => true;
  /** See `onPagesFailed`. */
  isBroken = false;
  #turnScheduled = false;
  /** The components take part in the next turn. */
  #hasWork = false;
  #inTurn = false;
  #stopped = false;

  constructor(parts: ReplicaParts) {
    this.#clock = parts.clock;
    this.#events = parts.events;
    this.#backlogBytesMax = parts.limits.logMemoryBytesMax / 2;
    this.#state = parts.state;

    this.#appliedIndex = parts.appliedIndex;
    this.#memories = new PeerRecords(parts.peerMemory);
    this.#host = new CoreHost(parts.inForce, this.#memories);
    this.#status = this.#host.status();
    const { term = null, configuration = this.#status.configuration } = this.baseAt(parts.appliedIndex) ?? {};
    [this.#appliedTerm, this.#appliedConfiguration] = [term, configuration];
    this.#termAtStart = this.#status.term;
    this.#backlog = new Backlog(this.#status.lastIndex);
    this.#time.advanceTo(parts.state.timeMs, parts.clock.monotonicMs());
    this.#findProtocolEnd(parts.appliedIndex, true);
  }

  start(log: WriteAheadLog, network: PeerNetwork): void {
    this.#log = log;
    this.#host.start(log, network);
    this.wake();
  }

  register(...parts: readonly ReplicaComponent[]): void {
    this.#parts.push(...parts);
    this.#phases = phasesOf(this.#parts);
  }

  stop(): void {
    this.#stopped = true;
    this.#host.stop();
  }

  get protocol(): Protocol {
    return this.#host.protocol;
  }

  /** The index since which the cluster uses this protocol; 0 if it always has. */
  get protocolSince(): number {
    return this.#host.since;
  }

  /** True from when the entry that ends this protocol is in the log. */
  get isSwitchingProtocol(): boolean {
    return (this.#status.configuration.protocol?.since ?? 0) > this.protocolSince;
  }

  get protocolEnd(): LogBase | null {
    return this.#protocolEnd?.base ?? null;
  }

  get status(): CoreStatus {
    return this.#status;
  }

  /** Unlike `status`, this includes the proposals of the current turn. */
  get lastIndex(): number {
    return this.#host.status().lastIndex;
  }

  /** The term in which this member started, or switched protocols. */
  get termAtStart(): number {
    return this.#termAtStart;
  }

  get state(): StateMachine {
    return this.#state;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** True while the log writes something to disk. */
  get isWriting(): boolean {
    return this.#host.isWriting;
  }

  /** Size of the committed entries that are not applied yet. They may still increase the size of the state. */
  get unappliedBytes(): number {
    return this.#backlog.payloadBytes;
  }

  get unappliedMemoryBytes(): number {
    return this.#backlog.memoryBytes;
  }

  /** The committed entries that are not applied yet. */
  get committedBacklog(): readonly Entry[] {
    return this.#backlog.entries;
  }

  get network(): PeerNetwork {
    return this.#host.network;
  }

  get memories(): PeerRecords {
    return this.#memories;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** The current log time (rule S13). */
  timeMs(): number {
    return this.#time.nowMs(this.#clock.wallMs(), this.#clock.monotonicMs());
  }

  /** The log time for an entry that is proposed now. */
  stampMs(): number {
    return this.#time.stampMs(this.#clock.wallMs(), this.#clock.monotonicMs());
  }

  /** The time for a read that a leader has confirmed at this index and time, unless the time was set back since then. */
  readTimeMs({ index, timeMs }: { readonly index: number; readonly timeMs: number }): number {
    const setBack = this.#setBack;
    const isOutdated = index < setBack.index || (index === setBack.index && timeMs >= setBack.fromMs);
    return Math.max(isOutdated ? 0 : timeMs, this.#state.timeMs);
  }

  timeAhead(): TimeAhead | null {
    return this.#time.ahead(this.#clock.wallMs(), this.#clock.monotonicMs());
  }

  clockOffsetMs(): number | null {
    return this.#time.ownOffsetMs(this.#clock.wallMs(), this.#clock.monotonicMs());
  }

  /** Null if the entry is neither in memory nor the last applied one. */
  baseAt(index: number): LogBase | null {
    const term = this.#host.termAt(index);
    if (term !== null) return { index, term, configuration: this.#host.configurationAt(index) };
    if (index !== this.#appliedIndex || this.#appliedTerm === null) return null;
    return { index, term: this.#appliedTerm, configuration: this.#appliedConfiguration };
  }

  configurationAt(index: number): LogBase['configuration'] {
    return this.#host.configurationAt(index);
  }

  termAt(index: number): number | null {
    return this.#host.termAt(index);
  }

  /** See `ReplicationCore.localReadIndex`. The clock was read when this turn began. */
  get localReadIndex(): number | null {
    return this.#host.localReadIndex();
  }

  /** The entries that aren't applied yet, committed or not, at most up to `localReadIndex`. */
  unapplied(from: number, through: number): readonly Entry[] {
    const committed = this.#backlog.entries;
    const next = this.#appliedIndex + 1;
    const uncommitted = this.#host.entries(Math.max(from, next + committed.length), through);
    return [...committed.slice(Math.max(0, from - next)), ...uncommitted];
  }

  /** Processes a frame from an authenticated peer. @throws MalformedBytesError; the caller must then close the connection */
  onFrame(from: PeerAddress, frame: PeerFrame, sentAtMs: number): void {
    if (this.#stopped) return;
    // Log time uses only the clocks of members. Otherwise a replaced machine would count twice, with its old and its new id.
    if (findMember(this.#status.configuration, from.id)) this.#time.observe(from.id, sentAtMs, this.#clock.monotonicMs());
    if (frame.type === 'lease') {
      this.#noted.push({ type: 'lease-message', from: from.id, message: frame.message });
      this.#scheduleTurn();
      return;
    }
    if (frame.type !== 'protocol') {
      this.#events.frame(from, frame);
      return;
    }
    if (this.#frames.length >= FRAMES_WAITING_MAX || this.#frameBytes >= FRAME_BYTES_WAITING_MAX) return;
    const message = this.#host.receive(from, frame);
    if (message === null) {
      this.#events.otherProtocol(from, frame.since, frame.bytes.length === 0);
      return;
    }
    if (this.#isBehind && this.protocol.codec.lane(message) === 'bulk') return;
    this.#frames.push({ from: this.#memberOf(from), message });
    this.#frameBytes += frame.bytes.length;
    this.#scheduleTurn();
  }

  /**
   * A follower may write entries faster than it applies them. While too many wait, it ignores further ones, and the leader sends them again
   * (rule S17).
   */
  get #isBehind(): boolean {
    return this.#backlog.newMemoryBytes > this.#backlogBytesMax && this.#status.role === 'follower';
  }

  onUnreachable(id: MemberId): void {
    this.enqueue({ type: 'peer-unreachable', id });
  }

  onTick(): void {
    this.enqueue({ type: 'tick' });
  }

  onPersisted(sequence: number): void {
    this.#host.onPersisted(sequence);
    this.#scheduleTurn();
  }

  /** Queues an event for the next turn. */
  enqueue(event: Event): void {
    if (this.#stopped) return;
    this.#noted.push(event);
    this.wake();
  }

  /** Passes an event to the core immediately. Only allowed in `propose`. After a stop, an entry may be half of a command (rule S32). */
  step(event: Event): void {
    assert(this.#inTurn, 'step is only called within a turn');
    if (!this.#stopped) this.#perform(this.#host.step(event));
  }

  wake(): void {
    this.#hasWork = true;
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#turnScheduled || this.#stopped) return;
    this.#turnScheduled = true;
    this.#clock.schedule(0, this.#turn);
  }

  /** Replaces the state with a received snapshot if the core accepts it. Returns whether it did. */
  offerSnapshot(snapshot: ReceivedSnapshot): boolean {
    if (this.#stopped || this.#inTurn || this.#host.isReplacing) return false;
    if ((snapshot.base.configuration.protocol?.since ?? 0) > this.protocolSince) {
      if (snapshot.base.index < this.#appliedIndex) {
        this.#rollBack();
        return false;
      }
      this.#install(snapshot);
      this.#protocolEnd = { base: snapshot.base, isSnapshot: true };
      this.wake();
      return true;
    }
    this.#inTurn = true;
    const from = this.#memberOf(snapshot.from);
    const effects = this.#host.step({ type: 'snapshot-received', from, leaderTerm: snapshot.leaderTerm, base: snapshot.base });
    const installed = effects.install !== null;
    if (installed) this.#install(snapshot);
    this.#perform(effects);
    this.#inTurn = false;
    this.wake();
    return installed;
  }

  /**
   * Continues the log with another protocol after `protocolEnd` (rule S23). Clients only notice that their commands take a little
   * longer. `record` durably notes the new protocol.
   */
  async switchProtocol(record: () => Promise<void>, create: (state: DurableState) => CoreInForce): Promise<void> {
    const end = this.#protocolEnd;
    assert(end !== null, 'a protocol is replaced after its last entry');
    if (!(await this.#host.replace(end, record, create))) return;
    this.#protocolEnd = null;
    this.#termAtStart = this.#host.status().term;
    this.#noted = [];
    this.#frames = this.#host.takeEarly().map(({ from, message }) => ({ from: this.#memberOf(from), message }));
    this.#frameBytes = 0;
    this.#backlog.remove();
    this.wake();
  }

  #findProtocolEnd(index: number, isSnapshot: boolean): void {
    const base = this.baseAt(index);
    if (base && (base.configuration.protocol?.since ?? 0) > this.protocolSince) this.#protocolEnd = { base, isSnapshot };
  }

  #install({ state, base }: ReceivedSnapshot): void {
    assert(base.index >= this.#appliedIndex, 'an installed snapshot never rolls back what was applied');
    this.#state = state;

    [this.#appliedIndex, this.#appliedTerm, this.#appliedConfiguration] = [base.index, base.term, base.configuration];
    // The snapshot contains everything that was waiting.
    this.#backlog.remove();
    // One of its entries may have set the time back.
    this.#time.resetTo(state.timeMs, this.#clock.monotonicMs());
    for (const part of this.#parts) part.installed?.(base);
  }

  #memberOf(address: PeerAddress): Member {
    return findMember(this.#status.configuration, address.id) ?? { id: address.id, name: address.name, role: 'learner' };
  }

  readonly #turn = (): void => {
    try {
      this.#runTurn();
    } catch (error) {
      if (!isPageError(error)) throw error;
      this.onPagesFailed(error);
    }
  };

  #runTurn(): void {
    this.#turnScheduled = false;
    if (this.#stopped || this.#log === null || this.#host.isReplacing) return;
    this.#inTurn = true;
    const before = this.#status;
    this.#stepQueued();
    this.#status = this.#host.status();
    if (this.#needsComponents(before)) {
      this.#hasWork = false;
      for (const propose of this.#phases.propose) propose(this.#status);
      if (this.isStopped) return;
      this.#applyCommitted();
      if (this.isBroken) return;
      this.#status = this.#host.status();
      for (const settle of this.#phases.settle) settle(this.#status, this.#appliedIndex);
    }
    this.#announce(before);
    this.#inTurn = false;
  }

  #stepQueued(): void {
    const host = this.#host;
    this.#perform(host.reportClock(this.#clock.monotonicMs()));
    this.#perform(host.confirmPersisted());
    const noted = this.#noted;
    if (noted.length > 0) {
      this.#noted = [];
      for (const event of noted) this.#perform(host.step(event));
    }
    const frames = this.#frames;
    if (frames.length > 0) {
      this.#frames = [];
      this.#frameBytes = 0;
      for (const { from, message } of frames) this.#perform(host.step({ type: 'receive', from, message }));
    }
  }

  /** Half of all turns only record that an entry has reached a disk. */
  #needsComponents(before: CoreStatus): boolean {
    const now = this.#status;
    if (this.#hasWork || this.#backlog.entries.length > 0 || now.commitIndex !== before.commitIndex) return true;
    if (now.role !== before.role || now.term !== before.term || now.leader?.id !== before.leader?.id) return true;
    if (now.configuration !== before.configuration || now.transferTarget !== before.transferTarget) return true;
    for (const awaitsDisks of this.#phases.awaitsDisks) if (awaitsDisks()) return true;
    return false;
  }

  #perform(effects: Effects | null): void {
    if (effects === null) return;
    for (const answer of effects.answers) {
      for (const answered of this.#phases.answered) answered(answer);
      if (answer.type !== 'proposed') this.#hasWork = true;
    }
    for (const entry of effects.committed) this.#backlog.add(entry);
    for (const wanted of effects.snapshotsToSend) this.#events.snapshotWanted(wanted);
    for (const wanted of effects.entriesToRead) this.#events.entriesWanted(wanted);
    if (effects.mustRestart) this.#rollBack();
  }

  /** A change has ended halfway because of the pages, so nothing may use the state any more (rule S32). */
  onPagesFailed(error: Error, index: number | null = null): void {
    if (this.isBroken) return;
    this.isBroken = true;
    this.stop();
    this.#events.pagesFailed(error, index);
  }

  #rollBack(): void {
    if (this.#stopped) return;
    this.stop();
    this.#events.rolledBack();
  }

  #applyCommitted(): void {
    if (this.#backlog.entries.length === 0) return;
    // Disk writes and messages leave when the turn ends. If they go first, slow entries are applied while the disk works.
    if (this.#isApplyingSlow && this.isWriting) {
      this.#isApplyingSlow = false;
      this.wake();
      return;
    }
    const areDrafts = !this.#state.drafts.isEmpty;
    const readyThrough = this.#cold.readyThrough(this.#state, this.#backlog.entries);
    const startedMs = this.#clock.monotonicMs();
    let bytes = 0;
    let count = 0;
    let passedMs = 0;
    for (const entry of this.#backlog.entries) {
      // What follows the last entry of a protocol has no effect.
      if (this.#protocolEnd !== null) break;
      const isSpent = passedMs >= APPLY_MS_PER_TURN || bytes >= APPLY_BYTES_PER_TURN || entry.index > readyThrough;
      // A snapshot must not end at a filled gap, because the protocol needs the term of its last entry.
      const mayPause = !isFilledGap(this.#backlog.entries[count - 1]?.term);
      if (mayPause && (isSpent || (entry.kind === 'command' && this.#state.drafts.isEmpty && !this.mayApply()))) break;
      this.#apply(entry);
      bytes += entry.payload.length;
      count += 1;
      passedMs = this.#clock.monotonicMs() - startedMs;
    }
    if (count === 0) return;
    this.applyingMs += areDrafts ? Math.max(passedMs, bytes / REPLAYED_BYTES_PER_MS) : passedMs;
    this.#isApplyingSlow = passedMs >= SLOW_APPLY_MS;
    this.#backlog.remove(count);
    if (this.#backlog.entries.length > 0) this.wake();
  }

  #apply(entry: Entry): void {
    if (this.#stopped) return;
    assert(entry.index === this.#appliedIndex + 1, 'entries are applied in order, without gaps');

    if (entry.kind === 'command') {
      const { featureLevel: levelBefore, timeMs: beforeMs } = this.#state;
      try {
        this.#state.apply(
          entry.index,
          entry.payload,
          this.#phases.awaits.some((awaits) => awaits()),
        );
        this.#checkFeatureLevel();
      } catch (error) {
        this.stop();
        if (isPageError(error)) this.onPagesFailed(error, entry.index);
        else this.#events.poisoned(entry.index, error);
        return;
      }
      this.#followTime(entry.index, beforeMs);
      if (this.#state.featureLevel !== levelBefore) this.#raise(this.#state.featureLevel);
    }
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    if (entry.kind === 'configuration') {
      this.#appliedConfiguration = decodeConfiguration(entry.payload);
      this.#findProtocolEnd(entry.index, false);
    }
    for (const applied of this.#phases.applied) applied(entry);
  }

  #followTime(index: number, beforeMs: number): void {
    const [timeMs, monotonicMs] = [this.#state.timeMs, this.#clock.monotonicMs()];
    if (timeMs >= beforeMs) this.#time.advanceTo(timeMs, monotonicMs);
    else {
      this.#time.resetTo(timeMs, monotonicMs);
      this.#setBack = { index, fromMs: beforeMs };
    }
  }

  /**
   * A member that was downgraded too late may find an entry that raised the level beyond what its build supports. It must stop
   * (rule S16).
   */
  #checkFeatureLevel(): void {
    const { featureLevel } = this.#state;
    if (featureLevel <= FEATURE_LEVEL_MAX) return;
    throw new Error(`it raises the feature level to ${featureLevel}, but this version supports only up to ${FEATURE_LEVEL_MAX}`);
  }

  /** The highest feature level that no member is known to lack (rule S16). */
  get commonFeatureLevel(): number {
    const levels = this.status.configuration.members.map(({ id }) => this.network.supportedLevels(id)?.max ?? FEATURE_LEVEL_MAX);
    return Math.min(FEATURE_LEVEL_MAX, ...levels);
  }

  #raise(level: number): void {
    this.#log?.setFeatureLevel(level);
    this.#events.featureLevelRaised(level);
  }

  #announce(before: CoreStatus): void {
    const now = this.#status;
    this.#memories.observe(now);
    const sameLeader = before.leader?.id === now.leader?.id;
    if (before.role !== now.role || before.term !== now.term || !sameLeader) this.#events.roleChanged(now);
    if (before.configuration === now.configuration) return;
    this.#time.keep(now.configuration.members.map(({ id }) => id));
    this.#events.configurationChanged(now);
  }
}
