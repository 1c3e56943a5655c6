/**
 * Disconnects the subscribers of this member when they may have missed a message (rule S36), because libraries reload their state only
 * after a reconnect. That is the case if a numbered message doesn't arrive (message-streams.ts), if this member skips entries of the log,
 * and if it can't find out.
 *
 * Two failures can hide a loss, so a member that notices them announces one. The leader of a term passes the messages in its entries to
 * the other shards, and may fail before it has reported that. And the numbers are only in memory, so they are gone if a majority restarts.
 */
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import { isQuorum } from '../../replication/consensus/quorum.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { DELIVERY_LEVEL, MESSAGE_LATE_MS, TICK_MS } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { Relay } from '../shards/relay.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';
import { encodeCalls, UNANSWERED } from './channel-call.ts';
import type { ChannelCall, MessageCall } from './channel-call.ts';
import { MessageStreams, readPosition, writePosition } from './message-streams.ts';
import type { Position } from './message-streams.ts';
import type { Subscriptions } from './subscriptions.ts';

const REPORT_TICKS = 500 / TICK_MS;
const LATE_TICKS = MESSAGE_LATE_MS / TICK_MS;
/** The messages of entries that wait, for example for disk space, aren't lost yet. */
const UNAPPLIED_TICKS = 10_000 / TICK_MS;

export interface DeliveryParts {
  readonly replica: Replica;
  readonly numbers: RequestNumbers;
  readonly clock: Clock;
  readonly subscriptions: Subscriptions;
  readonly relay: Relay;
  readonly shard: number;
}

export class DeliveryWatch implements ReplicaComponent {
  readonly #parts: DeliveryParts;
  readonly #streams: MessageStreams;
  /** For the messages of this member's clients, and for those that it relays. */
  readonly #ownStream: number;
  readonly #relayStream: number;
  #ticks = 0;
  #leaderlessTicks = 0;
  #unappliedTicks = 0;
  #ledTerm: number | null = null;
  /** The messages of all entries up to this one have their numbers for the other shards. */
  #relayedIndex = 0;
  /** The last entry whose messages this member has relayed. */
  #ownIndex = 0;
  /** The last one whose messages another member has to relay, when it was applied, and how long this leader has waited for a report. */
  #owed = { index: 0, atMs: 0, ticks: 0 };
  #reportedIndex = 0;
  /** After a restart, until this member knows again all that a majority knew: the informed members that have reported since. */
  #uninformed: { readonly sinceMs: number; readonly informants: Set<string>; ticks: number } | null = null;
  /** Another member is in that state. */
  #isAsked = false;

  constructor(parts: DeliveryParts) {
    const { subscriptions, numbers, replica } = parts;
    this.#parts = parts;
    this.#ownStream = numbers.next();
    this.#relayStream = numbers.next();
    // A member of an earlier release drops the numbers of the messages that it passes on.
    this.#streams = new MessageStreams(parts.shard, (beforeMs) => {
      if (replica.commonFeatureLevel >= DELIVERY_LEVEL) subscriptions.disconnect(beforeMs);
    });
    if (replica.termAtStart > 0) this.#uninformed = { sinceMs: parts.clock.monotonicMs(), informants: new Set(), ticks: 0 };
    if (subscriptions.wasClosed) subscriptions.disconnect();
    subscriptions.delivery = this;
  }

  /** For a message of a client. It must then be sent to all members of all shards. */
  numbered(call: MessageCall): MessageCall {
    return { ...call, previous: this.#streams.send(this.#ownStream, null, this.#parts.clock.monotonicMs()) };
  }

  isOwn(call: ChannelCall): boolean {
    return call.type === 'publish' && call.previous?.stream === this.#ownStream;
  }

  onMessage(previous: Position): void {
    this.#streams.receive(previous, this.#parts.clock.monotonicMs());
  }

  /** For a message in an entry that was just applied. */
  relay(call: MessageCall, { index, term }: Entry): void {
    const { relay, clock, shard } = this.#parts;
    if (!relay.isNeeded) return;
    if (term !== this.#ledTerm) {
      this.#owed = { index, atMs: clock.monotonicMs(), ticks: 0 };
      return;
    }
    relay.send({ ...call, previous: this.#streams.send(this.#relayStream, shard, clock.monotonicMs()) });
    this.#ownIndex = index;
    this.#noteRelayed(0);
  }

  /** @throws MalformedBytesError */
  onReport(bytes: Buffer): void {
    const reader = new ByteReader(bytes);
    const [shard, member, isInformed, relayedIndex] = [reader.uint32(), reader.text(), reader.boolean(), reader.uint53()];
    const nowMs = this.#parts.clock.monotonicMs();
    while (reader.remaining > 0) this.#streams.learn(readPosition(reader), nowMs);
    if (shard !== this.#parts.shard) return;
    this.#noteRelayed(relayedIndex);
    if (isInformed) this.#uninformed?.informants.add(member);
    else this.#isAsked = true;
  }

  applied(): void {
    const { status, state } = this.#parts.replica;
    if (status.role === 'leader') this.#ledTerm = status.term;
    this.#unappliedTicks = 0;
    // A copy skips entries of the primary site, as a snapshot does.
    if (state.primarySite?.isCopying) this.#parts.subscriptions.disconnect();
  }

  installed(): void {
    this.#parts.subscriptions.disconnect();
  }

  /** A former leader may be about to stop, so it reports at once. */
  settle({ role }: CoreStatus): void {
    if (role !== 'leader' && this.#reportedIndex < this.#ownIndex && this.#ownIndex <= this.#relayedIndex) this.#report();
  }

  onTick(nowMs: number): void {
    const { status, appliedIndex } = this.#parts.replica;
    this.#ticks += 1;
    this.#streams.tick();
    // Without a leader, this member may be cut off from all who know of a message.
    this.#leaderlessTicks = status.leader ? 0 : this.#leaderlessTicks + 1;
    this.#unappliedTicks = appliedIndex < status.commitIndex ? this.#unappliedTicks + 1 : 0;
    if (this.#leaderlessTicks >= LATE_TICKS || this.#unappliedTicks >= UNAPPLIED_TICKS)
      this.#parts.subscriptions.disconnect(nowMs - MESSAGE_LATE_MS);
    if (status.role === 'leader' && this.#relayedIndex < this.#owed.index) this.#awaitPredecessor(nowMs);
    if (status.leader) this.#awaitInformants(nowMs);
    const isUrgent = this.#isAsked || (this.#uninformed !== null && status.leader !== null);
    if (isUrgent || (this.#ticks % REPORT_TICKS === 0 && !this.#streams.isEmpty)) this.#report();
  }

  abandon(): void {
    const { subscriptions } = this.#parts;
    subscriptions.delivery = null;
    subscriptions.wasClosed = true;
    subscriptions.disconnect();
  }

  /** This member's own entries count only after those of its predecessors. */
  #noteRelayed(index: number): void {
    this.#relayedIndex = Math.max(this.#relayedIndex, index);
    if (this.#relayedIndex >= this.#owed.index) this.#relayedIndex = Math.max(this.#relayedIndex, this.#ownIndex);
  }

  #awaitPredecessor(nowMs: number): void {
    const { numbers, shard, replica } = this.#parts;
    const owed = this.#owed;
    owed.ticks += 1;
    if (owed.ticks < LATE_TICKS) return;
    if (replica.commonFeatureLevel >= DELIVERY_LEVEL) this.#streams.announceLoss(numbers.next(), shard, owed.atMs, nowMs);
    this.#noteRelayed(owed.index);
  }

  #awaitInformants(nowMs: number): void {
    const { numbers, replica, relay } = this.#parts;
    const { configuration } = replica.status;
    const state = this.#uninformed;
    if (!state) return;
    state.ticks += 1;
    const couldMatter = replica.commonFeatureLevel >= DELIVERY_LEVEL && (configuration.members.length > 1 || relay.isNeeded);
    const isInDoubt = couldMatter && isQuorum(configuration, (voter) => !state.informants.has(voter));
    if (isInDoubt && state.ticks < LATE_TICKS) return;
    if (isInDoubt) this.#streams.announceLoss(numbers.next(), null, state.sinceMs, nowMs);
    this.#uninformed = null;
  }

  /** Every member tells those of its shard, and the leader also the other shards. */
  #report(): void {
    const { replica, relay, clock, shard } = this.#parts;
    const { network, status } = replica;
    const positions = this.#streams.positions(clock.monotonicMs());
    this.#reportedIndex = this.#relayedIndex;
    this.#isAsked = false;
    const writer = new ByteWriter(256)
      .uint32(shard)
      .text(status.id)
      .boolean(this.#uninformed === null)
      .uint53(this.#relayedIndex);
    for (const position of positions) writePosition(writer, position);
    const call = { type: 'positions', bytes: writer.view() } as const;
    const frame = { type: 'channel-calls', request: UNANSWERED, afterIndex: 0, bytes: encodeCalls([call]) } as const;
    for (const member of status.configuration.members)
      if (member.id !== status.id && (network.supportedLevels(member.id)?.max ?? 0) >= DELIVERY_LEVEL)
        network.send(member, 'control', frame);
    if (status.role === 'leader' && relay.isNeeded && positions.length > 0) relay.send(call);
  }
}
