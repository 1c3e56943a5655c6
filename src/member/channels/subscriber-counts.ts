/**
 * Tells the other members how many subscribers each channel and pattern has here, so that PUBLISH in a script or transaction can count its
 * receivers without asking. Every member is told, not only the leader, so that a new leader knows them from its first command.
 *
 * A member gets one frame at a time, with the counts that have changed since its last answer. The counts are absolute, so a frame
 * without an answer can be repeated. While there are subscribers, frames without counts show that this member is alive.
 */
import type { Member } from '../../replication/consensus/core.ts';
import { Glob, globBytes } from '../../base/glob.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { MemberId } from '../../base/ids.ts';
import type { SubscribersAnswer, SubscribersFrame } from '../../replication/peers/frame.ts';
import { CHANNEL_TIMEOUT_MS, TICK_MS } from '../settings/limits.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';
import { isPatternId, nameOfId, topicId } from './subscriptions.ts';
import type { Subscriptions, SubscriptionsObserver, TopicId } from './subscriptions.ts';

/** Times are counted in ticks, which stand still while this member is too busy to read frames. */
const REPEAT_TICKS = 500 / TICK_MS;
const ANSWER_TICKS = CHANNEL_TIMEOUT_MS / TICK_MS;
const FORGET_TICKS = 3000 / TICK_MS;

const FRAME_BYTES = 256 * 1024;
/** If the unsent changes outnumber the topics by more than this, all counts are sent again instead. */
const EXTRA_CHANGES_MAX = 1024;

/** The counts that haven't been sent to another member yet. */
class Listener {
  /** It must forget all that it knows before it reads `changed`. */
  isFirst = true;
  changed: Set<TopicId>;
  /** They wait until it knows `changed`. */
  waiters: (() => void)[] = [];
  sent: {
    readonly request: number;
    readonly isFirst: boolean;
    readonly ids: TopicId[];
    readonly waiters: (() => void)[];
  } | null = null;
  sentAtTick = 0;
  /** The last frame wasn't answered in time or couldn't be sent. */
  isSilent = false;

  constructor(ids: Iterable<TopicId>) {
    this.changed = new Set(ids);
  }

  restart(ids: Iterable<TopicId>): void {
    this.isFirst = true;
    this.changed = new Set(ids);
  }

  /** Nobody waits for it any longer, and its last frame will be repeated. */
  giveUp(): void {
    const { sent } = this;
    this.sent = null;
    this.isSilent = true;
    this.isFirst ||= sent?.isFirst === true;
    for (const id of sent?.ids ?? []) this.changed.add(id);
    for (const waiter of [...(sent?.waiters ?? []), ...this.waiters.splice(0)]) waiter();
  }
}

/** The subscribers of another member. */
class RemoteCounts {
  heardAtTick = 0;
  #bytes = 0;
  readonly #channels = new Map<TopicId, number>();
  readonly #patterns = new Map<TopicId, { readonly glob: Glob; readonly count: number }>();

  /** Further topics beyond `bytesMax` aren't counted. That takes a member with a higher limit for subscriptions than ours (rule S17). */
  set(id: TopicId, count: number, bytesMax: number): void {
    const isPattern = isPatternId(id);
    const bytes = 80 + id.length + (isPattern ? globBytes(nameOfId(id)) : 0);
    if ((isPattern ? this.#patterns : this.#channels).delete(id)) this.#bytes -= bytes;
    if (count === 0 || this.#bytes + bytes > bytesMax) return;
    this.#bytes += bytes;
    if (isPattern) this.#patterns.set(id, { glob: new Glob(nameOfId(id)), count });
    else this.#channels.set(id, count);
  }

  receiversOf(channel: Buffer, isSharded: boolean): number {
    let receivers = this.#channels.get(topicId(isSharded ? 'shard' : 'channel', channel.toString('latin1'))) ?? 0;
    if (!isSharded) for (const { glob, count } of this.#patterns.values()) if (glob.matches(channel)) receivers += count;
    return receivers;
  }
}

export class SubscriberCounts implements ReplicaComponent, SubscriptionsObserver {
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  readonly #subscriptions: Subscriptions;
  readonly #watchdog: Watchdog;
  /** Both are empty while nobody subscribes. */
  readonly #listeners = new Map<MemberId, Listener>();
  readonly #remote = new Map<MemberId, RemoteCounts>();
  #ticks = 0;
  #hasNews = false;

  constructor(replica: Replica, numbers: RequestNumbers, subscriptions: Subscriptions, watchdog: Watchdog) {
    this.#replica = replica;
    this.#numbers = numbers;
    this.#subscriptions = subscriptions;
    this.#watchdog = watchdog;
    subscriptions.observer = this;
    watchdog.subscribersOf = (channel, isSharded) => this.#receiversOf(channel, isSharded);
  }

  #receiversOf(channel: Buffer, isSharded: boolean): number {
    let receivers = this.#subscriptions.receiversOf(channel, isSharded);
    for (const counts of this.#remote.values()) receivers += counts.receiversOf(channel, isSharded);
    return receivers;
  }

  changed(id: TopicId): void {
    for (const listener of this.#listeners.values()) {
      listener.changed.add(id);
      if (listener.changed.size > this.#subscriptions.size + EXTRA_CHANGES_MAX) listener.restart(this.#subscriptions.ids());
    }
    this.#hasNews = true;
    this.#replica.wake();
  }

  whenCounted(done: () => void): boolean {
    const { id, leader } = this.#replica.status;
    const listener = leader && leader.id !== id ? this.#listenerOf(leader.id) : null;
    if (!listener || listener.isSilent) return false;
    const waiters = listener.isFirst || listener.changed.size > 0 ? listener.waiters : listener.sent?.waiters;
    waiters?.push(done);
    this.#hasNews = true;
    this.#replica.wake();
    return waiters !== undefined;
  }

  /** Null if the member needn't be told anything. */
  #listenerOf(id: MemberId): Listener | null {
    const known = this.#listeners.get(id);
    if (known || this.#subscriptions.size === 0) return known ?? null;
    const listener = new Listener(this.#subscriptions.ids());
    this.#listeners.set(id, listener);
    return listener;
  }

  settle(): void {
    if (this.#hasNews) this.#tellAll(false);
  }

  #tellAll(isTick: boolean): void {
    this.#hasNews = false;
    const { id, configuration } = this.#replica.status;
    for (const member of configuration.members) {
      const listener = member.id === id ? null : this.#listenerOf(member.id);
      if (!listener || listener.sent) continue;
      const hasNews = listener.isFirst || listener.changed.size > 0;
      const isDue = isTick && this.#ticks - listener.sentAtTick >= REPEAT_TICKS;
      if (isDue || (hasNews && !listener.isSilent)) this.#tell(member, listener);
    }
  }

  #tell(member: Member, listener: Listener): void {
    const writer = new ByteWriter(256);
    const ids: TopicId[] = [];
    for (const id of listener.changed) {
      if (writer.length >= FRAME_BYTES) break;
      writer.bytes(Buffer.from(id, 'latin1')).uint32(this.#subscriptions.countOf(id));
      listener.changed.delete(id);
      ids.push(id);
    }
    const [request, { isFirst }] = [this.#numbers.next(), listener];
    listener.sent = { request, isFirst, ids, waiters: listener.changed.size === 0 ? listener.waiters.splice(0) : [] };
    listener.sentAtTick = this.#ticks;
    listener.isFirst = false;
    const frame = { type: 'subscribers', request, isFirst, bytes: writer.view() } as const;
    if (!this.#replica.network.send(member, 'bulk', frame)) listener.giveUp();
  }

  /** @throws MalformedBytesError */
  onCounts(from: PeerAddress, { request, isFirst, bytes }: SubscribersFrame): void {
    if (isFirst) this.#remote.set(from.id, new RemoteCounts());
    const counts = this.#remote.get(from.id);
    if (counts) {
      counts.heardAtTick = this.#ticks;
      const reader = new ByteReader(bytes);
      while (reader.remaining > 0) counts.set(reader.bytes().toString('latin1'), reader.uint32(), this.#subscriptions.bytesMax);
    }
    this.#replica.network.send(from, 'control', { type: 'subscribers-answer', request, isKnown: counts !== undefined });
  }

  onAnswer(from: MemberId, { request, isKnown }: SubscribersAnswer): void {
    const listener = this.#listeners.get(from);
    if (listener?.sent?.request !== request) return;
    const { waiters } = listener.sent;
    listener.sent = null;
    listener.isSilent = false;
    if (!isKnown) {
      listener.restart(this.#subscriptions.ids());
      listener.waiters.push(...waiters.splice(0));
    }
    if (listener.isFirst || listener.changed.size > 0) this.#tellAll(false);
    else if (this.#subscriptions.size === 0) this.#listeners.delete(from);
    for (const waiter of waiters) waiter();
  }

  onExited(id: MemberId): void {
    this.#remote.delete(id);
    this.#listeners.get(id)?.giveUp();
  }

  onTick(): void {
    this.#ticks += 1;
    for (const [id, counts] of this.#remote) {
      if (this.#watchdog.isBusy(id)) counts.heardAtTick = this.#ticks;
      else if (this.#ticks - counts.heardAtTick >= FORGET_TICKS) this.#remote.delete(id);
    }
    for (const [id, listener] of this.#listeners) {
      const isMember = this.#replica.status.configuration.members.some((member) => member.id === id);
      if (!isMember) this.#listeners.delete(id);
      if (!isMember || (listener.sent && this.#ticks - listener.sentAtTick >= ANSWER_TICKS)) listener.giveUp();
    }
    this.#tellAll(true);
  }

  abandon(): void {
    if (this.#subscriptions.observer === this) this.#subscriptions.observer = null;
    for (const listener of this.#listeners.values()) listener.giveUp();
    this.#listeners.clear();
  }
}
