/** The channels and patterns that clients of this member have subscribed to. */
import { Glob } from '../../keyspace/glob.ts';
import { bulkReply } from '../../shared/reply.ts';
import type { Reply } from '../../shared/reply.ts';
import type { ChannelResult, ClientsCall } from './channel-call.ts';

/** `shard`: the channels of SSUBSCRIBE, which are separate from those of SUBSCRIBE. */
export type SubscriptionKind = 'channel' | 'pattern' | 'shard';

export interface Subscriber {
  /** Called for each message. */
  push(items: readonly Reply[]): void;
  readonly isClusterClient?: boolean;
}

interface Topic {
  readonly name: Buffer;
  readonly glob: Glob | null;
  readonly subscribers: Set<Subscriber>;
}

export class Subscriptions {
  readonly #topics: Readonly<Record<SubscriptionKind, Map<string, Topic>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };

  /** Entries up to this one were already published to these subscribers, although the member applies them again. */
  publishedThrough = 0;

  /** Set by the server that has the connections. */
  answerClientsCall: (call: ClientsCall) => ChannelResult = () => ({ counts: [0], names: [] });

  add(kind: SubscriptionKind, name: Buffer, subscriber: Subscriber): void {
    const text = name.toString('latin1');
    const topics = this.#topics[kind];
    let topic = topics.get(text);
    if (!topic) {
      topic = { name: Buffer.from(name), glob: kind === 'pattern' ? new Glob(text) : null, subscribers: new Set() };
      topics.set(text, topic);
    }
    topic.subscribers.add(subscriber);
  }

  remove(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    const topic = this.#topics[kind].get(name);
    topic?.subscribers.delete(subscriber);
    if (topic?.subscribers.size === 0) this.#topics[kind].delete(name);
  }

  /** Sends a message to the clients of this member. Returns how many received it; a client may count more than once. */
  publish(channel: Buffer, message: Buffer, isSharded = false, skipsClusterClients = false): number {
    const topic = this.#topics[isSharded ? 'shard' : 'channel'].get(channel.toString('latin1'));
    let count = 0;
    const deliver = (subscribers: ReadonlySet<Subscriber>, items: readonly Reply[]): void => {
      // A slow client may be disconnected, and then removed from the set.
      for (const subscriber of [...subscribers]) if (!skipsClusterClients || !subscriber.isClusterClient) subscriber.push(items);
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
