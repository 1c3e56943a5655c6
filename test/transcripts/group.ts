/**
 * A group of protocol cores that a script controls: time passes, messages arrive and writes become durable only when the script
 * says so. The cores are the production code, messages are encoded and decoded, and CoreChecker checks every step.
 */
import { EMPTY_CONFIGURATION } from '../../src/replication/consensus/configuration.ts';
import type {
  Configuration,
  CoreStatus,
  Effects,
  Event,
  Protocol,
  ReplicationCore,
} from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { CoreOptions } from '../../src/replication/consensus/options.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { durableView, hold, CoreChecker } from '../support/core-checker.ts';
import type { DurableView } from '../support/core-checker.ts';
import type { AnyMessage } from '../support/promises.ts';
import {
  adoptSnapshot,
  applyEntry,
  compactDisk,
  releaseDurable,
  startFromSnapshot,
  stopInOrder,
  takeSnapshot,
  writeToDisk,
} from '../support/core-machine.ts';
import type { ClusterNode, Snapshot } from '../support/core-machine.ts';
import { member as memberOf, OPTIONS } from '../support/raft-member.ts';
import type { Happening, Parcel, Recorded } from './happenings.ts';
import { ordinalOf } from './words.ts';
import { encodeMessage } from '../support/encoded-message.ts';

export type GroupOptions = Partial<Omit<CoreOptions, 'id' | 'name'>>;

/** A message or snapshot in flight between two members. */
export interface InFlight {
  readonly from: number;
  readonly to: number;
  readonly parcel: Parcel;
  /** The content of a snapshot; null for messages. */
  readonly content: Snapshot | null;
}

export class Group {
  readonly checker: CoreChecker;
  readonly #protocol: Protocol<AnyMessage>;
  readonly #nodes = new Map<number, ClusterNode>();
  readonly #options: GroupOptions;
  readonly #cut = new Set<string>();
  readonly #labels = new Map<number, string>();
  /** Messages waiting for the disk that were already recorded as waiting. */
  readonly #told = new WeakSet<ClusterNode['waiting'][number]>();
  #inFlight: InFlight[] = [];
  #nextRequest = 0;
  #recorded: Recorded[] = [];
  #depth: 0 | 1 = 0;
  /** The snapshot that a member receives in this step. */
  #arriving: Snapshot | null = null;

  constructor(protocol: Protocol<AnyMessage>, options: GroupOptions = {}) {
    this.#protocol = protocol;
    this.checker = new CoreChecker(protocol);
    this.#options = options;
  }

  get ordinals(): number[] {
    return [...this.#nodes.keys()];
  }

  get inFlight(): readonly InFlight[] {
    return this.#inFlight;
  }

  /** Returns the events since the last call. */
  take(): Recorded[] {
    const recorded = this.#recorded;
    this.#recorded = [];
    return recorded;
  }

  /** Initial members share a configuration. A member that joins later starts with none. */
  add(ordinal: number, configuration: Configuration = EMPTY_CONFIGURATION): void {
    hold(!this.#nodes.has(ordinal), `there is only one member ${ordinal}`);
    const node: ClusterNode = {
      member: memberOf(ordinal),
      clockRate: 1,
      disk: { hardState: { term: 0, vote: null }, base: { index: 0, term: 0, configuration }, entries: [] },
      snapshot: null,
      running: null,
      applied: { index: 0, hash: 0 },
      pending: [],
      waiting: [],
      sequence: 0,
      restartAt: 0,
    };
    this.#nodes.set(ordinal, node);
    this.#start(node);
  }

  #start(node: ClusterNode): void {
    const { id, name } = node.member;
    const core = this.#protocol.createCore(
      { ...OPTIONS, ...this.#options, id, name },
      node.disk,
      new SeededRandom(ordinalOf(id)),
    );
    const { index } = node.disk.base;
    node.running = { core, commitIndex: index, emittedIndex: index, term: node.disk.hardState.term };
    node.applied = node.snapshot?.applied ?? { index: 0, hash: 0 };
    node.sequence = 0;
  }

  node(ordinal: number): ClusterNode {
    const node = this.#nodes.get(ordinal);
    hold(node !== undefined, `there is a member ${ordinal}`);
    return node;
  }

  core(ordinal: number): ReplicationCore<AnyMessage> {
    const { running } = this.node(ordinal);
    hold(running !== null, `member ${ordinal} runs`);
    return running.core;
  }

  isUp(ordinal: number): boolean {
    return this.node(ordinal).running !== null;
  }

  /** Sends a request. The label identifies it in the transcript. */
  ask(ordinal: number, label: string, event: (request: number) => Event<AnyMessage>): void {
    this.#nextRequest += 1;
    this.#labels.set(this.#nextRequest, label);
    this.#record({ type: 'ask', member: ordinal, label });
    const request = event(this.#nextRequest);
    if (request.type === 'read') this.checker.noteRead(this.node(ordinal).member.id, request.request);
    this.step(ordinal, request);
  }

  step(ordinal: number, event: Event<AnyMessage>): void {
    const node = this.node(ordinal);
    const core = this.core(ordinal);
    const before = core.status();
    const effects = core.step(event);
    this.#recordRole(ordinal, before, core.status());
    if (effects.persist) this.#persist(node, ordinal, effects.persist);
    this.#apply(node, ordinal, effects);
    if (node.running) this.checker.afterStep(node.running, effects, (id) => this.#diskOf(id));
    for (const { to, message } of effects.messages) this.#send(node, ordinalOf(to.id), message, null);
    for (const { to, message } of effects.messagesAfterPersist) node.waiting.push({ after: node.sequence, to, message });
    this.#release(node, ordinal, true);
    for (const { to, term } of effects.snapshotsToSend) this.#sendSnapshot(node, ordinalOf(to.id), term);
    for (const answer of effects.answers) {
      const label = this.#labels.get(answer.request) ?? 'nobody';
      this.#record({ type: 'answer', member: ordinal, label, answer });
    }
    if (effects.mustRestart) this.#startAgain(node, ordinal);
  }

  /** The core has applied entries that are discarded. */
  #startAgain(node: ClusterNode, member: number): void {
    stopInOrder(node, this.#protocol.isGapless);
    if (this.#arriving) startFromSnapshot(node, this.#arriving);
    this.#record({ type: 'rollback', member });
    this.#start(node);
  }

  #recordRole(member: number, before: CoreStatus, after: CoreStatus): void {
    const leader = after.leader === null ? null : ordinalOf(after.leader.id);
    const isSame = before.role === after.role && before.term === after.term && before.leader?.id === after.leader?.id;
    if (!isSame) this.#record({ type: 'role', member, role: after.role, term: after.term, leader });
  }

  #persist(node: ClusterNode, member: number, persist: ClusterNode['pending'][number]['persist']): void {
    hold(persist.sequence === node.sequence + 1, 'persists are numbered in order');
    node.sequence = persist.sequence;
    node.pending.push({ persist, dueAt: 0 });
    this.#record({ type: 'write', member, persist });
  }

  #apply(node: ClusterNode, member: number, effects: Effects<AnyMessage>): void {
    if (effects.install) this.#record({ type: 'install', member, base: effects.install });
    const { commitIndex } = this.core(member).status();
    const committed = effects.committed.filter(({ index }) => index <= commitIndex);
    const early = effects.committed.filter(({ index }) => index > commitIndex);
    if (committed.length > 0) this.#record({ type: 'commit', member, entries: committed });
    if (early.length > 0) this.#record({ type: 'apply-early', member, entries: early });
    for (const entry of effects.committed) {
      if (entry.index > node.applied.index) node.applied = applyEntry(node.applied, entry);
    }
  }

  /** @param fresh whether to record the messages that still have to wait */
  #release(node: ClusterNode, member: number, fresh: boolean): void {
    for (const { to, message } of releaseDurable(node)) this.#send(node, ordinalOf(to.id), message, null);
    if (!fresh) return;
    for (const held of node.waiting) {
      if (this.#told.has(held)) continue;
      this.#told.add(held);
      const { to, message, after } = held;
      this.#record({ type: 'send', from: member, to: ordinalOf(to.id), parcel: { type: 'message', message }, after });
    }
  }

  #diskOf(id: MemberId): DurableView | null {
    const disk = this.#nodes.get(ordinalOf(id))?.disk;
    return disk ? durableView(disk) : null;
  }

  #send(node: ClusterNode, to: number, message: AnyMessage, content: Snapshot | null): void {
    this.checker.messageLeaves(durableView(node.disk), memberOf(to).id, message);
    const sent = this.#protocol.codec.decode(encodeMessage(this.#protocol.codec, message));
    this.#ship({ from: ordinalOf(node.member.id), to, parcel: { type: 'message', message: sent }, content });
  }

  #sendSnapshot(node: ClusterNode, to: number, term: number): void {
    const content = node.snapshot;
    hold(content !== null, 'a snapshot is asked for only where the log was compacted');
    this.#ship({ from: ordinalOf(node.member.id), to, parcel: { type: 'snapshot', term, base: content.base }, content });
  }

  #ship(parcel: InFlight): void {
    this.#inFlight.push(parcel);
    this.#record({ type: 'send', from: parcel.from, to: parcel.to, parcel: parcel.parcel, after: null });
  }

  /** Completes the first `count` pending writes of a member. */
  persist(ordinal: number, count = Number.POSITIVE_INFINITY): void {
    const node = this.node(ordinal);
    const done = node.pending.splice(0, count);
    const last = done.at(-1)?.persist;
    if (!last) return;
    for (const { persist } of done) writeToDisk(node, persist, this.#protocol.isGapless);
    this.#record({ type: 'durable', member: ordinal, persist: last });
    this.#release(node, ordinal, false);
    this.step(ordinal, { type: 'persisted', sequence: last.sequence });
  }

  hasWrites(ordinal: number): boolean {
    return this.node(ordinal).pending.length > 0;
  }

  /** Crashes a member. Pending writes are lost, except the first `surviving` ones. */
  crash(ordinal: number, surviving = 0): void {
    const node = this.node(ordinal);
    for (const { persist } of node.pending.splice(0, surviving)) writeToDisk(node, persist, this.#protocol.isGapless);
    this.#record({ type: 'crash', member: ordinal, lost: node.pending.length });
    node.pending = [];
    node.waiting = [];
    node.running = null;
  }

  restart(ordinal: number): void {
    hold(!this.isUp(ordinal), `member ${ordinal} is down`);
    this.#start(this.node(ordinal));
    this.#record({ type: 'restart', member: ordinal });
  }

  /**
   * A damaged log continues from the entries before the damage, in a new term, and records which entries it may lack (rule S11).
   */
  damage(ordinal: number, index: number): void {
    hold(!this.isUp(ordinal), `member ${ordinal} is down`);
    const node = this.node(ordinal);
    const { hardState, entries } = node.disk;
    node.disk = {
      ...node.disk,
      hardState: { term: hardState.term + 1, vote: null },
      entries: entries.filter((entry) => entry.index < index),
      lostThroughTerm: hardState.term,
    };
  }

  cut(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
  }

  heal(): void {
    this.#cut.clear();
  }

  /** Duplicates messages in flight, as a network may. */
  repeat(parcels: readonly InFlight[]): void {
    this.#inFlight.push(...parcels);
  }

  deliver(parcels: readonly InFlight[]): void {
    for (const parcel of parcels) {
      this.#forget(parcel);
      const { from, to } = parcel;
      if (!this.isUp(to)) this.#lose(parcel, `${to} is down`);
      else if (this.#cut.has(`${from}>${to}`)) this.#lose(parcel, 'the link is cut');
      else this.#arrive(parcel);
    }
  }

  drop(parcels: readonly InFlight[]): void {
    for (const parcel of parcels) {
      this.#forget(parcel);
      this.#lose(parcel, 'lost');
    }
  }

  #forget(parcel: InFlight): void {
    const position = this.#inFlight.indexOf(parcel);
    hold(position >= 0, 'only messages in flight can arrive');
    this.#inFlight.splice(position, 1);
  }

  #lose({ from, to, parcel, content }: InFlight, reason: string): void {
    this.#record({ type: 'loss', from, to, parcel, reason });
    if (content) this.#following(() => this.#snapshotSent(from, to, content, false));
  }

  #arrive({ from, to, parcel, content }: InFlight): void {
    this.#record({ type: 'arrival', from, to, parcel });
    this.#following(() => {
      if (parcel.type === 'message') this.step(to, { type: 'receive', from: memberOf(from), message: parcel.message });
      else if (content) this.#receiveSnapshot(from, to, parcel.term, content);
    });
  }

  #receiveSnapshot(from: number, to: number, leaderTerm: number, content: Snapshot): void {
    const node = this.node(to);
    this.#arriving = content;
    this.step(to, { type: 'snapshot-received', from: memberOf(from), leaderTerm, base: content.base });
    this.#arriving = null;
    if (node.pending.at(-1)?.persist.base === content.base) adoptSnapshot(node, content);
    this.#snapshotSent(from, to, content, true);
  }

  #snapshotSent(from: number, to: number, content: Snapshot, delivered: boolean): void {
    const { index } = content.base;
    if (this.isUp(from)) this.step(from, { type: 'snapshot-sent', to: memberOf(to).id, index, delivered });
  }

  /** Indents the events that `act` causes, below the event that caused them. */
  #following(act: () => void): void {
    this.#depth = 1;
    act();
    this.#depth = 0;
  }

  /** Takes a snapshot of the applied state, and drops log entries up to `through`. */
  compact(ordinal: number, through: number | null): void {
    const node = this.node(ordinal);
    const core = this.core(ordinal);
    const snapshot = takeSnapshot(node, core);
    hold(snapshot !== null, `member ${ordinal} has applied something that a snapshot can hold`);
    node.snapshot = snapshot;
    const index = through ?? snapshot.base.index;
    const base = { index, term: core.termAt(index) ?? 0, configuration: core.configurationAt(index) };
    this.step(ordinal, { type: 'compact', through: index });
    hold(core.status().firstIndex === index + 1, 'compaction drops what it was told to');
    compactDisk(node, base);
  }

  checkLogs(): void {
    this.checker.checkLogMatching([...this.#nodes.values()].flatMap(({ running }) => (running ? [running.core] : [])));
  }

  #record(happening: Happening): void {
    this.#recorded.push({ depth: this.#depth, happening });
  }
}
