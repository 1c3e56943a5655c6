/** The channels and patterns that clients of this member have subscribed to. */
import { ownCopy } from '../../base/bytes.ts';
import { Glob, globBytes } from '../../base/glob.ts';
import { bulkReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { KeyChanges } from './key-changes.ts';
import type { ChannelResult, ClientsCall } from './channel-call.ts';
import type { DeliveryWatch } from './delivery-watch.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';

/** `shard`: the channels of SSUBSCRIBE, which are separate from those of SUBSCRIBE. */
export type SubscriptionKind = 'channel' | 'pattern' | 'shard';

export interface Subscriber {
  /** Called for each message. @param subscribers how many get the same items */
  push(items: readonly Reply[], subscribers: number): void;
  /** Closes its connection, which ends its subscriptions. */
  disconnect(): void;
  /** The monotonic time of its oldest subscription, or an earlier one. */
  readonly sinceMs: number;
  readonly isClusterClient?: boolean;
}

/** A kind and a name in one string. Members send it to each other. */
export type TopicId = string;

const KINDS = ['channel', 'pattern', 'shard'] as const;

export const topicId = (kind: SubscriptionKind, name: string): TopicId => kind.charAt(0) + name;
export const isPatternId = (id: TopicId): boolean => id.startsWith('p');
export const nameOfId = (id: TopicId): string => id.slice(1);

export interface SubscriptionsObserver {
  /** The number of subscribers has changed. */
  changed(id: TopicId): void;
  /** Calls `done` later, when the leader knows of all changes so far or doesn't answer. False, without a call, if there is no need to wait. */
  whenCounted(done: () => void): boolean;
}

/** What a member has to learn from its leader before it runs commands of clients. */
export interface FirstQuestion {
  readonly call: ClientsCall;
  /** Gets the answers of all members that were reached, which include the leader. */
  learn(result: ChannelResult): void;
}

interface Topic {
  readonly name: Buffer;
  readonly glob: Glob | null;
  readonly subscribers: Set<Subscriber>;
}

/** The limit for the subscriptions of a member, unless it has room for more. About 60,000 channels with short names fit. */
const SMALLEST_LIMIT_BYTES = 32 * 1024 * 1024;

/** Approximate memory of a topic, which has its name as a string and as a buffer. */
function topicBytes(kind: SubscriptionKind, name: string): number {
  return 320 + 2 * name.length + (kind === 'pattern' ? globBytes(name) : 0);
}

/** Approximate memory for each subscriber of a topic, whose connection has the name again. */
function subscriberBytes(name: string): number {
  return 80 + name.length;
}

export class Subscriptions {
  readonly bytesMax: number;
  #bytes = 0;
  readonly #memory: MemoryBudget | undefined;
  readonly #topics: Readonly<Record<SubscriptionKind, Map<string, Topic>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };

  /** With the number of their subscriptions. */
  readonly #subscribers = new Map<Subscriber, number>();

  /** Entries up to this one were already published to these subscribers, although the member applies them again. */
  publishedThrough = 0;

  /** For clients that cache keys. */
  readonly keyChanges = new KeyChanges();

  observer: SubscriptionsObserver | null = null;

  /** Null while the member has no open data. */
  delivery: DeliveryWatch | null = null;
  /** The member has closed its data before, so it may open them at a later entry. */
  wasClosed = false;

  /** Set by the server that has the connections; null once it is answered. */
  firstQuestion: FirstQuestion | null = null;

  /** Set by the server that has the connections. */
  answerClientsCall: (call: ClientsCall) => ChannelResult = () => ({ counts: [0], names: [] });

  /** @param cacheShareBytes the member's memory for pages; subscriptions may take an eighth of that in addition */
  constructor(cacheShareBytes = 0, memory?: MemoryBudget) {
    this.#memory = memory;
    this.bytesMax = Math.max(SMALLEST_LIMIT_BYTES, Math.floor(cacheShareBytes / 8));
  }

  /** Whether one more subscriber for each of these names fits into `bytesMax` and the budget (rule S17). */
  hasRoomFor(kind: SubscriptionKind, names: ReadonlySet<string>): boolean {
    let bytes = this.#bytes;
    for (const name of names) bytes += subscriberBytes(name) + (this.#topics[kind].has(name) ? 0 : topicBytes(kind, name));
    return bytes <= this.bytesMax && (this.#memory?.hasRoomToKeep(bytes - this.#bytes) ?? true);
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#memory?.add('connections', bytes);
  }

  /** The subscriber must not have this subscription yet. */
  add(kind: SubscriptionKind, name: Buffer, subscriber: Subscriber): void {
    const text = name.toString('latin1');
    const topics = this.#topics[kind];
    let topic = topics.get(text);
    if (!topic) {
      topic = { name: ownCopy(name), glob: kind === 'pattern' ? new Glob(text) : null, subscribers: new Set() };
      topics.set(text, topic);
      this.#count(topicBytes(kind, text));
    }
    topic.subscribers.add(subscriber);
    this.#subscribers.set(subscriber, (this.#subscribers.get(subscriber) ?? 0) + 1);
    this.#count(subscriberBytes(text));
    this.observer?.changed(topicId(kind, text));
  }

  remove(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    const topic = this.#topics[kind].get(name);
    if (!topic?.subscribers.delete(subscriber)) return;
    const left = (this.#subscribers.get(subscriber) ?? 0) - 1;
    if (left > 0) this.#subscribers.set(subscriber, left);
    else this.#subscribers.delete(subscriber);
    this.#count(-subscriberBytes(name));
    if (topic.subscribers.size === 0) {
      this.#topics[kind].delete(name);
      this.#count(-topicBytes(kind, name));
    }
    this.observer?.changed(topicId(kind, name));
  }

  /** Disconnects those who may have missed a message that was published before this time (rule S36). */
  disconnect(beforeMs = Infinity): void {
    for (const subscriber of [...this.#subscribers.keys()]) if (subscriber.sinceMs <= beforeMs) subscriber.disconnect();
  }

  /** The number of channels and patterns with subscribers. */
  get size(): number {
    return this.#topics.channel.size + this.#topics.pattern.size + this.#topics.shard.size;
  }

  *ids(): Generator<TopicId, void, undefined> {
    for (const kind of KINDS) for (const name of this.#topics[kind].keys()) yield topicId(kind, name);
  }

  countOf(id: TopicId): number {
    const kind = KINDS.find((each) => id.startsWith(each.charAt(0))) ?? 'channel';
    return this.#topics[kind].get(nameOfId(id))?.subscribers.size ?? 0;
  }

  /** What `publish` would return. */
  receiversOf(channel: Buffer, isSharded: boolean): number {
    if (this.size === 0) return 0;
    if (isSharded) return this.count('shard', channel);
    let count = this.count('channel', channel);
    for (const { glob, subscribers } of this.#topics.pattern.values()) if (glob?.matches(channel)) count += subscribers.size;
    return count;
  }

  /** Sends a message to the clients of this member. Returns how many received it; a client may count more than once. */
  publish(channel: Buffer, message: Buffer, isSharded = false, skipsClusterClients = false): number {
    const topic = this.#topics[isSharded ? 'shard' : 'channel'].get(channel.toString('latin1'));
    let count = 0;
    const deliver = (subscribers: ReadonlySet<Subscriber>, items: readonly Reply[]): void => {
      // A slow client may be disconnected, and then removed from the set.
      for (const subscriber of [...subscribers])
        if (!skipsClusterClients || !subscriber.isClusterClient) subscriber.push(items, subscribers.size);
      count += subscribers.size;
    };
    if (topic) deliver(topic.subscribers, [isSharded ? SHARD_MESSAGE : MESSAGE, bulkReply(channel), bulkReply(message)]);
    if (isSharded) return count;
    for (const { name, glob, subscribers } of this.#topics.pattern.values()) {
      if (glob?.matches(channel))
        deliver(subscribers, [PATTERN_MESSAGE, bulkReply(name), bulkReply(channel), bulkReply(message)]);
    }
    return count;
  }

  /** Names with at least one subscriber. */
  names(kind: SubscriptionKind, pattern: Buffer | null = null): readonly Buffer[] {
    const glob = pattern && new Glob(pattern.toString('latin1'));
    const names = [...this.#topics[kind].values()].map(({ name }) => name);
    return glob ? names.filter((name) => glob.matches(name)) : names;
  }

  /** Number of subscribers. */
  count(kind: SubscriptionKind, name: Buffer): number {
    return this.#topics[kind].get(name.toString('latin1'))?.subscribers.size ?? 0;
  }
}

const MESSAGE = bulkReply('message');
const SHARD_MESSAGE = bulkReply('smessage');
const PATTERN_MESSAGE = bulkReply('pmessage');
